"""The kinds of jobs whose input is in one process: an uploaded file, a snapshot, a running query."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import TypeAlias

from themis_server.admission.controller import JobKind
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job
from themis_server.jobs.registry import JobRegistry
from themis_server.jobs.resumer import Resumer

Steps: TypeAlias = Callable[[Execution], Awaitable[None]]


class InProcessJobs(Resumer):
    """Registers a kind whose jobs bring their own steps, since no record could resume them."""

    affinity = Affinity.PROCESS

    def __init__(self, registry: JobRegistry, kind: JobKind) -> None:
        self.kind = self.paced_as = kind
        self._registry = registry
        self._steps: dict[Execution, tuple[Steps, Steps | None]] = {}
        registry.register(self)

    def start(self, job: Job, steps: Steps, clean_up: Steps | None = None) -> tuple[Execution, asyncio.Task[None]]:
        """Run a job, and return it with its task. If it is canceled at once, only `clean_up` is called."""
        execution = self._registry.start(job, self)
        assert execution.task is not None
        self._steps[execution] = steps, clean_up
        execution.task.add_done_callback(lambda _: self._steps.pop(execution))
        return execution, execution.task

    async def resume(self, execution: Execution) -> None:
        """Take the job's steps."""
        steps, _ = self._steps[execution]
        await steps(execution)

    async def clean_up(self, execution: Execution) -> None:
        """Call the job's clean-up, if it is of this process."""
        if execution not in self._steps:
            await self.clean_up_lost(execution)
        elif (clean_up := self._steps[execution][1]) is not None:
            await clean_up(execution)

    async def clean_up_lost(self, execution: Execution) -> None:
        """Clean up after a process that has stopped."""
