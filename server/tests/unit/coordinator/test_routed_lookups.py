"""Lookups in unique and global indexes on five nodes: their rows, and how many shards they read."""

from itertools import cycle

from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.gateway.test_global_indexes import build, declare
from server.tests.unit.gateway.test_unique import DELETE, PUT, batch, commit, write
from themis_server.gateway.routed_reads import RoutedReader
from themis_server.shard.read_guard import Consistency, Level

BY_EMAIL = "FOR u IN users FILTER u.email == @v RETURN u.n"


class Client:
    """Sends each query to the next node."""

    def __init__(self, nodes):
        self._nodes = cycle(nodes)
        self._count = 0

    async def run(self, text, params=None, *, is_inline=True, **options):
        """Return the rows of a query and the number of its shards."""
        node, self._count = next(self._nodes), self._count + 1
        before = node.count("brief")
        # A new text runs on a worker.
        result = await node.run(f"{text} // {self._count}", params, prefer_inline=is_inline, **options)
        self.was_inline = node.count("brief") > before
        return result["results"], routing_of(result)[1]

    async def expect(self, text, params, rows, shards_max, **options):
        for is_inline in (True, False):
            found, shards = await self.run(text, params, is_inline=is_inline, **options)
            assert (found, self.was_inline) == (rows, is_inline), (text, params)
            assert shards <= shards_max, (text, params, is_inline)


async def test_equality_and_upsert_on_a_unique_index_read_at_most_two_shards(tmp_path):
    async with five_nodes(tmp_path) as (cluster, nodes):
        node, client = nodes[0].node, Client(nodes)
        emails = ["a", "A", 1, True, None, 2**53 + 1, 2**53, "x" * 2000 + "a", "x" * 2000 + "b", {"a": [1]}]
        people = [
            {"n": n, "email": v, "org": n % 2, "at": {"no": n // 2}, "tags": [n, -n]} for n, v in enumerate(emails, 1)
        ]
        await batch(node, [(one["n"], one) for one in people])
        await declare(node, "org", "n", name="other", is_global=False)
        await declare(node, "email", name="email", unique=True, is_global=False)
        for name, *fields in [("seat", "org", "at.no"), ("tags", "tags[*]"), ("ends", "_from", "_to")]:
            await declare(node, *fields, name=name, unique=True, sparse=True, is_global=False)
        await build(*cluster.nodes.values())

        for n, value in [*enumerate(emails, 1), (3, 1.0), (10, {"a": [1.0, None], "b": None})]:
            await client.expect(BY_EMAIL, {"v": value}, [n], 2)
        await client.expect(BY_EMAIL, {"v": "1"}, [], 1)
        await client.expect(BY_EMAIL, {"v": "a"}, [1], 2, consistency=Consistency(Level.EVENTUAL))
        for text, rows in [
            ("FOR u IN users FILTER u.at.no == 2 && u.org == 1 RETURN u.n", [5]),
            ("FOR u IN users FILTER -4 IN u.tags RETURN u.n", [4]),
            ("FOR u IN users FILTER u.org == 1 && u.n > 0 && u.email == 'a' SORT u.n LIMIT 1 RETURN u.n", [1]),
            ("RETURN LENGTH(FOR u IN users FILTER u.email == 'a' RETURN u)", [1]),
            ("FOR v IN ['A'] FOR u IN users FILTER u.email == v RETURN u.n", [2]),
            ("FOR u IN users FILTER u.email == 'a' UPDATE u WITH {seen: 1} IN users RETURN NEW.n", [1]),
            ("UPSERT {email: 'A'} INSERT {} UPDATE {seen: 1} IN users RETURN OLD.n", [2]),
        ]:
            await client.expect(text, {}, rows, 2)
        upsert = "FOR i IN 1..3 UPSERT {email: @v} INSERT {email: @v, n: 1} UPDATE {n: OLD.n + 1} IN users RETURN NEW.n"
        remove = "FOR u IN users FILTER u.email == @v REMOVE u IN users RETURN OLD.n"
        for is_inline in (True, False):
            for text, expected in [(upsert, [1, 2, 3]), (remove, [3]), (BY_EMAIL, [])]:
                rows, shards = await client.run(text, {"v": "new"}, is_inline=is_inline)
                assert (rows, shards <= 2, client.was_inline) == (expected, True, is_inline), text

        await write(node, 20, n=20, email="edge", _from="users/a", _to="users/b")
        await client.expect(
            "UPSERT {_from: 'users/a', _to: 'users/b'} INSERT {} UPDATE {} IN users RETURN OLD.n", {}, [20], 2
        )
        assert (await client.run("FOR u IN users FILTER u.at.no == null && u.org == null RETURN u.n"))[0] == [20]


async def test_a_unique_value_is_found_although_it_moves_after_each_read_of_its_claim(tmp_path, monkeypatch):
    async with five_nodes(tmp_path) as (cluster, nodes):
        node, client, get, moves = nodes[0].node, Client(nodes), RoutedReader._get, []
        index = await declare(node, "email", unique=True, is_global=False)
        await write(node, 1, n=1, email="a")
        await build(*cluster.nodes.values())

        async def overtaken(self, reads, collection, key):
            found = await get(self, reads, collection, key)
            if collection == index.claims and moves:
                n = moves.pop(0)
                await commit(node, (DELETE if n % 2 else PUT, n - 1, {"email": n}), (PUT, n, {"n": n, "email": "a"}))
            return found

        monkeypatch.setattr(RoutedReader, "_get", overtaken)
        for is_inline, last in [(True, 5), (False, 9)]:
            moves += range(last - 3, last + 1)
            before = moves[0] - 1
            (holder,), _ = await client.run(BY_EMAIL, {"v": "a"}, is_inline=is_inline)
            assert before <= holder <= last - len(moves)  # it had the value at some moment of the query
