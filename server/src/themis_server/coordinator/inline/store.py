"""The store of an inline query. It never waits: where it would have to, it raises an exception that says for what."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from functools import partial
from itertools import chain, islice
from typing import Any, Final, NamedTuple, NoReturn

import msgspec

from themis_server.cache.entities import EntityCache
from themis_server.coordinator.inline.commit import InlineCommitter
from themis_server.coordinator.inline.points import ReadPages, pages_of, whole_results
from themis_server.coordinator.inline.reader import InlineReader, ReadBudget
from themis_server.coordinator.inline.vectors import InlineVectorSearch, NeedsSetup
from themis_server.coordinator.request import QueryLimits, QueryRequest, ReadMode
from themis_server.coordinator.writes.committer import DocumentCheck
from themis_server.derived.search_indexes import SearchIndexes
from themis_server.gateway.documents.write_guard import guard_of
from themis_server.gateway.facade import Gateway
from themis_server.gateway.reads.read_session import BarrierRequired, LocalRead, ReadSession, SpeculativeRead
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.gateway.series.executor import SeriesExecutor
from themis_server.gateway.shards.local_state import LocalView
from themis_server.indexes.fulltext.inverted_index import Field, field_names
from themis_server.indexes.secondary.entries import EntrySpan, IndexRanges, ScanOrder, Span
from themis_server.indexes.secondary.ordered import in_batches
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.indexes.segments import Keys
from themis_server.query.commit.constraints import Constraints
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.indexing.claims import follow_claim
from themis_server.query.store import (
    Collection,
    Graph,
    SearchFilter,
    SeriesPoints,
    SeriesQuery,
    TermStatistics,
    TextMatches,
    TextQuery,
    TextSearch,
    TransactionLimits,
    VectorQuery,
)
from themis_server.security.restrictions import Restriction
from themis_server.statemachine.transactions.committed_intents import unsettled_collections, with_committed
from themis_server.statemachine.transactions.read_stamps import ReadStamp, view_stamps
from themis_server.storage import keys
from themis_server.storage.ownership import OwnedPages, RowFilter
from themis_server.storage.pages import STEP, PagedReader, Pair, batch_at, values_at
from themis_server.storage.placement import (
    slot_of,
)
from themis_server.storage.writes import Write
from themis_server.worker.reads.columns import MergedColumns
from themis_server.worker.reads.secondary_indexes import IndexReader
from themis_server.worker.search.fulltext import MergedTextIndex, fields_of
from themis_server.worker.search.neighbor_search import BudgetExceeded
from themis_server.worker.search.row_mask import MaskSources, SearchMask
from themis_server.worker.search.segment_reader import CurrentParts
from themis_server.worker.search.text_operator import search_text
from themis_server.worker.search.visible_rows import PartsWith, visible_parts

_UUID: Final = slice(-16, None)
_SINGLE_READS_MAX: Final = 3
"""For more keys, guarding all shards once is cheaper than guarding each read."""
ROUTED_LOOKUPS_MAX: Final = 4
"""The same for lookups in unique and global indexes."""
_CACHED_MATCHES_MAX: Final = 64
_SEARCH_PAGE_MAX: Final = 256
_POSTINGS_MAX: Final = 250_000
"""The time slice ends a text search between its steps. One step over all of these takes about two milliseconds."""
_MASKED_ROWS_MAX: Final = 200_000
"""So does finding the visible ones of these rows."""

Prefetched = dict[tuple[int, bytes], bytes | None]
"""Documents fetched between attempts, by collection id and uuid; None if the document does not exist."""


class NeedsFetch(Exception):
    """The query reads documents that are not available without waiting."""

    def __init__(self, collection: Collection, uuids: Sequence[bytes]) -> None:
        super().__init__()
        self.collection = collection
        self.uuids = uuids


class LookupRequiredError(Exception):
    """The query makes a routed lookup that cannot be served without waiting."""

    def __init__(self, collection: Collection, lookup: RoutedLookup) -> None:
        super().__init__()
        self.collection = collection
        self.lookup = lookup


class ViewOutdated(Exception):
    """A search index or the catalog, which show only the present, may be ahead of the query's view."""


