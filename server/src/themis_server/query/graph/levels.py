"""Breadth first, each vertex once, where nothing else is wanted: by arrays of numbers instead of paths."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple

import numpy as np

from themis_server.query.graph.adjacency import Adjacency, Changed, Directions
from themis_server.query.graph.vertices import NOWHERE, Numbers

_EDGES_MAX: Final = 32_768
"""So many edges are followed at a time: who has enough rows does not wait for the rest of a hub."""


class Reached(NamedTuple):
    """Some vertices that are equally far from the first."""

    depth: int
    size: int
    vertices: Iterator[str]


class Levels:
    """Searches edges in some directions."""

    def __init__(
        self, adjacency: Adjacency, directions: Directions, changed: Mapping[bool, Mapping[str, Changed]] | None = None
    ) -> None:
        """Prepare; `changed` are for each direction the vertices of which edges were written since."""
        self._adjacency = adjacency
        self._vertices = adjacency.vertices
        self._directions = directions
        self._new: dict[str, int] = {}
        """Vertices that only such edges have: their numbers follow those of the others."""
        self._changes = changed or {True: {}, False: {}}
        self._changed = {self._number_of(name): name for names in self._changes.values() for name in names}
        self._new_names = list(self._new)
        self._is_changed = np.zeros(len(self._vertices) + len(self._new), np.bool_)
        self._is_changed[list(self._changed)] = True
        side = adjacency.side(directions, distinct=True)
        self._begins, self._others = np.asarray(side.begins), np.asarray(side.others)

    def _number_of(self, name: str) -> int:
        return self._vertices.number_of(name) or self._new.setdefault(name, len(self._vertices) + len(self._new))

    def reached(self, start: str, depth_max: int) -> Iterator[Reached]:
        """Yield the vertices that are reached first by one edge, by two and so on."""
        front: Numbers = np.array([self._new.get(start) or self._vertices.number_of(start)], np.int32)
        seen, places = np.zeros(len(self._is_changed), np.bool_), np.empty(len(self._is_changed), np.int32)
        seen[front] = True
        for depth in range(1, depth_max + 1):
            level = []
            for near in self._around(front):
                found = near[~seen[near]]
                at = np.arange(len(found), dtype=np.int32)
                places[found[::-1]] = at[::-1]  # of several places of a vertex the last written stays: its first
                found = found[places[found] == at]
                if len(found):
                    seen[found] = True
                    level.append(found)
                    yield Reached(depth, len(found), self._names_of(found))
            if not level:
                return
            front = np.concatenate(level)

    def _names_of(self, numbers: Numbers) -> Iterator[str]:
        known = len(self._vertices)
        if numbers.max() < known:
            yield from self._vertices.names_of(numbers.data)
            return
        for number in numbers.tolist():
            yield self._vertices.name_of(number) if number < known else self._new_names[number - known]

    def _around(self, front: Numbers) -> Iterator[Numbers]:
        """Yield the neighbours of vertices, those of the first one first, some at a time."""
        known = np.where(front < len(self._vertices), front, NOWHERE)
        behind = np.cumsum(self._begins[known + 1] - self._begins[known])
        start = 0
        while start < len(front):
            before = behind[start - 1] if start else 0
            end = max(int(np.searchsorted(behind, before + _EDGES_MAX, "right")), start + 1)
            near = self._of_one(int(front[start])) if end == start + 1 else self._of_several(front[start:end])
            yield from [near[at : at + _EDGES_MAX] for at in range(0, len(near), _EDGES_MAX)]
            start = end

    def _of_several(self, front: Numbers) -> Numbers:
        is_changed = self._is_changed[front]
        plain = front[~is_changed]
        begins = self._begins[plain]
        counts = self._begins[plain + 1] - begins
        behind = np.cumsum(counts)
        near: Numbers = self._others[np.arange(counts.sum()) + np.repeat(begins - (behind - counts), counts)]
        if len(plain) == len(front):
            return near
        places = np.flatnonzero(is_changed)
        others = [self._of_one(int(front[place])) for place in places]
        all_places = [np.repeat(np.flatnonzero(~is_changed), counts), np.repeat(places, list(map(len, others)))]
        found: Numbers = np.concatenate([near, *others])[np.argsort(np.concatenate(all_places), kind="stable")]
        return found

    def _of_one(self, number: int) -> Numbers:
        name = self._changed.get(number)
        if name is None:
            return self._others[self._begins[number] : self._begins[number + 1]]
        return np.concatenate([self._with_changes(name, outbound=outbound) for outbound in self._directions])

    def _with_changes(self, name: str, *, outbound: bool) -> Numbers:
        side, number = self._adjacency.side((outbound,), distinct=False), self._vertices.number_of(name)
        here = slice(side.begins[number], side.begins[number + 1])
        edges, others = np.asarray(side.edges[here]), np.asarray(side.others[here])
        changed = self._changes[outbound].get(name)
        if changed is None:
            return others
        # Searched for with numbers of their own type: all edges would be copied for another.
        gone = np.searchsorted(edges, np.array(changed.gone, np.int32))
        places = np.searchsorted(edges, np.array([order // 2 for order, _ in changed.added], np.int32))
        added = [self._number_of(way[0]) for _, way in changed.added]
        return np.insert(np.delete(others, gone), places - np.searchsorted(gone, places), added)
