"""Reproduces a pinned view in another process, which can only open a later one.

From the pin until the later view is open, a `ChangeLog` collects the keys that are written. The pinned view supplies
their old values, and a `RewoundView` lays those over the later view. The cost depends on the writes, not on the data.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from itertools import accumulate, chain, islice
from typing import Final, NamedTuple

from themis_server.storage.engine import Overlay, RangeReader
from themis_server.storage.pages import Pair

CHANGES_MAX: Final = 200_000
UNDO_BYTES_MAX: Final = 64 << 20
_PAGE_ROWS: Final = 256
_PAGE_BYTES: Final = 1 << 20


class TooManyChanges(Exception):
    """The old values do not fit in memory."""

    def __init__(self) -> None:
        super().__init__(f"over {CHANGES_MAX:,} rows or {UNDO_BYTES_MAX >> 20} MiB have changed since the pin")


class Undo(NamedTuple):
    """What turns a later view into the pinned one: hide the ranges, and then apply the rows."""

    ranges: list[tuple[bytes, bytes]]
    rows: dict[bytes, bytes | None]


class ChangeLog:
    """The keys and ranges that are written within some sorted, disjoint ranges. `WriteWatches` feeds it."""

    def __init__(self, ranges: Sequence[tuple[bytes, bytes]]) -> None:
        self._within = ranges
        self._bounds = list(chain.from_iterable(ranges))
        self._keys: set[bytes] = set()
        self._ranges: set[tuple[bytes, bytes]] = set()

    @property
    def _is_full(self) -> bool:
        return len(self._keys) + len(self._ranges) > CHANGES_MAX

    def record(self, write: Overlay) -> None:
        """Log a write before it becomes visible."""
        if self._is_full:
            return
        self._keys.update([key for key in write.pending if bisect_right(self._bounds, key) % 2])
        for start, end in write.ranges:
            clipped = [(max(start, low), min(end, high)) for low, high in self._within]
            self._ranges.update([(low, high) for low, high in clipped if low < high])

    def undo(self, pinned: RangeReader) -> Undo:
        """Read the old values, once logging has stopped; raises `TooManyChanges`, or the errors of the view."""
        if self._is_full:
            raise TooManyChanges
        undo, keys, size_bytes = Undo(sorted(self._ranges), {}), sorted(self._keys), 0
        in_ranges = chain.from_iterable(pinned.scan(*bounds) for bounds in undo.ranges)
        for key, value in chain(in_ranges, zip(keys, map(pinned.get, keys), strict=True)):
            undo.rows[key] = value
            size_bytes += len(key) + len(value or b"")
            if size_bytes > UNDO_BYTES_MAX or len(undo.rows) > CHANGES_MAX:
                raise TooManyChanges
        return undo


class RewoundView:
    """A `RangeReader` that shows an earlier state of another."""

    def __init__(self, later: RangeReader, undo: Undo) -> None:
        self._later = later
        self._undo = undo
        self._keys = sorted(undo.rows)

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None."""
        if key in self._undo.rows or any([low <= key < high for low, high in self._undo.ranges]):
            return self._undo.rows.get(key)
        return self._later.get(key)

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[Pair]:
        """Yield pairs with start <= key < end in key order, at most `limit`."""
        return islice(chain.from_iterable(self._pages(start, end)), limit)

    def _pages(self, start: bytes, end: bytes) -> Iterator[list[Pair]]:
        while pairs := self.page(start, end, _PAGE_ROWS, _PAGE_BYTES):
            yield pairs
            start = pairs[-1][0] + b"\0"

    def page(self, start: bytes, end: bytes, limit: int, bytes_max: int) -> list[Pair]:
        """Return the first pairs of a range; none only if it is empty."""
        while start < end:
            later = self._later.page(start, end, limit, bytes_max)
            until = later[-1][0] + b"\0" if later else end
            first = bisect_left(self._keys, start)
            if first + limit < len(self._keys):
                until = min(until, self._keys[first + limit])
            changed = self._keys[first : bisect_left(self._keys, until)]
            hidden = [(low, high) for low, high in self._undo.ranges if low < until and start < high]
            if not (changed or hidden):
                return later
            if pairs := self._rewound(later, [*hidden, (until, end)], changed)[:limit]:
                return pairs[: bisect_left(list(accumulate([len(value) for _, value in pairs])), bytes_max) + 1]
            start = until
        return []

    def _rewound(self, later: list[Pair], hidden: list[tuple[bytes, bytes]], changed: list[bytes]) -> list[Pair]:
        for low, high in hidden:
            later = [pair for pair in later if not low <= pair[0] < high]
        rows = dict(later) | {key: self._undo.rows[key] for key in changed}
        return sorted([(key, value) for key, value in rows.items() if value is not None])
