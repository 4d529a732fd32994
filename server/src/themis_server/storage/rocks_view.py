"""Long-lived point-in-time views of a RocksDB database."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator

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

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None; raises `ViewLost`."""
        found = self._slice(key, key + b"\0", 1)
        return found[0][1] if found else None

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield pairs with start <= key < end in key order, at most `limit`; raises `ViewLost`."""
        left = limit
        while left is None or left > 0:
            found = self._slice(start, end, _VIEW_SLICE_PAIRS if left is None else min(left, _VIEW_SLICE_PAIRS))
            if not found:
                return
            yield from found
            start = found[-1][0] + b"\0"
            left = None if left is None else left - len(found)

    def last_keys(self, start: bytes, end: bytes, limit: int) -> list[bytes]:
        """Return the greatest keys with start <= key < end, in descending order."""
        with self._reading:
            return next(RocksCursor(self._held(), self._check).scan_keys(start, end, descends=True, first=limit), [])

    def _held(self) -> RdictIter:
        if self._cursor is None:
            raise ViewLost("the view was released, or its store was closed or reopened")
        return self._cursor

    def _slice(self, start: bytes, end: bytes, wanted: int) -> list[tuple[bytes, bytes]]:
        with self._reading:
            cursor = self._held()
            cursor.seek(start)
            found: list[tuple[bytes, bytes]] = []
            size = 0
            while size < _VIEW_SLICE_BYTES and len(found) < wanted and cursor.valid():
                key: bytes = cursor.key()
                if key >= end:
                    break
                value: bytes = cursor.value()
                found.append((key, value))
                size += len(value)
                cursor.next()
            self._check(cursor)
            return found

    def release(self) -> None:
        """Release the view, waiting for a slice that is being read."""
        with self._reading:
            self._cursor = None
        self._released(self)
