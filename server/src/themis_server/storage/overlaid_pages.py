"""Paged reads with changes on top that are not stored."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Mapping

from themis_server.storage.pages import PAGE_KEYS, PagedReader, Pair, paged


class OverlaidPages(PagedReader):
    """A `PagedReader` that shows `changes`, in which None deletes a key. Pages without a change pass untouched."""

    def __init__(self, stored: PagedReader, changes: Mapping[bytes, bytes | None]) -> None:
        self._stored = stored
        self._changes = changes
        self._changed = sorted(changes)

    def changed_keys(self, start: bytes, end: bytes) -> list[bytes]:
        """Return the keys of the changes in a range, in order."""
        return self._changed[bisect_left(self._changed, start) : bisect_left(self._changed, end)]

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        return list(map(self._changes.get, keys, self._stored.multi_get(keys)))

    def scan(self, start: bytes, end: bytes) -> Iterator[list[Pair]]:
        """Yield the pairs with start <= key < end in key order."""
        changed = self.changed_keys(start, end)
        for page in self._stored.scan(start, end):
            if due := bisect_right(changed, page[-1][0]):
                yield from self._merged_pairs(page, changed[:due])
                del changed[:due]
            else:
                yield page
        yield from self._merged_pairs([], changed)

    def _merged_pairs(self, page: list[Pair], changed: list[bytes]) -> Iterator[list[Pair]]:
        merged = dict(page) | {key: self._changes[key] for key in changed}
        return paged(sorted([(key, value) for key, value in merged.items() if value is not None]))

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only values."""
        if not self.changed_keys(start, end):
            return self._stored.scan_values(start, end)
        return ([value for _, value in page] for page in self.scan(start, end))

    def scan_keys(
        self, start: bytes, end: bytes, *, descends: bool = False, first: int = PAGE_KEYS
    ) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only keys, optionally in descending order."""
        changed = self.changed_keys(start, end)
        for page in self._stored.scan_keys(start, end, descends=descends, first=first):
            due = slice(bisect_left(changed, page[-1]), None) if descends else slice(bisect_right(changed, page[-1]))
            if merged := self._merged_keys(page, changed[due], descends=descends):
                yield merged
            del changed[due]
        if merged := self._merged_keys([], changed, descends=descends):
            yield merged

    def _merged_keys(self, page: list[bytes], changed: list[bytes], *, descends: bool) -> list[bytes]:
        if not changed:
            return page
        return sorted([key for key in {*page, *changed} if self._changes.get(key, b"") is not None], reverse=descends)
