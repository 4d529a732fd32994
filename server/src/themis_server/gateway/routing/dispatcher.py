"""Sends per-shard subrequests to the nodes that can serve them, and retries those that are rejected.

    subrequests -> the node for each -> one request a node -> responses, rejections, timeouts
                     ^                                             |
                     +------- backoff, or a leader change ---------+

Only the originating node retries. A node that receives a subrequest serves or rejects it, and never forwards it.

    rejected   nothing happened: retried until `leader_wait_s` has passed (also a full disk, if another node may lead)
               or, while a large transaction is applied, until the request's time is up
    lost       no response, or a deposed leader is silent (see `leader_watch`): reads and writes with an idempotency
               key are retried; any other write has an unknown outcome and is never sent twice
    moved      a read that was routed by an older shard map than this node now has ends with stale_epoch, and its caller
               routes it again (see `rerouting`)
    error      never retried: it is the response
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Awaitable, Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Final, Generic, TypeVar

from themis_server.clock import Clock
from themis_server.errors import (
    ErrorCode,
    ThemisServerError,
    data_damaged,
    outcome_unknown,
    ranges_moved,
    snapshot_lost,
    wrong_shard,
)
from themis_server.gateway.routing.changes import RoutingChanges
from themis_server.gateway.routing.hedge import Hedge
from themis_server.gateway.routing.leader_watch import LeaderWatch
from themis_server.gateway.routing.replica_selection import Placement, Routing
from themis_server.gateway.routing.trace import RoutingTrace, current_trace
from themis_server.shard.consistency.leadership import current_terms
from themis_server.shard.consistency.read_guard import Level, SnapshotRef
from themis_server.shard.errors import Reason, Rejected, ResponseLost
from themis_server.shard.local import run_all
from themis_server.shard.protocol.host import ShardHost
from themis_server.shard.protocol.wire import Failure, ShardRequest
from themis_server.storage.ownership import FIRST_EPOCH

P = TypeVar("P")
R = TypeVar("R")

_BACKOFF_MIN_S: Final = 0.005
_BACKOFF_MAX_S: Final = 0.1
_HOPS_MAX: Final = 2
"""How many leader hints a subrequest follows in a row before it backs off."""
_FIRST_TIMEOUT_S: Final = 1.0
"""Timeout of the first attempt of a repeatable request; doubled after each timeout."""
_STEPPING_DOWN: Final = {ErrorCode.DISK_FULL: Reason.DISK_FULL, ErrorCode.SHUTTING_DOWN: Reason.STOPPING}
"""Errors of a node that wrote nothing and is giving up leadership, so a retry can succeed soon."""
_STALENESS: Final = (Reason.TOO_OLD, Reason.UNSEEN)
"""Rejections about a replica's staleness, which say nothing about leadership."""


@dataclass(frozen=True)
class DispatchLimits:
    """How long requests are retried."""

    leader_wait_s: float
    """How long a subrequest that every replica rejects is retried: enough for an election."""
    request_timeout_s: float
    """The limit for a whole request."""
    parts_max: int = 32
    """The most subrequests in one request to a node."""


class Job(Generic[P, R]):
    """A subrequest in flight, and its result: `response` from `node_id`, or `error`."""

    __slots__ = (
        "avoid",
        "epoch",
        "error",
        "hops",
        "in_doubt",
        "node_id",
        "part",
        "place",
        "responded_s",
        "response",
        "tried",
        "waits_until_s",
    )

    def __init__(self, place: Placement, part: P) -> None:
        self.place = place
        self.part = part
        self.response: R | None = None
        self.responded_s = 0.0
        """When the response arrived (monotonic clock)."""
        self.node_id = ""
        self.error: ThemisServerError | None = None
        """The latest error, if there is no response."""
        self.tried: set[str] = set()
        """Replicas that could not serve it; a follower read tries each once."""
        self.avoid: str | None = None
        """The node that just denied being the leader."""
        self.in_doubt = False
        """Whether an earlier attempt of a write may have been applied without a response."""
        self.epoch = 0
        """Of the topology by which it was routed. A retry keeps it, because it goes to the same shard."""
        self.hops = 0
        self.waits_until_s: float | None = None
        """When retrying ends; None before the first rejection."""

    @property
    def is_pending(self) -> bool:
        """Whether the subrequest has no final result yet."""
        return self.response is None and (self.error is None or isinstance(self.error, Rejected))


