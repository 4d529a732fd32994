"""A sequential transaction has the effect of its steps in order, with their cascades and defaults."""

import asyncio
import random

import orjson
import pytest

from server.tests.unit.gateway.references import (
    CASCADE,
    EDGES,
    RESTRICT,
    SET_NULL,
    address,
    foreign_key,
    shop_on_one_node,
    violation,
)
from server.tests.unit.inprocess import refused
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.transactions.foreign_keys import committed_children, violations
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.statemachine.commands.command import WriteOp

PUT, PATCH, DELETE, _ = WriteOp
RECREATE = (DELETE, "customers/ann"), (PUT, "customers/ann", {})
TOO_LARGE = ErrorCode.TRANSACTION_TOO_LARGE


@pytest.fixture
async def shop():
    async with shop_on_one_node() as opened:
        yield opened


def item(op, entity, document=None, expect=None):
    prefix, uuid, name = address(entity)
    body = b"" if document is None else orjson.dumps(document)
    return TransactionItem(op, prefix + uuid, body, expect, name if op == PUT else "")


async def commit(shop, *steps, key=None, mode="sequential"):
    return (await shop.node.gateway.transactions.execute(BACKGROUND, [item(*step) for step in steps], key, mode))[0]


async def order_of_ann(shop, on_delete, **schema):
    await shop.define("orders", foreign_key("customer", "customers", on_delete), **schema)
    await shop.transact({"customers/ann": {}, "customers/bob": {}, "orders/old": {"customer": "ann"}})


@pytest.mark.medium
async def test_steps_that_succeed_one_by_one_have_the_same_effect_together(shop):
    defaults = {"properties": {"size": {"default": {"w": 1}}}}
    for name in ("single", "together"):
        keys = [foreign_key(action.value, name, action) for action in (CASCADE, SET_NULL, RESTRICT)]
        await shop.define(name, *keys, schema=defaults)
    chance, names = random.Random(1), "abcdefg"
    for _ in range(50):
        steps = []
        while len(steps) < 8:
            op, key = chance.choice((PUT, PUT, PATCH, DELETE)), chance.choice(names)
            document = {one.value: chance.choice(names) for one in chance.choices((CASCADE, SET_NULL), k=2)}
            document |= chance.choice(({}, {"size": None}, {"size": {"h": 2}}, {"restrict": chance.choice(names)}))
            body = None if op == DELETE else chance.choice((document, document, {}))
            try:
                await shop.write(op, f"single/{key}", body)
            except ThemisServerError:
                continue
            steps.append((op, f"together/{key}", body))
        await commit(shop, *steps)
        assert await shop.rows("together") == await shop.rows("single"), steps


@pytest.mark.parametrize(("on_delete", "left"), [(CASCADE, {}), (SET_NULL, {"old": {}, "before": {}})])
async def test_a_recreated_parent_has_only_its_later_children(shop, on_delete, left):
    await order_of_ann(shop, on_delete, schema={"properties": {"customer": {"default": "ann"}}})
    steps = (PUT, "orders/before", {}), *RECREATE, (PUT, "orders/after", {})
    first = await commit(shop, *steps, key="once")
    await shop.put("orders/later")
    assert await commit(shop, *steps, key="once") == first
    assert await shop.rows("orders") == {"after": {"customer": "ann"}, "later": {"customer": "ann"}, **left}


async def test_a_recreated_vertex_loses_its_edges(shop):
    await shop.graph(("customers",), ("customers",))
    edge = {"_from": "customers/bob", "_to": "customers/ann"}
    await shop.transact({"customers/ann": {}, "customers/bob": {}, f"{EDGES}/old": edge})
    await commit(shop, *RECREATE, (PUT, f"{EDGES}/new", edge))
    assert list(await shop.rows(EDGES)) == ["new"]


async def test_a_child_restricts_a_delete_unless_it_is_replaced_moved_or_deleted_by_the_commit(shop):
    await order_of_ann(shop, RESTRICT)
    for steps in RECREATE, (*RECREATE, (PATCH, "orders/old", {"paid": True})):
        assert await violation(commit(shop, *steps)) == ("customer", "orders/old", "customers/ann")
    await commit(shop, *RECREATE, (PUT, "orders/old", {"customer": "ann"}))
    await commit(shop, *RECREATE, (PATCH, "orders/old", {"customer": "bob"}))
    await commit(shop, (DELETE, "customers/bob"), (DELETE, "orders/old"))
    assert list(await shop.rows("customers")) == ["ann"]


