"""A watchdog that makes a node give up leadership while its main event loop is blocked.

Raft runs on its own thread and loop, and would keep its leaderships while the loop that serves clients hangs. The main
loop therefore increments a heartbeat counter, which the Raft loop checks.
"""

from __future__ import annotations

import asyncio
from concurrent.futures import Future
from typing import Final

from themis_server.observability.log import get_logger
from themis_server.observability.looplag import PeriodicTask
from themis_server.replication.thread import DriverThread

_EVERY_S: Final = 0.25
_MISSED_MAX: Final = 12
"""Checks without a heartbeat (three seconds); no legitimate request blocks the loop for that long."""
_log = get_logger(__name__)


class EventLoopWatchdog:
    """Hands this node's leaderships to other nodes while its event loop is blocked."""

    def __init__(self, thread: DriverThread, *, every_s: float = _EVERY_S) -> None:
        self._thread = thread
        self._every_s = every_s
        self._heartbeats = 0
        self._heartbeat_task = PeriodicTask("watchdog", every_s, self._beat)
        self._check_task: Future[None] | None = None

    def start(self) -> None:
        """Start the watchdog; call on the event loop."""
        self._heartbeat_task.start()
        self._check_task = self._thread.run(self._check())

    async def stop(self) -> None:
        """Stop the watchdog; does nothing if it was not started."""
        if self._check_task is not None:
            self._check_task.cancel()
        await self._heartbeat_task.stop()

    def _beat(self) -> None:
        self._heartbeats += 1

    async def _check(self) -> None:
        """Run on the Raft loop. Count checks, not seconds, so that a pause of the whole process is ignored."""
        seen = missed = 0
        while True:
            await asyncio.sleep(self._every_s)
            heartbeats = self._heartbeats
            if heartbeats == seen:
                missed += 1
                if missed == _MISSED_MAX:
                    self._set_serving(False)
                    _log.warning("leadership.given.up", why="the event loop is blocked: the node cannot serve clients")
                continue
            if missed >= _MISSED_MAX:
                self._set_serving(True)
                _log.warning("leadership.kept", why="the event loop has resumed")
            seen, missed = heartbeats, 0

    def _set_serving(self, serving: bool) -> None:
        self._thread.call(lambda driver: driver.set_serving(serving))
