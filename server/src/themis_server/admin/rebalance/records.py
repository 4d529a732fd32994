"""Reads the stored rebalance, and changes it in one transaction with the topology."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.metadata.rebalance import job as jobs
from themis_server.metadata.rebalance.job import Job
from themis_server.metadata.stores.protocol import Compacted, MetadataStore
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import Topology
from themis_server.observability.log import get_logger

_log: Final = get_logger(__name__).limited(burst=3, interval_s=60.0)


class RebalanceRecords:
    """The stored rebalance. All methods raise the errors of the metadata store."""

    def __init__(self, store: MetadataStore, manager: TopologyManager) -> None:
        self._store = store
        self._manager = manager
        self._revision = 0
        self.latest: Job | None = None
        """The newest that this node has read."""
        self.last_ended: Job | None = None

    async def follow(self) -> None:
        """Keep `latest` current; return if the watch breaks."""
        try:
            listing = await self._store.list(jobs.KEY, stale=True)
            stored = listing.values.get(jobs.KEY)
            self._note(None if stored is None else stored.data, listing.revision)
            async for event in self._store.watch(jobs.KEY, listing.revision):
                self._note(event.data, event.revision)
        except (Compacted, ThemisServerError) as error:
            _log.warning("rebalance.follow.failed", why=str(error))

    def _note(self, data: bytes | None, revision: int) -> Job | None:
        job = None if data is None else jobs.decode(data)
        if revision > self._revision:
            self.latest, self._revision = job, revision
            if job is not None and not job.is_active:
                self.last_ended = job
        return job

    async def read(self, *, stale: bool = False) -> Job | None:
        """Return the current or last rebalance; with `stale`, from local state."""
        stored = await self._store.get(jobs.KEY, stale=stale)
        return None if stored is None else self._note(stored.data, stored.revision)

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
