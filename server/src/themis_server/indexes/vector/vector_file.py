"""The vector index file: a collection's vectors as one matrix, immutable, memory-mapped and shared by processes.

    header      row count per shard, the dimension and the IVF parameters: see `_Header`
    uuids       16 bytes each; by shard, then in key order
    order       4 bytes each: the row of each vector, IVF list by IVF list
    starts      4 bytes per list: its offset
    centroids   one vector per list
    lengths     one float32 per vector: NaN if the entity has no vector of this dimension, infinite if it has several or
                one that float32 cannot represent
    vectors     float32

Vectors are rounded to float32, so a search fetches extra candidates and reranks them exactly.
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

from themis_server.indexes.vector.ivf import Floats, IvfLists, Positions, partition
from themis_server.indexes.vector.ranking import Matrix
from themis_server.storage import keys, values
from themis_server.storage.attributes import text_reader

UUID_BYTES: Final = 16
_ALIGNMENT: Final = 64
_BATCH_ROWS: Final = 1024
"""Vectors written in one batch."""
_LENGTH_BYTES: Final = 8
_LENGTHS: Final = (1e-15, 1e15)
"""Products of vectors with lengths in this range, squared or not, fit in a float32."""

_DELTA_MIN: Final = 1000
"""The delta may hold this many vectors regardless of how many are still current."""

_NESTED: Final = re.compile(rb"\[\s*\[")
"""AQL compares an array of vectors element-wise and sorts the resulting array after all numbers."""

_numbers = msgspec.json.Decoder(list[float]).decode


class _Header(msgspec.Struct, array_like=True):
    shards: list[tuple[int, int]]
    """Pairs of shard and row count."""
    dimension: int
    lists: int
    probe_counts: dict[str, list[list[int]]]
    """See `ivf.IvfLists`."""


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
        """Return the vectors of entities and their lengths; the length is NaN where there is no valid vector."""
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


class DeltaVectors:
    """Caches the vectors of entities written since the file was built; each version is parsed once."""

    def __init__(self, dimension: int) -> None:
        self._rows: dict[bytes, tuple[int, int]] = {}
        """Each entity's version and row."""
        self._vectors: Floats = np.empty((0, dimension), np.float32)
        self._lengths: Floats = np.empty(0, np.float32)

    def read(self, entities: Sequence[tuple[bytes, bytes]], reader: VectorReader) -> tuple[Floats, Floats]:
        """Like `VectorReader.read`, for (key, stored value) pairs."""
        cached = self._rows
        missing = []
        for key, stored in entities:
            row = cached.get(key)
            if row is None or row[0] != values.version_of(stored):
                missing.append((key, stored))
        if missing:
            if len(self._lengths) > _DELTA_MIN + 2 * len(entities):  # most cached rows are stale
                cached.clear()
                self._vectors, self._lengths, missing = self._vectors[:0], self._lengths[:0], list(entities)
            vectors, lengths = reader.read([stored for _, stored in missing])
            first = len(self._lengths)
            self._vectors = np.concatenate([self._vectors, vectors])
            self._lengths = np.concatenate([self._lengths, lengths])
            cached.update({key: (values.version_of(stored), first + at) for at, (key, stored) in enumerate(missing)})
        rows = [cached[key][1] for key, _ in entities]
        return self._vectors[rows], self._lengths[rows]


