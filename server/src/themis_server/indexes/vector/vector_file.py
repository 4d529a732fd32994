"""The vectors of a collection as one matrix, in a file that processes share and nobody changes.

    header      how many rows each shard has, the dimension, and about groups: see `_Header`
    uuids       16 bytes each; shard after shard, in the order of keys
    order       4 bytes each: the numbers of entities in the order in which their vectors follow, group after group
    starts      4 bytes for each group: where it begins
    middles     of each group, like a vector
    lengths     of each vector, as a 4 byte float: not a number where an entity has no vector of the dimension, infinite
                where it has one that cannot be rounded, or several
    vectors     4 byte floats

They are rounded, so whoever looks for the nearest takes some more and measures them exactly.
"""

from __future__ import annotations

import mmap
import re
from bisect import bisect_right
from collections.abc import Callable, Iterable, Sequence
from functools import cached_property, lru_cache
from pathlib import Path
from tempfile import TemporaryFile
from typing import Any, Final

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.vector.ivf import Floats, Groups, Places, grouped
from themis_server.indexes.vector.ranking import Matrix
from themis_server.storage import keys, values
from themis_server.storage.attributes import text_reader

UUID_BYTES: Final = 16
_ALIGNED: Final = 64
_ROWS: Final = 1024
"""So many vectors are written together."""
_LENGTH_BYTES: Final = 8
_LENGTHS: Final = (1e-15, 1e15)
"""Products of vectors with such lengths, squared or not, are within what 4 byte floats can say."""

_FRESH_MIN: Final = 1000
"""So many vectors are kept as they were read, however few of them are in use."""

_NESTED: Final = re.compile(rb"\[\s*\[")
"""AQL compares an array of vectors with one, and sorts the array that comes of it behind all numbers."""

_numbers = msgspec.json.Decoder(list[float]).decode


class _Header(msgspec.Struct, array_like=True):
    shards: list[tuple[int, int]]
    """Each with its number of rows."""
    dimension: int
    groups: int
    looks: dict[str, list[list[int]]]
    """See `groups.Groups`."""


@lru_cache(64)
def _texts_of(attribute: str) -> Callable[[Iterable[bytes]], Sequence[Sequence[bytes]]]:
    return text_reader([attribute]).scan([]).columns


class VectorReader:
    """Reads the vectors of one attribute."""

    def __init__(self, attribute: str, dimension: int) -> None:
        self._columns = _texts_of(attribute)
        self._dimension = dimension
        self._none = [0.0] * dimension

    def read(self, stored: Sequence[bytes]) -> tuple[Floats, Floats]:
        """Return the vectors of entities, and their lengths: not a number where there is no such vector."""
        (texts,) = self._columns(stored)
        found, has, has_many = [], np.ones(len(texts), np.bool_), []
        for at, text in enumerate(texts):
            try:
                vector = _numbers(text)
            except msgspec.MsgspecError:
                vector = []
                if _NESTED.match(text):
                    has_many.append(at)
            if len(vector) != self._dimension:
                vector, has[at] = self._none, False
            found.append(vector)
        with np.errstate(all="ignore"):
            exact = np.array(found, np.float64).reshape(len(found), self._dimension)
            greatest = np.abs(exact).max(axis=1, initial=0)
            lengths = np.linalg.norm(exact, axis=1)
            is_rounded = (greatest == 0) | ((lengths >= _LENGTHS[0]) & (lengths <= _LENGTHS[1]))
            vectors = np.where(is_rounded[:, None], exact, 0).astype(np.float32)
            measured = np.where(has, np.where(is_rounded, lengths, np.inf), np.nan).astype(np.float32)
        measured[has_many] = np.inf
        return vectors, measured


class FreshVectors:
    """Vectors of entities that were written since a file was made: each is read once, and again when it changes."""

    def __init__(self, dimension: int) -> None:
        self._rows: dict[bytes, tuple[int, int]] = {}
        """Of each entity its version, and where its vector stands."""
        self._vectors: Floats = np.empty((0, dimension), np.float32)
        self._lengths: Floats = np.empty(0, np.float32)

    def read(self, there: Sequence[tuple[bytes, bytes]], reader: VectorReader) -> tuple[Floats, Floats]:
        """Return the vectors of entities, given their keys and stored forms, as `VectorReader.read` does."""
        known = self._rows
        missing = []
        for key, stored in there:
            row = known.get(key)
            if row is None or row[0] != values.version_of(stored):
                missing.append((key, stored))
        if missing:
            if len(self._lengths) > _FRESH_MIN + 2 * len(there):  # most of them stand for what has changed since
                known.clear()
                self._vectors, self._lengths, missing = self._vectors[:0], self._lengths[:0], list(there)
            vectors, lengths = reader.read([stored for _, stored in missing])
            first = len(self._lengths)
            self._vectors = np.concatenate([self._vectors, vectors])
            self._lengths = np.concatenate([self._lengths, lengths])
            known.update({key: (values.version_of(stored), first + at) for at, (key, stored) in enumerate(missing)})
        rows = [known[key][1] for key, _ in there]
        return self._vectors[rows], self._lengths[rows]


