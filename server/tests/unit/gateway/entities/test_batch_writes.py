"""A batch has the effect of its items in order, and none at all when it is repeated under its key."""

import random
from itertools import product

import orjson
import pytest

from server.tests.unit.gateway.references import CASCADE, Shop, address, foreign_key
from server.tests.unit.gateway.transactions.test_unique import unique
from server.tests.unit.inprocess import InProcess, refused
from server.tests.unit.moving import moving
from themis_server.errors import ErrorCode, not_ready
from themis_server.gateway.entities import batch_writes
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.transactions import service
from themis_server.gateway.writes.path import WriteOptions
from themis_server.statemachine.commands.command import WriteOp

RULES = {
    "none": lambda shop: shop.define("users"),
    "foreign key": lambda shop: shop.define("users", foreign_key("team", "teams")),
    "schema": lambda shop: shop.define("users", schema={"properties": {"team": {"const": "red"}}}),
}


@pytest.fixture
async def shop(monkeypatch):
    monkeypatch.setattr(service, "_CHUNK_ITEMS", 12)
    async with InProcess(page_bytes_max=1 << 24) as node:
        yield Shop(node)


async def write(shop, rows, key):
    items = [
        WriteItem(text + uuid, orjson.dumps(body), name=name)
        for entity, body in rows
        for text, uuid, name in [address(entity)]
    ]
    return await shop.node.batches.write(BACKGROUND, WriteOp.PUT, items, key)


async def put(shop, rows, key="key"):
    """Return the version or the error code of each (id, document)."""
    return [one.error.code if one.error else one.version for one in (await write(shop, rows, key))[0]]


@pytest.mark.parametrize(("before", "after"), list(product(RULES, RULES)))
async def test_a_repeat_has_the_first_results_whatever_constraints_and_ranges_changed(shop, before, after):
    await shop.put("teams/red")
    await RULES[before](shop)
    rows = [(f"users/u{n}", {"team": "red" if n % 5 else "blue"}) for n in range(30)]
    batches = {"invalid": rows[:1], "valid": rows[1:2], "many": rows[2:]}
    first = [await put(shop, batch, key) for key, batch in batches.items()]
    assert len(await shop.rows("users")) == (30 if before == "none" else 24)
    await shop.batch(dict.fromkeys(dict(rows)))
    await RULES[after](shop)
    async with moving(shop.node) as control:
        await control.move(1, 2)
        await control.move(2, 3, 2)
        assert [await put(shop, batch, key) for key, batch in batches.items()] == first
        assert (await write(shop, batches["many"], "many"))[1]
        await refused(put(shop, rows[3:], "many"), ErrorCode.IDEMPOTENCY_KEY_REUSED)
    assert await shop.rows("users") == {}


@pytest.mark.parametrize(("before", "after"), [("none", "foreign key"), ("foreign key", "none")])
async def test_a_repeat_completes_a_batch_that_one_shard_missed_under_other_constraints(shop, before, after):
    await RULES[before](shop)
    rows, writes = [(f"users/u{n}", {}) for n in range(30)], shop.node.gateway.writes
    propose = writes.propose

    async def without_first(commands):
        return [not_ready("down"), *await propose(commands[1:])]

    writes.propose = without_first
    assert ErrorCode.NOT_READY in await put(shop, rows)
    del writes.propose
    written = await shop.rows("users")
    await shop.batch(dict.fromkeys(dict(rows)))
    await RULES[after](shop)
    versions = await put(shop, rows)
    assert (await shop.rows("users")).keys() == {f"u{n}" for n in range(30)} - written.keys()
    await RULES[before](shop)
    assert await put(shop, rows) == versions


@pytest.mark.parametrize(("rules", "count"), list(product(["none", "foreign key"], [1, 30])))
async def test_a_batch_that_release_0_4_recorded_is_replayed(shop, rules, count, monkeypatch):
    await RULES[rules](shop)
    rows = [(f"users/u{n}", {}) for n in range(count)]
    with monkeypatch.context() as patch:
        patch.setattr(batch_writes, "WriteOptions", lambda key, **_: WriteOptions(key, independent=True))
        first = await put(shop, rows)
    assert await put(shop, rows) == await put(shop, rows) == first


