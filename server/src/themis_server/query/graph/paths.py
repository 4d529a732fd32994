"""Paths between two vertices, and how one is put together where two searches meet."""

from __future__ import annotations

from collections.abc import Mapping
from collections.abc import Set as AbstractSet
from typing import Final, NamedTuple, Protocol, TypeAlias

from themis_server.query.graph.adjacency import Way
from themis_server.query.graph.network import Network
from themis_server.query.graph.walking import Trail

Reached: TypeAlias = Mapping[str, Way | None]
"""How vertices were reached: the way back to the one before; None for the first."""

NOTHING: Final[AbstractSet[object]] = frozenset()


class Path(NamedTuple):
    """A path: its vertices, the edges between them, and what each of these weighs."""

    vertices: list[str]
    edges: list[int]
    weights: list[float]

    @property
    def weight(self) -> float:
        """What it weighs as a whole."""
        return sum(self.weights)


class Finder(Protocol):
    """Finds the best path between two vertices that uses none of some vertices and edges."""

    def __call__(
        self,
        network: Network,
        start: str,
        end: str,
        vertices: AbstractSet[object] = NOTHING,
        edges: AbstractSet[object] = NOTHING,
    ) -> Path | None:
        """Return it; None if there is none."""
        ...


def unweighted(trail: Trail) -> Path:
    """Return a trail as a path of which each edge weighs 1."""
    trails = [*trail.back()][::-1]
    return Path([one.vertex for one in trails], [one.edge for one in trails[1:]], [1] * trail.depth)


def joined(before: Path, behind: Path) -> Path:
    """Return a whole path, given the two that lead from a vertex of it to its start and to its end."""
    return Path(
        before.vertices[::-1] + behind.vertices[1:],
        before.edges[::-1] + behind.edges,
        before.weights[::-1] + behind.weights,
    )


def traced(reached: Reached, vertex: str) -> Path:
    """Return the path from a vertex back to the first."""
    path = Path([vertex], [], [])
    while (way := reached[vertex]) is not None:
        vertex, edge, weight = way
        path.vertices.append(vertex)
        path.edges.append(edge)
        path.weights.append(weight)
    return path
