"""The admission and eviction policy of the entity cache: a segmented LRU whose segments are first in, first out.

    storage ─▶ probation ─ read again ─▶ protected ─ oldest ─▶ probation ─ oldest ─▶ evicted

A scan reads each entry once, so it only displaces probation. A hit in the protected segment changes nothing, which
keeps it one lock-free dictionary read; an entry that is still hot when it is demoted comes back with its next read.

Source: Karedla, Love and Wherry, "Caching Strategies to Improve Disk System Performance" (1994).
"""

from __future__ import annotations

from itertools import islice
from typing import Final

from themis_server.storage import keys as layout

ABSENT: Final = b""
"""A negative entry. It is never promoted, so reads of keys that do not exist cannot displace the hot set."""

_PROTECTED_SHARE: Final = 0.8
_PINNED_SHARE: Final = 0.5
_OVERHEAD_BYTES: Final = 177
"""The memory of an entry beyond its key and value: two object headers and a dictionary slot."""
_MOVED_SHARE: Final = 256
"""Demote or evict one in this many entries at once: to find its oldest key, a dictionary skips all deleted slots."""


class Segments:
    """Both segments. The dictionaries may be read from any thread; the caller serializes all other calls."""

    def __init__(self, bytes_max: int) -> None:
        self.protected: dict[bytes, bytes] = {}
        self.probation: dict[bytes, bytes] = {}
        self._cleared: list[dict[bytes, bytes]] = []
        self._cleared_bytes = 0
        self._bytes_max = bytes_max
        self._pinned: frozenset[int] = frozenset()
        self.size_bytes = 0
        self.protected_bytes = 0
        self.pinned_bytes = 0
        self.promotions = 0
        self.evictions = 0

    def insert(self, key: bytes, value: bytes) -> None:
        """Add an entry unless it is there; call `trim` afterwards."""
        if key in self.protected or key in self.probation:
            return
        self.probation[key] = value
        self.size_bytes += len(key) + len(value) + _OVERHEAD_BYTES
        if self._pinned and self._is_pinned(key) and self.pinned_bytes < _PINNED_SHARE * self._bytes_max:
            self.promote(key)

    def promote(self, key: bytes) -> None:
        """Move an entry to the protected segment if it is on probation; call `trim` afterwards."""
        if value := self.probation.get(key):
            self.protected[key] = value
            del self.probation[key]
            self._count_protected(key, value, 1)
            self.promotions += 1

    def remove(self, key: bytes) -> None:
        """Remove an entry if it is there."""
        value = self.probation.pop(key, None)
        if value is None:
            if (value := self.protected.pop(key, None)) is None:
                return
            self._count_protected(key, value, -1)
        self.size_bytes -= len(key) + len(value) + _OVERHEAD_BYTES

    def trim(self) -> None:
        """Demote and evict until the size limits hold."""
        while self.protected_bytes > _PROTECTED_SHARE * self._bytes_max:
            for key in _oldest(self.protected):
                value = self.protected.pop(key)
                if self._pinned and self._is_pinned(key) and self.pinned_bytes <= _PINNED_SHARE * self._bytes_max:
                    self.protected[key] = value
                else:
                    self.probation[key] = value
                    self._count_protected(key, value, -1)
        while self.size_bytes > self._bytes_max:
            for key in _oldest(self.probation):
                self.remove(key)
                self.evictions += 1
        while self._cleared and self.size_bytes + self._cleared_bytes > self._bytes_max:
            key, value = self._cleared[0].popitem()
            self._cleared_bytes -= len(key) + len(value) + _OVERHEAD_BYTES
            if not self._cleared[0]:
                del self._cleared[0]

    def clear(self) -> None:
        """Start new dictionaries. `trim` frees the old entries as it needs room: all at once would hold the GIL."""
        self._cleared += filter(None, (self.protected, self.probation))
        self._cleared_bytes += self.size_bytes
        self.protected, self.probation = {}, {}
        self.size_bytes = self.protected_bytes = self.pinned_bytes = 0

    def pin(self, collections: frozenset[int]) -> None:
        """Keep the entries of these collections from their first read on, in up to half of the cache."""
        if collections != self._pinned:
            self._pinned = collections
            self.pinned_bytes = sum(
                len(key) + len(value) + _OVERHEAD_BYTES for key, value in self.protected.items() if self._is_pinned(key)
            )

    def _is_pinned(self, key: bytes) -> bool:
        return layout.collection_of(key) in self._pinned

    def _count_protected(self, key: bytes, value: bytes, sign: int) -> None:
        change = sign * (len(key) + len(value) + _OVERHEAD_BYTES)
        self.protected_bytes += change
        if self._pinned and self._is_pinned(key):
            self.pinned_bytes += change


def _oldest(segment: dict[bytes, bytes]) -> list[bytes]:
    return list(islice(segment, 1 + len(segment) // _MOVED_SHARE))
