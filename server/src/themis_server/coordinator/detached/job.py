"""Detached queries as jobs. A job's record has neither the text nor the messages of its query, which may quote data."""

from __future__ import annotations

from typing import Final

from themis_server.admission.background import as_background
from themis_server.coordinator.detached.status import DetachedStatus, StatusRecord
from themis_server.coordinator.workers.data_service import QueryDataService
from themis_server.gateway.facade import Gateway
from themis_server.jobs.execution import Execution
from themis_server.jobs.in_process import InProcessJobs
from themis_server.jobs.record import Job, counted
from themis_server.jobs.resumer import JobCanceledError, JobDoneError, JobFailedError
from themis_server.worker.protocol.messages import ErrorReply, Reply, Request
from themis_server.worker.protocol.write_messages import CommitRequest, ProgressReport, TimeLimitExtension

_PAUSE_POINTS: Final = (CommitRequest, ProgressReport, TimeLimitExtension)
"""The worker waits for these, so it cannot be back in the pool while one is held up."""


class QueryJobs(InProcessJobs):
    """The kind `query`."""

    def __init__(self, gateway: Gateway) -> None:
        super().__init__(gateway.jobs, "query")
        self._records = gateway.records

    async def clean_up_lost(self, execution: Execution) -> None:
        """End the job as the query's own record says, which may be the newer one."""
        if (status := await StatusRecord(self._records, execution.job.id).read()) is not None:
            execution.report(max(status.writes_executed, execution.job.done))
            raise outcome_of(status, execution.job)


async def serve_paced(data: QueryDataService, execution: Execution, request: Request) -> Reply | ErrorReply:
    """Serve a request of a query's worker. Withholding the reply pauses or paces the query."""
    if isinstance(request, _PAUSE_POINTS):
        if not data.transaction.contender.reservation:  # writers wait for that
            await execution.sleep(0)
        execution.pacer.resume()  # workers have a low priority, so only the commits count
    with as_background():
        reply = await data.serve(request)
    if isinstance(request, CommitRequest) and request.commit.is_part:
        await execution.pacer.pause()
    return reply


def job_of(status: DetachedStatus) -> Job:
    """Return the job of a new query, under the query's id."""
    info = status.info
    return Job(
        info.query_id,
        "query",
        namespace=info.namespace,
        namespace_created_ms=info.namespace_created_ms,
        user=info.principal.user,
        user_id=info.principal.user_id,
        unit="writes",
    )


def outcome_of(status: DetachedStatus, job: Job) -> Exception:
    """Return what ends the job of a query that no longer runs."""
    if status.state == "succeeded":
        return JobDoneError()
    written, remedy = "without any write", "run it again"
    if status.may_write:
        verb = "is" if job.done == 1 else "are"
        written = f"after at least {counted(job.done, job.unit)}, which {verb} not rolled back"
        remedy = "check the data before running it again"
    if status.error is None or (status.state == "stopped" and job.has_failed):
        return JobFailedError(f"its node {job.node} stopped {written}; {remedy}")
    if status.state == "stopped":
        return JobCanceledError(f"it was stopped {written}")
    return JobFailedError(f"{status.error[0].value} {written}; the status of the query has the details")
