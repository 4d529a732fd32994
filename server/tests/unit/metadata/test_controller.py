"""The placement controller: one node at a time is elected, and its plans are applied."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.group import LaggingGroup, Member, lapse
from server.tests.unit.metadata.world import node
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.controller import KEY, PlacementController
from themis_server.metadata.membership.nodes import NodeReports
from themis_server.metadata.placer import Settings
from themis_server.metadata.placer.leaders import Transfer
from themis_server.metadata.stores.leases import LeaseSweeper
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.manager import TopologyManager, load_or_create
from themis_server.metadata.topology.model import NODES, CurrentTopology, NodeReport
from themis_server.statemachine.meta import GROUP

LEASE_S = 3.0


async def until(condition: Callable[[], object]) -> None:
    async with asyncio.timeout(10):
        while not condition():
            await asyncio.sleep(0.002)


class Candidate:
    """A node that runs for controller."""

    def __init__(self, number: int, member: Member, group: LaggingGroup, topology: topologies.Topology) -> None:
        self.store = member.store
        self.view = CurrentTopology(topology)
        self.nodes = NodeReports(member.store, group.clock, lambda: self.coordinator.wake())
        self.release = node(number).version
        self.manager = TopologyManager(
            member.store, self.view, Fence(), lambda: replace(node(number), version=self.release)
        )
        self.asked: list[Transfer] = []
        self.refuses = False
        self.coordinator = PlacementController(
            member.store,
            self.view,
            self.manager,
            self.nodes,
            f"n{number:03}",
            Settings(),
            group.clock,
            LEASE_S,
            self._transfer,
        )

    async def _transfer(self, transfer: Transfer) -> None:
        self.asked.append(transfer)
        if self.refuses:
            raise ThemisServerError(ErrorCode.TRANSFER_REFUSED, "not now")


class Cluster:
    """Three live nodes; the first leads every group. Two of them run for controller."""

    def __init__(self) -> None:
        self.group = LaggingGroup()
        self.candidates: list[Candidate] = []
        self.leader = self.group.leader.store

    async def start(self, stack: AsyncExitStack) -> None:
        topology = await load_or_create(self.leader, node(1), 4, 1, replicas=3)
        manager = TopologyManager(self.leader, CurrentTopology(topology), Fence(), lambda: node(1))
        for number in (2, 3):
            await manager.change(lambda known, number=number: transitions.admit(known, node(number)))  # type: ignore[misc]
            topology = await manager.change(lambda known, number=number: transitions.enter(known, node(number)))  # type: ignore[misc]
        for number in (1, 2, 3):
            await self.report(number, topology)
        self.candidates = [
            Candidate(1, self.group.leader, self.group, topology),
            Candidate(2, self.group.followers[0], self.group, topology),
        ]
        for candidate in self.candidates:
            for task in (candidate.nodes.follow(), candidate.manager.follow()):
                stack.callback(asyncio.create_task(task).cancel)
            await until(lambda candidate=candidate: len(candidate.nodes.reports) == 3)  # type: ignore[misc]

    async def report(self, number: int, topology: topologies.Topology, unsettled: tuple[int, ...] = ()) -> None:
        led = (GROUP, 1, 2, 3, 4) if number == 1 else ()
        name = f"n{number:03}"
        report = NodeReport(name, name, led=led, unsettled=unsettled, epoch=topology.epoch)
        await self.leader.put(NODES + name, topologies.encode_report(report))


@pytest.fixture
async def cluster() -> AsyncIterator[Cluster]:
    started = Cluster()
    async with AsyncExitStack() as stack:
        await started.start(stack)
        yield started


async def test_one_controller_is_elected_and_another_takes_over(cluster: Cluster) -> None:
    first, second = (candidate.coordinator for candidate in cluster.candidates)

    await asyncio.gather(first.step(), second.step())
    assert [first.active, second.active].count(True) == 1
    holder, other = (first, second) if first.active else (second, first)
    await holder.stop()
    cluster.group.send()
    await other.step()

    assert (holder.active, other.active) == (False, True)


async def test_an_unresponsive_controller_loses_the_role_with_its_lease(cluster: Cluster) -> None:
    first, second = (candidate.coordinator for candidate in cluster.candidates)
    await first.step()
    await second.step()
    assert (first.active, second.active) == (True, False)

    await lapse(cluster.leader, cluster.group.clock, LEASE_S)
    cluster.group.send()
    await second.step()
    await first.step()

    assert (first.active, second.active) == (False, True)
    held = await cluster.leader.get(KEY)
    assert held is not None
    assert held.data == b"n002"


async def test_a_controller_that_renews_keeps_the_role(cluster: Cluster) -> None:
    first, second = (candidate.coordinator for candidate in cluster.candidates)
    await first.step()
    sweeper = LeaseSweeper(cluster.leader, cluster.group.clock, lambda: True)
    for _ in range(6):
        cluster.group.clock.advance(LEASE_S / 3)
        await first.step()
        await sweeper.sweep()
        await second.step()

    assert (first.active, second.active) == (True, False)


async def test_what_is_planned_is_stored_and_seen_by_all(cluster: Cluster) -> None:
    first, second = cluster.candidates

    await first.coordinator.step()

    assert all(len(shard.voters) == 3 for shard in first.view.current.shards)
    await until(lambda: second.view.current == first.view.current)


async def test_the_release_is_raised_when_the_last_node_has_it(cluster: Cluster) -> None:
    first, second = cluster.candidates
    first.release = second.release = "0.2.0"

    async def enter(number: int, release: str) -> None:
        entry = replace(node(number), version=release)
        await first.manager.change(lambda known: transitions.enter(known, entry))

    for number, release in ((1, "0.2.0"), (2, "0.2.0"), (3, "0.1.0")):
        await enter(number, release)
    await first.coordinator.step()
    assert first.view.current.release == "0.1"

    await enter(3, "0.2.1")
    await first.coordinator.step()
    await until(lambda: second.view.current.release == "0.2")


async def test_two_concurrent_controllers_apply_one_plan(cluster: Cluster) -> None:
    first, second = cluster.candidates
    epoch = first.view.epoch
    await first.coordinator._acquire()
    second.coordinator._lease = first.coordinator._lease

    await asyncio.gather(first.coordinator.step(), second.coordinator.step())
    await until(lambda: first.view.epoch == second.view.epoch)

    assert first.view.epoch == epoch + 1


async def test_leadership_transfers_are_requested_and_not_repeated_at_once(cluster: Cluster) -> None:
    first, _ = cluster.candidates
    first.refuses = True
    await first.coordinator.step()
    await cluster.report(1, first.view.current)
    await until(lambda: first.nodes.reports["n001"].epoch == first.view.epoch)

    first.coordinator.wake()
    await first.coordinator.step()
    await until(lambda: first.asked)
    asked = len(first.asked)
    first.coordinator.wake()
    await first.coordinator.step()
    await asyncio.sleep(0.01)

    assert asked == len(first.asked)
    assert {transfer.source for transfer in first.asked} == {"n001"}


async def test_planning_pauses_without_the_metadata_and_resumes(cluster: Cluster) -> None:
    first, _ = cluster.candidates
    cluster.group.down = True
    await first.coordinator.step()
    assert len(first.view.current.shards[0].voters) == 1

    cluster.group.down = False
    await first.coordinator.step()

    assert first.coordinator.active
    assert len(first.view.current.shards[0].voters) == 3


async def _full(_: object) -> topologies.Topology:
    raise ThemisServerError(ErrorCode.METADATA_UNAVAILABLE, "no room to note it")


async def test_a_failing_controller_resigns(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    first, second = cluster.candidates
    monkeypatch.setattr(first.manager, "change", _full)

    for _ in range(5):
        await first.coordinator.step()
        cluster.group.send()
        await second.coordinator.step()
        cluster.group.clock.advance(1)

    assert (first.coordinator.active, second.coordinator.active) == (False, True)
    assert len(second.view.current.shards[0].voters) == 3


async def test_a_resigned_controller_is_reelected_if_no_other_node_runs(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, _ = cluster.candidates
    with monkeypatch.context() as patched:
        patched.setattr(first.manager, "change", _full)
        for _ in range(3):
            await first.coordinator.step()
    held = [first.coordinator.active]

    for _ in range(11):
        await first.coordinator.step()
        cluster.group.clock.advance(1)

    assert [*held, first.coordinator.active] == [False, True]
    assert len(first.view.current.shards[0].voters) == 3


async def test_run_ends_when_it_is_cancelled_even_if_it_is_woken_at_the_same_moment(cluster: Cluster) -> None:
    first, _ = cluster.candidates
    task = asyncio.create_task(first.coordinator.run())
    await until(lambda: first.coordinator.active)
    await asyncio.sleep(0.2)

    first.coordinator.wake()
    task.cancel()
    _, waits = await asyncio.wait({task}, timeout=2)
    task.cancel()

    assert not waits


async def test_run_plans_when_it_is_woken(cluster: Cluster) -> None:
    first, _ = cluster.candidates
    task = asyncio.create_task(first.coordinator.run())
    await until(lambda: len(first.view.current.shards[0].voters) == 3)

    await cluster.report(1, first.view.current)
    await until(lambda: first.asked)

    task.cancel()
    await first.coordinator.stop()
