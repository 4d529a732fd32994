"""Starts automatic rebalances on the elected controller, and reports the metrics of rebalances."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from typing import Final, get_args

from themis_server.admin.rebalance.operations import RebalanceOperations, data_nodes
from themis_server.admin.rebalance.records import RebalanceRecords
from themis_server.admin.rebalance.status import Progress, ProgressReader
from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.metadata.rebalance.job import Job, State, StepState
from themis_server.metadata.topology import Topology, TopologyView
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger

_QUIET_S: Final = 10.0
"""An automatic rebalance waits this long for more nodes to join."""
_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class RebalanceMonitor:
    """Runs on every node, and acts while `is_elected`. With `automatic`, it grows the cluster as nodes join."""

    def __init__(
        self,
        operations: RebalanceOperations,
        records: RebalanceRecords,
        progress: ProgressReader,
        view: TopologyView,
        health: ClusterHealth,
        clock: Clock,
        metrics: Instruments,
        is_elected: Callable[[], bool],
        *,
        automatic: bool,
    ) -> None:
        self._operations = operations
        self._records = records
        self._progress = progress
        self._view = view
        self._health = health
        self._now_s = clock.monotonic_s
        self._metrics = metrics
        self._is_elected = is_elected
        self._automatic = automatic
        self._nodes_since = 0, 0.0
        self._mark_since: tuple[object, float] = None, 0.0

    async def run_once(self) -> None:
        """Start a rebalance if one is due. An active one calls `report` itself."""
        last, is_elected = self._records.latest, self._is_elected()
        if is_elected and last is not None and last.is_active:
            self._report_stall()
            return
        self.report(await self._progress.of(last) if is_elected and last is not None else None)
        try:
            if is_elected and self._should_grow(self._view.current, last) and await self._records.read() == last:
                await self._operations.grow()
        except ThemisServerError as error:
            _log.warning("rebalance.step.failed", why=str(error))

    def _should_grow(self, topology: Topology, last: Job | None) -> bool:
        nodes = data_nodes(topology)
        if nodes != self._nodes_since[0]:
            self._nodes_since = nodes, self._now_s()
        # Only new nodes count: what an operator has canceled or removed since they joined stays so.
        return (
            self._automatic
            and nodes > max(len(topology.shards_in_service), 0 if last is None else last.nodes)
            and self._now_s() - self._nodes_since[1] >= _QUIET_S
            and all(map(self._health.is_ready, topology.shards_in_service))
        )

    def report(self, progress: Progress | None) -> None:
        """Set the metrics."""
        metrics, job = self._metrics, None if progress is None else progress.job
        steps = Counter([] if job is None else [step.state for step in job.steps])
        for state in get_args(State):
            metrics.rebalance_state.labels(state).set(int(job is not None and job.state == state))
        for state in get_args(StepState):
            metrics.rebalance_moves.labels(state).set(steps[state])
        copied, total = (0, 0) if progress is None else (progress.copied_bytes, progress.total_bytes)
        metrics.rebalance_bytes.labels("copied").set(copied)
        metrics.rebalance_bytes.labels("remaining").set(total - copied)
        moved = 0 if progress is None else progress.moved_bytes
        mark = (job.id, steps, moved) if job is not None and job.state in ("running", "canceling") else None
        if mark is None or mark != self._mark_since[0]:
            self._mark_since = mark, self._now_s()
        self._report_stall()

    def _report_stall(self) -> None:
        mark, since_s = self._mark_since
        self._metrics.rebalance_stalled.set(0 if mark is None else round(self._now_s() - since_s))
