"""What reads of each consistency level show on three nodes, and what a session makes sure of."""

from __future__ import annotations

import asyncio

import pytest

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.inprocess import prefix, refused, urn, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get, put
from themis_server._generated.urn import split_urn
from themis_server.errors import ErrorCode
from themis_server.gateway.documents.commands import PRESENT
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.entities.single import NotWritten
from themis_server.gateway.request.context import BACKGROUND, RequestContext
from themis_server.replication.views import GroupView
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.shard.replicas import Replicas
from themis_server.statemachine.commands.command import WriteOp

pytestmark = pytest.mark.medium

EVENTUAL = Consistency(Level.EVENTUAL)


def bounded(max_lag_ms: int, session: dict[str, int] | None = None) -> Consistency:
    return Consistency(Level.BOUNDED, max_lag_ms, session or {})


async def test_an_eventual_read_is_answered_by_the_replica_at_hand(cluster: InProcessCluster) -> None:
    await put(cluster.nodes["node-1"], 1)
    leader = cluster.leader(cluster.group_of(1))
    follower = cluster.others(leader)[0]
    shard_id = follower.router.shard_of(uuid(1))
    seen = (await get(leader, 1)).served.version

    found = await get(follower, 1, Consistency(Level.EVENTUAL, 0, {shard_id: seen}))

    assert (found.served.node_id, found.served.role) == (follower.me.node_id, "follower")
    assert found.stored is not None


async def test_only_followers_report_the_lag_of_their_reads(cluster: InProcessCluster) -> None:
    await put(cluster.nodes["node-1"], 1)
    group = cluster.group_of(1)
    leader = cluster.leader(group)
    follower = cluster.others(leader)[0]
    lags_s: list[float] = []
    for node in (leader, follower):
        Replicas(node.replicas.by_group.values(), on_lag=lags_s.append)

    await get(leader, 1, bounded(5000))
    await get(follower, 1)
    found = await get(follower, 1, bounded(5000))

    assert found.served.role == "follower"
    assert lags_s == [found.served.lag_ms / 1000]


async def test_a_new_replica_that_was_sent_no_state_yet_leaves_reads_to_others(cluster: InProcessCluster) -> None:
    written = await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    group = cluster.group_of(1)
    await cluster.until(lambda: all(n.driver.views[group].version >= written.version for n in cluster.nodes.values()))
    newcomer = cluster.others(cluster.leader(group))[0]
    collection = await newcomer.collection(prefix().text)
    replica = newcomer.replicas.by_group[group]
    replica.storage, replica.view = MemoryEngine(), GroupView(group)

    found = await get(newcomer, 1, EVENTUAL)
    batch, _ = await newcomer.batches.read(RequestContext(EVENTUAL), [urn(1)])
    counts, _ = await newcomer.scanner.count(newcomer.handle(collection, EVENTUAL))

    assert document(found) == b'{"n":1}'
    assert batch == [(urn(1), found.stored, None)]
    assert sum(counts.values()) == 1


async def test_an_eventual_read_is_answered_without_a_majority(cluster: InProcessCluster) -> None:
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    await cluster.until(lambda: all(node.document(urn(1)) or True for node in cluster.nodes.values()))
    survivor = cluster.leader(cluster.group_of(1))

    cluster.cut.update(node.me.node_id for node in cluster.others(survivor))

    assert document(await get(survivor, 1, EVENTUAL)) == b'{"n":1}'


