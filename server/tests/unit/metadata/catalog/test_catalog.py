from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator

import msgspec
import pytest

from server.tests.unit.inprocess import InProcess, prefix, refused
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import within_namespace
from themis_server.gateway.ddl.graphs import GraphChanges
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, TransactionExtras, begin_removal
from themis_server.metadata.catalog.graphs import EdgeDefinition, GraphRecord
from themis_server.metadata.catalog.records import CollectionOptions, NamespaceOptions
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.metadata.stores import embedded, limits
from themis_server.metadata.stores.protocol import Put

USERS = prefix("users")


@pytest.fixture
async def node() -> AsyncIterator[InProcess]:
    async with InProcess() as started:
        yield started


@pytest.fixture
def catalog(node: InProcess) -> Catalog:
    return node.catalog


# The first write


@pytest.mark.medium
async def test_a_first_write_creates_the_namespace_and_collection(catalog: Catalog) -> None:
    collection = await catalog.ensure(USERS, 5)

    assert (collection.namespace, collection.name, collection.record.model) == ("app", "users", "document")
    assert catalog.namespace("app").record.created_ms == collection.record.created_ms == 5
    assert catalog.by_prefix[USERS.text] is collection


async def test_two_first_writes_at_once_create_one_collection(catalog: Catalog) -> None:
    collections = await asyncio.gather(*[catalog.ensure(USERS, 5) for _ in range(10)])

    assert {collection.id for collection in collections} == {1}
    assert list(catalog.collections["app"]) == ["users"]


async def test_many_collections_created_at_once_have_ids_of_their_own(catalog: Catalog) -> None:
    collections = await asyncio.gather(*[catalog.ensure(prefix(f"c{n}"), 5) for n in range(10)])

    assert sorted(collection.id for collection in collections) == list(range(1, 11))


async def test_two_models_race_for_a_name_and_one_fails(catalog: Catalog) -> None:
    results = await asyncio.gather(
        catalog.ensure(prefix(model="document"), 5), catalog.ensure(prefix(model="graph"), 5), return_exceptions=True
    )

    (error,) = [result for result in results if isinstance(result, ThemisServerError)]
    assert error.code == ErrorCode.COLLECTION_MODEL_MISMATCH
    assert len(catalog.collections["app"]) == 1


@pytest.mark.parametrize(("namespaces", "collections"), [(True, False), (False, True)])
async def test_without_auto_creation_a_first_write_is_not_found(namespaces: bool, collections: bool) -> None:
    async with InProcess(auto_create_namespaces=namespaces, auto_create_collections=collections) as node:
        await refused(node.catalog.ensure(USERS, 5), ErrorCode.NAMESPACE_NOT_FOUND)

        assert node.catalog.namespaces == {}


async def test_a_namespace_can_disable_auto_creation(catalog: Catalog) -> None:
    await catalog.create_namespace("app", NamespaceOptions(auto_create_collections=False), 5)

    await refused(catalog.ensure(USERS, 5), ErrorCode.COLLECTION_NOT_FOUND)
    await catalog.create_collection(USERS, CollectionOptions(), 5)

    assert (await catalog.ensure(USERS, 5)).id == 1


# Looking up


async def test_not_found_errors_name_the_missing_object(catalog: Catalog) -> None:
    with pytest.raises(ThemisServerError) as no_namespace:
        catalog.resolve(USERS)
    await catalog.create_namespace("app", NamespaceOptions(), 5)
    with pytest.raises(ThemisServerError) as no_collection:
        catalog.resolve(USERS)

    assert no_namespace.value.code == ErrorCode.NAMESPACE_NOT_FOUND
    assert no_collection.value.code == ErrorCode.COLLECTION_NOT_FOUND


async def test_a_name_is_unique_in_its_namespace_whatever_the_model(catalog: Catalog) -> None:
    await catalog.ensure(prefix(model="document"), 5)

    error = await refused(catalog.ensure(prefix(model="graph"), 5), ErrorCode.COLLECTION_MODEL_MISMATCH)
    await catalog.ensure(prefix(namespace="other", model="graph"), 5)

    assert error.fields["expected"] == "document"


async def test_options_determine_cache_control(catalog: Catalog) -> None:
    collection = await catalog.create_collection(USERS, CollectionOptions(), 5)
    cached = await catalog.alter_collection("app", "users", CollectionOptions(cache_max_age_s=60), 0)

    assert collection.cache_control == "private, no-cache"
    assert cached.cache_control == catalog.by_prefix[USERS.text].cache_control == "private, max-age=60"
    assert cached.id == collection.id


