"""Collection schema endpoints: get, set, check and drop."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any, Final

import msgspec
import orjson

from themis_server._generated import models
from themis_server._generated.urn import uuid_from_bytes
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import check_at_most, check_integers, decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.foreign_keys import compile_schema, foreign_key_model
from themis_server.api.results.catalog import run_idempotent, time_of
from themis_server.api.results.violations import violating_documents
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.facade import Gateway
from themis_server.gateway.features import Feature, is_enabled
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.shards.schemas import SchemaStatus
from themis_server.gateway.transactions.foreign_keys.validation import ReferenceStatus
from themis_server.metadata.catalog import schema_calls, schemas
from themis_server.metadata.catalog.schemas import CHECKS_MAX, Schema, SchemaRecord
from themis_server.metadata.ddl import indexes, key_index
from themis_server.metadata.ddl.foreign_key_changes import plan_schema
from themis_server.polling import poll, stop_after
from themis_server.schema.generated import GENERATORS, is_generator
from themis_server.schema.nulls import NULL_REMOVES
from themis_server.schema.subschemas import InvalidSchema, pointer_of
from themis_server.shard.background.schema_validation import FIRST_MAX
from themis_server.storage import exact_json, values
from themis_server.worker.processes.offload import OffloadLimitError

_encode: Final = msgspec.json.Encoder().encode
_change: Final = msgspec.json.Decoder(models.CollectionSchemaChange)
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_SAMPLED_ROWS: Final = 1000
_KEY_FIELDS_MAX: Final = 16
_KEY_BUILD_WAIT_S: Final = 5.0
_POLL_INTERVAL_S: Final = 0.02
_UNSUPPORTED: Final = {
    "unique": "a schema does not declare unique attributes; create an index with unique set to true",
    "references": "declare references to other collections in foreign_keys",
}


class SchemaHandlers:
    """Serves schemas."""

    def __init__(
        self,
        gateway: Gateway,
        changes: CatalogChanges,
        clock: Clock,
        *,
        strict_json: bool,
    ) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._changes = changes
        self._clock = clock
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"getSchema": self.get, "setSchema": self.set, "checkSchema": self.check, "dropSchema": self.drop}

    async def get(self, call: Call) -> Response:
        """Describe the schema of a collection."""
        call.query()
        handle = await self._gateway.resolve(
            QualifiedName(*call.path_values()), Action.DESCRIBE, principal=call.principal, enforces=True
        )
        collection = handle.collection
        schema = schemas.require_schema(collection.name, collection.schema)
        record = self._catalog.schema_changes.announced(collection) or schema.record
        access, parents = self._gateway.access, [key.references for key in record.foreign_keys]
        if not access.reads_whole(call.principal, collection.namespace, collection.name, *parents):
            sees = partial(access.sees, call.principal, collection.namespace)
            keys = tuple([key for key in record.foreign_keys if sees(key.references)])
            return Response(200, _encode(_withheld(msgspec.structs.replace(record, foreign_keys=keys))))
        status, references = await self._gateway.schemas.status(collection), ReferenceStatus()
        if schema.record.foreign_keys:
            references = await self._gateway.references.status([collection], schema.revision)
        model = _schema_model(record, status, references)
        documents = await violating_documents(self._gateway, [collection], schema.revision, model.violating)
        return Response(200, _encode(msgspec.structs.replace(model, violating_documents=documents)))

    async def set(self, call: Call) -> Response:
        """Set the schema of a collection, and return once every shard enforces it."""
        call.query()
        namespace, name = call.path_values()
        raw = await call.body()
        self._decode(raw)  # the rest is checked together with the constraints that it keeps
        parsed: dict[bytes, SchemaRecord] = {}

        async def change(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            handle = await self._gateway.resolve(QualifiedName(namespace, name), Action.ALTER, principal=call.principal)
            collection = handle.collection
            schemas.require_supported(collection.record.model)
            old = None if collection.schema is None else collection.schema.record
            if (whole := with_kept_constraints(raw, old)) not in parsed:  # a conflict repeats the change
                parsed[whole] = await self.parse(namespace, whole)
            record = parsed[whole]
            await self._check_new_types(handle, Schema(record, 0))
            planned, extras = plan_schema(self._catalog, collection, record)
            status = SchemaStatus(True, False, 0, ())
            outcome = 200, _encode(_schema_model(planned, status, ReferenceStatus(is_checked=False)))
            quotas, added = self._gateway.storage_quotas, indexes.added_by(self._catalog, namespace, extras)
            async with quotas.admit_definition(namespace, planned, old), quotas.admit_indexes(namespace, added):
                await self._catalog.set_schema(collection, planned, record_outcome(outcome).joined(extras))
            return outcome

        response = await run_idempotent(self._changes, call, raw, change)
        # Outside the idempotent part: a retry must also wait for the shards.
        await self._fence(namespace, name)
        await self._align_key(namespace, name)
        altered = await self._gateway.resolve(QualifiedName(namespace, name), Action.ALTER, principal=call.principal)
        await self._gateway.schemas.wait_until_active(altered.collection)
        return response

    async def _check_new_types(self, handle: CollectionHandle, schema: Schema) -> None:
        """Refuse types that stored rows lack, since comparisons would miss those. Validation reports any others."""
        old = handle.collection.schema
        if schema.sql_types.items() <= ({} if old is None else old.sql_types).items():
            return
        for uuid, stored in (await self._gateway.scanner.page(handle, None, _SAMPLED_ROWS)).entities:
            for violation in schema.type_violations(exact_json.decode_value(values.document_of(stored))):
                row = f"{handle.collection.name}/{values.name_of(stored) or uuid_from_bytes(uuid)}"
                detail = f"{row} has a value of {violation.pointer[1:]} that does not fit its type: {violation.message}"
                raise _invalid(detail, pointer_of(["schema", "properties", violation.column]))

    async def check(self, call: Call) -> Response:
        """Validate a schema without setting it."""
        call.query()
        call.path_values()
        # Not in the queue of the namespace, where a reader could delay the validation of writes.
        record = await self.parse(f"user {call.principal.user}", await call.body())
        status = SchemaStatus(False, False, 0, ())
        return Response(200, _encode(_schema_model(record, status, ReferenceStatus(is_checked=False))))

    async def drop(self, call: Call) -> Response:
        """Drop the schema of a collection."""
        call.query()
        namespace, name = call.path_values()

        async def change(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            outcome = 200, _encode(models.Dropped(dropped=name))
            handle = await self._gateway.resolve(QualifiedName(namespace, name), Action.ALTER, principal=call.principal)
            collection = handle.collection
            schemas.require_schema(name, collection.schema)
            planned, extras = plan_schema(self._catalog, collection, SchemaRecord())
            await self._catalog.set_schema(collection, planned, record_outcome(outcome).joined(extras))
            return outcome

        response = await run_idempotent(self._changes, call, b"", change)
        await self._fence(namespace, name)
        await self._align_key(namespace, name)
        return response

    async def _align_key(self, namespace: str, name: str) -> None:
        """Give a primary key with times its unique index, and wait a limited time until it admits new rows."""
        collection = self._catalog.collection(namespace, name)

        async def align() -> bool:
            try:
                current = self._catalog.collection(namespace, name)
                removed = await indexes.align_unique_key(self._catalog, current, self._clock.unix_ms())
            except ThemisServerError as error:
                if error.code != ErrorCode.METADATA_CONFLICT:
                    raise
                await self._gateway.catalog_sync.confirm_all()  # an index build has gone on
                return False
            if removed:
                await self._changes.remove_dropped(removed)
            return True

        if not await poll(align, _POLL_INTERVAL_S, stop_after(_KEY_BUILD_WAIT_S)):
            detail = f"the indexes of {name!r} were modified concurrently; set or drop the schema again"
            raise ThemisServerError(ErrorCode.METADATA_CONFLICT, detail, retry_after_s=0)

        def is_ready() -> bool:
            index = key_index.unique_index(indexes.indexes_of(self._catalog, collection))
            return index is None or index.is_built

        await poll(is_ready, _POLL_INTERVAL_S, stop_after(_KEY_BUILD_WAIT_S))

    async def _fence(self, namespace: str, name: str) -> None:
        """Shut out the gateways that still enforce other foreign keys than a collection has now."""
        await self._gateway.catalog_sync.confirm_all()  # a replayed change may have been made through another node
        collection = self._catalog.collections.get(namespace, {}).get(name)
        if collection is not None and collection.schema is not None and collection.schema.record.is_fenced:
            await self._gateway.references.activate([collection], collection.schema.revision)

    async def current(self, namespace: str) -> dict[str, SchemaRecord]:
        """Return the latest schemas of a namespace, by collection."""
        await self._gateway.catalog_sync.confirm_all()
        collections = self._catalog.collections.get(namespace, {})
        return {name: one.schema.record for name, one in collections.items() if one.schema is not None}

    async def parse(self, queue: str, raw: bytes) -> SchemaRecord:
        """Parse a schema, which is compiled in a `queue` of the workers; raises invalid_body."""
        record = await self._record(queue, raw)
        null_removes = (record.schema or {}).get(NULL_REMOVES, False)
        if not isinstance(null_removes, bool):
            detail = f"{NULL_REMOVES} must be true or false, not {null_removes!r:.100}"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=f"/schema/{NULL_REMOVES}")
        if record.nested_types:
            self._gateway.require(Feature.NESTED_TYPES)
        if not is_enabled(Feature.RICH_CHECKS, self._gateway.routing.topology.current):
            schema = Schema(record, 0)
            if schema.has_transitions or schema.has_loops:
                self._gateway.require(Feature.RICH_CHECKS)
        return record

    def _decode(self, raw: bytes) -> models.CollectionSchemaChange:
        _reject_unsupported(raw)
        return decode_body(_change, raw, strict=self._strict_json)

    async def _record(self, queue: str, raw: bytes) -> SchemaRecord:
        """Parse and validate a schema change; raises invalid_body."""
        body = self._decode(raw)
        check_integers(raw)
        record = SchemaRecord(
            schema=_object(body.schema, "schema"),
            primary_key=() if body.primary_key is msgspec.UNSET else _key(body.primary_key),
            checks=_string_map(body.checks, "checks"),
            generated=self._generators(body.generated),
            created_ms=self._clock.unix_ms(),
            asserts_formats=False,
            exact_schema=_exact_text(body.schema),
            primary_key_index=body.primary_key_index,
        )
        self._check_key_index(record)
        keys = [] if body.foreign_keys is msgspec.UNSET else body.foreign_keys
        # The schema is asked about one document for each field of a foreign key, with an object for each name.
        probes = b"".join([b"{" * (field.count(".") + 1) + field.encode() for key in keys for field in key.fields])
        try:
            return await schema_calls.call(queue, Schema(record, 0), probes or b"{}", partial(compile_schema, keys))
        except InvalidSchema as error:
            raise _invalid(str(error), error.pointer) from None
        except OffloadLimitError as error:
            raise _invalid(f"compiling takes more than {error}; simplify the schema or its checks", "/schema") from None

    def _check_key_index(self, record: SchemaRecord) -> None:
        if record.primary_key_index is msgspec.UNSET:
            return
        if not record.primary_key:
            raise _invalid("primary_key_index needs a primary_key; add one, or leave it out", "/primary_key_index")
        for at, name in enumerate(record.primary_key):
            if record.primary_key_index and not key_index.is_indexable(name):
                detail = f"an index would take {name!r} for a path; rename it, or leave out primary_key_index"
                raise _invalid(detail, f"/primary_key/{at}")

    def _generators(self, raw: msgspec.Raw | msgspec.UnsetType) -> dict[str, str]:
        generators = _string_map(raw, "generated")
        for name, kind in generators.items():
            if not is_generator(kind):
                detail = f"the value must be one of {', '.join(GENERATORS)}, where NAME is like that of a collection"
                raise _invalid(f"{detail}; not {kind!r:.100}", f"/generated/{name}")
        return generators


def with_kept_constraints(raw: bytes, old: SchemaRecord | None) -> bytes:
    """Return a request for a schema with those constraints of the `old` one whose members it omits."""
    try:
        given = _members(raw)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):
        return raw  # the typed decoder reports the position
    if old is None or not given:
        return raw
    keys = [
        {"name": key.name, "fields": key.fields, "references": key.references, "on_delete": key.on_delete}
        for key in old.foreign_keys
    ]
    stored = {"primary_key": old.primary_key, "checks": old.checks, "generated": old.generated, "foreign_keys": keys}
    kept: dict[str, object] = {name: value for name, value in stored.items() if value and name not in given}
    if "primary_key" in kept and "primary_key_index" not in given and old.primary_key_index is not msgspec.UNSET:
        kept["primary_key_index"] = old.primary_key_index
    return b"%b,%b" % (raw.rstrip()[:-1], _encode(kept)[1:]) if kept else raw


def _reject_unsupported(raw: bytes) -> None:
    try:
        body = orjson.loads(raw)
    except orjson.JSONDecodeError:
        return  # the typed decoder reports the position
    for name, detail in _UNSUPPORTED.items():
        if isinstance(body, dict) and name in body:
            raise _invalid(detail, f"/{name}")


def _key(fields: Sequence[str]) -> tuple[str, ...]:
    check_at_most(fields, "/primary_key", _KEY_FIELDS_MAX)
    for at, field in enumerate(fields):
        if field in fields[:at]:
            raise _invalid(f"{field} is listed twice", f"/primary_key/{at}")
        if field in ("_key", "_id", "_rev"):
            raise _invalid(f"{field} is derived from the primary key and cannot be part of it", f"/primary_key/{at}")
    return tuple(fields)


def _object(raw: msgspec.Raw | msgspec.UnsetType, what: str) -> dict[str, Any]:
    found = {} if isinstance(raw, msgspec.UnsetType) else orjson.loads(bytes(raw))
    if not isinstance(found, dict):
        raise _invalid(f"{what} must be an object", f"/{what}")
    return found


def _exact_text(schema: msgspec.Raw) -> str:
    """Return `SchemaRecord.exact_schema`."""
    parsed = exact_json.decode(schema)
    text = exact_json.encode(parsed)
    return "" if text == exact_json.encode(exact_json.rounded(parsed)) else text.decode()


def _string_map(raw: msgspec.Raw | msgspec.UnsetType, what: str) -> dict[str, str]:
    values = _object(raw, what)
    if len(values) > CHECKS_MAX:
        raise _invalid(f"at most {CHECKS_MAX} {what} are allowed", f"/{what}")
    for name, value in values.items():
        if not isinstance(value, str):
            raise _invalid("the value must be a string", f"/{what}/{name}")
    return values


def _invalid(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)


def _withheld(record: SchemaRecord) -> models.CollectionSchema:
    """Describe a schema without what stored documents decide."""
    model = _schema_model(record, SchemaStatus(True, False, 0, ()), ReferenceStatus(is_checked=False))
    return msgspec.structs.replace(model, state="withheld")


def _schema_model(record: SchemaRecord, status: SchemaStatus, references: ReferenceStatus) -> models.CollectionSchema:
    state = "violated" if status.violations or references.violated else "valid"
    if not status.is_active:
        state = "beginning"
    elif not (status.is_checked and references.is_checked):
        state = "checking"
    return models.CollectionSchema(
        schema=msgspec.Raw(record.exact_schema or _encode(record.schema)),
        primary_key=list(record.primary_key),
        checks=msgspec.Raw(_encode(record.checks)),
        generated=msgspec.Raw(_encode(record.generated)),
        state=state,  # type: ignore[arg-type]
        violations=status.violations + references.violations,
        violating=sorted({*status.first, *references.first})[:FIRST_MAX],
        foreign_keys=[foreign_key_model(key, references) for key in record.foreign_keys] or None,
        created_at=time_of(record.created_ms),
        primary_key_index=None if record.primary_key_index is msgspec.UNSET else record.primary_key_index,
    )
