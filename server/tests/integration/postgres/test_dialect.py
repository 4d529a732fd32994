"""The manual's table of exceptions, and the encoding of values, against a real PostgreSQL."""

from __future__ import annotations

import re
from decimal import Decimal

import psycopg
import pytest

from tools import tree

pytestmark = [pytest.mark.slow, pytest.mark.core]

PAGE = tree.ROOT / "docs/develop/postgres-protocol.md"
ROW = re.compile(r"^\| `(SELECT .+?)` \| (`.+?`|an error) \| (`.+?`|an error) \|", re.MULTILINE)
SAME = """
    true, NULL::int, (-32768)::int2, 9223372036854775807, 1.5::float4, 2::float8, 'NaN'::float8, '-Infinity'::float8,
    0::numeric(5, 2), -0.0001::numeric(4, 4), 10000::numeric(38, 0), 12345678.00009::numeric(20, 7), 'é', ''::bytea,
    DATE '0001-01-01' - 400, DATE 'infinity', TIMESTAMP '-infinity', TIMESTAMP '1999-12-31 23:59:59.25', TIME '24:00',
    TIMESTAMPTZ '2024-07-01 00:00:00+02', TIMESTAMPTZ 'infinity', TIMESTAMPTZ '-infinity', TIMESTAMPTZ '0044-03-15 BC',
    INTERVAL '14 months 3 days 100 hours 0.5 seconds', INTERVAL '-1 month',
    INTERVAL '-13 months' + INTERVAL '1 day 1 hour', INTERVAL '-1 day' + INTERVAL '1 hour', INTERVAL '-11 days',
    '00000000-0000-4000-8000-0000000000ff'::uuid, ARRAY['a b', '', NULL, 'NULL', 'x"\\', 'y'], ARRAY[1.50, 20000.00],
    '{}'::int[], ARRAY[true, NULL], '{"a": 1.10}'::json
"""


def answer(connection: psycopg.Connection, text: str) -> str:
    try:
        value = connection.execute(text).pgresult.get_value(0, 0)
    except psycopg.DatabaseError:
        return "an error"
    return f"`{'NULL' if value is None else value.decode()}`"


def test_each_difference_in_the_manual_is_as_it_says(connection, reference):
    page = PAGE.read_text()
    rows = ROW.findall(page)
    assert len(rows) == page.count("\n| `SELECT") > 0
    assert [(text, answer(connection, text), answer(reference, text)) for text, _, _ in rows] == rows


@pytest.mark.parametrize(("zone", "source"), [("UTC", ""), ("Asia/Kolkata", "FROM pg_namespace LIMIT 1")])
@pytest.mark.parametrize("binary", [False, True])
def test_values_have_the_types_and_bytes_that_postgresql_sends(connection, reference, binary, zone, source):
    """A statement without tables has its rows put together by other code."""

    def cells(client: psycopg.Connection) -> list[tuple[int, bytes | None]]:
        client.execute(f"SET TimeZone = '{zone}'")
        result = client.execute(f"SELECT {SAME} {source}", binary=binary).pgresult
        return [(result.ftype(at), result.get_value(0, at)) for at in range(result.nfields)]

    assert cells(connection) == cells(reference)


@pytest.mark.parametrize("scale", [0, 2, 4, 13])
def test_numerics_have_the_bytes_that_postgresql_sends(connection, reference, scale):
    digits = [0, 1, 9999, 2**63 - 1, 2**63, *[10**power + more for power in range(22) for more in (-1, 0, 10_000)]]
    numbers = [str(Decimal(sign * one).scaleb(-scale)) for one in digits for sign in (1, -1)]
    # The names are those that the encoding uses.
    text = f"SELECT x::numeric(38, {scale}) AS n, 1 AS d, 2 AS s FROM unnest(%s::text[]) AS t(x)"

    def cells(client: psycopg.Connection) -> list[bytes | None]:
        result = client.execute(text, [[*numbers, None]], binary=True).pgresult
        return [result.get_value(at, 0) for at in range(result.ntuples)]

    assert cells(connection) == cells(reference)


@pytest.mark.parametrize("zone", ["UTC", "America/New_York"])
def test_the_time_grains_and_filters_of_superset_give_what_postgresql_gives(connection, reference, zone):
    grains = [f"DATE_TRUNC('{unit}', t)" for unit in ("second", "hour", "day", "week", "month", "quarter", "year")]
    grains += [
        "DATE_TRUNC('minute', t) + INTERVAL '5 seconds' * FLOOR(EXTRACT(SECOND FROM t) / 5)",
        "DATE_TRUNC('hour', t) + INTERVAL '30 minutes' * FLOOR(EXTRACT(MINUTE FROM t) / 30)",
        "timestamp 'epoch' + n * interval '1 second'",
        "TO_TIMESTAMP(n)",
        "TO_TIMESTAMP('2025-03-09 01:02:03.000450', 'YYYY-MM-DD HH24:MI:SS.US')",
        "TO_DATE('2025-03-09', 'YYYY-MM-DD')",
    ]
    text = f"SELECT {', '.join(grains)} FROM (VALUES (TIMESTAMPTZ '2025-06-01 02:47:59.5Z', 1750000001)) AS v(t, n)"
    for client in (connection, reference):
        client.execute(f"SET TimeZone = '{zone}'")
    assert connection.execute(text).fetchall() == reference.execute(text).fetchall()


@pytest.mark.parametrize(
    "text",
    [
        "SELECT x FROM (VALUES (1), (NULL)) AS t(x) ORDER BY x DESC",
        "SELECT x FROM (VALUES (NULL), (1)) AS t(x) ORDER BY x",
        "SELECT 1 / 0",
        "SELECT 'abc' ~ 'b'",
        """SELECT 'a' < 'B' COLLATE "C\"""",
    ],
)
def test_sorting_matching_and_division_by_zero_are_as_in_postgresql(connection, reference, text):
    assert answer(connection, text) == answer(reference, text)