def write(
    path: Path,
    shards: Iterable[tuple[int, Iterable[Sequence[tuple[bytes, bytes]]]]],
    reader: VectorReader,
    dimension: int,
) -> tuple[int, int]:
    """Write the file from all that shards have; return how many rows it has, and its size. Raises `OSError`."""
    counts: list[tuple[int, int]] = []
    uuids, all_lengths = bytearray(), [np.empty(0, np.float32)]
    with TemporaryFile(dir=path.parent) as rows:  # has no name, so no failure leaves it behind
        for number, pages in shards:
            before = len(uuids)
            for page in pages:
                uuids += b"".join([uuid for uuid, _ in page])
                found, measured = reader.read([stored for _, stored in page])
                rows.write(found.tobytes())
                all_lengths.append(measured)
            counts.append((number, (len(uuids) - before) // UUID_BYTES))
        rows.flush()
        lengths = np.concatenate(all_lengths)
        read: Floats = np.memmap(rows, np.float32, "r") if len(lengths) else np.empty(0, np.float32)
    vectors = read.reshape(len(lengths), dimension)
    groups = grouped(vectors, lengths)
    header = msgspec.msgpack.encode(_Header(counts, dimension, len(groups.middles), groups.looks))
    with path.open("wb") as file:
        for part in (
            len(header).to_bytes(_LENGTH_BYTES) + header,
            bytes(uuids),
            groups.order.astype(np.uint32).tobytes(),
            groups.starts.astype(np.uint32).tobytes(),
            groups.middles.tobytes(),
            lengths[groups.order].tobytes(),
        ):
            file.write(part + bytes(-len(part) % _ALIGNED))
        for at in range(0, len(lengths), _ROWS):
            file.write(vectors[groups.order[at : at + _ROWS]].tobytes())
        size = file.tell()
    return len(lengths), size


class Vectors:
    """Such a file, opened."""

    def __init__(self, path: Path) -> None:
        """Open it; raises `OSError`."""
        self.path = path
        with path.open("rb") as file:
            self._map = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
        at = _LENGTH_BYTES + int.from_bytes(self._map[:_LENGTH_BYTES])
        header = msgspec.msgpack.decode(self._map[_LENGTH_BYTES:at], type=_Header)
        self.shards: dict[int, tuple[int, int]] = {}
        """Of each shard its first row, and the first one behind it."""
        first = 0
        for shard, rows in header.shards:
            self.shards[shard] = (first, first + rows)
            first += rows
        self._at = at

        def part(kind: Any, count: int) -> npt.NDArray[Any]:
            begins = self._at + -self._at % _ALIGNED
            found = np.frombuffer(self._map, kind, count, begins)
            self._at = begins + found.nbytes
            return found

        groups, dimension = header.groups, header.dimension
        self.uuids = part(f"S{UUID_BYTES}", first)
        self.groups = Groups(
            part(np.uint32, first),
            part(np.uint32, groups + 2),
            part(np.float32, groups * dimension).reshape(groups, dimension),
            header.looks,
        )
        self.starts: list[int] = self.groups.starts.tolist()
        self.middles = Matrix(self.groups.middles, np.linalg.norm(self.groups.middles, axis=1))
        lengths = part(np.float32, first)
        self.matrix = Matrix(part(np.float32, first * dimension), lengths)
        """The vectors, group after group."""
        self.fresh = FreshVectors(dimension)
        self._ends = [end for _, end in self.shards.values()]
        self._places: dict[bytes, int | None] = {}

    def keys_at(self, collection: int, places: Places) -> list[bytes]:
        """Return the keys of the entities whose vectors are at some places."""
        rows, shards, ends = self.groups.order[places], list(self.shards), self._ends
        return [
            keys.entity_prefix(shards[bisect_right(ends, row)], collection) + uuid.ljust(UUID_BYTES, b"\0")
            for row, uuid in zip(rows.tolist(), self.uuids[rows].tolist(), strict=True)
        ]

    def places_of(self, collection: int, written: Sequence[bytes]) -> list[int]:
        """Return where the vectors are that entities had, given their keys. Each is looked for once."""
        known = self._places
        if missing := [key for key in written if key not in known]:
            spans = {keys.entity_prefix(shard, collection): span for shard, span in self.shards.items()}
            for key in missing:
                known[key] = self._place_of(key[-UUID_BYTES:], *spans.get(key[:-UUID_BYTES], (0, 0)))
        return [place for key in written if (place := known[key]) is not None]

    def _place_of(self, uuid: bytes, first: int, end: int) -> int | None:
        row = first + int(self.uuids[first:end].searchsorted(uuid))
        return int(self._place_of_row[row]) if row < end and self.uuids[row] == uuid.rstrip(b"\0") else None

    @cached_property
    def _place_of_row(self) -> Places:
        found = np.empty_like(self.groups.order)
        found[self.groups.order] = np.arange(len(found))
        return found
