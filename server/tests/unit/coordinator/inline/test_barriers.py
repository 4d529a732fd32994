"""The read barriers of strong inline queries at followers."""

from __future__ import annotations

import asyncio
import signal
from collections.abc import AsyncIterator

import pytest

from server.tests.unit.coordinator.inline.test_executor import _Node
from server.tests.unit.inprocess import SHARDS, prefix, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, leads_all, put
from themis_server.gateway.reads import read_session
from themis_server.gateway.shards import local_state
from themis_server.shard.replica import BARRIER_WAIT_S

pytestmark = pytest.mark.medium

BY_KEY = "FOR u IN users FILTER u._key == @key RETURN u.n", {"key": uuid(1)}
SCAN = "FOR u IN users FILTER u.n != null RETURN u.n", {}


@pytest.fixture
async def follower(monkeypatch) -> AsyncIterator[tuple[InProcessCluster, _Node]]:
    handler = signal.getsignal(signal.SIGALRM)
    monkeypatch.setattr(read_session, "BARRIER_WAIT_S", 60)
    async with InProcessCluster() as cluster:
        await put(await leads_all(cluster), 1, b'{"n":1}')
        node = _Node(cluster.nodes["node-2"])
        await node.server.collection(prefix().text)
        assert await node.run(*SCAN) == [1]
        yield cluster, node
    signal.signal(signal.SIGALRM, handler)


@pytest.mark.parametrize(("query", "shards"), [(BY_KEY, 1), (SCAN, SHARDS)])
async def test_concurrent_queries_share_one_barrier_of_the_shards_they_read(follower, monkeypatch, query, shards):
    cluster, node = follower
    groups, barrier, calls = [], node.server.barrier, cluster.wires["node-2"].calls
    monkeypatch.setattr(node.server, "barrier", lambda group, handle: (groups.append(group), barrier(group, handle)))
    calls.clear()

    assert await asyncio.gather(*[node.run(*query) for _ in range(10)]) == [[1]] * 10

    assert len([group for group in groups if group]) == shards
    assert not calls


@pytest.mark.parametrize("query", [BY_KEY, SCAN])
async def test_a_lagging_follower_returns_the_acknowledged_write(follower, query):
    cluster, node = follower
    node.server.held = True
    await put(cluster.nodes["node-1"], 1, b'{"n":2}')
    node.server.release()

    assert await node.run(*query) == [2]


async def test_a_follower_whose_barrier_fails_asks_the_leader(follower, monkeypatch):
    monkeypatch.setattr(read_session, "BARRIER_WAIT_S", 0)
    cluster, node = follower
    node.server.held = True
    await put(cluster.nodes["node-1"], 1, b'{"n":2}')

    assert await node.run(*BY_KEY) == [2]
    node.server.release()


async def test_slow_write_intents_send_no_query_to_a_worker(follower, monkeypatch):
    _, node = follower
    monkeypatch.setattr(local_state, "BARRIER_WAIT_S", 60)
    monkeypatch.setattr(read_session, "_SYNCED_WAIT_S", 60)
    driver, unresolved = node.server.gateway.transaction_service.driver, []
    release = driver.start_release
    monkeypatch.setattr(driver, "start_release", unresolved.append)
    assert await node.run("FOR u IN users UPDATE u WITH {n: 2} IN users", {}) == []

    reading = asyncio.create_task(node.run(*SCAN))
    await asyncio.sleep(1.5 * BARRIER_WAIT_S)
    release(unresolved[0])

    assert await reading == [2] * 40
