"""psql, psycopg, asyncpg, SQLAlchemy with pandas, and JDBC, as their users use them."""

from __future__ import annotations

import asyncio
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from pathlib import Path
from uuid import UUID

import asyncpg
import pandas as pd
import psycopg
import pytest
import sqlalchemy

from tools import sdks, tree

pytestmark = [pytest.mark.medium, pytest.mark.core]
needs_psql = pytest.mark.skipif(shutil.which("psql") is None, reason="psql is not installed")

ENDLESS = "SELECT sum(n % 7) FROM generate_series(1, 1000000000000) AS n"
JDBC_VERSION = "42.7.7"
VALUES = {
    "boolean": [True, False],
    "smallint": [-32768],
    "bigint": [-(2**63), 0],
    "double precision": [-1.5e300, 2.0, float("inf")],
    "decimal(38, 5)": [Decimal(text) for text in ("0", "-0.00012", "10000", "9" * 33 + ".12345")],
    "text": ["", "it's $1; -- é\\", 'NULL, {"a"}', "null"],
    "bytea": [b"", b"\0\xff'"],
    "date": [date(1, 1, 1), date(2024, 2, 29)],
    "time": [time(23, 59, 1, 5)],
    "timestamp": [datetime(1969, 12, 31, 1, 2, 3, 400)],
    "timestamptz": [datetime(2024, 6, 1, 12, tzinfo=UTC)],
    "interval": [timedelta(days=-3, seconds=3725, microseconds=6)],
    "uuid": [UUID(int=2**127 + 5)],
}
OF_EVERY_TYPE = [part for values in VALUES.values() for part in (values[-1], [*values, None])]
ECHO = "SELECT " + ", ".join([f"{{}}::{kind}, {{}}::{kind}[]" for kind in VALUES])


def state_of(connection: psycopg.Connection, text: str, *parameters: object) -> str | None:
    with pytest.raises(psycopg.Error) as raised:
        connection.execute(text, parameters or None)
    return raised.value.sqlstate


def value_of(connection: psycopg.Connection, text: str, *parameters: object) -> object:
    ((value,),) = connection.execute(text, parameters or None).fetchall()
    return value


@needs_psql
@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("SELECT 1; SELECT count(*), sum(total) FROM orders", ["count|sum", "5|17.50"]),
        (r"\dt", ["public|customers|table|ann", "public|orders|table|ann"]),
        (r"\dn", ["Name|Owner\npublic|ann\n(1 row)"]),
        (r"\l+", ["store|ann|UTF8"]),
        (r"\d by_day", ["placed|date|yes|placed\nn|bigint|yes|n"]),
        ('SELECT name FROM "store".public.customers, store.information_schema.schemata', ["Ann\nAnn\n(3 rows)"]),
        (r"\d orders", ["total|numeric(9,2)", "PRIMARY KEY, btree (_key)", '"by_day" btree (placed, n)']),
        (r"\d customers", ['TABLE "orders" CONSTRAINT "fk_customer" FOREIGN KEY (customer) REFERENCES customers']),
    ],
)
def test_psql(served, command, expected):
    done = subprocess.run(["psql", "-XA", served.url, "-c", command], capture_output=True, text=True, check=False)
    assert done.stderr == ""
    assert [part for part in expected if part not in done.stdout] == [], done.stdout


@needs_psql
def test_psql_pages_through_a_cursor_and_cancels(served):
    script = "\\set FETCH_COUNT 2\nSELECT n FROM orders WHERE customer = :'who' ORDER BY n;"
    command = ["psql", "-XAt", served.url, "-v", "who=ann"]
    assert subprocess.run(command, input=script, capture_output=True, text=True, check=True).stdout == "1\n2\n3\n4\n5\n"
    with subprocess.Popen([*command, "-c", ENDLESS], stderr=subprocess.PIPE, text=True) as psql:
        try:
            served.wait_for_states("running")
        finally:
            psql.send_signal(signal.SIGINT)
        assert "the client has canceled the statement" in psql.communicate()[1]


@pytest.mark.parametrize("mark", ["%t", "%b"])
def test_psycopg_gets_back_every_type_in_text_and_binary(connection, mark):
    found = connection.execute(ECHO.replace("{}", mark), OF_EVERY_TYPE, binary=mark == "%b").fetchone()
    assert list(found) == OF_EVERY_TYPE


@pytest.mark.parametrize("binary", [False, True])
def test_nested_empty_and_wide_values_come_without_loss(connection, binary):
    text = """SELECT '{"a": [1.10]}'::jsonb, '[[1]]'::json, NULL, 1::oid, -1::decimal(38), '{}'::int[], .5, tags"""
    found = connection.execute(f"{text} FROM customers", binary=binary).fetchone()
    assert found == ({"a": [1.1]}, [[1]], None, 1, Decimal(-1), [], Decimal("0.5"), ["new"])


