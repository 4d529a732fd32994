"""The buffered writes of an attempt of a transaction, and the steps that lock, prepare and commit them."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError, is_oversized
from themis_server.gateway.documents.commands import CommandBuilder, rules_too_old
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.coordinator import Reply, TransactionCoordinator
from themis_server.gateway.transactions.driver import Driver
from themis_server.gateway.transactions.items import DerivedWrite, Item, ItemFailure
from themis_server.gateway.transactions.placeholders import Placeholders
from themis_server.gateway.transactions.read_set import ReadSet, ReadValidation, read_conflict
from themis_server.query.buffers.compact import ABSENT, KeyTable
from themis_server.statemachine.commands.command import (
    APPEND,
    Outcome,
    Receipt,
    Status,
    StepResult,
    StepStatus,
    Write,
    WriteOp,
    WriteSet,
)
from themis_server.statemachine.commands.read_checks import ReadChecks
from themis_server.storage.placement import PlacementKey
from themis_server.storage.writes import placements

_HEAD_BYTES: Final = 1 << 20
_LEASE_MS_PER_ENTITY: Final = 0.2
_LEASE_BYTES_PER_MS: Final = 4096
_ENTRY_BYTES: Final = 48
"""What a write adds to a command besides its document and name."""
_CHECK: Final = int(WriteOp.CHECK)

T = TypeVar("T")


class Retry(Exception):
    """The attempt had no effect and must be repeated. `contended` are entities that changed after it read them."""

    def __init__(self, contended: Iterable[bytes] = (), *, was_aborted: bool = False) -> None:
        super().__init__()
        self.contended = frozenset(contended)
        self.was_aborted = was_aborted
        """Whether its home shard refused the commit, possibly because it took too long."""


@dataclass(frozen=True)
class ClusterAccess:
    """How the transactions of a node reach the shards."""

    router: Router
    shards: Shards
    driver: Driver
    commands: CommandBuilder

    def group_of(self, key: PlacementKey) -> int:
        """Return the Raft group that owns a placement key."""
        return self.shards.routing.topology.groups[self.router.owner(key)]


class WriteBuffer:
    """The part of a `Transaction` that sends its writes. Entities are given by their keys.

    Every method may raise `Retry` or `ThemisServerError`, after which the attempt can only be released.
    """

    def __init__(
        self, cluster: ClusterAccess, context: RequestContext, anchor: PlacementKey, priority: bytes, lease_ms: int
    ) -> None:
        self._cluster = cluster
        self._limits = cluster.commands.limits
        self.table_epoch = cluster.router.table_epoch
        self.catalog_revision: int | None = None
        self._pinned: set[bytes] = set()
        self._origins: dict[bytes, int] = {}
        transaction = cluster.driver.new_id()
        self.coordinator = TransactionCoordinator(
            transaction, priority or transaction, cluster.group_of(anchor), lease_ms
        )
        self._tag = context.write or WriteTag.new()
        self.context = context if context.write else msgspec.structs.replace(context, write=self._tag)
        self.commands = cluster.commands
        self.provenance = Provenance(cluster.shards.routing.me)
        self.writes: dict[bytes, Write] = {}
        """What will be committed."""
        self.derived: list[DerivedWrite] = []
        self.failures: dict[int, ItemFailure] = {}
        """By the position of the requested item."""
        self.placeholders: Placeholders | None = None
        self.reads: ReadSet | None = None
        """What its queries have read. If that has changed, the first item fails with transaction_conflict."""
        self.read_revisions: dict[int, int] = {}
        """See `WriteSet.read_revisions`."""
        self.reservation = b""
        self._is_oversized = False
        """Whether it replaces too much for one command. The next attempts then prepare all their writes, in steps."""
        self._is_piece = False
        self._locked: KeyTable | None = None
        """What all pieces of a large transaction have locked."""
        self.has_relocked = False
        """Whether it has locked an entity that an earlier piece has too."""
        self._masked: dict[bytes, Outcome] = {}
        """What the caller is told of the hidden entities, which are only checked."""

    def group_of(self, write: Write) -> int:
        """Return the Raft group that owns a written entity."""
        return self._cluster.group_of(write.placement)

    def buffer(self, write: Write) -> None:
        """Buffer a constraint's own write or check, as it is. If its precondition fails, the attempt is repeated.

        A check adds nothing to a buffered write of the same entity: see `changes` for what that entity will be.
        """
        key = write.entity_key
        if write.op != _CHECK or key not in self.writes:
            self.writes[key] = write
            self._pinned.add(key)

    def reject(self, origin: int, failure: ItemFailure) -> None:
        """Fail a requested item. Its first failure is the one reported."""
        self.failures.setdefault(origin, failure)

    async def lock(self, entity_keys: Iterable[bytes]) -> None:
        """Lock entities exclusively until the transaction ends. Reads, its own and others', do not wait for locks."""
        checks = [Write(WriteOp.CHECK, int.from_bytes(key[:4]), key[4:], b"") for key in sorted(set(entity_keys))]
        if not checks:
            return
        write_sets = self._write_sets(checks)
        if self._is_piece and self._locked is not None:
            self.has_relocked |= any([self._locked.put(check.entity_key, 0) != ABSENT for check in checks])
            exchange = self.coordinator.prepare_piece(write_sets, exclusive=True)
        else:
            self.coordinator.lease_ms += int(len(checks) * _LEASE_MS_PER_ENTITY)
            exchange = self.coordinator.prepare(write_sets, exclusive=True)
        self._check_replies(write_sets, await self._cluster.driver.run(exchange))

    # The steps of a large transaction

    async def stage_intents(
        self, groups: Iterable[int], *, collections: Sequence[int] = (), locked: Sequence[int] = (), seals: bool = False
    ) -> None:
        """Send a step without writes to some shards. The arguments are those of `PreparePiece`."""
        if write_sets := dict.fromkeys(groups, self._write_set(())):
            step = self.coordinator.prepare_piece(
                write_sets, collections=tuple(collections), locked=tuple(locked), seals=seals
            )
            self._check_replies(write_sets, await self._cluster.driver.run(step, self.provenance))

    async def stage_writes(self) -> dict[bytes, Outcome] | None:
        """Stage the buffered writes of a piece, and return their outcomes; None if there are `failures`."""
        outcomes: dict[bytes, Outcome] = {}
        self._tag.documents += len(self.writes)
        if not await self._stage(self.writes.values(), outcomes):
            return None
        return outcomes | self._masked if await self._stage(await self._completed(outcomes), {}) else None

    async def _stage(self, writes: Iterable[Write], outcomes: dict[bytes, Outcome]) -> bool:
        for chunk in filter(None, chunks_within(writes, self._limits.atomic_bytes_max)):
            write_sets = self._write_sets(chunk)
            replies = await self._cluster.driver.run(self.coordinator.prepare_piece(write_sets), self.provenance)
            if not self._record_prepared(write_sets, replies, outcomes, None):
                return False
        return True

    # Committing

    async def commit(
        self, receipt_of: Callable[[Mapping[bytes, Outcome | int]], Receipt] | None = None, items: Iterable[Item] = ()
    ) -> tuple[StepResult, dict[bytes, Outcome]] | None:
        """Commit the buffered writes. Return the home shard's result and each outcome; None if there are `failures`.

        `receipt_of` is given each write's outcome, or its position among the writes of the home shard. Without a
        receipt, any shard can be the home shard. `items` are all requested ones, also those that have failed.
        """
        coordinator, driver = self.coordinator, self._cluster.driver
        size = command_bytes(self.writes.values())
        if size > (size_max := 2 * self._limits.atomic_bytes_max + _HEAD_BYTES):
            raise too_large(f"writes {size} bytes with those of its constraints", size_max)
        if self.derived:
            size += command_bytes([one.write for one in self.derived])
        count = len(self.writes) + len(self.derived)
        self._tag.documents += len(self.writes)
        coordinator.lease_ms += int(count * _LEASE_MS_PER_ENTITY) + size // _LEASE_BYTES_PER_MS
        derives_last = size > size_max or self._needs_versions()
        if derives_last and receipt_of is None and not coordinator.has_participants:
            coordinator.home = self.group_of(self.derived[-1].write)  # saves a round
        outcomes: dict[bytes, Outcome] = {}
        writes = list(self.writes.values())
        if (placeholders := self.placeholders) is not None:
            for keys in placeholders.rounds(self.writes):
                early = [placeholders.fill(self.writes[key], outcomes) for key in keys]
                if not await self._prepare(self._write_sets(early), outcomes):
                    return None
            writes = [placeholders.fill(write, outcomes) for write in writes if write.entity_key not in outcomes]
        reads, shard_map = self.reads, self._cluster.shards.routing.topology.shard_map
        validation = None if reads is None else ReadValidation(reads.versions, reads.ranges, shard_map)
        # A shard assigns a version when it prepares a write. The catalog has no locks, so it is read under all others.
        if derives_last or self._is_oversized or (reads is not None and reads.has_unlocked):
            if not await self._prepare(self._write_sets(writes, validation), outcomes, validation):
                return None
            if reads is not None and (changed := await reads.changed_unlocked()):
                self.reject(0, read_conflict(changed))
                return None
            *earlier, writes = chunks_within(await self._completed(outcomes), self._limits.atomic_bytes_max)
            if self._is_oversized:
                earlier, writes = [*earlier, writes], []
            for chunk in filter(None, earlier):
                await self._prepare(self._write_sets(chunk), outcomes)
        elif self.derived:
            writes = [*writes, *[one.write for one in self.derived]]
        write_sets = self._write_sets(writes, validation)
        at_home = write_sets.pop(coordinator.home, None) or self._write_set(())
        if write_sets and not await self._prepare(write_sets, outcomes, validation, at_home.writes):
            return None
        if validation is not None:
            at_home = self._write_set(at_home.writes, validation.for_commit(coordinator.home))
        home_keys, receipt = _keys(at_home), None
        if receipt_of is not None:
            if at_home.label is None:  # the history must learn of a replay, whatever this shard would write
                written = sorted({item.write.collection for item in items if item.write.op != _CHECK})
                at_home = msgspec.structs.replace(at_home, label=self.commands.label(self._tag, written))
            receipt = receipt_of(
                {**outcomes, **dict(zip(home_keys, range(len(home_keys)), strict=True)), **self._masked}
            )
        reply = await driver.run(coordinator.commit(at_home, receipt), self.provenance)
        (result,) = self._check_replies({coordinator.home: at_home}, {coordinator.home: reply}).values()
        if result.status == StepStatus.COMMITTED:
            outcomes.update(zip(home_keys, result.outcomes, strict=True))
        self._tag.id = result.write_id or self._tag.id
        outcomes |= self._masked
        return None if self.failures else (result, outcomes)

    def _needs_versions(self) -> bool:
        """Whether drafts must wait for the other writes. A shard that has them all completes appends itself."""
        if not (drafts := [one.write for one in self.derived if one.complete]):
            return False
        if self.placeholders is not None or any([draft.op != APPEND for draft in drafts]):
            return True
        return any(self.group_of(write) != self.coordinator.home for write in (*drafts, *self.writes.values()))

    async def _completed(self, outcomes: Mapping[bytes, Outcome]) -> Iterable[Write]:
        """Return the final derived writes; of two to one entity, the later."""
        completed, pacer = {}, Pacer()
        for draft, complete in self.derived:
            if pacer.is_due(draft.document):
                await asyncio.sleep(0)
            write = draft if complete is None else complete(outcomes)
            completed[write.entity_key] = write
        return completed.values()

    async def _prepare(
        self,
        write_sets: Mapping[int, WriteSet],
        outcomes: dict[bytes, Outcome],
        validation: ReadValidation | None = None,
        at_home: Sequence[Write] = (),
    ) -> bool:
        """Prepare writes and add their outcomes; False if there are `failures`. The commit will write `at_home`."""
        prepare, run = self.coordinator.prepare, self._cluster.driver.run
        if self.reads is None or self.reads.needs_locks or all([one.writes for one in write_sets.values()]):
            replies = await run(prepare(write_sets), self.provenance)
            return self._record_prepared(write_sets, replies, outcomes, validation)
        # Shards that lock nothing can validate only once rivals would find all the writes.
        written = {group: one for group, one in write_sets.items() if one.writes}
        voters = {group: one for group, one in write_sets.items() if not one.writes}
        if announced := tuple([write for write in at_home if write.op == WriteOp.PUT]):
            written[self.coordinator.home] = self._write_set(announced)
        replies = await run(prepare(written, announces=bool(announced)), self.provenance)
        if not self._record_prepared(written, replies, outcomes, validation):
            return False
        return self._record_prepared(voters, await run(prepare(voters, needs_locks=False)), outcomes, validation)

    def _record_prepared(
        self,
        write_sets: Mapping[int, WriteSet],
        replies: Mapping[int, Reply],
        outcomes: dict[bytes, Outcome],
        validation: ReadValidation | None,
    ) -> bool:
        results = self._check_replies(write_sets, replies)
        if self.failures:
            return False
        for group, prepared in results.items():
            outcomes.update(zip(_keys(write_sets[group]), prepared.outcomes, strict=True))
            if validation is not None and write_sets[group].reads is not None:
                validation.record_prepared(group, prepared.digests)
        if validation is not None and (changed := validation.changed_collection()) is not None:
            self._reject_reads(changed)
        return not self.failures

    def _reject_reads(self, collection: int) -> None:
        assert self.reads is not None
        self.failures[0] = read_conflict(self.reads.collections[collection].name)

    def _write_sets(self, writes: Sequence[Write], validation: ReadValidation | None = None) -> dict[int, WriteSet]:
        checks = {} if validation is None else validation.checks
        by_group: dict[int, Sequence[Write]] = dict.fromkeys(checks, ())
        groups = self._cluster.shards.routing.topology.groups
        for shard_id, subset in by_shard(writes, self._cluster.router.owners(placements(writes))).items():
            by_group[groups[shard_id]] = subset
        return {group: self._write_set(tuple(subset), checks.get(group)) for group, subset in by_group.items()}

    def _write_set(self, writes: tuple[Write, ...], reads: ReadChecks | None = None) -> WriteSet:
        limits, revision = self._limits, self.catalog_revision or 0
        return WriteSet(
            writes,
            limits.document_bytes_max,
            limits.atomic_bytes_max,
            self.table_epoch,
            revision,
            reads,
            self.reservation,
            self.read_revisions,
            self.commands.label(self._tag, sorted({write.collection for write in writes if write.op != _CHECK})),
        )

    def _check_replies(self, sent: Mapping[int, WriteSet], replies: Mapping[int, Reply]) -> dict[int, StepResult]:
        """Record the failures of requested items, and raise for any other problem; return the results."""
        results = {group: reply for group, reply in replies.items() if isinstance(reply, StepResult)}
        contended: list[bytes] = []
        for group, result in results.items():
            if result.status == StepStatus.FAILED:
                contended += self._record_failures(sent[group], result)
            elif result.status == StepStatus.STALE_READ:
                self._reject_reads(int.from_bytes(result.value))
        if self.failures:
            return results
        for reply in replies.values():
            if isinstance(reply, ThemisServerError):
                # An unknown outcome of a prepare is harmless: the transaction is aborted.
                is_harmless = reply.code == ErrorCode.OUTCOME_UNKNOWN and self.coordinator.is_aborted
                self._is_oversized |= is_oversized(reply)
                raise Retry if is_harmless or is_oversized(reply) else reply
            self._tag.is_unrecorded |= reply.is_unrecorded
            if reply.status == StepStatus.RULES_TOO_OLD:
                raise rules_too_old()
            if reply.status == StepStatus.TOO_LARGE:
                raise too_large("patches documents that are too large together", self._limits.atomic_bytes_max)
            if reply.status in (StepStatus.ABORTED, StepStatus.EXPIRED):
                self._cluster.driver.catch_up(reply.newest_us)
                raise Retry(was_aborted=True)
        if contended:
            raise Retry(contended)
        return results

    def _record_failures(self, sent: WriteSet, result: StepResult) -> list[bytes]:
        """Reject the requested items that failed in a shard; return the pinned entities that have changed."""
        contended = []
        for key, outcome in zip(_keys(sent), result.outcomes, strict=True):
            if outcome.status == Status.COLLECTION_DROPPED:
                raise collection_dropped()
            if outcome.status == Status.ABORTED:
                continue
            if key in self._pinned:
                contended.append(key)
            else:
                self.reject(self._origins[key], outcome)
        return contended


