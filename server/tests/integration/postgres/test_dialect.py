"""The manual's table of differences, and the encoding of values, against a real PostgreSQL."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest

from benchmarks.peers import postgres
from benchmarks.peers.peer import PeerMissingError
from tools import tree

pytestmark = [pytest.mark.slow, pytest.mark.core]

PAGE = tree.ROOT / "docs/develop/postgres-protocol.md"
ROW = re.compile(r"^\| `(SELECT .+?)` \| (`.+?`|an error) \| (`.+?`|an error) \|", re.MULTILINE)
SAME = """
    true, NULL::int, (-32768)::int2, 9223372036854775807, 1.5::float4, 2::float8, 'NaN'::float8, '-Infinity'::float8,
    0::numeric(5, 2), -0.0001::numeric(4, 4), 10000::numeric(38, 0), 12345678.00009::numeric(20, 7), 'é', ''::bytea,
    DATE '0001-01-01' - 400, DATE 'infinity', TIMESTAMP '-infinity', TIMESTAMP '1999-12-31 23:59:59.25', TIME '24:00',
    TIMESTAMPTZ '2024-07-01 00:00:00+02', INTERVAL '14 months 3 days 100 hours 0.5 seconds', INTERVAL '-1 month',
    INTERVAL '-13 months' + INTERVAL '1 day 1 hour', INTERVAL '-1 day' + INTERVAL '1 hour', INTERVAL '-11 days',
    '00000000-0000-4000-8000-0000000000ff'::uuid, ARRAY['a b', '', NULL, 'NULL', 'x"\\', 'y'], ARRAY[1.50, 20000.00],
    '{}'::int[], ARRAY[true, NULL], '{"a": 1.10}'::json
"""


@pytest.fixture(scope="module")
def reference() -> Iterator[psycopg.Connection]:
    # Not in pytest's folder, which PostgreSQL's own user cannot enter.
    with tempfile.TemporaryDirectory() as folder:
        try:
            with postgres.started(Path(folder)) as server, psycopg.connect(server.url(), autocommit=True) as made:
                made.execute("SET client_encoding = 'UTF8'")
                yield made
        except PeerMissingError as error:
            pytest.skip(str(error))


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


@pytest.mark.parametrize("zone", ["UTC", "Asia/Kolkata"])
@pytest.mark.parametrize("binary", [False, True])
def test_values_have_the_types_and_bytes_that_postgresql_sends(connection, reference, binary, zone):
    def cells(client: psycopg.Connection) -> list[tuple[int, bytes | None]]:
        client.execute(f"SET TimeZone = '{zone}'")
        result = client.execute(f"SELECT {SAME}", binary=binary).pgresult
        return [(result.ftype(at), result.get_value(0, at)) for at in range(result.nfields)]

    assert cells(connection) == cells(reference)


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
