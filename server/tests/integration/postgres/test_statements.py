"""Statements get PostgreSQL's rows, names and types, or its SQLSTATE and position, or are refused."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import psycopg
import pytest
from psycopg.pq import DiagnosticField, ExecStatus
from psycopg.pq.abc import PGresult

import themis
from server.tests.integration.postgres.conftest import Served
from server.tests.integration.postgres.random_statements import Writer
from tools import postgres_catalog
from tools.matrices import seeds

pytestmark = [pytest.mark.slow, pytest.mark.core]

STATEMENTS = Path(__file__).with_name("statements")
SCHEMAS = {
    "staff": {"rate": {"type": ["number", "null"], "x-themis-type": "numeric(6,2)"}},
    "sales": {"amount": {"type": ["number", "null"], "x-themis-type": "numeric(9,2)"}},
    "carts": {
        "tags": {"type": ["array", "null"], "items": {"type": "string"}},
        "address": {
            "type": ["object", "null"],
            "properties": {"city": {}, "zip": {}, "since": {}, "at": {"properties": {"lat": {}}}, "more": {}},
        },
        "lines": {"type": "array", "items": {"properties": {"sku": {}, "price": {}, "count": {}, "gift": {}}}},
    },
}
WITH_PARAMETERS = {
    "SELECT $1, $2::int, $3 - 1, $4 || 'x', - $5::numeric": ["a", "1", "3", "b", "1.250"],
    'SELECT name FROM staff WHERE age > $1 AND rate < $2 AND "hiredOn" >= $3 AND $4': [
        "28",
        "22.251",
        "2021-01-01",
        "t",
    ],
    "SELECT rate * $1, age / $2, TIMESTAMP '2026-03-01' + $3 * INTERVAL '1 day' FROM staff": ["0.125", "2", "1.5"],
    "SELECT name FROM staff WHERE age = ANY ($1) OR name IN ($2, $3) OR rate = ANY ($4)": [
        "{41}",
        "Cy",
        None,
        "{40.001}",
    ],
    "SELECT name FROM staff ORDER BY $1::text, name LIMIT $2 OFFSET $3": ["x", "2", None],
    "SELECT date_trunc($1, at), to_char(at, $2), round(amount, $3), at AT TIME ZONE $4 FROM sales": [
        *("month", "DD.MM", "1", "Asia/Tokyo")
    ],
    "SELECT date_trunc($1::text, at), count(*) FROM sales GROUP BY date_trunc($1::text, at)": ["year"],
    "SELECT date_trunc($1, at), name ~ $2, name LIKE $3, name SIMILAR TO $4 FROM sales, staff": [
        None,
        None,
        "A%",
        "_y",
    ],
    "SELECT coalesce($1, rate), CASE WHEN $2 THEN $3 ELSE age END, nullif(name, $4) FROM staff": [
        "0.5",
        "f",
        "1",
        "Bob",
    ],
    "SELECT n FROM sales WHERE at BETWEEN $1 AND $2 UNION SELECT $3": ["2026-01-01", "2026-01-02 01:00+02", "4"],
    "SELECT '{\"a\": [1]}'::jsonb @> $1, '{\"a\": 2}'::jsonb ->> $2, '$1' || $2": ['{"a": []}', "a"],
    "SELECT sum(n) OVER (ORDER BY n ROWS $1 PRECEDING), g FROM sales, generate_series(1, $2) g WHERE g = 1": ["1", "1"],
    "SELECT name FROM staff WHERE age >= $1": ["29.5"],
    "SELECT at - $1::interval, at + $2, date_bin($3, at, $4) FROM sales": ["1 mon", "-2 days", "1 hour", "2026-01-01"],
    "SELECT $1::int2": ["32768"],
}
REFUSED = {
    "SELECT name FROM staff QUALIFY rank() OVER (ORDER BY age) = 1": "db.sql",
    "SELECT * EXCLUDE (age) FROM staff": "db.sql",
    "FROM staff": "db.sql",
    "DESCRIBE staff": "db.sql",
    "SELECT 0x10": "decimal digits",
    "SELECT DISTINCT ON (age) generate_series(1, 2) FROM staff": "in FROM",
    "SELECT [1, 2]": "db.sql",
    "SELECT to_tsvector(name) FROM staff": "db.sql",
    "SELECT name IS JSON FROM staff": "manual",
    "SELECT name FROM staff TABLESAMPLE SYSTEM (50)": "hash",
    "SELECT name FROM staff ORDER BY age FETCH FIRST 1 ROW WITH TIES": "rank()",
    'SELECT name COLLATE "en_US" FROM staff': "bytes",
    "SELECT name::char(2) FROM staff": "varchar",
    "SELECT B'1'": "bytea",
    "SELECT (1, 2)": "to_json",
    "SELECT ARRAY[[1]]::text[]": "jsonb",
    "SELECT 1 ORDER BY '1'::jsonb": "cast it to text",
    "SELECT concat(VARIADIC ARRAY['a'])": "list the arguments",
    "SELECT * FROM json_to_record('{}') t(a int)": "->>",
    "SELECT (SELECT max(s.age)) FROM staff s": "in that query",
    "SELECT to_json(s) FROM sales LEFT JOIN staff s ON false": "name its columns",
    "SELECT age AS a, age AS b FROM staff GROUP BY a, ROLLUP (b)": "use one",
    "WITH RECURSIVE a AS (TABLE staff), staff AS (SELECT 1) TABLE a": "reorder",
}


class Clients(NamedTuple):
    ours: psycopg.Connection
    theirs: psycopg.Connection


@pytest.fixture(scope="module")
def clients(served: Served, reference: psycopg.Connection) -> Iterator[Clients]:
    """Both servers, with the same tables."""
    reference.execute("CREATE DATABASE compiled TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'")
    with (
        psycopg.connect(reference.info.dsn, dbname="compiled", options="-c TimeZone=UTC", autocommit=True) as theirs,
        themis.connect(f"{served.endpoint}/compiled") as db,
    ):
        theirs.execute((STATEMENTS / "tables.sql").read_bytes())
        for name, properties in SCHEMAS.items():
            db.admin.create_collection(name, "relational")
            db.admin.set_schema(name, {"properties": properties})
            db.collection(name).put_many(dict(theirs.execute(f"SELECT _key, to_jsonb(t) - '_key' FROM {name} t")))
        with psycopg.connect(served.url, dbname="compiled", autocommit=True) as ours:
            yield Clients(ours, theirs)
        db.admin.drop_namespace("compiled", force=True)


def statements_in(name: str) -> list[str]:
    return [line for line in (STATEMENTS / name).read_text().splitlines() if not line.startswith("--")]


def outcome(result: PGresult, text: str) -> Any:
    if result.status == ExecStatus.FATAL_ERROR:
        return result.error_field(DiagnosticField.SQLSTATE), result.error_field(DiagnosticField.STATEMENT_POSITION)
    columns = range(result.nfields)
    rows = [[result.get_value(row, at) for at in columns] for row in range(result.ntuples)]
    is_ordered = ")" not in text.rpartition("ORDER BY")[2] or text.rpartition("ORDER BY")[0].count("(") == 0
    described = [(result.fname(at), result.ftype(at), result.fmod(at)) for at in columns]
    return described, rows if "ORDER BY" in text and is_ordered else sorted(rows, key=repr)


def run(client: psycopg.Connection, text: str, values: Sequence[str | None] = (), *, is_binary: bool = False) -> Any:
    parameters = [None if one is None else one.encode() for one in values]
    return outcome(client.pgconn.exec_params(text.encode(), parameters, result_format=int(is_binary)), text)


def without_padding(answer: Any) -> Any:
    """A numeric has one scale for each column here, so its trailing zeros can differ."""
    described, rows = answer
    if isinstance(described, bytes):
        return answer
    is_computed = [oid == 1700 and modifier == -1 for _, oid, modifier in described]

    def shown(row: list[bytes | None]) -> list[bytes | None]:
        pairs = zip(row, is_computed, strict=True)
        return [one.rstrip(b"0").rstrip(b".") if is_it and one and b"." in one else one for one, is_it in pairs]

    return described, list(map(shown, rows))


@pytest.mark.parametrize("text", statements_in("answered.sql"))
def test_a_statement_gets_the_answer_of_postgresql(clients: Clients, text: str) -> None:
    ours, theirs = [without_padding(run(one, text)) for one in clients]
    assert isinstance(theirs[0], list), clients.theirs.pgconn.error_message
    assert ours == theirs, clients.ours.pgconn.error_message
    ours, theirs = [sorted(one.execute(text.encode(), binary=True).fetchall(), key=str) for one in clients]
    assert len(ours) == len(theirs)
    assert [row for row in ours if row not in theirs] == []


@pytest.mark.parametrize("text", statements_in("failing.sql"))
def test_an_invalid_statement_gets_the_sqlstate_and_the_position_of_postgresql(clients: Clients, text: str) -> None:
    (state, position), (wanted_state, wanted_position) = [run(one, text) for one in clients]
    assert isinstance(wanted_state, bytes)
    assert (state, wanted_position and position) == (wanted_state, wanted_position), clients.ours.pgconn.error_message


@pytest.mark.parametrize(("text", "values"), WITH_PARAMETERS.items())
def test_parameters_get_the_types_of_postgresql(clients: Clients, text: str, values: list[str | None]) -> None:
    def types(client: psycopg.Connection) -> list[int]:
        client.pgconn.prepare(b"", text.encode())
        described = client.pgconn.describe_prepared(b"")
        return [described.param_type(at) for at in range(described.nparams)]

    assert types(clients.ours) == types(clients.theirs) != []
    ours, theirs = [without_padding(run(one, text, values)) for one in clients]
    assert ours == theirs, clients.ours.pgconn.error_message


@pytest.mark.parametrize("seed", seeds(1))
def test_random_statements_get_the_rows_of_postgresql(clients: Clients, seed: int) -> None:
    """DuckDB fails to plan about one in a thousand, which is an error and no other answer."""
    writer, compared, failed = Writer(seed), 0, []
    for text in [one for one in [writer.statement() for _ in range(100)] if len(one) < 1000]:
        if not isinstance((theirs := run(clients.theirs, text))[0], list):  # it refuses some outer joins
            continue
        if isinstance((ours := run(clients.ours, text))[0], list):
            assert without_padding(ours)[1] == without_padding(theirs)[1], text
            compared += 1
        else:
            failed.append(text)
    assert compared > 40
    assert len(failed) <= 2, failed


def test_long_flat_chains_are_answered(clients: Clients) -> None:
    numbers = range(1000)
    for text in (
        f"SELECT {' + '.join(['n', 'amount'] * 500)} FROM sales",
        f"SELECT {' - '.join(['0.1::float8'] * 1000)}",  # in another order, it would round otherwise
        f"SELECT n FROM sales WHERE n IN ({', '.join(map(str, range(4, 5000)))})",
        f"SELECT n FROM sales WHERE {' OR '.join([f'n = {2 * one}' for one in numbers])}",
        " UNION ".join([f"SELECT {one % 7}" for one in numbers]),
    ):
        assert run(clients.ours, text) == run(clients.theirs, text), text[:50]


def test_a_repeated_statement_follows_its_parameters(clients: Clients) -> None:
    text = """SELECT date_trunc($1, at), amount > $2, team ~ $3, regexp_replace(team, $3, 'x'), address ->> $4
        FROM sales, carts"""
    for values in (
        ["year", "0.1", "^n", "zip"],
        ["day", "0.1", "^n", "zip"],
        ["day", "0.095", "h$", "zip"],
        ["day", "0.095", None, None],
        ["day", "0.095", "h$", "at"],
        [None, None, None, "none"],
    ):
        assert run(clients.ours, text, values) == run(clients.theirs, text, values)


@pytest.mark.parametrize(("text", "remedy"), REFUSED.items())
def test_what_is_not_supported_is_refused_with_a_position_and_a_remedy(
    clients: Clients, text: str, remedy: str
) -> None:
    with pytest.raises(psycopg.errors.FeatureNotSupported) as raised:
        clients.ours.execute(text.encode())
    assert raised.value.diag.statement_position
    assert remedy in str(raised.value.diag.message_primary)


def test_the_names_of_postgresqls_functions_and_types_are_as_recorded(clients: Clients) -> None:
    assert postgres_catalog.recorded_names(clients.theirs) == postgres_catalog.NAMES_FILE.read_text()
