"""Entities many at a time, and never many bytes at a time: 500 documents may be half a gigabyte.

Nobody knows the size of a value before it is read. So a few are read and weighed, and then the next few.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from itertools import chain, islice
from operator import itemgetter
from typing import Final, Protocol, TypeVar

T = TypeVar("T")
Pair = tuple[bytes, bytes]
"""A key or a uuid, and the stored form of its entity."""

STEP: Final = 25
"""So many values are read before they are weighed."""
_PAGE_BYTES: Final = 4 << 20
"""A page ends with the step that brings it to this size."""
_PAGE_ITEMS: Final = 500
_UUID_BYTES: Final = 16
_stored: Final = itemgetter(1)


class Reading(Protocol):
    """What reads entities by their keys."""

    def multi_get(self, keys: list[bytes], /) -> list[bytes | None]:
        """Return stored forms; None where there is none."""
        ...


def paged(pairs: Iterable[Pair]) -> Iterator[list[Pair]]:
    """Yield pairs in pages, none of them empty."""
    return _paged(iter(pairs), bytes_of)


def paged_values(values: Iterable[bytes]) -> Iterator[list[bytes]]:
    """Yield values in pages, none of them empty."""
    return _paged(iter(values), lambda some: sum(map(len, some)))


def _paged(items: Iterator[T], weigh: Callable[[list[T]], int]) -> Iterator[list[T]]:
    page: list[T] = []
    size = 0
    while some := list(islice(items, STEP)):
        page += some
        size += weigh(some)
        if len(page) >= _PAGE_ITEMS or size >= _PAGE_BYTES:
            yield page
            page, size = [], 0
    if page:
        yield page


def bytes_of(pairs: Iterable[Pair]) -> int:
    """Return the size of the stored forms."""
    return sum(map(len, map(_stored, pairs)))


def fitting(count: int, size: int) -> int:
    """Return how many entities make a page, one at least, if they are like `count` that had `size` bytes together."""
    return _PAGE_BYTES * count // size + 1 if size else _PAGE_BYTES


def values_at(reader: Reading, keys: list[bytes]) -> Iterator[bytes | None]:
    """Return what is at each key, read as it is taken."""
    return chain.from_iterable(reader.multi_get(keys[at : at + STEP]) for at in range(0, len(keys), STEP))


def entities_at(reader: Reading, keys: list[bytes]) -> Iterator[Pair]:
    """Return uuid and stored form of the entities that there are at some keys, read as they are taken."""
    found = zip(keys, values_at(reader, keys), strict=True)
    return ((key[-_UUID_BYTES:], stored) for key, stored in found if stored is not None)


def values_within(reader: Reading, keys: list[bytes], room: int) -> tuple[list[bytes | None], int]:
    """Return what is at the first keys, until the step that uses up `room` bytes; and the room that is left."""
    values: list[bytes | None] = []
    for at in range(0, len(keys), STEP):
        if room <= 0:
            break
        some = reader.multi_get(keys[at : at + STEP])
        room -= sum(map(len, filter(None, some)))
        values += some
    return values, room
