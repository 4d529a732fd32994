"""In-flight proposals: admission limits, timeouts, and the futures that requests wait on."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable
from functools import partial
from typing import Protocol

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.replication.group import Busy, Completion, NotLeader, OutcomeUnknown, Stalled, Stopped
from themis_server.replication.outcome import DamagedStateError
from themis_server.shard.consistency.apply_notifier import ApplyNotifier
from themis_server.shard.consistency.barriers import NodeBarrier
from themis_server.shard.consistency.freshness import REFRESH_INTERVAL_S, FreshnessRefresher
from themis_server.shard.errors import Reason, Rejected, damaged
from themis_server.shard.proposals.bulk_turns import BulkTurns
from themis_server.shard.proposals.disk_reserve import may_use_reserve
from themis_server.shard.proposals.disk_room import DiskRoom
from themis_server.shard.proposals.write_hold import WriteHold
from themis_server.statemachine.commands.command import Result
from themis_server.storage.keys import METADATA_GROUP

_SWEEP_S = 0.25
_TOO_MUCH = "too_much_in_flight"
"""The only `Busy` reason that means a full queue rather than a leader change."""


class Replication(Protocol):
    """Accepts proposals and read barriers."""

    def propose(self, group: int, command: bytes, handle: object) -> None:
        """Queue an encoded command."""
        ...

    def barrier(self, group: int, handle: object) -> None:
        """Queue a read barrier."""
        ...

    def refresh(self) -> None:
        """Run a read barrier on every replica, for upcoming reads."""
        ...


class _Usage:
    """The in-flight totals of the data shards, or of the metadata group."""

    __slots__ = ("count", "size_bytes")

    def __init__(self) -> None:
        self.count = 0
        self.size_bytes = 0


class _Handle:
    __slots__ = ("deadline_s", "future", "size", "usage")

    def __init__(self, future: asyncio.Future[Result | None], size: int, deadline_s: float, usage: _Usage) -> None:
        self.future = future
        self.usage = usage
        self.size = size
        """Bytes of the command."""
        self.deadline_s = deadline_s


class PendingRequests:
    """The in-flight proposals of this node. Event loop only.

    A full queue rejects requests (429) before memory grows. The metadata group has its own budget of the same size: an
    overloaded node must still renew its lease, or it would be replaced for being busy. Timeouts are handled by one
    periodic sweep rather than a timer per request.
    """

    def __init__(
        self,
        loop: asyncio.AbstractEventLoop,
        *,
        proposals_max: int,
        proposal_bytes_max: int,
        timeout_s: float,
        refresh_interval_s: float = REFRESH_INTERVAL_S,
    ) -> None:
        self._loop = loop
        self._proposals_max = proposals_max
        self._proposal_bytes_max = proposal_bytes_max
        self._timeout_s = timeout_s
        self._deadlines: deque[_Handle] = deque()
        self._sweeper: asyncio.TimerHandle | None = None
        self._replication: Replication | None = None
        self._shards = _Usage()
        self._metadata = _Usage()
        self.refresher = FreshnessRefresher(loop, self._refresh, refresh_interval_s)
        """Runs periodic barriers while reads rely on the replicas' freshness."""
        self.barrier = NodeBarrier(loop, self._submit_barrier, timeout_s)
        """The read barrier that all replicas share."""
        self.applied = ApplyNotifier(loop)
        """Wakes requests that wait for a replica's state to change."""
        self.hold = WriteHold(loop)
        """Defers the proposals of shards while a snapshot is captured."""
        self.bulk_turns = BulkTurns(loop)
        self.write_rejection: Callable[[], ThemisServerError | None] = lambda: None
        self.shard_rejection: Callable[[], ThemisServerError | None] = lambda: None
        """Like `write_rejection`, but the metadata can still be changed."""
        self.is_disk_exhausted: Callable[[], bool] = lambda: False
        self.room: DiskRoom | None = None
        """Set on a node with a disk."""

    @property
    def count(self) -> int:
        """How many proposals are in flight. Read on any thread."""
        return self._shards.count + self._metadata.count

    @property
    def size_bytes(self) -> int:
        """Bytes of the proposals in flight."""
        return self._shards.size_bytes + self._metadata.size_bytes

    def connect(self, replication: Replication) -> None:
        """Set the replication backend, which can only be created after this object."""
        self._replication = replication

    def propose(self, group: int, command: bytes) -> asyncio.Future[Result | None]:
        """Propose an encoded command; the future ends with its result or a `ThemisServerError`."""
        rejection = self.write_rejection()
        if rejection is not None and not (
            rejection.code == ErrorCode.DISK_FULL and may_use_reserve(command, is_exhausted=self.is_disk_exhausted())
        ):
            raise rejection
        if group != METADATA_GROUP and (rejection := self.shard_rejection()) is not None:
            raise rejection
        size = len(command)
        usage = self._usage(group)
        if usage.count >= self._proposals_max:
            raise _queue_full("limits.proposals_max", self._proposals_max)
        if usage.size_bytes + size > self._proposal_bytes_max and usage.count:
            raise _queue_full("limits.proposal_bytes_max", self._proposal_bytes_max)
        handle = self._register(usage, size)
        assert self._replication is not None
        if self.hold.holders and group != METADATA_GROUP:
            self.hold.defer(partial(self._replication.propose, group, command, handle))
        else:
            self._replication.propose(group, command, handle)
        return handle.future

    def _submit_barrier(self, group: int, handle: object) -> None:
        assert self._replication is not None
        self._replication.barrier(group, handle)

    def _refresh(self) -> None:
        assert self._replication is not None
        self._replication.refresh()

    def _usage(self, group: int) -> _Usage:
        return self._metadata if group == METADATA_GROUP else self._shards

    def _register(self, usage: _Usage, size: int) -> _Handle:
        loop = self._loop
        handle = _Handle(loop.create_future(), size, loop.time() + self._timeout_s, usage)
        usage.count += 1
        usage.size_bytes += size
        self._deadlines.append(handle)
        if self._sweeper is None:
            self._sweeper = loop.call_later(_SWEEP_S, self._sweep)
        return handle

    def settle(self, completions: list[Completion]) -> None:
        """Resolve the futures of completed proposals and barriers. Called after entries were applied, too."""
        barriers = []
        for handle, result in completions:
            if not isinstance(handle, _Handle):
                barriers.append((handle, result))
                continue
            usage = handle.usage
            usage.count -= 1
            usage.size_bytes -= handle.size
            future = handle.future
            if future.done():
                continue
            if isinstance(result, Exception):
                future.set_exception(_write_error(result))
            else:
                future.set_result(result)
        if barriers:
            self.barrier.settle(barriers)
        self.applied.notify()
        if self.bulk_turns.turn_bytes:
            self.bulk_turns.iterated()

    def _sweep(self) -> None:
        now_s = self._loop.time()
        deadlines = self._deadlines
        while deadlines and (deadlines[0].future.done() or deadlines[0].deadline_s <= now_s):
            handle = deadlines.popleft()
            if not handle.future.done():
                handle.future.set_exception(_unknown("the write was not committed within the time limit"))
        self._sweeper = self._loop.call_later(_SWEEP_S, self._sweep) if deadlines else None


