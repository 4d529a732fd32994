"""Tells a loop over documents when to let other requests run. A count alone will not do: one may have a megabyte."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence, Sized
from itertools import accumulate
from typing import Final

SLICE: Final = 500
"""Items between yields to the event loop: a batch may take 100 ms, and single reads must not wait for it."""
_SLICE_BYTES: Final = 256 << 10
_ITEM_BYTES: Final = 2 << 10
"""What an item costs whatever its size."""


class Pacer:
    """Divides the items of one loop into slices."""

    def __init__(self) -> None:
        self._size_bytes = 0

    def is_due(self, document: Sized | None) -> bool:
        """Count an item; return whether it ends a slice."""
        self._size_bytes += len(document or b"") + _ITEM_BYTES
        if self._size_bytes < _SLICE_BYTES:
            return False
        self._size_bytes = 0
        return True


def paced_slices(sizes: Sequence[int]) -> Iterator[slice]:
    """Yield the slices that a `Pacer` would make of items with these sizes."""
    totals, start = list(accumulate([size + _ITEM_BYTES for size in sizes], initial=0)), 0
    while start < len(sizes):
        end = bisect_left(totals, totals[start] + _SLICE_BYTES)
        yield slice(start, end)
        start = end
