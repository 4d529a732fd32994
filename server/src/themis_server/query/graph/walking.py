"""Traversals: every path from one vertex on, in the order that was asked for.

Paths are made as they are taken. What is kept are those that others still lead on from: in breadth the ones of a depth,
never the last and largest; in depth some neighbours of each vertex along one path.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from heapq import heappop, heappush
from itertools import chain, count, islice, repeat
from typing import Any, Final, NamedTuple, TypeVar

from themis_server.query.errors import Number, QueryError
from themis_server.query.graph.adjacency import Way
from themis_server.query.graph.network import Network
from themis_server.query.planner.steps import WalkOptions
from themis_server.query.values.casts import to_bool

T = TypeVar("T")

_GROWTH: Final = 32
_TOGETHER_MAX: Final = 512


class Trail(NamedTuple):
    """A path by its end: the vertex that it has reached, the edge that led there, and the path before that."""

    vertex: str
    edge: int = -1
    depth: int = 0
    weight: float = 0
    before: Trail | None = None

    def back(self) -> Iterator[Trail]:
        """Yield this path and those before it, down to the one that is only the first vertex."""
        trail: Trail | None = self
        while trail is not None:
            yield trail
            trail = trail.before


Prune = Callable[[Sequence[Trail]], Iterable[Any]]
"""Says of paths whether they end here: a value for each, which is true for AQL if so."""


class Walk:
    """Goes through a network by the options of a traversal, no deeper than `depth_max`."""

    def __init__(self, network: Network, options: WalkOptions, depth_max: int, prune: Prune | None) -> None:
        self._network = network
        self._options = options
        self._depth_max = depth_max
        self._prune = prune
        self._within = frozenset(options.vertex_collections)
        self._seen: set[str] | None = set() if options.unique_vertices == "global" else None

    def trails(self, start: str) -> Iterator[tuple[Trail, Any]]:
        """Yield every path, with what `prune` said of it (None without one)."""
        orders = {"dfs": self._in_depth, "bfs": self._in_breadth, "weighted": self._by_weight}
        return orders[self._options.order](Trail(start))

    def _in_depth(self, first: Trail) -> Iterator[tuple[Trail, Any]]:
        levels = [self._with_ways([first])]
        while levels:
            found = next(levels[-1], None)
            if found is None:
                levels.pop()
                continue
            (trail, verdict), ways = found
            yield trail, verdict
            if ways != () and self._goes_on(trail, verdict):  # most vertices at a hub lead nowhere
                levels.append(self._with_ways(self._behind(trail, ways)))

    def _with_ways(self, trails: Iterable[Trail]) -> Iterator[tuple[tuple[Trail, Any], Iterable[Way]]]:
        """Yield neighbours with the ways on from each."""
        taken = iter(trails)
        first = next(taken, None)
        if first is None:
            return iter(())
        if first.depth == self._depth_max:
            return zip(self._judged(chain([first], taken)), repeat(()), strict=False)
        together = [first, *islice(taken, _TOGETHER_MAX - 1)]
        if len(together) < _TOGETHER_MAX:
            return self._together(together)
        further = iter(lambda: list(islice(taken, _TOGETHER_MAX)), [])
        return chain.from_iterable(map(self._together, chain([together], further)))

    def _together(self, trails: Sequence[Trail]) -> Iterator[tuple[tuple[Trail, Any], Iterable[Way]]]:
        return zip(self._judged(trails), self._around(trails), strict=True)

    def _in_breadth(self, first: Trail) -> Iterator[tuple[Trail, Any]]:
        level: Iterable[Trail] = [first]
        while True:
            going_on = []
            for trail, verdict in self._judged(self._fresh(level)):
                yield trail, verdict
                if self._goes_on(trail, verdict):
                    going_on.append(trail)
            if not going_on:
                return
            level = chain.from_iterable(map(self._behind, going_on, self._around(going_on)))

    def _by_weight(self, first: Trail) -> Iterator[tuple[Trail, Any]]:
        numbers = count()
        heap = [(first.weight, next(numbers), first)]
        while heap:
            lightest = heappop(heap)[-1]
            for trail, verdict in self._judged(self._fresh([lightest])):
                yield trail, verdict
                if not self._goes_on(trail, verdict):
                    continue
                for following in self._behind(trail, next(self._around([trail]))):
                    if following.weight < trail.weight:
                        raise negative_weight()
                    heappush(heap, (following.weight, next(numbers), following))

    # What the orders share

    def _goes_on(self, trail: Trail, verdict: Any) -> bool:
        return trail.depth < self._depth_max and (verdict is None or not to_bool(verdict))

    def _around(self, trails: Sequence[Trail]) -> Iterator[Iterable[Way]]:
        return self._network.around([trail.vertex for trail in trails])

    def _behind(self, trail: Trail, ways: Iterable[Way]) -> Iterator[Trail]:
        """Yield the paths that are one edge longer."""
        options, within = self._options, self._within
        edges: Container[int] = ()
        if options.unique_edges == "path" and options.unique_vertices == "none":  # who meets no vertex again, no edge
            edges = {one.edge for one in trail.back()}
        vertices: Container[str] = self._seen or ()
        if options.unique_vertices == "path":
            vertices = {one.vertex for one in trail.back()}
        for vertex, edge, weight in ways:
            if edge in edges or vertex in vertices:
                continue
            if within and vertex.partition("/")[0] not in within:
                continue
            yield Trail(vertex, edge, trail.depth + 1, trail.weight + weight, trail)

    def _fresh(self, trails: Iterable[Trail]) -> Iterator[Trail]:
        """Leave out paths to vertices that were reached before, if each is to be reached once."""
        seen = self._seen
        for trail in trails:
            if seen is not None:
                if trail.vertex in seen:
                    continue
                seen.add(trail.vertex)
            yield trail

    def _judged(self, trails: Iterable[Trail]) -> Iterator[tuple[Trail, Any]]:
        if self._prune is None:
            return zip(trails, repeat(None), strict=False)
        prune = self._prune
        return chain.from_iterable(zip(some, prune(some), strict=True) for some in pieces(trails))


def pieces(items: Iterable[T]) -> Iterator[list[T]]:
    """Yield items together, at first one, then more and more: nobody waits for the first, and many cost little."""
    taken, size = iter(items), 1
    while some := list(islice(taken, size)):
        yield some
        size = min(size * _GROWTH, _TOGETHER_MAX)


def negative_weight() -> QueryError:
    """Return the error of an edge that weighs less than nothing."""
    return QueryError(Number.NEGATIVE_WEIGHT, "an edge has a negative weight: no path would be the lightest")