def by_shard(items: Sequence[T], owners: list[str]) -> Mapping[str, Sequence[T]]:
    """Group items by the shard that owns each."""
    if owners and owners.count(owners[0]) == len(owners):
        return {owners[0]: items}
    grouped: dict[str, list[T]] = {}
    for item, shard_id in zip(items, owners, strict=True):
        grouped.setdefault(shard_id, []).append(item)
    return grouped


def _keys(write_set: WriteSet) -> list[bytes]:
    return [write.collection.to_bytes(4) + write.uuid for write in write_set.writes]


def collection_dropped() -> ThemisServerError:
    """Return the error for a transaction that uses a dropped collection."""
    return ThemisServerError(ErrorCode.COLLECTION_NOT_FOUND, "a collection of the transaction has been dropped")


def too_large(what: str, limit: int) -> ThemisServerError:
    """Return the error for a transaction that `what`, such as "has 12000 writes"."""
    return ThemisServerError(
        ErrorCode.TRANSACTION_TOO_LARGE,
        f"the transaction {what} (limit {limit}); nothing was written, so split it into smaller ones",
        limit=limit,
    )


def command_bytes(writes: Iterable[Write]) -> int:
    """Return about how much some writes add to a command."""
    return sum([len(write.document) + len(write.name) + _ENTRY_BYTES for write in writes])


def chunks_within(writes: Iterable[Write], bytes_max: int) -> list[list[Write]]:
    """Divide writes, in order, into at least one chunk. Only a single write may exceed the limit."""
    chunks: list[list[Write]] = [[]]
    size = 0
    for write in writes:
        size += (added := len(write.document) + len(write.name) + _ENTRY_BYTES)
        if size > bytes_max and chunks[-1]:
            chunks.append([])
            size = added
        chunks[-1].append(write)
    return chunks
