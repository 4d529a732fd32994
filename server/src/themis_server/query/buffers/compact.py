"""Containers for millions of entries, without a Python object for each. Large ones are mapped from spill files."""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Iterator, Sequence
from hashlib import blake2b
from itertools import chain
from struct import iter_unpack
from typing import Final, Literal, Self

import numpy as np

from themis_server.query.spill.file import map_memory
from themis_server.query.spill.space import SpillSpace

ABSENT: Final = -1
_DICTIONARY_MAX: Final = 16_384
_FIRST_SLOTS: Final = 64
_MEMORY_SHARE: Final = 256
"""A buffer stays in memory up to one part in so many of the query's limit. A query has a few dozen."""


def _enlarged(spill: SpillSpace | None, buffer: memoryview, size: int) -> memoryview:
    """Return a copy of a buffer that is filled up with zeros to `size` bytes."""
    if spill is None or size * _MEMORY_SHARE <= spill.memory_bytes_max:
        larger = memoryview(bytearray(size))
    else:
        larger = map_memory(spill, size)
    larger[: buffer.nbytes] = buffer.cast("B")
    return larger


class Vector:
    """A list of integers that can only grow. Positions must be from 0 to below its length."""

    __slots__ = ("_items", "_length", "_type", "spill")

    def __init__(self, spill: SpillSpace | None, type_code: Literal["H", "i", "q"] = "i") -> None:
        self.spill = spill
        self._type = type_code
        self._items = memoryview(bytearray(8)).cast(type_code)
        self._length = 0

    def __len__(self) -> int:
        return self._length

    def __iter__(self) -> Iterator[int]:
        return iter(self.view())

    def __getitem__(self, at: int) -> int:
        return self._items[at]

    def __setitem__(self, at: int, value: int) -> None:
        self._items[at] = value

    def view(self) -> memoryview:
        """Return the items for faster access; valid until the next is added."""
        return self._items[: self._length]

    def slice(self, start: int, end: int) -> list[int]:
        """Return a copy of some items."""
        return self._items[start:end].tolist()

    def append(self, value: int) -> None:
        """Add an item."""
        if (at := self._length) == len(self._items):
            self._reserve(2 * at)
        self._items[at] = value
        self._length = at + 1

    def extend(self, values: Iterable[int]) -> Self:
        """Add items."""
        for value in values:
            self.append(value)
        return self

    def pad(self, count: int, value: int = 0) -> Self:
        """Add `count` equal items."""
        start, self._length = self._length, self._length + count
        if self._length > len(self._items):
            self._reserve(max(self._length, 2 * start))
        if value:
            np.asarray(self._items)[start : self._length] = value
        return self

    def _reserve(self, count: int) -> None:
        self._items = _enlarged(self.spill, self._items, count * self._items.itemsize).cast(self._type)


