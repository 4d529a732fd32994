"""Paged reads of a long-lived view."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import chain

from themis_server.storage.engine import Reader
from themis_server.storage.pages import PAGE_KEYS, Pair, paged


class ViewPages:
    """A `PagedReader` over a `Reader`. Descending scans need `last_keys`, as `ReadView` has it."""

    def __init__(self, reader: Reader, last_keys: Callable[[bytes, bytes, int], list[bytes]] | None = None) -> None:
        self._reader = reader
        self._last_keys = last_keys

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
        if not descends:
            yield from ([key for key, _ in page] for page in self.scan(start, end))
            return
        assert self._last_keys is not None, "queries in a snapshot have no ordered scans"
        while found := self._last_keys(start, end, first):
            yield found
            end, first = found[-1], PAGE_KEYS

    def scan_ranges(self, ranges: Sequence[tuple[bytes, bytes]]) -> Iterator[list[bytes]]:
        """Like `scan_keys` for one range after another."""
        return chain.from_iterable(self.scan_keys(*bounds) for bounds in ranges)
