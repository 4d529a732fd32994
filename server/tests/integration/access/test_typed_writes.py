"""Writes with a writer schema, over HTTP: on every path of a put, and crossed with schemas, constraints and roles."""

from __future__ import annotations

import itertools
import json
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.access_client import outcome
from themis_server._generated.names import key_of
from tools.waiting import wait_for

SHOP = "/namespaces/shop/collections"
ALL = ["read", "insert", "update", "delete"]
TICKET = {
    "properties": {
        "title": {},
        "made": {"default": None},
        "number": {"default": 0},
        "cost": {"default": 0},
        "lines": {"items": {"properties": {"sku": {}, "n": {}}}},
    },
    "required": ["title"],
}
PATHS = ["single", "batch", "transaction", "steps"]
_numbers = itertools.count()


class Tickets:
    """A new collection, written through the type `TICKET`."""

    def __init__(self, root, schema=None, *, is_constrained=False):
        self.root = self.caller = root
        self.name = f"t{next(_numbers)}"
        self.at = f"{SHOP}/{self.name}"
        root.ok("POST", SHOP, {"name": self.name, "model": "document"})
        if schema is not None:
            root.ok("PUT", f"{self.at}/schema", {"schema": {}} | schema)
        if is_constrained:
            root.ok("POST", f"{self.at}/indexes", {"name": "u", "fields": ["u"], "unique": True, "sparse": True})
            wait_for(lambda: root.ok("GET", f"{self.at}/indexes/u")["state"] == "ready", "the index")

    def urn(self, key):
        return f"urn:themis:document:shop:{self.name}:{key_of(key).uuid}"

    def store(self, key, document):
        return self.root.ok("PUT", f"{self.at}/entities/{key}", document)["version"]

    def get(self, key):
        return self.root.ok("GET", f"{self.at}/entities/{key}")

    def item(self, key, document, **members):
        return {"urn": self.urn(key), "name": key, "doc": document, **members}

    def single(self, key, document, query="", **headers):
        headers["Themis_Writer_Schema"] = json.dumps(TICKET)
        return self.caller("PUT", f"{self.at}/entities/{key}{query}", document, **headers)

    def batch(self, items, **headers):
        return self.caller.ok("POST", "/batch/put", {"items": items, "writer_schema": TICKET}, **headers)["items"]

    def put(self, path, key, document, version=None, **headers):
        """Make a typed put, and return its error code, if any."""
        item = self.item(key, document, **({} if version is None else {"if_match": version}))
        if path == "batch":
            return self.batch([item], **headers)[0].get("error", {}).get("code")
        if path == "single":
            condition = {} if version is None else {"If_Match": f'"{version}"'} if version else {"If_None_Match": "*"}
            return self.single(key, document, **headers, **condition).headers.get("Themis-Error")
        steps = [item | {"op": "put", "writer_schema": 0}] * (2 if path == "steps" else 1)
        body = {"operations": steps, "writer_schemas": [TICKET], "mode": "sequential"}
        return self.caller("POST", "/transactions", body, **headers).headers.get("Themis-Error")

    def write(self, op, **members):
        body = {"op": op, "namespace": "shop", "collection": self.name, "writer_schema": TICKET, **members}
        return self.caller("POST", "/documents/write", body)

    def restrict(self, **policy):
        self.caller = self.root.restricted({self.name: {"allow": ALL} | policy}, tenant="a")


@pytest.fixture
def root(tenants):
    return tenants.root


@pytest.mark.parametrize("is_constrained", [False, True])
@pytest.mark.parametrize("path", PATHS)
def test_a_put_keeps_what_its_type_lacks_and_the_result_is_validated(root, path, is_constrained):
    schema = {"schema": {"required": ["consent"]}, "generated": {"id": "uuid"}}
    tickets = Tickets(root, schema, is_constrained=is_constrained)
    lines = [{"sku": "a", "n": 1, "lot": 7}, {"sku": "a", "n": 1, "lot": 8}]
    version = tickets.store("k", {"title": "old", "cost": 5, "consent": True, "lines": lines})
    before, sent = tickets.get("k"), [{"sku": "a", "n": 1}] * 2
    conflict = "precondition_failed" if path in ("single", "batch") else "transaction_conflict"
    assert tickets.put(path, "k", {"title": "new"}, version + 1) == conflict
    assert tickets.put(path, "k", {"title": "new", "lines": sent[:1]}) == "schema_violation"
    assert tickets.put(path, "other", {"title": "new"}) == "schema_violation"
    assert tickets.get("k") == before
    assert tickets.put(path, "k", {"title": "new", "lines": sent}, version) is None
    assert tickets.get("k") == {"title": "new", "consent": True, "lines": lines, "id": before["id"]}


