"""`themis export` against a real node, checked by importing its output."""

from __future__ import annotations

import csv
import io
import json
from datetime import UTC, date, datetime, time
from decimal import Decimal
from pathlib import Path
from typing import Any

import pyarrow.parquet as pq
import pytest
from msgspec import Raw

from clients.python.tests.files.test_import_command_live import Run, db, pytestmark, run, stored
from themis import ThemisClient

__all__ = ["db", "pytestmark", "run"]

USERS: dict[str, dict[str, Any]] = {
    "ann": {"name": "Ann", "age": 31, "zip": "01067", "tags": ["a", "b"], "formula": "=1+1"},
    "bob": {"name": "Jürgen", "height": 1.755, "active": True, "formula": "'=1", "at": {"city": "Köln"}},
    "cem": {"name": "-", "empty": "", "formula": "+49 170 1", "active": False, "big": 2**60},
}


@pytest.fixture
def users(db: ThemisClient) -> dict[str, Any]:
    db.batch_put("document", "users", USERS).raise_for_errors()
    return USERS


@pytest.mark.parametrize("name", ["u.csv", "u.tsv", "u.jsonl.gz", "u.json", "u.xlsx", "u.parquet", "u.csv.zst"])
def test_what_is_exported_comes_back_as_it_was(name: str, users: dict[str, Any], run: Run, db: ThemisClient) -> None:
    run("export", name, "-c", "users")
    run("import", name, "-c", "again", "--yes")
    assert stored(db, "again") == users
    assert "--overwrite" in run("export", name, "-c", "users", status=1).stderr


def test_a_query_may_be_exported_for_a_spreadsheet(users: dict[str, Any], run: Run) -> None:
    query = "FOR u IN users SORT u.name RETURN {name: u.name, height: u.height, formula: u.formula}"
    text = run("export", "-q", query, "--format", "csv", "--separator", ";", "--decimal", ",").stdout
    assert list(csv.reader(io.StringIO(text), delimiter=";")) == [
        ["name", "height", "formula"],
        ["'-", "", "'+49 170 1"],
        ["Ann", "", "'=1+1"],
        ["Jürgen", "1,7550", "''=1"],
    ]
    assert json.loads(run("export", "-q", "RETURN 1 + 1").stdout) == 2


def test_a_sql_result_keeps_its_digits(run: Run) -> None:
    query = "SELECT 12345678901234567890.10 AS total, DATE '2026-01-02' AS day, '=1+1' AS formula"
    text = run("export", "--sql", query, "--format", "csv").stdout
    assert text.split() == ["total,day,formula", "12345678901234567890.10,2026-01-02,'=1+1"]
    assert run("export", "--sql", f"{query} WHERE false", "--format", "csv").stdout.split() == ["total,day,formula"]


def test_a_sql_result_keeps_its_types_in_parquet(run: Run, db: ThemisClient, tmp_path: Path) -> None:
    query = """SELECT 19.90::NUMERIC(12, 2) AS total, DATE '2026-01-02' AS day, TIME '10:30' AS opens,
        TIMESTAMPTZ '2026-01-02 03:00:00Z' AS sent, [1.50] AS prices, INTERVAL '1 month 90 seconds' AS term,
        '{"a":1}'::JSON AS extra, NULL AS nothing, range AS n FROM range"""
    for name, count in {"none": 0, "one": 1, "many": 2500}.items():
        run("export", f"{name}.parquet", "--sql", f"{query}({count})")
    none, many = (pq.read_table(tmp_path / f"{name}.parquet") for name in ("none", "many"))
    assert (len(none), none.schema, str(many["total"].type)) == (0, many.schema, "decimal128(12, 2)")
    assert many["n"].to_pylist() == list(range(2500))
    times = [date(2026, 1, 2), time(10, 30), datetime(2026, 1, 2, 3, tzinfo=UTC)]
    assert list(many.to_pylist()[0].values())[:6] == [Decimal("19.90"), *times, [Decimal("1.50")], "P1M0DT90S"]
    run("import", "one.parquet", "-c", "again", "--yes")
    assert db.query("FOR r IN again RETURN [r.total, r.day, r.extra]") == [[19.9, "2026-01-02", {"a": 1}]]
    assert "cast it to JSON" in run("export", "x.parquet", "--sql", "SELECT [INTERVAL 1 DAY]", status=1).stderr
    late = "SELECT if(range < 9000, range, error('too far')) FROM range(10000)"
    assert "too far" in run("export", "x.parquet", "--sql", late, status=1).stderr
    assert not list(tmp_path.glob("x*"))


def test_what_fails_leaves_no_file(run: Run, tmp_path: Path) -> None:
    run("export", "x.csv", "-c", "nothing", status=1)
    assert "--format" in run("export", "x.doc", "-c", "nothing", status=1).stderr
    assert not list(tmp_path.glob("x*"))


def test_numbers_keep_their_digits(run: Run, db: ThemisClient) -> None:
    amounts = {"a": "19.90", "b": "7.000000000000000321", "c": "123456789012345678901234e0"}
    db.collection("wallets").put("w", {name: Raw(text) for name, text in amounts.items()} | {"d": [Raw("0.50")]})

    for kind in ("jsonl", "csv"):
        run("export", f"w.{kind}", "-c", "wallets")
        run("import", f"w.{kind}", "-c", kind, "--yes")
        found = db.query(f"FOR w IN {kind} FOR x IN [w.a, w.b, w.c, w.d[0]] RETURN DECIMAL_STRING(x)")
        assert found == [*[text.removesuffix("e0") for text in amounts.values()], "0.50"]
    assert run("export", "-q", "FOR w IN wallets RETURN w.a").stdout == "19.90\n"
    for kind in ("parquet", "xlsx"):
        run("export", f"w.{kind}", "-c", "wallets")
        run("import", f"w.{kind}", "-c", kind, "--yes")
        query = "FOR w IN wallets FOR x IN @@c RETURN [w.a, w.b, w.c, w.d] == [x.a, x.b, x.c, x.d]"
        assert db.query(query, {"@c": kind}) == [True]
