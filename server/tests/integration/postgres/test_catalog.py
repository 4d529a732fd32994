"""The catalog, and equivalents of the statements of tools, against a real PostgreSQL that has the same tables."""

from __future__ import annotations

import re
import shutil
import subprocess
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from typing import NamedTuple

import psycopg
import pytest

import themis
from themis_server.sql.engine.postgres.catalog import functions
from themis_server.sql.engine.postgres.values import SIGNATURES, table
from tools import postgres_catalog

pytestmark = [pytest.mark.slow, pytest.mark.core]

FOLDER = Path(__file__).with_name("tool_statements")
SYSTEM = "_id text NOT NULL, _ref text NOT NULL"
TABLES = f"""
    CREATE TABLE customers (_key text PRIMARY KEY, tags text[], name text, {SYSTEM});
    CREATE TABLE orders (_key text PRIMARY KEY, total numeric(9, 2), customer text, n bigint, paid boolean, placed date,
        {SYSTEM}, CONSTRAINT fk_customer FOREIGN KEY (customer) REFERENCES customers ON DELETE CASCADE);
    CREATE TABLE "user" (_key text PRIMARY KEY, address jsonb, credit bigint, "group" text, seen timestamptz, {SYSTEM});
    CREATE INDEX fk_customer ON orders (customer);
    CREATE INDEX by_day ON orders (placed, n);
    CREATE UNIQUE INDEX "By-group" ON "user" ("group");
"""
ROWS = {
    "customers": [{"_key": "ann", "name": "Ann", "tags": ["new"]}],
    "orders": [
        {"_key": f"o{n}", "n": n, "customer": "ann", "total": n + 0.5, "placed": f"2024-01-0{n}", "paid": n > 3}
        for n in range(1, 6)
    ],
    "user": [
        {"_key": "1", "group": "staff", "credit": 100, "seen": "2024-03-02T09:01:00Z", "address": {"city": "Oslo"}},
        {"_key": "2", "group": "guest", "credit": 5, "seen": "2024-03-31T23:30:00Z", "address": {"floor": 2}},
    ],
}
READ_ONLY = """
    REVOKE ALL ON ALL TABLES IN SCHEMA public FROM ann; GRANT SELECT ON ALL TABLES IN SCHEMA public TO ann;
    REVOKE ALL ON SCHEMA public FROM ann, PUBLIC; GRANT USAGE ON SCHEMA public TO ann;
    REVOKE ALL ON DATABASE shop FROM ann, PUBLIC; GRANT CONNECT ON DATABASE shop TO ann;
"""
OPTIONS = "-c search_path=public -c TimeZone=UTC"
OID, OUR_ROLE, FIRST_OID = 26, 10, 16384
STRINGS = {19: 25, 1042: 25, 1043: 25, 1003: 1009}
"""Among name, varchar and text, PostgreSQL may choose another for a CASE or a UNION."""
STATISTICS = dict.fromkeys([3361, 3402, 5017], 25)
"""The types of pg_stats_ext, which has no rows."""
UNKNOWN = """
    SELECT pg_relation_size('orders'), pg_table_size('orders'), pg_indexes_size('orders'), pg_database_size('shop'),
        pg_total_relation_size('orders'), pg_tablespace_size(1663), pg_relation_filepath('orders'),
        pg_relation_filenode('orders'), inet_client_addr(), inet_client_port(), inet_server_addr(), inet_server_port()
"""
SAME_COMMANDS = r"""
    \d \dt \di \dv \dm \ds \dE \df \df+ \da \do \dT \dT+ \dD \dn \dp \ddp \dd \dy \dP \dX \des \dew \det \dRp \drds \dO
    \dc \dl \du ann \du+ ann \l shop \d orders \d+ orders \d+ customers \d+ "user" \d+ by_day \d public.* \dt ord*
    \df numeric_in \d pg_tables
"""
OTHER_COMMANDS = r"\d+ \dt+ \di+ \dtS \dTS+ \dfS+ \dn+ \l+ \db+ \dx \dA+ \dAc \dAf \dC \dF \dL \dRs \dconfig *"
"""Their output has sizes, comments or objects that only PostgreSQL has."""


class Both(NamedTuple):
    ours: psycopg.Connection
    theirs: psycopg.Connection


