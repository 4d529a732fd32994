"""The statement cache: what a node knows about the query texts that it has seen recently.

Applications send the same text again and again with different bind parameters. One entry per text saves validating the
request options again (`api`) and records whether the text can run inline (`inline`). Compiled plans are cached by
`query.planning`.
"""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, field
from typing import Final

from themis_server.coordinator.request import QueryRequest
from themis_server.lru import LruCache

_STATEMENTS_MAX: Final = 512
_HISTORIES_MAX: Final = 1 << 15
_SKIPS_MAX: Final = 1023


@dataclass(slots=True)
class InlineHistory:
    """How the inline attempts of a text have ended in one namespace. Its cost varies with parameters and data."""

    execution_s: float = 0.0
    """How long the last successful attempt took."""
    needs_barrier: bool = False
    """Whether an attempt has had to wait for all shards. If so, later ones do not first wait for single keys."""
    _skips: int = 0
    _next_skips: int = 0

    def skip(self) -> bool:
        """Whether this execution goes straight to a worker."""
        self._skips -= 1
        return self._skips >= 0

    def record_success(self, execution_s: float) -> None:
        """Record an attempt within the budget."""
        self.execution_s, self._next_skips = execution_s, 0

    def record_failure(self) -> None:
        """Record an attempt that exceeded the budget. Each in a row doubles the pause before the next."""
        self._skips, self._next_skips = self._next_skips, min(2 * self._next_skips + 1, _SKIPS_MAX)


@dataclass(slots=True)
class CachedStatement:
    """The cached state of one query text."""

    template: QueryRequest | None = None
    """The latest request with this text, without bind parameters and session."""
    template_key: Hashable = None
    """The unparsed options that `template` was built from."""
    can_inline: set[bool] = field(default_factory=set)
    """Whether a worker has reported that it can be interrupted: as a fragment (True), and as a whole (False)."""


class StatementCache(LruCache[str, CachedStatement]):
    """Maps query texts to their cached state. Event loop only."""

    def __init__(self) -> None:
        super().__init__(_STATEMENTS_MAX)
        self._histories = LruCache[int, InlineHistory](_HISTORIES_MAX)

    def history(self, request: QueryRequest) -> InlineHistory:
        """Return the history of a text in a namespace, so that a large tenant sends no other to a worker."""
        key = hash((request.text, request.namespace, not request.fragment_shards))  # a collision only costs time
        history = self._histories.get(key)
        if history is None:
            self._histories.put(key, history := InlineHistory())
        return history

    def get_or_add(self, text: str) -> CachedStatement:
        """Return the entry of a text, creating it if necessary."""
        statement = self.get(text)
        if statement is None:
            statement = CachedStatement()
            self.put(text, statement)
        return statement
