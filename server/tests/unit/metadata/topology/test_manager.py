"""The topology manager: compare-and-swap, fencing, watching, and startup during a store outage."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager

import pytest
from msgspec.structs import replace

from server.tests.unit.inprocess import refused
from server.tests.unit.metadata.group import LaggingGroup
from server.tests.unit.metadata.world import node
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.stores.embedded import EmbeddedStore
from themis_server.metadata.stores.local_cache import InMemoryCache
from themis_server.metadata.stores.protocol import Delete, Put, Value, WatchEvent
from themis_server.metadata.topology import manager as keepers
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.manager import TopologyManager, load_or_create
from themis_server.metadata.topology.model import KEY, CurrentTopology, Node, Topology
from themis_server.storage.errors import DiskFull


@pytest.fixture(autouse=True)
def _at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(keepers, "_RETRY_S", 0.01)


class Cluster:
    """A cluster of one with a store on two nodes; `manager` is on the one whose replica lags."""

    def __init__(self) -> None:
        self.group = LaggingGroup()
        self.store: EmbeddedStore = self.group.followers[0].store
        self.local = InMemoryCache()

    async def start(self) -> None:
        fence = Fence(self.local)
        topology = await load_or_create(self.store, node(1), 2, 1, replicas=3, cluster="c", fence=fence)
        self.view = CurrentTopology(topology)
        self.manager = TopologyManager(self.store, self.view, fence, lambda: node(1))

    async def overwrite(self, topology: Topology) -> None:
        """Overwrite the stored topology directly, as a restored backup does."""
        await self.group.leader.store.put(KEY, topologies.encode(topology))


@pytest.fixture
async def cluster() -> Cluster:
    started = Cluster()
    await started.start()
    return started


@asynccontextmanager
async def following(cluster: Cluster) -> AsyncIterator[None]:
    task = asyncio.create_task(cluster.manager.follow())
    yield
    task.cancel()
    await asyncio.gather(task, return_exceptions=True)


async def until(condition: Callable[[], object]) -> None:
    async with asyncio.timeout(10):
        while not condition():
            await asyncio.sleep(0.002)


# Changing


async def test_concurrent_changes_each_get_their_own_epoch(cluster: Cluster) -> None:
    made = await asyncio.gather(
        *[cluster.manager.change(lambda t, n=n: transitions.admit(t, node(n))) for n in range(2, 8)]  # type: ignore[misc]
    )

    assert sorted(topology.epoch for topology in made) == [2, 3, 4, 5, 6, 7]
    assert cluster.view.epoch == 7
    assert {one.node_id for one in cluster.view.current.nodes} == {f"n00{n}" for n in range(1, 8)}


async def test_a_change_that_changes_nothing_writes_nothing(cluster: Cluster) -> None:
    before = await cluster.store.get(KEY)

    await cluster.manager.change(lambda topology: transitions.set_replicas(topology, 3))

    assert await cluster.store.get(KEY) == before


async def test_a_refused_change_is_refused(cluster: Cluster) -> None:
    await refused(
        cluster.manager.change(lambda topology: transitions.drain(topology, "n009")), ErrorCode.NODE_NOT_FOUND
    )


class UncertainStore(EmbeddedStore):
    """Reports one change as outcome_unknown, whether or not it was applied."""

    made = True
    told = False

    async def transaction(self, compares: dict[str, int], ops: Sequence[Put | Delete]) -> int | None:
        if self.told:
            return await super().transaction(compares, ops)
        self.told = True
        if self.made:
            await super().transaction(compares, ops)
        raise ThemisServerError(ErrorCode.OUTCOME_UNKNOWN, "nobody knows")


@pytest.mark.parametrize("made", [True, False])
async def test_a_change_with_an_unknown_outcome_is_applied_once(cluster: Cluster, made: bool) -> None:
    follower = cluster.group.followers[0]
    store = UncertainStore(follower.engine, cluster.group.change, follower.barrier)
    follower.store, store.made = store, made

    topology = await keepers.change(store, Fence(), lambda t: transitions.admit(t, node(2)))

    assert topology.epoch == 2
    stored = await store.get(KEY)
    assert stored is not None
    assert topologies.decode(stored.data) == topology


@pytest.mark.medium
async def test_an_outcome_that_cannot_be_checked_stays_unknown(cluster: Cluster) -> None:
    follower = cluster.group.followers[0]

    async def barrier() -> None:
        cluster.group.down = store.told
        await follower.barrier()

    store = UncertainStore(follower.engine, cluster.group.change, barrier)

    await refused(keepers.change(store, Fence(), lambda t: transitions.admit(t, node(2))), ErrorCode.OUTCOME_UNKNOWN)


class SlowStore(EmbeddedStore):
    """Returns the value from before `meanwhile` ran."""

    async def get(self, key: str, *, stale: bool = False) -> Value | None:
        stored = await super().get(key, stale=stale)
        await self.meanwhile()
        return stored

    async def meanwhile(self) -> None:
        """Let nothing happen."""


@pytest.mark.medium
async def test_a_late_response_is_not_mistaken_for_a_rollback(cluster: Cluster) -> None:
    leader = cluster.group.leader
    store = SlowStore(leader.engine, cluster.group.change, leader.barrier)
    fence = Fence()
    once = iter([True])

    async def others() -> None:
        if next(once, False):
            await keepers.change(leader.store, fence, lambda t: transitions.admit(t, node(2)))

    store.meanwhile = others  # type: ignore[method-assign]

    topology = await keepers.change(store, fence, lambda t: transitions.admit(t, node(3)))

    assert [one.node_id for one in topology.nodes] == ["n001", "n002", "n003"]
    assert not fence.rejection


# Following


async def test_a_change_of_another_node_reaches_the_view(cluster: Cluster) -> None:
    async with following(cluster):
        await keepers.change(cluster.group.leader.store, Fence(), lambda t: transitions.admit(t, node(2)))
        await until(lambda: cluster.view.epoch == 2)


async def test_a_snapshot_of_the_metadata_reaches_the_view(cluster: Cluster) -> None:
    follower = cluster.group.followers[0]
    async with following(cluster):
        await asyncio.sleep(0.02)
        cluster.group.held = True
        await keepers.change(cluster.group.leader.store, Fence(), lambda t: transitions.admit(t, node(2)))
        await asyncio.sleep(0.02)
        assert cluster.view.epoch == 1

        follower.take_snapshot_of(cluster.group.leader)
        follower.store.on_snapshot_installed()
        await until(lambda: cluster.view.epoch == 2)


class LateStore(EmbeddedStore):
    """Replays an old event late."""

    news: tuple[WatchEvent, ...] = ()

    async def watch(self, prefix: str, after_revision: int) -> AsyncIterator[WatchEvent]:
        for event in self.news:
            yield event
        self.news = ()
        async for event in super().watch(prefix, after_revision):
            yield event


async def test_a_late_watch_event_is_not_mistaken_for_a_rollback(cluster: Cluster) -> None:
    first = await cluster.store.get(KEY)
    assert first is not None
    await cluster.manager.change(lambda t: transitions.admit(t, node(2)))
    follower = cluster.group.followers[0]
    store = LateStore(follower.engine, cluster.group.change, follower.barrier)
    store.news = (WatchEvent(KEY, first.data, first.revision), WatchEvent(KEY, None, first.revision))
    cluster.manager._store = store
    refusals: list[str] = []
    cluster.manager.fence = RecordingFence(cluster.local, refusals)

    async with following(cluster):
        await until(lambda: not store.news)

    assert refusals == []


class RecordingFence(Fence):
    """Records every rejection."""

    def __init__(self, local: InMemoryCache, refusals: list[str]) -> None:
        self._refusals = refusals
        super().__init__(local)

    def __setattr__(self, name: str, value: object) -> None:
        if name == "refused" and value:
            self._refusals.append(str(value))
        super().__setattr__(name, value)


async def test_a_disk_that_is_full_for_a_while_does_not_end_the_watch(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(name: str, data: bytes) -> None:
        raise DiskFull("no space left on device")

    async with following(cluster):
        with monkeypatch.context() as patched:
            patched.setattr(cluster.local, "save", full)
            await refused(cluster.manager.change(lambda t: transitions.admit(t, node(2))), ErrorCode.OUTCOME_UNKNOWN)
            await asyncio.sleep(0.02)
            assert cluster.view.epoch == 1, "what was not noted is not acted upon"

        await until(lambda: cluster.view.epoch == 2)


async def test_a_node_brings_its_own_entry_up_to_date_when_the_store_is_back(cluster: Cluster) -> None:
    moved = replace(node(1), endpoint="http://elsewhere")
    cluster.group.down = True
    fence = Fence(cluster.local)
    topology = await load_or_create(cluster.store, moved, 2, 1, fence=fence, timeout_s=0.1)
    view = CurrentTopology(topology)
    task = asyncio.create_task(TopologyManager(cluster.store, view, fence, lambda: moved).follow())
    await asyncio.sleep(0.03)
    assert view.current.nodes[0].endpoint == node(1).endpoint

    cluster.group.down = False
    await until(lambda: view.current.nodes[0].endpoint == "http://elsewhere")
    task.cancel()


async def test_a_node_that_stops_lets_its_other_tasks_run(cluster: Cluster) -> None:
    """Long-polling clients are released at shutdown; the node's own watchers must keep waiting."""
    async with following(cluster):
        client = asyncio.create_task(cluster.view.wait_newer(cluster.view.epoch, 60))
        await asyncio.sleep(0.01)
        cluster.view.release()
        entered = 0

        def me() -> Node:
            nonlocal entered
            entered += 1
            return node(1)

        cluster.manager._me = me
        for _ in range(20):
            await asyncio.sleep(0)
        assert not await asyncio.wait_for(client, 1)
        assert entered == 0


