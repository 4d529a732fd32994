"""Request coalescing: concurrent reads of one key share a request to another node.

A read never joins a request that is already in flight, which may have read storage before a write that the reader has
seen acknowledged. It joins the next one, which starts when that one returns. So every result is as fresh as if the
reader had sent its own request, and a hot key costs about one request per round trip.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Hashable
from typing import Final, Generic, TypeVar

from themis_server.clock import Clock

R = TypeVar("R")

_WAIT_MAX_S: Final = 0.005
"""The next request starts after this long at the latest, so that a stalled request delays nobody else."""


class _Flight(Generic[R]):
    """A request, and the one that is waiting to follow it."""

    __slots__ = ("follower", "returned")

    def __init__(self) -> None:
        self.returned: asyncio.Future[None] | None = None
        self.follower: asyncio.Task[R] | None = None


class Coalescer(Generic[R]):
    """Shares requests between readers. Runs on the event loop."""

    def __init__(self, clock: Clock) -> None:
        self._now_s = clock.monotonic_s
        self._flights: dict[Hashable, _Flight[R]] = {}
        self.coalesced = 0
        """Reads that needed no request of their own."""
        self.on_wait: Callable[[float], None] = lambda _: None
        """Told how many seconds each shared request waited for the one before it."""

    async def run(self, key: Hashable, request: Callable[[], Awaitable[R]]) -> R:
        """Return the result of a request that starts after this call. Requests with equal keys must be equivalent."""
        flight = self._flights.get(key)
        if flight is None:
            return await self._send(key, request)
        if flight.follower is None:
            flight.returned = asyncio.get_running_loop().create_future()
            flight.follower = asyncio.create_task(self._follow(flight.returned, key, request))
            flight.follower.add_done_callback(_retrieve_error)
        else:
            self.coalesced += 1
        return await asyncio.shield(flight.follower)

    async def _follow(self, returned: asyncio.Future[None], key: Hashable, request: Callable[[], Awaitable[R]]) -> R:
        began_s = self._now_s()
        await asyncio.wait([returned], timeout=_WAIT_MAX_S)
        self.on_wait(self._now_s() - began_s)
        return await self._send(key, request)

    async def _send(self, key: Hashable, request: Callable[[], Awaitable[R]]) -> R:
        flight = self._flights[key] = _Flight[R]()
        try:
            return await request()
        finally:
            if flight.returned is None:
                del self._flights[key]
            else:
                flight.returned.set_result(None)  # the follower replaces this flight when it starts


def _retrieve_error(task: asyncio.Task[R]) -> None:
    """Each reader gets the error; if all of them have left, asyncio must not log it as unhandled."""
    if not task.cancelled():
        task.exception()
