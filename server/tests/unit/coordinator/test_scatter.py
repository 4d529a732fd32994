"""A query on five nodes returns the rows that it does on one, reads as few documents, and takes few rounds."""

from __future__ import annotations

import asyncio
from collections import Counter
from functools import partial
from itertools import count
from random import Random

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import Database, ServedChannel, data_service
from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.inprocess import refused
from server.tests.unit.query.helpers import run_query
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request import session
from themis_server.gateway.shards import scatter
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.shard.reads import probe_reader
from themis_server.worker.reads.snapshot import Snapshot
from themis_server.worker.store import NodeStore

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

PEOPLE, TICKETS = 500, 1500
BIG = 1 << 53
AWKWARD = [None, False, True, -1, 0, 1.5, BIG, BIG + 1, BIG + 2, "", "7", "a", [], [BIG, 2], [BIG + 1, 1], {"a": 1}]
OWNED = "FOR t IN tickets FILTER t.owner == 'p3'"
LAST_TEN = f"{OWNED} SORT t.at DESC LIMIT 10 RETURN t"
TEAM = "FOR p IN people FILTER p.team == 0"
THEIRS = "FOR t IN tickets FILTER t.owner == p._key"
ENDS = "'people/p1' TO 'people/p77' knows"
_texts = count()


async def add_index(database, name, *fields, kind="persistent", **options):
    record = IndexRecord(0, f"i{next(_texts)}", kind, fields, False, 0, **options)
    await indexes.create(database.node.catalog, await database.collection(name), record, lambda _: NO_EXTRAS)


