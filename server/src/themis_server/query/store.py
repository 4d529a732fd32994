"""The `Store` protocol, through which the query engine reads data, and its value types.

The caller supplies the store, so the same plan runs in a node, in a worker process and in a test.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from enum import IntEnum
from typing import Any, Final, NamedTuple, Protocol, TypeAlias, TypeVar

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.columnar.packed_references import PackedReferences
from themis_server.indexes.fulltext.terms import Term
from themis_server.indexes.secondary.entries import Index, IndexRanges, ScanOrder, Span
from themis_server.indexes.secondary.routes import IndexRoute, RoutedLookup, RoutedMatches
from themis_server.query.errors import Refusal
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.schema.keys import KeyField
from themis_server.schema.sql_types import Place
from themis_server.security.restrictions import Restriction
from themis_server.timeseries.bounds import FieldBounds
from themis_server.timeseries.fills import Fill
from themis_server.timeseries.times import Unit

T = TypeVar("T")


class Collection(msgspec.Struct, frozen=True):
    """The catalog entry of a collection, as the query engine needs it."""

    id: int
    """0 if it does not exist yet, and negative if it has only uncommitted writes. A write creates it, where allowed."""
    name: str
    namespace: str
    model: str
    indexes: tuple[Index, ...] = ()
    primary_key: tuple[str, ...] = ()
    """The attributes from which the keys of new documents are derived."""
    row_key: tuple[str, ...] = ()
    """The attributes from which the keys of all documents, old and new, are derived."""
    has_schema: bool = False
    """Whether writes are validated, and may get defaults."""
    routes: tuple[IndexRoute, ...] = ()
    key_fields: tuple[KeyField, ...] = ()
    key_generators: tuple[tuple[str, str], ...] = ()
    """The generated attributes of the schema's primary key. If that is one uuid, `primary_key` is empty."""
    key_defaults: tuple[tuple[str, str | int], ...] = ()
    """Those with a constant default."""
    sql_types: tuple[tuple[Place, str], ...] = ()
    """The attributes that have one (see `schema.sql_types`)."""
    scalars: tuple[str, ...] = ()
    """The attributes that are an array in no document. The catalog sets it only with `routes`."""
    outline: str = ""
    """If its schema closes an object, which attributes that allows (see `schema.outline`)."""
    conforms: bool = False
    """With an `outline`: whether all documents are known to satisfy the schema."""
    open_outline: str = ""
    """In place of an empty `outline`: which values its attributes can have."""
    restriction: Restriction | None = None
    """Set only in a call of a `Searcher`, which then matches and counts as if the hidden data did not exist.

    It returns whole documents all the same. No plan has it.
    """


class Graph(msgspec.Struct, frozen=True):
    """A named graph: the names of its edge and vertex collections."""

    name: str
    edges: tuple[str, ...]
    vertices: tuple[str, ...]


class WriteStatus(IntEnum):
    """The status of a write."""

    WRITTEN = 0
    CONFLICT = 1
    """The precondition failed; `version` is the current version, 0 if there is none."""
    MISSING = 2
    """There was nothing to delete."""
    TOO_LARGE = 3
    UNDONE = 4
    """Not applied, because another write in the same atomic shard batch failed."""
    REFUSED = 5
    """It violates a unique index or a foreign key."""


class WriteOutcome(msgspec.Struct, frozen=True, array_like=True):
    """The status of a write, and the entity's version afterwards."""

    status: WriteStatus
    version: int
    document: bytes = b""
    """The stored document, if it differs from the submitted one: a schema may add defaults."""
    refusal: Refusal | None = None


LARGE_WRITES_MAX: Final = 1_000_000
"""The documents that a statement may write atomically, cascades included."""
LARGE_BYTES_MAX: Final = 512 << 20


class TransactionLimits(msgspec.Struct, frozen=True, array_like=True):
    """What a small transaction may write, which is one log entry for each shard. It may check `writes_max` more."""

    writes_max: int
    bytes_max: int
    document_bytes_max: int
    row_bytes_max: int
    """The largest result row that can be sent."""
    large_writes_max: int = LARGE_WRITES_MAX
    large_bytes_max: int = LARGE_BYTES_MAX


