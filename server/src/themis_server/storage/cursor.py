"""Short reads of a point-in-time view through one RocksDB iterator, which keeps its view across seeks."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Final

from themis_server.storage.binding import Binding, RdictIter, ReadOptions
from themis_server.storage.keys import ENTITY_PREFIX_BYTES
from themis_server.storage.pages import PAGE_KEYS, Pair

_FIRST_PAIRS: Final = 16
_PAGE_BYTES: Final = 64 << 10
_SEEKS_MAX: Final = 64
_AFTER_ALL_KEYS: Final = b"\xff"
_TOMBSTONES_MAX: Final = 10_000
"""A step fails rather than skip more deleted keys than this, which takes about a millisecond."""


def cursor_options(binding: Binding, skipped_max: int = _TOMBSTONES_MAX) -> ReadOptions:
    """Return the options for the iterator: no readahead, and blocks are cached."""
    options: ReadOptions = binding.api.ReadOptions()
    options.set_total_order_seek(True)
    options.set_max_skippable_internal_keys(skipped_max)
    return options


def bounded_options(binding: Binding, end: bytes) -> ReadOptions:
    """Return the options for an iterator that looks at no key from `end` on, not even a deleted one."""
    options: ReadOptions = binding.api.ReadOptions()
    options.set_iterate_upper_bound(end)
    options.set_total_order_seek(True)
    return options


class RocksCursor:
    """A `storage.engine.Cursor`. Each page begins with a seek, so scans may be interleaved. Not thread-safe."""

    def __init__(self, iterator: RdictIter, check: Callable[[RdictIter], None]) -> None:
        """`check` raises `EngineError` if an iterator has failed."""
        self._iterator = iterator
        self._check = check
        self._gaps: dict[bytes, tuple[bytes, bytes]] = {}
        """By shard and collection, the empty range that the last miss has crossed; it may be full of tombstones."""

    def release(self) -> None:
        """Release the view."""
        del self._iterator

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        return list(map(self.get, keys))

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None."""
        if self._gaps and (gap := self._gaps.get(key[:ENTITY_PREFIX_BYTES])) and gap[0] <= key < gap[1]:
            return None
        iterator = self._iterator
        iterator.seek(key)
        if (found := iterator.key()) == key:
            value: bytes = iterator.value()
            return value
        if found is None:
            self._check(iterator)
        self._gaps[key[:ENTITY_PREFIX_BYTES]] = key, found or _AFTER_ALL_KEYS
        return None

    def scan(self, start: bytes, end: bytes) -> Iterator[list[Pair]]:
        """Yield the pairs with start <= key < end in key order, in growing pages."""
        size, is_full = _FIRST_PAIRS, True
        while is_full:
            page, is_full = self._pairs(start, end, size)
            if page:
                start, size = page[-1][0] + b"\0", 2 * size
                yield page

    def _pairs(self, start: bytes, end: bytes, size: int) -> tuple[list[Pair], bool]:
        iterator, page, room = self._iterator, list[Pair](), _PAGE_BYTES
        iterator.seek(start)
        while (key := iterator.key()) is not None and key < end:
            page.append((key, value := iterator.value()))
            room -= len(value)
            if room <= 0 or len(page) == size:
                return page, True
            iterator.next()
        self._check(iterator)
        return page, False

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only values."""
        return ([value for _, value in page] for page in self.scan(start, end))

    def scan_keys(
        self, start: bytes, end: bytes, *, descends: bool = False, first: int = PAGE_KEYS
    ) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only keys, optionally in descending order. Pages grow from `first` keys."""
        while pages := self.first_keys([b""], start, end, first, descends):
            (page,) = pages
            yield page
            if len(page) < first:
                return
            start, end = (start, page[-1]) if descends else (page[-1] + b"\0", end)
            first = min(2 * first, PAGE_KEYS)

    def first_keys(
        self, prefixes: Sequence[bytes], start: bytes, end: bytes, count: int, descends: bool
    ) -> list[list[bytes]]:
        """Return the first `count` keys of the same range under each prefix, leaving out prefixes that have none."""
        if start >= end:
            return []
        iterator, pages = self._iterator, []
        current, advance = iterator.key, iterator.prev if descends else iterator.next
        for prefix in prefixes:
            low, high = prefix + start, prefix + end
            if descends:
                iterator.seek_for_prev(high)
                if (key := current()) == high:
                    advance()
                    key = current()
            else:
                iterator.seek(low)
                key = current()
            if key is not None and low <= key < high:
                pages.append(page := [key])
                for _ in range(count - 1):
                    advance()
                    if (key := current()) is None or not low <= key < high:
                        break
                    page.append(key)
            if key is None:
                self._check(iterator)
        return pages

    def scan_ranges(self, ranges: Sequence[tuple[bytes, bytes]]) -> Iterator[list[bytes]]:
        """Like `scan_keys` for one range after another. A page may span several, or be empty."""
        position, start = 0, b""
        while position < len(ranges):
            page, position, start = self._keys_from(ranges, position, start)
            yield page

    def _keys_from(
        self, ranges: Sequence[tuple[bytes, bytes]], first: int, resume: bytes
    ) -> tuple[list[bytes], int, bytes]:
        """Read a page from a range on; return it, and the range and key at which to resume."""
        iterator, page = self._iterator, list[bytes]()
        seek, current, advance, add = iterator.seek, iterator.key, iterator.next, page.append
        key: bytes | None = None
        for position, (start, end) in enumerate(ranges[first : first + _SEEKS_MAX], first):
            # If the last step has passed `start`, a seek would only cross the same tombstones again.
            if key is None or key < start or start < max(ranges[position - 1]):
                seek(resume or start)
            resume = b""
            for _ in range(PAGE_KEYS - len(page)):
                if (key := current()) is None:
                    self._check(iterator)
                    break
                if key >= end:
                    break
                add(key)
                advance()
            else:
                return page, position, page[-1] + b"\0"
        return page, first + _SEEKS_MAX, b""
