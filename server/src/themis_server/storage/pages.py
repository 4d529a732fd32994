"""Reads entities in pages bounded by count and by bytes: 500 documents can be half a gigabyte.

A value's size is unknown until it is read, so values are read in small steps and the size is checked after each.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from itertools import chain, compress, islice
from operator import is_not, itemgetter
from typing import Final, Protocol, TypeVar

T = TypeVar("T")
Pair = tuple[bytes, bytes]
"""A key or a uuid, and the stored form of its entity."""
Row = tuple[bytes, bytes | None]
"""A key and its value; None is a tombstone."""

STEP: Final = 25
"""Values read between size checks."""
_PAGE_BYTES: Final = 4 << 20
"""A page ends with the step that brings it to this size."""
_PAGE_ITEMS: Final = 500
PAGE_KEYS: Final = 500
_uuid: Final = itemgetter(slice(-16, None))
_stored: Final = itemgetter(1)
_exists: Final = partial(is_not, None)


class KeyReader(Protocol):
    """Anything that reads entities by key."""

    def multi_get(self, keys: list[bytes], /) -> list[bytes | None]:
        """Return stored forms; None where there is none."""
        ...


class PagedReader(KeyReader, Protocol):
    """A reader whose scans yield many rows at a time (see `storage.read_only_instance`)."""

    def scan(self, start: bytes, end: bytes) -> Iterator[list[Pair]]:
        """Yield the pairs with start <= key < end in key order."""
        ...

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only values."""
        ...

    def scan_keys(
        self, start: bytes, end: bytes, *, descends: bool = False, first: int = PAGE_KEYS
    ) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only keys, optionally in descending order. Pages grow from `first` keys."""
        ...

    def scan_ranges(self, ranges: Sequence[tuple[bytes, bytes]]) -> Iterator[list[bytes]]:
        """Like `scan_keys` for one range after another. A page may span several, or be empty."""
        return chain.from_iterable(self.scan_keys(*bounds) for bounds in ranges)

    def first_keys(
        self, prefixes: Sequence[bytes], start: bytes, end: bytes, count: int, descends: bool
    ) -> list[list[bytes]]:
        """Return the first `count` keys of the same range under each prefix, leaving out prefixes that have none."""
        if start >= end:
            return []
        scans = (self.scan_keys(prefix + start, prefix + end, descends=descends, first=count) for prefix in prefixes)
        return [page for pages in scans if (page := list(islice(chain.from_iterable(pages), count)))]


def paged(pairs: Iterable[Pair], first: int = sys.maxsize) -> Iterator[list[Pair]]:
    """Yield pairs in pages, none of them empty. They grow from `first` items."""
    if isinstance(pairs, list) and len(pairs) <= STEP:
        return iter([pairs] if pairs else ())
    return _paged(iter(pairs), bytes_of, first)


def paged_values(values: Iterable[bytes], first: int = sys.maxsize) -> Iterator[list[bytes]]:
    """Yield values in pages, none of them empty. They grow from `first` items."""
    return _paged(iter(values), lambda batch: sum(map(len, batch)), first)


def _paged(items: Iterator[T], weigh: Callable[[list[T]], int], wanted: int) -> Iterator[list[T]]:
    page: list[T] = []
    size = 0
    while batch := list(islice(items, STEP)):
        page += batch
        size += weigh(batch)
        if len(page) >= min(wanted, _PAGE_ITEMS) or size >= _PAGE_BYTES:
            yield page
            page, size, wanted = [], 0, 4 * len(page)
    if page:
        yield page


def bytes_of(pairs: Iterable[Pair]) -> int:
    """Return the size of the stored forms."""
    return sum(map(len, map(_stored, pairs)))


def page_capacity(count: int, size: int) -> int:
    """Return how many entities (at least one) fill a page, given that `count` of them took `size` bytes."""
    return _PAGE_BYTES * count // size + 1 if size else _PAGE_BYTES


def values_at(reader: KeyReader, keys: list[bytes]) -> Iterator[bytes | None]:
    """Lazily read the value at each key."""
    return chain.from_iterable(reader.multi_get(keys[at : at + STEP]) for at in range(0, len(keys), STEP))


def entities_at(reader: KeyReader, keys: list[bytes]) -> Iterator[Pair]:
    """Lazily read (uuid, stored value) of the entities that exist at `keys`."""
    return chain.from_iterable(batch_at(reader, keys[at : at + STEP]) for at in range(0, len(keys), STEP))


def batch_at(reader: KeyReader, keys: list[bytes]) -> Iterable[Pair]:
    """Like `entities_at`, but read a single step at once."""
    if len(keys) > STEP:
        return entities_at(reader, keys)
    values = reader.multi_get(keys)
    return list(compress(zip(map(_uuid, keys), values, strict=True), map(_exists, values)))  # type: ignore[arg-type]


def values_within(reader: KeyReader, keys: list[bytes], room: int) -> tuple[list[bytes | None], int]:
    """Read a prefix of `keys` until `room` bytes are used up; return the values and the remaining room."""
    values: list[bytes | None] = []
    for at in range(0, len(keys), STEP):
        if room <= 0:
            break
        batch = reader.multi_get(keys[at : at + STEP])
        room -= sum(map(len, filter(None, batch)))
        values += batch
    return values, room
