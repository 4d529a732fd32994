"""Some attributes of all entities of a collection as columns, in a file that processes share and nobody changes.

    header      how many rows each shard has, and the columns: see `_Header`
    uuids       16 bytes each; shard after shard, in the order of keys
    a column    for each row the number of its value, in 1, 2 or 4 bytes; then the values, as a JSON array; for the
                ends of edges then the values once more, as references (`indexes.columnar.packed_references`)

A value is kept as the text that it was stored as, so what is read from a column is what reading the document gives.
"""

from __future__ import annotations

import mmap
from array import array
from collections.abc import Hashable, Iterable, Sequence
from itertools import islice
from pathlib import Path
from typing import Any, Final

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.columnar.packed_references import PACKED, Packed, Packer
from themis_server.storage import attributes
from themis_server.storage.references import ENDS

UUID_BYTES: Final = 16
_ALIGNED: Final = 8
_LENGTH_BYTES: Final = 8
_WIDTHS: Final = (1, 2, 4)
_ENDS_FACTOR: Final = 2
"""The ends of edges may have so many times more values: they are a gain even if no two are the same."""
_PACKED_TOGETHER: Final = 500

Numbers = npt.NDArray[np.integer[Any]]
Texts = npt.NDArray[np.bytes_]


class TooVaried(Exception):
    """A column has so many values that it is no gain."""


class _Column(msgspec.Struct, array_like=True):
    name: str
    width: int
    values_bytes: int
    references: int
    prefixes: Sequence[str]
    """Those of the references; none if the column is no end of edges."""


class _Header(msgspec.Struct, array_like=True):
    shards: list[tuple[int, int]]
    """Each with its number of rows."""
    columns: list[_Column]


