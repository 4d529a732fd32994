"""find, update and delete_where over HTTP on a real node: pages against a model, documents read, and transactions."""

from __future__ import annotations

import json
import random

import pytest

from server.tests.conformance import SpecClient
from server.tests.integration.cases import name
from server.tests.process import Fleet
from themis import ForeignKeyDefinition, ThemisClient
from tools.waiting import wait_for

pytestmark = pytest.mark.slow

ASCENDING = [None, False, True, -1.5, 0, 2**53, 2**53 + 1, 2**64 - 1, "", "10", "9", "é", [], [1], {}, {"a": 1}]


@pytest.fixture(scope="module")
def port(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("documents")) as fleet:
        yield fleet.start().port
        fleet.check_logs()


class Items:
    """The collection `items` of a new namespace."""

    def __init__(self, port, db, namespace):
        self.db, self.client, self.at = db, SpecClient(port), {"namespace": namespace, "collection": "items"}

    def read(self, op="find", expect=200, **members):
        return self.client.call("readDocuments", {**self.at, "op": op, **members}, expect=expect).json()

    def write(self, op, expect=200, headers=None, **members):
        body = {**self.at, "op": op, **members}
        return self.client.call("writeDocuments", body, headers=headers, expect=expect).json()

    def pages(self, **members):
        yield (page := self.read(**members))
        while "next" in page:
            yield (page := self.read(**members, after=page["next"]))

    def in_transaction(self, kind, op, operations=(), expect=200, **members):
        body = {kind: {**self.at, "op": op, **members}, "operations": list(operations)}
        return self.client.call("queryInTransaction", body, expect=expect).json()


@pytest.fixture
def items(port):
    with ThemisClient(f"http://127.0.0.1:{port}", namespace := name(), model="document", timeout=120) as db:
        yield Items(port, db, namespace)


def documents_read(result):
    return result["extra"]["stats"]["documents_scanned"] + result["extra"]["stats"]["documents_looked_up"]


@pytest.mark.parametrize("index", [None, ["a"], ["a", "b.c"]])
def test_pages_neither_skip_nor_repeat_with_ties_nulls_and_mixed_types(items, index):
    chance = random.Random(1)
    ranks = {f"k{n}": {"a": chance.randrange(len(ASCENDING)), "b.c": chance.randrange(5)} for n in range(70)}
    documents = {key: {"a": ASCENDING[of["a"]], "b": {"c": ASCENDING[of["b.c"]]}} for key, of in ranks.items()}
    ranks["bare"], documents["bare"] = {"a": 0, "b.c": 0}, {}
    items.db.collection("items").put_many(documents)
    if index:
        items.db.create_index("items", index, wait=True)
    for sort in ([], ["a"], ["-a"], ["a", "-b.c"], ["-a", "b.c"], ["-b.c", "-a"]):
        pages = list(
            items.pages(sort=sort, limit=4, array_matching="whole", **({"fields": ["b"]} if len(sort) == 1 else {}))
        )
        found = [one["_key"] for page in pages for one in page["results"]]
        positions = [[-ranks[key][path[1:]] if path[0] == "-" else ranks[key][path] for path in sort] for key in found]
        assert sorted(found) == sorted(ranks), sort
        assert positions == sorted(positions), sort


def test_a_translated_filter_runs_as_a_query_and_uses_an_index(items):
    large = (1 << 63) - 1
    values = {"scalar": large, "array": [1, large], "near": [large - 1], **{f"k{n}": n for n in range(300)}}
    items.db.collection("items").put_many({key: {"a": value} for key, value in values.items()})
    items.db.create_index("items", ["a"], wait=True)
    (loop,) = items.read("translate", filter={"$or": [{"a": large}, {"a": {"$gte": [], "$has": large}}]})["results"]
    body = {**loop, "query": f"{loop['query']} RETURN d._key", "namespace": items.at["namespace"]}
    result = items.client.call("queryAql", body, expect=200).json()
    assert sorted(result["results"]) == ["array", "scalar"]
    assert documents_read(result) <= 6
    assert "$like" in items.read("translate", 400, filter={"a": {"$like": "x"}})["detail"]


