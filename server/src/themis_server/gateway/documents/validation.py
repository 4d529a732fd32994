"""Validates documents against their collection's schema before they are written, and fills in defaults."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Final, NamedTuple, Self

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.schemas import PRIMARY_KEY, PreparedDocument, PreparedPatch, Schema
from themis_server.schema.defaults import TooLarge
from themis_server.schema.validator import Violation
from themis_server.statemachine.commands.command import VIOLATED, Write, WriteOp
from themis_server.statemachine.contents import patch
from themis_server.storage import values
from themis_server.worker.processes.offload import OffloadLimitError

_REPORTED_MAX: Final = 3


class Validation(NamedTuple):
    """What the documents of a command were validated against (see `statemachine.commands.command.Mutate`)."""

    schema: int = 0
    merged_with: int = -1
    requested: tuple[Write, ...] | None = None
    """The writes as the client sent them, for the fingerprint: generated defaults differ between retries."""


UNVALIDATED: Final = Validation()


class CollectionError(ThemisServerError):
    """A violation of a schema or a unique index, with what it takes to redact it for a restricted caller."""

    collection: Collection
    keys: tuple[str, ...] = ()
    """Of the documents that it names, unless the caller is known to have written them."""

    def of(self, collection: Collection, *keys: str) -> Self:
        """Set its attributes."""
        self.collection, self.keys = collection, keys
        return self


def revision_of(collection: Collection) -> int:
    """Return the revision of the collection's schema; 0 without one."""
    return 0 if collection.schema is None else collection.schema.revision


async def validate_put(
    collection: Collection, write: Write, now_ms: int, bytes_max: int, *, is_update: bool = False, enforce: bool = True
) -> Write:
    """Validate a put, and return it with the schema's defaults. For `is_update` see `Schema.prepare_document`.

    It must have been through `sequence_defaults.with_numbers`. Without `enforce`, violations are ignored.

    Raises:
        ThemisServerError: schema_violation; document_too_large, if the defaults take it over `bytes_max`; not_ready.
    """
    schema = collection.schema
    if schema is None or not schema.is_enforced or write.op != WriteOp.PUT:
        return write
    try:
        work = _preparation(write, now_ms, bytes_max, is_update=is_update)
        prepared = await schema_calls.call(collection.namespace, schema, write.document, work)
    except TooLarge:
        raise _too_large(bytes_max) from None
    except OffloadLimitError as error:
        # It lacks its defaults.
        prepared, enforce = PreparedDocument(write.document, "", [schema_calls.over_limit(error)]), True
    return _accept(collection, schema, write, prepared if enforce else prepared._replace(violations=[]))


async def check_put(collection: Collection, write: Write) -> None:
    """Validate a put whose document is stored as it is, without defaults or casts; raises as `validate_put`."""
    schema = collection.schema
    if schema is None or not schema.is_enforced or write.op != WriteOp.PUT:
        return
    work = partial(Schema.stored_violations, document=write.document, uuid=uuid_from_bytes(write.uuid))
    try:
        violations = await schema_calls.call(collection.namespace, schema, write.document, work)
    except OffloadLimitError as error:
        violations = [schema_calls.over_limit(error)]
    if violations:
        raise schema_error(collection, write.name, violations)


def validate_put_inline(collection: Collection, write: Write, now_ms: int, bytes_max: int, *, is_update: bool) -> Write:
    """Like `validate_put`, for a caller that cannot wait; also raises `schema_calls.InlineCostError`."""
    schema = collection.schema
    if schema is None or not schema.is_enforced:
        return write
    if schema.sequences and schema.lacking_numbers(write.document, uuid_from_bytes(write.uuid), write.name):
        raise schema_calls.InlineCostError
    try:
        work = _preparation(write, now_ms, bytes_max, is_update=is_update)
        return _accept(collection, schema, write, schema_calls.call_inline(schema, write.document, work))
    except TooLarge:
        raise _too_large(bytes_max) from None


def _preparation(write: Write, now_ms: int, bytes_max: int, *, is_update: bool) -> Callable[[Schema], PreparedDocument]:
    uuid = uuid_from_bytes(write.uuid)
    return partial(
        Schema.prepare_document,
        document=write.document,
        uuid=uuid,
        now_ms=now_ms,
        bytes_max=bytes_max,
        name=write.name,
        is_update=is_update,
    )


