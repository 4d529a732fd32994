"""The execution context of a query, which is passed to every function and operator."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Sequence
from copy import copy
from random import Random
from typing import TYPE_CHECKING, Any, Final, TypeVar

import msgspec

from themis_server.query.errors import Number, QueryError
from themis_server.query.scatter.store import ScatterStore
from themis_server.query.spill.space import SpillSpace
from themis_server.query.statistics import Statistics
from themis_server.query.store import Collection, Store

if TYPE_CHECKING:  # it computes index entries, whose expressions need a `Run`
    from themis_server.query.transactions.recording_store import RecordingStore

T = TypeVar("T")

WARNINGS_MAX: Final = 10
"""The default number of warnings returned with a result. Further ones are only counted."""


class Stats(msgspec.Struct, array_like=True):
    """Execution counters of a query."""

    writes_executed: int = 0
    writes_ignored: int = 0
    documents_scanned: int = 0
    documents_looked_up: int = 0
    full_count: int | None = None
    writes_in_parts: bool = False

    @property
    def documents_read(self) -> int:
        """How many documents were scanned or looked up."""
        return self.documents_scanned + self.documents_looked_up


def _ignore(change: str) -> None:
    """Discard a change, because the query is not profiled."""


class Run:
    """The store, the time, the randomness and the warnings of one execution."""

    __slots__ = (
        "_shared",
        "effects",
        "fails_on_warning",
        "is_replay",
        "key_random",
        "mismatch",
        "now_ms",
        "on_key_reads",
        "on_write_input",
        "orders_by_value",
        "random",
        "recorder",
        "report_change",
        "scatter",
        "seeks_mismatch",
        "spill",
        "statistics",
        "stats",
        "store",
        "uncommitted_revision",
        "warning_count",
        "warnings",
        "warnings_max",
    )

    def __init__(
        self,
        store: Store,
        *,
        now_ms: int,
        random: Random,
        fails_on_warning: bool = False,
        warnings_max: int = WARNINGS_MAX,
        spill: SpillSpace | None = None,
        statistics: Statistics | None = None,
    ) -> None:
        """Create the context.

        Args:
            store: where collections are read and written.
            now_ms: Unix time in milliseconds, fixed for the entire query.
            random: the source of randomness.
            fails_on_warning: whether the first warning ends the query.
            warnings_max: how many warnings are retained.
            spill: where operators put the rows that do not fit in memory; None: they never spill.
            statistics: what plans are costed from; None: rules alone choose them.
        """
        self.store = store
        self.scatter = store if isinstance(store, ScatterStore) else None
        """The store below any that tracks writes, if it reads by probes."""
        self.recorder: RecordingStore | None = None
        """Set if a commit validates the reads."""
        self.uncommitted_revision = ""
        """In an open transaction, a regular expression for the placeholders of revisions."""
        self.effects = b""
        """In an open transaction, the JSON of the `TransactionEffects` once the statement is evaluated."""
        self.spill = spill
        self.statistics = statistics
        self.now_ms = now_ms
        self.random = random
        self.key_random = random
        """Generates keys. Unlike `random`, it is not reseeded when a query that writes in parts is re-evaluated."""
        self.on_key_reads: Callable[[Collection, Sequence[bytes], Iterable[bytes | None]], None] | None = None
        """Is told of lookups by key that were served without the store, with their uuids and stored values."""
        self.on_write_input: Callable[[int], None] | None = None
        """Is told now and then how many input rows a write operation has collected."""
        self.report_change: Callable[[str], None] = _ignore
        """Tells a profile what an operator does in place of its plan."""
        self.is_replay = False
        """Whether the result is replayed from an earlier request with the same idempotency key."""
        self.mismatch: tuple[str, object] | None = None
        """The last numeric string that was ordered against a number, and that number."""
        self.seeks_mismatch = False
        """Whether every index lookup must look for one outside its range, and not only the first."""
        self.orders_by_value = False
        """Whether such a string counts as its number. Only `ordering_checks` sets it."""
        self.fails_on_warning = fails_on_warning
        self.warnings_max = warnings_max
        self.stats = Stats()
        self.warnings: list[tuple[Number, str]] = []
        self.warning_count = 0
        """The number of warnings, including those not retained."""
        self._shared: dict[Hashable, Any] = {}

    def speculative(self) -> Run:
        """Return a context for `ScatterStore.speculate`, whose warnings, counters and reads are not recorded."""
        assert self.scatter is not None
        other = Run(self.scatter, now_ms=self.now_ms, random=self.random, warnings_max=0, statistics=self.statistics)
        other.recorder = self.recorder  # for the same estimates
        other.seeks_mismatch = self.seeks_mismatch and self.mismatch is None
        return other

    def silent_copy(self) -> Run:
        """Return a context that reads the same data, and leaves the warnings, counters and randomness of this one."""
        other = copy(self)
        other.random, other.stats, other._shared = Random(0), Stats(), {}
        other.fails_on_warning, other.warnings, other.report_change = False, [], _ignore
        return other

    def begin_evaluation(self) -> None:
        """If reads are recorded, start again with none; raises `RestartError`."""
        if self.recorder is not None:
            self.recorder.begin_evaluation()
            if self.scatter is not None and not self.scatter.is_speculative:
                self.scatter.cache.invalidate()  # it is older than the reservation, and than the last writes

    def estimated_count(self, collection: Collection) -> int:
        """Return the size of a collection for choosing an access path. No result may depend on it."""
        if self.recorder is not None:
            return self.recorder.estimated_count(collection)
        return self.store.count(collection)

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
        """Record a warning. Returns None, the value of the offending expression.

        Raises:
            QueryError: `fails_on_warning` is set.
        """
        if self.fails_on_warning:
            raise QueryError(number, detail)
        self.warning_count += 1
        if len(self.warnings) < self.warnings_max:
            self.warnings.append((number, detail))
        return None
