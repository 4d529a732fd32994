"""Searches of random graphs agree with networkx."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any, TypeAlias

import networkx as nx
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.graph.graphs import CITIES, graph
from server.tests.unit.query.helpers import rows
from server.tests.unit.query.memory_store import MemoryStore

pytestmark = pytest.mark.medium

Keys: TypeAlias = tuple[str, ...]
"""The edges of a path."""

_NAMES = CITIES.split()
_EDGES = st.lists(st.tuples(st.sampled_from(_NAMES), st.sampled_from(_NAMES), st.integers(0, 4)), max_size=9)
_DIRECTIONS = st.sampled_from(["OUTBOUND", "INBOUND", "ANY"])


class Case:
    """A random graph, in a store and in networkx."""

    def __init__(self, edges: list[tuple[str, str, int]], direction: str) -> None:
        self.direction = direction
        weights = {f"{begins}-{ends}-{at}": {"km": km} for at, (begins, ends, km) in enumerate(edges)}
        self.weights = {name: more["km"] for name, more in weights.items()}
        self.store: MemoryStore = graph(_NAMES, weights, weights)
        self.known: Any = nx.MultiGraph() if direction == "ANY" else nx.MultiDiGraph()
        self.known.add_nodes_from(_NAMES)
        for name in weights:
            begins, ends = name.split("-")[:2]
            self.known.add_edge(*((ends, begins) if direction == "INBOUND" else (begins, ends)), key=name)

    def simple(self, end: str, most: int | None = None) -> Iterator[Keys]:
        """Yield every path from Aachen that meets no vertex twice."""
        paths: Any = nx.all_simple_edge_paths(self.known, "Aachen", end, cutoff=most)
        for path in paths:
            yield tuple([key for _, _, key in path])

    def ask(self, kind: str, rest: str = "") -> list[Any]:
        """Ask for paths from Aachen to Bonn."""
        depth, _, name = kind.rpartition(" ")
        ends = "'cities/Aachen' TO 'cities/Bonn'"
        text = f"FOR p IN {depth} {self.direction} {name} {ends} roads {rest} RETURN [p.edges[*]._key, p.weight]"
        return [(tuple(keys), weight) for keys, weight in rows(text, self.store)]

    def weight(self, path: Keys) -> int:
        """Return what the edges of a path weigh together."""
        return sum(self.weights[key] for key in path)


@settings(max_examples=150)
@given(_EDGES, _DIRECTIONS, st.integers(1, 4), st.sampled_from(["dfs", "bfs", "weighted"]))
def test_traversals_meet_every_simple_path(
    edges: list[tuple[str, str, int]], direction: str, depth: int, order: str
) -> None:
    case = Case(edges, direction)
    text = f"""FOR v, e, p IN 1..{depth} {direction} "cities/Aachen" roads
      OPTIONS {{order: "{order}", uniqueVertices: "path"}} RETURN p.edges[*]._key"""
    expected = Counter(path for end in _NAMES[1:] for path in case.simple(end, depth))
    assert Counter(map(tuple, rows(text, case.store))) == expected


@settings(max_examples=100)
@given(_EDGES, st.integers(1, 4))
def test_traversals_meet_every_path_that_repeats_no_edge(edges: list[tuple[str, str, int]], depth: int) -> None:
    case = Case([("Aachen", "Aachen", 0), *edges], "OUTBOUND")
    # Such paths are those that meet no vertex twice where edges are vertices. All begin with the loop here.
    lines: Any = nx.line_graph(case.known)
    loop = ("Aachen", "Aachen", "Aachen-Aachen-0")
    expected = Counter(
        tuple([key for _, _, key in path])
        for end in lines
        if end != loop
        for path in nx.all_simple_paths(lines, loop, end, cutoff=depth)
    )
    text = f"""FOR v, e, p IN 2..{depth + 1} OUTBOUND "cities/Aachen" roads
      FILTER p.edges[0]._key == "Aachen-Aachen-0" RETURN p.edges[*]._key"""
    assert Counter(map(tuple, rows(text, case.store))) == expected


@settings(max_examples=100)
@given(_EDGES, _DIRECTIONS, st.integers(1, 4))
def test_breadth_first_each_vertex_is_met_where_it_is_nearest(
    edges: list[tuple[str, str, int]], direction: str, depth: int
) -> None:
    case = Case(edges, direction)
    text = f"""FOR v, e, p IN 0..{depth} {direction} "cities/Aachen" roads
      OPTIONS {{order: "bfs", uniqueVertices: "global"}} RETURN [v._key, LENGTH(p.edges)]"""
    assert dict(rows(text, case.store)) == nx.single_source_shortest_path_length(case.known, "Aachen", cutoff=depth)


@settings(max_examples=150)
@given(_EDGES, _DIRECTIONS)
def test_shortest_paths_are_the_shortest(edges: list[tuple[str, str, int]], direction: str) -> None:
    case = Case(edges, direction)
    simple = Counter(case.simple("Bonn"))
    least = min(map(len, simple), default=0)
    assert Counter(keys for keys, _ in case.ask("ALL_SHORTEST_PATHS")) == Counter(
        path for path in simple if len(path) == least
    )
    for rest, weigh in (("", len), ("OPTIONS {weightAttribute: 'km'}", case.weight)):
        found = case.ask("K_SHORTEST_PATHS", rest)
        assert Counter(keys for keys, _ in found) == simple
        assert [weight for _, weight in found] == sorted(map(weigh, simple))
        text = f"FOR v, e IN {direction} SHORTEST_PATH 'cities/Aachen' TO 'cities/Bonn' roads {rest} RETURN e._key"
        one = tuple(rows(text, case.store)[1:])
        assert one in simple if simple else not one
        assert weigh(one) == min(map(weigh, simple), default=0)


@settings(max_examples=100)
@given(_EDGES, _DIRECTIONS, st.integers(0, 4), st.integers(0, 4))
def test_k_paths_finds_all_paths(edges: list[tuple[str, str, int]], direction: str, low: int, more: int) -> None:
    case = Case(edges, direction)
    expected = Counter(path for path in case.simple("Bonn") if low <= len(path) <= low + more)
    assert Counter(keys for keys, _ in case.ask(f"{low}..{low + more} K_PATHS")) == expected
