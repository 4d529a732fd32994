"""Copies of SQLite files, and with them the rules of every copy: comparison, interruption and replacement."""

from __future__ import annotations

import gc
import re
import sqlite3
import tracemalloc
from contextlib import closing
from datetime import UTC, datetime
from decimal import Decimal
from itertools import product
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.databases.conftest import Copy, names, omitted, stored
from clients.python.tests.databases.key_questions import TABLES, excess_reads
from themis import ForeignKeyViolation, SchemaViolation, ThemisClient, UniqueViolation
from themis_cli.databases.digest import stored_digest
from themis_cli.databases.sql_expressions import Operand, Translator, UntranslatableError
from themis_cli.databases.urls import SourceUrl
from themis_cli.files.batch_writer import BatchWriter
from themis_cli.files.errors import FileError
from themis_cli.main import main

CYCLE = """CREATE TABLE a (id INTEGER PRIMARY KEY, b INT REFERENCES b); INSERT INTO a VALUES (1, 1);
    CREATE TABLE b (id INTEGER PRIMARY KEY, a INT REFERENCES a); INSERT INTO b VALUES (1, 1)"""
COLUMNS = {name: Operand(f"r.{name}", "text" if name == "s" else "number", (f"r.{name}",)) for name in "abs"}


def save(script: str) -> str:
    with closing(sqlite3.connect("my club?.db")) as connection:
        connection.executescript(script)
    return "my club?.db"


def test_values_and_constraints(copy: Copy, db: ThemisClient) -> None:
    file = save("""
        CREATE TABLE Members (
            _id INTEGER PRIMARY KEY AUTOINCREMENT, mail TEXT COLLATE NOCASE UNIQUE, -- a CHECK (comment
            paid BOOLEAN DEFAULT 0 CHECK (paid IN (0, 1)), seen DATETIME DEFAULT CURRENT_TIMESTAMP, extra JSON,
            [the age] INT CONSTRAINT adult CHECK ([the age] >= 18), odd BOOLEAN);
        INSERT INTO Members VALUES (1, '007', 1, '2024-03-01 10:00:00.5+01:00', '{"a": 1.50}', NULL, 2),
            (9, NULL, 0, NULL, NULL, 20, 0);
        DELETE FROM Members WHERE _id = 9;
        CREATE INDEX payers ON Members (abs([the age]) DESC);
        CREATE INDEX ages ON Members ([the age]) WHERE paid = 1;
        CREATE TABLE notes (member INT REFERENCES members (_ID), lost INT REFERENCES members, v INT);
        INSERT INTO notes VALUES (1, 5, 'x'), (1, 5, 'x'), (1, 5, x'00ff'), (1, 5, -9e999), (1, 5, 0.1),
            (1, 5, -9223372036854775808), (1, 5, 'a' || char(0) || 'b');
        CREATE TABLE mixed (k PRIMARY KEY); INSERT INTO mixed VALUES (1), ('1');
        CREATE TABLE pairs (a TEXT, b INT, PRIMARY KEY (b, a)) WITHOUT ROWID;
        INSERT INTO pairs VALUES ('x,y', 1), ('', 2);
        CREATE VIEW everyone AS SELECT * FROM Members""")
    before = Path(file).read_bytes()

    assert omitted(copy(file)) == {
        "collation of Members.mail",
        "foreign key fk_lost of notes",
        "index payers of Members",
        "view everyone",
    }
    assert Path(file).read_bytes() == before
    member = [1, "007", True, "2024-03-01T09:00:00.500Z", {"a": Decimal("1.50")}, None, 2]
    assert repr(list(stored(db, "Members")["1"].values())) == repr(member)
    values = [row["v"] for row in stored(db, "notes").values()]
    assert values == ["x", "x", "AP8=", "-Infinity", Decimal("0.1"), -(2**63), "a\0b"]
    assert list(stored(db, "mixed").values()) == [{"k": 1}, {"k": "1"}]
    assert stored(db, "pairs").keys() == {"1,x%2Cy", "2,"}
    members = db.collection("Members")
    members.insert({"_source_id": db.next_value("Members"), "mail": "a"})
    assert stored(db, "Members")["10"]["paid"] is False
    with pytest.raises(UniqueViolation):
        members.insert({"_source_id": 11, "mail": "A"})
    with pytest.raises(SchemaViolation):
        members.insert({"_source_id": 11, "the age": 17})
    with pytest.raises(ForeignKeyViolation):
        members.delete("1")