async def _after_a_turn(handler, *request):
    """As over a network, no answer comes before the other requests of its round have left."""
    await asyncio.sleep(0)
    return await handler(*request)


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def five(tmp_path_factory):
    pick = Random(1).randrange
    async with five_nodes(tmp_path_factory.mktemp("scatter")) as (cluster, nodes):
        for node in cluster.nodes.values():
            node.handlers["shard.scatter"] = partial(_after_a_turn, node.handlers["shard.scatter"])
        database = Database(nodes[0].node, *cluster.nodes.values())
        for name, *fields in map(str.split, ["tickets owner at", "tickets tags[*]", "tickets v", "people team"]):
            await add_index(database, name, *fields)
        await add_index(database, "tickets", "n", stored=("rank",))
        await add_index(database, "people", "seen", kind="ttl", expire_after_s=10**9)
        await add_index(database, "people", "place", kind="geo")
        await add_index(database, "knows", "_from")
        await add_index(database, "knows", "_to", "w")
        await database.build_indexes()
        documents = {f"ranks/r{n}": {"rank": n} for n in range(5)}
        for n in range(PEOPLE):
            documents[f"people/p{n}"] = {"team": n // 10, "seen": n, "place": [n % 25 / 100, n // 25 / 100]}
            for k in range(2):
                edge = {"_from": f"people/p{n}", "_to": f"people/p{pick(PEOPLE)}", "w": 1 + pick(3)}
                documents[f"knows/e{n}-{k}"] = edge
        for n in range(TICKETS):
            documents[f"tickets/t{n}"] = {
                "n": n,
                "owner": "p3" if n % 5 == 0 else f"p{pick(100)}",
                "at": pick(100),
                "rank": pick(5),
                "helper": f"p{pick(PEOPLE)}",
                "tags": [f"g{pick(90)}" for _ in range(n % 3)],
                "v": AWKWARD[n % len(AWKWARD)] if n < 96 else 1000 + n,
            }
        assert not await database.batch(documents)
        with pytest.MonkeyPatch.context() as patch:  # a slow machine must not add rounds
            patch.setattr(scatter, "_TIMEOUT_S", 30)
            patch.setattr(scatter, "_REPLICA_TIMEOUT_S", 30)
            patch.setattr("themis_server.shard.reads.scatter.BARRIER_WAIT_S", 30)
            yield cluster, nodes, database


async def on_one_node(cluster, text, **options):
    """Run a query on the state of all shards, which every in-process node stores."""
    node = cluster.nodes["node-1"]
    views = [other.driver.views for other in cluster.nodes.values()]
    await cluster.until(
        lambda: all(views[0][g].version >= one[g].version and not one[g].intents for one in views for g in one if g)
    )
    data, cursor = data_service(node, node.gateway), node.state.cursor()
    snapshot, limits = Snapshot(cursor, frozenset(data.shards)), data.transaction.limits(1 << 20)
    store = NodeStore(
        ServedChannel(data.serve), "app", data.shards, lambda: snapshot, has_all_data=True, transaction_limits=limits
    )
    try:
        return await asyncio.to_thread(run_query, text, store, **options)
    finally:
        cursor.release()
        data.close()


def unseen(text):
    """Return a text that a worker runs first."""
    return f"{text} // {next(_texts)}"


def assert_same(result, expected, *, slack=100):
    stats = result["extra"]["stats"]
    assert result["results"] == expected.rows
    assert bool(result["extra"]["warnings"]) == bool(expected.warnings)
    assert stats["documents_scanned"] <= expected.execution.stats.documents_scanned
    assert stats["documents_looked_up"] <= 2 * expected.execution.stats.documents_looked_up + slack


SHORT = [
    (LAST_TEN, 1),
    (f"{OWNED} SORT t.at LIMIT 90, 7 RETURN t.n", 1),
    (f"{OWNED} AND t.at < 50 SORT t.at DESC LIMIT 3 RETURN t.n", 1),
    (f"{OWNED} AND t.rank == 2 AND t.n % 2 == 0 SORT t.at DESC LIMIT 4 RETURN t.n", 1),
    (f"{OWNED} LET r = t.rank * 2 FILTER r > 3 AND t.n < DATE_NOW() SORT t.at LIMIT 4 RETURN r", 1),
    (f"{OWNED} SORT t.rank DESC LIMIT 2, 5 RETURN t.n", 1),
    (f"{OWNED} SORT t.at, t.rank DESC LIMIT 9 RETURN t.n", 1),
    (f"{OWNED} AND t.rank == 1 LIMIT 3, 4 RETURN t._id", 1),
    (f"{OWNED} AND 1 / t.rank > 0.4 LIMIT 30 RETURN t.n", 1),
    (f"{OWNED} AND t.tags[* FILTER CURRENT > 'g5'] ANY != 'g7' AND t._id LIKE 'tickets/t1%' RETURN t.n", 1),
    (f"{OWNED} AND t.at >= 10 AND t.at < 60 COLLECT WITH COUNT INTO n RETURN n", 1),
    (f"{OWNED} COLLECT r = t.rank AGGREGATE s = SUM(t.at) RETURN [r, s]", 1),
    ("FOR t IN tickets FILTER t.owner IN ['p1', 'p2', null] RETURN t.n", 1),
    ("FOR t IN tickets FILTER t.owner == 'p1' OR t.n == 7 OR 'g1' IN t.tags RETURN t.n", 1),
    ("FOR t IN tickets FILTER t.n > 100 AND t.n <= 140 AND t.rank > 1 RETURN t.rank", 1),
    ("FOR t IN tickets FILTER t.v < 2 && !IS_STRING(t.v) RETURN t.n", 1),
    (f"FOR t IN tickets FILTER t.v == {BIG + 1} RETURN t.n", 1),
    (f"FOR t IN tickets FILTER t.v >= {BIG} && !IS_BOOL(t.v) SORT t.v LIMIT 8 RETURN t.n", 1),
    ("FOR t IN tickets SORT t.v DESC LIMIT 9 RETURN t.n", 1),
    ("FOR t IN tickets SORT t.n FOR g IN t.tags LIMIT 9 RETURN g", 1),
    ("FOR p IN people FILTER p.seen >= 490 RETURN p._key", 1),
    ("FOR p IN people FILTER GEO_DISTANCE(p.place, [0.1, 0.1]) < 2000 RETURN p._key", 1),
    ("FOR p IN people SORT GEO_DISTANCE(p.place, [0.1, 0.1]) LIMIT 3 RETURN p._key", 2),
    ("FOR e IN knows FILTER e._from == 'people/p1' AND e.w > 0 RETURN e", 1),
    (f"{TEAM} {THEIRS} AND t.at > p.seen * 10 RETURN [p._key, t.n]", 2),
    (f"{TEAM} {THEIRS} SORT t.rank LIMIT 6 RETURN [p._key, t.n]", 2),
    (f"{TEAM} RETURN {{p, last: ({THEIRS} AND t.rank != p.seen SORT t.at DESC LIMIT 3 RETURN t)}}", 2),
    (f"{TEAM} SORT LENGTH({THEIRS} RETURN 1) RETURN p._key", 2),
    (f"{TEAM} LET h = ({THEIRS} SORT t.at LIMIT 2 RETURN DOCUMENT('people', t.helper).team) RETURN h", 3),
    (f"{OWNED} SORT t.at LIMIT 20 FOR p IN people FILTER p._key == t.helper LIMIT 15 RETURN p.seen", 2),
    (f"LET p = DOCUMENT('people/p4') {THEIRS} RETURN t.n", 2),
    (f"{OWNED} AND t.at == 5 FOR r IN ranks FILTER r.rank == t.rank RETURN r._key", 3),
    ("FOR v, e IN 1..5 OUTBOUND 'people/p1' knows RETURN e.w", 5),
    ("FOR v, e, p IN 0..3 ANY 'people/p1' knows RETURN p", 4),
    ("FOR v IN 1..4 INBOUND 'people/p77' knows OPTIONS {order: 'bfs', uniqueVertices: 'global'} RETURN v", 5),
    ("FOR v IN 1..4 OUTBOUND 'people/p1' knows OPTIONS {order: 'weighted', weightAttribute: 'w'} RETURN v", 5),
    ("FOR v IN 1..4 OUTBOUND 'people/p1' knows PRUNE v.team > 30 RETURN v.seen", 5),
    ("FOR v IN 1..30 OUTBOUND 'people/p1' knows OPTIONS {order: 'bfs'} LIMIT 5 RETURN v.seen", 7),
    (f"{TEAM} FOR v IN 2 OUTBOUND p knows RETURN v.seen", 4),
    (f"FOR v IN ANY SHORTEST_PATH {ENDS} RETURN v.seen", 7),
    (f"FOR v IN ANY SHORTEST_PATH {ENDS} OPTIONS {{weightAttribute: 'w'}} RETURN v.seen", 9),
    (f"FOR p IN ANY ALL_SHORTEST_PATHS {ENDS} RETURN p", 7),
    (f"FOR p IN ANY K_SHORTEST_PATHS {ENDS} LIMIT 2 RETURN p", 12),
    (f"FOR p IN 1..5 OUTBOUND K_PATHS {ENDS} RETURN p", 10),
    (f"{OWNED} AND t.rank == 4 SORT t.at LIMIT 1 UPDATE t WITH {{seen: 1}} IN tickets RETURN NEW.n", 2),
    ("FOR n IN 1..40 UPSERT {n} INSERT {n} UPDATE {seen: 2} IN tickets RETURN NEW._key", 4),
    ("FOR n IN 1..40 UPSERT {_key: CONCAT('t', n)} INSERT {} UPDATE {seen: 3} IN tickets RETURN NEW.n", 4),
    (f"{TEAM} UPDATE p WITH {{open: LENGTH({THEIRS} RETURN 1)}} IN people RETURN NEW.open", 5),
]


@pytest.mark.parametrize(("text", "rounds_max"), SHORT)
async def test_a_short_query_takes_a_round_for_each_level_and_only_at_first_one_worker(five, text, rounds_max):
    cluster, nodes, _ = five
    node, calls = nodes[4], cluster.wires["node-5"].calls
    expected, inline, text = await on_one_node(cluster, text), node.count("brief"), unseen(text)
    calls.clear()

    for _ in range(2):
        result = await node.run(text)

        assert_same(result, expected, slack=150)
        assert routing_of(result)[3] <= rounds_max
    assert node.count("brief") == inline + 1
    assert "query.part" not in {method for _, method in calls}
    if rounds_max == 1:
        assert Counter(calls) == {(f"node-{n}", "shard.scatter"): 2 for n in range(1, 5)}


@pytest.mark.slow
@pytest.mark.parametrize("text", [text for text, _ in SHORT])
async def test_a_query_gives_the_same_rows_if_nodes_decline_to_read_their_shards_together(five, text, monkeypatch):
    cluster, nodes, _ = five
    for one in nodes[1:3]:
        monkeypatch.setattr(one.node.host.scatter_server, "reader", None)

    assert_same(await nodes[0].run(unseen(text)), await on_one_node(cluster, text), slack=500)


@pytest.mark.parametrize(
    "text",
    [
        f"RETURN ({OWNED} RETURN t.n)",
        f"RETURN ({OWNED} SORT t.at DESC LIMIT 200, 5 RETURN t.n)",
        f"RETURN ({OWNED} AND t.helper =~ '7$' SORT t.at LIMIT 9 RETURN t.n)",
        f"RETURN LENGTH({OWNED} RETURN 1)",
        "RETURN (FOR t IN tickets FILTER t.n >= 1300 RETURN t.rank)",
        f"{OWNED} SORT t.n RETURN t.n",
        f"{TEAM} {THEIRS} RETURN t.n",
    ],
)
async def test_matches_beyond_a_short_probe_are_still_read_by_index(five, text, monkeypatch):
    cluster, nodes, _ = five
    monkeypatch.setattr(probe_reader, "DOCUMENTS_MAX", 10)
    monkeypatch.setattr(probe_reader, "_ENTRIES_MAX", 10)
    expected = await on_one_node(cluster, text)

    for _ in range(2):
        assert_same(await nodes[4].run(text), expected)


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        f"LET a = 2 LET b = [1, a] {TEAM} LET c = p.seen + a {THEIRS} AND t.rank IN b LIMIT 40 RETURN [a, c, p, t]",
        f"{TEAM} FILTER LENGTH({THEIRS} LIMIT 1 RETURN 1) RETURN DISTINCT FIRST({THEIRS} RETURN t.rank)",
        f"{TEAM} COLLECT n = LENGTH({THEIRS} RETURN 1) INTO g FOR t IN tickets FILTER t.n == n RETURN [g, t.at]",
        f"{TEAM} WINDOW {{preceding: 1}} AGGREGATE s = SUM(p.seen) FOR t IN tickets FILTER t.n == s RETURN t.at",
        f"{TEAM} FOR x IN ({THEIRS} SORT t.at LIMIT 2 FOR u IN tickets FILTER u.n == t.at RETURN [p, u]) RETURN x",
        f"{TEAM} RETURN p.seen % 2 ? ({THEIRS} LIMIT 2 RETURN MERGE(p, t)) : DOCUMENT(p._id)",
        f"{TEAM} RETURN [1, 2][* RETURN ({THEIRS} AND t.rank == CURRENT RETURN t.n)]",
        f"{TEAM} RETURN ({THEIRS} AND t.rank IN (FOR r IN ranks LIMIT 2 RETURN r.rank) LIMIT 3 RETURN t.n)",
        f"{TEAM} RETURN ({THEIRS} LIMIT 2 FOR q IN people FILTER q.place[0] * 100 == t.rank LIMIT 2 RETURN q.seen)",
        f"{TEAM} LET f = (FOR v, e IN 1..2 ANY p knows PRUNE v.seen > p.seen LIMIT 3 RETURN [v, e]) RETURN {{p, f}}",
        f"{TEAM} FOR v IN OUTBOUND p knows FILTER v.seen > p.seen LET s = p.team LIMIT 1, 4 RETURN [s, p, v]",
        f"{TEAM} FOR q IN people FILTER GEO_DISTANCE(q.place, p.place) < 1200 RETURN q.seen",
        f"{TEAM} {THEIRS} AND t != p AND HAS(p, 'team') COLLECT k = p._key WITH COUNT INTO n RETURN [k, n]",
        f"{TEAM} {THEIRS} FOR u IN tickets FILTER u.n == p.seen COLLECT WITH COUNT INTO n RETURN n",
        f"{TEAM} FILTER ASSERT(LENGTH({THEIRS} RETURN t) > 0, 'none') RETURN p.seen",
        f"{OWNED} LET p = DOCUMENT('people', t.helper) FILTER p.team < 5 SORT t.at LIMIT 3 RETURN t.n",
        f"{OWNED} FILTER LENGTH(FOR u IN tickets FILTER u.n == t.at * 30 RETURN 1) SORT t.at DESC LIMIT 3 RETURN t.at",
        f"{OWNED} AND MATCHES(t, {{rank: 1}}) AND t['at'] IN 1..50 AND -t.n < -3 AND t.`a b` == null RETURN t.n",
        f"{OWNED} AND t.tags[? ANY FILTER CURRENT LIKE 'g1%'] SORT t.v DESC, t._key LIMIT 4 RETURN t.n",
        f"{OWNED} SORT t.at LIMIT 0 RETURN t",
        f"{OWNED} LIMIT 0 RETURN t",
        "FOR t IN tickets FILTER t.owner IN [] RETURN t",
        "FOR t IN tickets FILTER t.n > 9 AND t.n < 2 SORT t.n LIMIT 1 RETURN t",
        "FOR t IN tickets FILTER t.n >= 0 AND t.owner == 'p7' RETURN t.n",
        "FOR v IN 1..40 ANY 'people/p1' knows FILTER v.team == 7 LIMIT 1 RETURN v.seen",
        f"{TEAM} LET n = ({THEIRS} LIMIT 1 UPDATE t WITH {{x: 1}} IN tickets RETURN NEW.n) RETURN n",
        "FOR n IN [1, 2, 1] UPSERT FILTER CURRENT.n == n INSERT {n} UPDATE {y: 1} IN tickets RETURN NEW._key",
        "FOR n IN [1, 2] UPDATE CONCAT('p', n) WITH {z: 1} IN people FOR v IN OUTBOUND NEW knows RETURN v._key",
    ],
)
async def test_speculation_and_pushdown_change_no_rows(five, text):
    cluster, nodes, _ = five
    expected = await on_one_node(cluster, text)

    for options in [{}, {}, {"full_count": "1..40" not in text}]:
        assert (await nodes[2].run(text, **options))["results"] == expected.rows
    assert len((await nodes[2].run(text, profile=True))["results"]) == len(expected.rows)