@pytest.mark.parametrize("version", [None, 0])
@pytest.mark.parametrize("path", PATHS[:3])
def test_an_unset_generated_attribute_is_generated(root, path, version):
    tickets = Tickets(root, {"generated": {"made": "now", "number": f"sequence:s{next(_numbers)}"}})
    assert tickets.put(path, "k", {"title": "t", "made": None, "number": 0}, version) is None
    assert (tickets.get("k")["number"], type(tickets.get("k")["made"])) == (1, str)
    tickets.store("z", stored := {"title": "t", "made": None, "number": 0})
    assert tickets.put(path, "z", stored) is None
    assert tickets.get("z") == stored


@pytest.mark.parametrize("path", PATHS)
def test_an_unset_hidden_attribute_is_absent_and_no_other_value_is_an_oracle(root, path):
    tickets = Tickets(root)
    lines = [{"sku": "a", "lot": 7}, {"sku": "a", "lot": 8}]
    tickets.store("k", stored := {"tenant": "a", "cost": 5, "lines": lines, "note": 1, "seen": 2})
    tickets.store("foreign", {"tenant": "b", "seen": 3})
    tickets.restrict(hide=["cost", "lines", "note"], where="doc.tenant == @auth.tenant")
    for guess in ({"cost": 5}, {"cost": 6}, {"cost": False}, {"lines": [{"sku": "a"}]}):
        assert tickets.put(path, "k", guess) == "forbidden"
    assert tickets.put(path, "k", {"title": "t", "cost": 0, "lines": None}) is None
    assert tickets.get("k") == stored | {"title": "t"}
    assert tickets.put(path, "new", {"tenant": "a", "cost": 0}) is None
    assert tickets.get("new") == {"tenant": "a"}
    assert tickets.put(path, "foreign", {"tenant": "a", "cost": 0}) == "precondition_failed"
    assert tickets.get("foreign") == {"tenant": "b", "seen": 3}


def test_an_unset_field_that_only_another_role_shows_is_not_written(root):
    tickets = Tickets(root)
    tickets.store("k", {"title": "old"})
    tickets.caller = root.new_user(
        "reader shop", f"{root.new_role({tickets.name: {'allow': ALL, 'hide': ['cost']}})} shop"
    )
    for key in ("k", "new"):
        assert tickets.put("single", key, {"title": "t", "cost": 0}) is None
        assert tickets.get(key) == {"title": "t"}


@pytest.mark.parametrize("path", PATHS)
def test_a_repeated_put_is_replayed_and_what_it_keeps_counts_for_the_size(root, path):
    tickets, key = Tickets(root), {"Idempotency_Key": str(uuid.uuid4())}
    tickets.store("k", {"x": 1})
    assert tickets.put(path, "k", {"title": "t", "lines": [{"sku": "a"}]}, **key) is None
    tickets.store("k", later := {"x": "x" * 600_000, "lines": [{"sku": "a", "y": 1}, {"sku": "a", "y": 2}]})
    assert tickets.put(path, "k", {"title": "t", "lines": [{"sku": "a"}]}, **key) is None
    assert tickets.put(path, "k", {"title": "t" * 600_000}) == "document_too_large"
    assert tickets.get("k") == later


