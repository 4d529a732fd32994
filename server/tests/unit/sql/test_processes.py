"""Statements in real SQL processes."""

import asyncio
import json
import os
from contextlib import asynccontextmanager
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
import pytest_asyncio

from server.tests.confinement import why_unconfined
from themis_server.sql.messages import ColumnDescription, Configure, Execute, SqlError, Table, TableDescription
from themis_server.sql.processes import SqlProcesses

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]
LIMITS = Configure(64 << 20)
GROUPS = "SELECT count(*) FROM (SELECT DISTINCT range, range::text || repeat('x', 60) FROM range(1500000))"


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def processes():
    made = SqlProcesses()
    yield made
    await made.close()


@pytest_asyncio.fixture(loop_scope="module")
async def process(processes):
    made = await processes.open(LIMITS)
    yield made
    made.kill()


def source_of(folder=None, asked=None, **tables):
    @asynccontextmanager
    async def source(needs):
        if asked is not None:
            asked.append(needs)
        files = {}
        for name, columns in tables.items():
            path = folder / f"{name}{len(list(folder.iterdir()))}"
            pq.write_table(pa.table(columns), path)
            files[path.name] = os.open(path, os.O_RDONLY)
        yield (
            [Table(name, f"FROM read_parquet('themis://{file}')") for name, file in zip(tables, files, strict=True)],
            files,
        )
        for descriptor in files.values():
            os.close(descriptor)

    return source


async def rows(process, text, *parameters, source=None, **options):
    batch = await process.execute(Execute(text, parameters, **options), source or source_of())
    assert batch.is_last
    return [list(row.values()) for row in json.loads(b"[%s]" % batch.data, parse_float=Decimal)]


async def failure(process, text, **options):
    with pytest.raises(SqlError) as raised:
        await rows(process, text, **options)
    return raised.value.failure


async def test_it_reads_the_tables_of_each_statement_and_no_earlier_ones(process, tmp_path):
    asked = []
    first = source_of(tmp_path, asked, orders={"n": [1, 2]}, parts={"n": [7]})
    assert await rows(process, "SELECT sum(o.n), max(p.n) FROM orders o, public.Parts p", source=first) == [[3, 7]]
    assert [(one.names, one.reads_catalog) for one in asked] == [(("Parts", "orders"), False)]
    assert await rows(process, "SELECT sum(n) FROM orders", source=source_of(tmp_path, orders={"n": [5]})) == [[5]]
    assert (await failure(process, "FROM parts")).cause == "invalid"


async def test_a_statement_starts_again_with_all_points_if_their_columns_change(process):
    asked = []

    @asynccontextmanager
    async def source(needs):
        asked.append((needs.defers_points, [one.texts for one in needs.selections]))
        value, kind = ("1", "BIGINT") if len(asked) == 1 else ("1.5", "DOUBLE")
        columns = {"time": "TIMESTAMP WITH TIME ZONE", "host": "VARCHAR", "v": kind}
        description = TableDescription("cpu", "timeseries", tuple(ColumnDescription(*one) for one in columns.items()))
        query = f"SELECT now() AS time, 'a' AS host, {value}::{kind} AS v"
        yield [Table("cpu", query, description, lacks_points=needs.defers_points)], {}

    text = "SELECT v, typeof(v) FROM cpu WHERE host = $1"
    assert await rows(process, text, "a", source=source) == [[Decimal("1.5"), "DOUBLE"]]
    assert asked == [(True, []), (False, [(("host", ("a",)),)]), (False, [])]
    assert (await failure(process, "SELECT error(host) FROM cpu", source=source)).message == "a"
    assert await rows(process, text, "a", source=source) == [[Decimal("1.5"), "DOUBLE"]]


