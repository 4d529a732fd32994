"""Runs periodic read barriers while bounded or eventual reads arrive, to keep the reported replica lag low.

A replica reports as its lag the age of its last read barrier. While such reads arrive, all replicas run a barrier every
few milliseconds, at the cost of one exchange per leader node regardless of the number of groups and reads. The refresh
stops shortly after the last read.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Final

REFRESH_INTERVAL_S: Final = 0.03
"""The interval between barriers, seconds."""
_LINGER_S: Final = 1.0
"""How long the refresh continues after a read."""


class FreshnessRefresher:
    """Schedules the periodic barriers. Event loop only."""

    def __init__(
        self, loop: asyncio.AbstractEventLoop, refresh: Callable[[], None], every_s: float = REFRESH_INTERVAL_S
    ) -> None:
        """Create the refresher.

        Args:
            loop: the event loop.
            refresh: starts a read barrier on every replica of this node; returns at once.
            every_s: the interval between barriers, seconds.
        """
        self._loop = loop
        self._refresh = refresh
        self._every_s = every_s
        self._timer: asyncio.TimerHandle | None = None
        self._until_s = 0.0

    def on_read(self) -> None:
        """Record a read that relies on the replica's freshness."""
        self._until_s = self._loop.time() + _LINGER_S
        if self._timer is None:
            self._tick()

    def _tick(self) -> None:
        if self._loop.time() >= self._until_s:
            self._timer = None
            return
        self._refresh()
        self._timer = self._loop.call_later(self._every_s, self._tick)
