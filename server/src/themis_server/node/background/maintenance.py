"""Low-priority background maintenance of the shards that this node leads."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Final

from themis_server.clock import RetentionClock
from themis_server.config import Storage
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.shard.background import changefeed, rules
from themis_server.shard.background.catalog_sync import CatalogSync
from themis_server.shard.background.log_retention import LogTrimmer
from themis_server.shard.background.point_compaction import PointCompactor
from themis_server.shard.background.size_measurer import SizeMeasurer
from themis_server.shard.background.ttl import Delete, TtlSweeper
from themis_server.shard.replicas import Replicas
from themis_server.statemachine.commands.command import AdvanceVersion, encode_command
from themis_server.storage import keys
from themis_server.storage.engine import Engine

_EVERY_S: Final = 2.0
_TRIM_EVERY_S: Final = 60.0
_MEASURE_EVERY_S: Final = 10.0
_EXPIRE_EVERY_S: Final = 5.0
_PACK_EVERY_S: Final = 15.0
_AGE_EVERY_S: Final = 3600.0
_PAUSE_S: Final = 0.015
"""Between rounds while work remains."""


class ShardMaintenance:
    """The periodic shard maintenance tasks. Event loop only."""

    def __init__(
        self,
        replicas: Replicas,
        topology: CurrentTopology,
        catalog: Catalog,
        clock: RetentionClock,
        state: Engine,
        storage: Storage,
        delete_expired: Delete,
    ) -> None:
        self._replicas = replicas
        self._topology = topology
        self._clock = clock
        self._event_retention_ms = storage.change_feed_retention_s * 1000
        self._trim_at_s = 0.0
        self._arranging = CatalogSync(replicas, catalog)
        self._measuring = SizeMeasurer(state.snapshot)
        self._expiring = TtlSweeper(replicas, catalog, delete_expired)
        self._log_trimmer = LogTrimmer(replicas, catalog)
        self._packing = PointCompactor(replicas, catalog, state.snapshot)

    def tasks(self) -> dict[str, Callable[[], Awaitable[None]]]:
        """Return the tasks, by their names."""
        return {
            "upkeep": self._sync_shards,
            "measuring": self._measure,
            "expiring": self._expire,
            "change-log-retention": self._trim_logs,
            "packing": self._pack,
            "key-aging": self._record_elapsed_time,
        }

    async def _sync_shards(self) -> None:
        """Upgrade the shards' rules version, sync their collection settings, and trim the change feed."""
        while True:
            led = self._replicas.by_group.values()
            await rules.activate(led, self._topology)
            await self._arranging.run_once()
            now_s = self._clock.monotonic_s()
            if now_s >= self._trim_at_s:
                self._trim_at_s = now_s + _TRIM_EVERY_S
                await changefeed.trim(led, self._clock.unix_ms() - self._event_retention_ms)
            await asyncio.sleep(_EVERY_S)

    async def _record_elapsed_time(self) -> None:
        """Have quiet shards with idempotency records log the time, which a restart or an election would forget."""
        while True:
            await asyncio.sleep(_AGE_EVERY_S)
            for replica in list(self._replicas.by_shard.values()):
                records = keys.idempotency(replica.group, b"")
                if replica.view.is_leader and any(replica.engine.scan(records, keys.after_prefix(records), 1)):
                    with suppress(ThemisServerError):  # the keys only last longer
                        await replica.propose(encode_command(AdvanceVersion(0)))

    async def _measure(self) -> None:
        """Measure the byte counts of collections created before an upgrade."""
        while True:
            await self._measuring.run_once(self._replicas.by_group.values())
            await asyncio.sleep(_MEASURE_EVERY_S)

    async def _expire(self) -> None:
        """Delete the documents whose TTL has expired."""
        while True:
            has_more = await self._expiring.run_once(self._clock.unix_ms())
            await asyncio.sleep(_PAUSE_S if has_more else _EXPIRE_EVERY_S)

    async def _trim_logs(self) -> None:
        """Delete the change images that have outlived the retention."""
        while True:
            has_more = await self._log_trimmer.run_once(self._clock.unix_ms() - self._event_retention_ms)
            await asyncio.sleep(_PAUSE_S if has_more else _EXPIRE_EVERY_S)

    async def _pack(self) -> None:
        """Compact time-series points into blocks and apply retention."""
        while True:
            await asyncio.sleep(_PACK_EVERY_S)
            await self._packing.run_once(self._clock.unix_ms())
