"""The routing in statistics equals the requests between five nodes, and EXPLAIN predicts it."""

from __future__ import annotations

import msgspec
import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.gateway.transactions.test_global_indexes import build, declare
from server.tests.unit.inprocess import uuid
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.observability.metrics import value_of
from themis_server.security.rights import NOBODY
from themis_server.shard.consistency.read_guard import Consistency, Level

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

BY_KEY = "FOR u IN users FILTER u._key == @key RETURN u.n"


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def five(tmp_path_factory):
    async with five_nodes(tmp_path_factory.mktemp("routing")) as (cluster, nodes):
        database = Database(nodes[0].node, *cluster.nodes.values())
        await database.batch({f"users/{uuid(n)}": {"n": n, "boss": uuid(n // 2)} for n in range(40)})
        await database.batch({f"accounts/a{n}": {"mail": f"m{n}"} for n in range(8)})
        await database.batch({f"notes/{uuid(n)}": {} for n in range(40)})
        await database.unique("accounts", "mail")
        await database.batch(
            {f"knows/e{n}": {"_from": f"users/{uuid(n // 4)}", "_to": f"users/{uuid(n)}"} for n in range(1, 40)}
        )
        await declare(nodes[0].node, "n", name="n")
        await build(*cluster.nodes.values())
        yield cluster, nodes


def key_in(cluster, group: int) -> str:
    return next(uuid(n) for n in range(40) if cluster.group_of(n) == group)


@pytest.mark.parametrize(
    ("text", "strategy", "shards"),
    [
        ("RETURN [@a, @b]", "single_shard", 0),
        ("FOR u IN users FILTER u._key == @a RETURN @b", "single_shard", 1),
        ("LET k = @a FOR u IN users FILTER u._key == k RETURN @b", "single_shard", 1),
        ("RETURN [DOCUMENT('users', @a), @b]", "single_shard", 1),
        ("RETURN [DOCUMENT(CONCAT('users/', @a)), @b]", "single_shard", 1),
        ("FOR u IN users FILTER u._key IN [@a, @b] RETURN u", "scatter_gather", 2),
        ("FOR u IN users FILTER u.boss IN [@a, @b] RETURN u", "scatter_gather", 4),
        ("RETURN [LENGTH(users), @a, @b]", "scatter_gather", 4),
        ("RETURN [DOCUMENT(users, @a), DOCUMENT(users, @b)]", "cross_shard_join", 2),
        ("FOR u IN users FOR v IN users FILTER v._key == u.boss RETURN [@a, @b]", "cross_shard_join", 4),
        ("FOR v IN 1..2 ANY CONCAT('users/', @a) knows RETURN [v.n, @b]", "cross_shard_join", 4),
        ("FOR a IN accounts FILTER a.mail IN ['m1', 'm2'] RETURN [@a, @b]", "scatter_gather", 4),
        ("FOR u IN users FILTER u.n == 7 RETURN [u, @a, @b]", "single_shard", 1),
        ("FOR u IN users FILTER u.n == null RETURN [u, @a, @b]", "scatter_gather", 4),
        ("UPDATE @a WITH {seen: @b} IN notes", "single_shard", 1),
        ("FOR u IN notes FILTER u._key == @a UPDATE u WITH {seen: @b} IN notes", "single_shard", 1),
        ("FOR u IN users UPDATE u WITH {seen: [@a, @b]} IN users", "scatter_gather", 4),
    ],
)
async def test_explain_predicts_the_statistics_of_a_worker_a_repeat_and_a_profile(five, text, strategy, shards):
    cluster, nodes = five
    params = {"a": key_in(cluster, 1), "b": key_in(cluster, 2)}

    plan = await nodes[4].run(text, params, explain=True)

    assert (plan["routing"]["strategy"], plan["routing"]["shards"]) == (strategy, shards)
    assert plan["text"].splitlines()[-1].startswith(f"Routing: {strategy}, ")
    for options in ({}, {}, {"profile": True}):
        measured = routing_of(await nodes[4].run(text, params, **options))
        assert measured[:2] == (strategy, shards)
        assert min(shards, 2) <= measured[2] <= plan["routing"]["nodes"]


async def test_a_key_lookup_takes_one_round_except_on_the_leader(five):
    cluster, nodes = five
    for node, rounds in [(nodes[0], 0), (nodes[4], 1)] * 2:
        calls, counter = cluster.wires[node.id].calls, node.instruments.query_routing.labels("single_shard")
        calls.clear()
        before = value_of(counter)

        assert routing_of(await node.run(BY_KEY, {"key": key_in(cluster, 1)})) == ("single_shard", 1, 1, rounds)
        assert (len(calls), value_of(counter)) == (rounds, before + 1)


async def test_concurrent_requests_are_one_round_and_dependent_ones_two(five):
    cluster, nodes = five
    keys = {"a": key_in(cluster, 1), "b": key_in(cluster, 2)}
    together = await nodes[4].run("RETURN DOCUMENT(users, [@a, @b])", keys)
    dependent = await nodes[4].run("LET u = DOCUMENT(users, @a) RETURN DOCUMENT(users, u ? @b : '')", keys)

    assert (routing_of(together)[1:], routing_of(dependent)[1:]) == ((2, 2, 1), (2, 2, 2))


async def test_fragments_are_one_round_in_every_batch_of_a_cursor(five):
    _, nodes = five
    first = await nodes[4].run("FOR u IN users SORT u.n RETURN u.n", rows_max=30)
    last = msgspec.json.decode(await nodes[0].queries.next(first["cursor"], None, None, NOBODY))

    assert routing_of(first) == routing_of(last) == ("scatter_gather", 4, 4, 1)


async def test_a_cached_result_counts_the_shards_that_validated_it(five, monkeypatch):
    monkeypatch.setattr("themis_server.coordinator.result_cache.RUNTIME_MIN_S", 0)
    text = "FOR u IN users FILTER u.boss =~ '1' RETURN u.n"
    *_, hit = [await five[1][4].run(text, use_cache=True) for _ in range(3)]

    assert hit["extra"]["stats"]["from_cache"]
    assert routing_of(hit) == ("scatter_gather", 4, 4, 1)


async def test_the_shard_of_a_unique_value_counts_for_a_write(five):
    node, text = five[1][4], "INSERT {_key: @key, mail: @key} INTO accounts"
    plan = await node.run(text, {"key": "new"}, explain=True)
    measured = {routing_of(await node.run(text, {"key": f"new{n}"}))[:2] for n in range(6)}

    assert max(measured) == (plan["routing"]["strategy"], plan["routing"]["shards"]) == ("single_shard", 2)


@pytest.mark.parametrize(
    ("level", "expected"), [(Level.STRONG, ("single_shard", 2)), (Level.SNAPSHOT, ("scatter_gather", 4))]
)
async def test_explain_knows_whether_a_unique_lookup_is_routed(five, level, expected):
    node, text, consistency = five[1][4], "FOR a IN accounts FILTER a.mail == @m RETURN a", Consistency(level)
    plan = await node.run(text, {"m": "m0"}, explain=True, consistency=consistency)
    measured = {routing_of(await node.run(text, {"m": f"m{n}"}, consistency=consistency))[:2] for n in range(4)}

    assert max(measured) == (plan["routing"]["strategy"], plan["routing"]["shards"]) == expected


async def test_a_warning_that_looks_like_statistics_is_left_alone(five):
    result = await five[1][0].run("RETURN COLLECTION_COUNT(CONCAT(@name, NOOPT('')))", {"name": '"stats":{'})

    assert '"stats":{ not found' in result["extra"]["warnings"][0]["message"]
    assert routing_of(result) == ("single_shard", 0, 0, 0)


@pytest.mark.parametrize("runs", [1, 3])
@pytest.mark.parametrize("change", ["index", "replacement"])
async def test_the_result_cache_asks_no_shard_about_an_earlier_definition(five, monkeypatch, change, runs):
    for module in ("result_cache", "query_manager"):
        monkeypatch.setattr(f"themis_server.coordinator.{module}.RUNTIME_MIN_S", 0)
    (cluster, nodes), name = five, f"{change}_{runs}"
    database, text = Database(nodes[0].node, *cluster.nodes.values()), f"FOR t IN {name} FILTER t.n == 1 RETURN t.n"
    await database.batch({f"{name}/a": {"n": 1}})
    *_, last = [await nodes[4].run(text, use_cache=True) for _ in range(runs)]
    assert (routing_of(last)[1], last["extra"]["stats"].get("from_cache", False)) == (4, runs == 3)

    if change == "replacement":
        catalog = nodes[0].node.catalog
        await catalog.commit(*catalog.drop_operations([await database.collection(name)]), NO_EXTRAS)
        await database.batch({f"{name}/a": {"n": 1}})
    await declare(nodes[0].node, "n", collection=name)
    await build(*cluster.nodes.values())

    for _ in range(3):
        found = await nodes[4].run(text, use_cache=True)
        assert (found["results"], routing_of(found)[:2]) == ([1], ("single_shard", 1))
