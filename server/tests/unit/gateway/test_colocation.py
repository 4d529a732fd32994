"""A colocated namespace needs only its shard, and keeps everything through moves and restores."""

import asyncio

import pytest
from prometheus_client import Counter

from server.tests.unit.backup.transfer import back_up, documents, restore
from server.tests.unit.gateway import test_contract as contract
from server.tests.unit.gateway.references import CASCADE, Shop, foreign_key, violation
from server.tests.unit.gateway.transactions import test_unique as claims
from server.tests.unit.inprocess import SHARDS, InProcess, colocate, prefix, refused, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, document, put
from server.tests.unit.moving import moving
from themis_server.backup.folder import FolderStorage
from themis_server.backup.repository import Repository
from themis_server.errors import ErrorCode
from themis_server.gateway.feed.batch import ChangeFilter
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.maintenance.expiry import ExpiryWriter
from themis_server.maintenance.verify.scan import Scan
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.shard.background.ttl import TtlSweeper
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.storage import keys
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import slot_text

pytestmark = pytest.mark.medium

ORDERS = {f"orders/o{n}": {"customer": "ann"} for n in range(12)}


def groups_with_rows(node):
    """Return the shards that store entities, index entries or points."""
    return {
        int.from_bytes(key[1:3])
        for kind in (b"A", b"E", b"W")
        for key, _ in node.state.scan(kind, keys.after_prefix(kind))
    }


def findings(node):
    found = []
    for shard_id, group in node.topology.groups.items():
        scan = Scan(node.state, group, node.topology.shard_map.ranges(shard_id), HashRanges(), node.catalog.by_id)
        while scan.advance():
            pass
        found += scan.report().findings
    return found


async def test_a_tenant_works_through_any_of_five_nodes_while_all_other_shards_are_down():
    def is_hosted(node_id, group):
        return group != 2 or node_id < "node-4"

    async with InProcessCluster(hosted=is_hosted, racks=("rack",) * 5) as cluster:
        leader, *_, node = cluster.nodes.values()
        await cluster.move(2, leader)
        await leader.go_by_newest_rules()
        cluster.tick_s = 0.05
        for one in cluster.nodes.values():
            for group in (1, 3, 4):
                one.replicas.remove(group)
        await colocate(node, 2)
        shop = Shop(node, leader)

        await contract.populate(node, 9)
        for write, read in contract.WRITES:
            await write(node, 10)
            assert await read(node) == 10
        for read in (contract.batch_get, contract.count, contract.list_entities, contract.sample):
            assert await read(node) == 10

        await claims.unique(node, "email", sparse=True)
        await claims.write(node, 1, email="a")
        await refused(claims.write(node, 2, email="a"), ErrorCode.UNIQUE_VIOLATION)
        await shop.define("orders", foreign_key("customer", "customers", CASCADE))
        assert await shop.batch({**ORDERS, "customers/ann": {}}, key="one") == {}
        await violation(shop.put("orders/x", customer="nobody"))
        await shop.validate()
        assert (await shop.status("orders")).is_checked

        applied = leader.driver.views[2].applied
        await shop.transact({f"notes/n{n}": {"at": n} for n in range(20)})
        assert leader.driver.views[2].applied == applied + 1, "one phase"
        await shop.delete("customers/ann")
        assert await shop.rows("orders") == {}

        expiry = IndexRecord(0, "at", "ttl", ("at",), True, 0)
        await indexes.create(node.catalog, await shop.collection("notes"), expiry, lambda _: NO_EXTRAS)
        await shop.build_indexes()
        writer = ExpiryWriter(leader.gateway, leader.clock, Counter("ttl_refused", "", registry=None))
        await TtlSweeper(leader.replicas, leader.catalog, writer.delete).run_once(18_000)
        assert list(await shop.rows("notes")) == ["n19"]
        assert groups_with_rows(leader) == {2}


