"""Queries in transactions on five nodes, hashed and colocated. Plain queries without indexes are the model."""

from __future__ import annotations

import asyncio
from itertools import product
from random import Random
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.open_transaction import Tx
from server.tests.unit.coordinator.query_cluster import five_nodes
from server.tests.unit.inprocess import prefix, refused
from server.tests.unit.moving import moving
from themis_server.coordinator.writes.committer import Committer
from themis_server.errors import ErrorCode
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.recovery import TransactionRecovery
from themis_server.gateway.transactions.reservations import lease_terms
from themis_server.gateway.transactions.tokens import ReservationToken
from themis_server.gateway.writes import retry
from themis_server.indexes.secondary.range_reads import Measure
from themis_server.metadata.catalog.access import UserRecord
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.graphs import EdgeDefinition, GraphRecord
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.query.commit.reads import READS_MAX, StatementReads
from themis_server.query.store import Store
from themis_server.query.transactions import overlay
from themis_server.query.writes.tracking_store import TrackingStore
from themis_server.security.rights import Grant, Principal
from themis_server.shard.proposals import lock_queue
from themis_server.shard.snapshots import views as snapshot_views
from themis_server.statemachine.commands.command import WriteOp

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

VALUES = [None, 0, 1, 2, 2.5, 3, 1 << 60, "a", (1 << 60) + 1, [1]]
QUERIES = [
    "FOR d IN items FILTER d.c == @x SORT d._key RETURN d._key",
    "FOR d IN items FILTER d.a == @x SORT d._key RETURN [d._key, d.b, d.c]",
    "FOR d IN items FILTER d.a == @x || d.b > @x SORT d._key RETURN d._key",
    "FOR d IN items FILTER @x IN d.tags SORT d._key RETURN d._key",
    "FOR d IN items FILTER d.a == @x COLLECT WITH COUNT INTO n RETURN n",
    "FOR d IN items FILTER d.a == @x SORT d.b LIMIT 2 RETURN d.b",
    "FOR d IN items FILTER d.a IN [@x, 2] SORT d.b DESC, d.c LIMIT 2 RETURN [d.b, d.c]",
    "FOR d IN items FILTER d.c != @x SORT d.a, d.b DESC LIMIT 3 RETURN [d.a, d.b]",
    "FOR d IN items FILTER d.a == @x COLLECT AGGREGATE top = MAX(d.b) RETURN top",
    "FOR d IN items FILTER d.a >= @x COLLECT a = d.a RETURN a",
    "RETURN LENGTH(FOR d IN items FILTER d.b == @x LIMIT 1 RETURN 1)",
    "RETURN LENGTH(items) + @x",
    "FOR d IN items FILTER d.u == CONCAT('k', @x, '-0') RETURN [d._key, d.c]",
    "FOR d IN items FILTER d.a == @x FOR e IN items FILTER e.b == d.c SORT d._key, e._key RETURN [d._key, e._key]",
    "FOR v IN 1..2 OUTBOUND CONCAT('items/k', @x) links SORT v._key RETURN [v._key, v.c]",
]
DAY = "FOR b IN @@c FILTER b.day == 2 RETURN b.hour"
HEAD = "FOR b IN @@c FILTER b.day == 2 SORT b.hour LIMIT 1 RETURN b.hour"
LAST = "FOR b IN @@c FILTER b.day == 2 SORT b.hour DESC LIMIT 1 RETURN b.hour"
TAKE = "FOR b IN @@c FILTER b.day == 2 SORT b.hour LIMIT 1 REMOVE b IN @@c"
UPSERT = "UPSERT {day: 2, hour: 0} INSERT {day: 2, hour: 0, n: 1} UPDATE {n: OLD.n + 1} IN @@c"


