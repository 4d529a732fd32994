"""A rebalance as a job. Two nodes that run it at once do no harm: each step is a compare-and-swap."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Final

from msgspec.structs import replace

from themis_server.admin.rebalance.operations import RebalanceOperations
from themis_server.admin.rebalance.records import RebalanceRecords
from themis_server.admin.rebalance.status import Progress, ProgressReader
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction, job_conflict, job_id
from themis_server.jobs.resumer import JobCanceledError, JobFailedError, Resumer
from themis_server.metadata.rebalance import job as rebalances
from themis_server.metadata.rebalance.job import Job as Rebalance
from themis_server.metadata.topology.model import CurrentTopology

_STEP_S: Final = 1.0
_CHANGES: Final = {"pause": rebalances.pause, "resume": rebalances.resume, "cancel": rebalances.cancel}


class RebalanceResumer(Resumer):
    """Its state changes in one transaction with its moves, which the leaders of their sources run and pace."""

    kind = "rebalance"
    affinity = Affinity.CONTROLLER
    paced_as = "move"
    keeps_state = True

    def __init__(
        self,
        operations: RebalanceOperations,
        records: RebalanceRecords,
        progress: ProgressReader,
        view: CurrentTopology,
        on_progress: Callable[[Progress], None],
    ) -> None:
        self._operations = operations
        self._records = records
        self._progress = progress
        self._view = view
        self._on_progress = on_progress

    def discover(self) -> Iterator[Job]:
        """Yield the stored rebalance while it is active."""
        if (one := self._records.latest) is not None and one.is_active:
            description = f"number {one.id}" + ("" if one.kind == "rebalance" else f" ({one.kind})")
            description += one.reason and f": {one.reason}"
            yield Job(_id(one), self.kind, description, unit="bytes", state=one.state, started_ms=one.started_ms)

    async def resume(self, execution: Execution) -> None:
        """Take a step every second, and whenever the topology changes."""
        await self._records.read()
        while True:
            epoch, rebalance = self._view.epoch, self._find(execution.job)
            if not rebalance.is_active:
                break
            await self._advance(rebalance)
            await self._report(execution, rebalance := self._find(execution.job))
            with suppress(TimeoutError):
                async with asyncio.timeout(_STEP_S if rebalance.is_active else 0):
                    await self._view.newer(epoch)
        if rebalance.state == "failed":
            raise JobFailedError(f"{rebalance.error}; its finished moves stay")
        if rebalance.state == "canceled":
            execution.job = replace(execution.job, notes="its finished moves stay")
            raise JobCanceledError

    async def steer(self, job: Job, action: JobAction) -> None:
        """Do as the commands for rebalances do."""

        def change(stored: Rebalance | None) -> Rebalance:
            if stored is None or _id(stored) != job.id:
                raise job_conflict(f"cannot {action} the job {job.id}: it has ended")
            return _CHANGES[action](stored)

        try:
            await self._operations.steer(change)
        except ThemisServerError as error:
            if error.code != ErrorCode.REBALANCE_CONFLICT:
                raise
            raise job_conflict(error.detail) from error

    def _find(self, job: Job) -> Rebalance:
        for rebalance in (self._records.latest, self._records.last_ended):
            if rebalance is not None and _id(rebalance) == job.id:
                return rebalance
        raise JobCanceledError("it has ended, and a later rebalance has replaced its outcome")

    async def _advance(self, rebalance: Rebalance) -> None:
        topology, advance = self._view.current, self._operations.advance
        if advance(topology, rebalance) != (topology, rebalance):
            await self._records.change(lambda latest, one: (latest, None) if one is None else advance(latest, one))
            await self._records.read(stale=True)

    async def _report(self, execution: Execution, rebalance: Rebalance) -> None:
        progress = await self._progress.of(rebalance)
        self._on_progress(progress)
        phases = [step.phase for step in progress.steps if step.phase]
        waits = [f"waiting for {step.waiting_for}" for step in progress.steps if step.waiting_for]
        total = sum([step.total_bytes for step in progress.steps])
        execution.report(progress.moved_bytes, total, [*phases, *waits, ""][0])
        execution.job = replace(execution.job, eta_s=progress.eta_s, error=rebalance.error)
        if (sampled := progress.sampled()) != rebalance:
            await self._records.change(lambda topology, stored: (topology, sampled if stored == rebalance else stored))


def _id(rebalance: Rebalance) -> str:
    return job_id(RebalanceResumer.kind, rebalance.id, rebalance.started_ms)
