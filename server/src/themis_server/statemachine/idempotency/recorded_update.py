"""The result of an update by key, as its idempotency record holds it. An erasure removes the document from it."""

from __future__ import annotations

from collections.abc import Container
from typing import Final

import msgspec

from themis_server._generated.names import exact_key_of
from themis_server._generated.urn import uuid_to_bytes


class RecordedDocument(msgspec.Struct, array_like=True, frozen=True, tag="d"):
    """Stored: fields are only ever appended."""

    key: str
    compressed: bytes
    """Its JSON; empty once it is erased."""
    collection: int = 0
    """0 in the records of release 0.8."""


_decode: Final = msgspec.msgpack.Decoder(RecordedDocument).decode


def without_document(stored: bytes, collections: Container[int], uuid: bytes) -> bytes | None:
    """Return a result without a document; None if it has another, or is no such result."""
    try:
        recorded = _decode(stored)
        if recorded.collection and recorded.collection not in collections:
            return None
        is_same = uuid_to_bytes(exact_key_of(recorded.key).uuid) == uuid
    except (msgspec.DecodeError, ValueError):
        return None
    return msgspec.msgpack.encode(msgspec.structs.replace(recorded, compressed=b"")) if is_same else None