def _queue_full(name: str, limit: int) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.TOO_MANY_REQUESTS,
        f"too many writes are in flight on this node ({name} = {limit})",
        limit=limit,
        retry_after_s=1,
    )


def _unknown(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.OUTCOME_UNKNOWN, f"{detail}; it may or may not take effect")


def _write_error(error: Exception) -> ThemisServerError:
    if isinstance(error, NotLeader):
        return Rejected(
            Reason.NOT_LEADER,
            "the shard currently has no leader on this node; nothing was written",
            error.leader,
            retry_after_s=1,
        )
    if isinstance(error, Busy):
        if error.args[:1] != (_TOO_MUCH,):
            return Rejected(
                Reason.BUSY, f"the shard is changing leaders ({error}); nothing was written", retry_after_s=1
            )
        return ThemisServerError(
            ErrorCode.TOO_MANY_REQUESTS, f"the shard cannot accept more writes right now ({error})", retry_after_s=1
        )
    if isinstance(error, DamagedStateError):
        return damaged("the shard")
    if isinstance(error, Stalled):
        return ThemisServerError(
            ErrorCode.DISK_FULL, "the node's disk is full; nothing was written, but reads still work", retry_after_s=5
        )
    if isinstance(error, Stopped):
        return Rejected(Reason.STOPPING, "the node is stopping; nothing was written", retry_after_s=1)
    if isinstance(error, OutcomeUnknown):
        return _unknown("the node could not finish the write")
    raise error
