"""Three nodes: any of them takes any request, for any shard, while leaders come and go."""

from __future__ import annotations

import asyncio

import pytest

from server.tests.unit.inprocess import prefix, refused, urn, uuid
from server.tests.unit.inprocess_cluster import NUMBERS, InProcessCluster, document, get, leads_all, put
from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values

pytestmark = pytest.mark.medium

EVENTUAL = Consistency(Level.EVENTUAL)


# Any node takes any request


async def test_any_node_writes_and_reads_any_entity(cluster: InProcessCluster) -> None:
    nodes = list(cluster.nodes.values())
    for number in NUMBERS:
        written = await put(nodes[number % 3], number, b'{"n":%d}' % number)
        assert written.served.node_id == cluster.leader(cluster.group_of(number)).me.node_id

    for number in NUMBERS:
        found = await get(nodes[(number + 1) % 3], number)
        assert document(found) == b'{"n":%d}' % number
        assert (found.served.role, found.served.lag_ms) == ("leader", 0)
        assert found.served.node_id == cluster.leader(cluster.group_of(number)).me.node_id


async def test_a_node_that_has_no_replica_of_a_shard_forwards() -> None:
    async with InProcessCluster(hosted=lambda node_id, group: node_id != "node-3" or group == 0) as cluster:
        for group in range(1, 5):
            await cluster.move(group, cluster.nodes["node-1" if group % 2 else "node-2"])
        outsider = cluster.nodes["node-3"]

        await put(outsider, 1, b'{"a":1}')

        assert document(await get(outsider, 1)) == b'{"a":1}'
        async with asyncio.timeout(5):  # a follower may be asked, which hears a little later what is committed
            while document(await get(outsider, 1, EVENTUAL)) is None:
                await asyncio.sleep(0.01)
        assert document(await get(outsider, 1, EVENTUAL)) == b'{"a":1}'


async def test_what_is_acknowledged_by_one_node_is_seen_by_a_strong_read_of_every_other(
    cluster: InProcessCluster,
) -> None:
    nodes = list(cluster.nodes.values())
    for turn in range(30):
        await put(nodes[turn % 3], 1, b'{"n":%d}' % turn)

        assert {document(await get(node, 1)) for node in nodes} == {b'{"n":%d}' % turn}


async def test_a_request_is_forwarded_at_most_once(cluster: InProcessCluster) -> None:
    await put(cluster.nodes["node-1"], 1)
    leader = cluster.leader(cluster.group_of(1))
    origin, third = cluster.others(leader)
    for wire in cluster.wires.values():
        wire.calls.clear()

    await put(origin, 1)

    assert cluster.wires[origin.me.node_id].calls == [(leader.me.node_id, "shard.mutate")]
    assert cluster.wires[leader.me.node_id].calls == cluster.wires[third.me.node_id].calls == []


# Failover


async def test_writes_go_on_when_a_leader_is_gone(cluster: InProcessCluster) -> None:
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    leader = cluster.leader(cluster.group_of(1))
    origin = cluster.others(leader)[0]

    cluster.cut.add(leader.me.node_id)
    written = await put(origin, 1, b'{"n":2}')

    assert written.served.node_id != leader.me.node_id
    assert document(await get(origin, 1)) == b'{"n":2}'
    assert origin.dispatcher.repeated > 0


async def test_reads_go_on_when_a_leader_is_silent(cluster: InProcessCluster) -> None:
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    leader = cluster.leader(cluster.group_of(1))
    origin = cluster.others(leader)[0]
    cluster.silent = lambda node_id, method: node_id == leader.me.node_id
    reading = asyncio.create_task(get(origin, 1))

    cluster.cut.add(leader.me.node_id)

    assert document(await reading) == b'{"n":1}'


async def test_requests_survive_leaders_that_are_moved_under_them(cluster: InProcessCluster) -> None:
    nodes = list(cluster.nodes.values())
    await put(nodes[0], 1)
    group = cluster.group_of(1)

    async def keep_moving() -> None:
        for turn in range(6):
            await cluster.move(group, nodes[turn % 3])

    moving = asyncio.create_task(keep_moving())
    written = 0
    while not moving.done():
        await asyncio.gather(*[put(node, 1) for node in nodes])
        written += 1
    await moving

    assert written > 0


