"""Backups as jobs. The input of one is a snapshot, which ends with its node."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import AsyncGenerator
from contextlib import aclosing
from typing import Final

from msgspec.structs import replace

from themis_server.backup.stream import Begin, Content, End, Frame, Heartbeat
from themis_server.jobs.execution import POLL_S, Execution
from themis_server.jobs.in_process import InProcessJobs
from themis_server.jobs.record import Job, counted, job_id
from themis_server.jobs.registry import JobRegistry
from themis_server.jobs.resumer import JobDoneError, JobFailedError

KIND: Final = "backup"
SCHEDULED: Final = "by the schedule"
STREAMED: Final = "for themis-admin backup create"
_WHOLE: Final = "finishing"


class BackupJobs(InProcessJobs):
    """The kind `backup`."""

    def __init__(self, registry: JobRegistry) -> None:
        super().__init__(registry, KIND)

    async def clean_up_lost(self, execution: Execution) -> None:
        """Say what is left. The files of a backup without a manifest are never restored."""
        job = execution.job
        remedy = "the schedule takes the next one" if job.description == SCHEDULED else "take it again if it is not"
        raise JobFailedError(
            f"its node {job.node} stopped after at least {counted(job.done, job.unit)}; "
            f"`themis-admin backup list` shows whether it is complete; {remedy}"
        )


def backup_job(description: str) -> Job:
    """Return a new job."""
    return Job(job_id(KIND, secrets.token_bytes()), KIND, description, unit="entities")


async def reported(frames: AsyncGenerator[Frame], execution: Execution, *, has_basis: bool) -> AsyncGenerator[Frame]:
    """Pass on the frames of `capture`, which paces itself, and note the progress. The caller must close it."""
    async with aclosing(frames):
        async for frame in frames:
            while execution.is_paused:
                yield Heartbeat()  # or a client would give up
                await asyncio.sleep(POLL_S)
            yield frame
            if isinstance(frame, Begin):
                is_full = not has_basis or bool(frame.why_full)
                execution.job = replace(execution.job, notes=f"backup {frame.id}")
                execution.report(total=frame.entities if is_full else 0)
            elif isinstance(frame, Content):
                execution.report(
                    execution.job.done + frame.entities, phase=f"{counted(frame.file.number + 1, 'files')} written"
                )
            elif isinstance(frame, End):
                execution.report(phase=_WHOLE)


async def finish_if_whole(execution: Execution) -> None:
    """The clean-up of a streamed backup, whose client may disconnect as soon as it has the last frame."""
    if execution.job.phase == _WHOLE:
        raise JobDoneError