def test_parameters_are_values_wherever_they_stand(connection):
    assert value_of(connection, "SELECT count(*) FROM orders WHERE customer = ANY(%s)", ["ann", "bo"]) == 5
    assert value_of(connection, "SELECT %s || '$1' /* $1 */", "'; SELECT 2 --") == "'; SELECT 2 --$1"
    assert value_of(connection, "SELECT n FROM orders WHERE placed > %s ORDER BY n LIMIT %s", "2024-01-02", 1) == 3
    assert state_of(connection, "SELECT %s", Decimal("1" * 39)) == "0A000"


def test_a_number_in_a_string_parameter_is_not_rounded_to_its_column(connection):
    assert state_of(connection, "SELECT n FROM orders WHERE n = %s", "1.5") == "22P02"
    assert state_of(connection, "SELECT n FROM orders WHERE n = %b", "1.5") == "42883"  # it has the type text
    assert value_of(connection, "SELECT count(*) FROM orders WHERE total > %s", "1.499") == 5
    text = "SELECT %s || n || abs(%s) || %s FROM orders WHERE n = %s AND customer <> %s"
    assert value_of(connection, text, "1.50 ", "-2.5", "1e3", "3", "1.5") == "1.50 32.51e3"


def test_an_error_has_its_sqlstate_and_position(connection):
    states = {"SELEC 1": "42601", "TABLE nowhere": "42P01", "SELECT nowhere()": "42883", "SELECT 1 / 0": "22012"}
    states |= {"SELECT 'x'::int": "22P02", "DELETE FROM orders": "25006", "COPY orders FROM STDIN": "25006"}
    assert {text: state_of(connection, text) for text in states} == states
    text = "SELECT 'é'; SELECT version(), 'é', missing FROM orders"
    with pytest.raises(psycopg.errors.UndefinedColumn) as raised:
        connection.execute(text)
    assert int(raised.value.diag.statement_position) == text.index("missing") + 1


@pytest.mark.parametrize("binary", [False, True])
def test_a_cursor_streams_and_ends_with_its_transaction(served, connection, binary):
    with connection.transaction():
        cursor = connection.cursor("c", binary=binary)
        cursor.execute("SELECT n FROM generate_series(0, %s) AS n", [10**12])
        assert cursor.fetchmany(2) == [(0,), (1,)]
        cursor.scroll(70_000)
        assert cursor.fetchone() == (70_002,)
        assert value_of(connection, "SELECT name FROM pg_catalog.pg_cursors") == "c"
        connection.cursor("unused").close()  # psycopg asks whether it exists
    served.wait_for_states()
    cursor.close()
    assert state_of(connection, "FETCH c") == "34000"


def test_rows_arrive_whole_and_in_order_across_batches(connection):
    text = "SELECT n, repeat('é', CASE WHEN n %% 999 = 0 THEN 1500000 ELSE nullif(n %% 3, 1) END) AS t"
    found = connection.execute(f"{text} FROM generate_series(0, %s) AS n ORDER BY 1 DESC", [4999]).fetchall()
    expected = [(n, "é" * 1_500_000 if n % 999 == 0 else ("", None, "éé")[n % 3]) for n in range(5000)]
    assert found == expected[::-1]
    assert state_of(connection, "SELECT 1 / (n - 900000) FROM generate_series(1, %s) AS n", 10**6) == "22012"
    assert connection.execute("SELECT * FROM orders WHERE n < 0").fetchall() == []


def test_psycopg_cancels_and_a_disconnect_stops_a_statement(served, connection):
    with ThreadPoolExecutor(1) as pool:
        state = pool.submit(state_of, connection, ENDLESS)
        served.wait_for_states("running")
        connection.cancel_safe()
        assert state.result() == "57014"
    assert value_of(connection, "SELECT 1") == 1
    connection.pgconn.send_query(ENDLESS.encode())
    served.wait_for_states("running")
    connection.close()
    served.wait_for_states()


def test_a_setting_is_applied_or_refused(served, connection):
    connection.execute("SET TIME ZONE 'asia/tokyo'")
    assert connection.info.parameter_status("TimeZone") == "Asia/Tokyo"
    assert value_of(connection, "SELECT current_setting('timezone') || ' ' || current_user") == "Asia/Tokyo ann"
    assert value_of(connection, "SELECT '2024-01-01 00:00Z'::timestamptz").isoformat() == "2024-01-01T09:00:00+09:00"
    states = {"TIME ZONE 'Mars'": "22023", "DateStyle = German": "0A000", "work_mem = 1": "42704", "ROLE x": "0A000"}
    assert {text: state_of(connection, f"SET {text}") for text in states} == states
    with psycopg.connect(served.url, options="-c statement_timeout=50") as hurried:
        assert state_of(hurried, ENDLESS) == "57014"
    with pytest.raises(psycopg.OperationalError, match='database "nowhere" does not exist'):
        psycopg.connect(served.url, dbname="nowhere")


def test_what_superset_asks_beyond_the_other_clients(connection):
    """It has SQLAlchemy 1.4, which splits these vectors at their spaces."""
    text = "SELECT ix.indkey::varchar, ix.indoption::varchar FROM pg_index ix WHERE ix.indnatts = 2"
    names = [one.name for one in connection.execute("TABLE orders").description]
    assert connection.execute(text).fetchall() == [(f"{names.index('placed') + 1} {names.index('n') + 1}", "0 0")]
    text = (
        "SELECT DATE_TRUNC('month', placed), sum(total) FROM public.orders WHERE placed >= TO_DATE('2024-01-04',"
        " 'YYYY-MM-DD') AND placed < TO_TIMESTAMP('2024-01-05 00:00:00.000001', 'YYYY-MM-DD HH24:MI:SS.US') GROUP BY 1"
    )
    assert connection.execute(text).fetchall() == [(datetime(2024, 1, 1, tzinfo=UTC), Decimal(10))]


