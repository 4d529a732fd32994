"""k-nearest-neighbor search in the segments of a vector index: by IVF, or exhaustive."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from itertools import accumulate, chain
from typing import Final

import numpy as np

from themis_server.indexes.segments import Part, key_list
from themis_server.indexes.vector.ivf import lists_to_probe
from themis_server.indexes.vector.ranking import Measure, Page, PreFilter, Ranking, nulls, pages
from themis_server.indexes.vector.vector_segment import VectorSegment
from themis_server.query.store import VectorQuery
from themis_server.storage.pages import KeyReader, Pair, entities_at
from themis_server.worker.columns import Passing, PreFilterSpec

EXACT_MAX: Final = 50_000
"""An index with fewer entities is searched exhaustively, which takes about a millisecond."""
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
        self, parts: Sequence[Part[VectorSegment]], passing: Passing | None = None, numbers_max: int = sys.maxsize
    ) -> None:
        """`numbers_max` is the budget of multiplications, beyond which `BudgetExceeded` is raised."""
        self._is_small = _is_small(parts)
        self._segments = [part.segment for part in parts]
        *self._firsts, self._count = accumulate(map(len, self._segments), initial=0)
        self._numbers_left = numbers_max
        self._prefilters = [
            PreFilter(
                len(segment),
                *(PreFilterSpec() if passing is None else passing(segment)),
                None if live is None else live.view(np.uint8),
            )
            for segment, live in parts
        ]

    def pages(self, near: VectorQuery, view: KeyReader) -> Iterator[Iterator[Pair]]:
        """Yield entities in the order of `ranked`, read lazily."""
        return (entities_at(view, self.keys(page)) for page in self.ranked(near))

    def ranked(self, near: VectorQuery) -> Iterator[Page]:
        """Yield pages of row numbers, nearest first: those in the probed IVF lists, then all others.

        The rows of the segments are numbered consecutively. Incomparable vectors come last.
        """
        measure, ranking = Measure(near.metric, list(near.target)), Ranking(near.limit)
        is_exact = near.recall == 1 or self._is_small
        unprobed: dict[int, Spans] = {}
        for at, segment in enumerate(self._segments):
            spans = None if is_exact else _spans_to_probe(segment.content, self._prefilters[at], near, measure)
            self._rank(at, ranking, measure, spans, len(near.target))
            if spans is not None:
                unprobed[at] = _complement(spans, len(segment))
        yield from pages(ranking)
        for at, spans in unprobed.items():
            self._rank(at, ranking, measure, spans, len(near.target))
        yield from pages(ranking)
        yield from nulls(ranking)

    def keys(self, page: Page) -> list[bytes]:
        """Return the sorted storage keys of some row numbers."""
        rows = np.sort(page)
        bounds = rows.searchsorted([*self._firsts, self._count]).tolist()
        found: list[bytes] = []
        for segment, first, start, end in zip(self._segments, self._firsts, bounds, bounds[1:], strict=False):
            if start < end:
                found += key_list(segment.keys_at(rows[start:end] - first))
        return sorted(found)

    def _rank(self, at: int, ranking: Ranking, measure: Measure, spans: Spans | None, dimension: int) -> None:
        cost, matrix = max(dimension, _ROW_COST_MIN), self._segments[at].content.matrix
        count = matrix.rank(
            ranking, measure, spans, self._prefilters[at], first=self._firsts[at], count_max=self._numbers_left // cost
        )
        if count is None:
            raise BudgetExceeded
        self._numbers_left -= count * cost


def _is_small(parts: Sequence[Part[VectorSegment]]) -> bool:
    counts = (len(segment) if live is None else np.count_nonzero(live) for segment, live in parts)
    return all(count < EXACT_MAX for count in accumulate(counts))


def _spans_to_probe(vectors: VectorSegment, prefilter: PreFilter, near: VectorQuery, measure: Measure) -> Spans | None:
    """Return the row ranges of the IVF lists to probe; None for an exhaustive search."""
    if vectors.centroids is None or not (selectivity := prefilter.part(_SELECTIVITY_SAMPLE)):
        return None
    starts = vectors.starts
    probes = lists_to_probe(vectors.probe_counts[near.metric], near.limit / selectivity, near.recall)
    if probes is None or probes > len(starts) * min(selectivity, _PROBED_FRACTION_MAX):
        return None
    nearest, found = Ranking(probes), list[int]()
    vectors.centroids.rank(nearest, measure)
    for page in pages(nearest):
        found += page.tolist()
        if len(found) >= probes:
            break
    return [(starts[number], starts[number + 1]) for number in sorted(found)]


def _complement(spans: Spans, count: int) -> Spans:
    """Return the ranges of [0, count) outside the sorted `spans`."""
    bounds = [0, *chain.from_iterable(spans), count]
    return list(zip(bounds[::2], bounds[1::2], strict=True))
