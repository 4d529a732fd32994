"""The store contract suite against real etcd servers of two releases, with mutual TLS."""

from __future__ import annotations

import asyncio
import itertools
from collections.abc import AsyncIterator, Iterator

import pytest

from server.tests.etcd import EtcdCluster, Release, running
from server.tests.unit.inprocess import prefix as urn_prefix
from server.tests.unit.metadata.store_suite import LEASE_S, StoreSuite, watched
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.etcd import EtcdRewriter, EtcdStore
from themis_server.metadata.etcd.connection import Member, rpc
from themis_server.metadata.stores.protocol import Compacted, Put

LARGE = bytes(2 << 20)
_names = itertools.count(1)


class EtcdHarness:
    """Two nodes of a cluster that keeps its metadata in etcd."""

    def __init__(self, cluster: EtcdCluster) -> None:
        self.prefix = prefix = f"/themis/cluster-{next(_names)}"
        self.store = EtcdStore(cluster.settings(), prefix)
        self.other = EtcdStore(cluster.settings(), prefix)

    async def lapse(self) -> None:
        """Let a lease end: those that are to end a second earlier are gone before this one is."""
        lease = await self.store.grant_lease(LEASE_S + 1)
        start = await self.store.put("/last", b"", lease=lease)
        await watched(self.store, "/last", start, 1)

    async def forget(self) -> None:
        """Compact everything."""
        revision = (await self.store.list("/")).revision

        def compact(member: Member, allowed_s: float) -> object:
            return member.kv.Compact(rpc.CompactionRequest(revision=revision, physical=True), allowed_s)

        await self.store._connection.call(compact, idempotent=False)

    async def close(self) -> None:
        """Close both clients."""
        await self.store.close()
        await self.other.close()


@pytest.fixture(scope="module", params=["3.4", "3.6"])
def cluster(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdCluster]:
    release: Release = request.param
    with running(release, tmp_path_factory.mktemp("etcd")) as started:
        yield started


class TestEtcdStore(StoreSuite):
    """See `StoreSuite`."""

    @pytest.fixture
    async def harness(self, cluster: EtcdCluster) -> AsyncIterator[EtcdHarness]:
        harness = EtcdHarness(cluster)
        yield harness
        await harness.close()

    async def test_only_replaced_and_abandoned_large_values_are_collected(self, store, other):
        first = await store.put("/a", LARGE)
        await store.put("/a", LARGE + b"!")
        assert await store.transaction({"/a": first}, [Put("/b", LARGE)]) is None
        await other.collect_garbage()
        assert (await watched(other, "/a", first - 1, 1))[0].data == LARGE

        await other.collect_garbage()
        assert sum(len(one.data) for one in (await other.list("/overflow/")).values.values()) == len(LARGE) + 1
        assert (await other.get("/a")).data == LARGE + b"!"
        with pytest.raises(Compacted):
            await watched(other, "/a", first - 1, 1)

    async def test_a_writer_whose_chunks_were_collected_commits_nothing(self, store, other, monkeypatch):
        shrink = store._overflow.shrink

        async def stall(*arguments):
            shrunk = await shrink(*arguments)
            await other.collect_garbage()
            await other.collect_garbage()
            return shrunk

        monkeypatch.setattr(store._overflow, "shrink", stall)
        assert await store.transaction({}, [Put("/a", LARGE)]) is None
        assert await other.get("/a") is None

    async def test_a_large_catalog_is_written_back(self, cluster, harness):
        values = {f"/c/{number}": bytes([number]) * 20_000 for number in range(130)} | {"/c/large": LARGE}
        rewriter = EtcdRewriter(cluster.settings(), harness.prefix)
        await rewriter.change([Put(key, data) for key, data in values.items()])
        await rewriter.close()
        assert {key: one.data for key, one in (await harness.store.list("/c/")).values.items()} == values

    async def test_a_namespace_of_many_collections_is_dropped_at_one_revision(self, store):
        catalog = Catalog(store, auto_create_namespaces=True, auto_create_collections=True)
        await catalog.load()
        following = asyncio.create_task(catalog.follow())
        for number in range(65):
            await catalog.ensure(urn_prefix(f"c{number}"), 1)
        ids = await catalog.begin_drop_namespace("app", force=True)
        following.cancel()

        assert not (await store.list("/catalog/collections/")).values
        dropping = (await store.list("/catalog/dropping/")).values
        assert [one.revision for one in dropping.values()] == [catalog.changed_at] * 65
        await catalog.end_drop(ids)
        assert await catalog.unfinished_drops() == []
