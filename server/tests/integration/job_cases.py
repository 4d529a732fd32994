"""Jobs, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from server.tests.integration.backup_cases import begun
from server.tests.integration.cases import Call, Case, Stage, call, name
from server.tests.process import wait_for

JOB_CONTROLS = ("pauseJob", "resumeJob", "cancelJob")


def _running(stage: Stage) -> Call:
    begun(stage)
    jobs = stage.client.call("listJobs", expect=200).json()["items"]
    return call(job_id=next(job["job_id"] for job in jobs if job["kind"] == "restore"))


def _done(stage: Stage) -> Call:
    job_id = stage.client.call("startQuery", {"query": "RETURN 1"}, expect=202).json()["query_id"]
    wait_for(lambda: stage.client.call("getJob", job_id=job_id).json()["state"] == "done", "the end of the job")
    return call(job_id=job_id)


JOB_CASES = [
    Case("listJobs", 200, lambda _: call()),
    *[Case(operation, 200, _running) for operation in ("getJob", *JOB_CONTROLS)],
    *[Case(operation, "job_not_found", lambda _: call(job_id=name())) for operation in ("getJob", *JOB_CONTROLS)],
    *[Case(operation, "job_conflict", _done) for operation in JOB_CONTROLS],
]
