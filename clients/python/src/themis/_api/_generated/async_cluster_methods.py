"""The hand-written cluster methods of `AsyncThemisClient`.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from themis._api.methods import AsyncMethods
from themis._flows import cluster
from themis._flows.cluster import NodeHealth
from themis._generated.models import Topology

__all__ = ["AsyncClusterMethods"]


class AsyncClusterMethods(AsyncMethods):
    """Topology, health and metrics."""

    async def topology(self, *, timeout: float | None = None) -> Topology:
        """Nodes, shards and the token table, as a node knows them now."""
        return await self._run(cluster.topology(self._core, timeout))

    async def health(self, *, endpoint: str | None = None, timeout: float | None = None) -> NodeHealth:
        """Check whether a node (`endpoint`, or any) accepts requests. An unreachable node is falsy, not an error."""
        return await self._run(cluster.health(self._core, endpoint, timeout))

    async def metrics(self, *, timeout: float | None = None) -> str:
        """The metrics of one node, in Prometheus' text format."""
        return await self._run(cluster.metrics(self._core, timeout))
