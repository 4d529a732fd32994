"""The copies of a global index follow every write, from the start of its build."""

import asyncio
import random

import orjson
import pytest

from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.gateway.test_unique import (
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
from themis_server.errors import ErrorCode
from themis_server.gateway.batch import WriteItem
from themis_server.gateway.context import BACKGROUND
from themis_server.gateway.resolve import Action
from themis_server.gateway.transactions.global_indexes import builder
from themis_server.gateway.transactions.global_indexes.verifier import verify_copies
from themis_server.gateway.transactions.index_builds import CURSOR_UUID
from themis_server.indexes.secondary.copies import WHOLE_BYTES_MAX, original_of
from themis_server.metadata import indexes
from themis_server.metadata.catalog import NO_EXTRAS
from themis_server.metadata.catalog_records import IndexRecord, Uniqueness
from themis_server.shard.index_build import IndexBuilder
from themis_server.shard.step_sizes import StepSizes
from themis_server.storage import values

projections = pytest.mark.parametrize("kept", [(), ("title",)])


async def declare(node, *fields, collection="users", name="g", unique=False, sparse=False, is_global=True, stored=()):
    found = node.catalog.collections.get("app", {}).get(collection) or await node.catalog.ensure(prefix(collection), 0)
    uniqueness = Uniqueness.RELEASING if unique else None
    wanted = IndexRecord(0, name, "persistent", fields, sparse, 0, 0, stored, uniqueness, is_global=is_global)
    return await indexes.create(node.catalog, found, wanted, lambda _: NO_EXTRAS)


def copier(node):
    return builder.GlobalIndexBuilder(node.catalog, node.gateway.transaction_service, node.scanner)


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
                copies += [original_of(one) for key, one in page if key != CURSOR_UUID]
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


async def test_copies_do_not_count_against_the_size_of_a_transaction():
    async with InProcess(document_bytes_max=1 << 20) as node:
        for number in range(indexes.GLOBAL_INDEXES_MAX):
            await declare(node, "owner", name=f"g{number or ''}")
        await refused(declare(node, "owner", name="more"), ErrorCode.INDEX_LIMIT)
        await build(node)
        count = node.gateway.transaction_service.limits.atomic_bytes_max // 60_100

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