def _accept(collection: Collection, schema: Schema, write: Write, prepared: PreparedDocument) -> Write:
    document, name, violations = prepared
    if violations and violations[-1].rule == PRIMARY_KEY and (key := schema.key(document)) is not None:
        if len(violations) == 1:
            raise schema_error(collection, write.name, violations, key=key.name or key.uuid)
        if not write.name:
            # An SDK's insert tries a UUID first, so its caller chose no key. The SDKs still read that violation.
            raise schema_error(collection, "", violations, violations[:-1])
    if violations:
        raise schema_error(collection, write.name, violations)
    if document is write.document and name == write.name:
        return write
    return msgspec.structs.replace(write, document=document, name=write.name or name)


async def validate_patch(
    collection: Collection,
    write: Write,
    stored: bytes | None,
    bytes_max: int,
    *,
    enforce: bool = True,
) -> tuple[Write, Validation]:
    """Validate a patch against a stored entity, and return it with the defaults of the objects that it creates.

    If it must store a null (see `schema.nulls`), it becomes a put of its result.

    Raises:
        ThemisServerError: schema_violation, document_too_large, not_ready.
    """
    schema = collection.schema
    if schema is None or not schema.is_enforced:
        return write, Validation(revision_of(collection))
    if stored is None:
        return write, Validation(schema.revision, 0)
    uuid, document = uuid_from_bytes(write.uuid), values.document_of(stored)
    work = partial(
        Schema.prepare_patch,
        stored=document,
        changes=write.document,
        uuid=uuid,
        bytes_max=bytes_max,
    )
    try:
        prepared = await schema_calls.call(collection.namespace, schema, document + write.document, work)
    except TooLarge:
        raise _too_large(bytes_max) from None
    except OffloadLimitError as error:
        prepared, enforce = PreparedPatch(write.document, [schema_calls.over_limit(error)]), True
    if enforce and prepared.violations:
        raise schema_error(collection, values.name_of(stored), prepared.violations)
    validation = Validation(schema.revision, values.version_of(stored), requested=(write,))
    op = WriteOp.PUT if prepared.is_document else write.op
    return msgspec.structs.replace(write, op=op, document=prepared.changes), validation


def document_after(before: bytes, write: Write) -> bytes:
    """Return the result of a put or a patch."""
    return write.document if write.op == WriteOp.PUT else patch.merge(before, write.document)


def may_complete(schema: Schema | None, op: int, document: bytes) -> bool:
    """Whether validation may change what a write stores, by defaults or by nulls."""
    if schema is None or not schema.is_enforced or op not in (WriteOp.PUT, WriteOp.PATCH):
        return False
    return schema.has_defaults or (op == WriteOp.PATCH and b"null" in document)


def replay_only(requested: Write) -> Validation:
    """Mark a write that violates the schema, so that a shard only replays it from its idempotency record."""
    return Validation(VIOLATED, requested=(requested,))


def _too_large(bytes_max: int) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.DOCUMENT_TOO_LARGE,
        f"with the defaults of its schema the document would have more than {bytes_max} bytes, or be nested too deeply",
        limit=bytes_max,
    )


def schema_error(
    collection: Collection,
    name: str,
    violations: list[Violation],
    in_message: list[Violation] | None = None,
    /,
    **fields: str,
) -> CollectionError:
    """Return the schema_violation of the document with a name, which may be empty."""
    shown = in_message or violations
    subject = f"{collection.name}/{name}" if name else f"a document of {collection.name}"
    first = "; ".join(
        [f"{violation.pointer or 'the document'}: {violation.message}" for violation in shown[:_REPORTED_MAX]]
    )
    more = f", and {len(shown) - _REPORTED_MAX} more" if len(shown) > _REPORTED_MAX else ""
    return CollectionError(
        ErrorCode.SCHEMA_VIOLATION,
        f"{subject} does not conform to the schema of its collection: {first}{more}",
        violations=[msgspec.structs.asdict(violation) for violation in violations],
        **fields,
    ).of(collection)
