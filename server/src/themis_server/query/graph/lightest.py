"""The path whose edges weigh least together: Dijkstra's search from both ends (Pohl 1971).

The side that has looked at fewer edges goes on, and may pause amid those of a vertex. So a hub costs about as much as
the other side needs to get there.
"""

from __future__ import annotations

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from heapq import heappop, heappush
from typing import Final

from themis_server.query.graph.adjacency import Way
from themis_server.query.graph.network import Network
from themis_server.query.graph.paths import NOTHING, Path, joined, traced
from themis_server.query.graph.walking import negative_weight

_TURN: Final = 256
"""Amid the edges of a vertex a side pauses after so many."""


class _Side:
    """What is known from one end."""

    def __init__(self, first: str) -> None:
        self.reached: dict[str, Way | None] = {first: None}
        self.weights: dict[str, float] = {first: 0}
        """Of the lightest paths so far."""
        self.radius: float = 0
        """It has looked at all edges of the vertices that are nearer."""
        self.looked = 0
        """At how many edges."""


def lightest(
    network: Network,
    start: str,
    end: str,
    vertices: AbstractSet[object] = NOTHING,
    edges: AbstractSet[object] = NOTHING,
) -> Path | None:
    """Return such a path. (A `paths.Finder`.)

    Raises:
        QueryError: an edge that it looks at weighs less than nothing.
    """
    if start == end:
        return Path([start], [], [])
    before, behind = sides = _Side(start), _Side(end)
    best: Path | None = None
    least: float = 0

    def further(back: bool) -> Iterator[bool]:
        """Go on to the nearest vertex, again and again; yield True at each pause."""
        nonlocal best, least
        mine, theirs = sides[back], sides[not back].weights
        reached, weights, looked = mine.reached, mine.weights, 0
        heap: list[tuple[float, int, str]] = [(0, 0, end if back else start)]
        while heap:
            so_far, _, vertex = heappop(heap)
            if so_far > weights[vertex]:
                continue
            mine.radius, mine.looked, pause = so_far, looked, looked + _TURN
            yield True
            for near, edge, weight in next(network.around([vertex], back=back)):
                if weight < 0:
                    raise negative_weight()
                looked, total = looked + 1, so_far + weight
                if (near not in weights or total < weights[near]) and near not in vertices and edge not in edges:
                    weights[near], reached[near] = total, (vertex, edge, weight)
                    heappush(heap, (total, looked, near))
                    if near in theirs and (best is None or total + theirs[near] < least):
                        least = total + theirs[near]
                        best = joined(traced(before.reached, near), traced(behind.reached, near))
                if looked == pause:
                    mine.looked, pause = looked, looked + _TURN
                    yield True

    searches = further(False), further(True)
    while best is None or before.radius + behind.radius < least:
        if not next(searches[behind.looked < before.looked], False):
            break  # it has reached all that it can
    return best
