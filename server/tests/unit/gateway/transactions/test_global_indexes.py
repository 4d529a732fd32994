"""The copies of a global index follow every write, from the start of its build."""

import asyncio
import random

import orjson
import pytest
from msgspec.structs import replace
from prometheus_client import Counter

from server.tests.unit.gateway.index_steps import GlobalSteps
from server.tests.unit.gateway.references import CASCADE, SET_NULL, Shop, foreign_key
from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.gateway.transactions.test_unique import (
    DELETE,
    PATCH,
    PUT,
    VIOLATION,
    batch,
    builder_of,
    commit,
    stored,
    users,
    write,
)
from server.tests.unit.inprocess import InProcess, prefix, refused, urn, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, put
from server.tests.unit.maintenance.test_constraint_recovery import lose, marked, started
from themis_server.errors import ErrorCode, outcome_unknown
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.reads.read_session import ReadSession, query_collection
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.transactions.global_indexes.verifier import verify_copies
from themis_server.indexes.secondary.entries import equality_spans, expression_field
from themis_server.indexes.secondary.routes import CURSOR_UUID
from themis_server.maintenance.expiry import ExpiryWriter
from themis_server.maintenance.routed_indexes import builder
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord, Uniqueness
from themis_server.metadata.ddl import indexes
from themis_server.query.execution.routed_scan import routed
from themis_server.query.indexing.copies import WHOLE_BYTES_MAX, original_of
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.shard.background.ttl import TtlSweeper
from themis_server.shard.reads import probe_reader
from themis_server.storage import values

projections = pytest.mark.parametrize("kept", [(), ("title",)])


async def declare(node, *fields, collection="users", name="g", unique=False, sparse=False, is_global=True, stored=()):
    found = node.catalog.collections.get("app", {}).get(collection) or await node.catalog.ensure(prefix(collection), 0)
    uniqueness = Uniqueness.RELEASING if unique else None
    wanted = IndexRecord(
        0, name, "persistent", fields, sparse, node.clock.unix_ms(), 0, stored, uniqueness, is_global=is_global
    )
    return await indexes.create(node.catalog, found, wanted, lambda _: NO_EXTRAS)


def copier(node):
    return GlobalSteps(node)


async def step(node, *others):
    """Advance all builds with new builders, as after a restart; return whether any was unfinished."""
    for one in (node, *others):
        await one.catalog.wait_for_revision(node.catalog.revision, 20)
        local = IndexBuilder(one.replicas, one.catalog, StepSizes())
        while [_ async for _ in local.steps()]:
            pass
    return any([await builder_of(node).run_once(), await copier(node).run_once()])


async def build(*nodes):
    while await step(*nodes):
        pass


def record(node):
    return indexes.get_index(node.catalog, users(node), "g")


def decoded(one):
    return values.version_of(one), values.name_of(one), orjson.loads(values.document_of(one))


async def check(node, collection=None, index=None):
    """Require one current copy for each document with a value in the first field; return how many there are."""
    collection, index = collection or users(node), index or record(node)
    async with node.gateway.snapshots.open() as snapshot:
        documents, copies = {}, []
        for shard in snapshot.versions:
            async for page in snapshot.entities(collection.id, shard):
                documents.update(page)
            async for page in snapshot.entities(index.copies, shard):
                copies += [original_of(one)[:2] for key, one in page if key != CURSOR_UUID]
        report = await verify_copies(snapshot, collection, index)
    expected = []
    for key, one in sorted(documents.items()):
        version, name, body = decoded(one)
        if index.stored or len(values.document_of(one)) > WHOLE_BYTES_MAX:
            version, body = 0, {field: body[field] for field in (*index.fields, *index.stored) if field in body}
        if body.get(index.fields[0]) is not None:
            expected.append((key, (version, name, body)))
    actual = [(key, decoded(one)) for key, one in sorted(copies)]
    assert (report.lacking == report.surplus == 0) == (actual == expected), "the verifier disagrees"
    assert actual == expected, "copies and documents differ"
    return len(actual)


