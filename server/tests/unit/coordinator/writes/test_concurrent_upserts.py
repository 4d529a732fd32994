"""UPSERTs whose search an index serves insert once, on five nodes and under every commit policy."""

import asyncio
from functools import partialmethod
from itertools import count, product

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import Database, is_commit
from server.tests.unit.coordinator.query_cluster import QueryNode, five_nodes
from server.tests.unit.coordinator.test_transaction_queries import App
from server.tests.unit.gateway.references import foreign_key
from server.tests.unit.gateway.transactions.test_global_indexes import build, declare
from server.tests.unit.inprocess import InProcess
from themis_server.coordinator.writes import committer
from themis_server.coordinator.writes.committer import Committer
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.request.bindings import collection_replaced

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

SEARCHES = {
    "exact": "{day: 2, hour: i}",
    "prefix": "{day: 2, room: i}",
    "filter": "FILTER CURRENT.day == 2 && CURRENT.room IN [i]",  # equalities alone would make an example
}
POLICIES = {"atomic": (3, ""), "streamed": (6, ""), "large": (6, "INSERT {} INTO log")}
"""The number of rows, and what follows the UPSERT."""


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def app(tmp_path_factory):
    async with five_nodes(tmp_path_factory.mktemp("upserts")) as (cluster, nodes):
        yield App(cluster, nodes, None)


@pytest.fixture(autouse=True)
def small_transactions(monkeypatch):
    """Larger statements write in batches, unless a test says otherwise."""
    monkeypatch.setattr(committer, "WRITES_MAX", 4)
    monkeypatch.setattr(QueryNode, "run", partialmethod(QueryNode.run, in_batches=True))


def upsert(search, rows, rest=""):
    change = "INSERT {day: 2, hour: i, room: i, n: 1} UPDATE {n: OLD.n + 1}"
    return f"FOR i IN 1..{rows} UPSERT {SEARCHES[search]} {change} IN @@c {rest}"


async def counters(app, c):
    return await app.plain("FOR b IN @@c FILTER b.n SORT b.room RETURN b.n", c)


def before_commits(monkeypatch, action):
    """Await an action with the number of each commit or streamed batch; return the list of those requests."""
    requests = []
    for method in (Committer.commit, Committer.stream):

        async def send(self, request, *rest, original=method):
            requests.append(request)
            await action(len(requests))
            return await original(self, request, *rest)

        monkeypatch.setattr(Committer, method.__name__, send)
    return requests


async def nothing(number):
    pass


@pytest.mark.parametrize(("search", "policy"), list(product(SEARCHES, POLICIES)))
async def test_a_match_that_appears_before_the_commit_is_updated(app, monkeypatch, search, policy):
    c, (rows, rest) = await app.bookings(), POLICIES[policy]

    async def overtake(number):
        if number == 1:
            await app.batch({f"{c['@c']}/r{i}": {"day": 2, "hour": i, "room": i, "n": 10} for i in (1, rows)})

    before_commits(monkeypatch, overtake)
    result = await app.nodes[4].run(f"{upsert(search, rows, rest)} RETURN i", c, idempotency_key=c["@c"])
    assert await counters(app, c) == [11, *[1] * (rows - 2), 11]
    assert result["results"] == list(range(1, rows + 1))
    assert result["extra"]["stats"].get("writes_in_parts", False) == (policy == "streamed")


