"""Admission control: limits how many queries run at once, and queues the rest in arrival order."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from themis_server.errors import ErrorCode, ThemisServerError


class AdmissionQueue:
    """A bounded queue for execution slots. Event loop only."""

    def __init__(self, *, running_max: int, waiting_max: int, wait_s: float) -> None:
        self._free = asyncio.Semaphore(running_max)
        self._running_max = running_max
        self._waiting_max = waiting_max
        self._wait_s = wait_s
        self.running = 0
        self.waiting = 0
        self._peak = 0

    def take_peak(self) -> int:
        """Return the most queries that were running or waiting at once since the previous call."""
        peak, self._peak = self._peak, self.running + self.waiting
        return peak

    @asynccontextmanager
    async def slot(self) -> AsyncIterator[None]:
        """Wait for an execution slot and hold it inside the context.

        Raises:
            ThemisServerError: too_many_requests, if the queue is full or the wait times out.
        """
        if self._free.locked() and self.waiting >= self._waiting_max:
            raise self._rejection(f"too many queries are queued (limit {self._waiting_max}, query.waiting_max)")
        self.waiting += 1
        self._peak = max(self._peak, self.running + self.waiting)
        try:
            async with asyncio.timeout(self._wait_s):
                await self._free.acquire()
        except TimeoutError:
            raise self._rejection(
                f"the query waited {self._wait_s:g} s for one of {self._running_max} slots (query.running_max)"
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
            ErrorCode.TOO_MANY_REQUESTS,
            f"{detail}; it was not started, retry later",
            limit=self._running_max,
            retry_after_s=1,
        )
