"""What a write reports: its cascades before and after, and its outcome once the response is lost."""

from __future__ import annotations

import sqlite3
import threading
from contextlib import closing
from random import Random
from uuid import uuid4

import pytest

from server.tests.conformance import SpecClient
from server.tests.integration.queries.asking import ENDLESS, NAMESPACE, Asking
from server.tests.process import Fleet
from themis_server.gateway.transactions.cascades.preview import REFERENCES_MAX
from tools.matrices import seeds
from tools.waiting import wait_for

pytestmark = pytest.mark.medium

KEYS = {
    "customers": {},
    "orders": {"customer": ("customers", "cascade"), "seller": ("customers", "set_null")},
    "lines": {"parent": ("orders", "cascade"), "giver": ("customers", "cascade")},
    "notes": {"parent": ("orders", "set_null"), "author": ("customers", "set_null")},
    "invoices": {"parent": ("orders", "restrict")},
}
REMOVE = "FOR key IN @keys REMOVE key IN customers"


@pytest.fixture(scope="module")
def served(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("outcomes")) as fleet:
        shop = Asking(fleet.start())
        for name, keys in KEYS.items():
            at = {"namespace": NAMESPACE, "collection": name}
            shop.client.call("createCollection", {"name": name, "model": "document"}, namespace=NAMESPACE, expect=201)
            defined = [{"fields": [field], "references": to, "on_delete": how} for field, (to, how) in keys.items()]
            shop.client.call("setSchema", {"schema": {}, "foreign_keys": defined}, at=at, expect=200)
            wait_for(lambda at=at: shop.client.call("getSchema", at=at).json()["state"] == "valid", "validation")
        yield shop
        fleet.check_logs()


@pytest.fixture
def shop(served):
    for name in reversed(KEYS):
        served.ask(f"FOR d IN {name} REMOVE d IN {name}")
    return served


def preview(shop, *keys):
    at = {"namespace": NAMESPACE, "collection": "customers"}
    found = shop.client.call("previewDelete", {"keys": keys}, at=at, expect=200).json()
    return {(one["collection"], one["on_delete"]): one["documents"] for one in found["effects"]}, found["is_complete"]


def keyed(shop, operation, key, query, *, expect=200, **request):
    body = {"namespace": NAMESPACE, "query": query, **request}
    return SpecClient(shop.node.port).call(operation, body, headers={"Idempotency-Key": key}, expect=expect).json()


def fill(shop, model, random):
    """Write the same random rows to the node and to SQLite."""
    model.execute("PRAGMA foreign_keys = ON")
    for name, keys in list(KEYS.items())[:-1]:
        columns = [f"{field} REFERENCES {to} ON DELETE {how.replace('_', ' ')}" for field, (to, how) in keys.items()]
        model.execute(f"CREATE TABLE {name} ({', '.join(['_key PRIMARY KEY', *columns])})")
        rows = [{"_key": f"k{n}"} | {field: f"k{random.randrange(12)}" for field in keys} for n in range(12)]
        model.executemany(f"INSERT INTO {name} VALUES ({', '.join(f':{one}' for one in rows[0])})", rows)
        shop.ask(f"FOR row IN @rows INSERT row INTO {name}", params={"rows": rows})


@pytest.mark.parametrize("seed", seeds(2))
@pytest.mark.parametrize("way", ["inline", "worker", "key", "script"])
def test_cascades_are_counted_as_sqlite_makes_them(shop, seed, way):
    random = Random(seed)
    keys = [f"k{n}" for n in random.sample(range(12), 3)]
    with closing(sqlite3.connect(":memory:")) as model:
        fill(shop, model, random)

        def state():
            return {(name, row[0]): row for name in list(KEYS)[1:-1] for row in model.execute(f"SELECT * FROM {name}")}

        before = state()
        model.execute("DELETE FROM customers WHERE _key IN (?, ?, ?)", keys)
        after = state()
    expected = {}
    for place, row in before.items():
        if after.get(place) != row:
            effect = place[0], "set_null" if place in after else "cascade"
            expected[effect] = expected.get(effect, 0) + 1

    assert preview(shop, *keys, "nobody") == (expected, True)

    request, key = {"params": {"keys": keys}}, str(uuid4())
    if way == "key":
        answers = [keyed(shop, "queryAql", key, REMOVE, **request) for _ in range(2)]
    elif way == "script":
        answers = [keyed(shop, "runScript", key, f"{REMOVE}; RETURN 1", **request)]
    else:
        answers = [shop.ask(REMOVE, options={"profile": way == "worker"}, **request).json()]
    for stats in [answer["extra"]["stats"] for answer in answers]:
        assert (stats["writes_executed"], stats["writes_cascaded"]) == (3, sum(expected.values()))


