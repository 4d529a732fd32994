"""Schemas on a real node: every way of writing keeps to them, and adds what they fill in."""

from __future__ import annotations

import threading
from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from server.tests.process import Fleet
from server.tests.rawhttp import Reply
from tools.waiting import wait_for

PRODUCT = {
    "type": "object",
    "required": ["sku", "price"],
    "properties": {
        "sku": {"type": "string"},
        "price": {"type": "number", "minimum": 0},
        "stock": {"type": "integer", "default": 0},
    },
}
AT = {"namespace": NAMESPACE, "collection": "products"}


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Any:
    with Fleet(tmp_path_factory.mktemp("schemas")) as fleet:
        shop = Asking(fleet.start())
        shop.client.call("createCollection", {"name": "products", "model": "relational"}, namespace=NAMESPACE)
        body = {
            "schema": PRODUCT,
            "primary_key": ["sku"],
            "checks": {"cheaper": "NEW.sale == null || NEW.sale < NEW.price"},
            "generated": {"created": "now"},
        }
        shop.client.call("setSchema", body, at=AT, expect=200)
        yield shop
        fleet.check_logs()


def rules(reply: Reply) -> set[tuple[str, str]]:
    return {(one["column"], one["rule"]) for one in reply.json()["violations"]}


def test_a_refusal_names_everything_that_is_wrong(shop: Asking) -> None:
    wrong = {"price": -1, "sale": 5, "stock": 1.5}
    reply = shop.client.call("putByKey", wrong, at={**AT, "key": "tea"}, expect="schema_violation")
    assert rules(reply) == {("sku", "required"), ("price", "minimum"), ("stock", "type"), ("sale", "cheaper")}


def test_a_row_has_the_key_that_its_values_make(shop: Asking) -> None:
    made = shop.client.call("insertEntity", {"sku": "TEA-1", "price": 4.50}, at=AT, expect=201).json()
    found = shop.client.call("getByKey", at={**AT, "key": "TEA-1"}, expect=200).json()
    assert made["urn"] == shop.client.call("putEntity", {"sku": "TEA-1", "price": 5}, urn=made["urn"]).json()["urn"]
    assert found["stock"] == 0
    assert found["created"].endswith("Z")

    again = {"sku": "TEA-1", "price": 1}
    shop.client.call("insertEntity", again, at=AT, expect="precondition_failed")
    reply = shop.client.call("putByKey", again, at={**AT, "key": "other"}, expect="schema_violation")
    assert rules(reply) == {("sku", "primary_key")}


def test_a_refusal_does_not_blame_the_key_that_an_insert_has_tried(shop: Asking) -> None:
    wrong = {"sku": "TEA-2", "price": -1}
    for key, is_blamed in [("0b0e6f5c-3c1d-4d0e-9a51-5d3f6f1c2a77", False), ("other", True)]:
        reply = shop.client.call("putByKey", wrong, at={**AT, "key": key}, expect="schema_violation")
        assert rules(reply) == {("price", "minimum"), ("sku", "primary_key")}
        assert "/price" in reply.json()["detail"]
        assert ("write it under that key" in reply.json()["detail"]) == is_blamed


def test_batches_say_it_for_each_item(shop: Asking) -> None:
    urn = shop.client.call("insertEntity", {"sku": "B-1", "price": 1}, at=AT, expect=201).json()["urn"]
    items = [{"urn": urn, "doc": {"sku": "B-1", "price": price}} for price in (2, -2, 3)]
    ends = shop.client.call("batchPut", {"items": items}, expect=200).json()["items"]
    assert ["error" in end for end in ends] == [False, True, False]
    assert ends[1]["error"]["code"] == "schema_violation"
    assert ends[1]["error"]["violations"][0]["pointer"] == "/price"


def test_queries_keep_to_it_and_see_what_was_filled_in(shop: Asking) -> None:
    (new,) = shop.rows("INSERT {sku: 'Q-1', price: 1} INTO products RETURN NEW")
    assert (new["_key"], new["stock"]) == ("Q-1", 0)
    for query in (
        "INSERT {sku: 'Q-2', price: -1} INTO products",
        "UPDATE 'Q-1' WITH {price: 'much'} IN products",
        "REPLACE 'Q-1' WITH {sku: 'Q-1'} IN products",
        "UPSERT {sku: 'Q-1'} INSERT {} UPDATE {sale: 3} IN products",
        "FOR p IN products FILTER p.sku == 'Q-1' UPDATE p WITH {sku: 'Q-9'} IN products",
    ):
        assert shop.ask(query, expect="schema_violation").json()["violations"], query
    assert shop.rows("FOR p IN products FILTER p.sku == 'Q-1' RETURN [p.price, p.sale]") == [[1, None]]


