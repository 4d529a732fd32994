"""Full-text search in the segments of an inverted index. Its cost follows the postings of the query's terms.

Rows are numbered through all segments, and statistics count only live rows, so no score depends on the segments.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import reduce
from itertools import accumulate, starmap
from math import inf
from operator import and_
from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt

from themis_server.indexes.fulltext.inverted_index import Field, IntArray, TextSegment, count_distinct
from themis_server.indexes.fulltext.postings import PostingsReader, contains
from themis_server.indexes.fulltext.terms import Term
from themis_server.indexes.segments import Keys, Part, RowMask, sorted_keys
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.fulltext.clauses import with_totals
from themis_server.query.store import (
    AllOf,
    AnyOf,
    MatchBonus,
    NoneOf,
    TermMatch,
    TermWeight,
    TextQuery,
    TextWeight,
    term_matches,
)
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage.pages import KeyReader
from themis_server.worker.search.visible_rows import PartsWith

_SEARCH_COST: Final = 256
"""A binary search for a row costs as much as filling so many places of an array."""
_DENSE_FRACTION: Final = 1 / 16
"""From this fraction of all rows, an array with a place for every row beats sorting and binary search."""
_ROW_COST: Final = 5
"""What masking and counting a match of a blank text costs, in postings."""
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

    def __init__(self, parts_with: PartsWith[TextSegment], snapshot: KeyReader, postings_max: float = inf) -> None:
        """A search that reads more than `postings_max` postings raises `NeedsWorker`.

        Where a path is hidden, a row has no terms in it.
        """
        self.parts = parts = parts_with("")
        self.parts_with = parts_with
        self.view = snapshot
        self.segments = [part.segment for part in parts]
        self._firsts = list(accumulate([len(part.segment) for part in parts], initial=0))
        self.row_count = self._firsts[-1]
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
            readers = self._readers[field] = [PostingsReader(one.content[field], self._spend) for one in self.segments]
        for (segment, live), first, reader in zip(
            self.parts_with(field.attribute), self._firsts, readers, strict=False
        ):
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

    def matching(self, wanted: TextQuery) -> IntArray:
        """Return the live rows that match a text query, in ascending order."""
        if self._cached > _CACHED_POSTINGS_MAX:
            self._postings, self._cached = {}, 0
        return self._matching(wanted)

    def selective_keys(self, wanted: TextQuery) -> Keys | None:
        """Return the sorted keys of the matches; None if most rows match."""
        found = self.matching(wanted)
        return sorted_keys(self.segments, found) if 2 * len(found) <= self.row_count else None

    def _matching(self, wanted: TextQuery) -> IntArray:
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
            self._spend(_ROW_COST * self.row_count)
            found = self.live_rows(self.parts)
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
        if sum(map(len, lists)) < _DENSE_FRACTION * self.row_count:
            return count_distinct(np.concatenate(lists), has_runs=True)[0]
        is_found = np.zeros(self.row_count, np.bool_)
        for rows in lists:
            is_found[rows] = True
        return is_found.nonzero()[0]

    def live_rows(self, parts: Sequence[Part[TextSegment]]) -> IntArray:
        """Return those of `self.parts`, or of a restriction of them."""
        if len(parts) == 1:
            return parts[0].live_rows()
        return np.concatenate([_NONE, *[one.live_rows() + at for one, at in zip(parts, self._firsts, strict=False)]])

    def scores(self, found: IntArray, formula: RelevanceFormula, clauses: Sequence[Sequence[TextWeight]]) -> FloatArray:
        """Return the score of each of some ascending rows, of which there must be one."""
        scorer, scores = _Scorer(self, found), np.zeros(len(found))
        for weights in clauses:
            is_local = any(isinstance(one, TermWeight) and one.totals is None for one in weights)
            scores += scorer.scores(formula, with_totals(weights, self.counts) if is_local else weights)
        return scores


class _Scorer:
    """Scores some rows. Its arrays have a place for each, and a last one for all other rows."""

    def __init__(self, index: MergedTextIndex, found: IntArray) -> None:
        self._index = index
        self._found = found
        self._places: IntArray | None = None
        self._known: dict[int, RowMask] = {}

    def _locate(self, rows: IntArray) -> IntArray:
        found = self._found
        if self._places is None and _SEARCH_COST * len(rows) >= self._index.row_count:
            self._places = np.full(self._index.row_count, len(found), np.int32)
            self._places[found] = np.arange(len(found))
        if self._places is not None:
            return self._places.take(rows)
        at = found[:-1].searchsorted(rows)
        return np.where(found[at] == rows, at, len(found))

    def scores(self, formula: RelevanceFormula, weights: Sequence[TextWeight]) -> FloatArray:
        """Add up as `DocumentTexts.relevance` does. The bonuses come first."""
        scores, terms = np.zeros(len(self._found) + 1), []
        for weight in weights:
            if isinstance(weight, TermWeight) and weight.totals is not None:
                documents, tokens, frequency = weight.totals
                if frequency:
                    postings = self._index.postings(Field(*weight[:2]), weight.term)
                    terms.append((*postings, weight.boost * formula.weight(documents, frequency), tokens / documents))
        if terms:
            *columns, factors, averages = zip(*terms, strict=True)
            rows, counts, lengths = map(np.concatenate, columns)
            sizes, places = list(map(len, columns[0])), self._locate(rows)
            added = formula.score(np.repeat(factors, sizes), counts, lengths, np.repeat(averages, sizes))
        for weight in weights:
            if isinstance(weight, MatchBonus):
                scores += weight.boost * self._matches(weight.query)
        if terms:
            np.add.at(scores, places, added)
        return scores[:-1]

    def _matches(self, query: TextQuery) -> RowMask:
        """The bonuses of a clause share parts."""
        if (known := self._known.get(id(query))) is None:
            known = self._known[id(query)] = self._evaluate(query)
        return known

    def _evaluate(self, query: TextQuery) -> RowMask:
        if isinstance(query, AllOf):
            return reduce(and_, map(self._matches, query.of), np.ones(len(self._found) + 1, np.bool_))
        found = np.zeros(len(self._found) + 1, np.bool_)
        lists = []
        for part in [query] if isinstance(query, TermMatch) else query.of:
            if not isinstance(part, TermMatch):
                found |= self._matches(part)
            elif part.min_matches == 1:
                lists += [self._index.postings(Field(*part[:2]), term).rows for term in part.terms]
            else:
                lists.append(self._index.matching(part))
        if lists := [rows for rows in lists if len(rows)]:
            found[self._locate(np.concatenate(lists))] = True
        return ~found if isinstance(query, NoneOf) else found


class FieldStatistics:
    """A `query.store.TermStatistics`."""

    def __init__(self, index: MergedTextIndex, field: Field) -> None:
        self._index = index
        self._field = field
        totals = [segment.content[field].totals(live) for segment, live in index.parts_with(field.attribute)]
        self.document_count = sum([documents for documents, _ in totals])
        self.token_count = sum([tokens for _, tokens in totals])

    def load(self, terms: Iterable[Term]) -> None:
        """Do nothing: the index is at hand."""

    def document_frequency(self, term: Term) -> int:
        """Return the number of documents that contain a term."""
        return len(self._index.postings(self._field, term).rows)


def fields_of(*parts: TextQuery | TextWeight) -> list[Field]:
    """Return the fields that text queries and weights search."""
    return list(starmap(Field, {one[:2] for one in term_matches(*parts)}))
