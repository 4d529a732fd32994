"""Maps LangChain IDs to entity keys."""

from __future__ import annotations

from hashlib import sha256
from unicodedata import is_normalized

from themis import InvalidUrn
from themis.names import key_of

__all__ = ["key_of_id"]


def key_of_id(id_: str) -> str:
    """Return the ID itself if it is a valid key, or else (as for a path or URL) its SHA-256 hash."""
    return id_ if _is_key(id_) else f"sha256:{sha256(id_.encode()).hexdigest()}"


def _is_key(text: str) -> bool:
    try:
        key_of(text)
    except InvalidUrn:
        return False
    # Names are normalised, and two ids must not share a key.
    return is_normalized("NFC", text)