async def test_a_join_of_many_rows_probes_in_batches_until_a_hash_table_is_cheaper(five):
    cluster, nodes, _ = five
    text = "FOR n IN 1..900 FOR t IN tickets FILTER t.n == n RETURN t.at"

    result = await nodes[4].run(text)

    assert_same(result, await on_one_node(cluster, text))
    assert routing_of(result)[3] <= 12


@pytest.mark.parametrize(
    ("text", "sent_max"),
    [
        (f"{OWNED} AND t.n == 5 + 5 * t.rank RETURN t", 5),
        (f"{OWNED} SORT t.rank LIMIT 2 RETURN t", 8),
        (f"{OWNED} AND t.rank == 1 LIMIT 2 RETURN t", 12),
        ("FOR t IN tickets SORT t.n LIMIT 401 RETURN t", 800),
    ],
)
async def test_nodes_send_only_what_passes_the_filter_and_the_limit(five, text, sent_max, monkeypatch):
    sent, merge = [], scatter.merge_matches
    monkeypatch.setattr(scatter, "merge_matches", lambda parts: sent.extend(parts) or merge(parts))

    await five[1][4].run(text)

    assert len(sent) == 4
    assert sum(len(part.values) for part in sent) <= sent_max


@pytest.mark.parametrize("level", [Level.EVENTUAL, Level.BOUNDED])
async def test_a_replica_read_asks_few_nodes_and_sees_its_session(five, level):
    _, nodes, _ = five
    text = unseen("FOR p IN people FILTER p.team == 'new' RETURN p.round")
    for number in range(3):
        await nodes[0].run(
            "UPSERT {team: 'new'} INSERT @p UPDATE @p IN people", {"p": {"team": "new", "round": number}}
        )

        result = await nodes[4].run(text, consistency=Consistency(level, 60_000, session.parse(nodes[0].session)))

        assert (result["results"], routing_of(result)[1:]) == ([number], (4, 2, 1))
    await nodes[0].run("FOR p IN people FILTER p.team == 'new' REMOVE p IN people")
    assert (await nodes[4].run(text))["results"] == []


