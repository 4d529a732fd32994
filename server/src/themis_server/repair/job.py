"""The repair as a job. It may begin before the node has a registry, since that needs the metadata to be intact."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

from themis_server.admission.controller import JobPacer
from themis_server.clock import Clock
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction, job_conflict, job_id
from themis_server.jobs.registry import JobRegistry
from themis_server.jobs.resumer import Resumer
from themis_server.replication.snapshot.throttle import Throttle


class MeteredThrottle(Throttle):
    """All that a repair reads or receives passes its throttle, which so measures its progress."""

    execution: Execution | None = None

    def take(self, size_bytes: int) -> float:
        """Take bytes, and count them."""
        if self.execution is not None:
            self.execution.report(self.execution.job.done + size_bytes)
        return super().take(size_bytes)


class RepairJobs(Resumer):
    """The kind `repair`. Each node has one id, so that a restart continues its job. Event loop only."""

    kind = paced_as = "repair"
    affinity = Affinity.NODE
    retry_s = (0.25, 10.0)
    starts_over = True

    def __init__(
        self, me: str, repair: Callable[[], Awaitable[None]], throttle: MeteredThrottle, pacer: JobPacer, clock: Clock
    ) -> None:
        self._me = me
        self._repair = repair
        self._throttle = throttle
        self._pacer = pacer
        self._clock = clock
        self._registry: JobRegistry | None = None
        self._early: Execution | None = None

    def attach(self, registry: JobRegistry) -> None:
        """Register the kind, and hand over a job that began before."""
        self._registry = registry
        registry.register(self)
        if self._early is not None:
            registry.executions[self._early.job.id] = self._early

    async def run(self) -> None:
        """Run the job of this node to its end."""
        now_ms, me = self._clock.unix_ms(), self._me
        job = Job(
            job_id("repair", me),
            "repair",
            f"the damaged data of {me}",
            unit="bytes",
            node=me,
            started_ms=now_ms,
            advanced_ms=now_ms,
        )
        if self._registry is None:
            execution = self._early = Execution(job, self, self._pacer, self._clock)
            execution.ensure_running()
        else:
            execution = self._registry.start(job)
        assert execution.task is not None
        await execution.task

    async def resume(self, execution: Execution) -> None:
        """Repair what is damaged. It does not give way to clients."""
        self._throttle.execution = execution
        await self._repair()

    def can_pause(self, job: Job) -> bool:
        """It never can."""
        return False

    def can_cancel(self, job: Job) -> bool:
        """It never can."""
        return False

    async def steer(self, job: Job, action: JobAction) -> None:
        """Refuse a pause."""
        if action == "pause":
            raise job_conflict("a repair cannot be paused, since its shards lack a replica until it ends")
