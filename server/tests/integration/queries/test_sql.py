"""SQL over HTTP and through the Python SDK: values, cursors, limits, and what is left of a statement."""

from __future__ import annotations

import asyncio
import os
import signal
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from uuid import UUID

import pytest
from pydantic import BaseModel, Field, NaiveDatetime

import themis
from server.tests.encryption import need_extension
from server.tests.integration.queries.asking import NAMESPACE, Asking, metric, sql_processes, wait_until_gone
from server.tests.process import Fleet
from tools import node_keys
from tools.waiting import wait_for

pytestmark = pytest.mark.medium

ENDLESS = "SELECT sum(hash(range)) FROM range(1000000000000)"
SPILLING = "SELECT count(*) AS n FROM (SELECT DISTINCT range, range::text || repeat('x', 60) FROM range($1))"
NANO = "2026-01-01T00:00:00.123456789Z"
SMALL = {"memory_limit": 64 << 20}


def sql(node: Asking, text: str, *, expect: int | str | None = 200, **request):
    body = {"namespace": NAMESPACE, "query": text, **request}
    return Asking(node.node).client.call("querySql", body, expect=expect).json()


def spilled(node: Asking) -> list[str]:
    return [name for _, _, names in os.walk(node.node.data / "sql-spill") for name in names]


@pytest.fixture(scope="module")
def db(shop: Asking):
    with themis.connect(shop.node.endpoint, namespace=NAMESPACE) as database:
        yield database


@pytest.fixture(scope="module")
def small(fleet: Fleet) -> Asking:
    settings = {"running_max": 1, "waiting_max": 0, "cursors_max": 1, "workers_idle_max": 2}
    settings |= {"spill_bytes_max": 8 << 20}
    return Asking(fleet.start(name="small", settings={f"query.{name}": value for name, value in settings.items()}))


def test_rows_are_objects_and_a_repeated_name_loses_no_column(db) -> None:
    rows = db.sql("SELECT count(*) AS n, max(n) AS n, 7 AS n_1 FROM items WHERE n >= $1", [2000])
    assert rows == [{"n": 500, "n_2": 2499, "n_1": 7}]
    assert [(one.name, one.type) for one in rows.columns] == [("n", "BIGINT"), ("n_2", "BIGINT"), ("n_1", "INTEGER")]


@pytest.mark.parametrize(
    ("value", "kind"),
    [
        ("'; DROP TABLE items; --", "VARCHAR"),
        (2**63 - 1, "BIGINT"),
        (0.1, "DECIMAL(1,1)"),
        (0.1 + 0.2, "DOUBLE"),
        (Decimal("19.90"), "DECIMAL(4,2)"),
        (Decimal("12345678901234567.00000000000000000001"), "DECIMAL(37,20)"),
        (date(2020, 2, 29), "DATE"),
        (time(1, 2, 3, 4), "TIME"),
        (datetime(2020, 1, 1, 0, 0, 0, 1), "TIMESTAMP"),
        (datetime(2020, 1, 1, tzinfo=timezone(timedelta(hours=5))), "TIMESTAMP WITH TIME ZONE"),
        (UUID(int=7), "UUID"),
        (b"\x00\xff", "BLOB"),
        (True, "BOOLEAN"),
    ],
)
def test_a_parameter_keeps_its_type_and_value(db, value, kind) -> None:
    row = dataclass(type("Row", (), {"__annotations__": {"one": type(value), "many": list[type(value) | None]}}))
    rows = db.sql("SELECT $one AS one, $many AS many", {"one": value, "many": [None, value]}, type=row)
    assert rows == [row(value, [None, value])]
    assert rows.columns[0].type == kind


def test_a_duration_is_an_interval_and_a_set_a_list(db) -> None:
    params = [timedelta(days=1), timedelta(microseconds=-1), {date(2020, 1, 1)}]
    assert db.sql("SELECT $3[1] + $1 + $2 AS due", params) == [{"due": "2020-01-01T23:59:59.999999"}]


