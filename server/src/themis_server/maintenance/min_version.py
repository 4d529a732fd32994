"""Brings all shards to one version, which tells a replica that has some past writes from one that may not."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

from msgspec.structs import replace

from themis_server.gateway import shard_versions
from themis_server.gateway.shards import Shards
from themis_server.metadata.topology import Topology


class MinVersion:
    """Maintains `Topology.min_version`. All methods raise `ThemisServerError` if a shard is unavailable."""

    def __init__(self, shards: Shards, change: Callable[[Callable[[Topology], Topology]], Awaitable[Topology]]) -> None:
        self._shards = shards
        self._change = change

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
