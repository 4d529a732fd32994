"""The contents of a full-text index segment: an inverted index of each field, which is an attribute with an analyzer.

A field has seven sections, which a search uses as they are mapped:

    postings          a row and the term's frequency in it, 4 bytes each; ordered by term, then by row
    positions         4 bytes each: for each posting, its positions in the row, with lengths as in `word_parts`
    dictionary        a finite state transducer from each term to its ordinal
    starts            8 bytes each: where each term's postings start, and the end
    position starts   the same for the positions
    lengths           4 bytes each: the number of terms in each row
    totals            8 bytes each: the number of rows with a term, and the sum of the lengths

Building and merging hold a bounded number of postings in memory.
"""

from __future__ import annotations

from array import array
from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from hashlib import blake2b
from itertools import chain, islice, pairwise
from typing import Any, Final, NamedTuple

import msgspec
import numpy as np
import numpy.typing as npt
from cachetools import LRUCache

from themis_server.indexes.derived_files import Buffer
from themis_server.indexes.fulltext.analyzers import IDENTITY, is_unstemmed, strings_in, term_cache, tokenize
from themis_server.indexes.fulltext.terms import PATTERN_LENGTH_MAX, TermDictionary, TermPattern
from themis_server.indexes.fulltext.word_parts import LENGTH_BITS, is_plain, parts_of
from themis_server.indexes.paths import PathReader
from themis_server.indexes.segments import RowMask, Rows, SectionWriter

_SECTIONS: Final = 7
_ROW_BITS: Final = 32
_ROW_MASK: Final = (1 << _ROW_BITS) - 1
_NULL: Final = b"null"
_ALIGNMENT: Final = 8
_TERM_LENGTH_MAX: Final = 2 * PATTERN_LENGTH_MAX
"""No pattern looks further into a term, so the dictionary has a digest of the rest."""
_CACHED_PATTERNS_MAX: Final = 512
_CACHED_ORDINALS_MAX: Final = 256
_POSTINGS_MAX: Final = 500_000
"""About this many postings or positions are sorted at a time."""

IntArray = npt.NDArray[np.integer[Any]]
_value: Final = msgspec.json.Decoder().decode


class Field(NamedTuple):
    """The name of an attribute path, and the analyzer that tokenizes its strings."""

    attribute: str
    analyzer: str


def _dictionary_key(term: str) -> str:
    if len(term) <= _TERM_LENGTH_MAX:
        return term
    return term[:_TERM_LENGTH_MAX] + blake2b(term.encode(errors="surrogatepass"), digest_size=16).hexdigest()


class FieldIndex:
    """The term dictionary, postings and positions of one field."""

    def __init__(self, sections: Sequence[Buffer]) -> None:
        postings, positions, dictionary, starts, position_starts, lengths, totals = sections
        self.postings: IntArray = np.frombuffer(postings, np.uint32).reshape(-1, 2)
        self.positions: IntArray = np.frombuffer(positions, np.uint32)
        self.terms = TermDictionary(dictionary)
        self.starts: IntArray = np.frombuffer(starts, np.int64)
        self.position_starts: IntArray = np.frombuffer(position_starts, np.int64)
        self.lengths: IntArray = np.frombuffer(lengths, np.uint32)
        documents, tokens = np.frombuffer(totals, np.int64).tolist()
        self._similar = LRUCache[tuple[str, int, bool], IntArray](_CACHED_PATTERNS_MAX)
        """Each keystroke in a search box repeats the earlier words, whose typos take longest to find."""
        self._totals: tuple[int, int] = documents, tokens
        self._last: tuple[RowMask | None, int, int] = None, documents, tokens

    def ordinals(self, term: str | TermPattern) -> Sequence[int] | IntArray:
        """Return the ascending ordinals of a term, or of all terms that match a pattern."""
        if isinstance(term, str):
            at = self.terms.find(_dictionary_key(term))
            return () if at is None else (at,)
        if not term.edits:
            return range(*self.terms.prefix_range(term.text)) if term.is_prefix else self.ordinals(term.text)
        if (found := self._similar.get(key := (term.text, term.edits, term.is_prefix))) is None:
            found = np.frombuffer(self.terms.accepted(term.automaton), np.uint32)
            if len(found) <= _CACHED_ORDINALS_MAX:
                self._similar[key] = found
        return found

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


