"""A unique index over foreign keys compares parents, however they are spelled, and reports values as written."""

import asyncio
from itertools import permutations

import pytest

from server.tests.unit.gateway.index_steps import UniqueSteps
from server.tests.unit.gateway.references import EDGES, address, foreign_key, shop_on_one_node
from server.tests.unit.inprocess import refused
from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord, Uniqueness
from themis_server.metadata.ddl import indexes

DUPLICATE = ErrorCode.UNIQUE_VIOLATION
SEVEN = ["7", 7, address("people/7")[1], address("people/7")[1].upper()]


@pytest.fixture
async def shop():
    async with shop_on_one_node() as opened:
        await opened.batch({"people/7": {}, "people/8": {}, "people/é": {}})
        yield opened


async def unique(shop, name, *fields):
    node, wanted = shop.node, IndexRecord(0, "u", "persistent", fields, False, 0, uniqueness=Uniqueness.RELEASING)
    await indexes.create(node.catalog, await shop.collection(name), wanted, lambda _: NO_EXTRAS)
    builder = UniqueSteps(node)
    while await builder.run_once():
        pass
    return indexes.get_index(node.catalog, await shop.collection(name), "u")


async def one_to_one(shop):
    await shop.define("desks", foreign_key("owner", "people"))
    return await unique(shop, "desks", "owner")


@pytest.mark.medium
async def test_a_parent_has_one_child_in_any_two_spellings(shop):
    await one_to_one(shop)
    for first, second in [*permutations(SEVEN, 2), *permutations(["é", "e\u0301"])]:
        both = {"desks/a": {"owner": first}, "desks/b": {"owner": second}}
        await refused(shop.transact(both), DUPLICATE)
        assert await shop.batch(both) == {"desks/b": DUPLICATE}
        error = await refused(shop.put("desks/b", owner=second), DUPLICATE)
        assert (error.fields["values"], error.fields["existing_key"]) == ([second], "a")
        await shop.put("desks/a", owner=second)
        await shop.transact({"desks/b": {"owner": first}, "desks/a": None})
        await shop.delete("desks/b")


async def test_of_concurrent_writers_with_different_spellings_one_wins(shop):
    await one_to_one(shop)
    failures = await asyncio.gather(*[shop.batch({f"desks/d{at}": {"owner": one}}) for at, one in enumerate(SEVEN)])
    assert [code for failure in failures for code in failure.values()] == [DUPLICATE] * 3
    assert len(await shop.rows("desks")) == 1


@pytest.mark.parametrize("fields", ["ab", "abcdefghijkl"])
async def test_a_combination_of_parents_is_unique(shop, fields):
    await shop.define("teams", *[foreign_key(field, "people") for field in fields])
    await unique(shop, "teams", "year", *fields)
    await shop.put("teams/first", year=1, **dict.fromkeys(fields, 7))
    mixed = {field: SEVEN[at % 4] for at, field in enumerate(fields)}
    await refused(shop.put("teams/second", year=1, **mixed), DUPLICATE)
    await shop.put("teams/second", year="1", **mixed)
    await shop.put("teams/third", year=1, **mixed | {"a": 8})


async def test_the_parts_of_a_compound_key_may_be_spelled_differently(shop):
    await shop.define("rooms", primary_key=("floor", "door"))
    await shop.define("desks", foreign_key("floor door", "rooms"))
    await unique(shop, "desks", "door", "floor")
    await shop.transact({"rooms/1,2": {"floor": 1, "door": 2}, "desks/a": {"floor": 1, "door": "2"}})
    await refused(shop.put("desks/b", floor="1", door=2), DUPLICATE)


async def test_a_build_finds_two_spellings_of_one_parent(shop):
    await shop.batch({"desks/a": {"owner": 7}, "desks/b": {"owner": "7"}, "desks/c": {"owner": 8}})
    (duplicate,) = (await one_to_one(shop)).failure.duplicates
    assert sorted(duplicate.keys) == ["a", "b"]


async def test_a_later_foreign_key_reports_two_spellings_of_one_parent(shop):
    await unique(shop, "desks", "owner")
    assert not await shop.batch({"desks/a": {"owner": 7}, "desks/b": {"owner": "7"}, "desks/c": {"owner": 8}})
    await shop.define("desks", foreign_key("owner", "people"))
    await shop.validate()
    assert sorted((await shop.status("desks")).first) == sorted("".join(address(f"desks/{one}")[:2]) for one in "ab")
    await shop.patch("desks/a", color="red")
    await refused(shop.put("desks/d", owner="8"), DUPLICATE)


@pytest.mark.parametrize("is_built_first", [True, False])
async def test_a_duplicate_edge_is_reported_with_the_keys_of_its_ends(shop, is_built_first):
    ends = {"_from": "people/7", "_to": "people/8"}
    await shop.put(f"{EDGES}/a", **ends)
    if is_built_first:
        await unique(shop, EDGES, *ends)
        error = await refused(shop.put(f"{EDGES}/b", **ends), DUPLICATE)
    else:
        await shop.put(f"{EDGES}/b", **ends)
        error = (await unique(shop, EDGES, *ends)).failure
    assert '_from = "people/7", _to = "people/8"' in error.detail
