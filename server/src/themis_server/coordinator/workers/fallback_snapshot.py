"""Keeps a query in one state when its worker cannot read all of its shards from this node's files.

That happens on a node without the shard of a colocated namespace, during a move, behind a write intent that lasts, or
as the last resort of a query that writes and keeps meeting parts of transactions.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from themis_server.gateway.facade import Gateway
from themis_server.gateway.lookups.probe_session import run_probes
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.snapshots.manager import Lease
from themis_server.query.scatter.probes import Matches, Probe


class FallbackSnapshot:
    """Chooses the session for each read that a worker makes through the node. Event loop only."""

    def __init__(self, gateway: Gateway, live: ReadSession, *, has_all_shards: bool) -> None:
        """Unless it `has_all_shards`, the snapshot for a colocated namespace has only the shard of that."""
        self._slot = None if has_all_shards else live.slot
        self._gateway = gateway
        self._live = self._current = live
        self.lease: Lease | None = None

    async def open(self, namespace: str, scanned: Collection[int]) -> None:
        """Serve the reads of the query's shards from a new snapshot, by its shard map; raises `ThemisServerError`."""
        live = self._live
        self.release()
        known = self._gateway.catalog_sync.catalog.collections.get(namespace, {})
        collections = [one.id for one in known.values()]
        self.lease = await self._gateway.snapshots.implicit(self._slot, collections).acquire(scanned)
        snapshot = self.lease.snapshot
        live.route_by(snapshot.shard_map)
        live.start_over()
        self._current = self._gateway.read_session(snapshot.consistency, 0, live.context.principal, live.slot)
        self._current.provenance, self._current.trace = live.provenance, live.trace

    @property
    def lacks_reads(self) -> bool:
        """Whether it is open, and the query also reads other shards. Its own reads have no stamps to compare."""
        return self.lease is not None and self._slot is not None and not self._live.is_namespace_local

    def release(self) -> None:
        """Read the latest state again."""
        if self.lease is not None:
            self.lease.release()
        self.lease, self._current = None, self._live

    def reads_of(self, collection: int) -> ReadSession:
        """Return the session that reads a collection."""
        return self._current if self._slot is None or self._live.covers(collection) else self._live

    async def probe(self, probes: Sequence[Probe], bytes_max: int) -> list[Matches]:
        """Run each probe in the session of its collection."""
        if self.lease is None:
            return await run_probes(self._live, self._gateway.routed, probes, bytes_max)
        by_session: dict[ReadSession, list[Probe]] = {}
        for probe in probes:
            collection = probe.collection if isinstance(probe.collection, int) else probe.collection.id
            by_session.setdefault(self.reads_of(collection), []).append(probe)
        results: dict[Probe, Matches] = {}
        for reads, some in by_session.items():
            results.update(zip(some, await run_probes(reads, self._gateway.routed, some, bytes_max), strict=True))
        return [results[probe] for probe in probes]
