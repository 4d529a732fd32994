"""Lookups in unique and global indexes on five nodes: their rows, and how many shards they read."""

import asyncio
import random
from itertools import cycle, product

import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.gateway.transactions.test_global_indexes import build, check, declare
from server.tests.unit.gateway.transactions.test_unique import DELETE, PUT, batch, commit, write
from server.tests.unit.inprocess import SHARDS, prefix, uuid
from server.tests.unit.moving import moving
from themis_server._generated.names import uuid_of_name
from themis_server.coordinator.documents import statements
from themis_server.gateway.lookups.claim_reads import ClaimReader
from themis_server.gateway.lookups.routed_reads import RoutedReader
from themis_server.gateway.request import session
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.indexes.secondary.routes import routing_key
from themis_server.shard.background.schema_validation import SchemaScanner
from themis_server.shard.consistency.read_guard import Consistency, Level

pytestmark = pytest.mark.medium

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
        join = "FOR v IN @all FOR u IN users FILTER u.email == v RETURN u.n"
        joined = await nodes[4].run(join, {"all": [*emails, "none"]}, prefer_inline=True)
        assert (joined["results"], routing_of(joined)[3] <= 2) == (list(range(1, 11)), True)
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


async def test_the_session_of_a_replica_read_covers_absent_rows_and_partial_copies(tmp_path):
    async with five_nodes(tmp_path) as (cluster, nodes):
        node, reader = nodes[0].node, nodes[4]
        await declare(node, "email", name="email", unique=True, is_global=False)
        await declare(node, "owner", stored=("n",))
        await build(*cluster.nodes.values())
        await nodes[0].run("FOR n IN 1..40 INSERT {_key: CONCAT('u', n), n, email: n, owner: n} IN users")
        written = session.parse(nodes[0].session)
        assert len(written) == SHARDS

        by_owner = "FOR u IN users FILTER u.owner == @v RETURN u.n"
        for level, text, value in product((Level.EVENTUAL, Level.BOUNDED), (BY_EMAIL, by_owner), (1, 0)):
            consistency = Consistency(level, 5000, written)
            result = await reader.run(text, {"v": value}, consistency=consistency, prefer_inline=True)
            seen = session.parse(reader.session)
            assert result["results"] == [1] * value
            assert all(seen.get(shard, 0) >= version for shard, version in written.items())


@pytest.mark.parametrize("field", ["email", "owner"])
async def test_the_session_of_a_strong_lookup_includes_the_deletes_that_it_shows(tmp_path, field):
    async with five_nodes(tmp_path) as (cluster, nodes), moving(*cluster.nodes.values()) as moves:
        node, numbers = nodes[0].node, range(1, 9)
        await declare(node, "email", name="email", unique=True, is_global=False)
        await declare(node, "owner", stored=("n",))
        await build(*cluster.nodes.values())
        await batch(node, [(n, {"n": n, "email": n, "owner": n}) for n in numbers])
        deleted = {}
        for n in numbers:
            written = await node.entities.write(BACKGROUND, DELETE, prefix("users"), uuid(n), b"", None, None)
            deleted[n] = node.router.shard_of(uuid(n)), written.version

        async def check_sessions():
            text = f"FOR v IN @values FOR u IN users FILTER u.{field} == v RETURN u.n"
            for (n, (shard, version)), reader, absent in product(deleted.items(), nodes, ([], [0])):
                result = await reader.run(text, {"values": [n, *absent]}, prefer_inline=True)
                assert (result["results"], routing_of(result)[1] <= 1 + len(absent)) == ([], True)
                assert session.parse(reader.session).get(shard, 0) >= version > 0

        await check_sessions()
        await moves.move(1, 2)
        await check_sessions()


