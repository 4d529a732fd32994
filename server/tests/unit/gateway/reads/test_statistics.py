"""Planner statistics follow the data without being asked to, on nodes with all, some or none of the shards."""

from __future__ import annotations

from types import SimpleNamespace
from uuid import UUID

import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.test_scatter import add_index
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server.gateway.reads.read_session import query_collection
from themis_server.gateway.reads.statistics import SAMPLE_AGE_MAX_S, SAMPLE_SIZE, StatisticsService
from themis_server.indexes.secondary.entries import equality_spans
from themis_server.query.cost.sampling import distribution_of
from themis_server.query.documents.decoding import decoder
from themis_server.query.execution.size_checks import NeedsWorker

pytestmark = pytest.mark.medium

GROUPS = {"node-1": (0, 1, 2, 3, 4), "node-2": (0, 1, 2), "node-3": (0,)}


class Nodes:
    def __init__(self, cluster):
        self.cluster, self.now_s = cluster, 0.0
        self.database = Database(cluster.nodes["node-1"], *cluster.nodes.values())
        clock = SimpleNamespace(monotonic_s=lambda: self.now_s)
        self._services = {name: StatisticsService(node.shards, clock) for name, node in cluster.nodes.items()}

    async def write(self, values):
        assert not await self.database.batch({f"things/{key}": {"v": value} for key, value in values.items()})
        first, *others = [node.driver.views for node in self.cluster.nodes.values()]
        await self.cluster.until(lambda: all(one[g].version >= first[g].version for one in others for g in one))
        return query_collection(await self.database.collection("things"))

    def statistics(self, name="node-1"):
        return self._services[name].for_query(self.cluster.nodes[name].shards.routing.topology.shard_map)


@pytest.fixture
async def nodes():
    async with InProcessCluster(hosted=lambda node_id, group: group in GROUPS[node_id]) as cluster:
        for group in GROUPS["node-1"][1:]:
            await cluster.move(group, cluster.nodes["node-1"])
        await cluster.nodes["node-1"].go_by_newest_rules()
        found = Nodes(cluster)
        await add_index(found.database, "things", "v")
        await found.database.build_indexes()
        yield found


def values_of(sample):
    return [decoder(["v"])(stored)[0] for _, stored in sample.pairs]


async def test_estimates_are_right_as_soon_as_data_is_loaded(nodes):
    things = await nodes.write({f"k{n}": (n >= 40) + (n >= 340) for n in range(1200)})
    (index,) = things.indexes
    with pytest.raises(NeedsWorker):
        nodes.statistics("node-3").documents(things)
    for name in GROUPS:
        await nodes.statistics(name).load(things)
        statistics = nodes.statistics(name)
        assert statistics.documents(things) == pytest.approx(1200, rel=0.15)
        assert values_of(statistics.sample(things)).count(1) == pytest.approx(SAMPLE_SIZE / 4, rel=0.3)
        rare, some, most = [
            statistics.index_entries(things, [(index.number, equality_spans(index, v))]) for v in range(3)
        ]
        assert most.is_lower_bound
        if name != "node-3":
            assert (rare.entries, some.entries) == pytest.approx((40, 300), rel=0.3)


async def test_a_sample_is_replaced_after_growth_or_some_time_after_a_write(nodes):
    things = await nodes.write({f"k{n}": 0 for n in range(50)})
    first = nodes.statistics().sample(things)
    nodes.now_s += 1000
    assert nodes.statistics().sample(things) is first
    for value, wait_s, seen in [(1, 0, 1), (2, 0, 1), (3, 2 * SAMPLE_AGE_MAX_S, 3)]:
        await nodes.write({"k0": value})
        nodes.now_s += wait_s
        assert max(values_of(nodes.statistics().sample(things))) == seen
    await nodes.write({f"new{n}": 9 for n in range(6)})
    assert values_of(nodes.statistics().sample(things)).count(9) == 6


async def test_keys_in_time_order_give_a_sample_of_all_times(nodes):
    things = await nodes.write({UUID(int=(1 << 120) + (n << 80)): n for n in range(1200)})
    values = values_of(nodes.statistics().sample(things))
    assert sum(values) / len(values) == pytest.approx(600, rel=0.15)


def test_a_common_value_does_not_hide_the_number_of_rare_ones():
    found = distribution_of([0] * 128 + [1, 1, 2, 2, *range(3, 127)], 100_000, is_array=False)
    assert list(found.common.values()) == [0.5]
    assert 2000 < found.distinct < 8000
