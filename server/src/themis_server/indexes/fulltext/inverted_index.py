"""The contents of a full-text index segment: an inverted index of each field, which is an attribute with an analyzer.

A field has five sections, which a search uses as they are mapped:

    postings   a row and the term's frequency in it, 4 bytes each; ordered by term, then by row
    terms      the digest of each term, sorted
    starts     8 bytes each: where each term's postings start, and the end
    lengths    4 bytes each: the number of terms in each row
    totals     8 bytes each: the number of rows with a term, and the sum of the lengths

Building and merging hold a bounded number of postings in memory.
"""

from __future__ import annotations

from array import array
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from hashlib import blake2b
from itertools import chain, islice, pairwise
from typing import Any, Final, NamedTuple

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.derived_files import Buffer
from themis_server.indexes.fulltext.analyzers import IDENTITY, strings_in, term_cache, tokenize
from themis_server.indexes.paths import PathReader
from themis_server.indexes.segments import Keys, RowMask, Rows, SectionWriter

_SECTIONS: Final = 5
_ROW_BITS: Final = 32
_ROW_MASK: Final = (1 << _ROW_BITS) - 1
_NULL: Final = b"null"
_TERM_BYTES: Final = 16
_TERM: Final = np.dtype(f"S{_TERM_BYTES}")
_POSTINGS_MAX: Final = 500_000
"""About this many postings are sorted at a time."""

IntArray = npt.NDArray[np.integer[Any]]
_value: Final = msgspec.json.Decoder().decode


class Field(NamedTuple):
    """The name of an attribute path, and the analyzer that tokenizes its strings."""

    attribute: str
    analyzer: str


@lru_cache(maxsize=1 << 16)
def term_digest(term: str) -> bytes:
    """Return what stands for a term in the dictionary. Digests have one size, and are spread evenly."""
    return blake2b(term.encode(errors="surrogatepass"), digest_size=_TERM_BYTES - 1).digest() + b"\1"


def term_range(term: str) -> Keys:
    """Return the bounds between which only this term's digest lies."""
    digest = term_digest(term)
    return np.frombuffer(digest + digest[:-1] + b"\2", _TERM)


class FieldIndex:
    """The term dictionary and postings of one field."""

    def __init__(self, sections: Sequence[Buffer]) -> None:
        postings, terms, starts, lengths, totals = sections
        self.postings: IntArray = np.frombuffer(postings, np.uint32).reshape(-1, 2)
        self.terms: Keys = np.frombuffer(terms, _TERM)
        self.starts: IntArray = np.frombuffer(starts, np.int64)
        self.lengths: IntArray = np.frombuffer(lengths, np.uint32)
        documents, tokens = np.frombuffer(totals, np.int64).tolist()
        self._totals: tuple[int, int] = documents, tokens
        self._last: tuple[RowMask | None, int, int] = None, documents, tokens

    def find(self, bounds: Keys) -> IntArray:
        """Return the postings of a term, given its `term_range`."""
        start, end = self.starts[self.terms.searchsorted(bounds)].tolist()
        return self.postings[start:end]

    def totals(self, live: RowMask | None) -> tuple[int, int]:
        """Return how many live rows have a term, and the sum of their lengths. Adjusts the previous answer."""
        if live is None:
            return self._totals
        before, documents, tokens = self._last
        if live is not before:
            changed = (~live if before is None else before != live).nonzero()[0]
            signed = np.where(live[changed], 1, -1) * self.lengths[changed]
            documents, tokens = documents + int(np.sign(signed).sum()), tokens + int(signed.sum())
            self._last = live, documents, tokens
        return documents, tokens


TextSegment = dict[Field, FieldIndex]


