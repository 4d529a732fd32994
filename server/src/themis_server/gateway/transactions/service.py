"""Runs transactions to a final result: repeats attempts that lost a race, and records the result under a key.

With an idempotency key, the home shard stores the result in the entry that commits. A failure is stored there too
before it is reported: the failure may be the effect of an earlier, successful request with the same key, or that
request may still be under way.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, nullcontext
from dataclasses import dataclass, field
from functools import partial
from itertools import count, repeat
from operator import attrgetter
from typing import Final, NamedTuple, TypeVar, cast

import msgspec

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.gateway.documents.commands import (
    CommandBuilder,
    digest,
    fingerprint,
    key_in_collection,
    rules_too_old,
)
from themis_server.gateway.documents.write_guard import guard_of
from themis_server.gateway.quotas.storage import StorageQuotas
from themis_server.gateway.request.context import BACKGROUND, RequestContext
from themis_server.gateway.request.idempotency_keys import SERVER_POOL, former_key, origin_of, write_pool_id
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.attempts import LEASE_MAX_MS, LEASE_MS, Attempts, ItemsFailedError, Problem
from themis_server.gateway.transactions.driver import Driver
from themis_server.gateway.transactions.items import Item, ItemFailure
from themis_server.gateway.transactions.placeholders import Placeholders
from themis_server.gateway.transactions.read_set import ReadSet, read_conflict
from themis_server.gateway.transactions.redaction import Redactor
from themis_server.gateway.transactions.report import Report
from themis_server.gateway.transactions.transaction import Constraint, Environment, Transaction
from themis_server.gateway.transactions.write_buffer import Retry
from themis_server.gateway.writes.former_keys import FormerKeys
from themis_server.gateway.writes.path import Applied, WriteOptions
from themis_server.gateway.writes.retry import ATTEMPTS_MAX, Retrier, is_rejection
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.security.rights import Principal
from themis_server.shard.protocol.wire import Failure
from themis_server.statemachine.commands.command import (
    Outcome,
    Receipt,
    SetWriteFence,
    Status,
    StepStatus,
    Write,
    WriteOp,
)
from themis_server.storage.placement import PlacementKey
from themis_server.storage.writes import placements

T = TypeVar("T")
_Entry = TypeVar("_Entry")

ATTEMPT_RESULTS: Final = ("committed", "failed", "replayed", "retried", "error")
_RETRY_S: Final = 10.0
"""No attempt begins after this long."""
_FENCES_MAX: Final = 512
"""That are sent at once."""
_BACKGROUND_RETRY_S: Final = 26.0
"""Enough to reach the longest lease."""
_READS_PER_LEASE_MS: Final = 5
_CHUNK_ITEMS: Final = 500
"""Independent writes to a collection with constraints are committed this many at a time."""
_ABORTED: Final = Outcome(Status.ABORTED, 0)
_conversions: Final = attrgetter("handle.collection.record.converted")
_entity_key: Final = attrgetter("entity_key")


class Identity(NamedTuple):
    """Where the result of a request is recorded (see `statemachine.commands.command.Receipt`)."""

    digest: bytes
    fingerprint: bytes
    anchor: PlacementKey


class Options(NamedTuple):
    """How a transaction is run."""

    idempotency_key: str | None = None
    part: int = 0
    """Distinguishes the transactions of one request under its key."""
    independent: bool = False
    """Leave out the items that fail, and commit the others."""
    identity: Identity | None = None
    """Instead of a key, for a request whose items may differ when it is repeated. Only a commit is recorded."""
    value: bytes = b""
    """Recorded with the result, and returned by a replay."""
    keeps_schemas: bool = False
    """Fail with schema_changed instead of validating the items against a newer schema."""
    updates: frozenset[bytes] = frozenset()
    """The entity keys of the puts that were derived from the stored document (see `Schema.prepare_document`)."""
    placeholders: Placeholders | None = None
    """Set if documents hold the new versions of others. No constraint may cover such a value."""
    keeps_waiting: Callable[[int], bool] | None = None
    """See `WriteOptions.keeps_waiting`."""
    is_dry_run: bool = False
    """Check preconditions and constraints, and write nothing. If no item fails, the report has no results."""
    write_steps: Callable[[Transaction, Sequence[Item]], Awaitable[None]] | None = None
    """Buffers the items instead of `Transaction.write`. They may repeat an entity, and all get its final outcome."""
    reads: ReadSet | None = None
    """What queries have read. Without items a conflict is raised; otherwise it is the failure of the first."""
    reservation: bytes = b""
    is_cascade_step: bool = False
    """It is part of a large delete, so it may write what that has made read-only (see `cascades.guard`)."""
    pool: bytes = SERVER_POOL
    """Of the record under an `identity`, unless there is a key."""
    with_cascades: Callable[[bytes, int], bytes] | None = None
    """Adds to the `value` how many other documents foreign keys change."""

    def recorded_value(self, cascaded: int) -> bytes:
        """Return what a commit with this many cascaded writes records."""
        return self.with_cascades(self.value, cascaded) if cascaded and self.with_cascades else self.value


LargeDelete = Callable[
    [Item, ThemisServerError, Provenance, Callable[[int], bool] | None], Awaitable[Applied | ThemisServerError | None]
]
"""See `cascades.manager.CascadeManager.delete`."""


class Recorded(msgspec.Struct, array_like=True, frozen=True):
    """The value of a receipt. Stored: fields are only ever appended."""

    session: dict[str, int] = {}
    errors: dict[int, Failure] = {}
    value: bytes = b""


_encode = msgspec.msgpack.Encoder().encode
_decode_recorded = msgspec.msgpack.Decoder(Recorded).decode


def wrap_value(value: bytes) -> bytes:
    """Return a value as a transaction records it under an `Identity`. The empty value stands for no record."""
    return _encode(Recorded(value=value)) if value else b""


def unwrap_value(recorded: bytes) -> bytes:
    """Return the value in a record."""
    return _decode_recorded(recorded).value if recorded else b""


@dataclass
class _Request:
    """What the attempts of one transaction share."""

    items: Sequence[Item]
    options: Options
    failures: dict[int, ItemFailure] = field(default_factory=dict)
    """The final failures of items, by position."""
    displaced: set[int] = field(default_factory=set)
    """See `Transaction.displaced`."""
    doubt: ThemisServerError | None = None
    """Why an earlier attempt may have committed."""
    stale_attempts: int = 0

    @property
    def pool(self) -> bytes:
        """The pool of its record: that of a namespace that it writes to, not of one that it may only read."""
        if (key := self.options.idempotency_key) is None or not self.items:
            return self.options.pool
        written = next((item for item in self.items if item.write.op != WriteOp.CHECK), None)
        namespace = (written or self.items[0]).handle.collection.namespace
        return write_pool_id(origin_of(key), namespace if written else f"{namespace}\nchecks")

    @property
    def anchor(self) -> PlacementKey:
        """The lowest written key, so that transactions on the same entities take their locks in the same order."""
        if self.options.identity is not None:
            return self.options.identity.anchor
        if not self.items and self.options.reads is not None:
            return self.options.reads.anchor
        written = [item.write for item in self.items if item.write.op != WriteOp.CHECK]
        return min(placements(written or [item.write for item in self.items]))


class TransactionService:
    """Runs the transactions of a node. Event loop only."""

    def __init__(
        self,
        retrier: Retrier,
        router: Router,
        shards: Shards,
        commands: CommandBuilder,
        quotas: StorageQuotas,
        clock: Clock,
        viewer_of: Callable[[Principal], CallerRights | None],
        catalog: Catalog,
    ) -> None:
        self._catalog = catalog
        self._covered: dict[int, tuple[Collection | None, bool]] = {}
        self._covered_at = catalog.generation
        self.viewer_of = viewer_of
        self._retrier = retrier
        self._former_keys = FormerKeys(retrier, shards)
        self.shards = shards
        self.quotas = quotas
        self._now_s = clock.monotonic_s
        self.commands = commands
        self.limits = commands.limits
        self.driver = Driver(shards, clock)
        self.constraints: list[Constraint] = []
        """In the order in which they are enforced."""
        self._environment = Environment(router, shards, self.driver, commands, self.constraints, viewer_of)
        self.large_delete: LargeDelete | None = None
        self.attempts = Counter[str]()
        """How many attempts have ended with each of `ATTEMPT_RESULTS`."""

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has constraints. Every write asks, and only a change of the catalog alters that."""
        if self._covered_at != self._catalog.generation:
            self._covered_at, self._covered = self._catalog.generation, {}
        known, is_covered = self._covered.get(collection.id, (None, False))
        if known is not collection:
            _, is_covered = self._covered[collection.id] = collection, self._environment.covers(collection)
        return is_covered

    def is_needed(self, handle: CollectionHandle, writes: Iterable[Write]) -> bool:
        """Whether some writes must be transactions, for constraints or for the policies of their caller."""
        if handle.restriction is None or guard_of(handle.restriction).allows_unread(handle.collection, writes):
            return self.covers(handle.collection)
        return True

    def begin(
        self, context: RequestContext, anchor: PlacementKey, lease_ms: int = LEASE_MS, priority: bytes = b""
    ) -> Transaction:
        """Begin an attempt in order to take locks early. It must be passed to `run`, or be released."""
        return Transaction(self._environment, context, anchor, priority, lease_ms)

    async def _recover_from_race(self, attempts: Attempts, problem: Problem) -> None:
        """Allow another attempt only if this one lost against other writes or a move."""
        if isinstance(problem, ThemisServerError) and (
            problem.code not in (ErrorCode.LOCK_TIMEOUT, ErrorCode.STALE_EPOCH)
            or await self._retrier.recover(problem, attempts.current.table_epoch, ()) is None
        ):
            raise problem
        if attempts.is_out_of_time:
            raise _contention() from None

    async def run(
        self,
        context: RequestContext,
        items: Sequence[Item],
        options: Options,
        provenance: Provenance,
        begun: Transaction | None = None,
    ) -> Report:
        """Commit writes and checks of distinct entities atomically, and enforce their constraints.

        Raises:
            ThemisServerError: nothing was written, or (outcome_unknown) everything may have been.
        """
        if options.identity is None and (former := former_key(options.idempotency_key)):
            written = [(item.handle.collection, item.write.uuid) for item in items]
            if await self._former_keys.is_recorded(former, written, options.part):
                options = options._replace(idempotency_key=former)
        request = _Request(items, options)
        lease_ms = LEASE_MS + (0 if options.reads is None else options.reads.size // _READS_PER_LEASE_MS)
        first = begun or self.begin(context, request.anchor, min(lease_ms, LEASE_MAX_MS))
        locks_ranges = options.reads is not None and bool(options.reads.ranges)
        attempts = Attempts(first, self.driver, self._now_s, _RETRY_S, locks_ranges=locks_ranges)

        async def attempt(_: Transaction) -> Report:
            if (key := options.idempotency_key) and any(map(_conversions, request.items)):
                entities = [(item.handle.collection, item.write.uuid) for item in request.items]
                await self._former_keys.require_unused(key, entities, options.part)
            if (report := await self._attempt(attempts, request, provenance)) is None:
                raise ItemsFailedError
            if options.independent and context.bindings is not None:
                for handle in {item.handle.name: item.handle for item in request.items}.values():
                    handle.bind()
            return report

        return await attempts.run(attempt, partial(self._recover, attempts, request))

    def _admit(self, transaction: Transaction, items: Sequence[Item]) -> AbstractAsyncContextManager[None]:
        """Apply the storage quotas to all that an attempt writes. They refuse nothing that only deletes cause."""
        if not self.quotas.limits or transaction.failures or not any([item.write.document for item in items]):
            return nullcontext()
        return self.admit(transaction)

    def admit(self, transaction: Transaction) -> AbstractAsyncContextManager[None]:
        """Reserve room in the storage quotas for all that a transaction has buffered."""
        owners = transaction.owners | {one.collection.id: one.collection for one in transaction.changes.values()}
        writes = [*transaction.writes.values(), *[derived.write for derived in transaction.derived]]
        return self.quotas.admit(iter(writes), owners=owners.values())  # a spent iterator retains no document

    def receipt(
        self, identity: Identity, outcomes: Sequence[Outcome | int], recorded: Recorded, pool: bytes
    ) -> Receipt:
        """Return what a commit records under an identity."""
        retention = self.limits.idempotency_retention_ms, self.limits.idempotency_records_max
        return Receipt(*identity, *retention, tuple(outcomes), _encode(recorded), self.limits.pool(pool))

    async def _recover(self, attempts: Attempts, request: _Request, problem: Problem) -> None:
        """Prepare the next attempt of a request, or raise its final error."""
        options = request.options
        if not isinstance(problem, ItemsFailedError):
            error = _contention() if isinstance(problem, Retry) else problem
            if error.code == ErrorCode.OUTCOME_UNKNOWN:
                request.doubt = error
            is_stale = error.code != ErrorCode.LOCK_TIMEOUT and is_rejection(error)
            request.stale_attempts += is_stale
            has_key = options.idempotency_key is not None or options.identity is not None or not request.items
            may_retry = is_rejection(error) or (error is request.doubt and has_key and not error.replayed)
            if not may_retry or request.stale_attempts > ATTEMPTS_MAX or attempts.is_out_of_time:
                self.attempts["failed" if is_conflict(error) else "error"] += 1
                if not request.items and options.identity is None:  # nothing can have been written
                    raise (_contention("could not be validated") if error is request.doubt else error) from None
                raise request.doubt or error from None
            self.attempts["retried"] += 1
            if is_stale:
                await self._resolve_again(request, error, attempts.current.table_epoch)
        if request.doubt is not None and request.failures and options.identity is not None:
            raise request.doubt  # the failure will not be recorded, and may be the effect of the attempt in doubt

    async def _attempt(self, attempts: Attempts, request: _Request, provenance: Provenance) -> Report | None:
        """Make one attempt; None if it found items that fail, which the next one leaves out or reports."""
        transaction, items, options = attempts.current, request.items, request.options
        is_failed = bool(request.failures) and not options.independent
        positions: Sequence[int] = range(len(items))
        remaining = items
        if request.failures:
            positions = [] if is_failed else [at for at in positions if at not in request.failures]
            remaining = [items[at] for at in positions]
        transaction.reads, transaction.reservation = None if is_failed else options.reads, options.reservation
        checked = [item.handle for item in remaining if item.write.op == WriteOp.CHECK]
        transaction.read_revisions = {handle.collection.id: handle.catalog_revision for handle in checked}
        if transaction.reads is not None:
            transaction.read_revisions = transaction.reads.confirm_names() | transaction.read_revisions
        if transaction.reads is not None and transaction.reads.changed:
            transaction.reject(0, read_conflict(transaction.reads.changed))
        elif positions:
            transaction.is_independent, transaction.is_cascade_step = options.independent, options.is_cascade_step
            transaction.updates, transaction.placeholders = options.updates, options.placeholders
            await transaction.lock(attempts.contended)
            if options.write_steps is None:
                await _write(transaction, remaining, positions)
            else:
                await options.write_steps(transaction, items)
            await self.enforce(transaction)
            if transaction.failures and (viewer := transaction.viewer) is not None:
                await Redactor(viewer, transaction.read, transaction.documents).redact(transaction.failures)
        cascaded = len(transaction.changes.keys() - map(_entity_key, items)) if transaction.changes else 0
        if cascaded and (viewer := transaction.viewer) is not None:
            others = map(transaction.changes.__getitem__, transaction.changes.keys() - map(_entity_key, items))
            cascaded = sum([one.is_noticed(viewer) for one in others])
        if positions and options.is_dry_run:
            async with self._admit(transaction, items):
                await transaction.check_patches()
            await self._record_failures(transaction, request, provenance)
            return None if request.failures else Report()
        identity = None if is_failed and options.identity is not None else _identity(request, transaction.anchor)
        errors = {at: Failure.of(one) for at, one in request.failures.items() if isinstance(one, ThemisServerError)}
        value = b"" if is_failed else options.recorded_value(cascaded)
        recorded = Recorded(transaction.provenance.session, errors, value)

        def reported(outcomes: Mapping[bytes, _Entry]) -> tuple[_Entry | Outcome, ...]:
            entries: list[_Entry | Outcome] = list(map(outcomes.get, map(_entity_key, items), repeat(_ABORTED)))
            for at, failure in request.failures.items():
                entries[at] = failure if isinstance(failure, Outcome) else _ABORTED
            return tuple(entries)

        def receipt_of(outcomes: Mapping[bytes, Outcome | int]) -> Receipt:
            assert identity is not None
            return self.receipt(identity, reported(outcomes), recorded, request.pool)

        replayed = False
        if transaction.writes or transaction.reads or identity is not None or transaction.failures:
            async with self._admit(transaction, items):
                receipt = receipt_of if identity else None
                committed = None if transaction.failures else await transaction.commit(receipt, items)
            if committed is None:
                await self._record_failures(transaction, request, provenance)
                return None
            result, by_key = committed
            replayed, outcomes = result.status == StepStatus.REPLAYED, reported(by_key)
            if replayed:
                outcomes, recorded = result.outcomes, _decode_recorded(result.value) if result.value else Recorded()
        else:
            outcomes = reported(dict[bytes, Outcome]())
        self.attempts["replayed" if replayed else "committed" if positions or transaction.reads else "failed"] += 1
        provenance.merge(transaction.provenance)
        for shard_id, version in recorded.session.items():
            provenance.session[shard_id] = max(version, provenance.session.get(shard_id, 0))
        if replayed and options.identity is not None:
            return Report(outcomes, True, recorded.value)
        cascaded = 0 if replayed else cascaded
        return Report(outcomes, replayed, recorded.value, items, recorded.errors, transaction.writes, cascaded)

    async def enforce(self, transaction: Transaction) -> None:
        """Apply the constraints to the buffered writes, until one of them rejects any."""
        for constraint in self.constraints:
            if transaction.changes and not transaction.failures:
                await constraint.enforce(transaction)

    async def _record_failures(self, transaction: Transaction, request: _Request, provenance: Provenance) -> None:
        """Make the failures of an attempt final. One that follows from stale reads is joined by the conflict."""
        if not request.items:
            raise cast("ThemisServerError", transaction.failures[0])
        if transaction.failures.keys() - transaction.displaced:
            while request.displaced:
                del request.failures[request.displaced.pop()]
        request.failures |= transaction.failures
        request.displaced |= transaction.displaced
        if not request.options.independent and not any(map(is_conflict, request.failures.values())):
            await self.driver.release(transaction.coordinator)  # the reads would wait for its own intents
            expected = {at: item for at, item in enumerate(request.items) if item.write.expect is not None}
            transaction.forget_reads()  # the failure may come from a commit after them
            found = await transaction.read([item.entity_key for item in expected.values()])
            for (at, item), stored in zip(expected.items(), found, strict=True):
                if not item.write.accepts(version := item.visible_version(stored)):
                    request.failures[at] = Outcome(Status.PRECONDITION_FAILED, version)
            await self._join_read_conflict(transaction.context, request, provenance)
        provenance.merge(transaction.provenance)

    async def _join_read_conflict(self, context: RequestContext, request: _Request, provenance: Provenance) -> None:
        if (options := request.options).reads is None:
            return
        try:
            await self.run(context, (), Options(reads=options.reads, reservation=options.reservation), provenance)
        except ThemisServerError as error:
            if not is_conflict(error):
                raise
            request.failures[0] = error

    async def _resolve_again(self, request: _Request, rejection: ThemisServerError, table_epoch: int) -> None:
        handles = {(item.handle.name, item.handle.action): item.handle for item in request.items}
        try:
            recovered = await self._retrier.recover(rejection, table_epoch, list(handles.values()))
        except ThemisServerError as error:
            raise request.doubt or error from None
        if recovered is None or (request.options.keeps_schemas and rejection.code == ErrorCode.SCHEMA_CHANGED):
            raise request.doubt or rejection from None
        current = dict(zip(handles, recovered, strict=True))
        request.items = [item.with_handle(current[item.handle.name, item.handle.action]) for item in request.items]

    async def write(
        self, handle: CollectionHandle, mutations: Sequence[Write], options: WriteOptions, provenance: Provenance
    ) -> list[Applied | ThemisServerError]:
        """Apply the mutations of `WritePath.write` to a collection with constraints."""
        return await self.write_items(Item.all_bound(handle, mutations), options, provenance)

    async def write_items(
        self, items: Sequence[Item], options: WriteOptions, provenance: Provenance
    ) -> list[Applied | ThemisServerError]:
        """Apply writes to any collections in order, in as many transactions as they need."""
        results: list[Applied | ThemisServerError] = []
        chunks = self._chunks(items, atomic=options.atomic)
        spare_parts = count(len(chunks))
        for part, chunk in enumerate(chunks):
            run = Options(
                options.idempotency_key,
                part,
                independent=not options.atomic,
                updates=options.updates,
                keeps_waiting=options.keeps_waiting,
            )
            try:
                results += await self._run_or_split(chunk[0].handle.context, chunk, run, provenance, spare_parts)
            except ThemisServerError as error:
                # Later mutations must not overtake those that the caller may send again.
                is_unknown = error.code == ErrorCode.OUTCOME_UNKNOWN
                skipped = not_attempted() if is_unknown else error
                return results + [error] * len(chunk) + [skipped] * (len(items) - len(results) - len(chunk))
        return results

    async def _run_or_split(
        self,
        context: RequestContext,
        items: Sequence[Item],
        options: Options,
        provenance: Provenance,
        parts: Iterator[int],
    ) -> list[Applied | ThemisServerError]:
        """Run items; repeat in two halves those that are too large together, with their cascades.

        That failure is recorded like any other, so a repeated request is split in the same way.
        """
        results = (await self.run(context, items, options, provenance)).results
        failed = [(at, result) for at, result in enumerate(results) if isinstance(result, ThemisServerError)]
        large = [at for at, error in failed if error.code == ErrorCode.TRANSACTION_TOO_LARGE]
        if large and len(items) > 1 and options.independent:
            for half in filter(None, (large[: len(large) // 2], large[len(large) // 2 :])):
                subset, run = [items[at] for at in half], options._replace(part=next(parts))
                try:
                    repeated = await self._run_or_split(context, subset, run, provenance, parts)
                except ThemisServerError as error:
                    raise outcome_unknown(f"only some of the writes may have been applied: {error.detail}") from None
                for at, result in zip(half, repeated, strict=True):
                    results[at] = result
        elif large and options.independent:
            return [await self._delete_large(items[0], results[0], options, provenance)]
        return results

    async def _delete_large(
        self, item: Item, result: Applied | ThemisServerError, options: Options, provenance: Provenance
    ) -> Applied | ThemisServerError:
        """Go on with a delete that needs a large transaction. A repeated request derives the same keys."""
        context, key = item.handle.context, options.idempotency_key
        while isinstance(result, ThemisServerError) and self.large_delete is not None:
            if (final := await self.large_delete(item, result, provenance, options.keeps_waiting)) is not None:
                return final
            if self._now_s() > context.deadline_s:
                return _contention()
            key = key and f"{key}\nagain"
            (result,) = (await self.run(context, [item], options._replace(idempotency_key=key), provenance)).results
        return result

    def _chunks(self, items: Sequence[Item], *, atomic: bool) -> list[list[Item]]:
        """Split items, in order, into transactions that write no entity twice."""
        chunks: list[list[Item]] = []
        entities: set[bytes] = set()
        size = 0
        for item in items:
            size += len(item.write.document)
            is_full = not atomic and (len(entities) == _CHUNK_ITEMS or size > self.limits.command_bytes_max)
            if not chunks or is_full or item.entity_key in entities:
                chunks.append([])
                entities, size = set(), len(item.write.document)
            chunks[-1].append(item)
            entities.add(item.entity_key)
        return chunks

    async def run_background(
        self, anchor: PlacementKey, body: Callable[[Transaction], Awaitable[T]], context: RequestContext = BACKGROUND
    ) -> T:
        """Commit what `body` stages and return its result; run it again while it loses against other writes.

        Raises:
            ThemisServerError: the caller tries again later. After outcome_unknown the writes may have been committed.
        """
        attempts = Attempts(self.begin(context, anchor), self.driver, self._now_s, _BACKGROUND_RETRY_S)

        async def attempt(transaction: Transaction) -> T:
            await transaction.lock(attempts.contended)
            result = await body(transaction)
            if transaction.writes:
                await transaction.commit()
            return result

        return await attempts.run(attempt, partial(self._recover_from_race, attempts))

    async def fence(self, collection: Collection, revision: int) -> None:
        """Make every later write to a collection come from a gateway that has seen a catalog revision. Idempotent.

        On return no write from an older gateway can take effect any more, so existing rows can be validated.

        Raises:
            ThemisServerError: not every shard has confirmed it.
        """
        await self.fence_all([collection.id], revision)

    async def fence_all(self, ids: Sequence[int], revision: int) -> None:
        """Like `fence`, for many collections of one namespace at once."""

        async def send(places: list[Placement]) -> None:
            fences = [(place.group, SetWriteFence(number, revision)) for number in ids for place in places]
            for start in range(0, len(fences), _FENCES_MAX):
                for result in await self.shards.transact(fences[start : start + _FENCES_MAX]):
                    if isinstance(result, ThemisServerError):
                        raise result
                    if result[0].status == StepStatus.RULES_TOO_OLD:
                        raise rules_too_old()

        if ids:
            await self.shards.on_every_shard(send, ids)
            await self.shards.await_intents(ids)


async def _write(transaction: Transaction, items: Sequence[Item], positions: Sequence[int]) -> None:
    """Buffer items. Independent ones that are too large together all fail, and are then repeated in halves."""
    try:
        await transaction.write(items, positions)
    except ThemisServerError as error:
        if error.code != ErrorCode.TRANSACTION_TOO_LARGE or not transaction.is_independent or len(items) == 1:
            raise
        for position in positions:
            transaction.reject(position, error.with_traceback(None))  # its frames hold all that was read


def is_conflict(failure: ItemFailure) -> bool:
    """Whether an item failed because its entity is not in the expected version, or a read is stale."""
    if isinstance(failure, ThemisServerError):
        return failure.code == ErrorCode.TRANSACTION_CONFLICT
    return failure.status == Status.PRECONDITION_FAILED


def _identity(request: _Request, anchor: PlacementKey) -> Identity | None:
    """Return where a request is recorded. For one write that is where a plain write records it."""
    options, items = request.options, request.items
    if options.identity is not None or options.idempotency_key is None:
        return options.identity
    key = key_in_collection(options.idempotency_key, items[0].handle.collection.id)
    assert key is not None
    writes = tuple([item.write for item in items])
    atomic = len(writes) > 1 and not options.independent
    return Identity(digest(key, options.part), fingerprint(writes, atomic=atomic), anchor)


def not_attempted() -> ThemisServerError:
    """Return the error for a write that must not overtake an earlier one, which may be sent again."""
    return _contention("was not attempted, as an earlier write failed")


def _contention(what: str = "kept losing against concurrent writes") -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.LOCK_TIMEOUT, f"the transaction {what}; nothing was written, so retry", retry_after_s=0
    )
