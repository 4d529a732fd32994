"""The placement function: the key whose hash selects the shard of an entity."""

from __future__ import annotations

from typing import NewType

from xxhash import xxh64_intdigest

from themis_server._generated.urn import uuid_from_bytes

PlacementKey = NewType("PlacementKey", bytes)
"""16 bytes that are hashed as a uuid is."""
PlacementText = NewType("PlacementText", str)
"""A placement key, spelled as a lower-case uuid."""


def placement_key(collection: int, uuid: bytes) -> PlacementKey:
    """Return the placement key of an entity or a series."""
    return PlacementKey(uuid)


def placement_text(collection: int, uuid: str) -> PlacementText:
    """Like `placement_key`, for the lower-case uuid of a URN."""
    return PlacementText(uuid)


def entity_placement(entity_key: bytes) -> PlacementKey:
    """Like `placement_key`, given 4 bytes of collection id and 16 of uuid."""
    return placement_key(int.from_bytes(entity_key[:4]), entity_key[4:])


def row_placement(storage_key: bytes) -> PlacementKey:
    """Like `placement_key`, given the storage key of an entity or of an index entry."""
    return placement_key(int.from_bytes(storage_key[3:7]), storage_key[-16:])


def placement_hash(key: PlacementKey) -> int:
    """Return the position of a key in the token table."""
    return xxh64_intdigest(uuid_from_bytes(key).encode())