@pytest.mark.parametrize("is_split", [False, True])
def test_only_the_constraints_that_rows_violate_are_left_out(
    is_split: bool, copy: Copy, db: ThemisClient, request: pytest.FixtureRequest
) -> None:
    if is_split:
        request.getfixturevalue("split")
    file = save("""PRAGMA ignore_check_constraints = 1;
        CREATE TABLE other (n);
        CREATE TABLE t (id INT PRIMARY KEY, up INT REFERENCES t, s TEXT, CONSTRAINT low CHECK (id < 9),
            CONSTRAINT high CHECK (id > 5));
        INSERT INTO t VALUES (1, NULL, CAST(x'ff' AS TEXT)), (2, 1, '')""")
    said = copy(file, "--rejects", "bad.jsonl", status=1)
    assert omitted(said) == {"1 rejected rows of t", "check high of t", "foreign key fk_up of t"}
    assert (said.count("check high"), "not atomic" in said) == (1, is_split)
    schema = db.get_schema("t")
    assert (schema.state, list(schema.checks), schema.schema["required"]) == ("valid", ["low"], ["id"])


@pytest.mark.parametrize(
    "fault",
    [
        lambda items: items[1:],
        lambda items: [(key, {"n": str(row["n"])}) for key, row in items],
        lambda items: [(items[0][0], items[1][1]), (items[1][0], items[0][1])],
    ],
    ids=["lost row", "changed type", "swapped keys"],
)
def test_the_comparison_finds_a_fault(
    fault: Any, copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    put = BatchWriter.put
    monkeypatch.setattr(BatchWriter, "put", lambda writer, items: put(writer, fault(items)))
    assert "t differs" in copy(save("CREATE TABLE t (n); INSERT INTO t VALUES (1), (2)"), status=1)
    assert "t" not in names(db)


@pytest.mark.usefixtures("split")
def test_a_split_copy_is_interrupted_and_replaced(
    copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupt(*_: object, **__: object) -> None:
        raise KeyboardInterrupt

    file = save(CYCLE)
    with monkeypatch.context() as patch:
        patch.setattr(ThemisClient, "commit_schema_change", interrupt)
        assert "The copy is incomplete" in copy(file, status=130)
    assert names(db).isdisjoint("ab")
    assert "Copied 2 rows in 2 collections" in copy(file)
    assert names(db) == {"a", "b", "_sequences"}

    db.collection("a").insert({"id": db.next_value("a")})
    assert "already has a, b" in copy(file, status=1)
    assert "b refers to it" in copy(file, "-c", "a", "--replace", status=1)
    assert "would replace a, b" in copy(file, "--replace", "--dry-run")
    with monkeypatch.context() as patch:
        patch.setattr(BatchWriter, "put", interrupt)
        copy(file, "--replace", status=130)
    assert stored(db, "a").keys() == {"1", "2"}

    copy(file, "--replace")
    assert (names(db), list(stored(db, "a")), db.next_value("a")) == ({"a", "b", "_sequences"}, ["1"], 3)
    assert [(key.references, key.validated) for key in db.get_schema("a").foreign_keys or ()] == [("b", True)]
    assert not db.get_collection("a").options.description


def test_the_comparison_keeps_no_pages(db: ThemisClient) -> None:
    db.put("document", "t", "a", {"text": "x" * 1_000_000})
    gc.disable()
    tracemalloc.start()
    try:
        assert stored_digest(db, "t", lambda _: None).count == 1
        assert tracemalloc.get_traced_memory()[0] < 500_000
    finally:
        tracemalloc.stop()
        gc.enable()


def test_mistakes_are_named(copy: Copy) -> None:
    file = save(CYCLE)
    assert "--header does not apply" in copy(file, "--header", "0", status=1)
    assert "Available: a, b" in copy(file, "-c", "c", status=1)
    assert "club.db does not exist" in copy("club.db", status=1)
    Path(file).write_bytes(Path(file).read_bytes()[:5000])
    assert "cannot be read" in copy(file, status=1)
    for password in ("se@cret", "se/cret", "se?cret"):
        with pytest.raises(FileError, match="ambiguous"):
            SourceUrl(f"postgresql://ann:{password}@localhost/shop")


def test_conditions_treat_null_as_sqlite_does(db: ThemisClient) -> None:
    db.create_namespace(db.namespace)
    atoms = ["a < b", "a NOT IN (-1, 2)", "b IS NULL", "lower(s) <> 'it''s'", "length(s) NOT BETWEEN 1 AND b"]
    shapes = ["{} OR {} AND a = 2", "NOT ({} OR {})", "NOT {} AND ({} OR b >= 2.5)"]
    rows = [dict(zip("abs", row, strict=True)) for row in product((None, -1, 2), (None, 0, 5), (None, "", "IT'S"))]
    with closing(sqlite3.connect(":memory:")) as oracle:
        for shape, at in product(shapes, range(len(atoms))):
            sql = shape.format(atoms[at], atoms[at - 1])
            truths = [oracle.execute(f"SELECT {sql} FROM (SELECT :a a, :b b, :s s)", row).fetchone()[0] for row in rows]
            translator = Translator(sql, "sqlite", COLUMNS)
            both = f"[{translator.check()}, {translator.predicate()}]"
            assert db.query(f"FOR r IN @rows RETURN {both}", {"rows": rows}) == [[one != 0, one == 1] for one in truths]


@pytest.mark.parametrize(
    "sql",
    ["s < 'b'", "a + 1 > b", "a = '1'", "a IN (1, NULL)", "a::integer = 1", "lower(s) IS NULL", "s::varchar(1) = 'a'"],
)
@pytest.mark.parametrize("dialect", ["sqlite", "postgres"])
def test_what_would_differ_is_not_translated(sql: str, dialect) -> None:
    with pytest.raises(UntranslatableError):
        Translator(sql, dialect, COLUMNS).check()


@pytest.mark.parametrize("dialect", ["sqlite", "postgres"])
@pytest.mark.parametrize("name", ["release", "lock", "show", "text"])
def test_a_column_may_be_named_like_a_keyword(name: str, dialect) -> None:
    assert Translator(f"{name} > 0", dialect, {name: Operand(name, "number")}).predicate() == f"{name} > 0"


def test_a_primary_key_serves_ranges_order_and_prefixes(copy: Copy, db: ThemisClient) -> None:
    file = save(f"""{TABLES}; CREATE TABLE served (a INT, b INT, c INT, PRIMARY KEY (a, b));
        CREATE INDEX longer ON served (a, b, c); CREATE INDEX primary_key ON codes (total)""")
    copy(file)
    with closing(sqlite3.connect(file)) as source:
        assert {aql: count for aql, count in excess_reads(source, db).items() if count > 2} == {}
    assert [index.name for index in db.list_indexes("served")] == ["longer"]


DEFAULTS = """CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, at DATETIME NOT NULL DEFAULT CURRENT_TIMESTAMP,
        text TEXT NOT NULL DEFAULT (DateTime( 'now' )), day DATE NOT NULL DEFAULT current_date,
        iso TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now')),
        here TEXT DEFAULT (datetime('now', 'localtime')));
    INSERT INTO t (id) VALUES (1), (9); DELETE FROM t WHERE id = 9;
    CREATE TABLE u (id INTEGER PRIMARY KEY); INSERT INTO u VALUES (5)"""


def test_a_plain_insert_gets_the_defaults_of_the_source(copy: Copy, db: ThemisClient) -> None:
    assert omitted(copy(save(DEFAULTS))) == {"default of t.here"}
    assert (db.collection("t").insert({}).key, db.collection("u").insert({}).key) == ("10", "6")
    old, new = map(stored(db, "t").get, ("1", "10"))
    for column in ("at", "text", "day", "iso"):
        assert re.sub(r"\d", "0", new[column]) == re.sub(r"\d", "0", old[column])
        assert old[column] <= new[column] < f"{datetime.now(UTC).year + 1}"


def test_a_schema_file_keeps_generators(copy: Copy, db: ThemisClient, capfd: pytest.CaptureFixture[str]) -> None:
    copy(save(DEFAULTS))
    url, other = f"--url={db.endpoints[0]}", f"{db.namespace}-new"
    assert main(["schema", "dump", url, f"--namespace={db.namespace}"]) == 0
    Path("schema.yaml").write_text(capfd.readouterr().out)
    assert main(["schema", "diff", "schema.yaml", "--check", url, f"--namespace={db.namespace}"]) == 0
    assert main(["schema", "apply", "schema.yaml", url, f"--namespace={other}"]) == 0
    assert db.get_schema("t", namespace=other).generated == db.get_schema("t").generated
    with ThemisClient(db.endpoints, namespace=other) as new:
        assert new.collection("t").insert({}).key == "1"


@pytest.mark.medium
def test_the_times_of_a_key_keep_their_spelling_and_compare_as_times(copy: Copy, db: ThemisClient) -> None:
    assert "Note:" not in copy(
        save("""CREATE TABLE ticks (at DATETIME PRIMARY KEY); CREATE TABLE events (id INTEGER PRIMARY KEY, at DATETIME);
        INSERT INTO ticks VALUES ('2024-01-02 00:00:00'), ('2024-01-02 08:00:00.250000'), ('2024-01-03 00:00:00');
        INSERT INTO events SELECT rowid, at FROM ticks""")
    )
    day = """FOR t IN ticks FILTER t.at >= DATE_ISO8601(2024, 1, 2) && t.at < DATE_ISO8601(2024, 1, 3)
        SORT t.at RETURN t.at"""
    assert db.query(day) == ["2024-01-02 00:00:00", "2024-01-02 08:00:00.250000"]
    assert db.query("FOR e IN events FOR t IN ticks FILTER t.at == e.at SORT e.id RETURN e.id") == [1, 2, 3]

    Path("more.json").write_text('{"id": 4, "at": "2024-1-4 10:00"}')
    for _ in range(2):
        copy("more.json", "-c", "events")
    assert stored(db, "events")["4"]["at"] == "2024-01-04T10:00:00.000"
