"""The statement cache: what a node knows about the statements that it has seen recently.

Applications send the same statement again and again, with different bind parameters or literals. The cache saves
validating the request options again (`api`), and records whether a statement can run inline (`attempt`). Compiled plans
are kept by `prepared`.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable
from dataclasses import dataclass, field
from typing import Final

from cachetools import LRUCache

from themis_server.coordinator.inline.prepared import text_max
from themis_server.coordinator.inline.shared_setup import SharedSetup
from themis_server.coordinator.request import QueryRequest
from themis_server.query.cost.choices import LastChoices
from themis_server.query.parser.shapes import split_literals
from themis_server.query.planning import Plan
from themis_server.security.rights import Principal

_TEMPLATES_MAX: Final = 512
_HISTORIES_MAX: Final = 1 << 15
_SCORE_MAX: Final = 16
_FIRST_SCORE: Final = 4
_PENALTY: Final = 2
"""So a statement stays inline while two of three attempts are short."""
PROBE_EVERY: Final = 32
"""One in this many executions of any other is still attempted."""
_READS_GROWTH_MAX: Final = 2
_READS_DECAY: Final = 0.9
_READS_SLACK: Final = 32
_UNESTIMATED_READS_MAX: Final = 500
_CHEAPER: Final = 4
"""An execution that reads this many times fewer documents than one over the budget is worth an attempt."""


@dataclass(slots=True)
class InlineScore:
    """How the inline attempts of a statement have ended in one namespace, or those with one set of costly values."""

    execution_s: float = 0.0
    """How long the last successful attempt took."""
    needs_barrier: bool = False
    """Whether an attempt has had to wait for all shards. If so, later ones do not first wait for single keys."""
    has_costly_values: bool = False
    costly_documents: int = 0
    """How many documents a worker last read for such values."""
    last_choices: LastChoices = field(default_factory=LastChoices)
    last_reads: float = 0
    """The most values and index entries that recent attempts with those choices have read."""
    score: int = _FIRST_SCORE
    """A saturating counter that short attempts raise, and others lower. At 0, executions go straight to a worker."""
    setup: SharedSetup | None = None
    """Set if an attempt has needed one since the last success."""
    _skips: int = 0

    @property
    def reads_max(self) -> float:
        """How much an attempt may read that repeats the last choices."""
        return _READS_GROWTH_MAX * self.last_reads + _READS_SLACK

    def record_reads(self, plan: Plan, reads: int, *, is_repeated: bool) -> None:
        """Record what the last choices have read. They are not repeated if that dwarfs the cost of estimates."""
        self.last_reads = max(reads, _READS_DECAY * self.last_reads if is_repeated else 0)
        if self.reads_max > _UNESTIMATED_READS_MAX or (plan.alternatives is None and plan.default_block is None):
            self.last_choices.space = None

    def skip(self) -> bool:
        """Whether this execution goes straight to a worker."""
        if self.score:
            return False
        self._skips = (self._skips + 1) % PROBE_EVERY
        return self._skips > 0

    def record_success(self, execution_s: float, is_long: bool = False) -> None:
        """Record an attempt that has computed all rows."""
        self.execution_s, self.setup = execution_s, None
        if is_long:
            self.record_failure()
        elif self.score < _SCORE_MAX:
            self.score += 1

    def record_failure(self) -> None:
        """Record an attempt that exceeded the budget."""
        self.score = max(self.score - _PENALTY, 0)

    def request_setup(self) -> bool:
        """Record that an attempt lacks a collection or index files; return False if a worker has had its chance."""
        self.setup = self.setup or SharedSetup()
        return self.setup.is_pending

    def resume(self) -> None:
        """Attempt the next execution."""
        self.score = self.score or 1


class StatementCache:
    """Keys are hashes of a text without its literals: a collision only costs time. Event loop only."""

    def __init__(self, restrictions_of: Callable[[Principal], Hashable] = lambda _: None) -> None:
        self._restrictions_of = restrictions_of
        self.templates = LRUCache[Hashable, QueryRequest](_TEMPLATES_MAX)
        """Requests without text, bind parameters and session, by their unparsed options."""
        self._inlinable = LRUCache[int, bool](_HISTORIES_MAX)
        self._histories = LRUCache[tuple[int, str], InlineScore](_HISTORIES_MAX)
        """By namespace, so that a large tenant sends no other to a worker."""
        self._costly = LRUCache[int, InlineScore](_HISTORIES_MAX)
        """By values, so that repeating costly ones sends no others to a worker."""

    def allow_inline(self, request: QueryRequest) -> None:
        """Let a statement be attempted inline."""
        self._inlinable[statement_key(request)] = True

    def history(self, request: QueryRequest) -> InlineScore | None:
        """Return the history that applies to a request; None if it must not be attempted inline."""
        statement = statement_key(request)
        history = self._histories.get((statement, request.namespace))
        if history is None:
            if not (request.prefer_inline or self._inlinable.get(statement)):
                return None
            if min(len(request.text), sum(map(len, split_literals(request.text)[0]))) > text_max(request):
                return None
            self._histories[statement, request.namespace] = history = InlineScore()
        return (history.has_costly_values and self._costly.get(self._values_key(request))) or history

    def record_failure(self, request: QueryRequest, history: InlineScore) -> None:
        """Record an attempt over the budget. The same values count against their statement only once."""
        history.record_failure()
        if (own := self.own_history(request, history)) is not history:
            own.record_failure()

    def record_worker(self, request: QueryRequest, documents: int) -> None:
        """Record how many documents a worker has read; after cheap values, the statement is attempted again."""
        history = self._histories.get((statement_key(request), request.namespace))
        if history is not None and self._values_key(request) in self._costly:
            history.costly_documents = documents
        elif history is not None and documents * _CHEAPER < history.costly_documents:
            history.resume()

    def own_history(self, request: QueryRequest, history: InlineScore) -> InlineScore:
        """Return the history of values that exceed the budget, or whose result is worth caching."""
        history.has_costly_values = True
        if (own := self._costly.get(key := self._values_key(request))) is None:
            self._costly[key] = own = InlineScore(needs_barrier=history.needs_barrier)
        return own

    def _values_key(self, request: QueryRequest) -> int:
        """The attributes of a restricted caller are values too: one tenant may have far more rows than the others."""
        restrictions = self._restrictions_of(request.principal)
        return hash((request.text, request.params, request.namespace, not request.fragment_shards, restrictions))


def statement_key(request: QueryRequest) -> int:
    """Return what the executions of a statement share, whatever their values."""
    return hash((split_literals(request.text)[0], not request.fragment_shards))