def fill_ours(endpoint: str) -> None:
    with themis.connect(f"{endpoint}/shop") as db:
        for name in ROWS:
            db.admin.create_collection(name, "relational")
        total = {"type": "number", "x-themis-type": "numeric(9,2)"}
        of_customer = themis.ForeignKeyDefinition(fields=["customer"], references="customers", on_delete="cascade")
        db.admin.set_schema("orders", {"properties": {"total": total}}, foreign_keys=[of_customer])
        db.admin.set_schema("customers", {"properties": {"tags": {"type": "array", "items": {"type": "string"}}}})
        db.collection("orders").create_index(["placed", "n"], name="by_day")
        db.collection("user").create_index(["group"], name="By-group", unique=True)
        for name, rows in ROWS.items():
            db.collection(name).put_many({row["_key"]: row for row in rows})


def fill_theirs(reference: psycopg.Connection) -> psycopg.Connection:
    for text in ("CREATE ROLE ann LOGIN", "CREATE DATABASE shop OWNER ann"):
        reference.execute(text)
    theirs = psycopg.connect(reference.info.dsn, dbname="shop", user="ann", autocommit=True, options=OPTIONS)
    theirs.execute(f"ALTER SCHEMA public OWNER TO ann; {TABLES}")
    for name, rows in ROWS.items():
        insert = f'INSERT INTO "{name}" SELECT * FROM jsonb_populate_recordset(NULL::"{name}", %s)'
        theirs.execute(insert, [psycopg.types.json.Jsonb([row | {"_id": "", "_ref": ""} for row in rows])])
    theirs.execute(READ_ONLY)
    return theirs


@pytest.fixture(scope="module")
def both(served, reference) -> Iterator[Both]:
    fill_ours(served.endpoint)
    with psycopg.connect(served.url, dbname="shop", autocommit=True) as ours, fill_theirs(reference) as theirs:
        yield Both(ours, theirs)


def statements_of(path: Path) -> list[str]:
    return re.sub(r"(?m)^--.*", "", path.read_text()).split(";\n")[:-1]


def shown(value: object, kind: int) -> str:
    if kind == OID and isinstance(value, int) and (value == OUR_ROLE or value >= FIRST_OID):
        return "its own oid"
    return f"{value.normalize():.15f}" if isinstance(value, Decimal) else repr(value)


def answer(connection: psycopg.Connection, text: str, *parameters: object, binary: bool = False) -> object:
    """Return the names, the types and the sorted rows, or else the SQLSTATE."""
    try:
        cursor = connection.execute(text, parameters or None, binary=binary)
    except psycopg.DatabaseError as error:
        return error.sqlstate
    kinds = [STRINGS.get(one.type_code, one.type_code) for one in cursor.description]
    rows = sorted([tuple(map(shown, row, kinds)) for row in cursor.fetchall()])
    return [one.name for one in cursor.description], kinds, rows


@pytest.mark.parametrize("path", sorted(FOLDER.glob("*.sql")), ids=lambda path: path.stem)
def test_statements_like_a_tools_get_postgresqls_answers(both, path):
    for text in statements_of(path):
        expected = answer(both.theirs, text)
        assert isinstance(expected, str) == (path.stem == "errors"), text
        assert answer(both.ours, text) == expected, text


def test_each_function_is_compared_or_says_that_it_does_not_know(both):
    assert set(both.ours.execute(UNKNOWN).fetchone()) == {None}
    used = set(re.findall(r"\w+", UNKNOWN + "".join([path.read_text() for path in FOLDER.glob("*.sql")])))
    added = {row.name for rows in SIGNATURES.values() for row in rows} - {row.name for row in table.ROWS}
    assert added >= functions.OF_OBJECTS - {"regclass"}
    assert added - used == set()


@pytest.mark.parametrize("value", ["repeat('é', 32)::name", "'a '::bpchar", "''::char", "'é'::\"char\""])
def test_what_postgresql_would_cut_or_pad_is_refused(both, value):
    assert answer(both.ours, f"SELECT {value}") == "0A000"


def test_what_was_recorded_is_postgresqls(reference):
    assert postgres_catalog.FILE.read_text() == postgres_catalog.recorded(reference)


def test_every_table_has_postgresqls_columns_and_types(both, reference):
    text = "SELECT oid::regclass::text FROM pg_class WHERE relkind IN ('r', 'v') AND oid < 16384 AND relname !~ '^_'"
    names = {name for (name,) in reference.execute(text)} - {"pg_statistic_ext_data"}
    assert {name for (name,) in both.ours.execute(text)} == names
    for name in sorted(names):
        ours, theirs = [one.execute(f"TABLE {name} LIMIT 0").description for one in (both.ours, reference)]
        expected = [(one.name, STATISTICS.get(one.type_code, one.type_code)) for one in theirs]
        assert [(one.name, one.type_code) for one in ours] == expected, name


