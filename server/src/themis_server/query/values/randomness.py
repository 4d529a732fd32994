"""Random values that a retry can repeat, and that nobody can predict without the seed.

The output of `random.Random` reveals its state, and so all its other values. This is SHAKE-256 of the seed and a
counter instead.
"""

from __future__ import annotations

import struct
from collections.abc import Iterator
from hashlib import shake_256
from itertools import count
from random import Random
from typing import Final

SECRET_BITS: Final = 256
_WORDS: Final = struct.Struct(">17Q")
"""One block of SHAKE-256."""


class SecretRandom(Random):
    """A seeded generator for keys and tokens. The seed must have at least 128 secret bits."""

    def __init__(self, seed: int | str) -> None:
        self._key = str(seed).encode()
        self._draws = count()
        self._fractions = _fractions(self._key)

    def getrandbits(self, bits: int, /) -> int:
        """Return an integer of so many random bits."""
        return int.from_bytes(shake_256(b"%b\0%d" % (self._key, next(self._draws))).digest(-(-bits // 8))) >> -bits % 8

    def random(self) -> float:
        """Return a number from 0 up to, but not including, 1."""
        return next(self._fractions)


def _fractions(key: bytes) -> Iterator[float]:
    for block in count():
        words = _WORDS.unpack(shake_256(b"%b\1%d" % (key, block)).digest(_WORDS.size))
        yield from [(word >> 11) * 2.0**-53 for word in words]
