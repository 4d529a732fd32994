"""Normalizes the `_from` and `_to` of edges to NFC, like the keys that they refer to."""

from __future__ import annotations

from typing import Final

import msgspec
import orjson

from themis_server.statemachine.commands.command import Write
from themis_server.statemachine.contents import patch
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference, normalized_reference

_ESCAPE: Final = ord("\\")


def with_all_ends_normalized(writes: tuple[Write, ...]) -> tuple[Write, ...]:
    """Return `with_normalized_ends` of each write. Most batches have no edge that could need it."""
    for write in writes:
        document = write.document
        if (not document.isascii() or _ESCAPE in document) and (b'"_from"' in document or b'"_to"' in document):
            return tuple(map(with_normalized_ends, writes))
    return writes


def with_normalized_ends(write: Write) -> Write:
    """Return a put or a patch with normalized `_from` and `_to`."""
    document = write.document
    if (document.isascii() and _ESCAPE not in document) or (b'"_from"' not in document and b'"_to"' not in document):
        return write
    members = orjson.loads(document)
    changed = {}
    for name in EDGE_ENDPOINTS:
        end = members.get(name)
        if isinstance(end, str) and (normal := normalized_reference(end)) != end and canonical_reference(normal, ""):
            changed[name] = normal
    return msgspec.structs.replace(write, document=patch.merge(document, orjson.dumps(changed))) if changed else write
