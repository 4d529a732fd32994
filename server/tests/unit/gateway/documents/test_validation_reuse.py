"""A validation repeats no work after a rename or for a shared parent, and all of it after a real change."""

from unittest.mock import patch

import pytest

from server.tests.unit.gateway.references import foreign_key, shop_on_one_node
from themis_server.gateway.transactions.foreign_keys import validation
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.schemas import Schema
from themis_server.metadata.ddl import collection_changes
from themis_server.shard.background import schema_validation

ORDERS = 40
TO_USERS = foreign_key("user", "users")


@pytest.fixture
async def shop(monkeypatch):
    monkeypatch.setattr(validation, "_ENTITIES", 2)
    monkeypatch.setattr(schema_validation, "_ENTITIES", 2)
    async with shop_on_one_node() as made:
        await made.node.go_by_newest_rules()
        assert not await made.batch({"users/1": {}} | {f"orders/o{n}": {"user": 1} for n in range(ORDERS)})
        made.scanner = schema_validation.SchemaScanner(made.node.replicas, made.node.catalog)
        yield made
        made.scanner.cancel()


def spy(owner, name):
    return patch.object(owner, name, autospec=True, side_effect=getattr(owner, name))


async def violations(shop):
    """Finish both scans, and return the violations of the schema and of the foreign keys."""
    await shop.validate()
    while not (status := await shop.node.gateway.schemas.status(await shop.collection("orders"))).is_checked:
        await shop.scanner.run_once(0)
    references = await shop.status("orders")
    assert references.is_checked
    return status.violations, references.violations


@pytest.mark.parametrize("steps", [2, ORDERS])
async def test_each_document_is_validated_once_although_its_parent_is_renamed(shop, steps):
    await shop.define("orders", TO_USERS)
    with spy(Schema, "conforms") as conforms, spy(ForeignKey, "values") as values, spy(ForeignKey, "matches") as found:
        for _ in range(steps):
            await shop.scanner.run_once(0)
            await shop.node.gateway.references.run_once()
        for old, new in (("users", "people"), ("people", "buyers")):
            await collection_changes.rename(shop.node.catalog, await shop.collection(old), new, NO_EXTRAS)

        assert await violations(shop) == (0, 0)

    assert conforms.call_count == values.call_count - found.call_count == ORDERS
    assert found.call_count <= 2


async def test_a_definition_that_was_lifted_meanwhile_is_validated_again(shop):
    await shop.define("orders", TO_USERS, schema={"required": ["user"]})
    assert await violations(shop) == (0, 0)
    await shop.put("others/2")

    await shop.define("orders", foreign_key("user", "others"))
    assert not await shop.batch({"orders/orphan": {"user": 2}, "orders/empty": {}})
    await shop.define("orders", TO_USERS, schema={"required": ["user"]})

    assert await violations(shop) == (1, 1)


async def test_another_parent_is_no_rename(shop):
    await shop.define("orders", TO_USERS)
    assert await violations(shop) == (0, 0)
    await shop.put("others/2")

    await shop.define("orders", foreign_key("user", "others"))
    await shop.put("orders/orphan", user=2)
    await shop.define("orders", TO_USERS)

    assert await violations(shop) == (0, 1)


async def test_a_found_parent_does_not_cover_values_that_only_python_takes_for_equal(shop):
    assert not await shop.batch({f"orders/x{n}": {"user": one} for n, one in enumerate([True, [1], 2, None] * 5)})
    await shop.define("orders", TO_USERS)

    assert await violations(shop) == (0, 15)
