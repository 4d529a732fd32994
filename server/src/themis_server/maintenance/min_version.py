"""Brings all shards to one version, which tells a replica that has some past writes from one that may not."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ThemisServerError
from themis_server.gateway.shards import versions as shard_versions
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.topology.model import Topology
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger

_log: Final = get_logger(__name__).limited(burst=3, interval_s=60.0)


class MinVersion:
    """Maintains `Topology.min_version`. Its changes raise `ThemisServerError` if a shard is unavailable."""

    def __init__(self, shards: Shards, change: Callable[[Callable[[Topology], Topology]], Awaitable[Topology]]) -> None:
        self._shards = shards
        self._change = change
        self._is_restored = False

    async def restore(self, catalog: Catalog) -> None:
        """Once after a start: a recovery may have set back a shard or the topology. A failure is left for later."""
        if self._is_restored:
            return
        converted = [one.record.converted.min_version for one in catalog.by_id.values() if one.record.converted]
        try:
            if version := max([self._shards.routing.topology.current.min_version, *converted]):
                await self.advance_to(version)
                await self.require(version)
            self._is_restored = True
        except ThemisServerError as error:
            _log.warning("conversion.versions.delayed", why=describe_error(error))

    async def advance(self) -> int:
        """Raise every shard to a version above all writes so far, whatever the clocks say; return it."""
        return await shard_versions.advance(self._shards)

    async def advance_to(self, version: int) -> None:
        """Raise every shard to a version. A shard that gets keys later takes it over with them."""
        await shard_versions.advance_to(self._shards, version)

    async def require(self, version: int) -> None:
        """Have all reads require a version that every shard has reached."""

        def raised(topology: Topology) -> Topology:
            if topology.min_version >= version:
                return topology
            # Sessions carry the table's epoch, so a node that misses this change serves later sessions strongly.
            return replace(topology, epoch=topology.epoch + 1, tokens_since=topology.epoch + 1, min_version=version)

        await self._change(raised)