def test_pages_and_counts_use_indexes(items):
    items.db.query(
        "FOR n IN 1..3000 INSERT {_key: CONCAT('k', n), at: n, age: n % 2 ? null : n, topic: n % 3, tags: [n % 50], "
        "name: CONCAT('n', n)} INTO items"
    )
    for fields in (["at"], ["age"], ["topic", "at"], ["topic", "_key"], ["tags[*]", "at"], ["name"]):
        items.db.create_index("items", fields, wait=True)
    read = {}
    for where, sort in [
        ({}, []),
        ({}, ["-topic"]),
        ({"topic": 1}, []),
        ({}, ["-at"]),
        ({"at": {"$gte": 18}}, ["-at"]),
        ({"age": {"$lt": 2000}}, ["age"]),
        ({"topic": 1}, ["-at"]),
        ({"topic": {"$in": [0, 2]}}, ["at"]),
        ({}, ["topic", "-at"]),
        ({"tags": {"$has": 7}}, ["at"]),
        ({"name": {"$startsWith": "n2"}}, ["name"]),
    ]:
        for matching in ("whole", "elements"):
            pages = items.pages(filter=where, sort=sort, limit=10, array_matching=matching)
            read[str((where, sort, matching))] = max(documents_read(next(pages)) for _ in range(5))
    assert max(read.values()) <= 30, read
    assert documents_read(items.read("find_one", filter={"topic": 1})) <= 2
    counted = items.read("count", filter={"age": {"$lt": 18}})
    assert (counted["results"], documents_read(counted)) == ([8], 0)


@pytest.mark.parametrize("members", [{}, {"fields": ["n"]}])
def test_unsorted_pages_are_the_same_in_a_transaction(items, members):
    items.db.query("FOR n IN 1..12 INSERT {_key: n % 2 ? CONCAT('k', n) : null, n, m: 1} INTO items")
    asked = {**members, "limit": 4}
    for page in (pages := list(items.pages(**asked))):
        same = items.in_transaction("read", "find", **asked)
        assert (same["results"], same.get("next")) == (page["results"], page.get("next"))
        asked["after"] = page.get("next")
    assert [len(page["results"]) for page in pages] == [4, 4, 4]


def test_edges_are_paged_by_their_endpoints(items):
    items.db.create_collection("items", "graph")
    items.db.query("FOR n IN 1..30 INSERT {_from: CONCAT('v/a', n % 7), _to: CONCAT('v/b', n % 2), n} INTO items")
    for sort in (["_from"], ["-_from", "n"], ["_to", "-_from"], ["-_id"]):
        found = [one for page in items.pages(sort=sort, limit=4) for one in page["results"]]
        assert (len(found), found) == (30, items.read(sort=sort)["results"]), sort
        items.db.create_index("items", [path.strip("-").replace("_id", "_key") for path in sort], wait=True)
    items.write("update", key=found[0]["_key"], changes={"set": {"_from": "v/c"}})
    assert items.write("delete_where", filter={"_from": "v/c"})["results"] == [1]


def test_writes_by_filter_go_beyond_one_transaction(items):
    items.db.collection("items").put_many([{"n": n} for n in range(10_002)])
    for op, members in [("update_where", {"changes": {"inc": {"n": 1}}}), ("delete_where", {})]:
        written = items.write(op, headers={"Idempotency-Key": name()}, filter={"n": {"$gt": 0}}, **members)
        assert written["results"] == [10_001]
    assert items.read("count")["results"] == [1]


@pytest.mark.parametrize("index", [None, "labels", "labels[*]"])
def test_a_read_matches_elements_unless_it_asks_for_whole_arrays(items, index):
    items.db.query(
        "FOR n IN 1..3000 INSERT {n, labels: n == 1500 ? ['bug', 'ui'] : n % 500 ? 'idea' : 'bug'} INTO items"
    )
    if index:
        items.db.create_index("items", [index], wait=True)
    for condition, whole, elements in [("bug", 5, 6), ({"$nin": ["idea", "ui"]}, 6, 5), ({"$ne": "idea"}, 6, 6)]:
        asked = {"filter": {"labels": condition}}
        for result in (
            items.read(**asked),
            items.read(**asked, limit=9),
            items.in_transaction("read", "find", **asked),
        ):
            assert (len(result["results"]), len(result["extra"]["warnings"])) == (elements, 0)
        for matching, count in [("whole", whole), ("elements", elements), ("checked", elements)]:
            result = items.read("count", **asked, array_matching=matching)
            assert (result["results"], result["extra"]["warnings"]) == ([count], [])


