"""Full-text search in the segments of an inverted index."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, Final

import numpy as np

from themis_server.indexes.fulltext.inverted_index import Field, TextSegment
from themis_server.indexes.segments import Part, RowMask, key_list
from themis_server.indexes.vector.ranking import Ranking, pages
from themis_server.query.store import AllOf, AnyOf, TermMatch, TermWeight, TextQuery
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage.pages import KeyReader, Pair, entities_at, paged

_MATCHED_FRACTION_MAX: Final = 0.1
"""If a larger fraction of the collection matches, a full scan is faster."""
_FIRST_BATCH: Final = 64
"""The size of the first batch of best matches; later batches grow."""
_SCORE_TOLERANCE: Final = 1e-9
"""The rounding error that summation order can cause, relative to the highest score."""
Pairs = list[tuple[bytes, bytes]]


class MergedTextIndex:
    """The inverted index of a collection as of a query's snapshot."""

    def __init__(self, parts: Sequence[Part[TextSegment]], snapshot: KeyReader) -> None:
        self._view = snapshot
        self._segments = [part.segment for part in parts]
        self.parts = [(one.content, np.ones(len(one), np.bool_) if live is None else live) for one, live in parts]
        """The segments, each with a mask of its live rows."""

    def _read(self, storage_keys: Sequence[bytes]) -> Iterator[Pairs]:
        return paged(entities_at(self._view, list(storage_keys)))

    def counts(self, field: Field) -> FieldStatistics:
        """Return the term statistics of a field."""
        return FieldStatistics(self.parts, field)

    def pages(
        self, wanted: TextQuery, formula: RelevanceFormula | None, weights: Sequence[TermWeight]
    ) -> Iterator[Iterable[Pair]] | None:
        """Implement `query.store.Store.fulltext_search`."""
        found = [np.flatnonzero(_matching_rows(segment, wanted) & live) for segment, live in self.parts]
        if formula is None:
            if sum(map(len, found)) > _MATCHED_FRACTION_MAX * sum([int(live.sum()) for _, live in self.parts]):
                return None
            return self._read(sorted([key for at, rows in enumerate(found) for key in self._keys(at, rows)]))
        return self._ranked(found, formula, weights)

    def _ranked(
        self, found: Sequence[Any], formula: RelevanceFormula, weights: Sequence[TermWeight]
    ) -> Iterator[Iterable[Pair]]:
        scores = [np.zeros(segment.rows) for segment, _ in self.parts]
        for attribute, analyzer, word, boost in weights:
            field = Field(attribute, analyzer)
            counts = self.counts(field)
            if not counts.document_count:
                continue
            weight, average = (
                boost * formula.weight(counts.document_count, counts.document_frequency(word)),
                counts.token_count / counts.document_count,
            )
            for (segment, _), added in zip(self.parts, scores, strict=True):
                words = segment.fields[field]
                postings = words.find(word)
                lengths = words.lengths[postings.rows].astype(np.float64)
                added[postings.rows] += formula.score(weight, postings.counts.astype(np.float64), lengths, average)
        of_found = np.concatenate([added[rows] for added, rows in zip(scores, found, strict=True)])
        segment_of = np.repeat(np.arange(len(found)), [len(rows) for rows in found])
        rows = np.concatenate(found)
        ranking = Ranking(_FIRST_BATCH)
        ranking.add(of_found, _SCORE_TOLERANCE * float(np.abs(of_found).max(initial=0)))
        for positions in pages(ranking):
            page_keys = [
                key for at in range(len(found)) for key in self._keys(at, rows[positions[segment_of[positions] == at]])
            ]
            yield entities_at(self._view, sorted(page_keys))

    def _keys(self, part: int, rows: Any) -> list[bytes]:
        """Return the keys of rows of a segment."""
        return key_list(self._segments[part].keys_at(rows))


class FieldStatistics:
    """A `query.store.TermStatistics`."""

    def __init__(self, parts: Sequence[tuple[TextSegment, RowMask]], field: Field) -> None:
        self._parts = [(segment.fields[field], live) for segment, live in parts]
        lengths = [words.lengths[live] for words, live in self._parts]
        self.document_count = sum([int(np.count_nonzero(values)) for values in lengths])
        self.token_count = sum([int(values.sum(dtype=np.int64)) for values in lengths])

    def document_frequency(self, term: str) -> int:
        """Return the number of documents that contain a term."""
        return sum([int(np.count_nonzero(live[words.find(term).rows])) for words, live in self._parts])


def _matching_rows(segment: TextSegment, wanted: TextQuery) -> RowMask:
    """Return a mask of the rows that may match a text query."""
    match wanted:
        case TermMatch(attribute, analyzer, values, least):
            words = segment.fields[Field(attribute, analyzer)]
            found = np.zeros(segment.rows, np.uint32)
            for word in values:
                found[words.find(word).rows] += 1
            return found >= least
        case AllOf(parts) | AnyOf(parts):
            joined = np.logical_and if isinstance(wanted, AllOf) else np.logical_or
            met: RowMask = joined.reduce([_matching_rows(segment, part) for part in parts])
            return met


def fields_of(wanted: TextQuery) -> Iterator[Field]:
    """Yield the fields that a text query searches."""
    if isinstance(wanted, TermMatch):
        yield Field(wanted.attribute, wanted.analyzer)
    else:
        for part in wanted.of:
            yield from fields_of(part)
