"""Finds runs of tombstones, from a sample of the deleted keys.

An iterator crosses a whole run in one call, which holds the GIL, unless its upper bound lies within the run. The sample
supplies such bounds. It affects only what a read costs, never what it returns.
"""

from __future__ import annotations

import math
import threading
from bisect import bisect_left, bisect_right, insort
from collections.abc import Callable, Iterable, Sequence
from itertools import islice
from typing import Final

SAMPLE_EVERY: Final = 1024
_KEYS_MAX: Final = 16_384
_RECENT_KEYS: Final = 1024
_SPLITS_MAX: Final = 64
_RECENT_SPLITS_MAX: Final = 32
"""Of a range, in addition: many old, scattered deletes must not hide a new run."""
_PROBES_VALID_FOR: Final = 256
"""Deletes and lookups, after which runs may have formed or have been compacted."""


class TombstoneSample:
    """One in `SAMPLE_EVERY` of the latest deleted keys. Any thread.

    Args:
        begins_run: whether many tombstones follow a key now.
    """

    def __init__(self, begins_run: Callable[[bytes], bool]) -> None:
        self._begins_run = begins_run
        self._lock = threading.Lock()
        self._sorted: list[bytes] = []
        self._by_age: dict[bytes, None] = {}
        self._until_next = SAMPLE_EVERY - 1
        self._probed: dict[bytes, bool] = {}
        self._probes_age = 0

    def add(self, deleted: Sequence[bytes]) -> None:
        """Sample some deleted keys."""
        skipped = self._until_next
        self._until_next = (skipped - len(deleted)) % SAMPLE_EVERY
        self._probes_age += len(deleted)
        if skipped < len(deleted):
            self._insert(deleted[skipped::SAMPLE_EVERY])

    def add_evenly(self, first: bytes, last: bytes, count: int) -> None:
        """Interpolate the keys of `count` tombstones that were ingested, or written before a restart."""
        width, steps = max(len(first), len(last)), min(count // SAMPLE_EVERY, _SPLITS_MAX)
        low, high = [int.from_bytes(key.ljust(width, b"\0")) for key in (first, last)]
        self._probes_age += count
        self._insert([(low + (high - low) * step // steps).to_bytes(width) for step in range(steps)])

    def _insert(self, sampled: Iterable[bytes]) -> None:
        with self._lock:
            for key in sampled:
                if key not in self._by_age:
                    self._by_age[key] = None
                    insort(self._sorted, key)
            oldest = list(islice(self._by_age, max(len(self._by_age) - _KEYS_MAX, 0)))
        self.discard(oldest)

    def discard(self, sampled: Iterable[bytes]) -> None:
        """Forget some keys, whose tombstones are gone."""
        with self._lock:
            for key in self._by_age.keys() & sampled:
                del self._by_age[key], self._sorted[bisect_left(self._sorted, key)]

    def within(self, start: bytes, end: bytes) -> list[bytes]:
        """Return the sampled keys with start < key < end, in order."""
        with self._lock:
            return self._sorted[bisect_right(self._sorted, start) : bisect_left(self._sorted, end)]

    def split_keys(self, start: bytes, end: bytes) -> list[bytes]:
        """Return ascending keys with start < key < end, which divide the runs of that range into similar parts."""
        if not (sampled := self._sorted and self.within(start, end)):
            return []
        if len(sampled) > _SPLITS_MAX:
            with self._lock:
                recent = [key for key in islice(reversed(self._by_age), _RECENT_KEYS) if start < key < end]
            sampled = sorted({*_thinned(sampled, _SPLITS_MAX), *_thinned(recent, _RECENT_SPLITS_MAX)})
        self._probes_age += 1
        if self._probes_age > _PROBES_VALID_FOR:
            self._probed, self._probes_age = {}, 0
        probed = self._probed
        probed.update({key: self._begins_run(key) for key in sampled if key not in probed})
        return list(filter(probed.get, sampled))


def _thinned(sampled: list[bytes], count_max: int) -> list[bytes]:
    return sampled[:: math.ceil(len(sampled) / count_max) or 1]
