"""From the ends of edges, as a scan finds them spelled, to vertices."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import filterfalse
from typing import Any, Final

import numpy as np

from themis_server.indexes.columnar.packed_references import ReferencePacker
from themis_server.query.graph.vertices import NOWHERE, Numbers, Vertices, numbered
from themis_server.storage.references import canonical_reference

_FEW: Final = 16_384
"""Up to this many ends stay strings: every search rereads a small collection, and `canonical_reference` caches them."""
_RECOGNISED_MAX: Final = 1 << 18
"""So many ends are recognised when they come again: about 45 MiB. Others are packed each time."""


class Spellings:
    """Takes whatever edges have in `_from` or `_to`, page by page."""

    def __init__(self) -> None:
        self._places: dict[Any, int] = {}
        self._count = 0
        self._waiting: list[Collection[Any]] = []
        self._packer = ReferencePacker()

    def places_of(self, ends: Sequence[Any]) -> Numbers:
        """Take some; return where the number of each will be among those of `vertices`."""
        places = self._places
        try:
            new = dict.fromkeys(filterfalse(places.__contains__, ends))
        except TypeError:  # an array or an object, which no dict takes
            return self.places_of([end if end.__class__ is str else None for end in ends])
        if new:
            places.update(zip(new, range(self._count, self._count + len(new)), strict=True))
            self._count += len(new)
            self._waiting.append(new)
        if self._count > _FEW:
            for some in self._waiting:
                self._packer.add(some)
            self._waiting.clear()
        found = np.fromiter(map(places.__getitem__, ends), np.int32, len(ends))
        while len(places) > _RECOGNISED_MAX:  # the last ones go: those that are frequent have come early
            places.popitem()
        return found

    def vertices(self, namespace: str) -> tuple[Vertices, Numbers]:
        """Return the vertices of all that was taken, seen from a namespace, and a number for each place."""
        self._places.clear()
        if self._count > _FEW:
            vertices, (numbers,) = numbered(namespace, [self._packer.finish()])
            return vertices, numbers
        known: dict[str, int] = {"": NOWHERE}
        names = [
            canonical_reference(end, namespace) if end.__class__ is str else ""
            for some in self._waiting
            for end in some
        ]
        numbers = np.array([known.setdefault(name or "", len(known)) for name in names], np.int32)
        return _Few(known), numbers


class _Few:
    """`Vertices` that all have their texts."""

    def __init__(self, numbers: dict[str, int]) -> None:
        self._numbers = numbers
        self._names = list(numbers)

    def __len__(self) -> int:
        return len(self._names)

    def number_of(self, name: str) -> int:
        return self._numbers.get(name, NOWHERE)

    def name_of(self, number: int) -> str:
        return self._names[number]

    def names_of(self, numbers: memoryview[int]) -> Iterator[str]:
        return map(self._names.__getitem__, numbers)
