"""Gives stored documents the defaults of their schema, from its publication until its backfill has ended."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence

from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.commands import CommandBuilder
from themis_server.gateway.documents.sequence_defaults import with_numbers
from themis_server.gateway.documents.validation import document_after, validate_patch, validate_put
from themis_server.gateway.pacer import Pacer
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.catalog import Collection
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import values
from themis_server.storage.pages import Pair


async def nonconforming(collection: Collection, rows: Sequence[Pair]) -> list[Pair]:
    """Return the rows that violate the schema of their collection; raises not_ready."""
    assert collection.schema is not None
    found, pacer = list[Pair](), Pacer()
    for uuid, stored in rows:
        if pacer.is_due(document := values.document_of(stored)):
            await asyncio.sleep(0)
        if not await schema_calls.conforms(collection.namespace, collection.schema, document, uuid_from_bytes(uuid)):
            found.append((uuid, stored))
    return found


async def backfilled(
    commands: CommandBuilder, collection: Collection, rows: Sequence[Pair], now_ms: int
) -> list[bytes | ThemisServerError]:
    """Return the document of each row with its defaults, or why that does not conform; raises not_ready."""
    puts = [
        Write(WriteOp.PUT, collection.id, uuid, values.document_of(stored), name=values.name_of(stored))
        for uuid, stored in rows
    ]
    results: list[bytes | ThemisServerError] = []
    try:
        numbered = await with_numbers(commands.take_numbers, collection.namespace, collection.schema, puts)
    except ThemisServerError as error:
        if error.code != ErrorCode.SCHEMA_VIOLATION:
            raise
        return [error] * len(puts)
    bytes_max, pacer = commands.limits.document_bytes_max, Pacer()
    for put in numbered:
        if pacer.is_due(put.document):
            await asyncio.sleep(0)
        try:
            results.append((await validate_put(collection, put, now_ms, bytes_max, is_update=True)).document)
        except ThemisServerError as error:
            if error.code == ErrorCode.NOT_READY:
                raise
            results.append(error)
    return results


async def complete_patch(
    commands: CommandBuilder, collection: Collection, patch: Write, stored: bytes, *, enforce: bool = True
) -> Write:
    """Like `validate_patch`. The patch of a document that awaits its backfill becomes a put that includes it."""
    bytes_max, backfill = commands.limits.document_bytes_max, commands.pending_backfill(collection)
    if backfill is not None and (rows := await nonconforming(collection, [(patch.uuid, stored)])):
        (filled,) = await backfilled(commands, collection, rows, backfill.now_ms)
        if isinstance(filled, bytes):
            stored = values.pack(values.version_of(stored), filled, replaced=stored)
            write, _ = await validate_patch(collection, patch, stored, bytes_max, enforce=enforce)
            return replace(write, op=WriteOp.PUT, document=document_after(filled, write))
    return (await validate_patch(collection, patch, stored, bytes_max, enforce=enforce))[0]
