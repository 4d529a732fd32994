"""Long-lived point-in-time views of a RocksDB database."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from itertools import chain

from themis_server.storage.binding import RdictIter
from themis_server.storage.cursor import RocksCursor
from themis_server.storage.engine import ViewLost

_VIEW_SLICE_PAIRS = 256
_VIEW_SLICE_BYTES = 1 << 20


class RocksView:
    """A point-in-time view of a `RocksEngine`. Read in slices, between which it may be released.

    Implemented as an iterator, which keeps its creation-time view across seeks. rocksdict's `Snapshot` would pin less,
    but in 0.3.29 its `iter`, `items` and `keys` show the current state.
    """

    def __init__(
        self, cursor: RdictIter, check: Callable[[RdictIter], None], released: Callable[[RocksView], None]
    ) -> None:
        self._cursor: RdictIter | None = cursor
        self._check = check
        self._released = released
        self._reading = threading.Lock()
        self._position: bytes | None = None
        """A seek to this key would leave the iterator where it is, at the cost of a block from each level."""

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None; raises `ViewLost`."""
        found = self.page(key, key + b"\0", 1, _VIEW_SLICE_BYTES)
        return found[0][1] if found else None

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

    def last_keys(self, start: bytes, end: bytes, limit: int) -> list[bytes]:
        """Return the greatest keys with start <= key < end, in descending order."""
        with self._reading:
            self._position = None
            return next(RocksCursor(self._held(), self._check).scan_keys(start, end, descends=True, first=limit), [])

    def _held(self) -> RdictIter:
        if self._cursor is None:
            raise ViewLost("the view was released, or its store was closed or reopened")
        return self._cursor

    def page(self, start: bytes, end: bytes, limit: int, bytes_max: int) -> list[tuple[bytes, bytes]]:
        """Return the first pairs of a range: `limit` of them, or fewer once their values have `bytes_max` bytes."""
        with self._reading:
            cursor = self._held()
            if start != self._position:
                cursor.seek(start)
            self._position = None
            found: list[tuple[bytes, bytes]] = []
            current_key, current_value, advance = cursor.key, cursor.value, cursor.next
            for _ in range(limit):
                if bytes_max <= 0 or (key := current_key()) is None or key >= end:
                    break
                found.append((key, value := current_value()))
                bytes_max -= len(value)
                advance()
            self._check(cursor)
            self._position = found[-1][0] + b"\0" if found else start
            return found

    def release(self) -> None:
        """Release the view, waiting for a slice that is being read."""
        with self._reading:
            self._cursor = None
        self._released(self)
