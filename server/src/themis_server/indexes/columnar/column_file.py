"""The column file: selected attributes of a collection, dictionary-encoded in an immutable, memory-mapped file.

    uuids       16 bytes each; by shard, then in key order
    a column    one dictionary code per row, of 1, 2 or 4 bytes; then the dictionary, as a JSON array; for `_from` and
                `_to` then the dictionary again, as references (`indexes.columnar.packed_references`)
    footer      row count per shard, and the columns: see `_Footer`; then its length

The dictionary holds each value's stored JSON text, so reading a column gives the same result as reading the document.
"""

from __future__ import annotations

import mmap
from collections import defaultdict
from collections.abc import Hashable, Iterable, Sequence
from itertools import count, islice
from typing import Any, BinaryIO, Final

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.columnar.packed_references import PACKED, PackedReferences, ReferencePacker
from themis_server.indexes.paths import PathReader
from themis_server.storage import exact_json
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.references import EDGE_ENDPOINTS

_ALIGNMENT: Final = 8
_LENGTH_BYTES: Final = 8
_VALUE_BYTES: Final = 128
"""A dictionary may take this many bytes for each value that it may have."""
_ENDPOINT_FACTOR: Final = 2
"""`_from` and `_to` may have this many times more distinct values: their columns pay off even if all differ."""
_PACK_BATCH_SIZE: Final = 500

IntArray = npt.NDArray[np.integer[Any]]
BytesArray = npt.NDArray[np.bytes_]


class CardinalityExceeded(Exception):
    """A column's dictionary is too large for the encoding to pay off."""

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.name = name


class _Column(msgspec.Struct, array_like=True):
    name: str
    width: int
    values_bytes: int
    references: int
    prefixes: Sequence[str]
    """The prefixes of the packed references; empty unless the column is `_from` or `_to`."""


class _Footer(msgspec.Struct, array_like=True):
    shards: list[tuple[int, int]]
    """Pairs of shard and row count."""
    columns: list[_Column]


class _DictionaryEncoder:
    """Assigns codes to the JSON texts of one attribute."""

    def __init__(self, name: str, values_max: int, known: dict[bytes, int]) -> None:
        self.name = name
        self.dictionary = defaultdict(count(len(known)).__next__, known)
        self._values_max = values_max * (_ENDPOINT_FACTOR if name in EDGE_ENDPOINTS else 1)
        self._bytes_left = self._values_max * _VALUE_BYTES - sum(map(len, known))

    @property
    def code_type(self) -> np.dtype[Any]:
        """The narrowest type for the codes so far."""
        return np.min_scalar_type(max(len(self.dictionary) - 1, 0))

    def encode(self, texts: Sequence[bytes]) -> IntArray:
        """Return the code of each text; raises `CardinalityExceeded`."""
        dictionary, before = self.dictionary, len(self.dictionary)
        codes = np.fromiter(map(dictionary.__getitem__, texts), np.uint32, len(texts))
        self._bytes_left -= sum(map(len, islice(reversed(dictionary), len(dictionary) - before)))
        if len(dictionary) > self._values_max or self._bytes_left < 0:
            raise CardinalityExceeded(self.name)
        return codes.astype(self.code_type)