async def test_a_step_sees_the_cascade_of_an_earlier_one(shop):
    await order_of_ann(shop, CASCADE)
    await violation(commit(shop, RECREATE[0], (PUT, "orders/old", {"customer": "ann"})))
    await refused(commit(shop, RECREATE[0], (PATCH, "orders/old", {"customer": "bob"})), ErrorCode.ENTITY_NOT_FOUND)
    assert await shop.rows("orders") == {"old": {"customer": "ann"}}


@pytest.mark.parametrize("below", [CASCADE, SET_NULL, RESTRICT])
@pytest.mark.parametrize("above", [CASCADE, SET_NULL])
async def test_auto_keeps_the_descendants_of_a_child_that_moves_after_the_delete(shop, above, below):
    await order_of_ann(shop, above)
    await shop.define("lines", foreign_key("order", "orders", below))
    await shop.transact({"lines/tea": {"order": "old"}, "orders/stays": {"customer": "ann"}, "customers/cy": {}})
    for op, source, target in (PUT, "ann", "bob"), (PATCH, "bob", "cy"):
        await commit(shop, (DELETE, f"customers/{source}"), (op, "orders/old", {"customer": target}), mode="auto")
        assert await shop.rows("orders") == {"old": {"customer": target}} | ({"stays": {}} if above == SET_NULL else {})
        assert await shop.rows("lines") == {"tea": {"order": "old"}}


@pytest.mark.parametrize("on_delete", [CASCADE, SET_NULL])
async def test_auto_refuses_to_rewrite_a_parent_only_if_it_would_lose_descendants(shop, on_delete):
    await order_of_ann(shop, CASCADE)
    await shop.define("lines", foreign_key("order", "orders", on_delete))
    await shop.transact({"lines/tea": {"order": "old"}})
    order, line = (PUT, "orders/old", {"customer": "ann"}), (PUT, "lines/tea", {"order": "old", "n": 2})
    assert await violation(commit(shop, *RECREATE, mode="auto")) == ("customer", "orders/old", "customers/ann")
    assert await violation(commit(shop, *RECREATE, order, mode="auto")) == ("order", "lines/tea", "customers/ann")
    assert await shop.rows("lines") == {"tea": {"order": "old"}}
    await commit(shop, *RECREATE, order, line, mode="auto")
    assert await shop.rows("lines") == {"tea": line[2]}


async def test_auto_rewrites_a_restricted_parent_and_leaves_no_orphan(shop):
    await order_of_ann(shop, RESTRICT)
    await commit(shop, *RECREATE, mode="auto")
    await violation(commit(shop, RECREATE[0], (PUT, "customers/cy", {}), mode="auto"))
    await violation(commit(shop, (DELETE, "customers/bob"), (PUT, "orders/new", {"customer": "bob"}), mode="auto"))
    assert await shop.rows("orders") == {"old": {"customer": "ann"}}


@pytest.mark.medium
async def test_auto_has_the_effect_of_the_net_writes_wherever_both_succeed(shop):
    for name in ("net", "auto"):
        await shop.define(name, *[foreign_key(action.value, name, action) for action in (CASCADE, SET_NULL)])
    chance, names, compared = random.Random(2), "abcde", 0

    def row():
        return {action.value: chance.choice(names) for action in (CASCADE, SET_NULL) if chance.random() < 0.6}

    for _ in range(40):
        rows = {key: row() for key in names}
        await shop.transact({f"{name}/{key}": rows[key] for name in ("net", "auto") for key in names})
        steps = [(DELETE, chance.choice(names), None), *[(PUT, key, row()) for key in chance.sample(names, 2)]]
        try:
            await commit(
                shop, *{key: (op, f"net/{key}", body) for op, key, body in steps}.values(), mode="simultaneous"
            )
            await commit(shop, *[(op, f"auto/{key}", body) for op, key, body in steps], mode="auto")
        except ThemisServerError as error:
            if error.code != ErrorCode.FOREIGN_KEY_VIOLATION:
                raise
            continue
        assert await shop.rows("auto") == await shop.rows("net"), (rows, steps)
        compared += 1
    assert compared > 10


