"""Queries of a colocated namespace on five nodes, against a hashed twin."""

from __future__ import annotations

import asyncio
from contextlib import asynccontextmanager

import msgspec
import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.inprocess import prefix, refused
from server.tests.unit.moving import moving
from themis_server._generated.names import uuid_of_name
from themis_server.coordinator import forwarding
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request import session
from themis_server.gateway.request.access import AccessEvent
from themis_server.gateway.request.collection_usage import CollectionUsage, tracking
from themis_server.metadata.catalog.access import UserRecord
from themis_server.metadata.catalog.records import Quota
from themis_server.security.rights import NOBODY, Grant, Principal
from themis_server.shard.consistency.read_guard import Consistency, Level

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

FILL = [
    "FOR n IN 0..99 INSERT {_key: CONCAT('u', n), n, boss: CONCAT('u', FLOOR(n / 3))} INTO users",
    "FOR u IN users FILTER u.n > 0 INSERT {_from: CONCAT('users/', u.boss), _to: u._id} INTO knows",
    "INSERT {_key: 'c', n: 0} INTO counters",
]
SUM = "FOR u IN users COLLECT AGGREGATE s = SUM(u.n) RETURN s"
INCREMENT = "FOR c IN counters UPDATE c WITH {n: c.n + 1} IN counters RETURN NEW.n"
COUNTER = "FOR c IN counters RETURN c.n"


class Tenant:
    """The namespace `app` is in shard 1: the first node leads it, two follow, and the last two have no replica."""

    def __init__(self, cluster, nodes) -> None:
        self.cluster, self.nodes = cluster, nodes
        self.leader, self.follower, *_, self.outsider = nodes

    def calls(self) -> list[tuple[str, str]]:
        """Return the calls between nodes since the last time."""
        made = [call for wire in self.cluster.wires.values() for call in wire.calls]
        for wire in self.cluster.wires.values():
            wire.calls.clear()
        return made

    async def rows(self, text: str, params=None, **options):
        return (await self.outsider.run(text, params, **options))["results"]


@asynccontextmanager
async def tenant_and_twin(directory):
    async with five_nodes(directory) as (cluster, nodes):
        catalog = nodes[0].node.catalog
        for namespace, slot in (("app", nodes[0].node.topology.shard_map.slots("shard_001")[0]), ("twin", None)):
            catalog.default_slot = lambda slot=slot: slot
            await catalog.ensure(prefix("knows", namespace, "graph"), 5)
            for text in FILL:
                await nodes[0].run(text, namespace=namespace)
        await Database(nodes[0].node, *cluster.nodes.values()).unique("users", "n")
        yield Tenant(cluster, nodes)


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def tenant(tmp_path_factory):
    async with tenant_and_twin(tmp_path_factory.mktemp("colocated")) as made:
        yield made


@pytest.mark.parametrize(
    "text",
    [
        SUM,
        "RETURN DOCUMENT(users, ['u1', 'u2', 'u3', 'u4', 'nobody'])[*].n",
        "RETURN LENGTH(users)",
        "FOR u IN users FILTER u.n == 7 RETURN u._key",
        "FOR u IN users FILTER u.n < 50 SORT u.n DESC LIMIT 3 RETURN u._key",
        "FOR u IN users FOR b IN users FILTER b._key == u.boss SORT u.n RETURN b.n",
        "FOR v IN 1..3 OUTBOUND 'users/u1' knows SORT v.n RETURN v.n",
        "FOR v IN ANY SHORTEST_PATH 'users/u99' TO 'users/u50' knows RETURN v.n",
        "FOR u IN users FILTER u.n < 5 SORT u.n UPDATE u WITH {seen: true} IN users RETURN NEW.n",
        "UPSERT {n: 7} INSERT {n: 7} UPDATE {seen: true} IN users RETURN NEW._key",
    ],
)
async def test_a_query_is_forwarded_once_and_runs_inline_on_one_shard(tenant, text):
    expected = await tenant.rows(text, namespace="twin")
    plan = await tenant.outsider.run(text, explain=True)
    assert plan["routing"] == {"strategy": "namespace_local", "shards": 1, "nodes": 1}
    on_worker = await tenant.outsider.run(text)
    assert (on_worker["results"], routing_of(on_worker)) == (expected, ("namespace_local", 1, 1, 1))

    for node, rounds in ((tenant.leader, 0), (tenant.follower, 1), (tenant.outsider, 1)):
        tenant.calls()
        inline = tenant.leader.count("brief")
        result = await node.run(text)

        assert (result["results"], routing_of(result)) == (expected, ("namespace_local", 1, 1, rounds))
        assert tenant.calls() == [("node-1", "query.run")] * rounds
        assert tenant.leader.count("brief") == inline + 1
        assert list(session.parse(node.session)) == ["shard_001"]


