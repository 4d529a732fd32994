"""The nearest vectors: by a matrix of them, and by what was written since it was made."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Final

from themis_server.indexes.vector.ivf import lists_to_probe
from themis_server.indexes.vector.ranking import Matrix, Measure, Page, Ranking, Sieve, nulls, pages
from themis_server.indexes.vector.vector_file import VectorFile, VectorReader
from themis_server.query.store import VectorQuery
from themis_server.storage.pages import KeyReader, Pair, entities_at, values_at
from themis_server.worker.columns import PreFilterSpec

_PROBED_FRACTION_MAX: Final = 0.25
"""Who would have to look into more of the groups, or into more than a filter leaves of the vectors, misses nothing."""
_SELECTIVITY_SAMPLE: Final = 512
"""So many entities tell how many a filter leaves."""
Spans = list[tuple[int, int]]


class BudgetExceeded(Exception):
    """To compare the vectors would take longer than whoever asks may spend."""


class NeighborSearch:
    """A search for one query."""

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
        """Prepare.

        Args:
            vectors: the matrix.
            changed: the keys that were written since it was made.
            collection: what they are keys of.
            view: reads entities.
            reader: reads their vectors.
            passing: says which entities of the matrix may be wanted; None: all of them.
            numbers_max: how many numbers may be multiplied at most, until `BudgetExceeded` is raised.
        """
        self._vectors = vectors
        self._view = view
        self._collection = collection
        self._numbers_left = numbers_max
        self._prefilter = Sieve(
            len(vectors.uuids), *(passing or PreFilterSpec()), vectors.positions_of(collection, changed)
        )
        written = sorted(changed)
        there = [(key, stored) for key, stored in zip(written, values_at(view, written), strict=True) if stored]
        self._delta_keys = [key for key, _ in there]
        self._delta = Matrix(*vectors.delta.read(there, reader)) if there else None

    def pages(self, near: VectorQuery) -> Iterator[Iterator[Pair]]:
        """Yield entities in the order of `ranked`, read as they are taken."""
        return map(self._entities, self.ranked(near))

    def ranked(self, near: VectorQuery) -> Iterator[Page]:
        """Yield places in the matrix, the nearest first: those in groups that are near, and then all others.

        Fresh vectors have places behind the last.
        Those that cannot be compared come last.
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
        """Return where the groups are that are likely to have what is wanted; none if all are to be looked at."""
        groups, starts = self._vectors.lists, self._vectors.starts
        if near.recall == 1 or not len(groups.centroids):
            return []
        part = self._prefilter.part(_SELECTIVITY_SAMPLE)
        looks = lists_to_probe(groups.probe_counts[near.metric], near.limit / part, near.recall) if part else None
        if looks is None or looks > len(groups.centroids) * min(part, _PROBED_FRACTION_MAX):
            return []
        nearest, found = Ranking(looks), list[int]()
        self._vectors.centroids.rank(nearest, measure)
        for page in pages(nearest):
            found += page.tolist()
            if len(found) >= looks:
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
            wanted += [self._delta_keys[place - count] for place in page[page >= count].tolist()]
        return entities_at(self._view, sorted(wanted))


def _complement(spans: Spans, count: int) -> Spans:
    """Return all that is not in some spans, which are in order."""
    bounds = [0, *chain.from_iterable(spans), count]
    return list(zip(bounds[::2], bounds[1::2], strict=True))