async def test_more_files_than_one_message_carries(process, tmp_path):
    source = source_of(tmp_path, **{f"t{number}": {"n": [number]} for number in range(260)})
    assert await rows(process, "FROM t0, t259", source=source) == [[0, 259]]


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("12345678901234567.00000000000000000001::decimal(38,20)", Decimal("12345678901234567.00000000000000000001")),
        ("[-0.50::decimal(2,2), NULL]", [Decimal("-0.50"), None]),
        ("170141183460469231731687303715884105727::hugeint", 2**127 - 1),
        ("""'{"a": 1.10000000000000000001}'::json""", {"a": Decimal("1.10000000000000000001")}),
        ("[0.1::double, 'nan', 'inf', '-inf', NULL]", [Decimal("0.1"), "NaN", "Infinity", "-Infinity", None]),
        ("""{'it''s "x"': [{b: 'é"\\'}], c: NULL}""", {'it\'s "x"': [{"b": 'é"\\'}], "c": None}),
        ("[[]::int[], NULL, [1]]", [[], None, [1]]),
        ("(1, 'a')", [1, "a"]),
        ("map {1: true}", {"1": True}),
        ("'2020-02-29 01:00:00.5+01'::timestamptz", "2020-02-29T00:00:00.5Z"),
        ("['2020-02-29 01:00:00'::timestamp, 'infinity']", ["2020-02-29T01:00:00", "infinity"]),
        ("'2020-02-29'::date", "2020-02-29"),
        ("'\\xff'::blob", "/w=="),
        ("NULL", None),
    ],
)
async def test_json_is_exact(process, expression, expected):
    assert await rows(process, f"SELECT {expression}") == [[expected]]


@pytest.mark.parametrize(
    "text",
    [
        "SELECT 1 AS a, 2 AS a;",
        "; SELECT 'é;', $$;$$, 1 AS \"é;\" /* ; */; -- one",
        "SELECT 1 -- one;",
        "VALUES (1), (2)",
        "DESCRIBE SELECT 1",
        "SUMMARIZE SELECT 1",
        "FROM range(3) ORDER BY 1 DESC",
        "SELECT 1 WHERE false",
    ],
)
async def test_a_repeated_statement_has_the_same_rows(process, text):
    first, *later = [await rows(process, text) for _ in range(3)]
    assert later == [first, first]


async def test_a_repeated_statement_is_evaluated_again(process):
    for expression in ("now()", "random()", "uuid()", "epoch_us(current_timestamp) + 1", "localtimestamp"):
        assert len({str(await rows(process, f"SELECT {expression}")) for _ in range(4)}) == 4, expression
    day = "SELECT '2020-01-01 23:30Z'::timestamptz::date"
    for zone, expected in [("UTC", "2020-01-01"), ("Europe/Berlin", "2020-01-02")] * 3:
        assert await rows(process, day, time_zone=zone) == [[expected]]
    for number in [*range(40), *range(40)]:
        assert [await rows(process, f"SELECT {number}") for _ in range(2)] == [[[number]]] * 2


async def test_parameters_keep_their_values(process):
    moment = datetime(2020, 1, 1, 23, 30, tzinfo=UTC)
    given = ("'; --", Decimal("0.1000000000000000000001"), 2**70, date(2020, 1, 2), moment, [1, None], None)
    assert await rows(process, "SELECT $1, $2, $3, $4, $5, $6, $7", *given) == [
        [*given[:3], "2020-01-02", "2020-01-01T23:30:00Z", [1, None], None]
    ]
    assert await rows(process, "SELECT $1::date", moment, time_zone="Europe/Berlin") == [["2020-01-02"]]


@pytest.mark.parametrize("encoding", ["json", "arrow"])
async def test_batches_keep_the_order(process, encoding):
    text = "SELECT range AS n, 1 AS n FROM range($1) ORDER BY 1 DESC"
    batches = [await process.execute(Execute(text, (20_000,), encoding, 3), source_of())]
    while not batches[-1].is_last:
        batches.append(await process.fetch(9000))
    assert [batch.rows for batch in batches] == [3, 9000, 9000, 1997]
    assert [column.name for column in batches[0].columns] == ["n", "n_1"]
    if encoding == "json":
        found = [row["n"] for batch in batches for row in json.loads(b"[%s]" % batch.data)]
    else:
        found = pa.ipc.open_stream(b"".join([batch.data for batch in batches])).read_all().column(0).to_pylist()
    assert found == list(range(19_999, -1, -1))


async def test_a_type_that_arrow_lacks_comes_as_text(process):
    text = f"SELECT {2**128 - 1}::uhugeint AS a, ['01:00:00+02'::timetz] AS a, '101'::bit AS A, 7::bignum AS b, $1 AS c"
    batch = await process.execute(Execute(text, (5,), "arrow"), source_of())
    assert pa.ipc.open_stream(batch.data).read_all().to_pylist() == [
        {"a": str(2**128 - 1), "a_1": "['01:00:00+02']", "A": "101", "b": "7", "c": 5}
    ]


