"""Tracks the leader of every Raft group for the event loop, from local replicas and from peers' announcements."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping

from themis_server.replication.driver import Driver
from themis_server.replication.thread import DriverThread


class LeaderTracker:
    """The known leaders of all groups. Event loop only.

    A local replica is read directly, so its latest knowledge applies immediately. Announcements about other groups are
    fetched from the driver when they change.
    """

    def __init__(self, thread: DriverThread) -> None:
        self._thread = thread
        self._version = -1
        self._announced: Mapping[int, tuple[int, int]] = {}
        self._moved = asyncio.Event()
        loop = asyncio.get_running_loop()
        thread.leaders_moved = lambda: loop.call_soon_threadsafe(self._moved.set)

    def leader(self, group: int) -> tuple[int, int] | None:
        """Return the (raft id, term) of a group's leader; None if no leader is known."""
        view = self._thread.views.get(group)
        if view is not None and view.leader:
            return view.leader, view.term
        known = self._announced.get(group)
        if known is None or (view is not None and known[0] < view.term):
            return None
        return known[1], known[0]

    def leader_of(self, group: int) -> int | None:
        """Return the raft id of the leader of a group."""
        known = self.leader(group)
        return None if known is None else known[0]

    async def follow(self, changed: Callable[[], None]) -> None:
        """Track changes until canceled, calling `changed` after each."""
        while True:
            self._moved.clear()  # before reading the version, so that a later change triggers another round
            version = self._thread.driver.leaders_version
            if version != self._version:
                self._announced = await asyncio.wrap_future(self._thread.inspect(Driver.known_leaders))
                self._version = version
                changed()
            await self._moved.wait()
