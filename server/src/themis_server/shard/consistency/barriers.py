"""The node's read barrier: the waiting reads of all its replicas share one confirmation of leadership.

Stable leaders get that between event loops (`confirmation`), all others by a round of the Raft thread.

A barrier covers a read only if it began after the read did. Reads are therefore batched until the next event loop
iteration, and those that arrive during a barrier wait for the next one. A read waits only for its own groups.
"""

from __future__ import annotations

import asyncio
import sys
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, Final, TypeAlias

from themis_server.replication.outcome import Busy, NotLeader, OutcomeUnknown, Stalled, Stopped
from themis_server.shard.errors import Reason, Rejected

_GATHER_FROM: Final = 8
"""With this many reads waiting or just completed, the next barrier waits briefly for as many reads again.

A round costs two nodes an iteration or two regardless of the number of reads, and a client that just got a response
usually sends another request. With fewer reads, a barrier starts as soon as one waits.
"""
_GATHER_S: Final = 0.005
"""The longest that wait lasts."""
_SWEEP_S: Final = 0.05
"""Timeouts are checked at this interval, which is cheaper than a timer for each read."""
_PATIENCE: Final = 3
_PATIENCE_MAX_S: Final = 2.0
"""No read times out within so many typical rounds: on an overloaded node its fallback would only add work."""
_SMOOTHING: Final = 0.2
_NEVER: Final = sys.maxsize

Failures: TypeAlias = Mapping[int, Rejected]
"""The groups that have not passed a barrier."""
Finish: TypeAlias = Callable[[asyncio.Future[Any], Failures], None]
"""Completes the future of a read, at once or later."""
Conclude: TypeAlias = Callable[[Collection[int], Collection[int]], None]
"""Takes some groups that have passed a barrier, and some that need a round of the Raft thread after all."""
_Read: TypeAlias = tuple[Collection[int], asyncio.Future[Any], Finish, float]
"""Its groups, its future, and its timeout in seconds."""
_NONE: Final[Failures] = {}


class _Batch:
    """The reads that share one barrier."""

    __slots__ = ("began_s", "failures", "needs_round", "reads", "unconfirmed")

    def __init__(self) -> None:
        self.reads: list[_Read] = []
        self.unconfirmed: set[int] = set()
        self.failures: dict[int, Rejected] = {}
        self.began_s = 0.0
        self.needs_round = False


Handle: TypeAlias = tuple[_Batch, int]
"""Identifies one group of one barrier to the Raft thread."""


