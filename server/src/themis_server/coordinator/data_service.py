"""What a query in a worker reads and writes, carried out as the reads and writes of clients are."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from typing import Any, Final

import msgspec

from themis_server.cache.entities import EntityCache
from themis_server.coordinator.fragments import FragmentRunner, Fragments, shards_by_leader
from themis_server.coordinator.locks import HeldLocks, LockManager
from themis_server.coordinator.query_writer import Changes
from themis_server.coordinator.request import QueryRequest
from themis_server.derived.registry import DerivedFileRegistry, WatchMarks
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.graphs import graph_of
from themis_server.gateway.read_session import Reads, as_known
from themis_server.gateway.resolve import Action, QualifiedName
from themis_server.gateway.series import asking
from themis_server.gateway.snapshot import Here, intact_shards
from themis_server.metadata import releases
from themis_server.observability.log import get_logger
from themis_server.query.store import Collection, FragmentRows, Graph
from themis_server.storage.engine import EngineError
from themis_server.timeseries.json_output import as_json
from themis_server.worker.messages import (
    CountEntities,
    DerivedFileInfo,
    DerivedKind,
    EndScan,
    ErrorReply,
    Fetch,
    FindCollection,
    FindColumns,
    FindDerivedFile,
    FindEntries,
    FindGraph,
    FindRing,
    Gather,
    ListCollections,
    Lock,
    OpenSnapshot,
    Page,
    ReadPage,
    ReadPoints,
    Refresh,
    Reply,
    ReportColumnsBuilt,
    ReportDerivedFileBuilt,
    ReportScan,
    Request,
    Ring,
    SnapshotInfo,
    SwapRecord,
    Unlock,
    ValidateSnapshot,
    WatchDerivedFile,
    WriteChanges,
    make_reply,
)

_PAGE_ITEMS: Final = 500
_PAGE_BYTES: Final = 256 << 10
"""A page takes the event loop for a good half of a millisecond."""
_SPLITTING: Final = "0.3"
"""Since this release nodes refuse a part of a query that another release has planned, and look up by an index."""
_FOUND_MAX: Final = 2000
"""So many entries of an index in a shard take a node's event loop for a good millisecond."""
_ABSENT: Final = (ErrorCode.COLLECTION_NOT_FOUND, ErrorCode.NAMESPACE_NOT_FOUND)
_log = get_logger(__name__).limited()


@dataclass(frozen=True)
class DataOf:
    """The data of the cluster, as queries need it."""

    gateway: Gateway
    changes: Changes
    here: Here
    cache: EntityCache
    columns: DerivedFileRegistry
    kept: Mapping[DerivedKind, DerivedFileRegistry]
    series: asking.Asking
    timeout_s: float
    """How long a replica of this node may take to prove that it is current."""
    locks: LockManager


