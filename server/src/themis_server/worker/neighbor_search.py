"""k-nearest-neighbor search in a vector file (IVF or exhaustive) and in the vectors written since it was built."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Final

from themis_server.indexes.vector.ivf import lists_to_probe
from themis_server.indexes.vector.ranking import Matrix, Measure, Page, PreFilter, Ranking, nulls, pages
from themis_server.indexes.vector.vector_file import VectorFile, VectorReader
from themis_server.query.store import VectorQuery
from themis_server.storage.pages import KeyReader, Pair, entities_at, values_at
from themis_server.worker.columns import PreFilterSpec

_PROBED_FRACTION_MAX: Final = 0.25
"""Search exhaustively if more than this fraction of the IVF lists, or the filter's selectivity, must be probed."""
_SELECTIVITY_SAMPLE: Final = 512
"""The sample size for estimating the selectivity of a filter."""
Spans = list[tuple[int, int]]


class BudgetExceeded(Exception):
    """The search needs more multiplications than the caller allows."""


class NeighborSearch:
    """One search."""

    def __init__(
        self,
        vectors: VectorFile,
        changed: Sequence[bytes],
        collection: int,
        view: KeyReader,
        reader: VectorReader,
        *,
        passing: PreFilterSpec | None = None,
        numbers_max: int = sys.maxsize,
    ) -> None:
        """Prepare the search.

        Args:
            vectors: the vector file.
            changed: the keys written since it was built.
            collection: the id of the collection.
            view: reads entities.
            reader: extracts their vectors.
            passing: which entities of the file can match; None: all.
            numbers_max: the budget of multiplications, beyond which `BudgetExceeded` is raised.
        """
        self._vectors = vectors
        self._view = view
        self._collection = collection
        self._numbers_left = numbers_max
        self._prefilter = PreFilter(
            len(vectors.uuids), *(passing or PreFilterSpec()), vectors.positions_of(collection, changed)
        )
        written = sorted(changed)
        existing = [(key, stored) for key, stored in zip(written, values_at(view, written), strict=True) if stored]
        self._delta_keys = [key for key, _ in existing]
        self._delta = Matrix(*vectors.delta.read(existing, reader)) if existing else None

    def pages(self, near: VectorQuery) -> Iterator[Iterator[Pair]]:
        """Yield entities in the order of `ranked`, read lazily."""
        return map(self._entities, self.ranked(near))

    def ranked(self, near: VectorQuery) -> Iterator[Page]:
        """Yield pages of row numbers, nearest first: those in the probed IVF lists, then all others.

        Vectors written since the build are numbered after the file's last row. Incomparable vectors come last.
        """
        measure, ranking, count = Measure(near.metric, list(near.target)), Ranking(near.limit), len(self._vectors.uuids)
        if self._delta is not None:
            self._delta.rank(ranking, measure, first=count)
        spans = self._lists_to_probe(near, measure)
        if spans:
            self._rank(ranking, measure, spans, len(near.target))
            yield from pages(ranking)
        self._rank(ranking, measure, _complement(spans, count), len(near.target))
        yield from pages(ranking)
        yield from nulls(ranking)

    def _lists_to_probe(self, near: VectorQuery, measure: Measure) -> Spans:
        """Return the row ranges of the IVF lists to probe; empty for an exhaustive search."""
        groups, starts = self._vectors.lists, self._vectors.starts
        if near.recall == 1 or not len(groups.centroids):
            return []
        selectivity = self._prefilter.part(_SELECTIVITY_SAMPLE)
        probes = (
            lists_to_probe(groups.probe_counts[near.metric], near.limit / selectivity, near.recall)
            if selectivity
            else None
        )
        if probes is None or probes > len(groups.centroids) * min(selectivity, _PROBED_FRACTION_MAX):
            return []
        nearest, found = Ranking(probes), list[int]()
        self._vectors.centroids.rank(nearest, measure)
        for page in pages(nearest):
            found += page.tolist()
            if len(found) >= probes:
                break
        return [(starts[group], starts[group + 1]) for group in sorted(found)]

    def _rank(self, ranking: Ranking, measure: Measure, spans: Spans, dimension: int) -> None:
        count_max = self._numbers_left // dimension
        count = self._vectors.matrix.rank(ranking, measure, spans, self._prefilter, count_max=count_max)
        if count is None:
            raise BudgetExceeded
        self._numbers_left -= count * dimension

    def _entities(self, page: Page) -> Iterator[Pair]:
        count = len(self._vectors.uuids)
        wanted = self._vectors.keys_at(self._collection, page[page < count] if self._delta_keys else page)
        if len(wanted) < len(page):
            wanted += [self._delta_keys[row - count] for row in page[page >= count].tolist()]
        return entities_at(self._view, sorted(wanted))


def _complement(spans: Spans, count: int) -> Spans:
    """Return the ranges of [0, count) outside the sorted `spans`."""
    bounds = [0, *chain.from_iterable(spans), count]
    return list(zip(bounds[::2], bounds[1::2], strict=True))
