"""Makes a truncate or a rename atomic, although nodes learn of it at different times.

Until the shards reject them, nodes with a stale catalog go on using the old id or name. So no node uses the new one
while its record has a `PendingFence`. Any node that needs the collection completes the fence itself, which also
finishes the work of one that has crashed.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable

from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.catalog_lease import CatalogLease
from themis_server.gateway.routing.trace import untraced
from themis_server.gateway.shards import Shards
from themis_server.metadata import collection_changes
from themis_server.metadata.catalog import Catalog, Collection
from themis_server.metadata.catalog_records import PendingFence
from themis_server.storage.placement import slot_of


class PendingFences:
    """Completes pending fences, with one task for all requests that wait for a collection. Event loop only."""

    def __init__(
        self, catalog: Catalog, shards: Shards, lease: CatalogLease, fence: Callable[[Collection, int], Awaitable[None]]
    ) -> None:
        self._catalog = catalog
        self._shards = shards
        self._lease = lease
        self._fence = fence
        self.notify_nodes: Callable[[], Awaitable[bool]] = _notify_nobody
        """Brings the catalogs of the other nodes up to date; returns whether all have confirmed that."""
        self._running: dict[int, asyncio.Task[ThemisServerError | None]] = {}

    async def complete(self, collection: Collection) -> None:
        """Complete the fence of a collection, unless its record changes first. Idempotent; raises not_ready."""
        if (pending := collection.record.pending_fence) is None:
            return
        if collection.id not in self._running:
            self._running[collection.id] = asyncio.create_task(self._run(collection, pending), name="pending-fence")
        if (error := await asyncio.shield(self._running[collection.id])) is not None:
            change = "truncate" if pending.replaced else "rename"
            raise not_ready(f"the {change} of collection {collection.name!r} is unfinished ({error.detail}); retry")

    async def _run(self, collection: Collection, pending: PendingFence) -> ThemisServerError | None:
        try:
            with untraced():
                await self._fence_shards(collection, pending)
                await collection_changes.clear_fence(self._catalog, collection)
        except ThemisServerError as error:
            return None if error.code == ErrorCode.METADATA_CONFLICT else error
        finally:
            del self._running[collection.id]
        return None

    async def _fence_shards(self, collection: Collection, pending: PendingFence) -> None:
        catalog = self._catalog
        if not pending.replaced:
            await self._fence(collection, collection.revision)
            return
        # A stale node that deletes a parent would look for its children under the old id.
        parents = [catalog.by_id[number] for number in catalog.foreign_keys.parents_of(collection.id)]
        for fenced in (collection._replace(id=pending.replaced[0]), *parents):
            await self._fence(fenced, collection.revision)
        if pending.is_retained:  # the shards still serve the old id, so no node may be left that reads by it
            await self._lease.revoke_others(self.notify_nodes)
            return
        await self._shards.drop_collections(pending.replaced, owners_only=True)  # the drop stops stale reads
        if slot_of(collection.id) is None:  # otherwise the catalog cleanup tells the remaining shards
            await catalog.end_drop(pending.replaced)


async def _notify_nobody() -> bool:
    return False
