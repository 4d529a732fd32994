"""The gateway's contract across a conversion that one of five nodes has not heard of."""

from __future__ import annotations

import pytest

from server.tests.unit.conversion.converting import Tenant
from server.tests.unit.gateway import test_contract as contract
from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.inprocess import refused, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway import session
from themis_server.shard.read_guard import Consistency, Level
from themis_server.statemachine.command import DropCollection, encode_command
from tools.matrices import sample

GENERATION = 8


@pytest.fixture
async def cluster():
    async with InProcessCluster(racks=("rack",) * 5, leader_wait_s=1.0) as started:
        for group in (0, *contract.GROUPS):
            await started.move(group, started.nodes["node-1"])
        started.tick_s = 0.02
        await contract.populate(started.nodes["node-1"], GENERATION)
        await started.nodes["node-5"].catalog.confirm_all()
        yield started


def without_last(cluster):
    *others, stale = cluster.nodes.values()
    hold_back(stale)
    return Tenant(others[0], *others), stale


@pytest.mark.parametrize(("write", "read"), sample(contract.WRITES))
async def test_a_stale_node_cannot_write_to_an_original_that_has_been_copied(cluster, write, read):
    tenant, stale = without_last(cluster)
    stale.catalog.wait_for_revision = lambda _: stale.catalog.confirm_all()
    await tenant.convert("colocated", until="indexing")

    await refused(write(stale, 9), ErrorCode.NAMESPACE_CONVERTING)

    await tenant.run()
    assert await read(tenant.node) == GENERATION
    await write(stale, 9)
    assert await read(tenant.node) == 9


@pytest.mark.parametrize("read", sample(contract.READS))
async def test_a_stale_node_reads_the_writes_that_follow_a_conversion(cluster, read):
    tenant, stale = without_last(cluster)
    tenant.informed.append(stale)
    await tenant.convert("colocated")
    await contract.populate(tenant.node, 9)

    assert contract.is_current(read, await read(stale), 9)


@pytest.mark.parametrize("read", [contract.count, contract.list_entities, contract.query_count])
async def test_a_stale_node_returns_no_part_of_an_original_that_is_being_dropped(cluster, read):
    tenant, stale = without_last(cluster)
    tenant.informed.append(stale)
    original = await stale.collection(contract.USERS)
    await tenant.convert("colocated", until="publishing")
    await tenant.converter.step("app")
    await tenant.node.replicas.by_group[cluster.group_of(1)].propose(encode_command(DropCollection(original.id)))

    assert await read(stale) == GENERATION


@pytest.mark.parametrize("knows_topology", [False, True])
async def test_a_lagging_replica_of_an_original_serves_no_later_session(cluster, knows_topology):
    tenant, stale = without_last(cluster)
    cluster.cut.add(stale.me.node_id)
    await tenant.convert("colocated")
    await contract.put(tenant.node, 9)
    if knows_topology:
        stale.topology.update(tenant.node.topology.current)
    context = stale.gateway.context(Consistency(Level.EVENTUAL, 0, {session.EPOCH: tenant.node.router.table_epoch}))

    try:
        found = await contract.after_reconnecting(cluster, stale, stale.entities.read(context, contract.USERS, uuid(1)))
    except ThemisServerError as error:
        outcome = error.code
    else:
        outcome = contract.generation(found.stored)
    assert outcome == (9 if knows_topology else ErrorCode.NAMESPACE_CONVERTING)
