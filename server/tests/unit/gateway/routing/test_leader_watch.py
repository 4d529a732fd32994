"""Abandoning calls to deposed leaders."""

import asyncio
from types import SimpleNamespace

import pytest

from themis_server.clock import SystemClock
from themis_server.gateway.routing.leader_watch import LeaderWatch

pytestmark = pytest.mark.medium


async def test_a_call_that_is_slow_to_end_does_not_stop_the_watch_of_others():
    leaders = {"first": "old", "second": "old"}
    watch = LeaderWatch(SimpleNamespace(known_leader=leaders.get, is_silent=lambda _: True), SystemClock())

    async def call(shard):
        with pytest.raises(TimeoutError):  # noqa: PT012
            async with watch.watch("old", [shard]):
                leaders["first"] = "new"
                try:
                    await asyncio.Event().wait()
                finally:
                    await asyncio.sleep(0.2)
                    leaders["second"] = "new"

    async with asyncio.timeout(10):
        await asyncio.gather(call("first"), call("second"))
