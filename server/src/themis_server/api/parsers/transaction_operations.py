"""Validates the operations of a transaction, which come with its commit and with each of its statements."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from typing import Final

from msgspec import UNSET, Raw

from themis_server._generated.models import TransactionOperation
from themis_server.api.messages.codec import DocumentRules, check_document, check_size
from themis_server.api.parsers.names import validate_name
from themis_server.api.parsers.writer_schemas import writer_in_body
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.schema.writer_schema import Shape
from themis_server.statemachine.commands.command import WriteOp

_OPS: Final = {"check": WriteOp.CHECK, "put": WriteOp.PUT, "patch": WriteOp.PATCH, "delete": WriteOp.DELETE}
_REQUIRED: Final = {"check": "if_match", "put": "doc", "patch": "doc"}
_OF_PUTS: Final = ("name", "is_update", "writer_schema")
_FORBIDDEN: Final = {"check": ("doc", *_OF_PUTS), "patch": _OF_PUTS, "delete": ("doc", *_OF_PUTS)}


async def parse_operations(
    operations: Sequence[TransactionOperation], schemas: Sequence[Raw], rules: DocumentRules, document_bytes_max: int
) -> list[TransactionItem]:
    """Return the items of valid operations; raises `ThemisServerError` with the `pointer` of the problem."""
    items: list[TransactionItem] = []
    pacer, writers = Pacer(), list[Shape | None]()
    for index, schema in enumerate(schemas):
        writers.append(writer_in_body(schema, f"/writer_schemas/{index}"))
        if pacer.is_due(schema):
            await asyncio.sleep(0)
    for index, operation in enumerate(operations):
        op, document, name, member, writer = _OPS[operation.op], b"", "", "", None
        try:
            if op is not WriteOp.PUT or operation.doc is UNSET:  # a put may have every member
                _check_members(operation)
            if operation.doc is not UNSET:
                document, member = bytes(operation.doc), "/doc"
                check_size(document, document_bytes_max)
                check_document(document, rules, patch=op is WriteOp.PATCH)
            if operation.name is not UNSET:
                member = "/name"
                name = validate_name(operation.name, operation.urn[-36:].lower())
            if operation.writer_schema is not UNSET:
                member = "/writer_schema"
                writer = _writer_at(writers, operation.writer_schema)
        except ThemisServerError as error:
            raise located(error, f"/operations/{index}{member}") from None
        expect = None if operation.if_match is UNSET else (operation.if_match,)
        items.append(TransactionItem(op, operation.urn, document, expect, name, operation.is_update is True, writer))
        if pacer.is_due(document):
            await asyncio.sleep(0)
    return items


def _writer_at(writers: Sequence[Shape | None], index: int) -> Shape:
    if index >= len(writers) or (writer := writers[index]) is None:
        detail = f"writer_schemas has no schema at position {index}; send it with each request that refers to it"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail)
    return writer


def _check_members(operation: TransactionOperation) -> None:
    required = _REQUIRED.get(operation.op)
    if required is not None and getattr(operation, required) is UNSET:
        raise ThemisServerError(ErrorCode.INVALID_BODY, f"a {operation.op} needs {required}")
    for member in _FORBIDDEN.get(operation.op, ()):
        if getattr(operation, member) is not UNSET:
            detail = f"a {operation.op} takes no {member}; leave it out"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=f"/{member}")


def located(error: ThemisServerError, pointer: str) -> ThemisServerError:
    """Make the pointer of an error relative to the enclosing value."""
    error.fields["pointer"] = f"{pointer}{error.fields.get('pointer', '')}"
    return error