@pytest.mark.parametrize("is_unique", [True, False])
async def test_in_and_or_are_routed_and_miss_no_document_that_moves_between_their_values(
    tmp_path, monkeypatch, is_unique
):
    async with five_nodes(tmp_path) as (cluster, nodes):
        node, client = nodes[0].node, Client(nodes)
        await declare(node, "email", unique=is_unique, is_global=not is_unique)
        await batch(node, [(n, {"n": n, "email": email}) for n, email in enumerate("abcd", 1)])
        await build(*cluster.nodes.values())
        await write(node, 4, n=4, email="z")
        among = "FOR u IN users FILTER u.email IN @v SORT u.n RETURN u.n"
        await client.expect(among, {"v": ["a", "d", "a"]}, [1], 2 + is_unique)
        await client.expect(among, {"v": ["a", "b"]}, [1, 2], 2 + 2 * is_unique)
        await client.expect(among, {"v": ["a", "b", "c", None]}, [1, 2, 3], SHARDS)
        await client.expect("FOR u IN users FILTER u.email == 'x' || u.email == 'y' RETURN u", {}, [], 2)

        look_up, moves = RoutedReader._lookup_values, []

        async def evaded(self, collection, hidden, reads, lookups):
            found = {}
            for lookup in lookups:
                moves.append("x" if lookup.keys[0] == routing_key(["a"], False) else "a")
                await write(node, 1, n=1, email=moves[-1])
                found |= await look_up(self, collection, hidden, reads.latest(), [lookup])
            assert not any(one.pairs for one in found.values())
            return found

        monkeypatch.setattr(RoutedReader, "_lookup_values", evaded)
        await client.expect(among, {"v": ["a", "x"]}, [1], SHARDS)
        assert len(moves) == 4


async def test_an_or_of_unique_indexes_is_routed_and_misses_no_document_that_moves_between_them(tmp_path, monkeypatch):
    async with five_nodes(tmp_path) as (cluster, nodes):
        node, client = nodes[0].node, Client(nodes)
        for field in ("email", "phone"):
            await declare(node, field, name=field, unique=True, is_global=False)
        await batch(
            node,
            [
                (n, {"n": n, "email": email, "phone": phone})
                for n, email, phone in zip((1, 2, 3), "abc", "pac", strict=True)
            ],
        )
        await build(*cluster.nodes.values())
        either = "FOR u IN users FILTER u.email == @v || u.phone == @v SORT u.n RETURN u.n"
        for value, rows in {"x": [], "b": [2], "p": [1], "c": [3], "a": [1, 2]}.items():
            await client.expect(either, {"v": value}, rows, 2 + len(rows))
        assert {call for wire in cluster.wires.values() for _, call in wire.calls}.isdisjoint(
            {"shard.scatter", "query.part"}
        )

        look_up, evasions = RoutedReader._lookup_values, []

        async def evaded(self, collection, hidden, reads, lookups):
            """Each change adds a claim or removes one, so no read shows a part of a transaction."""
            found = {}
            for lookup in lookups:
                (field,) = lookup.route.index.fields
                await write(node, 3, n=3, email="c", phone="c")
                await write(node, 3, **{"n": 3, "email": "c", "phone": "c", field: "other"})
                found |= await look_up(self, collection, hidden, reads.latest(), [lookup])
            evasions.append(not any(one.pairs for one in found.values()))
            return found

        monkeypatch.setattr(RoutedReader, "_lookup_values", evaded)
        await client.expect(either, {"v": "c"}, [3], SHARDS)
        assert evasions == [True, True]


async def test_a_unique_value_is_found_although_it_moves_after_each_read_of_its_claim(tmp_path, monkeypatch):
    async with five_nodes(tmp_path) as (cluster, nodes):
        node, client, get, moves = nodes[0].node, Client(nodes), ClaimReader._get, []
        index = await declare(node, "email", unique=True, is_global=False)
        await write(node, 1, n=1, email="a")
        await build(*cluster.nodes.values())

        async def overtaken(self, reads, collection, key):
            found = await get(self, reads, collection, key)
            if collection == index.claims and moves:
                n = moves.pop(0)
                await commit(node, (DELETE if n % 2 else PUT, n - 1, {"email": n}), (PUT, n, {"n": n, "email": "a"}))
            return found

        monkeypatch.setattr(ClaimReader, "_get", overtaken)
        for is_inline, last in [(True, 5), (False, 9)]:
            moves += range(last - 3, last + 1)
            before = moves[0] - 1
            (holder,), _ = await client.run(BY_EMAIL, {"v": "a"}, is_inline=is_inline)
            assert before <= holder <= last - len(moves)  # it had the value at some moment of the query