async def test_without_a_majority_a_write_is_refused_and_nothing_happened() -> None:
    async with InProcessCluster(leader_wait_s=0.3) as cluster:
        await put(cluster.nodes["node-1"], 1, b'{"n":1}')
        survivor = cluster.others(cluster.leader(cluster.group_of(1)))[0]
        cluster.cut.update(node.me.node_id for node in cluster.others(survivor))
        await cluster.until(lambda: not survivor.driver.views[cluster.group_of(1)].leader)

        with pytest.raises(ThemisServerError) as raised:
            await put(survivor, 1, b'{"n":2}')

        assert raised.value.code in (ErrorCode.NO_LEADER, ErrorCode.NODE_UNREACHABLE)
        assert raised.value.retryable(with_key=False)
        cluster.cut.clear()
        await cluster.settled()
        assert document(await get(survivor, 1)) == b'{"n":1}'


async def test_a_write_whose_answer_is_lost_has_an_unknown_outcome_and_is_not_sent_again(
    cluster: InProcessCluster,
) -> None:
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    leader = cluster.leader(cluster.group_of(1))
    origin = cluster.others(leader)[0]
    wire = cluster.wires[origin.me.node_id]
    wire.calls.clear()
    cluster.loses_answers = lambda node_id, method: method == "shard.mutate"

    error = await refused(put(origin, 1, b'{"n":2}'), ErrorCode.OUTCOME_UNKNOWN)

    assert not error.retryable(with_key=False)
    assert len(wire.calls) == 1
    cluster.loses_answers = lambda node_id, method: False
    assert document(await get(origin, 1)) == b'{"n":2}', "it did take effect, this time"


async def test_a_write_with_a_key_whose_answer_is_lost_is_sent_again_and_made_once(cluster: InProcessCluster) -> None:
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    leader = cluster.leader(cluster.group_of(1))
    origin = cluster.others(leader)[0]
    lost = iter([True, True, False])
    cluster.loses_answers = lambda node_id, method: method == "shard.mutate" and next(lost, False)

    written = await put(origin, 1, b'{"n":2}', key="k")

    assert written.replayed
    found = await get(leader, 1)
    assert found.stored is not None
    assert values.version_of(found.stored) == written.version


# Batches and listings


async def test_a_batch_is_split_over_nodes_with_one_request_to_each(cluster: InProcessCluster, monkeypatch) -> None:
    monkeypatch.setattr("themis_server.gateway.entities.batch._FOLLOWER_READS_MIN", len(NUMBERS) + 1)
    nodes = list(cluster.nodes.values())
    for group in range(1, 5):
        await cluster.move(group, nodes[1 + group % 2])
    origin = nodes[0]
    await put(origin, 1)
    wire = cluster.wires[origin.me.node_id]
    wire.calls.clear()

    written, replayed, sources = await origin.batches.write(
        BACKGROUND, WriteOp.PUT, [WriteItem(urn(number), b'{"n":%d}' % number) for number in NUMBERS], None
    )
    read, seen = await origin.batches.read(BACKGROUND, [urn(number) for number in NUMBERS])

    assert (replayed, {result.error for result in written}) == (False, {None})
    assert sorted(wire.calls) == [
        (node.me.node_id, method) for node in nodes[1:] for method in ("shard.mutate", "shard.read")
    ]
    for number, (name, stored, error) in zip(NUMBERS, read, strict=True):
        assert (name, error) == (urn(number), None)
        assert stored is not None
        assert values.document_of(stored) == b'{"n":%d}' % number
    assert (sources.node_id, seen.node_id, seen.role) == (origin.me.node_id, origin.me.node_id, "leader")
    assert set(sources.session) == set(seen.session) == set(origin.topology.groups)


