"""Paged reads of a long-lived view."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import chain

from themis_server.storage.engine import Overlay, Reader, ReadView
from themis_server.storage.pages import PAGE_KEYS, Pair, paged


class ViewPages:
    """A `PagedReader` over a view, or over an overlay of it that deletes no ranges."""

    def __init__(self, view: ReadView, overlay: Overlay | None = None) -> None:
        self._view = view
        self._reader: Reader = view if overlay is None else overlay
        self._changes = {} if overlay is None else overlay.pending
        self._changed_keys = sorted(self._changes)

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        return list(map(self._reader.get, keys))

    def scan(self, start: bytes, end: bytes) -> Iterator[list[Pair]]:
        """Yield the pairs with start <= key < end in key order."""
        return paged(self._reader.scan(start, end))

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only values."""
        return ([value for _, value in page] for page in self.scan(start, end))

    def scan_keys(
        self, start: bytes, end: bytes, *, descends: bool = False, first: int = PAGE_KEYS
    ) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only keys, optionally in descending order."""
        while start < end:
            if descends:
                page, end = self._last_keys(start, end, first)
            else:
                page = [key for key, _ in self._reader.scan(start, end, first)]
                start = page[-1] + b"\0" if len(page) == first else end
            if page:
                yield page
            first = PAGE_KEYS

    def _last_keys(self, start: bytes, end: bytes, limit: int) -> tuple[list[bytes], bytes]:
        """Return about so many of the greatest keys in a range, and the end of the rest of it."""
        stored, changed = self._view.last_keys(start, end, limit), self._changed_keys
        rest = stored[-1] if len(stored) == limit else start
        found = {*stored, *changed[bisect_left(changed, rest) : bisect_left(changed, end)]}
        return sorted([key for key in found if self._changes.get(key, b"") is not None], reverse=True), rest

    def scan_ranges(self, ranges: Sequence[tuple[bytes, bytes]]) -> Iterator[list[bytes]]:
        """Like `scan_keys` for one range after another."""
        return chain.from_iterable(self.scan_keys(*bounds) for bounds in ranges)
