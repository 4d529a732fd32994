"""The store of a write query. It records the version of every read from a collection that the query writes.

Columns and covering indexes carry no versions, so such collections are read as entire entities. A query reads its own
uncommitted writes (see `write_buffer`, `parts.staging`). When one that streams its writes is re-evaluated, reads return
before-images (see `write_log`) or only the unwritten documents (see `remainder`).
"""

from __future__ import annotations

from collections.abc import Collection as Names
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from random import Random
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import IndexRanges, ScanOrder, Span
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.query.constraint_values import KnownViolations
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.overlay import Overlay
from themis_server.query.execution.read_set import ReadSet
from themis_server.query.execution.remainder import Remainder
from themis_server.query.execution.write_buffer import WriteBuffer
from themis_server.query.execution.write_log import WriteLog
from themis_server.query.parts.sources import SourceRows
from themis_server.query.parts.staging import RowWrites, StagingArea
from themis_server.query.scatter.store import ScatterStore
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import (
    Collection,
    Columns,
    FragmentRows,
    Graph,
    Mutation,
    SeriesPoints,
    SeriesQuery,
    TermStatistics,
    TermWeight,
    TextQuery,
    VectorQuery,
    WriteOutcome,
    WriteStatus,
    WritingStore,
)
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage import values
from themis_server.storage.pages import Pair, paged

_FETCHED_MAX: Final = 250
_SEED_BITS: Final = 160
_UNCOMMITTED: Final = -1
"""The id of a collection that the commit will create."""


class ContentionError(QueryError):
    """The query kept conflicting with concurrent writes until its deadline."""

    def __init__(self) -> None:
        super().__init__(
            Number.CONFLICT,
            "the query conflicted with concurrent writes on every attempt until its time (max_runtime_ms) ran out",
        )


