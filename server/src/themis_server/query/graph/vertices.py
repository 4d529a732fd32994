"""Dense integer ids for vertices, at 20 bytes each; reference strings are built only for visited vertices."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import accumulate, chain, pairwise
from typing import Final, Protocol, TypeAlias

import numpy as np
import numpy.typing as npt

from themis_server._generated.urn import NIL_UUID, uuid_from_bytes, uuid_to_bytes
from themis_server.indexes.columnar.packed_references import PACKED, PackedReferences
from themis_server.storage.references import UUID_CHARACTERS, canonical_prefix

IdArray: TypeAlias = npt.NDArray[np.int32]

NO_VERTEX: Final = 0
"""The id of an invalid reference, and of a vertex without edges."""

_KEY: Final = np.dtype(f"S{PACKED.itemsize}")
"""A packed reference as a sortable dtype."""
_UUID_BYTES: Final = PACKED["uuid"].itemsize
_PREFIX_BYTES: Final = PACKED["prefix"].itemsize
_LINE: Final = np.frombuffer(f"{NIL_UUID}\n".encode(), np.uint8)
_DIGITS: Final = np.flatnonzero(ord("0") == _LINE)
"""The positions of the hex digits in a uuid."""
_NAMES_MAX: Final = 1 << 17
"""Reference strings cached: about 30 MiB."""
_NAME_BATCH_SIZE: Final = 2048
"""Longer neighbor lists are converted in batches of this size and bypass the cache, which they would flush."""


class Vertices(Protocol):
    """Maps between references and vertex ids; id 0 is `NO_VERTEX`."""

    def __len__(self) -> int: ...

    def number_of(self, name: str) -> int:
        """Return the number of a vertex."""
        ...

    def name_of(self, number: int) -> str:
        """Return a vertex by its number."""
        ...

    def names_of(self, numbers: memoryview[int]) -> Iterator[str]:
        """Lazily yield the references of vertex ids."""
        ...

    def packed(self) -> PackedReferences:
        """Return the references of all ids."""
        ...


class _PackedVertices:
    """`Vertices` as a sorted array of packed references; a vertex's id is its position."""

    def __init__(self, members: npt.NDArray[np.void], prefixes: dict[str, int]) -> None:
        self._members = members
        self._keys = members.view(_KEY)
        self._bytes = members.view(np.uint8).data
        self._prefix_numbers = prefixes
        self._prefixes = list(prefixes)
        self._numbers: dict[str, int] = {}
        self._latest_batch: dict[str, int] = {}
        """The ids of the latest uncached batch, which a depth-first search is about to look up."""
        self._names = _NameCache(self._bytes, self._prefixes, self._numbers)

    def __len__(self) -> int:
        return len(self._members)

    def number_of(self, name: str) -> int:
        number = self._numbers.get(name)
        if number is None:
            number = self._latest_batch.get(name)
        if number is None:
            self._names.make_room()
            number = self._numbers[name] = self._search(name)
        return number

    def _search(self, name: str) -> int:
        prefix = self._prefix_numbers.get(name[:-UUID_CHARACTERS])
        if prefix is None:
            return NO_VERTEX
        key = uuid_to_bytes(name[-UUID_CHARACTERS:]) + prefix.to_bytes(_PREFIX_BYTES)
        at = int(self._keys.searchsorted(key))
        return at if self._bytes[at * len(key) : (at + 1) * len(key)] == key else NO_VERTEX

    def name_of(self, number: int) -> str:
        return self._names[number]

    def names_of(self, numbers: memoryview[int]) -> Iterator[str]:
        if len(numbers) <= _NAME_BATCH_SIZE:
            return map(self._names.__getitem__, numbers)
        return chain.from_iterable(
            self._names_of_batch(numbers[at : at + _NAME_BATCH_SIZE]) for at in range(0, len(numbers), _NAME_BATCH_SIZE)
        )

    def packed(self) -> PackedReferences:
        return PackedReferences(self._members, self._prefixes)

    def _names_of_batch(self, numbers: memoryview[int]) -> list[str]:
        members = self._members[np.asarray(numbers)]
        digits = np.frombuffer(members["uuid"].tobytes().hex().encode(), np.uint8).reshape(len(members), -1)
        lines = np.tile(_LINE, (len(members), 1))
        lines[:, _DIGITS] = digits
        prefixes = map(self._prefixes.__getitem__, members["prefix"].tolist())
        names = list(map(str.__add__, prefixes, lines.tobytes().decode().split()))
        self._latest_batch = dict(zip(names, numbers, strict=True))
        return names


class _NameCache(dict[int, str]):
    """Caches the references of recently visited vertices, and fills the reverse map that a search needs next."""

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
        """Clear the cache if it is full."""
        if len(self._numbers) >= _NAMES_MAX:
            self.clear()
            self._numbers.clear()


def assign_ids(namespace: str, references: Sequence[PackedReferences]) -> tuple[Vertices, list[IdArray]]:
    """Return the vertices of packed references, relative to a namespace, and each reference's vertex id.

    The order of two ids depends only on their references.
    """
    named = {canonical_prefix(prefix, namespace) for packed in references for prefix in packed.prefixes}
    prefixes = {prefix: at for at, prefix in enumerate(sorted({"", *named}))}
    sizes = [len(packed.members) for packed in references]
    members = np.zeros(1 + sum(sizes), PACKED)  # the all-zero first entry sorts lowest and becomes NO_VERTEX
    extents = [slice(*bounds) for bounds in pairwise(accumulate(sizes, initial=1))]
    for packed, extent in zip(references, extents, strict=True):
        seen = [prefixes[canonical_prefix(prefix, namespace)] for prefix in packed.prefixes]
        target = members[extent]
        target["uuid"], target["prefix"] = packed.members["uuid"], np.array(seen, np.uint32)[packed.members["prefix"]]
    # Integers sort much faster than bytes, and the first eight bytes nearly determine the order.
    keys = members.view(_KEY)
    order = np.argsort(keys.astype("S8").view(">u8").astype(np.uint64)).astype(np.int32)
    order = order[np.argsort(keys[order], kind="stable")]
    keys = keys[order]
    is_first = np.concatenate([[True], keys[1:] != keys[:-1]])
    numbers = np.empty(len(keys), np.int32)
    numbers[order] = np.cumsum(is_first, dtype=np.int32) - 1
    return _PackedVertices(keys[is_first].view(PACKED), prefixes), [numbers[extent] for extent in extents]
