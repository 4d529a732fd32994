"""Keeps a node that has missed a rename from serving strong reads by the old name.

A shard rejects stale writes and reports drops, but cannot tell by which name a collection is read. So a node trusts its
names only under a lease, and a rename waits until every node has either seen it or lost its lease.

The metadata store renews the lease for all collections. Without the store, any shard of a collection renews it for that
one, because a rename leaves a write fence in each. Data thus stays readable during a metadata outage.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Final

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.coalescing import Coalescer
from themis_server.gateway.routing.rerouting import repeat_after_moves
from themis_server.gateway.routing.trace import untraced
from themis_server.metadata.catalog.catalog import Collection

_LEASE_S: Final = 3.0
_RENEW_S: Final = 1.0
_RETRY_S: Final = 0.25
_CLOCK_DRIFT: Final = 1.1


class CatalogLease:
    """A lease counts from the start of the request that renews it. Event loop only."""

    def __init__(self, catalog_sync: CatalogSync, read_fence: Callable[[int], Awaitable[int]], clock: Clock) -> None:
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self._read_fence = read_fence
        self._now_s = clock.monotonic_s
        self._coalescer = Coalescer[None](clock)
        self._until_s = math.inf
        self._collection_until_s: dict[int, float] = {}

    def covers_all(self) -> bool:
        """Whether the metadata store has renewed the lease."""
        return self._now_s() < self._until_s

    def covers(self, collection: int) -> bool:
        """Whether this node has seen every acknowledged rename of a collection."""
        now_s = self._now_s()
        return (
            now_s < self._until_s
            or now_s < self._collection_until_s.get(collection, now_s)
            or self._catalog_sync.is_current
        )

    async def run(self) -> None:
        """Keep the lease until canceled. It begins expired."""
        self._until_s = -math.inf
        while True:
            try:
                await self.renew()
            except ThemisServerError:  # reads ask the shards meanwhile, and the status reports the outage
                self._catalog_sync.is_store_down = True
                await asyncio.sleep(_RETRY_S)
            else:
                self._catalog_sync.is_store_down = False
                await asyncio.sleep(_RENEW_S)

    async def renew(self) -> None:
        """Catch up with the metadata store; raises `ThemisServerError`."""
        began_s = self._now_s()
        if not self._catalog_sync.is_current:
            await self._catalog.confirm_all()  # not in a round of `CatalogSync`, which an outage would keep busy
        self._until_s = began_s + _LEASE_S
        self._collection_until_s.clear()

    async def renew_for(self, collection: Collection) -> None:
        """Catch up with the renames of one collection, as of this call.

        Raises:
            ThemisServerError: none of its shards responds, or it has changed and the metadata store is unavailable.
        """
        with untraced():
            await self._coalescer.run(collection.id, partial(self._renew_from_shards, collection))

    async def revoke_others(self, notify: Callable[[], Awaitable[bool]]) -> None:
        """Notify the other nodes of a rename; unless all confirm it, wait until their leases have expired."""
        expiry_s = self._now_s() + _LEASE_S * _CLOCK_DRIFT
        if not await notify():
            await asyncio.sleep(expiry_s - self._now_s())

    async def _renew_from_shards(self, collection: Collection) -> None:
        began_s = self._now_s()
        fence = await repeat_after_moves(partial(self._read_fence, collection.id))
        if fence > self._catalog.revision:
            try:
                await self._catalog.wait_for_revision(fence)
            except ThemisServerError:
                detail = f"this node has missed a change of collection {collection.name!r}; retry, or use another node"
                raise ThemisServerError(ErrorCode.METADATA_UNAVAILABLE, detail, retry_after_s=1) from None
        self._collection_until_s[collection.id] = began_s + _LEASE_S