@projections
async def test_copies_follow_every_kind_of_write(kept):
    async with InProcess(document_bytes_max=1 << 20) as node:
        await declare(node, "owner", "at", stored=kept)
        await build(node)
        padding = WHOLE_BYTES_MAX - len(b'{"owner":1,"pad":""}')
        for change, copies in [
            (put(node, 1, b' { "owner": "a", "at": 1.50, "_id": "x", "title": null } ', "key"), 1),
            (batch(node, [(n, {"owner": n % 3, "title": "t"}) for n in range(2, 12)], "batch"), 11),
            (commit(node, (PATCH, 2, {"owner": [{"a": 1}]}), (DELETE, 3, None), (PUT, 4, {})), 9),
            (commit(node, (PATCH, 5, {"other": 1}), (PATCH, 6, {"title": "u"}), key="commit"), 9),
            (node.batches.write(BACKGROUND, PUT, [WriteItem(urn(7), b'{"owner":1,"title":"t"}', name="n")], None), 9),
            (write(node, 8, owner=1, pad="x" * padding), 9),
            (write(node, 8, owner=1, pad="x" * (padding + 1)), 9),
            (node.entities.write(BACKGROUND, DELETE, prefix().text, uuid(8), b"", None, None), 8),
        ]:
            await change
            assert await check(node) == copies


async def test_a_replayed_or_refused_write_changes_no_copy():
    async with InProcess() as node:
        await declare(node, "owner", unique=True)
        await build(node)
        first = await put(node, 1, b'{"owner":1}', "key")
        await write(node, 1, owner=2)

        assert (await put(node, 1, b'{"owner":1}', "key")).version == first.version
        errors = await batch(node, [(2, {"owner": 2}), (3, {"owner": 3})])
        assert [error and error.code for error in errors] == [VIOLATION, None]
        assert await check(node) == 2


async def test_a_partial_copy_is_not_written_when_other_attributes_change():
    async with InProcess() as node:
        index = await declare(node, "owner", stored=("title",))
        await write(node, 1, owner=1, title="a")
        await build(node)
        await node.shards.await_intents()
        before = stored(node, index.copies)

        await write(node, 1, owner=1, title="a", views=1)

        assert await check(node) == 1
        assert stored(node, index.copies) == before


@pytest.mark.medium
@projections
async def test_a_build_resumes_on_any_node_under_concurrent_writers(monkeypatch, kept):
    monkeypatch.setattr(builder, "STEP_DOCUMENTS", 12)
    rng = random.Random(1)
    async with InProcessCluster() as cluster:
        nodes = list(cluster.nodes.values())
        await batch(nodes[0], [(n, {"owner": n % 5}) for n in range(1, 61)])
        await declare(nodes[0], "owner", stored=kept)

        async def change(node):
            for _ in range(4):
                body = {"owner": rng.choice([None, 1, 2]), "title": rng.random()}
                await commit(node, (rng.choice([PUT, PUT, DELETE]), rng.randrange(1, 70), body))

        progress = []
        while (await asyncio.gather(step(*nodes), *map(change, nodes)))[0]:
            handle = await nodes[0].gateway.resolve(prefix().text, Action.READ)
            progress.append(await copier(nodes[0]).progress(handle, record(nodes[0])))
            rng.shuffle(nodes)

        assert progress[0] == 0 < progress[1] < progress[-1] == 1
        assert await check(nodes[0]) > 10


@pytest.mark.medium
async def test_a_node_that_has_not_heard_of_the_index_cannot_write_past_it():
    async with InProcessCluster() as cluster:
        node, stale, _ = cluster.nodes.values()
        for group in node.topology.groups.values():
            await cluster.move(group, node)
        await write(stale, 1, owner=1)
        hold_back(stale)
        await node.catalog.confirm_all()
        await declare(node, "owner")
        await build(node)

        writing = asyncio.create_task(write(stale, 1, owner=2))
        await asyncio.wait([writing], timeout=0.05)
        await stale.catalog.confirm_all()
        await writing

        assert await check(node) == 1


