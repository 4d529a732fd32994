"""Node liveness: leased registrations, and the view of all reports."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.group import LaggingGroup
from server.tests.unit.metadata.world import node
from themis_server.metadata.membership import nodes as nodes_module
from themis_server.metadata.membership.nodes import NodeReports, Registration
from themis_server.metadata.stores.leases import LeaseSweeper
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.model import NODES, NodeReport

LEASE_S = 9.0
TOPOLOGY = transitions.admit(topologies.initial(node(1), 1, 1), node(2))


async def until(condition: Callable[[], object]) -> None:
    async with asyncio.timeout(10):
        while not condition():
            await asyncio.sleep(0.002)


class WatchedNode:
    """One node that registers, and another that watches."""

    def __init__(self) -> None:
        self.group = LaggingGroup()
        self.clock = self.group.clock
        self.said = NodeReport("n002", "n002", disk_free_bytes=1000, epoch=1)
        self.store = self.group.followers[0].store
        self.registration = Registration(self.store, lambda: self.said, LEASE_S, self.clock)
        self.changes = 0
        self.view = NodeReports(self.group.leader.store, self.clock, self._changed)
        self.sweeper = LeaseSweeper(self.group.leader.store, self.clock, lambda: True)

    def _changed(self) -> None:
        self.changes += 1

    async def let_pass(self, seconds: float) -> None:
        await self.sweeper.sweep()
        self.clock.advance(seconds)
        await self.sweeper.sweep()
        self.group.send()


@pytest.fixture
async def watched(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[WatchedNode]:
    monkeypatch.setattr(nodes_module, "_RETRY_S", 0.01)
    started = WatchedNode()
    task = asyncio.create_task(started.view.follow())
    await until(lambda: started.view.loaded)
    yield started
    task.cancel()
    await asyncio.gather(task, return_exceptions=True)


async def test_a_node_is_down_before_its_first_report_and_after_it_stops(watched: WatchedNode) -> None:
    assert watched.view.health("n002") == "down"

    await watched.registration.step()
    await until(lambda: watched.view.health("n002") == "healthy")
    assert watched.view.reports == {"n002": watched.said}

    await watched.registration.stop()
    await until(lambda: watched.view.health("n002") == "down")


async def test_a_node_that_reports_problems_is_degraded(watched: WatchedNode) -> None:
    await watched.registration.step()
    watched.said = replace(watched.said, health="degraded", reasons=("the disk is short",))

    await watched.registration.step()

    await until(lambda: watched.view.health("n002") == "degraded")
    assert watched.view.reports["n002"].reasons == ("the disk is short",)


async def test_a_report_is_written_only_when_it_changes(watched: WatchedNode) -> None:
    await watched.registration.step()
    before = len(watched.group.entries)

    await watched.registration.step()
    watched.said = replace(watched.said, disk_free_bytes=1040)
    await watched.registration.step()
    assert len(watched.group.entries) == before

    watched.said = replace(watched.said, disk_free_bytes=900)
    await watched.registration.step()
    assert len(watched.group.entries) == before + 1
    watched.said = replace(watched.said, led=(1,))
    await watched.registration.step()
    assert len(watched.group.entries) == before + 2


async def test_a_lease_is_renewed_each_third_of_its_length(watched: WatchedNode) -> None:
    for _ in range(10):
        await watched.registration.step()
        await watched.let_pass(LEASE_S / 3)

    assert watched.view.health("n002") == "healthy"


async def test_a_node_that_falls_silent_is_down_when_its_lease_has_run_out(watched: WatchedNode) -> None:
    await watched.registration.step()
    await until(lambda: watched.view.health("n002") == "healthy")

    await watched.let_pass(LEASE_S)

    await until(lambda: watched.view.health("n002") == "down")


async def test_a_node_whose_lease_was_lost_registers_again(watched: WatchedNode) -> None:
    await watched.registration.step()
    await watched.let_pass(LEASE_S)
    await until(lambda: watched.view.health("n002") == "down")

    await watched.registration.step()
    await watched.registration.step()

    await until(lambda: watched.view.health("n002") == "healthy")


async def test_a_store_outage_marks_no_node_down(watched: WatchedNode) -> None:
    await watched.registration.step()
    await until(lambda: watched.view.health("n002") == "healthy")
    watched.group.down = True
    watched.clock.advance(LEASE_S)

    await watched.registration.step()
    assert watched.view.health("n002") == "healthy"

    watched.group.down = False
    await watched.registration.step()
    assert await watched.group.leader.store.get(NODES + "n002") is not None


async def test_the_start_of_an_absence_is_tracked(watched: WatchedNode) -> None:
    began_s = watched.clock.monotonic_s()
    assert watched.view.absent_since_s(TOPOLOGY) == {"n001": began_s, "n002": began_s}
    watched.clock.advance(5)
    await watched.registration.step()
    await until(lambda: watched.view.health("n002") == "healthy")
    assert watched.view.absent_since_s(TOPOLOGY) == {"n001": began_s}

    await watched.registration.stop()
    await until(lambda: watched.view.health("n002") == "down")

    assert watched.view.absent_since_s(TOPOLOGY) == {"n001": began_s, "n002": began_s + 5}


async def test_an_absence_that_has_ended_does_not_count_for_the_next(watched: WatchedNode) -> None:
    began_s = watched.clock.monotonic_s()
    assert watched.view.absent_since_s(TOPOLOGY)["n002"] == began_s
    await watched.registration.step()
    await until(lambda: watched.view.health("n002") == "healthy")  # not polled while it is up
    watched.clock.advance(86_400)

    await watched.registration.stop()
    await until(lambda: watched.view.health("n002") == "down")

    assert watched.view.absent_since_s(TOPOLOGY)["n002"] == began_s + 86_400


async def test_no_node_is_absent_before_the_reports_are_loaded() -> None:
    view = WatchedNode().view

    assert view.absent_since_s(TOPOLOGY) == {}
    assert view.health("n001") == "healthy"


async def test_an_undecodable_report_is_ignored(watched: WatchedNode) -> None:
    await watched.store.put(NODES + "n002", b"{")
    await until(lambda: watched.changes > 1)

    assert watched.view.health("n002") == "down"


# Lease expiry


async def test_a_new_leader_restarts_every_lease_period(watched: WatchedNode) -> None:
    leads = False
    sweeper = LeaseSweeper(watched.group.leader.store, watched.clock, lambda: leads)
    await watched.registration.step()
    watched.clock.advance(LEASE_S)
    await sweeper.sweep()
    leads = True
    await sweeper.sweep()
    watched.clock.advance(LEASE_S - 1)
    await sweeper.sweep()
    assert await watched.group.leader.store.get(NODES + "n002") is not None

    watched.clock.advance(1)
    await sweeper.sweep()
    assert await watched.group.leader.store.get(NODES + "n002") is None


@pytest.mark.parametrize("hours", [1, -1])
async def test_a_wall_clock_that_was_wrong_changes_no_lease(watched: WatchedNode, hours: int) -> None:
    right_ms = watched.clock.unix_ms()
    watched.clock.set_unix_ms(right_ms + hours * 3_600_000)
    await watched.registration.step()
    watched.clock.set_unix_ms(right_ms)

    await watched.let_pass(LEASE_S - 1)
    assert await watched.group.leader.store.get(NODES + "n002") is not None

    await watched.let_pass(1)
    assert await watched.group.leader.store.get(NODES + "n002") is None


async def test_a_lease_that_is_renewed_at_the_last_moment_goes_on(watched: WatchedNode) -> None:
    store = watched.group.leader.store
    await watched.registration.step()
    (seen,) = store.leases()
    assert await store.keep_lease(seen.number, LEASE_S)

    await store.expire_lease(seen)

    assert await store.get(NODES + "n002") is not None


async def test_a_leader_that_lost_the_metadata_meanwhile_sweeps_no_more(watched: WatchedNode) -> None:
    await watched.registration.step()
    await watched.sweeper.sweep()
    watched.clock.advance(LEASE_S)
    watched.group.down = True

    await watched.sweeper.sweep()

    assert len(watched.group.leader.store.leases()) == 1
