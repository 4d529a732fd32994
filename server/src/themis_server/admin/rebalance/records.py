"""Reads the stored rebalance, and changes it in one transaction with the topology."""

from __future__ import annotations

from collections.abc import Callable

from themis_server.metadata.rebalance import job as jobs
from themis_server.metadata.rebalance.job import Job
from themis_server.metadata.store import MetadataStore
from themis_server.metadata.topology import Topology
from themis_server.metadata.topology_manager import TopologyManager


class JobRecords:
    """The stored rebalance. All methods raise the errors of the metadata store."""

    def __init__(self, store: MetadataStore, manager: TopologyManager) -> None:
        self._store = store
        self._manager = manager

    async def read(self, *, stale: bool = False) -> Job | None:
        """Return the current or last rebalance; with `stale`, from local state."""
        stored = await self._store.get(jobs.KEY, stale=stale)
        return None if stored is None else jobs.decode(stored.data)

    async def topology(self) -> Topology:
        """Return the latest topology, and bring this node's view up to it."""
        return await self._manager.change(lambda topology: topology)

    async def change(
        self, transition: Callable[[Topology, Job | None], tuple[Topology, Job | None]]
    ) -> tuple[Topology, Job | None]:
        """Apply a transition, again after each conflict, and return what it stored."""

        def encoded(topology: Topology, data: bytes | None) -> tuple[Topology, bytes | None]:
            topology, job = transition(topology, None if data is None else jobs.decode(data))
            return topology, None if job is None else jobs.encode(job)

        topology, data = await self._manager.change_with(jobs.KEY, encoded)
        return topology, None if data is None else jobs.decode(data)
