"""Foreign keys and graph integrity: what each way of writing may do, and the catalog changes around them."""

import asyncio
import unicodedata

import pytest
from prometheus_client import Counter

from server.tests.unit.gateway.references import (
    CASCADE,
    RESTRICT,
    SET_NULL,
    address,
    foreign_key,
    shop_on_one_node,
    violation,
)
from server.tests.unit.inprocess import refused, uuid
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.transactions import transaction
from themis_server.gateway.transactions.foreign_keys import validation, violations
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.maintenance.expiry import ExpiryWriter
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.catalog.schemas import SchemaRecord
from themis_server.metadata.ddl import indexes
from themis_server.metadata.ddl.foreign_key_changes import check_collection_drop, check_index_drop, plan_schema
from themis_server.observability.metrics import value_of
from themis_server.shard.background import ttl
from themis_server.statemachine.commands.command import WriteOp

VIOLATION = ErrorCode.FOREIGN_KEY_VIOLATION
UUID = "abcdef01-0000-4000-8000-00000000000a"


@pytest.fixture
async def shop():
    async with shop_on_one_node() as opened:
        yield opened


async def orders_of_customers(shop, on_delete=RESTRICT, **options):
    await shop.define("orders", foreign_key("customer", "customers", on_delete), **options)
    await shop.batch({"customers/ann": {}, "customers/bob": {}})
    await shop.put("orders/o1", customer="ann")


# Writing children


async def test_a_child_needs_its_parent_in_every_kind_of_write(shop):
    await orders_of_customers(shop)
    assert await violation(shop.put("orders/o2", customer="eve")) == ("customer", "orders/o2", "customers/eve")
    assert await violation(shop.patch("orders/o1", customer="eve")) == ("customer", "orders/o1", "customers/eve")
    await violation(shop.transact({"orders/o3": {"customer": "bob"}, "orders/o4": {"customer": "eve"}}))
    batch = {"orders/o5": {"customer": "eve"}, "orders/o6": {"customer": None}, "orders/o7": {}}
    assert await shop.batch(batch) == {"orders/o5": VIOLATION}
    assert await shop.rows("orders") == {"o1": {"customer": "ann"}, "o6": {"customer": None}, "o7": {}}


@pytest.mark.parametrize("order", [1, -1])
async def test_a_batch_writes_parents_before_their_children_and_deletes_them_afterwards(shop, order):
    await shop.define("orders", foreign_key("customer", "customers"))
    await shop.define("lines", foreign_key("order", "orders", CASCADE))
    family = [("customers/ann", {}), ("orders/o1", {"customer": "ann"}), ("lines/l1", {"order": "o1"})][::order]
    assert await shop.batch(dict(family)) == {}
    assert await shop.rows("lines") == {"l1": {"order": "o1"}}
    assert await shop.batch(dict.fromkeys(dict(family))) == {}
    assert await shop.rows("customers") == {}


@pytest.mark.parametrize(("first", "second"), [("customers", "orders"), ("orders", "customers")])
async def test_a_batch_writes_collections_that_refer_to_each_other_in_its_own_order(shop, first, second):
    await shop.define("orders", foreign_key("other", "customers"))
    await shop.define("customers", foreign_key("other", "orders"))
    assert await shop.batch({f"{first}/a": {}, f"{second}/b": {"other": "a"}}) == {}
    assert await shop.batch({f"{second}/b": None, f"{first}/a": None}) == {}


@pytest.mark.parametrize("value", [True, 1.5, [], ["ann"], {}, "", "customers/ann", "a" * 300, 1e300])
async def test_a_value_that_cannot_be_a_key_is_a_violation_without_a_parent(shop, value):
    await orders_of_customers(shop)
    await shop.put("customers/1")
    await shop.put("orders/o1", customer=1)
    assert await violation(shop.put("orders/o1", customer=value)) == ("customer", "orders/o1", None)


