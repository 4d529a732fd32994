"""Collections that one node makes and drops, as the others of a cluster see them."""

from __future__ import annotations

import asyncio
from functools import partial
from unittest import mock

import pytest

from server.tests.unit.inprocess import InProcess, prefix, refused, urn
from server.tests.unit.inprocess_cluster import NUMBERS, InProcessCluster, document, get, put
from themis_server._generated.urn import split_urn
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import CollectionOptions, IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values


async def test_a_collection_that_another_node_made_exists_here_at_once(cluster: InProcessCluster) -> None:
    nodes = list(cluster.nodes.values())
    for turn in range(10):
        name = f"c{turn}"
        maker, asker = nodes[turn % 3], nodes[(turn + 1) % 3]
        made = await maker.catalog.create_collection(prefix(name), CollectionOptions(), 5)

        assert (await asker.collection(prefix(name).text)).id == made.id


async def test_names_that_do_not_exist_cost_a_few_rounds_however_many_ask(cluster: InProcessCluster) -> None:
    node = cluster.others(cluster.leader(0))[0]
    await put(node, 1)
    before = node.catalog_sync.rounds

    answers = await asyncio.gather(
        *[node.collection(prefix(f"none{number}").text) for number in range(200)], return_exceptions=True
    )

    assert {getattr(answer, "code", None) for answer in answers} == {ErrorCode.COLLECTION_NOT_FOUND}
    assert node.catalog_sync.rounds - before <= 3


@pytest.mark.medium
async def test_a_collection_that_was_dropped_and_made_anew_elsewhere_is_the_new_one(cluster: InProcessCluster) -> None:
    nodes = list(cluster.nodes.values())
    for turn in range(6):
        maker, asker = nodes[turn % 3], nodes[(turn + 1) % 3]
        await put(asker, 1, b'{"old":true}')
        await maker.changes.drop_collection("app", "users", NO_EXTRAS)
        await maker.catalog.create_collection(prefix(), CollectionOptions(), 5)

        await put(asker, 1, b'{"new":%d}' % turn)

        assert document(await get(nodes[(turn + 2) % 3], 1)) == b'{"new":%d}' % turn


def hold_back(node: InProcess) -> None:
    """Let a node hear nothing of changes of the catalog until it asks."""

    async def ask(*_: str) -> None:
        await node.store.get("/catalog/next_id")  # a strong read: what was acknowledged is here then
        await node.catalog.load()
        if node._watch.done():
            node._watch = asyncio.create_task(node.catalog.follow())

    node._watch.cancel()
    node.catalog.confirm = node.catalog.confirm_all = ask  # type: ignore[method-assign,assignment]


async def remade(cluster: InProcessCluster) -> tuple[InProcess, InProcess]:
    """Return a node that does not know that a collection was dropped and made anew, and one that does."""
    asker, maker, _ = cluster.nodes.values()
    await put(asker, 1, b'{"old":true}')
    await asker.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(2, "orders")), b"{}", None, None)
    hold_back(asker)
    await maker.changes.drop_collection("app", "users", NO_EXTRAS)
    await maker.catalog.create_collection(prefix(), CollectionOptions(), 5)
    return asker, maker


@pytest.mark.parametrize("to_write", [False, True])
async def test_a_collection_that_was_made_anew_elsewhere_has_its_new_model(
    cluster: InProcessCluster, to_write: bool
) -> None:
    asker, maker, _ = cluster.nodes.values()
    await put(asker, 1)
    hold_back(asker)
    await maker.changes.drop_collection("app", "users", NO_EXTRAS)
    made = await maker.catalog.create_collection(prefix(model="graph"), CollectionOptions(), 5)

    look_up = partial(asker.collection, action=Action.CREATE_OR_WRITE if to_write else Action.READ)

    assert (await look_up(prefix(model="graph").text)).id == made.id


async def test_a_name_is_free_again_when_another_node_has_dropped_it(cluster: InProcessCluster) -> None:
    asker, maker, _ = cluster.nodes.values()
    await put(asker, 1)
    hold_back(asker)
    await maker.changes.drop_collection("app", "users", NO_EXTRAS)

    async def create(model: str) -> tuple[int, bytes]:
        await asker.catalog.create_collection(prefix(model=model), CollectionOptions(), 5)
        return 201, b""

    assert (await asker.changes.once(None, b"", lambda _: create("graph"))).status == 201
    await refused(asker.changes.once(None, b"", lambda _: create("graph")), ErrorCode.COLLECTION_EXISTS)
    await refused(asker.changes.once(None, b"", lambda _: create("vector")), ErrorCode.COLLECTION_MODEL_MISMATCH)


async def apply_ddl(node, change, key=None):
    async def run(_):
        await change(node)
        return 200, b""

    await node.changes.once(key, b"", run)


async def ensure_index(node):
    users, index = node.catalog.collection("app", "users"), IndexRecord(0, "by_a", "persistent", ("a",), False, 5)
    if indexes.find_identical(node.catalog, users, index) is None:
        await indexes.create(node.catalog, users, index, lambda _: NO_EXTRAS)


async def drop_index(node):
    await indexes.drop(node.catalog, node.catalog.collection("app", "users"), "by_a", NO_EXTRAS)


async def drop_empty_namespace(node):
    await node.changes.drop_namespace("app", force=False, extras=NO_EXTRAS)


