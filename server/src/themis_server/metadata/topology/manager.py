"""Loads the topology at startup, watches it, and changes it by compare-and-swap.

store --watch--> fence --> view (used for routing)
change(transition): read -> fence -> transition -> compare-and-swap -> fence -> view
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import suppress

from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.metadata.stores.protocol import Compacted, MetadataStore, Put, Value
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.model import KEY, CurrentTopology, Node, Topology
from themis_server.observability.log import get_logger

_ATTEMPTS_MAX = 16
_RETRY_S = 0.5
_ENTRY_CHECK_S = 60.0
_LOAD_TIMEOUT_S = 5.0
_EXCLUDED = {
    ErrorCode.NODE_REMOVED,
    ErrorCode.NODE_NOT_FOUND,
    ErrorCode.DUPLICATE_NODE,
    ErrorCode.VERSION_UNSUPPORTED,
}
"""Errors that mean the topology excludes this node; any other error may be transient."""

Transition = Callable[[Topology], Topology]

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


async def change(store: MetadataStore, fence: Fence, transition: Transition) -> Topology:
    """Apply a transition to the stored topology, retrying on conflicts, and return the result.

    Args:
        store: Holds the topology.
        fence: Rejects a rolled-back store.
        transition: Returns the next topology, or the same object if nothing changes; may raise a
            `ThemisServerError`. Called again after each conflict.

    Raises:
        ThemisServerError: metadata_outdated, topology_conflict, outcome_unknown, or any error of the transition or
            the store.
    """
    for _ in range(_ATTEMPTS_MAX):
        stored = await _read(store, fence)
        known = _validated(fence, stored)
        assert stored is not None
        updated = transition(known)
        if updated is known:
            return known
        if updated.epoch != known.epoch + 1:
            raise AssertionError(f"a transition from epoch {known.epoch} led to {updated.epoch}")
        data = topologies.encode(updated)
        if await _compare_and_swap(store, stored, data):
            _persist(fence, data)
            return updated
    raise _conflict()


async def load_or_create(
    store: MetadataStore,
    node: Node,
    shard_count: int,
    virtual_nodes: int,
    *,
    replicas: int = 1,
    cluster: str = "",
    embedded: bool = True,
    fence: Fence | None = None,
    may_finalize: bool = True,
    timeout_s: float = _LOAD_TIMEOUT_S,
) -> Topology:
    """Return the topology with `node`'s entry updated; on an empty store, create a single-node cluster.

    If the store times out or is rejected, a node that has seen a topology before starts with that one, and
    `TopologyManager.follow` keeps retrying.

    Args:
        store: Holds the topology.
        node: This node.
        shard_count: The number of shards of a new cluster.
        virtual_nodes: Ring tokens per shard of a new cluster.
        replicas: Voters per shard of a new cluster.
        cluster: The random id of a new cluster.
        embedded: Whether the cluster uses the embedded metadata store.
        fence: Holds the last topology that this node saw.
        may_finalize: Whether a single node finalizes its upgrade.
        timeout_s: How long to wait for the store.

    Raises:
        ThemisServerError: node_not_found, node_removed or duplicate_node if the cluster exists and this node is not
            a member; any store error if this node has never seen a topology.
    """
    fence = Fence() if fence is None else fence

    def first() -> Topology:
        return topologies.initial(
            node, shard_count, virtual_nodes, replicas=replicas, cluster=cluster, embedded=embedded
        )

    try:
        async with asyncio.timeout(timeout_s):
            if fence.seen is None:
                await _create(store, fence, first)
            known = await change(store, fence, lambda known: transitions.enter(known, node))
            if len(known.nodes) > 1 or not may_finalize:
                return known
            return await change(store, fence, transitions.raise_release)  # there are no others to wait for
    except (ThemisServerError, TimeoutError) as error:
        if isinstance(error, ThemisServerError) and error.code in _EXCLUDED:
            raise
        last = await _local_topology(store, fence)
        if last is None or not last.tokens:
            raise
        _log.warning("topology.store.unreachable", why=str(error) or "the request timed out", epoch=last.epoch)
        return last


class TopologyManager:
    """Keeps a node's view of the topology current, and changes the stored topology. Event loop only.

    Args:
        store: Holds the topology.
        view: The topology used for routing.
        fence: Holds the last topology that this node saw.
        me: Returns this node's desired topology entry.
    """

    def __init__(self, store: MetadataStore, view: CurrentTopology, fence: Fence, me: Callable[[], Node]) -> None:
        self._store = store
        self._view = view
        self._me = me
        self.fence = fence
        self.excluded: ThemisServerError | None = None
        """Set if this node is no longer a member, for example because it was removed while down."""

    async def change(self, transition: Transition) -> Topology:
        """Change the stored topology (see the function `change`) and update the view immediately."""
        topology = await change(self._store, self.fence, transition)
        self._view.update(topology)
        return topology

    async def change_with(
        self, key: str, transition: Callable[[Topology, bytes | None], tuple[Topology, bytes | None]]
    ) -> tuple[Topology, bytes | None]:
        """Like `change`, for the topology and the value at `key` (None while there is none) in one transaction."""
        for _ in range(_ATTEMPTS_MAX):
            other = await self._store.get(key)
            stored = await _read(self._store, self.fence)
            known, before = _validated(self.fence, stored), None if other is None else other.data
            assert stored is not None
            updated, after = transition(known, before)
            data = None if updated is known else topologies.encode(updated)
            puts = [Put(at, new) for at, new in ((KEY, data), (key, after)) if new is not None and new != before]
            revisions = {KEY: stored.revision, key: 0 if other is None else other.revision}
            if not puts or await self._store.transaction(revisions, puts) is not None:
                if data is not None:
                    _persist(self.fence, data)
                self._view.update(updated)
                return updated, after
        raise _conflict()

    async def follow(self) -> None:
        """Watch the stored topology until canceled; a topology rejected by the fence does not reach the view."""
        # Update the entry concurrently, not first: a node that cannot update it yet must still follow changes, or it
        # may never learn the addresses of the quorum that the update needs.
        entry_task = asyncio.create_task(self._maintain_entry(), name="topology-entry")
        try:
            await self._follow()
        finally:
            entry_task.cancel()

    async def _maintain_entry(self) -> None:
        while True:
            try:
                await self._update_entry()
            except ThemisServerError as error:
                _log.warning("topology.entry.failed", why=str(error))
                await asyncio.sleep(_RETRY_S)
                continue
            with suppress(TimeoutError):
                async with asyncio.timeout(_ENTRY_CHECK_S):
                    await self._view.newer(self._view.epoch)

    async def _follow(self) -> None:
        while True:
            try:
                listing = await self._store.list(KEY, stale=True)
                await self._apply(listing.values.get(KEY))
                async for event in self._store.watch(KEY, listing.revision):
                    if event.key == KEY:
                        await self._apply(None if event.data is None else Value(event.data, event.revision))
            except Compacted:
                continue
            except ThemisServerError as error:
                if error.code == ErrorCode.METADATA_OUTDATED:
                    self.fence.mark_outdated(error.detail)
                _log.warning("topology.follow.failed", why=str(error))
            await asyncio.sleep(_RETRY_S)

    async def _update_entry(self) -> None:
        """Update this node's topology entry if it is out of date."""
        me = self._me()
        known = self._view.current.node(me.node_id)
        if known is not None and transitions.enter(self._view.current, me) is self._view.current:
            return
        try:
            self._view.update(await change(self._store, self.fence, lambda topology: transitions.enter(topology, me)))
            self.excluded = None
        except ThemisServerError as error:
            if error.code in _EXCLUDED:
                self.excluded = error
            raise

    async def _apply(self, stored: Value | None) -> None:
        if self.fence.would_reject(None if stored is None else stored.data):
            # A watch event may be older than a change that this node made since. Only a fresh read can show that the
            # store was rolled back.
            stored = await _read(self._store, self.fence)
        if stored is None:
            self.fence.mark_missing()
            return
        accepted = self.fence.admit(stored.data)
        if accepted is None:
            _log.error("topology.refused", why=self.fence.rejection)
            return
        self._view.update(accepted)
        me = accepted.node(self._me().node_id)
        if me is None or (me.instance and me.instance != self._me().instance):
            self.excluded = transitions.node_removed(self._me().node_id)