class App(Database):
    def __init__(self, cluster, nodes, slot) -> None:
        super().__init__(nodes[0].node, *cluster.nodes.values())
        self.cluster, self.nodes, self.is_colocated, self._count = cluster, nodes, slot is not None, 0
        self.node.catalog.default_slot = lambda: slot

    def tx(self, at: int = 0) -> Tx:
        return Tx(self.nodes[at % 5])

    async def index(self, name: str, *fields: str) -> None:
        collection = await self.node.catalog.ensure(prefix(name, model="graph" if name == "links" else "document"), 5)
        record = IndexRecord(0, fields[0].strip("[*]"), "persistent", fields, False, 0)
        await indexes.create(self.node.catalog, collection, record, lambda _: NO_EXTRAS)
        await self.build_indexes()

    async def plain(self, text: str, params=None, **options):
        return (await self.nodes[0].run(text, params, **options))["results"]

    async def bookings(self) -> dict[str, str]:
        """Return the parameter for a new collection with three hours on each of three days."""
        self._count += 1
        await self.index(name := f"bookings{self._count}", "day", "hour")
        await self.batch({f"{name}/{d}-{h}": {"day": d, "hour": h} for d in (1, 2, 3) for h in (10, 12, 14)})
        return {"@c": name}


@pytest_asyncio.fixture(
    scope="module", loop_scope="module", params=["hashed", pytest.param("colocated", marks=pytest.mark.slow)]
)
async def app(request, tmp_path_factory):
    async with five_nodes(tmp_path_factory.mktemp("transactions")) as (cluster, nodes):
        slot = nodes[0].node.topology.shard_map.slots("shard_001")[0] if request.param == "colocated" else None
        made = App(cluster, nodes, slot)
        for fields in (("a", "b"), ("b",), ("tags[*]",)):
            await made.index("items", *fields)
        await made.index("links", "_from")
        await made.unique("items", "u")
        yield made


def with_random_writes(tx: Tx, random: Random, count: int) -> Tx:
    for _ in range(count):
        key, small = f"k{random.randrange(10)}", lambda: random.randrange(3)
        item = {"a": small(), "b": random.choice(VALUES), "c": small(), "tags": [small(), small()]}
        tx.write(f"items/{key}", None if random.random() < 0.25 else {**item, "u": f"{key}-{random.randrange(2)}"})
        if random.random() < 0.3:
            tx.write(f"links/{key}", {"_from": f"items/k{small()}", "_to": f"items/k{random.randrange(6)}"})
    return tx


@pytest.mark.parametrize("rounds", [2, pytest.param(25, marks=pytest.mark.slow)])
async def test_a_transaction_that_commits_has_read_what_holds_at_its_commit(app, rounds):
    random, outcomes = Random(rounds), set()
    await with_random_writes(app.tx(), random, 15).commit()
    for text in QUERIES * rounds:
        tx, x = with_random_writes(app.tx(random.choice((0, 4))), random, random.choice((0, 3))), random.randrange(3)
        rows, others = await tx.query(text, x=x), random.choice((0, 1, 2))
        assert await with_random_writes(app.tx(1), random, others).commit()

        if has_committed := await tx.commit():
            assert rows == await app.plain(text, {"x": x}, rules=("-all",)), (text, x)

        assert has_committed or others, text
        outcomes.add((has_committed, bool(others)))
    assert len(outcomes) == 3


@pytest.mark.parametrize(
    ("text", "harmless", "key", "conflicting"),
    [
        (DAY, {"day": 3, "hour": 0}, "new", {"day": 2, "hour": 99}),
        (DAY, {"day": 1, "hour": 99}, "2-12", {"day": 3, "hour": 12}),
        (HEAD, {"day": 2, "hour": 11}, "new", {"day": 2, "hour": 9}),
        (LAST, {"day": 2, "hour": 13}, "2-14", None),
        (TAKE, {"day": 2, "hour": 11}, "2-14", {"day": 2, "hour": 9}),
        (UPSERT, {"day": 2, "hour": 1}, "new", {"day": 2, "hour": 0}),
    ],
)
async def test_only_a_write_within_the_span_that_was_read_conflicts(app, text, harmless, key, conflicting):
    c, tx = await app.bookings(), app.tx(4)
    await app.tx(4).query(text, **c)  # these workers have no files, so on the node of a tenant they scan
    await tx.query(text, **c)
    tx.steps.clear()

    await app.batch({f"{c['@c']}/other": harmless})
    assert await tx.commit()
    await app.batch({f"{c['@c']}/{key}": conflicting})
    assert not await tx.commit()