@pytest.mark.parametrize(
    ("parent", "accepted", "refused_spellings"),
    [
        ("7", [7, "7", 7.0, address("customers/7")[1]], ["07"]),
        (UUID, [UUID, UUID.upper()], [UUID.capitalize()]),
        ("éé", ["éé", unicodedata.normalize("NFD", "éé")], ["ée\u0301"]),
        (str(2**62), [2**62], [2**62 + 1]),
    ],
)
async def test_a_reference_is_accepted_only_in_spellings_that_a_delete_finds(shop, parent, accepted, refused_spellings):
    await shop.define("orders", foreign_key("customer", "customers", CASCADE))
    await shop.batch({f"customers/{parent}": {}, f"customers/{2**62 + 2}": {}})
    await shop.put("orders/neighbor", customer=2**62 + 2)  # has the index entry of 2**62
    assert not await shop.batch({f"orders/o{at}": {"customer": value} for at, value in enumerate(accepted)})
    for value in refused_spellings:
        await violation(shop.put("orders/other", customer=value))
    await shop.delete(f"customers/{parent}")
    assert list(await shop.rows("orders")) == ["neighbor"]


async def test_a_parent_without_its_name_is_referred_to_by_uuid_unless_a_primary_key_names_it(shop):
    nameless = f"customers/{address('customers/ann')[1]}"
    await shop.put(nameless, id="ann")
    await shop.define("orders", foreign_key("customer", "customers", CASCADE))
    await violation(shop.put("orders/o1", customer="ann"))
    await shop.define("customers", primary_key=("id",))
    await shop.define("orders", foreign_key("customer", "customers", CASCADE))
    await shop.put("orders/o1", customer="ann")
    await shop.delete(nameless)
    assert not await shop.rows("orders")


async def test_a_compound_key_refers_to_a_compound_primary_key(shop):
    await shop.define("rooms", primary_key=("house", "number"))
    await shop.define("stays", foreign_key("at.house room", "rooms", SET_NULL))
    await shop.put("rooms/a%2Cb%25,7", house="a,b%", number=7)
    await shop.put("stays/s1", at={"house": "a,b%", "floor": 1}, room=7)
    await shop.put("stays/s2", room=8)
    await violation(shop.put("stays/s3", at={"house": "a"}, room="b%,7"))
    await shop.delete("rooms/a%2Cb%25,7")
    assert await shop.rows("stays") == {"s1": {"at": {"floor": 1}}, "s2": {"room": 8}}


# Deleting parents


async def test_restrict_keeps_a_parent_until_its_children_are_gone(shop):
    await orders_of_customers(shop)
    assert await violation(shop.delete("customers/ann")) == ("customer", "orders/o1", "customers/ann")
    assert await shop.batch({"customers/ann": None, "customers/bob": None}) == {"customers/ann": VIOLATION}
    await shop.delete("orders/o1")
    await shop.delete("customers/ann")
    assert not await shop.rows("customers")


@pytest.mark.medium
async def test_restrict_finds_the_one_child_that_a_transaction_leaves_among_many(shop):
    await orders_of_customers(shop)
    children = [f"orders/many{number}" for number in range(300)]
    await shop.batch({child: {"customer": "bob"} for child in children})
    last = max(children, key=address)
    deletes = dict.fromkeys(["customers/bob", *children])
    assert (await violation(shop.transact({one: None for one in deletes if one != last})))[1] == last
    await shop.transact(deletes)