@pytest.mark.parametrize("key", [None, "k"])
@pytest.mark.parametrize("exists", [False, True])
async def test_a_lagging_node_undoes_what_another_has_done_to_an_index(cluster, exists, key):
    lagging, other, _ = cluster.nodes.values()
    await put(lagging, 1)
    if exists:
        await apply_ddl(lagging, ensure_index)
    hold_back(lagging)
    await other.catalog.confirm_all()
    await apply_ddl(other, drop_index if exists else ensure_index)

    await apply_ddl(lagging, ensure_index if exists else drop_index, key)

    await other.catalog.confirm_all()
    assert bool(indexes.indexes_of(other.catalog, other.catalog.collection("app", "users"))) == exists


@pytest.mark.parametrize("is_concurrent", [False, True])
async def test_a_lagging_node_does_not_take_a_namespace_for_empty(cluster, is_concurrent):
    lagging, other, _ = cluster.nodes.values()
    await put(lagging, 1)
    await lagging.changes.drop_collection("app", "users", NO_EXTRAS)
    await other.catalog.confirm_all()
    hold_back(lagging)
    await put(other, 1, b"{}")

    if is_concurrent:  # the collection is created after the drop's read barrier
        await refused(drop_empty_namespace(lagging), ErrorCode.METADATA_CONFLICT)
    await refused(apply_ddl(lagging, drop_empty_namespace), ErrorCode.NAMESPACE_NOT_EMPTY)

    assert document(await get(lagging, 1)) == b"{}"


async def test_a_write_under_a_key_goes_to_the_collection_that_has_the_name_now(cluster: InProcessCluster) -> None:
    asker, maker = await remade(cluster)

    written = await put(asker, 1, b'{"new":true}', key="k")

    assert document(await get(maker, 1)) == b'{"new":true}'
    for node in (asker, maker):
        again = await put(node, 1, b'{"new":true}', key="k")
        assert (again.replayed, again.version) == (True, written.version)


@pytest.mark.medium
@pytest.mark.parametrize("key", [None, "k"])
async def test_a_batch_goes_to_the_collection_that_has_the_name_now(cluster: InProcessCluster, key: str | None) -> None:
    asker, maker = await remade(cluster)
    items = [WriteItem(urn(number, name), b"{}") for number in NUMBERS for name in ("users", "orders")]

    results, _, _ = await asker.batches.write(BACKGROUND, WriteOp.PUT, items, key)

    assert [result.error for result in results] == [None] * len(items)
    assert {document(await get(maker, number)) for number in NUMBERS} == {b"{}"}
    if key is not None:
        for node in (asker, maker):
            assert (await node.batches.write(BACKGROUND, WriteOp.PUT, items, key))[:2] == (results, True)


async def test_a_batch_finds_what_is_in_the_new_collection_although_this_node_hears_of_it_only_meanwhile(
    cluster: InProcessCluster,
) -> None:
    asker, maker = await remade(cluster)
    await cluster.move(cluster.group_of(1), maker)
    await put(maker, 1, b'{"new":true}')
    calls = cluster.wires[asker.me.node_id].calls
    calls.clear()
    cluster.silent = lambda node_id, method: method == "shard.read"
    reading = asyncio.create_task(asker.batches.read(BACKGROUND, [urn(1)]))
    await cluster.until(lambda: (maker.me.node_id, "shard.read") in calls)

    await asker.catalog.confirm("app", "users")
    cluster.silent = lambda node_id, method: False

    ((_, stored, error),), _ = await reading
    assert error is None
    assert stored is not None
    assert values.document_of(stored) == b'{"new":true}'


async def test_a_batch_read_says_that_its_collection_was_dropped(cluster: InProcessCluster) -> None:
    asker, maker, _ = cluster.nodes.values()
    await put(asker, 1)
    hold_back(asker)
    await maker.changes.drop_collection("app", "users", NO_EXTRAS)

    ((_, _, error),), _ = await asker.batches.read(BACKGROUND, [urn(1)])

    assert error is not None
    assert error.code == ErrorCode.COLLECTION_NOT_FOUND


async def test_what_a_batch_has_written_is_said_although_the_catalog_cannot_be_asked_about_the_rest(
    cluster: InProcessCluster,
) -> None:
    asker, maker = await remade(cluster)
    await put(maker, 1, b'{"new":true}')
    other = urn(2, "orders")
    asker.catalog.confirm = mock.AsyncMock(  # type: ignore[method-assign]
        side_effect=ThemisServerError(ErrorCode.METADATA_UNAVAILABLE, "no leader")
    )

    wrote, _, _ = await asker.batches.write(
        BACKGROUND, WriteOp.PUT, [WriteItem(urn(1), b"{}"), WriteItem(other, b"{}")], None
    )
    read, _ = await asker.batches.read(BACKGROUND, [urn(1), other])

    assert [result.error and result.error.code for result in wrote] == [ErrorCode.METADATA_UNAVAILABLE, None]
    assert [error and error.code for _, _, error in read] == [ErrorCode.METADATA_UNAVAILABLE, None]


async def test_a_drop_reaches_every_shard_wherever_it_is_led(cluster: InProcessCluster) -> None:
    nodes = list(cluster.nodes.values())
    for group in range(1, 5):
        await cluster.move(group, nodes[group % 3])
    await nodes[0].batches.write(BACKGROUND, WriteOp.PUT, [WriteItem(urn(number), b"{}") for number in NUMBERS], None)
    collection = await nodes[1].collection(prefix().text)

    await nodes[1].changes.drop_collection("app", "users", NO_EXTRAS)

    assert await nodes[1].catalog.unfinished_drops() == []
    for replica in [cluster.leader(group).replicas.by_group[group] for group in range(1, 5)]:
        assert replica.stats(collection.id).entities == 0
        assert replica.page(collection.id, None, 10, 1000) == ([], False)
