"""The repair as a job. It may begin before the node has a registry, since that needs the metadata to be intact."""

from __future__ import annotations

from themis_server.admission.controller import JobPacer
from themis_server.clock import Clock
from themis_server.jobs.execution import POLL_S, Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, job_id
from themis_server.jobs.registry import JobRegistry
from themis_server.jobs.resumer import Resumer
from themis_server.polling import poll
from themis_server.repair.service import RepairService
from themis_server.replication.snapshot.throttle import Throttle
from themis_server.storage.keys import METADATA_GROUP


class MeteredThrottle(Throttle):
    """All that a repair reads or receives passes its throttle, which so measures, paces and pauses it."""

    execution: Execution | None = None

    async def wait(self, size_bytes: int) -> None:
        """End a step; raises `JobInterruptedError` if the job is paused."""
        assert self.execution is not None
        await self.execution.checkpoint(self.execution.job.done + size_bytes, at_least_s=self.take(size_bytes))


class RepairJobs(Resumer):
    """The kind `repair`. Each node has one id, so that a restart continues its job. Event loop only."""

    kind = paced_as = "repair"
    affinity = Affinity.NODE
    retry_s = (0.25, 10.0)
    starts_over = True
    restarts_after_pause = True  # an attempt stops replicas, and collects the writes of the others in memory

    def __init__(
        self, me: str, service: RepairService, throttle: MeteredThrottle, pacer: JobPacer, clock: Clock
    ) -> None:
        self._me = me
        self._service = service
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
        # After a pause, the registry gives it a new task.
        await poll(lambda: not execution.job.is_active, POLL_S)

    async def resume(self, execution: Execution) -> None:
        """Repair what is damaged."""
        self._throttle.execution = execution
        await self._service.repair()

    def can_pause(self, job: Job) -> bool:
        """A node whose metadata is damaged goes on, since it might never learn that the job was resumed."""
        return job.node != self._me or METADATA_GROUP not in self._service.damaged_groups

    def can_cancel(self, job: Job) -> bool:
        """It never can."""
        return False
