"""The points that a plan selects give the answer that all points give."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable

import pytest

from server.tests import sql_points
from themis_server.sql.engine import pushdown
from themis_server.sql.engine.database import Database
from themis_server.sql.messages import ColumnDescription, PointSelection, TableDescription
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from tools.matrices import seeds

pytestmark = pytest.mark.medium
INSTANT = "TIMESTAMP WITH TIME ZONE"
ALWAYS = ((TIME_MIN, TIME_MAX),)
STATEMENTS = 80


def planner(time_type: str = INSTANT, zone: str = "UTC") -> Callable[[str], tuple[PointSelection, ...]]:
    columns = {"time": time_type, "n": "BIGINT", "dc": "VARCHAR", "host": "VARCHAR", "j": "JSON", "at": INSTANT}
    table = TableDescription("t", "timeseries", tuple(ColumnDescription(*one) for one in columns.items()))
    (database := Database()).use_time_zone(zone)
    database.connection.execute(f"CREATE VIEW t AS {pushdown.stand_in(table)}")
    return lambda text: pushdown.selections(database.connection, text, [table])


@pytest.mark.parametrize(
    ("time_type", "zone", "offset_ns"),
    [
        (INSTANT, "Europe/Berlin", "(n % 3 - 1) * 1000"),
        (INSTANT, "Pacific/Kiritimati", "0"),
        ("TIMESTAMPTZ_NS", "Pacific/Pago_Pago", "[0, -1, 1, 499, 500, -501, 999][n % 7 + 1]"),
    ],
)
def test_generated_statements(time_type: str, zone: str, offset_ns: str) -> None:
    select, database, narrowed = planner(time_type, zone), Database(), 0
    database.use_time_zone(zone)
    run, hours = database.connection.execute, sql_points.HOURS
    run(
        f"""CREATE TABLE points AS
        SELECT epoch_ns(TIMESTAMPTZ '{sql_points.START}' + to_hours(n % {hours})) + {offset_ns} AS ns, n,
            CAST(timezone('UTC', make_timestamp_ns(ns)) AS {time_type}) AS time,
            'h' || n // {hours} AS host, nullif('d' || n // {hours} % 3, 'd0') AS dc
        FROM range({sql_points.POINTS}) r(n)"""
    )
    for text, _ in sql_points.statements(seeds(1)[0], STATEMENTS, "t"):
        (selection,) = select(text)
        times = " OR ".join([f"ns >= {start} AND ns < {end}" for start, end in selection.ranges]) or "false"
        kept = " AND ".join([f"({times})", *[f"{name} IN {list(texts)}" for name, texts in selection.texts]])
        answers = []
        for condition in (kept, "true"):
            run(f"CREATE OR REPLACE TABLE t AS SELECT time, n, dc, host FROM points WHERE {condition}")
            answers.append(Counter(run(f"SELECT CAST(r AS VARCHAR) FROM ({text}) r").fetchall()))
        assert answers[0] == answers[1], text
        narrowed += selection != PointSelection("t", ALWAYS)
    assert narrowed >= STATEMENTS // 5


def test_what_is_not_a_plain_bound_or_text_selects_all() -> None:
    select = planner()
    for text in [
        "FROM t WHERE host = 'a' COLLATE nocase",
        "FROM t WHERE j = '1'",
        "FROM t WHERE \"at\" > '2024-01-01'",
        "FROM t WHERE time > '2024-01-01' OR host = 'a'",
        "FROM t WHERE time > '-infinity' AND time < 'infinity'",
        "FROM t WHERE time < '2024-01-01'::timestamptz + to_days(CAST(random() * 9 AS INT))",
        "FROM (FROM t USING SAMPLE 5) WHERE host = 'a'",
        "SELECT (SELECT count(*) FROM t) FROM t WHERE host = 'a'",
    ]:
        assert select(text) == (PointSelection("t", ALWAYS),), text
    assert select("FROM t WHERE missing") == ()