async def test_long_texts_are_exact(process):
    text = 'é"\\\n\0J' * 1000
    statement = "SELECT t, to_json([t]), nullif(t, t), t[:3], t FROM unnest($1) AS given(t)"
    assert await rows(process, statement, [text, "", text]) == [[t, [t], None, t[:3], t] for t in (text, "", text)]


@pytest.mark.parametrize("encoding", ["json", "arrow"])
async def test_large_rows_need_few_copies(process, encoding):
    """DuckDB works on 2,048 rows at once, which here take a sixth of the memory."""
    text = "SELECT repeat('x', 5000) || range FROM range(5000)"
    counts = [(batch := await process.execute(Execute(text, format=encoding), source_of())).rows]
    while not batch.is_last:
        counts.append((batch := await process.fetch(1000)).rows)
    assert sum(counts) == 5000


async def test_a_result_is_not_held_in_memory(process):
    batch = await process.execute(Execute("SELECT md5(range::text) FROM range($1)", (10**10,)), source_of())
    assert (batch.rows, batch.is_last) == (1000, False)
    assert await rows(process, "SELECT 1") == [[1]]


@pytest.mark.parametrize(
    ("text", "cause", "position"),
    [
        ("SELECT 'é' FORM t", "syntax", 17),
        ("SELECT 'é', nothing_here", "invalid", 13),
        ("SELECT 'é', 1::numeric", "unsupported", 16),
        ("SELECT $1", "invalid", None),
        ("SELECT 1; SELECT 2", "unsupported", None),
        ("SELECT error('no') FROM range(1)", "failed", None),
        ("SELECT to_json('nan'::double)", "failed", None),
        ("-- nothing", "syntax", None),
    ],
)
async def test_an_error_has_a_cause_and_leaves_the_process_usable(process, text, cause, position):
    found = await failure(process, text)
    assert (found.cause, found.position) == (cause, position), found
    assert await rows(process, "SELECT 1") == [[1]]


async def test_an_error_in_a_later_row_is_the_statements(process):
    text = "SELECT CASE WHEN range < 800000 THEN 1 ELSE error('late') END AS n FROM range(1000000)"
    await process.execute(Execute(text), source_of())
    assert (await process.fetch(450_000)).rows == 450_000
    with pytest.raises(SqlError) as raised:
        await process.fetch(10**6)
    assert (raised.value.failure.cause, raised.value.failure.message) == ("failed", "late")


@pytest.mark.parametrize("text", [GROUPS, "SELECT length(repeat('x', 1000000000))"])
async def test_the_memory_is_limited(process, text):
    assert (await failure(process, text)).cause == "memory"
    assert process.is_killed


async def test_it_spills_into_its_directory(processes, tmp_path):
    process = await processes.open(Configure(LIMITS.memory_bytes_max, str(tmp_path), 1 << 30))
    assert await rows(process, GROUPS) == [[1_500_000]]
    process.kill()


async def test_each_process_has_random_numbers_of_its_own(process, processes):
    other = await processes.open(LIMITS)
    (ours,), (theirs,) = [await rows(one, "SELECT random(), uuid()") for one in (process, other)]
    other.kill()
    assert not set(ours) & set(theirs)


async def test_canceling_kills_it(process):
    with pytest.raises(TimeoutError):
        await asyncio.wait_for(rows(process, "SELECT sum(hash(range)) FROM range(1000000000000)"), 0.05)
    assert await process.status is not None


async def test_it_inherits_no_environment_and_no_file(monkeypatch):
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "s3cret")
    processes = SqlProcesses()
    process = await processes.open(LIMITS)
    await rows(process, "SELECT 1")
    with open(f"/proc/{process.pid}/environ", "rb") as environment:
        assert b"s3cret" not in environment.read()
    assert (process.unconfined, len(os.listdir(f"/proc/{process.pid}/task"))) == (why_unconfined(), 1)
    files = [os.readlink(path) for path in Path(f"/proc/{process.pid}/fd").iterdir()]
    assert sorted([file.partition(":")[0] for file in files]) == ["/dev/null"] * 3 + ["socket"]
    process.kill()
    await processes.close()