@pytest.mark.parametrize("search", ["{day: 4, hour: i}", "{_key: CONCAT('r', i)}"])
@pytest.mark.parametrize("policy", POLICIES)
async def test_conflicting_rows_repeat_their_searches_together(app, monkeypatch, policy, search):
    c, rows, calls = await app.bookings(), 300, app.cluster.wires["node-5"].calls
    monkeypatch.setattr(committer, "WRITES_MAX", rows if policy == "atomic" else rows - 1)

    async def overtake(number):
        if number == 1:
            await app.batch({f"{c['@c']}/r{i + 1}": {"day": 4, "hour": i + 1, "n": 10} for i in range(rows)})
            calls.clear()

    before_commits(monkeypatch, overtake)
    change = "INSERT {day: 4, hour: i, n: 1} UPDATE {n: OLD.n + 1}"
    await app.nodes[4].run(f"FOR i IN 1..{rows} UPSERT {search} {change} IN @@c {POLICIES[policy][1]}", c)
    assert sum(method in ("shard.scatter", "shard.read") for _, method in calls) <= 40
    assert await counters(app, c) == [11] * rows


@pytest.mark.parametrize("policy", POLICIES)
async def test_every_node_counts_each_row_once(app, policy):
    c, (rows, rest) = await app.bookings(), POLICIES[policy]
    searches = [*SEARCHES, "exact", "exact"]
    await asyncio.gather(*[node.run(upsert(one, rows, rest), c) for node, one in zip(app.nodes, searches, strict=True)])
    assert await counters(app, c) == [5] * rows


@pytest.mark.parametrize("search", SEARCHES)
async def test_large_and_small_transactions_count_each_row_once(app, search):
    c, sizes = await app.bookings(), (6, 6, 3, 6, 3)
    rivals = zip(app.nodes, sizes, strict=True)
    await asyncio.gather(*[node.run(upsert(search, rows), c, in_batches=False) for node, rows in rivals])
    assert await counters(app, c) == [5, 5, 5, 3, 3, 3]


@pytest.mark.parametrize(
    ("name", "indexes"),
    [
        ("sparse", [{"sparse": True}, {}]),
        ("claimed", [{"sparse": True, "unique": True}, {}]),
        ("copied", [{"is_global": True}]),
    ],
)
async def test_rivals_insert_once_whichever_index_serves_their_value(app, name, indexes):
    await declare(app.node, "at.x", "other", collection=name, name="useless", sparse=True, is_global=False)
    for number, options in enumerate(indexes):
        await declare(app.node, "at.x", collection=name, name=f"i{number}", **{"is_global": False, **options})
    await build(*app.cluster.nodes.values())
    await app.batch({f"{name}/bystander": {"at": {"x": 0}}})
    change = f"INSERT {{at: {{x: @x}}, n: 1}} UPDATE {{n: OLD.n + 1}} IN {name}"
    searches = "UPSERT {at: {x: @x}}", "FOR x IN [@x] UPSERT {at: {x}}", "UPSERT FILTER CURRENT.at.x == @x"
    for x in (None, "a"):
        rivals = [node.run(f"{one} {change}", {"x": x}) for node, one in zip(app.nodes, searches, strict=False)]
        assert [one["extra"]["stats"]["documents_scanned"] for one in await asyncio.gather(*rivals)] == [0] * 3
    assert await counters(app, {"@c": name}) == [3, 3]


async def test_a_query_that_its_node_starts_again_still_owns_its_key(app, monkeypatch):
    c, stream = await app.bookings(), Committer.stream

    async def replaced(*arguments):
        monkeypatch.setattr(Committer, "stream", stream)
        raise collection_replaced(c["@c"])

    monkeypatch.setattr(Committer, "stream", replaced)
    await app.nodes[4].run(upsert("exact", 6), c, idempotency_key=c["@c"], in_batches=True)
    assert (Committer.stream, await counters(app, c)) == (stream, [1] * 6)


async def test_an_inline_upsert_yields_to_that_of_a_transaction(app, monkeypatch):
    c, node, tx = await app.bookings(), app.nodes[0], app.tx(1)
    text = "UPSERT {day: 2, hour: @i} INSERT {day: 2, hour: @i, room: @i, n: 1} UPDATE {n: OLD.n + 1} IN @@c"
    await node.run(text, c | {"i": 1})
    await tx.query(text, i=2, **c)

    async def overtake(number):
        assert number > 1 or await tx.commit()

    before_commits(monkeypatch, overtake)
    inline = node.count("brief")
    await node.run(text, c | {"i": 2})
    assert node.count("brief") == inline + 1
    assert await counters(app, c) == [1, 2]


