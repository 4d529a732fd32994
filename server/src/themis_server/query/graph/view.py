"""The graph as one search sees it: several edge collections, each followed in its own direction."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Literal, NamedTuple

from themis_server.query.graph.adjacency import Hop
from themis_server.query.graph.edge_documents import SizedDocument
from themis_server.query.graph.edges import EdgeSource
from themis_server.query.graph.frontier_search import FrontierSearch


class DirectedSource(NamedTuple):
    """An edge source and the direction in which it is followed."""

    edges: EdgeSource
    direction: Literal["OUTBOUND", "INBOUND", "ANY"]


class GraphView:
    """The union of several edge sources. Edge n of part p has the number n * len(parts) + p."""

    def __init__(self, parts: Sequence[DirectedSource]) -> None:
        self._parts = parts

    def neighbors(self, vertices: Sequence[str], *, back: bool = False) -> Iterator[Iterable[Hop]]:
        """Yield the steps from each vertex or, with `back`, the steps that lead to it."""
        found = [self._numbered(at, _follow(part, vertices, back=back)) for at, part in enumerate(self._parts)]
        if len(found) == 1:
            return found[0]
        return map(chain.from_iterable, zip(*found, strict=True)) if found else iter([()] * len(vertices))

    def _numbered(self, part: int, found: Iterator[Iterable[Hop]]) -> Iterator[Iterable[Hop]]:
        parts = len(self._parts)
        return found if parts == 1 else (_renumbered(hops, parts, part) for hops in found)

    def frontier_search(self) -> FrontierSearch | None:
        """Return a vectorized breadth-first search; None unless all edges are in one in-memory source."""
        if len(self._parts) != 1:
            return None
        ((edges, direction),) = self._parts
        return edges.frontier_search((True, False) if direction == "ANY" else (direction == "OUTBOUND",))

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
