"""Atomic updates by key: read the documents, apply the operators, and write them if their versions are unchanged.

The updates of a document queue on each node, and an attempt after a conflict locks it first, so no caller sees a
conflict. Under an idempotency key the result is recorded by the log entry that writes. A failure is recorded before it
is reported, because it may be the effect of an earlier request with that key.
"""

from __future__ import annotations

import asyncio
import zlib
from collections.abc import Callable, Mapping, Sequence
from hashlib import blake2b
from typing import Final, NamedTuple
from weakref import WeakValueDictionary

import msgspec

from themis_server._generated.names import Key
from themis_server._generated.urn import UrnPrefix, uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError, entity_not_found, forbidden, precondition_failed
from themis_server.gateway.catalog_sync import STALE_CATALOG_ERRORS
from themis_server.gateway.documents.commands import digest, key_in_collection, outcome_error
from themis_server.gateway.documents.edge_endpoints import with_normalized_ends
from themis_server.gateway.documents.typed_puts import TypedPut, complete_put, require_attributes
from themis_server.gateway.documents.write_guard import guard_of
from themis_server.gateway.facade import Gateway
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.idempotency_keys import former_key
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.transactions.contender import Contender
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.read_set import MISSING, ReadSet
from themis_server.gateway.transactions.report import Report
from themis_server.gateway.transactions.service import Identity, Options
from themis_server.gateway.transactions.write_buffer import too_large
from themis_server.query.filters.pulls import pulled_paths
from themis_server.query.update_operators import (
    FieldChange,
    UpdateOperatorError,
    apply_changes,
    removed_from,
    with_cast_operands,
)
from themis_server.schema.outline import Steps
from themis_server.schema.writer_schema import Shape
from themis_server.shard.protocol.wire import Failure
from themis_server.statemachine.commands.command import Status, Write, WriteOp
from themis_server.statemachine.idempotency.recorded_update import RecordedDocument
from themis_server.storage import exact_json, values

_INLINE_BYTES_MAX: Final = 64 << 10
_FINGERPRINT_BYTES: Final = 16
_EVALUATION_S: Final = 1e-4
"""About what one update takes."""


class DocumentUpdate(NamedTuple):
    """The update of one document."""

    collection: QualifiedName
    key: Key
    changes: Sequence[FieldChange]
    if_match: int | None = None
    upsert: bool = False
    model: str = "document"
    """Of the collection, if the upsert creates it."""
    writer: Shape | None = None


class DocumentUpdates(NamedTuple):
    """At least one update, all in one collection, whose result is their number."""

    updates: Sequence[DocumentUpdate]


class Current(NamedTuple):
    """A document before its update. `version` is 0 if it is missing, and None if it is uncommitted."""

    name: str = ""
    json: bytes | None = None
    version: int | None = 0


class Put(NamedTuple):
    """What an update stores."""

    uuid: str
    name: str
    json: bytes
    is_update: bool


_MISSING: Final = Current()


class UpdatedDocument(NamedTuple):
    """The result of an update; `json` is without system attributes."""

    key: str
    version: int
    json: bytes
    replayed: bool = False

    def require_json(self) -> bytes:
        """Return `json`, which is empty in a replay after an erasure; raises query_limit then."""
        if not self.json:
            detail = "the update completed under this Idempotency-Key, but its document has since been erased"
            raise ThemisServerError(ErrorCode.QUERY_LIMIT, f"{detail} from the history; read the document instead")
        return self.json


_encode: Final = msgspec.msgpack.Encoder().encode
_decode_record: Final = msgspec.msgpack.Decoder(RecordedDocument | Failure).decode


