"""Ids of LangChain as keys of entities."""

from __future__ import annotations

from hashlib import sha256
from unicodedata import is_normalized

from themis import InvalidUrn
from themis.names import key_of

__all__ = ["key_of_id"]


def key_of_id(id_: str) -> str:
    """The key of what has this id: the id, or what stands for it where that can be no key, as a path or an address."""
    return id_ if _is_key(id_) else f"sha256:{sha256(id_.encode()).hexdigest()}"


def _is_key(text: str) -> bool:
    try:
        key_of(text)
    except InvalidUrn:
        return False
    # Names are normalised, and two ids must not share a key.
    return is_normalized("NFC", text)
