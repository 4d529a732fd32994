"""Names, handles, value formats and error messages, as a program meets them on a real node."""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta, timezone
from decimal import Decimal
from typing import Any
from urllib.parse import quote
from urllib.request import Request, urlopen

import numpy as np
import pytest

from clients.python.tests.conftest import Connect, bare
from clients.python.tests.test_live import pytestmark
from themis import (
    AlreadyExists,
    BadRequest,
    ConfigurationError,
    DuplicateKey,
    EntityNotFound,
    ModelMismatch,
    PreconditionFailed,
    PutManyError,
    QueryConflict,
)

__all__ = ["pytestmark"]

COMPOSED, DECOMPOSED = "caf\u00e9.txt", "cafe\u0301.txt"


@pytest.fixture
def db(endpoint: str, connect: Connect, namespace: str) -> Any:
    return connect([endpoint], namespace=namespace)


@pytest.mark.slow
def test_a_decomposed_name_is_the_same_key_on_every_route(db: Any, endpoint: str) -> None:
    db.create_collection("files", "document")
    db.query("INSERT {_key: @key, n: 1} INTO files", key=DECOMPOSED)
    assert db.get("document", "files", COMPOSED) == db.get("document", "files", DECOMPOSED) == {"n": 1}
    assert db.query("RETURN DOCUMENT('files', @key)._key", key=DECOMPOSED) == [COMPOSED]
    assert db.query("FOR f IN files FILTER f._key IN @keys RETURN f.n", keys=[DECOMPOSED, COMPOSED]) == [1]
    urn = db.get_entity("document", "files", COMPOSED).urn
    url = f"{endpoint}/entity/{urn.quoted()}?name={quote(DECOMPOSED)}"
    with urlopen(Request(url, b'{"n":2}', {"Content-Type": "application/json"}, method="PUT")) as answer:
        assert json.load(answer)["urn"] == str(urn)
    assert db.query("FOR f IN files RETURN [f._key, f.n]") == [[COMPOSED, 2]]


def test_a_primary_key_is_normalized_and_its_value_is_not(db: Any) -> None:
    db.create_collection("files", "relational")
    db.set_schema("files", {}, primary_key=["path"])
    assert db.insert("relational", "files", {"path": DECOMPOSED}) == COMPOSED
    assert db.query("FOR f IN files FILTER f.path == @p RETURN [f._key, f.path]", p=DECOMPOSED) == [
        [COMPOSED, DECOMPOSED]
    ]


def test_edges_lead_to_decomposed_names_and_results_show_names(db: Any) -> None:
    db.batch_put("document", "files", {"root": {}, DECOMPOSED: {}, "leaf": {}}).raise_for_errors()
    db.put("graph", "links", "a", {"_from": "files/root", "_to": f"files/{DECOMPOSED}"})
    db.query("INSERT {_key: 'b', _from: @start, _to: 'files/leaf'} INTO links", start=f"files/{DECOMPOSED}")
    assert db.graph_traverse("files/root", ids=True) == [f"files/{COMPOSED}", "files/leaf"]
    assert db.graph_traverse(f"files/{DECOMPOSED}") == [str(db.get_entity("document", "files", "leaf").urn)]
    (path,) = db.graph_paths("files/root", f"files/{DECOMPOSED}")
    assert (path.node_ids, path.edge_ids) == (["files/root", f"files/{COMPOSED}"], ["links/a"])


def test_a_duplicate_key_is_named_on_every_route(db: Any) -> None:
    db.put("document", "users", "alice", {})
    with pytest.raises(PreconditionFailed, match="users/alice already exists"):
        db.put("document", "users", "alice", {}, if_none_match="*")
    insert = "INSERT {_key: 'alice'} INTO users"
    for run in (db.query, db.run_script, lambda text: db.query(f"FOR n IN 1..3 {text}")):
        with pytest.raises(DuplicateKey, match="users/alice already exists") as taken:
            run(insert)
        assert taken.value.key == "alice"
        assert isinstance(taken.value, QueryConflict)
    (failure,) = db.batch_put("document", "users", [("alice", {}, 0)]).failed
    assert "users/alice already exists" in str(failure.error)


