"""The embedded store, and the catalog on it, on a node whose replica of group 0 lags behind the leader's."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable
from unittest.mock import AsyncMock, MagicMock

import pytest

from server.tests.unit.inprocess import prefix, refused
from server.tests.unit.metadata.group import LaggingGroup
from server.tests.unit.metadata.store_suite import take_events
from themis_server._generated.urn import UrnPrefix
from themis_server.clock import SystemClock
from themis_server.coordinator.endpoints.graph_search import GraphSearch
from themis_server.coordinator.endpoints.vector_search import VectorSearch
from themis_server.errors import ErrorCode
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog import catalog as catalogs
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.records import CollectionOptions, NamespaceOptions
from themis_server.metadata.stores.local_cache import CachingStore, InMemoryCache
from themis_server.metadata.stores.protocol import Compacted, Put, WatchEvent
from themis_server.security.rights import NOBODY
from themis_server.statemachine import meta
from themis_server.storage.errors import DiskFull

USERS = prefix("users")


@pytest.fixture
def group() -> LaggingGroup:
    return LaggingGroup()


async def test_a_current_read_waits_for_the_local_replica_and_a_stale_one_does_not(group: LaggingGroup) -> None:
    store = group.followers[0].store
    await group.leader.store.put("/a", b"1")

    assert await store.get("/a", stale=True) is None
    assert (await store.list("/", stale=True)).values == {}
    current = await store.get("/a")
    assert current is not None
    assert current.data == b"1"


async def test_without_a_leader_a_current_read_is_refused_and_a_stale_one_is_not(group: LaggingGroup) -> None:
    await group.leader.store.put("/a", b"1")
    group.down = True

    await refused(group.leader.store.get("/a"), ErrorCode.NO_LEADER)
    await refused(group.leader.store.list("/"), ErrorCode.NO_LEADER)
    await refused(group.leader.store.put("/a", b"2"), ErrorCode.NO_LEADER)
    assert await group.leader.store.get("/a", stale=True) is not None


async def test_a_change_is_applied_locally_when_it_returns(group: LaggingGroup) -> None:
    store = group.followers[0].store

    revision = await store.put("/a", b"1")

    assert await store.get("/a", stale=True) is not None
    assert await take_events(store.watch("/", revision - 1), 1) == [WatchEvent("/a", b"1", revision)]


async def test_a_failed_transaction_waits_for_the_conflicting_change(group: LaggingGroup) -> None:
    store = group.followers[0].store
    await group.leader.store.put("/a", b"1")

    assert await store.transaction({"/a": 0}, [Put("/a", b"2")]) is None

    known = await store.get("/a", stale=True)
    assert known is not None
    assert known.data == b"1"


async def test_a_change_that_does_not_arrive_locally_has_an_unknown_outcome() -> None:
    group = LaggingGroup(catch_up_s=0.05)
    group.held = True

    await refused(group.followers[0].store.put("/a", b"1"), ErrorCode.OUTCOME_UNKNOWN)

    assert await group.leader.store.get("/a") is not None


async def test_a_transaction_that_changes_nothing_is_answered(group: LaggingGroup) -> None:
    assert await group.followers[0].store.transaction({}, []) is not None


async def test_a_watch_over_an_installed_snapshot_is_compacted_and_a_new_one_goes_on(group: LaggingGroup) -> None:
    follower = group.followers[0]
    start = await follower.store.put("/a", b"0")
    watching = asyncio.ensure_future(anext(follower.store.watch("/", start)))
    await asyncio.sleep(0)
    group.held = True
    await group.leader.store.put("/a", b"1")
    await group.leader.store.put("/a", b"2")

    follower.take_snapshot_of(group.leader)
    follower.store.on_snapshot_installed()

    with pytest.raises(Compacted):
        await watching
    listing = await follower.store.list("/")
    assert listing.values["/a"].data == b"2"
    group.held = False
    revision = await follower.store.put("/a", b"3")
    assert await take_events(follower.store.watch("/", listing.revision), 1) == [WatchEvent("/a", b"3", revision)]


async def test_a_gap_in_what_is_published_is_noticed(group: LaggingGroup) -> None:
    follower = group.followers[0]
    start = await follower.store.put("/a", b"0")
    group.held = True
    await group.leader.store.put("/a", b"1")
    follower.take_snapshot_of(group.leader)  # without a notification
    group.held = False
    revision = await follower.store.put("/a", b"2")

    with pytest.raises(Compacted):
        await anext(follower.store.watch("/", start))
    assert await take_events(follower.store.watch("/", revision - 1), 1) == [WatchEvent("/a", b"2", revision)]


async def test_changes_from_before_the_store_was_created_are_not_published_again(group: LaggingGroup) -> None:
    store = group.leader.store
    revision = await store.put("/a", b"1")

    store.publish([meta.MetadataChange("/a", b"1", revision)])

    assert [event.data for event in await take_events(store.watch("/", revision - 1), 1)] == [b"1"]
    assert len(store._events) == 1


# The catalog


@pytest.fixture
async def pair(group: LaggingGroup) -> AsyncIterator[tuple[Catalog, Catalog]]:
    """The catalog on the leader's node and on the follower's."""
    made = [
        Catalog(member.store, auto_create_namespaces=True, auto_create_collections=True)
        for member in (group.leader, group.followers[0])
    ]
    for catalog in made:
        await catalog.load()
    tasks = [asyncio.create_task(catalog.follow()) for catalog in made]
    yield made[0], made[1]
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)


async def test_a_node_whose_replica_lags_sees_its_own_changes(pair: tuple[Catalog, Catalog]) -> None:
    _, lagging = pair

    created = await lagging.create_collection(USERS, CollectionOptions(), 5)
    altered = await lagging.alter_collection("app", "users", CollectionOptions(description="people"), 0)

    assert lagging.resolve(USERS) == altered
    assert altered.id == created.id


async def test_a_lagging_node_reports_the_conflicting_change(
    group: LaggingGroup, pair: tuple[Catalog, Catalog]
) -> None:
    leading, lagging = pair
    await leading.create_namespace("app", NamespaceOptions(), 5)

    await refused(lagging.create_namespace("app", NamespaceOptions(), 5), ErrorCode.NAMESPACE_EXISTS)


async def test_first_writes_on_both_nodes_make_one_collection_each(pair: tuple[Catalog, Catalog]) -> None:
    made = await asyncio.gather(
        *[catalog.ensure(prefix(name), 5) for name in ("a", "b", "c") for catalog in pair for _ in range(3)]
    )

    assert len({collection.id for collection in made}) == 3


async def test_a_change_seen_too_late_has_an_unknown_outcome(
    monkeypatch: pytest.MonkeyPatch, pair: tuple[Catalog, Catalog]
) -> None:
    leading, _ = pair
    with pytest.raises(Exception, match="has not seen the change"):
        await leading.wait_for_revision(1000, 0.01)


async def test_the_catalog_is_unchanged_during_an_outage_and_resumes_later(
    monkeypatch: pytest.MonkeyPatch, group: LaggingGroup, pair: tuple[Catalog, Catalog]
) -> None:
    monkeypatch.setattr(catalogs, "_RETRY_S", 0.01)
    leading, lagging = pair
    await lagging.create_collection(USERS, CollectionOptions(), 5)
    group.down = True

    assert lagging.resolve(USERS).name == "users"
    await refused(lagging.create_namespace("other", NamespaceOptions(), 5), ErrorCode.NO_LEADER)

    group.down = False
    made = await lagging.create_namespace("other", NamespaceOptions(), 5)
    await leading.wait_for_revision(made.revision)
    assert leading.namespace("other")


# The copy of the last state


async def test_the_cache_serves_only_stale_listings_during_an_outage(group: LaggingGroup) -> None:
    local = InMemoryCache()
    remembering = CachingStore(group.leader.store, local, "/catalog/")
    await remembering.put("/catalog/a", b"1")
    await remembering.list("/catalog/")
    remembering.flush()

    assert set(local.values) == {"catalog"}
    group.down = True
    await refused(remembering.list("/catalog/"), ErrorCode.NO_LEADER)


async def test_a_copy_follows_the_watch_of_its_prefix(group: LaggingGroup) -> None:
    local = InMemoryCache()
    store = group.leader.store
    remembering = CachingStore(store, local, "/catalog/")
    await store.put("/catalog/a", b"1")
    await store.put("/catalog/b", b"1")
    listing = await remembering.list("/catalog/")
    events = remembering.watch("/catalog/", listing.revision)
    await store.delete("/catalog/a")
    revision = await store.put("/catalog/c", b"2")
    await take_events(events, 2)
    remembering.flush()

    kept = CachingStore(store, local, "/catalog/")._cached_listing()
    assert kept is not None
    assert (sorted(kept.values), kept.revision) == (["/catalog/b", "/catalog/c"], revision)


class SmallDisk(InMemoryCache):
    """A cache on a disk that is initially full."""

    full = True
    tried = 0

    def save(self, name: str, data: bytes) -> None:
        self.tried += 1
        if self.full:
            raise DiskFull("no space left")
        super().save(name, data)


async def until(condition: Callable[[], object]) -> None:
    async with asyncio.timeout(5):
        while not condition():
            await asyncio.sleep(0.01)


@pytest.mark.medium
async def test_a_copy_is_saved_as_soon_as_there_is_space(group: LaggingGroup) -> None:
    local = SmallDisk()
    await CachingStore(group.leader.store, local, "/catalog/").list("/catalog/")
    await until(lambda: local.tried == 1)
    assert local.values == {}

    local.full = False
    await until(lambda: "catalog" in local.values)


@pytest.mark.medium
async def test_a_full_disk_keeps_no_node_from_stopping(group: LaggingGroup) -> None:
    local = SmallDisk()
    remembering = CachingStore(group.leader.store, local, "/catalog/")
    await remembering.list("/catalog/")

    remembering.flush()
    await asyncio.sleep(1)

    assert local.tried == 1, "the disk is closed after the flush"


async def test_searches_in_all_collections_include_one_that_the_node_has_not_heard_of(
    pair: tuple[Catalog, Catalog],
) -> None:
    leading, lagging = pair
    await lagging.create_collection(USERS, CollectionOptions(), 5)
    catalog_sync = CatalogSync(lagging, lambda: False, SystemClock())
    gateway = Gateway(
        catalog_sync,
        MagicMock(),
        SystemClock(),
        MagicMock(),
        jobs=MagicMock(),
        ingestion=MagicMock(),
        response_bytes_max=1 << 20,
        request_timeout_s=10.0,
    )
    found = {"urn": "u", "score": 1.0}
    queries = AsyncMock()
    queries.rows.side_effect = [["users/b"], [found]]

    await leading.create_collection(UrnPrefix("graph", "app", "knows"), CollectionOptions(), 6)
    reached = await GraphSearch(gateway, queries).traverse(
        NOBODY, "users/a", namespace="app", edges=None, direction="any", depth_min=1, depth_max=1, limit=None
    )
    await leading.create_collection(UrnPrefix("vector", "app", "songs"), CollectionOptions(), 7)
    nearest = await VectorSearch(gateway, queries).nearest(
        NOBODY, [1.0], k=1, where={}, namespace="app", collection=None, attribute="v", metric="l2", recall=1
    )

    assert (reached, nearest) == (["users/b"], [found])
