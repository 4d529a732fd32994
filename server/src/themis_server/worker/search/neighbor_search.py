"""k-nearest-neighbor search in the segments of a vector index: by IVF, or exhaustive."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import accumulate, chain, islice
from typing import Final

import numpy as np

from themis_server.indexes.segments import Part, key_list, sorted_keys
from themis_server.indexes.vector.ivf import NEIGHBORS_MAX, lists_to_probe
from themis_server.indexes.vector.ranking import Measure, Page, PreFilter, Ranking, nulls, pages
from themis_server.indexes.vector.vector_segment import VectorSegment
from themis_server.query.store import SearchFilter, VectorQuery
from themis_server.storage.pages import KeyReader, Pair, entities_at
from themis_server.worker.reads.columns import Passing, PreFilterSpec
from themis_server.worker.search.row_mask import SearchMask

EXACT_MAX: Final = 50_000
"""An index with fewer entities is searched exhaustively, which takes about a millisecond."""
PREFILTERED_MIN: Final = 10_000
"""In a smaller index, predicates are tested only on the pages that a search reads."""
_PROBED_FRACTION_MAX: Final = 0.5
"""Search exhaustively if more than this fraction of the IVF lists, or the filter's selectivity, must be probed."""
_SELECTIVITY_SAMPLE: Final = 512
"""The sample size for estimating the selectivity of a filter."""
_ROW_COST_MIN: Final = 256
"""Ranking a vector takes at least as long as this many multiplications."""
Spans = list[tuple[int, int]]


class BudgetExceeded(Exception):
    """The search needs more multiplications than the caller allows."""


class NeighborSearch:
    """One search."""

    def __init__(
        self,
        parts: Sequence[Part[VectorSegment]],
        passing: Passing | None = None,
        numbers_max: int = sys.maxsize,
        with_vector: Sequence[Part[VectorSegment]] | None = None,
    ) -> None:
        """`numbers_max` is the budget of multiplications, beyond which `BudgetExceeded` is raised.

        Rows that are not live in `with_vector` too are treated as if they had no vector.
        """
        self._is_small = _is_small(parts)
        self._segments = [part.segment for part in parts]
        self._firsts = list(accumulate(map(len, self._segments), initial=0))
        self._numbers_left = numbers_max
        self._unranked: list[Page] = []
        if with_vector is not None:
            parts = list(parts)
            for at, (_, has_vector) in enumerate(with_vector):
                if has_vector is not None:
                    rows = parts[at].live_rows()
                    parts[at] = parts[at].without(lacking := rows[~has_vector[rows]])
                    self._unranked.append((lacking + self._firsts[at]).astype(np.uint32))
        self._prefilters = [
            PreFilter(
                len(segment),
                *(PreFilterSpec() if passing is None else passing(segment)),
                None if live is None else live.view(np.uint8),
            )
            for segment, live in parts
        ]

    def pages(self, near: VectorQuery, view: KeyReader, mask: SearchMask | None = None) -> Iterator[Iterator[Pair]]:
        """Yield entities in the order of `ranked`, read lazily."""
        select = (mask or SearchMask(SearchFilter())).select
        return (entities_at(view, key_list(select(sorted_keys(self._segments, page)))) for page in self.ranked(near))

    def ranked(self, near: VectorQuery) -> Iterator[Page]:
        """Yield pages of row numbers, nearest first. The rows of the segments are numbered consecutively.

        Before each page, as many IVF lists are probed as the recall of all rows up to its end requires. So the recall
        also holds if the caller rejects rows. Incomparable vectors come last.
        """
        measure, ranking = Measure(near.metric, list(near.target)), Ranking(near.limit)
        is_exact = near.recall == 1 or self._is_small
        probers: list[_Prober] = []
        for at, segment in enumerate(self._segments):
            rank = partial(self._rank, at, ranking, measure, len(near.target))
            if is_exact or segment.content.centroids is None:
                rank(None)
            else:
                probers.append(_Prober(segment.content, self._prefilters[at], near, measure, rank))
        taken, size = 0, max(near.limit, 1)
        while probers := [prober for prober in probers if prober.probe(taken + size)]:
            if (page := next(pages(ranking), None)) is not None:
                yield page
                taken += len(page)
            size *= 2
        yield from pages(ranking)
        if last := [page for page in (*nulls(ranking), *self._unranked) if len(page)]:
            yield np.concatenate(last)

    def _rank(self, at: int, ranking: Ranking, measure: Measure, dimension: int, spans: Spans | None) -> int:
        """Add the rows of some spans that pass the pre-filter to the ranking, and return their number."""
        cost, matrix = max(dimension, _ROW_COST_MIN), self._segments[at].content.matrix
        count = matrix.rank(
            ranking, measure, spans, self._prefilters[at], first=self._firsts[at], count_max=self._numbers_left // cost
        )
        if count is None:
            raise BudgetExceeded
        self._numbers_left -= count * cost
        return count


