"""The edges that a search follows: of several collections, each in its own direction."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Literal, NamedTuple

from themis_server.query.graph.adjacency import Way
from themis_server.query.graph.edge_documents import Sized
from themis_server.query.graph.edges import Edges
from themis_server.query.graph.levels import Levels


class Part(NamedTuple):
    """The edges of one collection, and in which direction they are followed."""

    edges: Edges
    direction: Literal["OUTBOUND", "INBOUND", "ANY"]


class Network:
    """What a search sees of a graph. Edge n of part p has the number n * (how many parts there are) + p."""

    def __init__(self, parts: Sequence[Part]) -> None:
        self._parts = parts

    def around(self, vertices: Sequence[str], *, back: bool = False) -> Iterator[Iterable[Way]]:
        """Yield the ways on from each vertex; `back`: the ways that lead to it."""
        found = [self._numbered(at, _followed(part, vertices, back=back)) for at, part in enumerate(self._parts)]
        if len(found) == 1:
            return found[0]
        return map(chain.from_iterable, zip(*found, strict=True)) if found else iter([()] * len(vertices))

    def _numbered(self, part: int, found: Iterator[Iterable[Way]]) -> Iterator[Iterable[Way]]:
        parts = len(self._parts)
        return found if parts == 1 else (_renumbered(ways, parts, part) for ways in found)

    def levels(self) -> Levels | None:
        """Return what searches all edges breadth first; None if they are not at hand together."""
        if len(self._parts) != 1:
            return None
        ((edges, direction),) = self._parts
        return edges.levels((True, False) if direction == "ANY" else (direction == "OUTBOUND",))

    def documents(self, edges: Iterable[int]) -> Iterator[tuple[int, Sized]]:
        """Yield edges as rows show them, each with its number."""
        by_part: dict[int, list[int]] = {}
        for edge in edges:
            by_part.setdefault(edge % len(self._parts), []).append(edge)
        for at, mine in by_part.items():
            yield from zip(
                mine, self._parts[at].edges.documents([edge // len(self._parts) for edge in mine]), strict=True
            )


def _followed(part: Part, vertices: Sequence[str], *, back: bool) -> Iterator[Iterable[Way]]:
    if part.direction != "ANY":
        return part.edges.around(vertices, outbound=(part.direction == "OUTBOUND") is not back)
    away, home = [part.edges.around(vertices, outbound=outbound) for outbound in (True, False)]
    return (chain(out, _without_loops(into, vertex)) for vertex, out, into in zip(vertices, away, home, strict=True))


def _without_loops(ways: Iterable[Way], vertex: str) -> Iterator[Way]:
    """Leave out edges that lead from a vertex to itself: they were found among those that begin there."""
    return (way for way in ways if way[0] != vertex)


def _renumbered(ways: Iterable[Way], parts: int, part: int) -> Iterator[Way]:
    return ((vertex, edge * parts + part, weight) for vertex, edge, weight in ways)
