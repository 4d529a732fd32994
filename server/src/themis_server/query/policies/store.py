"""The store of a query whose caller may not see all rows and fields. It is the last step of every read.

No expression, error or warning of a query gets hidden data, so its plan need not be trusted. An access path that gives
anything but whole documents is declined, and the operator falls back on one that does.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache, partial
from typing import Final, NoReturn

from msgspec.structs import replace

from themis_server.indexes.paths import attributes_of
from themis_server.indexes.secondary.entries import Index, IndexRanges, ScanOrder, Span
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.query.errors import Refusal, RefusedWriteError
from themis_server.query.policies.compiled import CompiledRestriction, filtered_namespaces, row_filter
from themis_server.query.policies.index_ranges import policy_ranges
from themis_server.query.run import Run
from themis_server.query.store import (
    Collection,
    Columns,
    FragmentRows,
    Graph,
    SeriesPoints,
    SeriesQuery,
    Store,
    TermStatistics,
    TextMatches,
    TextSearch,
    VectorQuery,
)
from themis_server.security.restrictions import Restrictions
from themis_server.storage.pages import Pair

_NO_MATCHES: Final = TextMatches()
SELECTIVITY_MAX: Final = 0.25
"""Above this fraction of a collection, testing every document is faster than the index of a policy."""

_Pages = Iterator[Sequence[Pair]]


def restrict(run: Run, restrictions: Restrictions) -> None:
    """Make a run see only what a caller may, before it is planned."""
    run.restrictions = restrictions
    if filtered_namespaces(restrictions.collections):
        run.wrap_store = partial(RestrictedStore, restrictions)
        run.read_from(run.unrestricted)


def is_filtered(run: Run, collection: Collection) -> bool:
    """Whether rows or fields of a collection may be hidden from a run."""
    return isinstance(run.store, RestrictedStore) and run.store.filter_of(collection) is not None


def usable_by(hidden_fields: frozenset[str], index: Index) -> bool:
    """Whether the entries of an index are those that it would have without some attributes."""
    return not hidden_fields or hidden_fields.isdisjoint(replace(index, stored=()).attributes)


def admitted_ranges(rows: CompiledRestriction, collection: Collection) -> IndexRanges:
    """Return index ranges with all visible rows, and maybe others; none if the collection must be scanned."""
    ranges: dict[int, list[Span]] = {}
    for index, span, _ in policy_ranges(rows, collection.indexes) or ():
        ranges.setdefault(index, []).append(span)
    return list(ranges.items())


class RestrictedStore:
    """A `query.store.Store`. It forwards no method that it does not define, so no read escapes it."""

    __slots__ = ("_base", "_restrictions", "fragment_count", "has_all_data", "hidden_count", "namespace")

    def __init__(self, restrictions: Restrictions, base: Store) -> None:
        self._restrictions = restrictions
        self._base = base
        self.namespace, self.has_all_data = base.namespace, base.has_all_data
        # Nodes learn of a changed role at different times, and could then plan different fragments.
        is_split = self.namespace not in filtered_namespaces(restrictions.collections)
        self.fragment_count = base.fragment_count if is_split else 1
        self.hidden_count = 0
        """How many documents ordered scans have dropped. It tells when another index is cheaper."""

    def filter_of(self, collection: Collection) -> CompiledRestriction | None:
        """Return what decides the visible part of a collection; None if all of it is visible."""
        return row_filter(self._restrictions, collection.namespace, collection.name)

    # The catalog. The node resolves only the names that the caller may know.

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection, without the indexes that cannot be used."""
        found = self._base.collection(name, namespace)
        if found is None or (rows := self.filter_of(found)) is None or not rows.policies.hidden_fields:
            return found
        return _with_usable_indexes(found, rows.policies.hidden_fields)

    def collections(self) -> Sequence[Collection]:
        """All collections of the namespace, by name."""
        return self._base.collections()

    def graph(self, name: str) -> Graph | None:
        """Find a graph by its name."""
        return self._base.graph(name)

    def gather(self, source: int | None = None, *, may_end_early: bool = False) -> Iterator[FragmentRows]:
        """Run fragments, each of which is a query of the same caller."""
        assert self.fragment_count > 1, "a statement under a row policy is never split"
        return self._base.gather(source, may_end_early=may_end_early)

    # Whole documents

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by uuid; a hidden one is missing."""
        return self._fetched(collection, uuids, self._base.fetch(collection, uuids))

    def fetch_as_scanned(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Like `fetch`, as part of a scan or a traversal."""
        return self._fetched(collection, uuids, self._base.fetch_as_scanned(collection, uuids))

    def _fetched(
        self, collection: Collection, uuids: Sequence[bytes], found: Sequence[bytes | None]
    ) -> Sequence[bytes | None]:
        rows = self.filter_of(collection)
        return found if rows is None else list(map(rows.visible, uuids, found))

    def scan(self, collection: Collection) -> _Pages:
        """Scan a collection in pages."""
        if (rows := self.filter_of(collection)) is None:
            return self._base.scan(collection)
        return _visible_pages(rows, self._admitted(rows, collection) or self._base.scan(collection))

    def _admitted(self, rows: CompiledRestriction, collection: Collection) -> _Pages | None:
        """Read the ranges of the policies in scan order. Even an index on a hidden field misses no visible row."""
        if not self.has_all_data or collection.id <= 0:
            return None
        if rows.policies.hidden_fields:
            whole = self._base.collection(collection.name, collection.namespace)
            collection = whole if whole is not None and whole.id == collection.id else collection
        ranges = admitted_ranges(rows, collection)
        return self._base.index_scan(collection, ranges, SELECTIVITY_MAX) if ranges else None

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Scan the stored values only."""
        if self.filter_of(collection) is None:
            return self._base.scan_values(collection)
        return ([stored for _, stored in page] for page in self.scan(collection))

    def count(self, collection: Collection) -> int:
        """Count the visible entities. For estimates there is `Run.estimated_count`."""
        if (rows := self.filter_of(collection)) is None or rows.policies.shows_all_rows:
            return self._base.count(collection)
        return sum(map(len, self.scan(collection)))

    def index_scan(
        self, collection: Collection, ranges: IndexRanges, part_max: float, *, covered: bool = False
    ) -> _Pages | None:
        """Read the entities with entries in some spans. A covering value may lack what a policy tests."""
        if (rows := self.filter_of(collection)) is None:
            return self._base.index_scan(collection, ranges, part_max, covered=covered)
        pages = self._base.index_scan(collection, ranges, part_max) if may_read(rows, collection, ranges) else None
        return None if pages is None else _visible_pages(rows, pages)

    def index_lookup(self, collection: Collection, index: int, entry: Span) -> _Pages | None:
        """Read the entities with one entry of an index."""
        if (rows := self.filter_of(collection)) is not None and not may_read(rows, collection, [(index, [entry])]):
            return None
        pages = self._base.index_lookup(collection, index, entry)
        return pages if rows is None or pages is None else _visible_pages(rows, pages)

    def ordered_index_scan(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Iterable[Pair] | None] | None:
        """Read the entities of some spans in the order of their entries."""
        if (rows := self.filter_of(collection)) is None:
            return self._base.ordered_index_scan(collection, ranges, order)
        if _skips_entries(order) or not may_read(rows, collection, ranges):
            return None
        batches = self._base.ordered_index_scan(collection, ranges, order)
        return None if batches is None else self._visible_batches(rows, batches)

    def _visible_batches(
        self, rows: CompiledRestriction, batches: Iterator[Iterable[Pair] | None]
    ) -> Iterator[Iterable[Pair] | None]:
        for batch in batches:
            if isinstance(batch, list):
                visible = rows.visible_pairs(batch)
                self.hidden_count += len(batch) - len(visible)
                yield visible
            else:
                yield None if batch is None else self._lazily_visible(rows, batch)

    def _lazily_visible(self, rows: CompiledRestriction, pairs: Iterable[Pair]) -> Iterator[Pair]:
        for uuid, stored in pairs:
            if (shown := rows.visible(uuid, stored)) is None:
                self.hidden_count += 1
            else:
                yield uuid, shown

    def routed_lookup(self, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Read a unique or global index."""
        if (rows := self.filter_of(collection)) is None:
            return self._base.routed_lookup(collection, lookup)
        if lookup.needs == "count" or (lookup.order is not None and _skips_entries(lookup.order)):
            return None
        if not all([usable_by(rows.policies.hidden_fields, one.route.index) for one in lookup.parts]):
            return None
        # The session token names the shards that were read, and so would tell that a hidden document has the value.
        if not rows.policies.shows_all_rows and lookup.route.shards(is_covered=False) != 1:
            return None
        found = self._base.routed_lookup(collection, replace(lookup, needs="documents"))
        return None if found is None else replace(found, pairs=rows.visible_pairs(found.pairs))

    # What is derived from all documents

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> Columns | None:
        """Return a columnar snapshot."""
        if self.filter_of(collection) is not None:
            return None
        return self._base.columns(collection, names, reads_all=reads_all)

    def index_count(self, collection: Collection, index: int, spans: Sequence[Span]) -> int | None:
        """Count index entries."""
        return self._base.index_count(collection, index, spans) if self.filter_of(collection) is None else None

    # Search indexes. They leave out the hidden rows themselves, as their statistics must.

    def _narrowed(self, collection: Collection) -> Collection:
        return replace(collection, restriction=self._restrictions.of(collection.namespace, collection.name))

    def vector_search(self, collection: Collection, query: VectorQuery) -> Iterator[Iterable[Pair]] | None:
        """Read entities in order of vector similarity. That is exact: how vectors are clustered depends on all."""
        if (rows := self.filter_of(collection)) is None:
            return self._base.vector_search(collection, query)
        if not _may_search(rows, collection, query.where.names, query.ranges):
            return None
        batches = self._base.vector_search(self._narrowed(collection), query._replace(recall=1.0))
        return None if batches is None else map(partial(self._lazily_visible, rows), batches)

    def fulltext_search(self, collection: Collection, search: TextSearch) -> TextMatches:
        """Match a full-text query."""
        if (rows := self.filter_of(collection)) is None:
            return self._base.fulltext_search(collection, search)
        if not _may_search(rows, collection, search.names, search.where.ranges):
            return _NO_MATCHES
        batches, scores, counts = self._base.fulltext_search(self._narrowed(collection), search)
        visible = None if batches is None else map(partial(self._lazily_visible, rows), batches)
        return TextMatches(visible, scores, counts)

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return the term statistics of an attribute."""
        searched = collection if self.filter_of(collection) is None else self._narrowed(collection)
        return self._base.term_statistics(searched, attribute, analyzer)

    # Time series have no documents that a policy could test.

    def points(self, collection: Collection, query: SeriesQuery) -> Iterator[Sequence[SeriesPoints]]:
        """Read points of time series."""
        if self.filter_of(collection) is not None:
            refuse_points(collection)
        return self._base.points(collection, query)

    def points_batch(self, collection: Collection, queries: Sequence[SeriesQuery]) -> Sequence[Sequence[SeriesPoints]]:
        """Read points of time series."""
        if self.filter_of(collection) is not None:
            refuse_points(collection)
        return self._base.points_batch(collection, queries)


def _visible_pages(rows: CompiledRestriction, pages: _Pages) -> _Pages:
    return filter(None, map(rows.visible_pairs, pages))


def _skips_entries(order: ScanOrder) -> bool:
    """Whether an entry stands for others or is left out, although either may be hidden."""
    return order.ties.skips or order.offset > 0


def may_read(rows: CompiledRestriction, collection: Collection, ranges: IndexRanges) -> bool:
    """Whether no index of some ranges involves a hidden field."""
    if not (hidden := rows.policies.hidden_fields):
        return True
    usable = _usable_numbers(collection.indexes, hidden)
    return all([number in usable for number, _ in ranges])


def _may_search(
    rows: CompiledRestriction, collection: Collection, paths: Iterable[str], ranges: IndexRanges | None
) -> bool:
    """Whether a search may test, sort and count the stored values at some paths."""
    if not (hidden := rows.policies.hidden_fields):
        return True
    return all(map(hidden.isdisjoint, map(attributes_of, paths))) and may_read(rows, collection, ranges or ())


@lru_cache(1024)
def _usable_numbers(indexes: tuple[Index, ...], hidden_fields: frozenset[str]) -> frozenset[int]:
    return frozenset([index.number for index in indexes if usable_by(hidden_fields, index)])


@lru_cache(1024)
def _with_usable_indexes(collection: Collection, hidden_fields: frozenset[str]) -> Collection:
    return replace(
        collection,
        indexes=tuple([index for index in collection.indexes if usable_by(hidden_fields, index)]),
        routes=tuple([route for route in collection.routes if usable_by(hidden_fields, route.index)]),
    )


def refuse_points(collection: Collection) -> NoReturn:
    """Raise the error for a caller from whom a part of a time series is hidden."""
    detail = (
        f"the points of {collection.name!r} cannot be read under a role with `where` or `hide`; "
        "ask an admin for a role that reads the whole collection"
    )
    raise RefusedWriteError(Refusal("forbidden", detail, {}))
