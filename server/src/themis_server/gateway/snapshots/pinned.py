"""The snapshots of read-only transactions. The client keeps the reference, so any node can serve its next read."""

from __future__ import annotations

import asyncio
import secrets
from typing import Final

from cachetools import LRUCache
from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError, snapshot_lost
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.gateway.snapshots.manager import Snapshots
from themis_server.gateway.snapshots.rounds import notify, run_step
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.shard.consistency.read_guard import Consistency, Level, SnapshotRef
from themis_server.shard.protocol.snapshot_wire import Pin, Release, Renew
from themis_server.shard.snapshots.views import PINS_MAX

_ID_BYTES: Final = 16


class PinnedSnapshots:
    """Opens, renews and closes them. Event loop only."""

    def __init__(self, snapshots: Snapshots, routing: Routing, catalog_sync: CatalogSync, clock: Clock) -> None:
        self._snapshots = snapshots
        self._routing = routing
        self._catalog_sync = catalog_sync
        self._now_s = clock.monotonic_s
        self._renewed = LRUCache[bytes, tuple[float, ShardMap]](PINS_MAX)
        """When this node last renewed each, and the shard map that it must not forget meanwhile."""

    async def open(self, user: str = "") -> SnapshotRef:
        """Open a snapshot that lasts while it is used; raises as `Snapshots.acquire`."""
        # An older revision is safe: a change that this node has missed then ends the snapshot, as a later one does.
        await self._catalog_sync.confirm_if_available()
        revision = self._catalog_sync.catalog.revision
        async with self._snapshots.open(scanned=()) as snapshot:
            shared = snapshot.consistency.snapshot
            assert shared is not None
            ref = replace(shared, id=secrets.token_bytes(_ID_BYTES), catalog_revision=revision)
            try:
                await asyncio.gather(
                    *[run_step(self._routing, shared, one, Pin(ref.id, user)) for one in set(ref.nodes.values())]
                )
            except ThemisServerError as error:
                raise snapshot_lost(error.detail) from None
            self._renewed[ref.id] = (self._now_s(), snapshot.shard_map)
        return ref

    async def use(self, ref: SnapshotRef) -> Consistency:
        """Return the consistency that reads a snapshot; raises snapshot_lost."""
        consistency = Consistency(Level.SNAPSHOT, snapshot=ref)
        shard_map = self._routing.shard_map_for(consistency)
        if not self._is_valid(ref) or not ref.nodes.keys() >= shard_map.ranges_since.keys():
            raise snapshot_lost("its nodes are not those of this cluster")
        renewed = self._renewed.get(ref.id)
        if renewed is None or self._now_s() - renewed[0] > self._snapshots.renewal_s:
            self._renewed[ref.id] = (self._now_s(), shard_map)
            await notify(self._routing, ref, Renew())  # its reads may reach only some of the nodes
        return consistency

    async def close(self, ref: SnapshotRef) -> None:
        """Release a snapshot. Idempotent."""
        self._renewed.pop(ref.id, None)
        if self._is_valid(ref):
            await notify(self._routing, ref, Release())

    def _is_valid(self, ref: SnapshotRef) -> bool:
        topology = self._routing.topology.current
        has_nodes = {node.node_id for node in topology.nodes}.issuperset(ref.nodes.values())
        return (
            has_nodes
            and ref.catalog_revision is not None
            and len(ref.id) == _ID_BYTES
            and 0 < ref.table_epoch <= topology.epoch
        )
