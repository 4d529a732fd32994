"""What a query asks of the data: handed in, so that the same plan runs in a node, in a worker and in a test."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from enum import IntEnum
from typing import Any, NamedTuple, Protocol, TypeAlias, TypeVar, runtime_checkable

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.columnar.packed_references import PackedReferences
from themis_server.indexes.secondary.entries import Index, Span
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.timeseries.fills import Fill
from themis_server.timeseries.times import Unit

T = TypeVar("T")


class Collection(msgspec.Struct, frozen=True):
    """A collection as a query knows it."""

    id: int
    """0: there is none of this name yet, and the first write makes it, where that is allowed."""
    name: str
    namespace: str
    model: str
    indexes: tuple[Index, ...] = ()
    primary_key: tuple[str, ...] = ()
    """The attributes that the keys of new documents are made of."""
    row_key: tuple[str, ...] = ()
    """The attributes that the keys of all documents are made of."""


class Graph(msgspec.Struct, frozen=True):
    """A named graph as a query knows it: the names of its collections."""

    name: str
    edges: tuple[str, ...]
    vertices: tuple[str, ...]


class Mutation(msgspec.Struct, frozen=True, array_like=True):
    """One entity to write; a `document` of None deletes it.

    `versions`: it must have one of these now (0: it must not exist); None: whatever it has.
    """

    uuid: bytes
    name: str
    document: bytes | None
    versions: tuple[int, ...] | None = None


class WriteStatus(IntEnum):
    """How a change ended."""

    WRITTEN = 0
    CONFLICT = 1
    """It has another version; `version` says which, 0 for none."""
    MISSING = 2
    """There was nothing to delete."""
    TOO_LARGE = 3
    UNDONE = 4
    """It could have been made, but another one of the same shard could not."""


class WriteOutcome(msgspec.Struct, frozen=True, array_like=True):
    """The end of a change, and the entity's version after it."""

    status: WriteStatus
    version: int
    document: bytes = b""
    """What was written, if more than was given: collections may fill in what is missing."""


class StepProfile(msgspec.Struct, frozen=True):
    """How many rows a step gave, and in how many seconds; None: that is not known."""

    rows: int | None = None
    time_s: float | None = None


class FragmentRows(msgspec.Struct, frozen=True, array_like=True):
    """Rows from one place: a JSON array of them. With the last ones comes what that place has to say."""

    rows: bytes
    warnings: tuple[tuple[int, str], ...] = ()
    documents_scanned: int = 0
    source: str = ""
    steps: tuple[StepProfile, ...] = ()
    """What each step has done in that place so far, if it measures them."""


ReadStored: TypeAlias = Callable[[Iterable[bytes]], Iterable[tuple[Any, ...]]]
Predicate: TypeAlias = Callable[[Any], Any]


class ColumnBatch(NamedTuple):
    """Attributes of some entities: for each name the values, in the order of the entities."""

    scanned: int
    """How many entities were looked at."""
    columns: Sequence[Sequence[Any]]


class DictionaryColumn(NamedTuple):
    """An attribute of entities: the number that the value of each has, and the values by their numbers."""

    numbers: npt.NDArray[np.integer[Any]]
    values: npt.NDArray[np.object_]


class EndpointColumn(NamedTuple):
    """`_from` or `_to` of edges: the number that the value of each has, and the values as references."""

    numbers: npt.NDArray[np.integer[Any]]
    references: PackedReferences


class ColumnDelta(NamedTuple):
    """What was written since columns were made, with their entities in the order of a scan."""

    replaced: npt.NDArray[np.int64]
    """Numbers of entities that are not there any more, or not like that."""
    orders: npt.NDArray[np.int64]
    """Where the others stand that are there now: 2 * n + 1 in the place of entity n, 2 * n before it."""
    uuids: Sequence[bytes]
    rows: Sequence[tuple[Any, ...]]
    """Their attributes."""


class Columns(Protocol):
    """Attributes of a whole collection that need not be read from documents."""

    def derived(self, key: Hashable, make: Callable[[], T]) -> T:
        """Return what is made of `coded` and `ends` alone: once, for all queries that have the same columns."""
        ...

    def dictionary_column(self, name: str) -> DictionaryColumn:
        """Return an attribute of the entities as they were when the columns were made."""
        ...

    def endpoint_column(self, name: str) -> EndpointColumn:
        """Return `_from` or `_to` likewise, without an object for each value."""
        ...

    def uuids(self, numbers: Sequence[int]) -> Sequence[bytes]:
        """Return the uuids of some of these entities."""
        ...

    def delta(self, read: ReadStored) -> ColumnDelta:
        """Return what was written since then; `read` reads the attributes from stored forms."""
        ...

    def batches(self, read: ReadStored, tests: Sequence[tuple[int, Predicate]]) -> Iterator[ColumnBatch]:
        """Yield the attributes of all entities, many at a time and as a scan would.

        Args:
            read: reads them from stored forms.
            tests: numbers of attributes, each with a function of its value; what fails one may be left out.
        """
        ...


class TermStatistics(Protocol):
    """Which words the texts in an attribute of a collection have, as an analyzer compares them."""

    document_count: int
    """How many documents have any."""
    token_count: int
    """How many words they have together."""

    def document_frequency(self, word: str) -> int:
        """Return how many documents have a word."""
        ...


class TermMatch(NamedTuple):
    """A text has at least so many of some words."""

    attribute: str
    analyzer: str
    terms: Sequence[str]
    min_matches: int


