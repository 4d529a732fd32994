"""Follows the edges of many vertices at a time, over arrays of vertex ids. The vectorized searches share it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple

import numpy as np

from themis_server.query.graph.adjacency import Adjacency, Directions, EdgeDelta
from themis_server.query.graph.vertices import NO_VERTEX, IdArray

_EDGES_MAX: Final = 32_768
"""Edges followed per batch, so that a query with enough rows does not wait for the rest of a hub."""


class HopArrays(NamedTuple):
    """Steps from a frontier: the position in it where each begins, the neighbor and the edge."""

    origins: IdArray
    neighbors: IdArray
    edges: IdArray


class EdgeArrays:
    """The current edges of one collection, in the order in which a traversal follows them."""

    def __init__(
        self,
        adjacency: Adjacency,
        directions: Directions,
        changed: Mapping[bool, Mapping[str, EdgeDelta]] | None = None,
        *,
        distinct: bool,
    ) -> None:
        """`changed` holds, per direction, the vertices with newer edges. `distinct` may leave out parallel edges."""
        self._adjacency = adjacency
        self._vertices = adjacency.vertices
        self._directions = directions
        self._new: dict[str, int] = {}
        """Vertices that only newer edges touch; their ids follow the others."""
        self._changes = changed or {True: {}, False: {}}
        for name in [name for names in self._changes.values() for name in names if not self._vertices.number_of(name)]:
            self._new.setdefault(name, len(self._vertices) + len(self._new))
        self._changed = {self.number_of(name): name for names in self._changes.values() for name in names}
        self._new_names = list(self._new)
        self.size = len(self._vertices) + len(self._new)
        """The number of vertex ids."""
        self._is_changed = np.zeros(self.size, np.bool_)
        self._is_changed[list(self._changed)] = True
        self._offsets, self._neighbors, self._edges = map(np.asarray, adjacency.csr(directions, distinct=distinct))

    def number_of(self, name: str) -> int:
        """Return the id of a vertex; `NO_VERTEX` if it has no edges."""
        return self._new.get(name) or self._vertices.number_of(name)

    def names_of(self, numbers: IdArray) -> Iterator[str]:
        """Lazily yield the references of vertex ids."""
        known = len(self._vertices)
        if numbers.max(initial=0) < known:
            yield from self._vertices.names_of(numbers.data)
            return
        for number in numbers.tolist():
            yield self._vertices.name_of(number) if number < known else self._new_names[number - known]

    def expand(self, frontier: IdArray) -> Iterator[HopArrays]:
        """Yield the steps from a frontier in order, in batches."""
        known = np.where(frontier < len(self._vertices), frontier, NO_VERTEX)
        degrees = self._offsets[known + 1] - self._offsets[known]
        for position in np.flatnonzero(self._is_changed[frontier]).tolist():
            changes = [self._changes[one].get(self._changed[int(frontier[position])]) for one in self._directions]
            degrees[position] += sum([len(one.added) for one in changes if one])
        cumulative, start = np.cumsum(degrees), 0
        while start < len(frontier):
            before = cumulative[start - 1] if start else 0
            end = max(int(np.searchsorted(cumulative, before + _EDGES_MAX, "right")), start + 1)
            if end > start + 1:
                yield self._hops_of_many(frontier[start:end], start)
            else:
                neighbors, edges = self._hops_of_one(int(frontier[start]))
                for at in range(0, len(neighbors), _EDGES_MAX):
                    some = slice(at, at + _EDGES_MAX)
                    yield HopArrays(np.full(len(edges[some]), start, np.int32), neighbors[some], edges[some])
            start = end

    def _hops_of_many(self, frontier: IdArray, first: int) -> HopArrays:
        is_changed, origins = self._is_changed[frontier], np.arange(first, first + len(frontier), dtype=np.int32)
        plain = frontier[~is_changed]
        begins = self._offsets[plain]
        counts = self._offsets[plain + 1] - begins
        at = np.arange(counts.sum()) + np.repeat(begins - (np.cumsum(counts) - counts), counts)
        parts = [HopArrays(np.repeat(origins[~is_changed], counts), self._neighbors.take(at), self._edges.take(at))]
        if len(plain) == len(frontier):
            return parts[0]
        changed = frontier[is_changed].tolist()
        hops = {number: self._hops_of_one(number) for number in set(changed)}
        for origin, (neighbors, edges) in zip(origins[is_changed], map(hops.__getitem__, changed), strict=True):
            parts.append(HopArrays(np.full(len(edges), origin), neighbors, edges))
        columns = list(map(np.concatenate, zip(*parts, strict=True)))
        order = np.argsort(columns[0], kind="stable")
        return HopArrays(*[column[order] for column in columns])

    def _hops_of_one(self, number: int) -> tuple[IdArray, IdArray]:
        """Return the neighbors and the edges of a vertex."""
        if number not in self._changed:
            extent = slice(self._offsets[number], self._offsets[number + 1])
            return self._neighbors[extent], self._edges[extent]
        hops = [self._with_changes(self._changed[number], outbound=outbound) for outbound in self._directions]
        hops[1:] = [one[:, one[0] != number] for one in hops[1:]]  # a loop counts in the first direction
        neighbors, edges = np.concatenate(hops, axis=1)
        return neighbors, edges

    def _with_changes(self, name: str, *, outbound: bool) -> IdArray:
        """Return a row of neighbors and a row of edges."""
        csr, number = self._adjacency.csr((outbound,), distinct=False), self._vertices.number_of(name)
        extent = slice(csr.offsets[number], csr.offsets[number + 1])
        hops: IdArray = np.stack([np.asarray(csr.neighbors[extent]), np.asarray(csr.edges[extent])])
        changed = self._changes[outbound].get(name)
        if changed is None:
            return hops
        # Search with the same dtype, or NumPy would copy all edges.
        removed = np.searchsorted(hops[1], np.array(changed.removed, np.int32))
        positions = np.searchsorted(hops[1], np.array([order // 2 for order, _ in changed.added], np.int32))
        added = np.array([(self.number_of(hop[0]), hop[1]) for _, hop in changed.added], np.int32).reshape(-1, 2).T
        return np.insert(np.delete(hops, removed, 1), positions - np.searchsorted(removed, positions), added, 1)


class SeenVertices:
    """A set of vertex ids."""

    def __init__(self, size: int) -> None:
        self._is_seen = np.zeros(size, np.bool_)
        self._positions = np.empty(size, np.int32)

    def add(self, vertices: IdArray) -> IdArray:
        """Add vertices, and return those that are new, in order."""
        found = vertices[~self._is_seen.take(vertices)]
        at = np.arange(len(found), dtype=np.int32)
        self._positions[found[::-1]] = at[::-1]  # assigned in reverse, so each vertex keeps its first position
        new: IdArray = found[self._positions[found] == at]
        self._is_seen[new] = True
        return new
