"""The inverted index of a collection, in an immutable, memory-mapped file that processes share.

    header      row count per shard, and the fields: see `_Header`
    uuids       16 bytes each; by shard, then in key order
    a field     the length of each row in terms; the offset of each term's postings; the postings' rows and term
                frequencies; then the term dictionary, as a JSON array

A field is an attribute with an analyzer. Writes since the file was built form a second, small `Segment` in memory.
"""

from __future__ import annotations

import mmap
from array import array
from collections.abc import Iterable, Sequence
from functools import cached_property
from itertools import chain
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.fulltext.analyzers import strings_in, term_cache, tokenize
from themis_server.storage.attributes import text_reader

UUID_BYTES: Final = 16
_ALIGNMENT: Final = 8
_LENGTH_BYTES: Final = 8
_ROW_BITS: Final = 32
_ROW_MASK: Final = (1 << _ROW_BITS) - 1
_NULL: Final = b"null"

IntArray = npt.NDArray[np.integer[Any]]
RowMask = npt.NDArray[np.bool_]
_value: Final = msgspec.json.Decoder().decode


class Field(NamedTuple):
    """An attribute and the analyzer that tokenizes its strings."""

    attribute: str
    analyzer: str


class Postings(NamedTuple):
    """A posting list: the rows that contain a term, and its frequency in each."""

    rows: IntArray
    counts: IntArray


_NO_POSTINGS: Final = Postings(np.empty(0, np.uint32), np.empty(0, np.uint32))


class FieldIndex:
    """The term dictionary and postings of one field."""

    def __init__(self, lengths: IntArray, starts: IntArray, postings: Postings, texts: bytes | memoryview) -> None:
        self.lengths = lengths
        """The number of terms in each row."""
        self.starts = starts
        self.postings = postings
        self.terms_json = texts

    @cached_property
    def term_ids(self) -> dict[str, int]:
        """The term dictionary: term to id."""
        return {word: number for number, word in enumerate(msgspec.json.decode(self.terms_json, type=list[str]))}

    def find(self, word: str) -> Postings:
        """Return the postings of a term."""
        number = self.term_ids.get(word)
        if number is None:
            return _NO_POSTINGS
        start, end = self.starts[number], self.starts[number + 1]
        return Postings(self.postings.rows[start:end], self.postings.counts[start:end])


class Segment(NamedTuple):
    """An inverted index over a set of entities."""

    shards: dict[int, tuple[int, int]]
    """The row range [first, end) of each shard."""
    uuids: npt.NDArray[np.bytes_]
    fields: dict[Field, FieldIndex]


class _TermIds(dict[str, list[int]]):
    """Maps a word to the ids of its terms, assigning ids on first use."""

    def __init__(self, analyzer: str) -> None:
        super().__init__()
        self._terms = term_cache(analyzer)
        self.by_term: dict[str, int] = {}

    def __missing__(self, word: str) -> list[int]:
        numbers = self[word] = [self.by_term.setdefault(term, len(self.by_term)) for term in self._terms[word]]
        return numbers


def build_segment(
    fields: Sequence[Field], shards: Iterable[tuple[int, Iterable[Sequence[tuple[bytes, bytes]]]]]
) -> Segment:
    """Index all entities of `shards`, given as pages of (uuid, stored value) pairs."""
    columns = text_reader([field.attribute for field in fields]).scan([]).columns
    numbered = [_TermIds(field.analyzer) for field in fields]
    found, lengths = [array("I") for _ in fields], [array("I") for _ in fields]
    uuids, row_ranges, first = bytearray(), dict[int, tuple[int, int]](), 0
    for shard, pages in shards:
        for page in pages:
            uuids += b"".join([uuid for uuid, _ in page])
            for term_ids, words, counts, texts in zip(
                numbered, found, lengths, columns([stored for _, stored in page]), strict=True
            ):
                for text in texts:
                    before = len(words)
                    if text != _NULL:
                        for string in strings_in(_value(text)):
                            words.extend(chain.from_iterable(map(term_ids.__getitem__, tokenize(string))))
                    counts.append(len(words) - before)
        end = len(uuids) // UUID_BYTES
        row_ranges[shard], first = (first, end), end
    field_indexes = {
        field: _invert(np.frombuffer(words, np.uint32), np.frombuffer(counts, np.uint32), list(term_ids.by_term))
        for field, term_ids, words, counts in zip(fields, numbered, found, lengths, strict=True)
    }
    return Segment(row_ranges, np.frombuffer(bytes(uuids), f"S{UUID_BYTES}"), field_indexes)


def _invert(words: IntArray, lengths: IntArray, texts: list[str]) -> FieldIndex:
    """Invert the concatenated term ids of all rows into postings."""
    posting_keys = (words.astype(np.int64) << _ROW_BITS) | np.repeat(np.arange(len(lengths)), lengths)
    posting_keys.sort()
    firsts = (
        np.flatnonzero(np.concatenate([[True], posting_keys[1:] != posting_keys[:-1]]))
        if len(posting_keys)
        else posting_keys
    )
    return _field_index(posting_keys[firsts], np.diff(np.append(firsts, len(posting_keys))), lengths, texts)


