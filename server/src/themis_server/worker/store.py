"""The `Store` of a query in a worker: local shards are read from a snapshot, all else through the node."""

from __future__ import annotations

import math
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from contextlib import closing
from functools import partial
from typing import Any, Final, TypeVar

from themis_server.indexes.formats import IndexKind
from themis_server.indexes.fulltext.inverted_index import Field, field_names
from themis_server.indexes.paths import is_plain
from themis_server.indexes.secondary.entries import IndexRanges, ScanOrder, Span
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.indexes.segments import Keys
from themis_server.indexes.vector.vector_segment import vector_name
from themis_server.query.planner.data_access import AccessPattern
from themis_server.query.routing import PredictedRouting, Target
from themis_server.query.scatter.probes import Matches, Probe
from themis_server.query.store import (
    Collection,
    Columns,
    FragmentRows,
    Graph,
    SeriesPoints,
    SeriesQuery,
    TermStatistics,
    TextMatches,
    TextQuery,
    TextSearch,
    TransactionLimits,
    VectorQuery,
)
from themis_server.storage.keys import UUID_BYTES, entity_prefix
from themis_server.worker.backoff import Backoff
from themis_server.worker.protocol import replies
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import (
    CountEntities,
    EndScan,
    Fetch,
    FindCollection,
    FindEntries,
    FindGraph,
    Gather,
    LaterReads,
    ListCollections,
    ProbeRequest,
    ReadPoints,
    ReadPointsBatch,
    RoutingRequest,
)
from themis_server.worker.reads.columns import ColumnProvider
from themis_server.worker.reads.query_view import QueryView
from themis_server.worker.reads.read_progress import reporting_to
from themis_server.worker.reads.remote_scan import RemoteScan
from themis_server.worker.reads.routed_lookups import RoutedLookups
from themis_server.worker.reads.snapshot import Snapshot
from themis_server.worker.reads.statistics import WorkerStatistics
from themis_server.worker.search.fulltext import MergedTextIndex, fields_of
from themis_server.worker.search.indexes import SearchIndexProvider
from themis_server.worker.search.neighbor_search import PREFILTERED_MIN, NeighborSearch
from themis_server.worker.search.row_mask import FindColumns, MaskSources, SearchMask
from themis_server.worker.search.segment_reader import CurrentParts
from themis_server.worker.search.text_operator import search_text
from themis_server.worker.search.visible_rows import policy_columns, visible_parts
from themis_server.worker.write_clients import CommitClient, InspectorClient

T = TypeVar("T")

_FETCH_BATCH: Final = 250
"""Entities per request; larger fetches are split into pipelined requests."""
_FETCHES_PER_SNAPSHOT: Final = 64
"""Opening a snapshot costs less than this many requests to the node."""
_SPANS_MAX: Final = 50
"""Index spans per remote request, which then blocks that node's event loop for at most 2 ms."""
_MEMORY_PER_KEY: Final = 1024


