"""Wakes requests that are backing off when a leader or the topology changes."""

from __future__ import annotations

import asyncio


class RoutingChanges:
    """A broadcast event, announced by the node. Runs on the event loop."""

    def __init__(self) -> None:
        self._event = asyncio.Event()

    def announce(self) -> None:
        """Wake all waiters."""
        self._event.set()
        self._event = asyncio.Event()

    async def wait(self, timeout_s: float) -> None:
        """Return when something was announced, or when the time has passed."""
        event = self._event
        try:
            async with asyncio.timeout(timeout_s):
                await event.wait()
        except TimeoutError:
            return
