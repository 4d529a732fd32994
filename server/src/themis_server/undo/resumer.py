"""An undo or a revert as a job. Its record has its task, and the history has its progress."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis_server.errors import ERRORS, ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.transactions.read_set import ABSENT
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import counted
from themis_server.jobs.resumer import JobDoneError, JobFailedError, Resumer
from themis_server.query.store import LARGE_BYTES_MAX, LARGE_WRITES_MAX
from themis_server.undo.attempt import Attempt, too_large, written_by
from themis_server.undo.report import Task, payload_of, report_of, task_of
from themis_server.undo.undrop_attempt import UndropAttempt

_RETRIED: Final = (ErrorCode.SCHEMA_CHANGED, ErrorCode.TRANSACTION_CONFLICT, ErrorCode.METADATA_CONFLICT)


class UndoResumer(Resumer):
    """Event loop only."""

    kind = "undo"
    affinity = Affinity.CLUSTER
    paced_as = "undo"
    starts_over = True
    restarts_after_pause = True

    def __init__(self, gateway: Gateway) -> None:
        self._gateway = gateway

    async def resume(self, execution: Execution) -> None:
        """Take back what is left."""
        task = task_of(execution.job)
        try:
            async with self._gateway.restore_points.naming_backup(task.time_ms):
                attempt = Attempt if task.reattachment is None else UndropAttempt
                await attempt(self._gateway, execution).run()
        except ThemisServerError as error:
            if ERRORS[error.code].retryable != "no" or error.code in _RETRIED:
                raise
            raise JobFailedError((await self._explained(task, error)).detail) from None
        documents = report_of(execution.job).documents
        execution.report(documents, documents)

    async def _explained(self, task: Task, error: ThemisServerError) -> ThemisServerError:
        """Reword the errors of a transaction, which speak of statements and of names."""
        gateway = self._gateway
        if error.code == ErrorCode.TRANSACTION_TOO_LARGE and error.fields.get("limit") in (
            LARGE_WRITES_MAX,
            LARGE_BYTES_MAX,
        ):
            return error if task.in_batches else too_large()
        if error.code in ABSENT and not gateway.catalog_sync.catalog.by_id.keys() >= set(task.collections):
            why = await gateway.restore_points.describe_loss(task.namespace, task.collections, task.time_ms)
            return await gateway.restore_points.refusal(why, task.time_ms)
        return error

    async def clean_up(self, execution: Execution) -> None:
        """Find out what it has written, and say so. A transaction that has committed was all of an atomic job."""
        task = task_of(execution.job)
        try:
            written = await written_by(self._gateway, task)
        except ThemisServerError as error:
            if error.code != ErrorCode.HISTORY_UNAVAILABLE:
                raise
            execution.job = replace(execution.job, notes=f"what it has written is unknown: {error.detail}")
            return
        report = replace(report_of(execution.job), counts=written.counts)
        execution.job = replace(execution.job, payload=payload_of(task, report))
        if task.reattachment is not None and await UndropAttempt(self._gateway, execution).is_half_done():
            return
        if written.counts and not task.in_batches:
            execution.report(written.documents, written.documents)
            raise JobDoneError
        note = (
            f"it is unfinished, and has written {counted(written.documents, 'documents')} as {task.write_id.hex()}; "
            "start it again to finish it, or undo that write"
        )
        execution.job = replace(execution.job, notes=note if written.counts else "nothing was written")
