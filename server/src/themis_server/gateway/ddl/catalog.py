"""DDL that involves more than the catalog: idempotency records, and drops that remove data from every shard."""

from __future__ import annotations

import contextlib
from collections.abc import Awaitable, Callable, Sequence
from typing import NamedTuple, Protocol

import msgspec

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, key_reused
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.ddl.key_ages import KeyAges
from themis_server.gateway.documents.commands import digest
from themis_server.gateway.request.idempotency_keys import former_key
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, TransactionExtras, begin_removal
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.keys import namespace_key
from themis_server.metadata.catalog.registry import marker_key
from themis_server.metadata.ddl.foreign_key_changes import check_collection_drop
from themis_server.metadata.ddl.retention import NOT_RETAINED, Retention
from themis_server.metadata.stores.limits import batches
from themis_server.metadata.stores.protocol import Delete, MetadataStore, Put, Value

_IDEMPOTENCY_PREFIX = "/idempotency/"
_LOST_RACE = {
    ErrorCode.NAMESPACE_EXISTS,
    ErrorCode.NAMESPACE_NOT_FOUND,
    ErrorCode.COLLECTION_EXISTS,
    ErrorCode.COLLECTION_NOT_FOUND,
    ErrorCode.INDEX_EXISTS,
    ErrorCode.INDEX_NOT_FOUND,
    ErrorCode.GRAPH_EXISTS,
    ErrorCode.GRAPH_NOT_FOUND,
    ErrorCode.DOWNSAMPLING_RULE_NOT_FOUND,
    ErrorCode.METADATA_CONFLICT,
}
"""Errors of a change that lost a race, possibly against a retry of itself."""


class _Record(msgspec.Struct, frozen=True):
    fingerprint: str
    expires_ms: int
    status: int
    body: str
    namespace_created_ms: int = 0
    """The change was made in a namespace that is no younger; 0 if the record holds for any."""


class DdlResponse(NamedTuple):
    """The response to a change; `replayed` if it was recorded for an earlier request with the same key."""

    status: int
    body: bytes
    replayed: bool


ResponseRecorder = Callable[[tuple[int, bytes]], TransactionExtras]
"""Given the response to a change, returns the idempotency record to write in the same transaction."""

_decoder = msgspec.json.Decoder(_Record)


class DropRetention(Protocol):
    """Keeps the data of dropped collections until a backup has it (see `backup.drop_retention`)."""

    async def drop(
        self, namespace: str, name: str | None, begin: Callable[[TransactionExtras], Awaitable[list[int]]]
    ) -> list[int]:
        """Drop a collection, or without a name a namespace, by calling `begin`; return the ids to remove now."""
        ...

    async def is_scheduled(self) -> bool:
        """Whether drops are retained."""
        ...

    async def retained_ids(self) -> set[int]:
        """Return the ids of the dropped collections whose data must stay."""
        ...


