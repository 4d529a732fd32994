"""Graph traversal: yields every path from a start vertex, depth-first, breadth-first or by weight.

Paths are generated lazily, and only those still to be extended are retained: breadth-first, one level (never the last
and largest); depth-first, a batch of neighbors per vertex of the current path.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from heapq import heappop, heappush
from itertools import chain, count, islice, repeat
from math import inf
from typing import Any, Final, TypeVar

from themis_server.query.errors import Number, QueryError
from themis_server.query.graph.adjacency import Hop
from themis_server.query.graph.paths import Trail
from themis_server.query.graph.visits import Visits
from themis_server.query.planner.graph_options import WalkOptions
from themis_server.query.values.casts import to_bool

T = TypeVar("T")

_GROWTH: Final = 32
_BATCH_MAX: Final = 512

Follow = Callable[[Sequence[str], int], Iterator[Iterable[Hop]]]
"""Yields the steps from each of some vertices, given the depth that they lead to."""
Prune = Callable[[Sequence[Trail]], Iterable[Any]]
"""Evaluates PRUNE for a batch of paths; a value that is true in AQL stops the path."""


class Traverser:
    """Traverses a graph with the given options, up to `depth_max`."""

    def __init__(
        self,
        follow: Follow,
        options: WalkOptions,
        depth_max: int,
        prune: Prune | None,
        *,
        needs_single_paths: bool = False,
        visits: Visits | None = None,
    ) -> None:
        """With `visits`, it skips paths that lead to no new vertex."""
        self._visits = visits
        self._needs_single_paths = needs_single_paths
        self._follow = follow
        self._options = options
        self._depth_max = depth_max
        self._prune = prune
        self._within = frozenset(options.vertex_collections)
        self._seen: set[str] | None = set() if options.unique_vertices == "global" else None

    def trails(self, start: str) -> Iterator[tuple[Trail, Any]]:
        """Yield every path with its PRUNE value (None without PRUNE)."""
        if self._options.order == "dfs":
            return self.depth_first([start])
        return self._by_weight(Trail(start)) if self._options.order == "weighted" else self.breadth_first(start)

    def depth_first(self, starts: Iterable[str]) -> Iterator[tuple[Trail, Any]]:
        """Like `trails`, from one start after the other."""
        levels, extended, visits = [self._with_hops(map(Trail, starts))], list[Trail](), self._visits
        while levels:
            found = next(levels[-1], None)
            if found is None:
                levels.pop()
                if visits is not None and extended:  # only now, so that vertices keep the order of all paths
                    visits.add(extended.pop())
                continue
            (trail, pruned), hops = found
            if visits is not None and visits.covers(trail):
                continue
            yield trail, pruned
            if hops != () and self._should_extend(trail, pruned):  # most neighbors of a hub are leaves
                levels.append(self._with_hops(self._extend(trail, hops)))
                if visits is not None:
                    extended.append(trail)
            elif visits is not None:
                visits.add(trail)

    def _with_hops(self, trails: Iterable[Trail]) -> Iterator[tuple[tuple[Trail, Any], Iterable[Hop]]]:
        """Yield each path, its PRUNE value and the steps from its last vertex."""
        iterator = iter(trails)
        first = next(iterator, None)
        if first is None:
            return iter(())
        if first.depth == self._depth_max:
            return zip(self._with_prune(chain([first], iterator)), repeat(()), strict=False)
        batch = [first, *islice(iterator, _BATCH_MAX - 1)]
        if len(batch) < _BATCH_MAX:
            return self._expand_batch(batch)
        further = iter(lambda: list(islice(iterator, _BATCH_MAX)), [])
        return chain.from_iterable(map(self._expand_batch, chain([batch], further)))

    def _expand_batch(self, trails: Sequence[Trail]) -> Iterator[tuple[tuple[Trail, Any], Iterable[Hop]]]:
        return zip(self._with_prune(trails), self._neighbors(trails), strict=True)

    def breadth_first(self, start: str) -> Iterator[tuple[Trail, Any]]:
        """Like `trails`, whatever the order of the options."""
        level: Iterable[Trail] = [Trail(start)]
        while True:
            to_extend = []
            for trail, pruned in self._with_prune(self._unvisited(level)):
                yield trail, pruned
                if self._should_extend(trail, pruned):
                    to_extend.append(trail)
            if not to_extend:
                return
            level = chain.from_iterable(map(self._extend, to_extend, self._neighbors(to_extend)))

    def _by_weight(self, first: Trail) -> Iterator[tuple[Trail, Any]]:
        numbers = count()
        heap = [(first.weight, next(numbers), first)]
        while heap:
            lightest = heappop(heap)[-1]
            for trail, pruned in self._with_prune(self._unvisited([lightest])):
                yield trail, pruned
                if not self._should_extend(trail, pruned):
                    continue
                for following in self._extend(trail, next(self._neighbors([trail]))):
                    if following.weight < trail.weight:
                        raise negative_weight()
                    heappush(heap, (following.weight, next(numbers), following))

    # Shared by all orders

    def _should_extend(self, trail: Trail, pruned: Any) -> bool:
        return trail.depth < self._depth_max and (pruned is None or not to_bool(pruned))

    def _neighbors(self, trails: Sequence[Trail]) -> Iterator[Iterable[Hop]]:
        return self._follow([trail.vertex for trail in trails], trails[0].depth + 1)

    def _extend(self, trail: Trail, hops: Iterable[Hop]) -> Iterator[Trail]:
        """Yield the paths that extend `trail` by one edge."""
        options, within = self._options, self._within
        edges: Container[int] = ()
        if options.unique_edges == "path" and options.unique_vertices == "none":  # unique vertices imply unique edges
            edges = {step.edge for step in trail.prefixes()}
        vertices: Container[str] = self._seen or ()
        if options.unique_vertices == "path" or self._needs_single_paths:
            vertices = {step.vertex for step in trail.prefixes()}
        if self._visits is not None:
            depths, depth = self._visits.depths, trail.depth + 1
            hops = (hop for hop in hops if depths.get(hop[0], inf) > depth)
        for vertex, edge, weight in hops:
            if edge in edges or vertex in vertices:
                continue
            if within and vertex.partition("/")[0] not in within:
                continue
            yield Trail(vertex, edge, trail.depth + 1, trail.weight + weight, trail)

    def _unvisited(self, trails: Iterable[Trail]) -> Iterator[Trail]:
        """With global vertex uniqueness or `visits`, skip paths to vertices already visited."""
        seen, visits = self._seen, self._visits
        for trail in trails:
            if visits is not None:
                if visits.covers(trail):
                    continue
                visits.add(trail)
            if seen is not None:
                if trail.vertex in seen:
                    if self._needs_single_paths:
                        raise _several_paths(trail.vertex)
                    continue
                seen.add(trail.vertex)
            yield trail

    def _with_prune(self, trails: Iterable[Trail]) -> Iterator[tuple[Trail, Any]]:
        if self._prune is None:
            return zip(trails, repeat(None), strict=False)
        prune = self._prune
        return chain.from_iterable(zip(batch, prune(batch), strict=True) for batch in growing_batches(trails))


def growing_batches(items: Iterable[T]) -> Iterator[list[T]]:
    """Yield batches of growing size, from one: the first result comes quickly, and many are still cheap."""
    iterator, size = iter(items), 1
    while batch := list(islice(iterator, size)):
        yield batch
        size = min(size * _GROWTH, _BATCH_MAX)


def _several_paths(vertex: str) -> QueryError:
    return QueryError(
        Number.BAD_PARAMETER,
        f'several paths lead to {vertex}, and uniqueVertices "global" takes one, which a FILTER or PRUNE on the edge '
        "or path may reject where another would pass. Directly after the FOR, and without a subquery, filter like "
        'path.edges[*].open ALL == true; or use uniqueVertices "path" and RETURN DISTINCT',
    )


def negative_weight() -> QueryError:
    """Return the error for a negative edge weight."""
    return QueryError(
        Number.NEGATIVE_WEIGHT, "an edge has a negative weight: weighted searches require weights of 0 or more"
    )