@pytest.mark.parametrize(
    ("request_", "told"),
    [
        ({"params": 5}, "must be an array"),
        ({"params": [[1, "a"]]}, "only numbers"),
        ({"params": [10**40]}, "38 digits"),
        ({"params": ["1e-50"], "param_types": {"1": "decimal"}}, "38 digits"),
        ({"params": ["9020-01-01T00:00:00.000000001Z"], "param_types": {"1": "timestamp"}}, "to 2261"),
        ({"params": ["00:00:00,000000001"], "param_types": {"1": "time"}}, "microseconds"),
        ({"params": [["1e30", "1e-20"]], "param_types": {"1": "decimal"}}, "over 38 digits"),
        ({"params": [1e-9], "param_types": {"1": "interval"}}, "microseconds"),
        ({"params": ["1e999999999"], "param_types": {"1": "interval"}}, "not valid"),
        ({"params": ["1e400"], "param_types": {"1": "double"}}, "range of a double"),
        ({"params": [["2020-01-01T00:00", "2020-01-01T00:00Z"]], "param_types": {"1": "timestamp"}}, "offset"),
        ({"params": ["2020-02-30"], "param_types": {"1": "date"}}, "$1 is not valid"),
        ({"params": [1], "param_types": {"1": "money"}}, "among: double"),
        ({"params": [1], "param_types": {"2": "date"}}, "which params lacks"),
        ({"params": [1, 2]}, "arameter"),
        ({}, "arameter"),
    ],
)
def test_a_parameter_that_would_change_is_refused(shop: Asking, request_, told) -> None:
    assert told in sql(shop, "SELECT $1", expect="query_invalid", **request_)["detail"]


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("SELECT * FROM nowhere", "nowhere does not exist in the namespace"),
        ("FOR i IN items RETURN i", "looks like AQL"),
        ("SELECT n FROM items WHERE n=@n", "parameters as $1"),
        ("SELECT n FROM items WHERE n = %s", "parameters as $1"),
        ("COPY items TO 'items.csv'", "themis export --sql"),
    ],
)
def test_a_habit_from_elsewhere_gets_its_remedy(shop: Asking, text, told) -> None:
    assert told in sql(shop, text, expect=None)["detail"]


def test_an_error_has_its_line_and_column_and_a_write_points_to_aql(db) -> None:
    with pytest.raises(themis.QueryError) as raised:
        db.sql("SELECT 1,\n 'é', nothing FROM items")
    assert (raised.value.code, raised.value.line, raised.value.column) == ("query_invalid", 2, 7)
    assert '"nothing" not found in FROM clause! Candidate' in str(raised.value)
    with pytest.raises(themis.QueryError, match=r"Division by zero.* NULL for this expression \["):
        db.sql("SELECT 1 / 0")
    with pytest.raises(themis.QueryError, match="write with AQL"):
        db.sql("DELETE FROM items")
    with pytest.raises(themis.QueryError, match="does not support EXPLAIN"):
        db.sql("EXPLAIN SELECT 1")
    with pytest.raises(themis.ConfigurationError, match="only for AQL"):
        db.sql("SELECT 1", atomic=True)
    with pytest.raises(TypeError, match="list or a mapping"):
        db.sql("SELECT $1", "a")


@pytest.mark.parametrize(
    "request_",
    [
        {"query": "SELECT 1\0; DELETE FROM items"},
        {"query": " "},
        {"query": "SELECT " + "(" * 9000 + "1" + ")" * 9000},
        {"query": "SELECT $1", "params": {"": 1, "\0": 2}},
        {"query": "SELECT $1", "params": [[[1], 2]]},
        {"query": "SELECT $1", "params": [1], "param_types": {"1": []}},
        {"query": "SELECT $1", "params": ["0001-01-01T00:00:00+05:00"], "param_types": {"1": "timestamp"}},
        {"query": "SELECT count(DISTINCT range) FROM range(1000000)", "options": {"memory_limit": 1 << 20}},
        {"query": "SELECT x", "options": {"memory_limit": 2**53 - 1}},
    ],
    ids=lambda request_: str(request_)[:70],
)
def test_bad_input_gets_an_error_of_its_own(shop: Asking, request_) -> None:
    problem = sql(shop, "", expect=None, **request_)
    assert problem["code"] in ("query_syntax", "query_invalid", "query_unsupported", "query_limit"), problem


def test_frames_have_the_types_of_the_columns(db) -> None:
    text = "SELECT n, nullif(n + 9007199254740993, 9007199254740993) AS big, sum(n) OVER () AS total, $1 AS at"
    text, moment = f"{text} FROM items ORDER BY n", datetime(2020, 1, 1, tzinfo=UTC)
    table = db.sql(text, [moment], batch_size=700, frame="arrow")
    assert (table["n"].to_pylist(), table["at"][0].as_py()) == (list(range(2500)), moment)
    frame = db.sql(text, [moment], frame="pandas")
    assert [str(kind) for kind in frame.dtypes[:3]] == ["int64", "Int64", "int64"]
    assert frame["big"][2] == 9007199254740995
    assert db.sql(text, [moment], frame="polars")["total"][0] == sum(range(2500))
    assert db.sql("SELECT n FROM items WHERE false", frame="arrow").schema.names == ["n"]