class NodeBarrier:
    """Batches the reads of this node's replicas into shared read barriers. Event loop only."""

    def __init__(
        self, loop: asyncio.AbstractEventLoop, submit: Callable[[int, Handle], None], timeout_s: float
    ) -> None:
        self._loop = loop
        self._submit = submit
        self._timeout_s = timeout_s
        self.confirm: Callable[[Collection[int], Conclude], bool] = lambda groups, conclude: False
        """Begins a barrier without the Raft thread, or returns False (see `LeaderConfirmer.begin`)."""
        self._next = _Batch()
        self._in_flight: list[_Batch] = []
        self._wanted = 1
        """The next barrier starts when this many reads are waiting."""
        self._completed = 0
        self._round_s = 0.0
        self._is_beginning = False
        self._timer: asyncio.TimerHandle | None = None
        self._sweeper: asyncio.TimerHandle | None = None

    def join(self, groups: Collection[int], timeout_s: float | None = None) -> asyncio.Future[Failures]:
        """Return a future that ends once some groups have applied every write that was acknowledged before this call.

        Its result has those that failed, or took longer than `timeout_s` (by default the node's time limit).
        """
        return self.join_then(groups, asyncio.Future.set_result, timeout_s)

    def join_then(self, groups: Collection[int], finish: Finish, timeout_s: float | None = None) -> asyncio.Future[Any]:
        """Like `join`, with a function that completes the future."""
        future, batch = self._loop.create_future(), self._next
        if not groups:
            finish(future, _NONE)
            return future
        batch.reads.append((groups, future, finish, self._timeout_s if timeout_s is None else timeout_s))
        batch.unconfirmed.update(groups)
        if len(batch.reads) < self._wanted:
            if self._timer is None:  # the barrier in flight may lack a quorum
                self._timer = self._loop.call_later(_GATHER_S, self._begin)
        elif not self._is_beginning:
            self._is_beginning = True
            self._loop.call_soon(self._begin)
        return future

    def require_round(self) -> None:
        """Have the Raft thread run the next barrier, since only its rounds advance `GroupView.fresh_at_s`."""
        self._next.needs_round = True

    def _begin(self) -> None:
        self._is_beginning = False
        self._stop_timer()
        batch = self._next
        if not batch.reads:
            self._wanted = 1
            return
        self._next, self._wanted, self._completed = _Batch(), _NEVER, 0
        batch.began_s = self._loop.time()
        self._in_flight.append(batch)
        if self._sweeper is None:
            self._sweeper = self._loop.call_later(_SWEEP_S, self._sweep)
        if batch.needs_round or not self.confirm(batch.unconfirmed, partial(self._conclude, batch)):
            self._conclude(batch, (), batch.unconfirmed)

    def _conclude(self, batch: _Batch, passed: Collection[int], needing_round: Collection[int]) -> None:
        for group in needing_round:
            self._submit(group, (batch, group))
        if passed and batch.reads:
            batch.unconfirmed.difference_update(passed)
            self._schedule_next(self._complete(batch))

    def settle(self, outcomes: Iterable[tuple[Any, object]]) -> None:
        """Take the Raft thread's outcome for some handles, and complete the reads that have all of theirs."""
        touched: dict[_Batch, None] = {}
        for (batch, group), outcome in outcomes:
            if batch not in touched and not isinstance(outcome, Exception):
                self._round_s += (self._loop.time() - batch.began_s - self._round_s) * _SMOOTHING
            touched[batch] = None
            batch.unconfirmed.discard(group)
            if isinstance(outcome, Exception):
                batch.failures[group] = _rejection(outcome)
        self._schedule_next(sum([self._complete(batch) for batch in touched if batch.reads]))

    def _schedule_next(self, completed: int) -> None:
        if not completed:
            return
        self._stop_timer()
        self._completed += completed
        self._wanted = self._completed + len(self._next.reads)
        if self._wanted < _GATHER_FROM:
            self._begin()
        else:
            self._timer = self._loop.call_later(_GATHER_S, self._begin)

    def _complete(self, batch: _Batch, waited_s: float = -1.0) -> int:
        """Complete the reads that have no unconfirmed group or have timed out; return their number."""
        reads, batch.reads = batch.reads, []
        unconfirmed = batch.unconfirmed
        for read in reads:
            groups, future, finish, timeout_s = read
            if future.done():
                continue
            if not unconfirmed and not batch.failures:
                finish(future, _NONE)
            elif waited_s >= timeout_s or unconfirmed.isdisjoint(groups):
                failed = {group: batch.failures[group] for group in groups if group in batch.failures}
                late = {group: _rejection(TimeoutError("timed out")) for group in groups if group in unconfirmed}
                finish(future, failed | late)
            else:
                batch.reads.append(read)
        if not batch.reads:
            self._in_flight.remove(batch)
        return len(reads) - len(batch.reads)

    def _sweep(self) -> None:
        now_s = self._loop.time()
        for batch in list(self._in_flight):
            if (waited_s := now_s - batch.began_s) >= min(_PATIENCE * self._round_s, _PATIENCE_MAX_S):
                self._complete(batch, waited_s)
        self._sweeper = self._loop.call_later(_SWEEP_S, self._sweep) if self._in_flight else None

    def _stop_timer(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None


async def wait_for_barriers(barriers: Sequence[asyncio.Future[None]], timeout_s: float | None) -> None:
    """Wait for many barriers without a task for each; cancel those that have not ended within `timeout_s`."""
    try:
        if timeout_s is None:
            for barrier in barriers:  # they usually end together, so only the first await suspends
                with suppress(Exception):
                    await barrier
        elif pending := [barrier for barrier in barriers if not barrier.done()]:
            await asyncio.wait(pending, timeout=timeout_s)
    finally:
        for barrier in barriers:
            barrier.cancel()


def _rejection(error: Exception) -> Rejected:
    if isinstance(error, Stopped):
        return Rejected(Reason.STOPPING, "the node is stopping", retry_after_s=1)
    if isinstance(error, NotLeader | Busy | Stalled | OutcomeUnknown | TimeoutError):
        leader = error.leader if isinstance(error, NotLeader) else 0
        detail = f"the replica cannot currently confirm that it is up to date ({error})"
        return Rejected(Reason.NOT_LEADER, detail, leader, retry_after_s=1)
    raise error
