"""Queries in the metrics of the node."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from typing import Final

from themis_server.coordinator.running_query import Query
from themis_server.observability.instruments import Instruments

_STATES: Final = ("waiting", "running", "idle")
_ENDS: Final = ("ended", "failed", "stopped")


class Figures:
    """Counts queries when they end, and looks at the others when somebody reads the metrics."""

    def __init__(
        self, instruments: Instruments, living: Callable[[], Iterable[Query]], workers: Callable[[], int]
    ) -> None:
        """Prepare.

        Args:
            instruments: the metrics of the node.
            living: returns the queries that have not ended.
            workers: returns how many processes there are for queries.
        """
        self._instruments = instruments
        self._ends = {end: instruments.queries.labels(end) for end in _ENDS}
        self.remembered = instruments.queries.labels("remembered").inc
        """Takes note of a query that was answered from memory."""
        self.brief = instruments.queries.labels("brief").inc
        """Takes note of a query that the node has answered itself."""
        self._living = living
        self._workers = workers
        instruments.registry.before_scrape(self._look)

    def ended(self, query: Query) -> None:
        """Take note of a query that has ended."""
        self._ends[query.state].inc()
        self._instruments.query_seconds.observe(query.worked_s)

    def _look(self) -> None:
        queries = list(self._living())
        states = Counter([query.state for query in queries])
        for state in _STATES:
            self._instruments.queries_now.labels(state).set(states[state])
        self._instruments.query_workers.set(self._workers())
        self._instruments.query_memory_bytes.set(sum([query.taken_bytes() for query in queries]))
