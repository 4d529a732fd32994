"""Hedged reads, and what is repeated and what is not."""

from __future__ import annotations

import asyncio
from dataclasses import replace

import pytest

from server.tests.unit.inprocess import prefix, refused, urn
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server._generated.urn import split_urn
from themis_server.errors import ErrorCode, ThemisServerError, disk_full, shutting_down
from themis_server.gateway.request.context import BACKGROUND, RequestContext
from themis_server.gateway.routing import dispatcher, leader_watch
from themis_server.gateway.routing.hedge import Hedge
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level
from themis_server.statemachine.commands.command import WriteOp

pytestmark = pytest.mark.medium

EVENTUAL = Consistency(Level.EVENTUAL)


def outsider() -> InProcessCluster:
    """Return a cluster whose first node has no replica of a shard."""
    return InProcessCluster(
        hosted=lambda node_id, group: node_id != "node-1" or group == 0, hedge=lambda: Hedge(longest_s=0.02)
    )


async def start(cluster: InProcessCluster) -> None:
    for group in range(1, 5):
        await cluster.move(group, cluster.nodes["node-2"])
    await cluster.nodes["node-1"].entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)


@pytest.mark.parametrize("slow", ["node-2", "node-3"])
async def test_an_eventual_read_of_a_slow_node_is_answered_by_another(slow: str) -> None:
    async with outsider() as cluster:
        await start(cluster)
        origin = cluster.nodes["node-1"]
        await cluster.until(lambda: cluster.nodes["node-3"].driver.views[cluster.group_of(1)].version > 0)
        cluster.silent = lambda node_id, method: node_id == slow

        for _ in range(6):
            found = await origin.entities.read(RequestContext(EVENTUAL), *split_urn(urn(1)))
            assert found.served.node_id != slow
            assert found.stored is not None

        assert 0 < origin.dispatcher.hedged < 6


async def test_a_strong_read_is_never_asked_twice_at_once() -> None:
    async with outsider() as cluster:
        await start(cluster)
        origin = cluster.nodes["node-1"]
        cluster.wires["node-1"].calls.clear()
        cluster.silent = lambda node_id, method: node_id == "node-2"
        reading = asyncio.create_task(origin.entities.read(BACKGROUND, *split_urn(urn(1))))
        await asyncio.sleep(0.1)

        assert cluster.wires["node-1"].calls == [("node-2", "shard.read")]
        cluster.silent = lambda node_id, method: False
        assert (await reading).served.node_id == "node-2"
        assert origin.dispatcher.hedged == 0


async def test_a_read_whose_answer_is_lost_is_asked_again() -> None:
    async with outsider() as cluster:
        await start(cluster)
        origin = cluster.nodes["node-1"]
        lost = iter([True])
        cluster.loses_answers = lambda node_id, method: next(lost, False)

        assert (await origin.entities.read(BACKGROUND, *split_urn(urn(1)))).stored is not None


async def test_an_error_is_the_answer_and_not_asked_for_again() -> None:
    async with outsider() as cluster:
        await start(cluster)
        origin = cluster.nodes["node-1"]
        cluster.wires["node-1"].calls.clear()

        await refused(
            origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", (0,), None),
            ErrorCode.PRECONDITION_FAILED,
        )

        assert cluster.wires["node-1"].calls == [("node-2", "shard.mutate")]


async def test_a_write_that_could_not_be_delivered_is_tried_until_it_can_be() -> None:
    async with outsider() as cluster:
        await start(cluster)
        origin = cluster.nodes["node-1"]
        cluster.cut.add("node-1")
        writing = asyncio.create_task(
            origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        )
        await cluster.until(lambda: origin.dispatcher.repeated > 2)

        cluster.cut.clear()

        assert (await writing).served.node_id == "node-2"


@pytest.mark.parametrize("why", [shutting_down(), disk_full(0, 1 << 20)])
async def test_a_write_is_not_failed_by_a_leader_that_gives_up_but_waits_for_the_next(why: ThemisServerError) -> None:
    async with InProcessCluster() as cluster:
        group = cluster.group_of(1)
        leaving = cluster.leader(group)
        origin, other = cluster.others(leaving)
        await origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        leaving.pending.write_rejection = lambda: why
        writing = asyncio.create_task(
            origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b'{"a":1}', None, None)
        )
        await cluster.until(lambda: writing.done() or origin.dispatcher.repeated > 2)

        await cluster.move(group, other)

        assert (await writing).served.node_id == other.me.node_id


