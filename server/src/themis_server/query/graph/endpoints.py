"""Assigns vertex ids to the raw `_from` and `_to` values of a scan."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import filterfalse
from typing import Any, Final

import numpy as np

from themis_server.indexes.columnar.packed_references import PackedReferences, ReferencePacker
from themis_server.query.graph.vertices import NO_VERTEX, IdArray, Vertices, assign_ids
from themis_server.storage.references import canonical_reference

_UNPACKED_MAX: Final = 16_384
"""Up to this many ends stay strings: every search rereads a small collection, and `canonical_reference` caches them."""
_INTERNED_MAX: Final = 1 << 18
"""Distinct values that are deduplicated (about 45 MiB); others are packed at each occurrence."""


class EndpointInterner:
    """Interns `_from` and `_to` values of any type, page by page."""

    def __init__(self) -> None:
        self._indexes: dict[Any, int] = {}
        self._count = 0
        self._pending: list[Collection[Any]] = []
        self._packer = ReferencePacker()

    def intern(self, ends: Sequence[Any]) -> IdArray:
        """Intern a page; return each value's index into the id array that `vertices` returns."""
        indexes = self._indexes
        try:
            new = dict.fromkeys(filterfalse(indexes.__contains__, ends))
        except TypeError:  # an array or object is unhashable
            return self.intern([end if end.__class__ is str else None for end in ends])
        if new:
            indexes.update(zip(new, range(self._count, self._count + len(new)), strict=True))
            self._count += len(new)
            self._pending.append(new)
        if self._count > _UNPACKED_MAX:
            for batch in self._pending:
                self._packer.add(batch)
            self._pending.clear()
        found = np.fromiter(map(indexes.__getitem__, ends), np.int32, len(ends))
        while len(indexes) > _INTERNED_MAX:  # evict the newest: frequent values tend to appear early
            indexes.popitem()
        return found

    def vertices(self, namespace: str) -> tuple[Vertices, IdArray]:
        """Return the vertices, relative to a namespace, and the vertex id of each interned value."""
        self._indexes.clear()
        if self._count > _UNPACKED_MAX:
            vertices, (numbers,) = assign_ids(namespace, [self._packer.finish()])
            return vertices, numbers
        known: dict[str, int] = {"": NO_VERTEX}
        names = [
            canonical_reference(end, namespace) if end.__class__ is str else ""
            for batch in self._pending
            for end in batch
        ]
        numbers = np.array([known.setdefault(name or "", len(known)) for name in names], np.int32)
        return _StringVertices(known), numbers


class _StringVertices:
    """`Vertices` for a small graph, held as strings."""

    def __init__(self, numbers: dict[str, int]) -> None:
        self._numbers = numbers
        self._names = list(numbers)

    def __len__(self) -> int:
        return len(self._names)

    def number_of(self, name: str) -> int:
        return self._numbers.get(name, NO_VERTEX)

    def name_of(self, number: int) -> str:
        return self._names[number]

    def names_of(self, numbers: memoryview[int]) -> Iterator[str]:
        return map(self._names.__getitem__, numbers)

    def packed(self) -> PackedReferences:
        packer = ReferencePacker()
        for names in filter(None, (self._names[:1], self._names[1:])):  # `NO_VERTEX` would slow down the others
            packer.add(names)
        return packer.finish()
