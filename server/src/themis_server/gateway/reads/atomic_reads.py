"""Makes a strong read of many documents outside a query show whole transactions: validate, retry, take a snapshot."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final, TypeVar

from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.gateway.snapshots.manager import Snapshots
from themis_server.shard.consistency.fractures import FractureDetector
from themis_server.shard.consistency.read_guard import Consistency, is_strong
from themis_server.storage.placement import slot_of

T = TypeVar("T")

_PAUSES_S: Final = (0.0, 0.001, 0.002)
"""Before each attempt. The transaction that spoiled the last one needs a moment to end."""


class AtomicReader:
    """Runs reads that visit each document at most once. Event loop only."""

    def __init__(self, routing: Routing, snapshots: Snapshots) -> None:
        self._topology = routing.topology
        self._snapshots = snapshots

    async def read(
        self,
        requested: Consistency,
        read: Callable[[Consistency], Awaitable[tuple[T, Provenance]]],
        *,
        is_by_key: bool = False,
    ) -> tuple[T, Provenance]:
        """Return the result of `read`, which may be called several times, also with the consistency of a snapshot."""
        if not is_strong(requested):
            return await read(requested)
        for pause_s in _PAUSES_S:
            if pause_s:
                await asyncio.sleep(pause_s)
            detector = FractureDetector(self._topology.shard_map.ranges_since, rereads=False)
            result, provenance = await read(requested)
            if detector.accepts(provenance.stamps):
                return result, provenance
        collections = sorted({collection for stamp in provenance.stamps for collection, _ in stamp.writes})
        slots = set(map(slot_of, collections))
        snapshots = self._snapshots.implicit(slots.pop() if len(slots) == 1 else None, collections)
        async with snapshots.open(() if is_by_key else collections) as snapshot:
            return await read(snapshot.consistency)