@dataclass(frozen=True)
class Operation(Generic[P, R]):
    """How subrequests are sent, and whether they may be repeated."""

    call: Callable[[ShardHost, ShardRequest[P]], Awaitable[list[R | Failure]]]
    level: Level = Level.STRONG
    max_lag_ms: int = 0
    bytes_max: int = 8 << 20
    read: bool = True
    """Reads have no effects, so they may be retried and hedged."""
    repeatable: bool = True
    """Whether it may be sent again after a timeout."""
    timeout_s: float = math.inf
    """A time limit below that of all requests."""
    snapshot: SnapshotRef | None = None
    """With `Level.SNAPSHOT`: only the nodes with its views can serve the reads."""
    is_misrouted: Callable[[Job[P, R]], bool] | None = None
    """Whether a read of single keys needs another shard by now. By default a read concerns all of a shard's ranges."""


class Dispatcher:
    """Dispatches subrequests. Runs on the event loop."""

    def __init__(
        self, routing: Routing, changes: RoutingChanges, clock: Clock, limits: DispatchLimits, hedge: Hedge
    ) -> None:
        self._routing = routing
        self._changes = changes
        self._now_s = clock.monotonic_s
        self._limits = limits
        self._hedge = hedge
        self._leader_watch = LeaderWatch(routing, clock)
        self.forwarded = 0
        """Requests sent to other nodes so far."""
        self.repeated = 0
        """Subrequests retried so far."""
        self.hedged = 0
        """Reads that were sent to a second node because the first was slow."""

    async def dispatch(self, jobs: Sequence[Job[P, R]], operation: Operation[P, R]) -> None:
        """Run jobs until each has a response or a final error; their errors are not raised."""
        if operation.level == Level.SNAPSHOT:
            self._check_snapshot(operation.snapshot)
        deadline_s = self._now_s() + min(self._limits.request_timeout_s, operation.timeout_s)
        for job in jobs:
            job.epoch = job.epoch or self._routing.topology.epoch
        by_node, unassigned = self._assign(jobs, operation)
        trace = current_trace()
        rounds = 0 if trace is None else trace.completed
        tasks = [
            self._retry({target: subset}, [], operation, deadline_s, rounds)
            for target, group in by_node.items()
            for subset in self._sliced(group)
        ]
        tasks += [self._retry({}, subset, operation, deadline_s, rounds) for subset in self._sliced(unassigned)]
        await run_all(tasks)
        for job in jobs:
            if job.error is not None and job.in_doubt:
                # A later attempt was rejected, but the outcome of an earlier one is unknown.
                job.error = outcome_unknown(f"{job.error.detail}; an earlier attempt may have taken effect")

    def _check_snapshot(self, snapshot: SnapshotRef | None) -> None:
        if snapshot is None:
            raise ThemisServerError(
                ErrorCode.INVALID_PARAMETER,
                "this operation cannot read with consistency=snapshot; use an AQL query, whose cursor keeps one",
                parameter="consistency",
            )

    def _sliced(self, jobs: Sequence[Job[P, R]]) -> list[list[Job[P, R]]]:
        size = self._limits.parts_max
        return [list(jobs[start : start + size]) for start in range(0, len(jobs), size)]

    # Retrying: subrequests that first went to one node are retried together

    async def _retry(
        self,
        by_node: dict[tuple[str, Level], list[Job[P, R]]],
        unassigned: list[Job[P, R]],
        operation: Operation[P, R],
        deadline_s: float,
        rounds: int,
    ) -> None:
        trace = current_trace()
        backoff_s, timeout_s = _BACKOFF_MIN_S, _FIRST_TIMEOUT_S
        open_jobs = [job for group in by_node.values() for job in group] + unassigned
        while True:
            if trace is not None:
                rounds = _trace_round(trace, by_node, rounds)
            timed_out = await self._send_all(by_node, operation, deadline_s, timeout_s)
            if trace is not None:
                trace.complete(rounds)
            if timed_out:
                timeout_s *= 2
            open_jobs = self._to_retry(open_jobs, operation, deadline_s)
            if not open_jobs:
                return
            self.repeated += len(open_jobs)
            if unassigned or not all(self._has_new_target(job, operation) for job in open_jobs):
                await self._changes.wait(min(backoff_s, max(deadline_s - self._now_s(), 0)))
                backoff_s = min(backoff_s * 2, _BACKOFF_MAX_S)
                for job in open_jobs:
                    job.avoid, job.hops = None, 0
                    if job.tried.issuperset(job.place.nodes):
                        job.tried.clear()
            by_node, unassigned = self._assign(open_jobs, operation)

    async def _send_all(
        self,
        by_node: dict[tuple[str, Level], list[Job[P, R]]],
        operation: Operation[P, R],
        deadline_s: float,
        timeout_s: float,
    ) -> bool:
        """Send to every node once; return whether one timed out."""
        timed_out = False

        async def visit(node_id: str, level: Level, jobs: list[Job[P, R]]) -> None:
            nonlocal timed_out
            budget_s = deadline_s - self._now_s()
            if operation.repeatable:
                budget_s = min(budget_s, timeout_s)
            timed_out = await self._send_hedged(node_id, level, jobs, operation, max(budget_s, 0.001)) or timed_out

        await run_all([visit(node_id, level, jobs) for (node_id, level), jobs in by_node.items()])
        return timed_out

    def _to_retry(self, jobs: Iterable[Job[P, R]], operation: Operation[P, R], deadline_s: float) -> list[Job[P, R]]:
        """Return the jobs to retry, and give those that are out of time their final error."""
        now_s = self._now_s()
        retries = []
        for job in jobs:
            if not job.is_pending:
                continue
            if self._is_misrouted(job, operation):
                job.error = ranges_moved(job.place.shard_id, self._routing.topology.table_epoch)
                continue
            if job.waits_until_s is None or _awaits_transaction(job.error):
                job.waits_until_s = now_s + self._limits.leader_wait_s
            if now_s >= min(job.waits_until_s, deadline_s) or self._is_hopeless(job):
                job.error = self._final_error(job, operation)
            else:
                retries.append(job)
        return retries

    def _is_misrouted(self, job: Job[P, R], operation: Operation[P, R]) -> bool:
        if not operation.read or operation.snapshot is not None or self._routing.topology.table_epoch == FIRST_EPOCH:
            return False
        return self._routing.has_moved(job.place) if operation.is_misrouted is None else operation.is_misrouted(job)

    def _is_hopeless(self, job: Job[P, R]) -> bool:
        """Whether this node is stopping or damaged, and no other has the shard."""
        is_unable = isinstance(job.error, Rejected) and job.error.reason in (Reason.STOPPING, Reason.DAMAGED)
        is_quarantined = job.place.group in self._routing.replicas.quarantined
        return (is_unable or is_quarantined) and set(job.place.nodes) <= {self._routing.me}

    def _final_error(self, job: Job[P, R], operation: Operation[P, R]) -> ThemisServerError:
        error = job.error
        if operation.snapshot is not None and not _awaits_transaction(error):
            return snapshot_lost(f"node {operation.snapshot.nodes[job.place.group]}, which keeps part of it, is down")
        if job.place.group in self._routing.replicas.quarantined:
            return data_damaged(f"the data of {job.place.shard_id}")
        if error is None:
            return ThemisServerError(
                ErrorCode.NO_LEADER,
                f"{job.place.shard_id} has no leader at the moment; nothing happened, so retry",
                retry_after_s=1,
            )
        if error.code == ErrorCode.WRONG_SHARD or (error.code == ErrorCode.STALE_EPOCH and operation.read):
            owner = self._routing.endpoint(self._routing.leader(job.place))
            return wrong_shard(owner, self._routing.topology.epoch)
        # Turn the retryable rejection into a plain error for the caller.
        return ThemisServerError(error.code, error.detail, **error.fields)

    # Choosing a node

    def _assign(
        self, jobs: Iterable[Job[P, R]], operation: Operation[P, R]
    ) -> tuple[dict[tuple[str, Level], list[Job[P, R]]], list[Job[P, R]]]:
        """Return the jobs by target node and consistency level, and those that have no target now."""
        by_node: dict[tuple[str, Level], list[Job[P, R]]] = {}
        unassigned: list[Job[P, R]] = []
        for job in jobs:
            target = self._target(job, operation)
            if target is None:
                unassigned.append(job)
            else:
                by_node.setdefault(target, []).append(job)
        return by_node, unassigned

    def _target(self, job: Job[P, R], operation: Operation[P, R], without: str = "") -> tuple[str, Level] | None:
        routing = self._routing
        if operation.snapshot is not None:
            keeper = operation.snapshot.nodes[job.place.group]
            return None if keeper == without or routing.host(keeper) is None else (keeper, Level.SNAPSHOT)
        if operation.level != Level.STRONG:
            for node_id in routing.nearest(job.place, anew=not job.tried and not without):
                if node_id not in job.tried and node_id != without and routing.host(node_id) is not None:
                    return node_id, operation.level
            if without:
                return None
        # The leader can serve any read, and a strong one does not wait for a staleness bound.
        leader = routing.leader(job.place, job.avoid) or routing.any_replica(job.place, job.avoid)
        return None if leader is None or routing.host(leader) is None else (leader, Level.STRONG)

    def _has_new_target(self, job: Job[P, R], operation: Operation[P, R]) -> bool:
        """Whether a retry needs no backoff: there is another replica, or a leader hint."""
        if job.hops >= _HOPS_MAX + (len(job.place.nodes) if operation.level != Level.STRONG else 0):
            return False
        job.hops += 1
        target = self._target(job, operation)
        return target is not None and target[0] != job.avoid

    # Sending

    async def _send_hedged(
        self, node_id: str, level: Level, jobs: list[Job[P, R]], operation: Operation[P, R], budget_s: float
    ) -> bool:
        """Send to one node, hedging if allowed; return whether it timed out."""
        me = self._routing.me
        if level == Level.STRONG or node_id == me or not operation.read or not self._hedge.enabled:
            return await self._send(node_id, level, jobs, operation, budget_s)
        first = asyncio.ensure_future(self._send(node_id, level, jobs, operation, budget_s))
        try:
            await asyncio.wait([first], timeout=self._hedge.delay_s)
            if first.done():
                return first.result()
            hedges = self._hedge_targets(node_id, jobs, operation)
            if not hedges:
                return await first
            return await self._race(first, hedges, jobs, operation, budget_s)
        finally:
            first.cancel()

    def _hedge_targets(
        self, first: str, jobs: list[Job[P, R]], operation: Operation[P, R]
    ) -> dict[tuple[str, Level], list[Job[P, R]]]:
        hedges: dict[tuple[str, Level], list[Job[P, R]]] = {}
        for job in jobs:
            target = self._target(job, operation, first)
            if target is not None:
                hedges.setdefault(target, []).append(job)
        return hedges

    async def _race(
        self,
        first: asyncio.Future[bool],
        hedges: dict[tuple[str, Level], list[Job[P, R]]],
        jobs: list[Job[P, R]],
        operation: Operation[P, R],
        budget_s: float,
    ) -> bool:
        """Race a slow node against other replicas; each subrequest takes its first response."""
        self.hedged += 1
        racing: set[asyncio.Future[bool]] = {first}
        racing |= {
            asyncio.ensure_future(self._send(node_id, level, subset, operation, budget_s))
            for (node_id, level), subset in hedges.items()
        }
        timed_out = False
        try:
            left = set(racing)
            while left and any(job.is_pending for job in jobs):
                done, left = await asyncio.wait(left, return_when=asyncio.FIRST_COMPLETED)
                for ended in done:
                    timed_out = ended.result() or timed_out
            return timed_out
        finally:
            for task in racing:
                task.cancel()

    async def _send(
        self, node_id: str, level: Level, jobs: list[Job[P, R]], operation: Operation[P, R], budget_s: float
    ) -> bool:
        host = self._routing.host(node_id)
        if host is None:
            return False
        ranges_since = tuple([job.place.ranges_since for job in jobs])
        remote = node_id != self._routing.me
        hosted = self._routing.replicas.by_group if remote and operation.read and level == Level.STRONG else {}
        replicas = {job.place.group: hosted[job.place.group] for job in jobs if job.place.group in hosted}
        request = ShardRequest(
            min([job.epoch for job in jobs]),
            max(int(budget_s * 1000), 1),
            tuple([job.part for job in jobs]),
            level,
            operation.max_lag_ms,
            operation.bytes_max,
            snapshot=b"" if operation.snapshot is None else operation.snapshot.id,
            ranges_since=() if ranges_since.count(FIRST_EPOCH) == len(jobs) else ranges_since,
            caller=next(iter(replicas.values())).raft_id if replicas else 0,
            terms=current_terms(replicas),
        )
        began_s = self._now_s()
        try:
            if remote:
                self.forwarded += 1
            if remote and level == Level.STRONG:
                responses = await self._call_leader(host, node_id, jobs, request, operation)
            else:
                responses = await operation.call(host, request)
        except ResponseLost as lost:
            for job in jobs:
                if job.is_pending:
                    self._record_lost(job, node_id, lost, operation)
            return True
        except ThemisServerError as error:
            for job in jobs:
                if job.is_pending:
                    self._record_failure(job, node_id, error)
            return False
        now_s = self._now_s()
        if remote and operation.read:
            self._hedge.observe(now_s - began_s)
        timed_out = False
        for job, response in zip(jobs, responses, strict=True):
            if not job.is_pending:
                continue
            if not isinstance(response, Failure):
                job.response, job.responded_s, job.node_id, job.error = response, now_s, node_id, None
            elif response.code == ErrorCode.OUTCOME_UNKNOWN and not response.reason and operation.repeatable:
                # The node ran out of time, which is the same as no response.
                self._record_lost(job, node_id, ResponseLost(response.detail), operation)
                timed_out = True
            else:
                self._record_failure(job, node_id, response.error())
        return timed_out

    async def _call_leader(
        self, host: ShardHost, node_id: str, jobs: list[Job[P, R]], request: ShardRequest[P], operation: Operation[P, R]
    ) -> list[R | Failure]:
        """Call a presumed leader. Also raises `ResponseLost` once it is deposed and stays silent."""
        watched = self._leader_watch.watch(node_id, [job.place for job in jobs], is_repeatable=operation.repeatable)
        try:
            async with watched:
                return await operation.call(host, request)
        except TimeoutError:
            if not watched.abandoned:
                raise
            raise ResponseLost(f"node {node_id} lost its leadership and did not answer") from None

    def _record_failure(self, job: Job[P, R], node_id: str, error: ThemisServerError) -> None:
        reason = _STEPPING_DOWN.get(error.code)
        if reason is not None and not isinstance(error, Rejected) and len(job.place.nodes) > 1:
            error = Rejected(reason, error.detail, 0, **error.fields)
        if isinstance(error, Rejected):
            if error.reason in (Reason.NOT_LEADER, Reason.BUSY):
                self._routing.hint(job.place.group, error.leader)
            if error.reason not in (*_STALENESS, Reason.APPLYING):
                job.avoid = node_id
            job.tried.add(node_id)
            if _is_less_informative(error, job.error):
                return
        job.error = error

    def _record_lost(self, job: Job[P, R], node_id: str, lost: ResponseLost, operation: Operation[P, R]) -> None:
        job.avoid = node_id
        job.tried.add(node_id)
        job.in_doubt = not operation.read
        if operation.repeatable:
            # It may have been applied, which is harmless; the retry period starts again.
            job.waits_until_s = None
            if not _awaits_transaction(job.error):  # the last attempt of such a read is too short for a response
                job.error = Rejected(Reason.UNREACHABLE, f"{lost}", retry_after_s=1)
        else:
            job.error = outcome_unknown(f"{lost}; the write may or may not take effect")


def _trace_round(trace: RoutingTrace, by_node: dict[tuple[str, Level], list[Job[P, R]]], after: int) -> int:
    """Record concurrent requests, except those to the metadata group, and return their round."""
    sent = [
        trace.send(node_id, [job.place.shard_id for job in jobs], after)
        for (node_id, _), jobs in by_node.items()
        if jobs[0].place.group
    ]
    return max(sent, default=after)


def _awaits_transaction(error: ThemisServerError | None) -> bool:
    return isinstance(error, Rejected) and error.reason == Reason.APPLYING


def _is_less_informative(new: Rejected, old: ThemisServerError | None) -> bool:
    """Whether the earlier rejection is more useful to the caller: lag or damage rather than "not the leader"."""
    if not isinstance(old, Rejected):
        return False
    if old.reason == Reason.DAMAGED and new.reason == Reason.NOT_LEADER:
        return True
    if old.reason in _STALENESS and new.reason not in _STALENESS:
        return True
    old_ms, new_ms = old.fields.get("lag_ms"), new.fields.get("lag_ms")
    return isinstance(old_ms, int) and (not isinstance(new_ms, int) or new_ms >= old_ms)