def test_validation_errors_name_the_argument_and_the_rule(db: Any) -> None:
    with pytest.raises(BadRequest, match=r"query_id must be letters, digits, _ \. and - only"):
        db.with_options(query_id="a b").query("RETURN 1")
    with pytest.raises(BadRequest, match="k must be at least 1"):
        db.vector_search([1.0], 0)
    with pytest.raises(ConfigurationError, match="span must be a number of minutes, hours or days"):
        db.admin_metrics(span="soon")


def table(db: Any, *primary_key: str, **schema: Any) -> Any:
    db.create_collection("rows", "relational")
    db.set_schema("rows", schema, primary_key=list(primary_key))
    return db.collection("rows")


def test_whatever_a_handle_does_first_finds_the_model(db: Any) -> None:
    urn = db.put("relational", "rows", "a", {"n": 1}).urn
    assert bare(db.collection("rows").get("a")) == bare(db.collection("rows").get(urn)) == {"n": 1}
    assert list(map(bare, db.collection("rows", model="document").get_many(iter(["a", "z"])))) == [{"n": 1}, None]
    assert db.collection("rows").patch("a", {"n": 2}, idempotency_key=urn.namespace).key == "a"
    assert db.collection("rows").insert({"_key": "b"}).key == "b"
    assert db.collection("rows").put_many({"_key": f"k{n}"} for n in range(1500)) == 1500
    assert db.collection("rows").delete_many(["b", "z"]) == 1
    rows = db.collection("rows")
    assert (rows.delete("a"), rows.count()) == (True, 1500)
    db.drop_collection("rows")
    db.create_collection("rows", "vector")
    rows.put("a", {})
    assert db.get("vector", "rows", "a") == {}


def test_put_many_derives_the_keys_that_insert_does(db: Any) -> None:
    rows = table(db, "shop", "n", properties={"shop": {"default": "main"}})
    documents = [{"shop": "a,b%", "n": 2**60}, {"shop": DECOMPOSED, "n": "x"}, {"n": -1}]
    keys = [rows.insert(document).key for document in documents]
    with pytest.raises(DuplicateKey, match="rows/main,-1 already exists") as taken:
        rows.insert({"n": -1})
    assert (taken.value.key, isinstance(taken.value, AlreadyExists)) == ("main,-1", True)
    assert rows.delete_many(keys) == 3
    db.collection("rows").put_many(documents)
    assert sorted(row["_key"] for row in rows.find()) == sorted(keys)
    with pytest.raises(PutManyError, match=r"1 of 3 documents.*n is part of the primary key"):
        rows.put_many([{"shop": "s"}, {"n": "a/b"}, {"n": 5}])
    assert (rows.count(), bare(rows.get("main,a/b"))) == (5, {"n": "a/b", "shop": "main"})


def test_of_rows_with_one_primary_key_the_last_one_stays(db: Any) -> None:
    """Some name their key and some do not, over more batches than are in flight at once."""
    documents: list[dict[str, Any]] = [{"id": n % 1300, "n": n} for n in range(5500)]
    documents[1000:4000] = [{**one, "_key": str(one["id"])} for one in documents[1000:4000]]
    documents[3999] = {"_key": "only", "id": "only", "n": 3999}
    documents[0] = {"id": "only", "n": 0}
    rows = table(db, "id")
    assert rows.put_many(documents) == 5500
    assert {row["_key"]: row["n"] for row in rows.find()} == {str(one["id"]): one["n"] for one in documents}


def test_creating_may_find_a_collection_and_wait_for_an_index(db: Any) -> None:
    rows = db.collection("rows")
    made = db.create_collection("rows", "relational", exist_ok=True)
    assert db.create_collection("rows", "relational", exist_ok=True) == made == db.get_collection("rows")
    with pytest.raises(AlreadyExists, match="already exists"):
        db.create_collection("rows", "relational")
    with pytest.raises(ModelMismatch):
        db.create_collection("rows", "document", exist_ok=True)
    rows.put("a", {"n": 1})
    assert db.create_index("rows", ["n"], wait=True).state == db.get_index("rows", "n").state == "ready"