class DocumentUpdater:
    """Updates documents by key. Event loop only; methods raise `ThemisServerError`."""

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
        return await self.update_all(context, [update], idempotency_key, provenance)

    async def update_all(
        self,
        context: RequestContext,
        updates: Sequence[DocumentUpdate],
        idempotency_key: str | None,
        provenance: Provenance,
    ) -> UpdatedDocument:
        """Commit the updates of one collection together, at most once under their key. Return the last result."""
        first = updates[0]
        await self.resolve(context, first)  # so that only an authorized caller joins the queue
        async with self._queues.setdefault((first.collection, first.key.uuid), asyncio.Lock()):
            resolver, is_contended = self._gateway.resolver, False
            while self._gateway.deadline_in(0) < context.deadline_s:
                handle = await self.resolve(context, first) or await self._create_collection(context, updates)
                check = Item.of(handle, WriteOp.CHECK, uuid_to_bytes(first.key.uuid))
                former, entity = former_key(idempotency_key), (handle.collection, check.write.uuid)
                if former and await self._gateway.writes.former_keys.is_recorded(former, [entity]):
                    idempotency_key = former
                options = _options(check, updates, idempotency_key)
                try:
                    if updated := await self._attempt(check, updates, options, provenance, locks=is_contended):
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
            return await self._gateway.resolver.resolve(context, update.collection, Action.WRITE, enforces=True)
        except ThemisServerError as error:
            if error.code not in MISSING:
                raise
            return None

    async def evaluate_all(
        self, updates: Sequence[DocumentUpdate], handle: CollectionHandle | None, found: Mapping[str, Current]
    ) -> list[Put]:
        """Return what each update stores, on top of the earlier ones. `found` has the existing documents by uuid."""
        puts, documents, size, pacer = list[Put](), dict(found), 0, Pacer()
        for update in updates:
            key = update.key
            name, current, version = documents.get(key.uuid, _MISSING)
            try:
                json = await self._evaluate(update, handle, current, version)
            except ThemisServerError as error:
                raise (error if len(updates) == 1 else _naming(update, error)) from None
            puts.append(Put(key.uuid, name or key.name, json, current is not None))
            documents[key.uuid] = Current(name or key.name, json, None)
            if (size := size + len(json)) > (bytes_max := self._service.limits.atomic_bytes_max):
                raise too_large(f"writes at least {size} bytes", bytes_max)
            if pacer.is_due(json):
                await asyncio.sleep(0)
        return puts

    async def _evaluate(
        self, update: DocumentUpdate, handle: CollectionHandle | None, current: bytes | None, version: int | None
    ) -> bytes:
        """Return the document as it would be stored."""
        if update.if_match is not None and version is None:
            detail = "if_match cannot hold: the transaction has already written the document, so it has no version yet"
            raise ThemisServerError(ErrorCode.PRECONDITION_FAILED, detail)
        if update.if_match not in (None, version):
            raise precondition_failed(version or None)
        if current is None and not update.upsert:
            raise entity_not_found(f"{update.collection.collection}/{update.key.name or update.key.uuid}")
        collection = None if handle is None else handle.collection
        sql_types = {} if collection is None or collection.schema is None else collection.schema.sql_types
        if handle is not None and (schema := handle.collection.schema) is not None and schema.outline:
            reads = self._gateway.access.restriction(handle.context.principal, *update.collection)
            paths: list[Steps] = [one.path for one in update.changes]
            for pull in [one for one in update.changes if one.operator == "pull" and b"{" in one.operand]:
                paths += pulled_paths(pull.path, exact_json.decode(pull.operand))
            if (unknown := await self._gateway.schemas.unknown_attribute(handle.collection, reads, paths)) is not None:
                raise ThemisServerError(ErrorCode.SCHEMA_VIOLATION, str(unknown), **unknown.fields)
        writer = update.writer if current is None else None
        changes = with_cast_operands(update.changes, sql_types)
        document = await _changed(current, changes, b"{}" if writer is None else writer.defaults())
        if len(document) > (bytes_max := self._service.limits.document_bytes_max):
            detail = f"the updated document would have {len(document)} bytes (limit {bytes_max}); split it"
            raise ThemisServerError(ErrorCode.DOCUMENT_TOO_LARGE, detail, limit=bytes_max)
        self._validate(document)
        number, uuid = 0 if collection is None else collection.id, uuid_to_bytes(update.key.uuid)
        put = with_normalized_ends(Write(WriteOp.PUT, number, uuid, document, name=update.key.name))
        restriction = None if handle is None else handle.restriction
        if restriction is not None and current is not None and (removed := removed_from(update.changes)):
            shown = exact_json.decode_object(current) | {"_key": update.key.name or update.key.uuid}
            if why := guard_of(restriction).compiled.refuse_removal(removed, shown):
                raise forbidden(why)
        if writer is not None:
            new = TypedPut(put.op, number, uuid, put.document, name=put.name, writer=writer)
            put = await complete_put(collection, new, None, restriction, bytes_max)
        document = put.document
        if handle is not None and handle.collection.schema is not None:
            updated = () if current is None else (uuid,)
            (document,) = await self._gateway.constraint_inspector.with_defaults(handle, [put], updated)
        if writer is not None:
            hidden = frozenset[str]() if restriction is None else guard_of(restriction).guarded_fields
            require_attributes(
                writer, document, hidden, f"{update.collection.collection}/{put.name or update.key.uuid}"
            )
        return document

    async def _create_collection(self, context: RequestContext, updates: Sequence[DocumentUpdate]) -> CollectionHandle:
        puts = await self.evaluate_all(updates, None, {})  # an update that fails must leave no collection behind
        name = updates[0].collection
        await self._gateway.storage_quotas.require_room(name.namespace, sum([len(put.json) for put in puts]))
        prefix = UrnPrefix(updates[0].model, *name).text
        return await self._gateway.resolver.resolve(context, prefix, Action.CREATE_OR_WRITE, enforces=True)

    async def _attempt(
        self, check: Item, updates: Sequence[DocumentUpdate], options: Options, provenance: Provenance, *, locks: bool
    ) -> UpdatedDocument | None:
        """Return None after a conflict."""
        context, service, prefix = check.handle.context, self._service, check.handle.collection.id.to_bytes(4)
        keys = {update.key.uuid: prefix + uuid_to_bytes(update.key.uuid) for update in updates}
        contender = Contender(self._gateway.reservations)
        if locks:
            reads = ReadSet(self._gateway.resolver, context)
            await contender.reserve(context, reads, list(keys.values()), 1, len(updates) * _EVALUATION_S)
        try:
            reserved = options._replace(reservation=contender.reservation)
            result = await self._write(check, updates, keys, reserved, provenance)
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

    async def _read(self, handle: CollectionHandle, uuids: Sequence[str]) -> dict[str, Current] | None:
        """Return the existing documents by uuid; None if the collection has been replaced."""
        context, prefix = handle.context, handle.collection.prefix.text
        if len(uuids) == 1:
            one = await self._gateway.entities.read(context, prefix, uuids[0])
            if one.collection.id != handle.collection.id:
                return None
            found = [one.stored]
        else:
            results, _ = await self._gateway.batches.read(context, [prefix + uuid for uuid in uuids])
            for error in filter(None, [error for _, _, error in results]):
                if error.code == ErrorCode.BATCH_RESPONSE_LIMIT:
                    raise too_large("updates too many bytes of documents", self._service.limits.atomic_bytes_max)
                if error.code != ErrorCode.ENTITY_NOT_FOUND:
                    raise error
            found = [stored for _, stored, _ in results]
        return {
            uuid: Current(values.name_of(stored), values.document_of(stored), values.version_of(stored))
            for uuid, stored in zip(uuids, found, strict=True)
            if stored is not None
        }

    async def _write(
        self,
        check: Item,
        updates: Sequence[DocumentUpdate],
        keys: Mapping[str, bytes],
        options: Options,
        provenance: Provenance,
    ) -> UpdatedDocument | ThemisServerError | None:
        """Return the result, the failure to record, or None after a conflict. `keys` are the entity keys by uuid."""
        handle, collection = check.handle, check.handle.collection
        if (found := await self._read(handle, list(keys))) is None:
            return None
        try:
            steps = await self.evaluate_all(updates, handle, found)
        except ThemisServerError as error:
            return error
        last, puts = steps[-1], {put.uuid: put for put in steps}
        puts[last.uuid] = puts.pop(last.uuid)  # a replay returns the version of the last item
        options = options._replace(updates=frozenset([keys[put.uuid] for put in puts.values() if put.is_update]))
        if options.identity is not None:
            recorded = RecordedDocument(last.name or last.uuid, zlib.compress(last.json, 1), collection.id)
            options = options._replace(value=_encode(recorded))
        items = [
            Item.of(handle, WriteOp.PUT, keys[uuid][4:], json, (found.get(uuid, _MISSING).version or 0,), name)
            for uuid, name, json, _ in puts.values()
        ]
        report = await self._service.run(handle.context, items, options, provenance)
        if report.replayed:
            return _replay(report)
        if report.is_success:
            name = report.buffered[keys[last.uuid]].name  # a primary key may have given it one
            return UpdatedDocument(name or last.uuid, report.outcomes[-1].version, last.json)
        if any([outcome.status == Status.PRECONDITION_FAILED for outcome in report.outcomes]):
            return None
        if report.errors:
            return report.errors[min(report.errors)].error()
        uuid, failed = min(zip(puts, report.outcomes, strict=True), key=lambda one: one[1].status == Status.ABORTED)
        return outcome_error(failed, collection, collection.prefix.text + uuid, self._service.limits)


