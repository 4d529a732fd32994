"""`themis import` on a real node."""

from __future__ import annotations

import gzip
import importlib.util
import json
import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.terminal import Terminal
from themis import ForeignKeyDefinition, ForeignKeyViolation, SchemaViolation, ThemisClient
from themis_cli.files.batch_writer import BatchWriter
from themis_cli.files.constraints import Constraints
from themis_cli.files.errors import FileError

pytestmark = pytest.mark.skipif(
    importlib.util.find_spec("themis_server") is None, reason="themis-server is not installed"
)

THEMIS = [sys.executable, "-c", "import sys; from themis_cli.main import main; sys.exit(main())"]
USERS = "email,name,age\nann@x.org,Ann,31\nbob@x.org,Bob,24\n"

Run = Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture
def run(endpoint: str, namespace: str, tmp_path: Path) -> Run:
    """run("import", ...) runs themis in a folder of its own."""
    environment = {
        **os.environ,
        "THEMIS_ENDPOINT": endpoint,
        "THEMIS_NAMESPACE": namespace,
        "XDG_STATE_HOME": str(tmp_path / "state"),
    }

    def call(*arguments: str, stdin: str = "", status: int = 0) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(
            [*THEMIS, *arguments],
            input=stdin,
            cwd=tmp_path,
            env=environment,
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )
        assert done.returncode == status, done.stdout + done.stderr
        return done

    return call


@pytest.fixture
def db(endpoint: str, namespace: str) -> Any:
    with ThemisClient([endpoint], namespace=namespace) as client:
        yield client


def stored(db: ThemisClient, collection: str) -> dict[str, Any]:
    """All documents, by name or uuid."""
    return {found.name or found.urn.uuid: found.doc for found in db.iterate(collection)}


def test_a_key_names_documents_and_a_second_run_changes_nothing(run: Run, db: ThemisClient, tmp_path: Path) -> None:
    (tmp_path / "users.csv").write_text(USERS)
    load = ("import", "users.csv", "--collection", "users", "--key", "email")
    assert "2 stored" in run(*load).stdout
    versions = [found.version for found in db.iterate("users")]
    assert "0 stored, 2 unchanged" in run(*load).stdout
    assert versions == [found.version for found in db.iterate("users")]
    assert stored(db, "users")["ann@x.org"] == {"email": "ann@x.org", "name": "Ann", "age": 31}


def test_an_import_fails_once_its_collection_has_been_renamed(db: ThemisClient) -> None:
    created = db.create_collection("staging", model="document")
    writer = BatchWriter(db, "document", "staging", "fail", Constraints(), created.created_at)
    assert writer.put([("a", {})]).written == 1
    db.rename_collection("staging", "products")
    with pytest.raises(FileError, match="staging was renamed"):
        writer.put([("b", {})])


def test_rows_without_a_key_get_one_of_their_own_equal_ones_too(run: Run, db: ThemisClient) -> None:
    text = "a,b\n1,x\n2,y\n1,x\n1,x\n"
    assert "4 stored" in run("import", "-", "-c", "rows", stdin=text).stdout
    assert "0 stored, 4 unchanged" in run("import", "-", "-c", "rows", stdin=text).stdout
    assert sorted(document["a"] for document in stored(db, "rows").values()) == [1, 1, 1, 2]


@pytest.mark.parametrize(
    ("mode", "status", "ann"),
    [
        ("fail", 1, {"name": "Ann", "age": 31, "city": "Bonn"}),
        ("skip", 0, {"name": "Ann", "age": 31, "city": "Bonn"}),
        ("replace", 0, {"name": "Ann", "age": 32}),
        ("merge", 0, {"name": "Ann", "age": 32, "city": "Bonn"}),
    ],
)
def test_what_happens_when_a_key_is_taken(
    mode: str, status: int, ann: dict[str, Any], run: Run, db: ThemisClient, tmp_path: Path
) -> None:
    db.put("document", "users", "Ann", {"name": "Ann", "age": 31, "city": "Bonn"})
    text = "name,age\nAnn,32\nBob,24\n"
    flags = ("--key", "name", "--on-duplicate", mode, "--rejects", "no.jsonl")
    run("import", "-", "-c", "users", *flags, stdin=text, status=status)
    assert stored(db, "users") == {"Ann": ann, "Bob": {"name": "Bob", "age": 24}}
    rejected = [json.loads(line) for line in (tmp_path / "no.jsonl").read_text().splitlines()]
    assert [(one["row"], one["reason"]) for one in rejected] == [
        (2, "a different document with key Ann already exists")
    ] * status


