"""Truncate and rename on in-process nodes: constraints, feeds, retries, and nodes that have not heard of them."""

import asyncio
from types import SimpleNamespace

import pytest

from server.tests.unit.api.handlers.test_catalog import run_operation
from server.tests.unit.gateway import test_contract as contract
from server.tests.unit.gateway.feed.test_change_images import Feed, set_images
from server.tests.unit.gateway.references import CASCADE, Shop, foreign_key, shop_on_one_node, violation
from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.inprocess import colocate, refused
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server.clock import ManualClock
from themis_server.errors import ErrorCode, not_ready
from themis_server.gateway.ddl import collection_changes as service
from themis_server.gateway.resolution import catalog_lease
from themis_server.gateway.transactions import service as transactions
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.graphs import EdgeDefinition, GraphRecord
from themis_server.metadata.ddl import collection_changes
from tools.matrices import sample

pytestmark = pytest.mark.medium


@pytest.fixture(autouse=True)
def without_index_jobs(monkeypatch):
    monkeypatch.setattr(service, "_READY_POLLS", 0)


@pytest.fixture(params=["hashed", "colocated"])
async def shop(request):
    async with shop_on_one_node() as shop:
        if request.param == "colocated":
            await colocate(shop.node, 2)
        yield shop


@pytest.fixture
async def cluster():
    async with InProcessCluster(racks=("rack",) * 5, leader_wait_s=1.0) as started:
        for group in (0, *contract.GROUPS):
            await started.move(group, started.nodes["node-1"])
        started.tick_s = 0.02
        yield started


async def truncate(shop, name, key=None):
    await run_operation(shop.node, "truncateCollection", "app", name, key=key)
    await shop.build_indexes()


async def rename(shop, name, new, key=None):
    await run_operation(shop.node, "renameCollection", "app", name, body={"name": new}, key=key)


async def commit_truncate(node, *names, is_retained=False):
    """Truncate as a node does that crashes right after its catalog transaction."""
    for name in names:
        await collection_changes.truncate(
            node.catalog, node.catalog.collection("app", name), lambda _: NO_EXTRAS, is_retained=is_retained
        )


async def stale_node(cluster):
    stale = cluster.nodes["node-5"]
    await stale.catalog.confirm_all()
    hold_back(stale)
    reload = stale.catalog.confirm_all

    async def catch_up(*_):
        await reload()
        for patched in ("confirm", "confirm_all", "wait_for_revision"):
            vars(stale.catalog).pop(patched, None)

    stale.catalog.confirm_all = stale.catalog.wait_for_revision = catch_up
    return stale


async def test_retries_are_replayed(shop):
    await shop.put("users/a")
    await truncate(shop, "users", "first")
    await shop.put("users/b")
    await truncate(shop, "users", "first")
    await rename(shop, "users", "people", "second")
    await shop.put("users/c")
    await rename(shop, "users", "people", "second")
    assert (await shop.rows("people"), await shop.rows("users")) == ({"b": {}}, {"c": {}})
    await refused(rename(shop, "users", "people"), ErrorCode.COLLECTION_EXISTS)


async def test_a_truncate_takes_as_many_log_entries_at_any_size(shop):
    def entries():
        return sum(replica.view.applied for replica in shop.node.replicas.by_shard.values())

    taken = []
    for size in (1, 500):
        await shop.batch({f"users/{number}": {} for number in range(size)})
        before = entries()
        await truncate(shop, "users")
        taken.append(entries() - before)
        assert await shop.rows("users") == {}
    assert taken[0] == taken[1]


async def test_a_child_can_be_truncated_and_keeps_its_foreign_keys(shop):
    await shop.define("orders", foreign_key("customer", "customers"), foreign_key("follows", "orders"))
    await shop.transact({"customers/c": {}, "orders/o": {"customer": "c"}, "orders/p": {"follows": "o"}})
    assert "'orders'" in (await refused(truncate(shop, "customers"), ErrorCode.REQUIRED_BY_CONSTRAINT)).detail
    await truncate(shop, "orders")
    await violation(shop.put("orders/q", follows="o"))
    await shop.delete("customers/c")
    await violation(shop.put("orders/q", customer="c"))