@pytest.mark.parametrize("kept", [(), pytest.param(("n",), marks=pytest.mark.slow)])
async def test_a_covered_lookup_in_a_global_index_reads_one_shard(tmp_path, kept):
    async with five_nodes(tmp_path) as (cluster, nodes):
        node, client, rng = nodes[0].node, Client(nodes), random.Random(1)
        owners = ["a", 1, True, [1], None]
        tickets = [{"n": n, "owner": owners[n % 5], "at": rng.randrange(25), "x": n % 7} for n in range(1, 201)]
        await batch(node, [(one["n"], one) for one in tickets])
        await declare(node, "x", "at", name="local", is_global=False)
        await declare(node, "owner", "at", stored=kept)
        await build(*cluster.nodes.values())
        mine, uncovered = "FOR t IN users FILTER t.owner == @o", SHARDS if kept else 1

        for owner, first in [("a", 4), (1.0, 0), (True, 1), ([1, None], 2), (None, 3), ("nobody", 200)]:
            newest = sorted(tickets[first::5], key=lambda one: (-one["at"], one["n"]))[:10]
            text, rows = f"{mine} SORT t.at DESC, t.n LIMIT 10 RETURN t._key", [uuid(one["n"]) for one in newest]
            await client.expect(text, {"o": owner}, rows, SHARDS if owner is None else 1)
        for rest, shards in [
            ("SORT t.at DESC LIMIT 10 RETURN t", uncovered),
            ("&& t.x == 3 SORT t.at LIMIT 1, 3 RETURN [t.n, t._rev]", uncovered),
            ("&& t.at >= 5 && t.at < 20 RETURN t.n", 1),
            ("&& t.at IN [1, 2, 3, 4] RETURN t.n", 1),
            ("&& t.at < 20 COLLECT WITH COUNT INTO n RETURN n", 1),
        ]:
            rows, every = await client.run(f"{mine} {rest}", {"o": "a"}, rules=("-route-by-index",))
            assert (bool(rows), every) == (True, SHARDS)
            await client.expect(f"{mine} {rest}", {"o": "a"}, rows, shards)
        nested = "FOR o IN ['a', 1] RETURN LENGTH(FOR t IN users FILTER t.owner == o SORT t.at LIMIT 3 RETURN t.n)"
        await client.expect(nested, {}, [3, 3], 2)

        moved, _ = await client.run(f"{mine} UPDATE t WITH {{owner: 'b'}} IN users RETURN NEW", {"o": "a"})
        await client.expect(f"{mine} RETURN t", {"o": "b"}, moved, uncovered)
        await nodes[4].run(f"{mine} RETURN t", {"o": "b"})
        seen = session.parse(nodes[4].session)
        assert all(seen[node.router.shard_of(one["_key"])] >= int(one["_rev"]) for one in moved)
        await client.expect(f"{mine} RETURN t", {"o": "a"}, [], 1)
        await node.catalog.ensure(prefix("log"), 0)
        (rev,), _ = await client.run("INSERT {} IN log LET r = NEW._rev INSERT {owner: r, n: r} IN users RETURN r")
        await client.expect(f"{mine} RETURN t.n", {"o": rev}, [rev], 1)
        assert await check(node) == 161


async def test_the_edges_of_a_vertex_are_in_one_shard_however_they_spell_it(tmp_path):
    async with five_nodes(tmp_path) as (cluster, nodes):
        node, client = nodes[0].node, Client(nodes)
        await node.catalog.ensure(prefix("knows", model="graph"), 0)
        await client.run("FOR n IN 0..9 INSERT {_key: CONCAT('u', n), n} IN users")
        for end in ("_from", "_to"):
            await declare(node, end, collection="knows", name=end)
        await build(*cluster.nodes.values())
        spellings = ["users/u0", f"users/{uuid_of_name('u0')}", prefix().text + uuid_of_name("u0")]
        edges = [
            {"_from": spellings[n % 3] if n < 7 else f"users/u{n - 6}", "_to": f"users/u{n}", "n": n}
            for n in range(1, 10)
        ]
        await client.run("FOR e IN @edges INSERT e IN knows", {"edges": edges})

        for text, rows, shards in [
            ("FOR e IN knows FILTER e._from == 'users/u0' SORT e.n RETURN e.n", [1, 2, 3, 4, 5, 6], 1),
            ("FOR e IN knows FILTER e._to == 'users/u8' RETURN e._from", ["users/u2"], 1),
            ("FOR v, e IN OUTBOUND 'users/u0' knows SORT e.n RETURN e.n", [1, 2, 3, 4, 5, 6], 2),
            ("FOR v IN INBOUND 'users/u8' knows RETURN v.n", [2], 3),
            ("FOR v IN 2 OUTBOUND 'users/u0' knows SORT v.n RETURN v.n", [7, 8, 9], SHARDS),
        ]:
            await client.expect(text, {}, rows, shards)


