"""Finds the idempotency records that expire next, in an index whose keys end with an expiry time and a digest."""

from __future__ import annotations

from bisect import bisect_left, insort
from typing import Final

from themis_server.storage.engine import Overlay

_PREFETCH = 64
"""How many keys are read at once. Every pool of every shard may hold that many in memory."""
DIGEST: Final = slice(-16, None)
_EXPIRY: Final = slice(-24, -16)


def expiry_of(key: bytes) -> int:
    """Return the Unix time in ms of a key of the index."""
    return int.from_bytes(key[_EXPIRY])


class ExpiryQueue:
    """An in-memory prefix of the expiry index in [start, end).

    Scanning storage each time would get ever slower: the scan has to skip the tombstones of evicted records until a
    compaction, and everything written earlier in the same batch.
    """

    __slots__ = ("_end", "_keys", "_until")

    def __init__(self, start: bytes, end: bytes) -> None:
        self._keys: list[bytes] = []
        """Every key of the expiry index below `_until`, in order."""
        self._until, self._end = start, end

    def add(self, key: bytes) -> None:
        """Track an added record."""
        if key < self._until:
            insort(self._keys, key)
            if len(self._keys) > 2 * _PREFETCH:
                self._until = self._keys[_PREFETCH]
                del self._keys[_PREFETCH:]

    def discard(self, key: bytes) -> None:
        """Stop tracking a removed record."""
        at = bisect_left(self._keys, key)
        if at < len(self._keys) and self._keys[at] == key:
            del self._keys[at]

    def push_pop(self, key: bytes, overlay: Overlay) -> tuple[bytes, int]:
        """Track a record that was added to others, and stop tracking the first. Return its key and the next expiry."""
        if key < self._until:
            self.add(key)
        if len(self._keys) < 2:
            self.first(overlay, 2)
        return self._keys.pop(0), int.from_bytes(self._keys[0][_EXPIRY])

    def first(self, overlay: Overlay, count: int) -> list[bytes]:
        """Return the keys of the records that expire next, at most `count`."""
        if len(self._keys) < count and self._until < self._end:
            found = [key for key, _ in overlay.scan(self._until, self._end, _PREFETCH)]
            self._keys += found
            self._until = self._end if len(found) < _PREFETCH else found[-1] + b"\0"
        return self._keys[:count]
