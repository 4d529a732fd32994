"""One attempt at a job that brings dropped collections back. The catalog shows whether an earlier attempt did so.

Only a collection with a name can be written. So documents are restored after the catalog transaction, unless they are
in a collection that this transaction drops.
"""

from __future__ import annotations

from msgspec.structs import replace

from themis_server.gateway.facade import Gateway
from themis_server.jobs.execution import Execution
from themis_server.jobs.record import counted
from themis_server.jobs.resumer import JobDoneError, JobFailedError
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.undo.attempt import Attempt, preview, written_by
from themis_server.undo.report import Report, Task, payload_of, report_of, task_of
from themis_server.undo.undrop import Undrop


class UndropAttempt:
    """Takes a job to its end, or raises `JobFailedError` or `ThemisServerError`."""

    def __init__(self, gateway: Gateway, execution: Execution) -> None:
        self._gateway = gateway
        self._execution = execution

    @property
    def _task(self) -> Task:
        return task_of(self._execution.job)

    @property
    def _undrop(self) -> Undrop:
        return Undrop(self._gateway, self._task, self._execution.job.user)

    async def run(self) -> None:
        """Find all conflicts before the first change, since its two transactions cannot be taken back together."""
        await self._undrop.settle()
        if not self._undrop.is_committed:
            self._store(await self._undrop.review(self._checked))
            await self._require_no_conflict()
            if self._writes_first():
                await Attempt(self._gateway, self._execution).run()
            await self._gateway.jobs.flush()  # no later attempt could find what it reports
            if not self._task.outcome.is_empty:
                await self._undrop.commit()
        self._note_commit()
        await self._undrop.enforce()
        if self._task.collections and not self._writes_first():
            await Attempt(self._gateway, self._execution).run()
        await self._undrop.redirect_edges(self._checked)

    async def _require_no_conflict(self) -> None:
        task, report = self._task, Report()
        if task.collections and not (await written_by(self._gateway, task)).counts:
            report, _ = await preview(self._gateway, task, self._checked)
        if (count := task.outcome.conflict_count + report.conflict_count) and not task.skips_conflicts:
            self._execution.job = replace(self._execution.job, payload=payload_of(task, replace(report, counts={})))
            first = "".join([f" ({one.collection}: {one.detail})" for one in task.outcome.conflicts[:1]])
            skip = "; to leave those as they are and take back the rest, set skip_conflicts (--skip-conflicts)"
            has_rest = report.documents or not task.outcome.is_empty
            raise JobFailedError(f"it has {counted(count, 'conflicts')}{first}{skip if has_rest else ''}")

    def _writes_first(self) -> bool:
        return any([one.id in self._task.collections for one in self._task.outcome.dropped])

    async def _checked(self, done: int) -> None:
        await self._execution.checkpoint(done, phase="checking")

    def _note_commit(self) -> None:
        self._store(replace(self._task, outcome=replace(self._task.outcome, is_committed=True)))

    def _store(self, task: Task) -> None:
        self._execution.job = replace(self._execution.job, payload=payload_of(task, report_of(self._execution.job)))

    async def is_half_done(self) -> bool:
        """For a job that ends early: whether only one of its transactions has committed. Its notes then say so.

        Raises:
            JobDoneError: the catalog transaction has committed, and was all.
        """
        await retry_conflicts(self._undrop.settle)
        task, has_written = self._task, bool(report_of(self._execution.job).counts)
        if is_committed := self._undrop.is_committed:
            self._note_commit()
            if not task.collections or self._writes_first():
                raise JobDoneError
        if (task.outcome.is_empty and not task.outcome.conflict_count) or is_committed == has_written:
            return False
        done = "collections back, but no documents" if is_committed else "documents back, but no collections"
        note = f"it has set {done}, as {task.write_id.hex()}; start it again to finish it, or undo that write"
        self._execution.job = replace(self._execution.job, notes=note)
        return True
