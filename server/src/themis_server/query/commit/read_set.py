"""The read set: what a statement has read of the committed data, for its commit to validate.

Documents are read whole, since columns, covering indexes and counts of entries have no versions. If that gets too much
for a collection, the statement starts again with the collection *escalated*: the commit then checks that it has had no
write at all, and any access path may serve it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import filterfalse, groupby
from typing import Final

from themis_server.indexes.secondary.entries import IndexRanges, ScanOrder, Ties
from themis_server.indexes.secondary.range_reads import IndexSpan, Measure, RangeRead, disjoint
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.query.commit.constraints import Child, Requirements
from themis_server.query.commit.ordered_reads import ExtractorOf, OrderedProgress
from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.commit.read_log import ReadLog
from themis_server.query.commit.reads import (
    READS_MAX,
    CollectionReads,
    Listing,
    PointsRead,
    StatementReads,
    points_digest,
)
from themis_server.query.commit.retries import Conflict, RestartError
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.errors import UnsupportedError
from themis_server.query.store import (
    Collection,
    Graph,
    SeriesPoints,
    SeriesQuery,
)
from themis_server.storage.pages import Pair

SCANNED_MAX: Final = 1000
"""A longer scan escalates, which conflicts with the same writes and costs less."""
_LARGE: Final = 1 << 40
_SELECTIVE: Final = 0.1
"""A lookup with a lower limit has another index to fall back on, rather than a scan."""

_Pages = Iterator[Sequence[Pair]]
Fetch = Callable[[Collection, Sequence[bytes]], Sequence[bytes | None]]


class ReadSet:
    """The reads of one statement. Recording one may raise `RestartError`."""

    def __init__(
        self, store: WritingStore, transaction: OpenTransaction | None = None, keys_max: int | None = None
    ) -> None:
        """Without a `transaction`, the statement commits by itself.

        With `keys_max` it is not serializable: it validates only its reads by key, and so many of them one by one.
        """
        self.store = store
        self.transaction = transaction
        self.is_serializable = keys_max is None
        self.is_planning = True
        """While set, counts only guide the optimizer."""
        self.keeps_reads = False
        """While set, an evaluation depends on the earlier ones, which have found the rows for it to skip."""
        self.logs: dict[int, ReadLog] = {}
        self.read_count = self._earlier_reads = 0 if transaction is None else transaction.read_count
        """How much of its limit the transaction has used."""
        self._reads_max = READS_MAX if keys_max is None else keys_max
        self._listings: set[Listing] = set()
        self._points: list[PointsRead] = []
        self._escalated: dict[int, Collection] = {}
        self.needs_restart = False
        """Whether a collection was escalated during this evaluation, which therefore must not commit."""
        self._absent: set[tuple[str, str]] = set()
        self._graphs: dict[str, Graph] = {}

    def forget_documents(self) -> None:
        """Serve no further read from the earlier ones."""
        for log in self.logs.values():
            log.documents.clear()

    def begin_evaluation(self) -> None:
        """Forget the reads of the last evaluation, apart from those of the catalog, on which the plan relies."""
        self.is_planning = self.needs_restart = False
        if self.keeps_reads:
            self.forget_documents()
        else:
            self.logs, self._listings, self._points, self.read_count = {}, set(), [], self._earlier_reads
        if self._absent and any([self.store.collection(name, namespace) for namespace, name in self._absent]):
            self._absent.clear()
            if self.is_serializable:
                raise RestartError
        if self._graphs and any([self.store.graph(name) != graph for name, graph in self._graphs.items()]):
            self._graphs.clear()
            raise RestartError
        for collection in self._escalated.values():
            if collection.id > 0:
                digest = self.store.commits.last_write(collection)
                self.log_of(collection).ranges[RangeRead(Measure.LAST_WRITE, digest)] = None
            elif self.store.collection(collection.name) is None:  # the statement creates it
                self._absent.add((collection.namespace, collection.name))

    def reads(self) -> StatementReads:
        """Return the reads of the evaluation, once it has ended."""
        absent = [CollectionReads(namespace, name, 0) for namespace, name in sorted(self._absent)]
        graphs = [(self.store.namespace, graph.name, graph.edges, graph.vertices) for graph in self._graphs.values()]
        cascades = [] if self.transaction is None else self.transaction.cascade_reads
        series = [CollectionReads(one.namespace, one.name, one.id, extents=[()]) for one in self._points]
        collections = [log.reads() for log in self.logs.values()] + absent + cascades + series
        return StatementReads(collections, graphs, sorted(self._listings), self._points)

    @property
    def has_ranges(self) -> bool:
        """Whether it has more than the versions of single documents."""
        return any([log.ranges for log in self.logs.values()])

    def log_of(self, collection: Collection) -> ReadLog:
        """Return the reads of a collection."""
        if (log := self.logs.get(collection.id)) is None:
            log = self.logs[collection.id] = ReadLog(collection)
        return log

    def records(self, collection: Collection) -> bool:
        """Whether a collection's documents are validated one by one."""
        return collection.id not in self._escalated

    def _charge(self, log: ReadLog, cost: int) -> None:
        log.cost += cost
        self.read_count += cost
        if self.read_count > self._reads_max and (costliest := max(self.logs.values(), key=lambda one: one.cost)).cost:
            self.escalate(costliest.collection)

    def escalate(self, collection: Collection) -> None:
        """Validate a collection as a whole, from the next evaluation on.

        A statement that is not serializable goes on, since it may write nothing or in batches, and validate no reads.
        """
        self._escalated[collection.id], self.needs_restart = collection, True
        if self.is_serializable:
            raise RestartError
        log = self.logs[collection.id]
        self.read_count, log.cost, log.versions = self.read_count - log.cost, 0, {}

    def validate_whole(self, collections: Iterable[Collection]) -> None:
        """Escalate collections before an evaluation."""
        self._escalated |= {collection.id: collection for collection in collections}

    def part_max(self, collection: Collection, part_max: float) -> float:
        """A scan would conflict with every writer, so an index is worth using however much of it matches."""
        return part_max if part_max < _SELECTIVE or collection.id in self._escalated else 1.0

    # The catalog

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection by its name. That there is none is a read."""
        if (found := self.store.collection(name, namespace)) is None:
            self._absent.add((namespace or self.store.namespace, name))
        return found

    def collections(self) -> Sequence[Collection]:
        """All collections of the namespace."""
        found = self.store.collections()
        if not self.is_planning:
            self._require_atomic("COLLECTIONS()")
            self._listings.add((self.store.namespace, tuple([(one.name, one.id) for one in found])))
        return found

    def graph(self, name: str) -> Graph | None:
        """Find a graph by its name."""
        if (found := self.store.graph(name)) is not None:
            self._graphs[name] = found
        return found

    # Documents

    def fetch(self, collection: Collection, uuids: Sequence[bytes], fetch: Fetch) -> Sequence[bytes | None]:
        """Read entities by their uuids, each only once as long as there is room."""
        if collection.id in self._escalated:
            return fetch(collection, uuids)
        log = self.logs.get(collection.id) or self.log_of(collection)
        known = log.documents
        if missing := list(filterfalse(known.__contains__, uuids)):
            pairs = list(zip(missing, found := fetch(collection, missing), strict=True))
            self._charge(log, log.add_documents(pairs))
            return found if missing == uuids else list(map(dict(pairs).get, uuids, map(known.get, uuids)))
        return list(map(known.__getitem__, uuids))

    def add_documents(self, collection: Collection, pairs: Sequence[tuple[bytes, bytes | None]]) -> None:
        """Record reads by key."""
        if self.records(collection):
            self._charge(log := self.log_of(collection), log.add_documents(pairs))

    def add_claim(self, collection: Collection, lookup: RoutedLookup, found: RoutedMatches) -> None:
        """Record the lookup of one unique value."""
        log = self.log_of(collection)
        log.claims[lookup.route.index.number, lookup.keys[0], bool(found.pairs)] = None
        self._charge(log, 1 + log.add_documents(found.pairs))

    def add_count(self, collection: Collection, count: int) -> None:
        """Record the size of a collection."""
        self.log_of(collection).ranges[RangeRead(Measure.COUNT, count)] = None

    def estimated_count(self, collection: Collection) -> int:
        """Return a size with which operators keep to keys and indexes, until the collection is escalated."""
        return _LARGE if self.records(collection) else self.store.count(collection)

    def recorded_pages(self, collection: Collection, ranges: IndexRanges | None, pages: _Pages) -> _Pages:
        """Record the documents in some spans, or without any in the collection, as they are consumed."""
        spans = _spans(ranges or ())
        if ranges is not None and not spans:
            return
        log = self.log_of(collection)
        read = log.begin(spans)
        self._charge(log, read.cost)
        for page in pages:
            self._charge(log, log.advance(read, list(page)))
            if not spans and read.cost > SCANNED_MAX:
                self.escalate(collection)
            yield page
        self._charge(log, -log.end(read))

    def recorded_batches(
        self,
        collection: Collection,
        ranges: IndexRanges,
        order: ScanOrder,
        batches: Iterator[Iterable[Pair] | None],
        extractor_of: ExtractorOf,
    ) -> Iterator[Iterable[Pair] | None]:
        """Likewise for an ordered scan that does not skip."""
        if not (spans := _spans(ranges)):
            return
        log = self.log_of(collection)
        read = log.begin(spans, OrderedProgress(collection, ranges, order, extractor_of))
        self._charge(log, read.cost)
        is_one_batch, page = not order.wanted or (not order.descending and order.ties is Ties.WHOLE), list[Pair]()
        for batch in batches:
            if batch is None:
                yield None
                return
            self._charge(log, log.advance(read, pairs := list(batch)))
            if is_one_batch:  # its reader need not ask for another to know that it has all
                page += pairs
            else:
                yield pairs
        self._charge(log, -log.end(read))
        if is_one_batch:
            yield page

    # Constraints. The commit enforces them for the rows that are written, but knows nothing of the skipped ones.

    def requirements(
        self, collection: Collection, changes: Sequence[tuple[bytes | None, bytes | None]]
    ) -> Sequence[Requirements]:
        """Return what constraints require of changes. The holders of their values and missing parents are reads."""
        recorded = set[bytes]()
        while True:  # a version proves a violation only if it was read first
            found = self.store.inspector.requirements(collection, changes)
            # Those that are not named are beyond the caller's roles.
            causes = {claim.holder for needs in found for claim in needs.claims if "existing_key" in claim.members}
            missing = [one for needs in found for one in needs.references if not one.exists]
            causes |= {one.parent for one in missing if "parent" in one.members}
            if not (keys := sorted(filter(None, causes - recorded))):
                return found
            recorded |= causes
            for prefix, some in groupby(keys, lambda key: key[:4]):
                self.fetch(self._collection_of(prefix), [key[4:] for key in some], self.store.fetch)

    def children(self, parents: Sequence[bytes], written: Sequence[int]) -> Iterator[Child]:
        """Yield the children of documents. They have no versions, so the collections of visible ones are escalated."""
        for child in self.store.inspector.children(parents, written):
            if child.id and (collection := self._collection_of(child.key)).id not in self._escalated:
                self.escalate(collection)
            yield child

    def _collection_of(self, entity_key: bytes) -> Collection:
        if (number := int.from_bytes(entity_key[:4])) in self.logs:
            return self.logs[number].collection
        names = [one.name for one in self.store.collections() if one.id == number]
        if not names or (found := self.store.collection(names[0])) is None or found.id != number:
            raise Conflict  # it was dropped meanwhile
        return found

    def points(self, collection: Collection, query: SeriesQuery) -> Iterator[Sequence[SeriesPoints]]:
        """Read points of time series, which have no versions. Only the pages that are taken are validated."""
        self._require_atomic("POINTS()")
        read = PointsRead(collection.namespace, collection.name, collection.id, query, 0)
        self._points.append(read)
        for page in self.store.points(collection, query):
            read.digest, read.pages = points_digest(page, read.digest), read.pages + 1
            yield page
        read.pages = 0

    def points_batch(self, collection: Collection, queries: Sequence[SeriesQuery]) -> Sequence[Sequence[SeriesPoints]]:
        """Answer none: the commit repeats each call by itself, and must get the same pages."""
        return ()

    def _require_atomic(self, function: str) -> None:
        if self.transaction is not None:
            raise UnsupportedError(
                f"a transaction cannot validate {function}; call it outside, in a read-only transaction, "
                "or in one statement with atomic: true"
            )


def _spans(ranges: IndexRanges) -> tuple[IndexSpan, ...]:
    return disjoint([(index, start, end) for index, spans in ranges for start, end in spans])
