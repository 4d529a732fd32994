"""Sequences. Each is a document, so it is replicated, moved and backed up with its namespace."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server._generated.names import Key
from themis_server._generated.urn import UrnPrefix
from themis_server.clock import Clock
from themis_server.coordinator.documents.updater import DocumentUpdate, DocumentUpdater
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway import sequence_suspension
from themis_server.gateway.catalog_sync import STALE_CATALOG_ERRORS
from themis_server.gateway.context import RequestContext
from themis_server.gateway.facade import Gateway
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.resolve import QualifiedName
from themis_server.lru import LruCache
from themis_server.metadata.catalog_records import CollectionOptions
from themis_server.metadata.collection import SEQUENCES
from themis_server.query.update_operators import parse_changes

_VALUE_MAX: Final = (1 << 53) - 1
_INCREMENT: Final = parse_changes(b'{"inc": {"value": 1}}')


class Sequences:
    """Hands out the numbers of sequences. Event loop only."""

    def __init__(self, gateway: Gateway, updater: DocumentUpdater, clock: Clock) -> None:
        self._gateway = gateway
        self._updater = updater
        self._clock = clock
        self._unsuspended = LruCache[int, bool](10_000)
        """By collection id. It stays true, because a recovery restarts every node."""

    async def next_value(
        self, context: RequestContext, namespace: str, sequence: Key, idempotency_key: str | None
    ) -> tuple[int, bool]:
        """Return the next number, and whether it is a replay; raises `ThemisServerError`."""
        update = DocumentUpdate(QualifiedName(namespace, SEQUENCES), sequence, _INCREMENT, upsert=True)
        await self._require_usable(context, update)
        provenance = Provenance(self._gateway.routing.me)
        try:
            updated = await self._updater.update(context, update, idempotency_key, provenance)
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_NOT_FOUND:
                raise
            await self._create_collection(namespace)
            updated = await self._updater.update(context, update, idempotency_key, provenance)
        value = msgspec.json.decode(updated.json)["value"]
        if not isinstance(value, int) or not 0 <= value <= _VALUE_MAX:
            detail = f"the next value is not an integer from 0 to {_VALUE_MAX}: correct {SEQUENCES}/{updated.key}"
            raise ThemisServerError(ErrorCode.QUERY_FAILED, detail)
        return value, updated.replayed

    async def _require_usable(self, context: RequestContext, update: DocumentUpdate) -> None:
        handle = await self._updater.resolve(context, update)
        if self._gateway.unique.is_recovering:
            raise not_ready("the recovery from quorum loss has not checked the sequences yet; retry")
        if handle is None or self._unsuspended.get(handle.collection.id):
            return
        try:
            suspension = await sequence_suspension.load(self._gateway, handle)
        except ThemisServerError as error:
            if error.code not in STALE_CATALOG_ERRORS:
                raise
            return  # the sequences were just dropped, and start again
        if suspension is None:
            self._unsuspended.put(handle.collection.id, True)
        else:
            await sequence_suspension.require_set(self._gateway, handle, suspension, update.key)

    async def _create_collection(self, namespace: str) -> None:
        """Create it in a namespace where writes create no collections."""
        prefix, catalog = UrnPrefix("document", namespace, SEQUENCES), self._gateway.catalog_sync.catalog
        try:
            await catalog.create_collection(prefix, CollectionOptions(), self._clock.unix_ms())
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_EXISTS:
                raise
