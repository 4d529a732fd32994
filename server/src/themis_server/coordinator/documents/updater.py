"""The atomic update of one document: read it, apply the operators, and write it if its version is unchanged.

The updates of a document queue on each node, and an attempt after a conflict locks it first, so no caller sees a
conflict. Under an idempotency key the result is recorded by the log entry that writes. A failure is recorded before it
is reported, because it may be the effect of an earlier request with that key.
"""

from __future__ import annotations

import asyncio
import zlib
from collections.abc import Callable, Sequence
from hashlib import blake2b
from typing import Final, NamedTuple
from weakref import WeakValueDictionary

import msgspec

from themis_server._generated.names import Key
from themis_server._generated.urn import UrnPrefix, uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError, entity_not_found, precondition_failed
from themis_server.gateway.catalog_sync import STALE_CATALOG_ERRORS
from themis_server.gateway.documents.commands import digest, key_in_collection, outcome_error
from themis_server.gateway.documents.edge_endpoints import with_normalized_ends
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.idempotency_keys import former_key
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.transactions.contender import Contender
from themis_server.gateway.transactions.read_set import MISSING, ReadSet
from themis_server.gateway.transactions.report import Report
from themis_server.gateway.transactions.service import Identity, Options
from themis_server.gateway.transactions.transaction import Item
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.update_operators import FieldChange, UpdateOperatorError, apply_changes, with_cast_operands
from themis_server.shard.protocol.wire import Failure
from themis_server.statemachine.command import Status, Write, WriteOp
from themis_server.storage import values

_INLINE_BYTES_MAX: Final = 64 << 10
_FINGERPRINT_BYTES: Final = 16


class DocumentUpdate(NamedTuple):
    """The update of one document."""

    collection: QualifiedName
    key: Key
    changes: Sequence[FieldChange]
    if_match: int | None = None
    upsert: bool = False
    model: str = "document"
    """Of the collection, if the upsert creates it."""


class UpdatedDocument(NamedTuple):
    """The result of an update; `json` is without system attributes."""

    key: str
    version: int
    json: bytes
    replayed: bool = False


class _RecordedDocument(msgspec.Struct, array_like=True, frozen=True, tag="d"):
    """The result under an idempotency key. Stored: fields are only ever appended."""

    key: str
    compressed: bytes


_encode: Final = msgspec.msgpack.Encoder().encode
_decode_record: Final = msgspec.msgpack.Decoder(_RecordedDocument | Failure).decode


