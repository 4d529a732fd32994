"""One attempt of a transaction: what it has read, the writes that it has buffered, and their commit.

Most writes go to their shard as the client sent them, precondition included. If the gateway needs the old document (for
a constraint, or to validate a patch), it reads it and makes the write conditional on that version. If that condition
fails, the attempt is repeated, and the client sees no error. Every write of a restricted caller is handled this way, so
its policies are tested on the very version that it replaces.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import filterfalse
from operator import attrgetter
from typing import Final, NamedTuple, Protocol, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError, is_oversized
from themis_server.gateway.documents.backfilled import complete_patch
from themis_server.gateway.documents.commands import CommandBuilder, rules_too_old
from themis_server.gateway.documents.edge_endpoints import with_normalized_ends
from themis_server.gateway.documents.sequence_defaults import with_numbers_in
from themis_server.gateway.documents.typed_puts import TypedPut, complete_put
from themis_server.gateway.documents.validation import check_put, document_after, validate_put
from themis_server.gateway.documents.vectors import vector_error
from themis_server.gateway.documents.write_guard import GuardedWrite
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.viewer import Viewer
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.coordinator import Coordinator, Reply
from themis_server.gateway.transactions.driver import Driver
from themis_server.gateway.transactions.placeholders import Placeholders
from themis_server.gateway.transactions.read_set import ReadSet, ReadValidation, read_conflict
from themis_server.gateway.writes.path import all_bound_to, bound_to
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.buffers.compact import ABSENT, KeyTable
from themis_server.security.rights import Principal
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.statemachine.command import (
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
from themis_server.statemachine.read_checks import ReadChecks
from themis_server.storage import values
from themis_server.storage.placement import PlacementKey, entity_placements, placement_key
from themis_server.storage.writes import REPLACED_BYTES_MAX, placements

WRITES_MAX: Final = 10_000
"""Of documents, cascades included. A transaction may check as many entities again."""
_READ_BYTES_MAX: Final = 256 << 20
_DIVISIBLE_READ_BYTES: Final = 8 * REPLACED_BYTES_MAX
"""The same for an attempt that is halved when it is too large."""
_OVERSIZED_LEASE_MS: Final = 8000
_HEAD_BYTES: Final = 1 << 20
_LEASE_MS_PER_ENTITY: Final = 0.2
_LEASE_BYTES_PER_MS: Final = 4096
_ENTRY_BYTES: Final = 48
"""What a write adds to a command besides its document and name."""
_YIELD_EVERY: Final = 200
_KEY_BYTES: Final = 20
_catalog_revision: Final = attrgetter("handle.catalog_revision")
_write: Final = attrgetter("write")
_restriction: Final = attrgetter("handle.restriction")

_PATCH, _DELETE, _CHECK = map(int, (WriteOp.PATCH, WriteOp.DELETE, WriteOp.CHECK))

T = TypeVar("T")
ItemFailure = Outcome | ThemisServerError


class Item(msgspec.Struct, frozen=True, gc=False):
    """A write or a check, with the collection that its caller was authorized for."""

    handle: CollectionHandle
    write: Write
    entity_key: bytes
    """4 bytes of collection id and 16 of uuid."""
    is_own_check: bool = False
    """Whether the server checks a version that it has read, which may be that of a hidden document."""

    @staticmethod
    def of(
        handle: CollectionHandle,
        op: int,
        uuid: bytes,
        document: bytes = b"",
        expect: tuple[int, ...] | None = None,
        name: str = "",
    ) -> Item:
        """Return an item with a new write."""
        collection = handle.collection
        write = Write(op, collection.id, uuid, document, expect, collection.record.options.change_feed, name)
        return Item(handle, write, collection.id.to_bytes(4) + uuid)

    @staticmethod
    def bound(handle: CollectionHandle, write: Write) -> Item:
        """Return an item with a write that was made before its collection was resolved."""
        write = bound_to(handle.collection, write)
        return Item(handle, write, write.collection.to_bytes(4) + write.uuid)

    @staticmethod
    def all_bound(handle: CollectionHandle, writes: Iterable[Write]) -> list[Item]:
        """Return `bound` for each write, without a call for each."""
        prefix = handle.collection.id.to_bytes(4)
        return [Item(handle, write, prefix + write.uuid) for write in all_bound_to(handle.collection, writes)]

    def with_handle(self, handle: CollectionHandle) -> Item:
        """Return it for its collection, resolved again."""
        return msgspec.structs.replace(Item.bound(handle, self.write), is_own_check=self.is_own_check)

    def visible_version(self, stored: bytes | None) -> int:
        """Return the version of its entity as the caller sees it; 0 if there is none."""
        if (restriction := self.handle.restriction) is not None and not self.is_own_check:
            return GuardedWrite(restriction, self.handle.collection, self.write, stored).version
        return 0 if stored is None else values.version_of(stored)

    @property
    def placement(self) -> PlacementKey:
        """The placement key of its entity."""
        return placement_key(self.handle.collection.id, self.write.uuid)


class RowChange(msgspec.Struct, frozen=True, gc=False):
    """The net effect of a transaction on an entity of a collection with constraints."""

    collection: Collection
    uuid: bytes
    name: str
    before: bytes | None
    """The committed document (JSON); None if there is none."""
    after: bytes | None
    origin: int
    """The position of the requested item that caused it."""
    is_renamed: bool = False
    """Whether `name` differs from the committed one."""

    def is_noticed(self, viewer: Viewer | None) -> bool:
        """Whether a caller sees a difference."""
        if (
            viewer is None
            or (restriction := viewer.restriction(self.collection.namespace, self.collection.name)) is None
        ):
            return True
        old, new = [None if one is None else values.pack(0, one, self.name) for one in (self.before, self.after)]
        return restriction.visible(self.uuid, old) != restriction.visible(self.uuid, new)


class DerivedWrite(NamedTuple):
    """An unconditional write of hidden data, which does not count against the limits of the transaction."""

    write: Write
    complete: Callable[[Mapping[bytes, Outcome]], Write] | None = None
    """Set if `write` is a draft: returns the final one, given the outcomes of all other writes."""


class Constraint(Protocol):
    """A rule over several entities, enforced by adding reads, checks and writes to a transaction."""

    def covers(self, collection: Collection) -> bool:
        """Whether writes to a collection can violate it, so that all must go through transactions."""
        ...

    async def enforce(self, transaction: Transaction) -> None:
        """Inspect `transaction.changes`; add what keeps the rule true at commit, and `reject` what violates it."""
        ...


class Retry(Exception):
    """The attempt had no effect and must be repeated. `contended` are entities that changed after it read them."""

    def __init__(self, contended: Iterable[bytes] = (), *, was_aborted: bool = False) -> None:
        super().__init__()
        self.contended = frozenset(contended)
        self.was_aborted = was_aborted
        """Whether its home shard refused the commit, possibly because it took too long."""


@dataclass(frozen=True)
class Environment:
    """What the transactions of a node share."""

    router: Router
    shards: Shards
    driver: Driver
    commands: CommandBuilder
    constraints: list[Constraint]
    """In the order in which they are enforced."""
    viewer_of: Callable[[Principal], Viewer | None]

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has constraints."""
        for constraint in self.constraints:  # noqa: SIM110 - every write asks, and any() needs another frame
            if constraint.covers(collection):
                return True
        return False

    def group_of(self, key: PlacementKey) -> int:
        """Return the Raft group that owns a placement key."""
        return self.shards.routing.topology.groups[self.router.owner(key)]