class Receipt(msgspec.Struct, frozen=True, array_like=True):
    """The record that a commit creates under an idempotency key. If the key has one, nothing is committed."""

    key: str
    fingerprint: bytes
    value: bytes


class CommitStatus(IntEnum):
    """How a commit ended. Only `COMMITTED` wrote anything."""

    COMMITTED = 0
    REPLAYED = 1
    """The idempotency key has a record already."""
    CONFLICT = 2
    REFUSED = 3
    SCHEMA_CHANGED = 4
    TOO_LARGE = 5


class CommitResult(msgspec.Struct, frozen=True, array_like=True):
    """The result of a commit. Writes are given by their positions."""

    status: CommitStatus
    versions: list[int] = []
    """The new version of each put, and 0 for other writes. After a replay, those of the recorded commit."""
    changed: list[int] = []
    """Some writes whose entities have another version."""
    refusals: dict[int, Refusal] = {}
    outcomes: Sequence[WriteOutcome] = ()
    """In place of those, for a commit that is not atomic as a whole: what became of each write."""
    cascaded: int = 0
    """How many other documents foreign keys have deleted or changed."""


class StepProfile(msgspec.Struct, frozen=True):
    """A step's output rows and elapsed seconds; None if unknown."""

    rows: int | None = None
    time_s: float | None = None
    runtime_changes: tuple[str, ...] = ()
    note: str = ""
    """The strategy that a fragment has planned."""


class FragmentRows(msgspec.Struct, frozen=True, array_like=True):
    """A batch of rows from one fragment, as a JSON array. Its last batch carries the warnings and counters."""

    rows: bytes
    warnings: tuple[tuple[int, str], ...] = ()
    documents_scanned: int = 0
    source: str = ""
    steps: tuple[StepProfile, ...] = ()
    """The fragment's statistics per step so far, when profiling."""
    spilled_bytes: int = 0
    documents_looked_up: int = 0


ReadStored: TypeAlias = Callable[[Iterable[bytes]], Iterable[tuple[Any, ...]]]
Predicate: TypeAlias = Callable[[Any], Any]


class ColumnBatch(NamedTuple):
    """A batch of entities in columnar form: one list of values per attribute."""

    scanned: int
    """The number of entities scanned, including those filtered out."""
    columns: Sequence[Sequence[Any]]


class DictionaryColumn(NamedTuple):
    """A dictionary-encoded attribute: one code per entity, and the value of each code."""

    numbers: npt.NDArray[np.integer[Any]]
    values: npt.NDArray[np.object_]


class EndpointColumn(NamedTuple):
    """Dictionary-encoded `_from` or `_to`: one code per edge, and the packed reference of each code."""

    numbers: npt.NDArray[np.integer[Any]]
    references: PackedReferences


class ColumnDelta(NamedTuple):
    """The writes since a column snapshot was built, in scan order."""

    replaced: npt.NDArray[np.int64]
    """Row numbers of the entities that were since deleted or updated."""
    orders: npt.NDArray[np.int64]
    """Positions of the new versions: 2 * n + 1 in place of row n, 2 * n before it."""
    uuids: Sequence[bytes]
    rows: Sequence[tuple[Any, ...]]
    """Their attributes."""


class Columns(Protocol):
    """A columnar snapshot of some attributes of a collection, which avoids decoding documents."""

    def derived(self, key: Hashable, make: Callable[[], T]) -> T:
        """Return what is made of `coded` and `ends` alone: once, for all queries that have the same columns."""
        ...

    def dictionary_column(self, name: str) -> DictionaryColumn:
        """Return an attribute as of the snapshot."""
        ...

    def endpoint_column(self, name: str) -> EndpointColumn:
        """Return `_from` or `_to` likewise, without an object for each value."""
        ...

    def uuids(self, numbers: Sequence[int]) -> Sequence[bytes]:
        """Return the uuids of the given rows."""
        ...

    def delta(self, read: ReadStored) -> ColumnDelta:
        """Return the writes since the snapshot; `read` extracts the attributes from stored values."""
        ...

    def batches(
        self, read: ReadStored, tests: Sequence[tuple[int, Predicate]], *, weighted: bool = False
    ) -> Iterator[ColumnBatch]:
        """Yield the current attributes of all entities in batches, in scan order.

        Args:
            read: extracts the attributes from stored values.
            tests: (attribute position, predicate) pairs; rows that fail one may be omitted.
            weighted: a row may stand for later equal ones too; an additional column says for how many in all.
        """
        ...