async def test_foreign_keys_follow_a_rename(shop):
    await shop.define(
        "orders", foreign_key("customer", "customers", CASCADE), foreign_key("follows", "orders", CASCADE)
    )
    await shop.transact({"customers/c": {}, "orders/o": {"customer": "c"}, "orders/p": {"follows": "o"}})
    await rename(shop, "customers", "clients")
    await rename(shop, "orders", "sales")
    await shop.put("customers/new")
    assert await violation(shop.put("sales/q", customer="new")) == ("customer", "sales/q", "clients/new")
    await shop.delete("clients/c")
    assert await shop.rows("sales") == {}


async def test_vertices_keep_their_name_while_edges_contain_it(shop):
    await shop.graphs.create("app", "g", GraphRecord((EdgeDefinition("knows", ("a",), ("ab",)),), (), 5), NO_EXTRAS)
    await shop.put("knows/e", _from="ab/1", _to="ab/2")
    assert "'ab/1'" in (await refused(rename(shop, "ab", "c"), ErrorCode.REQUIRED_BY_CONSTRAINT)).detail
    await rename(shop, "a", "c")
    await rename(shop, "knows", "likes")
    assert shop.node.catalog.graphs.get("app", "g").record.edges == (EdgeDefinition("likes", ("c",), ("ab",)),)


async def test_a_graph_with_integrity_protects_its_vertices(shop):
    await shop.graph(("users",), ("users",))
    await refused(truncate(shop, "users"), ErrorCode.REQUIRED_BY_CONSTRAINT)
    await refused(rename(shop, "users", "people"), ErrorCode.REQUIRED_BY_CONSTRAINT)
    await truncate(shop, "knows")
    await violation(shop.put("knows/e", _from="users/a", _to="users/b"))


@pytest.mark.parametrize("has_images", [False, True])
async def test_a_feed_continues_after_a_rename_and_expires_at_a_truncate(shop, has_images):
    await set_images(shop, "orders", on=has_images)
    feed = await Feed(shop.node).open()
    await shop.put("orders/a")
    await rename(shop, "orders", "sales")
    await shop.put("sales/b")
    feed.names = ("sales",)
    assert sorted(change.key for change in await feed.drain()) == ["a", "b"]
    await truncate(shop, "sales")
    assert "truncated" in (await refused(feed.read(), ErrorCode.POSITION_EXPIRED)).detail
    await feed.open("start")
    await shop.put("sales/c")
    assert [change.key for change in await feed.drain()] == ["c"]


async def test_a_collection_is_unusable_until_its_shards_have_the_fence(shop, monkeypatch):
    async def unavailable(*_, **__):
        raise not_ready("no leader")

    await shop.put("users/a")
    with monkeypatch.context() as patch:
        patch.setattr(shop.node.shards, "on_every_shard", unavailable)
        await refused(truncate(shop, "users"), ErrorCode.OUTCOME_UNKNOWN)
        await refused(shop.put("users/b"), ErrorCode.NOT_READY)
    await shop.put("users/c")
    assert await shop.rows("users") == {"c": {}}


@pytest.mark.parametrize("read", sample(contract.READS))
async def test_a_stale_node_reads_what_was_written_after_an_interrupted_truncate(cluster, read):
    await contract.prepare(cluster, read, 8)
    stale, node = await stale_node(cluster), cluster.nodes["node-1"]
    await commit_truncate(node, "users", "cpu")
    await contract.populate(node, 2)
    assert contract.is_current(read, await read(stale), 2)


@pytest.mark.parametrize(("write", "read"), sample(contract.WRITES))
async def test_a_stale_node_loses_no_write_after_an_interrupted_truncate(cluster, write, read):
    await contract.prepare(cluster, read, 8)
    stale, node = await stale_node(cluster), cluster.nodes["node-1"]
    await commit_truncate(node, "users", "cpu")
    await contract.populate(node, 2)
    await write(stale, 3)
    assert await read(node) == 3


