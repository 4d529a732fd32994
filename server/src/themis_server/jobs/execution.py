"""One job on the node that runs it: the supervised loop, and what the steps report to."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final

from msgspec.structs import replace

from themis_server.admission.background import as_background
from themis_server.admission.controller import JobPacer
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import TEXT_CHARS_MAX, Job, JobState
from themis_server.jobs.resumer import JobCanceledError, JobDoneError, JobFailedError, JobInterruptedError, Resumer
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger

POLL_S: Final = 0.1
_ETA_AFTER_S: Final = 1.0
_WAITING_EVERY_MS: Final = 60_000

_log: Final = get_logger(__name__).limited(burst=10, interval_s=60.0)


class Execution:
    """`job` is the current record, which the registry stores in the background. Event loop only."""

    def __init__(self, job: Job, resumer: Resumer, pacer: JobPacer, clock: Clock) -> None:
        self.job = job
        self.resumer = resumer
        self.pacer = pacer
        self.task: asyncio.Task[None] | None = None
        self._clock = clock
        self._attempt: asyncio.Timeout | None = None
        self._first_sample: tuple[float, int] | None = None
        """The time and `done` from which the rate is measured."""

    # For the steps

    @property
    def is_paused(self) -> bool:
        """Whether the next checkpoint would wait."""
        return self.job.state == "paused" and not self.resumer.keeps_state and self.resumer.can_pause(self.job)

    def report(self, done: int | None = None, total: int | None = None, phase: str | None = None) -> None:
        """Note the progress, without I/O. What is None stays."""
        job, now_s = self.job, self._clock.monotonic_s()
        done, total = job.done if done is None else done, job.total if total is None else total
        phase = job.phase if phase is None else phase
        if self._first_sample is None or phase != job.phase or done < job.done:
            self._first_sample = now_s, done
        if (done, phase) != (job.done, job.phase):
            elapsed_s, gained = now_s - self._first_sample[0], done - self._first_sample[1]
            has_rate = elapsed_s >= _ETA_AFTER_S and gained > 0 and total > done
            eta_s = round((total - done) * elapsed_s / gained) if has_rate else None
            error = job.error if job.state == "canceling" else ""
            job = replace(job, eta_s=eta_s, error=error, advanced_ms=self._clock.unix_ms())
        self.job = replace(job, done=done, total=total, phase=phase)

    async def checkpoint(
        self, done: int | None = None, total: int | None = None, phase: str | None = None, *, at_least_s: float = 0.0
    ) -> None:
        """End a step: note the progress, give way to clients or to a rate limit, and wait while the job is paused."""
        self.report(done, total, phase)
        await self.pacer.pause(at_least_s)
        await self._obey_pause()

    async def sleep(self, seconds: float) -> None:
        """Wait for work that is done elsewhere, and while the job is paused. That time is not paced."""
        if self.job.error and self.job.state != "canceling":
            self.job = replace(self.job, error="")
        await asyncio.sleep(seconds)
        await self._obey_pause()

    async def await_other_jobs(self, seconds: float) -> None:
        """Like `sleep`, but it counts as advancing: if anything is stuck, the other jobs are."""
        if (now_ms := self._clock.unix_ms()) >= self.job.advanced_ms + _WAITING_EVERY_MS:
            self.job = replace(self.job, advanced_ms=now_ms)
        await self.sleep(seconds)

    def cancel(self, why: str = "", *, has_failed: bool = False) -> None:
        """Interrupt the steps and clean up. It needs no metadata store."""
        if self.job.state in ("running", "paused"):
            self._begin_clean_up(why, has_failed=has_failed)
            if self._attempt is not None:
                self._attempt.reschedule(0)

    # For the registry

    def obey(self, state: JobState) -> None:
        """Take on the state that an operator has asked for."""
        if state == self.job.state or not self.job.is_active:
            return
        if state == "canceling" and not self.resumer.keeps_state:
            self.cancel()
        elif self.job.state != "canceling" or self.resumer.keeps_state:
            self._enter(state)

    def ensure_running(self) -> None:
        """Start the loop, unless it runs or the job has ended."""
        if self.job.is_active and (self.task is None or self.task.done()):
            with as_background():
                self.task = asyncio.create_task(self._supervise(), name=self.job.id)

    async def _supervise(self) -> None:
        try:
            is_done = (self.job.state != "canceling" or self.resumer.keeps_state) and await self._run_steps()
            if not is_done:
                await self._retry(self.resumer.clean_up)
        except JobInterruptedError:
            return
        except JobDoneError:
            is_done = True
        if is_done:
            self.job = replace(self.job, error="", has_failed=False, done=max(self.job.done, self.job.total), phase="")
        self._enter("done" if is_done else "failed" if self.job.has_failed else "canceled")
        self.job = replace(self.job, ended_ms=self.job.advanced_ms)
        _log.info("job.ended", job=self.job.id, state=self.job.state)

    async def _run_steps(self) -> bool:
        """Return whether they have all been done."""
        try:
            # A timeout is asyncio's cancel scope: it tells `cancel` from the end of the whole task.
            async with asyncio.timeout(None) as self._attempt:
                await self._retry(self.resumer.resume)
        except TimeoutError:
            return False
        except (JobFailedError, JobCanceledError) as error:
            self._begin_clean_up(str(error), has_failed=isinstance(error, JobFailedError))
            return False
        finally:
            self._attempt = None
        return True

    async def _retry(self, work: Callable[[Execution], Awaitable[None]]) -> None:
        delay_min_s, delay_max_s = self.resumer.retry_s
        delay_s, is_clean_up = delay_min_s, self._attempt is None
        while True:
            await self._wait_while_paused()
            done = self.job.done
            try:
                return await work(self)
            except (JobInterruptedError, JobDoneError):
                raise
            except (JobFailedError, JobCanceledError) as error:
                if not is_clean_up:
                    raise
                return self._begin_clean_up(str(error), has_failed=isinstance(error, JobFailedError))
            except Exception as error:
                why = self._describe(error)
            if not is_clean_up and not self.resumer.keeps_state and self.job.state == "canceling":
                raise TimeoutError  # the step has turned its cancellation into an error
            if not is_clean_up and self.resumer.affinity == Affinity.PROCESS:
                raise JobFailedError(why)
            if not self.job.has_failed:
                self.job = replace(self.job, error=why[:TEXT_CHARS_MAX], eta_s=None)
            has_gained = self.job.done > done and not self.resumer.starts_over
            delay_s = delay_min_s if has_gained else min(2 * delay_s, delay_max_s)
            await asyncio.sleep(delay_s)

    def _describe(self, error: Exception) -> str:
        """Log the failure of an attempt, and return it as the job's tenant may see it."""
        if not isinstance(error, ThemisServerError):
            _log.error("task.failed", task=self.job.id, exc=error)
            return f"an internal error; see the log of {self.job.node}"
        if error.code != ErrorCode.METADATA_CONFLICT:
            _log.warning("job.delayed", job=self.job.id, why=describe_error(error))
        return error.detail.partition("; nothing was")[0]  # that is true of one step only

    async def _obey_pause(self) -> None:
        if self.resumer.restarts_after_pause and self.is_paused:
            raise JobInterruptedError
        await self._wait_while_paused()

    async def _wait_while_paused(self) -> None:
        while self.is_paused:
            await asyncio.sleep(POLL_S)
        self.pacer.resume()

    def _begin_clean_up(self, why: str, *, has_failed: bool) -> None:
        self.job = replace(self.job, error=why[:TEXT_CHARS_MAX], has_failed=has_failed)
        self._enter("canceling")

    def _enter(self, state: JobState) -> None:
        self.job = replace(self.job, state=state, eta_s=None, advanced_ms=self._clock.unix_ms())
        self._first_sample = None
