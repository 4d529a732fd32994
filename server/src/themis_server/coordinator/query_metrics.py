"""Queries in the metrics of the node."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from typing import Final

from themis_server.coordinator.running_query import RunningQuery
from themis_server.observability.instruments import Instruments

_ACTIVE_STATES: Final = ("waiting", "running", "idle")
_FINAL_STATES: Final = ("ended", "failed", "stopped")


class QueryMetrics:
    """Counts queries when they end, and looks at the others when somebody reads the metrics."""

    def __init__(
        self, instruments: Instruments, living: Callable[[], Iterable[RunningQuery]], workers: Callable[[], int]
    ) -> None:
        """Prepare.

        Args:
            instruments: the metrics of the node.
            living: returns the queries that have not ended.
            workers: returns how many processes there are for queries.
        """
        self._instruments = instruments
        self._outcomes = {end: instruments.queries.labels(end) for end in _FINAL_STATES}
        self.count_cached = instruments.queries.labels("remembered").inc
        """Takes note of a query that was answered from memory."""
        self.count_inline = instruments.queries.labels("brief").inc
        """Takes note of a query that the node has answered itself."""
        self._active = living
        self._workers = workers
        instruments.registry.before_scrape(self._update_gauges)

    def count_finished(self, query: RunningQuery) -> None:
        """Take note of a query that has ended."""
        self._outcomes[query.state].inc()
        self._instruments.query_seconds.observe(query.execution_s)

    def _update_gauges(self) -> None:
        queries = list(self._active())
        states = Counter([query.state for query in queries])
        for state in _ACTIVE_STATES:
            self._instruments.queries_now.labels(state).set(states[state])
        self._instruments.query_workers.set(self._workers())
        self._instruments.query_memory_bytes.set(sum([query.memory_bytes() for query in queries]))
