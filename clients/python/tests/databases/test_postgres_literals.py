"""A copy reads, rounds and refuses the literals of a type as PostgreSQL does."""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from random import Random
from typing import Any

import psycopg
import pytest

import themis
from clients.python.tests.databases.conftest import stored
from clients.python.tests.databases.differential import OPERATORS
from themis._api.database import Database

UUID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"
SPELLINGS = {
    "time": [
        *("09:00", "9:00", "09:00:00", "9:0:0", "09:00:00.000", "09:00:00.5", "09:00:00.000001", "090000", "0900"),
        *("9:00 AM", "9:00pm", "12:00 AM", "12:30 PM", "T09:00:00", "09:00+02", "09:00:00Z", "24:00", "23:59:60"),
    ],
    "interval": [
        *("2 days", "48 hours", "48:00", "2 days 00:00:01", "1 day -01:00:00", "-1 days +02:03:04", "90 min", "1.5h"),
        *("1h30m", "1 mon", "30 days", "1 year 2 mons 3 days 04:05:06.7", "@ 1 day 2 hours ago", "1-2", "3 4:05:06"),
        *("+1-2 -3 +4:05:06", "0", "3600", "1:30.5", "2 Weeks", "1.5 years", "1.1 year", "0.5 month", "1 century"),
        *("500 ms", "7 microseconds", "1 day, 2:03:04", "P1Y2M3DT4H5M6.5S", "P-1M", "P2W", "PT0.5H"),
        "P0001-02-03T04:05:06",
    ],
    "uuid": [UUID, UUID.upper(), f"{{{UUID}}}", UUID.replace("-", ""), "B0EE-BC99-9C0B-4EF8-BB6D-6BB9-BD38-0A11"],
}


def decimals(texts: str) -> list[Decimal]:
    return list(map(Decimal, texts.split()))


WRITES: dict[str, list[Any]] = {
    "smallint": [32767, 32768, -32768, -32769],
    "integer": [2**31 - 1, 2**31, -(2**31), -(2**31) - 1],
    "bigint": [2**63 - 1, -(2**63), Decimal("1e19"), Decimal("-1e19")],
    "real": [3e38, 4e38],
    "numeric(5,2)": [7, 1000, *decimals("999.994 999.995 -999.995 2.675 -2.675 0.005 0.00499999999999999999999 1e-30")],
    "numeric(22,2)": decimals("99999999999999999999.99 99999999999999999999.995 1e20 12345678901234567890.125"),
    "numeric(3)": decimals("0.5 1.5 -0.5 999.5"),
    "numeric(2,-2)": [149, 150, 9949, 9950],
    "varchar(2)": ["ab", "abc"],
    "bit(2)": ["01", "1", "12"],
    "smallint[]": [[1, None], [40000], [[1], [40000]]],
    "date": ["2024-02-29", "2026-02-29", "2026-13-01", "2026-2-3", "2026-02-03T23:30:00-05:00", "soon", "infinity"],
    "timestamp": ["2026-02-31T00:00:00.000", "2026-02-03 25:00", "2026-02-03 04:05"],
    "timestamp(0)": ["2026-12-31 23:59:59.5", "2026-02-03T04:05:06.499"],
    "timestamptz(2)": ["2026-02-03T04:05:06.125+01:00", "2026-02-03T04:05:06.996Z", "2026-02-03T04:05:06.1Z"],
    "time": ["9:00", "24:00:01", "09:60", "13:00 PM", "nine"],
    "time(1)": ["09:00:00.25", "23:59:59.96"],
    "interval": ["2 days", "2 fortnights", "1 2", ""],
    "interval(0)": ["1.5 s", "-1.5 s", "1 min 0.4 s"],
    "uuid": [UUID.upper(), UUID[:-1], "{" + UUID, "none"],
}


@pytest.fixture
def source(url: str) -> Iterator[psycopg.Connection]:
    with psycopg.connect(url, autocommit=True) as connection:
        connection.execute("SET TimeZone = UTC")
        yield connection


@pytest.fixture
def copied(endpoint: str, namespace: str) -> Iterator[Database]:
    with themis.connect(endpoint, namespace=namespace) as db:
        yield db


def printed_intervals(source: psycopg.Connection) -> list[str]:
    random, texts = Random(1), []
    for style in ("postgres_verbose", "iso_8601", "postgres"):
        source.execute(f"SET IntervalStyle = {style}")
        for _ in range(4):
            parts = [random.choice([0, random.randrange(-40, 40)]) for _ in range(3)]
            sql = "SELECT make_interval(0, %s::int, 0, %s::int, %s::int, 0, %s)::text"
            texts += [text for (text,) in source.execute(sql, [*parts, random.uniform(-99, 99)])]
    return texts


