"""Serves a worker's data requests for one query, through the gateway."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Set
from contextlib import asynccontextmanager
from dataclasses import dataclass
from functools import partial
from typing import Any, Final, get_args

import msgspec

from themis_server.cache.entities import EntityCache
from themis_server.coordinator import failures
from themis_server.coordinator.point_cursors import PointCursors
from themis_server.coordinator.request import QueryRequest, ReadMode
from themis_server.coordinator.workers.column_session import ColumnSession
from themis_server.coordinator.workers.fallback_snapshot import FallbackSnapshot
from themis_server.coordinator.workers.fragments import FragmentRunner, Fragments, shards_by_node
from themis_server.coordinator.workers.query_routing import MeasuredRouting, measure, predict
from themis_server.coordinator.workers.spill_quota import SpillQuota
from themis_server.coordinator.writes.committer import Committer, DocumentCheck
from themis_server.coordinator.writes.locks import HeldLocks, LockManager
from themis_server.coordinator.writes.query_record import QueryRecord
from themis_server.coordinator.writes.unlocked_reads import UnlockedReadValidator
from themis_server.derived.registry import DerivedFileRegistry
from themis_server.derived.search_indexes import IndexMarks, SearchIndexes
from themis_server.errors import ErrorCode, ThemisServerError, data_damaged, namespace_converted
from themis_server.gateway.ddl.graphs import find_graph
from themis_server.gateway.facade import Gateway
from themis_server.gateway.reads.read_session import ReadSession, query_collection
from themis_server.gateway.reads.statistics import QueryStatistics
from themis_server.gateway.request.access import current_request
from themis_server.gateway.request.bindings import collection_replaced
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.routing.trace import untraced
from themis_server.gateway.series import executor
from themis_server.gateway.shards.local_state import LocalState
from themis_server.gateway.snapshots.manager import Lease
from themis_server.gateway.transactions.read_set import ABSENT
from themis_server.indexes.secondary.routes import RoutedMatches
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.observability.log import get_logger
from themis_server.query.commit.constraints import Child, Constraints, Requirements
from themis_server.query.commit.message import LargeStep
from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.planner.data_access import AccessPattern
from themis_server.query.routing import PredictedRouting
from themis_server.query.scatter.probes import Matches
from themis_server.query.statistics import RangeEstimate, Sample
from themis_server.query.store import Collection, CommitResult, CommitStatus, FragmentRows, Graph
from themis_server.shard.consistency.fractures import FractureDetector
from themis_server.storage.errors import CorruptionError, EngineError
from themis_server.storage.placement import slot_of
from themis_server.storage.writes import WriteOp
from themis_server.worker.protocol.column_messages import (
    FindColumns,
    FindTableFile,
    ReportColumnsBuilt,
    ReportScan,
    WatchCollections,
)
from themis_server.worker.protocol.messages import (
    CountEntities,
    EndScan,
    ErrorReply,
    Fetch,
    FindCollection,
    FindEntries,
    FindGraph,
    FindRing,
    FindSearchIndex,
    Gather,
    IndexState,
    LaterReads,
    ListCollections,
    OpenFallbackSnapshot,
    OpenSnapshot,
    Page,
    ProbeRequest,
    ReadPage,
    ReadPoints,
    ReadPointsBatch,
    Reply,
    ReportFracture,
    Request,
    ReserveSpill,
    Ring,
    RoutedLookupRequest,
    RoutingRequest,
    ShardsRequest,
    SnapshotInfo,
    StampView,
    ValidateSnapshot,
    WatchSearchIndex,
    make_reply,
)
from themis_server.worker.protocol.statistics_messages import (
    CollectionSummary,
    DiveRequest,
    SampleRequest,
    StatisticsRequest,
)
from themis_server.worker.protocol.table_messages import ReadPointArrays
from themis_server.worker.protocol.write_messages import (
    ChangesRequest,
    ChildrenRequest,
    CommitRequest,
    ConstraintsRequest,
    DocumentLock,
    LastWriteRequest,
    Lock,
    LockRelease,
    NumbersRequest,
    ProgressReport,
    RecordSwap,
    RefreshRequest,
    ReplayRequest,
    RequirementsRequest,
    TimeLimitExtension,
    ValidationRequest,
)

_PAGE_ITEMS: Final = 500
_PAGE_BYTES: Final = 256 << 10
"""A page takes the event loop about half a millisecond."""
_INDEX_ENTRIES_MAX: Final = 2000
"""This many index entries of a shard take the event loop about a millisecond."""
_WRITES: Final = frozenset(
    {
        CommitRequest,
        ValidationRequest,
        NumbersRequest,
        Lock,
        DocumentLock,
        TimeLimitExtension,
        ConstraintsRequest,
        ChildrenRequest,
    }
)
"""Requests that write or lock, which only a writer's query may make."""
_log = get_logger(__name__).limited()


