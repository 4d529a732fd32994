"""The vertices that edges connect, by numbers: 20 bytes each, and texts only for those that a search meets."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import accumulate, chain, pairwise
from typing import Final, Protocol, TypeAlias

import numpy as np
import numpy.typing as npt

from themis_server._generated.urn import NIL_UUID, uuid_from_bytes, uuid_to_bytes
from themis_server.indexes.columnar.packed_references import PACKED, PackedReferences
from themis_server.storage.references import UUID_CHARACTERS, canonical_prefix

Numbers: TypeAlias = npt.NDArray[np.int32]

NOWHERE: Final = 0
"""The number of what is no reference, and of a vertex that no edge has."""

_KEY: Final = np.dtype(f"S{PACKED.itemsize}")
"""A packed reference as something that can be sorted."""
_UUID_BYTES: Final = PACKED["uuid"].itemsize
_PREFIX_BYTES: Final = PACKED["prefix"].itemsize
_LINE: Final = np.frombuffer(f"{NIL_UUID}\n".encode(), np.uint8)
_DIGITS: Final = np.flatnonzero(ord("0") == _LINE)
"""Where a uuid has them."""
_NAMES_MAX: Final = 1 << 17
"""So many vertices are remembered with their texts: about 30 MiB."""
_MANY: Final = 2048
"""More neighbours than these are named so many at a time, and not remembered: they would push out all others."""


class Vertices(Protocol):
    """Vertices by numbers, of which the first is `NOWHERE`."""

    def __len__(self) -> int: ...

    def number_of(self, name: str) -> int:
        """Return the number of a vertex."""
        ...

    def name_of(self, number: int) -> str:
        """Return a vertex by its number."""
        ...

    def names_of(self, numbers: memoryview[int]) -> Iterator[str]:
        """Yield vertices by their numbers; no texts are made for most of those that are not taken."""
        ...


class _Sorted:
    """`Vertices` in the order of their packed references; the place of each is its number."""

    def __init__(self, members: npt.NDArray[np.void], prefixes: dict[str, int]) -> None:
        self._members = members
        self._keys = members.view(_KEY)
        self._bytes = members.view(np.uint8).data
        self._prefix_numbers = prefixes
        self._prefixes = list(prefixes)
        self._numbers: dict[str, int] = {}
        self._lately: dict[str, int] = {}
        """The numbers of the last of very many neighbours: a search in depth is about to ask for them."""
        self._names = _Names(self._bytes, self._prefixes, self._numbers)

    def __len__(self) -> int:
        return len(self._members)

    def number_of(self, name: str) -> int:
        number = self._numbers.get(name)
        if number is None:
            number = self._lately.get(name)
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
        return self._names[number]

    def names_of(self, numbers: memoryview[int]) -> Iterator[str]:
        if len(numbers) <= _MANY:
            return map(self._names.__getitem__, numbers)
        return chain.from_iterable(self._named(numbers[at : at + _MANY]) for at in range(0, len(numbers), _MANY))

    def _named(self, numbers: memoryview[int]) -> list[str]:
        members = self._members[np.asarray(numbers)]
        digits = np.frombuffer(members["uuid"].tobytes().hex().encode(), np.uint8).reshape(len(members), -1)
        lines = np.tile(_LINE, (len(members), 1))
        lines[:, _DIGITS] = digits
        prefixes = map(self._prefixes.__getitem__, members["prefix"].tolist())
        names = list(map(str.__add__, prefixes, lines.tobytes().decode().split()))
        self._lately = dict(zip(names, numbers, strict=True))
        return names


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


def numbered(namespace: str, references: Sequence[PackedReferences]) -> tuple[Vertices, list[Numbers]]:
    """Return the vertices that references stand for, seen from a namespace, and the number of each reference."""
    prefixes = {"": 0}
    sizes = [len(packed.members) for packed in references]
    members = np.zeros(1 + sum(sizes), PACKED)  # the first one is the least, and so becomes NOWHERE
    places = [slice(*bounds) for bounds in pairwise(accumulate(sizes, initial=1))]
    for packed, place in zip(references, places, strict=True):
        seen = [prefixes.setdefault(canonical_prefix(prefix, namespace), len(prefixes)) for prefix in packed.prefixes]
        mine = members[place]
        mine["uuid"], mine["prefix"] = packed.members["uuid"], np.array(seen, np.uint32)[packed.members["prefix"]]
    # Numbers are sorted far sooner than bytes, and after their first eight hardly any are out of order.
    keys = members.view(_KEY)
    order = np.argsort(keys.astype("S8").view(">u8").astype(np.uint64)).astype(np.int32)
    order = order[np.argsort(keys[order], kind="stable")]
    keys = keys[order]
    is_first = np.concatenate([[True], keys[1:] != keys[:-1]])
    numbers = np.empty(len(keys), np.int32)
    numbers[order] = np.cumsum(is_first, dtype=np.int32) - 1
    return _Sorted(keys[is_first].view(PACKED), prefixes), [numbers[place] for place in places]
