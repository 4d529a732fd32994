"""A node that answers nobody shall not lead.

Raft has a loop and a thread of its own, and would go on renewing what the node leads while the event loop, which
answers clients, hangs. So that gives signs of life, and the Raft loop looks for them.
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
"""So many looks without a sign, three seconds: no request that is answered at all holds the loop up for so long."""
_log = get_logger(__name__)


class Attendance:
    """From `start` on, gives what the node leads to others while its event loop hangs."""

    def __init__(self, thread: DriverThread, *, every_s: float = _EVERY_S) -> None:
        self._thread = thread
        self._every_s = every_s
        self._signs = 0
        self._signing = PeriodicTask("attendance", every_s, self._sign)
        self._looking: Future[None] | None = None

    def start(self) -> None:
        """Begin, on the event loop."""
        self._signing.start()
        self._looking = self._thread.run(self._look())

    async def stop(self) -> None:
        """End; harmless when it was not started."""
        if self._looking is not None:
            self._looking.cancel()
        await self._signing.stop()

    def _sign(self) -> None:
        self._signs += 1

    async def _look(self) -> None:
        """On the Raft loop. Looks are counted, not seconds: nobody missed anything while the whole process stood."""
        seen = missed = 0
        while True:
            await asyncio.sleep(self._every_s)
            signs = self._signs
            if signs == seen:
                missed += 1
                if missed == _MISSED_MAX:
                    self._tell(False)
                    _log.warning("leadership.given.up", why="the event loop hangs: the node answers no client")
                continue
            if missed >= _MISSED_MAX:
                self._tell(True)
                _log.warning("leadership.kept", why="the event loop goes on")
            seen, missed = signs, 0

    def _tell(self, answers: bool) -> None:
        self._thread.call(lambda driver: driver.set_serving(answers))
