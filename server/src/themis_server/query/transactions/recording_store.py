"""The store that records what a statement reads, for its commit to validate.

Documents are read whole, since columns, covering indexes and counts of entries have no versions. If that gets too much
for a collection, the statement starts again with the collection *escalated*: the commit then checks that it has had no
write at all, and any access path may serve it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import groupby
from typing import Final, NoReturn, Protocol

from themis_server.indexes.secondary.entries import IndexRanges, ScanOrder, Span, Ties
from themis_server.indexes.secondary.range_reads import IndexSpan, Measure, RangeRead, disjoint
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.query.constraints import Child, Requirements
from themis_server.query.errors import UnsupportedError
from themis_server.query.execution.writer import Conflict
from themis_server.query.store import (
    Collection,
    Columns,
    CommitResult,
    Graph,
    Operation,
    Receipt,
    SeriesPoints,
    SeriesQuery,
    TermStatistics,
    TermWeight,
    TextQuery,
    TransactionLimits,
    VectorQuery,
    WritingStore,
)
from themis_server.query.transactions.ordered_reads import OrderedProgress
from themis_server.query.transactions.pending import OpenTransaction
from themis_server.query.transactions.read_log import ReadLog
from themis_server.query.transactions.reads import (
    READS_MAX,
    CollectionReads,
    Listing,
    PointsRead,
    StatementReads,
    points_digest,
)
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage.pages import Pair

SCANNED_MAX: Final = 1000
"""A longer scan escalates, which conflicts with the same writes and costs less."""
_LARGE: Final = 1 << 40
_SELECTIVE: Final = 0.1
"""A lookup with a lower limit has another index to fall back on, rather than a scan."""

_Pages = Iterator[Sequence[Pair]]
_Fetch = Callable[[Collection, Sequence[bytes]], Sequence[bytes | None]]


class RestartError(Exception):
    """The statement must be planned and evaluated again."""


class Validator(Protocol):
    """What the node does with recorded reads."""

    def last_write(self, collection: Collection) -> int:
        """Return the digest of a collection's last writes; then read the latest data."""
        ...

    def commit(
        self,
        collections: Sequence[Collection],
        operations: Sequence[Operation],
        receipt: Receipt | None,
        *,
        is_observed: bool,
        reads: StatementReads,
    ) -> CommitResult:
        """Like `WritingStore.commit`, with a conflict if something in `reads` has changed."""
        ...

    def lock_documents(
        self,
        collections: Sequence[Collection],
        keys: Sequence[tuple[int, bytes]],
        evaluation_s: float,
        reads: StatementReads,
        conflicts: int,
    ) -> None:
        """Like `WritingStore.lock_documents`, for `reads` too."""
        ...


