"""Strong scatter-gather reads of shards that share a copyset: which nodes serve them, and that none is stale."""

from __future__ import annotations

from collections import Counter

import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.query_cluster import query_nodes
from server.tests.unit.coordinator.test_scatter import add_index
from themis_server.metadata.topology.model import NodeReport
from themis_server.shard.reads import scatter

pytestmark = pytest.mark.medium

LOOKUP = "FOR d IN counters FILTER d.kind == 'a' RETURN d.n"


@pytest.fixture
async def six(tmp_path):
    """The first three nodes have all shards, and each leads some. The others have none."""
    async with query_nodes(tmp_path, 6, lambda name, group: not group or name < "node-4", leaders=3) as (
        cluster,
        nodes,
    ):
        database = Database(nodes[0].node, *cluster.nodes.values())
        await add_index(database, "counters", "kind")
        await database.build_indexes()
        await database.batch({f"counters/k{number}": {"kind": "a", "n": 0} for number in range(20)})
        yield cluster, nodes, database


async def asked(cluster, node, expected):
    """Run the lookup, and return the nodes that got a scatter request."""
    calls = cluster.wires[node.id].calls
    calls.clear()
    assert (await node.run(LOOKUP, prefer_inline=True))["results"] == expected
    return Counter([name for name, method in calls if method == "shard.scatter"])


async def test_each_coordinator_asks_another_node_of_the_copyset(six):
    cluster, nodes, _ = six

    assert [await asked(cluster, node, [0] * 20) for node in nodes[3:]] == [{"node-1": 1}, {"node-2": 1}, {"node-3": 1}]


@pytest.mark.parametrize("symptom", ["lagging", "unsettled"])
async def test_the_leaders_are_asked_while_one_of_them_reports_a_replica_that_is_behind(six, symptom):
    cluster, nodes, _ = six
    nodes[5].node.routing.reports = lambda: [NodeReport("node-2", "", **{symptom: (2,)})]

    assert set(await asked(cluster, nodes[5], [0] * 20)) == {"node-1", "node-2", "node-3"}


@pytest.mark.parametrize("has_barrier", [True, False], ids=["as it is", "with a planted fault"])
async def test_a_follower_that_misses_writes_serves_no_strong_read(six, monkeypatch, has_barrier):
    cluster, nodes, database = six
    assert await asked(cluster, nodes[5], [0] * 20) == {"node-3": 1}
    deliver = cluster.deliver
    monkeypatch.setattr(
        cluster, "deliver", lambda sender, to, data: sender == "node-3" or to == 3 or deliver(sender, to, data)
    )
    await cluster.settled("node-3")
    await database.batch({f"counters/k{number}": {"kind": "a", "n": 1} for number in range(20)})
    if not has_barrier:
        monkeypatch.setattr(scatter, "_is_fresh", lambda *_: True)

    first = await nodes[5].run(LOOKUP, prefer_inline=True)

    assert first["results"] == [int(has_barrier)] * 20
    if has_barrier:
        assert "node-3" not in await asked(cluster, nodes[5], [1] * 20)
