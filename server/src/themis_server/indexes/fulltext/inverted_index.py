"""Which words the texts of a collection have, in a file that processes share and nobody changes.

    header      how many rows each shard has, and the fields: see `_Header`
    uuids       16 bytes each; shard after shard, in the order of keys
    a field     for each row how many words it has; for each word where its rows begin; those rows, and how often it is
                in each; then the words, as a JSON array

A field is an attribute as an analyzer compares it. What was written since the file was made is a second,
small `Segment` in memory.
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

from themis_server.indexes.fulltext.analyzers import terms, texts_in, words_in
from themis_server.storage.attributes import text_reader

UUID_BYTES: Final = 16
_ALIGNED: Final = 8
_LENGTH_BYTES: Final = 8
_ROW_BITS: Final = 32
_ROWS: Final = (1 << _ROW_BITS) - 1
_NULL: Final = b"null"

Numbers = npt.NDArray[np.integer[Any]]
Rows = npt.NDArray[np.bool_]
_value: Final = msgspec.json.Decoder().decode


class Field(NamedTuple):
    """An attribute, and the analyzer that makes words of its texts."""

    attribute: str
    analyzer: str


class Having(NamedTuple):
    """The rows that have a word, and how often."""

    rows: Numbers
    counts: Numbers


_NOWHERE: Final = Having(np.empty(0, np.uint32), np.empty(0, np.uint32))


class Words:
    """The words of one field."""

    def __init__(self, lengths: Numbers, starts: Numbers, having: Having, texts: bytes | memoryview) -> None:
        self.lengths = lengths
        """For each row how many words it has."""
        self.starts = starts
        self.having = having
        self.texts = texts

    @cached_property
    def numbers(self) -> dict[str, int]:
        """The numbers of the words."""
        return {word: number for number, word in enumerate(msgspec.json.decode(self.texts, type=list[str]))}

    def find(self, word: str) -> Having:
        """Return where a word is."""
        number = self.numbers.get(word)
        if number is None:
            return _NOWHERE
        start, end = self.starts[number], self.starts[number + 1]
        return Having(self.having.rows[start:end], self.having.counts[start:end])


class Segment(NamedTuple):
    """The words of some entities."""

    shards: dict[int, tuple[int, int]]
    """Of each shard its first row, and the first one behind it."""
    uuids: npt.NDArray[np.bytes_]
    fields: dict[Field, Words]


class _Numbered(dict[str, list[int]]):
    """For each word the numbers of its terms."""

    def __init__(self, analyzer: str) -> None:
        super().__init__()
        self._terms = terms(analyzer)
        self.of_terms: dict[str, int] = {}

    def __missing__(self, word: str) -> list[int]:
        numbers = self[word] = [self.of_terms.setdefault(term, len(self.of_terms)) for term in self._terms[word]]
        return numbers


def read(fields: Sequence[Field], shards: Iterable[tuple[int, Iterable[Sequence[tuple[bytes, bytes]]]]]) -> Segment:
    """Return the words of all entities that shards have, given as pairs of uuid and stored form."""
    columns = text_reader([field.attribute for field in fields]).scan([]).columns
    numbered = [_Numbered(field.analyzer) for field in fields]
    found, lengths = [array("I") for _ in fields], [array("I") for _ in fields]
    uuids, places, first = bytearray(), dict[int, tuple[int, int]](), 0
    for shard, pages in shards:
        for page in pages:
            uuids += b"".join([uuid for uuid, _ in page])
            for known, words, counts, texts in zip(
                numbered, found, lengths, columns([stored for _, stored in page]), strict=True
            ):
                for text in texts:
                    before = len(words)
                    if text != _NULL:
                        for one in texts_in(_value(text)):
                            words.extend(chain.from_iterable(map(known.__getitem__, words_in(one))))
                    counts.append(len(words) - before)
        end = len(uuids) // UUID_BYTES
        places[shard], first = (first, end), end
    made = {
        field: _grouped(np.frombuffer(words, np.uint32), np.frombuffer(counts, np.uint32), list(known.of_terms))
        for field, known, words, counts in zip(fields, numbered, found, lengths, strict=True)
    }
    return Segment(places, np.frombuffer(bytes(uuids), f"S{UUID_BYTES}"), made)


def _grouped(words: Numbers, lengths: Numbers, texts: list[str]) -> Words:
    """Group the words of rows, which stand one after the other, by word."""
    places = (words.astype(np.int64) << _ROW_BITS) | np.repeat(np.arange(len(lengths)), lengths)
    places.sort()
    firsts = np.flatnonzero(np.concatenate([[True], places[1:] != places[:-1]])) if len(places) else places
    return _words(places[firsts], np.diff(np.append(firsts, len(places))), lengths, texts)


def _words(places: Numbers, counts: Numbers, lengths: Numbers, texts: list[str]) -> Words:
    """Make words of ordered places: the number of a word, then the row."""
    starts = np.searchsorted(places, np.arange(len(texts) + 1) << _ROW_BITS)
    having = Having((places & _ROWS).astype(np.uint32), counts.astype(np.uint32))
    return Words(lengths, starts, having, msgspec.json.encode(texts))


def merged(parts: Sequence[tuple[Segment, Rows]]) -> Segment:
    """Return the words of those entities in several segments that are still to be there; the shards are the same."""
    places, first = dict[int, tuple[int, int]](), 0
    moved = [np.zeros(len(segment.uuids), np.int64) for segment, _ in parts]
    uuids = []
    for shard in parts[0][0].shards:
        ranges = [segment.shards[shard] for segment, _ in parts]
        rows = [
            start + np.flatnonzero(holds[start:end]) for (_, holds), (start, end) in zip(parts, ranges, strict=True)
        ]
        found = np.concatenate([segment.uuids[some] for (segment, _), some in zip(parts, rows, strict=True)])
        order = np.argsort(found, kind="stable")
        to = np.empty(len(order), np.int64)
        to[order] = np.arange(first, first + len(order))
        for some, new in zip(rows, moved, strict=True):
            new[some], to = to[: len(some)], to[len(some) :]
        uuids.append(found[order])
        places[shard], first = (first, first + len(order)), first + len(order)
    fields = {
        field: _merged([(segment.fields[field], holds) for segment, holds in parts], moved, first)
        for field in parts[0][0].fields
    }
    return Segment(places, np.concatenate(uuids), fields)


def _merged(parts: Sequence[tuple[Words, Rows]], moved: Sequence[Numbers], rows: int) -> Words:
    numbers: dict[str, int] = {}
    lengths = np.zeros(rows, np.uint32)
    places, counts = [], []
    for (words, holds), to in zip(parts, moved, strict=True):
        lengths[to[holds]] = words.lengths[holds]
        renumbered = np.array([numbers.setdefault(word, len(numbers)) for word in words.numbers], np.int64)
        keep = holds[words.having.rows]
        number = np.repeat(renumbered, np.diff(words.starts))[keep]
        places.append((number << _ROW_BITS) | to[words.having.rows[keep]])
        counts.append(words.having.counts[keep])
    all_places = np.concatenate(places)
    order = np.argsort(all_places, kind="stable")
    return _words(all_places[order], np.concatenate(counts)[order], lengths, list(numbers))


class _FieldHeader(msgspec.Struct, array_like=True):
    attribute: str
    analyzer: str
    words: int
    places: int
    texts_bytes: int


class _Header(msgspec.Struct, array_like=True):
    shards: list[tuple[int, int]]
    """Each with its number of rows."""
    fields: list[_FieldHeader]


def write(path: Path, segment: Segment) -> int:
    """Write the file; return its size. Raises `OSError`."""
    headers, parts = [], [segment.uuids.tobytes()]
    for field, words in segment.fields.items():
        headers.append(_FieldHeader(*field, len(words.starts) - 1, len(words.having.rows), len(words.texts)))
        parts += [
            words.lengths.tobytes(),
            words.starts.astype(np.int64).tobytes(),
            words.having.rows.tobytes(),
            words.having.counts.tobytes(),
            bytes(words.texts),
        ]
    shards = [(shard, end - first) for shard, (first, end) in segment.shards.items()]
    header = msgspec.msgpack.encode(_Header(shards, headers))
    with path.open("wb") as file:
        for part in (len(header).to_bytes(_LENGTH_BYTES), header, *parts):
            file.write(part + bytes(-len(part) % _ALIGNED))
        return file.tell()


def opened(path: Path) -> Segment:
    """Open such a file; raises `OSError`."""
    with path.open("rb") as file:
        content = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
    at = _LENGTH_BYTES + int.from_bytes(content[:_LENGTH_BYTES])
    header = msgspec.msgpack.decode(content[_LENGTH_BYTES:at], type=_Header)

    def taken(kind: str, count: int) -> npt.NDArray[Any]:
        nonlocal at
        found = np.frombuffer(content, kind, count, at + -at % _ALIGNED)
        at += -at % _ALIGNED + found.nbytes
        return found

    shards, rows = dict[int, tuple[int, int]](), 0
    for shard, count in header.shards:
        shards[shard], rows = (rows, rows + count), rows + count
    uuids = taken(f"S{UUID_BYTES}", rows)
    fields = {}
    for one in header.fields:
        lengths, starts = taken("u4", rows), taken("i8", one.words + 1)
        having = Having(taken("u4", one.places), taken("u4", one.places))
        fields[Field(one.attribute, one.analyzer)] = Words(lengths, starts, having, taken("u1", one.texts_bytes).data)
    return Segment(shards, uuids, fields)
