"""Copies of a real PostgreSQL."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import UTC, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any
from uuid import UUID

import psycopg
import pytest

from clients.python.tests.databases.conftest import Copy, names, omitted, stored
from clients.python.tests.databases.key_questions import TABLES, excess_reads
from clients.python.tests.databases.postgres_values import AS_TEXT, CONVERTED, USER_TYPES
from themis import ForeignKeyViolation, SchemaViolation, ThemisClient, UniqueViolation
from themis_cli.databases.target import Target

Source = psycopg.Connection[Any]

SHOP = """
CREATE DOMAIN year AS int CHECK (VALUE BETWEEN 1901 AND 2155);
CREATE TABLE stores (id serial PRIMARY KEY, manager int NOT NULL, opened year, code text UNIQUE, tags text[]);
CREATE TABLE staff (
    id int GENERATED ALWAYS AS IDENTITY (START 41) PRIMARY KEY, store int NOT NULL REFERENCES stores,
    boss int REFERENCES staff ON DELETE SET NULL, email varchar(40), active boolean NOT NULL DEFAULT true,
    role varchar(9) DEFAULT 'clerk' CHECK (role IN ('clerk', 'chief')), pay numeric(6,2) CHECK (pay > 0),
    hired timestamptz DEFAULT now(), CONSTRAINT mail CHECK (email ~ '@'));
CREATE UNIQUE INDEX login ON staff (lower(email)) WHERE active;
CREATE INDEX by_role ON staff (role, pay DESC) INCLUDE (email);
CREATE INDEX by_tags ON stores USING gin (tags);
COMMENT ON TABLE staff IS 'Who works here';
INSERT INTO stores (manager) VALUES (41), (41);
INSERT INTO staff (store, boss, email, hired) VALUES (1, 42, 'Ann@x', '2024-03-01 10:00+00'), (1, 41, NULL, NULL),
    (2, NULL, NULL, NULL);
ALTER TABLE stores ADD FOREIGN KEY (manager) REFERENCES staff;
CREATE TABLE sales (day date, number int, PRIMARY KEY (day, number)) PARTITION BY RANGE (day);
CREATE TABLE sales_old PARTITION OF sales FOR VALUES FROM (MINVALUE) TO ('2024-01-01');
CREATE TABLE sales_new PARTITION OF sales DEFAULT;
CREATE INDEX only_new ON sales_new (number);
INSERT INTO sales VALUES ('2023-05-01', 1), ('2024-05-01', 1);
CREATE SCHEMA audit;
CREATE TABLE audit.sales (n int, d date, code text REFERENCES stores (code),
    FOREIGN KEY (n, d) REFERENCES public.sales (number, day) ON DELETE CASCADE);