def test_of_two_rows_with_one_key_the_last_one_replaces(run: Run, db: ThemisClient) -> None:
    rows = "".join(f"k{number % 7},{number}\n" for number in range(5000))
    run("import", "-", "-c", "t", "--key", "k", "--on-duplicate", "replace", stdin=f"k,n\n{rows}")
    assert {key: document["n"] for key, document in stored(db, "t").items()} == {
        f"k{number % 7}": number for number in range(4993, 5000)
    }


def test_invalid_rows_go_to_a_file_with_the_reason(run: Run, db: ThemisClient, tmp_path: Path) -> None:
    text = "key,n\na/b,1\n,2\nfine,3\n"
    run("import", "-", "-c", "t", "--key", "key", "--rejects", "no.jsonl", stdin=text, status=1)
    rejected = [json.loads(line) for line in (tmp_path / "no.jsonl").read_text().splitlines()]
    assert [one["row"] for one in rejected] == [2, 3]
    assert "slash" in rejected[0]["reason"]
    assert "key is empty" in rejected[1]["reason"]
    assert list(stored(db, "t")) == ["fine"]


def test_columns_may_be_named_in_another_letter_case(run: Run, db: ThemisClient) -> None:
    run("import", "-", "-c", "t", "--key", "sku", "--type", "zip=text", stdin="SKU,Zip\nA1,01067\n")
    assert stored(db, "t") == {"A1": {"SKU": "A1", "Zip": "01067"}}
    run("import", "-", "-c", "e", "--edge", "t/From", "t/to", stdin="FROM,TO\nA1,A1\n")
    assert db.query("FOR e IN e RETURN e._to") == ["t/A1"]
    two = run("import", "-", "-c", "t", "--key", "sku", stdin="SKU,Sku\nA1,B1\n", status=1)
    assert "There is no column sku. Available: SKU, Sku" in two.stderr
    twice = run("import", "-", "-c", "t", "--key", "sku", "--key", "SKU", stdin="SKU\nA1\n", status=1)
    assert "The key has the column SKU twice" in twice.stderr


def test_edges_lead_to_documents(run: Run, db: ThemisClient) -> None:
    run("import", "-", "-c", "airports", "--key", "code", stdin="code,city\nJFK,New York\nCGN,Köln\n")
    run(
        "import", "-", "-c", "flights", "--edge", "airports/start", "airports/end", stdin="start,end,km\nCGN,JFK,6034\n"
    )
    found = db.query("FOR f IN flights RETURN [DOCUMENT(f._from).city, DOCUMENT(f._to).city, f.km]")
    assert list(found) == [["Köln", "New York", 6034]]
    assert db.get_collection("flights").model == "graph"


def test_a_dry_run_shows_what_columns_become_and_writes_nothing(run: Run, db: ThemisClient) -> None:
    text = "zip;born;price\n01067;31.12.1990;1.234,50\n10115;01.02.1991;7\n"
    shown = run("import", "-", "-c", "t", "--dry-run", stdin=text).stdout
    lines = [" ".join(line.split()) for line in shown.splitlines()]
    assert "zip text 01067 · 10115" in lines
    assert "born date 31.12.1990 → 1990-12-31 · 01.02.1991 → 1991-02-01" in lines
    assert "price number 1.234,50 → 1234.5 · 7" in lines
    assert not db.health() or "t" not in [collection.name for collection in _collections(db)]


def _collections(db: ThemisClient) -> list[Any]:
    namespaces = [namespace.name for namespace in db.list_namespaces()]
    return db.list_collections() if db.namespace in namespaces else []


def test_an_ambiguous_file_is_rejected_before_anything_is_written(run: Run, db: ThemisClient) -> None:
    refused = run("import", "-", "-c", "t", "--yes", stdin="born\n01/02/2024\n", status=2)
    assert "--dates day-first" in refused.stderr
    assert "t" not in [collection.name for collection in _collections(db)]


