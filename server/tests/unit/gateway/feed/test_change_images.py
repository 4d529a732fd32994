"""Feeds with change images on in-process nodes: every revision, in order, and a gap is never silent."""

import asyncio
import itertools

import orjson
import pytest
from msgspec.structs import replace

from server.tests.unit.gateway.feed.test_feed import EVERYTHING, LONG_S
from server.tests.unit.gateway.references import CASCADE, SET_NULL, foreign_key, shop_on_one_node, violation
from server.tests.unit.inprocess import colocate, refused
from themis_server.errors import ErrorCode
from themis_server.gateway.feed import images, listing
from themis_server.gateway.feed import position as positions
from themis_server.gateway.feed.batch import ChangeFilter
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.gateway.transactions import write_buffer
from themis_server.maintenance.constraint_recovery import ConstraintRecovery, mark_recovered
from themis_server.metadata.catalog.catalog import NO_EXTRAS, CollectionOptions
from themis_server.metadata.stores.local_cache import InMemoryCache
from themis_server.shard.background import log_retention
from themis_server.statemachine.commands.command import Commit, WriteOp

PAID = ChangeFilter(condition=lambda _, key, document: bool(orjson.loads(document).get("paid")))


async def set_images(shop, *names, on=True):
    for name in names:
        old = await shop.collection(name)
        await shop.node.catalog.alter_collection("app", name, CollectionOptions(change_images=on), 0)
        await shop.node.changes.finish_drops()
        await shop.node.gateway.change_logs.activate(old.id)


class Feed:
    def __init__(self, node, *names, wanted=EVERYTHING, limit=100):
        self.node, self.names, self.wanted, self.limit = node, names or ("orders",), wanted, limit

    async def open(self, since="now"):
        self.since = since
        await self.read()
        return self

    async def read(self, wait_s=0):
        name, others = QualifiedName("app", self.names[0]), self.names[1:]
        batch = await self.node.gateway.feeds.read(name, self.since, self.wanted, self.limit, wait_s, others=others)
        assert len(batch.changes) <= self.limit
        self.since, self.caught_up = batch.position, batch.caught_up
        return batch.changes

    async def drain(self):
        changes = await self.read()
        while not self.caught_up:
            changes += await self.read()
        return changes


def parsed(document):
    return document and orjson.loads(document)


def shown(changes):
    return [(one.type, one.key, parsed(one.before), parsed(one.document)) for one in changes]


def log_rows(node, log):
    return sum(replica.stats(log).entities for replica in node.replicas.by_shard.values())


@pytest.fixture(params=["hashed", "colocated"])
async def shop(request):
    async with shop_on_one_node() as shop:
        if request.param == "colocated":
            await colocate(shop.node, 2)
        await set_images(shop, "orders", "customers")
        yield shop


async def test_every_revision_arrives_once_with_its_images_and_version(shop):
    feed = await Feed(shop.node).open()
    written = [await shop.put("orders/a", n=1), await shop.write(WriteOp.PATCH, "orders/a", {"m": 2}, "key")]
    await shop.write(WriteOp.PATCH, "orders/a", {"m": 2}, "key")
    written.append(await shop.delete("orders/a"))
    await shop.batch({"orders/a": None})
    changes = await feed.drain()
    assert shown(changes) == [
        ("put", "a", None, {"n": 1}),
        ("put", "a", {"n": 1}, {"n": 1, "m": 2}),
        ("delete", "a", {"n": 1, "m": 2}, None),
    ]
    assert [one.version for one in changes] == [one.version for one in written]
    feed.since = changes[0].position
    assert await feed.drain() == changes[1:]


async def test_a_filter_sees_each_revision_and_only_what_matched_can_leave(shop):
    feed = await Feed(shop.node, wanted=PAID).open()
    for paid in (0, 0, 1, 0, 0):
        await shop.put("orders/a", paid=paid)
    await shop.delete("orders/a")
    assert shown(await feed.drain()) == [("put", "a", {"paid": 0}, {"paid": 1}), ("leave", "a", {"paid": 1}, None)]