class TrackingStore:
    """A `query.store.Store` for one evaluation of a query that writes."""

    fragment_count = 1

    def __init__(
        self,
        store: WritingStore,
        written: Names[str],
        log: WriteLog,
        remainder: Remainder | None,
        uncommitted: WriteBuffer | StagingArea | None = None,
        *,
        violations: KnownViolations,
        key_seed: int | None = None,
        spill: SpillSpace | None = None,
    ) -> None:
        """Writes are held in `uncommitted`, if given; otherwise they go through the `log`."""
        self.uncommitted = uncommitted
        self.buffer = uncommitted if isinstance(uncommitted, WriteBuffer) else None
        self.staged = uncommitted if isinstance(uncommitted, StagingArea) else None
        self.violations = violations
        self.limits = store.transaction_limits
        self.sources: SourceRows | None = None
        """Set if the plan tracks its source rows."""
        self.written_once: Names[str] = () if remainder is None else (remainder.collection,)
        """The collections in which no document is written twice, so that the read set need not know of writes."""
        self._key_seed = key_seed
        self._key_randoms: dict[str, Random] = {}
        self.writes = 0
        """How many writes this evaluation has made."""
        self.namespace = store.namespace
        self.has_all_data = store.has_all_data
        if isinstance(store, ScatterStore):
            store.written = written
        self.log = log
        self._remainder = remainder
        self._store = store
        self._read_sets = {name: ReadSet(spill) for name in written}
        self._is_tracking = True
        self._rewound: dict[str, Overlay] = {}
        """The before-images of the writes that the log has yet to replay."""

    # For writers

    @contextmanager
    def untracked(self) -> Iterator[None]:
        """Suspend read tracking. The caller validates these reads itself when it writes."""
        was_tracking, self._is_tracking = self._is_tracking, False
        try:
            yield
        finally:
            self._is_tracking = was_tracking

    def remainder_of(self, collection: Collection) -> Remainder | None:
        """Return the unfinished writes to a collection, if they are independent."""
        remainder = self._remainder
        return remainder if remainder is not None and remainder.collection == collection.name else None

    def outdated(self, collection: Collection, uuids: Sequence[bytes], versions: Sequence[int]) -> set[bytes]:
        """Given current versions, return the documents that the query read at a different version."""
        return self._read_sets[collection.name].outdated(uuids, versions)

    def write(
        self, collection: Collection, changes: Sequence[Mutation], before: Sequence[bytes | None], *, atomic: bool
    ) -> Sequence[WriteOutcome]:
        """Apply mutations of distinct documents, given with their before-images."""
        if self.buffer is None:
            outcomes = self.log.write(collection, changes, before, atomic=atomic)
        else:
            outcomes = self.buffer.write(collection, changes)
        return self._record_writes(collection, changes, before, outcomes)

    def stage(
        self, collection: Collection, rows: Sequence[RowWrites], before: Sequence[bytes | None]
    ) -> Sequence[WriteOutcome]:
        """Like `write`, with the mutation of each row for the staging area."""
        assert self.staged is not None
        outcomes = self.staged.write(collection, rows, before)
        return self._record_writes(collection, [writes[-1][-1] for writes in rows], before, outcomes)

    def _record_writes(
        self,
        collection: Collection,
        changes: Sequence[Mutation],
        before: Sequence[bytes | None],
        outcomes: Sequence[WriteOutcome],
    ) -> Sequence[WriteOutcome]:
        read_set, is_last = self._read_sets[collection.name], collection.name in self.written_once
        for change, stored, outcome in zip(changes, before, outcomes, strict=True):
            self.writes += outcome.status is WriteStatus.WRITTEN
            if outcome.status is WriteStatus.WRITTEN and not is_last:
                read_set.record_write(
                    change.uuid, 0 if change.document is None else outcome.version, is_new=stored is None
                )
        self._rewound.clear()
        return outcomes

    def key_random(self, name: str) -> Random | None:
        """Return the generator of a collection's new keys, if evaluations must repeat them."""
        if self._key_seed is not None and name not in self._key_randoms:
            self._key_randoms[name] = Random(int.from_bytes(name.encode()) << _SEED_BITS | self._key_seed)
        return self._key_randoms.get(name)

    def back_off(self) -> None:
        """Wait before retrying after a conflict; raises `ContentionError` if no time is left."""
        if not self._store.back_off():
            raise ContentionError

    # Tracked reads

    def _is_written(self, collection: Collection) -> bool:
        return collection.name in self._read_sets and collection.namespace == self.namespace

    def shows_stored(self, collection: Collection) -> bool:
        """Whether every stored document of a collection reaches the plan as it is, which a pushed LIMIT assumes."""
        return self.sources is None and self._remainder is None and not self._is_altered(collection)

    def _is_altered(self, collection: Collection) -> bool:
        """Whether this evaluation's view of a collection differs from the store and its indexes."""
        remainder = self.remainder_of(collection)
        return self._is_written(collection) and (
            self._overlay(collection.name) is not None or (remainder is not None and remainder.only is not None)
        )

    def _is_rewound(self, collection: Collection) -> bool:
        """Whether an overlay has before-images, which must come first so that a LIMIT selects them again."""
        return self.uncommitted is None or (self.staged is not None and collection.name in self.staged.rewound)

    def _overlay(self, name: str) -> Overlay | None:
        """Return the documents that this evaluation sees in place of the stored ones, if any."""
        if self.uncommitted is not None:
            return self.uncommitted.overlays.get(name)
        ahead = self.log.unreplayed(name)
        if ahead and name not in self._rewound:
            self._rewound[name] = Overlay(self.namespace, {uuid: writes[0].before for uuid, writes in ahead.items()})
        return self._rewound.get(name)

    def _track(self, collection: Collection, pages: Iterable[Iterable[Pair]]) -> Iterator[Sequence[Pair]]:
        read_set, remainder = self._read_sets[collection.name], self.remainder_of(collection)
        created, known = read_set.created, len(read_set.created)
        read_set.begin_scan()
        for batch in pages:
            for page in paged(batch):
                if len(created) > known:  # a scan must not see the query's own later inserts
                    page = [pair for pair in page if created.get(pair[0]) < known]
                if remainder is not None and remainder.done:
                    page = [pair for pair in page if pair[0] not in remainder.done]
                if self._is_tracking:
                    read_set.record_reads([uuid for uuid, _ in page], [values.version_of(stored) for _, stored in page])
                if page:
                    yield page

    def _pages(self, collection: Collection) -> Iterator[Iterable[Pair]]:
        remainder, overlay = self.remainder_of(collection), self._overlay(collection.name)
        images = {} if overlay is None else dict(overlay.images)
        if remainder is not None and remainder.only is not None:
            uuids = list(remainder.only)
            for start in range(0, len(uuids), _FETCHED_MAX):
                chunk = uuids[start : start + _FETCHED_MAX]
                yield _present(zip(chunk, self._store.fetch(collection, chunk), strict=True))
            return
        # A LIMIT must select the written documents again, and removed ones have no scan position: yield both first.
        has_limit, ahead = remainder is not None and remainder.has_limit, self.log.unreplayed(collection.name)
        first = {
            uuid: images[uuid] for uuid, writes in ahead.items() if has_limit or writes[-1].change.document is None
        }
        if self.staged is not None and collection.name in self.staged.rewound:
            first = dict(images)
        images.update(dict.fromkeys(first))
        yield _present(first.items())
        for page in () if collection.id == _UNCOMMITTED else self._store.scan(collection):
            yield _present([(uuid, images.pop(uuid, stored)) for uuid, stored in page]) if images else page
        yield _present(images.items())

    def scan(self, collection: Collection) -> Iterator[Sequence[Pair]]:
        """Scan a collection in pages."""
        if not self._is_written(collection):
            yield from self._store.scan(collection)
            return
        yield from self._track(collection, self._pages(collection))
        if self._is_tracking:
            self._read_sets[collection.name].mark_complete()

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Scan the stored values only."""
        if not self._is_written(collection):
            return self._store.scan_values(collection)
        return ([stored for _, stored in page] for page in self.scan(collection))

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> Columns | None:
        """Return a columnar snapshot, unless the query writes the collection."""
        return None if self._is_written(collection) else self._store.columns(collection, names, reads_all=reads_all)

    def index_scan(
        self, collection: Collection, index: int, spans: Sequence[Span], part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[Pair]] | None:
        """Read the entities with entries in some spans of an index."""
        if not self._is_written(collection):
            return self._store.index_scan(collection, index, spans, part_max, covered=covered)
        if not self._can_overlay(collection, ranges := [(index, spans)]):
            return None
        pages = self._store.index_scan(collection, index, spans, part_max)
        return None if pages is None else self._overlaid(collection, ranges, pages)

    def _can_overlay(self, collection: Collection, ranges: IndexRanges) -> bool:
        if not self._is_altered(collection):
            return True
        geo = [index.number for index in collection.indexes if index.is_geo]
        return self._overlay(collection.name) is not None and not any(number in geo for number, _ in ranges)

    def _overlaid(
        self, collection: Collection, ranges: IndexRanges, pages: Iterable[Sequence[Pair]]
    ) -> Iterator[Sequence[Pair]]:
        """Track the matches of some spans, with the overlay in place of the written documents."""
        if (overlay := self._overlay(collection.name)) is None:
            return self._track(collection, pages)
        indexes, images = {index.number: index for index in collection.indexes}, overlay.images
        own = {uuid: one for number, spans in ranges for uuid, one in overlay.index_scan(indexes[number], spans)}
        if self._is_rewound(collection):
            return self._track(
                collection, [own.items(), [one for page in pages for one in page if one[0] not in images]]
            )
        found = _present(
            [(uuid, own.pop(uuid, None) if uuid in images else one) for page in pages for uuid, one in page]
        )
        return self._track(collection, [found, overlay.in_scan_order(own)])

    def index_lookup(self, collection: Collection, index: int, entry: Span) -> Iterator[Sequence[Pair]] | None:
        """Read the entities with one entry of an index."""
        pages = None if self._is_altered(collection) else self._store.index_lookup(collection, index, entry)
        return self._track(collection, pages) if pages is not None and self._is_written(collection) else pages

    def index_union(
        self, collection: Collection, ranges: IndexRanges, part_max: float
    ) -> Iterator[Sequence[Pair]] | None:
        """Read the entities with entries in the spans of several indexes."""
        pages = self._store.index_union(collection, ranges, part_max) if self._can_overlay(collection, ranges) else None
        return (
            self._overlaid(collection, ranges, pages) if pages is not None and self._is_written(collection) else pages
        )

    def index_count(self, collection: Collection, index: int, spans: Sequence[Span]) -> int | None:
        """Count index entries, unless the query writes the collection: entries have no versions."""
        return None if self._is_written(collection) else self._store.index_count(collection, index, spans)

    def ordered_index_scan(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Iterable[Pair] | None] | None:
        """Read the entities of some spans in sort order."""
        overlay = self._overlay(collection.name) if self._is_written(collection) else None
        remainder = self.remainder_of(collection)
        if (order.ties.skips and self._is_written(collection)) or (
            remainder is not None and remainder.only is not None
        ):
            return None
        if overlay is not None and self._is_rewound(collection):
            return None
        if (batches := self._store.ordered_index_scan(collection, ranges, order)) is None:
            return None
        if overlay is not None:
            batches = overlay.merge_ordered(collection.indexes, ranges, order, batches)
        return (None if batch is None else self._track_batch(collection, batch) for batch in batches)

    def routed_lookup(self, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Read a unique or global index in the shards that the values select."""
        if not self._is_written(collection):
            return self._store.routed_lookup(collection, lookup)
        overlay = self._overlay(collection.name)
        if lookup.needs == "count" or (self._is_altered(collection) and (overlay is None or lookup.order is not None)):
            return None
        if (found := self._store.routed_lookup(collection, replace(lookup, needs="documents"))) is None:
            return None
        pages = self._overlaid(collection, [(lookup.route.index.number, lookup.spans)], [found.pairs])
        return RoutedMatches([pair for page in pages for pair in page], found.has_more)

    def vector_search(self, collection: Collection, query: VectorQuery) -> Iterator[Iterable[Pair]] | None:
        """Read entities in order of vector similarity."""
        batches = None if self._is_altered(collection) else self._store.vector_search(collection, query)
        return None if batches is None else (self._track_batch(collection, batch) for batch in batches)

    def fulltext_search(
        self, collection: Collection, query: TextQuery, formula: RelevanceFormula | None, weights: Sequence[TermWeight]
    ) -> Iterator[Iterable[Pair]] | None:
        """Read the entities that match a full-text query."""
        batches = (
            None if self._is_altered(collection) else self._store.fulltext_search(collection, query, formula, weights)
        )
        return None if batches is None else (self._track_batch(collection, batch) for batch in batches)

    def _track_batch(self, collection: Collection, batch: Iterable[Pair]) -> Iterable[Pair]:
        if not self._is_written(collection):
            return batch
        return (pair for page in self._track(collection, [batch]) for pair in page)

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by their uuids. The commit of a buffer validates these reads."""
        is_written = self._is_written(collection)
        found = self._fetch_written(collection, uuids) if is_written else self._store.fetch(collection, uuids)
        if self.buffer is not None:
            self.buffer.record_reads(collection, uuids, found)
        return found

    def _fetch_written(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        overlay = self._overlay(collection.name)
        images = {} if overlay is None else overlay.images
        others = [] if collection.id == _UNCOMMITTED else [uuid for uuid in uuids if uuid not in images]
        # Staged writes are validated much later anyway, so the snapshot of the scans is as good as the latest data.
        fetch = self._store.fetch if self.staged is None else self._store.fetch_as_scanned
        committed = dict(zip(others, fetch(collection, others), strict=True)) if others else {}
        found = [committed[uuid] if uuid in committed else images.get(uuid) for uuid in uuids]
        if (remainder := self.remainder_of(collection)) is not None:
            found = [stored if remainder.is_visible(uuid) else None for uuid, stored in zip(uuids, found, strict=True)]
        if self._is_tracking:
            versions = [values.version_of(stored) if stored else 0 for stored in found]
            self._read_sets[collection.name].record_reads(uuids, versions, by_key=True)
        return found

    def fetch_as_scanned(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Like `fetch`, but may read from the snapshot that scans use."""
        if self._is_written(collection):
            return self._fetch_written(collection, uuids)
        return self._store.fetch_as_scanned(collection, uuids)

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection by name. A miss counts as a complete read of an empty collection."""
        found = self._store.collection(name, namespace)
        if found is not None or name not in self._read_sets or namespace not in (None, self.namespace):
            return found
        if self.uncommitted is not None and (created := self.uncommitted.created(name)) is not None:
            return replace(created, id=_UNCOMMITTED)
        if self._is_tracking:
            self._read_sets[name].mark_complete()
        return None

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        if self.uncommitted is not None and self._is_written(collection):
            committed = 0 if collection.id == _UNCOMMITTED else self._store.count(collection)
            return max(committed + self.uncommitted.growth[collection.name], 0)
        ahead = self.log.unreplayed(collection.name).values() if self._is_written(collection) else ()
        added = sum([(writes[-1].change.document is not None) - (writes[0].before is not None) for writes in ahead])
        return max(self._store.count(collection) - added, 0)

    # Delegated to the store

    def gather(self, source: int | None = None, *, may_end_early: bool = False) -> Iterator[FragmentRows]:
        """Unsupported: reads on other nodes could not be tracked."""
        raise AssertionError("a write query is never split")

    def collections(self) -> Sequence[Collection]:
        """All collections of the namespace, by name."""
        return self._store.collections()

    def graph(self, name: str) -> Graph | None:
        """Find a graph by its name."""
        return self._store.graph(name)

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return the term statistics of an attribute."""
        if self.uncommitted is not None and self._is_altered(collection):
            return None
        return self._store.term_statistics(collection, attribute, analyzer)

    def points(self, collection: Collection, query: SeriesQuery) -> Sequence[SeriesPoints]:
        """Read points of time series."""
        return self._store.points(collection, query)


def _present(pairs: Iterable[tuple[bytes, bytes | None]]) -> list[Pair]:
    return [(uuid, stored) for uuid, stored in pairs if stored is not None]