async def test_a_commit_involves_only_the_shards_that_were_read(app, monkeypatch):
    c, by_range, by_value, sent = await app.bookings(), app.tx(), app.tx(4), []
    await by_range.query(TAKE, **c)
    await by_value.query("FOR d IN items FILTER d.u == 'nobody' RETURN d")
    transact = Shards.transact

    def observed(shards, commands, *rest):
        sent.extend([type(command).__name__ for _, command in commands if hasattr(command, "write_set")])
        return transact(shards, commands, *rest)

    monkeypatch.setattr(Shards, "transact", observed)
    assert await by_value.commit()
    assert await by_range.commit()
    assert sent == ["Commit", *["Prepare"] * (0 if app.is_colocated else 3), "Commit"]


async def test_a_repeated_statement_runs_inline(app):
    c, node = await app.bookings(), app.nodes[0]
    await (tx := app.tx()).query(UPSERT, **c)
    before = node.count("brief")
    await tx.query(UPSERT, **c)
    assert node.count("brief") == before + 1
    assert await tx.query("FOR b IN @@c FILTER b.n RETURN [b.n, b._rev]", **c) == [[2, None]]


@pytest.mark.parametrize(("room", "measure"), [(4, Measure.DOCUMENTS), (3, Measure.LAST_WRITE)])
async def test_beyond_the_limit_a_read_covers_its_whole_collection(app, room, measure):
    c, tx = await app.bookings(), app.tx()
    tx.read_count = READS_MAX - room
    assert sorted(await tx.query(DAY, **c)) == [10, 12, 14]
    assert [read.measure for read in tx.reads[0].collections[0].ranges] == [measure]
    assert await tx.commit()
    await app.put(f"{c['@c']}/other", day=9)
    assert await tx.commit() == (measure is Measure.DOCUMENTS)


async def test_what_a_failed_statement_or_a_patch_has_shown_is_validated(app):
    name, failed, patched = (await app.bookings())["@c"], app.tx(), app.tx()
    await refused(failed.query(f"INSERT {{_key: '1-10'}} INTO {name}"), ErrorCode.QUERY_CONFLICT)
    patched.write(f"{name}/1-12", {"day": 2}, WriteOp.PATCH)
    assert await patched.query(f"RETURN DOCUMENT('{name}/1-12').hour") == [12]

    await app.delete(f"{name}/1-10")
    await app.patch(f"{name}/1-12", hour=13)

    assert [await failed.commit(), await patched.commit()] == [False, False]


async def test_a_collection_that_does_not_exist_is_a_read(app):
    first, second, reader = app.tx(), app.tx(1), app.tx(2)
    assert await reader.query("RETURN DOCUMENT('later/a')") == [None]
    assert await reader.commit()
    assert "later" not in app.node.catalog.collections["app"]
    for tx in (first, second, first):
        await tx.query(UPSERT, **{"@c": "later"})

    assert [await tx.commit() for tx in (first, second, reader)] == [True, False, False]
    assert await app.plain("FOR d IN later RETURN d.n") == [2]


async def test_a_repeated_commit_is_replayed_although_it_has_changed_its_own_range(app):
    c, tx = await app.bookings(), app.tx()
    await tx.query(TAKE, **c)
    assert [await tx.commit(key="once"), await tx.commit(key="once"), await tx.commit()] == [True, True, False]


async def test_of_concurrent_atomic_upserts_one_inserts(app):
    c = await app.bookings()
    await asyncio.gather(*[node.run(UPSERT, c, atomic=True) for node in app.nodes])
    assert await app.plain("FOR b IN @@c FILTER b.n RETURN b.n", c) == [5]