async def test_a_stale_node_sees_the_children_that_follow_a_truncate(cluster):
    shop = Shop(cluster.nodes["node-1"])
    await shop.define("orders", foreign_key("customer", "customers"))
    await shop.put("customers/c")
    stale = Shop(await stale_node(cluster))
    await truncate(shop, "orders")
    await shop.put("orders/o", customer="c")
    await violation(stale.delete("customers/c"))


async def test_a_stale_node_cannot_write_to_a_renamed_collection_by_its_old_name(cluster, lease_time):
    shop = Shop(cluster.nodes["node-1"])
    await shop.put("users/a")
    stale = Shop(await stale_node(cluster))
    await rename(shop, "users", "people")
    await stale.put("users/b")
    assert (await shop.rows("people"), await shop.rows("users")) == ({"a": {}}, {"b": {}})


@pytest.fixture
def lease_time(cluster, monkeypatch):
    """The clock of all catalog leases; only their own waits advance it."""
    clock = ManualClock()

    async def sleep(seconds):
        clock.advance(seconds)

    monkeypatch.setattr(catalog_lease, "asyncio", SimpleNamespace(**vars(asyncio) | {"sleep": sleep}))
    for node in cluster.nodes.values():
        node.gateway.catalog_lease._now_s = clock.monotonic_s
    return clock


async def node_that_missed_a_rename(cluster, read):
    await contract.prepare(cluster, read, 8)
    await cluster.nodes["node-5"].gateway.catalog_lease.renew()
    stale, node = await stale_node(cluster), cluster.nodes["node-1"]
    for name in ("users", "cpu"):
        await rename(Shop(node), name, f"old_{name}")
    await contract.populate(node, 2)
    return stale


@pytest.mark.parametrize("read", [contract.get, contract.batch_get, contract.list_entities, contract.query_scan])
async def test_a_stale_node_does_not_read_truncated_data_that_waits_for_a_backup(cluster, lease_time, read):
    await contract.prepare(cluster, read, 8)
    await cluster.nodes["node-5"].gateway.catalog_lease.renew()
    stale, node = await stale_node(cluster), cluster.nodes["node-1"]
    await commit_truncate(node, "users", "cpu", is_retained=True)
    await contract.populate(node, 2)
    assert contract.is_current(read, await read(stale), 2)


def lose_metadata(node):
    async def unavailable(*_):
        raise not_ready("the metadata has no leader")

    node.catalog.confirm = node.catalog.confirm_all = node.catalog.wait_for_revision = unavailable


@pytest.mark.parametrize("read", [contract.get, contract.batch_get, contract.list_entities, contract.query_scan])
async def test_a_node_that_missed_a_rename_reads_what_has_the_name_now(cluster, lease_time, read):
    stale = await node_that_missed_a_rename(cluster, read)
    assert contract.is_current(read, await read(stale), 2)


async def test_a_read_that_began_during_a_partition_sees_a_rename(cluster, lease_time):
    stale = await node_that_missed_a_rename(cluster, contract.get)
    calls = cluster.wires["node-5"].calls
    calls.clear()
    cluster.cut.add("node-5")
    reading = asyncio.create_task(contract.get(stale))
    await cluster.until(lambda: bool(calls))
    cluster.cut.clear()
    assert contract.is_current(contract.get, await reading, 2)


async def test_a_node_that_missed_a_rename_and_cannot_catch_up_refuses_strong_reads(cluster, lease_time):
    stale = await node_that_missed_a_rename(cluster, contract.get)
    lose_metadata(stale)
    await refused(contract.get(stale), ErrorCode.METADATA_UNAVAILABLE)