@pytest.mark.medium
async def test_copies_do_not_count_against_the_size_of_a_transaction():
    async with InProcess(document_bytes_max=1 << 20) as node:
        for number in range(indexes.GLOBAL_INDEXES_MAX):
            await declare(node, "owner", name=f"g{number or ''}")
        await refused(declare(node, "owner", name="more"), ErrorCode.INDEX_LIMIT)
        await build(node)
        count, node.gateway = 5, node.new_gateway(atomic_bytes_max=301_000)

        await commit(node, *[(PUT, n, {"owner": 1, "pad": "x" * 60_000}) for n in range(1, count + 1)])

        assert [await check(node, index=one) for one in users(node).global_indexes[::7]] == [count] * 2


@pytest.mark.parametrize("end", ["index", "collection", "duplicate"])
async def test_copies_are_removed_with_their_index(end):
    async with InProcess() as node:
        await batch(node, [(n, {"owner": n}) for n in range(1, 9)])
        index = await declare(node, "owner", unique=end == "duplicate")
        await write(node, 9, owner=1)
        await step(node)
        await copier(node).run_once()
        assert await check(node) == 9

        if end == "index":
            await node.changes.remove_dropped(await indexes.drop(node.catalog, users(node), "g", NO_EXTRAS))
        elif end == "collection":
            await node.changes.drop_collection("app", "users", NO_EXTRAS)
        await build(node)
        await write(node, 1, owner=5)

        assert (stored(node, index.copies), users(node).routes) == ({}, ())


async def test_copies_are_not_used_after_a_recovery_until_they_are_rebuilt():
    async with InProcess() as node:
        old = await declare(node, "owner")
        await batch(node, [(n, {"owner": n}) for n in range(1, 21)])
        await build(node)
        await node.shards.await_intents()
        await lose(node, old.copies, sorted(stored(node, old.copies))[:10])
        await lose(node, users(node).id, sorted(stored(node, users(node).id))[:5])
        with pytest.raises(AssertionError, match="copies and documents differ"):
            await check(node)

        recovery = started(node, marked())
        reads = node.gateway.read_session(BACKGROUND.consistency)
        assert not node.gateway.routed.hidden_id(reads, users(node).id, *users(node).routes)
        await recovery.run_once()
        assert (users(node).routes, recovery.report.is_checking) == ((), True)
        await write(node, 21, owner=1)
        await build(node)
        await recovery.run_once()

        assert (await check(node), stored(node, old.copies), recovery.report.is_checking) == (16, {}, False)


@pytest.mark.parametrize("action", [CASCADE, SET_NULL])
async def test_an_expiry_and_its_cascades_remove_copies(action):
    async with InProcess() as node:
        await Shop(node).define("users", foreign_key("owner", "users", action))
        expiry = IndexRecord(0, "at", "ttl", ("at",), True, 0)
        await indexes.create(node.catalog, users(node), expiry, lambda _: NO_EXTRAS)
        await declare(node, "owner")
        await build(node)
        await batch(node, [(1, {}), (2, {"owner": uuid(1), "at": 5}), (3, {"owner": uuid(2)}), (4, {"owner": uuid(1)})])
        assert await check(node) == 3

        await node.shards.await_intents()
        writer = ExpiryWriter(node.gateway, node.clock, Counter("ttl_refused", "", registry=None))
        await TtlSweeper(node.replicas, node.catalog, writer.delete).run_once(10_000)

        assert await check(node) == 1


async def look_up(node, value, **options):
    """Return the matches of a value by the last route of the collection; None if local indexes must serve that."""
    collection = query_collection(await node.collection(prefix().text))
    route = collection.routes[-1]
    lookup = replace(routed(route, [[value]], equality_spans(route.index, value), "documents"), **options)
    return await node.gateway.routed.lookup(node.gateway.read_session(BACKGROUND.consistency), collection, lookup)


async def test_a_lookup_returns_whole_documents_past_the_limits_of_copies_and_of_short_reads(monkeypatch):
    monkeypatch.setattr(probe_reader, "DOCUMENTS_MAX", 5)
    async with InProcess(document_bytes_max=1 << 20) as node:
        await declare(node, "owner")
        await build(node)
        for n in range(1, 7):
            await write(node, n, owner=1, pad="x" * (WHOLE_BYTES_MAX * (n % 2)))
        await node.shards.await_intents()

        assert (await look_up(node, 1, matches_max=6)).pairs == list(stored(node, users(node).id).items())
        assert await look_up(node, 1, matches_max=5) is None