class _Prober:
    """Probes the IVF lists of one segment, nearest first."""

    def __init__(
        self,
        vectors: VectorSegment,
        prefilter: PreFilter,
        near: VectorQuery,
        measure: Measure,
        rank: Callable[[Spans], int],
    ) -> None:
        self._vectors = vectors
        self._near = near
        self._measure = measure
        self._rank = rank
        self._selectivity = self._density = prefilter.part(_SELECTIVITY_SAMPLE)
        """The share of the rows that pass the pre-filter: in the segment, and at most that near the query vector."""
        self._lists: Iterator[int] | None = None
        self._probed: Spans = []

    def probe(self, wanted: int) -> bool:
        """Rank enough lists to find so many neighbors; return False once all are ranked."""
        if self._lists is None and (probes := self._probe_count(wanted)) is not None:
            assert self._vectors.centroids is not None
            self._vectors.centroids.rank(nearest := Ranking(probes), self._measure)
            self._lists = chain.from_iterable(page.tolist() for page in pages(nearest))
            if self._selectivity < 1:
                self._density = min(self._density, self._local_density(wanted))
        if (probes := self._probe_count(wanted)) is None:
            self._rank(_complement(sorted(self._probed), self._vectors.starts[-1]))
            return False
        if spans := self._next_lists(probes - len(self._probed)):
            self._rank(sorted(spans))
        return True

    def _probe_count(self, wanted: int) -> int | None:
        """Return how many lists to probe; None for an exhaustive search."""
        if not self._density:
            return None
        counts, lists = self._vectors.probe_counts[self._near.metric], len(self._vectors.starts)
        probes = lists_to_probe(counts, wanted / self._density, self._near.recall)
        return None if probes is None or probes > lists * min(self._selectivity, _PROBED_FRACTION_MAX) else probes

    def _local_density(self, wanted: int) -> float:
        """Rank lists until enough rows have passed. A filter that correlates with the vectors may leave few nearby."""
        rows, missing = 0, wanted
        while spans := self._next_lists(1):
            ((start, end),), passed = spans, self._rank(spans)
            if passed >= missing:
                return wanted / (rows + (end - start) * missing / passed)
            rows, missing = rows + end - start, missing - passed
            if rows > NEIGHBORS_MAX:
                break
        return 0

    def _next_lists(self, count: int) -> Spans:
        starts = self._vectors.starts
        spans = [(starts[number], starts[number + 1]) for number in islice(self._lists or (), max(count, 0))]
        self._probed += spans
        return spans


def _is_small(parts: Sequence[Part[VectorSegment]]) -> bool:
    counts = (len(segment) if live is None else np.count_nonzero(live) for segment, live in parts)
    return all(count < EXACT_MAX for count in accumulate(counts))


def _complement(spans: Spans, count: int) -> Spans:
    """Return the ranges of [0, count) outside the sorted `spans`."""
    bounds = [0, *chain.from_iterable(spans), count]
    return list(zip(bounds[::2], bounds[1::2], strict=True))