@pytest.mark.parametrize("on_delete", [RESTRICT, CASCADE, SET_NULL])
async def test_a_transaction_is_judged_by_its_result(shop, on_delete):
    await orders_of_customers(shop, on_delete)
    await shop.transact({"orders/o2": {"customer": "eve"}, "customers/eve": {}})
    await violation(shop.transact({"orders/o3": {"customer": "bob"}, "customers/bob": None}))
    await violation(shop.transact({"orders/o1": {"customer": "bob"}, "customers/bob": None, "customers/ann": None}))
    await shop.transact({"customers/ann": None, "orders/o1": {"customer": "bob"}})
    updating = shop.transact({"customers/eve": None, "orders/o2": {"customer": "eve", "paid": True}})
    await (violation(updating) if on_delete == RESTRICT else updating)
    left = {RESTRICT: {"o2": {"customer": "eve"}}, CASCADE: {}, SET_NULL: {"o2": {"paid": True}}}[on_delete]
    assert await shop.rows("orders") == {"o1": {"customer": "bob"}, **left}


async def test_a_cascade_is_undone_by_a_restriction_below_it_unless_it_deletes_that_child_too(shop):
    await orders_of_customers(shop, CASCADE)
    await shop.define("lines", foreign_key("order", "orders", CASCADE))
    await shop.define("refunds", foreign_key("customer", "customers"), foreign_key("line", "lines", CASCADE))
    await shop.define("audits", foreign_key("line", "lines"))
    await shop.transact({"lines/l1": {"order": "o1"}, "refunds/r1": {"customer": "ann", "line": "l1"}})
    await shop.put("audits/a1", line="l1")
    assert await violation(shop.delete("customers/ann")) == ("line", "audits/a1", "lines/l1")
    assert await shop.rows("orders")
    await shop.delete("audits/a1")
    written = await shop.delete("customers/ann")
    assert [await shop.rows(name) for name in ("orders", "lines", "refunds")] == [{}, {}, {}]
    owners = {shop.node.router.shard_of(address(one)[1]) for one in ("orders/o1", "lines/l1", "refunds/r1")}
    assert owners <= written.session.keys()


async def test_set_null_that_would_break_a_check_keeps_the_parent(shop):
    await orders_of_customers(shop, SET_NULL, checks={"owned": "NEW.customer != null || NEW.orphaned"})
    assert await violation(shop.delete("customers/ann")) == ("customer", "orders/o1", "customers/ann")
    await shop.patch("orders/o1", orphaned=True)
    await shop.delete("customers/ann")
    assert await shop.rows("orders") == {"o1": {"orphaned": True}}


async def test_self_references_and_cycles_cascade_once(shop):
    await shop.define("a", foreign_key("b", "b", CASCADE), foreign_key("a", "a", CASCADE))
    await shop.define("b", foreign_key("a", "a", CASCADE))
    await shop.put("a/own", a="own")
    await shop.transact({"a/1": {"b": 1}, "b/1": {"a": 2}, "a/2": {"a": 1}})
    await shop.delete("b/1")
    assert list(await shop.rows("a")) == ["own"]
    await shop.delete("a/own")


@pytest.mark.medium
async def test_a_deep_cascade_fits_a_transaction_up_to_its_limit(shop):
    depth = violations.CASCADE_DEPTH_MAX
    await shop.define("posts", foreign_key("parent", "posts", CASCADE))
    assert not await shop.batch({f"posts/{n}": {"parent": n - 1 if n else None} for n in range(depth + 2)})
    assert (await refused(shop.transact({"posts/0": None}), ErrorCode.TRANSACTION_TOO_LARGE)).fields["limit"] == depth
    await shop.transact({"posts/1": None})
    assert list(await shop.rows("posts")) == ["0"]


@pytest.mark.slow
async def test_a_wide_cascade_fits_a_transaction_up_to_the_limit_of_writes(shop):
    await orders_of_customers(shop, CASCADE)
    await shop.batch({f"orders/{uuid(n + 1)}": {"customer": "bob"} for n in range(transaction.WRITES_MAX)})
    error = await refused(shop.transact({"customers/bob": None}), ErrorCode.TRANSACTION_TOO_LARGE)
    assert "cascades" in error.detail
    await shop.delete(f"orders/{uuid(1)}")
    await shop.transact({"customers/bob": None})
    assert list(await shop.rows("orders")) == ["o1"]