class DocumentUpdater:
    """Updates single documents. Event loop only; methods raise `ThemisServerError`."""

    def __init__(self, gateway: Gateway, validate: Callable[[bytes], None]) -> None:
        """`validate` raises for JSON that may not be stored."""
        self._gateway = gateway
        self._service = gateway.transaction_service
        self._validate = validate
        self._queues = WeakValueDictionary[tuple[QualifiedName, str], asyncio.Lock]()

    async def update(
        self, context: RequestContext, update: DocumentUpdate, idempotency_key: str | None, provenance: Provenance
    ) -> UpdatedDocument:
        """Commit an update, at most once under its key."""
        await self.resolve(context, update)  # so that only an authorized caller joins the queue
        async with self._queues.setdefault((update.collection, update.key.uuid), asyncio.Lock()):
            resolver, is_contended = self._gateway.resolver, False
            while self._gateway.deadline_in(0) < context.deadline_s:
                handle = await self.resolve(context, update) or await self._create_collection(context, update)
                check = Item.of(handle, WriteOp.CHECK, uuid_to_bytes(update.key.uuid))
                former, entity = former_key(idempotency_key), (handle.collection, check.write.uuid)
                if former and await self._gateway.writes.former_keys.is_recorded(former, [entity]):
                    idempotency_key = former
                options = _options(check, update, idempotency_key)
                try:
                    if updated := await self._attempt(check, update, options, provenance, locks=is_contended):
                        return updated
                except ThemisServerError as error:
                    is_dropped = error.code in STALE_CATALOG_ERRORS and not resolver.is_current(handle.collection)
                    if error.code != ErrorCode.SCHEMA_CHANGED and not is_dropped:
                        raise
                is_contended = True
        detail = "the update timed out behind other writes to its document; nothing was written, so retry"
        raise ThemisServerError(ErrorCode.LOCK_TIMEOUT, detail, retry_after_s=0)

    async def resolve(self, context: RequestContext, update: DocumentUpdate) -> CollectionHandle | None:
        """Return the collection of an update; None if it is missing."""
        try:
            return await self._gateway.resolver.resolve(context, update.collection, Action.WRITE)
        except ThemisServerError as error:
            if error.code not in MISSING:
                raise
            return None

    async def evaluate(
        self, update: DocumentUpdate, collection: Collection | None, current: bytes | None, version: int | None
    ) -> bytes:
        """Return the document as it would be stored. `version` is 0 if it is missing, and None if it is uncommitted."""
        if update.if_match is not None and version is None:
            detail = "if_match cannot hold: the transaction has already written the document, so it has no version yet"
            raise ThemisServerError(ErrorCode.PRECONDITION_FAILED, detail)
        if update.if_match not in (None, version):
            raise precondition_failed(version or None)
        if current is None and not update.upsert:
            raise entity_not_found(f"{update.collection.collection}/{update.key.name or update.key.uuid}")
        sql_types = {} if collection is None or collection.schema is None else collection.schema.sql_types
        document = await _changed(current, with_cast_operands(update.changes, sql_types))
        if len(document) > (bytes_max := self._service.limits.document_bytes_max):
            detail = f"the updated document would have {len(document)} bytes (limit {bytes_max}); split it"
            raise ThemisServerError(ErrorCode.DOCUMENT_TOO_LARGE, detail, limit=bytes_max)
        self._validate(document)
        number, uuid = 0 if collection is None else collection.id, uuid_to_bytes(update.key.uuid)
        put = with_normalized_ends(Write(WriteOp.PUT, number, uuid, document, name=update.key.name))
        if collection is None:
            return put.document
        return await self._gateway.writes.with_defaults(collection, put, is_update=current is not None)

    async def _create_collection(self, context: RequestContext, update: DocumentUpdate) -> CollectionHandle:
        document = await self.evaluate(update, None, None, 0)  # an update that fails must leave no collection behind
        await self._gateway.storage_quotas.require_room(update.collection.namespace, len(document))
        prefix = UrnPrefix(update.model, *update.collection).text
        return await self._gateway.resolver.resolve(context, prefix, Action.CREATE_OR_WRITE)

    async def _attempt(
        self, check: Item, update: DocumentUpdate, options: Options, provenance: Provenance, *, locks: bool
    ) -> UpdatedDocument | None:
        """Return None after a conflict."""
        context, service = check.handle.context, self._service
        contender = Contender(self._gateway.reservations)
        if locks:
            await contender.reserve(context, ReadSet(self._gateway.resolver, context), [check.entity_key], 1, 0)
        try:
            result = await self._write(check, update, options._replace(reservation=contender.reservation), provenance)
        finally:
            contender.release()
        if not isinstance(result, ThemisServerError):
            return result
        if options.identity is not None and not result.retryable(with_key=True):
            report = await service.run(
                context, [check], options._replace(value=_encode(Failure.of(result))), provenance
            )
            if report.replayed:
                return _replay(report)
        raise result

    async def _write(
        self, check: Item, update: DocumentUpdate, options: Options, provenance: Provenance
    ) -> UpdatedDocument | ThemisServerError | None:
        """Return the result, the failure to record, or None after a conflict."""
        handle, collection, key = check.handle, check.handle.collection, update.key
        found = await self._gateway.entities.read(handle.context, collection.prefix.text, key.uuid)
        if found.collection.id != collection.id:
            return None
        stored, current, version, name = found.stored, None, 0, key.name
        if stored is not None:
            current, version = values.document_of(stored), values.version_of(stored)
            name = values.name_of(stored) or name
            options = options._replace(updates=frozenset([check.entity_key]))
        try:
            document = await self.evaluate(update, collection, current, version)
        except ThemisServerError as error:
            return error
        if options.identity is not None:
            options = options._replace(value=_encode(_RecordedDocument(name or key.uuid, zlib.compress(document, 1))))
        put = Item.of(handle, WriteOp.PUT, check.write.uuid, document, (version,), name)
        report = await self._service.run(handle.context, [put], options, provenance)
        if report.replayed:
            return _replay(report)
        (result,) = report.results
        if isinstance(result, ThemisServerError):
            return result
        if result.outcome.status == Status.PRECONDITION_FAILED:
            return None
        failure = outcome_error(result.outcome, collection, collection.prefix.text + key.uuid, self._service.limits)
        return failure or UpdatedDocument(result.write.name or key.uuid, result.outcome.version, document)


async def _changed(current: bytes | None, changes: Sequence[FieldChange]) -> bytes:
    try:
        size = len(current or b"") + sum([len(change.operand) for change in changes])
        if size > _INLINE_BYTES_MAX or any([change.edit for change in changes]):
            return await asyncio.to_thread(apply_changes, current, changes)
        return apply_changes(current, changes)
    except UpdateOperatorError as error:
        raise ThemisServerError(ErrorCode.QUERY_FAILED, str(error)) from None


def _options(check: Item, update: DocumentUpdate, idempotency_key: str | None) -> Options:
    if (scoped := key_in_collection(idempotency_key, check.handle.collection.id)) is None:
        return Options(keeps_schemas=True)
    changes = sorted([(change.path, change.operator, change.operand) for change in update.changes])
    request = _encode([update.key.uuid, changes, update.if_match, update.upsert])
    identity = Identity(digest(scoped), blake2b(request, digest_size=_FINGERPRINT_BYTES).digest(), check.placement)
    return Options(idempotency_key, identity=identity, keeps_schemas=True)


def _replay(report: Report) -> UpdatedDocument:
    recorded = _decode_record(report.value)
    if isinstance(recorded, Failure):
        error = recorded.error()
        error.replayed = True
        raise error
    return UpdatedDocument(
        recorded.key, report.outcomes[0].version, zlib.decompress(recorded.compressed), replayed=True
    )
