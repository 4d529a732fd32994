"""The execution context of a query, which is passed to every function and operator."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Sequence
from copy import copy
from random import Random, SystemRandom
from typing import Any, Final, TypeVar

import msgspec

from themis_server.query.commit.read_set import ReadSet
from themis_server.query.errors import Number, QueryError
from themis_server.query.scatter.store import ScatterStore
from themis_server.query.spill.space import SpillSpace
from themis_server.query.statistics import Statistics
from themis_server.query.store import CachingStore, Collection, Store
from themis_server.security.restrictions import Restrictions

T = TypeVar("T")

WARNINGS_MAX: Final = 10
"""The default number of warnings returned with a result. Further ones are only counted."""
_NO_NULL_IN_WRITES: Final = (
    ". A query that writes does not go on with null instead: exclude such values with an earlier FILTER, or a condition"
)


class Stats(msgspec.Struct, array_like=True):
    """Execution counters of a query."""

    writes_executed: int = 0
    writes_ignored: int = 0
    documents_scanned: int = 0
    documents_looked_up: int = 0
    full_count: int | None = None
    writes_in_parts: bool = False
    writes_cascaded: int = 0

    @property
    def documents_read(self) -> int:
        """How many documents were scanned or looked up."""
        return self.documents_scanned + self.documents_looked_up


def _ignore(change: str) -> None:
    """Discard a change, because the query is not profiled."""


class Run(msgspec.Struct, eq=False):
    """The store, the time, the randomness and the warnings of one execution."""

    store: Store
    """Change it only by `read_from`."""
    now_ms: int
    """Unix time in milliseconds, fixed for the entire query."""
    random: Random
    fails_on_warning: bool = False
    """Whether the first warning ends the query."""
    warnings_max: int = WARNINGS_MAX
    """How many warnings are retained."""
    spill: SpillSpace | None = None
    """Where operators put the rows that do not fit in memory; None: they never spill."""
    statistics: Statistics | None = None
    """What plans are costed from; None: rules alone choose them."""

    restrictions: Restrictions | None = None
    """Those of the caller, if it has any (see `query.policies.store`)."""
    wrap_store: Callable[[Store], Store] | None = None
    """Set if they hide rows or fields: it returns a store that does not show those."""
    _unrestricted: Store | None = None

    is_writing: bool = False
    """Whether the statement writes, so that it must not go on with null in place of a value."""
    reads_only_targets: bool = False
    """See `WriteSummary`."""
    scatter: ScatterStore | None = None
    """The store below any that tracks writes, if it reads by probes."""
    recorder: ReadSet | None = None
    """Set if a commit validates all reads."""
    uncommitted_revision: str = ""
    """In an open transaction, a regular expression for the placeholders of revisions."""
    placeholder_prefix: bytes = b""
    """Set while the evaluation must not compute with the placeholders of revisions."""
    effects: bytes = b""
    """In an open transaction, the JSON of the `TransactionEffects` once the statement is evaluated."""
    key_random: Random = SystemRandom()
    """Generates keys. It begins as `random`, but is not reseeded when a query that writes in parts is re-evaluated."""
    on_key_reads: Callable[[Collection, Sequence[bytes], Iterable[bytes | None]], None] | None = None
    """Is told of lookups by key that were served without the store, with their uuids and stored values."""
    on_write_input: Callable[[int], None] | None = None
    """Is told now and then how many input rows a write operation has collected."""
    report_change: Callable[[str], None] = _ignore
    """Tells a profile what an operator does in place of its plan."""
    should_yield: Callable[[], bool] | None = None
    """Is asked before each statement of an inline script. If it agrees, the program yields `SUSPENDED` first."""
    is_replay: bool = False
    """Whether the result is replayed from an earlier request with the same idempotency key."""
    checks_encodings: bool = False
    """Whether a comparison fails at a decimal, duration or time that is stored as text in another encoding."""
    rejects_mismatch: bool = False
    """Whether it also fails at any other numeric string that it orders against a number."""
    rejects_strings: bool = False
    """Whether it fails at every string that it orders against a number, as in a check constraint."""
    mismatch: tuple[str, object] | None = None
    """The last numeric string that was ordered against a number, and that number."""
    seeks_mismatch: bool = False
    """Whether every index lookup must look for one outside its range, and not only the first."""
    orders_by_value: bool = False
    """Whether such a string counts as its number. Only `ordering_checks` sets it."""
    inline_store: CachingStore | None = None
    """That of an inline query. What it knows holds only while it is `store`, with no other on top."""
    stats: Stats = msgspec.field(default_factory=Stats)
    warnings: list[tuple[Number, str]] = []
    warning_count: int = 0
    """The number of warnings, including those not retained."""
    _shared: dict[Hashable, Any] = {}

    def __post_init__(self) -> None:
        self.key_random = self.random
        if isinstance(self.store, ScatterStore):
            self.scatter = self.store

    @property
    def unrestricted(self) -> Store:
        """The store below the restrictions. What is read there must reach no expression, error or warning."""
        return self.store if self._unrestricted is None else self._unrestricted

    def read_from(self, store: Store) -> None:
        """Change the store below the restrictions."""
        if self.wrap_store is None:
            self.store = store
        else:
            self.store, self._unrestricted = self.wrap_store(store), store

    def for_planning(self) -> Run:
        """Return a context with the same store, and without statistics and warnings."""
        return self._with_restrictions(Run(self.unrestricted, now_ms=self.now_ms, random=self.random))

    def _with_restrictions(self, other: Run) -> Run:
        other.restrictions, other.wrap_store = self.restrictions, self.wrap_store
        other.read_from(other.store)
        return other

    def speculative(self) -> Run:
        """Return a context for `ScatterStore.speculate`, whose warnings, counters and reads are not recorded."""
        assert self.scatter is not None
        other = Run(self.scatter, now_ms=self.now_ms, random=self.random, warnings_max=0, statistics=self.statistics)
        other.recorder = self.recorder  # for the same estimates
        other.seeks_mismatch = self.seeks_mismatch and self.mismatch is None
        return self._with_restrictions(other)

    def silent_copy(self) -> Run:
        """Return a context that reads the same data, and leaves the warnings, counters and randomness of this one."""
        other = copy(self)
        other.random, other.stats, other._shared = Random(0), Stats(), {}
        other.fails_on_warning, other.warnings, other.report_change = False, [], _ignore
        other.is_writing = False
        return other

    def estimated_count(self, collection: Collection) -> int:
        """Return the size of a collection for choosing an access path. No result may depend on it."""
        if self.recorder is not None:
            return self.recorder.estimated_count(collection)
        return self.unrestricted.count(collection)

    def shared(self, key: Hashable, make: Callable[[], T]) -> T:
        """Return a value shared by the operators of this execution, creating it on first use."""
        if key not in self._shared:
            self._shared[key] = make()
        found: T = self._shared[key]
        return found

    def clear_shared(self) -> None:
        """Drop the shared values, because the data they were derived from has changed."""
        self._shared.clear()

    def notify(self, number: Number, detail: str) -> None:
        """Record a warning about a weaker guarantee. It comes first, and does not fail the query."""
        self.warning_count += 1
        self.warnings = [(number, detail), *self.warnings][: self.warnings_max]

    def warn(self, number: Number, detail: str) -> Any:
        """Record a warning about an expression that has no value. Returns None, which takes its place.

        Raises:
            QueryError: the statement writes, or `fails_on_warning` is set.
        """
        if self.is_writing:
            raise QueryError(number, detail + _NO_NULL_IN_WRITES)
        self.advise(number, detail)

    def advise(self, number: Number, detail: str) -> None:
        """Record a warning that replaces no value; raises `QueryError` if `fails_on_warning` is set."""
        if self.fails_on_warning:
            raise QueryError(number, detail)
        self.warning_count += 1
        if len(self.warnings) < self.warnings_max:
            self.warnings.append((number, detail))