@pytest.mark.slow
@pytest.mark.parametrize("type_", SPELLINGS)
def test_every_spelling_finds_the_rows_of_the_source(type_, source, url, copy, copied):
    texts = SPELLINGS[type_] + (printed_intervals(source) if type_ == "interval" else [])
    for table in ("scanned", "indexed"):
        source.execute(f"CREATE TABLE {table} (id int PRIMARY KEY, v {type_})")
        source.cursor().executemany(f"INSERT INTO {table} VALUES (%s, %s)", list(enumerate(texts)))
    source.execute("CREATE INDEX ON indexed (v)")
    assert "Left out" not in copy(url)

    for at, text in enumerate(texts):
        for sign in ("==", list(OPERATORS)[1 + at % 5]):
            sql = f"SELECT id FROM scanned WHERE v {sign.replace('==', '=')} %s ORDER BY id"
            expected = [id_ for (id_,) in source.execute(sql, [text])]
            for table, operand in ("scanned", repr(text)), ("indexed", "@v"):
                aql = f"FOR r IN {table} FILTER r.v {sign} {operand} SORT r.id RETURN r.id"
                assert copied.query(aql, {"v": text} if operand == "@v" else {}) == expected, (aql, text)
                found = copied.collection(table).find({"v": {OPERATORS[sign]: text}})
                assert sorted(row["id"] for row in found) == expected, (table, sign, text)
    order = [id_ for (id_,) in source.execute("SELECT id FROM scanned ORDER BY v, id")]
    assert copied.query("FOR r IN indexed SORT r.v, r.id RETURN r.id") == order
    if type_ != "uuid":
        with pytest.raises(themis.ThemisError, match=f"'soon' is no valid {type_}"):
            copied.query("FOR r IN scanned FILTER r.v < @v RETURN r", {"v": "soon"})


@pytest.mark.slow
def test_every_kind_of_write_stores_what_the_source_does(source, url, copy, copied, db):
    columns = {f"c{at}": type_ for at, type_ in enumerate(WRITES)}
    for table in ("put", "patched", "queried"):
        source.execute(f"CREATE TABLE {table} (id int PRIMARY KEY, {', '.join(map(' '.join, columns.items()))})")
    assert "Left out" not in copy(url)
    writers = {
        "put": copied.collection("put").insert,
        "patched": lambda row: db.patch(
            "relational", "patched", copied.collection("patched").insert({"id": row["id"]}).key, row
        ),
        "queried": lambda row: returned.update(
            copied.query("INSERT @row INTO queried RETURN [NEW._key, NEW]", {"row": row})
        ),
    }
    writes, returned = [(name, value) for name, type_ in columns.items() for value in WRITES[type_]], {}

    for id_, (name, value) in enumerate(writes):
        try:
            source.execute(f"INSERT INTO put (id, {name}) VALUES (%s, %s)", [id_, value])
        except psycopg.DataError:
            for write in writers.values():
                with pytest.raises(themis.SchemaViolation):
                    write({"id": id_, name: value})
        else:
            for write in writers.values():
                write({"id": id_, name: value})

    def values(table: str) -> dict[str, Any]:
        rows = {key: row.get(writes[int(key)][0]) for key, row in stored(db, table).items()}
        return {key: value for key, value in rows.items() if value is not None}

    found = [values(table) for table in writers]
    assert returned == dict(copied.query("FOR r IN queried RETURN [r._key, r]"))
    assert "Left out" not in copy(url, "--replace")
    assert found == [values("put")] * len(writers)


@pytest.mark.slow
def test_keys_months_and_repeated_files(source, url, copy, copied):
    source.execute(f"""CREATE TABLE plans (id uuid PRIMARY KEY, period interval, price numeric(5, 2), steps interval[]);
        CREATE TABLE uses (id int PRIMARY KEY, plan uuid REFERENCES plans);
        INSERT INTO plans VALUES ('{UUID}', '1 mon 2 days', 1, '{{1 year}}')""")
    assert "plans.period: a month becomes 30 days" in copy(url)
    copied.collection("uses").insert({"id": 1, "plan": f"{{{UUID.upper()}}}"})
    join = """FOR p IN plans FILTER p.id == @id FOR u IN uses FILTER u.plan == p.id
        RETURN [u.id, p.period, p._source_period, p.steps]"""
    assert copied.query(join, {"id": UUID.replace("-", "")}) == [[1, 32 * 86_400, "P1M2D", ["P1Y"]]]

    Path("plans.csv").write_text(f"id,price\n{UUID.replace('a', 'b')},19.9951\n")
    assert "1 stored" in copy("plans.csv", "-c", "plans")
    assert "1 unchanged" in copy("plans.csv", "-c", "plans")
    assert copied.query("FOR p IN plans SORT p.price RETURN p.price") == [1, 20]