async def test_a_long_batch_is_read_from_local_followers(cluster: InProcessCluster) -> None:
    origin, leader, _ = cluster.nodes.values()
    for group in range(1, 5):
        await cluster.move(group, leader)
    await leader.batches.write(BACKGROUND, WriteOp.PUT, [WriteItem(urn(number), b"{}") for number in NUMBERS], None)

    read, _ = await origin.batches.read(BACKGROUND, [urn(number) for number in NUMBERS])
    again, seen = await origin.batches.read(BACKGROUND, [urn(number) for number in NUMBERS])

    assert [error for _, _, error in (*read, *again)] == [None] * 2 * len(NUMBERS)
    assert (seen.nodes, seen.role) == ({origin.me.node_id}, "follower")


async def test_a_batch_says_of_each_item_what_became_of_it() -> None:
    async with InProcessCluster(
        hosted=lambda node_id, group: group != 4 or node_id == "node-3", leader_wait_s=0.3
    ) as cluster:
        await cluster.move(4, cluster.nodes["node-3"])
        for group in range(1, 4):
            await cluster.move(group, cluster.nodes["node-1"])
        origin = cluster.nodes["node-1"]
        await put(origin, next(number for number in NUMBERS if cluster.group_of(number) != 4))
        cluster.wires["node-1"].calls.clear()
        cluster.cut.add("node-3")

        written, _, _ = await origin.batches.write(
            BACKGROUND, WriteOp.PUT, [WriteItem(urn(number), b"{}") for number in NUMBERS], None
        )
        read, _ = await origin.batches.read(BACKGROUND, [urn(number) for number in NUMBERS])

        for number, result, (_, stored, error) in zip(NUMBERS, written, read, strict=True):
            there = cluster.group_of(number) == 4
            assert (result.error is not None, error is not None, stored is None) == (there, there, there)
            if there:
                assert result.error is not None
                assert result.error.code in (ErrorCode.NO_LEADER, ErrorCode.NODE_UNREACHABLE, ErrorCode.WRONG_SHARD)


async def test_a_listing_is_put_together_from_all_nodes_in_key_order(cluster: InProcessCluster) -> None:
    nodes = list(cluster.nodes.values())
    for group in range(1, 5):
        await cluster.move(group, nodes[group % 3])
    await put(nodes[0], 1)
    await nodes[0].batches.write(BACKGROUND, WriteOp.PUT, [WriteItem(urn(number), b"{}") for number in NUMBERS], None)

    for node in nodes:
        collection = await node.collection(prefix().text)
        found: list[str] = []
        after = None
        while True:
            page = await node.scanner.page(node.handle(collection, STRONG), after, 7)
            found += [uuid_from_bytes(raw) for raw, _ in page.entities]
            after = page.next_after
            if after is None:
                break
        counts, _ = await node.scanner.count(node.handle(collection, STRONG))

        assert found == [uuid(number) for number in NUMBERS]
        assert sum(counts.values()) == len(NUMBERS)


async def test_counts_for_an_overview_do_not_wait_long_for_a_leader() -> None:
    async with InProcessCluster(leader_wait_s=60) as cluster:
        origin, *_ = cluster.others(await leads_all(cluster))
        cluster.cut.add(origin.me.node_id)

        async with asyncio.timeout(8):  # less than a request may take
            assert list((await origin.scanner.shard_totals([])).values()) == [None] * 4


async def test_a_listing_that_cannot_be_complete_names_the_shards_that_are_missing() -> None:
    async with InProcessCluster(
        hosted=lambda node_id, group: group != 4 or node_id == "node-3", leader_wait_s=0.2
    ) as cluster:
        await cluster.move(4, cluster.nodes["node-3"])
        await put(cluster.nodes["node-1"], 1)
        origin = cluster.nodes["node-1"]
        collection = await origin.collection(prefix().text)
        cluster.cut.add("node-3")
        await cluster.settled("node-3")

        for reading in (
            origin.scanner.page(origin.handle(collection, STRONG), None, 10),
            origin.scanner.count(origin.handle(collection, STRONG)),
        ):
            with pytest.raises(Exception, match="shard_004") as raised:
                await reading
            assert "shard_001" not in str(raised.value)
        assert (await origin.scanner.shard_totals([collection]))["shard_004"] is None
