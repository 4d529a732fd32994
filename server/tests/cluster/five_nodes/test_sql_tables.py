"""SQL through each of five nodes, none of which has all shards."""

from __future__ import annotations

from contextlib import ExitStack

import pytest

from server.tests import sql_tables
from server.tests.cluster.harness import Cluster, until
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
