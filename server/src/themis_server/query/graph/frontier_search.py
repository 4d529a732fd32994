"""Vectorized breadth-first search over arrays of vertex ids, for traversals that need only distinct vertices."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple

import numpy as np

from themis_server.query.graph.adjacency import Adjacency, Directions, EdgeDelta
from themis_server.query.graph.vertices import NO_VERTEX, IdArray

_EDGES_MAX: Final = 32_768
"""Edges followed per batch, so that a query with enough rows does not wait for the rest of a hub."""


class VertexBatch(NamedTuple):
    """A batch of vertices at the same depth."""

    depth: int
    size: int
    vertices: Iterator[str]


class FrontierSearch:
    """A breadth-first search that expands a whole frontier at a time."""

    def __init__(
        self,
        adjacency: Adjacency,
        directions: Directions,
        changed: Mapping[bool, Mapping[str, EdgeDelta]] | None = None,
    ) -> None:
        """Create the search; `changed` holds, per direction, the vertices with edges newer than `adjacency`."""
        self._adjacency = adjacency
        self._vertices = adjacency.vertices
        self._directions = directions
        self._new: dict[str, int] = {}
        """Vertices that only newer edges touch; their ids follow the others."""
        self._changes = changed or {True: {}, False: {}}
        self._changed = {self._number_of(name): name for names in self._changes.values() for name in names}
        self._new_names = list(self._new)
        self._is_changed = np.zeros(len(self._vertices) + len(self._new), np.bool_)
        self._is_changed[list(self._changed)] = True
        csr = adjacency.csr(directions, distinct=True)
        self._offsets, self._neighbors = np.asarray(csr.offsets), np.asarray(csr.neighbors)

    def _number_of(self, name: str) -> int:
        return self._vertices.number_of(name) or self._new.setdefault(name, len(self._vertices) + len(self._new))

    def search(self, start: str, depth_max: int) -> Iterator[VertexBatch]:
        """Yield the vertices first reached at depth 1, 2 and so on."""
        frontier: IdArray = np.array([self._new.get(start) or self._vertices.number_of(start)], np.int32)
        seen, positions = np.zeros(len(self._is_changed), np.bool_), np.empty(len(self._is_changed), np.int32)
        seen[frontier] = True
        for depth in range(1, depth_max + 1):
            level = []
            for neighbors in self._expand(frontier):
                found = neighbors[~seen[neighbors]]
                at = np.arange(len(found), dtype=np.int32)
                positions[found[::-1]] = at[::-1]  # assigned in reverse, so each vertex keeps its first position
                found = found[positions[found] == at]
                if len(found):
                    seen[found] = True
                    level.append(found)
                    yield VertexBatch(depth, len(found), self._names_of(found))
            if not level:
                return
            frontier = np.concatenate(level)

    def _names_of(self, numbers: IdArray) -> Iterator[str]:
        known = len(self._vertices)
        if numbers.max() < known:
            yield from self._vertices.names_of(numbers.data)
            return
        for number in numbers.tolist():
            yield self._vertices.name_of(number) if number < known else self._new_names[number - known]

    def _expand(self, frontier: IdArray) -> Iterator[IdArray]:
        """Yield the neighbors of a frontier in order, in batches."""
        known = np.where(frontier < len(self._vertices), frontier, NO_VERTEX)
        cumulative = np.cumsum(self._offsets[known + 1] - self._offsets[known])
        start = 0
        while start < len(frontier):
            before = cumulative[start - 1] if start else 0
            end = max(int(np.searchsorted(cumulative, before + _EDGES_MAX, "right")), start + 1)
            neighbors = (
                self._neighbors_of_one(int(frontier[start]))
                if end == start + 1
                else self._neighbors_of_many(frontier[start:end])
            )
            yield from [neighbors[at : at + _EDGES_MAX] for at in range(0, len(neighbors), _EDGES_MAX)]
            start = end

    def _neighbors_of_many(self, frontier: IdArray) -> IdArray:
        is_changed = self._is_changed[frontier]
        plain = frontier[~is_changed]
        begins = self._offsets[plain]
        counts = self._offsets[plain + 1] - begins
        cumulative = np.cumsum(counts)
        neighbors: IdArray = self._neighbors[
            np.arange(counts.sum()) + np.repeat(begins - (cumulative - counts), counts)
        ]
        if len(plain) == len(frontier):
            return neighbors
        positions = np.flatnonzero(is_changed)
        others = [self._neighbors_of_one(int(frontier[position])) for position in positions]
        all_positions = [np.repeat(np.flatnonzero(~is_changed), counts), np.repeat(positions, list(map(len, others)))]
        found: IdArray = np.concatenate([neighbors, *others])[np.argsort(np.concatenate(all_positions), kind="stable")]
        return found

    def _neighbors_of_one(self, number: int) -> IdArray:
        name = self._changed.get(number)
        if name is None:
            return self._neighbors[self._offsets[number] : self._offsets[number + 1]]
        return np.concatenate([self._with_changes(name, outbound=outbound) for outbound in self._directions])

    def _with_changes(self, name: str, *, outbound: bool) -> IdArray:
        csr, number = self._adjacency.csr((outbound,), distinct=False), self._vertices.number_of(name)
        extent = slice(csr.offsets[number], csr.offsets[number + 1])
        edges, others = np.asarray(csr.edges[extent]), np.asarray(csr.neighbors[extent])
        changed = self._changes[outbound].get(name)
        if changed is None:
            return others
        # Search with the same dtype, or NumPy would copy all edges.
        removed = np.searchsorted(edges, np.array(changed.removed, np.int32))
        positions = np.searchsorted(edges, np.array([order // 2 for order, _ in changed.added], np.int32))
        added = [self._number_of(hop[0]) for _, hop in changed.added]
        return np.insert(np.delete(others, removed), positions - np.searchsorted(removed, positions), added)