@dataclass(frozen=True)
class DataServices:
    """The services that all queries of a node share."""

    gateway: Gateway
    check_document: DocumentCheck
    local_state: LocalState
    cache: EntityCache
    columns: DerivedFileRegistry
    search_indexes: SearchIndexes
    series: executor.SeriesExecutor
    timeout_s: float
    """How long a local replica may take for a read barrier."""
    locks: LockManager
    spill: SpillQuota


class QueryDataService:
    """Handles the requests of one query's worker."""

    def __init__(
        self, services: DataServices, request: QueryRequest, reads: ReadSession, runner: FragmentRunner | None
    ) -> None:
        self._services = services
        self.reads_files = True
        """Whether the worker may read this node's files, instead of pages through the gateway."""
        self.reads = reads
        self._namespace = request.namespace
        self._label = current_request.get()
        self._record_of = partial(QueryRecord, services.gateway, request)
        self._runtime_per_write_s = request.runtime_per_write_s
        self.namespace_id = services.gateway.access.namespace_id(request.namespace)
        reads.restrictions = services.gateway.access.restrictions(reads.context.principal)
        self.rights_digest = services.gateway.access.rights_digest(reads.context.principal)
        """What its caller could see when it began."""
        self.namespaces: set[NamespaceId] = set()
        """The namespaces in which it has found collections. Its fragments stay within the query's own."""
        routing, placements = services.gateway.routing, reads.placements()
        self._is_fragment = bool(request.fragment_shards)
        self.columns = ColumnSession(
            services.columns, reads.snapshot_key, may_build=request.is_index_build, is_fragment=self._is_fragment
        )
        self.shards = request.fragment_shards or tuple([place.group for place in placements])
        """The Raft groups of the shards that it reads: all, that of its `slot`, or those of a fragment."""
        self.slot = reads.slot
        self.fragment_count = 1
        """On how many nodes its fragments would run."""
        replicas = routing.replicas.by_shard
        self._mode = request.read_mode if request.reads_whole else ReadMode.OPTIMISTIC
        has_snapshot = request.is_snapshot or self._mode is ReadMode.SNAPSHOT
        self.has_all_shards = not has_snapshot and all(place.shard_id in replicas for place in placements)
        """Whether this node has a replica of every shard, which the query may read."""
        self.scatters = (has_snapshot or reads.scatters) and not self._is_fragment
        self.reads_one_state = (reads.reads_one_state or bool(self._mode)) and request.is_read_committed
        self.reads_whole = request.reads_whole or request.is_stamped
        self.is_fractured = False
        """Whether it has failed because it saw a part of a transaction, or its cursor could."""
        self.has_unbounded_reads = False
        """Whether it was the latter."""
        self._stamps_all = request.fractures > 1
        """Whether its view is validated for every collection at once: one that it found late has failed it before."""
        self._has_view = False
        """Whether its worker has a snapshot with whole transactions."""
        self._lacks_view = False
        """Whether it `reads_one_state`, but failing storage allows it neither a view nor a snapshot."""
        self._found = set(request.awaited)
        """The collections that it has resolved, with their claims and copies."""
        self._has_met_large = False
        reads.start_over()
        reads.reads_several = self.reads_whole
        self._needs_one_state = request.needs_one_state and not request.is_snapshot
        self.needs_snapshot = False
        """Whether it has failed because it `needs_one_state`, and one view of its namespace was not enough."""
        self._fallback = FallbackSnapshot(services.gateway, reads, has_all_shards=self._mode is ReadMode.SNAPSHOT)
        self._has_storage_fault = False
        self.lease: Lease | None = None
        """Keeps the query's snapshot of all shards open, if it has one."""
        self._fragments: Fragments | None = None
        self._search: Fragments | None = None
        if runner is not None and not request.fragment_shards and not self._mode:
            places = shards_by_node(routing, placements, request.consistency.snapshot)
            self.fragment_count = max(len(places), 1)
            pinned = msgspec.structs.replace(request, table_epoch=reads.shard_map.epoch, is_stamped=self.reads_whole)
            self._fragments = Fragments(routing.me, pinned, places, runner, reads.provenance)
        self._index_marks: IndexMarks = {}
        self._awaits_index = False
        self.written = 0
        """How many documents the query has written."""
        self.is_in_doubt = False
        """Whether it may have written more: the outcome of a write is unknown."""
        self.documents_read = 0
        """As last reported by its worker."""
        self._runtime_s = request.runtime_s
        self.earned_s = 0.0
        """What its progress has added to its time limit."""
        self._writing = asyncio.Lock()
        memory_bytes_max = request.memory_bytes_max
        self._point_cursors = PointCursors(services.series, reads, memory_bytes_max)
        unlocked = UnlockedReadValidator(services.gateway.resolver, services.series, reads.context, memory_bytes_max)
        self.transaction = Committer(
            services.gateway, services.check_document, reads.context, unlocked, is_serializable=request.validates_reads
        )
        self.transaction.on_progress = self._earn_time
        self._held: HeldLocks | None = None
        self._is_closed = False
        self._children: AsyncIterator[list[Child]] | None = None
        statistics = partial(_read_statistics, services.gateway.statistics.for_query(reads.shard_map))
        self._handlers: Mapping[type[Request], Callable[[Any], Awaitable[object]]] = {
            FindCollection: self._find,
            ListCollections: self._list,
            FindGraph: self._find_graph,
            ShardsRequest: self._shards_of,
            ReadPage: self._page,
            EndScan: self._end_scan,
            OpenSnapshot: self._open_snapshot,
            ValidateSnapshot: self._validate_snapshot,
            StampView: self._stamp_view,
            ReportFracture: self._fail_fractured,
            OpenFallbackSnapshot: self._open_fallback,
            FindRing: self._find_ring,
            WatchCollections: self.columns.watch,
            ReportScan: self.columns.record_scan,
            FindColumns: self.columns.find,
            FindTableFile: self.columns.find_table,
            ReportColumnsBuilt: self.columns.finish_build,
            WatchSearchIndex: self._watch_index,
            FindSearchIndex: self._find_index,
            FindEntries: self._find_entries,
            ProbeRequest: self._probe,
            Fetch: self._fetch,
            RoutedLookupRequest: self._routed_lookup,
            CountEntities: self._count,
            **dict.fromkeys(get_args(StatisticsRequest), statistics),
            RoutingRequest: self._predict_routing,
            ReadPoints: self._points,
            ReadPointsBatch: self._points_batch,
            ReadPointArrays: self._point_arrays,
            RefreshRequest: self._refresh,
            RecordSwap: self._swap_record,
            Lock: self._lock,
            LockRelease: self._unlock,
            CommitRequest: self._commit,
            ValidationRequest: self.transaction.apply_schema,
            NumbersRequest: self.transaction.take_numbers,
            DocumentLock: self.transaction.lock,
            LastWriteRequest: self.transaction.last_write,
            ChangesRequest: self.transaction.changes,
            TimeLimitExtension: self._extend_time_limit,
            ConstraintsRequest: self._find_constraints,
            RequirementsRequest: self._find_requirements,
            ChildrenRequest: self._find_children,
            ReplayRequest: self._replay,
            ProgressReport: self._record_progress,
            Gather: self._gather,
            ReserveSpill: self._reserve_spill,
        }

    @property
    def wrote(self) -> bool:
        """Whether it may have written any document."""
        return bool(self.written) or self.is_in_doubt or self._writing.locked()

    @property
    def has_searched(self) -> bool:
        """Whether it has read the search indexes of other nodes."""
        return self._search is not None

    @property
    def is_building(self) -> bool:
        """Whether it waits for the build of a file that later queries will use."""
        return self.columns.is_building or self._awaits_index

    @property
    def awaited(self) -> frozenset[int]:
        """Its collections, if a large transaction has been applied to one of them meanwhile; otherwise none."""
        has_met = self._has_met_large or self.reads.meets_large_transaction(self._found)
        return frozenset(self._found if has_met else ())

    def routing(self, pattern: AccessPattern) -> MeasuredRouting:
        """Return the routing of the query so far."""
        return measure(pattern, self.reads)

    def close(self) -> None:
        """Release the query's locks, snapshot, disk space, fragments and unfinished builds."""
        self._is_closed = True
        self.transaction.close()
        self._services.spill.release(self)
        self._fallback.release()
        if self.lease is not None:
            self.lease.release()
        if self._held is not None:
            self._held.release()
        for fragments in filter(None, (self._fragments, self._search)):
            fragments.close()
        self.columns.close()
        self._point_cursors.close()

    async def serve(self, request: Request) -> Reply | ErrorReply:
        """Handle a request of the worker."""
        current_request.set(self._label)  # the worker's connection has started this task
        try:
            if type(request) in _WRITES or (isinstance(request, RecordSwap) and request.expected is not None):
                await self._services.gateway.access.require(self.reads.context.principal, "write_some", self._namespace)
            with self.reads.trace:
                reply = await self._handlers[type(request)](request)
            if type(request) not in _WRITES:
                self._require_whole()  # so the worker never sees a fracture, and writes nothing that comes from one
            return make_reply(request.number, reply)
        except ThemisServerError as error:
            return ErrorReply(request.number, error.code, error.detail, error.fields)
        except CorruptionError:
            damage = data_damaged()
            return ErrorReply(request.number, damage.code, damage.detail, damage.fields)
        except Exception as error:
            _log.error("query.data.failed", request=type(request).__name__, exc=error)
            return ErrorReply(request.number, ErrorCode.INTERNAL, "the server failed; the node's log has the cause")

    async def _reserve_spill(self, request: ReserveSpill) -> None:
        if not self._is_closed:
            access, principal = self._services.gateway.access, self.reads.context.principal
            removes = request.only_removes and access.allows(principal, "write_some", self._namespace)
            self._services.spill.reserve(self, request.held_bytes, request.written_bytes, only_removes=removes)

    def _require_whole(self) -> None:
        """Validate the reads so far; raises `ThemisServerError`. The coordinator of a fragment does that for it."""
        reads = self.reads
        if self._is_fragment and self.reads_whole:
            return
        is_exposed = self._lacks_view or (reads.may_fracture and (self._has_view or not self._mode))
        if not (self.reads_whole and is_exposed) or self.wrote:
            reads.start_over()
        elif self.is_fractured or self._fallback.lacks_reads or not reads.is_whole():
            self.leave_view("it reads other shards")
            self.is_fractured = True
            raise failures.fractured()

    async def settle_reads(self, later: LaterReads) -> None:
        """Precede the first rows of a cursor; raises `ThemisServerError` unless all its reads will be whole."""
        if self._is_fragment or later is LaterReads.NONE:
            return
        if later is LaterReads.ANY or (self._fragments is not None and not await self._fragments.have_all_stamps()):
            self.is_fractured = self.has_unbounded_reads = True
            raise failures.fractured()
        self._require_whole()

    def leave_view(self, reason: str) -> None:
        """Precede a read that may not agree with the others; raises `ThemisServerError` if it must."""
        if self._needs_one_state:
            self.needs_snapshot = True
            detail = f"the atomic query needs a snapshot, since {reason}; run it with consistency=snapshot"
            raise ThemisServerError(ErrorCode.SNAPSHOT_LOST, detail)

    # Catalog

    async def _find(self, request: FindCollection) -> Collection | None:
        name = QualifiedName(request.namespace, request.name)
        try:
            found = (await self._resolve(name)).collection
            self._note_read(found.namespace)
            self.reads.note_resolved(found.id)
            self._note_found({found.id, *found.hidden_ids})
            if not self.reads_one_state or slot_of(found.id) != self.slot:
                self.leave_view(f"{found.name} is in other shards")
            found = found._replace(name=request.name)  # it may have been renamed since the query bound it
            if self._is_fragment:  # it must get the coordinator's plan, which had no primary key lookups
                return query_collection(found, finds_rows=False)
            await self._services.gateway.schemas.check_conformance(found, asyncio.get_running_loop().time())
            return query_collection(found)
        except ThemisServerError as error:
            if error.code not in ABSENT or name in self.reads.bindings.ids:
                raise
            return None

    async def _resolve(self, name: QualifiedName) -> CollectionHandle:
        gateway, reads = self._services.gateway, self.reads
        handle = await gateway.resolver.resolve(reads.context, name, reads.action_on(name), enforces=True)
        if (
            handle.restriction is not None
            and gateway.access.restrictions(reads.context.principal) != reads.restrictions
        ):
            raise collection_replaced(name.collection)  # it starts again, with a worker that has the present roles
        return handle

    def _note_found(self, ids: set[int]) -> None:
        """Raises `ThemisServerError` if its snapshot cannot serve them, while it can still start again."""
        self._found |= ids
        self._has_met_large |= self.reads.meets_large_transaction(ids)
        lease = self.lease or self._fallback.lease
        if lease is not None and not lease.snapshot.unsettled.isdisjoint(ids) and not self.wrote:
            self._has_met_large = self.is_fractured = True
            raise failures.fractured()

    async def _list(self, request: ListCollections) -> list[Collection]:
        try:
            handles = await self._services.gateway.resolver.resolve_all(
                self.reads.context, request.namespace, Action.READ, enforces=True
            )
        except ThemisServerError as error:
            if error.code not in ABSENT:
                raise
            return []
        self._note_read(request.namespace)
        return [query_collection(handle.collection) for handle in handles]

    @property
    def collections(self) -> Set[int]:
        """The ids of the collections that it has used."""
        return set(self.reads.bindings.ids.values())

    def _note_read(self, name: str) -> None:
        self.namespaces.add(namespace := self._services.gateway.access.namespace_id(name))
        if self.namespace_id == (name, 0):  # this node had not heard of it when the query began
            self.namespace_id = namespace

    async def _find_graph(self, request: FindGraph) -> Graph | None:
        try:
            await self._services.gateway.access.require(self.reads.context.principal, "use", request.namespace)
            found = await find_graph(self._services.gateway.catalog_sync, request.namespace, request.name)
        except ThemisServerError as error:
            if error.code not in (ErrorCode.GRAPH_NOT_FOUND, ErrorCode.NAMESPACE_NOT_FOUND):
                raise
            return None
        seen = self._services.gateway.resolver.graph_collections(self.reads.context, request.namespace, found.name)
        return None if seen is None else Graph(found.name, *seen)

    # Reading

    async def _shards_of(self, request: ShardsRequest) -> list[int]:
        if self._is_fragment:  # other fragments may still read the hashed collection, and would repeat or miss rows
            raise namespace_converted(self._namespace)
        return self.reads.groups_of(request.collection)

    async def _page(self, request: ReadPage) -> Page:
        items = _PAGE_ITEMS // 4 if request.is_short else _PAGE_ITEMS
        reads = self._fallback.reads_of(request.collection)
        return Page(*await reads.scan_page(request.collection, request.shard, request.after, items, _PAGE_BYTES))

    async def _gather(self, request: Gather) -> FragmentRows | None:
        assert self._fragments is not None, "only a query with fragments is split"
        self._fragments.configure(request.now_ms, self.reads.bindings, may_end_early=request.may_end_early)
        if request.source is not None:
            return await self._fragments.next_of(request.source)
        if request.task and not self._is_closed:
            places = self.reads.placements()
            consistency = self.reads.consistency(*[place.shard_id for place in places])
            nodes = shards_by_node(self._services.gateway.routing, places, consistency.snapshot, is_search=True)
            self._search = self._fragments.for_task(
                request.task, nodes, consistency, reads_documents=request.reads_documents
            )
        fragments = self._fragments if request.task is None else self._search
        return None if fragments is None else await fragments.next()

    async def _open_snapshot(self, _: OpenSnapshot) -> SnapshotInfo:
        """Return which shards the query may read from this node's files."""
        self._has_storage_fault = not self.reads_files or self._services.local_state.is_damaged
        if self._has_storage_fault or (self._mode is ReadMode.SNAPSHOT and not self.wrote):
            return SnapshotInfo(0, {})
        local_state = self._services.local_state
        local_state.flush_if_large()
        self._index_marks = self._services.search_indexes.marks()
        await self.reads.await_local_barriers(local_state, self.shards, self._services.timeout_s, self._found)
        await self.columns.prepare_snapshot()
        return self._snapshot_info()

    async def _validate_snapshot(self, _: ValidateSnapshot) -> SnapshotInfo:
        return self._snapshot_info()

    def _snapshot_info(self) -> SnapshotInfo:
        # Checked before and after: a state that is replaced meanwhile may be incomplete at that sequence number.
        before = self.reads.snapshot_shards()
        floors = self.reads.snapshot_floors() if self.reads_one_state or self.reads_whole else {}
        try:
            sequence_number = self._services.local_state.sequence_number()
        except EngineError as error:  # it may need to write to a full disk; the node then serves pages
            _log.warning("query.files.unavailable", why=str(error))
            self._has_storage_fault = True
            return SnapshotInfo(0, {})
        self.reads.observe_snapshot()
        intact = dict(before.items() & self.reads.snapshot_shards().items())
        columns, shard_map = tuple({place[0] for place in self.columns.marks}), self.reads.shard_map
        since, table_bytes = dict(shard_map.ranges_since), self._services.local_state.table_bytes()
        needs_stamps = self.reads_whole and self.reads.may_fracture and not self.wrote
        found = None if self._stamps_all else tuple(self._found)
        return SnapshotInfo(
            sequence_number, intact, columns, shard_map.epoch, since, floors, table_bytes, needs_stamps, found
        )

    async def _stamp_view(self, request: StampView) -> bool:
        reads = self.reads
        if request.is_unread and not FractureDetector(reads.shard_map.ranges_since, rereads=False).accepts(
            request.stamps
        ):
            reads.refresh()  # another barrier brings what the view lacks
            return False
        self._has_view = True
        reads.provenance.stamps += request.stamps
        return True

    async def _fail_fractured(self, _: ReportFracture) -> None:
        self.is_fractured = True
        raise failures.fractured()

    async def _open_fallback(self, _: OpenFallbackSnapshot) -> tuple[int, ...] | None:
        """A snapshot needs a leader. Weak reads must not, and a node with failing storage must go on serving reads."""
        if not self.reads.is_strong:
            return None
        may_validate = self._mode is not ReadMode.SNAPSHOT
        if not self.reads_files and may_validate:  # unlike a snapshot, single reads can turn to another replica
            self._lacks_view = True
            return None
        try:
            await self._fallback.open(self._namespace, self._found)
        except ThemisServerError:
            if not (self._has_storage_fault and may_validate) or self._needs_one_state:
                raise
            self._lacks_view = True
            return None
        if self._is_closed:
            self._fallback.release()
        self.shards = tuple([place.group for place in self.reads.placements()])
        return self.shards

    async def _find_ring(self, _: FindRing) -> Ring:
        shard_map = self.reads.shard_map
        return Ring(shard_map.epoch, shard_map.table.items(), dict(shard_map.groups))

    async def _watch_index(self, request: WatchSearchIndex) -> None:
        await self._services.search_indexes.watch(request.kind, request.collection, request.names)

    async def _find_index(self, request: FindSearchIndex) -> IndexState | None:
        self._awaits_index = True
        try:
            return await self._services.search_indexes.find(request, self.reads.snapshot_key(), self._index_marks)
        finally:
            self._awaits_index = False

    async def _end_scan(self, request: EndScan) -> None:
        await self._fallback.reads_of(request.collection.id).end_scan(request.collection, self.shards)

    async def _find_entries(self, request: FindEntries) -> bytes | None:
        return await self._fallback.reads_of(request.collection).index_lookup(
            request.collection, request.shards, request.index, request.spans, _INDEX_ENTRIES_MAX
        )

    async def _probe(self, request: ProbeRequest) -> list[Matches]:
        return await self._fallback.probe(request.probes, request.bytes_max)

    async def _fetch(self, request: Fetch) -> list[bytes | None]:
        return await self._fallback.reads_of(request.collection.id).fetch(request.collection, request.uuids)

    async def _routed_lookup(self, request: RoutedLookupRequest) -> RoutedMatches | None:
        reads = self._fallback.reads_of(request.collection.id)
        return await self._services.gateway.routed.lookup(reads, request.collection, request.lookup)

    async def _count(self, request: CountEntities) -> int:
        if not request.is_estimate:
            return await self._fallback.reads_of(request.collection.id).count(request.collection, self.shards)
        context = self.reads.context
        reads = self._services.gateway.read_session(
            context.consistency, self.reads.shard_map.epoch, context.principal, self.slot
        )
        with untraced():
            return await reads.count(request.collection, self.shards)

    async def _predict_routing(self, request: RoutingRequest) -> PredictedRouting:
        return predict(request.pattern, request.targets, self.reads, self._services.gateway)

    async def _points(self, request: ReadPoints) -> tuple[bytes, bool]:
        self.leave_view("it reads points")
        return await self._point_cursors.next_page(request)

    async def _points_batch(self, request: ReadPointsBatch) -> list[bytes]:
        self.leave_view("it reads points")
        return await self._point_cursors.batch(request.collection, request.wanted)

    async def _point_arrays(self, request: ReadPointArrays) -> object:
        self.leave_view("it reads points")
        return await self._point_cursors.next_arrays(request)

    # Writing

    async def _refresh(self, _: RefreshRequest) -> None:
        self._fallback.release()
        self._has_view = False
        self.reads.refresh()
        self.reads.start_over()

    async def _swap_record(self, request: RecordSwap) -> bytes:
        record = self.transaction.record or self._record_of(request.key, self.reads.bindings)
        self.transaction.record = record
        access, principal = self._services.gateway.access, self.reads.context.principal
        if request.expected is not None:
            return await record.swap(request.fingerprint, request.expected, request.wanted)
        if not access.allows(principal, "write_some", self._namespace):
            return b""  # only a writer may have the rows of an earlier write again
        return await record.read(request.fingerprint)

    async def _lock(self, request: Lock) -> None:
        gateway, context = self._services.gateway, self.reads.context
        for name in request.collections if gateway.viewer_of(context.principal) is not None else ():
            await gateway.resolver.resolve(context, QualifiedName(request.namespace, name), Action.WRITE, enforces=True)
        if not self._is_closed:  # otherwise the locks would never be released
            self._held = HeldLocks(self._services.locks, request.namespace, request.collections)
            await self._held.acquired()

    async def _unlock(self, _: LockRelease) -> None:
        if self._held is not None:
            self._held.release()

    async def _find_constraints(self, request: ConstraintsRequest) -> list[Constraints]:
        return await self._services.gateway.constraint_inspector.constraints([one.id for one in request.collections])

    async def _find_requirements(self, request: RequirementsRequest) -> list[Requirements]:
        handle = await self.transaction.resolve(request.collection)
        return await self._services.gateway.constraint_inspector.requirements(handle, request.changes)

    async def _replay(self, request: ReplayRequest) -> OpenTransaction:
        return await self._services.gateway.write_sets.replay(self.reads.context, request.collections, request.steps)

    async def _find_children(self, request: ChildrenRequest) -> list[Child] | None:
        if request.parents or self._children is None:
            gateway = self._services.gateway
            viewer = gateway.viewer_of(self.reads.context.principal)
            self._children = gateway.constraint_inspector.children(request.parents, request.written, viewer)
        return await anext(self._children, None)

    async def writes_finished(self) -> None:
        """Wait for a write that is under way. A closed query begins no other, so `written` is then final."""
        async with self._writing:
            pass

    @asynccontextmanager
    async def _write_access(self) -> AsyncIterator[None]:
        if self._held is not None:
            await self._held.confirm()
        if self._is_closed:
            raise ThemisServerError(ErrorCode.QUERY_STOPPED, "the query ended before its write")
        async with self._writing:
            try:
                yield
            except ThemisServerError as error:
                self.is_in_doubt |= error.code == ErrorCode.OUTCOME_UNKNOWN
                raise

    async def _extend_time_limit(self, request: TimeLimitExtension) -> None:
        self._earn_time(request.writes)

    async def _record_progress(self, request: ProgressReport) -> None:
        self.documents_read = request.documents_read
        self._earn_time(request.earning)

    def _earn_time(self, documents: int) -> None:
        """Extend a default time limit. However slow the progress was, at least the whole limit is left."""
        if not (more_s := documents * self._runtime_per_write_s):
            return
        if (limit := self.transaction.time_limit) is not None and (when := limit.when()) is not None:
            more_s = max(more_s, asyncio.get_running_loop().time() + self._runtime_s - when)
        self.earned_s += more_s
        self.transaction.extend_time_limit(more_s)

    def _record_written(self, count: int) -> None:
        self._fallback.release()
        self.written += count
        self._earn_time(count)
        self.reads.advance(self.reads.provenance)

    async def _commit(self, message: CommitRequest) -> CommitResult:
        request = message.commit
        self.reads.bindings.writes_in_parts |= request.is_part
        async with self._write_access():
            if request.is_part:
                return await self.transaction.stream(request, self.reads.provenance, self._record_written)
            result = await self.transaction.commit(request, self.reads.provenance)
            if result.status is not CommitStatus.COMMITTED or request.is_dry_run:
                return result
            if request.step is LargeStep.NONE:
                self._record_written(sum([write.op != WriteOp.CHECK for write in request.writes]))
            elif request.step is LargeStep.COMMIT:
                self._record_written(self.transaction.staged)
            return result


async def _read_statistics(
    statistics: QueryStatistics, request: StatisticsRequest
) -> CollectionSummary | Sample | RangeEstimate:
    """Return the reply to a request. The query has resolved the collection, and so may read it."""
    collection = request.collection
    await statistics.load(collection)
    if isinstance(request, DiveRequest):
        return statistics.index_entries(collection, request.ranges)
    if isinstance(request, SampleRequest):
        return Sample(statistics.sample(collection).pairs)
    return CollectionSummary(statistics.documents(collection), statistics.incomplete_indexes(collection))
