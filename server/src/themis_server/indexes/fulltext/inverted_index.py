"""The contents of a full-text index segment: an inverted index of each field, which is an attribute with an analyzer.

A field has five sections: the length of each row in terms; the offset of each term's postings; the postings' rows and
term frequencies; and the term dictionary, as a JSON array.
"""

from __future__ import annotations

from array import array
from collections.abc import Iterable, Sequence
from functools import cached_property
from itertools import chain
from typing import Any, Final, NamedTuple

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.fulltext.analyzers import strings_in, term_cache, tokenize
from themis_server.indexes.segments import Buffer, Rows, SectionWriter
from themis_server.storage.attributes import text_reader

_SECTIONS: Final = 5
_ROW_BITS: Final = 32
_ROW_MASK: Final = (1 << _ROW_BITS) - 1
_NULL: Final = b"null"

IntArray = npt.NDArray[np.integer[Any]]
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


class TextSegment(NamedTuple):
    """An inverted index over a set of entities."""

    rows: int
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


def field_names(fields: Iterable[Field]) -> tuple[str, ...]:
    """Return the names of the fields of an index."""
    return tuple(sorted({f"{field.analyzer}:{field.attribute}" for field in fields}))


class TextFormat:
    """A `SegmentFormat` for inverted indexes."""

    def __init__(self, names: Sequence[str]) -> None:
        """`names` is a result of `field_names`."""
        self._fields = [Field(attribute, analyzer) for analyzer, attribute in [name.split(":", 1) for name in names]]

    def build(self, pages: Iterable[Sequence[bytes]], out: SectionWriter) -> None:
        """Tokenize and invert the strings of entities."""
        fields = self._fields
        attributes = list(dict.fromkeys([field.attribute for field in fields]))  # a reader needs distinct names
        columns = text_reader(attributes).scan([]).columns
        numbered = [_TermIds(field.analyzer) for field in fields]
        found, lengths = [array("I") for _ in fields], [array("I") for _ in fields]
        for page in pages:
            texts = dict(zip(attributes, columns(page), strict=True))
            for field, term_ids, words, counts in zip(fields, numbered, found, lengths, strict=True):
                for text in texts[field.attribute]:
                    before = len(words)
                    if text != _NULL:
                        for string in strings_in(_value(text)):
                            words.extend(chain.from_iterable(map(term_ids.__getitem__, tokenize(string))))
                    counts.append(len(words) - before)
        for term_ids, words, counts in zip(numbered, found, lengths, strict=True):
            _write(_invert(np.frombuffer(words, np.uint32), np.frombuffer(counts, np.uint32), [*term_ids.by_term]), out)

    def merge(self, parts: Sequence[tuple[TextSegment, Rows]], out: SectionWriter) -> None:
        """Renumber and combine postings."""
        for field in self._fields:
            _write(_merge_field([(segment.fields[field], rows) for segment, rows in parts]), out)

    def open(self, sections: Sequence[Buffer]) -> TextSegment:
        """Return the inverted indexes of a segment."""
        fields = {}
        for at, field in enumerate(self._fields):
            lengths, starts, rows, counts, terms = sections[at * _SECTIONS : (at + 1) * _SECTIONS]
            postings = Postings(np.frombuffer(rows, np.uint32), np.frombuffer(counts, np.uint32))
            fields[field] = FieldIndex(
                np.frombuffer(lengths, np.uint32), np.frombuffer(starts, np.int64), postings, terms
            )
        return TextSegment(len(fields[self._fields[0]].lengths), fields)


def _write(words: FieldIndex, out: SectionWriter) -> None:
    for numbers in (words.lengths, words.starts.astype(np.int64), *words.postings):
        out.add([numbers.tobytes()])
    out.add([words.terms_json])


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


def _merge_field(parts: Sequence[tuple[FieldIndex, Rows]]) -> FieldIndex:
    numbers: dict[str, int] = {}
    posting_keys, counts, first = [], [], 0
    for words, rows in parts:
        moved = np.full(len(words.lengths), -1)
        moved[rows] = np.arange(first, first := first + len(rows))
        renumbered = np.array([numbers.setdefault(word, len(numbers)) for word in words.term_ids], np.int64)
        to = moved[words.postings.rows]
        keep = to >= 0
        posting_keys.append((np.repeat(renumbered, np.diff(words.starts))[keep] << _ROW_BITS) | to[keep])
        counts.append(words.postings.counts[keep])
    all_keys, lengths = np.concatenate(posting_keys), np.concatenate([words.lengths[rows] for words, rows in parts])
    order = np.argsort(all_keys, kind="stable")
    return _field_index(all_keys[order], np.concatenate(counts)[order], lengths, list(numbers))