class Builder:
    """Takes entities in order, shard after shard, and writes the file."""

    def __init__(self, names: Sequence[str], values_max: int, old: Columns | None = None) -> None:
        """Prepare.

        Args:
            names: the attributes.
            values_max: a column of more different values is not made.
            old: columns of which some rows are to be taken, with `merge`.
        """
        self._names = names
        self._values_max = values_max
        self._texts = attributes.text_reader(names).scan().columns
        self._old = old
        self._known: list[dict[bytes, int]] = [{} if old is None else old.texts(name) for name in names]
        """For each attribute the numbers of its values."""
        self._numbers: list[list[Numbers]] = [[] for _ in names]
        self._uuids = bytearray()
        self._shards: list[tuple[int, int]] = []

    def shard(self, number: int, pages: Iterable[Sequence[tuple[bytes, bytes]]]) -> None:
        """Take all that a shard has; raises `TooVaried`."""
        before, found = len(self._uuids), [array("I") for _ in self._names]
        for page in pages:
            self._uuids += b"".join([uuid for uuid, _ in page])
            for numbers, more in zip(found, self._numbered([stored for _, stored in page]), strict=True):
                numbers.extend(more)
        for numbers, all_numbers in zip(found, self._numbers, strict=True):
            all_numbers.append(np.frombuffer(numbers, np.uint32))
        self._shards.append((number, (len(self._uuids) - before) // UUID_BYTES))

    def merge(self, number: int, rows: Numbers, uuids: Texts, read: Sequence[tuple[int, ...]], places: Numbers) -> None:
        """Take rows of the old columns, and between them entities that were `read`, in their `places` among all."""
        assert self._old is not None
        count = len(rows) + len(read)
        is_old = np.ones(count, np.bool_)
        is_old[places] = False
        all_uuids = np.empty(count, uuids.dtype)
        all_uuids[is_old], all_uuids[places] = self._old.uuids[rows], uuids
        self._uuids += all_uuids.tobytes()
        fresh = np.array(read, np.uint32).reshape(len(read), len(self._names))
        for at, name in enumerate(self._names):
            numbers = np.empty(count, np.uint32)
            numbers[is_old], numbers[places] = self._old.numbers(name)[rows], fresh[:, at]
            self._numbers[at].append(numbers)
        self._shards.append((number, count))

    def read(self, stored: Iterable[bytes]) -> list[tuple[int, ...]]:
        """Return the numbers of the values that entities have; raises `TooVaried`."""
        return list(zip(*self._numbered(stored), strict=True))

    def _numbered(self, stored: Iterable[bytes]) -> list[list[int]]:
        columns = []
        for name, known, texts in zip(self._names, self._known, self._texts(stored), strict=True):
            columns.append([known.setdefault(text, len(known)) for text in texts])
            if len(known) > self._values_max * (_ENDS_FACTOR if name in ENDS else 1):
                raise TooVaried(name)
        return columns

    @property
    def rows(self) -> int:
        """How many entities there are."""
        return len(self._uuids) // UUID_BYTES

    def write(self, path: Path) -> int:
        """Write the file; return its size. Raises `OSError`."""
        columns, parts = [], [bytes(self._uuids)]
        for name, numbers, known in zip(self._names, self._numbers, self._known, strict=True):
            width = next(width for width in _WIDTHS if len(known) <= 1 << (8 * width))
            texts = _array_of(known)
            members, prefixes = self._packed(name, known) if name in ENDS else Packed(np.empty(0, PACKED), ())
            columns.append(_Column(name, width, len(texts), len(members), prefixes))
            parts += [np.concatenate(numbers).astype(f"u{width}").tobytes(), texts, members.tobytes()]
        header = msgspec.msgpack.encode(_Header(self._shards, columns))
        with path.open("wb") as file:
            for part in (len(header).to_bytes(_LENGTH_BYTES), header, *parts):
                file.writelines([part, bytes(-len(part) % _ALIGNED)])
            return file.tell()

    def _packed(self, name: str, texts: Iterable[bytes]) -> Packed:
        """Return values as references. That takes seconds for a million, so it is not left to each reader."""
        packer = Packer(None if self._old is None else self._old.references(name))
        new = islice(texts, len(packer), None)
        while some := list(islice(new, _PACKED_TOGETHER)):
            packer.add(msgspec.json.decode(_array_of(some)))
        return packer.packed()


class Columns:
    """Such a file, opened."""

    def __init__(self, path: Path) -> None:
        """Open it; raises `OSError`."""
        with path.open("rb") as file:
            self._map = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
        at = _LENGTH_BYTES + int.from_bytes(self._map[:_LENGTH_BYTES])
        header = msgspec.msgpack.decode(self._map[_LENGTH_BYTES:at], type=_Header)
        self.rows = sum([rows for _, rows in header.shards])
        self.shards: dict[int, tuple[int, int]] = {}
        """Of each shard its first row, and the first one behind it."""
        first = 0
        for shard, rows in header.shards:
            self.shards[shard] = (first, first + rows)
            first += rows
        at = _aligned(at)
        self.uuids = np.frombuffer(self._map, f"S{UUID_BYTES}", self.rows, at)
        at = _aligned(at + UUID_BYTES * self.rows)
        self._numbers: dict[str, Numbers] = {}
        self._texts: dict[str, slice] = {}
        self._references: dict[str, Packed] = {}
        self._values: dict[str, npt.NDArray[np.object_]] = {}
        self.derived: dict[Hashable, Any] = {}
        """What was made of them, for as long as they are open."""
        for column in header.columns:
            self._numbers[column.name] = np.frombuffer(self._map, f"u{column.width}", self.rows, at)
            at = _aligned(at + column.width * self.rows)
            self._texts[column.name] = slice(at, at + column.values_bytes)
            at = _aligned(at + column.values_bytes)
            members = np.frombuffer(self._map, PACKED, column.references, at)
            self._references[column.name] = Packed(members, column.prefixes)
            at = _aligned(at + members.nbytes)

    def numbers(self, name: str) -> Numbers:
        """Return for each row the number of its value."""
        return self._numbers[name]

    def references(self, name: str) -> Packed:
        """Return the values of `_from` or `_to` by their numbers, as references."""
        return self._references[name]

    def values_bytes(self, name: str) -> int:
        """Return how long the values of a column are together, as texts."""
        place: slice[int, int] = self._texts[name]
        return place.stop - place.start

    def texts(self, name: str) -> dict[bytes, int]:
        """Return the numbers of the values of a column, by their texts."""
        found = msgspec.json.decode(self._map[self._texts[name]], type=list[msgspec.Raw])
        return {bytes(text): number for number, text in enumerate(found)}

    def values(self, name: str) -> npt.NDArray[np.object_]:
        """Return the values of a column by their numbers."""
        found = self._values.get(name)
        if found is None:
            texts = msgspec.json.decode(self._map[self._texts[name]])
            found = self._values[name] = np.fromiter(texts, np.object_, len(texts))
        return found


def _array_of(texts: Iterable[bytes]) -> bytes:
    return b"[%b]" % b",".join(texts)


def _aligned(at: int) -> int:
    return at + -at % _ALIGNED