def _naming(update: DocumentUpdate, error: ThemisServerError) -> ThemisServerError:
    """Return the error of one update among several, so that it tells which."""
    label = f"{update.collection.collection}/{update.key.name or update.key.uuid}"
    if error.code == ErrorCode.ENTITY_NOT_FOUND:
        return error
    return ThemisServerError(error.code, f"the update of {label}: {error.detail}", **error.fields)


async def _changed(current: bytes | None, changes: Sequence[FieldChange], new: bytes) -> bytes:
    try:
        size = len(current or b"") + sum([len(change.operand) for change in changes])
        if size > _INLINE_BYTES_MAX or any([change.edit or change.shape for change in changes]):
            return await asyncio.to_thread(apply_changes, current, changes, new)
        return apply_changes(current, changes, new)
    except UpdateOperatorError as error:
        raise ThemisServerError(ErrorCode.QUERY_FAILED, str(error)) from None


def _options(check: Item, updates: Sequence[DocumentUpdate], idempotency_key: str | None) -> Options:
    if (scoped := key_in_collection(idempotency_key, check.handle.collection.id)) is None:
        return Options(keeps_schemas=True)
    request = blake2b(digest_size=_FINGERPRINT_BYTES)
    for update in updates:
        changes = sorted([(change.path, change.operator, change.operand) for change in update.changes])
        request.update(_encode([update.key.uuid, changes, update.if_match, update.upsert]))
    if check.handle.restriction is not None:  # the recorded document is for these policies only
        request.update(_encode(check.handle.restriction))
    identity = Identity(digest(scoped), request.digest(), check.placement)
    return Options(idempotency_key, identity=identity, keeps_schemas=True)


def _replay(report: Report) -> UpdatedDocument:
    recorded = _decode_record(report.value)
    if isinstance(recorded, Failure):
        error = recorded.error()
        error.replayed = True
        raise error
    json = recorded.compressed and zlib.decompress(recorded.compressed)
    return UpdatedDocument(recorded.key, report.outcomes[-1].version, json, replayed=True)
