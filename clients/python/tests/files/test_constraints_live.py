"""Loads into collections with constraints: rows count in their order, and an export always fits."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.files.test_round_trip_live import FORMATS, Themis, db, pytestmark, themis
from themis import DocumentCollection, ForeignKeyDefinition, PutManyError, ThemisClient
from themis_cli.files import deferred_rows, reader
from themis_cli.files.batch_writer import BatchWriter
from themis_cli.files.definition import set_foreign_keys
from themis_cli.files.errors import FileError

__all__ = ["db", "pytestmark", "themis"]

Rows = list[dict[str, Any]]


@pytest.fixture(autouse=True)
def small_batches(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reader.batched, "__defaults__", (7,))
    monkeypatch.setattr("themis_cli.files.json_values.CHUNK_ROWS", 7)
    monkeypatch.setattr(deferred_rows, "CHUNK_ROWS", 7)
    monkeypatch.setattr(deferred_rows, "_TRANSACTION_ROWS", 12)
    monkeypatch.setattr("themis._flows.put_many._ITEMS", 7)
    monkeypatch.setattr("themis._flows.batch.BATCH_ITEMS_MAX", 7)


def create(db: ThemisClient, name: str, *references: str, schema: Any = None, **table: Any) -> None:
    db.create_collection(name, "document")
    keys = [ForeignKeyDefinition(fields=fields.split(), references=name) for fields in references]
    db.set_schema(name, schema or {}, foreign_keys=keys, **table)


def load(themis: Themis, rows: Rows, *flags: str, status: int = 0) -> list[int]:
    """Import into `t`, and return the numbers of the rejected rows."""
    Path("t.jsonl").write_text("\n".join(map(json.dumps, rows)))
    themis("import", "t.jsonl", "-c", "t", "--rejects", "rejects", *flags, status=status)
    return sorted(json.loads(line)["row"] for line in Path("rejects").read_text().splitlines())


def by_key(rows: Any) -> dict[str, Any]:
    """Rows, or the documents of a collection, without their revisions."""
    found = rows.iterate() if isinstance(rows, DocumentCollection) else rows
    return {row["_key"]: {name: value for name, value in row.items() if name != "_rev"} for row in found}


def ring(name: str, size: int) -> Rows:
    return [{"_key": f"{name}{n}", "next": f"{name}{(n + 1) % size}"} for n in range(size)]


@pytest.mark.slow
@pytest.mark.parametrize("way", ["import", "put_many", "batch_put"])
def test_the_first_row_gets_a_unique_value(way: str, themis: Themis, db: ThemisClient) -> None:
    table = db.collection(db.create_collection("t", "document").name)
    db.create_index("t", ["seat"], unique=True)
    rows: Rows = [{"_key": f"r{n}", "seat": n // 14 * 7 + n % 7} for n in range(7, 91)]
    if way == "import":
        load(themis, rows, status=1)
    elif way == "batch_put":
        assert db.batch_put("document", "t", {row["_key"]: {"seat": row["seat"]} for row in rows}).ordered
    else:
        with pytest.raises(PutManyError):
            table.put_many(rows)
    assert by_key(table) == by_key({row["seat"]: row for row in reversed(rows)}.values())


def test_put_many_keeps_the_order_of_rows_with_and_without_keys(db: ThemisClient) -> None:
    create(db, "t", "after", primary_key=["id"])
    rows = [{"id": n, "after": n - 1 if n else None, **({"_key": str(n)} if n % 2 else {})} for n in range(40)]
    assert db.collection("t").put_many(rows) == 40


def test_merged_and_new_rows_take_unique_values_in_order(themis: Themis, db: ThemisClient) -> None:
    db.put("document", "t", "a", {"seat": 1, "kept": True})
    db.create_index("t", ["seat"], unique=True)
    seats = [("a", 2), ("b", 1), ("c", 2), ("a", 3), ("d", 2), ("no/key", 9)]
    assert load(themis, [{"_key": key, "seat": seat} for key, seat in seats], "--on-duplicate", "merge", status=1) == [
        3,
        6,
    ]
    assert list(db.batch_get("document", "t", [*"abd"])) == [{"seat": 3, "kept": True}, {"seat": 1}, {"seat": 2}]


@FORMATS
def test_an_export_fits_a_table_like_its_own(form: str, themis: Themis, db: ThemisClient) -> None:
    state = {"anyOf": [{"type": "string"}, {"type": "null"}], "default": "new"}
    schema = {"required": ["up", "note"], "properties": {"up": {"type": ["integer", "null"]}, "state": state}}
    for name in ("source", "t"):
        create(db, name, "org up", "org link.mate", schema=schema, primary_key=["org", "id"], generated={"at": "now"})
    with db.transaction() as transaction:
        for n in range(30):
            row = {"org": "a,%", "id": n, "up": n // 3 or None, "link": {"mate": n ^ 1}, "note": None}
            transaction.collection("source").insert({**row, "state": None} if n % 2 else row)
    themis("export", f"t.{form}", "-c", "source")
    for name in ("t", "t", "new"):
        themis("import", f"t.{form}", "-c", name)
        assert by_key(db.collection(name)) == by_key(db.collection("source"))


@pytest.mark.parametrize(
    "schema", [{}, {"required": ["next"]}, {"required": ["next"], "properties": {"next": {"type": "string"}}}]
)
def test_cycles_of_any_size_are_imported(schema: Any, themis: Themis, db: ThemisClient) -> None:
    create(db, "t", "next", schema=schema)
    rows = [{"_key": "tail", "next": "c5"}, *ring("a", 12), *ring("b", 13), *ring("c", 30), *ring("d", 1)]
    assert load(themis, rows) == []
    assert by_key(db.collection("t")) == by_key(rows)


def test_orphans_are_rejected_and_no_deferred_row_overwrites_a_later_one(themis: Themis, db: ThemisClient) -> None:
    create(db, "t", "next", "other")
    (a0, a1), (b0, b1) = ring("a", 2), ring("b", 2)
    bad = [{"_key": "twice", "next": "a0"}, {"_key": "orphan", "next": "nobody"}, b0]
    good = [a0, *[{"_key": f"filler{n}"} for n in range(7)], a1, {"_key": "twice"}]
    rows = [*bad, *good, {**b1, "other": "orphan"}]
    assert load(themis, rows, "--on-duplicate", "replace", status=1) == [1, 2, 3, len(rows)]
    assert by_key(db.collection("t")) == by_key(good)


@pytest.mark.slow
@pytest.mark.parametrize("step", ["put", "put_drafts", "complete_drafts"])
def test_a_resumed_import_stores_its_deferred_rows(step: str, themis: Themis, db: ThemisClient) -> None:
    create(db, "t", "next")
    rows, write, calls = ring("a", 30), getattr(BatchWriter, step), iter(range(2))

    def fail_later(*arguments: Any) -> Any:
        if next(calls, None) is None:
            raise FileError("interrupted")
        return write(*arguments)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(BatchWriter, step, fail_later)
        load(themis, rows, status=1)
    assert "resuming" in themis("import", "t.jsonl", "-c", "t")
    assert by_key(db.collection("t")) == by_key(rows)


def test_deferred_foreign_keys_admit_collections_that_need_each_other(themis: Themis, db: ThemisClient) -> None:
    for name in "tu":
        db.create_collection(name, "document")
    for name, other in ("tu", "ut"):
        db.set_schema(name, {"required": ["of"]}, foreign_keys=[ForeignKeyDefinition(fields=["of"], references=other)])
        Path(f"{name}.jsonl").write_text('{"_key": "a", "of": "a"}')
    assert "--defer-foreign-keys" in themis("import", "t.jsonl", "-c", "t", status=1)
    themis("import", "t.jsonl", "-c", "t", "--defer-foreign-keys")
    themis("import", "u.jsonl", "-c", "u")
    assert [db.get("document", name, "a") for name in "tu"] == [{"of": "a"}] * 2
    assert load(themis, [{"_key": "b", "of": "nobody"}, {"_key": "c"}], status=1) == [1, 2]


def test_deferred_foreign_keys_admit_any_cycle_and_outlast_a_failure(themis: Themis, db: ThemisClient) -> None:
    create(db, "t", "next", schema={"required": ["next"], "properties": {"next": {"type": "string"}}})
    db.create_index("t", ["next"], unique=True, name="one_each")

    def remove_only(client: ThemisClient, name: str, keys: Any) -> None:
        if keys:
            raise FileError("the connection is lost")
        set_foreign_keys(client, name, keys)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("themis_cli.files.deferred_keys.set_foreign_keys", remove_only)
        load(themis, ring("a", 30), "--defer-foreign-keys", status=1)
    assert load(themis, ring("a", 30), "--defer-foreign-keys") == []
    assert by_key(db.collection("t")) == by_key(ring("a", 30))
    assert load(themis, [{"_key": "b", "next": "nobody"}], status=1) == [1]
