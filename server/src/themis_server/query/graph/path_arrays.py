"""Vectorized traversal: finds the same paths as `traversal`, a batch at a time, and reports only where they end.

It goes depth-first by batches, so it holds one batch for each depth, and the paths of one length come in their order.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import pairwise
from typing import Any, Final, NamedTuple

import numpy as np
import numpy.typing as npt

from themis_server.query.graph.edge_arrays import EdgeArrays, SeenVertices
from themis_server.query.graph.vertices import IdArray
from themis_server.query.planner.graph_options import WalkOptions

DEPTH_MAX: Final = 32
"""A depth takes up to 1 MiB."""
_WEIGHT_MAX: Final = 1 << 20
"""Up to this, a total would overflow 64 bits only after days. Greater weights are added as Python integers."""
_NO_EDGE: Final = -1


class _Paths(NamedTuple):
    """A batch of paths of one length."""

    ends: IdArray
    marks: IdArray
    """What no extension may repeat: the last vertex, or the last edge."""
    weights: npt.NDArray[Any]
    parents: IdArray
    """The position of each path's prefix in the batch before."""


class PathArrays:
    """The paths of `low` (at least 1) to `high` edges from some start vertices, each of which has a weight."""

    def __init__(self, edges: EdgeArrays, options: WalkOptions, starts: Mapping[str, int], low: int, high: int) -> None:
        self._edges = edges
        self._low = low
        self._high = high
        self._marks_vertices = options.unique_vertices == "path"
        self._is_unique = self._marks_vertices or options.unique_edges == "path"
        ends = np.array(list(map(edges.number_of, starts)), np.int32)
        weights = np.array(list(starts.values()), np.int64 if max(starts.values()) <= _WEIGHT_MAX else object)
        marks = ends if self._marks_vertices else np.full_like(ends, _NO_EDGE)
        self._starts = _Paths(ends, marks, weights, np.zeros_like(ends))

    def distinct_ends(self) -> Iterator[str]:
        """Lazily yield the vertices where paths end."""
        seen = SeenVertices(self._edges.size)
        for paths in self._extensions((self._starts,)):
            yield from self._edges.names_of(seen.add(paths.ends))

    def counted_ends(self) -> Iterator[tuple[str, int]]:
        """Yield those vertices, each with the total weight of the starts of its paths."""
        seen, found = SeenVertices(self._edges.size), []
        totals = np.zeros(self._edges.size, self._starts.weights.dtype)
        for paths in self._extensions((self._starts,)):
            np.add.at(totals, paths.ends, paths.weights)
            if len(new := seen.add(paths.ends)):
                found.append(new)
        for ends in found:
            yield from zip(self._edges.names_of(ends), totals[ends].tolist(), strict=True)

    def _extensions(self, prefixes: tuple[_Paths, ...]) -> Iterator[_Paths]:
        """Yield the wanted paths that extend the last of some batches, one for each length from 0."""
        for origins, ends, edges in self._edges.expand(prefixes[-1].ends):
            marks = ends if self._marks_vertices else edges
            paths = _Paths(ends, marks, prefixes[-1].weights.take(origins), origins)
            if self._is_unique:
                paths = _without_repeats(paths, prefixes)
            if len(prefixes) >= self._low:
                yield paths
            if len(prefixes) < self._high:
                yield from self._extensions((*prefixes, paths))


def _without_repeats(paths: _Paths, prefixes: tuple[_Paths, ...]) -> _Paths:
    is_new, at = prefixes[-1].marks.take(paths.parents) != paths.marks, paths.parents
    for prefix, shorter in pairwise(reversed(prefixes)):
        at = prefix.parents.take(at)
        is_new &= shorter.marks.take(at) != paths.marks
    return paths if is_new.all() else _Paths(*[column[is_new] for column in paths])
