"""Recently finished queries, retained so that a client can fetch a last batch whose response was lost."""

from __future__ import annotations

import asyncio
from typing import Final

from cachetools import FIFOCache

from themis_server.coordinator.monitoring.tracked import TrackedQuery

_BYTES_MAX: Final = 32 << 20
_COUNT_MAX: Final = 1000


class FinishedQueries:
    """Retains each query for its cursor's idle timeout; the oldest are evicted earlier if there are too many."""

    def __init__(self) -> None:
        self._queries = FIFOCache[str, TrackedQuery](_BYTES_MAX, getsizeof=_weight)

    def get(self, token: str) -> TrackedQuery | None:
        """Return the query with a cursor token."""
        return self._queries.get(token)

    def add(self, query: TrackedQuery) -> None:
        """Retain a finished query if a client holds a cursor for it."""
        if query.last is None or (query.state == "ended" and query.last.number == 1):
            return
        if _weight(query) > _BYTES_MAX:
            return
        self._queries[query.token] = query
        asyncio.get_running_loop().call_later(query.request.idle_ttl_s, self.remove, query.token)

    def all(self) -> list[TrackedQuery]:
        """Return the retained queries."""
        return list(self._queries.values())

    def remove(self, token: str) -> TrackedQuery | None:
        """Remove a query and return it."""
        return self._queries.pop(token, None)


def _weight(query: TrackedQuery) -> int:
    """Return the retained bytes; the minimum bounds the number of entries."""
    body = b"" if query.last is None else query.last.body
    return max(len(body) + len(query.request.params), _BYTES_MAX // _COUNT_MAX)
