"""Lease expiry for the embedded metadata store, run by the leader of group 0. etcd expires its own leases.

The leader measures the time since the last renewal on its monotonic clock, so a wrong or adjusted wall clock neither
keeps a dead node's lease nor ends a live node's.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.metadata.stores.embedded import EmbeddedStore
from themis_server.statemachine.meta import Lease

SWEEP_S = 0.5


class LeaseSweeper:
    """Proposes the end of expired leases while this node leads group 0.

    A new leader gives every lease its full duration again: leases cannot be renewed without a leader, and a short
    election must not make every node look dead.

    Args:
        store: The embedded store.
        clock: The monotonic clock.
        is_leader: Returns whether this node leads group 0.
    """

    def __init__(self, store: EmbeddedStore, clock: Clock, is_leader: Callable[[], bool]) -> None:
        self._store = store
        self._clock = clock
        self._is_leader = is_leader
        self._seen_s: dict[Lease, float] = {}

    async def run(self) -> None:
        """Sweep twice a second until canceled."""
        while True:
            await self.sweep()
            await asyncio.sleep(SWEEP_S)

    async def sweep(self) -> None:
        """End the expired leases if this node is the leader."""
        if not self._is_leader():
            self._seen_s.clear()
            return
        now_s = self._clock.monotonic_s()
        self._seen_s = {lease: self._seen_s.get(lease, now_s) for lease in self._store.leases()}
        try:
            for lease, seen_s in list(self._seen_s.items()):
                if 1000 * (now_s - seen_s) >= lease.ttl_ms:
                    await self._store.expire_lease(lease)
        except ThemisServerError:
            return  # leadership was lost; the next leader sweeps