def _conflict() -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.TOPOLOGY_CONFLICT,
        f"the topology was modified concurrently in all {_ATTEMPTS_MAX} attempts; nothing was changed",
    )


async def _create(store: MetadataStore, fence: Fence, first: Callable[[], Topology]) -> None:
    if await store.get(KEY) is not None:
        return
    data = topologies.encode(first())
    if await store.transaction({KEY: 0}, [Put(KEY, data)]) is not None:
        fence.admit(data)


async def _local_topology(store: MetadataStore, fence: Fence) -> Topology | None:
    """Return the latest topology available locally."""
    try:
        stored = await store.get(KEY, stale=True)
    except ThemisServerError:
        stored = None
    if stored is not None:
        with suppress(ThemisServerError):  # it cannot be persisted; use the previous one
            fence.admit(stored.data)
    return fence.seen


async def _read(store: MetadataStore, fence: Fence) -> Value | None:
    """Read the stored topology, at least as recent as everything this node has seen.

    The node may see a newer topology while the read is in flight. That is not a rollback, so the read is repeated.
    """
    while True:
        seen = fence.seen
        stored = await store.get(KEY)
        if fence.seen is seen or not fence.would_reject(None if stored is None else stored.data):
            return stored


def _persist(fence: Fence, data: bytes) -> None:
    """Persist a topology that was just committed; a failure raises outcome_unknown, since the change stands."""
    try:
        fence.admit(data)
    except ThemisServerError as error:
        raise outcome_unknown(
            f"the topology was changed, but this node could not persist it: {error.detail}"
        ) from error


def _validated(fence: Fence, stored: Value | None) -> Topology:
    """Return the stored topology, or raise metadata_outdated."""
    if stored is None:
        fence.mark_missing()
        fence.check()
        raise ThemisServerError(ErrorCode.NOT_READY, "the metadata store has no topology yet")
    known = fence.admit(stored.data)
    fence.check()
    assert known is not None
    return known


async def _compare_and_swap(store: MetadataStore, stored: Value, data: bytes) -> bool:
    """Compare-and-swap the stored topology; return False on a conflict."""
    try:
        return await store.transaction({KEY: stored.revision}, [Put(KEY, data)]) is not None
    except ThemisServerError as error:
        if error.code != ErrorCode.OUTCOME_UNKNOWN:
            raise
        try:
            now = await store.get(KEY)
        except ThemisServerError:
            raise error from None  # the outcome stays unknown, whatever made the read fail
        if now is not None and now.data == data:
            return True
        if now is not None and now.revision == stored.revision:
            return False  # not applied, and it cannot apply after the retry: both compare the same revision
        raise