async def test_a_weak_read_uses_the_nearest_replica_and_sees_the_writes_of_its_session(tenant):
    for node in (tenant.follower, tenant.outsider) * 3:
        written = await tenant.rows(INCREMENT)
        weak = Consistency(Level.EVENTUAL, 0, session.parse(tenant.outsider.session))
        tenant.calls()

        assert (await node.run(COUNTER, consistency=weak))["results"] == written
        assert [method for _, method in tenant.calls()].count("query.run") == (node is tenant.outsider)


@pytest.mark.parametrize(("namespace", "other"), [("app", "twin"), ("twin", "app")])
@pytest.mark.parametrize("count", [1, 5, 100])
async def test_urns_reach_a_namespace_with_another_placement(tenant, namespace, other, count):
    urns = [prefix("users", other).text + uuid_of_name(f"u{n}") for n in range(count)]
    text = "FOR c IN counters FOR urn IN @urns RETURN urn ? DOCUMENT(urn).n : null"
    for _ in range(2):
        result = await tenant.outsider.run(text, {"urns": urns}, namespace=namespace)

        assert result["results"] == list(range(count))
        assert routing_of(result)[0] != "namespace_local"


@pytest.mark.parametrize(("namespace", "slot"), [("twin", 7), ("app", None)])
async def test_collections_are_read_whole_while_a_conversion_publishes_them(tenant, monkeypatch, namespace, slot):
    for one in tenant.nodes:
        monkeypatch.setitem(one.node.gateway.placement.slots, namespace, slot)
    for node in (tenant.leader, tenant.outsider) * 2:
        assert (await node.run(SUM, namespace=namespace))["results"] == [4950]
        assert (await node.run("FOR u IN users FILTER u.n == 7 RETURN u.n", namespace=namespace))["results"] == [7]


async def test_a_fragment_whose_node_has_seen_a_conversion_neither_repeats_nor_misses_rows(tenant, monkeypatch):
    collections = tenant.leader.node.catalog.collections
    monkeypatch.setitem(collections["twin"], "users", collections["app"]["users"])

    assert await tenant.rows(SUM, namespace="twin", profile=True) == [4950]


async def test_a_cached_result_is_validated_by_one_shard(tenant, monkeypatch):
    monkeypatch.setattr("themis_server.coordinator.result_cache.RUNTIME_MIN_S", 0)
    text = "FOR c IN counters FILTER c._id =~ 'c' RETURN c.n"
    *_, hit = [await tenant.outsider.run(text, use_cache=True) for _ in range(3)]

    assert (hit["extra"]["stats"]["from_cache"], routing_of(hit)) == (True, ("namespace_local", 1, 1, 1))
    assert await tenant.rows(INCREMENT) == await tenant.rows(text, use_cache=True)


