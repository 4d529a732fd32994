"""A schema change as a job."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction, counted, job_conflict
from themis_server.jobs.resumer import JobCanceledError, JobFailedError, Resumer
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.schema_changes import SchemaChange
from themis_server.schema_changes.records import KIND, ChangeRecords
from themis_server.schema_changes.steps import ChangeSteps

_FINAL: Final = (ErrorCode.COLLECTION_EXISTS, ErrorCode.QUOTA_EXCEEDED, ErrorCode.DISK_FULL)
"""Waiting would only keep the collections held."""


class SchemaChangeResumer(Resumer):
    """Takes a change through its states, which are in the catalog."""

    kind = KIND
    affinity = Affinity.CONTROLLER
    paced_as = "schema_change"

    def __init__(self, catalog: Catalog, steps: ChangeSteps, records: ChangeRecords) -> None:
        self._catalog = catalog
        self._steps = steps
        self._records = records

    def discover(self) -> Iterator[Job]:
        """Yield the changes that the catalog has as unfinished."""
        for namespace, change_id, record, _ in self._catalog.schema_changes.active.values():
            about = record.label or counted(len(record.collections) + len(record.dropped), "collections")
            yield Job(change_id, self.kind, about, namespace, unit="documents", started_ms=record.started_ms)

    async def resume(self, execution: Execution) -> None:
        """Take steps until the change has ended."""
        await self._catalog.confirm_all()
        while (change := self._find(execution.job)) is not None and change.record.is_active:
            await execution.checkpoint(phase=change.record.state)
            if self._find(execution.job) is change:
                await self._step(change, execution)
        if change is None:
            raise JobCanceledError("its namespace has been dropped")
        if change.record.state != "done":
            error = change.record.error
            raise JobFailedError(f"{error}; nothing was changed") if error else JobCanceledError()

    async def _step(self, change: SchemaChange, execution: Execution) -> None:
        try:
            await self._steps.step(change, execution)
        except ThemisServerError as error:
            if self._find(execution.job) is not change:
                return
            if error.code not in _FINAL or not change.record.is_cancelable:
                raise
            await self._records.give_up(change, error.detail)

    async def clean_up(self, execution: Execution) -> None:
        """Discard what is staged."""
        await self._catalog.confirm_all()
        if (change := self._find(execution.job)) is not None and change.record.state == "discarding":
            await self._steps.step(change, execution)

    def can_pause(self, job: Job) -> bool:
        """Whether it is neither published nor given up."""
        return (change := self._find(job)) is not None and change.record.is_cancelable

    def can_cancel(self, job: Job) -> bool:
        """Whether it is not published."""
        return (change := self._find(job)) is None or change.record.state not in ("finishing", "done")

    async def steer(self, job: Job, action: JobAction) -> None:
        """Cancel it in the catalog, where that is ordered with the publication."""
        if action != "cancel":
            return
        if not self.can_cancel(job):
            raise job_conflict(f"it is too late to cancel the job {job.id}: the change is published")
        if (change := self._find(job)) is not None and change.record.is_cancelable:
            await self._records.give_up(change)

    async def recover(self) -> None:
        """Fail the unpublished changes, which may have lost documents or claims."""
        self._catalog.schema_changes.forget_proofs()
        for change in list(self._catalog.schema_changes.active.values()):
            if change.record.is_cancelable:
                await self._records.give_up(change, "the cluster has been recovered from a quorum loss")

    def _find(self, job: Job) -> SchemaChange | None:
        return self._records.find(job.namespace, job.id)
