"""Lets the scans of a move seek past rows that cannot travel, so that moving a tenant costs what it holds."""

from __future__ import annotations

from bisect import bisect_left
from functools import cache
from typing import Final

from themis_server.storage import keys
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import (
    PREFIX_BYTES,
    SLOTS,
    colocated_id,
    placement_hashes,
    slot_key,
    slot_keys,
    slot_of,
)

_ENTITY: Final = b"E"
_SLOT_PREFIX: Final = slot_key(0)[:PREFIX_BYTES]


@cache
def _slots_by_hash() -> list[tuple[int, int]]:
    hashes = placement_hashes(slot_keys())
    return sorted(zip(hashes, range(SLOTS), strict=True))


class MoveFilter:
    """Tells where the next entity or row of points in some hash ranges can be."""

    def __init__(self, ranges: HashRanges) -> None:
        known = _slots_by_hash()
        within = [
            known[bisect_left(known, (start, 0)) : bisect_left(known, (end, SLOTS))] for start, end in ranges.pairs
        ]
        self._slots = sorted([slot for part in within for _, slot in part])
        self._has_only_slots = len(self._slots) == sum([end - start + 1 for start, end in ranges.pairs])

    def skip_to(self, key: bytes) -> bytes | None:
        """Given a row's key without its shard, return a greater key to seek to; None to read on."""
        kind, slot = key[:1], slot_of(int.from_bytes(key[1:5]))
        if slot is not None:
            at = bisect_left(self._slots, slot)
            if at == len(self._slots):
                return kind + b"\xff" * len(key)
            return None if self._slots[at] == slot else kind + colocated_id(self._slots[at], 0).to_bytes(4)
        if not self._has_only_slots:
            return None
        # A hashed entity has the hash of a slot if its uuid is that slot's key. The uuid of a series is a digest.
        candidates = key[:5] + _SLOT_PREFIX
        if kind == _ENTITY and key[: len(candidates)] <= candidates:
            return candidates if key < candidates else None
        return keys.after_prefix(key[:5])

    def end_of_run(self, key: bytes) -> bytes:
        """Given a key that is not skipped, return up to which key of its collection none is."""
        if self._has_only_slots and slot_of(int.from_bytes(key[1:5])) is None:
            return keys.after_prefix(key[:5] + _SLOT_PREFIX)
        return keys.after_prefix(key[:5])
