"""The key of a document that a query inserts without a `_key`."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from random import Random
from typing import Any, Final
from uuid import UUID

from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.store import Collection
from themis_server.query.writes.pending_write import Document
from themis_server.schema.generated import generate_value, sequence_of
from themis_server.schema.keys import row_key
from themis_server.schema.sql_types import cast_attributes

_UUID_RANDOM_BITS: Final = ~(0xF << 76 | 0x3 << 62)
_UUID_VERSION_4: Final = 0x4 << 76 | 0x2 << 62


def random_uuid(bits: int) -> bytes:
    """Return the UUID of version 4 (RFC 9562) for 128 random bits."""
    return (bits & _UUID_RANDOM_BITS | _UUID_VERSION_4).to_bytes(16)


def with_sql_types(collection: Collection, document: Document) -> Document:
    """Return a document with the values that its schema will store, which keys and later searches must use."""
    casts = cast_attributes(dict(collection.sql_types), document)
    return document | casts if casts else document


def derived_key(collection: Collection, document: Document) -> tuple[bytes, str] | None:
    """Return the uuid and name that a document's primary key gives it; None if a random uuid will do.

    Raises:
        InvalidPrimaryKey: a value is missing or unusable.
    """
    fields = collection.primary_key or [name for name, _ in collection.key_generators if document.get(name) is not None]
    if not fields:
        return None
    if collection.sql_types:
        document = with_sql_types(collection, document)
    uuid, name = row_key(dict(collection.key_defaults, **document) if collection.key_defaults else document, fields)
    return uuid_to_bytes(uuid), name


def lacks_key_values(collection: Collection, document: Document) -> bool:
    """Whether values must be generated before the key can be derived."""
    return bool(collection.primary_key) and any([document.get(name) is None for name, _ in collection.key_generators])


def generate_key_values(
    collection: Collection, document: Document, key_bits: int, now_ms: int, number: Callable[[str, str], int]
) -> dict[str, Any]:
    """Return the primary key values that a document lacks. `number` gets an attribute and its sequence."""

    def new_uuid(attribute: str) -> UUID:
        return UUID(int=Random(f"{key_bits} {attribute}").getrandbits(128), version=4)

    return {
        name: number(name, sequence)
        if (sequence := sequence_of(kind))
        else generate_value(kind, now_ms, partial(new_uuid, name))
        for name, kind in collection.key_generators
        if document.get(name) is None
    }