class TermStatistics(Protocol):
    """Corpus statistics of one attribute under one analyzer, for relevance scoring."""

    document_count: int
    """The number of documents with at least one term."""
    token_count: int
    """The total number of term occurrences."""

    def load(self, terms: Iterable[Term]) -> None:
        """Prepare the frequencies of some terms in one pass or round. The counts may be 0 until then."""
        ...

    def document_frequency(self, term: Term) -> int:
        """Return the number of documents that contain a loaded term."""
        ...


class TermMatch(NamedTuple):
    """Matches if an attribute contains at least `min_matches` of the terms."""

    attribute: str
    analyzer: str
    terms: Sequence[Term]
    min_matches: int


class AllOf(NamedTuple):
    """A conjunction of full-text queries."""

    of: Sequence[TextQuery]


class AnyOf(NamedTuple):
    """A disjunction of full-text queries."""

    of: Sequence[TextQuery]


class NoneOf(NamedTuple):
    """The negation of a disjunction of full-text queries."""

    of: Sequence[TextQuery]


TextQuery: TypeAlias = TermMatch | AllOf | AnyOf | NoneOf
"""A boolean query against the inverted index."""


class TermWeight(NamedTuple):
    """A query term and its boost in the relevance score."""

    attribute: str
    analyzer: str
    term: Term
    boost: float
    totals: tuple[int, int, int] | None = None
    """If other nodes have part of the collection: all its documents and tokens, and the documents with the term."""
    corrects: Sequence[tuple[str, str, Term]] = ()
    """The attributes, analyzers and terms of other weights, for which this term may be a correction."""
    correction_factor: float = 1.0
    """Multiplies the boost if no document of the collection has any of those."""

    def final_boost(self, document_frequency: Callable[[str, str, Term], int]) -> float:
        """Return the boost in a collection with these statistics."""
        is_correction = bool(self.corrects) and not any(document_frequency(*one) for one in self.corrects)
        return self.boost * self.correction_factor if is_correction else self.boost


class MatchBonus(NamedTuple):
    """A constant that a query adds to the relevance of its matches."""

    query: TextQuery
    boost: float


TextWeight: TypeAlias = TermWeight | MatchBonus


def term_matches(*parts: TextQuery | TextWeight) -> Iterator[TermMatch]:
    """Yield the leaves of queries, and the term of each weight."""
    for part in parts:
        if isinstance(part, TermMatch):
            yield part
        elif isinstance(part, TermWeight):
            yield TermMatch(part.attribute, part.analyzer, [part.term], 1)
        else:
            yield from term_matches(*([part.query] if isinstance(part, MatchBonus) else part.of))


class Comparisons(msgspec.Struct, frozen=True):
    """A `Predicate` that only tests the type of a value and of its elements, and compares them with some operands."""

    test: Predicate
    operands: Sequence[Any]

    def __call__(self, value: Any) -> Any:
        """Test a value."""
        return self.test(value)


class SearchFilter(NamedTuple):
    """What else the entities of a search must satisfy. Those that do not may be omitted."""

    predicates: Sequence[tuple[str, Predicate]] = ()
    """Pairs of the name of an attribute path and a test of its value."""
    uuids: Sequence[bytes] | None = None
    """If set, the only ones that can pass. Fetching them is an alternative, so no index is built for such a search."""
    ranges: IndexRanges | None = None
    """If set, all that can pass have an entry in these."""
    words: TextQuery | None = None
    """If set, all that can pass match this."""
    limit: int = 0
    """How many of the first entities the caller expects to need."""
    has_all_filters: bool = False
    """Whether every match that passes the predicates is wanted."""

    @property
    def names(self) -> tuple[str, ...]:
        """The distinct paths of the predicates."""
        return tuple(dict.fromkeys([name for name, _ in self.predicates]))


