"""The slow statements of five nodes: their totals, who sees them, and their suggested indexes."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.query_cluster import five_nodes
from server.tests.unit.inprocess import InProcess
from themis_server.coordinator.monitoring import slow_statements
from themis_server.coordinator.monitoring.query_info import QueryInfo
from themis_server.coordinator.monitoring.slow_statements import STATEMENTS_MAX, SlowStatements, merge_visible
from themis_server.metadata.catalog.access import UserRecord
from themis_server.query.index_advisor import IndexSuggestion
from themis_server.query.parser.normalized_text import normalize
from themis_server.security.rights import NOBODY, Grant, Principal

pytestmark = pytest.mark.medium


@pytest.fixture(autouse=True)
def _wait_for_advice(monkeypatch):
    monkeypatch.setattr(slow_statements, "_ADVICE_WAIT_S", 60)


@pytest.mark.parametrize(
    ("text", "normalized"),
    [
        ("for d in c /* x */\n filter d.a in [1, -2, 'x'] return d.b - 1", "FOR d IN c FILTER d.a IN ? RETURN d.b - ?"),
        ("RETURN {'a': true, b: d['x'][0], c: [d.@p, @q]};", "RETURN {'a': ?, b: d['x'][0], c: [d.@p, ?]}"),
        ("FOR d IN @@c RETURN d.a == null ? 'x' : [[], [0x1]]", "FOR d IN @@c RETURN d.a == NULL ? ? : ?"),
        ("] RETURN 'secret", "] RETURN"),
    ],
)
def test_values_are_removed_and_names_are_kept(text, normalized):
    assert normalize(text)[0] == normalized


async def test_a_scan_is_added_up_over_the_nodes_and_advised_until_it_has_its_index(tmp_path):
    async with five_nodes(tmp_path) as (cluster, nodes):
        database = Database(nodes[0].node, *cluster.nodes.values())
        await database.batch({f"users/u{n}": {"n": n} for n in range(40)})
        await nodes[0].run("FOR u IN users FILTER u.n == 1 RETURN u")
        await nodes[0].run("FOR u IN users FILTER u.n == 2 RETURN u")
        await nodes[4].run("for u in users filter u.n==@n return u", {"n": -1})

        async def statements():
            for node in (nodes[0], nodes[4]):  # a peer would not wait for a slow worker
                await node.manager.slow_statements.advised()
            return (await nodes[2].queries.slow(NOBODY)).statements

        (one,) = await statements()
        assert (one.text, one.calls, one.rows) == ("FOR u IN users FILTER u.n == ? RETURN u", 3, 2)
        assert (one.documents_read, one.suggested_indexes) == (120, (IndexSuggestion("users", ("n",)),))
        assert one.suggested_routing.global_indexes == one.suggested_indexes
        times = [query.running_s for query in (await nodes[2].queries.slow(NOBODY)).queries]
        assert (one.total_s, one.slowest.running_s) == (pytest.approx(sum(times)), max(times))
        await database.unique("users", "n")
        assert [(one.calls, one.suggested_indexes, one.suggested_routing) for one in await statements()] == [
            (3, (), None)
        ]


async def _explain(_):
    return b'{"suggested_indexes": [{"collection": "users", "fields": ["n"]}]}'


def _record(log, text, namespace, created_ms=0, principal=NOBODY):
    info = QueryInfo("id", "node-1", namespace, text, 0, 1.0, "ended", 1, principal, created_ms)
    log.record(info, Mock(is_sql=False, text=text, params=b"{}"), 10)


async def test_a_tenant_with_many_statements_displaces_only_its_own():
    log = SlowStatements(Mock(), _explain)
    _record(log, "RETURN quiet", "quiet")
    for number in range(STATEMENTS_MAX):
        _record(log, f"RETURN a{number}", "noisy")
    texts = [one.text for one in await log.advised()]
    assert texts == ["RETURN quiet", *[f"RETURN a{number}" for number in range(1, STATEMENTS_MAX)]]


async def test_a_caller_sees_only_the_totals_of_queries_that_it_may_see():
    async with InProcess() as node:
        await Database(node).batch({"users/u": {}})
        access, log = node.gateway.access, SlowStatements(node.catalog, _explain)
        access.records.mode, created_ms = "enforced", access.namespace_id("app").created_ms
        grants = {"ann": ("app", "reader"), "boss": ("app", "admin"), "ops": ("*", "operator"), "eve": ("own", "admin")}
        for name, grant in grants.items():
            access.records.users[name] = UserRecord(name, 0, grants=(Grant(*grant),))
        for name, of_namespace in [("ann", created_ms), ("boss", created_ms), ("ann", created_ms - 1)]:
            _record(log, "RETURN 1", "app", of_namespace, Principal(name, name))
        statements = await log.advised()

        def seen(name):
            merged = merge_visible(access, Principal(name, name), statements)
            return [(one.calls, one.text, one.slowest.query, len(one.suggested_indexes)) for one in merged]

        assert seen("ann") == [(1, "RETURN ?", "RETURN 1", 1)]
        assert seen("boss") == [(2, "RETURN ?", "RETURN 1", 1)]
        assert seen("ops") == [(2, "", "", 0), (1, "", "", 0)]
        assert seen("eve") == []