def test_no_write_changes_a_document_that_only_whole_arrays_select(items):
    items.db.collection("items").put_many({f"k{n}": {"n": n, "flags": ["old"]} for n in range(10_500)})
    (last,) = items.read("find_one", skip=10_499)["results"]
    kept = items.write("update", key=last["_key"], changes={"push": {"flags": "hold"}})["results"]
    everything = {"$nor": [{"flags": "hold"}]}
    one = {**everything, "n": last["n"]}
    for op, members in [("update_where", {"changes": {"set": {"seen": True}}}), ("delete_where", {})]:
        assert items.write(op, filter=one, **members)["results"] == [0]
        assert items.in_transaction("write", op, filter=one, **members)["results"] == [0]
        assert items.write(op, filter=everything, **members)["results"] == [10_499]
    assert items.read()["results"] == kept
    assert items.write("delete_where", filter=everything, array_matching="whole")["results"] == [1]


def test_matching_by_elements_looks_up_a_primary_key(items):
    items.db.create_collection("items", "relational")
    items.db.set_schema("items", {}, primary_key=["year", "n"], primary_key_index=False)
    items.db.query("FOR n IN 1..50 INSERT {year: 2026, n} INTO items")
    asked = {"filter": {"year": 2026, "n": 7}, "array_matching": "elements"}
    wait_for(lambda: documents_read(items.read(**asked)) == 1, "a key lookup")
    assert [one["n"] for one in items.read(**asked)["results"]] == [7]


@pytest.mark.parametrize("asked", [{}, {"sort": ["-n"]}, {"filter": {"n": {"$gt": 5}}}])
def test_skip_and_projections_agree_with_a_whole_page(items, asked):
    items.db.query("FOR n IN 1..1100 INSERT {n, log: [0, 1, n]} INTO items")
    rows = [{"_key": one["_key"], "log": [one["n"]]} for one in items.read(**asked, limit=2000)["results"]]
    asked = {**asked, "projection": {"n": 0, "_id": 0, "_rev": 0, "log": {"$slice": -1}}}
    page = items.read(**asked, skip=999, limit=3)
    assert page["results"] == rows[999:1002]
    assert items.read(**asked, after=page["next"], skip=1)["results"] == rows[1003:]
    assert items.read("find_one", **asked, skip=7)["results"] == [rows[7]]
    assert items.read(**asked, skip=1100, limit=3)["results"] == []


def test_a_cursor_is_bound_to_its_collection_filter_and_sort(items):
    items.db.query("FOR n IN 1..3 INSERT {n, m: 1} INTO items")
    asked = {"filter": {"m": 1, "n": {"$gt": 0}}, "sort": ["n"]}
    asked["after"] = items.read(**asked, limit=1)["next"]
    for other in ({"filter": {"m": 1}}, {"sort": ["-n"]}, {"collection": "other"}, {"after": asked["after"][:-2]}):
        items.read(**asked | other, expect="invalid_cursor")
    rest = items.read(**asked | {"filter": {"n": {"$gt": 0}, "m": 1}})
    assert [one["n"] for one in rest["results"]] == [2, 3]


def test_a_page_larger_than_a_batch_comes_whole(items):
    items.db.collection("items").put_many({f"k{n}": {"text": "x" * 900_000} for n in range(12)})
    assert [len(page["results"]) for page in items.pages(limit=11, sort=["_key"])] == [11, 1]


def test_names_and_values_stay_data(items):
    odd = 'a` || true REMOVE d IN items //"@x'
    items.db.collection("items").put_many({"x": {odd: odd, "l": [{"p": 1, "q": 2}, 3]}, "y": {}})
    found = items.read(filter={odd: odd}, sort=[odd], fields=[odd, "l.p", "no.such"])
    assert found["results"] == [{"_key": "x", odd: odd, "l": [{"p": 1}]}]


def test_a_missing_collection_is_empty_and_is_not_created(items):
    for _ in ("without its namespace", "with it"):
        assert items.read(limit=1)["results"] == items.read("find_one")["results"] == []
        assert items.read("count")["results"] == items.write("delete_where", filter={"a": 1})["results"] == [0]
        items.write("update", "entity_not_found", key="a", changes={"set": {"a": 1}})
        assert items.in_transaction("read", "count")["results"] == [0]
        items.db.collection("other").put("a", {})
    assert [one.name for one in items.db.list_collections()] == ["other"]