def test_what_patches_make_conforms_however_many_come_at_once(shop: Asking) -> None:
    at = {**AT, "key": "P-1"}
    shop.client.call("putByKey", {"sku": "P-1", "price": 10, "sale": 5}, at=at, expect=201)
    codes: list[str] = []

    def change(number: int) -> None:
        for turn in range(15):
            changes = {"price": 6 + turn} if number % 2 else {"sale": 5 + turn}
            codes.append(shop.client.call("patchByKey", changes, at=at).code)

    threads = [threading.Thread(target=change, args=(number,)) for number in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(60)
    assert set(codes) <= {"", "schema_violation", "schema_changed"}
    found = shop.client.call("getByKey", at=at).json()
    assert found["sale"] < found["price"]


def test_a_retry_hears_what_the_first_request_was_answered(shop: Asking) -> None:
    at, key = {**AT, "key": "R-1"}, {"Idempotency-Key": "r-1"}
    first = shop.client.call("putByKey", {"sku": "R-1", "price": 1}, at=at, headers=key, expect=201)
    shop.client.call("patchByKey", {"price": 2}, at=at, headers={"Idempotency-Key": "r-2"}, expect=200)
    again = shop.client.call("putByKey", {"sku": "R-1", "price": 1}, at=at, headers=key)
    assert again.json() == first.json()
    wrong = {"sku": "R-1", "price": -1}
    for _ in range(2):
        shop.client.call("putByKey", wrong, at=at, headers={"Idempotency-Key": "r-3"}, expect="schema_violation")


def test_old_documents_are_looked_at_and_may_be_mended(shop: Asking) -> None:
    at = {**AT, "collection": "old"}
    shop.ask("FOR n IN 1..1500 INSERT {_key: CONCAT('k', n), n: n % 500 ? n : 'text'} INTO old")
    set_now = shop.client.call("setSchema", {"schema": {"properties": {"n": {"type": "integer"}}}}, at=at, expect=200)
    assert set_now.json()["state"] in ("checking", "violated")

    def state() -> dict[str, Any]:
        found: dict[str, Any] = shop.client.call("getSchema", at=at, expect=200).json()
        return found

    wait_for(lambda: state()["state"] == "violated", "old documents to be checked")
    assert state()["violations"] == len(state()["violating"]) == 3
    assert [
        (row["key"], one["column"], one["rule"]) for row in state()["violating_documents"] for one in row["violations"]
    ] == [(key, "n", "type") for key in ("k1000", "k1500", "k500")]
    shop.client.call("patchEntity", {"m": 1}, urn=state()["violating"][0], expect="schema_violation")
    shop.ask("FOR d IN old FILTER IS_STRING(d.n) UPDATE d WITH {n: 0} IN old")
    wait_for(lambda: state()["state"] == "valid", "mended documents to be seen", 30)
    shop.client.call("dropSchema", at=at, expect=200)
    shop.client.call("putByKey", {"n": "text"}, at={**at, "key": "free"}, expect=201)
    shop.client.call("patchByKey", {"n": []}, at={**at, "key": "free"}, expect=200)


def test_generated_keys_are_those_of_their_rows(shop: Asking) -> None:
    at = {**AT, "collection": "visits"}
    shop.client.call("createCollection", {"name": "visits", "model": "relational"}, namespace=NAMESPACE, expect=201)
    body = {"schema": {"required": ["id"]}, "primary_key": ["id"], "generated": {"id": "uuid"}}
    shop.client.call("setSchema", body, at=at, expect=200)
    urn = shop.client.call("insertEntity", {"who": "alice"}, at=at, expect=201).json()["urn"]
    assert shop.client.call("getEntity", urn=urn).json()["id"] == urn[-36:]
    (new,) = shop.rows("INSERT {who: 'bob'} INTO visits RETURN NEW")
    assert new["id"] == new["_key"]


def test_rows_are_looked_up_by_their_primary_key_once_all_have_it(shop: Asking) -> None:
    shop.ask("FOR n IN 1..3000 INSERT {_key: n == 7 ? 'old' : CONCAT(n), number: n} INTO rows")
    at = {"namespace": NAMESPACE, "collection": "rows"}
    body = {"schema": {}, "primary_key": ["number"], "primary_key_index": False}  # it would serve these too
    shop.client.call("setSchema", body, at=at, expect=200)
    question = "FOR r IN rows FILTER r.number == @number RETURN r._key"

    def asked(number: Any) -> tuple[list[Any], int]:
        answer = shop.ask(question, params={"number": number}, options={"cache": False}).json()
        stats = answer["extra"]["stats"]
        return answer["results"], stats["documents_scanned"] + stats["documents_looked_up"]

    wait_for(lambda: shop.client.call("getSchema", at=at).json()["state"] == "violated", "the check of old rows")
    assert asked(7) == (["old"], 3000)
    shop.ask("REMOVE 'old' IN rows")
    wait_for(lambda: shop.client.call("getSchema", at=at).json()["state"] == "valid", "the row to be gone")
    wait_for(lambda: asked(8) == (["8"], 1), "the look-up by key")
    shop.ask("INSERT {number: 7} INTO rows")
    assert asked(7.0) == (["7"], 1)
    assert asked("7") == ([], 1)
    assert asked(None)[0] == []


def test_every_way_of_writing_fills_nested_defaults_and_lets_the_ends_of_edges_pass(shop: Asking) -> None:
    at = {**AT, "collection": "routes"}
    shop.client.call("createCollection", {"name": "routes", "model": "graph"}, namespace=NAMESPACE, expect=201)
    leg = {"$id": "leg", "properties": {"by": {"default": "rail"}, "at": {"format": "time"}}}
    schema = {"properties": {"legs": {"items": {"$ref": "leg"}}}, "additionalProperties": False, "$defs": {"leg": leg}}
    shop.client.call("setSchema", {"schema": schema}, at=at, expect=200)
    ends, legs = {"_from": "towns/a", "_to": "towns/b"}, {"legs": [{"at": "08:00"}]}

    shop.client.call("insertEntity", ends | legs, at=at, expect=201)
    urn = shop.client.call("putByKey", ends, at={**at, "key": "batch"}, expect=201).json()["urn"]
    shop.client.call("batchPut", {"items": [{"urn": urn, "doc": ends | legs}]}, expect=200)
    shop.ask(
        "FOR key IN ['patch', 'update', 'replace'] INSERT MERGE(@ends, {_key: key}) INTO routes", params={"ends": ends}
    )
    for _ in range(2):
        shop.client.call("patchByKey", legs, at={**at, "key": "patch"}, headers={"Idempotency-Key": "legs"}, expect=200)
    for query in (
        "INSERT @edge INTO routes",
        "UPDATE 'update' WITH @edge IN routes",
        "REPLACE 'replace' WITH @edge IN routes",
        "UPSERT {_key: 'none'} INSERT @edge UPDATE {} IN routes",
    ):
        assert shop.rows(f"{query} RETURN NEW.legs[0].by", params={"edge": ends | legs}) == ["rail"]

    assert shop.rows("FOR r IN routes RETURN r.legs") == [[{"at": "08:00", "by": "rail"}]] * 7
    reply = shop.client.call("insertEntity", {**ends, "km": 1}, at=at, expect="schema_violation")
    assert rules(reply) == {("km", "additionalProperties")}
    wait_for(lambda: shop.client.call("getSchema", at=at).json()["state"] == "valid", "the edges to be checked")


def test_a_null_in_a_patch_must_name_an_attribute_that_a_closed_schema_has(shop: Asking) -> None:
    at = {**AT, "collection": "tasks"}
    shop.client.call("createCollection", {"name": "tasks", "model": "document"}, namespace=NAMESPACE, expect=201)
    urn = shop.client.call("putByKey", {"status": "new"}, at={**at, "key": "a"}, expect=201).json()["urn"]
    schema = {"properties": {"status": {"type": "string"}}, "additionalProperties": False}
    shop.client.call("setSchema", {"schema": schema}, at=at, expect=200)

    single = shop.client.call("patchByKey", {"staus": None}, at={**at, "key": "a"}, expect="schema_violation")
    operations = [{"op": "patch", "urn": urn, "doc": {"staus": None}}]
    several = shop.client.call("commitTransaction", {"operations": operations}, expect="schema_violation")

    assert all("did you mean 'status'?" in reply.json()["detail"] for reply in (single, several))
    shop.client.call("patchByKey", {"status": None}, at={**at, "key": "a"}, expect=200)
    assert shop.rows("FOR t IN tasks RETURN HAS(t, 'status')") == [False]


def test_a_repeated_range_follows_the_strings_of_its_index_and_a_new_index_checks_days(shop: Asking) -> None:
    at, text = {**AT, "collection": "fees"}, "FOR f IN fees FILTER f.n > 3 SORT f.n LIMIT 1 RETURN f.n"
    shop.fill("fees", 50)
    for name, field in (("n", "n"), ("month", "DATE_MONTH(day)")):
        shop.client.call("createIndex", {"name": name, "fields": [field]}, at=at, expect=202)
    wait_for(lambda: {one["state"] for one in shop.client.call("listIndexes", at=at).json()["items"]} == {"ready"}, "")
    before = shop.answered_by_node()
    assert [shop.rows(text) for _ in range(4)] == [[4]] * 4
    assert shop.answered_by_node() > before

    shop.ask("INSERT {_key: 'text', n: '5', day: '2026-02-31'} INTO fees")
    assert shop.ask(text, expect="query_failed").json()["error_num"] == 1561
    march = shop.ask("FOR f IN fees FILTER DATE_MONTH(f.day) == 3 RETURN f").json()
    assert (march["results"], march["extra"]["stats"]["documents_scanned"]) == ([], 0)
    shop.ask("REMOVE 'text' IN fees")
    assert shop.rows(text) == [4]
