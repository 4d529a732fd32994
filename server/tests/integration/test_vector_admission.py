"""A declared vector index hides no document: writes refuse what it cannot find, and its creation reports the rest."""

from __future__ import annotations

import json
from uuid import uuid4

import pytest

import themis
from server.tests.process import Fleet
from themis import ForeignKeyDefinition, SchemaViolation
from themis_cli.main import main

pytestmark = [pytest.mark.core, pytest.mark.slow]

GOOD = [1, 0.5, -2e-3]
UNUSABLE = [[1, 2], [1, 2, 3, 4], [], [1, 2, None], [1, 2, "3"], [1, 2, True], [GOOD], "[1, 2, 3]", {"0": 1}, 3]
INDEX = {"type": "vector", "dimensions": 3}


@pytest.fixture(scope="module")
def endpoint(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("vectors")) as fleet:
        yield fleet.start().endpoint


@pytest.fixture
def db(endpoint):
    with themis.connect(endpoint, namespace=f"n{uuid4().hex[:8]}") as db:
        yield db


def _in_transaction(db, *steps):
    db.transaction(lambda tx: [step(tx.collection("chunks")) for step in steps])


def _batch(db, vector):
    for failure in db.client.batch_put("document", "chunks", {"new": {"v": vector}}).failed:
        raise failure.error


WRITES = {
    "put": lambda db, v: db.collection("chunks").put("new", {"v": v}),
    "insert": lambda db, v: db.collection("chunks").insert({"v": v}),
    "patch": lambda db, v: db.collection("chunks").patch("old", {"v": v}),
    "update": lambda db, v: db.collection("chunks").update("old", set={"v": v}),
    "update_where": lambda db, v: db.collection("chunks").update_where({"n": 1}, set={"v": v}),
    "batch": _batch,
    "INSERT": lambda db, v: db.query("INSERT {_key: 'new', v: @v} INTO chunks", {"v": v}),
    "UPDATE": lambda db, v: db.query("UPDATE 'old' WITH {v: @v} IN chunks", {"v": v}),
    "REPLACE": lambda db, v: db.query("FOR c IN chunks REPLACE c WITH {v: @v} IN chunks", {"v": v}),
    "UPSERT": lambda db, v: db.query("UPSERT {n: 1} INSERT {} UPDATE {v: @v} IN chunks", {"v": v}),
    "in_batches": lambda db, v: db.query("FOR n IN 1..50 INSERT {v: @v} INTO chunks", {"v": v}, in_batches=True),
    "script": lambda db, v: db.run_script("INSERT {} INTO chunks; INSERT {v: @v} INTO chunks", {"v": v}),
    "transaction": lambda db, v: _in_transaction(db, lambda c: c.put("a", {}), lambda c: c.put("new", {"v": v})),
    "its patch": lambda db, v: _in_transaction(db, lambda c: c.patch("old", {"v": v})),
    "its steps": lambda db, v: _in_transaction(db, lambda c: c.put("a", {}), lambda c: c.patch("a", {"v": v})),
    "its query": lambda db, v: db.transaction(lambda tx: tx.query("UPDATE 'old' WITH {v: @v} IN chunks", {"v": v})),
}


@pytest.mark.parametrize("constraint", ["none", "schema", "unique"])
def test_every_write_refuses_a_vector_of_another_length(db, constraint):
    chunks = db.collection("chunks")
    chunks.create_index("v", **INDEX)
    if constraint == "schema":
        db.admin.set_schema("chunks", {"properties": {"lang": {"default": "en"}}})
    if constraint == "unique":
        chunks.create_index("code", unique=True, sparse=True)
    for name, write in WRITES.items():
        db.query("FOR c IN chunks REMOVE c IN chunks")
        chunks.put("old", {"n": 1, "v": [0, 0, 1]})
        before = chunks.find()
        with pytest.raises(SchemaViolation, match="has 4 numbers, but the vector index v needs 3") as refused:
            write(db, [1, 0, 0, 0])
        assert [(one.column, one.rule) for one in refused.value.violations] == [("v", "dimensions")], name
        assert chunks.find() == before, name
        write(db, GOOD)
        assert chunks.vector_search(GOOD, 1, attribute="v")[0].doc["v"] == GOOD, name