async def test_a_bounded_read_is_proven_once_and_then_answered_at_once(
    cluster: InProcessCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("themis_server.shard.replica.BARRIER_WAIT_S", 10.0)  # else another replica may answer
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    follower = cluster.others(cluster.leader(cluster.group_of(1)))[0]

    first = await get(follower, 1, bounded(5000))
    calls = len(cluster.wires[follower.me.node_id].calls)
    second = await get(follower, 1, bounded(5000))

    for found in (first, second):
        assert document(found) == b'{"n":1}'
        assert found.served.node_id == follower.me.node_id
        assert found.served.lag_ms is not None
        assert found.served.lag_ms <= 5000
    assert len(cluster.wires[follower.me.node_id].calls) == calls


async def test_a_bounded_read_never_shows_what_is_older_than_its_bound(cluster: InProcessCluster) -> None:
    nodes = list(cluster.nodes.values())
    await put(nodes[0], 1, b'{"n":0}')
    loop = asyncio.get_running_loop()
    acknowledged = [(loop.time(), 0)]
    stop = False

    async def write() -> None:
        turn = 0
        while not stop:
            turn += 1
            await put(nodes[turn % 3], 1, b'{"n":%d}' % turn)
            acknowledged.append((loop.time(), turn))

    writing = asyncio.create_task(write())
    for turn in range(150):
        bound_ms = (5, 50, 500)[turn % 3]
        began_s = loop.time()
        found = await get(nodes[turn % 3], 1, bounded(bound_ms))
        shown = document(found)
        assert shown is not None
        owed = max(number for at_s, number in acknowledged if at_s <= began_s - bound_ms / 1000 or number == 0)
        assert int(shown[5:-1]) >= owed
    stop = True
    await writing


async def test_a_replica_that_cannot_prove_its_age_leaves_a_bounded_read_to_one_that_can(
    cluster: InProcessCluster,
) -> None:
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    leader = cluster.leader(cluster.group_of(1))
    laggard = cluster.others(leader)[0]
    laggard.unproven = True

    found = await get(laggard, 1, bounded(1000))

    assert found.served.node_id != laggard.me.node_id
    assert document(found) == b'{"n":1}'


async def test_a_bounded_read_that_nobody_can_serve_says_how_far_behind_they_are() -> None:
    async with InProcessCluster(leader_wait_s=0.2) as cluster:
        await put(cluster.nodes["node-1"], 1)
        survivor = cluster.others(cluster.leader(cluster.group_of(1)))[0]
        await get(survivor, 1, bounded(5000))
        cluster.cut.update(node.me.node_id for node in cluster.others(survivor))
        await cluster.until(lambda: not survivor.driver.views[cluster.group_of(1)].leader)

        error = await refused(get(survivor, 1, bounded(1)), ErrorCode.LAG_EXCEEDED)

        assert isinstance(error.fields["lag_ms"], int)
        assert error.fields["lag_ms"] > 1


async def test_a_session_reads_its_own_writes_on_every_replica(cluster: InProcessCluster) -> None:
    nodes = list(cluster.nodes.values())
    session: dict[str, int] = {}
    for turn in range(60):
        written = await put(nodes[turn % 3], turn % 7 + 1, b'{"n":%d}' % turn)
        session[written.served.shard_id] = written.served.version

        found = await get(nodes[(turn + 1) % 3], turn % 7 + 1, Consistency(Level.EVENTUAL, 0, session))

        assert document(found) == b'{"n":%d}' % turn


@pytest.mark.parametrize("level", [Level.EVENTUAL, Level.BOUNDED])
async def test_a_replica_that_lacks_what_a_session_has_seen_leaves_the_read_to_another(
    cluster: InProcessCluster, level: Level
) -> None:
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    group = cluster.group_of(1)
    laggard = cluster.others(cluster.leader(group))[0]
    await get(laggard, 1, bounded(5000))
    laggard.held = True
    written = await put(cluster.leader(group), 1, b'{"n":2}')
    session = {written.served.shard_id: written.served.version}

    without = await get(laggard, 1, Consistency(level, 60_000))
    found = await get(laggard, 1, Consistency(level, 60_000, session))

    assert (document(without), without.served.node_id) == (b'{"n":1}', laggard.me.node_id)
    assert document(found) == b'{"n":2}'
    assert found.served.node_id != laggard.me.node_id


async def test_a_session_that_was_told_by_writes_that_there_is_nothing_finds_nothing(cluster: InProcessCluster) -> None:
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    leader = cluster.leader(cluster.group_of(1))
    laggard, other = cluster.others(leader)
    await get(laggard, 1, bounded(5000))
    laggard.held = True
    await leader.entities.write(BACKGROUND, WriteOp.DELETE, *split_urn(urn(1)), b"", None, None)
    sessions: list[dict[str, int]] = []
    for node in (leader, other):
        for op, expect in ((WriteOp.PATCH, None), (WriteOp.PUT, PRESENT)):
            with pytest.raises(NotWritten) as raised:
                await node.entities.write(BACKGROUND, op, *split_urn(urn(1)), b"{}", expect, None)
            sessions.append({raised.value.served.shard_id: raised.value.served.version})
        _, _, sources = await node.batches.write(BACKGROUND, WriteOp.DELETE, [WriteItem(urn(1))], None)
        sessions.append(sources.session)

    without = await get(laggard, 1, EVENTUAL)
    found = [await get(laggard, 1, Consistency(Level.EVENTUAL, 0, session)) for session in sessions]

    assert document(without) == b'{"n":1}'
    assert [document(each) for each in found] == [None] * 6


async def test_a_session_never_goes_back_through_what_it_has_read(cluster: InProcessCluster) -> None:
    nodes = list(cluster.nodes.values())
    await put(nodes[0], 1, b'{"n":0}')
    stop = False

    async def write() -> None:
        turn = 0
        while not stop:
            turn += 1
            await put(nodes[0], 1, b'{"n":%d}' % turn)
            if turn % 5 == 0:
                await nodes[1].entities.write(BACKGROUND, WriteOp.DELETE, *split_urn(urn(1)), b"", None, None)

    writing = asyncio.create_task(write())
    session: dict[str, int] = {}
    newest = 0
    for turn in range(200):
        found = await get(nodes[turn % 3], 1, Consistency(Level.EVENTUAL, 0, dict(session)))
        session[found.served.shard_id] = max(found.served.version, session.get(found.served.shard_id, 0))
        shown = document(found)
        if shown is not None:
            assert int(shown[5:-1]) >= newest
            newest = int(shown[5:-1])
    stop = True
    await writing


async def test_a_session_from_nowhere_is_told_so(cluster: InProcessCluster) -> None:
    await put(cluster.nodes["node-1"], 1)
    shard_id = cluster.nodes["node-1"].router.shard_of(uuid(1))
    unheard = Consistency(Level.EVENTUAL, 0, {shard_id: (1 << 53) - 1})

    for node in cluster.nodes.values():
        await refused(get(node, 1, unheard), ErrorCode.SESSION_NOT_REACHED)


async def test_strong_reads_are_current_under_load() -> None:
    async with InProcessCluster() as cluster:
        nodes = list(cluster.nodes.values())
        await put(nodes[0], 1, b'{"n":0}')
        newest = 0
        stop = False

        async def write() -> None:
            nonlocal newest
            turn = 0
            while not stop:
                turn += 1
                await put(nodes[turn % 3], 1, b'{"n":%d}' % turn)
                newest = turn

        writing = asyncio.create_task(write())
        for _ in range(40):
            owed = newest
            for found in await asyncio.gather(*[get(node, 1) for node in nodes for _ in range(4)]):
                shown = document(found)
                assert shown is not None
                assert int(shown[5:-1]) >= owed
        stop = True
        await writing


async def test_a_leader_that_was_deposed_unawares_answers_nothing_old() -> None:
    async with InProcessCluster() as cluster:
        await put(cluster.nodes["node-1"], 1, b'{"n":1}')
        group = cluster.group_of(1)
        deposed = cluster.leader(group)
        origin = cluster.others(deposed)[0]
        await get(deposed, 1)
        deposed.held = True  # it stands still while the others go on
        cluster.cut.add(deposed.me.node_id)
        await put(origin, 1, b'{"n":2}')

        assert deposed.driver.views[group].is_leader, "it has not heard"
        reading = asyncio.create_task(get(deposed, 1))
        await asyncio.sleep(0.02)

        assert not reading.done()
        cluster.cut.clear()
        deposed.release()
        assert document(await reading) == b'{"n":2}'
