"""Holds back a node's new proposals for the moment that it takes to capture a snapshot of all shards."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Final

HOLD_MAX_S: Final = 0.5
"""No write is held for longer, whatever happens to the node that asked for the hold."""


class WriteHold:
    """Defers proposals while there are holders. Event loop only.

    Overlapping holders share the deadline of the first, so together they cannot keep a write waiting any longer.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self.holders: set[bytes] = set()
        """The ids of the snapshots since whose `acquire` no proposal has been let through."""
        self.max_s = HOLD_MAX_S
        self.on_end: Callable[[float], None] = lambda held_s: None
        """Called with the duration of each hold."""
        self._deferred: list[Callable[[], None]] = []
        self._expiry: asyncio.TimerHandle | None = None
        self._began_s = self._deferred_s = 0.0

    @property
    def wait_s(self) -> float:
        """How long the oldest deferred proposal has waited; 0 if there is none."""
        return self._loop.time() - self._deferred_s if self._deferred else 0.0

    def acquire(self, holder: bytes) -> None:
        """Hold new proposals until `release`, or until the hold expires."""
        self.holders.add(holder)
        if self._expiry is None:
            self._began_s = self._loop.time()
            self._expiry = self._loop.call_later(self.max_s, self._end)

    def release(self, holder: bytes) -> None:
        """End the hold of one holder, if it still has one."""
        self.holders.discard(holder)
        if not self.holders:
            self._end()

    def defer(self, propose: Callable[[], None]) -> None:
        """Call `propose` when the hold ends, after those deferred earlier."""
        if not self._deferred:
            self._deferred_s = self._loop.time()
        self._deferred.append(propose)

    def _end(self) -> None:
        if self._expiry is None:
            return
        self._expiry.cancel()
        self._expiry = None
        self.holders.clear()
        deferred, self._deferred = self._deferred, []
        for propose in deferred:
            propose()
        self.on_end(self._loop.time() - self._began_s)
