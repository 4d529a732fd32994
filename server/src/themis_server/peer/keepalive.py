"""The keepalive timer for the links of one event loop: sends pings and closes silent links."""

from __future__ import annotations

import asyncio
from typing import Final

from themis_server.peer.limits import PeerLimits
from themis_server.peer.link import Link

__all__ = ["KeepaliveTimer"]

_CHECKS_PER_PING: Final = 4
_LATE_S: Final = 1.0


class KeepaliveTimer:
    """Calls `Link.check_liveness` on a set of links, several times per ping interval."""

    __slots__ = ("_due_s", "_every_s", "_loop", "_timer", "links")

    def __init__(self, limits: PeerLimits) -> None:
        self.links: set[Link] = set()
        """The monitored links; their owner adds and removes them."""
        self._every_s = limits.ping_s / _CHECKS_PER_PING
        self._loop: asyncio.AbstractEventLoop | None = None
        self._timer: asyncio.TimerHandle | None = None
        self._due_s = 0.0

    def start(self, loop: asyncio.AbstractEventLoop) -> None:
        """Start the timer. Call on the loop's thread."""
        self._loop = loop
        self._schedule(loop)

    def stop(self) -> None:
        """Stop the timer."""
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None

    def _schedule(self, loop: asyncio.AbstractEventLoop) -> None:
        self._due_s = loop.time() + self._every_s
        self._timer = loop.call_at(self._due_s, self._check)

    def _check(self) -> None:
        assert self._loop is not None
        now_s = self._loop.time()
        # A loop that was blocked (by a slow disk, say) has not read what peers sent meanwhile.
        late = now_s - self._due_s > _LATE_S
        for link in list(self.links):
            link.check_liveness(now_s, late=late)
        self._schedule(self._loop)
