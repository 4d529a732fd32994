"""Foreign keys and graphs between a restored collection and those that stay."""

import asyncio

import pytest

from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.gateway.references import CASCADE, EDGES, SET_NULL, foreign_key, shop_on_one_node, violation
from server.tests.unit.inprocess import refused
from themis_server.backup import drops
from themis_server.backup.definitions import describe_drop
from themis_server.backup.plan import plan_restore
from themis_server.backup.repository import open_repository
from themis_server.backup.selection import Selection
from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.catalog import NO_EXTRAS, TransactionExtras
from themis_server.shard.background.schema_validation import SchemaScanner

ORDERS, CUSTOMERS = Selection("app/orders"), Selection("app/customers")
BY_CUSTOMER = foreign_key("customer", "customers")


@pytest.fixture
async def shop():
    async with shop_on_one_node() as shop:
        await shop.define("orders", BY_CUSTOMER, foreign_key("follows", "orders"))
        await shop.put("customers/ann")
        await shop.put("orders/1", customer="ann")
        yield shop


@pytest.fixture
def take_backup(shop, tmp_path):
    """Takes a backup, and returns the function that restores from it and returns all notes."""
    repository, scanner = open_repository(str(tmp_path)), SchemaScanner(shop.node.replicas, shop.node.catalog)

    async def take():
        manifest = await back_up(shop.node, repository)

        async def restored(selection, **options):
            notes = plan_restore(repository, manifest.backup_id, selection).notes
            task = asyncio.create_task(restore(shop.node, repository, manifest, selection, notes=notes, **options))
            while not (await asyncio.wait([task], timeout=0.01))[0]:
                await shop.build_indexes()
                await scanner.run_once(0)
            await task
            await shop.build_indexes()
            return "\n".join(notes)

        return restored

    return take


async def drop(shop, *names):
    for name in names:
        await shop.node.changes.drop_collection("app", name, NO_EXTRAS)


async def test_a_child_gets_its_foreign_keys_back(shop, take_backup):
    restored = await take_backup()
    await drop(shop, "orders")

    assert await restored(ORDERS) == ""
    await violation(shop.put("orders/2", customer="nobody"))
    await violation(shop.put("orders/2", follows="nothing"))
    await violation(shop.delete("customers/ann"))


async def test_restored_children_whose_parent_is_gone_are_kept_and_reported(shop, take_backup):
    restored = await take_backup()
    await shop.delete("orders/1")
    await shop.delete("customers/ann")

    assert "app/orders has 1 document in violation of foreign key 'customer'" in await restored(ORDERS, overwrite=True)
    assert await shop.rows("orders") == {"1": {"customer": "ann"}}
    await violation(shop.put("orders/2", customer="ann"))


async def test_the_order_of_two_restores_does_not_matter(shop, take_backup):
    restored = await take_backup()
    await drop(shop, "orders", "customers")

    assert "customer of app/orders is left out: customers does not exist" in await restored(ORDERS)
    assert await restored(CUSTOMERS) == "the foreign key customer of app/orders is restored with it"
    await violation(shop.put("orders/2", customer="nobody"))
    await violation(shop.put("orders/2", follows="nothing"))
    await violation(shop.delete("customers/ann"))


@pytest.mark.parametrize("selection", [CUSTOMERS, Selection(namespace="app")])
async def test_the_children_of_a_replaced_parent_are_validated_again(shop, take_backup, selection):
    restored = await take_backup()
    await shop.define("reviews", foreign_key("author", "customers", CASCADE))
    await shop.put("customers/bob")
    await shop.put("reviews/1", author="bob")
    await shop.validate()

    assert "app/reviews has 1 document in violation" in await restored(selection, overwrite=True)
    await violation(shop.put("reviews/2", author="bob"))
    await shop.put("reviews/2", author="ann")
    await shop.delete("orders/1")
    await shop.delete("customers/ann")
    assert list(await shop.rows("reviews")) == ["1"]


async def test_a_key_does_not_refer_to_another_primary_key(shop, take_backup):
    await shop.define("items", primary_key=("sku",))
    await shop.define("lines", foreign_key("sku", "items"))
    restored = await take_backup()
    await shop.define("lines")
    await shop.define("items", primary_key=("ean",))

    assert "left out: the primary key of items is not (sku)" in await restored(Selection("app/lines"), overwrite=True)
    await shop.define("lines", foreign_key("ean", "items"))
    error = await refused(restored(Selection("app/items"), overwrite=True), ErrorCode.RESTORE_CONFLICT)
    assert "in the backup the primary key of items is not (ean)" in error.detail


@pytest.mark.parametrize(
    ("keys", "schema", "why"),
    [
        ([foreign_key("customer", "firms")], {}, "has another one"),
        ([], {"required": ["customer"]}, "would remove a field"),
    ],
)
async def test_a_live_child_that_has_changed_keeps_its_schema(shop, take_backup, keys, schema, why):
    await shop.define("orders", foreign_key("customer", "customers", SET_NULL))
    restored = await take_backup()
    await shop.define("orders", *keys, schema=schema)
    before = (await shop.collection("orders")).schema.record

    assert why in await restored(CUSTOMERS, overwrite=True)
    assert (await shop.collection("orders")).schema.record == before


async def test_a_parent_that_was_dropped_together_with_a_key_to_it_gets_that_back(shop, take_backup):
    record = drops.record_of(describe_drop(shop.node.catalog, "app", "customers", 1))
    await shop.define("orders")
    await shop.node.catalog.begin_drop_collection("app", "customers", TransactionExtras(puts=(record,)))
    restored = await take_backup()

    assert "customer of app/orders is restored with it" in await restored(CUSTOMERS._replace(dropped=True))
    await violation(shop.delete("customers/ann"))


async def test_a_copy_refers_only_to_itself(shop, take_backup):
    restored = await take_backup()

    assert "left out of the foreign key customer to customers" in await restored(Selection("app/orders", "copy"))
    assert "left out of the foreign key customer of orders" in await restored(Selection("app/customers", "others"))
    await shop.delete("orders/1")
    await shop.delete("customers/ann")
    await shop.put("copy/2", follows="1")
    await violation(shop.delete("copy/1"))


async def test_a_graph_comes_back_with_the_last_of_its_collections(shop, take_backup):
    await shop.graph(("people",), ("people",))
    await shop.put("people/ann")
    await shop.put(f"{EDGES}/1", _from="people/ann", _to="people/ann")
    restored = await take_backup()
    await shop.graphs.drop("app", "social", NO_EXTRAS)
    await drop(shop, EDGES, "people")

    assert await restored(Selection(f"app/{EDGES}")) == "the graph app/social is left out: it also needs people"
    assert await restored(Selection("app/people")) == "the graph app/social is restored with it"
    await shop.delete("people/ann")
    assert await shop.rows(EDGES) == {}


async def test_a_live_graph_applies_to_edges_from_before_it(shop, take_backup):
    await shop.put("people/ann")
    await shop.put(f"{EDGES}/1", _from="people/ann", _to="people/ann")
    await shop.put(f"{EDGES}/2", _from="people/bob", _to="people/bob")
    restored = await take_backup()
    await shop.delete(f"{EDGES}/2")
    await shop.graph(("people",), ("people",))

    notes = await restored(Selection(f"app/{EDGES}"), overwrite=True)
    assert "1 document in violation of the integrity of graph 'social'" in notes
    await shop.delete("people/ann")
    assert list(await shop.rows(EDGES)) == ["2"]
