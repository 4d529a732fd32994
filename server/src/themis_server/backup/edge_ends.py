"""Keeps the edges of a namespace that gets another name among its own vertices.

An end that is a URN of the former name becomes an ID, which holds in any namespace and has the same index entry.
"""

from __future__ import annotations

from typing import Final

import orjson

from themis_server.backup.chunks import decode_chunk, encode_chunk
from themis_server.backup.errors import BackupError
from themis_server.statemachine.contents import patch
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference

EDGE_MODEL: Final = "graph"


def with_own_ends(document: bytes, former_namespace: str) -> bytes:
    """Return an edge without URNs of a namespace as its ends; the same object if it has none."""
    if b"urn:" not in document and b"\\" not in document:
        return document
    members, changed = orjson.loads(document), dict[str, str]()
    for name in EDGE_ENDPOINTS:
        if isinstance(end := members.get(name), str) and end.startswith("urn:"):
            canonical = canonical_reference(end, former_namespace)
            changed |= {name: canonical} if canonical and not canonical.startswith("urn:") else {}
    return patch.merge(document, orjson.dumps(changed)) if changed else document


def chunk_with_own_ends(data: bytes, former_namespace: str) -> bytes:
    """Apply `with_own_ends` to the file of a chunk; raises `BackupError`."""
    chunk = decode_chunk(data)
    try:
        chunk.entities = [(uuid, name, with_own_ends(one, former_namespace)) for uuid, name, one in chunk.entities]
    except (ValueError, AttributeError) as error:
        raise BackupError(f"not a chunk of a backup: {error}") from None
    return encode_chunk(chunk)
