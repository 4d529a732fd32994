"""Foreign keys on a real node: their definition, queries, expiry, and what the catalog says about them."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from server.tests.process import Fleet
from tools.waiting import wait_for


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Any:
    with Fleet(tmp_path_factory.mktemp("foreign-keys")) as fleet:
        shop = Asking(fleet.start())
        create(shop, "plain", "rooms", "child")
        shop.client.call("createCollection", {"name": "meters", "model": "timeseries"}, namespace=NAMESPACE)
        define(shop, "rooms", primary_key=["house", "number"])
        yield shop
        fleet.check_logs()


def at(collection: str, **more: str) -> dict[str, str]:
    return {"namespace": NAMESPACE, "collection": collection, **more}


def create(shop: Asking, *names: str) -> None:
    for name in names:
        shop.client.call("createCollection", {"name": name, "model": "document"}, namespace=NAMESPACE, expect=201)


def define(shop: Asking, collection: str, *keys: Any, expect: int | str = 200, **more: Any) -> Any:
    body = {"schema": {}, "foreign_keys": list(keys), **more}
    return shop.client.call("setSchema", body, at=at(collection), expect=expect).json()


def settled(shop: Asking, operation: str, place: dict[str, str]) -> Any:
    wait_for(lambda: shop.client.call(operation, at=place).json()["state"] in ("valid", "violated"), "validation")
    return shop.client.call(operation, at=place, expect=200).json()


NESTED = {"$ref": "#/$defs/a", "$defs": {"a": {"properties": {"a": {"required": ["b"]}}}}}


@pytest.mark.parametrize(
    ("key", "more", "pointer"),
    [
        ({"fields": ["a[*]"]}, {}, "/fields/0"),
        ({"fields": ["_key"]}, {}, "/fields/0"),
        ({"fields": ["_from"]}, {}, "/fields/0"),
        ({"fields": ["a", "a.b"], "references": "rooms"}, {}, "/fields/1"),
        ({"fields": ["a", "b"]}, {}, "/fields"),
        ({"references": "rooms"}, {}, "/fields"),
        ({"referenced_fields": ["email"]}, {}, "/referenced_fields"),
        ({"fields": ["a", "b"], "references": "rooms", "referenced_fields": ["house"]}, {}, "/referenced_fields"),
        ({"on_delete": "set_null"}, {"schema": {"allOf": [{"required": ["a"]}]}}, "/fields/0"),
        ({"on_delete": "set_null", "fields": ["a.b"]}, {"schema": NESTED}, "/fields/0"),
        ({"on_delete": "set_null"}, {"primary_key": ["a"]}, "/fields/0"),
    ],
)
def test_a_foreign_key_that_cannot_hold_is_refused(shop: Asking, key: Any, more: Any, pointer: str) -> None:
    key = {"fields": ["a"], "references": "plain", **key}
    assert define(shop, "child", key, expect="invalid_body", **more)["pointer"] == f"/foreign_keys/0{pointer}"


def test_the_parent_must_be_a_collection_of_documents(shop: Asking) -> None:
    define(shop, "child", {"fields": ["a"], "references": "nowhere"}, expect="collection_not_found")
    define(shop, "child", {"fields": ["a"], "references": "meters"}, expect="collection_model_mismatch")
    assert shop.client.call("listIndexes", at=at("child")).json()["items"] == []


def test_the_catalog_describes_and_protects_a_foreign_key(shop: Asking) -> None:
    create(shop, "stays")
    shop.ask('INSERT {house: "a", number: 1} INTO rooms')
    shop.ask('FOR s IN [{h: "a", n: 1}, {h: "a", n: 2}, {h: "a", n: 3, x: 1}, {x: 1}] INSERT s INTO stays')
    key = {"name": "room", "fields": ["n", "h"], "references": "rooms", "referenced_fields": ["number", "house"]}
    define(shop, "stays", key, checks={"no_x": "NEW.x == null"})
    found = settled(shop, "getSchema", at("stays"))
    assert (found["state"], found["violations"], len(found["violating"])) == ("violated", 3, 3)
    assert sorted(
        [(one["pointer"], one["rule"]) for one in row["violations"]] for row in found["violating_documents"]
    ) == [
        [("/h", "room")],
        [("/h", "room"), ("/x", "no_x")],
        [("/x", "no_x")],
    ]
    ordered = {"fields": ["h", "n"], "on_delete": "restrict"}
    assert found["foreign_keys"] == [{**key, **ordered, "referenced_fields": ["house", "number"], "validated": False}]
    referrers = shop.client.call("getCollection", at=at("rooms")).json()["referenced_by"]
    assert referrers == [{"collection": "stays", "constraint": "room", "is_graph": False, **ordered}]
    shop.client.call("dropIndex", at=at("stays", index="room"), expect="required_by_constraint")
    shop.client.call("dropSchema", at=at("rooms"), expect="required_by_constraint")
    shop.client.call("dropCollection", at=at("rooms"), expect="required_by_constraint")
    shop.client.call("dropSchema", at=at("stays"), expect=200)
    assert "referenced_by" not in shop.client.call("getCollection", at=at("rooms")).json()


def test_queries_and_batches_keep_to_foreign_keys(shop: Asking) -> None:
    create(shop, "users", "posts", "likes")
    define(shop, "posts", {"fields": ["by"], "references": "users", "on_delete": "cascade"})
    define(shop, "likes", {"fields": ["post"], "references": "posts"})
    shop.ask('FOR n IN 1..20 INSERT {_key: CONCAT("u", n)} INTO users')
    shop.ask('FOR n IN 1..20 INSERT {_key: CONCAT("p", n), by: CONCAT("u", n)} INTO posts')
    shop.ask('INSERT {_key: "l", post: "p7"} INTO likes')
    for query, child, parent in [
        ('INSERT {_key: "x", by: "eve"} INTO posts', "posts/x", "users/eve"),
        ('UPDATE "p1" WITH {by: "eve"} IN posts', "posts/p1", "users/eve"),
        ('UPSERT {_key: "p1"} INSERT {} REPLACE {by: "eve"} IN posts', "posts/p1", "users/eve"),
        ("FOR u IN users REMOVE u IN users", "likes/l", "posts/p7"),
    ]:
        problem = shop.ask(query, expect="foreign_key_violation").json()
        assert (problem["child"], problem["parent"]) == (child, parent)
    assert shop.rows("RETURN [LENGTH(users), LENGTH(posts)]") == [[20, 20]]
    shop.ask('FOR n IN 20..500 INSERT {by: CONCAT("u", n)} INTO posts OPTIONS {ignoreErrors: true}')
    assert shop.rows("RETURN LENGTH(posts)") == [21]
    urns = shop.rows('FOR u IN users FILTER u._key IN ["u7", "u8"] SORT u._key RETURN URN(u)')
    kept, deleted = shop.client.call("batchDelete", {"items": [{"urn": urn} for urn in urns]}).json()["items"]
    assert (kept["error"]["constraint"], kept["error"]["child"], "error" in deleted) == ("fk_post", "likes/l", False)
    shop.ask("FOR u IN users REMOVE u IN users OPTIONS {ignoreErrors: true}")
    assert shop.rows("FOR p IN posts RETURN p._key") == ["p7"]
    assert settled(shop, "getSchema", at("posts"))["foreign_keys"][0]["validated"]


def test_a_query_whose_cascades_exceed_a_small_transaction_is_atomic(shop: Asking) -> None:
    create(shop, "hubs", "spokes")
    shop.ask('FOR key IN ["a", "b"] INSERT {_key: key} INTO hubs')
    for hub in "ab":
        shop.ask("FOR n IN 1..5000 INSERT {hub: @hub} INTO spokes", params={"hub": hub})
    define(shop, "spokes", {"fields": ["hub"], "references": "hubs", "on_delete": "cascade"})
    wait_for(lambda: shop.client.call("getIndex", at=at("spokes", index="fk_hub")).json()["state"] == "ready", "index")
    shop.ask("FOR h IN hubs REMOVE h IN hubs INSERT {hub: h._key} INTO spokes", expect="foreign_key_violation")
    assert shop.rows("RETURN [LENGTH(hubs), LENGTH(spokes)]") == [[2, 10_000]]
    assert "writes_in_parts" not in shop.ask("FOR h IN hubs REMOVE h IN hubs").json()["extra"]["stats"]
    assert shop.rows("RETURN [LENGTH(hubs), LENGTH(spokes)]") == [[0, 0]]


def test_a_cascade_frees_the_unique_values_of_its_children(shop: Asking) -> None:
    create(shop, "teams", "members")
    shop.client.call("createIndex", {"fields": ["email"], "unique": True}, at=at("members"), expect=202)
    wait_for(lambda: shop.client.call("getIndex", at=at("members", index="email")).json()["state"] == "ready", "index")
    define(shop, "members", {"fields": ["team"], "references": "teams", "on_delete": "cascade"})
    shop.ask('INSERT {_key: "red"} INTO teams')
    shop.ask('INSERT {team: "red", email: "a"} INTO members')
    shop.ask('INSERT {email: "a"} INTO members', expect="unique_violation")
    shop.client.call("deleteByKey", at=at("teams", key="red"), expect=200)
    shop.ask('INSERT {email: "a"} INTO members')


def test_a_graph_reports_older_edges_that_lack_an_end(shop: Asking) -> None:
    edges = [{"collection": "roads", "from": ["towns"], "to": ["towns"]}]
    graph = {"name": "map", "edge_definitions": edges, "integrity": True}
    place = {"namespace": NAMESPACE, "graph": "map"}
    shop.client.call(
        "createGraph", {**graph, "edge_definitions": edges * 2}, namespace=NAMESPACE, expect="invalid_body"
    )
    shop.client.call("createGraph", {**graph, "integrity": False}, namespace=NAMESPACE, expect=201)
    shop.ask('INSERT {_key: "a"} INTO towns')
    (dangling,) = shop.rows('INSERT {_from: "towns/b", _to: "towns/c"} INTO roads RETURN URN(NEW)')
    shop.client.call("dropGraph", at=place, expect=200)
    shop.client.call("createGraph", graph, namespace=NAMESPACE, expect=201)
    shop.ask('INSERT {_from: "towns/a", _to: "towns/a"} INTO roads')
    found = settled(shop, "getGraph", place)
    assert (found["state"], found["violations"], found["violating"]) == ("violated", 1, [dangling])
    (edge,) = found["violating_documents"]
    assert (edge["collection"], edge["key"]) == ("roads", dangling.rpartition(":")[2])
    assert [(one["column"], one["message"]) for one in edge["violations"]] == [
        ("_from", "it refers to towns/b, which does not exist"),
        ("_to", "it refers to towns/c, which does not exist"),
    ]
    shop.ask('REMOVE "a" IN towns')
    assert shop.rows("FOR r IN roads RETURN URN(r)") == [dangling]
