"""Truncate and rename: the checks that need the shards, and the waits before the response."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Final

import orjson
from tenacity import (
    stop_after_attempt,
)

from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.ddl.catalog_broadcast import CatalogBroadcast
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.shards.index_progress import SearchStatus
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Collection, TransactionExtras, stored_ids
from themis_server.metadata.catalog.records import CollectionRecord
from themis_server.metadata.ddl import collection_changes, indexes
from themis_server.metadata.ddl.retention import NOT_RETAINED, Retention
from themis_server.polling import poll
from themis_server.security.rights import Principal
from themis_server.storage import values
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference

_EDGES_PER_PAGE: Final = 2000
_READY_POLLS: Final = 60
_POLL_INTERVAL_S: Final = 0.05


class CollectionChanges:
    """Truncates and renames collections. Event loop only.

    Both call `extras` with the collection as it will be, and raise as `metadata.ddl.collection_changes` does.
    """

    def __init__(
        self, gateway: Gateway, changes: CatalogChanges, broadcast: CatalogBroadcast, search_status: SearchStatus
    ) -> None:
        self._search_status = search_status
        self._gateway = gateway
        self._changes = changes
        self._catalog = gateway.catalog_sync.catalog
        self.broadcast = broadcast

    async def truncate(
        self,
        name: QualifiedName,
        principal: Principal,
        extras: Callable[[Collection], TransactionExtras],
        retention: Retention = NOT_RETAINED,
    ) -> None:
        """Commit a truncate; `finish` must follow."""
        collection, waits = await self._resolve(name, principal), await self._changes.retains_replaced()
        kept = retention.extras(self._catalog, [collection]).retained

        async def begin(for_backup: TransactionExtras) -> list[int]:
            def extras_of(record: CollectionRecord) -> TransactionExtras:
                empty = collection._replace(record=record, id=record.id)
                return extras(empty).joined(for_backup).joined(retention.extras(self._catalog, [collection], [empty]))

            is_retained = bool(for_backup.puts or kept)
            await collection_changes.truncate(self._catalog, collection, extras_of, is_retained=is_retained)
            return [number for number in stored_ids([collection]) if number not in kept]

        if waits:
            await self._changes.discard(name.namespace, name.collection, begin)
        else:  # the pending fence removes the data that is not retained
            await begin(NO_EXTRAS)

    async def rename(
        self, name: QualifiedName, new: str, principal: Principal, extras: Callable[[Collection], TransactionExtras]
    ) -> None:
        """Commit a rename; `finish` must follow."""
        collection = await self._resolve(name, principal)
        collection_changes.require_renamable(self._catalog, collection, new)  # before the edges, which can take long
        graphs = self._catalog.graphs.in_namespace(name.namespace).values()
        declared = {edges for graph in graphs for edges in graph.record.edge_collections}
        for edges in list(self._catalog.collections[name.namespace].values()):
            if edges.record.model == "graph" or edges.name in declared:
                await self._require_no_edge(edges, collection)
        await collection_changes.rename(self._catalog, collection, new, extras(collection._replace(name=new)))

    async def finish(self, name: QualifiedName, *, is_rename: bool) -> None:
        """Return once a committed change is in effect everywhere. Idempotent; raises outcome_unknown."""
        try:
            await self._gateway.catalog_sync.confirm_all()
            while (found := self._find(name)) is not None and found.record.pending_fence is not None:
                await self._gateway.pending_fences.complete(found)
            if is_rename:
                await self._gateway.catalog_lease.revoke_others(self.broadcast.await_nodes)
            else:
                await self.broadcast.await_nodes()
            await poll(
                lambda: (found := self._find(name)) is None or self._is_ready(found),
                _POLL_INTERVAL_S,
                stop_after_attempt(_READY_POLLS),
            )
        except ThemisServerError as error:
            raise outcome_unknown(f"the change is committed, but may not be in effect yet: {error.detail}") from None

    def _find(self, name: QualifiedName) -> Collection | None:
        return self._catalog.collections.get(name.namespace, {}).get(name.collection)

    async def _resolve(self, name: QualifiedName, principal: Principal) -> Collection:
        """Resolve a collection whose shards are all available: it is unusable until each has the fence."""
        gateway = self._gateway
        handle = await gateway.resolve(name, Action.ALTER, principal=principal)
        await gateway.scanner.count(handle)
        return (await gateway.resolver.refresh(handle)).collection

    async def _is_ready(self, collection: Collection) -> bool:
        """Whether its indexes and schema are in place. Until then queries scan, and gateways validate."""
        for indexed in (collection, *map(collection.copies_of, collection.global_indexes)):
            if min((await self._gateway.scanner.index_progress(_handle_of(indexed))).values(), default=1) < 1:
                return False
        searches = await self._search_status(collection.id, indexes.indexes_of(self._catalog, collection))
        if any([one.progress < 1 and not one.error for one in searches.values()]):
            return False
        return collection.schema is None or (await self._gateway.schemas.status(collection)).is_active

    async def _require_no_edge(self, edges: Collection, vertices: Collection) -> None:
        after: bytes | None = None
        while True:
            page = await self._gateway.scanner.page(_handle_of(edges), after, _EDGES_PER_PAGE)
            for _, stored in page.entities:
                if end := _end_in(values.document_of(stored), vertices):
                    raise ThemisServerError(
                        ErrorCode.REQUIRED_BY_CONSTRAINT,
                        f"the collection {vertices.name!r} cannot be renamed: an edge in {edges.name!r} refers to "
                        f"{end!r} by that name; remove such edges, or update their _from and _to first",
                    )
            if (after := page.next_after) is None:
                return
            await asyncio.sleep(0)


def _end_in(edge: bytes, vertices: Collection) -> str:
    """Return an end of an edge (JSON) that is in a collection; empty if neither is."""
    if vertices.name.encode() not in edge and b"\\u" not in edge:
        return ""
    for end in map(orjson.loads(edge).get, EDGE_ENDPOINTS):
        if isinstance(end, str) and (canonical_reference(end, vertices.namespace) or "").startswith(
            f"{vertices.name}/"
        ):
            return end
    return ""


def _handle_of(collection: Collection) -> CollectionHandle:
    return CollectionHandle(BACKGROUND, collection.prefix.text, Action.READ, collection)