def test_results_and_errors_show_names(db: Any) -> None:
    users = db.collection("users")
    assert [done.key for done in db.batch_put("document", "users", {"alice": {"embedding": [1, 0]}}).ok] == ["alice"]
    found = db.batch_get("document", "users", ["alice", "bob"])
    assert (list(found.by_key()), found.missing_keys) == (["alice"], ["bob"])
    assert [match.key for match in users.vector_search([1, 0])] == ["alice"]
    with pytest.raises(EntityNotFound, match="users/bob"):
        users.patch("bob", {})
    with pytest.raises(DuplicateKey, match="users/alice already exists"):
        users.insert({"_key": "alice"})


def test_datetimes_and_decimals_compare_by_value(db: Any) -> None:
    noon = datetime(2026, 3, 1, 12, tzinfo=UTC)
    times = [
        noon.astimezone(timezone(timedelta(hours=9))),
        noon + timedelta(microseconds=1001),
        noon + timedelta(seconds=1),
    ]
    prices = [Decimal("9.90"), Decimal("100"), Decimal("100.01")]
    rows = db.collection("rows")
    rows.put_many({"n": n, "at": times[n], "price": prices[n], "embedding": [1, n]} for n in range(3))
    assert db.query("FOR r IN rows SORT r.at DESC RETURN r.n") == [2, 1, 0]
    assert db.query("FOR r IN rows FILTER r.at == @at RETURN [r.n, DATE_HOUR(r.at)]", at=noon) == [[0, 12]]
    assert db.query("FOR r IN rows FILTER r.price > @price RETURN r.n", price=Decimal(100)) == [2]
    assert [match.doc["n"] for match in rows.vector_search([1, 0], 3, {"at": noon})] == [0]


def test_a_hybrid_search_uses_declared_indexes_on_several_attributes(db: Any) -> None:
    notes = db.collection("notes")
    notes.put_many({"near": {"embedding": [1, 0]}, "title": {"title": "Taxes"}, "body": {"body": "A tax form"}})
    assert notes.create_index(["embedding"], type="vector", dimensions=2).state == "ready"
    assert notes.create_index(["title", "body"], type="fulltext", analyzer="text_en").state == "ready"

    def found(*names: str) -> set[str]:
        return {match.key for match in notes.vector_search([1, 0], text="tax", text_attributes=list(names))}

    assert found("title", "body") == {"near", "title", "body"}
    assert found("body") == {"near", "body"}
    notes.put("title", {"title": "Bread"})
    assert found("title", "body") == {"near", "body"}


@pytest.mark.slow
def test_arrays_of_numpy_are_lists(db: Any) -> None:
    vectors, rows = np.eye(2, dtype=np.float32), db.collection("rows")
    keys = np.array(["x", "y"])
    rows.put_many((key, {"embedding": vector}) for key, vector in zip(keys, vectors, strict=True))
    assert list(map(bare, rows.get_many(keys))) == [{"embedding": [1, 0]}, {"embedding": [0, 1]}]
    assert [match.key for match in rows.vector_search(vectors[1], np.int64(1))] == ["y"]
    assert db.query("FOR r IN rows FILTER r._key IN @keys RETURN @n", keys=keys[:1], n=np.arange(2)) == [[0, 1]]
    assert rows.delete("x", if_match=np.int64(rows.get("x")["_rev"]))
    cpu = db.collection("cpu")
    times = np.array(["2026-03-01T12:00:00.001", "2026-03-01T12:00:01"], "datetime64[ns]")
    cpu.append_points({"time": times, "load": np.array([0.5, np.inf], np.float32)})
    (series,) = cpu.query_points()
    assert (series.time, series.values) == ([1772366400001, 1772366401000], {"load": [0.5, float("inf")]})
