"""Columns follow the documents, so a table can lack them, and a prepared statement can outlive them."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from datetime import date, timedelta
from decimal import Decimal

import asyncpg
import psycopg
import pytest

import themis
from server.tests.integration.postgres.conftest import Served

pytestmark = [pytest.mark.medium, pytest.mark.core]

TOTALS = {
    "count(x), sum(x), avg(x), min(x), round(sum(x) / count(*), 2), coalesce(sum(x * 1.5), 0)": [0, *[None] * 4, 0],
    "sum(CASE WHEN x THEN x END) > 1, max(x) + INTERVAL '1 day', string_agg(x, ','), bool_or(x), -max(x)": [None] * 5,
    "max(date_trunc('day', x)), min(extract(year FROM x)), max(to_char(x, 'YYYY')), max(length(x || 'a'))": [None] * 4,
    "max(x ->> 'a'), sum((x -> 'a' ->> 'b')::numeric), max(x[1]), max(x::date)": [None] * 4,
    "percentile_cont(0.5) WITHIN GROUP (ORDER BY x)": [None],
}
CONDITIONS = [
    "x > 0.5",
    "x = 'a'",
    "x < now()",
    "x",
    "x IN (1, 2)",
    "x LIKE 'a%'",
    "'a' = ANY (x)",
    "x @> '{\"a\": 1}'::jsonb",
]
WITHOUT_ROWS = [
    *[f"SELECT x FROM {{}} WHERE {one.replace('{', '{{').replace('}', '}}')}" for one in CONDITIONS],
    "SELECT x, sum(y) FROM {} WHERE y > 0 GROUP BY x HAVING sum(y) > 1 ORDER BY x, 2",
    "SELECT DISTINCT t.x, sum(y) OVER (PARTITION BY x ORDER BY y) FROM (SELECT * FROM {}) t WHERE y BETWEEN 1 AND 2",
    "SELECT 1 FROM {0} a JOIN {0} b USING (x) JOIN generate_series(1, 2) g ON g = a.y",
    "SELECT e ->> 'a', u + 1 FROM {}, jsonb_array_elements(x) e, unnest(y) u",
    "WITH u AS (SELECT x FROM {0} UNION ALL SELECT y FROM {0}) SELECT 1 FROM u WHERE x > 1 OR 1 IN (SELECT x FROM u)",
]


@pytest.fixture(scope="module")
def db(served: Served) -> Iterator[themis.Database]:
    with themis.connect(f"{served.endpoint}/changing") as made:
        made.collection("blank").put("a", {"x": None, "y": None})
        made.admin.create_collection("empty", "document")
        yield made
        made.admin.drop_namespace("changing", force=True)


@pytest.fixture
def client(served: Served, db: themis.Database) -> Iterator[psycopg.Connection]:
    with psycopg.connect(served.url, dbname="changing", autocommit=True) as made:
        yield made


@pytest.mark.parametrize("table", ["blank", "empty"])
def test_a_column_of_nulls_or_of_a_table_without_rows_has_any_type(client: psycopg.Connection, table: str) -> None:
    for totals, values in TOTALS.items():
        assert client.execute(f"SELECT {totals} FROM {table}".encode()).fetchall() == [tuple(values)], totals
    for text in WITHOUT_ROWS:
        assert client.execute(text.format(table).encode()).fetchall() == [], text
    assert client.execute(f"SELECT x, y, count(x) FROM {table} GROUP BY ROLLUP (x, y)").fetchall()[-1] == (
        None,
        None,
        0,
    )
    assert client.execute(f"SELECT t.x, n FROM (SELECT 1 AS n) o LEFT JOIN {table} t ON y = n").fetchall() == [
        (None, 1)
    ]
    assert client.execute(f"SELECT x FROM {table} WHERE x > %s AND y = %s", [Decimal("1.5"), "a"]).fetchall() == []


@pytest.mark.parametrize("binary", [False, True])
def test_sums_and_arithmetic_of_nulls_are_as_those_of_a_numeric(client, reference, binary):
    totals = """coalesce(avg(x), 1) / 2 = 0.5, sum(x), avg(x), max(x * 2), -min(x), coalesce(sum(x), 0),
        sum(x) + sum(y), coalesce(max(x + 1), 3) / 2 = 1.5, pg_typeof(sum(x))::text,
        (SELECT sum(x) FROM empty), max(abs(x))"""

    def cells(asked: psycopg.Connection, start: str = "") -> object:
        cursor = asked.execute(f"{start} SELECT * FROM (SELECT {totals} FROM empty) t", binary=binary)
        return [one.type_code for one in cursor.description], cursor.fetchall()

    assert cells(client) == cells(reference, "WITH empty AS (SELECT 1.0 AS x, 1.0 AS y LIMIT 0)")
    spans = "SELECT coalesce(avg(x - y), INTERVAL '1 day'), coalesce(max(x + 1), DATE '2026-01-01') FROM empty"
    assert client.execute(spans, binary=binary).fetchall() == [(timedelta(1), date(2026, 1, 1))]


def test_a_driver_that_asks_for_types_can_compare_any_value_with_nulls(served: Served, db: themis.Database) -> None:
    day = date(2026, 1, 1)
    conditions = {
        "x >= $1 AND y > $2": [day, Decimal("1.5")],
        "x = ANY ($1) OR $2 = ANY (y)": [[1, 2], 3],
        "x BETWEEN $1 AND $2 OR y IN ($3, $4) OR y * $5 > 1": [day, day, 1, 2, 0.5],
        "x = $1 OR $1 IS NULL OR x IS NOT DISTINCT FROM $2": [1, day],
        "x >= $1::date AND y <> ALL ($2::int[])": [day, [1]],
        "x = $1 OR concat($1) <> 'a'": ["a"],
    }

    async def check() -> None:
        driver = await asyncpg.connect(served.url, database="changing")
        for table in ("blank", "empty"):
            for condition, values in conditions.items():
                assert await driver.fetch(f"SELECT x FROM {table} WHERE {condition}", *values) == [], condition
        assert await driver.fetchval("SELECT count(*) FROM blank WHERE x = $1 OR $1 IS NULL", None) == 1
        assert await driver.fetchval("SELECT count(*) FROM blank WHERE NOT x = ANY ($1)", []) == 1
        for value, count in ((None, 0), (7, 1)):  # the driver prepares it again
            db.collection("filling").put("a", {"x": value})
            assert await driver.fetchval("SELECT count(*) FROM filling WHERE x = $1", 7) == count
        await driver.close()

    asyncio.run(check())


def test_a_table_with_rows_has_no_other_columns(client: psycopg.Connection) -> None:
    with pytest.raises(psycopg.errors.UndefinedColumn):
        client.execute("SELECT z FROM blank")


@pytest.mark.parametrize(
    ("text", "before", "after"),
    [
        ("SELECT * FROM {} WHERE $1 > 0", {"a": "x", "b": "y"}, {"a": "x", "c": "y"}),
        ("SELECT a FROM {} WHERE $1 > 0", {"a": 1.5}, {"a": 1.25}),
        ("SELECT count(*) FROM {} WHERE a >= $1", {"a": 10}, {"a": 19.2}),
    ],
)
def test_a_described_statement_fails_once_its_columns_or_parameters_would_differ(db, client, text, before, after):
    items, raw = db.collection(name := f"items{len(text)}"), client.pgconn
    items.put("a", before)
    raw.prepare(b"kept", text.format(name).encode())
    raw.describe_prepared(b"kept")
    assert raw.exec_prepared(b"kept", [b"1"]).ntuples == 1
    items.put("a", after)
    assert b"cached plan must not change result type" in raw.exec_prepared(b"kept", [b"1"]).error_message
    assert raw.exec_params(text.format(name).encode(), [b"1"]).ntuples == 1


def test_nanoseconds_are_rounded_down(db: themis.Database, client: psycopg.Connection) -> None:
    db.collection("ticks").put_many([{"at": f"{year}-12-31T23:59:59.999999999Z"} for year in (1969, 2025)])
    found = client.execute("SELECT at::text FROM ticks WHERE at < '2026-01-01' ORDER BY at").fetchall()
    assert found == [(f"{year}-12-31 23:59:59.999999+00",) for year in (1969, 2025)]
