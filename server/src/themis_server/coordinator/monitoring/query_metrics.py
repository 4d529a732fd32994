"""The query metrics of a node."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from typing import Final, get_args

from themis_server.coordinator.monitoring.tracked import TrackedQuery
from themis_server.coordinator.request import ReadMode
from themis_server.coordinator.workers.admission import AdmissionQueue
from themis_server.coordinator.workers.running_query import ACTIVE_STATES
from themis_server.observability.instruments import Instruments
from themis_server.observability.metrics import value_of
from themis_server.query.routing import Strategy

_FINAL_STATES: Final = ("ended", "failed", "stopped")


class QueryMetrics:
    """Counts queries when they finish, and samples the active ones at each scrape."""

    def __init__(
        self,
        instruments: Instruments,
        admission: AdmissionQueue,
        active: Callable[[], Iterable[TrackedQuery]],
        workers: Callable[[], int],
    ) -> None:
        """Register the metrics.

        Args:
            instruments: the metrics of the node.
            admission: the queue that queries pass before they run on a worker.
            active: returns the active queries.
            workers: returns the number of worker processes.
        """
        self._instruments = instruments
        self._outcomes = {state: instruments.queries.labels(state) for state in _FINAL_STATES}
        self._cached, self._inline = instruments.queries.labels("remembered"), instruments.queries.labels("brief")
        self.strategies = {name: instruments.query_routing.labels(name) for name in get_args(Strategy)}
        self._unqueued_before: float = 0
        self._admission = admission
        self.count_cached = self._cached.inc
        """Counts a query served from the result cache."""
        self.count_inline = self._inline.inc
        """Counts a query that ran inline."""
        self._active = active
        self._workers = workers
        instruments.registry.before_scrape(self._update_gauges)
        instruments.take_query_peak = self._take_peak

    def count_finished(self, query: TrackedQuery) -> None:
        """Count a finished query."""
        self._outcomes[query.state].inc()
        if query.strategy is not None and not query.request.explain:
            self.strategies[query.strategy].inc()
        self._instruments.query_seconds.observe(query.execution_s)

    def count_restart(self, mode: ReadMode) -> None:
        """Count a query that starts again in order to see whole transactions."""
        self._instruments.query_restarts.labels(mode.name.lower()).inc()

    def _take_peak(self) -> int:
        # Inline and cached queries take no slot. They run one at a time, on the event loop.
        before, self._unqueued_before = self._unqueued_before, value_of(self._cached) + value_of(self._inline)
        return max(self._admission.take_peak(), int(self._unqueued_before > before))

    def _update_gauges(self) -> None:
        queries = list(self._active())
        states = Counter([query.state for query in queries])
        for state in ACTIVE_STATES:
            self._instruments.queries_now.labels(state).set(states[state])
        self._instruments.query_workers.set(self._workers())
        self._instruments.query_memory_bytes.set(sum([query.memory_bytes() for query in queries]))
