"""COPY, settings, transactions and cursors: the same statements get the same messages as from a real PostgreSQL."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

import psycopg
import pytest
from psycopg.pq import DiagnosticField, ExecStatus

from tools.waiting import wait_for

pytestmark = [pytest.mark.slow, pytest.mark.core]

TEXTS = ["", " ", "plain", "é", "a,b", "a|b", 'a"b', "a'b", "a\\b", "\\.", "\\N", "NULL", "a\tb\r\nc\b\f\v\x01"]
ROWS = ", ".join([f"({n}, $t${text}$t$)" for n, text in enumerate(TEXTS)])
FROM_TEXTS = f"FROM (VALUES {ROWS}, (99, NULL)) AS v(n, t)"
QUERY = f"""(SELECT n, t AS "the, ""text", n > 2 AS b, DATE '2024-02-29' AS d {FROM_TEXTS} ORDER BY n)"""
OPTIONS = [
    *["", "(FORMAT text, HEADER)", "(DELIMITER '|', NULL 'NULL')", r"(DELIMITER E'\x01', HEADER false)"],
    *["(FORMAT csv)", "(FORMAT 'csv', HEADER on, NULL 'plain')", "(FORMAT csv, FORCE_QUOTE *, HEADER 1)"],
    *[r"(FORMAT csv, QUOTE '''', ESCAPE '\', DELIMITER E'\t', FORCE_QUOTE (n, d))", "(FORMAT csv, ESCAPE $$a$$)"],
    *["WITH (FORMAT binary, ENCODING 'utf-8', HEADER off)", "BINARY", "WITH CSV HEADER FORCE QUOTE n, b"],
    *["DELIMITER AS ';' NULL AS '' CSV QUOTE AS '|' ESCAPE '\"'", "WITH NULL 'x' HEADER"],
]
BAD_OPTIONS = [
    *["(FORMAT xml)", "(FORMAT csv, FORMAT csv)", "(COLOR 'red')", "(FORMAT binary, HEADER)", "BINARY NULL ''"],
    *["(DELIMITER 'ab')", "(DELIMITER 'é')", "(DELIMITER 'n')", r"(DELIMITER E'\n')", "(DELIMITER ',', NULL 'a,')"],
    *["(QUOTE '|')", "(ESCAPE '|')", "(FORCE_QUOTE *)", "CSV QUOTE ','", "CSV NULL '\"'", "CSV FORCE QUOTE missing"],
    *["CSV FORCE QUOTE n, n", "CSV FORCE NOT NULL n", "(HEADER match)", "(HEADER 2)", "(DELIMITER)", "()", "CSV,"],
]
COPIES = [
    *[f"COPY {QUERY} TO STDOUT {options}" for options in OPTIONS + BAD_OPTIONS],
    *[
        f"COPY (SELECT t {FROM_TEXTS} WHERE n > {n} ORDER BY n) TO STDOUT {how}"
        for n in (-1, 99)
        for how in ("CSV", "BINARY")
    ],
    *["COPY (SELECT 1 / 0) TO STDOUT", "COPY (SELECT $1) TO STDOUT", "COPY (SELECT (1) TO STDOUT", "COPY () TO STDOUT"],
    *["COPY customers (name, _key) TO STDOUT CSV HEADER", "COPY BINARY public.customers (name) TO STDOUT"],
    *["COPY customers (name, name) TO STDOUT", "COPY customers (age) TO STDOUT", "COPY nobody TO STDOUT"],
    "COPY customers (_key, name) TO STDOUT USING DELIMITERS '|'",
]
NUMBERS = "SELECT n FROM (VALUES (1), (2), (3), (4), (5), (6), (7), (8)) AS v(n) ORDER BY n"
LEVEL = "SHOW transaction_isolation"
SCRIPTS = {
    "modes": f"""
        START TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ WRITE NOT DEFERRABLE | {LEVEL} | SHOW transaction_read_only
        BEGIN | RESET ALL | COMMIT AND CHAIN | {LEVEL} | SELECT 1 | SET TRANSACTION ISOLATION LEVEL SERIALIZABLE
        SET TRANSACTION ISOLATION LEVEL READ COMMITTED | SELECT 1 | END | {LEVEL} | COMMIT | ABORT AND CHAIN
        SET TRANSACTION ISOLATION LEVEL REPEATABLE READ | {LEVEL} | SELECT 1; BEGIN ISOLATION LEVEL REPEATABLE READ
        SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL REPEATABLE READ | {LEVEL} | SELECT 1
        BEGIN ISOLATION LEVEL READ UNCOMMITTED | {LEVEL} | SAVEPOINT a | SET transaction_isolation = serializable
        ROLLBACK | DISCARD ALL | {LEVEL} | START | BEGIN READ ONLY,""",
    "savepoints": """
        BEGIN READ ONLY; SET application_name = a; SAVEPOINT s; SET application_name = b | SELECT 1 / 0 | SELECT 1
        ROLLBACK TO s; SET LOCAL statement_timeout = '1h'; COMMIT | SHOW application_name | SHOW statement_timeout
        RELEASE s | BEGIN | ROLLBACK TO t | DISCARD ALL | COMMIT | SET client_min_messages TO error | COMMIT""",
    "settings": r"""
        SET lock_timeout = 60000; SHOW lock_timeout | SET SESSION statement_timeout TO '1.5 s'; SHOW statement_timeout
        SET search_path = "$user", Public, 'a b'; SHOW search_path | SET search_path TO ''; SHOW search_path
        SET SCHEMA 'pg_catalog'; SHOW search_path | RESET search_path | SET datestyle = iso, dmy; SHOW datestyle
        SET application_name = E'it''s\x41\101'; SHOW application_name | SET application_name = a, b | SET NAMES 'utf8'
        SET TIME ZONE 'asia/tokyo'; SHOW TIME ZONE | SET TIME ZONE 'BST' | SET LOCAL jit = false | SET nothing = 1
        SET TIME ZONE -7; SELECT TIMESTAMPTZ '2024-01-01 00:00:00Z' AS t | SET server_version = 1
        SET TIME ZONE INTERVAL '+02:00' HOUR TO MINUTE; SELECT TIMESTAMPTZ '2024-01-01 00:00:00Z' AS t
        SET TIME ZONE 'GMT+03:00'; SELECT TIMESTAMPTZ '2024-01-01 00:00:00Z' AS t""",
    "set_config": """
        SELECT pg_catalog.set_config('search_path', '', false) | SHOW search_path
        SELECT set_config('lock_timeout', '5000', true) AS new, current_setting('lock_timeout') | SHOW lock_timeout
        SELECT set_config('lock_timeout', '1s', 'f'), set_config('lock_timeout', NULL, NULL)
        SELECT set_config('nothing', '', false) | SELECT set_config(NULL, '', false)
        SELECT set_config('jit', $1, true)""",
    "search_path": """
        SET search_path = pg_catalog | SELECT name FROM customers | SELECT name FROM public.customers
        SELECT current_schema() | SET search_path = missing, public | SELECT name, current_schema() FROM customers""",
    "pools": """
        SET SESSION AUTHORIZATION DEFAULT; RESET ALL; CLOSE ALL; UNLISTEN *; DISCARD SEQUENCES; DISCARD TEMPORARY
        RESET ROLE; SET ROLE NONE; RESET SESSION AUTHORIZATION; DISCARD PLANS; DEALLOCATE ALL | DEALLOCATE PREPARE a""",
    "cursors": f"""
        DECLARE c CURSOR FOR {NUMBERS} | BEGIN | DECLARE c NO SCROLL CURSOR WITH HOLD FOR {NUMBERS} | FETCH FORWARD 0 c
        FETCH FIRST IN c | FETCH NEXT FROM c | COMMIT | FETCH RELATIVE 2 c | MOVE ABSOLUTE 5 c | FETCH +1 c | FETCH c
        FETCH RELATIVE 2 c | FETCH 0 c | FETCH FORWARD ALL c | CLOSE c | FETCH c
        DECLARE b BINARY CURSOR WITH HOLD FOR {NUMBERS} | MOVE 6 b | FETCH ALL b""",
}


@pytest.fixture(scope="module")
def postgres_url(reference: psycopg.Connection) -> Iterator[str]:
    reference.execute("CREATE TABLE customers AS SELECT 'ann' AS _key, 'Ann' AS name")
    yield reference.info.dsn
    reference.execute("DROP TABLE customers")


def replies(url: str, texts: list[str], *, is_extended: bool = False) -> list[tuple[object, ...]]:
    """Return all that libpq tells of each statement, except the wording of errors."""
    found: list[tuple[object, ...]] = []
    with psycopg.connect(url, autocommit=True, client_encoding="utf8") as connection:
        connection.add_notice_handler(lambda notice: found.append((notice.severity, notice.sqlstate)))
        client = connection.pgconn
        for text in texts:
            client.send_query_params(text.encode(), []) if is_extended else client.send_query(text.encode())
            while (result := client.get_result()) is not None:
                columns = range(result.nfields)
                if result.status == ExecStatus.COPY_OUT:
                    rows = [bytes(data) for _, data in iter(lambda: client.get_copy_data(0), (-1, b""))]
                else:
                    rows = [
                        [(result.fname(at), result.get_value(row, at)) for at in columns]
                        for row in range(result.ntuples)
                    ]
                state, formats = result.error_field(DiagnosticField.SQLSTATE), list(map(result.fformat, columns))
                found.append((text[-70:], state or result.command_status, formats, rows))
            found.append((client.transaction_status,))
    return found


@pytest.mark.parametrize("is_extended", [False, True])
def test_copy_sends_the_messages_of_postgresql(served, postgres_url, is_extended):
    texts = [text for text in COPIES if not (is_extended and "$1" in text)]
    found = replies(served.url, texts, is_extended=is_extended)
    assert found == replies(postgres_url, texts, is_extended=is_extended)
    assert sum([f"COPY {len(TEXTS) + 1}".encode() in one for one in found]) == len(OPTIONS) + 2


@pytest.mark.parametrize("name", SCRIPTS)
def test_a_session_behaves_as_in_postgresql(served, postgres_url, name):
    texts = [text.strip() for line in SCRIPTS[name].strip().splitlines() for text in line.split(" | ")]
    assert replies(served.url, texts) == replies(postgres_url, texts)


def test_what_cannot_be_honored_is_refused(connection):
    connection.execute(f"DECLARE c CURSOR WITH HOLD FOR {NUMBERS}; MOVE 2 c")
    for text in [
        *["COPY orders TO '/tmp/orders'", "COPY orders TO PROGRAM 'cat'", "COPY orders TO STDOUT ENCODING 'latin1'"],
        *["FETCH 0 c", "FETCH ABSOLUTE 2 c", "FETCH FIRST c", "FETCH -1 c", "MOVE BACKWARD ALL c"],
        *[f"DECLARE d SCROLL CURSOR FOR {NUMBERS}", "SET TRANSACTION SNAPSHOT 'a'", "SET row_security = off"],
        *["SET SESSION AUTHORIZATION bo", "SET IntervalStyle = iso_8601", "SET extra_float_digits = 0"],
    ]:
        with pytest.raises(psycopg.NotSupportedError):
            connection.execute(text)


def test_now_is_the_start_of_the_transaction(connection):
    def now() -> datetime:
        return connection.execute("SELECT now()").fetchall()[0][0]

    with connection.transaction():
        first = now()
        wait_for(lambda: datetime.now(UTC) > first + timedelta(milliseconds=2), "the clock")
        assert now() == first
    assert now() > first


@pytest.mark.parametrize("mark", ["%t", "%b"])
def test_set_config_takes_parameters(connection, mark):
    text = f"SELECT set_config('TimeZone', {mark}, {mark})"
    for zone, is_local in [("europe/oslo", False), ("asia/tokyo", True)]:
        assert connection.execute(text, [zone, is_local]).fetchall() == [(zone.title(),)]
    assert connection.info.parameter_status("TimeZone") == "Europe/Oslo"


@pytest.mark.parametrize(
    ("setting", "first", "state"),
    [("idle_in_transaction_session_timeout", "BEGIN", "25P03"), ("idle_session_timeout", "COMMIT", "57P05")],
)
def test_an_idle_session_ends_when_it_has_asked_to(connection, setting, first, state):
    connection.execute(f"SET {setting} = 50; {first}")
    states = []
    connection.add_notice_handler(lambda notice: states.append(notice.sqlstate))

    def has_ended() -> bool:
        connection.pgconn.consume_input()
        connection.pgconn.is_busy()
        return bool(states)

    wait_for(has_ended, "the end of the session")
    connection.close()
    assert states == [state]


def test_copy_waits_for_its_reader_and_can_be_canceled(served, connection):
    def copy_until_canceled(text: str) -> None:
        with connection.cursor().copy(text) as copy:
            assert copy.read_row() == ("1", "x" * 1000)
            served.wait_for_states("idle")
            connection.cancel_safe()
            served.wait_for_states()
            list(copy)

    with pytest.raises(psycopg.errors.QueryCanceled):
        copy_until_canceled("COPY (SELECT n, repeat('x', 1000) FROM generate_series(1, 2000000000) AS v(n)) TO STDOUT")
    assert connection.execute("SELECT 1").fetchall() == [(1,)]


@pytest.mark.skipif(shutil.which("psql") is None, reason="psql is not installed")
def test_psql_copies_a_table_to_a_file(served, tmp_path):
    commands = ["-c", r"\copy orders (n, total) TO 'orders.csv' CSV HEADER", "-c", r"\copy customers TO 'customers'"]
    assert subprocess.check_output(["psql", "-X", served.url, *commands], cwd=tmp_path) == b"COPY 5\nCOPY 1\n"
    assert sorted((tmp_path / "orders.csv").read_text().split()) == [*[f"{n},{n}.50" for n in range(1, 6)], "n,total"]
