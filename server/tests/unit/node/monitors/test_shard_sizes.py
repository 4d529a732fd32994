"""The metric of shard sizes, on three nodes."""

from __future__ import annotations

from server.tests.unit.inprocess import InProcess
from server.tests.unit.inprocess_cluster import InProcessCluster, put
from themis_server.metadata.topology.model import shard_id
from themis_server.node.monitors.shard_sizes import ShardSizes
from themis_server.observability.instruments import Instruments


async def measured(node: InProcess) -> dict[str, float]:
    gauge = Instruments("0.1.0").shard_bytes
    gauge.labels("shard_999").set(1)
    await ShardSizes(node.replicas, node.topology, node.catalog, gauge).measure()
    return {sample.labels["shard"]: sample.value for sample in gauge.collect()[0].samples}


async def test_each_node_reports_the_sizes_of_the_shards_that_it_leads_and_no_others(cluster: InProcessCluster) -> None:
    group = cluster.group_of(1)
    leader = cluster.leader(group)
    await put(leader, 1, b'{"text":"%s"}' % (b"x" * 1000))

    sizes = await measured(leader)

    assert 1000 < sizes.pop(shard_id(group)) < 1100
    assert not any(sizes.values())
    for follower in cluster.others(leader):
        assert shard_id(group) not in await measured(follower)