@pytest.mark.parametrize("path", PATHS[:3])
def test_a_kept_reference_and_a_kept_unique_value_still_hold(root, path):
    parents = Tickets(root)
    parents.store("p", {})
    keys = [{"fields": ["parent"], "references": parents.name, "on_delete": "cascade"}]
    tickets = Tickets(root, {"foreign_keys": keys}, is_constrained=True)
    tickets.store("k", {"parent": "p", "u": 1})
    assert tickets.put(path, "k", {"title": "t"}) is None
    assert tickets.put(path, "other", {"u": 1}) == "unique_violation"
    root.ok("DELETE", f"{parents.at}/entities/p")
    assert outcome(root("GET", f"{tickets.at}/entities/k")) == "entity_not_found"


def test_the_puts_of_one_key_in_a_batch_build_on_each_other(root):
    tickets, key = Tickets(root), {"Idempotency_Key": str(uuid.uuid4())}
    tickets.store("k", {"x": 1})
    items = [tickets.item("k", {"title": "a", "y": 2}), tickets.item("other", {}), tickets.item("k", {"title": "b"})]
    first = tickets.batch(items, **key)
    assert tickets.get("k") == {"title": "b", "x": 1, "y": 2}
    assert tickets.batch(items, **key) == first


def test_typed_puts_that_race_with_patches_neither_fail_nor_lose_anything(root):
    tickets = Tickets(root)
    tickets.store("k", {})

    def write(at):
        if at % 2:
            return tickets.put(PATHS[at // 2 % 4], "k", {"title": at}, Idempotency_Key=str(uuid.uuid4()))
        return root("PATCH", f"{tickets.at}/entities/k", {f"p{at}": at}).headers.get("Themis-Error")

    with ThreadPoolExecutor(12) as pool:
        assert set(pool.map(write, range(160))) == {None}
    assert tickets.get("k").keys() == {"title", *[f"p{at}" for at in range(0, 160, 2)]}


def test_a_statement_sees_what_the_puts_of_its_transaction_keep(root):
    tickets = Tickets(root)
    for key in "abc":
        tickets.store(key, {"x": 1})
    steps = [{"op": "delete", "urn": tickets.urn("b")}, {"op": "patch", "urn": tickets.urn("c"), "doc": {"y": 2}}]
    steps += [tickets.item(key, {"title": key}, op="put", writer_schema=0) for key in "abc"]
    body = {"operations": steps, "writer_schemas": [TICKET]}
    query = {"query": f"FOR d IN {tickets.name} SORT d._key RETURN KEEP(d, 'title', 'x', 'y')", "namespace": "shop"}
    expected = [{"title": "a", "x": 1}, {"title": "b"}, {"title": "c", "x": 1, "y": 2}]
    assert root.ok("POST", "/transactions/query", body | {"statement": query})["results"] == expected
    assert outcome(root("POST", "/transactions", {"operations": steps, "mode": "auto"})) == "invalid_body"
    root.ok("POST", "/transactions", body | {"mode": "auto"})
    assert list(map(tickets.get, "abc")) == expected


@pytest.mark.parametrize("op", ["update", "update_many", "update_where"])
def test_a_set_keeps_what_a_put_keeps(root, op):
    members = {name: {} for name in ("title", "lines")}
    tickets = Tickets(root, {"schema": {"properties": members, "additionalProperties": False}})
    tickets.store("k", {"title": "t", "lines": [{"sku": "a", "n": 1, "lot": 7}, {"sku": "b", "n": 2, "lot": 8}]})

    def assign(values):
        target = {"key": "k", "changes": {"set": values}}
        if op == "update_where":
            return tickets.write(op, filter={"title": "t"}, changes=target["changes"])
        return tickets.write(op, **target) if op == "update" else tickets.write(op, items=[target])

    assert "unclear" in assign({"lines": [{"sku": "b", "n": 2}, {"sku": "a", "n": 3}]}).json()["detail"]
    assign({"lines": [{"sku": "b", "n": 3}, {"sku": "c", "n": 4}]})
    assign({"lines.0": {"sku": "b"}})
    assert tickets.get("k")["lines"] == [{"sku": "b", "lot": 8}, {"sku": "c", "n": 4}]
    tickets.restrict(hide=["lines"])
    assert outcome(assign({"lines": [{"sku": "z", "n": 9}]})) == "forbidden"


def test_updates_start_from_the_defaults(root):
    tickets = Tickets(root, {"generated": {"made": "now"}})
    writer = {"writer_schema": {"properties": TICKET["properties"] | {"left": {"default": 100}}, "required": ["title"]}}
    for key in "abc":
        tickets.store(key, {"title": key})
    less = {"inc": {"left": -1}}
    tickets.write("update", key="a", changes=less, **writer)
    tickets.write("update_many", items=[{"key": "b", "changes": less}] * 2, **writer)
    tickets.write("update_where", filter={"title": "c"}, changes=less, **writer)
    assert [tickets.get(key)["left"] for key in "abc"] == [99, 98, 99]
    tickets.restrict(hide=["cost"])
    refused = tickets.write("update", key="d", changes=less, upsert=True, **writer)
    assert (outcome(refused), refused.json()["violations"][0]["pointer"]) == ("schema_violation", "/title")
    tickets.write("update", key="d", changes=less | {"set_on_insert": {"title": "d"}}, upsert=True, **writer)
    created = tickets.get("d")
    assert isinstance(created.pop("made"), str)
    assert created == {"title": "d", "number": 0, "left": 99}


@pytest.mark.parametrize("is_constrained", [False, True])
def test_a_put_returns_the_document_that_its_caller_may_see(root, is_constrained):
    tickets = Tickets(root, {"generated": {"id": "uuid"}}, is_constrained=is_constrained)
    key, returning = {"Idempotency_Key": str(uuid.uuid4())}, "?return_document=true"
    first, replay = [tickets.single("k", {"cost": 5}, returning, **key).json() for _ in range(2)]
    assert first["document"] == replay["document"] == tickets.get("k")
    assert root.ok("POST", f"{tickets.at}/entities{returning}", {})["document"].keys() == {"id"}
    tickets.restrict(hide=["cost"])
    assert tickets.single("k", {"title": "t"}, returning).json()["document"].keys() == {"title", "id"}
    tickets.restrict(allow=["insert"])
    assert tickets.single("new", {"title": "t"}, returning).json().keys() == {"urn", "version"}


def test_a_number_for_a_key_needs_only_the_insert(root):
    generated = {"id": "sequence:keys", "cost": "sequence:secret"}
    tickets, next_of = (
        Tickets(root, {"primary_key": ["id"], "generated": generated}),
        "/namespaces/shop/sequences/{}/next",
    )
    keyless = [{"urn": tickets.urn(str(uuid.uuid4())), "doc": {"id": None}} for _ in range(2)]
    assert [item["error"]["key"] for item in tickets.batch(keyless)] == ["1", "2"]

    def take(sequence):
        return tickets.caller("POST", f"{next_of.format(sequence)}?collection={tickets.name}")

    tickets.restrict(allow=["insert"], hide=["cost"])
    assert take("keys").json() == {"value": 3}
    assert [outcome(take(sequence)) for sequence in ("secret", "other")] == ["invalid_parameter"] * 2
    tickets.restrict(allow=["read", "update"])
    assert outcome(take("keys")) == "forbidden"


def test_a_writer_schema_may_be_longer_than_other_headers_and_be_in_a_part(root):
    tickets, wide = Tickets(root), json.dumps({"properties": {f"field{at}": {} for at in range(3800)}})
    tickets.store("k", {"field1": 1, "x": 1})
    root.ok("PUT", f"{tickets.at}/entities/k", {}, Themis_Writer_Schema=wide)
    too_long = "{" + " " * 65535 + "}"
    assert outcome(root("PUT", f"{tickets.at}/entities/k", {}, Themis_Writer_Schema=too_long)) == "invalid_header"
    headers = {"Content-Type": "application/json", "Themis-Writer-Schema": json.dumps(TICKET)}
    part = {"method": "PUT", "target": f"/entity/{tickets.urn('k')}", "headers": headers, "body": '{"title":"t"}'}
    assert root("POST", "/multiplex", {"requests": [part]}).text.startswith("0 200 ")
    assert tickets.get("k") == {"title": "t", "x": 1}
