"""Maps uuids to shards, and tells which features the cluster's releases allow."""

from __future__ import annotations

import asyncio
from contextlib import suppress
from typing import Final

from themis_server._generated.placement import TokenTable
from themis_server.gateway import features
from themis_server.gateway.features import Feature
from themis_server.metadata.topology import TopologyView

_MOVES_S: Final = 3.0
"""How long keys may be on their way from one shard to another, which then takes no writes to them."""


class Router:
    """Routes by the current token table."""

    def __init__(self, topology: TopologyView) -> None:
        self._topology = topology

    def has(self, feature: Feature) -> bool:
        """Tell whether all nodes of the cluster know a feature."""
        return features.is_there(feature, self._topology.current)

    def require(self, feature: Feature) -> None:
        """Make sure that all nodes of the cluster know a feature; raises not_ready while some have to be upgraded."""
        features.require(feature, self._topology.current)

    @property
    def table_epoch(self) -> int:
        """Since when the token table is in force: read before a shard is looked up for a write, and sent along."""
        return self._topology.table_epoch

    async def newer_table(self, epoch: int) -> bool:
        """Wait for a token table that is newer than one of `epoch`, by which a write came to a shard that does not have
        the key; False if none comes."""
        with suppress(TimeoutError):
            async with asyncio.timeout(_MOVES_S):
                while self._topology.table_epoch <= epoch:
                    await self._topology.newer(self._topology.epoch)
                return True
        return False

    @property
    def table(self) -> TokenTable:
        """Who owns which hashes at this moment."""
        return self._topology.table

    def shard_of(self, uuid: str) -> str:
        """Return the shard that owns a uuid (lower case)."""
        return self._topology.table.shard_for_uuid(uuid)
