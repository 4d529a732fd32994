"""Leader tracking from the Raft thread's notifications."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from concurrent.futures import Future
from types import SimpleNamespace
from typing import Any, cast

from themis_server.node.replicas.leaders import LeaderTracker
from themis_server.replication.thread import DriverThread
from themis_server.replication.views import GroupView


class Thread:
    """What `LeaderTracker` sees of the Raft thread."""

    def __init__(self) -> None:
        self.views: dict[int, GroupView] = {}
        self.known: dict[int, tuple[int, int]] = {}
        self.driver = SimpleNamespace(leaders_version=1, known_leaders=lambda: self.known)
        self.leaders_moved: Callable[[], object] = lambda: None
        self.asked = 0

    def inspect(self, function: object) -> Future[Any]:
        self.asked += 1
        answer: Future[Any] = Future()
        answer.set_result(dict(self.known))
        return answer

    def move(self, group: int, term: int, leader: int) -> None:
        self.known[group] = term, leader
        self.driver.leaders_version += 1
        self.leaders_moved()


async def until(condition: Callable[[], bool]) -> None:
    async with asyncio.timeout(10):
        while not condition():
            await asyncio.sleep(0)


async def test_leaders_of_groups_that_are_not_here_are_known_as_soon_as_they_are_announced() -> None:
    thread = Thread()
    leaders = LeaderTracker(cast(DriverThread, thread))
    changes = 0

    def changed() -> None:
        nonlocal changes
        changes += 1

    following = asyncio.create_task(leaders.follow(changed))
    try:
        await until(lambda: changes == 1)
        assert (leaders.leader(7), thread.asked) == (None, 1)
        thread.move(7, term=3, leader=2)
        await until(lambda: changes == 2)
        assert (leaders.leader(7), leaders.leader_of(7)) == ((2, 3), 2)
        thread.leaders_moved()  # no change, so no callback
        for _ in range(20):
            await asyncio.sleep(0)
        assert (changes, thread.asked) == (2, 2)
        assert leaders.leader_of(8) is None
    finally:
        following.cancel()