async def test_only_the_last_state_must_satisfy_the_constraints(shop):
    await order_of_ann(shop, SET_NULL, checks={"owned": "NEW.customer != null"})
    await violation(commit(shop, *RECREATE))
    await refused(commit(shop, (PUT, "orders/new", {}), (PATCH, "orders/new", {"n": 1})), ErrorCode.SCHEMA_VIOLATION)
    await commit(shop, *RECREATE, (PATCH, "orders/old", {"customer": "eve"}), (PUT, "customers/eve", {}))
    assert await shop.rows("orders") == {"old": {"customer": "eve"}}


async def test_preconditions_refer_to_the_version_before_the_transaction(shop):
    read = ((await shop.put("notes/a")).version,)
    steps = (DELETE, "notes/a", None, read), (PUT, "notes/a", {}, read), (PUT, "notes/b", {}), (DELETE, "notes/b")
    deleted, put, *absent = [result.version for result in await commit(shop, *steps)]
    assert (deleted, absent) == (put, [0, 0])
    await refused(commit(shop, *steps), ErrorCode.TRANSACTION_CONFLICT)


@pytest.mark.medium
async def test_concurrent_steps_lose_no_update_and_leave_one_generation_of_children(shop):
    await order_of_ann(shop, CASCADE)
    await shop.put("notes/a")

    async def replace(n):
        notes = [(PATCH, "notes/a", {f"{name}{n}": 1}) for name in "xy"]
        await commit(shop, *RECREATE, (PUT, f"orders/o{n}", {"customer": "ann"}), *notes)

    await asyncio.gather(*map(replace, range(6)))
    assert (len(await shop.rows("orders")), len((await shop.rows("notes"))["a"])) == (1, 12)


@pytest.mark.parametrize(("module", "limit"), [(violations, "CASCADE_DEPTH_MAX"), (committed_children, "WRITES_MAX")])
async def test_cascades_work_up_to_their_limits(shop, monkeypatch, module, limit):
    monkeypatch.setattr(module, limit, 3)
    await shop.define("links", foreign_key("up", "links", CASCADE))
    await shop.transact({f"links/{n}": {"up": n - 1 if n else None} for n in range(5)})
    await refused(commit(shop, (DELETE, "links/0"), (PUT, "links/0", {})), TOO_LARGE)
    await commit(shop, (DELETE, "links/1"), (PUT, "links/1", {}))
    assert sorted(await shop.rows("links")) == ["0", "1"]


async def test_collapsed_steps_are_refused_where_their_order_may_matter(shop):
    await order_of_ann(shop, CASCADE)
    await shop.define("sized", schema={"properties": {"size": {"default": 1}}})
    for entity in ("customers/ann", "sized/a"):
        await refused(commit(shop, (PUT, entity, {}), mode="collapsed"), TOO_LARGE)
    await commit(shop, (PUT, "orders/new", {}), (DELETE, "orders/old"), mode="collapsed")
    assert await shop.rows("orders") == {"new": {}}


@pytest.mark.parametrize(
    ("step", "code"),
    [
        ((PUT, "orders/new", {"customer": "nobody"}), ErrorCode.FOREIGN_KEY_VIOLATION),
        ((PUT, "customers/ann", {}, (0,)), ErrorCode.TRANSACTION_CONFLICT),
        ((PUT, "fresh/b", {}, (7,)), ErrorCode.TRANSACTION_CONFLICT),
        ((PATCH, "fresh/b", {}), ErrorCode.ENTITY_NOT_FOUND),
        ((PATCH, "plain/b", {}), ErrorCode.ENTITY_NOT_FOUND),
    ],
)
@pytest.mark.parametrize("mode", ["sequential", "simultaneous"])
async def test_a_failed_transaction_creates_no_collection(shop, step, code, mode):
    await order_of_ann(shop, CASCADE)
    await shop.put("plain/a")
    with pytest.raises(ThemisServerError) as raised:
        await commit(shop, (PUT, "fresh/a", {}), step, key="k", mode=mode)
    assert (raised.value.code, "fresh" in shop.node.catalog.collections["app"]) == (code, False)
