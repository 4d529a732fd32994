"""Publishes the sizes of the shards that this node leads, from which Prometheus detects an imbalance."""

from __future__ import annotations

import asyncio
from typing import Final

from prometheus_client import Gauge

from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.observability.metrics import retain
from themis_server.shard.replicas import Replicas

_EVERY_S: Final = 60.0


class ShardSizes:
    """Updates `themis_shard_bytes`. It reads local statistics only, so quiesced groups stay so. Event loop only."""

    def __init__(self, replicas: Replicas, topology: CurrentTopology, catalog: Catalog, gauge: Gauge) -> None:
        self._replicas = replicas
        self._topology = topology
        self._catalog = catalog
        self._gauge = gauge

    async def run(self) -> None:
        """Measure periodically, forever."""
        while True:
            await asyncio.sleep(_EVERY_S)
            await self.measure()

    async def measure(self) -> None:
        """Publish the size of each led shard, and withdraw those of all others."""
        collections = [each.id for named in self._catalog.collections.values() for each in named.values()]
        led = set()
        for shard in self._topology.current.shards_in_service:
            replica = self._replicas.by_shard.get(shard.shard_id)
            if replica is not None and replica.view.is_leader:
                size = sum(stats.size_bytes for stats in map(replica.stats, collections) if stats.is_complete)
                self._gauge.labels(shard.shard_id).set(size)
                led.add(shard.shard_id)
                await asyncio.sleep(0)  # Many shards with many collections must not block requests.
        retain(self._gauge, led)
