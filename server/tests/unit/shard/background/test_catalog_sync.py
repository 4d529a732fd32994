"""The leader of each shard registers the catalog's collections in it."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator

import pytest

from server.tests.unit.inprocess import SHARDS, InProcess, prefix
from server.tests.unit.inprocess_cluster import InProcessCluster, put
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.topology import model as topologies
from themis_server.shard.background.catalog_sync import CatalogSync
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.statemachine.commands.command import CollectionDescriptor, encode_descriptor
from themis_server.storage import keys


async def cancelled(task: asyncio.Task[None]) -> None:
    """Let a task go as far as it can, and end it there."""
    for _ in range(20):
        await asyncio.sleep(0)
    task.cancel()
    await asyncio.gather(task, return_exceptions=True)


def told(node: InProcess) -> Iterator[dict[int, bytes]]:
    for group in range(1, SHARDS + 1):
        yield {int.from_bytes(key[-4:]): stored for key, stored in node.state.scan(*keys.collections_range(group))}


async def test_every_shard_learns_of_new_collections() -> None:
    async with InProcess() as node:
        arranging = CatalogSync(node.replicas, node.catalog)
        users = await node.catalog.ensure(prefix("users"), 5)
        await arranging.run_once()
        orders = await node.catalog.ensure(prefix("orders"), 5)

        await arranging.run_once()

        known = {
            users.id: encode_descriptor(CollectionDescriptor(users.id, "app", "users")),
            orders.id: encode_descriptor(CollectionDescriptor(orders.id, "app", "orders")),
        }
        assert list(told(node)) == [known] * SHARDS


async def test_an_up_to_date_shard_gets_no_command() -> None:
    async with InProcess() as node:
        await node.catalog.ensure(prefix(), 5)
        await CatalogSync(node.replicas, node.catalog).run_once()
        applied = [node.driver.views[group].applied for group in range(1, SHARDS + 1)]

        await CatalogSync(node.replicas, node.catalog).run_once()  # as after a restart, or on another leader

        assert [node.driver.views[group].applied for group in range(1, SHARDS + 1)] == applied


async def test_missed_collections_are_registered_in_order() -> None:
    async with InProcess() as node:
        arranging = CatalogSync(node.replicas, node.catalog)
        made = [await node.catalog.ensure(prefix(f"c{number}"), 5) for number in range(4)]
        node.lost = lambda group: group == 2
        lost = asyncio.create_task(arranging.run_once())
        await cancelled(lost)
        node.lost = lambda group: False

        await CatalogSync(node.replicas, node.catalog).run_once()

        assert [list(known) for known in told(node)] == [[collection.id for collection in made]] * SHARDS
        assert [node.replicas.by_group[group].is_registered(made[-1].id) for group in (1, 2)] == [True] * 2


async def test_leaders_register_collections_only_in_their_own_shards() -> None:
    async with InProcessCluster() as cluster:
        nodes = list(cluster.nodes.values())
        await cluster.move(1, nodes[1])
        collection = await nodes[0].catalog.ensure(prefix(), 5)
        await cluster.until(lambda: prefix().text in nodes[1].catalog.by_prefix)

        await CatalogSync(nodes[1].replicas, nodes[1].catalog).run_once()

        led = cluster.led_by(nodes[1])
        assert 1 in led
        found = [group for group, known in enumerate(told(nodes[1]), 1) if known]
        assert found == led
        assert next(told(nodes[1])).keys() == {collection.id}


@pytest.mark.parametrize("asked", range(3))
async def test_collection_versions_are_sent_between_nodes(asked: int) -> None:
    async with InProcessCluster() as cluster:
        node = list(cluster.nodes.values())[asked]
        shards: Shards = node.shards
        collection = await node.catalog.ensure(prefix(), 5)

        async def versions() -> dict[str, int]:
            jobs = await shards.count([collection.id], STRONG)
            return {job.place.shard_id: (counted.versions or [-1])[0] for job, counted in shards.responses(jobs)}

        before = await versions()
        written = await put(node, 1)
        after = await versions()

        changed = topologies.shard_id(cluster.group_of(1))
        assert set(before.values()) == {0}
        assert after == {**before, changed: written.version}
