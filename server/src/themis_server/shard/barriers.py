"""Shared read barriers: concurrent reads of a group share one barrier, and all groups share one ReadIndex round.

A barrier covers a read only if it began after the read did. Reads are therefore batched until the next event loop
iteration, and those that arrive during a barrier wait for the next one, which starts when it ends. The Raft thread
would make them wait just as long, but be woken for each.
"""

from __future__ import annotations

import asyncio
import math
import sys
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.statemachine.command import Result

if TYPE_CHECKING:
    from themis_server.shard.pending import PendingRequests

_GATHER_FROM: Final = 8
"""With this many reads waiting or just completed, the next barriers wait briefly for as many reads again.

A round costs two nodes an iteration or two regardless of the number of reads, and a client that just got a response
usually sends another request. With fewer reads, barriers start as soon as one waits.
"""
_GATHER_S: Final = 0.005
"""The longest that wait lasts."""
_NEVER: Final = sys.maxsize

Finish = Callable[[asyncio.Future[float], float], None]
"""Completes the future of a read, at once or later, with the time at which its successful barrier began."""
_Read = tuple[asyncio.Future[float], Finish]


class BarrierScheduler:
    """Starts the read barriers of this node's replicas together. Event loop only."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self._due: list[BarrierBatcher] = []
        self._waiting = 0
        self._wanted = 1
        """Barriers start when this many reads are waiting."""
        self._completed = 0
        self._beginning = False
        self._ending = False
        self._timer: asyncio.TimerHandle | None = None

    def add(self, batcher: BarrierBatcher) -> None:
        """Schedule a barrier for a replica that has none in flight; `joined` decides when it starts."""
        self._due.append(batcher)
        if self._wanted == _NEVER and not self._ending and self._timer is None:
            self._timer = self._loop.call_later(
                _GATHER_S, self._on_timeout
            )  # a group may lack a quorum: bound the wait

    def joined(self) -> None:
        """Count a read that waits for a barrier."""
        self._waiting += 1
        if self._waiting >= self._wanted and not self._beginning:
            self._beginning = True
            self._loop.call_soon(self._begin)

    def ended(self, reads: int) -> None:
        """Count the reads whose barrier has ended."""
        self._completed += reads
        if not self._ending:
            self._ending = True
            self._loop.call_soon(self._after)  # after the other barriers of this round are counted

    def _begin(self) -> None:
        self._beginning = False
        due, self._due = self._due, []
        if not due:
            return
        self._stop_timer()
        self._wanted = _NEVER
        for batcher in due:
            self._waiting -= batcher.begin()

    def _after(self) -> None:
        self._ending = False
        completed, self._completed = self._completed, 0
        self._stop_timer()
        self._wanted = completed + self._waiting
        if self._wanted >= _GATHER_FROM:
            self._timer = self._loop.call_later(_GATHER_S, self._on_timeout)
        else:
            self._wanted = 1
            self._begin()

    def _on_timeout(self) -> None:
        self._timer = None
        self._wanted = 1
        self._begin()

    def _stop_timer(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None


class BarrierBatcher:
    """Batches the reads of one replica into shared read barriers. Event loop only."""

    def __init__(self, group: int, pending: PendingRequests, clock: Clock) -> None:
        self._group = group
        self._pending = pending
        self._scheduler = pending.barrier_scheduler
        self._clock = clock
        self._gathering: list[_Read] | None = None
        self._in_flight = False
        self.confirmed_s = -math.inf
        """The state includes everything that was acknowledged before this reading of the monotonic clock."""

    async def wait(self, timeout_s: float | None = None) -> float:
        """Wait for a barrier that begins now or later; return when it began (monotonic clock, seconds).

        Raises:
            ThemisServerError: the barrier failed; `Rejected` if another replica may be tried.
            TimeoutError: not confirmed within `timeout_s`; None uses the node's time limit.
        """
        waiting = self.join()
        if timeout_s is None:
            return await waiting
        async with asyncio.timeout(timeout_s):
            return await waiting

    def join(self, finish: Finish = asyncio.Future.set_result) -> asyncio.Future[float]:
        """Join the next barrier and return its future, which can be passed to `wait_for_barriers`."""
        waiting: asyncio.Future[float] = asyncio.get_running_loop().create_future()
        if self._gathering is None:
            self._gathering = [(waiting, finish)]
            if not self._in_flight:
                self._scheduler.add(self)
        else:
            self._gathering.append((waiting, finish))
        self._scheduler.joined()
        return waiting

    def begin(self) -> int:
        """Start a barrier for the waiting reads, and return their number. Called by `BarrierScheduler`."""
        gathered, self._gathering = self._gathering or [], None
        began_s = self._clock.monotonic_s()
        try:
            barrier = self._pending.barrier(self._group)
        except ThemisServerError as error:
            _fail(gathered, error)
            self._scheduler.ended(len(gathered))
        else:
            self._in_flight = True
            barrier.add_done_callback(lambda ended: self._end(ended, gathered, began_s))
        return len(gathered)

    def _end(self, ended: asyncio.Future[Result | None], gathered: list[_Read], began_s: float) -> None:
        self._in_flight = False
        self._scheduler.ended(len(gathered))
        if self._gathering is not None:
            self._scheduler.add(self)
        error = ended.exception()
        if error is not None:
            _fail(gathered, error)
            return
        self.confirmed_s = max(self.confirmed_s, began_s)
        for waiting, finish in gathered:
            if not waiting.done():
                finish(waiting, began_s)


async def wait_for_barriers(barriers: Sequence[asyncio.Future[float]], timeout_s: float | None) -> None:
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
            if not barrier.cancel() and not barrier.cancelled():
                barrier.exception()  # mark it as retrieved


def _fail(gathered: list[_Read], error: BaseException) -> None:
    for waiting, _ in gathered:
        if not waiting.done():
            waiting.set_exception(error)
