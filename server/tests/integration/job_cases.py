"""Jobs, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from server.tests.integration.backup_cases import BYTES, CHUNK, plan
from server.tests.integration.cases import Call, Case, Stage, call, name
from tools.waiting import wait_for

JOB_CONTROLS = ("pauseJob", "resumeJob", "cancelJob")


def _restore(stage: Stage, body: bytes) -> dict[str, str]:
    return dict(stage.client.call("adminRestore", body, headers=BYTES, expect=200).json())


def running_job(stage: Stage) -> Call:
    """Return a request about a job that waits for its client."""
    return call(job_id=_restore(stage, plan(name()))["job_id"])


def _step_while_paused(stage: Stage, *, is_chunk: bool) -> Call:
    status = _restore(stage, body := plan(name()))
    stage.client.call("pauseJob", job_id=status["job_id"], expect=200)
    return call(CHUNK, headers=BYTES, restore_id=status["restore_id"]) if is_chunk else call(body, headers=BYTES)


def _done(stage: Stage) -> Call:
    job_id = stage.client.call("startQuery", {"query": "RETURN 1"}, expect=202).json()["query_id"]
    wait_for(lambda: stage.client.call("getJob", job_id=job_id).json()["state"] == "done", "the end of the job")
    return call(job_id=job_id)


JOB_CASES = [
    Case("adminRestore", "job_conflict", lambda stage: _step_while_paused(stage, is_chunk=False)),
    Case("adminRestoreChunk", "job_conflict", lambda stage: _step_while_paused(stage, is_chunk=True)),
    Case("listJobs", 200, lambda _: call()),
    *[Case(operation, 200, running_job) for operation in ("getJob", *JOB_CONTROLS)],
    *[Case(operation, "job_not_found", lambda _: call(job_id=name())) for operation in ("getJob", *JOB_CONTROLS)],
    *[Case(operation, "job_conflict", _done) for operation in JOB_CONTROLS],
]