class InlineSources(NamedTuple):
    """What all inline queries of a node use."""

    gateway: Gateway
    check_document: DocumentCheck
    cache: EntityCache
    vectors: InlineVectorSearch
    search_indexes: SearchIndexes
    series: SeriesExecutor
    limits: QueryLimits


class _View:
    """The local shards at one point in time, for which the read guard has passed."""

    is_overlaid = False
    """Whether it shows committed intents, which no cache or search index has."""

    def __init__(self, reader: InlineReader, read: LocalRead) -> None:
        self.may_be_torn = bool(read.intents) or read.guard.has_passed(read.applied)
        """Whether it may show only a part of a transaction."""
        self.reader = reader
        self.read = read
        self.groups = read.guard.groups
        self.rows: PagedReader = OwnedPages(reader, RowFilter(read.guard.moving)) if read.guard.moving else reader
        self.indexes = IndexReader(self.rows, self.groups)
        self.collections: set[int] = set()
        """Those that may be read in it."""
        self.unsettled = frozenset[int]()
        self.used: set[int] = set()
        """Those that were read in it."""
        self.text_indexes: dict[tuple[int, Restriction | None, tuple[str, ...]], MergedTextIndex] = {}

    def stamps(self) -> list[ReadStamp]:
        """Return the stamps of all reads in it."""
        if (stamps := self.read.stamps(self.used)) is not None:
            return stamps
        epochs = {group: self.read.guard.ranges_since[group] for group in self.groups}
        return view_stamps(self.reader.unmetered, epochs, self.read.intent_floors(), self.used)

    def show_committed(self) -> None:
        """Complete the transactions that are half resolved."""
        floors = self.read.intent_floors()
        self.unsettled = unsettled_collections(self.rows, floors)
        rows, self.may_be_torn = with_committed(self.rows, floors), False
        if rows is not self.rows:
            self.rows, self.indexes, self.is_overlaid = rows, IndexReader(rows, self.groups), True


def _needs_worker(*args: object, **kwargs: object) -> NoReturn:
    raise NeedsWorker


