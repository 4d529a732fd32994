"""Makes a truncate or a rename atomic, although nodes learn of it at different times.

A node with a stale catalog goes on using the old id or name, until a write fence makes the shards reject it. So the
collection's new record has a `PendingFence`, and no node uses the collection until the shards have that fence.

Any node that needs the collection completes the fence itself, which also finishes the work of a node that has crashed.
The fences of one catalog transaction are completed together. Otherwise one node could still use an old collection
after another node has used a new one.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from typing import Final

from tenacity import stop_after_attempt

from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.resolution.catalog_lease import CatalogLease
from themis_server.gateway.routing.trace import untraced
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.records import PendingFence
from themis_server.metadata.ddl import collection_changes
from themis_server.polling import poll
from themis_server.storage.placement import slot_of

_HOLD_POLLS: Final = 100
_HOLD_POLL_S: Final = 0.02


class PendingFences:
    """Completes pending fences, with one task for all requests that wait for a collection. Event loop only."""

    def __init__(
        self,
        catalog: Catalog,
        shards: Shards,
        lease: CatalogLease,
        fence: Callable[[Sequence[int], int], Awaitable[None]],
    ) -> None:
        self._catalog = catalog
        self._shards = shards
        self._lease = lease
        self._fence = fence
        self.notify_nodes: Callable[[], Awaitable[bool]] = _notify_nobody
        """Brings the catalogs of the other nodes up to date; returns whether all have confirmed that."""
        self._running: dict[tuple[str, int], asyncio.Task[ThemisServerError | None]] = {}

    async def complete(self, collection: Collection) -> None:
        """Complete the fence of a collection, unless its record changes first. Idempotent; raises not_ready."""
        if (pending := collection.record.pending_fence) is None:
            return
        if (group := (collection.namespace, collection.revision)) not in self._running:
            self._running[group] = asyncio.create_task(self._run(collection), name="pending-fence")
        if (error := await asyncio.shield(self._running[group])) is not None:
            change = "truncate" if pending.replaced else "rename"
            raise not_ready(f"the {change} of collection {collection.name!r} is unfinished ({error.detail}); retry")

    async def hide(self, ids: Sequence[int]) -> None:
        """Stop stale nodes from using ids that the catalog has dropped, but whose data stays; raises for a shard."""
        try:
            await self._fence(ids, self._catalog.changed_at)
        finally:
            await self._lease.revoke_others(self.notify_nodes)

    async def _run(self, first: Collection) -> ThemisServerError | None:
        siblings = self._catalog.collections.get(first.namespace, {}).values()
        together = [one for one in siblings if one.revision == first.revision and one.record.pending_fence is not None]
        collections = [first, *[one for one in together if one.id != first.id]]
        try:
            with untraced():
                if first.record.pending_fence == PendingFence(is_held=True) and await self._outlasts_hold(first):
                    return None
                await self._fence_shards(collections, first.revision)
                await collection_changes.clear_fences(self._catalog, collections)
        except ThemisServerError as error:
            return None if error.code == ErrorCode.METADATA_CONFLICT else error
        finally:
            del self._running[first.namespace, first.revision]
        return None

    async def _outlasts_hold(self, held: Collection) -> bool:
        """Wait for the undo that holds a collection; return whether it has changed its record."""

        def has_changed() -> bool:
            return (found := self._catalog.by_id.get(held.id)) is None or found.revision != held.revision

        await poll(has_changed, _HOLD_POLL_S, stop_after_attempt(_HOLD_POLLS))
        return has_changed()

    async def _fence_shards(self, collections: Sequence[Collection], revision: int) -> None:
        catalog = self._catalog
        pending = {one.id: fence for one in collections if (fence := one.record.pending_fence) is not None}
        fenced = set[int]()
        for number, fence in pending.items():
            # A stale node that deletes a parent would look for its children under the old id.
            fenced |= {fence.replaced[0], *catalog.foreign_keys.parents_of(number)} if fence.replaced else {number}
        await self._fence(sorted(fenced), revision)
        dropped = [number for fence in pending.values() if not fence.is_retained for number in fence.replaced]
        awaits_standby = bool(dropped) and self._shards.standby.exists  # the catalog cleanup removes them afterwards
        if awaits_standby or any([fence.is_retained for fence in pending.values()]):
            # The shards still serve the old id, so no node may be left that reads by it.
            await self._lease.revoke_others(self.notify_nodes)
        if dropped and not awaits_standby:
            await self._shards.drop_collections(dropped, owners_only=True)  # the drop stops stale reads
            if slot_of(collections[0].id) is None:  # otherwise the catalog cleanup tells the remaining shards
                await catalog.end_drop(dropped)


async def _notify_nobody() -> bool:
    return False
