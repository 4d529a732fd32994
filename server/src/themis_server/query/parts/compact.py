"""Containers for millions of entries, without a Python object for each."""

from __future__ import annotations

from array import array
from collections.abc import Sequence
from struct import iter_unpack
from typing import Final

import numpy as np

ABSENT: Final = -1
_FIRST_SLOTS: Final = 64


class KeyTable:
    """Maps keys of one length to integers from 0, by open addressing."""

    def __init__(self, key_bytes: int) -> None:
        self._width = key_bytes
        self._keys = bytearray()
        self._slots = array("i", [ABSENT]) * _FIRST_SLOTS
        self.values = array("i")
        """In the order in which their keys were added."""

    def __len__(self) -> int:
        return len(self.values)

    def key(self, number: int) -> bytes:
        """Return the key of a position in `values`."""
        return bytes(self._keys[number * self._width : (number + 1) * self._width])

    def get(self, key: bytes) -> int:
        """Return the value of a key, or `ABSENT`."""
        number = self._slots[self._slot(key)]
        return ABSENT if number < 0 else self.values[number]

    def put(self, key: bytes, value: int, *, replaces: bool = True) -> int:
        """Set the value of a key; return the one that it had, or `ABSENT`."""
        slot = self._slot(key)
        if (number := self._slots[slot]) >= 0:
            previous = self.values[number]
            if replaces:
                self.values[number] = value
            return previous
        self._slots[slot] = len(self.values)
        self._keys += key
        self.values.append(value)
        if 2 * len(self.values) > len(self._slots):
            self._grow()
        return ABSENT

    def _grow(self) -> None:
        slots = self._slots = array("i", [ABSENT]) * (2 * len(self._slots))
        mask = len(slots) - 1
        for number, (key,) in enumerate(iter_unpack(f"{self._width}s", self._keys)):
            slot = hash(key) & mask
            while slots[slot] >= 0:
                slot = (slot + 1) & mask
            slots[slot] = number

    def _slot(self, key: bytes) -> int:
        slots = self._slots
        mask = len(slots) - 1
        slot = hash(key) & mask
        while (number := slots[slot]) >= 0 and not self._keys.startswith(key, number * self._width):
            slot = (slot + 1) & mask
        return slot


class Adjacency:
    """For each integer below `count`, the positions at which a sequence has it, or the `targets` at those positions."""

    def __init__(self, count: int, keys: array[int], targets: array[int] | None = None) -> None:
        numbers = np.asarray(keys)
        order = numbers.argsort(kind="stable").astype(np.intc)
        self._targets = array("i", (order if targets is None else np.asarray(targets)[order]).tobytes())
        self._starts = array("i", [0])
        self._starts.frombytes(np.bincount(numbers, minlength=count).cumsum(dtype=np.intc).tobytes())

    def __getitem__(self, key: int) -> Sequence[int]:
        return self._targets[self._starts[key] : self._starts[key + 1]]
