"""The canonical form of document references such as `_from` and `_to`: `airports/5198d141-...`.

An edge may write a reference as an `_id` with a name or a uuid, or as a URN. Comparisons and indexes use this form.
"""

from __future__ import annotations

from functools import lru_cache
from typing import Final

from themis_server._generated.names import InvalidName, exact_key_of, normalized
from themis_server._generated.urn import InvalidUrn, parse_prefix, split_urn

EDGE_ENDPOINTS: Final = ("_from", "_to")
"""The attributes of an edge that are references."""
UUID_CHARACTERS: Final = 36
_CACHE_SIZE: Final = 65_536


@lru_cache(_CACHE_SIZE)
def canonical_reference(text: str, namespace: str) -> str | None:
    """Return the canonical form of a reference relative to a namespace; None if `text` is not a reference.

    `airports/JFK`, `airports/<uuid>` and the URN all become `airports/<uuid>`; a URN of another namespace stays a URN.
    """
    if text.startswith("urn:"):
        try:
            prefix, uuid = split_urn(text)
        except InvalidUrn:
            return None
        return canonical_prefix(prefix, namespace) + uuid
    collection, slash, key = text.partition("/")
    if not slash:
        return None
    try:
        return f"{collection}/{exact_key_of(key).uuid}"
    except InvalidName:
        return None


def normalized_reference(text: str) -> str:
    """Return an `_id` with its name in NFC, the only form that `canonical_reference` accepts for index entries."""
    collection, slash, key = text.partition("/")
    return f"{collection}{slash}{normalized(key)}"


def canonical_prefix(prefix: str, namespace: str) -> str:
    """Return the canonical form of the part before the uuid, relative to a namespace."""
    if not prefix.startswith("urn:"):
        return prefix
    named = parse_prefix(prefix)
    return f"{named.collection}/" if named.namespace == namespace else prefix