async def test_a_node_that_was_removed_learns_it(cluster: Cluster) -> None:
    await cluster.manager.change(lambda topology: transitions.admit(topology, node(2)))
    async with following(cluster):
        gone = replace(cluster.view.current, epoch=9, nodes=cluster.view.current.nodes[1:], removed=("n001",))
        await cluster.overwrite(gone)
        await until(lambda: cluster.manager.excluded is not None)

    assert cluster.manager.excluded is not None
    assert cluster.manager.excluded.code == ErrorCode.NODE_REMOVED


# The fence


async def ahead(cluster: Cluster) -> Topology:
    """Bring the topology to epoch 3; return the one of epoch 2."""
    old = await cluster.manager.change(lambda topology: transitions.admit(topology, node(2)))
    await cluster.manager.change(lambda topology: transitions.admit(topology, node(3)))
    return old


async def test_an_older_topology_is_rejected_and_blocks_changes(cluster: Cluster) -> None:
    old = await ahead(cluster)
    async with following(cluster):
        await cluster.overwrite(old)
        await until(lambda: cluster.manager.fence.rejection)

        assert "metadata store is older than this node has seen" in cluster.manager.fence.rejection
        assert cluster.view.epoch == 3
        error = await refused(
            cluster.manager.change(lambda t: transitions.set_replicas(t, 5)), ErrorCode.METADATA_OUTDATED
        )
        assert "epoch 2" in error.detail