@pytest.mark.parametrize(("conflicts", "day"), [(2, 2), (5, 3)])
async def test_a_reservation_holds_writers_back_until_its_transaction_commits(app, conflicts, day):
    c, lost, tx = await app.bookings(), app.tx(), app.tx(1)
    await lost.query(TAKE, **c)
    token = await lost.reserve(conflicts)
    writer = asyncio.create_task(app.put(f"{c['@c']}/new", day=day, hour=11))
    await app.put("items/elsewhere", a=7)
    await tx.gateway.reservations.release(ReservationToken(token.id, token.groups))  # an id is not a token

    for _ in range(2):
        await tx.query(TAKE, **c)

    assert not writer.done()
    assert await tx.commit(token)
    await writer


@pytest.mark.parametrize(
    ("conflicts", "took_ms", "gap_ms", "terms"),
    [(2, 10, 0, (280, 0)), (7, 10, 0, (500, 620)), (1, 12_000, 130, (500, 17_500)), (2, 3000, 3000, (5000, 0))],
)
async def test_a_lease_is_short_unless_the_client_could_not_renew_it(conflicts, took_ms, gap_ms, terms):
    assert lease_terms(conflicts, took_ms, gap_ms) == terms


@pytest.mark.parametrize(("renews_s", "ends_s"), [(0, 1), (12, 13), (99, 27)])
async def test_a_reservation_lasts_while_it_is_renewed_but_not_as_long_as_writers_wait(app, renews_s, ends_s):
    await (lost := app.tx()).query(DAY, **await app.bookings())
    token, nodes, now_s = await lost.reserve(duration_ms=60_000), app.cluster.nodes.values(), 0
    clock = SimpleNamespace(monotonic_s=lambda: now_s)
    jobs = [TransactionRecovery(one.shards, one.gateway.transaction_service.driver, clock, 27) for one in nodes]
    for now_s in range(ends_s + 1):
        assert not any(job.recovered for job in jobs)
        if now_s <= renews_s:
            await app.tx(now_s).gateway.reservations.renew(token)
        await asyncio.gather(*[job.resolve_once() for job in jobs])
    assert sum(job.recovered for job in jobs) == len(token.groups)


async def test_waiting_for_a_reservation_uses_up_no_retries(app, monkeypatch):
    c, timeouts = await app.bookings(), Mock(wraps=lock_queue.reservation_timeout)
    await (lost := app.tx()).query(DAY, **c)
    token = await lost.reserve()
    monkeypatch.setattr(lock_queue, "reservation_timeout", timeouts)
    monkeypatch.setattr(lock_queue, "_WAIT_WITHOUT_LOCKS_S", 0.001)
    writer = asyncio.create_task(app.put(f"{c['@c']}/new", day=2))
    await app.cluster.until(lambda: writer.done() or timeouts.call_count > retry.ATTEMPTS_MAX)
    await lost.gateway.reservations.release(token)
    await writer


async def test_each_write_is_sent_indexed_and_reported_once(app, monkeypatch):
    c, tx, indexed = await app.bookings(), app.tx(), Mock(wraps=overlay._entries)
    await app.batch({f"{c['@c']}/p{hour}": {"day": 7} for hour in range(30)})
    monkeypatch.setattr(overlay, "_entries", indexed)
    costs = []
    for hour in range(30):
        tx.write(f"{c['@c']}/p{hour}", {"hour": hour}, WriteOp.PATCH)
        tx.sent = indexed.call_count = 0
        text = "FOR b IN @@c FILTER b.day == 7 && b.hour == @h INSERT {day: 8, hour: b.hour} INTO @@c"
        await tx.query(text, h=hour, **c)
        costs.append((tx.sent, indexed.call_count, len(tx.reads[-1].collections[0].versions)))

    assert set(costs[10:]) == {(2, 4, 1)}
    assert await tx.commit()
    assert await app.plain("FOR b IN @@c FILTER b.day == 8 SORT b.hour RETURN b.hour", c) == list(range(30))