@pytest.mark.parametrize("binary", [False, True])
def test_the_catalogs_types_have_postgresqls_bytes(both, binary):
    text = """SELECT 'pg_class'::regclass, 'int4'::regtype, 'public'::regnamespace, t.typinput, t.typname, t.typtype,
        a.attidentity, '7'::xid, 4294967295::oid, i.indkey, i.indclass, i.indkey::int[], ARRAY[t.typtype], 'f'::char
        FROM pg_type t, pg_attribute a, pg_index i
        WHERE t.oid = 16 AND a.attrelid = 1259 AND a.attnum = 1 AND i.indexrelid = %s::regclass"""
    results = [one.execute(text, ["by_day"], binary=binary).pgresult for one in both]
    ours, theirs = [[(one.ftype(at), one.get_value(0, at)) for at in range(one.nfields)] for one in results]
    assert ours == theirs


@pytest.mark.parametrize("path", ["pg_catalog", "public, pg_catalog", "information_schema, public", "''"])
def test_names_follow_the_search_path(both, path):
    texts = [
        "SELECT current_schema(), current_schemas(false), current_schemas(true), to_regclass('orders')",
        "SELECT oid::regclass, pg_table_is_visible(oid) FROM pg_class WHERE relname IN ('user', 'tables', 'pg_am')",
        "SELECT pg_get_constraintdef(oid), pg_get_indexdef(conindid, 0, true) FROM pg_constraint WHERE contype = 'f'",
        "SELECT count(*) FROM orders",
        "SELECT table_type FROM tables WHERE table_name = 'orders'",
    ]
    answers = []
    for one in both:
        one.execute(f"SET search_path = {path}")
        answers.append([answer(one, text) for text in texts])
        one.execute("RESET search_path")
    assert answers[0] == answers[1]


def test_a_repeated_statement_sees_changes(served):
    def seen() -> list[object]:
        texts = ["current_setting('application_name')", "to_regclass('b')::text", "count(*) FROM pg_stat_user_tables"]
        return [connection.execute(f"SELECT {text}").fetchone()[0] for text in texts]

    with themis.connect(f"{served.endpoint}/changing") as db:
        db.collection("a").put("1", {})
        with psycopg.connect(served.url, dbname="changing", autocommit=True) as connection:
            assert [seen() for _ in range(3)] == [["", None, 1]] * 3
            connection.execute("SET application_name = report")
            db.collection("b").put("1", {})
            assert seen() == ["report", "b", 2]


def test_a_column_is_listed_with_the_type_that_it_arrives_in(served):
    line = {"type": "object", "properties": {"price": {"type": "number"}}}
    arrays = {"lines": line, "rates": {"type": "number"}, "days": {"type": "string", "format": "date"}}
    odd = {"wide": 2**64 - 1, "fine": "2024-01-01T00:00:00.000000001Z", "none": None, "long": 0.1 + 0.2, "É x": 1.25}
    with themis.connect(f"{served.endpoint}/odd") as db:
        for name in ("things", "empty"):
            db.admin.create_collection(name, "document")
        described = {name: {"type": "array", "items": items} for name, items in arrays.items()}
        db.admin.set_schema("things", {"properties": described})
        db.collection("things").put("1", odd | {"lines": [{"price": 1.5}], "rates": [0.25], "days": ["2024-01-01"]})
    text = "SELECT attname, atttypid, atttypmod FROM pg_attribute WHERE attrelid = %s::regclass ORDER BY attnum"
    with psycopg.connect(served.url, dbname="odd") as connection:
        for name in ("things", "empty"):
            result = connection.execute(f"TABLE {name}").pgresult
            sent = [(result.fname(at).decode(), result.ftype(at), result.fmod(at)) for at in range(result.nfields)]
            for table in ("pg_attribute", "pg_attribute, (SELECT count(*) FROM things, empty) AS also_read"):
                assert connection.execute(text.replace("pg_attribute", table), [name]).fetchall() == sent


@pytest.mark.skipif(shutil.which("psql") is None, reason="psql is not installed")
def test_psql_prints_what_it_prints_for_postgresql(both):
    def printed(connection: psycopg.Connection, commands: str) -> str:
        psql = ["psql", "-XA", f"postgresql://ann@127.0.0.1:{connection.info.port}/shop"]
        done = subprocess.run(psql, input=commands.replace(" \\", "\n\\"), capture_output=True, text=True, check=True)
        assert "ERROR" not in done.stderr
        return done.stdout

    assert printed(both.ours, SAME_COMMANDS) == printed(both.theirs, SAME_COMMANDS)
    printed(both.ours, OTHER_COMMANDS)
