"""Sequences. Each is a document, so it is replicated, moved and backed up with its namespace."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass
from typing import Final
from weakref import WeakValueDictionary

import msgspec
from cachetools import LRUCache

from themis_server._generated.names import Key, key_of
from themis_server.clock import Clock
from themis_server.coordinator.documents.updater import DocumentUpdate, DocumentUpdater
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.catalog_sync import STALE_CATALOG_ERRORS
from themis_server.gateway.ddl import sequence_suspension
from themis_server.gateway.documents.sequence_defaults import create_sequences
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.query.update_operators import parse_changes
from themis_server.security.rights import SYSTEM

_VALUE_MAX: Final = (1 << 53) - 1


@dataclass
class _Increment:
    """The numbers that writes have asked for since the last increment of a sequence began."""

    first: asyncio.Task[int]
    count: int = 0


class Sequences:
    """Hands out the numbers of sequences. Event loop only."""

    def __init__(self, gateway: Gateway, updater: DocumentUpdater, clock: Clock) -> None:
        self._gateway = gateway
        self._updater = updater
        self._clock = clock
        self._unsuspended = LRUCache[int, bool](10_000)
        """By collection id. It stays true, because a recovery restarts every node."""
        self._waiting: dict[tuple[str, str], _Increment] = {}
        self._turns = WeakValueDictionary[tuple[str, str], asyncio.Lock]()

    async def next_value(
        self, context: RequestContext, namespace: str, sequence: Key, idempotency_key: str | None
    ) -> tuple[int, bool]:
        """Return the next number, and whether it is a replay; raises `ThemisServerError`."""
        return await self._increment(context, namespace, sequence, 1, idempotency_key)

    async def take(self, namespace: str, sequence: str, count: int) -> int:
        """The `TakeNumbers` of the defaults of schemas. Concurrent writes share one increment."""
        if (increment := self._waiting.get(name := (namespace, sequence))) is None:
            increment = self._waiting[name] = _Increment(asyncio.create_task(self._take_waiting(namespace, sequence)))
            increment.first.add_done_callback(lambda task: task.cancelled() or task.exception())  # none may wait
        offset = increment.count
        increment.count += count
        try:
            return await asyncio.shield(increment.first) + offset
        except ThemisServerError as error:
            detail = f"the sequence {sequence} has given no number: {error.detail}"
            if error.code == ErrorCode.QUERY_FAILED:
                raise ThemisServerError(ErrorCode.SCHEMA_VIOLATION, detail, violations=[]) from None
            if error.retryable(with_key=True):  # at worst it leaves a gap
                raise not_ready(detail) from None
            raise ThemisServerError(error.code, detail, **error.fields) from None

    async def _take_waiting(self, namespace: str, sequence: str) -> int:
        async with self._turns.setdefault((namespace, sequence), asyncio.Lock()):
            count, context = self._waiting.pop((namespace, sequence)).count, self._gateway.context(principal=SYSTEM)
            last, _ = await self._increment(context, namespace, key_of(sequence), count, None)
        if last < count - 1:
            raise _out_of_range(sequence)
        return last - count + 1

    async def _increment(
        self, context: RequestContext, namespace: str, sequence: Key, count: int, idempotency_key: str | None
    ) -> tuple[int, bool]:
        changes = parse_changes(b'{"inc": {"value": %d}}' % count)
        update = DocumentUpdate(QualifiedName(namespace, SEQUENCES), sequence, changes, upsert=True)
        await self._require_usable(context, update)
        provenance = Provenance(self._gateway.routing.me)
        try:
            updated = await self._updater.update(context, update, idempotency_key, provenance)
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_NOT_FOUND:
                raise
            await create_sequences(self._gateway.catalog_sync.catalog, namespace, self._clock.unix_ms())
            updated = await self._updater.update(context, update, idempotency_key, provenance)
        value = msgspec.json.decode(updated.require_json())["value"]
        if not isinstance(value, int) or not 0 <= value <= _VALUE_MAX:
            raise _out_of_range(updated.key)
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
            self._unsuspended[handle.collection.id] = True
        else:
            await sequence_suspension.require_set(self._gateway, handle, suspension, update.key)


def _out_of_range(sequence: str) -> ThemisServerError:
    detail = f"the next value is not an integer from 0 to {_VALUE_MAX}: correct {SEQUENCES}/{sequence}"
    return ThemisServerError(ErrorCode.QUERY_FAILED, detail)