@pytest.mark.parametrize("has_converted", [False, True])
async def test_a_read_that_was_routed_by_its_uuid_is_not_served_by_a_lagging_follower(cluster, has_converted):
    leader, follower, _ = cluster.nodes.values()
    await cluster.move(2, leader)
    key = slot_text(await colocate(leader, 2))
    first = await put(follower, 1, b'{"n":1}')
    await cluster.until(lambda: follower.driver.views[2].version >= first.version)
    follower.held = True
    await put(leader, 1, b'{"n":2}')
    if has_converted:
        shard_map = follower.gateway.routing.shard_map_for(Consistency(Level.EVENTUAL))
        shard_map.min_version = first.version - 1
        shard_map.min_versions = dict.fromkeys(shard_map.groups, shard_map.min_version)

    async def read(routed_by, session):
        context = follower.gateway.context(Consistency(Level.EVENTUAL, session=session))
        return document(await follower.entities.read(context, prefix().text, uuid(1), routed_by))

    assert await read(key, {}) == await read(uuid(1), {"shard_002": first.version}) == b'{"n":1}'
    assert await read(uuid(1), {}) == await read(uuid(1), {"shard_001": 1}) == b'{"n":2}'


async def test_a_tenant_moves_away_and_back_with_its_constraints_feed_and_idempotency_keys():
    async with InProcess() as node, moving(node) as moves:
        await colocate(node, 1)
        shop, feed = Shop(node), QualifiedName("app", "users")
        await contract.populate(node, 9)
        await claims.unique(node, "email", sparse=True)
        await shop.define("orders", foreign_key("customer", "customers", CASCADE))
        position = (await node.gateway.feeds.read(feed, "now", ChangeFilter(), 10, 0)).position

        for source, target in ((1, 3), (3, 1)):
            key, email = f"from {source}", b'{"email":%d}' % source
            first = await put(node, source, email, key)
            await shop.batch({**ORDERS, "customers/ann": {}}, key)
            await asyncio.gather(moves.move(source, target), contract.append(node, 20 - target))

            again = await put(node, source, email, key)
            assert (again.replayed, again.version) == (True, first.version)
            await refused(put(node, 7, email), ErrorCode.UNIQUE_VIOLATION)
            await shop.delete("customers/ann")
            assert await shop.batch({**ORDERS, "customers/ann": {}}, key) == await shop.rows("orders") == {}
            assert (await contract.count(node), await contract.points(node)) == (9, 20 - target)
            assert (groups_with_rows(node), findings(node)) == ({target}, [])
        assert len((await node.gateway.feeds.read(feed, position, ChangeFilter(), 10, 0)).changes) == 2


async def test_a_move_builds_the_index_that_a_tenant_creates_meanwhile():
    async with InProcess() as node, moving(node) as moves:
        await colocate(node, 1)
        await contract.populate(node, 9)
        shop, send = Shop(node), node.shards.move
        users = await shop.collection("users")

        async def send_after_building(group, *command):
            if groups_with_rows(node) == {1, 3} and not node.catalog.indexes:
                await indexes.create(
                    node.catalog, users, IndexRecord(0, "n", "persistent", ("n",), False, 0), lambda _: NO_EXTRAS
                )
            await shop.build_indexes()
            return await send(group, *command)

        node.shards.move = send_after_building
        await moves.move(1, 3)

        entries = [len(list(node.state.scan(*keys.entries_range(n + 1, users.id)))) for n in range(SHARDS)]
        assert entries == [0, 0, 9, 0]


@pytest.mark.parametrize(("mode", "default"), [("colocated", "hashed"), ("hashed", "colocated")])
async def test_a_restore_keeps_the_placement_of_a_backup_across_a_move(tmp_path, mode, default):
    repository = Repository(FolderStorage(tmp_path))
    async with InProcess() as source, moving(source) as moves, InProcess() as target:
        if mode == "colocated":
            await colocate(source, 1)
        await contract.populate(source, 9)
        full = await back_up(source, repository)
        await contract.populate(source, 30)
        await moves.move(1, 2)
        await put(source, 31)
        increment = await back_up(source, repository, full)
        target.gateway.placement.default = default
        taken = await colocate(target, 1, "neighbor")

        await restore(target, repository, increment)

        assert increment.parent == full.id
        assert (await documents(target), await contract.points(target)) == (await documents(source), 30)
        assert len(groups_with_rows(target)) == (1 if mode == "colocated" else SHARDS)
        assert target.catalog.namespace("app").record.slot != taken
