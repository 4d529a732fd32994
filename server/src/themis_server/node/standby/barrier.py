"""A standby node's side of the standby barrier (`gateway.shards.standby`), and the call that reaches it.

A node has passed a barrier once it has seen it in the metadata, and then completed a read barrier on every shard. It
stores the number, so that a promotion can refuse a source that has passed fewer barriers than another node.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Final

from themis_server.errors import ThemisServerError, not_ready
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.shards.standby import KEY, TIMEOUT_S
from themis_server.metadata.stores.local_cache import LocalCache
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import sites
from themis_server.metadata.topology.model import CurrentTopology, Node
from themis_server.peer import Identity
from themis_server.shard.replica import Replica
from themis_server.storage.errors import DiskFull

METHOD: Final = "standby.barrier"
_PASSED: Final = "standby-barrier"
_CHECK_S: Final = 1.0


class BarrierFollower:
    """Passes the latest barrier when asked, and by itself if it has missed one. Event loop only."""

    def __init__(
        self,
        node_id: str,
        view: CurrentTopology,
        store: MetadataStore,
        replicas: Callable[[], Mapping[int, Replica]],
        local: LocalCache,
    ) -> None:
        self._node_id = node_id
        self._view = view
        self._store = store
        self._replicas = replicas
        self._local = local
        self._lock = asyncio.Lock()
        self.passed = int.from_bytes(local.load(_PASSED) or b"")
        """The number of the last barrier that this node has passed."""

    async def handle(self, _: Identity, __: bytes) -> bytes:
        """Serve `METHOD`."""
        try:
            async with asyncio.timeout(TIMEOUT_S), self._lock:
                await self._pass_latest()
        except (TimeoutError, DiskFull):
            raise not_ready(f"{self._node_id} has not caught up") from None
        return b""

    async def run(self) -> None:
        """Follow the barriers until canceled."""
        while True:
            me = self._view.current.node(self._node_id)
            if me is None or not me.is_standby or not sites.holds_all_shards(me):
                await self._view.newer(self._view.epoch)
                continue
            with suppress(ThemisServerError, TimeoutError, DiskFull):  # its lag shows why
                if (latest := await self._store.get(KEY, stale=True)) is not None and latest.revision != self.passed:
                    async with asyncio.timeout(TIMEOUT_S), self._lock:
                        await self._pass_latest()
            await asyncio.sleep(_CHECK_S)

    async def _pass_latest(self) -> None:
        latest, stored = await self._store.get(KEY), await self._store.get(topologies.KEY, stale=True)
        if latest is None or stored is None or latest.revision == self.passed:
            return
        replicas, shards = self._replicas(), topologies.decode(stored.data).shards
        if missing := [shard.shard_id for shard in shards if shard.group not in replicas]:
            raise not_ready(f"{self._node_id} has no replica of {', '.join(missing)} yet")
        await asyncio.gather(*[replicas[shard.group].read_barrier() for shard in shards])
        self._local.save(_PASSED, latest.revision.to_bytes(8))
        self.passed = latest.revision


async def confirm(calls: NodeCalls, node: Node) -> None:
    """Have a standby node pass the latest barrier; raises `ThemisServerError`."""
    await calls.read(node, METHOD, b"", timeout_s=TIMEOUT_S)