async def test_writes_that_no_statement_searches_are_indexed_only_if_they_are_many(app, monkeypatch):
    c, tx, indexed = await app.bookings(), app.tx(), Mock(wraps=overlay._entries)
    monkeypatch.setattr(overlay, "_entries", indexed)
    for hours, is_indexed in (range(100), False), (range(100, 130), True):
        for hour in hours:
            tx.write(f"{c['@c']}/p{hour}", {"day": 7, "hour": hour})
        await tx.query("RETURN 1")
        assert indexed.called == is_indexed
    assert await tx.query("FOR b IN @@c FILTER b.day == 7 SORT b.hour RETURN b.hour", **c) == list(range(130))


async def test_cached_writes_read_like_those_that_are_sent_whole(app):
    random, tx = Random(3), app.tx()
    for text in QUERIES:
        whole, x = app.tx(), random.randrange(3)
        whole.steps = list(with_random_writes(tx, random, 8).steps)
        rows = await tx.query(text, x=x)
        assert rows == await whole.query(text, x=x), text
    assert tx.sent == len(tx.steps)
    results = [await tx.query(text, x=1) for text in QUERIES]
    assert await tx.commit()
    assert results == [await app.plain(text, {"x": 1}, rules=("-all",)) for text in QUERIES]


async def test_a_cached_patch_is_validated_whichever_statement_shows_it(app):
    c, tx = await app.bookings(), with_random_writes(app.tx(), Random(1), 8)
    await tx.query("RETURN 1")
    tx.write(f"{c['@c']}/1-12", {"day": 2}, WriteOp.PATCH)
    await refused(tx.query("RETURN FAIL('no')"), ErrorCode.QUERY_FAILED)
    await tx.query("RETURN 1")
    await app.patch(f"{c['@c']}/1-12", hour=13)
    assert sorted(await tx.query(DAY, **c)) == [10, 12, 12, 14]
    assert not await tx.commit()


async def test_a_write_set_serves_one_successful_statement(app):
    await (tx := with_random_writes(app.tx(), Random(1), 8)).query("RETURN 1")
    used = tx.write_set
    await tx.query("RETURN 1")
    tx.write_set = used
    await refused(tx.query("RETURN 1"), ErrorCode.WRITE_SET_UNKNOWN)


async def test_an_uncommitted_revision_is_null_in_every_test(app):
    c, tx = await app.bookings(), app.tx()
    tests = (
        "LET r = b._rev RETURN [r, b._rev == null, IS_NULL(r), TYPENAME(r), !r, r ? 1 : 2, r || 3, NOT_NULL(r, 4), "
        "r IN [null], [r] == [null], CONCAT('v', r) == 'v', LENGTH([b][* FILTER CURRENT._rev])]"
    )
    stored, expected = f"FOR b IN @@c FILTER b.day == 9 {tests}", await app.plain(f"LET b = {{}} {tests}")
    assert await app.plain(stored, c) == []  # its plan must not serve the transaction
    assert await tx.query(f"INSERT {{day: 9}} INTO @@c LET b = NEW {tests}", **c) == expected
    assert [await tx.query(stored, **c) for _ in range(2)] == [expected] * 2
    assert await tx.query("FOR b IN @@c FILTER b._rev == null RETURN b.day", **c) == [9]
    assert len(await tx.query("FOR b IN @@c FILTER b._rev RETURN 1", **c)) == 9


async def test_an_atomic_statement_validates_the_list_of_collections(app, monkeypatch):
    commit, before = Committer.commit, await app.plain("FOR c IN COLLECTIONS() RETURN c.name")

    async def after_a_create(*arguments):
        await app.put("meanwhile/a")
        return await commit(*arguments)

    monkeypatch.setattr(Committer, "commit", after_a_create)
    (names,) = await app.plain("INSERT {names: COLLECTIONS()[*].name} INTO items RETURN NEW.names", atomic=True)
    assert names == sorted([*before, "meanwhile"])
    assert await app.plain("INSERT {names: COLLECTIONS()[*].name} INTO own RETURN NEW.names", atomic=True) == [names]


