"""Deletes retired shards once nothing needs them any more.

shard.has_events   whether a shard that this node leads still has change events
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from functools import partial
from typing import Final

from themis_server.errors import ThemisServerError, no_leader
from themis_server.gateway.history.reader import HistoryReader
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.topology import shard_changes
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import Shard, shard_id
from themis_server.observability.log import get_logger
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.storage import keys

HAS_EVENTS: Final = "shard.has_events"
_EVERY_S: Final = 10.0
_log = get_logger(__name__)
_warnings = _log.limited(burst=3, interval_s=600.0)


class ShardReaper:
    """Runs on every node, and acts while `is_elected`."""

    def __init__(
        self,
        shards: Shards,
        health: ClusterHealth,
        calls: NodeCalls,
        changes: TopologyManager,
        is_elected: Callable[[], bool],
    ) -> None:
        self._shards = shards
        self._health = health
        self._calls = calls
        self._changes = changes
        self._is_elected = is_elected

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def has_events(_: Identity, payload: bytes) -> bytes:
            return bytes([await self._has_local_events(int.from_bytes(payload))])

        return {HAS_EVENTS: has_events}

    async def run(self) -> None:
        """Check the retired shards periodically, forever."""
        while True:
            await asyncio.sleep(_EVERY_S)
            if self._is_elected():
                await self.run_once()

    async def run_once(self) -> None:
        """Delete each retired shard whose events have expired, and its part of the history."""
        for shard in self._health.topology.shards:
            try:
                if shard.retired and not await self._has_events(shard) and not await self._has_history(shard):
                    await self._shards.await_intents()  # some may need its transaction records
                    await self._shards.standby.barrier()
                    await self._changes.change(partial(shard_changes.delete, retired=shard))
                    _log.info("shard.deleted", shard=shard.shard_id)
            except ThemisServerError as error:
                _warnings.warning("shard.deletion.postponed", shard=shard.shard_id, why=error.detail)

    async def _has_history(self, shard: Shard) -> bool:
        """Whether a reader of the history would miss the shard. Later, those that took its ranges refuse that read."""
        return shard.group in await HistoryReader(self._shards).needed_shards()

    async def _has_events(self, shard: Shard) -> bool:
        leader = self._health.leader(shard.group)
        node = None if leader is None else self._health.topology.node(leader.node_id)
        if node is None or node.node_id == self._shards.routing.me:
            return await self._has_local_events(shard.group)
        return await self._calls.read(node, HAS_EVENTS, shard.group.to_bytes(2)) != b"\0"

    async def _has_local_events(self, group: int) -> bool:
        replica = self._shards.routing.replicas.by_group.get(group)
        if replica is None or not replica.view.is_leader:
            raise no_leader(shard_id(group))
        await replica.read_barrier()
        return any(True for _ in replica.engine.scan(keys.event(group, 0), keys.event(group, (1 << 64) - 1), 1))