def write(
    path: Path,
    shards: Iterable[tuple[int, Iterable[Sequence[tuple[bytes, bytes]]]]],
    reader: VectorReader,
    dimension: int,
) -> tuple[int, int]:
    """Write the file from all entities of `shards`; return its row count and size. Raises `OSError`."""
    counts: list[tuple[int, int]] = []
    uuids, all_lengths = bytearray(), [np.empty(0, np.float32)]
    with TemporaryFile(dir=path.parent) as rows:  # unnamed, so a failure cannot leave it behind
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
    lists = partition(vectors, lengths)
    header = msgspec.msgpack.encode(_Header(counts, dimension, len(lists.centroids), lists.probe_counts))
    with path.open("wb") as file:
        for part in (
            len(header).to_bytes(_LENGTH_BYTES) + header,
            bytes(uuids),
            lists.order.astype(np.uint32).tobytes(),
            lists.starts.astype(np.uint32).tobytes(),
            lists.centroids.tobytes(),
            lengths[lists.order].tobytes(),
        ):
            file.write(part + bytes(-len(part) % _ALIGNMENT))
        for at in range(0, len(lengths), _BATCH_ROWS):
            file.write(vectors[lists.order[at : at + _BATCH_ROWS]].tobytes())
        size = file.tell()
    return len(lengths), size


class VectorFile:
    """An open, memory-mapped vector file."""

    def __init__(self, path: Path) -> None:
        """Open it; raises `OSError`."""
        self.path = path
        with path.open("rb") as file:
            self._map = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
        at = _LENGTH_BYTES + int.from_bytes(self._map[:_LENGTH_BYTES])
        header = msgspec.msgpack.decode(self._map[_LENGTH_BYTES:at], type=_Header)
        self.shards: dict[int, tuple[int, int]] = {}
        """The row range [first, end) of each shard."""
        first = 0
        for shard, rows in header.shards:
            self.shards[shard] = (first, first + rows)
            first += rows
        self._at = at

        def part(kind: Any, count: int) -> npt.NDArray[Any]:
            begins = self._at + -self._at % _ALIGNMENT
            found = np.frombuffer(self._map, kind, count, begins)
            self._at = begins + found.nbytes
            return found

        groups, dimension = header.lists, header.dimension
        self.uuids = part(f"S{UUID_BYTES}", first)
        self.lists = IvfLists(
            part(np.uint32, first),
            part(np.uint32, groups + 2),
            part(np.float32, groups * dimension).reshape(groups, dimension),
            header.probe_counts,
        )
        self.starts: list[int] = self.lists.starts.tolist()
        self.centroids = Matrix(self.lists.centroids, np.linalg.norm(self.lists.centroids, axis=1))
        lengths = part(np.float32, first)
        self.matrix = Matrix(part(np.float32, first * dimension), lengths)
        """The vectors, in IVF list order."""
        self.delta = DeltaVectors(dimension)
        self._ends = [end for _, end in self.shards.values()]
        self._positions: dict[bytes, int | None] = {}

    def keys_at(self, collection: int, positions: Positions) -> list[bytes]:
        """Return the keys of the entities at these matrix positions."""
        rows, shards, ends = self.lists.order[positions], list(self.shards), self._ends
        return [
            keys.entity_prefix(shards[bisect_right(ends, row)], collection) + uuid.ljust(UUID_BYTES, b"\0")
            for row, uuid in zip(rows.tolist(), self.uuids[rows].tolist(), strict=True)
        ]

    def positions_of(self, collection: int, written: Sequence[bytes]) -> list[int]:
        """Return the matrix positions of the entities with these keys, where present. Lookups are cached."""
        cached = self._positions
        if missing := [key for key in written if key not in cached]:
            spans = {keys.entity_prefix(shard, collection): span for shard, span in self.shards.items()}
            for key in missing:
                cached[key] = self._position_of(key[-UUID_BYTES:], *spans.get(key[:-UUID_BYTES], (0, 0)))
        return [position for key in written if (position := cached[key]) is not None]

    def _position_of(self, uuid: bytes, first: int, end: int) -> int | None:
        row = first + int(self.uuids[first:end].searchsorted(uuid))
        return int(self._position_of_row[row]) if row < end and self.uuids[row] == uuid.rstrip(b"\0") else None

    @cached_property
    def _position_of_row(self) -> Positions:
        found = np.empty_like(self.lists.order)
        found[self.lists.order] = np.arange(len(found))
        return found
