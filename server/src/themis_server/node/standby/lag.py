"""Measures how far a standby node is behind the primary site, by read barriers on all its replicas."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final

import msgspec

from themis_server.admin.node_status import StandbyLag
from themis_server.clock import Clock
from themis_server.metadata.stores.local_cache import LocalCache
from themis_server.metadata.topology import sites
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.observability.cluster import ClusterInstruments
from themis_server.replication.views import GroupView
from themis_server.statemachine import meta
from themis_server.storage.errors import DiskFull

_BARRIER_EVERY_S: Final = 0.2
_STORE_EVERY_S: Final = 2.0
_STORED: Final = "standby-complete"


@dataclass
class StandbyLagMeter:
    """Does nothing on other nodes. Event loop only."""

    node_id: str
    topology: CurrentTopology
    clock: Clock
    views: Callable[[], Mapping[int, GroupView]]
    refresh: Callable[[], None]
    """Starts a read barrier on every local replica."""
    instruments: ClusterInstruments
    local: LocalCache
    _stored_s: float = field(default=-math.inf, init=False)

    async def run(self) -> None:
        """Run the barriers and export the lag, until canceled."""
        while True:
            if (lag := self.lag()) is None:
                self.instruments.standby_lag_seconds.set(0)
                await self.topology.newer(self.topology.epoch)
            else:
                self.instruments.standby_lag_seconds.set(math.inf if lag.seconds is None else lag.seconds)
                self._store()
                self.refresh()
                await asyncio.sleep(_BARRIER_EVERY_S)

    def lag(self) -> StandbyLag | None:
        """Return the lag; None unless this is a standby node that should hold all shards."""
        topology = self.topology.current
        node = topology.node(self.node_id)
        if node is None or not node.is_standby or not sites.holds_all_shards(node):
            return None
        ages, owners = self._ages_s(), topology.owners
        needed = [meta.GROUP, *(shard.group for shard in topology.shards if shard.shard_id in owners)]
        oldest_s = max(ages.get(group, math.inf) for group in needed)
        return StandbyLag(None if oldest_s == math.inf else round(oldest_s, 3))

    def complete_ms(self) -> dict[int, int]:
        """Return a Unix time for each replica before which it has all acknowledged writes, also after a restart."""
        now_ms, views = self.clock.unix_ms(), self.views()
        stored = msgspec.json.decode(self.local.load(_STORED) or b"{}", type=dict[int, int])
        measured = {group: now_ms - math.ceil(age_s * 1000) for group, age_s in self._ages_s().items()}
        return {group: at_ms for group, at_ms in (stored | measured).items() if group in views}

    def _store(self) -> None:
        if (now_s := self.clock.monotonic_s()) >= self._stored_s + _STORE_EVERY_S:
            self._stored_s = now_s
            with suppress(DiskFull):  # the older times stay true
                self.local.save(_STORED, msgspec.json.encode(self.complete_ms()))

    def _ages_s(self) -> dict[int, float]:
        """Return how long ago each replica last had all acknowledged writes, if it has since the node started."""
        now_s, views = self.clock.monotonic_s(), list(self.views().values())
        return {view.group: max(now_s - view.fresh_at_s, 0) for view in views if view.fresh_at_s > -math.inf}