async def test_a_leader_that_takes_its_time_is_given_more_of_it(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(dispatcher, "_FIRST_TIMEOUT_S", 0.03)
    async with InProcessCluster() as cluster:
        leader = cluster.leader(cluster.group_of(1))
        origin = cluster.others(leader)[0]
        await origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        loop, propose, barrier = asyncio.get_running_loop(), leader.propose, leader.barrier
        leader.propose = lambda *given: loop.call_later(0.1, propose, *given)  # type: ignore[method-assign,assignment]
        leader.barrier = lambda *given: loop.call_later(0.1, barrier, *given)  # type: ignore[method-assign,assignment]
        cluster.wires[origin.me.node_id].calls.clear()

        written = await origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b'{"a":1}', None, "key")
        found = await origin.entities.read(BACKGROUND, *split_urn(urn(1)))

        assert written.served.node_id == found.served.node_id == leader.me.node_id
        assert found.stored is not None
        assert len(cluster.wires[origin.me.node_id].calls) < 12


async def test_a_request_with_many_parts_is_sent_in_several() -> None:
    async with InProcessCluster() as cluster:
        leader, origin, _ = cluster.nodes.values()
        for group in range(1, 5):
            await cluster.move(group, leader)
        await origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        collection = await origin.collection(prefix().text)
        origin.dispatcher._limits = replace(origin.dispatcher._limits, parts_max=3)
        calls = cluster.wires[origin.me.node_id].calls
        calls.clear()

        counts, _ = await origin.scanner.count(origin.handle(collection, STRONG))

        assert sum(counts.values()) == 1
        assert calls == [(leader.me.node_id, "shard.count")] * 2


async def test_a_keyed_write_whose_answer_was_lost_is_never_said_not_to_have_happened() -> None:
    async with InProcessCluster(
        hosted=lambda node_id, group: node_id != "node-1" or group == 0, leader_wait_s=0.3
    ) as cluster:
        await start(cluster)
        origin = cluster.nodes["node-1"]

        def breaks(node_id: str, method: str) -> bool:
            cluster.cut = {"node-2", "node-3"}  # carried out, and from now on nobody can be asked
            return True

        cluster.loses_answers = breaks
        writing = origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b'{"a":1}', None, "key")

        await refused(writing, ErrorCode.OUTCOME_UNKNOWN)


async def test_a_keyed_write_of_a_leader_that_cannot_tell_what_became_of_it_is_repeated() -> None:
    async with InProcessCluster() as cluster:
        group = cluster.group_of(1)
        leader = cluster.leader(group)
        await leader.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        cluster.cut = {leader.me.node_id}
        writing = asyncio.create_task(
            leader.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b'{"a":1}', None, "key")
        )
        await cluster.until(lambda: not leader.driver.views[group].is_leader)
        leader.pending.settle(
            [completion for one in leader.driver.groups.values() for completion in one.abandon(Exception())]
        )
        cluster.cut = set()

        assert (await writing).version > 0


@pytest.mark.parametrize("key", [None, "key"])
async def test_a_write_to_a_leader_that_stands_still_waits_no_longer_than_for_another_leader(
    key: str | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(dispatcher, "_FIRST_TIMEOUT_S", 60.0)
    monkeypatch.setattr(leader_watch, "PATIENCE_S", 60.0)
    async with InProcessCluster() as cluster:
        group = cluster.group_of(1)
        paused = cluster.leader(group)
        origin = cluster.others(paused)[0]
        await origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        cluster.silent = lambda node_id, method: node_id == paused.me.node_id
        paused.held = True
        writing = origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b'{"a":1}', None, key)

        async with asyncio.timeout(5):  # half of what a request may take
            if key is None:
                await refused(writing, ErrorCode.OUTCOME_UNKNOWN)
            else:
                assert (await writing).served.node_id != paused.me.node_id


async def test_a_brief_stall_of_the_leader_leaves_no_write_in_doubt(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(leader_watch, "_GRACE_S", 60.0)
    async with InProcessCluster() as cluster:
        group = cluster.group_of(1)
        stalled = cluster.leader(group)
        others = cluster.others(stalled)
        await others[0].entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        cluster.silent = lambda node_id, method: node_id == stalled.me.node_id
        stalled.held = True
        unkeyed, keyed = (
            asyncio.create_task(others[0].entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, key))
            for key in (None, "key")
        )
        after_failover = await keyed
        stalled.held, cluster.silent = False, lambda node_id, method: False

        assert (await unkeyed).version > after_failover.version


async def test_a_deposed_leader_that_is_heard_may_answer() -> None:
    async with InProcessCluster() as cluster:
        group = cluster.group_of(1)
        leader = cluster.leader(group)
        origin, other = cluster.others(leader)
        await origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        cluster.silent = lambda node_id, method: node_id == leader.me.node_id
        writing = asyncio.create_task(
            origin.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        )
        await asyncio.sleep(0)
        await cluster.move(group, other)
        await asyncio.sleep(0.4)
        assert not writing.done()

        cluster.silent = lambda node_id, method: False

        assert (await writing).served.node_id == other.me.node_id  # it says that it does not lead
