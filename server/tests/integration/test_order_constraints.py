"""Checks with OLD, and SQL types below the top level, hold on every way of writing and reading of a real node."""

from __future__ import annotations

import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path

import pytest

import themis
from server.tests.integration.cases import name
from server.tests.process import Fleet
from themis_cli.migrations import migrate
from tools.waiting import wait_for

FINAL = {"final": "OLD.status != 'canceled' || NEW.status == 'canceled'"}
DATE = {"x-themis-type": "date"}
LINE = {
    "properties": {
        "price": {"x-themis-type": "numeric(5,2)"},
        "due": DATE,
        "steps": {"items": {"properties": {"on": DATE}}},
    }
}
TYPED = {
    "properties": {
        "lines": {"items": {"$ref": "#/$defs/line"}},
        "main": {"anyOf": [{"$ref": "#/$defs/line"}, {"type": "null"}]},
        "days": {"items": DATE},
        "span": {"prefixItems": [{}, DATE]},
    },
    "$defs": {"line": LINE},
}
GIVEN, STORED = "2024-2-1", "2024-02-01"


@dataclass
class Order:
    status: str


@pytest.fixture(scope="module")
def endpoint(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("orders")) as fleet:
        yield fleet.start().endpoint
        fleet.check_logs()


@pytest.fixture
def namespace():
    return name()


@pytest.fixture
def db(endpoint, namespace):
    with themis.connect(f"{endpoint}/{namespace}") as db:
        db.admin.create_collection("orders", "document")
        yield db


def statuses(db):
    return dict(db.query("FOR o IN orders RETURN [o._key, o.status]"))


def recreate(tx):
    tx.collection("orders").delete("a")
    tx.collection("orders").put("a", {"status": "paid"})


def test_no_write_revives_a_canceled_order(db):
    orders, paid = db.collection("orders"), {"status": "paid"}
    orders.put_many({"a": {"status": "canceled"}, "b": {"status": "new"}})
    db.admin.set_schema("orders", {}, checks=FINAL)
    for write in [
        lambda: orders.put("a", paid),
        lambda: db.collection("orders", Order).put("a", Order("paid")),
        lambda: orders.patch("a", paid),
        lambda: orders.update("a", set=paid),
        lambda: orders.update("a", unset=["status"]),
        lambda: db.transaction(lambda tx: [tx.collection("orders").patch(key, paid) for key in "ba"]),
        lambda: db.transaction(lambda tx: tx.query("UPDATE 'a' WITH {status: 'paid'} IN orders")),
        lambda: db.transaction(recreate),
        lambda: db.query("UPDATE 'a' WITH {status: 'paid'} IN orders"),
        lambda: db.query("FOR o IN orders REPLACE o WITH {status: 'paid'} IN orders"),
        lambda: db.query("UPSERT {_key: 'a'} INSERT {} UPDATE {status: 'paid'} IN orders"),
        lambda: db.query("INSERT {_key: 'a', status: 'paid'} INTO orders OPTIONS {overwriteMode: 'replace'}"),
    ]:
        with pytest.raises(themis.SchemaViolation) as refused:
            write()
        assert [(one.column, one.rule) for one in refused.value.violations] == [("status", "final")]
    assert statuses(db) == {"a": "canceled", "b": "new"}
    for handle, value in [(orders, paid), (db.collection("orders", Order), Order("sent"))]:
        with pytest.raises(themis.BatchError, match="check failed"):
            handle.put_many(dict.fromkeys("abc", value))
    assert statuses(db) == {"a": "canceled", "b": "sent", "c": "sent"}
    orders.delete("a")
    db.admin.set_schema("orders", {}, checks={"starts": "OLD != null || NEW.status == 'new'"})
    with pytest.raises(themis.SchemaViolation):
        orders.insert(paid)
    wait_for(lambda: db.admin.get_schema("orders").state == "valid", "that stored rows are no inserts")


@pytest.mark.slow
def test_neither_a_large_statement_nor_an_import_does(db, endpoint, namespace, tmp_path):
    db.admin.set_schema("orders", {}, checks=FINAL)
    db.collection("orders").put("k10001", {"status": "canceled"})
    with pytest.raises(themis.SchemaViolation):
        db.query("FOR n IN 1..10001 INSERT {_key: CONCAT('k', n)} INTO orders OPTIONS {overwriteMode: 'replace'}")
    (file := tmp_path / "orders.jsonl").write_text(json.dumps({"_key": "k10001", "status": "paid"}))
    command = [Path(sys.executable).with_name("themis"), "import", file, "-c", "orders", "--on-duplicate", "replace"]
    command += ["--url", f"{endpoint}/{namespace}"]
    ended = subprocess.run(command, capture_output=True, text=True, check=False, cwd=tmp_path)
    assert "check failed" in ended.stdout + ended.stderr
    assert statuses(db) == {"k10001": "canceled"}


def test_of_concurrent_writers_only_one_makes_each_step(db):
    db.admin.set_schema("orders", {}, checks={"counts": "NEW.n == NOT_NULL(OLD.n, -1) + 1"})
    orders = db.collection("orders")

    def step(n):
        try:
            return bool(orders.put("a", {"n": n}))
        except themis.SchemaViolation:
            return False

    with ThreadPoolExecutor(6) as pool:
        assert [sum(pool.map(step, [n] * 6)) for n in range(8)] == [1] * 8


def test_a_cascade_cannot_clear_what_a_check_keeps(db):
    db.collection("users").put("ann", {})
    key = themis.ForeignKeyDefinition(fields=["user"], references="users", on_delete="set_null")
    db.admin.set_schema("orders", {}, foreign_keys=[key], checks={"kept": "!OLD.sent || NEW.user == OLD.user"})
    db.collection("orders").put("a", {"user": "ann", "sent": True})
    with pytest.raises(themis.ForeignKeyViolation, match="orders/a"):
        db.collection("users").delete("ann")
    assert (db.collection("orders").get("a")["user"], db.collection("users").count()) == ("ann", 1)