class _Inverter(dict[str, list[int]]):
    """Inverts one field of consecutive rows. Maps a word to the ids of its terms, assigning ids on first use."""

    def __init__(self, analyzer: str) -> None:
        super().__init__()
        self._terms = None if analyzer == IDENTITY else term_cache(analyzer)
        self._ids: dict[str, int] = {}
        self._lengths = array("I")
        self.tokens = array("I")

    def __missing__(self, word: str) -> list[int]:
        terms = (word,) if self._terms is None else self._terms[word]
        numbers = self[word] = [self._ids.setdefault(term, len(self._ids)) for term in terms]
        return numbers

    def add(self, texts: Iterable[bytes]) -> None:
        """Add a row for each JSON value."""
        tokens = self.tokens
        for text in texts:
            before = len(tokens)
            if text != _NULL:
                for string in strings_in(_value(text)):
                    words = [string] if self._terms is None else tokenize(string)
                    tokens.extend(chain.from_iterable(map(self.__getitem__, words)))
            self._lengths.append(len(tokens) - before)

    def sections(self) -> list[bytes]:
        """Return the sections of the field."""
        terms = np.frombuffer(b"".join(map(term_digest, self._ids)), _TERM)
        order, lengths = terms.argsort(), np.frombuffer(self._lengths, np.uint32)
        keys: IntArray = order.argsort()[np.frombuffer(self.tokens, np.uint32)] << _ROW_BITS
        keys |= np.arange(len(lengths)).repeat(lengths)
        keys, counts = count_distinct(keys)
        postings = np.empty((len(keys), 2), np.uint32)
        postings[:, 0], postings[:, 1] = keys & _ROW_MASK, counts
        starts = keys.searchsorted(np.arange(len(terms) + 1) << _ROW_BITS)
        return [postings.tobytes(), terms[order].tobytes(), *_closing_sections(starts, lengths)]


def count_distinct(numbers: IntArray, *, has_runs: bool = False) -> tuple[IntArray, IntArray]:
    """Sort an array in place; return its distinct numbers and their counts. For few, far cheaper than `np.unique`."""
    numbers.sort(kind="stable" if has_runs else None)
    is_edge = np.ones(len(numbers) + 1, np.bool_)
    np.not_equal(numbers[1:], numbers[:-1], out=is_edge[1:-1])
    edges = is_edge.nonzero()[0]
    return numbers[edges[:-1]], edges[1:] - edges[:-1]


def _closing_sections(starts: IntArray, lengths: IntArray) -> list[bytes]:
    totals = array("q", [int(np.count_nonzero(lengths)), int(lengths.sum(dtype=np.int64))])
    return [starts.tobytes(), lengths.tobytes(), totals.tobytes()]


def field_names(fields: Iterable[Field]) -> tuple[str, ...]:
    """Return the names of the fields of an index."""
    return tuple(sorted({f"{field.analyzer}:{field.attribute}" for field in fields}))


