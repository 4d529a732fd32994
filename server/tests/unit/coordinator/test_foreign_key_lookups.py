"""Lookups by foreign key on five nodes with twelve shards: their rows, and the shards and documents that they read."""

from __future__ import annotations

import asyncio
from collections import Counter
from itertools import count, cycle, product

import pytest
import pytest_asyncio

from server.tests.unit import inprocess, inprocess_cluster
from server.tests.unit.coordinator import query_cluster
from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.open_transaction import Tx
from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.gateway.references import foreign_key
from server.tests.unit.gateway.transactions.test_global_indexes import build, declare
from themis_server._generated.names import key_of
from themis_server.gateway.lookups.copy_reads import CopyReader
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.routing.trace import untraced
from themis_server.shard.background.schema_validation import SchemaScanner

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.slow]

SHARDS = 12
RANDOM, ANN, SEVEN = "7c9e6679-7425-40de-944b-e07fc1f90ae7", key_of("ann").uuid, key_of("7").uuid
OWNERS = {
    "tickets": ["ann"] * 60 + [RANDOM] * 60 + [41] * 60 + [7, 7, 7, "7", SEVEN, 7, SEVEN.upper()] * 40,
    "typed": [41, 7] * 60,
    "desks": ["ann", RANDOM, 41, SEVEN],
}
"""The foreign key of each document, whose `n` is its position."""
KEYS = [
    ("tickets", "ann", 3),
    ("tickets", ANN, 4),
    ("tickets", RANDOM, 2),
    ("tickets", 41, 4),
    ("tickets", "7", 4),
    ("typed", 41, 1),
    ("typed", "41", 1),
]
"""A collection, a key, and the most shards that its lookup may read."""
READS = [
    ("SORT t.n RETURN t.n", lambda all: all, 280),
    ("SORT t.at DESC, t.n DESC LIMIT 10 RETURN t.n", lambda all: all[::-1][:10], 12),
    ("SORT t.at DESC LIMIT 10 RETURN t.at", lambda all: [n // 2 for n in all[::-1][:10]], 12),
    (
        "&& (t.at > 9 || t.at == 9 && t.n > 18) SORT t.at, t.n LIMIT 10 RETURN t.n",
        lambda all: [n for n in all if n > 18][:10],
        51,
    ),
    ("&& t.n % 6 == 0 SORT t.at LIMIT 5 RETURN t.n", lambda all: [n for n in all if n % 6 == 0][:5], 50),
    ("SORT t.at, t.n LIMIT 250, 5 RETURN t.n", lambda all: all[250:255], 280),
    ("LIMIT 3 RETURN 1", lambda all: [1] * 3, 4),
    ("COLLECT WITH COUNT INTO n RETURN n", lambda all: [len(all)], 0),
    ("&& t.at < 99 COLLECT WITH COUNT INTO n RETURN n", lambda all: [sum(n < 198 for n in all)], 0),
    ("COLLECT AGGREGATE last = MAX(t.at) RETURN last", lambda all: [all[-1] // 2], 2),
    (
        "&& t.at < 95 COLLECT at = t.at WITH COUNT INTO n RETURN n",
        lambda all: [*Counter(n // 2 for n in all if n < 190).values()],
        60,
    ),
]
"""The rest of a query, its rows given all matches, and the most documents that it may read."""
_numbers = count()


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def nodes(tmp_path_factory):
    with pytest.MonkeyPatch.context() as patch:
        for module in (inprocess, inprocess_cluster, query_cluster):
            patch.setattr(module, "SHARDS", SHARDS)
        patch.setattr("themis_server.gateway.shards.schemas._KEY_CHECK_INTERVAL_S", 0)
        async with five_nodes(tmp_path_factory.mktemp("lookups")) as (cluster, nodes):
            db = Database(nodes[0].node, *cluster.nodes.values())
            assert not await db.batch({f"users/{key}": {} for key in ("ann", RANDOM, 41, 7, "bob")})
            for name, owners in OWNERS.items():
                rows = {f"{name}/t{n}": {"owner": one, "n": n, "at": n // 2} for n, one in enumerate(owners)}
                assert not await db.batch(rows)
                schema = {"properties": {"owner": {"type": "integer"}}} if name == "typed" else {}
                await db.define(name, foreign_key("owner", "users"), schema=schema)
            await declare(db.node, "owner", "at", collection="tickets")
            await declare(db.node, "owner", "at", collection="typed")
            await declare(db.node, "owner", collection="desks", unique=True, is_global=False)
            await build(*cluster.nodes.values())
            await db.validate()
            scanners = [SchemaScanner(one.replicas, one.catalog) for one in cluster.nodes.values()]
            for name in OWNERS:
                while not (await db.node.gateway.schemas.status(await db.collection(name))).is_checked:
                    for scanner in scanners:
                        await scanner.run_once(0)
            for node in nodes:  # a worker waits until its node has learned of the validation
                await node.run("RETURN [LENGTH(tickets), LENGTH(typed), LENGTH(desks)]")
            yield nodes


def children(collection, key):
    return [n for n, one in enumerate(OWNERS[collection]) if key_of(str(one)).uuid == key_of(str(key)).uuid]


async def measure(node, text, key, is_inline):
    """Return the rows of a query, and how many shards and documents it has read. A new text runs on a worker."""
    before = node.count("brief")
    result = await node.run(f"{text} // {next(_numbers)}", {"o": key}, prefer_inline=is_inline)
    stats, (_, shards, asked, _) = result["extra"]["stats"], routing_of(result)
    assert (node.count("brief") > before, asked <= shards) == (is_inline, True), text
    return result["results"], shards, stats["documents_scanned"] + stats["documents_looked_up"]


@pytest.mark.parametrize(("collection", "key", "shards_max"), KEYS)
async def test_a_global_index_is_read_only_in_the_shards_of_the_spellings(nodes, collection, key, shards_max):
    for (rest, expected, documents_max), is_inline in product(READS, (True, False)):
        text = f"FOR t IN {collection} FILTER t.owner == @o {rest}"
        rows, shards, documents = await measure(nodes[4], text, key, is_inline)
        assert rows == expected(children(collection, key)), text
        assert shards <= shards_max, text
        assert documents <= documents_max + 4 * (key == ANN), text  # each candidate range looks up the parent
    assert shards <= (await nodes[4].run(text, {"o": key}, explain=True))["routing"]["shards"] <= 5


@pytest.mark.parametrize(("key", "shards_max"), [("ann", 4), (RANDOM, 3), (7, 5), ("bob", 3)])
async def test_a_unique_index_adds_the_shard_of_the_holder(nodes, key, shards_max):
    text = "FOR d IN desks FILTER d.owner == @o RETURN d.n"
    for is_inline in (True, False):
        rows, shards, _ = await measure(nodes[4], text, key, is_inline)
        assert (rows, shards <= shards_max) == (children("desks", key), True)


async def test_a_transaction_conflicts_with_a_new_child_in_any_spelling_but_not_with_the_parent(nodes):
    bob = key_of("bob").uuid
    for name, key, spelling in product(("tickets", "desks"), ("bob", bob), (None, "bob", bob.upper())):
        tx = Tx(nodes[4]).write("users/other", {})
        assert await tx.query(f"FOR t IN {name} FILTER t.owner == @o RETURN t", o=key) == []
        await nodes[0].run(f"UPDATE 'bob' WITH {{seen: RAND()}} IN users UPDATE 't0' WITH {{seen: RAND()}} IN {name}")
        await nodes[0].run(f"INSERT {{_key: 'new', owner: @o}} IN {name}", {"o": spelling})
        has_committed = await tx.commit()
        await nodes[0].run(f"REMOVE 'new' IN {name}")
        assert has_committed is (spelling is None)


async def test_a_transaction_finds_the_children_of_a_parent_that_it_has_deleted_or_has_yet_to_write(nodes):
    text = "FOR t IN tickets FILTER t.owner == @o SORT t.n RETURN t.n"
    assert await Tx(nodes[4]).write("users/ann", None).query(text, o=ANN) == children("tickets", "ann")
    early = Tx(nodes[4]).write("tickets/new", {"owner": "eve", "n": -1})
    assert await early.query(text, o=key_of("eve").uuid) == [-1]


async def test_an_unknown_parent_needs_a_scan_only_if_there_may_be_orphans(nodes):
    db, eve = Database(nodes[0].node, *[one.node for one in nodes]), key_of("eve").uuid
    await db.put("orphans/o", owner="eve")
    await db.define("orphans", foreign_key("owner", "users"))
    await db.validate()
    for is_inline in (False, True):
        text = "FOR t IN {} FILTER t.owner == @o RETURN t._key"
        assert (await measure(nodes[4], text.format("orphans"), eve, is_inline))[0] == ["o"]
        rows, shards, documents = await measure(nodes[4], text.format("tickets"), eve, is_inline)
        assert (rows, shards <= 3, documents <= 2) == ([], True, True)


@pytest.mark.parametrize("is_hiding", [True, False])
async def test_a_child_is_found_once_although_it_changes_its_spelling_between_shards(nodes, monkeypatch, is_hiding):
    db, scatter, turn, moves = Database(nodes[0].node), ReadSession.scatter, asyncio.Lock(), []

    async def respelling(self, probes, shard_ids, bytes_max):
        async with turn:
            if len(shard_ids) == 1:
                reads_name = any(b"ann" in span.start for span in probes[0].ranges[0][1])
                moves.append(await db.patch("tickets/t59", owner=ANN if reads_name is is_hiding else "ann"))
            return await scatter(self, probes, shard_ids, bytes_max)

    monkeypatch.setattr(ReadSession, "scatter", respelling)
    for rest, expected, _ in (READS[0], READS[1], READS[7]):
        moves.clear()
        rows, _, _ = await measure(nodes[4], f"FOR t IN tickets FILTER t.owner == @o {rest}", "ann", True)
        assert (rows, len(moves) >= 3) == (expected(children("tickets", "ann")), True)
    await db.patch("tickets/t59", owner="ann")


async def test_a_lookup_stays_routed_while_the_children_are_written(nodes, monkeypatch):
    db, many, written = Database(nodes[0].node), CopyReader.many, cycle(children("tickets", "ann"))

    async def after_a_write(self, lookups):
        monkeypatch.setattr(CopyReader, "many", many)  # a write between two lookups would restart the query
        with untraced():
            await db.patch(f"tickets/t{next(written)}", seen=next(_numbers))
        return await many(self, lookups)

    for rest, expected, _ in READS:
        monkeypatch.setattr(CopyReader, "many", after_a_write)
        rows, shards, _ = await measure(nodes[4], f"FOR t IN tickets FILTER t.owner == @o {rest}", "ann", True)
        assert (rows, shards) == (expected(children("tickets", "ann")), 3)


async def test_fragments_group_an_integer_foreign_key_as_their_coordinator_does(nodes):
    for rest, rows in [
        ("o = t.owner AGGREGATE n = SUM(t.n) RETURN [o, n]", [[7, 3600], [41, 3540]]),
        ("o = t.owner INTO ns = t.n RETURN [o, SUM(ns)]", [[7, 3600], [41, 3540]]),
        ("AGGREGATE n = COUNT_DISTINCT(t.owner), os = SORTED_UNIQUE(t.owner) RETURN [n, os]", [[2, [7, 41]]]),
    ]:
        assert (await nodes[4].run(f"FOR t IN typed COLLECT {rest}"))["results"] == rows