class Transaction:
    """One attempt. Entities are given by their keys: 4 bytes of collection id and 16 of uuid.

    Every method may raise `Retry` or `ThemisServerError`, after which the attempt can only be released.
    """

    def __init__(
        self, environment: Environment, context: RequestContext, anchor: PlacementKey, priority: bytes, lease_ms: int
    ) -> None:
        """Begin an attempt whose home shard owns `anchor`; an empty `priority` marks a first attempt."""
        self._environment = environment
        self.anchor = anchor
        self._limits = environment.commands.limits
        self.table_epoch = environment.router.table_epoch
        self.catalog_revision: int | None = None
        self._stored: dict[bytes, bytes | None] = {}
        self._read_bytes = 0
        self._pinned: set[bytes] = set()
        self._origins: dict[bytes, int] = {}
        self.documents: dict[bytes, int] = {}
        """The size of each document that is written."""
        transaction = environment.driver.new_id()
        self.coordinator = Coordinator(transaction, priority or transaction, environment.group_of(anchor), lease_ms)
        self._tag = context.write or WriteTag.new()
        self.context = context if context.write else msgspec.structs.replace(context, write=self._tag)
        self.commands = environment.commands
        self.provenance = Provenance(environment.shards.routing.me)
        self.writes: dict[bytes, Write] = {}
        """What will be committed."""
        self.derived: list[DerivedWrite] = []
        self.changes: dict[bytes, RowChange] = {}
        """The changes in collections with constraints."""
        self.cascaded: set[bytes] = set()
        """The deleted parents whose children have been dealt with."""
        self.failures: dict[int, ItemFailure] = {}
        """By the position of the requested item."""
        self.displaced: set[int] = set()
        """The failed items that lost only against other items. They are tried again if another item fails."""
        self.dependents: dict[int, list[tuple[int, ThemisServerError]]] = {}
        """By origin: the items that fail if it does. Without them a chain would take one attempt for each link."""
        self.is_independent = False
        """Whether each requested item succeeds or fails on its own, as if they were written one after another."""
        self.updates: frozenset[bytes] = frozenset()
        """See `Options.updates`."""
        self.is_verbatim = False
        """Whether its puts are only checked: nothing is filled in, generated, cast or normalized."""
        self.is_backfill = False
        """Whether it only gives stored documents the defaults of a new schema."""
        self.placeholders: Placeholders | None = None
        self.reads: ReadSet | None = None
        """What its queries have read. If that has changed, the first item fails with transaction_conflict."""
        self.read_revisions: dict[int, int] = {}
        """See `WriteSet.read_revisions`."""
        self.reservation = b""
        self.is_cascade_step = False
        """See `Options.is_cascade_step`."""
        self.owners: dict[int, Collection] = {}
        """The collections whose hidden data it writes without changing a document."""
        self._is_oversized = False
        """Whether it replaces too much for one command. The next attempts then prepare all their writes, in steps."""
        self._is_piece = False
        self._locked: KeyTable | None = None
        """What all pieces of a large transaction have locked."""
        self.has_relocked = False
        """Whether it has locked an entity that an earlier piece has too."""
        self._masked: dict[bytes, Outcome] = {}
        """What the caller is told of the hidden entities, which are only checked."""

    @property
    def viewer(self) -> Viewer | None:
        """What its caller sees; None if everything."""
        return self._environment.viewer_of(self.context.principal)

    def successor(self, lease_ms: int) -> Transaction:
        """Begin the next attempt of the same transaction."""
        following = Transaction(self._environment, self.context, self.anchor, self.coordinator.priority, lease_ms)
        if self._is_oversized:
            following._is_oversized = following.coordinator.splits = True
            following.coordinator.lease_ms = max(lease_ms, _OVERSIZED_LEASE_MS)
        return following

    def piece(self) -> Transaction:
        """Begin a piece of this attempt, which is large. It reads what earlier ones have staged, and never commits."""
        piece = self.successor(0)
        self._locked = KeyTable(None, _KEY_BYTES) if self._locked is None else self._locked
        piece.coordinator, piece.provenance, piece._locked = self.coordinator, self.provenance, self._locked
        piece._is_piece, piece.catalog_revision = True, self.catalog_revision
        return piece

    def group_of(self, write: Write) -> int:
        """Return the Raft group that owns a written entity."""
        return self._environment.group_of(write.placement)

    # Reading and locking

    async def read(self, entity_keys: Sequence[bytes]) -> list[bytes | None]:
        """Return the committed stored forms of entities. Each is read once per attempt; reading does not pin it."""
        unread = list(filterfalse(self._stored.__contains__, dict.fromkeys(entity_keys)))
        if wanted := _by_shard(unread, self._environment.router.owners(entity_placements(unread))):
            places = {shard_id: b"".join(keys) for shard_id, keys in wanted.items()}
            own = self.coordinator.transaction if self._is_piece else b""
            bytes_max = self._read_bytes_max()
            fetched = await self._environment.shards.read_many(places, STRONG, bytes_max, staged_by=own)
            for shard_id, found in fetched.items():
                if found.error is not None:
                    for one in fetched.values():  # the traceback would keep them until a garbage collection
                        one.values.clear()
                    is_full = found.error.code == ErrorCode.BATCH_RESPONSE_LIMIT
                    raise too_large("replaces more bytes than it may read", bytes_max) if is_full else found.error
                if found.dropped:
                    raise _collection_dropped()
                if found.served is not None:
                    self.provenance.add(found.served)
                self._stored.update(zip(wanted[shard_id], found.values, strict=True))
                self._read_bytes += sum(map(len, filter(None, found.values)))
            if self._read_bytes > bytes_max:
                raise too_large("replaces more bytes than it may read", bytes_max)
        return list(map(self._stored.__getitem__, entity_keys))

    def _read_bytes_max(self) -> int:
        if not (self.is_independent or self._is_piece):
            return _READ_BYTES_MAX
        # One write must still fit, with its parents.
        return min(max(_DIVISIBLE_READ_BYTES, 8 * self._limits.document_bytes_max), _READ_BYTES_MAX)

    def forget_reads(self) -> None:
        """Make `read` return current versions again. Only for an attempt that will not commit."""
        self._stored, self._read_bytes = {}, 0

    def forget_documents(self) -> None:
        """Free what an attempt that has ended has read. The traceback of an error may keep it alive for long."""
        self._stored, self.changes = {}, {}

    async def lock(self, entity_keys: Iterable[bytes]) -> None:
        """Lock entities exclusively until the transaction ends. Reads, its own and others', do not wait for locks."""
        checks = [Write(WriteOp.CHECK, int.from_bytes(key[:4]), key[4:], b"") for key in sorted(set(entity_keys))]
        if not checks:
            return
        write_sets = self._write_sets(checks)
        if self._is_piece and self._locked is not None:
            self.has_relocked |= any([self._locked.put(check.entity_key, 0) != ABSENT for check in checks])
            exchange = self.coordinator.stage(write_sets, exclusive=True)
        else:
            self.coordinator.lease_ms += int(len(checks) * _LEASE_MS_PER_ENTITY)
            exchange = self.coordinator.prepare(write_sets, exclusive=True)
        self._check_replies(write_sets, await self._environment.driver.run(exchange))

    # Buffering

    async def write(self, items: Sequence[Item], origins: Sequence[int], *, is_evaluated: bool = False) -> None:
        """Validate and buffer writes, on top of earlier ones. A failure is recorded under the write's origin.

        `is_evaluated`: the writes follow from what this attempt has read, conform, have all their defaults, and are
        either allowed by the caller's policies or cascades.
        """
        guarded: dict[int, GuardedWrite] = {}
        merged: Container[int] = ()
        if TypedPut in map(type, map(_write, items)):
            items, origins, merged = await self._complete_typed(items, origins)
        if not is_evaluated and any(map(_restriction, items)):
            items, origins, guarded = await self._guard(items, origins)
        handles = {item.write.collection: item.handle for item in items}
        covered = {number for number, handle in handles.items() if self._environment.covers(handle.collection)}
        validated = {number for number, handle in handles.items() if _has_schema(handle) and not is_evaluated}
        if validated:  # a schema does not concern removals
            validated &= {item.write.collection for item in items if item.write.op != WriteOp.DELETE}
        revisions = list(map(_catalog_revision, items))
        if self.catalog_revision is not None:
            revisions.append(self.catalog_revision)
        self.catalog_revision = min(revisions, default=None)
        read = handles.keys() if is_evaluated else covered
        if read or validated:
            await self.read([item.entity_key for item in items if _must_read(item.write, read, validated)])
        written, writes = set[int](), [item.write for item in items]
        if not self.is_verbatim:
            await with_numbers_in(self.commands.take_numbers, [handles[one].collection for one in validated], writes)
        prepared = {number for number in validated if not _accepts_everything(handles[number])}
        for count, (item, write, origin) in enumerate(zip(items, writes, origins, strict=True), 1):
            if not count % _YIELD_EVERY:
                await asyncio.sleep(0)
            key = item.entity_key
            is_read = _must_read(write, read, validated) or origin in guarded or origin in merged
            if write.collection in prepared or (is_read and write.op == _PATCH):
                result = await self._inspect(item, write, is_valid=write.collection not in prepared, is_read=is_read)
            else:
                result = self._conditional(key, write) if is_read else write
            if origin in guarded and isinstance(result, Write) and result.op != _CHECK:
                result = await self._approved(guarded[origin], result)
            if not isinstance(result, Write):
                self.reject(origin, result)
                continue
            if is_read:
                self._pinned.add(key)
            write = result
            if item.handle.collection.vectors and not is_evaluated:
                sent = item.write if item.write.op == WriteOp.PATCH else write
                if (error := vector_error(item.handle.collection, sent)) is not None:
                    self.reject(origin, error)
                    continue
            self.writes[key] = write = with_normalized_ends(write) if write.document and not self.is_verbatim else write
            self._origins.setdefault(key, origin)
            if write.op != _CHECK:
                self.documents[key] = len(write.document)
                written.add(write.collection)
                if write.collection in covered:
                    self.changes[key] = _row_change(item.handle.collection, write, self._stored[key], origin)
        for handle in map(handles.__getitem__, written):
            if (usage := handle.context.usage) is not None:  # a cascade does not resolve its collections
                usage.add(handle.collection.namespace, handle.collection.name, is_write=True)
        self._check_limits()

    async def _complete_typed(
        self, items: Sequence[Item], origins: Sequence[int]
    ) -> tuple[list[Item], list[int], Container[int]]:
        """Make typed puts plain. Return the items that remain, and the origins of those that depend on a read."""
        merged = {
            origin: item.entity_key
            for item, origin in zip(items, origins, strict=True)
            if isinstance(item.write, TypedPut) and item.write.expect != (0,)
        }
        await self.read(list(merged.values()))
        kept, pacer, bytes_max = dict[int, Item](), Pacer(), self._limits.document_bytes_max
        for item, origin in zip(items, origins, strict=True):
            handle, put, key = item.handle, item.write, item.entity_key
            if not isinstance(put, TypedPut):
                kept[origin] = item
                continue
            stored = self._stored[key] if origin in merged else None
            if origin in merged and handle.restriction is None and not put.accepts(item.visible_version(stored)):
                # Without what it keeps, the document might violate the schema, which would be reported instead.
                self.reject(origin, Outcome(Status.PRECONDITION_FAILED, item.visible_version(stored)))
                continue
            try:
                write = await complete_put(handle.collection, put, stored, handle.restriction, bytes_max)
                kept[origin] = Item(handle, write, key)
            except ThemisServerError as error:
                self.reject(origin, error)
            if pacer.is_due(stored):
                await asyncio.sleep(0)
        return list(kept.values()), list(kept), merged

    async def _guard(
        self, items: Sequence[Item], origins: Sequence[int]
    ) -> tuple[list[Item], list[int], dict[int, GuardedWrite]]:
        """Test preconditions on what the caller sees. Return the items that remain, complete, and with their guards."""
        await self.read([item.entity_key for item in items if item.handle.restriction is not None])
        kept, guarded = dict[int, Item](), dict[int, GuardedWrite]()
        for count, (item, origin) in enumerate(zip(items, origins, strict=True), 1):
            if not count % _YIELD_EVERY:
                await asyncio.sleep(0)
            handle, write, key = item.handle, item.write, item.entity_key
            if handle.restriction is None or item.is_own_check:
                kept[origin] = item
                continue
            guard = guarded[origin] = GuardedWrite(handle.restriction, handle.collection, write, self._stored[key])
            try:
                guard.require_privilege()
                completed = guard.with_hidden()
            except ThemisServerError as error:
                self.reject(origin, error)
                continue
            if write.expect is not None and not write.accepts(guard.version):
                self.reject(origin, Outcome(Status.PRECONDITION_FAILED, guard.version))
            elif not guard.is_hidden:
                kept[origin] = item if completed is write else Item(handle, completed, key)
            elif write.op == _PATCH:
                self.reject(origin, Outcome(Status.NOT_FOUND, 0))
            elif write.op in (_DELETE, _CHECK):
                self._masked[key] = Outcome(Status.NOT_FOUND if write.op == _DELETE else Status.CHECKED, 0)
                kept[origin] = Item.of(handle, _CHECK, write.uuid)
            else:  # it fails as late as possible, so that any other error is that of a new document
                kept[origin] = Item(handle, msgspec.structs.replace(write, expect=None), key)
        return list(kept.values()), list(kept), guarded

    async def _approved(self, guard: GuardedWrite, write: Write) -> Write | ItemFailure:
        try:
            document = await guard.approve(write.document, write.name)
        except ThemisServerError as error:
            if error.code == ErrorCode.NOT_READY:
                raise
            return error
        if len(document) > self._limits.document_bytes_max:  # with its hidden fields
            return Outcome(Status.DOCUMENT_TOO_LARGE, guard.version)
        return write if document is write.document else msgspec.structs.replace(write, document=document)

    def _check_limits(self) -> None:
        if len(self.documents) > WRITES_MAX:
            raise too_large(f"has {len(self.documents)} writes", WRITES_MAX)
        if (size := sum(self.documents.values())) > self._limits.atomic_bytes_max:
            raise too_large(f"writes {size} bytes", self._limits.atomic_bytes_max)

    async def _inspect(self, item: Item, write: Write, *, is_valid: bool, is_read: bool) -> Write | ItemFailure:
        """Return a write with its defaults, and conditional on what was read; or why it fails."""
        collection, key = item.handle.collection, item.entity_key
        try:
            if not is_valid and self.is_verbatim:
                await check_put(collection, write)
            elif not is_valid:
                now_ms, bytes_max = self.commands.now_ms(), self._limits.document_bytes_max
                write = await validate_put(collection, write, now_ms, bytes_max, is_update=key in self.updates)
            conditional = self._conditional(key, write) if is_read else write
            if is_read and write.op == _PATCH and isinstance(conditional, Write):
                return await self._patched(collection, write)
        except ThemisServerError as error:
            if error.code == ErrorCode.NOT_READY:  # it says nothing about the item
                raise
            return error
        return conditional

    def _conditional(self, entity_key: bytes, write: Write) -> Write | Outcome:
        """Check a write against what was read. Return it conditional on that version, or its failure."""
        version = 0 if (stored := self._stored[entity_key]) is None else values.version_of(stored)
        if write.expect is not None and not write.accepts(version):
            return Outcome(Status.PRECONDITION_FAILED, version)
        return msgspec.structs.replace(write, expect=(version,))

    async def _patched(self, collection: Collection, write: Write) -> Write | Outcome:
        """Return the conditional put that a patch makes of what was read, or its failure."""
        stored, buffered = self._stored[write.entity_key], self.writes.get(write.entity_key)
        version = 0 if stored is None else values.version_of(stored)
        if buffered is not None and buffered.op != WriteOp.CHECK:
            stored = None if buffered.op == WriteOp.DELETE else values.pack(version, buffered.document)
        if stored is None:
            return Outcome(Status.NOT_FOUND, 0)
        write = await complete_patch(self.commands, collection, write, stored)
        merged = document_after(values.document_of(stored), write)
        if len(merged) > self._limits.document_bytes_max:
            return Outcome(Status.DOCUMENT_TOO_LARGE, version)
        name = write.name or ("" if buffered is None else buffered.name)
        return msgspec.structs.replace(write, op=WriteOp.PUT, document=merged, expect=(version,), name=name)

    async def check_patches(self) -> None:
        """For a dry run: reject the patches of missing entities, which otherwise only their shards notice."""
        patched = [key for key, write in self.writes.items() if write.op == WriteOp.PATCH]
        for key, stored in zip(patched, await self.read(patched), strict=True):
            if stored is None:
                self.reject(self._origins[key], Outcome(Status.NOT_FOUND, 0))

    def stage(self, write: Write) -> None:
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

    def reject_dependents(self, origin: int, first: int = 0) -> list[int]:
        """Fail the items from position `first` on that need a failed item; return it and them."""
        failed = [origin]
        for cause in failed:
            for dependent, violation in self.dependents.pop(cause, ()):
                if dependent >= first and dependent not in self.failures:
                    self.reject(dependent, violation)
                    failed.append(dependent)
        return failed

    # The steps of a large transaction

    async def stage_intents(
        self, groups: Iterable[int], *, collections: Sequence[int] = (), locked: Sequence[int] = (), seals: bool = False
    ) -> None:
        """Send a step without writes to some shards. The arguments are those of `Stage`."""
        if write_sets := dict.fromkeys(groups, self._write_set(())):
            step = self.coordinator.stage(write_sets, collections=tuple(collections), locked=tuple(locked), seals=seals)
            self._check_replies(write_sets, await self._environment.driver.run(step, self.provenance))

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
            replies = await self._environment.driver.run(self.coordinator.stage(write_sets), self.provenance)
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
        coordinator, driver = self.coordinator, self._environment.driver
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
        reads, shard_map = self.reads, self._environment.shards.routing.topology.shard_map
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
        prepare, run = self.coordinator.prepare, self._environment.driver.run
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
        groups = self._environment.shards.routing.topology.groups
        for shard_id, subset in _by_shard(writes, self._environment.router.owners(placements(writes))).items():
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
                self._environment.driver.catch_up(reply.newest_us)
                raise Retry(was_aborted=True)
        if contended:
            raise Retry(contended)
        return results

    def _record_failures(self, sent: WriteSet, result: StepResult) -> list[bytes]:
        """Reject the requested items that failed in a shard; return the pinned entities that have changed."""
        contended = []
        for key, outcome in zip(_keys(sent), result.outcomes, strict=True):
            if outcome.status == Status.COLLECTION_DROPPED:
                raise _collection_dropped()
            if outcome.status == Status.ABORTED:
                continue
            if key in self._pinned:
                contended.append(key)
            else:
                self.reject(self._origins[key], outcome)
        return contended


