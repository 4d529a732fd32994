"""Maps LlamaIndex IDs to entity keys."""

from __future__ import annotations

from hashlib import sha256
from unicodedata import is_normalized

from themis import InvalidUrn
from themis.names import key_of

__all__ = ["key_of_node"]


def key_of_node(node_id: str) -> str:
    """Return the node's ID if it is a valid key, or else (as for a path or URL) its SHA-256 hash."""
    return node_id if _is_key(node_id) else f"sha256:{sha256(node_id.encode()).hexdigest()}"


def _is_key(text: str) -> bool:
    try:
        key_of(text)
    except InvalidUrn:
        return False
    # Names are normalised, and two ids must not share a key.
    return is_normalized("NFC", text)
