"""What a new release has brought is refused by name while nodes of the release before are in the cluster."""

from __future__ import annotations

from enum import Enum

import msgspec
import pytest
from msgspec.structs import replace

from server.tests.unit.inprocess import InProcess, prefix, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster
from server.tests.unit.metadata.world import node
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.features import is_enabled, require
from themis_server.metadata.topology import model as topologies
from themis_server.statemachine.commands.command import Status, Write, WriteOp
from themis_server.storage import values


class Gated(Enum):
    NAMES = "names of entities", "0.2"


def test_a_feature_is_refused_with_the_nodes_that_have_to_be_upgraded_first() -> None:
    nodes = (replace(node(1), version="0.2.0"), replace(node(2), version="0.1.7"))
    cluster = replace(topologies.initial(nodes[0], 2, 1), nodes=nodes, release="0.1")

    with pytest.raises(ThemisServerError) as refused:
        require(Gated.NAMES, cluster)

    assert refused.value.code == ErrorCode.NOT_READY
    assert "release 0.2" in refused.value.detail
    assert "n002 runs 0.1.7" in refused.value.detail
    assert "n001" not in refused.value.detail
    assert not is_enabled(Gated.NAMES, cluster)
    require(Gated.NAMES, replace(cluster, release="0.2"))
    assert is_enabled(Gated.NAMES, replace(cluster, release="0.2"))


async def test_a_new_cluster_takes_names_and_atomic_writes_at_once() -> None:
    async with InProcess() as one:
        collection = await one.catalog.ensure(prefix(), 5)
        write = Write(WriteOp.PUT, collection.id, bytes.fromhex(uuid(1).replace("-", "")), b"{}", name="alice")
        absent = msgspec.structs.replace(write, op=WriteOp.CHECK, uuid=b"x" * 16, document=b"", expect=(0,))

        result, _ = await one.shards.mutate(
            one.router.shard_of(uuid(1)), one.gateway.writes.commands.command((write, absent), "key", atomic=True)
        )

        assert [outcome.status for outcome in result.outcomes] == [Status.CREATED, Status.CHECKED]
        stored = one.document(f"{prefix().text}{uuid(1)}")
        assert stored is not None
        assert values.name_of(stored) == "alice"


async def test_names_and_atomic_writes_go_through_whichever_node_is_asked() -> None:
    async with InProcessCluster() as cluster:
        for asked in cluster.nodes.values():
            collection = await asked.catalog.ensure(prefix(), 5)
            writes = tuple(
                [
                    Write(WriteOp.PUT, collection.id, bytes([n]) * 16, b"{}", name=f"{asked.me.node_id} {n}")
                    for n in (1, 2)
                ]
            )

            result, _ = await asked.shards.mutate(
                "shard_001", asked.gateway.writes.commands.command(writes, None, atomic=True, table_epoch=1)
            )

            assert {outcome.status for outcome in result.outcomes} <= {Status.CREATED, Status.REPLACED}
            led = cluster.leader(1).replicas.by_group[1]
            stored = led.get(collection.id, b"\x02" * 16)
            assert stored is not None
            assert values.name_of(stored) == f"{asked.me.node_id} 2"
