"""Tells a traversal which paths lead to no new vertex, if its minimum depth is at most 1.

A vertex is then a result if it is near enough, since a shortest path repeats nothing. So a path can be skipped if one
that is no longer has led to the same vertex.

The exception is the start, over edges that are followed both ways but only once: a path returns to it only by another
edge than its first. Until one has, each vertex is visited by two paths with different first edges.
"""

from __future__ import annotations

from math import inf
from typing import Final

from themis_server.query.graph.paths import Trail

_VERTICES_MAX: Final = 1 << 18
"""About 40 MiB. Further vertices are visited by every path."""


class Visits:
    """The vertices that one traversal has visited."""

    def __init__(self, cycle_start: str | None) -> None:
        """`cycle_start` is the start, if it is that exception."""
        self.depths: dict[str, int] = {}
        """The depth from which every path to a vertex is skipped."""
        self._cycle_start = cycle_start
        self._shortest: dict[str, tuple[int, int]] = {}
        """Until the start is reached, the length and the first edge of the shortest path to each vertex."""

    @property
    def is_full(self) -> bool:
        """Whether no more vertices are recorded."""
        return len(self.depths) + len(self._shortest) >= _VERTICES_MAX

    def covers(self, trail: Trail) -> bool:
        """Whether a path and its extensions can be skipped."""
        if self.depths.get(trail.vertex, inf) <= trail.depth:
            return True
        shortest = self._shortest.get(trail.vertex)
        return shortest is not None and shortest[0] <= trail.depth and shortest[1] == _first_edge(trail)

    def add(self, trail: Trail) -> None:
        """Record a path whose extensions come before those of any path that is tested later."""
        vertex, depth = trail.vertex, trail.depth
        if not depth or (self.is_full and vertex not in self.depths and vertex not in self._shortest):
            return
        if vertex == self._cycle_start:
            self.depths.update([(other, length) for other, (length, _) in self._shortest.items()])
            self._cycle_start, self._shortest = None, {}
        if self._cycle_start is not None:
            own = depth, _first_edge(trail)
            other = self._shortest.setdefault(vertex, own)
            self._shortest[vertex] = min(own, other)
            if other[1] == own[1]:
                return
            depth = max(depth, other[0])
        self.depths[vertex] = min(depth, self.depths.get(vertex, depth))


def _first_edge(trail: Trail) -> int:
    while trail.depth > 1 and trail.parent is not None:
        trail = trail.parent
    return trail.edge
