"""Brings all shards to one version, which tells a replica that has some past writes from one that may not."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

from msgspec.structs import replace

from themis_server.errors import ThemisServerError
from themis_server.gateway.commands import rules_too_old
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.shards import Shards
from themis_server.metadata.topology import Topology
from themis_server.shard.read_guard import STRONG
from themis_server.statemachine.command import AdvanceVersion, StepStatus


class MinVersion:
    """Maintains `Topology.min_version`. All methods raise `ThemisServerError` if a shard is unavailable."""

    def __init__(self, shards: Shards, change: Callable[[Callable[[Topology], Topology]], Awaitable[Topology]]) -> None:
        self._shards = shards
        self._change = change

    async def advance(self) -> int:
        """Raise every shard to a version above all writes so far, whatever the clocks say; return it."""
        counts = self._shards.responses(await self._shards.count((), STRONG))
        version = 1 + max([counted.version for _, counted in counts])
        await self.advance_to(version)
        return version

    async def advance_to(self, version: int) -> None:
        """Raise every shard to a version. A shard that gets keys later takes it over with them."""

        async def send(places: list[Placement]) -> None:
            for result in await self._shards.transact([(place.group, AdvanceVersion(version)) for place in places]):
                if isinstance(result, ThemisServerError):
                    raise result
                if result[0].status == StepStatus.RULES_TOO_OLD:
                    raise rules_too_old()

        await self._shards.on_every_shard(send)

    async def require(self, version: int) -> None:
        """Have all reads require a version that every shard has reached."""

        def raised(topology: Topology) -> Topology:
            if topology.min_version >= version:
                return topology
            # Sessions carry the table's epoch, so a node that misses this change serves later sessions strongly.
            return replace(topology, epoch=topology.epoch + 1, tokens_since=topology.epoch + 1, min_version=version)

        await self._change(raised)