def _field_index(posting_keys: IntArray, counts: IntArray, lengths: IntArray, texts: list[str]) -> FieldIndex:
    """Build a field index from sorted posting keys (term id in the high bits, row in the low bits)."""
    starts = np.searchsorted(posting_keys, np.arange(len(texts) + 1) << _ROW_BITS)
    postings = Postings((posting_keys & _ROW_MASK).astype(np.uint32), counts.astype(np.uint32))
    return FieldIndex(lengths, starts, postings, msgspec.json.encode(texts))


def merge_segments(parts: Sequence[tuple[Segment, RowMask]]) -> Segment:
    """Merge segments over the same shards, keeping the rows that each segment's mask selects."""
    row_ranges, first = dict[int, tuple[int, int]](), 0
    moved = [np.zeros(len(segment.uuids), np.int64) for segment, _ in parts]
    uuids = []
    for shard in parts[0][0].shards:
        ranges = [segment.shards[shard] for segment, _ in parts]
        rows = [start + np.flatnonzero(live[start:end]) for (_, live), (start, end) in zip(parts, ranges, strict=True)]
        found = np.concatenate([segment.uuids[live_rows] for (segment, _), live_rows in zip(parts, rows, strict=True)])
        order = np.argsort(found, kind="stable")
        to = np.empty(len(order), np.int64)
        to[order] = np.arange(first, first + len(order))
        for live_rows, new in zip(rows, moved, strict=True):
            new[live_rows], to = to[: len(live_rows)], to[len(live_rows) :]
        uuids.append(found[order])
        row_ranges[shard], first = (first, first + len(order)), first + len(order)
    fields = {
        field: _merge_field([(segment.fields[field], live) for segment, live in parts], moved, first)
        for field in parts[0][0].fields
    }
    return Segment(row_ranges, np.concatenate(uuids), fields)


def _merge_field(parts: Sequence[tuple[FieldIndex, RowMask]], moved: Sequence[IntArray], rows: int) -> FieldIndex:
    numbers: dict[str, int] = {}
    lengths = np.zeros(rows, np.uint32)
    posting_keys, counts = [], []
    for (words, live), to in zip(parts, moved, strict=True):
        lengths[to[live]] = words.lengths[live]
        renumbered = np.array([numbers.setdefault(word, len(numbers)) for word in words.term_ids], np.int64)
        keep = live[words.postings.rows]
        number = np.repeat(renumbered, np.diff(words.starts))[keep]
        posting_keys.append((number << _ROW_BITS) | to[words.postings.rows[keep]])
        counts.append(words.postings.counts[keep])
    all_keys = np.concatenate(posting_keys)
    order = np.argsort(all_keys, kind="stable")
    return _field_index(all_keys[order], np.concatenate(counts)[order], lengths, list(numbers))


class _FieldHeader(msgspec.Struct, array_like=True):
    attribute: str
    analyzer: str
    terms: int
    postings: int
    texts_bytes: int


class _Header(msgspec.Struct, array_like=True):
    shards: list[tuple[int, int]]
    """Pairs of shard and row count."""
    fields: list[_FieldHeader]


def write(path: Path, segment: Segment) -> int:
    """Write the file; return its size. Raises `OSError`."""
    headers, parts = [], [segment.uuids.tobytes()]
    for field, words in segment.fields.items():
        headers.append(_FieldHeader(*field, len(words.starts) - 1, len(words.postings.rows), len(words.terms_json)))
        parts += [
            words.lengths.tobytes(),
            words.starts.astype(np.int64).tobytes(),
            words.postings.rows.tobytes(),
            words.postings.counts.tobytes(),
            bytes(words.terms_json),
        ]
    shards = [(shard, end - first) for shard, (first, end) in segment.shards.items()]
    header = msgspec.msgpack.encode(_Header(shards, headers))
    with path.open("wb") as file:
        for part in (len(header).to_bytes(_LENGTH_BYTES), header, *parts):
            file.write(part + bytes(-len(part) % _ALIGNMENT))
        return file.tell()


def open_segment(path: Path) -> Segment:
    """Memory-map an index file; raises `OSError`."""
    with path.open("rb") as file:
        content = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
    at = _LENGTH_BYTES + int.from_bytes(content[:_LENGTH_BYTES])
    header = msgspec.msgpack.decode(content[_LENGTH_BYTES:at], type=_Header)

    def take(kind: str, count: int) -> npt.NDArray[Any]:
        nonlocal at
        found = np.frombuffer(content, kind, count, at + -at % _ALIGNMENT)
        at += -at % _ALIGNMENT + found.nbytes
        return found

    shards, rows = dict[int, tuple[int, int]](), 0
    for shard, count in header.shards:
        shards[shard], rows = (rows, rows + count), rows + count
    uuids = take(f"S{UUID_BYTES}", rows)
    fields = {}
    for field in header.fields:
        lengths, starts = take("u4", rows), take("i8", field.terms + 1)
        postings = Postings(take("u4", field.postings), take("u4", field.postings))
        fields[Field(field.attribute, field.analyzer)] = FieldIndex(
            lengths, starts, postings, take("u1", field.texts_bytes).data
        )
    return Segment(shards, uuids, fields)
