"""SQL through each of five nodes, none of which has all shards."""

from __future__ import annotations

from contextlib import ExitStack

import psycopg
import pytest

from server.tests import sql_points, sql_tables
from server.tests.cluster.harness import Cluster, until
from server.tests.sql_tables import rows_of
from themis import ThemisClient
from tools.matrices import seeds

pytestmark = pytest.mark.slow
SIZE = 2400
"""So that a node has enough for a table file."""


@pytest.fixture(params=["hashed", "colocated"])
def app(cluster: Cluster, request):
    with ExitStack() as stack:
        db = stack.enter_context(ThemisClient([cluster.nodes[0].endpoint], namespace="app"))
        db.create_namespace("app", placement=request.param)
        yield db, [stack.enter_context(sql_tables.asking(node.endpoint, "app")) for node in cluster.nodes]


def test_every_node_has_the_answers_of_sqlite_and_the_same_types(app) -> None:
    db, nodes = app
    sql_tables.check_generated_statements(db, nodes, seeds(1)[0], rounds=4, size=SIZE)
    for ask in nodes:
        until(lambda ask=ask: not sql_tables.documents_read(ask("FROM big LIMIT 1")), "no reads, even remote", 120)


def test_no_statement_sees_half_a_transfer(app) -> None:
    sql_tables.check_transfers(*app, size=SIZE, sums=25)


def test_no_transaction_sees_half_a_transfer(cluster, app) -> None:
    port = cluster.nodes[0].settings["postgres.port"]
    with psycopg.connect(f"postgresql://127.0.0.1:{port}/app", autocommit=True) as connection:
        sql_tables.check_repeatable_reads(app[0], connection, size=SIZE, sums=8)


def test_every_node_follows_the_type_of_a_column_through_writes_and_a_new_collection(app) -> None:
    db, nodes = app
    items, counting = db.collection("items"), "SELECT count(*) FROM items WHERE due = DATE '2024-02-29'"
    items.put_many({f"k{n}": {"due": "2024-02-29"} for n in range(SIZE)})
    assert [rows_of(ask(counting)) for ask in nodes] == [[(SIZE,)]] * 5
    items.put_many({"day": {"due": "2024-03-01"}, "east": {"due": "2024-03-01T01:00+02:00"}})
    for ask in nodes:
        assert rows_of(ask("SELECT _key FROM items ORDER BY due DESC LIMIT 2")) == [("day",), ("east",)]
    db.drop_collection("items")
    db.collection("items").put("text", {"due": "soon"})
    for ask in nodes:
        with pytest.raises(AssertionError, match="due is text, which cannot be compared with a DATE"):
            ask(counting)


def test_no_node_hides_the_documents_of_a_time_series_behind_its_points(app) -> None:
    db, nodes = app
    db.put("timeseries", "weather", "monday", {"temp": 39.5})
    for n in range(20):
        db.append_points("weather", {"time": [1000], "temp": [n]}, tags={"station": str(n)})
    for ask in nodes:
        with pytest.raises(AssertionError, match="documents that are not series, such as monday"):
            ask("SELECT count(*) FROM weather")
    db.collection("weather").delete("monday")
    assert [rows_of(ask("SELECT count(*), sum(temp) FROM weather")) for ask in nodes] == [[(20, 190)]] * 5


def test_every_node_selects_points_and_gives_them_the_same_types(cluster: Cluster) -> None:
    with ExitStack() as stack:
        db = stack.enter_context(ThemisClient([cluster.nodes[0].endpoint], namespace="app"))
        nodes = [stack.enter_context(sql_tables.asking(node.endpoint, "app")) for node in cluster.nodes]
        sql_points.check_generated_statements(db, nodes, seeds(1)[0], count=10)
        sql_points.check_points_read(db, nodes)
        sql_points.check_types(db, nodes)