@pytest.mark.medium
@pytest.mark.parametrize("key", [None, "key"])
async def test_a_chain_through_two_collections_is_written_in_order(shop, key):
    await shop.define("users", foreign_key("to", "teams"))
    await shop.define("teams", foreign_key("to", "users"))
    rows = [(f"{('users', 'teams')[n % 2]}/{n}", {"to": n - 1 if n else None}) for n in range(30)]
    first = await put(shop, rows, key)
    assert len(await shop.rows("users")) == len(await shop.rows("teams")) == 15
    assert await shop.batch(dict.fromkeys(dict(rows[::-1]))) == {}
    if key:
        await shop.define("teams")
        assert await put(shop, rows) == first
        assert await shop.rows("users") == await shop.rows("teams") == {}


async def test_a_delete_sees_the_cascades_of_earlier_ones_in_a_collection_outside_the_batch(shop):
    await shop.define("teams", foreign_key("owner", "users"))
    await shop.define("seats", foreign_key("user", "users", CASCADE), foreign_key("team", "teams"))
    await shop.batch({"users/u": {}, "teams/t": {}, "seats/s": {"user": "u", "team": "t"}})
    assert await shop.batch({"users/u": None, "teams/t": None}) == {}


async def test_children_wait_for_parents_that_have_to_be_sent_again(shop):
    await RULES["foreign key"](shop)
    transactions = shop.node.gateway.transaction_service

    async def fail_once(*_):
        del transactions.run
        raise not_ready("down")

    transactions.run = fail_once
    family = {"teams/red": {}, "users/u": {"team": "red"}}
    assert await shop.batch(family, "key") == {"teams/red": ErrorCode.NOT_READY, "users/u": ErrorCode.LOCK_TIMEOUT}
    assert await shop.batch(family, "key") == {}


@pytest.mark.medium
async def test_a_batch_stores_what_single_writes_would_under_a_unique_index_and_a_self_reference(shop):
    await shop.define("users", foreign_key("boss", "users"))
    await unique(shop.node, "v", sparse=True)
    rng, model = random.Random(1), {}
    for batch in range(40):
        rows = []
        for n in range(12 * batch, 12 * batch + 12):
            key = rng.choice(list(model)[-6:]) if model and rng.random() < 0.2 else str(n)
            body = {
                "v": 4 * batch + rng.randrange(8),
                "boss": str(n - rng.randint(1, 3)) if rng.random() < 0.5 else None,
            }
            rows.append((f"users/{key}", body))
            is_free = all(other["v"] != body["v"] for name, other in model.items() if name != key)
            if is_free and body["boss"] in (None, *model):
                model[key] = body
        await put(shop, rows, None)
        assert await shop.rows("users") == model


async def test_a_value_goes_to_the_first_item_that_is_stored_and_its_children_follow(shop):
    await shop.define("users", foreign_key("boss", "users"))
    await unique(shop.node, "v", sparse=True)
    await shop.batch({"users/old": {"v": 1}, "users/heir": {"v": 3}})
    rows = {
        "users/duplicate": {"v": 1},
        "users/orphan": {"v": 2, "boss": "duplicate"},
        "users/second": {"v": 2},
        "users/child": {"boss": "second"},
        "users/orphan2": {"v": 4, "boss": "orphan"},
        "users/heir": {"v": 4},
        "users/successor": {"v": 3},
    }
    assert list(await shop.batch(rows)) == ["users/duplicate", "users/orphan", "users/orphan2"]


async def test_order_matters_only_where_writes_can_affect_each_other(shop):
    async def is_ordered(*entities):
        results, _, _ = await write(shop, [(entity, {}) for entity in entities], None)
        return shop.node.batches.is_ordered(BACKGROUND, WriteOp.PUT, results)

    await RULES["foreign key"](shop)
    await shop.define("posts", foreign_key("parent", "posts"))
    assert not await is_ordered("users/u", "notes/n")
    assert await is_ordered("users/u", "teams/t")
    assert await is_ordered("posts/p")
    await unique(shop.node, "v", sparse=True)
    assert await is_ordered("users/u")