class KeyTable:
    """Maps keys of one length to integers from 0, by open addressing.

    A mapped file is not encrypted, so an encrypted node stores digests of the keys, under a secret of this table.
    """

    def __init__(self, spill: SpillSpace | None, key_bytes: int, type_code: Literal["i", "q"] = "i") -> None:
        self._spill = spill
        self._width = key_bytes
        self._secret = secrets.token_bytes() if spill is not None and spill.is_encrypted else b""
        self._keys = memoryview(bytearray(_FIRST_SLOTS // 2 * key_bytes))
        self._slots = Vector(spill).pad(_FIRST_SLOTS, ABSENT).view()
        self.values = Vector(spill, type_code)
        """In the order in which their keys were added."""

    def __len__(self) -> int:
        return len(self.values)

    def __contains__(self, key: bytes) -> bool:
        return self.get(key) != ABSENT

    def __setitem__(self, key: bytes, value: int) -> None:
        self.put(key, value)

    def get(self, key: bytes) -> int:
        """Return the value of a key, or `ABSENT`."""
        number = self._slots[self._slot(self._digest(key) if self._secret else key)]
        return ABSENT if number < 0 else self.values[number]

    def put(self, key: bytes, value: int, *, replaces: bool = True) -> int:
        """Set the value of a key; return the one that it had, or `ABSENT`."""
        key = self._digest(key) if self._secret else key
        slot = self._slot(key)
        if (number := self._slots[slot]) >= 0:
            previous = self.values[number]
            if replaces:
                self.values[number] = value
            return previous
        self._slots[slot] = number = len(self.values)
        end = (number + 1) * self._width
        self._keys[end - self._width : end] = key
        self.values.append(value)
        if end == len(self._keys):
            self._grow()
        return ABSENT

    def _digest(self, key: bytes) -> bytes:
        return blake2b(key, digest_size=self._width, key=self._secret).digest()

    def _grow(self) -> None:
        slots = self._slots = Vector(self._spill).pad(2 * len(self._slots), ABSENT).view()
        mask = len(slots) - 1
        for number, (key,) in enumerate(iter_unpack(f"{self._width}s", self._keys)):
            slot = hash(key) & mask
            while slots[slot] >= 0:
                slot = (slot + 1) & mask
            slots[slot] = number
        self._keys = _enlarged(self._spill, self._keys, 2 * len(self._keys))

    def _slot(self, key: bytes) -> int:
        slots, keys, width = self._slots, self._keys, self._width
        mask = len(slots) - 1
        slot = hash(key) & mask
        while (start := slots[slot] * width) >= 0 and keys[start : start + width] != key:
            slot = (slot + 1) & mask
        return slot


class UuidMap:
    """Maps uuids to integers from 0. The first entries are in a dictionary, which is faster than a `KeyTable`."""

    __slots__ = ("_first", "_rest", "_spill")

    def __init__(self, spill: SpillSpace | None) -> None:
        self._spill = spill
        self._first: dict[bytes, int] = {}
        self._rest: KeyTable | None = None

    def __len__(self) -> int:
        return len(self._first) + len(self._rest or ())

    @property
    def values(self) -> Iterable[int]:
        """The values, in the order in which their uuids were added."""
        return chain(self._first.values(), () if self._rest is None else self._rest.values)

    def get(self, uuid: bytes) -> int:
        """Return the value of a uuid, or `ABSENT`."""
        value = self._first.get(uuid, ABSENT)
        return value if value != ABSENT or self._rest is None else self._rest.get(uuid)

    def setdefault(self, uuid: bytes, value: int) -> int:
        """Give a uuid a value unless it has one, and return its value."""
        if len(self._first) < _DICTIONARY_MAX:
            return self._first.setdefault(uuid, value)
        if self.get(uuid) == ABSENT:
            self.put(uuid, value)
        return self.get(uuid)

    def put(self, uuid: bytes, value: int) -> None:
        """Set the value of a uuid."""
        if len(self._first) < _DICTIONARY_MAX or uuid in self._first:
            self._first[uuid] = value
            return
        if self._rest is None:
            self._rest = KeyTable(self._spill, len(uuid), "q")
        self._rest.put(uuid, value)


class Adjacency:
    """For each integer below `count`, the positions at which a vector has it, or the `targets` at those positions."""

    def __init__(self, count: int, keys: Vector, targets: Vector | None = None) -> None:
        # A counting sort, which needs no memory but its result. Filling a key's range moves its start into place.
        self._starts = starts = Vector(keys.spill).pad(count + 2).view()
        self._targets = found = Vector(keys.spill).pad(len(keys)).view()
        for key in keys:
            starts[key + 2] += 1
        for at in range(2, count + 2) if keys else ():
            starts[at] += starts[at - 1]
        for key, target in zip(keys, range(len(keys)) if targets is None else targets, strict=True):
            found[starts[key + 1]] = target
            starts[key + 1] += 1

    def __getitem__(self, key: int) -> Sequence[int]:
        return self._targets[self._starts[key] : self._starts[key + 1]].tolist()
