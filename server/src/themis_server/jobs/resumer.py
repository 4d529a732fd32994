"""What a kind of job supplies: its steps and its clean-up."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable
from typing import TYPE_CHECKING

from themis_server.admission.controller import JobKind
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction

if TYPE_CHECKING:
    from themis_server.jobs.execution import Execution


class JobFailedError(Exception):
    """Ends a job as failed, after its clean-up. The message says why, and what it has written."""


class JobCanceledError(Exception):
    """Ends a job as canceled, after its clean-up; for example because its collection is gone."""


class JobDoneError(Exception):
    """Ends a job as done, also from a clean-up that finds that the interruption came too late."""


class JobInterruptedError(Exception):
    """Ends an attempt without an error. The job's owner, which may be another node by now, begins the next."""


class Resumer(ABC):
    """One kind of job. Every node registers every kind."""

    kind: str
    affinity: Affinity
    paced_as: JobKind
    retry_s: tuple[float, float] = (0.05, 2.0)
    """The shortest and the longest wait after a failed attempt."""
    starts_over: bool = False
    """Whether a failed attempt loses its progress, which then does not shorten that wait."""
    keeps_state: bool = False
    """Whether the kind pauses and cancels by itself, in `steer`. The record then mirrors the state in `discover`."""
    restarts_after_pause: bool = False
    """Whether a pause ends the attempt, so that it holds nothing meanwhile."""
    delays_recovery: bool = False
    """Whether a recovery from quorum loss waits for its jobs, and therefore resumes the paused ones."""

    @abstractmethod
    async def resume(self, execution: Execution) -> None:
        """Do what is left of a job, which may be nothing, with `execution.checkpoint` after each step.

        Its task is canceled when the job is, when another node takes over, and when the node stops. After an error
        other than those of this module it is called again, unless the affinity is `PROCESS`.
        """

    async def clean_up(self, execution: Execution) -> None:
        """Remove what a failed or canceled job leaves; it is retried. On the controller if the job's node is lost."""
        return

    def discover(self) -> Iterable[Job]:
        """Return the unfinished work that this node knows from other state, such as the catalog.

        It is called ten times a second. Such work needs no `JobRegistry.start`, and survives the loss of its record.
        """
        return ()

    def can_pause(self, job: Job) -> bool:
        """Whether a pause is accepted, and still holds. A job whose subject is gone must go on, to its end."""
        return True

    def blocks_writes(self, job: Job) -> bool:
        """Whether some writes of clients fail until it has ended."""
        return False

    def can_cancel(self, job: Job) -> bool:
        """Whether a cancellation is offered. If not, `steer` must change nothing."""
        return True

    async def steer(self, job: Job, action: JobAction) -> None:
        """Refuse a request with job_conflict, or apply it to the kind's own state. On any node, before it is stored."""
        return

    async def recover(self) -> None:
        """Discard what cannot be trusted after a recovery from quorum loss. Every survivor calls it."""
        return