async def test_cascades_precede_their_parent_and_refused_writes_leave_nothing(shop):
    await set_images(shop, "notes")
    await shop.define("orders", foreign_key("customer", "customers", CASCADE))
    await shop.define("notes", foreign_key("order", "orders", SET_NULL))
    await shop.transact({"customers/c": {}, "orders/o": {"customer": "c"}, "notes/n": {"order": "o"}})
    feed = await Feed(shop.node, "orders", "notes", "customers").open("start")
    await violation(shop.put("orders/x", customer="nobody"))
    await shop.delete("customers/c")
    changes = await feed.drain()
    assert [one.key for one in changes] == list("connoc")
    assert [one.transaction_size for one in changes] == [None] * 3 + [3] * 3


@pytest.mark.parametrize("limit", [1, 2, 3, 100])
async def test_the_last_delivered_change_ends_its_transaction(shop, limit, monkeypatch):
    monkeypatch.setattr(images, "_PAGE_MIN", 1)
    monkeypatch.setattr(images, "WORK_S", 0)
    feed = await Feed(shop.node, wanted=PAID, limit=limit).open()
    for paid in ({0, 6}, set(), {3}, {0, 1, 11}, {2}):
        name = len(paid), max(paid, default=0)
        await shop.transact({**{f"orders/{name}{n}": {"paid": n in paid} for n in range(12)}, "customers/c": {}})
    changes = await feed.drain()
    assert [one.ends_transaction for one in changes] == [False, True, True, False, False, True, True]
    assert {one.transaction_size for one in changes} == {13}


async def test_a_transaction_that_appends_in_several_steps_stays_whole(monkeypatch):
    monkeypatch.setattr(write_buffer, "chunks_within", lambda writes, _: [[write] for write in writes])
    async with shop_on_one_node() as shop:
        await set_images(shop, "orders")
        feed = await Feed(shop.node).open()
        await asyncio.gather(*[shop.transact({f"orders/{who}{n}": {} for n in range(5)}) for who in "abc"])
        groups = itertools.groupby(await feed.drain(), lambda one: one.transaction)
        assert sorted("".join(one.key[0] for one in group) for _, group in groups) == ["aaaaa", "bbbbb", "ccccc"]


async def test_a_colocated_write_is_one_command_and_other_collections_need_no_transaction(monkeypatch):
    async with shop_on_one_node() as shop:
        await colocate(shop.node, 2)
        await set_images(shop, "orders")
        sent, transact = [], shop.node.shards.transact
        monkeypatch.setattr(
            shop.node.shards, "transact", lambda some, *rest: sent.extend(some) or transact(some, *rest)
        )
        await shop.put("plain/a")
        await shop.write(WriteOp.PUT, "orders/a", {}, "key")
        assert [(group, type(command)) for group, command in sent] == [(2, Commit)]


@pytest.mark.medium
@pytest.mark.parametrize("changed_max", [2, 1000])
async def test_the_listing_is_the_state_at_its_start_whatever_is_written_meanwhile(shop, changed_max, monkeypatch):
    monkeypatch.setattr(listing, "_CHANGED_MAX", changed_max)
    monkeypatch.setattr(images, "_PAGE_MIN", 1)
    await shop.batch({f"orders/{n}": {"n": n} for n in range(30)})
    state, feed, changes = await shop.rows("orders"), await Feed(shop.node, limit=3).open("start"), []
    for n in range(10):
        await shop.transact({f"orders/{n}": None, f"orders/{n + 5}": {}, f"orders/{n + 25}": {"new": n}})
        changes += await feed.read()
    changes += await feed.drain()
    assert {one.key: parsed(one.document) for one in changes[:30]} == state
    assert [one.transaction_size for one in changes] == [None] * 30 + [3] * 30