def test_an_import_rejects_those_rows(db, endpoint, tmp_path):
    db.collection("chunks").create_index("v", **INDEX)
    rows = [{"_key": f"c{n}", "v": [1] if n == 1 else GOOD, "text": "word " * 10} for n in range(3)]
    (path := tmp_path / "chunks.jsonl").write_text("\n".join(map(json.dumps, rows)))
    rejects = tmp_path / "rejects.jsonl"
    main(["import", str(path), "-c", "chunks", "--rejects", str(rejects), "--url", f"{endpoint}/{db.namespace}"])
    assert "has 1 number, but the vector index v needs 3" in json.loads(rejects.read_text())["reason"]
    assert db.collection("chunks").count() == 2


def test_only_null_and_arrays_of_as_many_numbers_are_admitted(db):
    chunks = db.collection("chunks")
    chunks.create_index("v", **INDEX)
    for value in UNUSABLE:
        with pytest.raises(SchemaViolation):
            chunks.put("a", {"v": value})
    chunks.put_many([{"v": None}, {"other": [1]}, {"meta": {"v": [1]}}, {"v": [0, 0, 0]}])
    db.admin.drop_index("chunks", "v")
    chunks.put("a", {"v": [1]})
    assert chunks.count() == 5


def test_a_new_index_names_the_documents_that_it_cannot_find(db):
    chunks = db.collection("chunks")
    chunks.put_many({f"c{n}": {"v": [1, n, 0]} for n in range(1500)} | {"none": {}})
    chunks.put_many({"long": {"v": [1, 0, 0, 0]}, "text": {"v": "[1, 0, 0]"}})
    for _ in range(2):
        with pytest.raises(SchemaViolation, match="cannot find 2 of the documents of chunks") as failed:
            chunks.create_index("v", **INDEX)
        assert "that of long has 4 numbers" in failed.value.detail
        assert 'that of text is "[1, 0, 0]", not an array of numbers' in failed.value.detail
    assert db.admin.get_index("chunks", "v").state == "failed"
    assert chunks.vector_search([1, 0, 0], 1, attribute="v")[0].doc["_key"] == "c0"
    with pytest.raises(SchemaViolation):
        chunks.put("another", {"v": [1]})

    chunks.patch("long", {"v": [1, 0, 0]})
    chunks.delete("text")
    assert chunks.create_index("v", **INDEX).state == "ready"


def test_an_older_unusable_vector_does_not_block_the_delete_of_its_parent(db):
    db.collection("files").put("f", {})
    db.collection("chunks").put("c", {"file": "f", "v": [1]})
    key = ForeignKeyDefinition(fields=["file"], references="files", on_delete="set_null")
    db.admin.set_schema("chunks", {}, foreign_keys=[key])
    with pytest.raises(SchemaViolation):
        db.collection("chunks").create_index("v", **INDEX)
    db.collection("files").delete("f")
    assert "file" not in db.collection("chunks").get("c")

    db.admin.truncate_collection("chunks")
    assert db.admin.get_index("chunks", "v").error is None


def test_a_schema_file_that_adds_the_index_reports_them_too(db, endpoint, tmp_path, capsys):
    db.collection("chunks").put("short", {"v": [1]})
    index = {"fields": ["v"], **INDEX}
    (path := tmp_path / "schema.json").write_text(
        json.dumps({"collections": {"chunks": {"model": "document", "indexes": {"v": index}}}})
    )
    apply = ["schema", "apply", str(path), "--url", f"{endpoint}/{db.namespace}"]
    assert main(apply) == 1
    assert "that of short has 1 number" in capsys.readouterr().err
    db.collection("chunks").delete("short")
    assert main(apply) == 0
    assert db.admin.get_index("chunks", "v").state == "ready"
