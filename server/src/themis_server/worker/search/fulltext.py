"""Full-text search in the segments of an inverted index. Its cost follows the postings of the query's terms.

Rows are numbered through all segments, and statistics count only live rows, so no score depends on the segments.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import accumulate, chain
from math import inf
from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt

from themis_server.indexes.fulltext.inverted_index import Field, IntArray, TextSegment, count_distinct
from themis_server.indexes.fulltext.postings import PostingsReader, contains
from themis_server.indexes.fulltext.terms import Term
from themis_server.indexes.segments import Keys, Part, Rows, key_list, sorted_keys
from themis_server.indexes.vector.ranking import Ranking, pages
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.store import (
    AllOf,
    AnyOf,
    ColumnBatch,
    MatchBonus,
    NoneOf,
    TermMatch,
    TextQuery,
    TextWeight,
    term_matches,
)
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage.pages import KeyReader, Pair, entities_at, paged
from themis_server.worker.search.row_mask import FindColumns, SearchMask

_MATCHED_FRACTION_MAX: Final = 0.1
"""If a larger fraction of the collection matches, a full scan is faster."""
_FIRST_BATCH: Final = 10
"""The size of the first batch of best matches; later batches double."""
_WHOLE_PAGE_MAX: Final = 32
"""A larger page of the ranking is split at its last tie."""
_TIED_BATCH: Final = 16
_SCORE_TOLERANCE: Final = 1e-9
"""The rounding error that summation order can cause, relative to the highest score."""
_DENSE_FRACTION: Final = 1 / 16
"""From this fraction of all rows, an array with a place for every row beats sorting and binary search."""
_CACHED_POSTINGS_MAX: Final = 2_000_000


class Postings(NamedTuple):
    """The live rows that contain a term, in ascending order; its frequency in each; and their lengths."""

    rows: IntArray
    counts: IntArray
    lengths: IntArray


FloatArray = npt.NDArray[np.float64]
_NONE: Final = np.empty(0, np.int64)
_NO_POSTINGS: Final = Postings(_NONE, _NONE, _NONE)


class MergedTextIndex:
    """The inverted index of a collection as of a query's snapshot."""

    def __init__(self, parts: Sequence[Part[TextSegment]], snapshot: KeyReader, postings_max: float = inf) -> None:
        """A search that reads more than `postings_max` postings raises `NeedsWorker`."""
        self.parts = parts
        self._view = snapshot
        self._segments = [part.segment for part in parts]
        self._firsts = list(accumulate([len(part.segment) for part in parts], initial=0))
        self._postings_left = postings_max
        self._postings: dict[tuple[Field, Term], Postings] = {}
        self._readers: dict[Field, list[PostingsReader]] = {}
        self._cached = 0
        self._statistics: dict[Field, FieldStatistics] = {}

    def counts(self, field: Field) -> FieldStatistics:
        """Return the term statistics of a field."""
        if field not in self._statistics:
            self._statistics[field] = FieldStatistics(self, field)
        return self._statistics[field]

    def postings(self, field: Field, term: Term) -> Postings:
        """Return the postings of a term in all segments."""
        if (known := self._postings.get((field, term))) is not None:
            return known
        pieces = []
        if (readers := self._readers.get(field)) is None:
            readers = self._readers[field] = [PostingsReader(one.content[field], self._spend) for one in self._segments]
        for (segment, live), first, reader in zip(self.parts, self._firsts, readers, strict=False):
            if not len(found := reader.postings(term)):
                continue
            if live is not None:
                found = found.compress(live.take(found[:, 0]), axis=0)
            rows = found[:, 0].astype(np.int64)
            pieces.append((rows + first, found[:, 1], segment.content[field].lengths.take(rows)))
        columns = pieces[0] if len(pieces) == 1 else map(np.concatenate, zip(*pieces, strict=True))
        known = self._postings[field, term] = Postings(*columns) if pieces else _NO_POSTINGS
        self._cached += 1 + len(known.rows)
        return known

    def _spend(self, postings: int) -> None:
        self._postings_left -= postings
        if self._postings_left < 0:
            raise NeedsWorker

    def pages(
        self, wanted: TextQuery, formula: RelevanceFormula | None, weights: Sequence[TextWeight], mask: SearchMask
    ) -> Iterator[Iterable[Pair]] | None:
        """Implement `query.store.Store.fulltext_search`."""
        found = self._search(wanted)
        if mask.has_keys and len(found):
            found = np.intersect1d(found, self._live_rows(mask.restricted(self.parts)), assume_unique=True)
        if formula is not None:
            return self._ranked(found, formula, weights, mask)
        if len(found) > _MATCHED_FRACTION_MAX * self._firsts[-1] and not mask.has_predicates:
            return None
        batches = (entities_at(self._view, key_list(keys)) for keys in mask.selected(self._keys(found)))
        return paged(chain.from_iterable(batches))

    def columns(self, wanted: TextQuery, names: Sequence[str], find: FindColumns) -> Iterator[ColumnBatch] | None:
        """Implement `query.store.Store.fulltext_columns`."""
        found = self._search(wanted)
        if not len(found):
            return iter(())
        if not names:
            return iter([ColumnBatch(len(found), [[len(found)]])])
        if (columns := find(tuple(names))) is None:
            return None
        return columns.counted(None if len(found) == self._live_count() else self._keys(found))

    def _live_count(self) -> int:
        return sum([len(segment) if live is None else int(np.count_nonzero(live)) for segment, live in self.parts])

    def _search(self, wanted: TextQuery) -> IntArray:
        if self._cached > _CACHED_POSTINGS_MAX:
            self._postings, self._readers, self._cached = {}, {}, 0
        return self._matching(wanted)

    def _matching(self, wanted: TextQuery) -> IntArray:
        """Return the live rows that match a text query, in ascending order."""
        if isinstance(wanted, AnyOf):
            return self._union(list(map(self._matching, wanted.of)))
        if isinstance(wanted, TermMatch):
            attribute, analyzer, terms, least = wanted
            lists = [self.postings(Field(attribute, analyzer), term).rows for term in terms]
            if least == 1:
                return self._union(lists)
            rows, counts = count_distinct(np.concatenate(lists), has_runs=True)
            return rows[counts >= least]
        parts = sorted(wanted.of if isinstance(wanted, AllOf) else [wanted], key=lambda part: isinstance(part, NoneOf))
        if isinstance(parts[0], NoneOf):
            self._spend(self._firsts[-1])
            found = self._live_rows(self.parts)
        else:
            found = self._matching(parts.pop(0))
        for part in parts:
            if not len(found):
                break
            if isinstance(part, NoneOf):
                found = found[~contains(self._matching(AnyOf(part.of)), found)]
            else:
                found = found[contains(self._matching(part), found)]
        return found

    def _union(self, lists: Sequence[IntArray]) -> IntArray:
        lists = [rows for rows in lists if len(rows)]
        if len(lists) < 2:
            return lists[0] if lists else _NONE
        if sum(map(len, lists)) < _DENSE_FRACTION * self._firsts[-1]:
            return count_distinct(np.concatenate(lists), has_runs=True)[0]
        is_found = np.zeros(self._firsts[-1], np.bool_)
        for rows in lists:
            is_found[rows] = True
        return is_found.nonzero()[0]

    def _live_rows(self, parts: Sequence[Part[TextSegment]]) -> IntArray:
        return np.concatenate([_NONE, *[one.live_rows() + at for one, at in zip(parts, self._firsts, strict=False)]])

    def _scores(self, found: IntArray, formula: RelevanceFormula, weights: Sequence[TextWeight]) -> FloatArray:
        is_dense = len(found) >= _DENSE_FRACTION * self._firsts[-1]
        scores = np.zeros(self._firsts[-1] if is_dense else len(found))
        for rows, added in self._contributions(formula, weights):
            if is_dense:
                scores[rows] += added
            elif rows is found:
                scores += added
            else:
                at = found[:-1].searchsorted(rows)
                is_found = found[at] == rows
                scores[at[is_found]] += added[is_found]
        return scores[found] if is_dense else scores

    def _contributions(
        self, formula: RelevanceFormula, weights: Sequence[TextWeight]
    ) -> Iterator[tuple[IntArray, FloatArray]]:
        """Yield rows, and what a weight adds to their scores."""
        for weight in weights:
            if isinstance(weight, MatchBonus):
                rows = self._matching(weight.query)
                yield rows, np.full(len(rows), weight.boost)
                continue
            field = Field(weight.attribute, weight.analyzer)
            rows, counts, lengths = self.postings(field, weight.term)
            if len(rows):
                local = self.counts(field)
                documents, tokens, frequency = weight.totals or (local.document_count, local.token_count, len(rows))
                boost = weight.final_boost(self._document_frequency)
                factor, average = boost * formula.weight(documents, frequency), tokens / documents
                yield rows, formula.score(factor, counts.astype(np.float64), lengths.astype(np.float64), average)

    def _document_frequency(self, attribute: str, analyzer: str, term: Term) -> int:
        return len(self.postings(Field(attribute, analyzer), term).rows)

    def _ranked(
        self, found: IntArray, formula: RelevanceFormula, weights: Sequence[TextWeight], mask: SearchMask
    ) -> Iterator[Iterable[Pair]]:
        if not len(found):
            return
        scores = self._scores(found, formula, weights)
        ranking = Ranking(_FIRST_BATCH)
        ranking.add(scores, _SCORE_TOLERANCE * float(np.abs(scores).max()))
        for positions in pages(ranking):
            # A page extends to the end of a tie, which may hold a large part of the collection.
            tied = None
            if len(positions) > _WHOLE_PAGE_MAX:
                is_tied = scores[positions] == scores[positions].min()
                if np.count_nonzero(is_tied) > _TIED_BATCH:
                    tied = mask.rank_ties(self._keys(found[positions[is_tied]]))
            if tied is None:
                yield self._entities(mask, self._keys(found[positions]))
                continue
            yield self._entities(mask, self._keys(found[positions[~is_tied]]))
            for keys in tied:
                for start in range(0, len(keys), _TIED_BATCH):
                    yield entities_at(self._view, sorted(key_list(keys[start : start + _TIED_BATCH])))

    def _keys(self, rows: Rows) -> Keys:
        return sorted_keys(self._segments, rows)

    def _entities(self, mask: SearchMask, keys: Keys) -> Iterator[Pair]:
        return entities_at(self._view, key_list(mask.select(keys)))


class FieldStatistics:
    """A `query.store.TermStatistics`."""

    def __init__(self, index: MergedTextIndex, field: Field) -> None:
        self._index = index
        self._field = field
        totals = [segment.content[field].totals(live) for segment, live in index.parts]
        self.document_count = sum([documents for documents, _ in totals])
        self.token_count = sum([tokens for _, tokens in totals])

    def load(self, terms: Iterable[Term]) -> None:
        """Do nothing: the index is at hand."""

    def document_frequency(self, term: Term) -> int:
        """Return the number of documents that contain a term."""
        return len(self._index.postings(self._field, term).rows)


def fields_of(*parts: TextQuery | TextWeight) -> list[Field]:
    """Return the fields that text queries and weights search."""
    return list({Field(one.attribute, one.analyzer) for one in term_matches(*parts)})