class InlineStore(msgspec.Struct, eq=False):
    """A `WritingStore` for one attempt, apart from the commit.

    Raises `NeedsWorker`, `NeedsFetch`, `LookupRequiredError`, `PointsRequiredError`, `BarrierRequired`
    and `ViewOutdated`.
    """

    fragment_count = 1
    has_all_data = True

    namespace: str
    _sources: InlineSources
    _request: QueryRequest
    _reads: ReadSession
    _prefetched: Prefetched
    budget: ReadBudget
    committer: InlineCommitter
    prefers_barrier: bool = False
    looked_up: Mapping[tuple[int, RoutedLookup], RoutedMatches | None] = {}
    read_points: ReadPages | None = None
    resolved: dict[str, Collection | None] = {}
    """The collections of the namespace that this evaluation has resolved."""
    speculative: list[SpeculativeRead] = []
    """The attempt counts only once `ReadSession.confirm` has accepted these."""
    reads_several: bool = False
    """Whether the plan reads more than one document; False during planning."""
    stamps: list[ReadStamp] = []
    """Of its reads of local replicas. They count only if the evaluation does."""
    _reader: InlineReader | None = None
    _view: _View | None = None
    """Set once the reader has passed the guard."""
    _single_reads: int = 0
    _routed_lookups: int = 0

    def stamp_view(self) -> None:
        """Follow the last read of an evaluation that has succeeded."""
        if self._view is not None and self._reads.may_fracture and self._reads_whole:
            self._reads.reads_several = True
            self.stamps += self._view.stamps()

    @property
    def _reads_whole(self) -> bool:
        return self._request.is_stamped or self._request.reads_whole

    def close(self) -> None:
        """Release the view."""
        if self._reader is not None:
            self._reader.release()

    def suspend(self) -> None:
        """Drop what other queries may change before this one resumes. The view stays pinned."""
        if self._view is not None:
            self._view.text_indexes.clear()

    @property
    def reads_one_state(self) -> bool:
        """Whether its reads must all come from one view, with whole transactions."""
        request = self._request
        return (self._reads.reads_one_state or request.read_mode is ReadMode.ONE_VIEW) and request.is_read_committed

    def _view_of(self, collection: Collection, uuids: Sequence[bytes] = ()) -> _View:
        """Return the view, for reading a collection or only some of its entities."""
        view = self._view or self._open_view()
        if collection.id not in view.collections:
            if collection.id <= 0 or not self._reads.may_read_local(view.read, collection, uuids):
                raise NeedsWorker
            view.used.add(collection.id)
            if (
                view.may_be_torn
                and (self.reads_one_state or self._reads_whole)
                and view.read.may_have_intents(collection.id, uuids)
            ):
                view.show_committed()
            if collection.id in view.unsettled:
                raise NeedsWorker
            if not (uuids and view.read.intents):
                view.collections.add(collection.id)
        return view

    def _open_view(self) -> _View:
        read = self._reads.begin_local_read(self._request.fragment_shards)
        if read is None:
            raise NeedsWorker
        self._reader = InlineReader(self._sources.cache, self.budget)
        if not self._reads.end_local_read(read.guard):
            raise NeedsWorker
        self._view = _View(self._reader, read)
        return self._view

    # The catalog

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection in the local catalog. Only a worker can tell that there is none."""
        is_own = not namespace or namespace == self.namespace
        if is_own and name in self.resolved:
            return self.resolved[name]
        is_fragment = bool(self._request.fragment_shards)
        found = self._reads.find_cached(namespace or self.namespace, name, finds_rows=not is_fragment)
        if found is None:
            raise NeedsSetup
        if is_fragment and slot_of(found.id) is not None:
            raise NeedsWorker
        if found.key_fields or found.outline:  # no worker may ever run a query of this tenant
            gateway = self._sources.gateway
            gateway.schemas.check_conformance_soon(gateway.catalog_sync.catalog.by_id[found.id])
        if is_own:
            self.resolved[name] = found
        elif self._request.needs_one_state:  # the view may lack the shards of another namespace
            raise NeedsWorker
        return found

    def graph(self, name: str) -> Graph | None:
        """Find a graph in the local catalog."""
        found = self._sources.gateway.resolver.graph_collections(self._reads.context, self.namespace, name)
        if found is None:
            raise NeedsWorker
        return Graph(name, *found)

    # Reading

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by uuid."""
        if self.reads_several and self.reads_one_state and self._reads.covers(collection.id):
            return self._fetch_in_view(collection, uuids)
        prefetched = self._prefetched
        if prefetched and all([(collection.id, uuid) in prefetched for uuid in uuids]):
            return self.budget.values([prefetched[collection.id, uuid] for uuid in uuids])
        if not self._reads.covers(collection.id):
            raise NeedsFetch(collection, uuids)
        if self._view is None:
            self._single_reads += len(uuids)
            found = (
                self._reads.fetch_local(collection, uuids, self.speculative, self.stamps)
                if self._single_reads <= _SINGLE_READS_MAX
                else None
            )
            if found is not None:
                return self.budget.values(found)
            if self._routed_lookups and self._single_reads <= _SINGLE_READS_MAX:
                raise NeedsFetch(collection, uuids)  # a view would read every shard
            self._open_view_to_fetch(collection, uuids)
        return self._fetch_in_view(collection, uuids)

    def _fetch_in_view(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        view, groups = self._view_of(collection, uuids), self._reads.shard_map.groups_of(collection.id, uuids)
        if self._request.fragment_shards and not set(groups).issubset(view.groups):
            raise NeedsFetch(collection, uuids)
        wanted = [keys.entity_prefix(group, collection.id) + uuid for group, uuid in zip(groups, uuids, strict=True)]
        return view.rows.multi_get(wanted) if len(wanted) <= STEP else list(values_at(view.rows, wanted))

    fetch_as_scanned = fetch

    def _open_view_to_fetch(self, collection: Collection, uuids: Sequence[bytes]) -> None:
        """Asking the leaders of a few keys is cheaper than a barrier for all shards, but not again and again."""
        if not self._reads.has_local_replicas:
            raise NeedsFetch(collection, uuids)
        try:
            self._open_view()
        except NeedsWorker:  # a local replica is not readable
            raise NeedsFetch(collection, uuids) from None
        except BarrierRequired:
            if (
                self.prefers_barrier
                or self._reads.slot is not None
                or self._prefetched
                or len(uuids) > _SINGLE_READS_MAX
            ):
                raise
            raise NeedsFetch(collection, uuids) from None

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        view = self._view_of(collection)
        if view.read.guard.moving or self._request.fragment_shards:
            raise NeedsWorker
        return view.indexes.document_count(collection.id)

    def scan(self, collection: Collection) -> Iterator[Sequence[Pair]]:
        """Read a collection in pages."""
        view = self._view_of(collection)
        for group in view.groups:
            for page in view.rows.scan(*keys.entity_range(group, collection.id)):
                yield [(key[_UUID], stored) for key, stored in page]

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Like `scan`, without the uuids."""
        view = self._view_of(collection)
        return chain.from_iterable(
            view.rows.scan_values(*keys.entity_range(group, collection.id)) for group in view.groups
        )

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> None:
        """Return None: column files are for collections that exceed the budget."""

    def index_scan(
        self, collection: Collection, ranges: IndexRanges, part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[Pair]] | None:
        """Read the entities with index entries in some spans; None: scan instead."""
        view = self._view_of(collection)
        index, spans = ranges[0]
        if covered:
            return view.indexes.lookup_covered(collection.id, index, spans, part_max)
        cached = self._cached_lookup(view, collection, index, spans[0]) if len(ranges) == len(spans) == 1 else None
        return cached or view.indexes.lookup(collection.id, ranges, part_max)

    def index_lookup(self, collection: Collection, index: int, entry: Span) -> Iterator[Sequence[Pair]] | None:
        """Lazily read the entities with one index entry; None: scan instead."""
        view = self._view_of(collection)
        return self._cached_lookup(view, collection, index, entry) or view.indexes.scan_equal(
            collection.id, index, entry
        )

    def _cached_lookup(
        self, view: _View, collection: Collection, index: int, span: Span
    ) -> Iterator[Sequence[Pair]] | None:
        found = self._cached_keys(view, collection, index, span)
        return None if found is None else view.indexes.fetch(found)

    def _cached_keys(self, view: _View, collection: Collection, index: int, span: Span) -> Sequence[bytes] | None:
        """Return the keys of the few entities under a single entry, which the entity cache remembers."""
        if not isinstance(span, EntrySpan) or self._request.fragment_shards or not view.reader.is_current:
            return None
        if view.is_overlaid:
            return None
        found = self._sources.cache.lookup_entry(view.groups, collection.id, index, span.start, _CACHED_MATCHES_MAX)
        return found if found is not None and view.reader.is_current else None

    def lacks_strings(self, collection: Collection, index: int) -> bool:
        """Whether the first field of an index is known to have no string."""
        view = self._view_of(collection)
        if self._request.fragment_shards or view.is_overlaid:
            return False
        # If the view is still current afterwards, the cache has answered for the same state.
        return self._sources.cache.lacks_strings(view.groups, collection.id, index) and view.reader.unmetered.is_current

    def index_count(self, collection: Collection, index: int, spans: Sequence[Span]) -> int | None:
        """Count the entries in some spans; None: read the entities instead."""
        return self._view_of(collection).indexes.count(collection.id, index, spans)

    def ordered_index_scan(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Iterable[Pair] | None] | None:
        """Read the entities of some spans in sort order; None: scan instead."""
        view = self._view_of(collection)
        match ranges:
            case [(index, [span])] if not order.descending:
                if (found := self._cached_keys(view, collection, index, span)) is not None:
                    if 0 < len(found) <= order.wanted:
                        return iter([batch_at(view.rows, list(found))])
                    batches = in_batches([(key, key) for key in found], order.wanted)
                    return (batch_at(view.rows, batch) for batch in batches)
        return view.indexes.scan_ordered(collection.id, ranges, order)

    def routed_lookup(self, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Read a unique or global index. In a view of all shards, the local indexes are as cheap as copies."""
        if (self.reads_several or not lookup.is_one_read) and self.reads_one_state:
            return None  # with whole transactions, they miss no value that moves
        self._routed_lookups += 1
        if self.looked_up and (collection.id, lookup) in self.looked_up:
            if (found := self.looked_up[collection.id, lookup]) is not None:
                self.budget.pairs(found.pairs)
            return None if found is not None and found.has_fetched and self.reads_one_state else found
        if not (hidden := self._sources.gateway.routed.hidden_id(self._reads, collection.id, lookup.route)):
            return None
        if self._routed_lookups > ROUTED_LOOKUPS_MAX and self._reads.has_local_replicas:
            self._view_of(collection)
        is_claim = lookup.route.is_unique and not lookup.is_union
        if self._view is not None and (not is_claim or self._shows_whole_transactions(self._view)):
            return None
        if is_claim:
            read = partial(self._fetch_now, collection)
            if found := follow_claim(lookup, hidden, collection.id, collection.namespace, read):
                return found
        raise LookupRequiredError(collection, lookup)

    def _shows_whole_transactions(self, view: _View) -> bool:
        """Whether no unique value can be between two documents in a view. In a cluster, shards lag differently."""
        is_alone = len(self._sources.gateway.routing.topology.current.nodes) == 1
        return is_alone and not view.may_be_torn

    def _fetch_now(self, owner: Collection, number: int, uuids: Sequence[bytes]) -> Sequence[bytes | None] | None:
        """Read entities of a collection or of its claims; None if that needs another node."""
        collection = msgspec.structs.replace(owner, id=number)
        if self._view is not None:
            return self._fetch_in_view(collection, uuids)
        found = self._reads.fetch_local(collection, uuids, self.speculative, self.stamps)
        return None if found is None else self.budget.values(found)

    # Search indexes

    def _live(self, view: _View) -> LocalView:
        """Return the present state, from which a search index reads the changes that it has yet to absorb."""
        if view.is_overlaid:
            raise NeedsWorker
        return LocalView(view.read.owned_rows(self._sources.cache), view.read.guard.shards)

    def vector_search(self, collection: Collection, query: VectorQuery) -> Iterator[Sequence[Pair]] | None:
        """Read entities in order of vector similarity."""
        view = self._view_of(collection)
        visible = None if collection.restriction is None else partial(self._visible, collection, view)
        mask = self._mask(collection, query.where)
        pages = self._sources.vectors.nearest(collection.id, query, self._live(view), mask, visible)
        if pages is None and query.uuids is None:
            raise NeedsSetup
        return None if pages is None else self._within_budget(view, pages)

    def _within_budget(self, view: _View, pages: Iterator[Iterator[Pair]]) -> Iterator[Sequence[Pair]]:
        try:
            for page in pages:
                pairs = list(islice(page, _SEARCH_PAGE_MAX + 1))
                if len(pairs) > _SEARCH_PAGE_MAX:
                    raise NeedsWorker
                if not view.reader.is_current:
                    raise ViewOutdated
                yield self.budget.pairs(pairs)
        except BudgetExceeded:
            raise NeedsWorker from None

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics:
        """Return the term statistics of an attribute."""
        field = Field(attribute, analyzer)
        return self._text_index(collection, [field]).counts(field)

    def fulltext_search(self, collection: Collection, search: TextSearch) -> TextMatches:
        """Match a text query once, for its entities and its counts."""
        index = self._text_index(collection, fields_of(*search.parts))
        return search_text(index, search, self._mask(collection, search.where))

    def owners(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[int]:
        """Return the shard number of each entity."""
        return self._reads.shard_map.groups_of(collection.id, uuids)

    def _mask(self, collection: Collection, where: SearchFilter) -> SearchMask:
        def matches(query: TextQuery) -> Keys | None:
            return self._text_index(collection, fields_of(query)).selective_keys(query)

        columns, indexes = partial(self._search_columns, collection), self._view_of(collection).indexes
        sources = MaskSources(columns, indexes, collection.id, matches)
        return SearchMask(where, sources, is_shared=bool(self._request.fragment_shards))

    def _search_columns(self, collection: Collection, names: tuple[str, ...], may_wait: bool) -> MergedColumns | None:
        view = self._view_of(collection)
        local, is_fragment = self._live(view), bool(self._request.fragment_shards)
        found = self._sources.vectors.columns(collection.id, local, view.rows, names, is_fragment=is_fragment)
        if not view.reader.is_current:
            raise ViewOutdated
        return found

    def _text_index(self, collection: Collection, fields: Sequence[Field]) -> MergedTextIndex:
        view, names = self._view_of(collection), field_names(fields)
        restriction = collection.restriction
        for (number, applied, known), index in view.text_indexes.items():
            if number == collection.id and applied == restriction and set(known).issuperset(names):
                return index
        engine, shards = self._live(view)
        try:
            parts = self._sources.search_indexes.read_now("words", collection.id, names, tuple(shards), engine)
        except OSError:
            raise NeedsWorker from None
        if parts is None:
            raise NeedsSetup if view.reader.is_current else ViewOutdated
        index = MergedTextIndex(self._visible(collection, view, parts), view.rows, _POSTINGS_MAX)
        view.text_indexes[collection.id, restriction, names] = index
        return index

    def _visible(self, collection: Collection, view: _View, parts: CurrentParts[Any]) -> PartsWith[Any]:
        """Narrow an index that was just read, and so shows the present."""
        if not view.reader.is_current:
            raise ViewOutdated
        columns = partial(self._search_columns, collection)
        return visible_parts(parts, collection.restriction, columns, view.rows, _MASKED_ROWS_MAX)

    # Time series

    def points(self, collection: Collection, query: SeriesQuery) -> Iterator[Sequence[SeriesPoints]]:
        """Return the first page of a short read."""
        return pages_of(self.read_points, collection, query)

    def points_batch(self, collection: Collection, queries: Sequence[SeriesQuery]) -> Sequence[Sequence[SeriesPoints]]:
        """Return the results of a short batch."""
        return whole_results(self.read_points, collection, queries)

    # Writing

    @property
    def transaction_limits(self) -> TransactionLimits:
        """What the query may write atomically."""
        return self.committer.transaction.limits(self._sources.limits.row_bytes_max)

    @property
    def inspector(self) -> _InlineInspector:
        """What schemas and constraints make of writes."""
        return _InlineInspector(self._sources, self._reads, self.budget, self.committer)

    @property
    def commits(self) -> NoReturn:
        """An attempt has no effect: its `committer` commits afterwards."""
        raise NeedsWorker

    gather = collections = _needs_worker


class _InlineInspector(msgspec.Struct, eq=False):
    """A `WriteInspector` for what the local catalog can tell."""

    _sources: InlineSources
    _reads: ReadSession
    _budget: ReadBudget
    _committer: InlineCommitter

    def constraints(self, collections: Sequence[Collection]) -> Sequence[Constraints]:
        """Return the constraints of collections in the local catalog."""
        return self._sources.gateway.constraint_inspector.cached_constraints([one.id for one in collections])

    def apply_schema(self, collection: Collection, puts: Sequence[Write], updates: Set[bytes]) -> Sequence[bytes]:
        """Validate documents, and return them with their defaults."""
        name = QualifiedName(collection.namespace, collection.name)
        handle = self._sources.gateway.resolver.resolve_cached(self._reads.context, name, Action.WRITE, enforces=True)
        # Hidden fields have to be read for the validation.
        if handle is None or (handle.restriction is not None and guard_of(handle.restriction).guarded_fields):
            raise NeedsWorker
        documents = []
        for put in puts:
            self._budget.values([put.document])
            documents.append(self._committer.transaction.with_defaults(handle.collection, put, updates))
        return documents

    requirements = children = replay = _needs_worker
