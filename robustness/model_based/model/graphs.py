"""Traversals and path searches, by plain enumeration. A vertex is its `_id`, whether its document exists or not."""

from __future__ import annotations

import heapq
from collections import defaultdict
from collections.abc import Callable, Container, Iterator, Sequence
from typing import NamedTuple

from robustness.model_based.model.database import Database
from robustness.model_based.model.values import Document


class Path(NamedTuple):
    """The vertices of a path, and the edges between them."""

    vertices: tuple[str, ...]
    edges: tuple[Document, ...] = ()


class Graph:
    """The edges of a collection as they are now, followed in one direction: OUTBOUND, INBOUND or ANY."""

    def __init__(self, database: Database, collection: str, direction: str) -> None:
        self._database = database
        self._neighbours: defaultdict[str, list[tuple[Document, str]]] = defaultdict(list)
        for edge in database.documents(collection).values():
            source, target = database.vertex(edge["_from"]), database.vertex(edge["_to"])
            if direction != "INBOUND":
                self._neighbours[source].append((edge, target))
            if direction == "INBOUND" or (direction == "ANY" and source != target):  # A self-loop counts once.
                self._neighbours[target].append((edge, source))

    def restrict(self, passes: Callable[[Path], bool]) -> None:
        """Keep only the edges that pass as a path of their own."""
        for start, steps in self._neighbours.items():
            steps[:] = [(edge, end) for edge, end in steps if passes(Path((start, end), (edge,)))]

    def paths(
        self, start: str, depths: range, *, unique_vertices: bool, prune: Callable[[Path], bool] = lambda _: False
    ) -> Iterator[Path]:
        """Yield the paths of some lengths that use no edge twice."""
        waiting = [Path((start,))]
        while waiting:
            path = waiting.pop()
            if len(path.edges) in depths and self._counts(path):
                yield path
            if len(path.edges) >= depths[-1] or prune(path):
                continue
            for edge, vertex in self._neighbours[path.vertices[-1]]:
                if edge not in path.edges and not (unique_vertices and vertex in path.vertices):
                    waiting.append(Path((*path.vertices, vertex), (*path.edges, edge)))

    def distances(self, start: str, weight: str | None = None, avoided: Container[str] = ()) -> dict[str, float]:
        """Return how far each reachable vertex is: in edges, or by the sum of an attribute, which defaults to 1."""
        found: dict[str, float] = {}
        waiting: list[tuple[float, str]] = [(0, start)]
        while waiting:
            distance, vertex = heapq.heappop(waiting)
            if vertex not in found and vertex not in avoided:
                found[vertex] = distance
                for edge, other in self._neighbours[vertex]:
                    heapq.heappush(waiting, (distance + (edge.get(weight, 1) if weight else 1), other))
        return found

    def shortest_paths(self, start: str, target: str) -> Sequence[Path]:
        """Return all paths with the fewest edges."""
        distances = self.distances(start)
        if target not in distances:
            return []
        paths = [Path((start,))]
        for depth in range(1, int(distances[target]) + 1):
            paths = [
                Path((*path.vertices, vertex), (*path.edges, edge))
                for path in paths
                for edge, vertex in self._neighbours[path.vertices[-1]]
                if distances[vertex] == depth
            ]
        return [path for path in paths if path.vertices[-1] == target and self._counts(path)]

    def least_weights(self, start: str, target: str, weight: str | None, count: int) -> list[float]:
        """Return the weights of the best paths that meet no vertex twice, as many as there are up to `count`."""
        found: list[float] = []
        waiting: list[tuple[float, float, tuple[str, ...]]] = [(0, 0, (start,))]
        while waiting and len(found) < count:
            _, so_far, vertices = heapq.heappop(waiting)
            if vertices[-1] == target:
                found.append(so_far)
                continue
            for edge, vertex in self._neighbours[vertices[-1]]:
                rest = None if vertex in vertices else self.distances(vertex, weight, vertices).get(target)
                if rest is not None:
                    further = so_far + (edge.get(weight, 1) if weight else 1)
                    heapq.heappush(waiting, (further + rest, further, (*vertices, vertex)))
        return found

    def _counts(self, path: Path) -> bool:
        """A missing vertex can be reached by an edge, but is not a path by itself."""
        return bool(path.edges) or self._database.by_id(path.vertices[0]) is not None