async def test_after_a_lost_answer_a_read_is_repeated_and_a_write_is_not(tenant, monkeypatch):
    (before,) = await tenant.rows(COUNTER)
    monkeypatch.setattr(tenant.cluster, "loses_answers", lambda *call: call == ("node-1", "query.run"))

    await refused(tenant.rows(INCREMENT), ErrorCode.OUTCOME_UNKNOWN)
    assert await tenant.rows(COUNTER) == [before + 1]
    await refused(tenant.rows(INCREMENT, idempotency_key="once"), ErrorCode.OUTCOME_UNKNOWN)
    monkeypatch.undo()
    assert await tenant.rows(INCREMENT, idempotency_key="once") == await tenant.rows(COUNTER) == [before + 2]


@pytest.mark.parametrize("namespace", ["app", "twin"])
async def test_duplicates_that_reach_all_nodes_at_once_write_once(tenant, namespace):
    (before,) = await tenant.rows(COUNTER, namespace=namespace)
    options = {"namespace": namespace, "idempotency_key": f"everywhere in {namespace}", "prefer_inline": True}

    answers = await asyncio.gather(*[node.run(INCREMENT, **options) for node in tenant.nodes])

    assert [one["results"] for one in answers] == [[before + 1]] * 5
    assert await tenant.rows(COUNTER, namespace=namespace) == [before + 1]


async def test_queries_stop_waiting_for_a_paused_leader_once_there_is_another(tenant, monkeypatch):
    before, routing, waiting = await tenant.rows(COUNTER), tenant.outsider.node.gateway.routing, set()

    def is_paused(*call):
        return call == ("node-1", "query.run") and not waiting.add(asyncio.current_task())

    monkeypatch.setattr(tenant.cluster, "silent", is_paused)
    both = asyncio.gather(tenant.rows(COUNTER), refused(tenant.rows(INCREMENT), ErrorCode.OUTCOME_UNKNOWN))
    await tenant.cluster.until(lambda: len(waiting) == 2)
    monkeypatch.setattr(routing, "known_leader", lambda _: "node-2")
    monkeypatch.setattr(routing, "is_silent", "node-1".__eq__)

    assert (await asyncio.wait_for(both, 60))[0] == before


async def test_an_error_of_the_query_is_not_taken_for_an_undelivered_call(tenant, monkeypatch):
    async def fail(*_, **__):
        raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, "after a part", writes_executed=3)

    monkeypatch.setattr(tenant.leader.manager, "run", fail)

    assert (await refused(tenant.rows(INCREMENT), ErrorCode.NODE_UNREACHABLE)).fields == {"writes_executed": 3}


async def test_a_write_that_the_leader_declines_runs_on_another_replica(tenant, monkeypatch):
    (before,) = await tenant.rows(COUNTER)
    monkeypatch.setattr(tenant.leader.manager, "is_closing", True)

    assert await tenant.rows(INCREMENT) == [before + 1]


async def test_a_query_may_outlast_a_call(tenant, monkeypatch):
    (before,) = await tenant.rows(COUNTER)
    monkeypatch.setattr(forwarding, "_HOLD_S", 0.005)

    assert await tenant.rows(f"LET pause = SLEEP(0.05) {INCREMENT}") == [before + 1]
    assert ("node-1", "query.await") in tenant.calls()


async def test_cursors_quotas_and_the_slow_log_work_through_any_node(tenant, monkeypatch):
    monkeypatch.setitem(tenant.leader.node.catalog.quotas, "app", Quota(concurrent_queries=1))
    first = await tenant.outsider.run("FOR u IN users SORT u.n RETURN u.n", rows_max=60, query_id="paged")

    running = asyncio.create_task(tenant.rows("RETURN SLEEP(50)", query_id="busy"))
    await tenant.cluster.until(lambda: len(tenant.leader.manager.running()) == 2)

    await refused(tenant.follower.run(SUM), ErrorCode.RATE_LIMITED)
    tenant.leader.manager.stop("busy", NOBODY, of_others=True)
    await refused(running, ErrorCode.QUERY_STOPPED)
    last = msgspec.json.decode(await tenant.follower.queries.next(first["cursor"], None, None, NOBODY))
    assert first["results"] + last["results"] == list(range(100))
    slow = (await tenant.outsider.queries.slow(NOBODY)).queries
    assert [query.node_id for query in slow if query.query_id == "paged"] == ["node-1"]


