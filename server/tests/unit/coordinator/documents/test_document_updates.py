"""Updates of one document and sequences on a cluster: no lost update, no visible conflict, and exactly once."""

import asyncio

import orjson
import pytest

from server.tests.unit.inprocess import colocate, refused, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get, put
from themis_server._generated.names import key_of
from themis_server.coordinator.documents.sequences import Sequences
from themis_server.coordinator.documents.updater import DocumentUpdate, DocumentUpdater
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.query.update_operators import parse_changes


def updater_of(node):
    return DocumentUpdater(node.gateway, lambda document: None)


async def increment(node, key, **options):
    changes = parse_changes(b'{"inc":{"n":1}}')
    update = DocumentUpdate(QualifiedName("app", "users"), key_of(uuid(1)), changes, **options)
    return await updater_of(node).update(BACKGROUND, update, key, Provenance(""))


@pytest.mark.medium
@pytest.mark.parametrize("is_colocated", [False, True])
async def test_each_request_takes_one_number_even_if_all_nodes_get_it_at_once(is_colocated):
    async with InProcessCluster() as cluster:
        nodes = list(cluster.nodes.values())
        if is_colocated:
            await colocate(nodes[0], 1)

        async def draw(node, first):
            sequences = Sequences(node.gateway, updater_of(node), node.clock)
            keys = [f"request {(first + n) % 30}" for n in range(30)]
            drawn = await asyncio.gather(*[sequences.next_value(BACKGROUND, "app", key_of("s"), key) for key in keys])
            return {key: value for key, (value, _) in zip(keys, drawn, strict=True)}

        one, two, three = await asyncio.gather(*map(draw, nodes, (0, 0, 15)))

        assert one == two == three
        assert sorted(one.values()) == list(range(1, 31))


async def test_a_new_leader_replays_the_first_result_whatever_the_document_is_now():
    async with InProcessCluster() as cluster:
        leader = cluster.leader(group := cluster.group_of(1))
        version = (await put(leader, 1, b'{"n":1}')).version
        first = await increment(leader, "once", if_match=version)
        await put(leader, 1, b'{"n":"text"}')
        await cluster.move(group, successor := cluster.others(leader)[0])

        assert await increment(successor, "once", if_match=version) == first._replace(replayed=True)
        assert orjson.loads(first.json) == {"n": 2}


async def test_a_late_duplicate_of_a_failed_update_writes_nothing():
    async with InProcessCluster() as cluster:
        node = cluster.leader(1)
        await put(node, 2)
        await refused(increment(node, "once"), ErrorCode.ENTITY_NOT_FOUND)
        await put(node, 1)

        assert (await refused(increment(node, "once"), ErrorCode.ENTITY_NOT_FOUND)).replayed
        assert document(await get(node, 1)) == b"{}"


async def increment_all(node, key, numbers):
    changes, users = parse_changes(b'{"inc":{"n":1}}'), QualifiedName("app", "users")
    updates = [DocumentUpdate(users, key_of(uuid(n)), changes, upsert=True) for n in numbers]
    return await updater_of(node).update_all(BACKGROUND, updates, key, Provenance(""))


@pytest.mark.medium
async def test_rival_updates_of_many_documents_apply_once_each():
    async with InProcessCluster() as cluster:
        nodes, orders = list(cluster.nodes.values()), [[*range(n, 8), *range(n), n] for n in range(4)]
        results = await asyncio.gather(
            *[increment_all(node, f"request {n}", orders[n]) for node in nodes for n in range(4)]
        )

        counts = [orjson.loads(document(await get(nodes[0], n)))["n"] for n in range(8)]
        assert counts == [5] * 4 + [4] * 4
        assert sum([not result.replayed for result in results]) == 4
        assert len({result._replace(replayed=False) for result in results}) == 4
        await refused(increment_all(nodes[0], "request 0", orders[0][:-1]), ErrorCode.IDEMPOTENCY_KEY_REUSED)
