"""Abandons calls to a leader that has been deposed and does not respond.

A paused or partitioned node closes no connection, and is only declared lost after `peer.silence_s`. Its shards have new
leaders long before that, so the waiting request is retried there at once. A write that cannot be repeated waits
longer: only the former leader can tell its outcome, and it may merely have been busy.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from types import TracebackType
from typing import Final, Self

from themis_server.clock import Clock
from themis_server.gateway.routing.replica_selection import Placement, Routing

_CHECK_INTERVAL_S: Final = 0.05
_AGE_MIN_S: Final = 0.2
"""Younger calls are not checked: no election is that fast, and most calls have finished by then."""
PATIENCE_S: Final = 2.0
"""How long a deposed but reachable leader may take to respond. It learns the outcome of a write from its
successor, within a few syncs on a slow disk.
"""
_GRACE_S: Final = 1.5
"""How long a deposed leader may stay silent before a call that cannot be repeated is abandoned. Together with the
election, this is within the failover target of 3 s.
"""


class WatchedCall:
    """The context of one call. If it is abandoned, its body is cancelled and it raises TimeoutError."""

    __slots__ = (
        "_began_s",
        "_is_repeatable",
        "_leaders",
        "_limit",
        "_node_id",
        "_overdue_since_s",
        "_places",
        "_watch",
    )

    def __init__(self, watch: LeaderWatch, node_id: str, places: Sequence[Placement], *, is_repeatable: bool) -> None:
        self._is_repeatable = is_repeatable
        self._watch = watch
        self._node_id = node_id
        self._places = places
        self._leaders = [watch.routing.known_leader(place) for place in places]
        self._began_s = watch.now_s()
        self._overdue_since_s: float | None = None
        self._limit = asyncio.timeout(None)

    @property
    def abandoned(self) -> bool:
        """Whether the watch abandoned the call."""
        return self._limit.expired()

    async def __aenter__(self) -> Self:
        await self._limit.__aenter__()
        self._watch.add(self)
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._watch.remove(self)
        await self._limit.__aexit__(kind, error, trace)

    def is_young(self, now_s: float) -> bool:
        """Whether it is too early to check the call."""
        return now_s - self._began_s < _AGE_MIN_S

    def check(self, now_s: float) -> None:
        """Abandon the call if all its shards have other leaders and no response is to be expected."""
        if self.abandoned:  # a busy loop has not resumed its task yet
            return
        routing = self._watch.routing
        for place, before in zip(self._places, self._leaders, strict=True):
            leader = routing.known_leader(place)
            # Only a leader learned after the call began counts; an earlier belief may be outdated.
            if leader in (None, before, self._node_id):
                self._overdue_since_s = None
                return
        is_silent = routing.is_silent(self._node_id)
        if self._overdue_since_s is None or not (self._is_repeatable or is_silent):
            self._overdue_since_s = now_s
        patience_s = (0.0 if is_silent else PATIENCE_S) if self._is_repeatable else _GRACE_S
        if now_s - self._overdue_since_s >= patience_s:
            self._limit.reschedule(self._watch.loop_time())


class LeaderWatch:
    """Watches this node's calls to leaders. Runs on the event loop."""

    def __init__(self, routing: Routing, clock: Clock) -> None:
        self.routing = routing
        self.now_s = clock.monotonic_s
        self._calls: dict[WatchedCall, None] = {}
        """The oldest first."""
        self._timer: asyncio.TimerHandle | None = None

    def watch(self, node_id: str, places: Sequence[Placement], *, is_repeatable: bool = True) -> WatchedCall:
        """Return the context for a call to the presumed leader of some shards."""
        return WatchedCall(self, node_id, places, is_repeatable=is_repeatable)

    def loop_time(self) -> float:
        """Return the loop's time, seconds."""
        return asyncio.get_running_loop().time()

    def add(self, call: WatchedCall) -> None:
        """Start watching a call."""
        self._calls[call] = None
        if self._timer is None:
            self._schedule()

    def remove(self, call: WatchedCall) -> None:
        """Stop watching a call."""
        del self._calls[call]

    def _schedule(self) -> None:
        self._timer = asyncio.get_running_loop().call_later(_CHECK_INTERVAL_S, self._check_all)

    def _check_all(self) -> None:
        self._timer = None
        now_s = self.now_s()
        for call in self._calls:
            if call.is_young(now_s):
                break
            call.check(now_s)
        if self._calls:
            self._schedule()