async def test_an_abandoned_reservation_expires(app):
    c, lost = await app.bookings(), app.tx()
    await lost.query(DAY, **c)
    assert await lost.reserve(duration_ms=0)
    nodes = app.cluster.nodes.values()
    recovery = [asyncio.create_task(node.gateway.transaction_recovery.resolve_intents()) for node in nodes]
    await app.put(f"{c['@c']}/new", day=2)
    await app.cluster.until(lambda: not any(one.view.intents for n in nodes for one in n.replicas.by_group.values()))
    for task in recovery:
        task.cancel()


async def test_reads_and_writes_from_a_client_are_authorized(app, monkeypatch):
    c, honest = await app.bookings(), app.tx()
    await honest.query(TAKE, **c)
    records = app.node.gateway.access.records
    monkeypatch.setattr(records, "mode", "enforced")
    records.users["ann"] = UserRecord("1", 0, grants=(Grant("app", "reader"),))
    records.users["bob"] = UserRecord("2", 0, grants=(Grant("other", "writer"),))
    reader, stranger = Tx(app.nodes[0], Principal("ann", "1")), Tx(app.nodes[0], Principal("bob", "2"))
    reader.reads = stranger.reads = honest.reads
    reader.steps = honest.steps

    assert not await stranger.commit(), "success would confirm a guess about another tenant's data"
    assert [await reader.reserve(), await stranger.reserve()] == [None, None]
    await refused(reader.query("RETURN 1"), ErrorCode.FORBIDDEN)


async def test_the_definition_of_a_graph_is_a_read_that_needs_its_namespace(app, monkeypatch):
    record = GraphRecord((EdgeDefinition("links", ("items",), ("items",)),), (), 5)
    await app.graphs.create("app", "web", record, NO_EXTRAS)
    await (tx := app.tx()).query("FOR v IN OUTBOUND 'items/k0' GRAPH 'web' RETURN 1")
    tx.reads = [StatementReads([], tx.reads[0].graphs)]
    assert await tx.commit()
    monkeypatch.setattr(app.node.gateway.access.records, "mode", "enforced")
    assert not await tx.commit()


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("RETURN COLLECTIONS()", "COLLECTIONS()"),
        ("INSERT {} INTO items INSERT {rev: NEW._rev} INTO audit", "_rev"),
        ("INSERT {} INTO items OPTIONS {ignoreErrors: true}", "ignoreErrors"),
    ],
)
async def test_what_cannot_be_validated_is_refused_by_name(app, text, name):
    assert name in (await refused(app.tx().query(text), ErrorCode.QUERY_UNSUPPORTED)).detail


async def test_the_tracking_store_decides_on_every_method_of_the_protocol():
    assert {name for name in vars(Store) if not name.startswith("_")} <= vars(TrackingStore).keys()


async def test_every_node_reads_a_pinned_snapshot_by_index_until_newer_ones_displace_it(app, monkeypatch):
    monkeypatch.setattr(snapshot_views, "PINS_MAX", 2)
    c, snapshots = await app.bookings(), app.node.gateway.pinned_snapshots
    ref = await snapshots.open()
    await app.put(f"{c['@c']}/new", day=2, hour=1)
    for node, (text, hour) in product(app.nodes[::2], [(HEAD, 10), (LAST, 14)] * 2):
        result = await node.run(text, c, consistency=await node.node.gateway.pinned_snapshots.use(ref))
        assert (result["results"], result["extra"]["stats"]["documents_scanned"]) == ([hour], 0)
    await refused(app.plain(UPSERT, c, consistency=await snapshots.use(ref)), ErrorCode.QUERY_INVALID)

    for _ in range(2):
        await snapshots.open("another user")
    assert await app.plain(HEAD, c, consistency=await snapshots.use(ref)) == [10]

    await snapshots.close(await snapshots.open())

    await refused(app.plain(HEAD, c, consistency=await snapshots.use(ref)), ErrorCode.SNAPSHOT_LOST)


