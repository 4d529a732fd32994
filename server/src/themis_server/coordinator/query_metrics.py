"""The query metrics of a node."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from typing import Final

from themis_server.coordinator.running_query import RunningQuery
from themis_server.observability.instruments import Instruments

_ACTIVE_STATES: Final = ("waiting", "running", "idle")
_FINAL_STATES: Final = ("ended", "failed", "stopped")


class QueryMetrics:
    """Counts queries when they finish, and samples the active ones at each scrape."""

    def __init__(
        self, instruments: Instruments, active: Callable[[], Iterable[RunningQuery]], workers: Callable[[], int]
    ) -> None:
        """Register the metrics.

        Args:
            instruments: the metrics of the node.
            active: returns the active queries.
            workers: returns the number of worker processes.
        """
        self._instruments = instruments
        self._outcomes = {state: instruments.queries.labels(state) for state in _FINAL_STATES}
        self.count_cached = instruments.queries.labels("remembered").inc
        """Counts a query served from the result cache."""
        self.count_inline = instruments.queries.labels("brief").inc
        """Counts a query that ran inline."""
        self._active = active
        self._workers = workers
        instruments.registry.before_scrape(self._update_gauges)

    def count_finished(self, query: RunningQuery) -> None:
        """Count a finished query."""
        self._outcomes[query.state].inc()
        self._instruments.query_seconds.observe(query.execution_s)

    def _update_gauges(self) -> None:
        queries = list(self._active())
        states = Counter([query.state for query in queries])
        for state in _ACTIVE_STATES:
            self._instruments.queries_now.labels(state).set(states[state])
        self._instruments.query_workers.set(self._workers())
        self._instruments.query_memory_bytes.set(sum([query.memory_bytes() for query in queries]))
