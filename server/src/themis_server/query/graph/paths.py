"""The path types, and helpers that assemble a path where a bidirectional search meets."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from typing import Final, NamedTuple, Protocol, TypeAlias

from themis_server.query.graph.adjacency import Hop
from themis_server.query.graph.view import GraphUnion

Predecessors: TypeAlias = Mapping[str, Hop | None]
"""The step back from each reached vertex; None for the origin."""

NOTHING: Final[AbstractSet[object]] = frozenset()


class Trail(NamedTuple):
    """A path as a linked list: its last vertex, its last edge and the preceding path."""

    vertex: str
    edge: int = -1
    depth: int = 0
    weight: float = 0
    parent: Trail | None = None

    def prefixes(self) -> Iterator[Trail]:
        """Yield this path and its prefixes, down to the start vertex."""
        trail: Trail | None = self
        while trail is not None:
            yield trail
            trail = trail.parent


class Path(NamedTuple):
    """A path: its vertices, its edges and their weights."""

    vertices: list[str]
    edges: list[int]
    weights: list[float]

    @property
    def weight(self) -> float:
        """The total weight."""
        return sum(self.weights)


class PathFinder(Protocol):
    """Finds the shortest path between two vertices that avoids the given vertices and edges."""

    def __call__(
        self,
        graph: GraphUnion,
        start: str,
        end: str,
        vertices: AbstractSet[object] = NOTHING,
        edges: AbstractSet[object] = NOTHING,
    ) -> Path | None:
        """Return the path, or None if there is none."""
        ...


def unweighted_path(trail: Trail) -> Path:
    """Return a trail as a path of which each edge weighs 1."""
    trails = [*trail.prefixes()][::-1]
    return Path([step.vertex for step in trails], [step.edge for step in trails[1:]], [1] * trail.depth)


def join_paths(to_start: Path, to_end: Path) -> Path:
    """Join the two paths that lead from a meeting vertex to the start and to the end."""
    return Path(
        to_start.vertices[::-1] + to_end.vertices[1:],
        to_start.edges[::-1] + to_end.edges,
        to_start.weights[::-1] + to_end.weights,
    )


def trace_back(reached: Predecessors, vertex: str) -> Path:
    """Return the path from a vertex back to the origin."""
    path = Path([vertex], [], [])
    while (hop := reached[vertex]) is not None:
        vertex, edge, weight = hop
        path.vertices.append(vertex)
        path.edges.append(edge)
        path.weights.append(weight)
    return path