class TextFormat:
    """A `SegmentFormat` for inverted indexes."""

    def __init__(self, names: Sequence[str]) -> None:
        """`names` is a result of `field_names`."""
        self._fields = [Field(attribute, analyzer) for analyzer, attribute in [name.split(":", 1) for name in names]]
        self.attributes = list(dict.fromkeys([field.attribute for field in self._fields]))

    def build(self, pages: Iterable[Sequence[bytes]], out: SectionWriter) -> None:
        """Tokenize and invert the strings of entities. Many are inverted in runs, which are spooled and merged."""
        runs = self._runs(pages)
        head = list(islice(runs, 2))
        if len(head) == 1:
            for section in head[0]:
                out.add([section])
            return
        ends = [0]

        def sections() -> Iterator[bytes]:
            for section in chain.from_iterable(chain(head, runs)):
                yield section + bytes(-len(section) % _TERM_BYTES)
                ends.append(ends[-1] + len(section))
                ends.append(ends[-1] + -len(section) % _TERM_BYTES)

        spooled = memoryview(out.spool(sections()))
        stored = [spooled[start:end] for start, end in zip(ends[:-1:2], ends[1::2], strict=True)]
        size = _SECTIONS * len(self._fields)
        opened = [self.open(stored[at : at + size]) for at in range(0, len(stored), size)]
        self.merge([(run, np.arange(len(run[self._fields[0]].lengths))) for run in opened], out)

    def _runs(self, pages: Iterable[Sequence[bytes]]) -> Iterator[list[bytes]]:
        """Yield the sections of consecutive parts of the entities; at least one, which may have no rows."""
        columns, pages, is_full = PathReader(self.attributes).columns, iter(pages), True
        while is_full:
            inverters, is_full = [_Inverter(field.analyzer) for field in self._fields], False
            for page in pages:
                texts = dict(zip(self.attributes, columns(page), strict=True))
                for field, inverter in zip(self._fields, inverters, strict=True):
                    inverter.add(texts[field.attribute])
                if is_full := sum([len(inverter.tokens) for inverter in inverters]) >= _POSTINGS_MAX:
                    break
            yield [section for inverter in inverters for section in inverter.sections()]

    def merge(self, parts: Sequence[tuple[TextSegment, Rows]], out: SectionWriter) -> None:
        """Renumber and combine postings."""
        moves, first = [], 0
        for segment, rows in parts:
            moves.append(np.full(len(segment[self._fields[0]].lengths), _ROW_MASK, np.uint32))
            moves[-1][rows] = np.arange(first, first := first + len(rows))
        for field in self._fields:
            lengths = np.concatenate([segment[field].lengths[rows] for segment, rows in parts])
            _merge_field([segment[field] for segment, _ in parts], moves, lengths, out)

    def open(self, sections: Sequence[Buffer]) -> TextSegment:
        """Return the inverted indexes of a segment."""
        return {
            field: FieldIndex(sections[at * _SECTIONS : (at + 1) * _SECTIONS]) for at, field in enumerate(self._fields)
        }


def _merge_field(parts: Sequence[FieldIndex], moves: Sequence[Rows], lengths: IntArray, out: SectionWriter) -> None:
    """Write a field, one range of digests at a time. `moves` has the new number of each row, or `_ROW_MASK`."""
    steps = sum([len(part.postings) for part in parts]) // _POSTINGS_MAX + 1
    bounds = np.array([((step << 64) // steps).to_bytes(8) for step in range(steps)] + [b"\xff" * _TERM_BYTES], _TERM)
    ranges = [pairwise(part.terms.searchsorted(bounds).tolist()) for part in parts]
    terms: list[Buffer] = []
    sizes: list[IntArray] = [np.zeros(1, np.int64)]

    def postings() -> Iterator[bytes]:
        for spans in zip(*ranges, strict=True):
            merged, digests, counts = _merge_terms(parts, moves, spans)
            terms.append(digests.tobytes())
            sizes.append(counts)
            yield merged.tobytes()

    out.add(postings())
    out.add(terms)
    for section in _closing_sections(np.concatenate(sizes).cumsum(), lengths):
        out.add([section])


def _merge_terms(
    parts: Sequence[FieldIndex], moves: Sequence[Rows], spans: Sequence[tuple[int, int]]
) -> tuple[IntArray, Keys, IntArray]:
    """Merge a span of each part's terms; return the postings, the terms that still have some, and how many."""
    digests, sizes, pieces = [], [], []
    for part, moved, (first, end) in zip(parts, moves, spans, strict=True):
        starts = part.starts[first : end + 1]
        piece = part.postings[starts[0] : starts[-1]].copy()
        piece[:, 0] = moved[piece[:, 0]]
        digests.append(part.terms[first:end])
        sizes.append(starts[1:] - starts[:-1])
        pieces.append(piece)
    terms, numbers = np.unique(np.concatenate(digests), return_inverse=True)
    postings = np.concatenate(pieces)
    kept = (postings[:, 0] != _ROW_MASK).nonzero()[0]
    numbers = numbers.repeat(np.concatenate(sizes))[kept]
    counts = np.bincount(numbers, minlength=len(terms))
    return postings.take(kept[numbers.argsort(kind="stable")], axis=0), terms[counts > 0], counts[counts > 0]
