"""The record of the current or last rebalance, and the changes that operators make to it.

    running <--> paused
    running or paused --cancel, or a move fails--> canceling --> canceled, or failed --resume--> running
    running --> done

It is one value in the metadata store, which changes in one transaction with the topology.
"""

from __future__ import annotations

from typing import Final, Literal, TypeAlias

import msgspec
from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog import exclusions
from themis_server.storage.hash_ranges import Ranges

KEY: Final = "/rebalance"
RANGES_MAX: Final = 40_000
"""The hash ranges of one plan; more would not fit into a value of the metadata store."""

Kind: TypeAlias = Literal["rebalance", "automatic", "split", "merge", "remove", "rollback", "move"]
Measure: TypeAlias = Literal["size", "load"]
State: TypeAlias = Literal["running", "paused", "canceling", "done", "failed", "canceled"]
StepState: TypeAlias = Literal["pending", "running", "done", "failed", "canceled"]


class Step(msgspec.Struct, frozen=True):
    """One move of a plan. `size_bytes` is an estimate; `move` is the id of its `topology.Move` once it has started."""

    source: int
    target: int
    ranges: Ranges
    size_bytes: int = 0
    state: StepState = "pending"
    move: int = 0
    started_ms: int = 0
    error: str = ""


class Job(msgspec.Struct, frozen=True):
    """A rebalance."""

    kind: Kind
    steps: tuple[Step, ...]
    by: Measure = "size"
    gradual: bool = True
    bytes_per_s: int = 0
    """The limit for all of its moves together; 0 for none."""
    removes: int = 0
    """The group of the shard to retire at the end, if any."""
    id: int = 0
    state: State = "running"
    error: str = ""
    started_ms: int = 0
    ended_ms: int = 0
    nodes: int = 0
    """How many data nodes the cluster had at its start."""
    earlier: tuple[Step, ...] = ()
    """If it has no steps: the last finished ones before it, so that they can still be rolled back."""
    samples: tuple[tuple[int, int], ...] = ()
    """For the ETA: recent (Unix milliseconds, work done) since it was last resumed or throttled."""
    reason: str = ""
    """Why an automatic one started."""

    @property
    def is_active(self) -> bool:
        """Whether it has not ended."""
        return self.state in ("running", "paused", "canceling")

    @property
    def finished(self) -> tuple[Step, ...]:
        """The moves that a rollback reverses."""
        return tuple([step for step in self.steps if step.state == "done"]) or self.earlier


def start(last: Job | None, job: Job, now_ms: int, nodes: int) -> Job:
    """Return `job` as the successor of the last one.

    Raises:
        ThemisServerError: rebalance_conflict if that has not ended; placement_refused if the plan is too large.
    """
    require_ended(last)
    count = sum([len(step.ranges) for step in job.steps])
    if count > RANGES_MAX:
        raise ThemisServerError(
            ErrorCode.PLACEMENT_REFUSED,
            f"the plan moves {count:,} hash ranges, and the limit is {RANGES_MAX:,}; add fewer shards at a time",
            limit=RANGES_MAX,
        )
    job = replace(job, id=1 if last is None else last.id + 1, started_ms=now_ms, nodes=nodes, samples=((now_ms, 0),))
    if job.steps:
        return job
    return replace(job, state="done", ended_ms=now_ms, earlier=() if last is None else last.finished)


def require_ended(job: Job | None) -> None:
    """Raise rebalance_conflict while a rebalance is active."""
    if job is not None and job.is_active:
        remedy = "wait for it to end" if job.state == "canceling" else "wait for it to end, or cancel it"
        exclusions.require_compatible("rebalance", "rebalance", f"rebalance {job.id} is {job.state}; {remedy}")


def pause(job: Job | None) -> Job:
    """Pause a rebalance; raises rebalance_conflict."""
    return replace(_require(job, "pause", "running", "paused"), state="paused")


def resume(job: Job | None) -> Job:
    """Continue a paused rebalance, or retry a failed one; raises rebalance_conflict."""
    job = _require(job, "resume", "running", "paused", "failed")
    steps = tuple(
        replace(step, state="pending", error="") if step.state in ("failed", "canceled") else step for step in job.steps
    )
    return replace(job, state="running", steps=steps, error="", ended_ms=0, samples=())


def cancel(job: Job | None) -> Job:
    """Cancel a rebalance, or give up a failed one; raises rebalance_conflict."""
    job = _require(job, "cancel", "running", "paused", "canceling", "failed", "canceled")
    return replace(job, state="canceling" if job.is_active else "canceled", error="")


def set_pace(job: Job | None, gradual: bool | None, bytes_per_s: int | None) -> Job:
    """Change what is not None of the pace; raises rebalance_conflict."""
    job = _require(job, "throttle", "running", "paused", "failed")
    return replace(
        job,
        gradual=job.gradual if gradual is None else gradual,
        bytes_per_s=job.bytes_per_s if bytes_per_s is None else bytes_per_s,
        samples=(),
    )


def inverse(job: Job | None) -> tuple[Step, ...]:
    """Return the steps that roll back a rebalance; raises rebalance_conflict."""
    require_ended(job)
    if job is None or not job.finished:
        raise conflict("there is nothing to roll back: the last rebalance, if any, finished no move")
    return tuple([Step(step.target, step.source, step.ranges, step.size_bytes) for step in reversed(job.finished)])


def conflict(detail: str) -> ThemisServerError:
    """Return a rebalance_conflict error."""
    return ThemisServerError(ErrorCode.REBALANCE_CONFLICT, detail)


def _require(job: Job | None, verb: str, *states: State) -> Job:
    if job is None:
        raise conflict(f"there is no rebalance to {verb}")
    if job.state not in states:
        raise conflict(f"there is no rebalance to {verb}: the last one, number {job.id}, is {job.state}")
    return job


def encode(job: Job) -> bytes:
    """Return a rebalance as it is stored."""
    return msgspec.msgpack.encode(job)


def decode(data: bytes) -> Job:
    """Return a stored rebalance."""
    return msgspec.msgpack.decode(data, type=Job)
