"""The adjacency lists of an edge collection, in compressed sparse row (CSR) form."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable
from itertools import repeat
from typing import Any, NamedTuple, TypeAlias

import numpy as np
import numpy.typing as npt

from themis_server.indexes.columnar.packed_references import PackedReferences
from themis_server.query.graph.vertices import NO_VERTEX, IdArray, Vertices

Hop: TypeAlias = tuple[str, int, float]
"""One step from a vertex: the neighbor, the edge and its weight."""

Directions: TypeAlias = tuple[bool, ...]
"""The directions in which edges are followed, in order: True for outbound, False for inbound."""


class Csr(NamedTuple):
    """Edges sorted by one endpoint: those of vertex n are at `offsets[n]` to `offsets[n + 1]`.

    The fields are memoryviews, because small slices of them are cheaper than those of NumPy arrays.
    """

    offsets: memoryview[int]
    neighbors: memoryview[int]
    edges: memoryview[int]


class EdgeList(NamedTuple):
    """Edges as positions in `vertices`, which may include values that are no references."""

    vertices: PackedReferences
    begins: IdArray
    ends: IdArray
    weights: npt.NDArray[np.float64] | None


class EdgeDelta(NamedTuple):
    """How the current edges of a vertex differ from those in a `Csr`."""

    removed: list[int]
    added: list[tuple[int, Hop]]
    """Sorted by position: 2 * n + 1 replaces edge n, 2 * n comes before it."""


class Adjacency:
    """Edges as pairs of vertex ids. The CSR of each direction is built on first use."""

    def __init__(
        self,
        vertices: Vertices,
        ends: tuple[IdArray, IdArray],
        *,
        order: npt.NDArray[np.intp] | None = None,
        cache: Callable[[Hashable, Callable[[], Csr]], Csr] = lambda _, make: make(),
    ) -> None:
        """Wrap the edges.

        Args:
            vertices: the vertices that the edges connect.
            ends: the source and the target of each edge.
            order: the order of edges within an adjacency list; None for edge number order.
            cache: returns the CSR for a key, building it unless an earlier query did.
        """
        self.vertices = vertices
        self.ends = ends
        self._order = order
        self._cache = cache
        self._csrs: dict[tuple[Directions, bool], Csr] = {}

    def csr(self, directions: Directions, *, distinct: bool) -> Csr:
        """Return the CSR for these directions; `distinct` keeps only the first of parallel edges."""
        key = (directions, distinct)
        csr = self._csrs.get(key)
        if csr is None:
            csr = self._csrs[key] = self._cache(key, lambda: self._build_csr(directions, distinct=distinct))
        return csr

    def hops(self, csr: Csr, vertex: str, weights: memoryview[Any] | None) -> Iterable[Hop]:
        """Lazily return the steps from a vertex. Without `weights`, every edge weighs 1."""
        number = self.vertices.number_of(vertex)
        start, end = csr.offsets[number], csr.offsets[number + 1]
        if start == end:
            return ()
        edges = csr.edges[start:end]
        weigh = repeat(1) if weights is None else map(weights.__getitem__, edges)
        return zip(self.vertices.names_of(csr.neighbors[start:end]), edges, weigh, strict=False)

    def degree(self, vertex: str, directions: Directions) -> int:
        """Count the edges of a vertex. In both directions, a loop counts once."""
        number, found = self.vertices.number_of(vertex), 0
        for at, outbound in enumerate(directions):
            csr = self.csr((outbound,), distinct=False)
            neighbors = csr.neighbors[csr.offsets[number] : csr.offsets[number + 1]]
            found += int(np.count_nonzero(np.asarray(neighbors) != number)) if at else len(neighbors)
        return found

    def _build_csr(self, directions: Directions, *, distinct: bool) -> Csr:
        begins, ends = self.ends
        is_valid = (begins != NO_VERTEX) & (ends != NO_VERTEX)
        valid = (np.flatnonzero(is_valid) if self._order is None else self._order[is_valid[self._order]]).astype("i4")
        # A loop counts in the first direction.
        sides = [(one, valid[begins[valid] != ends[valid]] if at else valid) for at, one in enumerate(directions)]
        sources = np.concatenate([(begins if outbound else ends)[some] for outbound, some in sides])
        targets = np.concatenate([(ends if outbound else begins)[some] for outbound, some in sides])
        edges = np.concatenate([some for _, some in sides])
        if distinct:
            is_first = _first_occurrences(sources.astype(np.int64) * len(self.vertices) + targets)
            sources, targets, edges = sources[is_first], targets[is_first], edges[is_first]
        starts = np.zeros(len(self.vertices) + 1, np.int32)
        np.cumsum(np.bincount(sources, minlength=len(self.vertices)), out=starts[1:])
        order = np.argsort(sources, kind="stable")
        return Csr(starts.data, targets[order].data, edges[order].data)


def _first_occurrences(numbers: npt.NDArray[np.int64]) -> npt.NDArray[np.bool_]:
    """Return a mask of first occurrences. Sorts `numbers` in place to avoid a copy."""
    order = np.argsort(numbers, kind="stable")
    numbers.sort()
    is_first = np.ones(len(numbers), np.bool_)
    is_first[order[1:][numbers[1:] == numbers[:-1]]] = False
    return is_first