def _by_shard(items: Sequence[T], owners: list[str]) -> Mapping[str, Sequence[T]]:
    if owners and owners.count(owners[0]) == len(owners):
        return {owners[0]: items}
    grouped: dict[str, list[T]] = {}
    for item, shard_id in zip(items, owners, strict=True):
        grouped.setdefault(shard_id, []).append(item)
    return grouped


def _keys(write_set: WriteSet) -> list[bytes]:
    return [write.collection.to_bytes(4) + write.uuid for write in write_set.writes]


def _has_schema(handle: CollectionHandle) -> bool:
    schema = handle.collection.schema
    return schema is not None and schema.is_enforced


def _accepts_everything(handle: CollectionHandle) -> bool:
    return handle.collection.schema is None or handle.collection.schema.accepts_everything


def _must_read(write: Write, read: Container[int], validated: Container[int]) -> bool:
    return write.collection in read or (write.op == _PATCH and write.collection in validated)


def _row_change(collection: Collection, write: Write, stored: bytes | None, origin: int) -> RowChange:
    before, old_name = (None, "") if stored is None else (values.document_of(stored), values.name_of(stored))
    name, after = write.name or old_name, None if write.op == _DELETE else write.document
    return RowChange(collection, write.uuid, name, before, after, origin, name != old_name)


def _collection_dropped() -> ThemisServerError:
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