class QueryData:
    """Carries out what one query asks of the data."""

    def __init__(self, of: DataOf, asked: QueryRequest, reads: Reads, runner: FragmentRunner | None) -> None:
        self._of = of
        self.reads = reads
        routing = of.gateway.routing
        self._is_part = bool(asked.fragment_shards)
        self._makes_all = asked.is_index_build or self._is_part
        """Whether it may take the time to make columns of whole collections."""
        self.wants_columns = False
        """Whether there would be columns for it, if somebody made them."""
        self.shards = asked.fragment_shards or tuple([place.group for place in routing.places()])
        """The numbers of the shards that are read: all of them, or those of a part."""
        self.places = 1
        """In how many nodes the part of the query that works next to the data would run."""
        replicas = routing.replicas.by_shard
        self.has_all = all(place.shard_id in replicas for place in routing.places())
        """Whether this node has a replica of every shard."""
        self._parts: Fragments | None = None
        if (
            runner is not None
            and not asked.fragment_shards
            and releases.at_least(routing.topology.current.release, _SPLITTING)
        ):
            places = shards_by_leader(routing)
            self.places = max(len(places), 1)
            self._parts = Fragments(routing.me, asked, places, runner, reads.sources)
        self._marks: WatchMarks = {}
        """Where the watches over columns were before the query looked at the data."""
        self._kept_marks: Mapping[DerivedKind, WatchMarks] = {}
        self._makes = ""
        """A file of columns that its worker makes."""
        self._makes_kept: dict[DerivedKind, str] = {}
        """Other files that it makes."""
        self.written = 0
        """How many documents the query has written."""
        self.wrote = False
        """Whether it has tried to write any."""
        self._held: HeldLocks | None = None
        self._is_closed = False
        self._how: Mapping[type[Request], Callable[[Any], Awaitable[object]]] = {
            FindCollection: self._find,
            ListCollections: self._list,
            FindGraph: self._find_graph,
            ReadPage: self._page,
            EndScan: self._end_scan,
            OpenSnapshot: self._look,
            ValidateSnapshot: self._look_again,
            FindRing: self._find_ring,
            ReportScan: self._scanned,
            FindColumns: self._find_columns,
            ReportColumnsBuilt: self._made_columns,
            WatchDerivedFile: self._watch_kept,
            FindDerivedFile: self._find_kept,
            ReportDerivedFileBuilt: self._made_kept,
            FindEntries: self._find_entries,
            Fetch: self._fetch,
            CountEntities: self._count,
            ReadPoints: self._points,
            WriteChanges: self._write,
            Refresh: self._refresh,
            SwapRecord: self._swap_record,
            Lock: self._lock,
            Unlock: self._unlock,
            Gather: self._gather,
        }

    @property
    def is_preparing(self) -> bool:
        """Whether its worker makes a file now that later queries will use."""
        return bool(self._makes or self._makes_kept)

    def close(self) -> None:
        """End what still runs for the query."""
        self._is_closed = True
        if self._held is not None:
            self._held.release()
        if self._parts is not None:
            self._parts.close()
        if self._makes:
            self._of.columns.abort_build(self._makes)
            self._makes = ""
        while self._makes_kept:
            kind, path = self._makes_kept.popitem()
            self._of.kept[kind].abort_build(path)

    async def serve(self, request: Request) -> Reply | ErrorReply:
        """Carry out a request of the worker."""
        try:
            return make_reply(request.number, await self._how[type(request)](request))
        except ThemisServerError as error:
            return ErrorReply(request.number, error.code, error.detail, error.fields)
        except Exception as error:
            _log.error("query.data.failed", request=type(request).__name__, exc=error)
            return ErrorReply(request.number, ErrorCode.INTERNAL, "the server failed; the node's log has the cause")

    # The catalogue

    async def _find(self, request: FindCollection) -> Collection | None:
        try:
            name = QualifiedName(request.namespace, request.name)
            found = (await self._of.gateway.resolver.resolve(self.reads.context, name, Action.READ)).collection
            if self._is_part:  # it is planned as where it was asked, and there no single documents were found
                return as_known(found, finds_rows=False)
            await self._of.gateway.schemas.check_primary_key(found, asyncio.get_running_loop().time())
            return as_known(found)
        except ThemisServerError as error:
            if error.code not in _ABSENT:
                raise
            return None

    async def _list(self, request: ListCollections) -> list[Collection]:
        try:
            handles = await self._of.gateway.resolver.resolve_all(self.reads.context, request.namespace, Action.READ)
        except ThemisServerError as error:
            if error.code not in _ABSENT:
                raise
            return []
        return [as_known(handle.collection) for handle in handles]

    async def _find_graph(self, request: FindGraph) -> Graph | None:
        try:
            found = await graph_of(self._of.gateway.freshness, request.namespace, request.name)
        except ThemisServerError as error:
            if error.code != ErrorCode.GRAPH_NOT_FOUND:
                raise
            return None
        return Graph(found.name, found.record.edge_collections, found.record.vertex_collections)

    # Reading

    async def _page(self, request: ReadPage) -> Page:
        page = await self.reads.scan_page(request.collection, request.shard, request.after, _PAGE_ITEMS, _PAGE_BYTES)
        return Page(*page)

    async def _gather(self, _: Gather) -> FragmentRows | None:
        assert self._parts is not None, "only a query that has parts is split"
        return await self._parts.next()

    async def _look(self, _: OpenSnapshot) -> SnapshotInfo:
        """Tell which shards the query may read from the files of this node."""
        here = self._of.here
        here.spare_replay()
        self._marks = self._of.columns.marks()
        self._kept_marks = {kind: kept.marks() for kind, kept in self._of.kept.items()}
        await self.reads.prove_here(here, self.shards, self._of.timeout_s)
        return self._sight()

    async def _look_again(self, _: ValidateSnapshot) -> SnapshotInfo:
        return self._sight()

    def _sight(self) -> SnapshotInfo:
        # Looked at before and after: a state that is replaced meanwhile may be half there as of that write.
        before = self.reads.snapshot_shards()
        try:
            landmark = self._of.here.landmark()
        except EngineError as error:  # it may have to write, and the disk be full: the node serves the pages then
            _log.warning("query.files.unavailable", why=str(error))
            return SnapshotInfo(0, {})
        whole = dict(before.items() & self.reads.snapshot_shards().items())
        ring = self._of.gateway.routing.topology.table_epoch
        return SnapshotInfo(landmark, whole, tuple({place[0] for place in self._marks}), ring)

    async def _find_ring(self, _: FindRing) -> Ring:
        topology = self._of.gateway.routing.topology
        return Ring(topology.table_epoch, topology.table.items(), topology.groups)

    def _shards_here(self) -> tuple[tuple[int, int], ...]:
        return tuple(sorted(self.reads.snapshot_shards().items()))

    async def _scanned(self, request: ReportScan) -> None:
        self._of.columns.record_scan(request.collection, request.names, self._shards_here())

    async def _find_columns(self, request: FindColumns) -> DerivedFileInfo | None:
        await self._of.columns.wait_for_recovery(request.collection, request.names, self._shards_here())
        found = self._of.columns.find(request.collection, request.names, self._shards_here(), self._marks)
        if found is not None and found.build_attributes:
            if not found.base_path and not self._makes_all:
                self._of.columns.postpone_build(found.path)
                self.wants_columns = True
                return None
            self._makes = found.path
        return found

    async def _made_columns(self, request: ReportColumnsBuilt) -> None:
        self._makes = ""
        self._of.columns.finish_build(request.path, request.names, self._marks, request.rows, request.size)

    async def _watch_kept(self, request: WatchDerivedFile) -> None:
        local = intact_shards(self._of.gateway.routing.replicas.by_shard.values())
        shards = sorted([(group, installs) for group, installs in local.items() if group in self.shards])
        self._of.kept[request.kind].record_scan(request.collection, request.names, tuple(shards))

    async def _find_kept(self, request: FindDerivedFile) -> DerivedFileInfo | None:
        kind, marks = request.kind, self._kept_marks[request.kind]
        kept = self._of.kept[kind]
        await kept.wait_for_recovery(request.collection, request.names, self._shards_here())
        found = kept.find(request.collection, request.names, self._shards_here(), marks)
        if found is not None and found.base_path and not self._makes_all:
            kept.postpone_build(found.path)
            self.wants_columns = True
            return DerivedFileInfo(found.base_path, found.changed)
        if found is not None and found.build_attributes:
            self._makes_kept[kind] = found.path
        return found

    async def _made_kept(self, request: ReportDerivedFileBuilt) -> None:
        kind, marks = request.kind, self._kept_marks[request.kind]
        self._makes_kept.pop(kind, None)
        self._of.kept[kind].finish_build(request.path, request.names, marks, request.rows, request.size)

    async def _end_scan(self, request: EndScan) -> Collection | None:
        return await self.reads.end_scan(request.collection, self.shards, found_any=request.found)

    async def _find_entries(self, request: FindEntries) -> bytes | None:
        if not releases.at_least(self._of.gateway.routing.topology.current.release, _SPLITTING):
            return None
        return await self.reads.index_lookup(
            request.collection, request.shards, request.index, request.spans, _FOUND_MAX
        )

    async def _fetch(self, request: Fetch) -> list[bytes | None]:
        return await self.reads.fetch(request.collection, request.uuids)

    async def _count(self, request: CountEntities) -> int:
        return await self.reads.count(request.collection, self.shards)

    async def _points(self, request: ReadPoints) -> bytes:
        collection, wanted = request.collection, request.wanted
        context = msgspec.structs.replace(self.reads.context, consistency=self.reads.of_all_shards())
        asked = asking.Asked(
            namespace=collection.namespace,
            collection=collection.name,
            tags=wanted.tags,
            start=wanted.start,
            end=wanted.end,
            fields=wanted.fields,
            every=wanted.every,
            aggregates=wanted.aggregates,
            fill=wanted.fill,
            by=wanted.by,
            zone=wanted.zone,
        )
        found, sources = await self._of.series.ask(context, asked)
        self.reads.advance(sources)
        return await asyncio.to_thread(as_json, found, wanted.unit)

    # Writing

    async def _refresh(self, _: Refresh) -> None:
        self.reads.refresh()

    async def _swap_record(self, request: SwapRecord) -> bytes:
        return await self._of.gateway.records.swap(request.key, request.fingerprint, request.expected, request.wanted)

    async def _lock(self, request: Lock) -> None:
        if not self._is_closed:  # or nobody would release them
            self._held = HeldLocks(self._of.locks, request.namespace, request.collections)
            await self._held.acquired()

    async def _unlock(self, _: Unlock) -> None:
        if self._held is not None:
            self._held.release()

    async def _write(self, request: WriteChanges) -> object:
        if self._held is not None:
            await self._held.confirm()
        self.wrote = True
        sources = self.reads.sources
        made = await self._of.changes.make(
            self.reads.context, request.collection, request.changes, sources, atomic=request.atomic, key=request.key
        )
        self.written += made.written
        if made.error is not None:
            raise made.error
        self.reads.advance(sources)
        return made.ends
