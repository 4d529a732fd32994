"""Periodic tasks on the event loop, and a monitor of the loop's scheduling delay."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Final

from themis_server.observability.histogram import Histogram
from themis_server.observability.log import get_logger

__all__ = ["LoopLagMonitor", "PeriodicTask"]

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)

LAG_INTERVAL_S: Final = 0.25


class PeriodicTask:
    """Calls a function on the event loop every `interval_s` seconds until stopped.

    An exception is logged and does not stop the task. Missed calls are not made up.
    """

    def __init__(self, name: str, interval_s: float, call: Callable[[], None]) -> None:
        self._name = name
        self._interval_s = interval_s
        self._call = call
        self._task: asyncio.Task[None] | None = None

    def start(self) -> None:
        """Start on the running loop."""
        if self._task is not None:
            raise RuntimeError(f"{self._name} is already running")
        self._task = asyncio.get_running_loop().create_task(self._run(), name=self._name)

    async def stop(self) -> None:
        """Cancel the task and wait for it; does nothing if it is not running."""
        task, self._task = self._task, None
        if task is not None:
            task.cancel()
            await asyncio.wait([task])

    async def _run(self) -> None:
        while True:
            await asyncio.sleep(self._interval_s)
            try:
                self._call()
            except Exception as error:
                _log.error("periodic.failed", task=self._name, exc=error)


class LoopLagMonitor:
    """Measures how late the loop fires a timer, which reveals code that blocks the loop."""

    def __init__(self, lag_seconds: Histogram, *, interval_s: float = LAG_INTERVAL_S) -> None:
        self._lag_seconds = lag_seconds
        self._interval_s = interval_s
        self._due_s = 0.0
        self._periodic = PeriodicTask("loop-lag", interval_s, self._measure)

    def start(self) -> None:
        """Start on the running loop."""
        self._due_s = asyncio.get_running_loop().time() + self._interval_s
        self._periodic.start()

    async def stop(self) -> None:
        """Stop and wait for the task to end."""
        await self._periodic.stop()

    def _measure(self) -> None:
        now_s = asyncio.get_running_loop().time()
        self._lag_seconds.observe(max(0.0, now_s - self._due_s))
        self._due_s = now_s + self._interval_s
