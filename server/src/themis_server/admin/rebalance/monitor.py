"""Reports the metrics of rebalances."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from typing import get_args

from themis_server.admin.rebalance.records import RebalanceRecords
from themis_server.admin.rebalance.status import Progress, ProgressReader
from themis_server.clock import Clock
from themis_server.metadata.rebalance.job import State, StepState
from themis_server.observability.instruments import Instruments


class RebalanceMonitor:
    """Runs on every node, and reports a rebalance while `is_elected`."""

    def __init__(
        self,
        records: RebalanceRecords,
        progress: ProgressReader,
        clock: Clock,
        metrics: Instruments,
        is_elected: Callable[[], bool],
    ) -> None:
        self._records = records
        self._progress = progress
        self._now_s = clock.monotonic_s
        self._metrics = metrics
        self._is_elected = is_elected
        self._mark_since: tuple[object, float] = None, 0.0

    async def run_once(self) -> None:
        """Report the last rebalance. An active one calls `report` itself."""
        last, is_elected = self._records.latest, self._is_elected()
        if is_elected and last is not None and last.is_active:
            self._report_stall()
            return
        self.report(await self._progress.of(last) if is_elected and last is not None else None)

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
