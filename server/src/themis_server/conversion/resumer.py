"""A conversion as a job."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from themis_server.conversion.converter import Converter
from themis_server.conversion.records import ConversionRecords
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction, job_conflict, job_id
from themis_server.jobs.resumer import JobCanceledError, JobFailedError, Resumer
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.records import Conversion

_PARALLEL_MAX: Final = 4
_POLL_S: Final = 0.2
_FINAL: Final = (ErrorCode.CONVERSION_CONFLICT, ErrorCode.QUOTA_EXCEEDED, ErrorCode.DISK_FULL)
"""Waiting would only keep the namespace read-only."""


def conversion_job_id(namespace: str, conversion: Conversion) -> str:
    """Return the id of a conversion's job."""
    return job_id(ConversionResumer.kind, namespace, conversion.started_ms, str(conversion.slot))


class ConversionResumer(Resumer):
    """Takes a conversion through its states, which are in the record of its namespace."""

    kind = "conversion"
    affinity = Affinity.CONTROLLER
    paced_as = "conversion"
    restarts_after_pause = True
    delays_recovery = True

    def __init__(self, catalog: Catalog, converter: Converter, records: ConversionRecords) -> None:
        self._catalog = catalog
        self._converter = converter
        self._records = records
        self._running: set[Execution] = set()

    def discover(self) -> Iterator[Job]:
        """Yield the conversions that the catalog has as active."""
        for name in sorted(self._catalog.converting):
            if (one := self._catalog.namespace(name).record.conversion) is not None:
                about = f"to {'hashed' if one.slot is None else 'colocated'}"
                identity = conversion_job_id(name, one)
                yield Job(identity, self.kind, about, name, unit="documents", started_ms=one.started_ms)

    async def resume(self, execution: Execution) -> None:
        """Take steps until the conversion has ended."""
        await self._catalog.confirm_all()
        try:
            while (conversion := self._find(execution.job)) is not None and conversion.is_active:
                if execution in self._running or len(self._running) < _PARALLEL_MAX or conversion.state == "canceling":
                    self._running.add(execution)
                    await self._step(execution, conversion)
                else:
                    execution.report(phase="waiting for other conversions")
                    await execution.await_other_jobs(_POLL_S)
        finally:
            self._running.discard(execution)
        if conversion is None:
            raise JobCanceledError("it has ended, and its namespace has been dropped or converted again")
        if conversion.state != "done":
            raise JobFailedError(conversion.error) if conversion.error else JobCanceledError()
        execution.report(conversion.entities, conversion.entities)

    async def clean_up(self, execution: Execution) -> None:
        """Discard the copies."""
        await self._catalog.confirm_all()
        while (conversion := self._find(execution.job)) is not None and conversion.state == "canceling":
            await self._converter.step(execution.job.namespace)

    def can_pause(self, job: Job) -> bool:
        """Whether it is neither being published nor being discarded."""
        return (conversion := self._find(job)) is not None and conversion.state in ("copying", "indexing")

    def blocks_writes(self, job: Job) -> bool:
        """Always: its namespace is read-only."""
        return True

    def can_cancel(self, job: Job) -> bool:
        """Whether its publication has not begun."""
        return (conversion := self._find(job)) is not None and conversion.state not in ("publishing", "done")

    async def steer(self, job: Job, action: JobAction) -> None:
        """Cancel it in the catalog, where that is ordered with the publication."""
        if action != "cancel":
            return
        if not self.can_cancel(job):
            raise job_conflict(f"it is too late to cancel the job {job.id}; convert the namespace back afterwards")
        await self._records.cancel(job.namespace)

    async def _step(self, execution: Execution, conversion: Conversion) -> None:
        if conversion.state == "copying":  # after a kill, the job's record is behind
            progress = await self._records.progress(execution.job.namespace)
            execution.report(progress.copied, progress.total)
        execution.report(conversion.entities or None, conversion.entities or None, conversion.state)
        try:
            await self._converter.step(execution.job.namespace, execution.checkpoint)
        except ThemisServerError as error:
            if error.code in _FINAL and self.can_pause(execution.job):
                await self._records.cancel(execution.job.namespace, error.detail)
            elif error.code == ErrorCode.METADATA_CONFLICT:
                await execution.sleep(_POLL_S)
            else:
                raise
        else:
            awaits_indexes = conversion.state == "indexing" and self._find(execution.job) == conversion
            await execution.await_other_jobs(_POLL_S if awaits_indexes else 0)

    def _find(self, job: Job) -> Conversion | None:
        namespace = self._catalog.namespaces.get(job.namespace)
        conversion = None if namespace is None else namespace.record.conversion
        return conversion if conversion is not None and conversion_job_id(job.namespace, conversion) == job.id else None
