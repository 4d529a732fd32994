"""Paged reads of a long-lived view."""

from __future__ import annotations

from collections.abc import Iterator

from themis_server.storage.engine import ReadView
from themis_server.storage.pages import PAGE_KEYS, PagedReader, Pair, paged


class ViewPages(PagedReader):
    """A `PagedReader` over a view."""

    def __init__(self, view: ReadView) -> None:
        self._view = view

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        return list(map(self._view.get, keys))

    def scan(self, start: bytes, end: bytes) -> Iterator[list[Pair]]:
        """Yield the pairs with start <= key < end in key order."""
        yield from paged(self._view.scan(start, end))  # a generator, so that a scan keeps this reader alive

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only values."""
        return ([value for _, value in page] for page in self.scan(start, end))

    def scan_keys(
        self, start: bytes, end: bytes, *, descends: bool = False, first: int = PAGE_KEYS
    ) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only keys, optionally in descending order."""
        while start < end:
            if descends:
                page = self._view.last_keys(start, end, first)
                end = page[-1] if len(page) == first else start
            else:
                page = [key for key, _ in self._view.scan(start, end, first)]
                start = page[-1] + b"\0" if len(page) == first else end
            if page:
                yield page
            first = PAGE_KEYS
