"""Plans follow the data and the parameter values, on one node and on five, and keep the rows of the written order."""

from __future__ import annotations

from collections import Counter
from itertools import permutations
from random import Random

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.coordinator.test_scatter import add_index, on_one_node
from themis_server.gateway.shards import scatter
from tools.matrices import sample

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

USERS, ORDERS, ITEMS = 300, 2400, 200
WRITTEN = ("-choose-by-cost",)
ORDERS_AND_USERS = "FOR o IN orders FOR u IN users FILTER u._key == o.user"
RECENT = "FOR o IN orders FILTER o.user == u._key && o.at >= 1196 RETURN o.n"
INDEXES = [
    "users email", "users city", "orders user", "orders item", "orders state", "orders at", "orders batch",
    "items maker", "items tags[*]", "cities land", "likes _from", "likes _to",
]  # fmt: skip


def _documents():
    """User u0 has half of all orders."""
    pick = Random(1).randrange
    found = {f"lands/l{n}": {"name": f"L{n}"} for n in range(50)}
    found |= {f"cities/c{n}": {"land": f"lands/l{n % 50}"} for n in range(100)}
    found |= {f"makers/m{n}": {"name": f"M{n}"} for n in range(100)}
    found |= {f"items/i{n}": {"maker": f"m{n % 100}", "tags": ["all", f"t{n}"]} for n in range(ITEMS)}
    for n in range(USERS):
        found[f"users/u{n}"] = {"email": f"e{n}", "nick": f"n{n}", "tag": f"t{n}", "city": f"c{n % 100}"}
        found[f"likes/k{n}"] = {"_from": f"users/u{n}", "_to": f"items/i{pick(ITEMS)}"}
    for n in range(ORDERS):
        found[f"orders/o{n}"] = {
            "user": f"u{pick(USERS)}" if n % 2 else "u0",
            "item": f"i{pick(ITEMS)}",
            "state": "lost" if n % 600 == 0 else f"s{n % 3}",
            "batch": 0 if n < 700 else n // 3,
            "at": n // 2,
            "n": n,
        }
    return found | {"orders/odd": {"user": ["u7"]}, "orders/none": {}, "users/bare": {}}


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def five(tmp_path_factory):
    async with five_nodes(tmp_path_factory.mktemp("cost")) as (cluster, nodes):
        database = Database(nodes[0].node, *cluster.nodes.values())
        for definition in INDEXES:
            await add_index(database, *definition.split())
        await database.build_indexes()
        assert not await database.batch(_documents())
        with pytest.MonkeyPatch.context() as patch:  # a slow machine must not add rounds
            patch.setattr(scatter, "_TIMEOUT_S", 30)
            patch.setattr(scatter, "_REPLICA_TIMEOUT_S", 30)
            patch.setattr("themis_server.shard.reads.scatter.BARRIER_WAIT_S", 30)
            yield cluster, nodes, database


def read(result):
    return result["extra"]["stats"]["documents_scanned"] + result["extra"]["stats"]["documents_looked_up"]


async def check(five, text, read_max, **params):
    """Run a query on one node, and on five in a worker and inline."""
    cluster, nodes, _ = five
    expected = (await on_one_node(cluster, text, params=params, rules=WRITTEN)).rows
    assert expected
    local = await on_one_node(cluster, text, params=params)
    assert local.rows == expected
    assert local.execution.stats.documents_scanned + local.execution.stats.documents_looked_up <= read_max
    for _ in range(2):
        result = await nodes[4].run(text, params)
        assert result["results"] == expected
        assert read(result) <= read_max
    return result


