"""The store of one evaluation of a statement that writes, or whose reads are validated.

Each read takes up to three steps: the committed data enters the read set, overlays replace the uncommitted documents,
and the write set notes the versions that the plan gets. An access path that cannot take a necessary step is declined,
and the operator falls back on one that can.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import lru_cache, partial
from itertools import chain
from typing import Final, NoReturn

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import IndexRanges, ScanOrder, Span
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.query.commit.read_set import Fetch, ReadSet
from themis_server.query.commit.retries import back_off
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.query.policies.compiled import CompiledRestriction, row_filter
from themis_server.query.policies.store import may_read
from themis_server.query.run import Run
from themis_server.query.store import (
    Collection,
    Columns,
    Graph,
    SearchFilter,
    SeriesPoints,
    SeriesQuery,
    TermStatistics,
    TextMatches,
    TextSearch,
    VectorQuery,
)
from themis_server.query.transactions.earlier_writes import EarlierWrites
from themis_server.query.transactions.overlay import Overlay
from themis_server.query.writes.remainder import Remainder
from themis_server.query.writes.search_warnings import UNCOMMITTED, warn_of_scan
from themis_server.query.writes.seen_versions import SeenVersions
from themis_server.query.writes.write_set import WriteSet
from themis_server.security.restrictions import Restrictions
from themis_server.storage import values
from themis_server.storage.pages import Pair, paged

_FETCHED_MAX: Final = 250
_SMALL_COLLECTION: Final = 64
"""Scanning so many documents is cheaper than starting again in a worker to search them."""

_Pages = Iterator[Sequence[Pair]]
_Batches = Iterator[Iterable[Pair]]


def begin_evaluation(run: Run, store: WritingStore, reads: ReadSet | None, writes: WriteSet | None) -> TrackingStore:
    """Give a run the store for its next evaluation; raises `RestartError`."""
    if reads is not None:
        reads.begin_evaluation()
    if run.scatter is not None and writes is not None:
        run.scatter.written = writes.names
    if writes is not None:
        run.placeholder_prefix = writes.checked_prefix
    run.clear_shared()
    run.read_from(tracking := TrackingStore(store, reads, writes))
    tracking.restrictions = run.restrictions
    tracking.on_search_scan = partial(warn_of_scan, run, UNCOMMITTED)
    run.on_key_reads = None if reads is None or writes is None else tracking.record_key_reads
    if run.on_key_reads is not None and run.wrap_store is not None:
        # The plan has only the visible part of these documents, which a write must not take for the whole.
        run.on_key_reads = lambda collection, uuids, _: tracking.reread_by_key(collection, uuids)
    return tracking


_extractor_of: Final = lru_cache(1024)(EntryExtractor)


class TrackingStore:
    """A `query.store.Store`. It forwards no method that it does not define, so no read escapes it."""

    fragment_count = 1
    restrictions: Restrictions | None = None
    """The plan reads through them, so the write set must not note the versions of hidden documents."""
    _scanned: frozenset[int] = frozenset()
    _watched: list[tuple[int, IndexRanges, bool]] | None = None
    """The collection and the ranges of each index read, and whether it was served."""
    on_search_scan: Callable[[Collection, int], None] | None = None
    """Is told once of a collection and its size, if a ranking scans it because of uncommitted writes."""

    def __init__(self, store: WritingStore, reads: ReadSet | None, writes: WriteSet | None) -> None:
        self.namespace, self.has_all_data = store.namespace, store.has_all_data
        self.base = store
        self.writes = writes
        self.earlier: EarlierWrites | None = None
        if reads is not None and reads.transaction is not None and reads.transaction.collections:
            self.earlier = EarlierWrites(reads.transaction, reads)
        self._key_reads = reads
        self._all_reads = reads if reads is not None and reads.is_serializable else None
        self._catalog = self._all_reads or store
        self._written = () if writes is None else writes.names
        self._remainder = None if writes is None else writes.remainder
        self._is_tracking = True

    @contextmanager
    def untracked(self) -> Iterator[None]:
        """Note no versions in the write set. The caller checks these documents itself when it writes."""
        was_tracking, self._is_tracking = self._is_tracking, False
        try:
            yield
        finally:
            self._is_tracking = was_tracking

    @contextmanager
    def watching(self, collection: Collection) -> Iterator[list[tuple[int, Sequence[Span]]]]:
        """At its end, list the ranges that were read in a collection; or else the first that a scan has replaced."""
        found: list[tuple[int, Sequence[Span]]] = []
        outer, self._watched = self._watched, (reads := list[tuple[int, IndexRanges, bool]]())
        try:
            yield found
        finally:
            self._watched = outer
        own = [(ranges, is_served) for number, ranges, is_served in reads if number == collection.id]
        for ranges, _ in [one for one in own if one[1]] or own[:1]:
            found += ranges

    def back_off(self) -> None:
        """Wait before a row is tried again on the latest data; raises `ContentionError` if no time is left."""
        if self._key_reads is not None:
            self._key_reads.forget_documents()
        back_off(self.base)

    def shows_stored(self, collection: Collection) -> bool:
        """Whether every stored document of a collection reaches the plan as it is, which a pushed LIMIT assumes."""
        return not (self._remainder or self._overlays(collection, ()))

    def remainder_of(self, collection: Collection) -> Remainder | None:
        """Return the unfinished writes to a collection, if they are streamed and independent."""
        remainder = self._remainder
        return (
            remainder
            if remainder and remainder.collection == collection.name and self._is_written(collection)
            else None
        )

    def filter_of(self, collection: Collection) -> CompiledRestriction | None:
        """Return what decides the visible part of a collection; None if all of it is visible."""
        if self.restrictions is None:
            return None
        return row_filter(self.restrictions, collection.namespace, collection.name)

    # The three steps

    def _recorder(self, collection: Collection) -> ReadSet | None:
        """Return the read set if it needs all documents that are read in a collection."""
        reads = self._all_reads
        return reads if reads is not None and reads.records(collection) else None

    def _overlays(self, collection: Collection, uuids: Iterable[bytes] | None = None) -> list[Overlay]:
        """Return the overlays for reading some documents or any, the oldest first."""
        overlays = []
        if self.earlier is not None and (overlay := self.earlier.overlay(collection, uuids)) is not None:
            overlays.append(overlay)
        own = None if self.writes is None else self.writes.overlay(collection.name)
        if own is not None and collection.namespace == self.namespace:
            overlays.append(own)
        return overlays

    def _is_written(self, collection: Collection) -> bool:
        return collection.name in self._written and collection.namespace == self.namespace

    def _seen(self, collection: Collection, reads: ReadSet | None) -> SeenVersions | None:
        """Return where to note versions. There is no need if a write will get the same document from `reads`."""
        if self.writes is None or not self._is_written(collection):
            return None
        if (
            reads is not None
            and reads.records(collection)
            and (collection.id < 0 or reads.log_of(collection).is_repeatable)
        ):
            return None
        return self.writes.seen[collection.name]

    def _noted(self, collection: Collection, pages: Iterable[Sequence[Pair]]) -> _Pages:
        remainder, known, rows = self.remainder_of(collection), None, self.filter_of(collection)
        for page in pages:
            if (seen := self._seen(collection, self._all_reads)) is not None:
                if known is None:
                    known = len(seen.created)
                    seen.begin_scan()
                if len(seen.created) > known:  # a scan must not see the query's own later inserts
                    page = [pair for pair in page if seen.created.get(pair[0]) < known]
                if remainder is not None and remainder.done:
                    page = [pair for pair in page if pair[0] not in remainder.done]
                if self._is_tracking:
                    shown = page if rows is None else [one for one in page if rows.hidden_fields(*one) is not None]
                    seen.record_reads([uuid for uuid, _ in shown], [values.version_of(stored) for _, stored in shown])
            if self.writes is not None and self.writes.large_documents is not None and self._is_written(collection):
                self.writes.large_documents.record(page)
            if page:
                yield page

    def _noted_batch(self, collection: Collection, batch: Iterable[Pair]) -> Iterable[Pair]:
        return chain.from_iterable(self._noted(collection, paged(batch))) if self._is_written(collection) else batch

    def _note_complete_scan(self, name: str) -> None:
        if self.writes is not None and self._is_tracking and self._all_reads is None:
            self.writes.seen[name].mark_complete()

    def _only(self, collection: Collection) -> Iterable[bytes] | None:
        """Return the only documents that the evaluation sees, if it is for a remainder. No index finds just these."""
        remainder = self.remainder_of(collection)
        return None if remainder is None else remainder.only

    # The catalog

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection, or one that the commit will create. A miss counts as a scan of an empty collection."""
        found = self._catalog.collection(name, namespace)
        if found is None and self.earlier is not None:
            found = self.earlier.created(namespace or self.namespace, name)
        if (
            found is not None
            or self.writes is None
            or name not in self._written
            or namespace not in (None, self.namespace)
        ):
            return found
        if (target := self.writes.collections.get((self.namespace, name))) is not None and target.latest:
            return replace(target.collection, id=target.number)
        self._note_complete_scan(name)
        return None

    def collections(self) -> Sequence[Collection]:
        """All collections of the namespace, by name."""
        return self._catalog.collections()

    def graph(self, name: str) -> Graph | None:
        """Find a graph by its name."""
        return self._catalog.graph(name)

    def points(self, collection: Collection, query: SeriesQuery) -> Iterator[Sequence[SeriesPoints]]:
        """Read points of time series."""
        return self._catalog.points(collection, query)

    def points_batch(self, collection: Collection, queries: Sequence[SeriesQuery]) -> Sequence[Sequence[SeriesPoints]]:
        """Read points of time series."""
        return self._catalog.points_batch(collection, queries)

    def gather(self, source: int | None = None, *, may_end_early: bool = False) -> NoReturn:
        """Unsupported: reads on other nodes could not be tracked."""
        raise AssertionError("a statement whose reads are tracked is never split")

    # Reading by key

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by their uuids."""
        return self._noted_fetch(collection, uuids, self.base.fetch, self._key_reads)

    def fetch_as_scanned(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Like `fetch`, but as part of a scan or a traversal."""
        return self._noted_fetch(collection, uuids, self.base.fetch_as_scanned, self._all_reads)

    def fetch_to_write(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Like `fetch`, for the writes that replace these versions. They must apply `filter_of`."""
        assert self.writes is not None
        reads = None if self.writes.validates_own_reads else self._key_reads
        return self._fetch(collection, uuids, self.writes.fetch, reads)

    def record_key_reads(self, collection: Collection, uuids: Sequence[bytes], found: Iterable[bytes | None]) -> None:
        """Record lookups by key that were served as part of a scan."""
        if self._key_reads is not None and self._all_reads is None:
            pairs = list(zip(uuids, found, strict=True))
            for overlay in self._overlays(collection, ()):
                pairs = [pair for pair in pairs if pair[0] not in overlay.images]
            self._key_reads.add_documents(collection, pairs)

    def reread_by_key(self, collection: Collection, uuids: Sequence[bytes]) -> None:
        """Like `record_key_reads`, given only the uuids."""
        self.record_key_reads(collection, uuids, self.fetch_as_scanned(collection, uuids))

    def _noted_fetch(
        self, collection: Collection, uuids: Sequence[bytes], fetch: Fetch, reads: ReadSet | None
    ) -> Sequence[bytes | None]:
        if self.writes is None or not self._is_written(collection):
            return self._fetch(collection, uuids, fetch, reads)
        found = self._fetch(collection, uuids, self.writes.fetch, reads)
        if self._is_tracking and (seen := self._seen(collection, reads)) is not None:
            shown = found if (rows := self.filter_of(collection)) is None else map(rows.visible, uuids, found)
            seen.record_reads(uuids, [values.version_of(stored) if stored else 0 for stored in shown], by_key=True)
        return found

    def _fetch(
        self, collection: Collection, uuids: Sequence[bytes], fetch: Fetch, reads: ReadSet | None
    ) -> Sequence[bytes | None]:
        found: dict[bytes, bytes | None] = {}
        for overlay in self._overlays(collection, uuids):
            found |= overlay.fetch(uuids)
        if self._remainder is not None and (remainder := self.remainder_of(collection)) is not None:
            found |= {uuid: None for uuid in uuids if not remainder.is_visible(uuid)}
        others = [uuid for uuid in uuids if uuid not in found] if found else uuids
        if collection.id < 0:
            self.record_key_reads(collection, others, [None] * len(others))
        elif others:
            committed = fetch(collection, others) if reads is None else reads.fetch(collection, others, fetch)
            if not found:
                return committed
            found.update(zip(others, committed, strict=True))
        return list(map(found.get, uuids))

    # Scans

    def scan(self, collection: Collection) -> _Pages:
        """Scan a collection in pages."""
        if (only := self._only(collection)) is not None:
            pages = self._fetched_pages(collection, list(only))
        else:
            pages = iter(()) if collection.id < 0 else self._recorded(collection, None, self.base.scan(collection))
            for overlay in self._overlays(collection):
                pages = overlay.merge_scan(pages)
        yield from self._noted(collection, pages)
        if self._is_written(collection):
            self._note_complete_scan(collection.name)

    def _fetched_pages(self, collection: Collection, uuids: Sequence[bytes]) -> _Pages:
        for start in range(0, len(uuids), _FETCHED_MAX):
            some = uuids[start : start + _FETCHED_MAX]
            pairs = zip(some, self.base.fetch(collection, some), strict=True)
            yield from paged([(uuid, stored) for uuid, stored in pairs if stored is not None])

    def _recorded(self, collection: Collection, ranges: IndexRanges | None, pages: _Pages) -> _Pages:
        reads = self._recorder(collection)
        return pages if reads is None else reads.recorded_pages(collection, ranges, pages)

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Scan the stored values only."""
        if self._is_untouched(collection):
            return self.base.scan_values(collection)
        return ([stored for _, stored in page] for page in self.scan(collection))

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        reads, exists = self._all_reads, collection.id >= 0
        count = self.base.count(collection) if exists else 0
        if reads is not None and not reads.is_planning:
            if exists:
                reads.add_count(collection, count)
            if self.earlier is not None and (overlay := self.earlier.overlay(collection, None)) is not None:
                replaced = reads.fetch(collection, list(overlay.images), self.base.fetch) if exists else ()
                overlay.growth = sum(map(bool, overlay.images.values())) - sum(map(bool, replaced))
        return max(count + sum([overlay.growth for overlay in self._overlays(collection, ())]), 0)

    # Secondary indexes

    def _matches(self, collection: Collection, ranges: IndexRanges, pages: _Pages) -> _Pages:
        for overlay in self._overlays(collection):
            pages = overlay.merge_matches(collection.indexes, ranges, pages)
        return self._noted(collection, pages) if self._is_written(collection) else pages

    def _index_read(
        self, collection: Collection, ranges: IndexRanges, read: Callable[[], _Pages | None]
    ) -> _Pages | None:
        pages = read() if self._only(collection) is None else None
        if self._watched is not None:
            self._watched.append((collection.id, ranges, pages is not None))
        if pages is None:
            return None
        return self._matches(collection, ranges, self._recorded(collection, ranges, pages))

    def _part_max(self, collection: Collection, part_max: float) -> float:
        return part_max if self._all_reads is None else self._all_reads.part_max(collection, part_max)

    def index_scan(
        self, collection: Collection, ranges: IndexRanges, part_max: float, *, covered: bool = False
    ) -> _Pages | None:
        """Read the entities with entries in some spans."""
        # Uncommitted documents lack their hidden fields, and so the entries in an index on those.
        rows = None if self.restrictions is None else self.filter_of(collection)
        if rows is not None and self._overlays(collection, ()) and not may_read(rows, collection, ranges):
            return None
        covered, part_max = covered and self._is_untouched(collection), self._part_max(collection, part_max)
        read = partial(self.base.index_scan, collection, ranges, part_max, covered=covered)
        return self._index_read(collection, ranges, read)

    def index_lookup(self, collection: Collection, index: int, entry: Span) -> _Pages | None:
        """Read the entities with one entry of an index."""
        return self._index_read(
            collection, [(index, [entry])], partial(self.base.index_lookup, collection, index, entry)
        )

    def ordered_index_scan(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Iterable[Pair] | None] | None:
        """Read the entities of some spans in the order of their entries."""
        overlays = self._overlays(collection)
        if self._only(collection) is not None or any([overlay.leading is not None for overlay in overlays]):
            return None
        if order.ties.skips and not self._is_untouched(collection):
            return None
        batches = self.base.ordered_index_scan(collection, ranges, order)
        if self._watched is not None:
            self._watched.append((collection.id, ranges, batches is not None))
        if batches is None:
            return None
        if (reads := self._recorder(collection)) is not None:
            batches = reads.recorded_batches(collection, ranges, order, batches, _extractor_of)
        for overlay in overlays:
            batches = overlay.merge_ordered(collection.indexes, ranges, order, batches)
        return (None if batch is None else self._noted_batch(collection, batch) for batch in batches)

    def routed_lookup(self, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Read a unique or global index. Only a claim can be validated; the local index serves in place of the rest."""
        if self._is_written(collection) or self._overlays(collection, ()):
            if lookup.needs == "count" or self._only(collection) is not None:
                return None
            if lookup.order is not None and self._overlays(collection, ()):
                return None
            lookup = replace(lookup, needs="documents")
        if self._all_reads is not None and not lookup.is_of_one_claim:
            return None
        if (found := self.base.routed_lookup(collection, lookup)) is None or self._is_untouched(collection):
            return found
        if (reads := self._recorder(collection)) is not None:
            reads.add_claim(collection, lookup, found)
        ranges = [(one.route.index.number, one.spans) for one in lookup.parts]
        if self._watched is not None and not lookup.is_of_one_claim:  # that refuses a second match by itself
            self._watched.append((collection.id, ranges, True))
        pages = self._matches(collection, ranges, iter([found.pairs]))
        return replace(found, pairs=list(chain.from_iterable(pages)))

    # Search indexes have only committed documents, and no ranges that could be validated.

    def _is_searchable(self, collection: Collection) -> bool:
        """Escalate a collection whose reads are recorded. That conflicts with the same writes as a scan would."""
        if collection.id < 0:
            return False
        if (reads := self._recorder(collection)) is not None and self.base.count(collection) > _SMALL_COLLECTION:
            reads.escalate(collection)
        return reads is None

    def _can_rank(self, collection: Collection) -> bool:
        if not self._overlays(collection, ()):
            return True
        if collection.restriction is not None:  # the warning would tell the size of the collection
            return False
        if self.on_search_scan is not None and collection.id > 0 and collection.id not in self._scanned:
            self._scanned |= {collection.id}
            self.on_search_scan(collection, self.base.count(collection))
        return False

    def _search(
        self, collection: Collection, read: Callable[[], _Batches | None], where: SearchFilter, *, is_ranked: bool
    ) -> _Batches | None:
        # Lookups of given keys are validated one by one, and so conflict with fewer writes.
        if where.uuids is not None or self._only(collection) is not None:
            return None
        if is_ranked and not self._can_rank(collection):
            return None
        if not self._is_searchable(collection) or (batches := read()) is None:
            return None
        for overlay in self._overlays(collection):  # the plan's filter drops the documents that do not match
            batches = overlay.merge_scan(paged(chain.from_iterable(batches)))
        return (self._noted_batch(collection, batch) for batch in batches)

    def vector_search(self, collection: Collection, query: VectorQuery) -> _Batches | None:
        """Read entities in order of vector similarity."""
        return self._search(
            collection, partial(self.base.vector_search, collection, query), query.where, is_ranked=True
        )

    def fulltext_search(self, collection: Collection, search: TextSearch) -> TextMatches:
        """Match a full-text query. Counts are possible only if no read needs to be tracked."""
        if collection.id > 0 and self._is_untouched(collection) and search.where.uuids is None:
            return self.base.fulltext_search(collection, search)
        if search.order is not None and search.order.keys[0].path and self._overlays(collection, ()):
            unordered = self.fulltext_search(collection, search._replace(order=None)).batches
            return TextMatches(None if unordered is None else iter([chain.from_iterable(unordered)]))
        found = TextMatches()

        def read() -> _Batches | None:
            nonlocal found
            found = self.base.fulltext_search(collection, search._replace(groupings=()))
            return found.batches

        batches = (
            self._search(collection, read, search.where, is_ranked=bool(search.order)) if search.wants_hits else None
        )
        return TextMatches(batches, found.scores)

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return the term statistics of an attribute."""
        if not (self._can_rank(collection) and self._is_searchable(collection)):
            return None
        return self.base.term_statistics(collection, attribute, analyzer)

    # Columns and index entries do not even have versions.

    def _is_untouched(self, collection: Collection) -> bool:
        """Whether reads of a collection take none of the three steps."""
        return not (self._is_written(collection) or self._recorder(collection) or self._overlays(collection, ()))

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> Columns | None:
        """Return a columnar snapshot."""
        return self.base.columns(collection, names, reads_all=reads_all) if self._is_untouched(collection) else None

    def index_count(self, collection: Collection, index: int, spans: Sequence[Span]) -> int | None:
        """Count index entries."""
        return self.base.index_count(collection, index, spans) if self._is_untouched(collection) else None