async def test_a_read_only_transaction_begins_without_waiting_during_a_metadata_outage(cluster):
    await contract.prepare(cluster, contract.get, 8)
    node = cluster.nodes["node-5"]
    gateway = node.gateway
    lose_metadata(node)
    assert (await gateway.pinned_snapshots.open()).catalog_revision <= node.catalog.revision

    renewing = asyncio.create_task(gateway.catalog_lease.run())
    await cluster.until(lambda: gateway.catalog_sync.is_store_down)
    rounds = gateway.catalog_sync.rounds
    await gateway.pinned_snapshots.open()
    renewing.cancel()
    assert gateway.catalog_sync.rounds == rounds


async def test_one_shard_renews_the_lease_during_a_metadata_outage(cluster, lease_time, monkeypatch):
    async def last_shard_only(wanted):
        ((place, _),) = wanted
        if place.group == contract.GROUPS[0]:
            raise not_ready("it has no leader")
        if place.group != contract.GROUPS[-1]:
            await asyncio.Event().wait()
        renewals.append(lease_time.monotonic_s())
        return await feed(wanted)

    await contract.prepare(cluster, contract.get, 8)
    node = cluster.nodes["node-5"]
    await node.gateway.catalog_lease.renew()
    lose_metadata(node)
    feed, renewals = node.shards.feed, []
    monkeypatch.setattr(node.shards, "feed", last_shard_only)
    for _ in range(8):
        assert contract.is_current(contract.get, await contract.get(node), 8)
        lease_time.advance(1)
    assert renewals == [3, 6]


@pytest.mark.parametrize("has_images", [False, True])
@pytest.mark.parametrize("change", ["truncate", "swap", "drop"])
async def test_a_position_from_before_a_rename_expires_when_the_new_name_is_given_away(shop, change, has_images):
    await set_images(shop, "orders", "rebuilt", on=has_images)
    feed = await Feed(shop.node).open()
    feed.names = ("rebuilt",)
    await refused(feed.read(), ErrorCode.INVALID_POSITION)
    await rename(shop, "orders", "sales")
    if change == "truncate":
        await truncate(shop, "sales")
    else:
        await (
            rename(shop, "sales", "old")
            if change == "swap"
            else shop.node.changes.drop_collection("app", "sales", NO_EXTRAS)
        )
        await rename(shop, "rebuilt", "sales")
    feed.names = ("sales",)
    await refused(feed.read(), ErrorCode.POSITION_EXPIRED)


async def test_a_feed_of_two_collections_continues_after_a_rename_that_changes_their_order(shop):
    await set_images(shop, "items", "orders")
    feed = await Feed(shop.node, "items", "orders").open()
    await shop.put("items/a")
    await rename(shop, "items", "wares")
    await shop.put("orders/b")
    feed.names = ("orders", "wares")
    assert [change.key for change in await feed.drain()] == ["a", "b"]


@pytest.mark.parametrize("key", [None, "key"])
@pytest.mark.parametrize("is_constrained", [False, True])
async def test_a_batch_that_has_begun_stays_in_its_collection(monkeypatch, is_constrained, key):
    async with shop_on_one_node() as shop:
        await set_images(shop, "orders", on=is_constrained)
        gateway, rows = shop.node.gateway, {f"k{n}": {} for n in range(20)}
        propose, run = gateway.writes.propose, gateway.transaction_service.run

        async def then_rename(first):
            result = await first
            if "sales" not in shop.node.catalog.collections["app"]:
                await rename(shop, "orders", "sales")
            return result

        async def one_shard_first(commands):
            return await then_rename(propose(commands[:1])) + await propose(commands[1:])

        if is_constrained:
            monkeypatch.setattr(transactions, "_CHUNK_ITEMS", 4)
            gateway.transaction_service.run = lambda *arguments: then_rename(run(*arguments))
        else:
            gateway.writes.propose = one_shard_first

        assert not await shop.batch({f"orders/{name}": row for name, row in rows.items()}, key)
        assert await shop.rows("sales") == rows
        assert list(shop.node.catalog.collections["app"]) == ["sales"]