@pytest.mark.parametrize("disconnects", [False, True])
async def test_a_stop_or_a_disconnect_ends_a_forwarded_query(tenant, disconnects):
    query = asyncio.create_task(tenant.rows("RETURN SLEEP(50)", query_id="endless"))
    await tenant.cluster.until(tenant.leader.manager.running)

    if disconnects:
        query.cancel()
    else:
        assert (await tenant.follower.queries.stop("endless", NOBODY)).stopped
        await refused(query, ErrorCode.QUERY_STOPPED)
    await tenant.cluster.until(lambda: not tenant.leader.manager.running())


async def test_a_forwarded_query_returns_its_collections_or_its_node_reports_them(tenant, monkeypatch):
    reported, event = [], AccessEvent("data", "ann", request_id="r1")
    monkeypatch.setattr(tenant.leader.node.gateway.access, "listeners", [reported.append])
    with tracking(usage := CollectionUsage(NOBODY, event, reported.append)):
        await tenant.rows(SUM)
        assert usage.take() == (("app", "users", False),)
        with pytest.raises(ThemisServerError):
            await tenant.rows("INSERT {_key: 'c'} INTO counters")
        assert ("app", "counters", True) in usage.take()
        assert not reported
        query = asyncio.create_task(tenant.rows("FOR k IN knows RETURN SLEEP(50)", query_id="audited"))
    active = tenant.leader.manager._active.values()
    await tenant.cluster.until(lambda: any(one.query_id == "audited" and one.data.namespaces for one in active))

    query.cancel()
    await tenant.cluster.until(lambda: reported and not tenant.leader.manager.running())
    assert reported == [event._replace(collections=(("app", "knows", False),))]


async def test_a_forwarded_query_has_the_rights_of_its_caller(tenant, monkeypatch):
    ann, bob = Principal("ann", "1"), Principal("bob", "2")
    for one in tenant.nodes:
        records = one.node.gateway.access.records
        monkeypatch.setattr(records, "mode", "enforced")
        records.users["ann"] = UserRecord("1", 0, grants=(Grant("app", "reader"),))
        records.users["bob"] = UserRecord("2", 0, grants=(Grant("twin", "reader"),))
    foreign = {"urn": prefix("users", "twin").text + uuid_of_name("u1")}

    assert await tenant.rows(SUM, principal=ann) == [4950]
    assert await tenant.rows("RETURN DOCUMENT(@urn)", foreign, principal=ann) == [None]
    await refused(tenant.rows(INCREMENT, principal=ann), ErrorCode.FORBIDDEN)
    hidden, absent = [await tenant.outsider.run("RETURN 1", principal=bob, namespace=name) for name in ("app", "no")]
    assert routing_of(hidden) == routing_of(absent)


@pytest.mark.slow
async def test_queries_stay_right_while_their_tenant_moves(tmp_path):
    async with tenant_and_twin(tmp_path) as tenant, moving(*tenant.cluster.nodes.values()) as moves:
        moves.stale, count = [tenant.outsider.node], 0
        move = asyncio.create_task(moves.move(1, 2))
        while not move.done() or count < 5:
            count += 1
            assert await tenant.rows(INCREMENT) == [count]
            assert await tenant.rows(SUM) == [4950]
        await move

        assert await tenant.rows(COUNTER) == [count]
        assert session.parse(tenant.outsider.session)[session.EPOCH] == tenant.leader.node.topology.table_epoch
        moves.stale = []
        moves.announce()
        assert routing_of(await tenant.follower.run(SUM)) == ("namespace_local", 1, 1, 0)
