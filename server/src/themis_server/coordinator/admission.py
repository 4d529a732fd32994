"""How many queries work at once, and who waits for a turn: first come, first served."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from themis_server.errors import ErrorCode, ThemisServerError


class AdmissionQueue:
    """Belongs to the event loop."""

    def __init__(self, *, running_max: int, waiting_max: int, wait_s: float) -> None:
        self._free = asyncio.Semaphore(running_max)
        self._running_max = running_max
        self._waiting_max = waiting_max
        self._wait_s = wait_s
        self.running = 0
        self.waiting = 0

    @asynccontextmanager
    async def slot(self) -> AsyncIterator[None]:
        """Wait for a turn, and have it inside.

        Raises:
            ThemisServerError: too_many_requests: too many wait already, or it took too long.
        """
        if self._free.locked() and self.waiting >= self._waiting_max:
            raise self._rejection(f"{self.waiting} queries wait already, which is as many as may (query.waiting_max)")
        self.waiting += 1
        try:
            async with asyncio.timeout(self._wait_s):
                await self._free.acquire()
        except TimeoutError:
            raise self._rejection(
                f"the query has waited {self._wait_s:g} s while {self._running_max} others ran (query.running_max)"
            ) from None
        finally:
            self.waiting -= 1
        self.running += 1
        try:
            yield
        finally:
            self.running -= 1
            self._free.release()

    def _rejection(self, detail: str) -> ThemisServerError:
        return ThemisServerError(
            ErrorCode.TOO_MANY_REQUESTS, f"{detail}; nothing happened", limit=self._running_max, retry_after_s=1
        )