def test_a_preview_names_what_restricts_the_delete(shop):
    shop.ask("INSERT {_key: 'ann'} INTO customers")
    shop.ask("INSERT {_key: 'o', customer: 'ann'} INTO orders")
    shop.ask("INSERT {parent: 'o'} INTO invoices")

    assert preview(shop, "ann") == ({("orders", "cascade"): 1, ("invoices", "restrict"): 1}, True)


@pytest.mark.slow
def test_a_large_cascade_counts_each_child_once_and_bounds_its_preview(shop):
    count = REFERENCES_MAX // 2 + 500
    shop.ask("INSERT {_key: 'ann'} INTO customers")
    shop.ask("INSERT {_key: 'o', customer: 'ann'} INTO orders")
    shop.ask("FOR n IN 1..@count INSERT {parent: 'o', author: 'ann'} INTO notes", params={"count": count})
    assert preview(shop, "ann") == ({("orders", "cascade"): 1, ("notes", "set_null"): count}, False)

    key, request = str(uuid4()), {"params": {"keys": ["ann"]}}
    assert keyed(shop, "queryAql", key, REMOVE, **request)["extra"]["stats"]["writes_cascaded"] == count + 1
    settled = keyed(shop, "settleQuery", key, REMOVE, **request)
    assert settled == {"state": "committed", "writes_executed": 1, "writes_cascaded": count + 1}


@pytest.mark.parametrize("placement", ["hashed", "colocated"])
def test_settling_reports_a_commit_and_prevents_any_other(shop, placement):
    shop.client.call("createNamespace", {"name": placement, "placement": placement}, expect=201)
    insert, done, lost = "FOR n IN 1..3 INSERT {n} INTO log", str(uuid4()), str(uuid4())
    keyed(shop, "queryAql", done, insert, namespace=placement)

    for _ in range(2):
        assert keyed(shop, "settleQuery", done, insert, namespace=placement)["writes_executed"] == 3
        assert keyed(shop, "settleQuery", lost, insert, namespace=placement)["state"] == "aborted"

    late = keyed(shop, "queryAql", lost, insert, namespace=placement, expect="query_stopped")
    assert "aborted before its commit" in late["detail"]
    assert shop.rows("RETURN LENGTH(log)", namespace=placement) == [3]
    keyed(shop, "settleQuery", done, "RETURN 1", namespace=placement, expect="idempotency_key_reused")


def test_settling_needs_the_key(shop):
    problem = shop.client.call("settleQuery", {"query": ENDLESS}, expect="invalid_header").json()
    assert problem["parameter"] == "Idempotency-Key"


@pytest.mark.parametrize("count", [1, 500, pytest.param(12_000, marks=pytest.mark.slow)])
def test_a_settlement_that_races_its_query_tells_what_is_stored(shop, count):
    insert = "FOR n IN 1..@count INSERT {run: @run} INTO customers"
    for _ in range(1 if count > 500 else 8):
        key = str(uuid4())
        request = {"params": {"count": count, "run": key}}
        running = threading.Thread(
            target=keyed, args=(shop, "queryAql", key, insert), kwargs={"expect": None} | request
        )
        running.start()
        wait_for(lambda running=running: count == 1 or shop.running() or not running.is_alive(), "its start")
        settled = keyed(shop, "settleQuery", key, insert, **request)
        running.join()

        stored = shop.rows("RETURN COUNT(FOR c IN customers FILTER c.run == @run RETURN 1)", params={"run": key})
        assert (settled["state"], *stored) in [("committed", count), ("aborted", 0)]
        assert [settled["writes_executed"]] == stored


def test_a_saved_query_is_replaced_only_in_the_version_that_was_read(shop):
    def save(text, version, expect=200):
        body, at = {"query": text, "if_version": version}, {"namespace": NAMESPACE, "name": "report"}
        return shop.client.call("saveQuery", body, at=at, expect=expect).json()["version"]

    first = save("RETURN 1", 0)
    assert save("RETURN 2", 0, "precondition_failed") == first
    second = save("RETURN 3", first)
    assert save("RETURN 4", first, "precondition_failed") == second > first
    (listed,) = shop.client.call("listSavedQueries", namespace=NAMESPACE).json()["items"]
    assert (listed["query"], listed["version"]) == ("RETURN 3", second)


@pytest.mark.slow
def test_detached_queries_stay_listed_after_their_node_is_killed(tmp_path):
    with Fleet(tmp_path) as fleet:
        node = fleet.start()

        def states():
            listed = SpecClient(node.port).call("listDetachedQueries", expect=200).json()["items"]
            return [(one["state"], one["writes_executed"]) for one in listed]

        SpecClient(node.port).call("startQuery", {"query": "FOR n IN 1..5 INSERT {n} INTO log"}, expect=202)
        wait_for(lambda: SpecClient(node.port).call("listJobs").json()["items"][0]["state"] == "done", "its end")
        SpecClient(node.port).call("startQuery", {"query": ENDLESS}, expect=202)
        node.kill()
        node.start()

        assert states() == states() == [("succeeded", 5), ("lost", 0)]