class NodeStore:
    """A `WritingStore` over a node's data. A rejected request raises `RequestError` and ends the query."""

    def __init__(
        self,
        channel: Channel,
        namespace: str,
        shards: Sequence[int],
        open_snapshot: Callable[[], Snapshot | None],
        columns: ColumnProvider | None = None,
        indexes: SearchIndexProvider | None = None,
        *,
        scans_columns: bool = True,
        slot: int | None = None,
        reads_one_state: bool = False,
        reads_whole: bool = False,
        is_fragment: bool = False,
        fragment_count: int = 1,
        has_all_data: bool = False,
        runtime_s: float = math.inf,
        runtime_per_write_s: float = 0.0,
        transaction_limits: TransactionLimits,
    ) -> None:
        """Create the store of one query.

        Args:
            channel: the connection to the node.
            namespace: the default namespace of collections.
            shards: the numbers of the shards to read.
            open_snapshot: returns a snapshot of the local shards, or None if none is readable.
            columns: provides column files; None disables them.
            indexes: provides vector and full-text indexes; None disables them.
            scans_columns: whether column files also replace scans, and do not only serve searches.
            slot: that of the collections in `shards`; None if they are hashed.
            reads_one_state: whether all reads must see the same state.
            reads_whole: whether they must see whole transactions.
            is_fragment: whether `shards` are only some of those that have its collections.
            fragment_count: the number of nodes on which the query's fragments would run.
            has_all_data: whether this node has a replica of every shard.
            runtime_s: the remaining time limit of the query.
            runtime_per_write_s: what each document written adds to it.
            transaction_limits: what the query may write atomically.
        """
        self.transaction_limits = transaction_limits
        self._runtime_per_write_s = runtime_per_write_s
        self._has_gathered = self._has_read_points = False
        self._is_fragment = is_fragment
        self._fetches = 0
        self._abandoned_cursors: list[int] = []
        self._keys_max = math.inf
        self._routed = RoutedLookups(channel)
        self.statistics = WorkerStatistics(channel)
        self.namespace = namespace
        self.fragment_count = fragment_count
        self.now_ms = 0
        """The query's value of `DATE_NOW()`, which its fragments share."""
        self.has_all_data = has_all_data
        self._channel = channel
        self.view = QueryView(
            channel, shards, slot, open_snapshot, reads_one_state=reads_one_state, reads_whole=reads_whole
        )
        self._search_columns = columns
        self._columns = columns if scans_columns else None
        self._indexes = indexes
        self._text_indexes: dict[Hashable, tuple[tuple[str, ...], CurrentParts[Any], MergedTextIndex]] = {}
        self._scanned_attributes: dict[int, Sequence[str]] = {}
        """Collection id -> the attributes that its scan reads."""
        self._collections: dict[tuple[str, str], Collection | None] = {}
        backoff = Backoff(runtime_s)
        self._progress = reporting_to(channel, self._collections.values(), backoff, runtime_per_write_s)
        self.commits = CommitClient(channel, namespace, self.view, self._collections, backoff, runtime_per_write_s)
        self.inspector = InspectorClient(channel)

    def prepare_to_write(self, memory_bytes_max: int) -> None:
        """Let reads earn time, and scan where the keys of an index lookup would take too much of the memory."""
        self._progress.earns_time = bool(self._runtime_per_write_s)
        self._keys_max = memory_bytes_max // _MEMORY_PER_KEY

    def later_reads(self, pattern: AccessPattern, *, may_find_collections: bool) -> LaterReads:
        """Tell what the rest of the plan may read; if possible, leave it only its snapshot."""
        view, has_one_source = self.view, pattern is not AccessPattern.JOIN
        if not (view.reads_whole and view.reads_several) or (has_one_source and self._has_read_points):
            return LaterReads.NONE
        if self._has_gathered:
            return LaterReads.FRAGMENTS if has_one_source else LaterReads.ANY
        if self._is_fragment:
            return LaterReads.NONE if has_one_source and view.is_complete else LaterReads.ANY
        if self.has_all_data:
            view.open()
        if not view.is_complete:
            return LaterReads.ANY
        self._routed.is_pinned = True
        if may_find_collections:
            view.cover_any()
        return LaterReads.NONE

    def gather(self, source: int | None = None, *, may_end_early: bool = False) -> Iterator[FragmentRows]:
        """Yield the rows of the query's fragments as they arrive."""
        self._has_gathered = True
        while True:
            request = Gather(self._channel.next_number(), None, source, self.now_ms, may_end_early)
            if (found := replies.GATHERING.decode(self._channel.call(request))) is None:
                return
            yield found

    def gather_task(self, task: bytes, *, reads_documents: bool) -> Iterator[FragmentRows]:
        """Run a search task on all shards, and yield its rows as they arrive."""
        while True:
            request = Gather(self._channel.next_number(), task, reads_documents=reads_documents)
            if (found := replies.GATHERING.decode(self._channel.call(request))) is None:
                return
            yield found
            task = b""

    def owners(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[int]:
        """Return the shard number of each entity that a search index has found."""
        assert self.view.snapshot is not None
        return self.view.snapshot.owners(collection.id, uuids)

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection by name; the result is cached for the query."""
        key = (namespace or self.namespace, name)
        if key not in self._collections:
            number = self._channel.next_number()
            found = self._collections[key] = replies.COLLECTION.decode(self._channel.call(FindCollection(number, *key)))
            if found is not None:
                self.view.admit(found)
        return self._collections[key]

    def collections(self) -> Sequence[Collection]:
        """All collections of the namespace, by name."""
        return replies.COLLECTIONS.decode(
            self._channel.call(ListCollections(self._channel.next_number(), self.namespace))
        )

    def graph(self, name: str) -> Graph | None:
        """Find a graph by its name."""
        found: Graph | None = replies.GRAPH.decode(
            self._channel.call(FindGraph(self._channel.next_number(), self.namespace, name))
        )
        return found

    def scan(self, collection: Collection) -> Iterator[Sequence[tuple[bytes, bytes]]]:
        """Read a collection in batches."""
        return self._report_scan(collection, self._scan(collection, Snapshot.scan, lambda _, pairs: pairs))

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Like `scan`, without the uuids."""
        found = self._scan(collection, Snapshot.scan_values, lambda _, pairs: [stored for _, stored in pairs])
        return self._report_scan(collection, found)

    def scan_with_keys(
        self, collection: Collection, local: Callable[[bytes], Iterator[Sequence[tuple[bytes, bytes]]]]
    ) -> Iterator[Sequence[tuple[bytes, bytes]]]:
        """Like `scan`, with storage keys. `local` reads each shard of the snapshot, given the prefix of its keys."""

        def remote(shard: int, pairs: Sequence[tuple[bytes, bytes]]) -> Sequence[tuple[bytes, bytes]]:
            prefix = entity_prefix(shard, collection.id)
            return [(prefix + uuid, stored) for uuid, stored in pairs]

        return self._scan(collection, lambda _, number, shard: local(entity_prefix(shard, number)), remote)

    def local_keys(self, collection: Collection, ranges: IndexRanges, part_max: float) -> list[bytes] | None:
        """Like `index_scan`, but return the storage keys, in the shards of the snapshot as they are stored."""
        if (snapshot := self._get_snapshot()) is None:
            return None
        snapshot.stored.indexes.keys_max = self._keys_max
        return snapshot.stored.indexes.lookup_keys(collection.id, ranges, part_max)

    def _report_scan(self, collection: Collection, batches: Iterator[Sequence[T]]) -> Iterator[Sequence[T]]:
        """Pass batches through, then report the scan if a column file could have served it."""
        rows = 0
        for batch in self._progress.counted(batches):
            rows += len(batch)
            yield batch
        names = self._scanned_attributes.pop(collection.id, None)
        if names is not None and self._columns is not None:
            self._columns.report_scan(collection.id, names, rows)

    def _get_snapshot(self) -> Snapshot | None:
        if (snapshot := self.view.open()) is not None:
            snapshot.indexes.keys_max, snapshot.indexes.progress = self._keys_max, self._progress
        return snapshot

    def _lookup_snapshot(self, collection: Collection) -> Snapshot | None:
        """Return the snapshot if lookups and counts must use it. It may predate the conversion of the namespace."""
        if not self.view.serves_lookups or collection.id <= 0:
            return None
        is_converted = collection.namespace == self.namespace and not self.view.has_own_placement(collection)
        return None if is_converted else self._complete_snapshot(collection)

    def _complete_snapshot(self, collection: Collection) -> Snapshot | None:
        """Return the snapshot if it has every shard of a collection, as index reads require; None: scan instead.

        A dropped collection looks empty in the snapshot, and only a scan reports the drop.
        """
        snapshot, shards = self._get_snapshot(), self.view.shards_of(collection)
        if snapshot is None or not snapshot.shards.issuperset(shards) or snapshot.is_dropped(collection.id):
            return None
        return snapshot

    def _scan(
        self,
        collection: Collection,
        local: Callable[[Snapshot, int, int], Iterator[Sequence[T]]],
        remote: Callable[[int, Sequence[tuple[bytes, bytes]]], Sequence[T]],
    ) -> Iterator[Sequence[T]]:
        """Scan the snapshot's shards with `local`, and the others through the node, converting pages with `remote`."""
        snapshot = self._get_snapshot()
        shards = frozenset[int]() if snapshot is None else snapshot.shards
        remote_shards = [shard for shard in self.view.shards_of(collection) if shard not in shards]
        with closing(RemoteScan(self._channel, collection.id, sorted(remote_shards))) as scan:
            for shard in sorted({*shards, *remote_shards}):  # the order of index reads, wherever shards are
                if snapshot is not None and shard in shards:
                    yield from local(snapshot, collection.id, shard)
                else:
                    yield from (remote(shard, page) for page in scan.pages(shard))
        if remote_shards or snapshot is None or snapshot.is_dropped(collection.id):
            self._channel.call(EndScan(self._channel.next_number(), collection))

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> Columns | None:
        """Return columns for some attributes if a column file exists or is now worth building."""
        reads_all &= not self._progress.earns_time  # a write would earn no time while it waits for a build
        if reads_all and self._columns is not None:
            self._columns.watch(self._collections.values())
        snapshot = self._complete_snapshot(collection)
        if self._columns is None or snapshot is None or not all(map(is_plain, names)):
            return None
        found = self._columns.find(collection.id, names, snapshot, self._progress, reads_all=reads_all)
        if found is None:
            self._scanned_attributes[collection.id] = names
        elif self._progress.earns_time:
            self._progress.add(self.estimate_count(collection), at_once=True)
        return found

    def index_scan(
        self, collection: Collection, ranges: IndexRanges, part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Read the entities with index entries in some spans; None: scan instead."""
        if len(ranges) > 1 and self._complete_snapshot(collection) is None:
            return None
        snapshot, (index, spans) = self._get_snapshot(), ranges[0]
        local_shards = frozenset[int]() if snapshot is None else snapshot.shards
        remote_shards = tuple([shard for shard in self.view.shards_of(collection) if shard not in local_shards])
        if snapshot is not None and not remote_shards:
            if covered:
                return snapshot.indexes.lookup_covered(collection.id, index, spans, part_max)
            return snapshot.indexes.lookup(collection.id, ranges, part_max)
        if self.has_all_data:  # the local replicas will soon be readable again
            return None
        local_keys = [] if snapshot is None else snapshot.indexes.lookup_keys(collection.id, ranges, part_max)
        if local_keys is None:
            return None
        channel, numbers = self._channel, []
        for start in range(0, len(spans), _SPANS_MAX):
            batch = tuple(spans[start : start + _SPANS_MAX])
            numbers.append(
                channel.request(FindEntries(channel.next_number(), collection.id, index, batch, remote_shards))
            )
        answers = [replies.ENTRIES.decode(channel.wait_reply(number)) for number in numbers]
        remote_uuids = [batch for batch in answers if batch is not None]
        return (
            self._merge_by_uuid(snapshot, collection, local_keys, b"".join(remote_uuids))
            if len(remote_uuids) == len(answers)
            else None
        )

    def _merge_by_uuid(
        self, snapshot: Snapshot | None, collection: Collection, local_keys: Sequence[bytes], remote_uuids: bytes
    ) -> Iterator[Sequence[tuple[bytes, bytes]]]:
        """Read local entities by storage key and remote ones by uuid, merged in uuid order."""
        keys = {key[-UUID_BYTES:]: key for key in local_keys}
        uuids = sorted({*keys, *[remote_uuids[at : at + UUID_BYTES] for at in range(0, len(remote_uuids), UUID_BYTES)]})
        for start in range(0, len(uuids), _FETCH_BATCH):
            batch = uuids[start : start + _FETCH_BATCH]
            remote = [uuid for uuid in batch if uuid not in keys]
            found = {
                uuid: stored for uuid, stored in zip(remote, self.fetch(collection, remote), strict=True) if stored
            }
            if snapshot is not None:
                for pairs in snapshot.indexes.fetch([keys[uuid] for uuid in batch if uuid in keys]):
                    found.update(pairs)
            yield [(uuid, found[uuid]) for uuid in batch if uuid in found]

    def index_lookup(
        self, collection: Collection, index: int, entry: Span
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Lazily read the entities with one index entry; None: scan instead."""
        snapshot = self._complete_snapshot(collection)
        return None if snapshot is None else snapshot.indexes.scan_equal(collection.id, index, entry)

    def index_count(self, collection: Collection, index: int, spans: Sequence[Span]) -> int | None:
        """Count the entries in some spans; None: read the entities instead."""
        snapshot = self._complete_snapshot(collection)
        return None if snapshot is None else snapshot.indexes.count(collection.id, index, spans)

    def ordered_index_scan(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Iterable[tuple[bytes, bytes]] | None] | None:
        """Read the entities of some spans in sort order; None: scan instead."""
        snapshot = self._complete_snapshot(collection)
        if snapshot is None:
            return None
        return snapshot.indexes.scan_ordered(collection.id, ranges, order)

    def routed_lookup(self, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Read a unique or global index, in the snapshot if the query already has one or makes many lookups."""
        self.view.reads_several |= not lookup.is_one_read
        if self.view.reads_one_state and self._lookup_snapshot(collection) is not None:
            return None  # with whole transactions, the local indexes miss no value that moves
        is_local = self.has_all_data and (self.view.is_open or self._routed.requests >= _FETCHES_PER_SNAPSHOT)
        found = self._routed.lookup(collection, lookup, self._complete_snapshot(collection) if is_local else None)
        return None if found is not None and found.has_fetched and self.view.reads_one_state else found

    def vector_search(
        self, collection: Collection, query: VectorQuery
    ) -> Iterator[Iterable[tuple[bytes, bytes]]] | None:
        """Read entities in order of vector similarity; None: scan instead."""
        where, names = query.where, (vector_name(query.attribute, len(query.target)),)
        found = self._search_index("vectors", collection, names, where.names, may_build=where.uuids is None)
        if found is None:
            return None
        (current, snapshot, find_columns), passing = found, None
        parts_with = visible_parts(current, collection.restriction, find_columns, snapshot)
        parts, with_vector = parts_with(""), None if collection.restriction is None else parts_with(query.attribute)
        # A pre-filter tests the values of all rows, so it is not for a caller from whom some are hidden.
        if query.predicates and with_vector is None and sum([len(part.segment) for part in parts]) >= PREFILTERED_MIN:
            columns = find_columns(where.names, False)
            passing = None if columns is None else columns.prefilter(query.predicates)
        sources = MaskSources(find_columns, snapshot.indexes, collection.id, partial(self._matching_keys, collection))
        mask = SearchMask(where, sources, is_shared=not self.has_all_data)
        return NeighborSearch(mask.restricted(parts), passing, with_vector=with_vector).pages(query, snapshot, mask)

    def _matching_keys(self, collection: Collection, query: TextQuery) -> Keys | None:
        found = self._text_index(collection, fields_of(query))
        return None if found is None else found[0].selective_keys(query)

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return the term statistics of an attribute; None if there is no inverted index."""
        field = Field(attribute, analyzer)
        found = self._text_index(collection, [field])
        return None if found is None else found[0].counts(field)

    def fulltext_search(self, collection: Collection, search: TextSearch) -> TextMatches:
        """Match a text query once, for its entities and its counts."""
        found = self._text_index(
            collection, fields_of(*search.parts), search.names, may_build=search.where.uuids is None
        )
        if found is None:
            return TextMatches()
        return search_text(found[0], search, SearchMask(search.where, found[1], is_shared=not self.has_all_data))

    def _text_index(
        self, collection: Collection, fields: Sequence[Field], columns: tuple[str, ...] = (), *, may_build: bool = True
    ) -> tuple[MergedTextIndex, MaskSources] | None:
        """Find an inverted index. Hits, scores and totals share one, and so the postings that it has read."""
        names, last = field_names(fields), self._text_indexes.get(key := (collection.id, collection.restriction))
        if last is not None and set(last[0]).issuperset(names):
            names = last[0]
        if (found := self._search_index("words", collection, names, columns, may_build=may_build)) is None:
            return None
        parts, snapshot, find_columns = found
        if last is None or last[1] is not parts:
            index = MergedTextIndex(visible_parts(parts, collection.restriction, find_columns, snapshot), snapshot)
            last = self._text_indexes[key] = names, parts, index
        return last[2], MaskSources(find_columns, snapshot.indexes, collection.id)

    def _search_index(
        self,
        kind: IndexKind,
        collection: Collection,
        names: tuple[str, ...],
        columns: tuple[str, ...] = (),
        *,
        may_build: bool = True,
    ) -> tuple[CurrentParts[Any], Snapshot, FindColumns] | None:
        """Find an index, and prepare for reading some `columns` beside it."""
        if self._indexes is None:
            return None
        if may_build and not self.view.is_open:
            self._indexes.watch(kind, collection.id, names)
        if self._search_columns is not None:
            self._search_columns.request(collection.id, columns)
            self._search_columns.request(collection.id, policy_columns(collection.restriction))
        if (snapshot := self._complete_snapshot(collection)) is None:
            return None
        if (parts := self._indexes.find(kind, collection.id, names, snapshot, may_build=may_build)) is None:
            return None
        if self._search_columns is None:
            return parts, snapshot, lambda *_: None
        return parts, snapshot, partial(self._search_columns.find_for_search, collection.id, snapshot)

    def probe(self, probes: Sequence[Probe], bytes_max: int) -> Sequence[Matches]:
        """Run probes in one round."""
        if self.view.reads_one_state:
            self.view.open()  # the node then serves them from one state
        found = replies.MATCHES.decode(
            self._channel.call(ProbeRequest(self._channel.next_number(), tuple(probes), bytes_max))
        )
        self._progress.add(sum([len(one.keys) + one.rejected for one in found]))
        return found

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by their uuids."""
        snapshot = self._lookup_snapshot(collection) if uuids else None
        found = None if snapshot is None else snapshot.fetch(collection.id, uuids)
        self._progress.add(len(uuids))
        return self._fetch_from_node(collection, uuids) if found is None else found

    def _fetch_from_node(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        channel = self._channel

        def ask(batch: Sequence[bytes]) -> tuple[Sequence[bytes], int]:
            return batch, channel.request(Fetch(channel.next_number(), collection, b"".join(batch)))

        pending = [ask(uuids[start : start + _FETCH_BATCH]) for start in range(0, len(uuids), _FETCH_BATCH)]
        found: list[bytes | None] = []
        for batch, number in pending:
            part = replies.FETCHED.decode(channel.wait_reply(number))
            while len(part) < len(batch):  # they did not fit one reply
                part += replies.FETCHED.decode(channel.wait_reply(ask(batch[len(part) :])[1]))
            found += part
        return found

    def fetch_as_scanned(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by uuid, from the snapshot if the query already has one or reads many."""
        self._fetches += 1
        if self.has_all_data and not self._fetches % _FETCHES_PER_SNAPSHOT:
            self._get_snapshot()
        snapshot = self.view.snapshot if self.view.is_open and uuids else None
        found = None if snapshot is None else snapshot.fetch(collection.id, uuids)
        return self.fetch(collection, uuids) if found is None else found

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        if (snapshot := self._lookup_snapshot(collection)) is not None and not self._is_fragment:
            return snapshot.indexes.document_count(collection.id)
        return replies.NUMBER.decode(self._channel.call(CountEntities(self._channel.next_number(), collection)))

    def estimate_count(self, collection: Collection) -> int:
        """Count for EXPLAIN."""
        if collection.id < 0:  # only its transaction has written to it
            return 0
        return replies.NUMBER.decode(
            self._channel.call(CountEntities(self._channel.next_number(), collection, is_estimate=True))
        )

    def predict_routing(self, pattern: AccessPattern, targets: Sequence[Target]) -> PredictedRouting:
        """Return the routing of a plan."""
        return replies.ROUTING.decode(
            self._channel.call(RoutingRequest(self._channel.next_number(), pattern, tuple(targets)))
        )

    def points(self, collection: Collection, query: SeriesQuery) -> Iterator[Sequence[SeriesPoints]]:
        """Read points of time series, page by page."""
        self._has_read_points = True
        number = cursor = self._channel.next_number()
        has_more = True
        try:
            while has_more:
                abandoned, self._abandoned_cursors = self._abandoned_cursors, []
                reply = self._channel.call(ReadPoints(number, collection, query, cursor, tuple(abandoned)))
                page, has_more = replies.POINTS_PAGE.decode(reply)
                yield replies.POINTS.decode(page).series
                number = self._channel.next_number()
        finally:
            if has_more:  # a generator may be finalized at any moment, even after its query, so it sends nothing
                self._abandoned_cursors.append(cursor)

    def points_batch(self, collection: Collection, queries: Sequence[SeriesQuery]) -> Sequence[Sequence[SeriesPoints]]:
        """Read the whole results of the first of some queries."""
        self._has_read_points = True
        reply = self._channel.call(ReadPointsBatch(self._channel.next_number(), collection, list(queries)))
        return [replies.POINTS.decode(page).series for page in replies.POINTS_BATCH.decode(reply)]