def test_writes_by_filter_count_their_documents_and_are_replayed(items):
    items.db.query("FOR n IN 1..9 INSERT {n} INTO items")
    for op, members in [("update_where", {"changes": {"inc": {"n": 3}}}), ("delete_where", {})]:
        headers = {"Idempotency-Key": name()}
        for _ in range(2):
            assert items.write(op, headers=headers, filter={"n": {"$gt": 5}}, **members)["results"] == [4]
    items.write("update_where", "query_failed", filter={"n": 1}, changes={"push": {"n": 1}})
    assert sorted(one["n"] for one in items.read()["results"]) == [1, 2, 3, 4, 5]


def test_decimals_keep_their_digits(items):
    def send(operation, body):
        return items.client.call(operation, json.dumps(body).replace('"<', "").replace('>"', "").encode()).body

    update, cent = {**items.at, "op": "update", "key": "a"}, {"changes": {"inc": {"sum": "<0.10>"}}}
    send("writeDocuments", {**update, "upsert": True, "changes": {"set": {"sum": "<12345678901234567890.10>"}}})
    assert b"12345678901234567890.20" in send("writeDocuments", update | cent)
    send("writeDocuments", {**items.at, "op": "update_where", "filter": {"_key": "a"}, **cent})
    assert b"12345678901234567890.30" in send(
        "readDocuments", {**items.at, "op": "find", "fields": ["sum"], "limit": 1}
    )
    assert b"12345678901234567890.40" in send("queryInTransaction", {"write": update | cent})


def test_updates_obey_schemas_and_constraints(items):
    db = items.db
    db.collection("owners").put_many({"ann": {}, "bob": {}})
    db.create_collection("items", "relational")
    owner = ForeignKeyDefinition(fields=["owner"], references="owners", on_delete="set_null")
    schema = {"properties": {"owner": {"default": "ann"}, "phone": {"default": "0"}}}
    db.set_schema("items", schema, primary_key=["id"], foreign_keys=[owner])
    db.create_index("items", ["code"], unique=True, wait=True)
    for n in (1, 2):
        changes = {"set_on_insert": {"id": n, "code": n, "owner": "bob"}}
        assert items.write("update", key=str(n), upsert=True, changes=changes)["results"][0]["phone"] == "0"
    for code, fields in [("unique", {"code": 2}), ("foreign_key", {"owner": "eve"}), ("schema", {"id": 3})]:
        items.write("update", f"{code}_violation", {"Idempotency-Key": name()}, key="1", changes={"set": fields})
    db.collection("owners").delete("bob")

    updated = items.write("update", key="1", changes={"set": {"phone": None}})["results"]
    items.write("update_where", filter={"id": 2}, changes={"set": {"phone": None}})

    assert updated == items.read(filter={"id": 1})["results"]
    assert [(one.get("owner"), one["phone"]) for one in items.read()["results"]] == [(None, None)] * 2


def test_a_transaction_sees_its_updates_and_validates_what_it_missed(items):
    bump, writes, reads = {"key": "a", "changes": {"inc": {"n": 1}}}, [], []
    missed = items.in_transaction("write", "update", expect="entity_not_found", **bump)["reads"]
    for kind, op, members, rows in [
        ("write", "update", {**bump, "upsert": True}, [{"_key": "a", "_id": "items/a", "_rev": None, "n": 1}]),
        ("write", "update", bump, [{"_key": "a", "_id": "items/a", "_rev": None, "n": 2}]),
        ("write", "update_where", {"filter": {"n": {"$exists": True}}, "changes": bump["changes"]}, [1]),
        ("read", "find", {"fields": ["n"], "limit": 1}, [{"_key": "a", "n": 3}]),
    ]:
        result = items.in_transaction(kind, op, writes, **members)
        assert result["results"] == rows
        writes += result["transaction"]["writes"]
        reads += filter(None, [result["transaction"].get("reads")])
    assert items.read("count")["results"] == [0]

    items.client.call("commitTransaction", {"operations": writes, "reads": reads, "mode": "sequential"}, expect=200)

    assert items.db.get("document", "items", "a") == {"n": 3}
    items.client.call("commitTransaction", {"operations": [], "reads": [missed]}, expect="transaction_conflict")
