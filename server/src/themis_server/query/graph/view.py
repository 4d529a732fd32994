"""The graph as one search sees it: several edge collections, each followed in its own direction."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain
from typing import Any, Final, Literal, NamedTuple, TypeAlias

from themis_server.query.graph.adjacency import Hop
from themis_server.query.graph.cached_edges import CachedEdges
from themis_server.query.graph.edge_arrays import EdgeArrays
from themis_server.query.graph.edge_documents import SizedDocument
from themis_server.query.graph.edges import EdgeSource

Passing: TypeAlias = Callable[[Iterable[Hop]], Iterable[Hop]]
"""Lazily selects the steps whose edge and neighbor meet some conditions."""
_DIRECTIONS: Final = {"OUTBOUND": (True,), "INBOUND": (False,), "ANY": (True, False)}


class DirectedSource(NamedTuple):
    """An edge source and the direction in which it is followed."""

    edges: EdgeSource
    direction: Literal["OUTBOUND", "INBOUND", "ANY"]


class GraphUnion:
    """The union of several edge sources. Edge n of part p has the number n * len(parts) + p."""

    def __init__(self, parts: Sequence[DirectedSource], passing: Passing | None = None) -> None:
        """With `passing`, `neighbors` yields only the steps that it selects; the other methods ignore it."""
        self._parts = parts
        self._passing = passing

    def neighbors(self, vertices: Sequence[str], *, back: bool = False) -> Iterator[Iterable[Hop]]:
        """Yield the steps from each vertex or, with `back`, the steps that lead to it."""
        found = [self._numbered(at, _follow(part, vertices, back=back)) for at, part in enumerate(self._parts)]
        if not found:
            return iter([()] * len(vertices))
        steps: Iterator[Iterable[Hop]] = (
            found[0] if len(found) == 1 else map(chain.from_iterable, zip(*found, strict=True))
        )
        passing = self._passing
        return steps if passing is None else (hops and passing(hops) for hops in steps)

    def column_test(self, test: Callable[[Any], bool]) -> Callable[[int], bool] | None:
        """Turn a test of edge documents into one of edge numbers; None unless all sources have the columns for it."""
        tests = [edges.column_test(test) for edges, _ in self._parts if isinstance(edges, CachedEdges) and edges.tested]
        if len(tests) != len(self._parts):
            return None
        return tests[0] if len(tests) == 1 else lambda edge: tests[edge % len(tests)](edge // len(tests))

    def _numbered(self, part: int, found: Iterator[Iterable[Hop]]) -> Iterator[Iterable[Hop]]:
        parts = len(self._parts)
        return found if parts == 1 else (_renumbered(hops, parts, part) for hops in found)

    def arrays(self, *, distinct: bool) -> EdgeArrays | None:
        """Return the edges for a vectorized search; None unless all are in one in-memory source."""
        if len(self._parts) != 1:
            return None
        ((edges, direction),) = self._parts
        return edges.arrays(_DIRECTIONS[direction], distinct=distinct)

    def degree(self, vertex: str) -> int | None:
        """Count the steps from a vertex without following them; None unless all edges are in memory."""
        found = [edges.degree(vertex, _DIRECTIONS[direction]) for edges, direction in self._parts]
        return None if None in found else sum(filter(None, found))

    def documents(self, edges: Iterable[int]) -> Iterator[tuple[int, SizedDocument]]:
        """Yield each edge's number and document."""
        by_part: dict[int, list[int]] = {}
        for edge in edges:
            by_part.setdefault(edge % len(self._parts), []).append(edge)
        for at, part_edges in by_part.items():
            yield from zip(
                part_edges,
                self._parts[at].edges.documents([edge // len(self._parts) for edge in part_edges]),
                strict=True,
            )


def _follow(part: DirectedSource, vertices: Sequence[str], *, back: bool) -> Iterator[Iterable[Hop]]:
    if part.direction != "ANY":
        return part.edges.neighbors(vertices, outbound=(part.direction == "OUTBOUND") is not back)
    outgoing, incoming = [part.edges.neighbors(vertices, outbound=outbound) for outbound in (True, False)]
    return (
        chain(out, _without_loops(into, vertex)) for vertex, out, into in zip(vertices, outgoing, incoming, strict=True)
    )


def _without_loops(hops: Iterable[Hop], vertex: str) -> Iterator[Hop]:
    """Skip self-loops, which were already returned as outbound edges."""
    return (hop for hop in hops if hop[0] != vertex)


def _renumbered(hops: Iterable[Hop], parts: int, part: int) -> Iterator[Hop]:
    return ((vertex, edge * parts + part, weight) for vertex, edge, weight in hops)