class _Inverter(dict[str, int]):
    """Inverts the strings at one path of consecutive rows. Maps a word to its id, assigning ids on first use."""

    def __init__(self, *, splits_words: bool) -> None:
        super().__init__()
        self._splits_words = splits_words
        self._ends = array("q", [0])
        self.words = array("I")
        """The ids of the words. A 0 follows each string, so that no phrase continues in the next."""

    def __missing__(self, word: str) -> int:
        number = self[word] = len(self) + 1
        return number

    def add(self, texts: Iterable[bytes]) -> None:
        """Add a row for each JSON value."""
        words = self.words
        for text in texts:
            if text != _NULL:
                for string in strings_in(_value(text)):
                    words.extend(map(self.__getitem__, tokenize(string) if self._splits_words else [string]))
                    words.append(0)
            self._ends.append(len(words))

    def sections(self, analyzer: str) -> list[bytes]:
        """Return the sections of a field."""
        by_word = list(zip(self) if analyzer == IDENTITY else map(term_cache(analyzer).__getitem__, self))
        ids: dict[str, int] = {}
        term_ids = [ids.setdefault(term, len(ids)) for terms in by_word for term in terms]
        dictionary, ordinals = TermDictionary.build(list(map(_dictionary_key, ids)))
        term_counts, words = np.array([0, *map(len, by_word)]), np.frombuffer(self.words, np.uint32)
        repeats, ends = term_counts[words], np.frombuffer(self._ends, np.int64)
        terms = np.frombuffer(ordinals, np.uint32)[term_ids].astype(np.int64)
        firsts = term_counts.cumsum() - term_counts
        entries = ranges(firsts[words], repeats)
        keys = terms[entries] << _ROW_BITS | np.arange(len(entries))
        keys.sort()  # by term, then by row and position
        offsets = keys & _ROW_MASK
        word_at = np.arange(len(words)).repeat(repeats)[offsets]
        rows = np.arange(len(ends) - 1).repeat(ends[1:] - ends[:-1])[word_at]
        pairs, counts = count_runs(keys - offsets + rows)
        postings = np.empty((len(pairs), 2), np.uint32)
        postings[:, 0], postings[:, 1] = pairs & _ROW_MASK, counts
        bounds, lengths = np.arange(len(ids) + 1) << _ROW_BITS, np.bincount(rows, minlength=len(ends) - 1)
        widths, within = np.ones(len(term_counts), np.int64), np.zeros(len(terms), np.int64)
        for word, number in self.items() if is_unstemmed(analyzer) else ():
            if not is_plain(word):
                parts, widths[number] = parts_of(word)
                first = firsts[number]
                within[first : first + len(parts)] = [(one.position << LENGTH_BITS) + one.length - 1 for one in parts]
        starts = np.concatenate([[0], widths[words].cumsum()])
        positions = ((starts[word_at] - starts[ends][rows]) << LENGTH_BITS) + within[entries[offsets]]
        closing = _closing_sections(pairs.searchsorted(bounds), keys.searchsorted(bounds), lengths.astype(np.uint32))
        return [postings.tobytes(), positions.astype(np.uint32).tobytes(), dictionary, *closing]


def ranges(starts: IntArray, sizes: IntArray) -> IntArray:
    """Return the concatenation of the ranges that have these starts and sizes."""
    offsets = (starts - sizes.cumsum(dtype=np.int64) + sizes).repeat(sizes)
    return np.asarray(offsets + np.arange(len(offsets)))


def count_distinct(numbers: IntArray, *, has_runs: bool = False) -> tuple[IntArray, IntArray]:
    """Sort an array in place; return its distinct numbers and their counts. For few, far cheaper than `np.unique`."""
    numbers.sort(kind="stable" if has_runs else None)
    return count_runs(numbers)


def count_runs(numbers: IntArray) -> tuple[IntArray, IntArray]:
    """Return the distinct numbers of a sorted array, and their counts."""
    is_edge = np.ones(len(numbers) + 1, np.bool_)
    np.not_equal(numbers[1:], numbers[:-1], out=is_edge[1:-1])
    edges = is_edge.nonzero()[0]
    return numbers[edges[:-1]], edges[1:] - edges[:-1]


