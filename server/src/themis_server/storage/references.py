"""The ends of edges, and whatever else names a document, in one spelling: `airports/5198d141-...`.

An edge may spell them as an `_id` with a name or a uuid, or as a URN. Comparisons and indexes take this one.
"""

from __future__ import annotations

from functools import lru_cache
from typing import Final

from themis_server._generated.names import InvalidName, exact_key_of, normalized
from themis_server._generated.urn import InvalidUrn, parse_prefix, split_urn

ENDS: Final = ("_from", "_to")
"""The attributes of an edge that are references."""
UUID_CHARACTERS: Final = 36
_KEPT: Final = 65_536


@lru_cache(_KEPT)
def reference_of(text: str, namespace: str) -> str | None:
    """Return the one spelling of a reference, seen from a namespace; None if it is none.

    `airports/JFK`, the same with the uuid for the name, and the URN become the collection with the uuid; a URN of
    another namespace stays one.
    """
    if text.startswith("urn:"):
        try:
            prefix, uuid = split_urn(text)
        except InvalidUrn:
            return None
        return seen_from(prefix, namespace) + uuid
    collection, slash, key = text.partition("/")
    if not slash:
        return None
    try:
        return f"{collection}/{exact_key_of(key).uuid}"
    except InvalidName:
        return None


def normalized_reference(text: str) -> str:
    """Return an `_id` with its name in NFC. Index entries are computed by `reference_of`, which accepts no other."""
    collection, slash, key = text.partition("/")
    return f"{collection}{slash}{normalized(key)}"


def seen_from(prefix: str, namespace: str) -> str:
    """Return the one spelling of what stands before a uuid, seen from a namespace."""
    if not prefix.startswith("urn:"):
        return prefix
    named = parse_prefix(prefix)
    return f"{named.collection}/" if named.namespace == namespace else prefix
