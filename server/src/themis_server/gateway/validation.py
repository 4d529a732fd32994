"""Documents are checked by the schema of their collection before they are written, and get what they leave to it."""

from __future__ import annotations

from typing import Final, NamedTuple

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog import Collection
from themis_server.metadata.schemas import PRIMARY_KEY
from themis_server.schema.defaults import TooLarge
from themis_server.schema.validator import Violation
from themis_server.statemachine.command import VIOLATED, Write, WriteOp
from themis_server.storage import values

_NAMED: Final = 3


class Checked(NamedTuple):
    """What a command says of how its documents were checked (see statemachine.command.Mutate)."""

    schema: int = 0
    merged_with: int = -1
    said: tuple[Write, ...] | None = None
    """The writes as the caller said them: a retry says the same, and something else may be added to it."""


UNCHECKED: Final = Checked()


def revision_of(collection: Collection) -> int:
    """Return by which revision documents of a collection are checked here."""
    return 0 if collection.schema is None else collection.schema.revision


def conforming(collection: Collection, write: Write, now_ms: int, bytes_max: int) -> Write:
    """Return the write of a whole document with what the schema adds to it.

    Raises:
        ThemisServerError: schema_violation; document_too_large, if that makes it larger than `bytes_max`.
    """
    schema = collection.schema
    if schema is None or not schema.is_enforced or write.op != WriteOp.PUT:
        return write
    try:
        document, name, violations = schema.prepare_document(
            write.document, uuid_from_bytes(write.uuid), now_ms, bytes_max
        )
    except TooLarge:
        raise _too_large(bytes_max) from None
    if len(violations) == 1 and violations[0].rule == PRIMARY_KEY and (key := schema.key(document)) is not None:
        _refuse(violations, key=key.name or key.uuid)
    _refuse(violations)
    if document is write.document and name == write.name:
        return write
    return msgspec.structs.replace(write, document=document, name=write.name or name)


def check_patched(collection: Collection, write: Write, stored: bytes | None, bytes_max: int) -> tuple[Write, Checked]:
    """Return a patch with the defaults of the objects that it creates, and how it was checked against a stored entity.

    Raises:
        ThemisServerError: schema_violation, document_too_large.
    """
    schema = collection.schema
    if schema is None or not schema.is_enforced:
        return write, Checked(revision_of(collection))
    if stored is None:
        return write, Checked(schema.revision, 0)
    uuid = uuid_from_bytes(write.uuid)
    try:
        changes, violations = schema.prepare_patch(values.document_of(stored), write.document, uuid, bytes_max)
    except TooLarge:
        raise _too_large(bytes_max) from None
    _refuse(violations)
    checked = Checked(schema.revision, values.version_of(stored), said=(write,))
    return msgspec.structs.replace(write, document=changes), checked


def violated(said: Write) -> Checked:
    """Return what a write says that cannot be made any more, but may have been made under its idempotency key."""
    return Checked(VIOLATED, said=(said,))


def _too_large(bytes_max: int) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.DOCUMENT_TOO_LARGE,
        f"with the defaults of its schema the document would have more than {bytes_max} bytes, or be nested too deeply",
        limit=bytes_max,
    )


def _refuse(violations: list[Violation], **said: str) -> None:
    if not violations:
        return
    first = "; ".join([f"{one.pointer or 'the document'}: {one.message}" for one in violations[:_NAMED]])
    more = f", and {len(violations) - _NAMED} more" if len(violations) > _NAMED else ""
    raise ThemisServerError(
        ErrorCode.SCHEMA_VIOLATION,
        f"the document does not conform to the schema of its collection: {first}{more}",
        violations=[msgspec.structs.asdict(one) for one in violations],
        **said,
    )