# Changing


async def test_what_exists_is_not_created_again(catalog: Catalog) -> None:
    await catalog.create_collection(USERS, CollectionOptions(), 5)

    await refused(catalog.create_namespace("app", NamespaceOptions(), 5), ErrorCode.NAMESPACE_EXISTS)
    await refused(catalog.create_collection(USERS, CollectionOptions(), 5), ErrorCode.COLLECTION_EXISTS)
    await refused(
        catalog.create_collection(prefix(model="graph"), CollectionOptions(), 5), ErrorCode.COLLECTION_MODEL_MISMATCH
    )


async def test_one_of_two_concurrent_alterations_gets_a_conflict(catalog: Catalog) -> None:
    await catalog.create_collection(USERS, CollectionOptions(), 5)

    results = await asyncio.gather(
        *[catalog.alter_collection("app", "users", CollectionOptions(description=text), 0) for text in "ab"],
        return_exceptions=True,
    )

    (error,) = [result for result in results if isinstance(result, ThemisServerError)]
    assert error.code == ErrorCode.METADATA_CONFLICT
    assert error.retryable(with_key=False)


async def test_transaction_extras_commit_atomically_with_the_change(node: InProcess) -> None:
    await node.catalog.create_namespace("app", NamespaceOptions(), 5, TransactionExtras({}, (Put("/beside", b"1"),)))

    beside, namespace = await node.store.get("/beside"), node.catalog.namespace("app")

    assert beside is not None
    assert beside.revision == namespace.revision


async def test_a_drop_removes_the_name_at_once_and_records_the_id_for_cleanup(catalog: Catalog) -> None:
    collection = await catalog.ensure(USERS, 5)

    ids = await catalog.begin_drop_collection("app", "users")

    assert ids == [collection.id] == await catalog.unfinished_drops()
    assert USERS.text not in catalog.by_prefix
    await catalog.end_drop(ids)
    assert await catalog.unfinished_drops() == []


async def test_a_collection_of_the_same_name_has_a_new_id(node: InProcess) -> None:
    first = await node.catalog.ensure(USERS, 5)
    await node.catalog.begin_drop_collection("app", "users")
    await node.crash()

    again = await node.catalog.ensure(prefix(model="graph"), 5)

    assert again.id > first.id


async def test_a_namespace_with_collections_is_dropped_by_force_only(catalog: Catalog) -> None:
    for name in ("users", "orders"):
        await catalog.ensure(prefix(name), 5)

    await refused(catalog.begin_drop_namespace("app", force=False), ErrorCode.NAMESPACE_NOT_EMPTY)
    ids = await catalog.begin_drop_namespace("app", force=True)

    assert sorted(ids) == sorted(await catalog.unfinished_drops()) == [1, 2]
    assert (catalog.namespaces, catalog.collections, catalog.by_prefix) == ({}, {}, {})


async def test_an_empty_namespace_is_dropped_without_force(catalog: Catalog) -> None:
    await catalog.create_namespace("app", NamespaceOptions(), 5)

    assert await catalog.begin_drop_namespace("app", force=False) == []

    assert catalog.namespaces == {}


@pytest.mark.parametrize("force", [True, False])
@pytest.mark.parametrize("collections_before", [0, 1])
async def test_a_collection_created_while_its_namespace_is_dropped_is_never_left_without_one(
    node: InProcess, force: bool, collections_before: int
) -> None:
    catalog = node.catalog
    await catalog.create_namespace("app", NamespaceOptions(auto_create_collections=False), 5)
    for number in range(collections_before):
        await catalog.create_collection(prefix(f"c{number}", namespace="elsewhere"), CollectionOptions(), 5)

    await asyncio.gather(
        catalog.create_collection(USERS, CollectionOptions(), 5),
        catalog.begin_drop_namespace("app", force=force),
        return_exceptions=True,
    )

    await node.crash()
    assert set(node.catalog.collections) <= set(node.catalog.namespaces)


async def test_dropping_what_is_not_there_is_not_found(catalog: Catalog) -> None:
    await refused(catalog.begin_drop_namespace("app", force=True), ErrorCode.NAMESPACE_NOT_FOUND)
    await catalog.create_namespace("app", NamespaceOptions(), 5)
    await refused(catalog.begin_drop_collection("app", "users"), ErrorCode.COLLECTION_NOT_FOUND)