class SortKey(NamedTuple):
    """A key by which the matches of a text are sorted."""

    path: str | None
    """None for the score."""
    descending: bool


class TextOrder(NamedTuple):
    """The order in which the matches of a text are needed."""

    keys: Sequence[SortKey]
    is_complete: bool
    """Whether the scan order breaks the remaining ties. Otherwise a batch never ends within a tie."""
    formula: RelevanceFormula | None = None
    weights: Sequence[Sequence[TextWeight]] = ()
    """Those of each clause. Scores are summed as for a single document, and so have the same digits."""
    group: str = ""
    """If set, only the first match with each value at this path is needed, and all that have none."""
    has_index: bool = False
    """Whether the caller has an index in that order, which beats reading many matches to sort them."""


class Grouping(msgspec.Struct, frozen=True, array_like=True):
    """The attributes by whose values the matches of a text are counted."""

    names: tuple[str, ...]
    by_element: bool = False
    """Whether there is one, and an array may be counted as one array for each of its distinct elements."""


class TextSearch(NamedTuple):
    """A full-text query, and all that a plan needs of its matches."""

    query: TextQuery
    where: SearchFilter = SearchFilter()
    order: TextOrder | None = None
    """None: scan order."""
    groupings: Sequence[Grouping] = ()
    wants_hits: bool = True

    @property
    def parts(self) -> list[TextQuery | TextWeight]:
        """The query and all weights."""
        return [self.query, *[weight for clause in (self.order.weights if self.order else ()) for weight in clause]]

    @property
    def names(self) -> tuple[str, ...]:
        """The paths whose columns it may use."""
        ordering = [*[key.path for key in self.order.keys], self.order.group] if self.order else []
        counted = [name for grouping in self.groupings for name in grouping.names]
        return tuple(dict.fromkeys(filter(None, [*self.where.names, *ordering, *counted])))


class TextMatches(NamedTuple):
    """The result of a `TextSearch`."""

    batches: Iterator[Iterable[tuple[bytes, bytes]]] | None = None
    """The entities, possibly with false positives, and in order between batches; None if a scan is cheaper."""
    scores: Mapping[bytes, float] = {}
    """By uuid, those of the batches so far. 0 without a formula. An entity that has one matches the query."""
    counts: Sequence[Sequence[ColumnBatch]] | None = None
    """For each grouping, the rows of exactly the matches that pass the predicates, with their numbers as a last column.

    None if that needs a file that does not exist.
    """


class VectorQuery(NamedTuple):
    """A k-nearest-neighbor query."""

    attribute: str
    """The name of the path that holds the vectors (see `indexes.paths`)."""
    target: Sequence[float]
    """The query vector."""
    metric: str
    """cosine, product or distance."""
    limit: int
    """The number of neighbors, k."""
    recall: float = 1.0
    """The required recall; below 1 the search may be approximate."""
    predicates: Sequence[tuple[str, Predicate]] = ()
    uuids: Sequence[bytes] | None = None
    ranges: IndexRanges | None = None
    words: TextQuery | None = None

    @property
    def where(self) -> SearchFilter:
        """Its filter and `limit`."""
        return SearchFilter(self.predicates, self.uuids, self.ranges, self.words, self.limit)


class SeriesQuery(msgspec.Struct, frozen=True, array_like=True):
    """A time series query: raw points, or their aggregates. Times are in nanoseconds."""

    tags: dict[str, tuple[str, ...]]
    start: int
    end: int
    fields: tuple[str, ...] = ()
    every: str | None = None
    aggregates: tuple[str, ...] = ()
    fill: Fill = "none"
    by: tuple[str, ...] | None = None
    zone: str = "UTC"
    unit: Unit = "ms"
    """The unit of the times in the result."""
    may_end_early: bool = False
    """Whether only its first pages may be taken."""
    bounds: tuple[FieldBounds, ...] = ()
    """Points outside them may be left out."""


