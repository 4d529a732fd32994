"""A copy is one schema change, whose rows are loaded as sorted runs."""

from __future__ import annotations

import sqlite3
import tracemalloc
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.databases.conftest import Copy, names, omitted, requests_of, stored
from themis import ForeignKeyViolation, ThemisClient, UniqueViolation
from themis_cli.databases import target
from themis_cli.databases.target import Target
from themis_cli.databases.transfer import Transfer
from themis_cli.files import pieces
from themis_cli.files.batch_writer import BatchWriter
from themis_cli.schema import staged_change

NUMBERS = "WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < {})"


def save(script: str) -> str:
    Path("source.db").unlink(missing_ok=True)
    with closing(sqlite3.connect("source.db")) as connection:
        connection.executescript(script)
    return "source.db"


def cycle(age: str, more: str = "") -> str:
    return save(
        "".join(
            f"CREATE TABLE {name} (id INT PRIMARY KEY, up INT REFERENCES {other}, age TEXT {more});"
            f"INSERT INTO {name} VALUES (1, 1, '{age}');"
            for name, other in ("ab", "ba")
        )
    )


def state(db: ThemisClient) -> Any:
    return {
        one.name: (one.id, db.get_schema(one.name), db.list_indexes(one.name), stored(db, one.name))
        for one in db.list_collections()
    }


def ages(db: ThemisClient) -> list[str]:
    return [row["age"] for name in "ab" for row in stored(db, name).values()]


def interrupt(*_: object, **__: object) -> None:
    raise KeyboardInterrupt


@pytest.mark.parametrize(
    ("owner", "step", "is_killed"),
    [
        (BatchWriter, "put", False),
        (Transfer, "compare", True),
        pytest.param(staged_change, "commit", False, marks=pytest.mark.full),
    ],
)
def test_an_interrupted_replacement_changes_nothing(
    owner: Any, step: str, is_killed: bool, copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    copy(cycle("old", "UNIQUE"))
    before = state(db)
    with monkeypatch.context() as patch:
        patch.setattr(owner, step, interrupt)
        if is_killed:
            patch.setattr(Target, "abandon", lambda _: None)
        said = copy(cycle("new"), "--replace", status=130)

    assert ("no collection was changed" in said) != is_killed
    assert len(staged_change.unfinished(db)) == is_killed
    assert state(db) == before
    with pytest.raises(UniqueViolation):
        db.collection("a").insert({"id": 2, "age": "old"})
    assert ("Starting over" in copy("source.db", "--replace")) == is_killed
    assert (ages(db), names(db), staged_change.unfinished(db)) == (["new", "new"], {"a", "b"}, [])
    db.collection("a").insert({"id": 2, "age": "new"})
    with pytest.raises(ForeignKeyViolation):
        db.collection("b").delete("1")


def test_an_interruption_after_the_commit_says_what_is_in_force(
    copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    copy(cycle("old"))
    monkeypatch.setattr(staged_change, "wait_for_end", interrupt)
    said = copy(cycle("new"), "--replace", status=130)
    assert ages(db) == ["new" if "already published" in said else "old"] * 2


def test_a_copy_whose_job_is_canceled_leaves_nothing(
    copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    put = BatchWriter.put

    def cancel_then_put(writer: BatchWriter, items: Any) -> Any:
        staged_change.cancel(db, *staged_change.unfinished(db))
        return put(writer, items)

    monkeypatch.setattr(BatchWriter, "put", cancel_then_put)
    assert "no collection was changed" in copy(cycle("new"), status=1)
    assert not names(db)


def test_a_table_takes_at_most_two_catalog_changes(copy: Copy, db: ThemisClient) -> None:
    def entries() -> int:
        """Counts all changes of the metadata, also those of jobs."""
        details = db.admin_node(db.admin_nodes().items[0].node_id).details
        assert details is not None
        return next(group.applied for group in details.groups if group.shard_id == "metadata")

    tables = 16
    script = """CREATE TABLE t{0} (id INTEGER PRIMARY KEY, up INT REFERENCES t{1}, a TEXT UNIQUE, b INT CHECK (b > 0));
        CREATE INDEX i{0} ON t{0} (b); INSERT INTO t{0} VALUES (1, 1, 'a', 1);"""
    file = save("".join(script.format(n, n // 2) for n in range(tables)))
    before = entries()
    said = copy(file)
    assert 0 < entries() - before <= 2 * tables
    assert not omitted(said)
    assert (db.get_schema("t9").state, {index.state for index in db.list_indexes("t9")}) == ("valid", {"ready"})


def test_a_long_comparison_keeps_the_change_alive(
    copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(target, "_KEEP_ALIVE_S", 0)
    before = requests_of(db, "putByKey") + requests_of(db, "putEntity")
    copy(cycle("new"))
    assert (requests_of(db, "putByKey") + requests_of(db, "putEntity") - before, ages(db)) == (2, ["new", "new"])


def large(rows: int) -> str:
    return save(f"""CREATE TABLE t (id INT PRIMARY KEY, mail TEXT UNIQUE, part INT, text TEXT);
        CREATE INDEX parts ON t (part);
        {NUMBERS.format(rows)} INSERT INTO t SELECT n, 'm' || n, n % 500, 'é"' || hex(zeroblob(500)) FROM numbers""")


def test_only_the_rows_that_runs_leave_are_written(copy: Copy, db: ThemisClient) -> None:
    file, before = large(1500), requests_of(db, "batchPut")
    with closing(sqlite3.connect(file)) as source, source:
        source.execute("INSERT INTO t VALUES (0, 'm0', 7, hex(zeroblob(600000)))")
    said = copy(file, "--rejects", "bad.jsonl", status=1)

    assert (omitted(said), requests_of(db, "batchPut") - before) == ({"1 rejected rows of t"}, 1)
    assert '"row":1501' in Path("bad.jsonl").read_text()
    assert db.query("FOR r IN t FILTER r.part == 7 SORT r.id RETURN r.id") == [7, 507, 1007]
    with pytest.raises(UniqueViolation):
        db.collection("t").insert({"id": 0, "mail": "m1500"})


@pytest.mark.full
def test_memory_does_not_grow_with_the_rows(copy: Copy, monkeypatch: pytest.MonkeyPatch) -> None:
    def peak_bytes(rows: int) -> int:
        file = large(rows)
        tracemalloc.start()
        try:
            copy(file, "--replace")
            return tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()

    monkeypatch.setattr(pieces, "PIECE_BYTES", 1 << 20)
    peak_bytes(10)  # the first copy imports modules
    assert peak_bytes(4000) * 1.3 > peak_bytes(12_000)
