"""A node gives up leadership while its event loop is blocked, and accepts it again afterwards."""

from __future__ import annotations

import asyncio
import threading
import time
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import Future
from typing import Any, cast

import pytest

from themis_server.node.monitors.watchdog import EventLoopWatchdog
from themis_server.replication.driver import Driver
from themis_server.replication.thread import DriverThread

EVERY_S = 0.005
DEADLINE_S = 20.0


class RaftLoop:
    """A second loop on its own thread, with a fake driver that records `set_serving` calls."""

    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        self.told: list[bool] = []
        self.hears = threading.Condition()
        self._thread = threading.Thread(target=self.loop.run_forever)
        self._thread.start()

    def set_serving(self, does: bool) -> None:
        with self.hears:
            self.told.append(does)
            self.hears.notify_all()

    def run(self, coroutine: Coroutine[Any, Any, None]) -> Future[None]:
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop)

    def call(self, step: Callable[[Driver], None]) -> None:
        step(cast(Driver, self))

    def wait_for(self, told: list[bool]) -> None:
        """Block until the driver has received these calls."""
        with self.hears:
            assert self.hears.wait_for(lambda: self.told == told, DEADLINE_S), self.told

    def end(self) -> None:
        self.loop.call_soon_threadsafe(self.loop.stop)
        self._thread.join()
        self.loop.close()


@pytest.fixture
def raft() -> Iterator[RaftLoop]:
    made = RaftLoop()
    yield made
    made.end()


async def test_the_raft_loop_detects_a_blocked_event_loop_and_its_recovery(raft: RaftLoop) -> None:
    attendance = EventLoopWatchdog(cast(DriverThread, raft), every_s=EVERY_S)
    attendance.start()

    raft.wait_for([False])  # on the event loop, which therefore does nothing else
    deadline_s = time.monotonic() + DEADLINE_S
    while raft.told != [False, True]:
        assert time.monotonic() < deadline_s
        await asyncio.sleep(EVERY_S)

    await attendance.stop()
