"""The slow query log: the most recent slow queries, and a log line for each. Bind parameter values are in neither."""

from __future__ import annotations

from collections import deque
from typing import Final

from themis_server.coordinator.monitoring.query_info import QueryInfo
from themis_server.observability.confidential import is_hiding, keyed_hash
from themis_server.observability.log import get_logger

_ENTRIES_MAX: Final = 100
_log = get_logger(__name__).limited(burst=20)


class SlowQueryLog:
    """Records the queries whose execution time has reached `query.slow_s`."""

    def __init__(self) -> None:
        self._latest: deque[QueryInfo] = deque(maxlen=_ENTRIES_MAX)

    def record(self, query: QueryInfo) -> None:
        """Record a slow query."""
        self._latest.appendleft(query)
        text = {"query_hash": keyed_hash(query.query)} if is_hiding() else {"query": query.query}
        _log.warning(
            "query.slow",
            query_id=query.query_id,
            namespace=query.namespace,
            exc=None,
            **text,
            duration_s=round(query.running_s, 3),
            rows=query.rows,
            state=query.state,
        )

    def latest(self) -> list[QueryInfo]:
        """Return the recorded queries, newest first."""
        return list(self._latest)