class CatalogChanges:
    """Applies catalog changes. `hide` stops stale nodes from using dropped ids whose data stays for now."""

    def __init__(
        self,
        catalog_sync: CatalogSync,
        store: MetadataStore,
        shards: Shards,
        clock: Clock,
        *,
        hide: Callable[[Sequence[int]], Awaitable[None]],
        retention_ms: int,
        drops: DropRetention | None = None,
    ) -> None:
        self._catalog: Catalog = catalog_sync.catalog
        self._catalog_sync = catalog_sync
        self._store = store
        self._shards = shards
        self._clock = clock
        self._retention_ms = retention_ms
        self._drops = drops
        self._hide = hide
        self.key_ages = KeyAges(self._catalog, store, clock, retention_ms)

    async def once(
        self,
        key: str | None,
        request: bytes,
        change: Callable[[ResponseRecorder], Awaitable[tuple[int, bytes]]],
        namespace: str = "",
    ) -> DdlResponse:
        """Apply a change. With an idempotency `key` it is applied at most once; `request` is its fingerprint.

        The key does not outlive a drop of the `namespace`, if one is given.
        """
        return await retry_conflicts(lambda: self._attempt(key, request, change, namespace))

    async def _attempt(
        self,
        key: str | None,
        request: bytes,
        change: Callable[[ResponseRecorder], Awaitable[tuple[int, bytes]]],
        namespace: str,
    ) -> DdlResponse:
        # A change that is refused, or finds nothing to do, makes no transaction that would detect a stale catalog.
        await self._catalog_sync.confirm_all()
        if key is None:
            status, body = await change(lambda response: NO_EXTRAS)
            return DdlResponse(status, body, False)
        path = f"{_IDEMPOTENCY_PREFIX}{digest(key).hex()}"
        fingerprint = digest(request.hex()).hex()
        now_ms = self._clock.unix_ms()
        if former := former_key(key):
            known = await self._store.get(f"{_IDEMPOTENCY_PREFIX}{digest(former).hex()}")
            if (done := await self._replayed(known, fingerprint, now_ms, namespace)) is not None:
                return done
        known = await self._store.get(path)
        done = await self._replayed(known, fingerprint, now_ms, namespace)
        if done is not None:
            return done
        unchanged = {path: 0 if known is None else known.revision}

        def record_response(response: tuple[int, bytes]) -> TransactionExtras:
            created_ms = (self._created_ms(namespace) or self._clock.unix_ms()) if namespace else 0
            record = _Record(fingerprint, now_ms + self._retention_ms, response[0], response[1].decode(), created_ms)
            return TransactionExtras(unchanged, (Put(path, msgspec.json.encode(record)),))

        try:
            status, body = await change(record_response)
        except ThemisServerError as error:
            # A retry that overlaps the first request loses the race against it.
            known = await self._store.get(path) if error.code in _LOST_RACE else None
            done = await self._replayed(known, fingerprint, now_ms, namespace)
            if done is None:
                raise
            return done
        return DdlResponse(status, body, False)

    async def _replayed(self, known: Value | None, fingerprint: str, now_ms: int, namespace: str) -> DdlResponse | None:
        """Return the recorded response, or None; raises idempotency_key_reused."""
        if known is None or self._has_expired(known, now_ms):
            return None
        record = _decoder.decode(known.data)
        if record.fingerprint != fingerprint:
            raise key_reused()
        if record.namespace_created_ms:
            await self._catalog_sync.confirm_all()
            if not 0 < self._created_ms(namespace) <= record.namespace_created_ms:
                return None
        return DdlResponse(record.status, record.body.encode(), True)

    def _has_expired(self, known: Value, now_ms: int) -> bool:
        return not self._catalog.may_have_keys(known.revision, _decoder.decode(known.data).expires_ms, now_ms)

    def _created_ms(self, namespace: str) -> int:
        found = self._catalog.namespaces.get(namespace)
        return 0 if found is None else found.record.created_ms

    async def forget_expired(self) -> None:
        """Age the idempotency records, and delete those that have expired."""
        await self.key_ages.advance()
        now_ms = self._clock.unix_ms()
        listing = await self._store.list(_IDEMPOTENCY_PREFIX)
        due = [key for key, value in listing.values.items() if self._has_expired(value, now_ms)]
        for batch in batches(map(Delete, due)):
            await self._store.transaction({}, batch)

    async def drop_collection(
        self, namespace: str, name: str, extras: TransactionExtras, retention: Retention = NOT_RETAINED
    ) -> None:
        """Drop a collection, and remove its data from every shard unless it is retained."""

        async def begin(for_backup: TransactionExtras) -> list[int]:
            collection = self._catalog.collection(namespace, name)
            kept = retention.extras(self._catalog, [collection])
            checked = extras.joined(check_collection_drop(self._catalog, collection)).joined(for_backup)
            ids = await self._catalog.begin_drop_collection(namespace, name, checked.joined(kept))
            return [number for number in ids if number not in kept.retained]

        await self.discard(namespace, name, begin)

    async def drop_namespace(
        self, name: str, *, force: bool, extras: TransactionExtras, retention: Retention = NOT_RETAINED
    ) -> None:
        """Drop a namespace; with `force`, its collections too, as `drop_collection` does."""

        async def begin(for_backup: TransactionExtras) -> list[int]:
            catalog = self._catalog
            collections = list(catalog.collections.get(name, {}).values())
            kept = retention.extras(catalog, collections, graphs=catalog.graphs.in_namespace(name))
            ids = await catalog.begin_drop_namespace(name, force=force, extras=extras.joined(for_backup).joined(kept))
            return [number for number in ids if number not in kept.retained]

        await self.discard(name, None, begin)

    async def discard(
        self, namespace: str, name: str | None, begin: Callable[[TransactionExtras], Awaitable[list[int]]]
    ) -> None:
        """Call `begin` to drop collections; remove the data of the ids that it returns once no backup needs it."""
        ids = await (begin(NO_EXTRAS) if self._drops is None else self._drops.drop(namespace, name, begin))
        await self.remove_dropped(ids)

    async def retains_replaced(self) -> bool:
        """Whether the data of a truncated or overwritten collection waits for a backup."""
        return self._drops is not None and await self._drops.is_scheduled()

    async def finish_drops(self) -> None:
        """Finish drops that were interrupted, or that have waited for a backup or a standby."""
        ids = await self._catalog.unfinished_drops()
        # Read second: a drop between the two reads must not look as if nothing retained it.
        retained = await self._drops.retained_ids() if ids and self._drops is not None else set()
        await self._remove([number for number in ids if number not in retained])

    async def remove_dropped(self, ids: Sequence[int]) -> None:
        """Remove the data of collection ids that the catalog has dropped, now or in `finish_drops`."""
        # The names are already gone, so the drop has succeeded whatever a shard reports. The tombstone stays in the
        # metadata until finish_drops has removed the data.
        with contextlib.suppress(ThemisServerError):
            await (self._hide(ids) if ids and self._shards.standby.exists else self._remove(ids))

    async def retire(self, ids: Sequence[int]) -> list[Put]:
        """Make collection ids that nothing refers to unusable; raises unless every shard has confirmed it.

        Returns the puts that have `finish_drops` remove their data, if that has to wait for a standby.
        """
        if not ids:
            return []
        if self._shards.standby.exists:
            await self._hide(ids)
            return list(map(begin_removal, ids))
        await self._shards.drop_collections(ids)
        return []

    async def _remove(self, ids: Sequence[int]) -> None:
        if not ids:
            return
        await self._shards.standby.barrier()  # or its catalog could still have the collections
        await self._shards.drop_collections(ids)
        await self._shards.standby.barrier()  # or its shards could keep the data for good
        await self._catalog.end_drop(ids)


def within_namespace(catalog: Catalog, name: str) -> TransactionExtras:
    """Return what keeps a new graph or saved query from outliving a concurrent drop; raises namespace_not_found."""
    return TransactionExtras({namespace_key(name): catalog.namespace(name).revision}, (Put(marker_key(name), b"{}"),))
