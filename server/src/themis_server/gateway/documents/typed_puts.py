"""Merges a put that has a writer schema with the stored document, which gives a plain put.

That put must be conditional on the stored document's version. The merge uses only the document's visible form, so
neither the result nor an error depends on a hidden value. `write_guard` adds the hidden fields afterwards.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Set
from typing import Final

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.write_guard import guard_of, without_fields
from themis_server.metadata.catalog.catalog import Collection
from themis_server.schema.pairing import AmbiguousError
from themis_server.schema.subschemas import pointer_of
from themis_server.schema.typed_merge import merge
from themis_server.schema.validator import VIOLATIONS_MAX, Violation
from themis_server.schema.writer_schema import ANY, Shape, identity
from themis_server.security.restrictions import Restriction
from themis_server.storage import exact_json, values
from themis_server.storage.writes import Write

INLINE_BYTES_MAX: Final = 32 << 10
"""Larger documents are merged in a thread."""
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


class TypedPut(Write, frozen=True, gc=False):
    """A put as its caller sent it. It cannot be encoded, so it never reaches a shard."""

    writer: Shape = ANY


def typed(write: Write, writer: Shape | None) -> Write:
    """Return a put with its writer schema, if it has one."""
    return write if writer is None else TypedPut(*msgspec.structs.astuple(write), writer)  # type: ignore[call-arg]


async def complete_put(
    collection: Collection | None,
    put: TypedPut,
    stored: bytes | None,
    restriction: Restriction | None,
    bytes_max: int,
) -> Write:
    """Return the put with what it keeps of a stored entity, and without the attributes that it leaves unset.

    Raises:
        ThemisServerError: schema_violation, document_too_large.
    """
    document, old = put.document, stored
    if restriction is not None:
        guard = guard_of(restriction)
        if (old := guard.compiled.visible(put.uuid, stored)) is None:
            stored = None
        if guard.guarded_fields and (unset := _unset(put.writer, document, guard.guarded_fields)):
            document = without_fields(document, guard.unwritable(unset, put, stored))
    # A failed precondition is reported before any other problem.
    before = None if old is None or not put.accepts(values.version_of(old)) else values.document_of(old)
    document = without_unset(collection, put.writer, document, before)
    if before is not None:
        try:
            if len(document) + len(before) > INLINE_BYTES_MAX:
                document = await asyncio.to_thread(merge, put.writer, document, before)
            else:
                document = merge(put.writer, document, before)
        except AmbiguousError as error:
            raise _ambiguous(put, error.path) from None
        if len(document) > bytes_max:
            detail = (
                f"with the stored attributes that its type does not declare, the document would have {len(document)} "
                f"bytes (limit {bytes_max}); shorten it, or replace it whole with an untyped handle"
            )
            raise ThemisServerError(ErrorCode.DOCUMENT_TOO_LARGE, detail, limit=bytes_max)
    return Write(put.op, put.collection, put.uuid, document, put.expect, put.emit_event, put.name)


def without_unset(collection: Collection | None, writer: Shape, document: bytes, before: bytes | None = None) -> bytes:
    """Return a document without its unset generated attributes, except those that the stored one has just so."""
    if collection is None or collection.schema is None or not (generated := collection.schema.record.generated):
        return document
    if (unset := _unset(writer, document, generated)) and before is not None:
        new, old = _members(document), _members(before)
        unset -= {name for name in unset & old.keys() if _identity(new[name]) == _identity(old[name])}
    return without_fields(document, unset) if unset else document


def takes_key_number(collection: Collection, put: Write) -> bool:
    """Whether validating a put may take a number for its key. To do that twice would leave gaps."""
    schema = collection.schema
    return schema is not None and not put.name and not schema.sequences.keys().isdisjoint(schema.primary_key)


def require_attributes(writer: Shape, document: bytes, hidden: Set[str], label: str) -> None:
    """Raise schema_violation if what an upsert creates lacks a required attribute that its caller can see."""
    lacking = [path for path in writer.missing(exact_json.decode_value(document)) if path[0] not in hidden]
    if lacking:
        detail = (
            f"the upsert would create {label} without {'.'.join(lacking[0])!r:.100}, which its type requires; "
            "give it in set or set_on_insert"
        )
        violations = [Violation(one[0], pointer_of(one), "required", "it is required") for one in lacking]
        raise _violation(detail, violations[:VIOLATIONS_MAX])


def _unset(writer: Shape, document: bytes, names: Iterable[str]) -> set[str]:
    sent = _members(document)
    return {name for name in names if name in sent and writer.member(name).is_unset(exact_json.decode(sent[name]))}


def _identity(json: msgspec.Raw) -> object:
    return identity(exact_json.decode(json))


def _ambiguous(put: Write, path: list[str]) -> ThemisServerError:
    problem = "has attributes that the type does not declare, and it is unclear which element of the put it is"
    detail = (
        f"in {put.name or uuid_from_bytes(put.uuid)}, the stored array element {pointer_of(path):.200} {problem}; "
        "make one change to the array at a time, or use push, pull or a path to the element in an update"
    )
    return _violation(detail, [Violation(path[0], pointer_of(path), "writer_schema", f"it {problem}")])


def _violation(detail: str, violations: list[Violation]) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.SCHEMA_VIOLATION, detail, violations=list(map(msgspec.structs.asdict, violations))
    )
