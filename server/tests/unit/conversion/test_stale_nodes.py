"""The gateway's contract across a conversion that one of five nodes has not heard of."""

from __future__ import annotations

import asyncio
from itertools import product

import pytest

from server.tests.unit.conversion.converting import ORDERS, PEOPLE, Tenant
from server.tests.unit.coordinator.query_cluster import five_nodes
from server.tests.unit.gateway import test_contract as contract
from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.inprocess import refused, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request import session
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.statemachine.commands.command import DropCollection, encode_command
from tools.matrices import sample

pytestmark = pytest.mark.medium

GENERATION = 8


@pytest.fixture
async def cluster(request):
    async with InProcessCluster(racks=("rack",) * 5, leader_wait_s=1.0) as started:
        for group in (0, *contract.GROUPS):
            await started.move(group, started.nodes["node-1"])
        started.tick_s = 0.02
        await contract.prepare(started, request.node.callspec.params.get("read"), GENERATION)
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


QUERIES = {
    "RETURN LENGTH(people)": [len(PEOPLE)],
    "FOR p IN people SORT p._key RETURN p._key": sorted(PEOPLE),
    "FOR p IN people FILTER p.email >= '0' COLLECT WITH COUNT INTO n RETURN n": [len(PEOPLE)],
    "FOR p IN people SORT p.email LIMIT 20 RETURN p.email": sorted(person["email"] for person in PEOPLE.values()),
    "FOR n IN 0..11 FOR p IN people FILTER p.email == CONCAT(n, '@example.com') RETURN p._key": list(PEOPLE),
    "FOR n IN 0..11 RETURN DOCUMENT('people', CONCAT('p', n))._key": list(PEOPLE),
    "FOR o IN orders FILTER o.person IN ['p0', 'p1', 'p2'] SORT o._key RETURN o._key": list(ORDERS),
}


@pytest.mark.slow
async def test_a_query_on_a_stale_node_returns_no_part_of_an_original_that_is_being_dropped(tmp_path):
    async with five_nodes(tmp_path) as (cluster, nodes):
        *others, stale = cluster.nodes.values()
        tenant = Tenant(others[0], *others)
        tenant.informed.append(stale)
        await tenant.fill()
        for (text, expected), mode in product(QUERIES.items(), ("colocated", "hashed")):
            await stale.catalog.confirm_all()
            assert (await nodes[-1].run(text))["results"] == expected
            hold_back(stale)
            await tenant.convert(mode, until="publishing")
            await tenant.converter.step("app")
            obsolete, shard_map = (
                tenant.node.catalog.namespace("app").record.conversion.obsolete,
                stale.topology.shard_map,
            )
            group = shard_map.groups[shard_map.shards_of(obsolete)[-1]]
            for number in obsolete:
                await cluster.leader(group).replicas.by_group[group].propose(encode_command(DropCollection(number)))

            (result,) = await asyncio.gather(nodes[-1].run(text), return_exceptions=True)

            if getattr(result, "code", None) == ErrorCode.NAMESPACE_CONVERTING:
                result = await nodes[-1].run(text)
            assert result["results"] == expected, (text, mode)
            await tenant.run()