@pytest.mark.parametrize(
    ("text", "read_max"),
    sample(
        [
            (f"{ORDERS_AND_USERS} && u.email == 'e7' RETURN [o, u]", 20),
            (f"{ORDERS_AND_USERS} && u.city == 'c7' LIMIT 2, 5 RETURN o.n", 30),
            (f"{ORDERS_AND_USERS} && u.city == 'c7' SORT o.state DESC LIMIT 6 RETURN o.n", 30),
            (f"{ORDERS_AND_USERS} && u.city == 'c7' SORT o.at DESC LIMIT 6 RETURN o.n", 30),
            (f"{ORDERS_AND_USERS} && u.city == 'c7' COLLECT s = o.state INTO g = o.n RETURN g", 30),
            (f"{ORDERS_AND_USERS} && u.city == 'c7' COLLECT WITH COUNT INTO n RETURN n", 30),
            (f"{ORDERS_AND_USERS} && u.nick == 'n7' RETURN DISTINCT o.state", USERS + 20),
            (f"LET e = CONCAT('e', 7) RETURN ({ORDERS_AND_USERS} && u.email == e RETURN o.n)", 20),
            (f"FOR c IN ['c9', 'c7', 'c9'] {ORDERS_AND_USERS} && u.city == c RETURN o.n", 80),
            (f"FOR c IN ['c9', 'c7'] RETURN ({ORDERS_AND_USERS} && u.city == c RETURN o.n)", 60),
            ("FOR o IN orders LET d = o.n * 2 FOR u IN users FILTER o.user == u._key && u.city == 'c7' RETURN d", 30),
            ("FOR u IN users FOR o IN orders FILTER o.user == u._key && o.at >= 1195 RETURN [u.nick, o.n]", 30),
            ("FOR u IN users FOR o IN orders FILTER o.user == u._key SORT o.at DESC LIMIT 5 RETURN [u.nick, o.n]", 60),
            ("FOR o IN orders FOR i IN items FILTER i._key == o.item && 't5' IN i.tags RETURN o.n", 30),
            (
                "FOR u IN users FOR k IN likes FOR i IN items FILTER k._from == u._id && k._to == i._id "
                "FILTER i.maker == 'm3' RETURN [u.nick, i._key]",
                30,
            ),
            (
                "FOR o IN orders SORT o.at FOR u IN users FILTER u._key == o.user && u.city == 'c7' LIMIT 9 RETURN o.n",
                30,
            ),
            (f"FOR u IN users FILTER LENGTH({RECENT}) > 0 RETURN u.nick", 150),
            (f"FOR u IN users LET found = ({RECENT}) FILTER found != [] RETURN found", 150),
            ("FOR i IN items FOR t IN i.tags FOR u IN users FILTER u.tag == t && u.city == 'c7' RETURN [i, u]", 20),
            ("FOR i IN items FILTER 'all' IN i.tags && 't5' IN i.tags RETURN i._key", 1),
        ]
    ),
)
async def test_a_selective_query_reads_in_proportion_to_its_result(five, text, read_max):
    await check(five, text, read_max)


@pytest.mark.parametrize(
    "text",
    [
        f"{ORDERS_AND_USERS} && u.email == 'e0' LIMIT 10 RETURN o.n",
        f"{ORDERS_AND_USERS} && o.n % 2 == 0 LIMIT 10 RETURN o.n",
        f"LET r = RAND() {ORDERS_AND_USERS} && u.email == 'e0' && r < 2 LIMIT 10 RETURN o.n",
        "FOR o IN orders FILTER DOCUMENT('users', o.user).nick == 'n0' LIMIT 10 RETURN o.n",
        "FOR o IN orders FOR u IN [o.user, o.item] FILTER u == 'u0' LIMIT 10 RETURN o.n",
    ],
)
async def test_a_limit_after_a_join_stops_the_scans_of_other_nodes(five, text, monkeypatch):
    # These workers read through their node. Give them the first pages of a scan of local files: 25 rows, then 100.
    monkeypatch.setattr("themis_server.coordinator.workers.data_service._PAGE_ITEMS", 100)
    everything = text.replace("LIMIT 10", f"LIMIT {ORDERS}")
    expected = Counter((await on_one_node(five[0], everything)).rows)
    result = await five[1][4].run(text)
    assert len(result["results"]) == 10
    assert Counter(result["results"]) <= expected
    assert read(result) <= 350
    assert Counter((await five[1][4].run(everything, rows_max=ORDERS))["results"]) == expected


LOOPS = ["l IN lands", "c IN cities", "u IN users", "o IN orders", "i IN items", "m IN makers"]
CHAIN = "c.land == l._id && u.city == c._key && o.user == u._key && o.item == i._key && i.maker == m._key"