@pytest.mark.parametrize("policy", POLICIES)
async def test_a_busy_neighbor_in_the_range_starves_no_insert(app, monkeypatch, policy):
    c, (rows, rest), writers = await app.bookings(), POLICIES[policy], []

    async def disturb(number):
        writers.append(asyncio.create_task(app.patch(f"{c['@c']}/2-10", touched=number)))
        await asyncio.wait(writers, timeout=0.1)  # a reservation holds it back

    before_commits(monkeypatch, disturb)
    await app.nodes[4].run(upsert("prefix", rows, rest), c)
    await asyncio.gather(*writers)
    assert await counters(app, c) == [1] * rows


@pytest.mark.parametrize("policy", POLICIES)
async def test_a_match_that_an_earlier_row_has_moved_is_no_conflict(app, policy):
    c, (rows, rest) = await app.bookings(), POLICIES[policy]
    text = "UPSERT {day: 2, hour: 10} INSERT {day: 2, hour: 10, room: i, n: i} UPDATE {hour: 0} IN @@c"
    await app.nodes[4].run(f"FOR i IN 1..{2 * rows} {text} {rest}", c)
    assert await counters(app, c) == list(range(2, 2 * rows + 1, 2))


@pytest.mark.parametrize("policy", ["atomic", "streamed"])  # a large transaction locks the collection instead
async def test_each_insert_is_validated_once_and_no_update_at_all(app, monkeypatch, policy):
    c, (rows, rest), requests = await app.bookings(), POLICIES[policy], before_commits(monkeypatch, nothing)
    for _ in range(2):
        await app.nodes[4].run(upsert("exact", rows, rest), c)
    ranges = [read for one in requests if one.reads for reads in one.reads.collections for read in reads.ranges]
    assert (len(ranges), sum([len(read.spans) for read in ranges])) == (1, rows)


@pytest.mark.parametrize("reason", ["unique", "option"])
async def test_no_range_is_validated_where_that_is_needless(app, monkeypatch, reason):
    c, requests = await app.bookings(), before_commits(monkeypatch, nothing)
    if reason == "unique":
        await app.unique(c["@c"], "room")
    await app.nodes[4].run(upsert("prefix", 2, "OPTIONS {allowPhantoms: true}" * (reason == "option")), c)
    assert [one.reads for one in requests] == [None]


async def test_a_worker_that_cannot_read_the_index_finds_a_new_match_in_another_spelling():
    async with InProcess() as node:
        db = Database(node)
        await db.define("visits", foreign_key("user", "users"))
        await db.put("users/7")

        async def overtake(request):
            if is_commit(request) and not await db.rows("visits"):
                await db.put("visits/first", user="7", n=1)

        await db.query("UPSERT {user: 7} INSERT {user: 7, n: 1} UPDATE {n: OLD.n + 1} IN visits", on_request=overtake)
        assert await db.rows("visits") == {"first": {"user": "7", "n": 2}}


@pytest.mark.parametrize("rounds", [1, 2, 3])
async def test_a_match_that_appears_between_the_reads_of_a_filter_is_updated(app, monkeypatch, rounds):
    c, scatter, numbers = await app.bookings(), ReadSession.scatter, count(1)

    async def overtaken(reads, *arguments):
        found = await scatter(reads, *arguments)
        if next(numbers) == rounds:
            await app.batch({f"{c['@c']}/r": {"day": 2, "hour": 1, "room": 1, "n": 10}})
        return found

    monkeypatch.setattr(ReadSession, "scatter", overtaken)
    await app.nodes[2].run(upsert("filter", 6), c)
    assert await counters(app, c) == [11, 1, 1, 1, 1, 1]
