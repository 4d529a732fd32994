"""The dependency graph of committed transactions, and the cycles in it that rule out strict serializability.

    ww  the later one overwrote what the earlier one wrote      G0        a cycle of ww edges
    wr  it read what the earlier one wrote                      G1c       of ww and wr edges
    rw  it overwrote what the earlier one read                  G-single  with exactly one rw edge
    rt  it began after the earlier one was acknowledged         G2        with several

A cycle that needs an rt edge gets the suffix "-realtime": its transactions are serializable, but not in their order.

Source: Adya, "Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed
Transactions", 1999.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Collection, Iterator, Mapping
from enum import IntEnum
from itertools import pairwise
from typing import NamedTuple

import networkx as nx


class Kind(IntEnum):
    """Why one transaction precedes another. Of several reasons the lowest is kept, which names the worst anomaly."""

    WW = 0
    WR = 1
    RW = 2
    RT = 3


class Dependency(NamedTuple):
    """An edge of the graph."""

    earlier: int
    later: int
    kind: Kind
    reason: str


class Cycle(NamedTuple):
    """Transactions of which each must precede the next, and the last the first."""

    anomaly: str
    edges: list[Dependency]

    def explain(self, describe: Callable[[int], str]) -> str:
        """Return the anomaly, and why each transaction precedes the next."""
        lines = [f"{self.anomaly}: a cycle of {len(self.edges)} transactions"]
        for earlier, later, kind, reason in self.edges:
            why = "began after the former was acknowledged" if kind == Kind.RT else reason
            lines += [describe(earlier), f"  {kind.name.lower()}: precedes T{later}, which {why}"]
        return "\n        ".join(lines)


class DependencyGraph:
    """Transactions are numbers from 0. Negative nodes are instants, which keep the number of rt edges linear."""

    def __init__(self, intervals: Mapping[int, tuple[int, int]]) -> None:
        """Order transactions in real time, given when each was invoked and completed."""
        self._edges: dict[tuple[int, int], Dependency] = {}
        ends = sorted((completed, number) for number, (_, completed) in intervals.items())
        for place, (_, number) in enumerate(ends):
            self.add(number, ~place, Kind.RT, "")
            self.add(~place, ~(place + 1), Kind.RT, "")
        for number, (invoked, _) in intervals.items():
            if ended_before := bisect_left(ends, (invoked, -1)):
                self.add(~(ended_before - 1), number, Kind.RT, "")

    def add(self, earlier: int, later: int, kind: Kind, reason: str) -> None:
        """Record that one transaction must precede another."""
        known = self._edges.get((earlier, later))
        if earlier != later and (known is None or kind < known.kind):
            self._edges[earlier, later] = Dependency(earlier, later, kind, reason)

    def cycles(self) -> list[Cycle]:
        """Return one cycle of each strongly connected component: that of the worst anomaly in it."""
        edges = list(self._edges.values())
        found = [self._worst(part) for part in _components([edge for edge in edges if edge.kind != Kind.RT])]
        explained = {cycle.edges[0].earlier for cycle in found}
        return found + [
            self._worst(part) for part in _components(edges) if explained.isdisjoint(edge.earlier for edge in part)
        ]

    def _worst(self, component: list[Dependency]) -> Cycle:
        anomaly, path = next(_candidates(component))
        transactions = [node for node in path if node >= 0]
        direct = set(pairwise([*path, path[0]]))
        edges = [
            self._edges[pair] if pair in direct else Dependency(*pair, Kind.RT, "")
            for pair in pairwise([*transactions, transactions[0]])
        ]
        return Cycle(anomaly if path == transactions else f"{anomaly}-realtime", edges)


def _candidates(component: list[Dependency]) -> Iterator[tuple[str, list[int]]]:
    """Yield cycles of a strongly connected component, as lists of nodes, the worst anomaly first."""
    for anomaly, kinds in (("G0", (Kind.WW, Kind.RT)), ("G1c", (Kind.WW, Kind.WR, Kind.RT))):
        for part in _components([edge for edge in component if edge.kind in kinds]):
            yield anomaly, _closing(_graph(part), next(edge for edge in part if edge.kind != Kind.RT))
    anti_dependencies = [edge for edge in component if edge.kind == Kind.RW]
    others = _graph([edge for edge in component if edge.kind != Kind.RW])
    for edge in anti_dependencies:
        if edge.earlier in others and edge.later in others and nx.has_path(others, edge.later, edge.earlier):
            yield "G-single", _closing(others, edge)
    yield "G2", _closing(_graph(component), anti_dependencies[0])


def _graph(edges: Collection[Dependency]) -> nx.DiGraph[int]:
    graph: nx.DiGraph[int] = nx.DiGraph()
    # Passing an instant is free, so the shortest path is the one with the fewest transactions.
    graph.add_weighted_edges_from((edge.earlier, edge.later, int(edge.later >= 0)) for edge in edges)
    return graph


def _components(edges: Collection[Dependency]) -> list[list[Dependency]]:
    """Return the edges within each strongly connected component that has any."""
    components = nx.strongly_connected_components(_graph(edges))
    component_of = {node: place for place, nodes in enumerate(components) for node in nodes}
    found: dict[int, list[Dependency]] = {}
    for edge in edges:
        if component_of[edge.earlier] == component_of[edge.later]:
            found.setdefault(component_of[edge.earlier], []).append(edge)
    return list(found.values())


def _closing(graph: nx.DiGraph[int], edge: Dependency) -> list[int]:
    """Return the shortest cycle that consists of `edge` and a path in `graph`."""
    return [edge.earlier, *nx.dijkstra_path(graph, edge.later, edge.earlier)[:-1]]