async def test_a_cascade_that_fits_by_itself_fits_in_any_batch(shop, monkeypatch):
    await orders_of_customers(shop, CASCADE)
    monkeypatch.setattr(transaction, "WRITES_MAX", 2)
    assert await shop.batch({"customers/ann": None, "customers/eve": None}) == {
        "customers/eve": ErrorCode.ENTITY_NOT_FOUND
    }
    assert not await shop.rows("orders")


@pytest.mark.medium
async def test_a_batch_whose_cascades_are_too_large_together_is_split_and_replayed_alike(shop, monkeypatch):
    await shop.define("orders", foreign_key("customer", "customers", CASCADE))
    sizes = {f"c{number}": 30 if number == 2 else 8 for number in range(7)}
    customers = [f"customers/{name}" for name in sizes]
    await shop.batch({customer: {} for customer in customers})
    await shop.batch({f"orders/{name}-{n}": {"customer": name} for name, size in sizes.items() for n in range(size)})
    monkeypatch.setattr(transaction, "WRITES_MAX", 20)
    assert not await shop.batch(dict.fromkeys(customers), "key")
    assert not await shop.rows("orders")
    await shop.batch({"customers/c0": {}, "customers/c2": {}})
    assert not await shop.batch(dict.fromkeys(customers), "key")
    assert sorted(await shop.rows("customers")) == ["c0", "c2"]


async def test_a_broken_chain_in_a_batch_fails_in_one_attempt(shop):
    await shop.define("posts", foreign_key("parent", "posts"))
    chain = {f"posts/{n}": {"parent": n - 1} for n in range(1, 200)}
    attempts = []
    enforce = shop.node.gateway.transaction_service.constraints[1].enforce
    shop.node.gateway.transaction_service.constraints[1].enforce = lambda one: attempts.append(one) or enforce(one)
    assert await shop.batch(chain) == dict.fromkeys(chain, VIOLATION)
    assert not await shop.batch({**chain, "posts/0": {}, "posts/200": {"parent": 199}})
    assert await shop.batch(dict.fromkeys(chain)) == dict.fromkeys(chain, VIOLATION)
    assert len(attempts) == 3


async def test_a_violation_that_follows_from_a_stale_read_is_reported_as_the_conflict(shop):
    await orders_of_customers(shop)
    seen = await shop.put("orders/o1", customer="bob")
    keys = shop.node.gateway.transaction_service.constraints[1]

    async def overtaken(attempt):
        del keys.enforce
        await shop.transact({"orders/o1": None, "customers/bob": None})
        await keys.enforce(attempt)

    keys.enforce = overtaken
    operations = [
        TransactionItem(WriteOp.CHECK, "".join(address("orders/o1")[:2]), expect=(seen.version,)),
        TransactionItem(WriteOp.PUT, "".join(address("orders/o2")[:2]), b'{"customer":"bob"}'),
    ]
    await refused(shop.node.gateway.transactions.execute(BACKGROUND, operations, None), ErrorCode.TRANSACTION_CONFLICT)


async def test_a_refused_delete_is_final_for_its_idempotency_key(shop):
    await orders_of_customers(shop)
    await violation(shop.write(WriteOp.DELETE, "customers/ann", key="k"))
    await shop.delete("orders/o1")
    assert (await refused(shop.write(WriteOp.DELETE, "customers/ann", key="k"), VIOLATION)).replayed


async def test_a_delete_is_retryable_until_the_index_is_built(shop, monkeypatch):
    monkeypatch.setattr(validation, "_INDEX_POLLS", 0)
    await orders_of_customers(shop, CASCADE, build=False)
    assert (await refused(shop.delete("customers/ann"), ErrorCode.NOT_READY)).retryable(with_key=False)
    await shop.build_indexes()
    await shop.delete("customers/ann")
    assert not await shop.rows("orders")


