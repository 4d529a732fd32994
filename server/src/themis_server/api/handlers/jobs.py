"""The /jobs endpoints: list, pause, resume and cancel long-running work."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

import msgspec

from themis_server._generated import models
from themis_server.admin.job_access import JobAccess
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import time_of
from themis_server.gateway.facade import Gateway
from themis_server.jobs.record import Job, JobAction, job_not_found


class JobHandlers:
    """Serves the job registry."""

    def __init__(self, gateway: Gateway) -> None:
        self._gateway = gateway
        self._jobs = gateway.jobs

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "listJobs": self.list,
            "getJob": self.get,
            "pauseJob": partial(self.steer, "pause"),
            "resumeJob": partial(self.steer, "resume"),
            "cancelJob": partial(self.steer, "cancel"),
        }

    async def list(self, call: Call) -> Response:
        """List the jobs that the caller may see."""
        caller = await self._caller(call)
        shown = filter(None, map(caller.visible, await self._jobs.all()))
        return Response(200, msgspec.json.encode(models.JobList(items=[self._model(caller, job) for job in shown])))

    async def get(self, call: Call) -> Response:
        """Describe a job."""
        caller, (job_id,) = await self._caller(call), call.path_values()
        return self._response(caller, await self._jobs.get(job_id))

    async def steer(self, action: JobAction, call: Call) -> Response:
        """Pause, resume or cancel a job."""
        caller, (job_id,) = await self._caller(call), call.path_values()
        job = _shown(caller, await self._jobs.get(job_id))
        if job.namespace:
            call.namespaces = [job.namespace]
        caller.check(job, action)
        return self._response(caller, await self._jobs.steer(job_id, action))

    async def _caller(self, call: Call) -> JobAccess:
        call.query()
        await self._gateway.catalog_sync.confirm_all()  # a job may be newer than this node's namespaces and grants
        return JobAccess(self._gateway.access, call.principal)

    def _response(self, caller: JobAccess, job: Job) -> Response:
        return Response(200, msgspec.json.encode(self._model(caller, _shown(caller, job))))

    def _model(self, caller: JobAccess, job: Job) -> models.Job:
        return models.Job(
            job_id=job.id,
            kind=job.kind,
            description=job.description or None,
            namespace=job.namespace or None,
            collection=job.collection or None,
            user=job.user or None,
            node_id=job.node or None,
            state=job.state,
            phase=job.phase or None,
            done=job.done,
            total=job.total or None,
            unit=job.unit or None,
            eta_s=job.eta_s,
            error=job.error or None,
            notes=job.notes or None,
            started_at=time_of(job.started_ms),
            advanced_at=time_of(job.advanced_ms),
            ended_at=None if job.is_active else time_of(job.ended_ms),
            actions=[action for action in self._jobs.actions(job) if caller.permits(job, action)],
        )


def _shown(caller: JobAccess, job: Job) -> Job:
    """A job that the caller may not see looks absent."""
    if (shown := caller.visible(job)) is None:
        raise job_not_found(job.id)
    return shown