def _closing_sections(starts: IntArray, position_starts: IntArray, lengths: IntArray) -> list[bytes]:
    totals = array("q", [int(np.count_nonzero(lengths)), int(lengths.sum(dtype=np.int64))])
    return [starts.tobytes(), position_starts.tobytes(), lengths.tobytes(), totals.tobytes()]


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
                yield section + bytes(-len(section) % _ALIGNMENT)
                ends.append(ends[-1] + len(section))
                ends.append(ends[-1] + -len(section) % _ALIGNMENT)

        spooled = memoryview(out.spool(sections()))
        stored = [spooled[start:end] for start, end in zip(ends[:-1:2], ends[1::2], strict=True)]
        size = _SECTIONS * len(self._fields)
        opened = [self.open(stored[at : at + size]) for at in range(0, len(stored), size)]
        self.merge([(run, np.arange(len(run[self._fields[0]].lengths))) for run in opened], out)

    def _runs(self, pages: Iterable[Sequence[bytes]]) -> Iterator[list[bytes]]:
        """Yield the sections of consecutive parts of the entities; at least one, which may have no rows."""
        columns, pages, is_full = PathReader(self.attributes).columns, iter(pages), True
        sources = [(attribute, analyzer != IDENTITY) for attribute, analyzer in self._fields]
        while is_full:
            inverters, is_full = {source: _Inverter(splits_words=source[1]) for source in sources}, False
            for page in pages:
                texts = dict(zip(self.attributes, columns(page), strict=True))
                for (attribute, _), inverter in inverters.items():
                    inverter.add(texts[attribute])
                if is_full := sum([len(inverters[source].words) for source in sources]) >= _POSTINGS_MAX:
                    break
            pairs = zip(self._fields, sources, strict=True)
            yield [section for field, source in pairs for section in inverters[source].sections(field.analyzer)]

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
    """Write a field, one range of terms at a time. `moves` has the new number of each row, or `_ROW_MASK`."""
    sizes = list(map(_kept_sizes, parts, moves))
    dictionary, renumbered = TermDictionary.merge(
        [(part.terms, (kept[0] > 0).tobytes()) for part, kept in zip(parts, sizes, strict=True)]
    )
    ordinals = [np.frombuffer(one, np.uint32) for one in renumbered]
    starts = np.zeros((2, len(TermDictionary(dictionary)) + 1), np.int64)
    for new, kept in zip(ordinals, sizes, strict=True):
        starts[:, new[kept[0] > 0] + 1] += kept[:, kept[0] > 0]
    starts = starts.cumsum(axis=1)
    bounds = _chunk_bounds(starts.max(axis=0))
    chunks = list(zip(*[pairwise(new.searchsorted(bounds).tolist()) for new in ordinals], strict=True))
    merge = partial(_MergedChunk, parts, moves, ordinals)
    out.add(merge(spans).postings().tobytes() for spans in chunks)
    out.add(merge(spans).positions().tobytes() for spans in chunks)
    for section in (dictionary, *_closing_sections(starts[0], starts[1], lengths)):
        out.add([section])


def _chunk_bounds(starts: IntArray) -> list[int]:
    """Split the terms so that each range has about `_POSTINGS_MAX` of what starts at these offsets."""
    inner = starts.searchsorted(np.arange(_POSTINGS_MAX, starts[-1], _POSTINGS_MAX)).tolist()
    return sorted({0, *inner, len(starts) - 1})


def _kept_sizes(part: FieldIndex, moved: Rows) -> IntArray:
    """Return for each term the number of its postings in the rows that stay, and below it the sum of their counts."""
    sizes = np.zeros((2, len(part.terms)), np.int64)
    for first, end in pairwise(_chunk_bounds(part.starts)):
        rows, counts = part.postings[part.starts[first] : part.starts[end]].T
        is_kept, starts = moved[rows] != _ROW_MASK, part.starts[first:end] - part.starts[first]
        sizes[:, first:end] = np.add.reduceat([is_kept, counts * is_kept], starts, axis=1, dtype=np.int64)
    return sizes


class _MergedChunk:
    """A span of each part's terms, in their new order."""

    def __init__(
        self,
        parts: Sequence[FieldIndex],
        moves: Sequence[Rows],
        ordinals: Sequence[IntArray],
        spans: Sequence[tuple[int, int]],
    ) -> None:
        terms, pieces, self._positions = [], [], []
        for part, moved, new, (first, end) in zip(parts, moves, ordinals, spans, strict=True):
            starts = part.starts[first : end + 1]
            piece = part.postings[starts[0] : starts[-1]].copy()
            piece[:, 0] = moved[piece[:, 0]]
            pieces.append(piece)
            terms.append(new[first:end].repeat(starts[1:] - starts[:-1]))
            self._positions.append(part.positions[part.position_starts[first] : part.position_starts[end]])
        self._postings = np.concatenate(pieces)
        kept = (self._postings[:, 0] != _ROW_MASK).nonzero()[0]
        self._order = kept[np.concatenate(terms)[kept].argsort(kind="stable")]

    def postings(self) -> IntArray:
        return np.asarray(self._postings.take(self._order, axis=0))

    def positions(self) -> IntArray:
        counts = self._postings[:, 1].astype(np.int64)
        starts = counts.cumsum() - counts
        return np.concatenate(self._positions)[ranges(starts[self._order], counts[self._order])]