async def test_a_write_to_any_of_its_collections_wakes_a_feed(shop):
    feed = await Feed(shop.node, "customers", "orders").open()
    waiting = asyncio.create_task(feed.read(LONG_S))
    await shop.put("plain/a")
    await shop.put("orders/a")
    assert shown(await asyncio.wait_for(waiting, 20)) == [("put", "a", None, {})]


async def test_an_earlier_position_continues_into_the_log():
    async with shop_on_one_node() as shop:
        await shop.put("orders/a", paid=1)
        feed, filtered = await Feed(shop.node, limit=1).open(), await Feed(shop.node, wanted=PAID).open()
        await shop.batch({"orders/a": {}, "orders/b": {}})
        await set_images(shop, "orders")
        await shop.put("orders/a", n=1)
        await shop.put("orders/a", n=2)
        delivered = shown(await feed.drain())
        assert sorted(delivered[:2], key=str) == [("put", "a", {"paid": 1}, {}), ("put", "b", None, {})]
        assert delivered[2:] == [("put", "a", {}, {"n": 1}), ("put", "a", {"n": 1}, {"n": 2})]
        assert shown(await filtered.drain()) == [("leave", "a", {"paid": 1}, None), ("leave", "a", {}, None)]


async def test_a_reader_finishes_an_interrupted_activation(shop):
    await shop.put("notes/a")
    await refused(Feed(shop.node, "orders", "notes").open(), ErrorCode.CHANGE_FEED_UNAVAILABLE)
    await shop.node.catalog.alter_collection("app", "notes", CollectionOptions(change_images=True), 0)
    feed = await Feed(shop.node, "orders", "notes").open()
    await shop.delete("notes/a")
    assert shown(await feed.drain()) == [("delete", "a", {}, None)]
    await refused(Feed(shop.node, "notes").open(feed.since), ErrorCode.INVALID_POSITION)


async def test_images_expire_but_a_position_that_has_read_them_does_not(shop, monkeypatch):
    monkeypatch.setattr(log_retention, "_STEP_ENTRIES", 2)
    node = shop.node
    slow, fast = [await Feed(node, "orders", "customers").open() for _ in range(2)]
    await shop.batch({f"orders/{n}": {} for n in range(5)})
    await fast.drain()
    trimmer, (log,) = log_retention.LogTrimmer(node.replicas, node.catalog), (await shop.collection("orders")).log_ids
    for ahead_ms, rows in ((-1000, 5), (1000, 1)):
        while await trimmer.run_once(node.clock.unix_ms() + ahead_ms):
            pass
        assert log_rows(node, log) == rows
    late = await Feed(node).open()
    await shop.put("orders/next")
    assert shown(await fast.drain()) == shown(await late.drain()) == [("put", "next", None, {})]
    await refused(slow.read(), ErrorCode.POSITION_EXPIRED)


@pytest.mark.parametrize("cause", ["turned off", "dropped", "recovered"])
async def test_when_a_log_goes_its_images_are_deleted_and_its_positions_expire(shop, cause):
    node, (log,) = shop.node, (await shop.collection("orders")).log_ids
    feed = await Feed(node, "customers", "orders").open()
    await shop.put("orders/a")
    if cause == "turned off":
        await set_images(shop, "orders", on=False)
    elif cause == "dropped":
        await node.changes.drop_collection("app", "orders", NO_EXTRAS)
    else:
        mark_recovered(local := InMemoryCache(), "plan")
        await ConstraintRecovery(node.gateway, local, node.changes.remove_dropped).run_once()
    await set_images(shop, "orders")
    assert log_rows(node, log) == 0
    await refused(feed.read(), ErrorCode.POSITION_EXPIRED)


async def test_a_position_whose_entry_was_rolled_back_expires(shop):
    await shop.put("orders/a")
    position = positions.decode((await Feed(shop.node).open()).since)
    await shop.put("orders/b")
    lost = replace(position, log=replace(position.log, offset=position.log.offset[:-1] + b"\1"))
    await refused(Feed(shop.node).open(positions.encode(lost)), ErrorCode.POSITION_EXPIRED)
