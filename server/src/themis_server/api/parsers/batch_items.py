"""Validates the items of batch writes. Whole columns are screened, and only unusual items are checked one by one."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from itertools import repeat

import msgspec
from msgspec import UNSET

from themis_server._generated.models import DeleteItem, PutItem
from themis_server.api.messages.codec import DocumentRules, check_document, check_size, unusual_documents
from themis_server.api.parsers.names import unusual_names, validate_name
from themis_server.errors import ThemisServerError
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.pacer import paced_slices


async def parse_puts(items: Sequence[PutItem], rules: DocumentRules, bytes_max: int) -> list[WriteItem]:
    """Return the write of each item; that of an invalid one has its error."""
    writes: list[WriteItem] = []
    for part in paced_slices([len(item.doc) for item in items]):
        if writes:
            await asyncio.sleep(0)
        writes += _parse_slice(items[part], rules, bytes_max)
    return writes


def parse_deletes(items: Sequence[DeleteItem]) -> list[WriteItem]:
    """Return the write of each item."""
    return list(map(WriteItem, [item.urn for item in items], repeat(b""), _preconditions(items)))


def _parse_slice(items: Sequence[PutItem], rules: DocumentRules, bytes_max: int) -> list[WriteItem]:
    urns = [item.urn for item in items]
    documents = [bytes(item.doc) for item in items]
    names = ["" if item.name is UNSET else item.name for item in items]
    writes = list(map(WriteItem, urns, documents, _preconditions(items), repeat(None), names))
    for at in {*unusual_documents(documents, rules, bytes_max), *unusual_names(names, urns)}:
        writes[at] = _checked(writes[at], rules, bytes_max)
    return writes


def _checked(write: WriteItem, rules: DocumentRules, bytes_max: int) -> WriteItem:
    try:
        check_size(write.document, bytes_max)
        check_document(write.document, rules)
        name = write.name and validate_name(write.name, write.urn[-36:].lower())
    except ThemisServerError as error:
        return WriteItem(write.urn, error=error)
    return msgspec.structs.replace(write, name=name)


def _preconditions(items: Sequence[PutItem | DeleteItem]) -> list[tuple[int, ...] | None]:
    return [None if item.if_match is UNSET else (item.if_match,) for item in items]