INSERT INTO audit.sales VALUES (1, '2023-05-01'), (1, '2023-05-01');
CREATE TABLE "空" ();
CREATE SEQUENCE huge START 9007199254740992;
CREATE VIEW chiefs AS SELECT * FROM staff;
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER touched BEFORE UPDATE ON staff FOR EACH ROW EXECUTE FUNCTION touch()"""


@pytest.fixture
def source(url: str) -> Iterator[Source]:
    with psycopg.connect(url, autocommit=True) as connection:
        yield connection


def test_every_built_in_type_keeps_its_values(source: Source, url: str, copy: Copy, db: ThemisClient) -> None:
    values = {**CONVERTED, **{type_: {text: text} for type_, text in AS_TEXT.items()}}
    columns = ", ".join(f"v{at} {type_}, a{at} {type_}[]" for at, type_ in enumerate(values))
    source.execute(f"{USER_TYPES}; CREATE TABLE t (id int PRIMARY KEY, {columns})")
    cells = [(at, type_, *pair) for at, type_ in enumerate(values) for pair in values[type_].items()]
    for key, (at, type_, text, _) in enumerate(cells):
        source.execute(f"INSERT INTO t (id, v{at}, a{at}[1]) SELECT {key}, v, v FROM (SELECT %s::{type_} v) s", [text])
    untested = """SELECT typname FROM pg_type WHERE typtype IN ('b', 'r', 'm') AND typarray <> 0
        AND oid NOT IN (SELECT atttypid FROM pg_attribute WHERE attrelid = 't'::regclass)"""
    assert source.execute(untested).fetchall() == [("gtsvector",)]  # it has no input function
    for setting in ("TimeZone='Asia/Tokyo'", "DateStyle=German", "bytea_output=escape", "extra_float_digits=-9"):
        source.execute(f'ALTER DATABASE "{db.namespace}" SET {setting}')

    said = copy(url)

    rows, nulls = stored(db, "t"), {f"{kind}{at}": None for at in range(len(values)) for kind in "va"}
    for key, (at, type_, _, value) in enumerate(cells):
        assert repr(rows[str(key)][f"v{at}"]) == repr(value), type_
        assert rows[str(key)] == {"id": key, **nulls, f"v{at}": value, f"a{at}": [value]}, type_
    assert not omitted(said)


def test_constraints_come_along_or_are_named(source: Source, url: str, copy: Copy, db: ThemisClient) -> None:
    source.execute(SHOP)
    announced = omitted(copy(url, "--dry-run"))
    assert db.namespace not in [found.name for found in db.list_namespaces()]

    assert omitted(copy(url)) == announced
    assert announced == {
        "check mail of staff",
        "foreign key sales_code_fkey of audit_sales",
        "function public.touch()",
        "index by_tags of stores",
        "index only_new",
        "partitioning of public.sales",
        "sequence huge",
        "trigger touched of public.staff",
        "view public.chiefs",
    }
    assert names(db) == {"_sequences", "audit_sales", "u7a7a", "sales", "staff", "stores"}
    assert db.get_collection("staff").options.description == "Who works here"
    assert db.get_index("staff", "by_role").stored == ["email"]
    assert db.query("FOR s IN staff FILTER s.hired == @t RETURN s.id", t=datetime(2024, 3, 1, 10, tzinfo=UTC)) == [41]
    assert (db.next_value("staff_id_seq"), db.next_value("stores_id_seq")) == (44, 3)
    for change, error in (
        ({"email": "ANN@X"}, UniqueViolation),
        ({"store": 9}, ForeignKeyViolation),
        ({"role": "cook"}, SchemaViolation),
        ({"pay": 0}, SchemaViolation),
        ({"active": None}, SchemaViolation),
    ):
        with pytest.raises(error):
            db.put("relational", "staff", "44", {"id": 44, "store": 1, **change})
    with pytest.raises(SchemaViolation):
        db.put("relational", "stores", "3", {"id": 3, "manager": 41, "opened": 1900})
    db.put("relational", "staff", "44", {"id": 44, "store": 1, "email": "ANN@X", "active": False})
    assert stored(db, "staff")["44"].keys() >= {"role", "hired"}
    assert list(stored(db, "audit_sales").values()) == [{"n": 1, "d": "2023-05-01", "code": None}] * 2
    db.delete("relational", "sales", "2023-05-01,1")
    assert (list(stored(db, "sales")), stored(db, "audit_sales")) == (["2024-05-01,1"], {})


def test_odd_names_and_keys_lose_no_row(source: Source, url: str, copy: Copy, db: ThemisClient) -> None:
    keys = ["", "a/b", "e\u0301/", "o\u0308", "x" * 300, "550E8400-E29B-41D4-A716-446655440000", " "]
    source.execute('''
        CREATE TABLE "Bücher ""100%"" x" (_id text PRIMARY KEY, "a.b" int UNIQUE, "length(cm)" int UNIQUE, "%s""" int);
        CREATE TABLE forms (k text PRIMARY KEY); INSERT INTO forms VALUES ('é'), ('e\u0301');
        CREATE TABLE prices (k numeric PRIMARY KEY); INSERT INTO prices VALUES (1.5), (1.50000000000000000001);
        CREATE TABLE whole (k numeric PRIMARY KEY); INSERT INTO whole VALUES (7);
        CREATE TABLE heir () INHERITS (whole); INSERT INTO heir VALUES (7)''')
    source.execute('INSERT INTO "Bücher ""100%%"" x" SELECT unnest(%s::text[])', [keys])

    said = copy(url)

    books = db.collection("Bucher_100_x")
    assert sorted(row["_source_id"] for row in stored(db, books.name).values()) == sorted(keys)
    assert db.get("relational", books.name, "a/b") == {
        "_source_id": "a/b",
        "a.b": None,
        "length(cm)": None,
        '%s"': None,
    }
    for column in ("a.b", "length(cm)"):
        books.insert({"_source_id": column, column: 1})
        with pytest.raises(UniqueViolation):
            books.insert({"_source_id": "other", column: 1})
    assert [len(stored(db, name)) for name in ("forms", "prices", "heir")] == [2, 2, 1]
    assert stored(db, "whole") == {"7": {"k": 7}}
    assert omitted(said) == {"inheritance of public.heir from public.whole"}
    db.collection("prices").insert({"k": Decimal("1.50000000000000000002")})
    with pytest.raises(UniqueViolation):
        db.collection("prices").insert({"k": Decimal("1.50000000000000000001")})


def test_later_writes_are_not_copied(
    source: Source, url: str, copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    source.execute("CREATE TABLE other (); CREATE SCHEMA s; CREATE TABLE s.t AS SELECT generate_series(1, 2001) AS n")
    stage = Target.stage

    def write_then_stage(target: Target) -> None:
        source.execute("UPDATE s.t SET n = 0; INSERT INTO s.t VALUES (5)")
        stage(target)

    monkeypatch.setattr(Target, "stage", write_then_stage)
    copy(url, "--schema", "s")
    assert names(db) == {"t"}
    assert db.query("FOR r IN t SORT r.n RETURN r.n") == list(range(1, 2002))


def test_a_row_that_does_not_fit_stops_the_copy(source: Source, url: str, copy: Copy, db: ThemisClient) -> None:
    source.execute("""CREATE TABLE t (id int PRIMARY KEY, v json);
        INSERT INTO t VALUES (1, to_json(repeat('x', 1100000))), (2, '"\\ud800"'), (3, '1'),
            (4, (repeat('[', 70) || repeat(']', 70))::json)""")
    assert "t, row 1 (key 1)" in copy(url, status=1)
    assert "t" not in names(db)
    assert omitted(copy(url, "--rejects", "bad.jsonl", status=1)) == {"3 rejected rows of t"}
    assert (names(db), list(stored(db, "t"))) == ({"t"}, ["3"])
    assert len(Path("bad.jsonl").read_text().splitlines()) == 3


def test_hidden_rows_are_an_error_and_no_password_shows(source: Source, url: str, copy: Copy) -> None:
    source.execute("""CREATE TABLE t AS SELECT 1 AS n; ALTER TABLE t ENABLE ROW LEVEL SECURITY;
        CREATE ROLE reader LOGIN; GRANT SELECT ON t TO reader""")
    said = copy(url.replace("bench@", "reader:hunter2@"), status=1)
    assert "row-level security" in said
    said += copy(url.replace("bench@", "bench:hunter2%zz@"), status=1)
    said += copy(f"{url}?password=hunter2%zz", status=1)
    said += copy(url.replace("postgresql://bench@", "mysql://bench:hunter2@"), status=1)
    said += copy(url.replace("bench@", "bench:hunter2@"))
    assert "hunter2" not in said


def test_a_primary_key_serves_ranges_order_and_prefixes(source: Source, url: str, copy: Copy, db: ThemisClient) -> None:
    source.execute(TABLES)
    copy(url)
    assert {aql: count for aql, count in excess_reads(source, db).items() if count > 2} == {}


def test_a_plain_insert_gets_the_defaults_of_the_source(source: Source, url: str, copy: Copy, db: ThemisClient) -> None:
    times = {
        "timestamptz": ["now()", "CURRENT_TIMESTAMP(0)", "clock_timestamp()", "('now'::text)::timestamptz"],
        "timestamp": [
            "now()",
            "LOCALTIMESTAMP",
            "now()::timestamp(3)",
            "now() AT TIME ZONE 'utc'",
            "timezone('UTC', now())",
        ],
        "date": ["CURRENT_DATE", "now()", "now()::date", "('now'::text)::date"],
    }
    defaults = [(type_, default) for type_ in times for default in times[type_]]
    columns = "".join(f", c{at} {type_} NOT NULL DEFAULT ({sql})" for at, (type_, sql) in enumerate(defaults))
    source.execute(f"""CREATE EXTENSION "uuid-ossp"; CREATE SEQUENCE shared START 100;
        CREATE TABLE t (id bigserial PRIMARY KEY, number int GENERATED BY DEFAULT AS IDENTITY (START 41),
            ticket int NOT NULL DEFAULT nextval('shared'), a uuid NOT NULL DEFAULT gen_random_uuid(),
            b text NOT NULL DEFAULT uuid_generate_v4()::text, label text DEFAULT 'n' || nextval('shared'),
            due timestamptz DEFAULT now() + '1 day', midnight timestamp DEFAULT CURRENT_DATE {columns});
        CREATE TABLE payments (id serial, paid timestamptz DEFAULT now(), PRIMARY KEY (paid, id));
        CREATE TABLE loaded (id serial PRIMARY KEY); INSERT INTO loaded VALUES (1), (7);
        INSERT INTO t DEFAULT VALUES; INSERT INTO payments DEFAULT VALUES;
        ALTER DATABASE "{db.namespace}" SET TimeZone = 'Asia/Tokyo'""")

    said = copy(url)

    assert {one for one in omitted(said) if "default" in one} == {
        f"default of t.{c}" for c in ("label", "due", "midnight")
    }
    assert set(re.findall(r"t\.c(\d+): its default is the time in UTC", said)) == {*"4569", "10", "11", "12"}
    assert "sequence loaded_id_seq continues after 7" in said
    assert db.collection("loaded").insert({}).key == "8"
    assert db.collection("payments").insert({}).key.endswith("Z,2")
    (new,) = db.query("INSERT {} INTO t RETURN NEW")
    returned = ", ".join(f"c{at}" for at in range(len(defaults)))
    source.execute("SET TimeZone = 'UTC'")
    row = source.execute(f"INSERT INTO t DEFAULT VALUES RETURNING id, number, ticket, {returned}").fetchall()[0]
    assert (new["id"], new["number"], new["ticket"]) == row[:3]
    assert UUID(new["a"]) != UUID(new["b"])
    for at, value in enumerate(row[3:]):  # a subtraction fails if only one has a zone
        assert abs(type(value).fromisoformat(new[f"c{at}"]) - value).days <= 1