@pytest.mark.parametrize("loops", sample(Random(2).sample(list(permutations(LOOPS)), 12)))
async def test_six_collections_are_joined_from_the_selective_one_in_any_written_order(five, loops):
    cluster, nodes, _ = five
    rows = {}
    for key, order in _documents().items():
        if "item" in order:
            user, item = int(order["user"][1:]), int(order["item"][1:])
            keys = f"l{user % 50}", f"c{user % 100}", f"u{user}", key[7:], f"i{item}", f"m{item % 100}"
            rows[order["n"]] = dict(zip(LOOPS, keys, strict=True))
    scanned = {loop: (await on_one_node(cluster, f"FOR {loop} RETURN {loop[0]}._key")).rows for loop in LOOPS}
    for condition, loop, key in [("l.name == 'L7'", LOOPS[0], "l7"), ("m._key == 'm3'", LOOPS[5], "m3")]:
        expected = [n for n, row in rows.items() if row[loop] == key]
        expected.sort(key=lambda n: [scanned[one].index(rows[n][one]) for one in loops])
        result = await nodes[1].run(f"FOR {' FOR '.join(loops)} FILTER {CHAIN} && {condition} RETURN o.n")
        assert result["results"] == expected
        assert read(result) <= 60 + 5 * len(expected)


async def test_one_statement_takes_the_index_of_whichever_value_is_rare_in_one_round(five):
    text = "FOR o IN orders FILTER o.state == @state && o.batch == @batch RETURN o.n"
    for state, batch in [("lost", 0), ("s1", 500), ("lost", 0)]:
        assert routing_of(await check(five, text, 4, state=state, batch=batch))[3] == 1


async def test_one_statement_starts_from_whichever_side_is_rare(five):
    text = f"{ORDERS_AND_USERS} && u.email >= @email && o.at >= @at RETURN o.n"
    for email, at in [("e98", 0), ("e", 1195), ("e98", 0)]:
        await check(five, text, 30, email=email, at=at)


async def test_a_common_join_value_is_told_from_a_rare_one(five):
    text = "FOR u IN users FILTER u.email == @e FOR o IN orders FILTER o.user == u._key && o.at >= @at RETURN o.n"
    await check(five, text, 110, e="e0", at=1150)
    await check(five, text, 15, e="e7", at=750)


async def test_a_limit_ends_the_written_order_early_for_a_common_join_value(five):
    found = await on_one_node(five[0], f"{ORDERS_AND_USERS} && u.email == 'e0' LIMIT 5 RETURN o.user")
    assert found.rows == ["u0"] * 5
    assert found.execution.stats.documents_scanned + found.execution.stats.documents_looked_up <= 100


async def test_an_unselective_join_starts_as_a_hash_join(five):
    text = "FOR a IN orders FOR b IN orders FILTER b.at == a.n COLLECT WITH COUNT INTO n RETURN n"
    result = await five[1][0].run(text)
    assert result["results"] == [ORDERS + 4]
    assert result["extra"]["stats"]["documents_looked_up"] == 0


async def test_a_write_joins_from_the_selective_side_and_in_parts_as_written(five):
    cluster, nodes, database = five
    join = f"{ORDERS_AND_USERS} && u.city == 'c8'"
    expected = (await on_one_node(cluster, f"{join} RETURN o.n", rules=WRITTEN)).rows
    text = f"{join} UPDATE o WITH {{seen: o.seen + 1}} IN orders RETURN [NEW.n, NEW.seen]"
    for seen in (1, 2):
        result = await nodes[2].run(text)
        assert result["results"] == [[n, seen] for n in expected]
        assert read(result) <= 60
    in_parts = await database.query(text, writes_max=4)
    assert in_parts.execution.stats.writes_in_parts
    assert sorted(in_parts.rows) == [[n, 3] for n in sorted(expected)]


async def test_an_index_that_is_building_does_not_displace_one_that_is_ready(five):
    await add_index(five[2], "users", "city", "nick")
    await check(five, "FOR u IN users FILTER u.city == 'c7' && u.nick == 'n7' RETURN u", 3)
    await check(five, "FOR u IN users FILTER u.city == 'c7' && u.nick > 'n' SORT u.nick LIMIT 2 RETURN u", 3)


async def test_a_profile_shows_what_other_nodes_did(five):
    await add_index(five[2], "items", "weight")
    result = await five[1][4].run("FOR i IN items FILTER i.weight == 1 RETURN i", profile=True)
    scan = result["extra"]["plan"]["steps"][0]
    assert scan["runtime_changes"] == ["fell back to a full scan (on node-1, node-2, node-3, node-4)"]
    assert scan["unused_indexes"][-1]["reason"] == "is still building"
    assert "suggested_indexes" not in result["extra"]["plan"]