# Keeping current


async def test_a_restart_brings_the_catalog_back(node: InProcess) -> None:
    collection = await node.catalog.create_collection(USERS, CollectionOptions(description="people"), 5)
    before = node.catalog.namespace("app")

    await node.crash()

    assert node.catalog.collection("app", "users") == collection
    assert node.catalog.namespace("app") == before


async def test_another_node_sees_a_change_through_its_watch(node: InProcess) -> None:
    other = Catalog(node.store, auto_create_namespaces=True, auto_create_collections=True)
    await other.load()
    watch = asyncio.create_task(other.follow())

    collection = await node.catalog.ensure(USERS, 5)
    await node.catalog.begin_drop_collection("app", "users")
    again = await node.catalog.ensure(USERS, 5)
    await asyncio.wait_for(other.wait_for_revision(again.revision), 10)

    assert other.by_prefix[USERS.text] == again != collection
    watch.cancel()


async def test_a_catalog_that_fell_too_far_behind_reads_everything_again(
    node: InProcess, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(embedded, "_RETAINED_EVENTS", 4)
    await node.catalog.ensure(prefix("gone"), 5)
    await node.crash()
    other = Catalog(node.store, auto_create_namespaces=True, auto_create_collections=True)
    await other.load()
    await node.catalog.begin_drop_collection("app", "gone")
    for number in range(5):
        last = await node.catalog.ensure(prefix(f"c{number}"), 5)

    watch = asyncio.create_task(other.follow())
    await asyncio.wait_for(other.wait_for_revision(last.revision), 10)

    assert other.collections == node.catalog.collections
    assert other.by_prefix == node.catalog.by_prefix
    watch.cancel()


# Graphs


async def test_a_namespace_takes_its_graphs_along(node: InProcess, catalog: Catalog) -> None:
    await catalog.ensure(USERS, 5)
    changes = GraphChanges(catalog, node.gateway.references)
    record = GraphRecord((EdgeDefinition("knows", ("users",), ("users",)),), ("cities",), 5)
    await changes.create("app", "friends", record, NO_EXTRAS)
    assert [found.record.model for _, found in sorted(catalog.collections["app"].items())] == [
        "document",
        "graph",
        "document",
    ]

    await catalog.begin_drop_namespace("app", force=True)
    await catalog.load()

    assert not catalog.graphs.in_namespace("app")


async def test_a_graph_is_created_once(node: InProcess, catalog: Catalog) -> None:
    await catalog.ensure(USERS, 5)
    record = GraphRecord((), (), 5)
    attempts = [
        GraphChanges(catalog, node.gateway.references).create("app", "friends", record, NO_EXTRAS) for _ in range(3)
    ]
    results = await asyncio.gather(*attempts, return_exceptions=True)

    errors = [result for result in results if isinstance(result, ThemisServerError)]
    assert [error.code for error in errors] == [ErrorCode.GRAPH_EXISTS] * 2


@pytest.mark.parametrize("turns", range(0, 40, 2))
async def test_a_saved_query_does_not_outlive_a_concurrent_drop(turns: int) -> None:
    async with InProcess() as node:
        catalog = node.catalog
        await catalog.create_namespace("app", NamespaceOptions(), 1)
        record = QueryRecord(title="", text="RETURN 1", params="{}", view="table", changed_ms=1)
        put, guard = Put(catalog.queries.key("app", "q"), msgspec.json.encode(record)), within_namespace(catalog, "app")
        drop = asyncio.create_task(catalog.begin_drop_namespace("app", force=True))
        for _ in range(turns):
            await asyncio.sleep(0)
        await asyncio.gather(catalog.commit({}, [put], guard), drop, return_exceptions=True)
        assert bool(catalog.queries.in_namespace("app")) == ("app" in catalog.namespaces)


async def test_more_drops_end_than_fit_a_transaction(node, monkeypatch):
    await node.store.transaction({}, [begin_removal(number) for number in range(1, 400)])
    monkeypatch.setattr(limits, "REQUEST_BYTES_MAX", 10_000)
    await node.catalog.end_drop(await node.catalog.unfinished_drops())
    assert await node.catalog.unfinished_drops() == []