def test_an_ambiguous_file_prompts_the_user(endpoint: str, db: ThemisClient, tmp_path: Path) -> None:
    (tmp_path / "t.csv").write_text("born,price\n01/02/2024,1.234\n")
    line = [*THEMIS, "import", str(tmp_path / "t.csv"), "-c", "t", "--url", endpoint, "--namespace", db.namespace]
    with Terminal(line, environment={"XDG_STATE_HOME": str(tmp_path)}) as person:
        assert "2024-02-01" in person.wait_for(r"Which\? ")
        person.type("9\r")
        person.wait_for(r"Which\? ")
        person.type("1\r")
        assert "--dates day-first" in person.wait_for(r"Which\? ")
        person.type("2\r")
        person.wait_for("1 stored")
    assert list(stored(db, "t").values()) == [{"born": "2024-02-01", "price": 1234}]


def test_a_dump_of_arangodb_becomes_its_collections(run: Run, db: ThemisClient, tmp_path: Path) -> None:
    dump: dict[tuple[str, int], list[dict[str, Any]]] = {
        ("users", 2): [
            {"_key": "ann", "_id": "users/ann", "_rev": "_a", "name": "Ann"},
            {"_key": "bob", "name": "Bob"},
        ],
        ("knows", 3): [{"_key": "1", "_from": "users/ann", "_to": "users/bob", "since": 2020}],
        ("nothing", 2): [],
    }
    (tmp_path / "dump").mkdir()
    for (name, type_), rows in dump.items():
        begin = tmp_path / "dump" / f"{name}_0123456789abcdef0123456789abcdef"
        begin.with_suffix(".structure.json").write_text(json.dumps({"parameters": {"name": name, "type": type_}}))
        begin.with_suffix(".data.json.gz").write_bytes(gzip.compress("\n".join(map(json.dumps, rows)).encode()))
    run("import", "dump")
    found = db.query("FOR k IN knows RETURN [DOCUMENT(k._from).name, DOCUMENT(k._to).name, k.since]")
    assert list(found) == [["Ann", "Bob", 2020]]
    assert stored(db, "users") == {"ann": {"name": "Ann"}, "bob": {"name": "Bob"}}
    assert db.get_collection("nothing").model == "document"


def test_a_file_can_become_a_table(run: Run, db: ThemisClient, tmp_path: Path) -> None:
    (tmp_path / "products.csv").write_text("sku,price,sold,since\nTEA-1,4.5,true,2024-01-31\nTEA-2,3,false,\n")

    run("import", "products.csv", "-c", "products", "--key", "sku", "--table")

    found = db.get_schema("products")
    assert found.primary_key == ["sku"]
    assert {name: one["type"] for name, one in found.schema["properties"].items()} == {
        "sku": "string",
        "price": "number",
        "sold": "boolean",
        "since": "string",
    }
    assert db.get("relational", "products", "TEA-2") == {"sku": "TEA-2", "price": 3, "sold": False}
    with pytest.raises(SchemaViolation):
        db.insert("relational", "products", {"sku": "TEA-3", "prise": 5})
    run("import", "products.csv", "-c", "products", "--key", "sku", "--table")
    assert db.query("RETURN LENGTH(products)") == [2]
    db.put("document", "notes", "n1", {})
    assert "is not a table" in run("import", "products.csv", "-c", "notes", "--table", status=1).stderr


def test_orphans_are_rejected_rows_and_an_export_keeps_its_foreign_keys(run: Run, db: Any, tmp_path: Path) -> None:
    db.put("document", "users", "ann", {})
    db.create_collection("posts", "document")
    by = ForeignKeyDefinition(fields=["by"], references="users", on_delete="cascade")
    db.set_schema("posts", {}, foreign_keys=[by, ForeignKeyDefinition(fields=["reply_to"], references="posts")])
    (tmp_path / "posts.csv").write_text("id,by\np1,ann\np2,eve\n")
    done = run("import", "posts.csv", "--collection", "posts", "--key", "id", status=1)
    assert "posts/p2 refers to users/eve, which does not exist" in done.stdout + done.stderr
    run("export", "--collection", "posts", "posts.jsonl")
    db.drop_collection("posts")
    db.drop_collection("users")

    assert "'users'" in run("import", "posts.jsonl", "--collection", "copy", status=1).stderr
    db.put("document", "users", "ann", {})
    run("import", "posts.jsonl", "--collection", "copy")
    keys = db.get_schema("copy").foreign_keys
    assert [(key.references, key.on_delete) for key in keys] == [("users", "cascade"), ("copy", "restrict")]
    with pytest.raises(ForeignKeyViolation) as raised:
        db.put("document", "copy", "p3", {"by": "eve"})
    assert (raised.value.constraint, raised.value.child, raised.value.parent) == ("fk_by", "copy/p3", "users/eve")