def test_a_backfill_is_exempt_and_an_error_names_nothing_hidden(db, tmp_path):
    checks = {"frozen": "!OLD.sent || NEW == OLD", "margin": "OLD == null || NEW.total >= OLD.cost"}
    db.admin.set_schema("orders", {}, checks=checks)
    db.collection("orders").put_many({"a": {"sent": True}, "b": {"total": 90, "cost": 77}})
    schema = {"required": ["unit"], "properties": {"unit": {"default": "EUR"}}}
    role = {"collections": {"orders": {"allow": ["read", "update"], "hide": ["cost"]}}}
    file = {
        "collections": {"orders": {"model": "document", "schema": schema, "checks": checks}},
        "roles": {"clerk": role},
    }
    (tmp_path / "1_unit.json").write_text(json.dumps(file))
    migrate(db, tmp_path)
    assert db.collection("orders").get("a")["unit"] == "EUR"
    orders = db.acting_as("clerk", user="sam").collection("orders")
    orders.put("b", {"total": 80})
    for write in (lambda: orders.put("b", {"total": 5}), lambda: orders.update("b", set={"total": 5})):
        with pytest.raises(themis.SchemaViolation) as refused:
            write()
        assert [one.rule for one in refused.value.violations] == ["hidden"]
        assert "cost" not in str(refused.value)


def test_nested_values_are_converted_before_they_are_checked(db):
    db.admin.set_schema("orders", TYPED, checks={"sum": "NOT_NULL(NEW.total, 0) == SUM(NEW.lines[*].price)"})
    orders, long = db.collection("orders"), Decimal("0.10000000000000000001")
    orders.put("a", {"total": 3.68, "lines": [{"price": 2.675, "x": long}, {"price": 1}], "span": [GIVEN, GIVEN]})
    assert db.query("RETURN JSON_STRINGIFY(DOCUMENT(orders, 'a').lines)") == [
        f'[{{"price":2.68,"x":{long}}},{{"price":1}}]'
    ]
    orders.put("b", {"main": {"gone": 1, "kept": None}, "days": [STORED, "2024-3-1"]})
    orders.patch("b", {"main": {"gone": None, "due": GIVEN}})
    orders.update("b", add_to_set={"days": GIVEN}, min={"main.due": "2024-11-1"})
    found = orders.get("b")
    assert (found["main"], found["days"]) == ({"kept": None, "due": STORED}, [STORED, "2024-03-01"])
    orders.update("b", set={"lines": [{"due": GIVEN}, {"due": "2024-3-1"}]}, pull={"days": GIVEN})
    orders.update("b", pull={"lines": {"due": {"$lte": GIVEN}}})
    found = orders.get("b")
    assert (found["lines"], found["days"]) == ([{"due": "2024-03-01"}], ["2024-03-01"])
    assert db.query("UPDATE 'a' WITH {main: {price: 1.005}} IN orders RETURN [NEW.main.price, NEW.span]") == [
        [1.01, [GIVEN, STORED]]
    ]
    with pytest.raises(themis.SchemaViolation) as refused:
        orders.put("c", {"lines": [{"due": "2024-02-31"}, {"price": 1000}]})
    assert {one.pointer for one in refused.value.violations} == {"/lines/0/due", "/lines/1/price", "/total"}


def test_operands_are_converted_by_queries_filters_and_feeds(db):
    db.collection("orders").put("old", {"lines": [{"due": GIVEN}]})
    with pytest.raises(themis.ApiError, match="lines/0/due"):
        db.admin.set_schema("orders", TYPED)
    orders = db.collection("orders")
    orders.delete("old")
    db.admin.set_schema("orders", TYPED)
    for key, day in [("a", STORED), ("b", "2024-11-01")]:
        line = {"due": day, "steps": [{"on": day}]}
        orders.put(key, {"lines": [line], "main": line, "days": [day], "span": [0, day]})
    filters = [
        *[
            {path: GIVEN}
            for path in ("main.due", "lines.due", "lines.0.due", "lines.steps.on", "days", "days.0", "span.1")
        ],
        {"lines": {"$elemMatch": {"due": {"$lte": GIVEN}}}},
        {"main.steps.on": {"$in": [GIVEN]}},
        {"lines.steps": [{"on": GIVEN}]},
        {"main.steps": {"$in": [[{"on": GIVEN}]]}},
        {"days": {"$all": [GIVEN]}},
        {"days": {"$contains": GIVEN}},
    ]
    conditions = ["o.main.due <= @d", "@d IN o.lines[*].due", "o.days ANY == @d", "o.lines[? FILTER CURRENT.due == @d]"]
    conditions += ["o.span[1] == @d", "LENGTH(FOR l IN o.lines FILTER l.due <= @d RETURN 1)", "o.days == [@d]"]
    conditions += ["o.lines[0].steps == [{on: @d}]", "MATCHES(o, {days: [@d]})", "o.span == (true ? [0, @d] : 0)"]
    for fields in (["lines[*].due"], ["main.due"]):
        found = {str(one): [each["_key"] for each in orders.find(one)] for one in filters}
        found |= {
            f"feed {one}": [each.key for each in orders.changes(since="start", follow=False, filter=one)]
            for one in filters
        }
        found |= {one: db.query(f"FOR o IN orders FILTER {one} RETURN o._key", {"d": GIVEN}) for one in conditions}
        assert {one: keys for one, keys in found.items() if keys != ["a"]} == {}
        db.admin.create_index("orders", fields)
