"""Advances a rebalance: records the moves that have ended, starts those that may start, and shares out the rate."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from typing import Final, TypeAlias

from msgspec.structs import replace

from themis_server.errors import ThemisServerError
from themis_server.metadata.rebalance.job import Job, Step
from themis_server.metadata.topology import moves, shard_changes, transitions
from themis_server.metadata.topology.model import Pace, Shard, Topology, shard_id
from themis_server.storage.hash_ranges import HashRanges

PARALLEL_MAX: Final = 8

IsReady: TypeAlias = Callable[[Shard], bool]
"""Whether a shard has a leader, its actual replicas are the desired ones, and none of its voters is down."""


def advance(topology: Topology, job: Job, is_ready: IsReady, now_ms: int) -> tuple[Topology, Job]:
    """Return the next topology and record, to be stored together; they equal the given ones if nothing is due.

    It starts at most one move, because a move's id is an epoch.
    """
    if not job.is_active:
        return topology, job
    ended = {step.move for step in job.steps if step.state == "running"}
    job = _record_ends(topology, job)
    changes: list[Callable[[Topology], Topology]] = [partial(moves.forget, move_ids=ended)]
    if job.state == "running":
        job = _start_next(topology, job, is_ready, now_ms, changes)
    running = [step for step in job.steps if step.state == "running"]
    if job.state == "canceling":
        changes += [partial(moves.cancel, move_id=step.move) for step in running]
        job = _abandon_pending(job)
        if not running:
            job = replace(job, state="failed" if job.error else "canceled", ended_ms=now_ms)
    if all(step.state == "done" for step in job.steps):  # also if a cancellation came too late for the last move
        job = replace(job, state="done", ended_ms=now_ms)
        if job.removes:
            changes.append(partial(shard_changes.retire, group=job.removes))
    changes.append(partial(moves.set_pace, pace=_pace(job, len(running))))
    return transitions.together(topology, changes), job


def obstacle(topology: Topology, job: Job, step: Step, is_ready: IsReady) -> str:
    """Return what a pending move waits for; empty if it may start."""
    source, target = topology.shard(shard_id(step.source)), topology.shard(shard_id(step.target))
    if source is None or target is None or target.retired:
        return ""  # it fails when it starts
    needed = _voters_needed(topology, source)
    if len(target.voters) < needed:
        return f"{target.shard_id} to have {needed} voters; it has {len(target.voters)}"
    if not is_ready(target):
        return f"the replicas of {target.shard_id} to be up and in place"
    active = [move for move in topology.moves if move.is_active]
    busy = {group for move in active for group in (move.source, move.target)}
    is_blocked = len(active) >= PARALLEL_MAX or busy & {step.source, step.target}
    if is_blocked or (job.gradual and _nodes(topology, busy) & (source.node_ids | target.node_ids)):
        return "another move"
    return ""


def _voters_needed(topology: Topology, source: Shard) -> int:
    """Return the voters that the placer gives a shard, but no fewer than protect the data now."""
    possible = min(topology.replicas, sum(map(transitions.may_hold_voters, topology.nodes)))
    if possible < topology.replicas and possible % 2 == 0:
        possible -= 1
    return max(possible, min(topology.replicas, len(source.voters)))


def _nodes(topology: Topology, groups: set[int]) -> set[str]:
    return {node_id for shard in topology.shards if shard.group in groups for node_id in shard.node_ids}


def _record_ends(topology: Topology, job: Job) -> Job:
    def recorded(step: Step) -> Step:
        if step.state != "running":
            return step
        move = topology.move(step.move)
        if move is None:
            return replace(step, state="failed", error="the topology no longer has the move")
        if move.is_active:
            return step
        state = "done" if move.state == "done" else "failed" if move.error else "canceled"
        return replace(step, state=state, error=move.error)

    return _with_steps(job, map(recorded, job.steps))


def _with_steps(job: Job, steps: Iterable[Step]) -> Job:
    """Return a job with new steps; one that has failed stops it."""
    job = replace(job, steps=tuple(steps))
    failed = next((step for step in job.steps if step.state in ("failed", "canceled")), None)
    if failed is None or job.state == "canceling":
        return job
    error = f"{shard_id(failed.source)} to {shard_id(failed.target)}: {failed.error or 'the move was canceled'}"
    return replace(job, state="canceling", error=error)


def _start_next(
    topology: Topology, job: Job, is_ready: IsReady, now_ms: int, changes: list[Callable[[Topology], Topology]]
) -> Job:
    pending = (step for step in job.steps if step.state == "pending")
    step = next((step for step in pending if not obstacle(topology, job, step, is_ready)), None)
    if step is None:
        return job
    begin = partial(moves.begin, source=step.source, target=step.target, ranges=HashRanges(step.ranges), pace=Pace())
    try:
        shard_changes.require_shard(topology, shard_id(step.target))  # it may have been removed before a retry
        started = replace(step, state="running", move=begin(topology).epoch, started_ms=now_ms)
        changes.append(begin)
    except ThemisServerError as error:
        started = replace(step, state="failed", error=error.detail)
    return _with_steps(job, [started if other is step else other for other in job.steps])


def _abandon_pending(job: Job) -> Job:
    steps = tuple([replace(step, state="canceled") if step.state == "pending" else step for step in job.steps])
    return replace(job, steps=steps)


def _pace(job: Job, running: int) -> Pace:
    bytes_per_s = job.bytes_per_s and max(job.bytes_per_s // max(running, 1), 1)
    return Pace(job.gradual, bytes_per_s, paused=job.state == "paused")
