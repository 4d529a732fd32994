"""Time series on the port, whose compiled statements select points too."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from datetime import timedelta

import httpx
import psycopg
import pytest

from server.tests import sql_points
from server.tests.process import Fleet
from server.tests.sql_points import HOSTS, START
from themis import ThemisClient
from tools import ports
from tools.matrices import seeds

pytestmark = pytest.mark.medium
TABLES = {"coarse": [0], "fine": [0, 1, 499, 500, 999]}


@pytest.fixture(scope="module")
def metrics(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[psycopg.Connection, str]]:
    with Fleet(tmp_path_factory.mktemp("points")) as fleet:
        node = fleet.start(settings={"postgres.port": (port := ports.single()), "query.slow_s": 0.000001})
        with ThemisClient([node.endpoint], namespace="metrics") as db:
            for table, offsets_ns in TABLES.items():
                sql_points.fill(db, table, offsets_ns)
        with psycopg.connect(f"postgresql://ann@127.0.0.1:{port}/metrics", autocommit=True) as connection:
            connection.execute("SET TimeZone = 'Europe/Berlin'")
            yield connection, node.endpoint
        fleet.check_logs()


@pytest.mark.parametrize("table", TABLES)
def test_generated_statements_have_the_same_answers_from_the_selected_points_as_from_all(metrics, table: str) -> None:
    for pushed, unpushed in sql_points.statements(seeds(1)[0], 15, table):
        assert Counter(metrics[0].execute(pushed).fetchall()) == Counter(metrics[0].execute(unpushed).fetchall()), (
            pushed
        )


@pytest.mark.parametrize("table", TABLES)
def test_a_statement_reads_only_the_points_that_it_selects(metrics, table: str) -> None:
    connection, endpoint = metrics
    connection.execute(f"SELECT 1 FROM {table} LIMIT 0")
    cases = [
        ("\"time\" BETWEEN '2024-10-26T00:00:00Z' AND '2024-10-26T02:00:00Z' AND host = 'h1'", (), 3),
        ("time >= '2024-10-28 22:30' AND host IN ('h1', 'h2')", (), 4),
        ("time < %s AND host = ANY(%s)", (START + timedelta(minutes=90), ["h1", "h2"]), 4),
        ("time < to_timestamp(%s) AND host = %s", (int(START.timestamp()) + 1800, "h1"), 1),
        ("time > now() - interval '1 hour'", (), 0),
        (f"time < '2024-10-25T00:30Z' AND host IN {tuple(HOSTS[1:])}", (), 7),
    ]
    for number, (condition, params, count) in enumerate(cases):
        text = f"SELECT count(*) AS {table}{number} FROM {table} WHERE {condition}"
        assert connection.execute(text, params or None).fetchall() == [(count,)]
        listed = httpx.get(f"{endpoint}/query/slow").json()["statements"]
        (read,) = [one["documents_read"] for one in listed if f"{table}{number}" in one["statement"]]
        assert count <= read <= count + 2 * len(HOSTS), text  # with the witnesses of the types
