"""Queries that have ended lately: their last answers may have got lost, and are asked for again."""

from __future__ import annotations

import asyncio
from typing import Final

from themis_server.coordinator.running_query import RunningQuery

_BYTES_MAX: Final = 32 << 20
_COUNT_MAX: Final = 1000


class FinishedQueries:
    """Keeps them for as long as their cursors would wait, and the oldest less long when they take too much."""

    def __init__(self) -> None:
        self._queries: dict[str, RunningQuery] = {}
        self._bytes = 0

    def get(self, token: str) -> RunningQuery | None:
        """Return a query by what its cursors are known by."""
        return self._queries.get(token)

    def add(self, query: RunningQuery) -> None:
        """Keep a query that has ended, if anybody has a cursor that leads to it."""
        if query.last is None or (query.state == "ended" and query.last.number == 1):
            return
        self._queries[query.token] = query
        self._bytes += len(query.last.body) + len(query.request.params)
        asyncio.get_running_loop().call_later(query.request.idle_ttl_s, self.remove, query.token)
        while self._bytes > _BYTES_MAX or len(self._queries) > _COUNT_MAX:
            self.remove(next(iter(self._queries)))

    def remove(self, token: str) -> RunningQuery | None:
        """Forget a query, and return it."""
        query = self._queries.pop(token, None)
        if query is not None and query.last is not None:
            self._bytes -= len(query.last.body) + len(query.request.params)
        return query