class Line(BaseModel):
    price: Decimal = Field(max_digits=12, decimal_places=2)
    weight: float = 0.5
    sent: NaiveDatetime | None = None


class Part(BaseModel):
    cost: Decimal = Field(max_digits=5, decimal_places=1)
    parts: list[Part] = []


class Cart(BaseModel):
    lines: list[Line]
    total: Decimal | None = None
    rate: float
    part: Part | None = None


def test_a_model_gives_lists_structs_and_decimals_and_frames_have_floats_for_the_undeclared(db) -> None:
    db.admin.create_collection("carts", "document")
    db.admin.set_schema("carts", Cart)
    lines = [Line(price=Decimal("0.10"), sent=datetime(2026, 1, 1)), Line(price=Decimal("0.20"))]
    db.collection("carts", Cart).put("a", cart := Cart(lines=lines, total=Decimal("0.3"), rate=0.19))
    db.collection("carts").put("b", {"lines": [{"price": 1}], "rate": 0.07})
    plain = Cart(lines=[Line(price=Decimal(1))], rate=0.07)
    assert db.sql("FROM carts ORDER BY _key", type=Cart) == [cart, plain]
    line = "STRUCT(price DECIMAL(12,2), weight DECIMAL(18,1), sent TIMESTAMP)[]"
    assert [one.type for one in db.sql("SELECT lines, total FROM carts").columns] == [line, "DECIMAL(38,1)"]
    text = "SELECT sum(l.price) a, sum(l.weight) b, sum(l.price * rate) c FROM carts, unnest(lines) AS u(l)"
    assert db.sql(text) == [{"a": 1.3, "b": 1.5, "c": 0.127}]
    frame = db.sql(text, frame="pandas")
    assert (list(map(str, frame.dtypes)), frame["a"][0]) == (["object", "float64", "float64"], Decimal("1.30"))
    assert db.sql(text, frame="arrow")["c"][0].as_py() == Decimal("0.127")
    nested = db.sql("SELECT lines, part, NULL AS unset, $1::TIMESTAMPTZ_NS AS at FROM carts", [NANO], frame="polars")
    assert nested["at"].dt.nanosecond()[0] == 123456789


def test_a_frame_has_every_column_of_a_join_and_durations(db) -> None:
    text = "SELECT a.n, b.n, to_hours(nullif(a.n, 1) * 15) AS took FROM items a JOIN items b ON b.n = a.n + 1"
    text += " WHERE a.n < 3 ORDER BY 1"
    took = [timedelta(0), None, timedelta(hours=30)]
    assert db.sql(text, frame="polars").to_dict(as_series=False) == {"n": [0, 1, 2], "n_1": [1, 2, 3], "took": took}
    assert db.sql(text, frame="pandas")["took"].sum() == took[2]


def test_the_async_client_streams(shop: Asking) -> None:
    async def read() -> list[int]:
        async with themis.AsyncThemisClient(shop.node.endpoint, namespace=NAMESPACE) as client:
            rows = client.with_options(batch_size=1000).sql_stream("SELECT n FROM items ORDER BY n")
            return [row["n"] async for row in rows]

    assert asyncio.run(read()) == list(range(2500))


def test_a_batch_can_be_fetched_again_also_the_last(shop: Asking) -> None:
    first = sql(shop, "FROM range(5)", batch_size=2, query_id="paged")
    assert shop.state_of("paged") == "idle"
    second, again = [shop.next(first["cursor"], after=2).json() for _ in range(2)]
    assert second == again
    assert [shop.next(second["cursor"]).json()["results"] for _ in range(2)] == [[{"range": 4}]] * 2
    assert shop.state_of("paged") == ""
    shop.next(first["cursor"], expect="cursor_not_found")


def test_a_statement_is_listed_stopped_and_counted(shop: Asking) -> None:
    stopped = 'themis_queries_total{end="stopped"}'
    before = metric(shop, stopped)
    with ThreadPoolExecutor(1) as pool:
        reply = pool.submit(sql, shop, ENDLESS, query_id="mine", expect="query_stopped")
        wait_for(lambda: shop.state_of("mine") == "running", "the statement to run")
        assert [one["query"] for one in shop.running()] == [ENDLESS]
        assert shop.stop("mine")
        reply.result()
    assert (shop.running(), metric(shop, stopped)) == ([], before + 1)


