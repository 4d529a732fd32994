"""Retries and commits whose collection was truncated or renamed after they began."""

import pytest

from server.tests.unit.gateway.ddl.test_collection_changes import commit_truncate, rename, truncate
from server.tests.unit.gateway.feed.test_change_images import set_images
from server.tests.unit.gateway.references import address, shop_on_one_node
from server.tests.unit.inprocess import colocate
from themis_server._generated.urn import uuid_to_bytes
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.idempotency_keys import IdempotencyKey
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution import catalog_lease
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.read_set import ReadSet
from themis_server.gateway.transactions.service import Options
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.query.commit.reads import CollectionReads, StatementReads
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.commands.pools import KeyOrigin

pytestmark = pytest.mark.medium

FIRST, SECOND = (IdempotencyKey(text, KeyOrigin.CALLER) for text in "ab")


@pytest.fixture(params=["hashed", "colocated"])
async def shop(request):
    async with shop_on_one_node() as shop:
        if request.param == "colocated":
            await colocate(shop.node, 2)
        yield shop


async def truncated(shop):
    await truncate(shop, "orders")


async def renamed(shop):
    await rename(shop, "orders", "old")


async def swapped(shop):
    await shop.collection("rebuilt")
    await renamed(shop)
    await rename(shop, "rebuilt", "orders")


async def retained(shop):
    await commit_truncate(shop.node, "orders", is_retained=True)
    await shop.put("orders/later")


async def altered(shop):
    await set_images(shop, "orders")


def pay(shop, key):
    return shop.write(WriteOp.PUT, "orders/a", {}, key)


def precede(owner, method, change):
    """Run a change just before the next call of a method."""

    async def delayed(*arguments):
        delattr(owner, method)
        await change
        return await getattr(owner, method)(*arguments)

    setattr(owner, method, delayed)


@pytest.mark.parametrize("is_constrained", [False, True])
@pytest.mark.parametrize("change", [truncated, renamed, swapped])
async def test_the_next_holder_of_the_name_can_be_loaded_under_the_same_key(shop, change, is_constrained):
    await set_images(shop, "orders", on=is_constrained)
    await pay(shop, FIRST)
    await change(shop)
    assert [(await pay(shop, FIRST)).replayed for _ in range(2)] == [False, True]
    assert await shop.rows("orders") == {"a": {}}


async def test_a_key_is_replayed_after_a_rename_is_undone_and_ends_with_a_drop(shop):
    await pay(shop, FIRST)
    await renamed(shop)
    await rename(shop, "old", "orders")
    assert (await pay(shop, FIRST)).replayed
    await truncated(shop)
    await shop.node.changes.drop_collection("app", "orders", NO_EXTRAS)
    assert not (await pay(shop, FIRST)).replayed


async def test_a_first_request_that_meets_a_truncate_is_applied(shop):
    precede(shop.node.gateway.writes, "propose_one", truncated(shop))
    await pay(shop, FIRST)
    precede(shop.node.gateway.writes, "propose", truncated(shop))
    assert not await shop.batch({"orders/b": {}, "orders/c": {}}, SECOND)
    assert await shop.rows("orders") == {"b": {}, "c": {}}


@pytest.mark.parametrize("by_query", [False, True])
@pytest.mark.parametrize("change", [retained, swapped, altered])
async def test_a_commit_in_flight_validates_its_reads_in_what_has_the_name(shop, change, by_query, monkeypatch):
    monkeypatch.setattr(catalog_lease, "_LEASE_S", 0.05)  # `retained` waits for the leases of other nodes to expire
    gateway, version = shop.node.gateway, (await shop.put("orders/a")).version

    async def item(op, entity, document, expect):
        prefix, uuid, _ = address(entity)
        handle = await gateway.resolver.resolve(BACKGROUND, prefix, Action.CREATE_OR_WRITE)
        return Item.of(handle, op, uuid_to_bytes(uuid), document, expect)

    put, check = await item(WriteOp.PUT, "bills/b", b"{}", None), await item(WriteOp.CHECK, "orders/a", b"", (version,))
    read = CollectionReads("app", "orders", check.handle.collection.id, {check.write.uuid: version})
    await (reads := ReadSet(gateway.resolver, BACKGROUND)).add([StatementReads([read])])
    items, options = ([put], Options(reads=reads)) if by_query else ([put, check], Options())
    precede(gateway.transaction_service.driver, "run", change(shop))
    await gateway.transaction_service.run(BACKGROUND, items, options, Provenance(""))

    assert len(await shop.rows("bills")) == (change is altered)
