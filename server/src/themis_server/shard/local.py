"""Executes shard requests on this node's replicas, for its own gateway and for peers."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Coroutine, Sequence
from contextlib import ExitStack
from functools import partial
from typing import Any, Final, Protocol, TypeVar

import msgspec

from themis_server.admission.controller import AdmissionController
from themis_server.clock import Clock
from themis_server.errors import ThemisServerError, outcome_unknown
from themis_server.indexes.secondary.lookup import lookup_keys, uuids_by_span
from themis_server.metadata.topology.model import CurrentTopology, group_name
from themis_server.shard.command_checks import check_change, check_move, checked_mutate, checked_step
from themis_server.shard.consistency.barriers import wait_for_barriers
from themis_server.shard.consistency.read_guard import Level, ReadGrant, ReadRequirement, dependencies_of
from themis_server.shard.errors import Reason, Rejected, damaged
from themis_server.shard.protocol.history_wire import HistoryPart, HistoryResult
from themis_server.shard.protocol.scatter_wire import ProbePart, ScatterRequest, ScatterResponse
from themis_server.shard.protocol.snapshot_wire import SnapshotResult, SnapshotStep
from themis_server.shard.protocol.wire import (
    ENTITY_KEY_BYTES,
    ChangePart,
    ChangeResult,
    CountPart,
    CountResult,
    DropPart,
    DropResult,
    Failure,
    FeedCursor,
    FeedPart,
    FeedResult,
    LookupPart,
    LookupResult,
    MutatePart,
    PagePart,
    PageResult,
    PointsPart,
    PointsResult,
    ProbeResult,
    ReadPart,
    ReadResult,
    ReadResultT,
    ReferenceReport,
    SchemaReport,
    ShardRequest,
    WatchPart,
    WatchResult,
    WriteResult,
    add_lag,
)
from themis_server.shard.reads import change_logs as log_reads
from themis_server.shard.reads import feed as feed_reads
from themis_server.shard.reads import new_points, points
from themis_server.shard.reads.history import StoredHistory
from themis_server.shard.reads.long_scans import ViewReader
from themis_server.shard.reads.scatter import ScatterServer, owned_pages, read_parts
from themis_server.shard.replica import Replica, barrier_timeout_s
from themis_server.shard.replicas import Replicas
from themis_server.shard.snapshots.views import SnapshotViews
from themis_server.statemachine.commands.command import (
    KeyReused,
    StepResult,
)
from themis_server.statemachine.commands.moves import MoveResult
from themis_server.statemachine.contents.collection_stats import CollectionStats
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.storage import keys
from themis_server.storage.engine import Reader
from themis_server.storage.errors import CorruptionError, TooManyTombstones, ViewLost
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.ownership import FIRST_EPOCH
from themis_server.storage.pages import STEP, PagedReader
from themis_server.storage.view_pages import ViewPages

T = TypeVar("T")
A = TypeVar("A")


class _Part(Protocol):
    @property
    def group(self) -> int: ...


class _ReadingPart(_Part, Protocol):
    @property
    def version(self) -> int: ...


StoredPage = tuple[list[tuple[bytes, bytes]], bool, bool]
_Values = tuple[list[bytes | None], tuple[int, ...], VersionVector]
_Counts = tuple[
    bool,
    list[CollectionStats],
    list[dict[int, float]] | None,
    list[tuple[int, SchemaReport | None]] | None,
    list[ReferenceReport],
    bool,
    int,
]
PartT = TypeVar("PartT", bound=_Part)
ReadingT = TypeVar("ReadingT", bound=_ReadingPart)
ScanningT = TypeVar("ScanningT", bound=PagePart | PointsPart | LookupPart | FeedPart)

_NO_FEED_PAGE: Final = feed_reads.FeedPage([], FeedCursor(0, 0))
_COLLECTION_BYTES: Final = 4
_PARTS_AT_ONCE: Final = 2
"""Yield to the event loop after this many parts of a request."""


class LocalHost:
    """The `ShardHost` for this node. It never forwards: it rejects what it cannot serve, and the origin retries."""

    def __init__(
        self,
        replicas: Replicas,
        topology: CurrentTopology,
        clock: Clock,
        snapshots: SnapshotViews,
        *,
        command_bytes_max: int,
        idempotency_retention_ms: int,
    ) -> None:
        """Serve `replicas`.

        Args:
            replicas: the replicas of this node.
            topology: this node's view of the topology.
            clock: the clock that timestamps the log entries of this node's groups.
            snapshots: the views that this node keeps for snapshots.
            command_bytes_max: the largest command accepted from a peer.
            idempotency_retention_ms: how long an idempotency key is retained.
        """
        self._replicas = replicas
        self._topology = topology
        self._clock = clock
        self._snapshots = snapshots
        self.point_rounds = snapshots.point_rounds
        self._command_bytes_max = command_bytes_max
        self._idempotency_retention_ms = idempotency_retention_ms
        self.scatter_server = ScatterServer(replicas, clock)
        self.requests = 0
        """How many reads and entity writes of clients it has served, apart from scans."""
        self.admission = AdmissionController(clock)

    # Reads

    async def read(self, request: ShardRequest[ReadPart]) -> list[ReadResult | Failure]:
        """Read entities."""
        self.requests += request.level != Level.SNAPSHOT and not request.is_background
        room = max(request.bytes_max // max(len(request.parts), 1), 1)

        def make_reader(replica: Replica, part: ReadPart) -> Callable[[], _Values]:
            wanted = part.entity_keys
            return lambda: (*_read_up_to(replica, part, room), dependencies_of(replica.view, wanted))

        return await self._each_read(
            request,
            make_reader,
            lambda data, served: ReadResult(served.role, served.lag_ms, served.version, *data, served.stamps),
        )

    async def page(self, request: ShardRequest[PagePart]) -> list[PageResult | Failure]:
        """Read pages of collections in key order."""
        return await self._each_scan(request, read_page, PageResult, ([], False))

    async def count(self, request: ShardRequest[CountPart]) -> list[CountResult | Failure]:
        """Count entities of collections."""

        def make_reader(replica: Replica, part: CountPart) -> Callable[[], _Counts]:
            def read_storage() -> _Counts:
                statistics = [replica.stats(collection) for collection in part.collections]
                layouts = map(replica.indexes, part.collections if part.with_indexes else ())
                built = [{build.index.number: build.progress for build in layout.built} for layout in layouts]
                schemas, references, scanned = None, [], 0
                if part.with_schemas:
                    schemas = [
                        (replica.schema(number), replica.reports.schemas.get(number)) for number in part.collections
                    ]
                    references = [
                        one for one in replica.reports.references.values() if one.collection in part.collections
                    ]
                    scanned = sum([sum(replica.reports.scanned.get(one, {}).values()) for one in part.collections])
                pairs = zip(part.collections, statistics, strict=True)
                dropped = any(replica.is_dropped(number) for number, stats in pairs if not stats.entities)
                return (
                    replica.view.rules > 0,
                    statistics,
                    built if part.with_indexes else None,
                    schemas,
                    references,
                    dropped,
                    scanned,
                )

            return read_storage

        def to_result(data: _Counts, served: ReadGrant) -> CountResult:
            has_versions, statistics, built, schemas, references, dropped, scanned = data
            counts = [stats.entities for stats in statistics]
            if not has_versions:
                return CountResult(served.role, served.lag_ms, served.version, counts)
            versions = [stats.version for stats in statistics]
            sizes = [stats.size_bytes if stats.is_complete else None for stats in statistics]
            return CountResult(
                served.role,
                served.lag_ms,
                served.version,
                counts,
                versions,
                sizes,
                built,
                schemas,
                references,
                dropped,
                scanned,
                served.stamps,
            )

        return await self._each_read(request, make_reader, to_result)

    async def points(self, request: ShardRequest[PointsPart]) -> list[PointsResult | Failure]:
        """Read points of series."""
        return await self._each_scan(request, _read_points, PointsResult, ([], False, []))

    async def lookup(self, request: ShardRequest[LookupPart]) -> list[LookupResult | Failure]:
        """Look up entities by an index."""
        return await self._each_scan(request, _uuids_within, LookupResult, (None,))

    async def scatter(self, request: ScatterRequest, timeout_s: float) -> ScatterResponse | None:
        """Run short probes in several shards together; None if they must be asked one by one."""
        self.requests += not request.is_background
        return await self.scatter_server.serve(request)

    async def probe(self, request: ShardRequest[ProbePart]) -> list[ProbeResult | Failure]:
        """Run probes of any length, shard by shard."""
        self.requests += not request.is_background
        views: list[tuple[ProbePart, PagedReader]] = []
        outputs: list[ProbeResult] = []

        def open_view(replica: Replica, part: ProbePart) -> tuple[ProbePart, PagedReader]:
            if request.level == Level.SNAPSHOT:
                return part, self._snapshots.pages(request.snapshot, part.group)
            view = self._snapshots.take_view(keys.data_ranges(part.group, part.collections))
            held.callback(view.release)
            return part, owned_pages(ViewPages(view), [(part.group, replica.ownership)])

        def to_result(view: tuple[ProbePart, PagedReader], served: ReadGrant) -> ProbeResult:
            views.append(view)
            outputs.append(ProbeResult(served.role, served.lag_ms, served.version, [], served.stamps))
            return outputs[-1]

        with ExitStack() as held:
            results = await self._each_read(request, lambda *shard: partial(open_view, *shard), to_result)
            began_s = self._clock.monotonic_s()
            try:
                found = await asyncio.to_thread(read_parts, views) if views else []
            except (CorruptionError, ViewLost) as error:
                return [_storage_failure(error, part.group) for part in request.parts]
        for output, matches in zip(outputs, found, strict=True):
            output.matches.extend(matches)
        return self._aged(results, request.level, began_s)

    async def feed(self, request: ShardRequest[FeedPart]) -> list[FeedResult | Failure]:
        """Read the change feeds of collections."""
        return await self._each_scan(request, _read_feed, FeedResult, _NO_FEED_PAGE)

    async def history(self, request: ShardRequest[HistoryPart]) -> list[HistoryResult | Failure]:
        """Read the history. Each part takes a view under the read guard, and a thread reads that."""
        views: dict[int, Reader] = {}

        def open_view(_replica: Replica, part: HistoryPart) -> None:
            view = views[id(part)] = self._snapshots.take_view([keys.history_range(part.group)])
            held.callback(view.release)

        def read(part: HistoryPart, served: HistoryResult | Failure) -> HistoryResult | Failure:
            try:
                return (
                    served
                    if isinstance(served, Failure)
                    else StoredHistory(views[id(part)], part.group).read(part, served)
                )
            except (CorruptionError, ViewLost) as error:
                return _storage_failure(error, part.group)

        with ExitStack() as held:
            results = await self._each_read(
                request,
                lambda *shard: partial(open_view, *shard),
                lambda _, served: HistoryResult(served.role, served.lag_ms, served.version),
            )
            return await asyncio.to_thread(lambda: list(map(read, request.parts, results)))

    async def watch(self, request: ShardRequest[WatchPart]) -> list[WatchResult | Failure]:
        """Wait for a write to a collection in any of several shards."""
        hosted = self._replicas.by_group
        await feed_reads.wait_for_write([(hosted[part.group], part) for part in request.parts if part.group in hosted])
        results: list[WatchResult | Failure] = []
        for part in request.parts:
            try:
                results.append(WatchResult(self._replica(part.group).stats(part.collection).version))
            except Rejected as error:
                results.append(Failure.of(error))
        return results

    async def _each_scan(
        self,
        request: ShardRequest[ScanningT],
        read: Callable[[Replica, ScanningT], Sequence[object]],
        result_type: Callable[..., ReadResultT],
        placeholder: Sequence[object],
    ) -> list[ReadResultT | Failure]:
        """Like `_each_read`, where `read` returns the last fields of a result.

        A part that meets a run of tombstones only takes a view under the read guard, and a thread then reads that.
        """
        views: dict[int, Replica] = {}
        held = ExitStack()

        def begin(replica: Replica, part: ScanningT) -> Sequence[object]:
            views.pop(id(part), None)  # the guard has rejected that attempt
            try:
                return read(replica, part)
            except TooManyTombstones:
                state: Reader = replica.storage
            if request.level != Level.SNAPSHOT:
                state = view = self._snapshots.take_view(keys.data_ranges(part.group, [part.collection]))
                held.callback(view.release)
            views[id(part)] = replica.reading_from(ViewReader(state))
            return placeholder

        def to_result(fields: Sequence[object], served: ReadGrant | ReadResultT) -> ReadResultT:
            if stamps := getattr(served, "stamps", ()):  # points and change feeds have none
                return result_type(served.role, served.lag_ms, served.version, *fields, stamps=stamps)
            return result_type(served.role, served.lag_ms, served.version, *fields)

        with held:
            results = await self._each_read(
                request,
                lambda *shard: partial(begin, *shard),
                to_result,
            )
            if not views:
                return results
            began_s = self._clock.monotonic_s()
            for at, (part, done) in enumerate(zip(request.parts, results, strict=True)):
                if id(part) in views and not isinstance(done, Failure):
                    try:
                        fields = await asyncio.to_thread(read, views[id(part)], part)
                        results[at] = to_result(fields, done)
                    except (CorruptionError, ViewLost) as error:
                        results[at] = _storage_failure(error, part.group)
        return self._aged(results, request.level, began_s)

    def _aged(self, results: list[ReadResultT | Failure], level: int, read_s: float) -> list[ReadResultT | Failure]:
        """Add the time since some reads to their lag."""
        if level in (Level.STRONG, Level.SNAPSHOT):
            return results
        took_s = self._clock.monotonic_s() - read_s
        return [done if isinstance(done, Failure) else add_lag(done, took_s) for done in results]

    async def _each_read(
        self,
        request: ShardRequest[ReadingT],
        make_reader: Callable[[Replica, ReadingT], Callable[[], T]],
        to_result: Callable[[T, ReadGrant], ReadResultT],
    ) -> list[ReadResultT | Failure]:
        """Serve each part at once if it needs no read barrier, and the others once all their barriers have ended."""
        if request.level == Level.SNAPSHOT:
            return await self._each_snapshot_read(request, make_reader, to_result)
        level, max_lag_ms, timeout_s = Level(request.level), request.max_lag_ms, request.budget_ms / 1000
        results: list[ReadResultT | Failure | None] = [None] * len(request.parts)
        waiting: list[tuple[int, Replica, Callable[[], T], ReadRequirement, asyncio.Future[None]]] = []
        for at, part in enumerate(request.parts):
            try:
                replica = self._replica(part.group)
                since = request.ranges_since[at] if request.ranges_since else FIRST_EPOCH
                read_storage, need = (
                    make_reader(replica, part),
                    ReadRequirement(level, max_lag_ms, part.version, *_footprint(part), since, _is_stamped(part)),
                )
                if replica.view.intents:
                    need = need._replace(large=_awaited_large(part))
                if term := request.terms.get(part.group):
                    done = replica.read_for_voter(read_storage, need, request.caller, term)
                else:
                    done = replica.read_now(read_storage, need)
                if done is None:
                    waiting.append((at, replica, read_storage, need, replica.begin_barrier(need)))
                    continue
            except ThemisServerError as error:
                results[at] = Failure.of(error)
                continue
            results[at] = to_result(*done)
            if at % _PARTS_AT_ONCE == _PARTS_AT_ONCE - 1:
                await asyncio.sleep(0)
        if waiting:
            began_s = self._clock.monotonic_s()
            await wait_for_barriers([barrier for *_, barrier in waiting], barrier_timeout_s(level, timeout_s))
            if level != Level.STRONG:
                waited_s = self._clock.monotonic_s() - began_s
                results = [
                    done if done is None or isinstance(done, Failure) else add_lag(done, waited_s) for done in results
                ]
        for position, (at, replica, read_storage, need, barrier) in enumerate(waiting, 1):
            try:
                results[at] = to_result(*replica.read_after(barrier, read_storage, need))
            except ThemisServerError as error:
                results[at] = Failure.of(error)
            if position % _PARTS_AT_ONCE == 0 and position < len(waiting):
                await asyncio.sleep(0)
        return [done for done in results if done is not None]

    # Snapshots

    async def snapshot(self, request: ShardRequest[SnapshotStep]) -> list[SnapshotResult | Failure]:
        """Run steps of a snapshot."""
        results: list[SnapshotResult | Failure] = []
        for step in request.parts:
            try:
                results.append(await self._snapshots.execute(request.snapshot, step))
            except ThemisServerError as error:
                results.append(Failure.of(error))
        return results

    async def _each_snapshot_read(
        self,
        request: ShardRequest[ReadingT],
        make_reader: Callable[[Replica, ReadingT], Callable[[], T]],
        to_result: Callable[[T, ReadGrant], ReadResultT],
    ) -> list[ReadResultT | Failure]:
        def read(part: ReadingT, replica: Replica) -> T:
            return make_reader(replica, part)()

        results: list[ReadResultT | Failure] = []
        for at, part in enumerate(request.parts):
            if at and at % _PARTS_AT_ONCE == 0:
                await asyncio.sleep(0)
            try:
                scanned, _ = _footprint(part)
                found = self._snapshots.read(request.snapshot, part.group, partial(read, part), scanned or ())
                results.append(to_result(*found))
            except ThemisServerError as error:
                results.append(Failure.of(error))
        return results

    # Writes

    async def mutate(self, request: ShardRequest[MutatePart]) -> list[WriteResult | Failure]:
        """Write entities."""
        self.requests += not request.is_background

        async def write(replica: Replica, part: MutatePart) -> WriteResult:
            encoded, mutate = part.command, checked_mutate(part.command, self._command_bytes_max)
            if mutate.digest:
                # Use this node's clock, as the entry does. By the caller's clock the key might expire at once.
                retention_ms = self._idempotency_retention_ms
                expires_ms = self._clock.unix_ms() + retention_ms
                encoded, mutate = b"", msgspec.structs.replace(mutate, expires_ms=expires_ms, retention_ms=retention_ms)
            result = await replica.mutate(mutate, encoded)
            if isinstance(result, KeyReused):
                return WriteResult([], reused=True)
            outcomes = [(int(status), version) for status, version in result.outcomes]
            return WriteResult(
                outcomes, result.replayed, False, result.version, result.value, result.write_id, result.is_unrecorded
            )

        return await self._each_write(request, write)

    async def transact(self, request: ShardRequest[MutatePart]) -> list[StepResult | Failure]:
        """Run steps of transactions."""

        async def transact(replica: Replica, part: MutatePart) -> StepResult:
            # Constraints add checks and writes to those that the client sent.
            return await replica.transact(checked_step(part.command, 2 * self._command_bytes_max), part.command)

        return await self._each_write(request, transact)

    async def move(self, request: ShardRequest[MutatePart]) -> list[MoveResult | Failure]:
        """Run steps of range moves."""

        async def move(replica: Replica, part: MutatePart) -> MoveResult:
            check_move(part.command, 2 * self._command_bytes_max)
            result = await replica.propose(part.command)
            assert isinstance(result, MoveResult)
            return result

        return await self._each_write(request, move)

    async def drop(self, request: ShardRequest[DropPart]) -> list[DropResult | Failure]:
        """Remove collections from shards."""

        async def drop(replica: Replica, part: DropPart) -> DropResult:
            await run_all([replica.drop_collection(collection) for collection in part.collections])
            return DropResult()

        return await self._each_write(request, drop)

    async def change(self, request: ShardRequest[ChangePart]) -> list[ChangeResult | Failure]:
        """Change the metadata."""

        async def change(replica: Replica, part: ChangePart) -> ChangeResult:
            check_change(part.command, self._command_bytes_max)
            return ChangeResult(*await replica.change(part.command))

        return await self._each_write(request, change)

    async def _each_write(
        self, request: ShardRequest[PartT], write: Callable[[Replica, PartT], Awaitable[A]]
    ) -> list[A | Failure]:
        results: list[A | Failure | None] = [None] * len(request.parts)

        async def write_part(at: int, part: PartT) -> None:
            try:
                async with asyncio.timeout(request.budget_ms / 1000):
                    results[at] = await write(self._replica(part.group), part)
            except ThemisServerError as error:
                results[at] = Failure.of(error)
            except TimeoutError:
                results[at] = Failure.of(
                    outcome_unknown("the write was not committed in time; it may still take effect")
                )

        await run_all([write_part(at, part) for at, part in enumerate(request.parts)])
        return [done for done in results if done is not None]

    # Request validation

    def _replica(self, group: int) -> Replica:
        replica = self._replicas.by_group.get(group)
        if replica is None:
            if group in self._replicas.quarantined:
                raise damaged(group_name(group))
            raise Rejected(
                Reason.NOT_HOSTED,
                f"this node has no replica of group {group}",
                epoch=self._topology.epoch,
                owner=None,
            )
        return replica


def _footprint(part: _ReadingPart) -> tuple[Sequence[int] | None, bytes]:
    """Return the collections and the entities that a part reads, as `ReadRequirement` has them."""
    if isinstance(part, ReadPart):
        return None, part.entity_keys
    if isinstance(part, ProbePart):
        return part.collections, b""
    if isinstance(part, FeedPart) and part.log_range is not None:
        return None, b""  # an append to any log holds back the watermark
    if isinstance(part, HistoryPart):
        return part.collections, b""
    if isinstance(part, CountPart):
        return None if part.awaits_all_intents else part.collections, b""
    return (part.collection,) if isinstance(part, PagePart | PointsPart | LookupPart | FeedPart) else None, b""


def _awaited_large(part: _ReadingPart) -> Sequence[int] | None:
    """Return `ReadRequirement.large` for a part."""
    if isinstance(part, FeedPart) and part.log_range is not None:
        return part.log_range.logs
    return part.large if isinstance(part, CountPart) else None


def _is_stamped(part: _ReadingPart) -> bool:
    if isinstance(part, ReadPart | CountPart):
        return part.is_stamped
    return isinstance(part, PagePart | LookupPart | ProbePart)


def _read_up_to(replica: Replica, part: ReadPart, room: int) -> tuple[list[bytes | None], tuple[int, ...]]:
    """Read entities up to `room` bytes, at least one; return them, and the dropped collections among the misses."""
    values: list[bytes | None] = []
    missed: set[bytes] = set()
    entity_keys, step = part.entity_keys, STEP * ENTITY_KEY_BYTES
    for start in range(0, len(entity_keys), step):
        for stored in replica.multi_get(entity_keys[start : start + step], part.staged_by):
            if stored is None:
                at = len(values) * ENTITY_KEY_BYTES
                missed.add(entity_keys[at : at + _COLLECTION_BYTES])
            else:
                room -= len(stored)
            values.append(stored)
            if room <= 0:
                break
        if room <= 0:
            break
    return values, tuple([number for number in map(int.from_bytes, missed) if replica.is_dropped(number)])


def _storage_failure(error: CorruptionError | ViewLost, group: int) -> Failure:
    if isinstance(error, CorruptionError):
        return Failure.of(damaged(group_name(group)))
    return Failure.of(Rejected(Reason.BUSY, "the node has reopened its storage; retry"))


def _read_points(replica: Replica, part: PointsPart) -> Sequence[object]:
    page = points.read(replica.engine, part) if part.since is None else new_points.read(replica, part, part.since)
    return *page, replica.is_dropped(part.collection)


def _read_feed(replica: Replica, part: FeedPart) -> feed_reads.FeedPage:
    return feed_reads.read(replica, part) if part.log_range is None else log_reads.read(replica, part, part.log_range)


def _uuids_within(replica: Replica, part: LookupPart) -> tuple[bytes | None, list[bytes] | None]:
    if part.by_span:
        return None, uuids_by_span(
            replica.engine, replica.group, part.collection, part.index, part.spans, part.count_max
        )
    found = lookup_keys(replica.engine, [replica.group], part.collection, part.index, part.spans, part.count_max)
    return None if found is None else b"".join([key[-UUID_BYTES:] for key in found]), None


async def run_all(coroutines: Sequence[Coroutine[Any, Any, None]]) -> None:
    """Run coroutines concurrently. A single one needs no task."""
    if len(coroutines) == 1:
        await coroutines[0]
    elif coroutines:
        await asyncio.gather(*coroutines)


def read_page(replica: Replica, part: PagePart) -> StoredPage:
    """Return the pairs of a page, whether there may be more, and whether it ends because of a drop."""
    pairs, more = replica.page(part.collection, part.after, part.limit, part.bytes_max)
    return pairs, more, not more and replica.is_dropped(part.collection)
