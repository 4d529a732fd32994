"""Routed lookups on nodes that have every shard."""

import signal

import pytest

from server.tests.unit.coordinator.inline.test_executor import _Node
from server.tests.unit.gateway.references import Shop, foreign_key
from server.tests.unit.gateway.transactions.test_global_indexes import build, declare
from server.tests.unit.gateway.transactions.test_unique import batch
from server.tests.unit.inprocess import InProcess, prefix
from server.tests.unit.inprocess_cluster import InProcessCluster


@pytest.fixture(autouse=True)
def _restore_timer():
    handler = signal.getsignal(signal.SIGALRM)
    yield
    signal.signal(signal.SIGALRM, handler)


@pytest.mark.medium
@pytest.mark.parametrize("start", [InProcess, InProcessCluster])
async def test_lookups_read_few_shards_and_joins_find_every_row(start):
    async with start() as started:
        servers = [started] if start is InProcess else list(started.nodes.values())
        node = _Node(servers[0])
        await batch(node.server, [(n, {"n": n, "team": n % 10}) for n in range(1, 31)])
        await declare(node.server, "n", name="n", unique=True, is_global=False)
        await declare(node.server, "team", stored=("n",))
        await build(*servers)

        for text, rows, shards in 2 * [
            ("FOR u IN users FILTER u.n == 7.0 RETURN u.n", [7], 2),
            ("UPSERT {n: 7} INSERT {} UPDATE {seen: 1} IN users RETURN OLD.n", [7], 2),
            ("UPSERT {n: 99} INSERT {n: 99} UPDATE {} IN users RETURN OLD", [None], 2),
            ("FOR u IN users FILTER u.n == 99 REMOVE u IN users RETURN OLD.n", [99], 2),
            ("FOR u IN users FILTER u.team == 7 SORT u.n RETURN u.n", [7, 17, 27], 1),
            ("FOR n IN 20..40 FOR u IN users FILTER u.n == n RETURN u.n", list(range(20, 31)), 4),
            ("FOR t IN 0..9 FOR u IN users FILTER u.team == t SORT u.n RETURN u.n", list(range(1, 31)), 4),
        ]:
            assert await node.run(text, {}) == rows, text
            assert 0 < len(node.shards) <= shards, text


async def test_a_unique_foreign_key_is_found_in_any_spelling():
    async with InProcess() as server:
        node = _Node(server)
        await Shop(server).define("users", foreign_key("desk", "desks"))
        await declare(server, "desk", unique=True, is_global=False)
        await build(server)
        await node.put("41", b"{}", "desks")

        for spelling, found in [(b"41", [[41], [41]]), (b'"41"', [["41"], ["41"]])]:
            await node.put("ada", b'{"desk":%b}' % spelling)
            text = "FOR u IN users FILTER u.desk == @v RETURN u.desk"
            assert [await node.run(text, {"v": value}) for value in (41, "41")] == found


async def test_an_index_with_an_array_hides_no_document_from_an_upsert_or_a_traversal():
    async with InProcess() as server:
        node = _Node(server)
        await server.catalog.ensure(prefix("knows", model="graph"), 0)
        for field in ("n", "_from"):
            await declare(server, field, "tags[*]", collection="knows", name=field, is_global=False)
        await build(server)
        await node.put("a", b"{}")
        await node.run("INSERT {_from: 'users/a', _to: 'users/a', n: 1, tags: []} IN knows", {})

        assert await node.run("UPSERT {n: 1} INSERT {} UPDATE {} IN knows RETURN OLD.n", {}) == [1]
        assert await node.run("FOR v, e IN OUTBOUND 'users/a' knows RETURN e.n", {}) == [1]