async def test_another_topology_of_the_same_epoch_is_refused(cluster: Cluster) -> None:
    await ahead(cluster)
    await cluster.overwrite(replace(cluster.view.current, replicas=9))

    await refused(cluster.manager.change(lambda t: transitions.set_replicas(t, 5)), ErrorCode.METADATA_OUTDATED)


async def test_the_topology_of_another_cluster_is_refused(cluster: Cluster) -> None:
    await cluster.overwrite(replace(cluster.view.current, epoch=99, cluster="another"))

    error = await refused(cluster.manager.change(lambda t: t), ErrorCode.METADATA_OUTDATED)

    assert "another cluster" in error.detail


async def test_an_empty_store_is_rejected_and_not_reinitialized(cluster: Cluster) -> None:
    cluster.group = LaggingGroup()
    cluster.store = cluster.group.followers[0].store

    await cluster.start()

    assert cluster.view.epoch == 1
    assert "it has no topology" in cluster.manager.fence.rejection
    assert await cluster.group.leader.store.get(KEY) is None


async def test_the_fence_outlasts_a_restart(cluster: Cluster) -> None:
    old = await ahead(cluster)
    await cluster.overwrite(old)

    await cluster.start()

    assert cluster.view.epoch == 3
    assert cluster.manager.fence.rejection


async def test_a_repaired_store_is_accepted_again(cluster: Cluster) -> None:
    old = await ahead(cluster)
    newest = cluster.view.current
    async with following(cluster):
        await cluster.overwrite(old)
        await until(lambda: cluster.manager.fence.rejection)
        await cluster.overwrite(newest)
        await until(lambda: not cluster.manager.fence.rejection)

    assert (await cluster.manager.change(lambda t: transitions.set_replicas(t, 5))).epoch == 4


# Starting without the store


async def test_a_node_starts_from_its_cache_while_the_metadata_has_no_leader(cluster: Cluster) -> None:
    cluster.group.down = True

    await cluster.start()

    assert cluster.view.epoch == 1
    await refused(cluster.manager.change(lambda t: transitions.set_replicas(t, 5)), ErrorCode.NO_LEADER)


async def test_a_new_node_does_not_start_without_the_metadata() -> None:
    cluster = Cluster()
    cluster.group.down = True

    await refused(cluster.start(), ErrorCode.NO_LEADER)


class RejectingStore(EmbeddedStore):
    """Rejects changes with a transient error."""

    code = ErrorCode.DISK_FULL

    async def transaction(self, compares: dict[str, int], ops: Sequence[Put | Delete]) -> int | None:
        raise ThemisServerError(self.code, "not now")


@pytest.mark.parametrize("code", [ErrorCode.DISK_FULL, ErrorCode.SHUTTING_DOWN, ErrorCode.TOPOLOGY_CONFLICT])
async def test_a_transient_store_error_does_not_exclude_the_node(cluster: Cluster, code: ErrorCode) -> None:
    follower = cluster.group.followers[0]
    store = RejectingStore(follower.engine, cluster.group.change, follower.barrier)
    store.code = code
    moved = replace(node(1), endpoint="http://elsewhere")
    fence = Fence(cluster.local)

    view = CurrentTopology(await load_or_create(store, moved, 2, 1, fence=fence))
    manager = TopologyManager(store, view, fence, lambda: moved)
    await refused(manager._update_entry(), code)

    assert view.epoch == 1
    assert manager.excluded is None


async def test_a_node_that_was_removed_while_it_was_away_does_not_start(cluster: Cluster) -> None:
    await cluster.overwrite(replace(cluster.view.current, epoch=2, nodes=(node(2),), removed=("n001",)))

    await refused(cluster.start(), ErrorCode.NODE_REMOVED)
