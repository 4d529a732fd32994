"""Full-text search in the segments of an inverted index. Its cost follows the postings of the query's terms.

Rows are numbered through all segments, and statistics count only live rows, so no score depends on the segments.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import accumulate, chain
from math import inf
from typing import Final, NamedTuple

import numpy as np

from themis_server.indexes.fulltext.inverted_index import Field, IntArray, TextSegment, count_distinct, term_range
from themis_server.indexes.segments import Keys, Part, Rows, key_list, sorted_keys
from themis_server.indexes.vector.ranking import Ranking, pages
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.store import AllOf, ColumnBatch, TermMatch, TermWeight, TextQuery
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage.pages import KeyReader, Pair, entities_at, paged
from themis_server.worker.row_mask import FindColumns, SearchMask

_MATCHED_FRACTION_MAX: Final = 0.1
"""If a larger fraction of the collection matches, a full scan is faster."""
_FIRST_BATCH: Final = 10
"""The size of the first batch of best matches; later batches double."""
_UNRANKED_BATCH: Final = 32
"""The same for matches that are unranked or tied; later batches quadruple."""
_SCORE_TOLERANCE: Final = 1e-9
"""The rounding error that summation order can cause, relative to the highest score."""


class Postings(NamedTuple):
    """The live rows that contain a term, in ascending order; its frequency in each; and their lengths."""

    rows: IntArray
    counts: IntArray
    lengths: IntArray


_NONE: Final = np.empty(0, np.int64)


class MergedTextIndex:
    """The inverted index of a collection as of a query's snapshot."""

    def __init__(self, parts: Sequence[Part[TextSegment]], snapshot: KeyReader, postings_max: float = inf) -> None:
        """A search that reads more than `postings_max` postings raises `NeedsWorker`."""
        self.parts = parts
        self._view = snapshot
        self._segments = [part.segment for part in parts]
        self._firsts = list(accumulate([len(part.segment) for part in parts], initial=0))
        self._postings_left = postings_max
        self._postings: dict[tuple[Field, str], Postings] = {}

    def counts(self, field: Field) -> FieldStatistics:
        """Return the term statistics of a field."""
        return FieldStatistics(self, field)

    def postings(self, field: Field, term: str) -> Postings:
        """Return the postings of a term in all segments."""
        if (known := self._postings.get((field, term))) is not None:
            return known
        bounds, pieces = term_range(term), []
        for (segment, live), first in zip(self.parts, self._firsts, strict=False):
            words = segment.content[field]
            if not len(found := words.find(bounds)):
                continue
            self._postings_left -= len(found)
            if self._postings_left < 0:
                raise NeedsWorker
            if live is not None:
                found = found.compress(live.take(found[:, 0]), axis=0)
            rows = found[:, 0].astype(np.int64)
            pieces.append((rows + first, found[:, 1], words.lengths.take(rows)))
        columns = map(np.concatenate, zip(*pieces, strict=True)) if pieces else [_NONE] * 3
        known = self._postings[field, term] = Postings(*columns)
        return known

    def pages(
        self, wanted: TextQuery, formula: RelevanceFormula | None, weights: Sequence[TermWeight], mask: SearchMask
    ) -> Iterator[Iterable[Pair]] | None:
        """Implement `query.store.Store.fulltext_search`."""
        found = self._matching(wanted)
        if mask.has_keys and len(found):
            listed = np.concatenate(
                [
                    part.live_rows() + first
                    for part, first in zip(mask.restricted(self.parts), self._firsts, strict=False)
                ]
            )
            found = np.intersect1d(found, listed, assume_unique=True)
        if formula is not None:
            return self._ranked(found, formula, weights, mask)
        if len(found) > _MATCHED_FRACTION_MAX * self._firsts[-1] and not mask.has_predicates:
            return None
        batches = (self._entities(mask, keys) for keys in _growing(self._keys(found)))
        return paged(chain.from_iterable(batches))

    def columns(self, wanted: TextQuery, names: Sequence[str], find: FindColumns) -> Iterator[ColumnBatch] | None:
        """Implement `query.store.Store.fulltext_columns`."""
        found = self._matching(wanted)
        if not names or not len(found):
            return iter([ColumnBatch(len(found), [[] for _ in names])])
        columns = find(tuple(names))
        return None if columns is None else columns.batches_at(self._keys(found))

    def _matching(self, wanted: TextQuery) -> IntArray:
        """Return the rows that may match a text query, in ascending order."""
        if isinstance(wanted, TermMatch):
            attribute, analyzer, terms, least = wanted
            found = [self.postings(Field(attribute, analyzer), term).rows for term in terms]
        else:
            found = list(map(self._matching, wanted.of))
            least = len(found) if isinstance(wanted, AllOf) else 1
        if len(found) == least == 1:
            return found[0]
        rows, counts = count_distinct(np.concatenate(found), has_runs=True)
        return rows[counts >= least]

    def _ranked(
        self, found: IntArray, formula: RelevanceFormula, weights: Sequence[TermWeight], mask: SearchMask
    ) -> Iterator[Iterable[Pair]]:
        if not len(found):
            return
        scores = np.zeros(len(found))
        for attribute, analyzer, term, boost, totals in weights:
            field = Field(attribute, analyzer)
            rows, counts, lengths = self.postings(field, term)
            if not len(rows):
                continue
            local = self.counts(field)
            documents, tokens, frequency = totals or (local.document_count, local.token_count, len(rows))
            weight, average = boost * formula.weight(documents, frequency), tokens / documents
            added = formula.score(weight, counts.astype(np.float64), lengths.astype(np.float64), average)
            if rows is found:
                scores += added
            else:
                at = found[:-1].searchsorted(rows)
                scores += np.bincount(at, added * (found[at] == rows), len(found))
        ranking = Ranking(_FIRST_BATCH)
        ranking.add(scores, _SCORE_TOLERANCE * float(np.abs(scores).max()))
        for positions in pages(ranking):
            if not mask.splits_ties or len(positions) <= _UNRANKED_BATCH:
                yield self._entities(mask, self._keys(found[positions]))
                continue
            # A page extends to the end of a tie, which may hold a large part of the collection.
            is_tied = scores[positions] == scores[positions].min()
            for keys in (self._keys(found[positions[~is_tied]]), *_growing(self._keys(found[positions[is_tied]]))):
                yield self._entities(mask, keys)

    def _keys(self, rows: Rows) -> Keys:
        return sorted_keys(self._segments, rows)

    def _entities(self, mask: SearchMask, keys: Keys) -> Iterator[Pair]:
        return entities_at(self._view, key_list(mask.select(keys)))


def _growing(keys: Keys) -> Iterator[Keys]:
    start, size = 0, _UNRANKED_BATCH
    while start < len(keys):
        yield keys[start : start + size]
        start, size = start + size, 4 * size


class FieldStatistics:
    """A `query.store.TermStatistics`."""

    def __init__(self, index: MergedTextIndex, field: Field) -> None:
        self._index = index
        self._field = field
        totals = [segment.content[field].totals(live) for segment, live in index.parts]
        self.document_count = sum([documents for documents, _ in totals])
        self.token_count = sum([tokens for _, tokens in totals])

    def document_frequency(self, term: str) -> int:
        """Return the number of documents that contain a term."""
        return len(self._index.postings(self._field, term).rows)


def fields_of(wanted: TextQuery) -> Iterator[Field]:
    """Yield the fields that a text query searches."""
    if isinstance(wanted, TermMatch):
        yield Field(wanted.attribute, wanted.analyzer)
    else:
        for part in wanted.of:
            yield from fields_of(part)
