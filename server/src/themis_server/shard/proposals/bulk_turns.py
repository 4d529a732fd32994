"""Lets bulk writes through to the Raft thread in turns: see "Bulk writes" in docs/internals/rocksdb.md."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable
from typing import Final, NamedTuple

WRITE_BYTES: Final = 512
"""What a write costs whatever its size."""
BULK_BYTES: Final = 16 << 10
"""A command that costs less needs no turn."""
TURN_BYTES: Final = 2 << 20
"""What the Raft thread applies in about 25 ms."""
TURN_MAX_S: Final = 1.0
WAIT_MAX_S: Final = 1.5
"""The next turn takes all commands that have waited this long, so that the wait fails no request."""


class _Waiter(NamedTuple):
    admitted: asyncio.Future[None]
    cost_bytes: int
    since_s: float


class BulkTurns:
    """A turn ends with an iteration of the Raft thread, or later if the storage is behind. Event loop only."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self.pressure: Callable[[], float] = lambda: 0.0
        """How close the storage is to a write stall, from 0 to 1."""
        self._waiters: deque[_Waiter] = deque()
        self.turn_bytes = 0
        """What the current turn has admitted; 0 if there is none."""
        self._began_s = 0.0
        self._end: asyncio.TimerHandle | None = None

    async def admit(self, cost_bytes: int) -> None:
        """Wait until a command may be proposed. Commands are admitted in the order of their arrival."""
        if self.turn_bytes < TURN_BYTES:
            self._add(cost_bytes)
        else:
            self._waiters.append(waiter := _Waiter(self._loop.create_future(), cost_bytes, self._loop.time()))
            await waiter.admitted

    def iterated(self) -> None:
        """Note that the Raft thread has finished an iteration during a turn."""
        assert self._end is not None
        # The cube leaves writers alone at first, and then slows them by degrees.
        length_s = min(self.turn_bytes / TURN_BYTES * self.pressure() ** 3, 1.0) * TURN_MAX_S
        self._end.cancel()
        if self._loop.time() >= self._began_s + length_s:
            self._next_turn()
        else:
            self._end = self._loop.call_at(self._began_s + length_s, self._next_turn)

    def _add(self, cost_bytes: int) -> None:
        self.turn_bytes += cost_bytes
        if self._end is None:  # no iteration follows if the proposals of a turn are refused
            self._began_s = self._loop.time()
            self._end = self._loop.call_later(TURN_MAX_S, self._next_turn)

    def _next_turn(self) -> None:
        self.turn_bytes, self._end = 0, None
        waiters, overdue_s = self._waiters, self._loop.time() - WAIT_MAX_S
        while waiters and (self.turn_bytes < TURN_BYTES or waiters[0].since_s <= overdue_s):
            waiter = waiters.popleft()
            if not waiter.admitted.cancelled():
                self._add(waiter.cost_bytes)
                waiter.admitted.set_result(None)