class AllOf(NamedTuple):
    """Several conditions are met."""

    of: Sequence[TextQuery]


class AnyOf(NamedTuple):
    """One of several conditions is met."""

    of: Sequence[TextQuery]


TextQuery: TypeAlias = TermMatch | AllOf | AnyOf
"""What texts must have."""


class TermWeight(NamedTuple):
    """What a word adds to the score of a text that has it."""

    attribute: str
    analyzer: str
    term: str
    boost: float


class VectorQuery(NamedTuple):
    """Which entities are wanted by a vector."""

    attribute: str
    """Has their vectors."""
    target: Sequence[float]
    """The vector to compare with."""
    metric: str
    """cosine, product or distance."""
    limit: int
    """How many of the nearest are wanted."""
    recall: float = 1.0
    """Which part of them has to be found: below 1 some may be missed."""
    predicates: Sequence[tuple[str, Predicate]] = ()
    """Attributes, each with a function of its value: whoever fails one may be left out."""


class SeriesQuery(msgspec.Struct, frozen=True, array_like=True):
    """Which points of time series are asked for; times are in nanoseconds. With aggregates, what they come to."""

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


class SeriesPoints(msgspec.Struct, frozen=True):
    """Points of one series: `SeriesFound` of the specification."""

    tags: dict[str, Any]
    time: list[int]
    values: dict[str, list[Any]]
    time_ns: list[str] | None = None
    infinite_fields: tuple[str, ...] = ()


class Store(Protocol):
    """Collections to read. What it raises of its own ends the query."""

    namespace: str
    """The namespace in which names of collections are looked for."""
    fragment_count: int
    """In how many places the part of a query that works next to the data would run: with 1, nothing is split."""
    has_all_data: bool
    """Whether all data is also here."""

    def gather(self) -> Iterator[FragmentRows]:
        """Have every place run its part of the very question that this store serves, and yield rows as they come."""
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
        """Read a collection piece by piece: pairs of uuid and stored form (see storage.values)."""
        ...

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Read a collection piece by piece: the stored forms alone."""
        ...

    def columns(self, collection: Collection, names: Sequence[str]) -> Columns | None:
        """Return attributes of a collection that are known already; None if it has to be scanned."""
        ...

    def index_scan(
        self, collection: Collection, index: int, spans: Sequence[Span], part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Read the entities that have entries in some spans of an index.

        They come in the order of a scan, or in that of their uuids where not all data is here (`has_all`). None if that
        cannot be said, or not cheaply: the index is not complete, or they are more than `part_max` of the collection.
        `covered`: the excerpts that the entries carry may stand for the entities.
        """
        ...

    def index_lookup(
        self, collection: Collection, index: int, entry: Span
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Read the entities that have one and the same entry in an index, however many: a few at a time, as taken.

        They come in the order of a scan. None if that cannot be said.
        """
        ...

    def ordered_index_scan(
        self, collection: Collection, index: int, span: Span, *, descends: bool, fixed_bytes: int
    ) -> Iterator[Iterable[tuple[bytes, bytes]] | None] | None:
        """Read the entities of a span of an index in the order of their entries.

        Those whose entries have the same `ordering_prefix` behind `fixed_bytes` come together, equal ones in the order
        of a scan; if they are too many for that, the last piece is None. None at once if that cannot be said.
        """
        ...

    def vector_search(
        self, collection: Collection, near: VectorQuery
    ) -> Iterator[Iterable[tuple[bytes, bytes]]] | None:
        """Read entities in the order of how near their vectors are to one, the nearest first.

        Pieces end where the order is certain. Entities without such a vector come last.
        None if that cannot be said cheaply.
        """
        ...

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return which words an attribute has; None if that is not known without reading the collection."""
        ...

    def fulltext_search(
        self, collection: Collection, wanted: TextQuery, formula: RelevanceFormula | None, worths: Sequence[TermWeight]
    ) -> Iterator[Iterable[tuple[bytes, bytes]]] | None:
        """Read the entities whose texts have some words. There may be others among them.

        With a formula the best come first, and pieces end where that is certain; without one they come in the order of
        a scan. None if it is cheaper to read the collection.
        """
        ...

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by their uuids: stored forms, None where there is none."""
        ...

    def fetch_as_scanned(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Do as `fetch` for one to whom the state that scans see will do, which may take less time."""
        ...

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        ...

    def points(self, collection: Collection, wanted: SeriesQuery) -> Sequence[SeriesPoints]:
        """Read points of time series."""
        ...


@runtime_checkable
class WritingStore(Store, Protocol):
    """A store that can be written."""

    def write(
        self, collection: Collection, changes: Sequence[Mutation], *, atomic: bool, key: str | None = None
    ) -> Sequence[WriteOutcome]:
        """Make changes, in order; with `atomic` all of those in one shard or none of them.

        Under an idempotency `key` they are made at most once, and have the same ends each time.
        """
        ...

    def back_off(self) -> bool:
        """Wait a while after a conflict, and show the latest data from then on; False if the time is nearly up."""
        ...

    def swap_record(self, key: str, fingerprint: bytes, expected: bytes | None, wanted: bytes) -> bytes:
        """Set the record of an idempotency key if it has the expected value (None: only read it).

        Returns its value afterwards, which is empty if there is none. A record with another fingerprint ends the query.
        """
        ...

    def lock(self, collections: Sequence[str]) -> None:
        """Wait until no other query holds these collections, hold them, and show the latest data from then on."""
        ...

    def unlock(self) -> None:
        """Release them. The end of the query does that, too."""
        ...