def test_a_statement_ends_at_its_time_limit_and_is_listed_as_slow(shop: Asking) -> None:
    text = f"{ENDLESS} -- note\nWHERE 'it''s' > $a$'b$a$ /* it's */ OR E'\\'c' > ''"
    problem = sql(shop, text, options={"max_runtime_ms": 100}, expect="query_limit")
    assert problem["limit"] == 100
    slow = shop.client.call("querySlow", expect=200).json()
    assert "SELECT sum(hash(range)) FROM range(?) WHERE ? > ? OR ? > ?" in [
        one["statement"] for one in slow["statements"]
    ]


def test_a_statement_ends_when_its_client_leaves(shop: Asking, db) -> None:
    with pytest.raises(themis.ThemisError):
        db.sql(ENDLESS, timeout=0.3, max_runtime_ms=600_000)
    wait_for(lambda: not shop.running(), "the end of the statement")


def test_a_killed_process_fails_only_its_statement(shop: Asking) -> None:
    cursor = sql(shop, "FROM range(1000000000)", batch_size=1)["cursor"]
    sql(shop, "SELECT 1")
    for pid in (pids := sql_processes(shop.node)):
        os.kill(pid, signal.SIGKILL)
    wait_until_gone(pids)
    shop.next(cursor, expect="query_failed")
    wait_for(lambda: not list((shop.node.data / "sql-spill").iterdir()), "the removal of their directories")
    assert sql(shop, "SELECT 1 AS n")["results"] == [{"n": 1}]


def test_a_process_that_has_used_most_of_its_memory_is_not_used_again(shop: Asking) -> None:
    options, known = {"memory_limit": 63 << 20}, set(sql_processes(shop.node))
    sql(shop, "SELECT 1", options=options)
    (first,) = set(sql_processes(shop.node)) - known
    sql(shop, "SELECT max(length(repeat('x', 20000) || range)) FROM range(2000)", options=options)
    sql(shop, "SELECT 1", options=options)
    assert set(sql_processes(shop.node)) - known - {first}


def test_slots_cursors_and_idle_processes_are_bounded(small: Asking) -> None:
    cursor = sql(small, "FROM range(9)", batch_size=1, options={"idle_ttl_s": 3600})["cursor"]
    assert "cursors_max" in sql(small, "FROM range(9)", batch_size=1, expect="too_many_requests")["detail"]
    small.ask("FOR i IN 1..9 RETURN i", batch_size=1, expect="too_many_requests")
    assert small.client.call("queryClose", cursor=cursor, expect=200).json()["stopped"]
    with ThreadPoolExecutor(1) as pool:
        pool.submit(sql, small, ENDLESS, query_id="busy", expect=None)
        wait_for(lambda: small.state_of("busy") == "running", "the statement to run")
        assert "waiting_max" in sql(small, "SELECT 1", expect="too_many_requests")["detail"]
        small.stop("busy")
    for mib in range(50, 54):
        sql(small, "SELECT 1", options={"memory_limit": mib << 20})
    wait_for(lambda: len(sql_processes(small.node)) == 2, "the end of the other processes")


def test_an_idle_cursor_expires(small: Asking) -> None:
    cursor = sql(small, "FROM range(9)", batch_size=1, options={"idle_ttl_s": 1})["cursor"]
    wait_for(lambda: not small.running(), "its end")
    small.next(cursor, expect="cursor_not_found")


def test_spilling_has_the_budget_of_the_node(small: Asking) -> None:
    problem = sql(small, SPILLING, params=[30_000_000], options=SMALL, expect="query_limit")
    assert "query.spill_bytes_max" in problem["detail"]
    wait_for(lambda: not spilled(small), "the removal of its files")
    assert metric(small, "themis_query_spill_bytes") == 0


@pytest.mark.full
def test_spilled_files_are_counted_and_do_not_survive_a_killed_node(fleet: Fleet) -> None:
    node = Asking(fleet.start(name="killed"))
    assert sql(node, SPILLING, params=[1_500_000], options=SMALL)["results"] == [{"n": 1_500_000}]
    with ThreadPoolExecutor(1) as pool:
        pool.submit(sql, node, SPILLING, params=[10**10], options=SMALL, expect=None)
        wait_for(lambda: metric(node, "themis_query_spill_bytes") and spilled(node), "temporary files")
        pids = sql_processes(node.node)
        node.node.kill()
    wait_until_gone(pids)
    node.node.start()
    assert not spilled(node)


@pytest.mark.full
def test_an_encrypted_node_never_spills(fleet: Fleet, tmp_path: Path) -> None:
    need_extension()
    node = Asking(fleet.start(name="encrypted", settings=node_keys.settings(tmp_path, "master")))
    assert "does not spill" in sql(node, SPILLING, params=[1_500_000], options=SMALL, expect="query_limit")["detail"]
    assert not (node.node.data / "sql-spill").exists()