@pytest.mark.parametrize("order", ["t.v", "t.v DESC", "t.owner, t.at"])
async def test_a_sort_by_an_index_merges_the_sorted_fragments(five, order, monkeypatch):
    cluster, nodes, _ = five
    monkeypatch.setattr("themis_server.coordinator.workers.fragments._BATCH_ROWS", 400)
    text = f"FOR t IN tickets SORT {order} RETURN [{order.removesuffix(' DESC')}]"

    result = await nodes[4].run(text, rows_max=TICKETS + 1)

    assert result["results"] == (await on_one_node(cluster, text)).rows


async def test_a_snapshot_is_read_by_index(five):
    cluster, nodes, _ = five
    text = f"{TEAM} {THEIRS} OR t.n == p.seen RETURN t.n"

    assert_same(await nodes[4].run(text, consistency=Consistency(Level.SNAPSHOT)), await on_one_node(cluster, text))


async def test_concurrent_updates_by_index_lose_nothing(five):
    _, nodes, _ = five
    text = "FOR t IN tickets FILTER t.n == 900 UPDATE t WITH {hits: t.hits + 1} IN tickets RETURN NEW.hits"

    results = [one for _ in range(3) for one in await asyncio.gather(*[node.run(text) for node in nodes[:3]])]

    assert sorted(result["results"][0] for result in results) == list(range(1, 10))


