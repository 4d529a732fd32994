"""Generated attributes on every write path, also in primary keys, against a real node."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, date, datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen
from uuid import UUID

import pytest

import themis
from themis import BadRequest, Database, DuplicateKey, PutManyError, SchemaViolation
from themis_cli.main import main

Rows = list[dict[str, Any]]
GENERATED = {
    "id": "sequence:ids",
    "number": "sequence:numbers",
    "token": "uuid",
    "at": "now",
    "local": "now_without_zone",
    "day": "today",
    "text": "now_sql",
}


@pytest.fixture
def db(endpoint: str, namespace: str) -> Iterator[Database]:
    with themis.connect(f"{endpoint}/{namespace}") as database:
        yield database


def create(db: Database, key: list[str], *, is_constrained: bool = False) -> None:
    db.admin.create_collection("t", "relational")
    schema = {"required": [*GENERATED], "properties": {"id": {"type": "integer"}, "site": {"default": "a,b"}}}
    db.admin.set_schema("t", schema, primary_key=key or None, generated=GENERATED)
    if is_constrained:
        db.admin.create_index("t", ["n"], unique=True)


def post(db: Database, row: dict[str, Any], **headers: str) -> str:
    url = f"{db.client.endpoints[0]}/namespaces/{db.namespace}/collections/t/entities"
    with urlopen(Request(url, json.dumps(row).encode(), {"Content-Type": "application/json", **headers})) as reply:
        return str(json.load(reply)["urn"])


def in_transaction(write: Callable[[Any, Rows], object]) -> Callable[[Database, Rows], None]:
    def run(db: Database, rows: Rows) -> None:
        def attempt(transaction: Any) -> Any:
            write(transaction, rows)
            return transaction.query(everything)

        everything = "FOR r IN t SORT r.n RETURN UNSET(r, '_rev')"
        assert db.transaction(attempt) == db.query(everything)

    return run


def import_file(db: Database, rows: Rows) -> None:
    Path("rows.jsonl").write_text("".join(f"{json.dumps(row)}\n" for row in rows))
    target = ["--collection=t", f"--url={db.client.endpoints[0]}", f"--namespace={db.namespace}"]
    assert main(["import", "rows.jsonl", *target]) == 0


def returning(db: Database, rows: Rows) -> None:
    new = db.query("FOR r IN @rows INSERT r INTO t RETURN NEW", {"rows": rows})
    assert db.query("FOR r IN t SORT r.n RETURN r") == new


INSERT = "FOR r IN @rows INSERT r INTO t"
PATHS: dict[str, Callable[[Database, Rows], object]] = {
    "insert": lambda db, rows: [db.collection("t").insert(row) for row in rows],
    "post": lambda db, rows: [post(db, row) for row in rows],
    "put_many": lambda db, rows: db.collection("t").put_many(rows),
    "import": import_file,
    "one insert": lambda db, rows: [db.query("INSERT @r INTO t RETURN NEW.id", {"r": row}) for row in rows],
    "inserts": lambda db, rows: db.query(INSERT, {"rows": rows}),
    "returning": returning,
    "subquery": lambda db, rows: db.query("FOR r IN @rows RETURN (INSERT r INTO t RETURN NEW)", {"rows": rows}),
    "upsert": lambda db, rows: db.query("FOR r IN @rows UPSERT {n: r.n} INSERT r UPDATE {} IN t", {"rows": rows}),
    "script": lambda db, rows: db.run_script(f"{INSERT}; RETURN LENGTH(t)", {"rows": rows}),
    "transaction": in_transaction(lambda tx, rows: [tx.collection("t").insert(row) for row in rows]),
    "transaction put_many": in_transaction(lambda tx, rows: tx.collection("t").put_many(rows)),
    "transaction query": in_transaction(lambda tx, rows: tx.query(INSERT, {"rows": rows})),
}


@pytest.mark.parametrize("path", PATHS)
@pytest.mark.parametrize(
    ("key", "is_constrained"),
    [
        pytest.param(["id"], False, id="serial"),
        pytest.param(["site", "at", "token", "id"], True, id="composite"),
        pytest.param([], False, id="none", marks=pytest.mark.full),
        pytest.param(["token"], True, id="uuid", marks=pytest.mark.full),
    ],
)
def test_every_write_path_generates_values(
    db: Database, path: str, key: list[str], is_constrained: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    create(db, key, is_constrained=is_constrained)
    began = datetime.now(UTC) - timedelta(milliseconds=1)

    PATHS[path](db, [{"n": n} for n in (1, 2, 3)])

    rows = db.query("FOR r IN t SORT r.n RETURN r")
    assert [(row["n"], row["id"], row["number"]) for row in rows] == [(1, 1, 1), (2, 2, 2), (3, 3, 3)]
    assert len({UUID(row["token"]) for row in rows}) == 3
    for row in rows:
        at, local, day = datetime.fromisoformat(row["at"]), datetime.fromisoformat(row["local"]), row["day"]
        assert began <= min(at, local.replace(tzinfo=UTC)) <= max(at, local.replace(tzinfo=UTC)) <= datetime.now(UTC)
        bound = db.query("RETURN @v", {"v": [at, local, date.fromisoformat(day)]})
        assert bound == [[row["at"], row["local"], day]]
        assert row["text"] == str(datetime.fromisoformat(row["text"])) >= f"{began:%Y-%m-%d %H:%M:%S}"
        assert not key or row["_key"] == ",".join(str(row[one]).replace(",", "%2C") for one in key)


def test_an_import_says_that_rows_without_their_key_get_new_ones(db: Database, tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    create(db, ["id"])

    for rows, is_warned in (([{"id": 9}], False), ([{"id": 8}, {"n": 1}], True)):
        import_file(db, rows)
        assert ("importing it again stores them twice" in capsys.readouterr().err) == is_warned


def test_an_import_of_rows_without_their_key_does_not_resume(db: Database, tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    monkeypatch.setattr("themis_cli.files.checkpoint.Checkpoint.delete", lambda checkpoint: checkpoint.flush())
    create(db, ["id"])
    import_file(db, [{"n": 1}, {"n": 2}])

    target = ["--collection=t", f"--url={db.client.endpoints[0]}", f"--namespace={db.namespace}"]
    assert main(["import", "rows.jsonl", *target]) == 1
    assert "cannot resume" in capsys.readouterr().err
    assert db.query("RETURN LENGTH(t)") == [2]


def test_given_values_stay_and_a_key_supplies_its_own(db: Database) -> None:
    create(db, ["id"])
    rows = db.collection("t")
    rows.put(70, {"n": 1})
    rows.insert({"n": 2, "id": 80, "number": 5})
    rows.insert({"n": 3, "id": None})
    db.query("INSERT {n: 4, id: null} INTO t")
    db.query("REPLACE '80' WITH {n: 2, number: 6} IN t")
    rows.update(90, set={"n": 5}, upsert=True)
    assert db.query("FOR r IN t SORT r.n RETURN [r.id, r.number]") == [[70, 1], [80, 6], [1, 2], [2, 3], [90, 4]]
    with pytest.raises(SchemaViolation, match="id is part of the primary key, and is missing"):
        rows.put("alice", {})


def test_a_uuid_key_may_be_given(db: Database) -> None:
    create(db, ["token"])
    first, second, third = (str(UUID(int=n, version=4)) for n in range(3))
    db.collection("t").insert({"token": first})
    db.query("INSERT {token: @token} INTO t", {"token": second})
    post(db, {"token": third})
    assert db.query("FOR r IN t SORT r.token RETURN r._key") == [first, second, third]


@pytest.mark.parametrize("key", [["id"], ["token", "at"], []])
def test_a_repeated_insert_writes_one_row(db: Database, key: list[str]) -> None:
    create(db, key)
    writes: list[Callable[[int, str], object]] = [
        lambda n, name: post(db, {"n": n}, **{"Idempotency-Key": name}),
        lambda n, name: db.collection("t").insert({"n": n}, idempotency_key=name),
        lambda n, name: db.query("INSERT {n: @n} INTO t RETURN NEW", {"n": n}, idempotency_key=name),
    ]
    for n, write in enumerate(writes * 8):  # the two requests of an insert meet on one shard in some of them
        assert write(n, f"{db.namespace}-{n}") == write(n, f"{db.namespace}-{n}")
    assert db.query("FOR r IN t SORT r.n RETURN r.n") == list(range(24))


def test_a_generated_key_never_replaces_a_row(db: Database) -> None:
    create(db, ["id"])
    rows = db.collection("t")
    rows.put_many({str(n): {"old": True} for n in (1, 2, 3)})
    with pytest.raises(DuplicateKey):
        rows.insert({})
    with pytest.raises(PutManyError):
        rows.put_many([{}])
    with pytest.raises(DuplicateKey):
        db.transaction(lambda transaction: transaction.collection("t").put_many([{}]))
    assert db.query("FOR r IN t RETURN r.old") == [True] * 3


def test_concurrent_writers_get_distinct_numbers(db: Database) -> None:
    create(db, ["id"])
    writers = [PATHS[path] for path in ("insert", "post", "put_many", "inserts")] * 2
    with ThreadPoolExecutor(len(writers)) as pool:
        list(pool.map(lambda write: write(db, [{}] * 5), writers))
    for attribute in ("id", "number"):
        assert db.query(f"FOR r IN t SORT r.{attribute} RETURN r.{attribute}") == list(range(1, 41))


def test_rows_that_are_skipped_leave_the_others_their_numbers(db: Database) -> None:
    create(db, ["id"], is_constrained=True)
    db.query("FOR n IN [1, 2, 2, 3, 1] INSERT {n} INTO t OPTIONS {ignoreErrors: true}")
    assert db.query("FOR r IN t SORT r.n RETURN [r.n, r.id]") == [[1, 1], [2, 2], [3, 4]]


@pytest.mark.full
@pytest.mark.parametrize(("path", "is_constrained"), [("inserts", False), ("upsert", True), ("put_many", True)])
def test_a_large_load_takes_its_numbers_in_blocks(db: Database, path: str, is_constrained: bool) -> None:
    create(db, ["id"], is_constrained=is_constrained)
    db.admin.create_collection("_sequences", "document", change_feed=True)
    PATHS[path](db, [{"n": n} for n in range(12_000)])
    (counts,) = db.query(
        "FOR r IN t COLLECT AGGREGATE a = COUNT_DISTINCT(r.id), b = COUNT_DISTINCT(r.number) RETURN [a, b]"
    )
    assert counts == [12_000, 12_000]
    assert len(list(db.changes("_sequences", since="start", follow=False))) < 100


def test_values_that_make_no_name(db: Database) -> None:
    create(db, ["site", "id"])
    post(db, {"site": "a/b"})
    db.query("INSERT {site: 'a/b'} INTO t")
    assert db.query("FOR r IN t SORT r.id RETURN r.id") == [1, 2]
    with pytest.raises(SchemaViolation, match="with all those values"):
        db.collection("t").insert({"site": "a/b"})


def test_an_exhausted_sequence_refuses_the_write(db: Database) -> None:
    create(db, ["id"])
    db.collection("_sequences").put("ids", {"value": 2**53 - 2})
    assert db.collection("t").insert({}).key == str(2**53 - 1)
    with pytest.raises(SchemaViolation, match="correct _sequences/ids"):
        db.collection("t").insert({})


@pytest.mark.parametrize("kind", ["sequence:", "sequence:a b", "sequence", "tomorrow"])
def test_an_unknown_generator_is_refused(db: Database, kind: str) -> None:
    db.admin.create_collection("t", "relational")
    with pytest.raises(BadRequest, match="sequence:NAME"):
        db.admin.set_schema("t", {}, generated={"a": kind})