async def test_a_lookup_starts_again_if_a_document_has_left_its_partial_copy(monkeypatch):
    async with InProcess() as node:
        await declare(node, "owner", stored=("title",))
        await build(node)
        await write(node, 1, owner=1)
        fetch = ReadSession.read

        async def overtaken(*arguments):
            monkeypatch.undo()
            await commit(node, (PUT, 1, {"owner": 2}), (PUT, 2, {"owner": 1, "n": 2}))
            await node.shards.await_intents()
            return await fetch(*arguments)

        monkeypatch.setattr(ReadSession, "read", overtaken)

        assert [decoded(one)[2] for _, one in (await look_up(node, 1)).pairs] == [{"owner": 1, "n": 2}]


@pytest.mark.parametrize("is_global", [True, False])
async def test_a_node_that_has_not_heard_of_a_dropped_index_does_not_trust_it(is_global):
    async with InProcessCluster() as cluster:
        node, stale, _ = nodes = list(cluster.nodes.values())
        await declare(node, "owner", unique=not is_global, is_global=is_global)
        await build(*nodes)
        await write(node, 1, owner=1)
        assert len((await look_up(stale, 1)).pairs) == 1
        hold_back(stale)

        await node.changes.remove_dropped(await indexes.drop(node.catalog, users(node), "g", NO_EXTRAS))

        assert await look_up(stale, 1) is None


@pytest.mark.medium
@pytest.mark.parametrize("is_global", [True, False])
async def test_no_write_is_acknowledged_before_every_shard_knows_of_a_dropped_index(monkeypatch, is_global):
    async def unavailable(_):
        raise outcome_unknown("a shard did not respond")

    async with InProcessCluster() as cluster:
        node, stale, _ = nodes = list(cluster.nodes.values())
        await declare(node, "owner", unique=not is_global, is_global=is_global)
        await build(*nodes)
        hold_back(stale)
        await indexes.drop(node.catalog, users(node), "g", NO_EXTRAS)

        with monkeypatch.context() as patch:
            patch.setattr(node.shards, "drop_collections", unavailable)
            await refused(write(node, 1, owner=1), ErrorCode.NOT_READY)
        assert (await look_up(stale, 1)).pairs == []
        await write(node, 1, owner=1)
        assert await look_up(stale, 1) is None

        await node.changes.finish_drops()
        await cluster.until(lambda: not node.gateway.transaction_service.covers(users(node)))


async def test_a_colocated_collection_keeps_the_scope_without_copies():
    async with InProcess() as node:
        await node.catalog.ensure(prefix(namespace="hashed"), 0)
        node.gateway.placement.default = "colocated"
        await write(node, 1, owner=1)
        index = await declare(node, "owner", unique=True)
        await build(node)
        assert (index.is_global, index.copies, users(node).routes) == (True, 0, ())

        await indexes.recreate(
            node.catalog, node.catalog.collection("hashed", "users"), node.catalog.indexes[users(node).id].record
        )
        await build(node)

        assert len(node.catalog.collection("hashed", "users").routes) == 2


@pytest.mark.medium
async def test_no_lookup_by_an_expression_finds_the_cursor_of_the_build():
    async with InProcess() as node:
        await batch(node, [(1, {}), (2, {"owner": 100})])
        for value in range(indexes.GLOBAL_INDEXES_MAX):  # so that some value is in the cursor's shard
            fields = (expression_field(f"owner + {value}"),)
            wanted = IndexRecord(0, f"g{value}", "persistent", fields, False, 0, is_global=True, inputs=("owner",))
            await indexes.create(node.catalog, users(node), wanted, lambda _: NO_EXTRAS)
            await build(node)

            counted = await look_up(node, value, needs="count")
            assert counted is None or counted.count == 1
            found = await look_up(node, value)
            assert found is None or len(found.pairs) == 1
            assert len((await look_up(node, 100 + value)).pairs) == 1