async def test_asyncpg(served):
    async with asyncpg.create_pool(served.url, min_size=1, max_size=1) as pool, pool.acquire() as connection:
        numbered = ECHO.format(*[f"${number + 1}" for number in range(len(OF_EVERY_TYPE))])
        assert list(await connection.fetchrow(numbered, *OF_EVERY_TYPE)) == OF_EVERY_TYPE
        some = await connection.prepare(
            "SELECT n, round(total, $1) FROM orders WHERE placed >= $2 AND total < $3 AND n = ANY($4)"
            " AND customer LIKE $5 AND paid IN ($6) ORDER BY n LIMIT $7"
        )
        assert " ".join([one.name for one in some.get_parameters()]) == "int4 date numeric int8[] text bool int8"
        assert [(one.name, one.type.name) for one in some.get_attributes()] == [("n", "int8"), ("round", "numeric")]
        async with connection.transaction():
            rows = some.cursor(1, date(2024, 1, 1), Decimal(9), [1, 2, 3, 4], "a%", False, 9, prefetch=2)
            assert [tuple(row) async for row in rows] == [(n, n + Decimal("0.5")) for n in (1, 2, 3)]
        running = asyncio.create_task(connection.fetch(ENDLESS))
        await asyncio.to_thread(served.wait_for_states, "running")
        running.cancel()
        await asyncio.to_thread(served.wait_for_states)
        assert await connection.fetchval("SELECT $1", "again") == "again"


def test_sqlalchemy_reflects_and_pandas_reads(served):
    engine = sqlalchemy.create_engine(served.url.replace(":", "+psycopg:", 1), poolclass=sqlalchemy.NullPool)
    assert sorted(sqlalchemy.inspect(engine).get_table_names()) == ["customers", "orders"]
    orders = sqlalchemy.Table("orders", sqlalchemy.MetaData(), autoload_with=engine)
    assert [str(orders.c[name].type) for name in ("total", "placed", "n")] == ["NUMERIC(9, 2)", "DATE", "BIGINT"]
    assert [column.name for column in orders.primary_key] == ["_key"]
    assert [key.target_fullname for key in orders.foreign_keys] == ["customers._key"]
    assert {one.name: one.columns.keys() for one in orders.indexes}["by_day"] == ["placed", "n"]
    query = sqlalchemy.select(orders.c.n).where(orders.c.placed > date(2024, 1, 3)).order_by(orders.c.n)
    assert pd.read_sql(query, engine)["n"].tolist() == [4, 5]
    with engine.connect().execution_options(stream_results=True) as streaming:
        assert [chunk["n"].tolist() for chunk in pd.read_sql_query(query, streaming, chunksize=1)] == [[4], [5]]
    halves = query.with_only_columns(orders.c.n / 2, orders.c.n // 2)
    assert pd.read_sql(halves, engine).to_numpy().tolist() == [[2, 2], [2.5, 2]]
    assert pd.read_sql("customers", engine)["name"].tolist() == ["Ann"]


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("mvn") is None, reason="Maven is not installed: ./themis doctor")
@pytest.mark.usefixtures("vacant")
def test_jdbc(served):
    if not (jar := tree.CACHE / f"postgresql-{JDBC_VERSION}.jar").exists():
        artifact = f"-Dartifact=org.postgresql:postgresql:{JDBC_VERSION}"
        copy = [*sdks.MAVEN, f"{sdks.DEPENDENCY_PLUGIN}:copy", artifact, f"-DoutputDirectory={tree.CACHE}"]
        subprocess.run(copy, check=True)
    url = f"jdbc:postgresql://127.0.0.1:{served.port}/store?user=ann&prepareThreshold=1"
    java = ["java", "-XX:TieredStopAtLevel=1", "-Duser.timezone=Europe/Paris", "-cp", jar]
    done = subprocess.run(
        [*java, Path(__file__).with_name("Jdbc.java"), url], capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr
    found = dict(line.split(": ", 1) for line in done.stdout.splitlines())
    assert {"int8", "numeric", "text"} <= set(found.pop("types").split()), done.stdout
    assert "ilike" in found.pop("keywords").split(",")
    assert found == {
        "text": "4 4.50 2024-01-04",
        "binary": "4 4.50 2024-01-04",
        "vacant": "0",
        "vacant again": "0",
        "catalogs": "store",
        "schemas": "information_schema pg_catalog public",
        "tables": "customers orders",
        "columns": "numeric 9",
        "key": "_key",
        "references": "customer customers",
        "indexes": "_key placed n customer",
        "canceled": "57014 ERROR: the client has canceled the statement",
        "cursor": "1 2 3 4 5",
    }, done.stdout