@pytest.mark.medium
async def test_expiry_cascades_and_passes_restricted_parents_by(shop, monkeypatch):
    monkeypatch.setattr(ttl, "_STEP_ENTRIES", 4)
    await shop.define("orders", foreign_key("customer", "customers"))
    await shop.define("carts", foreign_key("customer", "customers", CASCADE))
    await shop.batch({f"customers/{n}": {"until": n} for n in range(80)})
    await shop.batch({f"orders/{n}": {"customer": n} for n in range(40)})
    await shop.batch({f"carts/{n}": {"customer": n} for n in range(80)})
    index = IndexRecord(0, "until", "ttl", ("until",), True, 0)
    await indexes.create(shop.node.catalog, await shop.collection("customers"), index, lambda _: NO_EXTRAS)
    await shop.build_indexes()
    counter = Counter("ttl_refused", "", registry=None)
    writer = ExpiryWriter(shop.node.gateway, shop.node.clock, counter)
    sweeper = ttl.TtlSweeper(shop.node.replicas, shop.node.catalog, writer.delete)
    while await sweeper.run_once(1_000_000):
        assert value_of(counter) <= 40
    assert not await sweeper.run_once(1_000_001)
    assert value_of(counter) == 40
    assert (await shop.rows("customers")).keys() == (await shop.rows("carts")).keys() == set(map(str, range(40)))


@pytest.mark.medium
async def test_expiry_pauses_a_parent_whose_cascade_is_too_large(shop, monkeypatch):
    await orders_of_customers(shop, CASCADE)
    versions = {
        uuid_to_bytes(address(one)[1]): (await shop.put(one)).version for one in ("customers/ann", "customers/bob")
    }
    writer = ExpiryWriter(shop.node.gateway, shop.node.clock, Counter("ttl_refused", "", registry=None))
    customers = await shop.collection("customers")
    monkeypatch.setattr(transaction, "WRITES_MAX", 2)
    await shop.put("orders/o2", customer="ann")
    await shop.define("bills", foreign_key("order", "orders"))
    await shop.put("bills/b", order="o2")
    assert await writer.delete(customers, versions) == 1
    await shop.delete("bills/b")
    await writer.delete(customers, versions)
    assert list(await shop.rows("customers")) == ["ann"]
    shop.node.clock.advance(301)
    await writer.delete(customers, versions)
    assert not await shop.rows("customers")


# Existing rows


async def test_existing_rows_are_validated_and_again_after_a_repair(shop, monkeypatch):
    monkeypatch.setattr(validation, "_ENTITIES", 3)
    await shop.batch({f"orders/{n}": {"customer": "ann"} for n in range(40)} | {"customers/ann": {}})
    await shop.batch({"orders/lost": {"customer": "eve"}, "orders/odd": {"customer": [1]}})
    await shop.define("orders", foreign_key("customer", "customers"), foreign_key("seller", "customers"))
    assert not (await shop.status("orders")).is_checked
    await shop.validate()
    urns = sorted("".join(address(one)[:2]) for one in ("orders/lost", "orders/odd"))
    assert await shop.status("orders") == (True, 2, urns, {"customer"})
    await shop.patch("orders/lost", note="a reference that stays as it is needs no parent")
    await shop.put("customers/eve")
    await shop.delete("orders/odd")
    shop.node.clock.advance(6)
    await shop.validate()
    assert await shop.status("orders") == (True, 0, [], set())


async def test_a_child_that_goes_with_its_parent_during_validation_is_no_violation(shop):
    await orders_of_customers(shop, CASCADE)
    pages = shop.node.shards.pages

    async def then_delete(*arguments):
        found = await pages(*arguments)
        if found[0][0].pairs:
            await shop.delete("customers/ann")
        return found

    shop.node.shards.pages = then_delete
    await shop.validate()
    assert await shop.status("orders") == (True, 0, [], set())


# The catalog


