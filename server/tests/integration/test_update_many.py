"""`update_many` on a real node: it equals a loop of `update`, takes one request, and writes all or nothing."""

from __future__ import annotations

import random
import uuid
from decimal import Decimal

import pytest

import themis
from server.tests.conformance import SpecClient
from server.tests.integration.cases import name
from server.tests.process import Fleet
from themis.errors import ApiError, ConfigurationError

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def port(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("updates")) as fleet:
        yield fleet.start().port
        fleet.check_logs()


@pytest.fixture
def db(port):
    with themis.connect(f"http://127.0.0.1:{port}/{name()}") as db:
        yield db


@pytest.fixture
def update_many(db):
    def run(collection, updates, **options):
        return db.transaction(lambda tx: tx.collection(collection).update_many(updates, **options))

    return run


def contents(db, collection):
    return db.query(f"FOR d IN {collection} SORT d._key RETURN JSON_STRINGIFY(UNSET(d, '_id', '_rev'))")


def test_it_equals_a_loop_of_updates(db, update_many):
    rng = random.Random(1)
    keys = [*[f"k{n}" for n in range(30)], "a:b", "é", 7, uuid.UUID(int=5)]
    operators = [
        {"inc": {"n": 0.1, "big": 2**60 + 1}},
        {"set": {"price": Decimal("1.10"), "a.b": None}, "set_on_insert": {"new": True}},
        {"push": {"tags": {"$each": [{"n": 1}, {"n": 2}], "$slice": -3}}},
        {"pull": {"tags": {"n": 1}}, "unset": "state"},
        {"max": {"n": 1}, "add_to_set": {"seen": "x"}},
    ]
    updates = [(rng.choice(keys), rng.choice(operators)) for _ in range(150)]
    for collection in ("one", "many"):
        db.collection(collection).put_many({key: {"n": 0, "old": 1e100, "state": "old"} for key in keys[::2]})
        db.admin.set_schema(collection, {"properties": {"state": {"default": "open"}}})
    for key, changes in updates:
        db.collection("one").update(key, upsert=True, **changes)

    assert update_many("many", updates, upsert=True) == 150
    assert contents(db, "many") == contents(db, "one")


@pytest.mark.parametrize(
    ("key", "changes", "code", "detail"),
    [
        ("nobody", {"inc": {"n": 1}}, "entity_not_found", "items/nobody"),
        ("b", {"push": {"n": 1}}, "query_failed", "items/b"),
        ("b", {"set": {"n": "text"}}, "schema_violation", "items/b"),
        ("b", {"set": {"n": 11}}, "unique_violation", "n = 11"),
        ("b", {}, "invalid_body", "'b'"),
        ("b", {"set_on_insert": {"n": 3}}, "invalid_body", "set upsert"),
    ],
)
def test_a_failure_names_its_update_and_writes_nothing(db, update_many, key, changes, code, detail):
    db.collection("items").put_many({"a": {"n": 1}, "b": {"n": 2}})
    db.collection("items").create_index("n", unique=True)
    db.admin.set_schema("items", {"properties": {"n": {"type": "integer"}}})
    before = contents(db, "items")

    with pytest.raises(ApiError, match=detail) as caught:
        update_many("items", {"a": {"inc": {"n": 10}}, key: changes})

    assert caught.value.code == code
    assert contents(db, "items") == before


def test_only_an_upsert_that_succeeds_creates_the_collection(db, update_many):
    edge = {"set": {"_from": "v/a", "_to": "v/b"}}
    assert update_many("links", {}) == 0
    with pytest.raises(themis.EntityNotFound):
        update_many("links", {"a": edge, "b": edge})
    assert update_many("links", {"a": edge, "b": edge}, upsert=True) == 2
    assert db.admin.get_collection("links").model == "graph"


def test_its_size_is_limited(db, update_many):
    with pytest.raises(themis.TooLarge, match=r"10001 updates \(limit 10000\)"):
        update_many("items", [("a", {"inc": {"n": 1}})] * 10_001)
    db.collection("items").put_many({n: {"text": "x" * 900_000} for n in range(12)})
    with pytest.raises(themis.TooLarge, match="bytes"):
        update_many("items", {n: {"inc": {"n": 1}} for n in range(12)})
    assert db.collection("items").count({"n": 1}) == 0


def test_a_filter_is_not_taken_for_keys(update_many):
    with pytest.raises(ConfigurationError, match="call update_where"):
        update_many("items", {"state": "open"})


def test_a_transaction_of_many_updates_takes_two_requests(db, port):
    class Requests(themis.Hooks):
        def on_request_start(self, start):
            if start.operation != "getTopology":
                operations.append(start.operation)

    def restock(tx):
        items = tx.collection("items")
        items.update_many({n: {"inc": {"n": n}} for n in range(3000)})
        return [item["n"] for item in items.get_many([1, 2999])]

    operations = []
    with themis.connect(f"http://127.0.0.1:{port}/{name()}", hooks=[Requests()]) as counted:
        counted.collection("items").put_many({n: {"n": 1} for n in range(3000)})
        counted.transaction(lambda tx: tx.collection("items").get(0))  # learns the collection's model
        operations.clear()

        assert counted.transaction(restock) == [2, 3000]
        assert operations == ["queryInTransaction", "commitTransaction"]


def test_without_a_transaction_it_is_atomic_and_applies_once(port):
    client, at = SpecClient(port), {"namespace": (namespace := name()), "collection": "items", "op": "update_many"}

    def write(*changes, expect=200, key=None, **members):
        items = [{"key": f"k{n}", "changes": one} for n, one in enumerate(changes)]
        headers = key and {"Idempotency-Key": key}
        return client.call("writeDocuments", {**at, "items": items, **members}, headers=headers, expect=expect).json()

    inc = {"inc": {"n": 1}}
    for _ in range(2):
        assert write(inc, {"inc": {"n": 3}}, upsert=True, key="once")["results"] == [2]
    with themis.connect(f"http://127.0.0.1:{port}/{namespace}") as db:
        db.collection("items").create_index("n", unique=True)

        assert write(inc, {"set": {"n": 2}}, expect=409)["code"] == "unique_violation"
        assert "items/k2" in write(inc, inc, inc, expect=404)["detail"]
        assert write(inc, {}, expect=400)["pointer"] == "/items/1/changes"
        assert write(expect=400)["pointer"] == "/items"
        assert [item["n"] for item in db.collection("items").get_many(["k0", "k1"])] == [1, 3]
