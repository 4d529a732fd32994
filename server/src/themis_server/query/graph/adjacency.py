"""All edges of a collection in the order of their ends: who is next to a vertex."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable
from itertools import repeat
from typing import Any, NamedTuple, TypeAlias

import numpy as np
import numpy.typing as npt

from themis_server.query.graph.vertices import NOWHERE, Numbers, Vertices

Way: TypeAlias = tuple[str, int, float]
"""A way on from a vertex: the vertex that it leads to, the edge, and what that weighs."""

Directions: TypeAlias = tuple[bool, ...]
"""How edges are followed, one after the other: True from their beginnings, False from their ends."""


class Side(NamedTuple):
    """Edges by one of their ends: those of vertex n stand from `begins[n]` to `begins[n + 1]`.

    Views of the arrays: a few members of one cost less than those of the array itself.
    """

    begins: memoryview[int]
    others: memoryview[int]
    edges: memoryview[int]


class Changed(NamedTuple):
    """How the edges of a vertex differ from those of a side."""

    gone: list[int]
    added: list[tuple[int, Way]]
    """In order, each behind where it stands: 2 * n + 1 in the place of edge n, 2 * n before it."""


class Adjacency:
    """Edges by the numbers of their ends; they are ordered by an end when that is first asked for."""

    def __init__(
        self,
        vertices: Vertices,
        ends: tuple[Numbers, Numbers],
        *,
        order: npt.NDArray[np.intp] | None = None,
        keep: Callable[[Hashable, Callable[[], Side]], Side] = lambda _, make: make(),
    ) -> None:
        """Prepare.

        Args:
            vertices: what the edges connect.
            ends: where each begins, and where each ends.
            order: the edges in the order in which those of a vertex follow; None: by their numbers.
            keep: returns the side with a key, which may be there from an earlier query.
        """
        self.vertices = vertices
        self.ends = ends
        self._order = order
        self._keep = keep
        self._sides: dict[tuple[Directions, bool], Side] = {}

    def side(self, directions: Directions, *, distinct: bool) -> Side:
        """Return the edges by their ends; `distinct`: of all from one vertex to another only the first."""
        key = (directions, distinct)
        side = self._sides.get(key)
        if side is None:
            side = self._sides[key] = self._keep(key, lambda: self._ordered(directions, distinct=distinct))
        return side

    def ways(self, side: Side, vertex: str, weights: memoryview[Any] | None) -> Iterable[Way]:
        """Return the ways on from a vertex, made as they are taken, given what edges weigh; None: each 1."""
        number = self.vertices.number_of(vertex)
        start, end = side.begins[number], side.begins[number + 1]
        if start == end:
            return ()
        edges = side.edges[start:end]
        weigh = repeat(1) if weights is None else map(weights.__getitem__, edges)
        return zip(self.vertices.names_of(side.others[start:end]), edges, weigh, strict=False)

    def _ordered(self, directions: Directions, *, distinct: bool) -> Side:
        begins, ends = self.ends
        is_whole = (begins != NOWHERE) & (ends != NOWHERE)
        whole = (np.flatnonzero(is_whole) if self._order is None else self._order[is_whole[self._order]]).astype("i4")
        here = np.concatenate([(begins if outbound else ends)[whole] for outbound in directions])
        there = np.concatenate([(ends if outbound else begins)[whole] for outbound in directions])
        edges = np.tile(whole, len(directions))
        if distinct:
            is_first = _are_first(here.astype(np.int64) * len(self.vertices) + there)
            here, there, edges = here[is_first], there[is_first], edges[is_first]
        starts = np.zeros(len(self.vertices) + 1, np.int32)
        np.cumsum(np.bincount(here, minlength=len(self.vertices)), out=starts[1:])
        order = np.argsort(here, kind="stable")
        return Side(starts.data, there[order].data, edges[order].data)


def _are_first(numbers: npt.NDArray[np.int64]) -> npt.NDArray[np.bool_]:
    """Return which numbers have not come before; they are sorted in their place, to spare a copy."""
    order = np.argsort(numbers, kind="stable")
    numbers.sort()
    is_first = np.ones(len(numbers), np.bool_)
    is_first[order[1:][numbers[1:] == numbers[:-1]]] = False
    return is_first