@pytest.mark.slow
async def test_reads_stay_valid_while_their_documents_move(app):
    c, tx = await app.bookings(), app.tx(4)
    await app.batch({f"{c['@c']}/{hour}": {"day": 2, "hour": hour} for hour in range(40)})
    await tx.query(DAY, **c)
    ref = await app.node.gateway.pinned_snapshots.open()
    async with moving(*app.cluster.nodes.values()) as moves:
        move = asyncio.create_task(moves.move(1, 2))
        while not move.done():
            assert await tx.commit()
        await move
    assert await tx.commit()
    await app.put(f"{c['@c']}/new", day=2)
    assert not await tx.commit()
    assert len((await tx.node.run(DAY, c, consistency=await tx.gateway.pinned_snapshots.use(ref)))["results"]) == 43


@pytest.mark.parametrize(
    "text",
    [
        "FOR b IN @@c FILTER b.day == @day RETURN HASH(b)",
        "FOR b IN @@c FILTER b.day == @day SORT b.hour LIMIT 1 RETURN b._rev > '5'",
        "FOR b IN @@c FILTER b._key == CONCAT(@day, '-10') INSERT {tag: MD5(b._rev)} INTO audit",
        "REMOVE CONCAT(@day, '-10') IN @@c RETURN TO_NUMBER(OLD._rev) + 1",
    ],
)
async def test_computing_with_the_revision_of_an_earlier_write_is_refused(app, text):
    c = await app.bookings()
    tx = app.tx(4).write(f"{c['@c']}/2-10", {"day": 2, "hour": 10})
    # These workers have no files, so on a node with all the data they scan, and read the uncommitted document too.
    if not (app.is_colocated and "b.day" in text):
        await tx.query(text, day=1, **c)
    assert "_rev" in (await refused(tx.query(text, day=2, **c), ErrorCode.QUERY_UNSUPPORTED)).detail


async def test_rows_that_carry_an_uncommitted_revision_can_be_counted_and_sorted(app):
    c, page = await app.bookings(), "LET page = (FOR b IN @@c RETURN {etag: b._rev, day: b.day})"
    text = f"{page} FOR row IN page SORT row.day DESC LIMIT 1 RETURN [LENGTH(page), row, POSITION(page[*].etag, null)]"
    tx = app.tx().write(f"{c['@c']}/new", {"day": 9})
    assert [await tx.query(text, **c) for _ in range(2)] == [[[10, {"etag": None, "day": 9}, True]]] * 2


async def test_an_uncommitted_document_can_be_hashed_without_its_revision(app):
    c, text = await app.bookings(), "FOR b IN @@c SORT b._key RETURN [HASH(UNSET(b, '_rev')), HASH(KEEP(b, 'day'))]"
    rows = await (tx := app.tx().write(f"{c['@c']}/new", {"day": 2})).query(text, **c)
    assert await tx.commit()
    assert rows == await app.plain(text, c)


@pytest.mark.parametrize("day", ["b.day == 2", "b.day + 0 IN [2]"], ids=["index", "scan"])
async def test_no_write_path_removes_a_row_for_a_number_stored_as_a_string(app, day) -> None:
    params = await app.bookings()
    await app.batch({f"{params['@c']}/early": {"day": 2, "hour": "8"}})
    late = f"FOR b IN @@c FILTER {day} && b.hour > 11 && b._key != 'none'"

    for text in (f"{late} REMOVE b IN @@c", f"FOR k IN ({late} RETURN b._key) REMOVE k IN @@c"):
        for at in (0, 4, 4):  # a repeated statement runs inline
            await refused(app.nodes[at].run(text, params), ErrorCode.QUERY_FAILED)
        await refused(app.plain(text, params, atomic=True), ErrorCode.QUERY_FAILED)
        await refused(app.tx().query(text, **params), ErrorCode.QUERY_FAILED)

    assert len(await app.plain(DAY, params)) == 4
    await app.plain(f"FOR x IN ({late} RETURN b) FILTER x.hour IN [12, 14] REMOVE x IN @@c", params, atomic=True)
    assert set(await app.plain(DAY, params)) == {10, "8"}
    await app.plain(f"{late} REMOVE b IN @@c OPTIONS {{compareByType: true}}", params)
    assert await app.plain(DAY, params) == [10]
