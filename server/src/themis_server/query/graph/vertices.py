"""The vertices that edges connect, by numbers: 20 bytes each, and texts only for those that a search meets."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain, filterfalse
from typing import Any, Final, TypeAlias

import numpy as np
import numpy.typing as npt

from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.storage.packed import PACKED, Packed, Packer
from themis_server.storage.references import UUID_CHARACTERS, seen_from

Numbers: TypeAlias = npt.NDArray[np.int32]

NOWHERE: Final = 0
"""The number of what is no reference, and of a vertex that no edge has."""

_KEY: Final = np.dtype(f"S{PACKED.itemsize}")
"""A packed reference as something that can be sorted."""
_UUID_BYTES: Final = PACKED["uuid"].itemsize
_PREFIX_BYTES: Final = PACKED["prefix"].itemsize
_DASHES: Final = (8, 12, 16, 20)
"""Before which digits a uuid has them."""
_NAMES_MAX: Final = 1 << 17
"""So many vertices are remembered with their texts: about 30 MiB."""
_SPELLINGS_MAX: Final = 1 << 18
"""So many ends are recognised while edges are read: about 45 MiB."""
_MANY: Final = 2048
"""More neighbours than these are named so many at a time, and not remembered: they would push out all others."""


class Vertices:
    """Vertices in the order of their packed references; the place of each is its number."""

    def __init__(self, members: npt.NDArray[np.void], prefixes: dict[str, int]) -> None:
        self._members = members
        self._keys = members.view(_KEY)
        self._bytes = members.view(np.uint8).data
        self._prefix_numbers = prefixes
        self._prefixes = list(prefixes)
        self._numbers: dict[str, int] = {}
        self._names = _Names(self._bytes, self._prefixes, self._numbers)

    def __len__(self) -> int:
        return len(self._members)

    def number_of(self, name: str) -> int:
        """Return the number of a vertex."""
        number = self._numbers.get(name)
        if number is None:
            self._names.make_room()
            number = self._numbers[name] = self._search(name)
        return number

    def _search(self, name: str) -> int:
        prefix = self._prefix_numbers.get(name[:-UUID_CHARACTERS])
        if prefix is None:
            return NOWHERE
        key = uuid_to_bytes(name[-UUID_CHARACTERS:]) + prefix.to_bytes(_PREFIX_BYTES)
        at = int(self._keys.searchsorted(key))
        return at if self._bytes[at * len(key) : (at + 1) * len(key)] == key else NOWHERE

    def name_of(self, number: int) -> str:
        """Return a vertex by its number."""
        return self._names[number]

    def names_of(self, numbers: memoryview[int]) -> Iterator[str]:
        """Yield vertices by their numbers; the texts are made as they are taken."""
        if len(numbers) <= _MANY:
            return map(self._names.__getitem__, numbers)
        return chain.from_iterable(self._named(numbers[at : at + _MANY]) for at in range(0, len(numbers), _MANY))

    def _named(self, numbers: memoryview[int]) -> Iterator[str]:
        members = self._members[np.asarray(numbers)]
        digits = np.frombuffer(members["uuid"].tobytes().hex().encode(), np.uint8).reshape(len(members), -1)
        lines = np.insert(digits, [*_DASHES, digits.shape[1]], list(b"----\n"), axis=1)
        prefixes = map(self._prefixes.__getitem__, members["prefix"].tolist())
        return map(str.__add__, prefixes, lines.tobytes().decode().split())


class _Names(dict[int, str]):
    """The texts of the vertices that were met lately. A search soon asks for their `numbers`, so these are told."""

    def __init__(self, members: memoryview[int], prefixes: Sequence[str], numbers: dict[str, int]) -> None:
        self._members = members
        self._prefixes = prefixes
        self._numbers = numbers

    def __missing__(self, number: int) -> str:
        self.make_room()
        member = self._members[number * PACKED.itemsize : (number + 1) * PACKED.itemsize].tobytes()
        name = self._prefixes[int.from_bytes(member[_UUID_BYTES:])] + uuid_from_bytes(member[:_UUID_BYTES])
        self[number], self._numbers[name] = name, number
        return name

    def make_room(self) -> None:
        """Forget all, if they are many."""
        if len(self._numbers) >= _NAMES_MAX:
            self.clear()
            self._numbers.clear()


def numbered(namespace: str, references: Sequence[Packed]) -> tuple[Vertices, list[Numbers]]:
    """Return the vertices that references stand for, seen from a namespace, and the number of each reference."""
    prefixes = {"": 0}
    sizes = [len(packed.members) for packed in references]
    members = np.zeros(1 + sum(sizes), PACKED)  # the first one is the least, and so becomes NOWHERE
    starts = np.cumsum([1, *sizes])[:-1]
    for packed, start, size in zip(references, starts, sizes, strict=True):
        seen = [prefixes.setdefault(seen_from(prefix, namespace), len(prefixes)) for prefix in packed.prefixes]
        mine = members[start : start + size]
        mine["uuid"], mine["prefix"] = packed.members["uuid"], np.array(seen, np.uint32)[packed.members["prefix"]]
    # Numbers are sorted far sooner than bytes, and after their first eight hardly any are out of order.
    keys = members.view(_KEY)
    order = np.argsort(keys.astype("S8").view(">u8").astype(np.uint64)).astype(np.int32)
    order = order[np.argsort(keys[order], kind="stable")]
    keys = keys[order]
    is_first = np.concatenate([[True], keys[1:] != keys[:-1]])
    numbers = np.empty(len(keys), np.int32)
    numbers[order] = np.cumsum(is_first, dtype=np.int32) - 1
    return Vertices(keys[is_first].view(PACKED), prefixes), np.split(numbers, starts)[1:]


class Spellings:
    """Packs the ends of edges as they are read. One that comes again is mostly recognised, and packed once."""

    def __init__(self) -> None:
        self._packer = Packer()
        self._places: dict[Any, int] = {}

    def places_of(self, ends: Sequence[Any]) -> Numbers:
        """Take whatever edges have in `_from` or `_to`; return where each is among what is `packed`."""
        places = self._places
        try:
            new = dict.fromkeys(filterfalse(places.__contains__, ends))
        except TypeError:  # an array or an object, which no dict takes
            return self.places_of([end if end.__class__ is str else None for end in ends])
        if new:
            first = len(self._packer)
            places.update(zip(new, range(first, first + len(new)), strict=True))
            self._packer.add(new)
        found = np.fromiter(map(places.__getitem__, ends), np.int32, len(ends))
        while len(places) > _SPELLINGS_MAX:  # those that are frequent have come early
            places.popitem()
        return found

    def packed(self) -> Packed:
        """Return all that was taken; that is the end."""
        self._places.clear()
        return self._packer.packed()
