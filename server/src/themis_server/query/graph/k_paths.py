"""Multiple paths between two vertices: K_SHORTEST_PATHS and K_PATHS."""

from __future__ import annotations

from collections.abc import Iterator
from heapq import heappop, heappush
from itertools import count
from typing import Final

from themis_server.query.graph.paths import Path, PathFinder, Trail, unweighted_path
from themis_server.query.graph.view import GraphUnion

_HUB_DEGREE: Final = 100_000
"""The distance precomputation stops at a vertex with this many new neighbors, to bound memory."""


def k_shortest_paths(graph: GraphUnion, start: str, end: str, find: PathFinder) -> Iterator[Path]:
    """Yield simple paths, shortest first according to `find` (Yen 1971, Lawler 1972).

    Each further path deviates from an earlier one at some vertex; the best deviations wait in a heap.
    """
    first = find(graph, start, end)
    if first is None:
        return
    numbers = count()
    candidates = [(first.weight, next(numbers), first, 0)]
    found: list[Path] = []
    while candidates:
        _, _, path, deviation = heappop(candidates)
        yield path
        found.append(path)
        # Deviations before `deviation` also deviate from the parent path, and are already in the heap.
        for at in range(deviation, len(path.edges)):
            root = path.edges[:at]
            taken = {other.edges[at] for other in found if other.edges[:at] == root and at < len(other.edges)}
            rest = find(graph, path.vertices[at], end, frozenset(path.vertices[:at]), taken)
            if rest is not None:
                vertices, weights = path.vertices[:at] + rest.vertices, path.weights[:at] + rest.weights
                other = Path(vertices, root + rest.edges, weights)
                heappush(candidates, (other.weight, next(numbers), other, at))


def paths_of_length(graph: GraphUnion, start: str, end: str, low: int, high: int) -> Iterator[Path]:
    """Yield every simple path of `low` to `high` edges."""
    left, lower_bound = _distances_to(graph, end, high - 1)

    def extend(trail: Trail) -> Iterator[Trail]:
        visited, depth = {step.vertex for step in trail.prefixes()}, trail.depth + 1
        for neighbor, edge, _ in next(graph.neighbors([trail.vertex])):
            if depth + left.get(neighbor, lower_bound) <= high and neighbor not in visited:
                yield Trail(neighbor, edge, depth, 0, trail)

    stack: list[Iterator[Trail]] = [iter([Trail(start)])]
    while stack:
        trail = next(stack[-1], None)
        if trail is None:
            stack.pop()
        elif trail.vertex != end:
            stack.append(extend(trail))
        elif trail.depth >= low:
            yield unweighted_path(trail)


def _distances_to(graph: GraphUnion, end: str, limit: int) -> tuple[dict[str, int], int]:
    """Return the distances to `end` up to `limit`, and a lower bound for all other vertices."""
    distances, frontier = {end: 0}, [end]
    for distance in range(1, limit + 1):
        reached: dict[str, None] = {}
        for hops in graph.neighbors(frontier, back=True):
            count_max = len(reached) + _HUB_DEGREE
            for neighbor, _, _ in hops:
                if neighbor not in distances:
                    reached[neighbor] = None
                    if len(reached) > count_max:
                        return distances, distance
        if not reached:
            break
        distances.update(dict.fromkeys(reached, distance))
        frontier = [*reached]
    return distances, limit + 1
