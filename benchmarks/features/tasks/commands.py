"""The `themis` command beside MongoDB's tools, each with the start of its process."""

from __future__ import annotations

import csv
import json
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any, Final

import polars

from benchmarks.features import data
from benchmarks.features.calls import DB, by_key
from benchmarks.features.data import ORDERS, PAYMENTS, Document
from benchmarks.features.trial import Task, Trial

_COLUMNS: Final = ("n", "customer", "email", "state", "total")


def _json_lines(text: str) -> list[Any]:
    return [json.loads(line) for line in text.splitlines()]


def _by_number(rows: list[Document]) -> list[Document]:
    return sorted(rows, key=lambda row: row["n"])


def _without_keys(rows: list[Document]) -> list[Document]:
    return [{name: value for name, value in row.items() if name != "_key"} for row in rows]


def _write_json_lines(file: Path, rows: list[Document]) -> None:
    file.write_text("".join(f"{json.dumps(row)}\n" for row in rows), encoding="utf-8")


def _write_csv(file: Path, rows: list[Document]) -> None:
    with file.open("w", encoding="utf-8", newline="") as stream:
        csv.writer(stream).writerows([_COLUMNS, *(row.values() for row in rows)])


def _write_parquet(file: Path, rows: list[Document]) -> None:
    polars.DataFrame(rows).write_parquet(file)


def _import(suffix: str, write: Callable[[Path, list[Document]], None], trial: Trial) -> None:
    file, scratch = trial.folder / f"rows.{suffix}", trial.scratch
    rows = _without_keys((data.orders if suffix == "jsonl" else data.payments)(trial.size))
    write(file, rows)
    flags = ["--type=csv", "--headerline"] if suffix == "csv" else []
    call = DB.command("import", str(file), "-c", scratch.name, "--yes")
    trial.time([call.beside(DB.command("mongoimport", "-c", scratch.name, *flags, str(file)))])
    trial.do(scratch.find({}).returns(rows, _by_number))


def _export(suffix: str, read: Callable[[Path], list[Document]], trial: Trial) -> None:
    fixture = ORDERS if suffix == "jsonl" else PAYMENTS
    file, name = trial.folder / f"rows.{suffix}", trial.stored(fixture).name
    flags = ["--type=csv", f"--fields=_id,{','.join(_COLUMNS)}"] if suffix == "csv" else []
    call = DB.command("export", str(file), "-c", name)
    call = call.beside(DB.command("mongoexport", "-c", name, *flags, f"--out={file}"))
    trial.time([call.returns(_without_keys(fixture.documents(trial.size)), lambda _: _by_number(read(file)))])


def _shell(trial: Trial) -> None:
    trial.stored(ORDERS)
    call = DB.command("shell", "-c", "FOR o IN orders RETURN o")
    trial.time([call.returns(data.orders(trial.size), lambda text: by_key(_json_lines(text)))])


def _changes(trial: Trial) -> None:
    call = DB.command("changes", trial.stored(ORDERS).name, "--since", "start", "--no-follow")
    expected = [{"document": order} for order in _without_keys(data.orders(trial.size))]
    trial.time([call.returns(expected, lambda text: sorted(_json_lines(text), key=lambda change: change["key"]))])


def _keep_unmanaged(trial: Trial) -> None:
    trial.do(DB.alter_namespace(managed=False))  # the other tasks create their collections by writing


def _apply_schema(trial: Trial) -> None:
    file, scratch = trial.folder / "schema.json", trial.scratch
    trial.fill(scratch, data.payments(trial.size))
    wanted = {"model": "document", "schema": {"required": ["email"]}, "indexes": {"by_email": {"fields": ["email"]}}}
    file.write_text(json.dumps({"collections": {scratch.name: wanted}}), encoding="utf-8")
    _keep_unmanaged(trial)
    trial.time([DB.command("schema", "apply", str(file), "--partial")])
    text = f"FOR p IN {scratch.name} FILTER p.email == 'a' RETURN p"
    trial.do(DB.explain(text, {}).returns(True, lambda plan: "by_email" in plan))


def _migrate(trial: Trial) -> None:
    scratch = trial.scratch
    trial.fill(scratch, data.payments(trial.size))
    text = f"FOR p IN {scratch.name} UPDATE p WITH {{currency: 'EUR'}} IN {scratch.name};"
    (trial.folder / "001_currency.aql").write_text(text, encoding="utf-8")
    _keep_unmanaged(trial)
    trial.time([DB.command("migrate", str(trial.folder))])
    trial.do(scratch.count({"currency": "EUR"}).returns(trial.size))
    trial.do(DB.drop_collection("_migrations"))


def _convert(trial: Trial) -> None:
    scratch, payments = trial.scratch, data.payments(trial.size)
    trial.fill(scratch, (row | {"total": f"{row['total']:.2f}"} for row in payments))
    trial.time([DB.command("convert", scratch.name, "--decimal", "total")])
    trial.do(scratch.find({}).returns(payments, by_key))


def _read_json_lines(file: Path) -> list[Document]:
    return _json_lines(file.read_text(encoding="utf-8"))


TASKS: Final = (
    Task("import JSON lines", "command", partial(_import, "jsonl", _write_json_lines)),
    Task("import CSV", "command", partial(_import, "csv", _write_csv)),
    Task("import Parquet", "command", partial(_import, "parquet", _write_parquet), has_peer=False),
    Task("export JSON lines", "command", partial(_export, "jsonl", _read_json_lines)),
    Task("export CSV", "command", partial(_export, "csv", lambda file: polars.read_csv(file).to_dicts())),
    Task(
        "export Parquet",
        "command",
        partial(_export, "parquet", lambda file: polars.read_parquet(file).to_dicts()),
        has_peer=False,
    ),
    Task("shell, all documents", "command", _shell, has_peer=False),
    Task("changes --since start", "command", _changes, has_peer=False),
    Task("schema apply, with an index", "command", _apply_schema, has_peer=False),
    Task("migrate, all documents", "command", _migrate, has_peer=False),
    Task("convert decimals", "command", _convert, has_peer=False),
)