class SeriesPoints(msgspec.Struct, frozen=True):
    """Points of one series: `SeriesFound` of the specification."""

    tags: dict[str, Any]
    time: list[int]
    values: dict[str, list[Any]]
    time_fraction: list[float] | None = None
    time_ns: list[str] | None = None
    infinite_fields: tuple[str, ...] = ()


class Searcher(Protocol):
    """Read access to vector and full-text indexes."""

    def vector_search(
        self, collection: Collection, query: VectorQuery
    ) -> Iterator[Iterable[tuple[bytes, bytes]]] | None:
        """Read entities in order of vector similarity, nearest first.

        Order is guaranteed between batches. Entities without a comparable vector come last. Returns None if there is no
        cheap way to do this.
        """
        ...

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return the term statistics of an attribute; None if they would require a scan."""
        ...

    def fulltext_search(self, collection: Collection, search: TextSearch) -> TextMatches:
        """Match a full-text query once, for its entities and its counts."""
        ...


class Store(Searcher, Protocol):
    """Read access to collections. Any exception it raises ends the query."""

    namespace: str
    """The namespace in which collection names are resolved."""
    fragment_count: int
    """The number of nodes that would run a query fragment. With 1, plans are not split."""
    has_all_data: bool
    """Whether all index reads reach every shard: in local replicas, or by probes."""

    def gather(self, source: int | None = None, *, may_end_early: bool = False) -> Iterator[FragmentRows]:
        """Run the current statement's fragment on every data node, and yield rows as they arrive; or one node's."""
        ...

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection by its name."""
        ...

    def collections(self) -> Sequence[Collection]:
        """All collections of the namespace, by name."""
        ...

    def graph(self, name: str) -> Graph | None:
        """Find a graph of the namespace by its name."""
        ...

    def scan(self, collection: Collection) -> Iterator[Sequence[tuple[bytes, bytes]]]:
        """Scan a collection in pages of (uuid, stored value) pairs; see storage.values."""
        ...

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Scan a collection in pages of stored values only."""
        ...

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> Columns | None:
        """Return a columnar snapshot of the attributes; None if the collection must be scanned.

        `reads_all`: the query returns nothing before the end of the scan, so it may as well wait for a build.
        """
        ...

    def index_scan(
        self, collection: Collection, ranges: IndexRanges, part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Read the entities that have entries in some spans of one or more secondary indexes, each once.

        They come in scan order, or in uuid order without `has_all_data`. Returns None if an index is incomplete or
        more than the fraction `part_max` of the collection matches. With `covered`, which is for a single index, the
        values stored in it may be returned in place of the entities.
        """
        ...

    def index_lookup(
        self, collection: Collection, index: int, entry: Span
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Lazily read all entities that share one index entry, in scan order.

        Returns None if the index cannot be used.
        """
        ...

    def index_count(self, collection: Collection, index: int, spans: Sequence[Span]) -> int | None:
        """Count the entries in disjoint spans of an index; None if the index cannot be used."""
        ...

    def ordered_index_scan(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Iterable[tuple[bytes, bytes]] | None] | None:
        """Read the entities in some spans, merged in the order of some index fields. There may be false positives.

        Order is guaranteed between batches, and each is in scan order. If a batch would be too large, None is yielded
        and the scan ends. Returns None if an index cannot be used.
        """
        ...

    def routed_lookup(self, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Read a unique or global index in the shards that the values select; None: read it in all shards."""
        ...

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read stored values by uuid; None for each that does not exist."""
        ...

    def fetch_as_scanned(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Like `fetch`, but may read from the snapshot that scans use, which can be faster."""
        ...

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        ...

    def points(self, collection: Collection, query: SeriesQuery) -> Iterator[Sequence[SeriesPoints]]:
        """Read points of time series lazily, in at least one page. A series may continue on the next."""
        ...

    def points_batch(self, collection: Collection, queries: Sequence[SeriesQuery]) -> Sequence[Sequence[SeriesPoints]]:
        """Read the whole results of the first of some queries together. `points` must read the others, or all."""
        ...


class CachingStore(Store, Protocol):
    """A store with the node's cache at hand."""

    def lacks_strings(self, collection: Collection, index: int) -> bool:
        """Whether the first field of an index is known to have no string."""
        ...
