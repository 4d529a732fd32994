"""The shortest path between two vertices, or the lightest."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from heapq import heappop, heappush
from itertools import count, cycle
from typing import Final, NamedTuple, Protocol, TypeAlias

from themis_server.query.graph.adjacency import Way
from themis_server.query.graph.network import Network
from themis_server.query.graph.walking import negative_weight

Reached: TypeAlias = Mapping[str, Way | None]
"""How vertices were reached: the way back to the one before; None for the first."""

_NOTHING: AbstractSet[object] = frozenset()
_TURN: Final = 500
_TURN_EACH: Final = 64
"""A turn is so many new vertices, and so many more for each of the larger side: most depths take a single one."""


class Path(NamedTuple):
    """A path: its vertices, the edges between them, and what each of these weighs."""

    vertices: list[str]
    edges: list[int]
    weights: list[float]

    @property
    def weight(self) -> float:
        """What it weighs as a whole."""
        return sum(self.weights)


class _Depth(NamedTuple):
    """What one side of a search reaches by one more edge, until it meets the other in the `middle`."""

    back: bool
    found: Mapping[str, Way]
    middle: str | None


class Finder(Protocol):
    """Finds the best path between two vertices that uses none of some vertices and edges."""

    def __call__(
        self,
        network: Network,
        start: str,
        end: str,
        vertices: AbstractSet[object] = _NOTHING,
        edges: AbstractSet[object] = _NOTHING,
    ) -> Path | None:
        """Return it; None if there is none."""
        ...


def shortest(
    network: Network,
    start: str,
    end: str,
    vertices: AbstractSet[object] = _NOTHING,
    edges: AbstractSet[object] = _NOTHING,
) -> Path | None:
    """Return a path of the fewest edges, each of which weighs 1.

    Searched from both ends, a depth at a time: where they meet first is half-way. The smaller side goes on, but if it
    reaches very many, as at a hub, both take turns until one has its next depth.
    """
    if start == end:
        return Path([start], [], [])
    reached: list[dict[str, Way | None]] = [{start: None}, {end: None}]
    fronts, avoids = [[start], [end]], bool(vertices or edges)

    def further(back: bool) -> Iterator[_Depth | None]:
        """Yield None after each turn, and at last the depth. Only new vertices count: edges may come twice or once."""
        mine, others, front = reached[back], reached[not back], fronts[back]
        found: dict[str, Way] = {}
        turn = _TURN + _TURN_EACH * max(map(len, fronts))
        for vertex, ways in zip(front, network.around(front, back=back), strict=True):
            for near, edge, weight in ways:
                if near in mine or near in found or (avoids and (near in vertices or edge in edges)):
                    continue
                found[near] = (vertex, edge, weight)
                if near in others:
                    yield _Depth(back, {near: found[near]}, near)
                if not len(found) % turn:
                    yield None
        yield _Depth(back, found, None)

    while all(fronts):
        smaller = len(fronts[1]) < len(fronts[0])
        turns = map(next, cycle([further(smaller), further(not smaller)]))
        back, found, middle = next(filter(None, turns))
        reached[back].update(found)
        if middle is not None:
            return _joined(reached[0], reached[1], middle)
        fronts[back] = list(found)
    return None


def lightest(
    network: Network,
    start: str,
    end: str,
    vertices: AbstractSet[object] = _NOTHING,
    edges: AbstractSet[object] = _NOTHING,
) -> Path | None:
    """Return a path whose edges weigh least together (Dijkstra 1959).

    Raises:
        QueryError: an edge weighs less than nothing.
    """
    numbers = count()
    heap: list[tuple[float, int, str, Way | None]] = [(0, next(numbers), start, None)]
    reached: dict[str, Way | None] = {}
    while heap:
        so_far, _, vertex, step = heappop(heap)
        if vertex in reached:
            continue
        reached[vertex] = step
        if vertex == end:
            path = _traced(reached, end)
            return Path(path.vertices[::-1], path.edges[::-1], path.weights[::-1])
        for near, edge, weight in next(network.around([vertex])):
            if weight < 0:
                raise negative_weight()
            if near not in reached and near not in vertices and edge not in edges:
                heappush(heap, (so_far + weight, next(numbers), near, (vertex, edge, weight)))
    return None


def _joined(from_start: Reached, from_end: Reached, middle: str) -> Path:
    before, behind = _traced(from_start, middle), _traced(from_end, middle)
    return Path(
        before.vertices[::-1] + behind.vertices[1:],
        before.edges[::-1] + behind.edges,
        before.weights[::-1] + behind.weights,
    )


def _traced(reached: Reached, vertex: str) -> Path:
    """Return the path from a vertex back to the first."""
    path = Path([vertex], [], [])
    while (way := reached[vertex]) is not None:
        vertex, edge, weight = way
        path.vertices.append(vertex)
        path.edges.append(edge)
        path.weights.append(weight)
    return path
