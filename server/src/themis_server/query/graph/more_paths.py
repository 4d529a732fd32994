"""Several paths between two vertices: the best ones one after the other, and all of a length."""

from __future__ import annotations

from collections.abc import Iterator
from heapq import heappop, heappush
from itertools import count
from typing import Final

from themis_server.query.graph.network import Network
from themis_server.query.graph.paths import Finder, Path, unweighted
from themis_server.query.graph.walking import Trail

_HUB: Final = 100_000
"""Distances are not found out past a vertex that leads to so many new ones: they would have to be held."""


def best_first(network: Network, start: str, end: str, find: Finder) -> Iterator[Path]:
    """Yield paths that meet no vertex twice, the best first; `find` says what is best (Yen 1971, Lawler 1972).

    Each further path leaves one that was found at some vertex; the best of those that do so wait for their turn.
    """
    first = find(network, start, end)
    if first is None:
        return
    numbers = count()
    waiting = [(first.weight, next(numbers), first, 0)]
    found: list[Path] = []
    while waiting:
        _, _, path, left_at = heappop(waiting)
        yield path
        found.append(path)
        # What leaves it before `left_at` leaves the path that it was made of, too, and waits already.
        for at in range(left_at, len(path.edges)):
            root = path.edges[:at]
            taken = {other.edges[at] for other in found if other.edges[:at] == root and at < len(other.edges)}
            rest = find(network, path.vertices[at], end, frozenset(path.vertices[:at]), taken)
            if rest is not None:
                vertices, weights = path.vertices[:at] + rest.vertices, path.weights[:at] + rest.weights
                other = Path(vertices, root + rest.edges, weights)
                heappush(waiting, (other.weight, next(numbers), other, at))


def of_length(network: Network, start: str, end: str, low: int, high: int) -> Iterator[Path]:
    """Yield every path of `low` to `high` edges that meets no vertex twice."""
    left, further = _distances_to(network, end, high - 1)

    def behind(trail: Trail) -> Iterator[Trail]:
        met, depth = {one.vertex for one in trail.back()}, trail.depth + 1
        for near, edge, _ in next(network.around([trail.vertex])):
            if depth + left.get(near, further) <= high and near not in met:
                yield Trail(near, edge, depth, 0, trail)

    stack: list[Iterator[Trail]] = [iter([Trail(start)])]
    while stack:
        trail = next(stack[-1], None)
        if trail is None:
            stack.pop()
        elif trail.vertex != end:
            stack.append(behind(trail))
        elif trail.depth >= low:
            yield unweighted(trail)


def _distances_to(network: Network, end: str, most: int) -> tuple[dict[str, int], int]:
    """Return how many edges lead from vertices to the end, up to `most`; and how many at least from all others."""
    distances, front = {end: 0}, [end]
    for distance in range(1, most + 1):
        reached: dict[str, None] = {}
        for ways in network.around(front, back=True):
            count_max = len(reached) + _HUB
            for near, _, _ in ways:
                if near not in distances:
                    reached[near] = None
                    if len(reached) > count_max:
                        return distances, distance
        if not reached:
            break
        distances.update(dict.fromkeys(reached, distance))
        front = [*reached]
    return distances, most + 1
