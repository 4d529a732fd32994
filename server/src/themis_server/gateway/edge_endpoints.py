"""Normalizes the `_from` and `_to` of edges to NFC, like the keys that they refer to."""

from __future__ import annotations

import msgspec
import orjson

from themis_server.statemachine import patch
from themis_server.statemachine.command import Write
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference, normalized_reference


def with_normalized_ends(write: Write) -> Write:
    """Return a put or a patch with normalized `_from` and `_to`."""
    document = write.document
    if (document.isascii() and b"\\" not in document) or (b'"_from"' not in document and b'"_to"' not in document):
        return write
    members = orjson.loads(document)
    changed = {}
    for name in EDGE_ENDPOINTS:
        end = members.get(name)
        if isinstance(end, str) and (normal := normalized_reference(end)) != end and canonical_reference(normal, ""):
            changed[name] = normal
    return msgspec.structs.replace(write, document=patch.merge(document, orjson.dumps(changed))) if changed else write
