"""The progress of a rebalance: its record, combined with what the movers report."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final, NamedTuple, Protocol

from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.metadata.rebalance import scheduler
from themis_server.metadata.rebalance.job import Job, Step
from themis_server.metadata.topology.model import Move

_ASK_TIMEOUT_S: Final = 2.0
_MS_PER_S: Final = 1000
_SAMPLE_EVERY_MS: Final = 600_000
_COPY_SHARE: Final = 0.8
"""About how much of a move's time the copy takes; the verification and the purge take the rest."""
_NO_RESPONSE: Final = "its source does not respond"
_CLEANING_UP: Final = "cleaning up"


class MoverReport(Protocol):
    """What the leader of a move's source reports."""

    @property
    def phase(self) -> str:
        """The step that it is at."""
        ...

    @property
    def copied_bytes(self) -> int:
        """What it has copied."""
        ...


class StepProgress(NamedTuple):
    """The progress of one move; None means unknown, or not applicable."""

    step: Step
    copied_bytes: int = 0
    phase: str | None = None
    waiting_for: str | None = None
    bytes_per_s: float = 0.0

    @property
    def total_bytes(self) -> int:
        """The estimate, corrected by what has been copied."""
        return max(self.step.size_bytes, self.copied_bytes)

    @property
    def work_done(self) -> float:
        """The part of its estimated bytes that corresponds to the part of its work that is done."""
        share = (
            1.0 if self.step.state == "done" else (1 + _COPY_SHARE) / 2 if self.phase == _CLEANING_UP else _COPY_SHARE
        )
        return share * min(self.copied_bytes, self.step.size_bytes)

    @property
    def eta_s(self) -> int | None:
        """The seconds left at the average rate so far."""
        return _eta_s(self.total_bytes - self.copied_bytes, self.bytes_per_s)


class Progress(NamedTuple):
    """The progress of a rebalance."""

    job: Job
    steps: list[StepProgress]
    now_ms: int

    @property
    def copied_bytes(self) -> int:
        """The sum over its moves, each up to its estimate, or the sum would fall when a larger one ends."""
        return sum([min(step.copied_bytes, step.step.size_bytes) for step in self.steps])

    @property
    def moved_bytes(self) -> int:
        """The sum over its moves, also beyond their estimates."""
        return sum([step.copied_bytes for step in self.steps])

    @property
    def total_bytes(self) -> int:
        """The sum of the estimates of its moves."""
        return sum([step.step.size_bytes for step in self.steps])

    @property
    def work_done(self) -> int:
        """The sum over its moves."""
        return int(sum([step.work_done for step in self.steps]))

    @property
    def eta_s(self) -> int | None:
        """The seconds until its last move has ended, at the rate of the last ten to twenty minutes."""
        if self.job.state != "running" or not self.job.samples:
            return None
        since_ms, done_then = self.job.samples[0]
        if self.now_ms <= since_ms or self.work_done <= done_then:
            return None
        rate = (self.work_done - done_then) * _MS_PER_S / (self.now_ms - since_ms)
        return _eta_s(self.total_bytes - self.work_done, rate)

    def sampled(self) -> Job:
        """Return the job with a new sample of its progress, if one is due."""
        job = self.job
        if job.state != "running" or (job.samples and self.now_ms < job.samples[-1][0] + _SAMPLE_EVERY_MS):
            return job
        if any([step.phase == _NO_RESPONSE for step in self.steps]):
            return job
        return replace(job, samples=(*job.samples[-1:], (self.now_ms, self.work_done)))


class ProgressReader:
    """Asks the movers of a rebalance how far they are."""

    def __init__(self, health: ClusterHealth, ask: Callable[[Move], Awaitable[MoverReport]], clock: Clock) -> None:
        self._health = health
        self._ask = ask
        self._clock = clock

    async def of(self, job: Job) -> Progress:
        """Return the progress of a rebalance, or of a plan that is not stored."""
        running = [step for step in job.steps if step.state == "running"]
        asked = await asyncio.gather(*[self._running(job, step) for step in running])
        by_move = {progress.step.move: progress for progress in asked}
        steps = [by_move[step.move] if step.state == "running" else self._resting(job, step) for step in job.steps]
        return Progress(job, steps, self._clock.unix_ms())

    def _resting(self, job: Job, step: Step) -> StepProgress:
        if step.state == "pending" and job.id and job.state == "running":
            obstacle = scheduler.obstacle(self._health.topology, job, step, self._health.is_ready)
            return StepProgress(step, waiting_for=obstacle or None)
        return StepProgress(step, step.size_bytes if step.state == "done" else 0)

    async def _running(self, job: Job, step: Step) -> StepProgress:
        move = self._health.topology.move(step.move)
        if move is None:
            return StepProgress(step)
        if move.state != "copying":
            return StepProgress(step, step.size_bytes if move.committed_at else 0, _CLEANING_UP)
        try:
            async with asyncio.timeout(_ASK_TIMEOUT_S):
                report = await self._ask(move)
        except (ThemisServerError, TimeoutError):
            return StepProgress(step, phase=_NO_RESPONSE)
        elapsed_s = (self._clock.unix_ms() - step.started_ms) / _MS_PER_S
        rate = report.copied_bytes / elapsed_s if elapsed_s > 0 and job.state == "running" else 0.0
        return StepProgress(step, report.copied_bytes, report.phase, bytes_per_s=rate)


def _eta_s(remaining_bytes: int, bytes_per_s: float) -> int | None:
    return round(remaining_bytes / bytes_per_s) if remaining_bytes and bytes_per_s else None