class ColumnFileBuilder:
    """Writes a column file from entities that are added shard by shard, in key order. Methods raise `OSError`.

    The uuids go straight to the file. Only the codes and the dictionaries stay in memory.
    """

    def __init__(self, file: BinaryIO, names: Sequence[str], values_max: int, old: ColumnFile | None = None) -> None:
        """Start a file.

        Args:
            file: empty, and open for writing.
            names: those of the attribute paths to store.
            values_max: the largest number of distinct values in a column.
            old: a previous file from which `merge` copies rows.
        """
        self._file = file
        self._texts = PathReader(names).columns
        self._old = old
        self._encoders = [
            _DictionaryEncoder(name, values_max, {} if old is None else old.dictionary(name)) for name in names
        ]
        self._codes: list[list[IntArray]] = [[] for _ in names]
        self._shards: dict[int, int] = {}

    def add_shard(self, number: int, pages: Iterable[Sequence[tuple[bytes, bytes]]]) -> None:
        """Add all entities of a shard, under equally long keys that end in the uuid; raises `CardinalityExceeded`."""
        self._shards[number] = 0
        for page in filter(None, pages):
            keys = np.frombuffer(b"".join([key for key, _ in page]), np.uint8).reshape(len(page), -1)
            self._append(number, keys[:, -UUID_BYTES:], self._encode_columns([stored for _, stored in page]))

    def merge(
        self, number: int, rows: IntArray, uuids: BytesArray, new_rows: Sequence[tuple[int, ...]], positions: IntArray
    ) -> None:
        """Continue a shard with `rows` of the old file, and newly encoded rows inserted before `positions` in those."""
        assert self._old is not None
        fresh = np.array(new_rows, np.uint32).reshape(len(new_rows), len(self._encoders))
        codes = [
            np.insert(self._old.codes(encoder.name)[rows].astype(encoder.code_type), positions, fresh[:, at])
            for at, encoder in enumerate(self._encoders)
        ]
        self._append(number, np.insert(self._old.uuids[rows], positions, uuids), codes)

    def _append(self, shard: int, uuids: npt.NDArray[Any], codes: Sequence[IntArray]) -> None:
        self._file.write(uuids.tobytes())
        self._shards[shard] = self._shards.get(shard, 0) + len(uuids)
        for chunks, chunk in zip(self._codes, codes, strict=True):
            chunks.append(chunk)

    def encode(self, stored: Iterable[bytes]) -> list[tuple[int, ...]]:
        """Return the dictionary codes of each entity's attributes; raises `CardinalityExceeded`."""
        return list(zip(*[codes.tolist() for codes in self._encode_columns(stored)], strict=True))

    def _encode_columns(self, stored: Iterable[bytes]) -> list[IntArray]:
        return [encoder.encode(texts) for encoder, texts in zip(self._encoders, self._texts(stored), strict=True)]

    @property
    def rows(self) -> int:
        """The number of rows added."""
        return sum(self._shards.values())

    def finish(self) -> int:
        """Write the rest of the file; return its size."""
        file, columns = self._file, []
        for encoder, chunks in zip(self._encoders, self._codes, strict=True):
            name, code_type, texts = encoder.name, encoder.code_type, _array_of(encoder.dictionary)
            members, prefixes = (
                self._pack_references(name, encoder.dictionary)
                if name in EDGE_ENDPOINTS
                else PackedReferences(np.empty(0, PACKED), ())
            )
            columns.append(_Column(name, code_type.itemsize, len(texts), len(members), prefixes))
            for part in ((chunk.astype(code_type).tobytes() for chunk in chunks), [texts], [members.tobytes()]):
                file.writelines(part)
                file.write(bytes(-file.tell() % _ALIGNMENT))
        footer = msgspec.msgpack.encode(_Footer(list(self._shards.items()), columns))
        file.writelines([footer, len(footer).to_bytes(_LENGTH_BYTES)])
        return file.tell()

    def _pack_references(self, name: str, texts: Iterable[bytes]) -> PackedReferences:
        """Pack dictionary values as references. Done at build time because it takes seconds per million."""
        packer = ReferencePacker(None if self._old is None else self._old.references(name))
        new = islice(texts, len(packer), None)
        while batch := list(islice(new, _PACK_BATCH_SIZE)):
            packer.add(msgspec.json.decode(_array_of(batch)))
        return packer.finish()


class ColumnFile:
    """An open, memory-mapped column file."""

    def __init__(self, content: mmap.mmap) -> None:
        self._map = content
        at = -_LENGTH_BYTES - int.from_bytes(self._map[-_LENGTH_BYTES:])
        footer = msgspec.msgpack.decode(self._map[at:-_LENGTH_BYTES], type=_Footer)
        self.rows = sum([rows for _, rows in footer.shards])
        self.shards: dict[int, tuple[int, int]] = {}
        """The row range [first, end) of each shard."""
        first = 0
        for shard, rows in footer.shards:
            self.shards[shard] = (first, first + rows)
            first += rows
        self.uuids = np.frombuffer(self._map, f"S{UUID_BYTES}", self.rows)
        at = UUID_BYTES * self.rows
        self._codes: dict[str, IntArray] = {}
        self._texts: dict[str, slice] = {}
        self._references: dict[str, PackedReferences] = {}
        self._values: dict[str, npt.NDArray[np.object_]] = {}
        self.derived: dict[Hashable, Any] = {}
        """Structures computed from the columns, cached while the file is open."""
        for column in footer.columns:
            self._codes[column.name] = np.frombuffer(self._map, f"u{column.width}", self.rows, at)
            at = _aligned(at + column.width * self.rows)
            self._texts[column.name] = slice(at, at + column.values_bytes)
            at = _aligned(at + column.values_bytes)
            members = np.frombuffer(self._map, PACKED, column.references, at)
            self._references[column.name] = PackedReferences(members, column.prefixes)
            at = _aligned(at + members.nbytes)

    def codes(self, name: str) -> IntArray:
        """Return the dictionary code of each row."""
        return self._codes[name]

    def references(self, name: str) -> PackedReferences:
        """Return the dictionary of `_from` or `_to` as packed references, indexed by code."""
        return self._references[name]

    def values_bytes(self, name: str) -> int:
        """Return the size of a column's dictionary as JSON."""
        extent: slice[int, int] = self._texts[name]
        return extent.stop - extent.start

    def dictionary(self, name: str) -> dict[bytes, int]:
        """Return a column's dictionary as a map from JSON text to code."""
        found = msgspec.json.decode(self._map[self._texts[name]], type=list[msgspec.Raw])
        return {bytes(text): number for number, text in enumerate(found)}

    def values(self, name: str) -> npt.NDArray[np.object_]:
        """Return a column's decoded values, indexed by code."""
        found = self._values.get(name)
        if found is None:
            texts = exact_json.decode(self._map[self._texts[name]])
            found = self._values[name] = np.fromiter(texts, np.object_, len(texts))
        return found


def _array_of(texts: Iterable[bytes]) -> bytes:
    return b"[%b]" % b",".join(texts)


def _aligned(at: int) -> int:
    return at + -at % _ALIGNMENT
