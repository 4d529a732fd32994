"""Long-lived point-in-time views of a RocksDB database."""

from __future__ import annotations

import threading
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterator, Sequence
from itertools import chain

from themis_server.storage.binding import Binding, RdictIter, ReadOptions
from themis_server.storage.cursor import RocksCursor, bounded_options, cursor_options
from themis_server.storage.errors import TooManyTombstones, ViewLost
from themis_server.storage.pages import Pair

_VIEW_SLICE_PAIRS = 256
_VIEW_SLICE_BYTES = 1 << 20
_READAHEAD_BYTES = 256 << 10
_BOUNDED_READAHEAD_BYTES = 32 << 10
"""Less, because each iterator keeps a buffer for each level."""
_GET_SKIPPED_MAX = 16
_LOST = "the view was released, or its store was closed or reopened"


def view_options(binding: Binding, bounds: Sequence[bytes]) -> list[ReadOptions]:
    """Return the options of a view's iterators: for point reads, up to each bound, and beyond the last."""
    scans = [*[bounded_options(binding, bound) for bound in bounds], cursor_options(binding, skipped_max=0)]
    for options in scans:
        options.set_readahead_size(_READAHEAD_BYTES if options is scans[-1] else _BOUNDED_READAHEAD_BYTES)
        options.fill_cache(False)  # type: ignore[call-arg]
    return [cursor_options(binding, _GET_SKIPPED_MAX), *scans]


class RocksView:
    """A point-in-time view of a `RocksEngine`. Read in slices, between which it may be released.

    Implemented as iterators, which keep their creation-time view across seeks. rocksdict's `Snapshot` would pin less,
    but in 0.3.29 its `iter`, `items` and `keys` show the current state. An iterator's upper bound cannot change, so the
    keys are partitioned in advance, at bounds that divide the runs of tombstones.
    """

    def __init__(
        self,
        iterators: Sequence[RdictIter],
        bounds: Sequence[bytes],
        check: Callable[[RdictIter], None],
        released: Callable[[RocksView], None],
    ) -> None:
        """`iterators` have the `view_options` of the ascending `bounds`, and show the same state."""
        self._points: RocksCursor | None = RocksCursor(iterators[0], check)
        self._getting = threading.Lock()
        self._partitions = [_Partition(iterator, check) for iterator in iterators[1:]]
        self._bounds = bounds
        self._released = released

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None; raises `ViewLost`."""
        with self._getting:
            if self._points is None:
                raise ViewLost(_LOST)
            try:
                return self._points.get(key)
            except TooManyTombstones:  # a seek finds an existing key before it skips any
                return None

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield pairs with start <= key < end in key order, at most `limit`; raises `ViewLost`."""
        return chain.from_iterable(self._slices(start, end, limit))

    def _slices(self, start: bytes, end: bytes, left: int | None) -> Iterator[list[tuple[bytes, bytes]]]:
        while left is None or left > 0:
            wanted = _VIEW_SLICE_PAIRS if left is None else min(left, _VIEW_SLICE_PAIRS)
            found = self.page(start, end, wanted, _VIEW_SLICE_BYTES)
            if not found:
                return
            yield found
            start = found[-1][0] + b"\0"
            left = None if left is None else left - len(found)

    def page(self, start: bytes, end: bytes, limit: int, bytes_max: int) -> list[Pair]:
        """Return the first pairs of a range: `limit` of them, or fewer once their values have `bytes_max` bytes."""
        found, at = list[Pair](), bisect_right(self._bounds, start)
        while True:
            bytes_max = self._partitions[at].read_into(found, start, end, limit - len(found), bytes_max)
            if at == len(self._bounds) or len(found) == limit or bytes_max <= 0 or self._bounds[at] >= end:
                return found
            start, at = self._bounds[at], at + 1

    def short_scan_end(self, start: bytes, end: bytes) -> bytes:
        """Return the end of the first part of a range that has no long run of tombstones."""
        at = bisect_right(self._bounds, start)
        return min(self._bounds[at], end) if at < len(self._bounds) else end

    def last_keys(self, start: bytes, end: bytes, limit: int) -> list[bytes]:
        """Return the greatest keys with start <= key < end, in descending order."""
        found, at = list[bytes](), bisect_left(self._bounds, end)
        while True:
            low = max(start, self._bounds[at - 1]) if at else start
            found += self._partitions[at].last_keys(low, end, limit - len(found))
            if low == start or len(found) == limit:
                return found
            end, at = low, at - 1

    def release(self) -> None:
        """Release the view, waiting for a slice that is being read."""
        with self._getting:
            self._points = None
        for partition in self._partitions:
            partition.release()
        self._released(self)


class _Partition:
    """The keys of a view up to a bound. Each has its own lock, so a long scan does not hold up the event loop."""

    def __init__(self, iterator: RdictIter, check: Callable[[RdictIter], None]) -> None:
        self._iterator: RdictIter | None = iterator
        self._check = check
        self._reading = threading.Lock()
        self._empty_from: bytes | None = None
        """No key lies between this and the iterator, so a seek there would only cross the same tombstones again."""

    def _seek(self, start: bytes) -> tuple[RdictIter, bytes]:
        """Return the iterator at the first key from `start` on, and where the empty range before it begins."""
        if (iterator := self._iterator) is None:
            raise ViewLost(_LOST)
        empty_from, self._empty_from = self._empty_from, None
        if empty_from is None or start < empty_from or ((key := iterator.key()) is not None and key < start):
            iterator.seek(empty_from := start)
        return iterator, empty_from

    def read_into(self, found: list[Pair], start: bytes, end: bytes, limit: int, bytes_max: int) -> int:
        """Append the first pairs of a range; return what is left of `bytes_max`."""
        with self._reading:
            (iterator, empty_from), before = self._seek(start), len(found)
            current_key, current_value, advance = iterator.key, iterator.value, iterator.next
            for _ in range(limit):
                if bytes_max <= 0 or (key := current_key()) is None or key >= end:
                    break
                found.append((key, value := current_value()))
                bytes_max -= len(value)
                advance()
            self._check(iterator)
            self._empty_from = found[-1][0] + b"\0" if len(found) > before else empty_from
            return bytes_max

    def last_keys(self, start: bytes, end: bytes, limit: int) -> list[bytes]:
        """An iterator has no lower bound, so this finds the first key, and never steps back from it."""
        with self._reading:
            (iterator, empty_from), found = self._seek(start), list[bytes]()
            if (first := iterator.key()) is None or first >= end:
                self._check(iterator)
                self._empty_from = empty_from
                return found
            iterator.seek_for_prev(end)
            while len(found) < limit and (key := iterator.key()) is not None:
                if key < end:
                    found.append(key)
                if key == first:
                    break
                iterator.prev()
            self._check(iterator)
            return found

    def release(self) -> None:
        with self._reading:
            self._iterator = None
