"""The placement function: the key whose hash selects the shard of an entity.

The collection id encodes the rule, so that the state machine needs no catalog:

    leading bits   remainder                     placement key
    00             a counter                     the uuid
    01             the same counter              the first four bytes of the uuid, padded with zeros
    1              14-bit slot, 17-bit serial    a constant for each slot

This is a stored format. See docs/internals/placement.md.
"""

from __future__ import annotations

from binascii import hexlify
from collections.abc import Iterable, Sequence
from functools import cache, lru_cache
from struct import Struct
from typing import Final, NewType

from xxhash import xxh64_intdigest

from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes

PlacementKey = NewType("PlacementKey", bytes)
"""16 bytes that are hashed as a uuid is."""
PlacementText = NewType("PlacementText", str)
"""A placement key, spelled as a lower-case uuid."""

HASHED_IDS: Final = 1 << 30
"""Collections with a lower id are placed by uuid."""
PREFIX_BYTES: Final = 4
SLOTS: Final = 1 << 14
SERIALS: Final = 1 << 17
"""How many collection ids a slot has."""
_COLOCATED: Final = 1 << 31
_PREFIX_PADDING: Final = bytes(16 - PREFIX_BYTES)
_SLOT_PREFIX: Final = bytes.fromhex("c010ca7e") + bytes(10)
_HASHED_KEYS: Final = HASHED_IDS.to_bytes(4)
_UUID_GROUPS: Final = Struct("8s4s4s4s12s")
_ROW_UUID_GROUPS: Final = Struct("14x8s4s4s4s12s")
"""The groups of digits in a uuid, and in the storage key of an entity."""


def prefix_placed(counter_id: int) -> int:
    """Return the id of a collection whose entities share a shard if their uuids share `PREFIX_BYTES`."""
    return HASHED_IDS + counter_id


def is_prefix_placed(collection: int) -> bool:
    """Whether an id is one of `prefix_placed`."""
    return HASHED_IDS <= collection < _COLOCATED


def colocated_id(slot: int, serial: int) -> int:
    """Return the id of a collection whose entities are all in the shard of a slot."""
    return _COLOCATED + slot * SERIALS + serial


def slot_of(collection: int) -> int | None:
    """Return the slot of a colocated collection; None for any other."""
    return None if collection < _COLOCATED else (collection - _COLOCATED) // SERIALS


def slot_key(slot: int) -> PlacementKey:
    """Return the placement key of everything in a slot."""
    return PlacementKey(_SLOT_PREFIX + slot.to_bytes(2))


def slot_keys() -> bytes:
    """Return the concatenated placement keys of all slots."""
    return b"".join([_SLOT_PREFIX + slot.to_bytes(2) for slot in range(SLOTS)])


@cache
def slot_text(slot: int) -> PlacementText:
    """Like `slot_key`, as clients see it."""
    return PlacementText(uuid_from_bytes(slot_key(slot)))


@lru_cache(maxsize=SLOTS)
def colocated_key(collection: int) -> PlacementKey | None:
    """Return the placement key of all entities of a colocated collection; None for any other."""
    slot = slot_of(collection)
    return None if slot is None else slot_key(slot)


def placement_key(collection: int, uuid: bytes) -> PlacementKey:
    """Return the placement key of an entity or a series."""
    if collection < HASHED_IDS:
        return PlacementKey(uuid)
    return colocated_key(collection) or PlacementKey(uuid[:PREFIX_BYTES] + _PREFIX_PADDING)


def placement_text(collection: int, uuid: str) -> PlacementText:
    """Like `placement_key`, for the lower-case uuid of a URN."""
    if collection < HASHED_IDS:
        return PlacementText(uuid)
    if (slot := slot_of(collection)) is not None:
        return slot_text(slot)
    return PlacementText(uuid_from_bytes(placement_key(collection, uuid_to_bytes(uuid))))


def entity_placement(entity_key: bytes) -> PlacementKey:
    """Like `placement_key`, given 4 bytes of collection id and 16 of uuid."""
    return placement_key(int.from_bytes(entity_key[:4]), entity_key[4:])


def entity_placements(entity_keys: Iterable[bytes]) -> list[PlacementKey]:
    """Return the `entity_placement` of each of some keys."""
    return [key[4:] if key < _HASHED_KEYS else entity_placement(key) for key in entity_keys]  # type: ignore[misc]


def row_placement(storage_key: bytes) -> PlacementKey:
    """Like `placement_key`, given the storage key of an entity or of an index entry."""
    return placement_key(int.from_bytes(storage_key[3:7]), storage_key[-16:])


def placement_hash(key: PlacementKey) -> int:
    """Return the position of a key in the token table."""
    return xxh64_intdigest(uuid_from_bytes(key).encode())


def row_hashes(storage_keys: Sequence[bytes]) -> list[int]:
    """Return the `placement_hash` of each of some entities of one collection; much faster than one by one."""
    if storage_keys and int.from_bytes(storage_keys[0][3:7]) >= HASHED_IDS:
        return [placement_hash(row_placement(key)) for key in storage_keys]
    return list(map(xxh64_intdigest, uuid_texts(b"".join(storage_keys), _ROW_UUID_GROUPS)))


def placement_hashes(placement_keys: bytes) -> list[int]:
    """Return the `placement_hash` of each of some concatenated keys."""
    return list(map(xxh64_intdigest, uuid_texts(placement_keys)))


def uuid_texts(packed: bytes, groups: Struct = _UUID_GROUPS) -> Iterable[bytes]:
    """Spell each of some concatenated uuids."""
    return map(b"-".join, groups.iter_unpack(hexlify(packed)))