async def test_an_index_that_is_incomplete_on_one_node_is_not_used(five):
    _, nodes, database = five
    await database.batch({f"late/k{n}": {"n": n % 2} for n in range(40)})
    await add_index(database, "late", "n")
    await Database(database.node, *[one.node for one in nodes if one.id != "node-2"]).build_indexes()

    for text in ["FOR d IN late FILTER d.n == 1 RETURN d.n", "FOR d IN late SORT d.n DESC LIMIT 20 RETURN d.n"] * 2:
        assert (await nodes[4].run(text))["results"] == [1] * 20


async def test_the_time_limit_ends_a_query_that_waits_for_a_silent_node(five, monkeypatch):
    cluster, nodes, _ = five
    await nodes[4].run(LAST_TEN)
    monkeypatch.setattr(cluster, "silent", lambda node_id, _: node_id == "node-1")

    await refused(nodes[4].run(LAST_TEN, runtime_s=0.05), ErrorCode.QUERY_LIMIT)


async def test_an_index_read_follows_a_collection_that_was_replaced_unnoticed(five):
    _, nodes, database = five
    text = "RETURN (FOR d IN swapped FILTER d.n == 1 RETURN d._key)"
    await add_index(database, "swapped", "n")
    await database.build_indexes()
    await database.put("swapped/old", n=1)
    assert (await nodes[3].run(text))["results"] == [["old"]]
    hold_back(nodes[3].node)

    await database.node.changes.drop_collection("app", "swapped", NO_EXTRAS)
    await database.put("swapped/new", n=1)

    assert (await nodes[3].run(text))["results"] == [["new"]]


@pytest.mark.parametrize("text", [LAST_TEN, "RETURN DOCUMENT('people', ['p1', 'p2', 'p3'])"])
async def test_results_larger_than_the_probe_cache_are_still_returned(five, text, monkeypatch):
    cluster, nodes, _ = five
    monkeypatch.setattr("themis_server.coordinator.inline.scatter._CACHE_BYTES", 16)
    monkeypatch.setattr("themis_server.query.engine._PROBE_CACHE_BYTES", 16)

    assert (await nodes[4].run(unseen(text)))["results"] == (await on_one_node(cluster, text)).rows


@pytest.mark.parametrize("condition", ["t.v < 2", "t.v >= 2 SORT t.v LIMIT 1", "t.v > 2 && t.n == 10"])
async def test_a_numeric_string_on_any_node_fails_a_range_of_numbers(five, condition):
    for node in five[1]:
        with pytest.raises(ThemisServerError, match='the string "7" is ordered'):
            await node.run(f"FOR t IN tickets FILTER {condition} RETURN t.n")
