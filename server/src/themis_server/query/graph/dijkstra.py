"""The weighted shortest path, by bidirectional Dijkstra search (Pohl 1971).

The side that has scanned fewer edges advances, and may pause within a vertex's edges. So a hub costs only about as much
as the other side needs to reach it.
"""

from __future__ import annotations

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from heapq import heappop, heappush
from typing import Final

from themis_server.query.graph.adjacency import Hop
from themis_server.query.graph.paths import NOTHING, Path, join_paths, trace_back
from themis_server.query.graph.traversal import negative_weight
from themis_server.query.graph.view import GraphUnion

_EDGES_PER_SLICE: Final = 256
"""Within one vertex, a side pauses after this many edges."""


class _Side:
    """The search state from one end."""

    def __init__(self, first: str) -> None:
        self.reached: dict[str, Hop | None] = {first: None}
        self.weights: dict[str, float] = {first: 0}
        """The best known distance to each vertex."""
        self.radius: float = 0
        """All edges of nearer vertices have been scanned."""
        self.scanned = 0
        """The number of edges scanned."""


def weighted_shortest_path(
    graph: GraphUnion,
    start: str,
    end: str,
    vertices: AbstractSet[object] = NOTHING,
    edges: AbstractSet[object] = NOTHING,
) -> Path | None:
    """Return the path of least total weight (a `paths.PathFinder`).

    Raises:
        QueryError: a scanned edge has a negative weight.
    """
    if start == end:
        return Path([start], [], [])
    forward, backward = sides = _Side(start), _Side(end)
    best: Path | None = None
    least: float = 0

    def advance(back: bool) -> Iterator[bool]:
        """Settle vertices in order of distance; yield True at each pause."""
        nonlocal best, least
        side, opposite = sides[back], sides[not back].weights
        reached, weights, scanned = side.reached, side.weights, 0
        heap: list[tuple[float, int, str]] = [(0, 0, end if back else start)]
        while heap:
            distance, _, vertex = heappop(heap)
            if distance > weights[vertex]:
                continue
            side.radius, side.scanned, pause = distance, scanned, scanned + _EDGES_PER_SLICE
            yield True
            for neighbor, edge, weight in next(graph.neighbors([vertex], back=back)):
                if weight < 0:
                    raise negative_weight()
                scanned, total = scanned + 1, distance + weight
                if (
                    (neighbor not in weights or total < weights[neighbor])
                    and neighbor not in vertices
                    and edge not in edges
                ):
                    weights[neighbor], reached[neighbor] = total, (vertex, edge, weight)
                    heappush(heap, (total, scanned, neighbor))
                    if neighbor in opposite and (best is None or total + opposite[neighbor] < least):
                        least = total + opposite[neighbor]
                        best = join_paths(trace_back(forward.reached, neighbor), trace_back(backward.reached, neighbor))
                if scanned == pause:
                    side.scanned, pause = scanned, scanned + _EDGES_PER_SLICE
                    yield True

    searches = advance(False), advance(True)
    while best is None or forward.radius + backward.radius < least:
        if not next(searches[backward.scanned < forward.scanned], False):
            break  # this side is exhausted
    return best