@pytest.mark.slow
@pytest.mark.parametrize("kept", [(), ("n",)])
async def test_lookups_agree_with_a_model_under_concurrent_writers_and_moves(tmp_path, kept):
    """Each writer owns ten tickets, and passes a unique token among them. Readers on other nodes see all ten."""
    async with five_nodes(tmp_path) as (cluster, nodes), moving(*cluster.nodes.values()) as moves:
        await declare(nodes[0].node, "owner", "at", stored=kept)
        await declare(nodes[0].node, "token", name="token", unique=True, sparse=True, is_global=False)
        await build(*cluster.nodes.values())
        model = {n: {"n": n, "owner": n // 10, "at": n, "token": None if n % 10 else n // 10} for n in range(10, 40)}
        await batch(nodes[0].node, model.items())
        newest = "FOR t IN users FILTER t.owner == @o SORT t.at DESC LIMIT 10 RETURN UNSET(t, '_key', '_id', '_rev')"
        by_token = "FOR t IN users FILTER t.token == @o RETURN t.n"

        async def writer(owner):
            rng, client, holder, own = (
                random.Random(owner),
                Client(nodes),
                owner * 10,
                range(owner * 10, owner * 10 + 10),
            )
            for _ in range(25):
                last, holder = holder, rng.choice([n for n in own if n != holder])
                model[last] |= {"token": None, "at": rng.random()}
                model[holder] |= {"token": owner, "at": rng.random()}
                await commit(rng.choice(nodes).node, (PUT, last, model[last]), (PUT, holder, model[holder]))
                expected = sorted([model[n] for n in own], key=lambda one: -one["at"])
                assert (await client.run(newest, {"o": owner}))[0] == expected
                assert (await client.run(by_token, {"o": owner}))[0] == [holder]

        async def reader(is_inline):
            client, owners = Client(nodes), cycle([1, 2, 3])
            while not writing.done():
                params = {"o": next(owners)}
                assert len((await client.run(by_token, params, is_inline=is_inline))[0]) == 1
                rows, _ = await client.run(newest, params, is_inline=is_inline)
                assert sorted([one["n"] % 10 for one in rows]) == list(range(10))

        async def mover():
            for source, target in [(1, 2), (2, 3), (3, 4), (4, 1)]:
                await moves.move(source, target, every=2)

        writing = asyncio.gather(*map(writer, [1, 2, 3]), mover())
        await asyncio.gather(writing, reader(True), reader(False))
        assert await check(nodes[0].node) == 30


@pytest.mark.parametrize("index", [{"unique": True, "is_global": False}, {}], ids=["unique", "global"])
@pytest.mark.parametrize(
    ("declared", "stored", "is_routed"),
    [
        (["string", "null"], "c", True),
        (["string", "array"], ["c", "a"], False),
        ("string", ["c", "a"], False),  # it was stored before the schema
    ],
)
async def test_a_filter_is_routed_if_its_attribute_cannot_be_an_array(tmp_path, index, declared, stored, is_routed):
    async with five_nodes(tmp_path) as (cluster, nodes):
        db, client = Database(nodes[0].node, *cluster.nodes.values()), Client(nodes)
        await batch(db.node, [(n, {"n": n, "email": one}) for n, one in enumerate(["a", "b", stored], 1)])
        await db.define("users", schema={"properties": {"email": {"type": declared}}})
        await declare(db.node, "email", **index)
        await build(*cluster.nodes.values())
        while not (await db.node.gateway.schemas.status(await db.collection("users"))).is_checked:
            for one in cluster.nodes.values():
                await SchemaScanner(one.replicas, one.catalog).run_once(0)
        for node in nodes:  # a worker waits until its node has learned of the validation
            await node.run("RETURN LENGTH(users)")
        find = statements.find(statements.Selection(QualifiedName("default", "users"), {"email": "a"}))

        for is_inline in (True, False):
            found, shards = await client.run(find.text, find.params, is_inline=is_inline)
            assert sorted(one["n"] for one in found) == ([1] if is_routed else [1, 3])
            assert shards <= 2 if is_routed else shards == SHARDS