class RecordingStore:
    """A `query.store.WritingStore`. Its reads may raise `RestartError`."""

    fragment_count = 1

    def __init__(self, store: WritingStore, validator: Validator, transaction: OpenTransaction | None) -> None:
        """Without a `transaction`, the statement is atomic and commits by itself."""
        self.validator = validator
        self.is_planning = True
        """While set, counts only guide the optimizer."""
        self.keeps_reads = False
        """While set, an evaluation depends on the earlier ones, which have found the rows for it to skip."""
        self._store = store
        self._transaction = transaction
        self._earlier_reads = 0 if transaction is None else transaction.read_count
        self._listings: set[Listing] = set()
        self._points: list[PointsRead] = []
        self._logs: dict[int, ReadLog] = {}
        self._collections: dict[int, Collection] = {}
        self._escalated: set[int] = set()
        self._absent: set[tuple[str, str]] = set()
        self._graphs: dict[str, Graph] = {}
        self.namespace, self.has_all_data = store.namespace, store.has_all_data
        self.apply_schema, self.constraints = store.apply_schema, store.constraints
        self.extend_time_limit, self.swap_record = store.extend_time_limit, store.swap_record
        self.write, self.commit, self.commit_part = store.write, store.commit, store.commit_part
        self.lock, self.unlock, self.lock_documents = store.lock, store.unlock, store.lock_documents

    @property
    def transaction_limits(self) -> TransactionLimits | None:
        """What the statement may write."""
        return self._store.transaction_limits

    def back_off(self) -> bool:
        """Wait after a conflict, then read the latest data."""
        for log in self._logs.values():
            log.documents.clear()
        return self._store.back_off()

    def begin_evaluation(self) -> None:
        """Forget the reads of the last evaluation, apart from those of the catalog, on which the plan relies."""
        self.is_planning, self._logs = False, self._logs if self.keeps_reads else {}
        if not self.keeps_reads:
            self._listings, self._points = set(), []
        if any([self._store.collection(name, namespace) for namespace, name in self._absent]):
            self._absent.clear()
            raise RestartError
        if any([self._store.graph(name) != graph for name, graph in self._graphs.items()]):
            self._graphs.clear()
            raise RestartError
        for collection in map(self._collections.__getitem__, sorted(self._escalated)):
            self.log_of(collection).ranges[RangeRead(Measure.LAST_WRITE, self.validator.last_write(collection))] = None

    @property
    def read_count(self) -> int:
        """How much of `READS_MAX` the transaction has used."""
        return self._earlier_reads + sum([log.cost for log in self._logs.values()])

    def reads(self) -> StatementReads:
        """Return the reads of the evaluation, once it has ended."""
        absent = [CollectionReads(namespace, name, 0) for namespace, name in sorted(self._absent)]
        graphs = [(self.namespace, graph.name, graph.edges, graph.vertices) for graph in self._graphs.values()]
        cascades = [] if self._transaction is None else self._transaction.cascade_reads
        series = [CollectionReads(one.namespace, one.name, one.id, extents=[()]) for one in self._points]
        collections = [log.reads() for log in self._logs.values()] + absent + cascades + series
        return StatementReads(collections, graphs, sorted(self._listings), self._points)

    def log_of(self, collection: Collection) -> ReadLog:
        """Return the reads of a collection."""
        if (log := self._logs.get(collection.id)) is None:
            log = self._logs[collection.id] = ReadLog(collection)
            self._collections[collection.id] = collection
        return log

    def _check_budget(self) -> None:
        if self.read_count > READS_MAX and (costliest := max([(log.cost, at) for at, log in self._logs.items()]))[0]:
            self._escalate(costliest[1])

    def _escalate(self, collection: int) -> NoReturn:
        self._escalated.add(collection)
        raise RestartError

    def _recorded(self, collection: Collection, spans: tuple[IndexSpan, ...], pages: _Pages) -> _Pages:
        log = self.log_of(collection)
        read = log.begin(spans)
        for page in pages:
            log.advance(read, list(page))
            if not spans and read.cost > SCANNED_MAX:
                self._escalate(collection.id)
            self._check_budget()
            yield page
        log.end(read)
        self._check_budget()

    def _recorded_lookup(self, collection: Collection, ranges: IndexRanges, pages: _Pages | None) -> _Pages | None:
        if pages is None or collection.id in self._escalated:
            return pages
        return self._recorded(collection, spans, pages) if (spans := _spans(ranges)) else iter(())

    def _part_max(self, collection: Collection, part_max: float) -> float:
        """A scan would conflict with every writer, so an index is worth using however much of it matches."""
        return part_max if part_max < _SELECTIVE or collection.id in self._escalated else 1.0

    # The catalog

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection by its name. That there is none is a read."""
        if (found := self._store.collection(name, namespace)) is None:
            self._absent.add((namespace or self.namespace, name))
        return found

    def collections(self) -> Sequence[Collection]:
        """All collections of the namespace."""
        found = self._store.collections()
        if not self.is_planning:
            self._require_atomic("COLLECTIONS()")
            self._listings.add((self.namespace, tuple([(one.name, one.id) for one in found])))
        return found

    def graph(self, name: str) -> Graph | None:
        """Find a graph by its name."""
        if (found := self._store.graph(name)) is not None:
            self._graphs[name] = found
        return found

    # Documents

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by their uuids."""
        return self._recorded_fetch(collection, uuids, self._store.fetch)

    def fetch_as_scanned(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Like `fetch`, but may read from the snapshot that scans use."""
        return self._recorded_fetch(collection, uuids, self._store.fetch_as_scanned)

    def fetch_unrecorded(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read committed entities, to learn something that no write can change."""
        return self._store.fetch(collection, uuids)

    def _recorded_fetch(self, collection: Collection, uuids: Sequence[bytes], fetch: _Fetch) -> Sequence[bytes | None]:
        if collection.id in self._escalated:
            return fetch(collection, uuids)
        log = self.log_of(collection)
        if all(map(log.documents.__contains__, uuids)):
            return list(map(log.documents.__getitem__, uuids))
        found = fetch(collection, uuids)
        log.add_documents(list(zip(uuids, found, strict=True)))
        self._check_budget()
        return found

    def scan(self, collection: Collection) -> _Pages:
        """Scan a collection in pages."""
        pages = self._store.scan(collection)
        return pages if collection.id in self._escalated else self._recorded(collection, (), pages)

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Scan the stored values only."""
        if collection.id in self._escalated:
            return self._store.scan_values(collection)
        return ([stored for _, stored in page] for page in self.scan(collection))

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        count = self._store.count(collection)
        if not self.is_planning:
            self.log_of(collection).ranges[RangeRead(Measure.COUNT, count)] = None
        return count

    def estimated_count(self, collection: Collection) -> int:
        """Return a size with which operators keep to keys and indexes, until the collection is escalated."""
        return self._store.count(collection) if collection.id in self._escalated else _LARGE

    # Secondary indexes

    def index_scan(
        self, collection: Collection, index: int, spans: Sequence[Span], part_max: float, *, covered: bool = False
    ) -> _Pages | None:
        """Read the entities with entries in some spans of an index."""
        covered, part_max = covered and collection.id in self._escalated, self._part_max(collection, part_max)
        pages = self._store.index_scan(collection, index, spans, part_max, covered=covered)
        return self._recorded_lookup(collection, [(index, spans)], pages)

    def index_lookup(self, collection: Collection, index: int, entry: Span) -> _Pages | None:
        """Read the entities with one entry of an index."""
        return self._recorded_lookup(collection, [(index, [entry])], self._store.index_lookup(collection, index, entry))

    def index_union(self, collection: Collection, ranges: IndexRanges, part_max: float) -> _Pages | None:
        """Read the entities with entries in the spans of several indexes."""
        pages = self._store.index_union(collection, ranges, self._part_max(collection, part_max))
        return self._recorded_lookup(collection, ranges, pages)

    def ordered_index_scan(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Iterable[Pair] | None] | None:
        """Read the entities of some spans in the order of their entries."""
        if collection.id in self._escalated:
            return self._store.ordered_index_scan(collection, ranges, order)
        if order.ties.skips or (batches := self._store.ordered_index_scan(collection, ranges, order)) is None:
            return None
        return self._recorded_batches(collection, ranges, order, batches)

    def _recorded_batches(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder, batches: Iterator[Iterable[Pair] | None]
    ) -> Iterator[Iterable[Pair] | None]:
        if not (spans := _spans(ranges)):
            return
        log = self.log_of(collection)
        read = log.begin(spans, OrderedProgress(collection, ranges, order))
        is_one_batch, page = not order.wanted or (not order.descending and order.ties is Ties.WHOLE), list[Pair]()
        for batch in batches:
            if batch is None:
                yield None
                return
            log.advance(read, pairs := list(batch))
            self._check_budget()
            if is_one_batch:  # its reader need not ask for another to know that it has all
                page += pairs
            else:
                yield pairs
        log.end(read)
        self._check_budget()
        if is_one_batch:
            yield page

    def routed_lookup(self, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Read a unique value by its claim. A global index is read as the local index that it also is."""
        if not lookup.is_of_one_claim or (found := self._store.routed_lookup(collection, lookup)) is None:
            return None
        if collection.id not in self._escalated:
            log = self.log_of(collection)
            log.claims[lookup.route.index.number, lookup.keys[0], bool(found.pairs)] = None
            log.cost += 1
            log.add_documents(found.pairs)
            self._check_budget()
        return found

    # Constraints. The commit enforces them for the rows that are written, but knows nothing of the skipped ones.

    def requirements(
        self, collection: Collection, changes: Sequence[tuple[bytes | None, bytes | None]]
    ) -> Sequence[Requirements]:
        """Return what constraints require of changes. The holders of their values and missing parents are reads."""
        recorded = set[bytes]()
        while True:  # a version proves a violation only if it was read first
            found = self._store.requirements(collection, changes)
            causes = {claim.holder for needs in found for claim in needs.claims}
            causes |= {one.parent for needs in found for one in needs.references if not one.exists}
            if not (keys := sorted(filter(None, causes - recorded))):
                return found
            recorded |= causes
            for prefix, some in groupby(keys, lambda key: key[:4]):
                self.fetch(self._collection_of(prefix), [key[4:] for key in some])

    def children(self, parents: Sequence[bytes], written: Sequence[int]) -> Iterator[Child]:
        """Yield the children of documents. They have no versions, so their collections are escalated."""
        for child in self._store.children(parents, written):
            if (collection := self._collection_of(child.key)).id not in self._escalated:
                self._escalate(collection.id)
            yield child

    def _collection_of(self, entity_key: bytes) -> Collection:
        if (number := int.from_bytes(entity_key[:4])) not in self._collections:
            names = [one.name for one in self._store.collections() if one.id == number]
            if not names or (found := self._store.collection(names[0])) is None or found.id != number:
                raise Conflict  # it was dropped meanwhile
            self._collections[number] = found
        return self._collections[number]

    # Access paths without versions. Until a collection is escalated, the caller falls back on one of the above.

    def index_count(self, collection: Collection, index: int, spans: Sequence[Span]) -> int | None:
        """Count index entries."""
        return self._store.index_count(collection, index, spans) if collection.id in self._escalated else None

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> Columns | None:
        """Return a columnar snapshot."""
        return self._store.columns(collection, names, reads_all=reads_all) if collection.id in self._escalated else None

    def vector_search(self, collection: Collection, query: VectorQuery) -> Iterator[Iterable[Pair]] | None:
        """Read entities in order of vector similarity."""
        return self._store.vector_search(collection, query) if collection.id in self._escalated else None

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return the term statistics of an attribute."""
        return (
            self._store.term_statistics(collection, attribute, analyzer) if collection.id in self._escalated else None
        )

    def fulltext_search(
        self, collection: Collection, query: TextQuery, formula: RelevanceFormula | None, weights: Sequence[TermWeight]
    ) -> Iterator[Iterable[Pair]] | None:
        """Read the entities that match a full-text query."""
        if collection.id not in self._escalated:
            return None
        return self._store.fulltext_search(collection, query, formula, weights)

    def points(self, collection: Collection, query: SeriesQuery) -> Sequence[SeriesPoints]:
        """Read points of time series, which have no versions."""
        self._require_atomic("POINTS()")
        found = self._store.points(collection, query)
        self._points.append(
            PointsRead(collection.namespace, collection.name, collection.id, query, points_digest(found))
        )
        return found

    def _require_atomic(self, function: str) -> None:
        if self._transaction is not None:
            raise UnsupportedError(
                f"a transaction cannot validate {function}; call it outside, in a read-only transaction, "
                "or in one statement with atomic: true"
            )

    def gather(self, source: int | None = None, *, may_end_early: bool = False) -> NoReturn:
        """Unsupported: reads on other nodes could not be recorded."""
        raise AssertionError("a statement of a transaction is never split")


def _spans(ranges: IndexRanges) -> tuple[IndexSpan, ...]:
    return disjoint([(index, start, end) for index, spans in ranges for start, end in spans])
