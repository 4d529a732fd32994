"""The statement cache: what a node knows about the query texts that it has seen recently.

Applications send the same text again and again with different bind parameters. One entry per text saves validating the
request options again (`api`) and records whether the text can run inline (`inline`). Compiled plans are cached by
`query.planning`.
"""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass
from typing import Final

from themis_server.coordinator.request import QueryRequest
from themis_server.lru import LruCache

_STATEMENTS_MAX: Final = 512


@dataclass(slots=True)
class CachedStatement:
    """The cached state of one query text."""

    template: QueryRequest | None = None
    """The latest request with this text, without bind parameters and session."""
    template_key: Hashable = None
    """The unparsed options that `template` was built from."""
    can_inline: bool = False
    """Whether a worker has reported that the plan is small enough for the event loop."""
    inline_skips: int = 0
    """How many more executions go straight to a worker, because the last inline attempt exceeded its budget."""


class StatementCache(LruCache[str, CachedStatement]):
    """Maps query texts to their cached state. Event loop only."""

    def __init__(self) -> None:
        super().__init__(_STATEMENTS_MAX)

    def get_or_add(self, text: str) -> CachedStatement:
        """Return the entry of a text, creating it if necessary."""
        statement = self.get(text)
        if statement is None:
            statement = CachedStatement()
            self.put(text, statement)
        return statement