async def test_what_a_foreign_key_needs_stays_until_it_is_removed(shop):
    catalog, changes, needed = shop.node.catalog, shop.node.changes, ErrorCode.REQUIRED_BY_CONSTRAINT
    await shop.define("customers", foreign_key("friend", "customers"), primary_key=("id",))
    await shop.define("orders", foreign_key("customer", "customers"))
    orders = await shop.collection("orders")

    async def drop_index():
        check_index_drop(catalog, orders, indexes.get_index(catalog, orders, "customer"))

    error = await refused(changes.drop_collection("app", "customers", NO_EXTRAS), needed)
    assert "'customer' of collection 'orders'" in error.detail
    assert "friend" not in error.detail
    await refused(drop_index(), needed)
    await refused(shop.define("customers", primary_key=("email",)), needed)
    await refused(shop.define("customers", schema=None), needed)
    await shop.define("orders")
    await shop.put("orders/o1", customer="nobody")
    await drop_index()
    await changes.drop_collection("app", "customers", NO_EXTRAS)


async def test_a_namespace_is_dropped_with_a_cycle_of_foreign_keys(shop):
    await shop.define("a", foreign_key("b", "b"))
    await shop.define("b", foreign_key("a", "a"))
    await shop.graph(("a",), ("b",))
    await shop.node.changes.drop_namespace("app", force=True, extras=NO_EXTRAS)
    await shop.put("a/1", b="nothing")
    assert not shop.node.catalog.foreign_keys.by_child


@pytest.mark.parametrize("order", [1, -1])
async def test_of_a_new_foreign_key_and_the_drop_of_its_parent_only_one_commits(shop, order):
    catalog, orders, customers = shop.node.catalog, await shop.collection("orders"), await shop.collection("customers")
    record = SchemaRecord({}, foreign_keys=(foreign_key("customer", "customers"),))
    changes = [
        catalog.set_schema(orders, *plan_schema(catalog, orders, record)),
        catalog.begin_drop_collection("app", "customers", check_collection_drop(catalog, customers)),
    ]
    first, second = await asyncio.gather(*changes[::order], return_exceptions=True)
    assert not isinstance(first, Exception)
    assert second.code == ErrorCode.METADATA_CONFLICT


# Graphs


async def test_edges_need_their_ends_and_go_with_them(shop):
    await shop.batch({"people/ann": {}, "people/bob": {}, "bots/hal": {}, "cities/bonn": {}})
    await shop.put("knows/old", _from="people/ann", _to="people/gone")
    await shop.graph(("people",), ("people", "bots"))
    await shop.validate()
    status = await shop.graphs.status(shop.node.catalog.graphs.get("app", "social"))
    assert (status.is_checked, status.first) == (True, ["".join(address("knows/old")[:2])])
    missing = shop.put("knows/e", _from="people/ann", _to="people/eve")
    assert await violation(missing) == ("social", "knows/e", "people/eve")
    for end in (None, 7, "ann", "bots/hal", "cities/bonn", "".join(address("people/ann")[:2]).replace(":app:", ":x:")):
        await violation(shop.put("knows/e", _from=end, _to="people/bob"))
    await shop.put("knows/loop", _from="people/ann", _to=f"people/{address('people/ann')[1]}")
    await shop.put("knows/urn", _from="people/bob", _to="".join(address("people/ann")[:2]))
    await shop.put("knows/bot", _from="people/bob", _to="bots/hal")
    await shop.delete("people/ann")
    assert list(await shop.rows("knows")) == ["bot"]
    for name in ("knows", "bots"):
        await refused(shop.node.changes.drop_collection("app", name, NO_EXTRAS), ErrorCode.REQUIRED_BY_CONSTRAINT)
    await shop.graphs.drop("app", "social", NO_EXTRAS)
    await shop.delete("bots/hal")
    assert list(await shop.rows("knows")) == ["bot"]
