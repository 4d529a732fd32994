"""Traversals, paths, patterns and algorithms, with NetworkX as the oracle."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator
from itertools import islice, pairwise
from math import prod
from typing import Final

import networkx as nx
from networkx.algorithms.link_analysis.pagerank_alg import _pagerank_python  # the public function needs SciPy

from robustness.model_based.oracle import Ranking
from server.tests.cluster.model_tasks.data import Data, Document
from server.tests.cluster.model_tasks.task import Task, ordered, query, unordered

_START: Final = 200
_END: Final = 311
_FROM: Final = f"'airports/p{_START}'"
_ENDS: Final = f"{_FROM} TO 'airports/p{_END}' routes"
_ONCE: Final = "order: 'bfs', uniqueVertices: 'global'"


def _network(data: Data, passes: Callable[[Document], bool] = lambda _: True) -> nx.MultiDiGraph:
    graph = nx.MultiDiGraph()
    for route in filter(passes, data.documents["routes"].values()):
        graph.add_edge(*[int(route[end].removeprefix("airports/p")) for end in ("_from", "_to")], km=route["km"])
    return graph


def _targets(graph: nx.MultiDiGraph, vertex: int) -> list[int]:
    return [target for _, target in graph.out_edges(vertex)]


def _edge_paths(graph: nx.MultiDiGraph, paths: Iterator[list[int]]) -> Iterator[list[int]]:
    """Repeat each sequence of vertices for each choice among parallel edges."""
    for path in paths:
        yield from [path] * prod([graph.number_of_edges(*pair) for pair in pairwise(path)])


def _least_km(graph: nx.MultiDiGraph, count: int) -> list[int]:
    """NetworkX ranks the paths of simple graphs only, so each parallel edge gets a vertex in its middle."""
    simple = nx.DiGraph()
    for one, other, key, km in graph.edges(keys=True, data="km"):
        nx.add_path(simple, [one, (one, other, key), other] if key else [one, other], km=km / 2 if key else km)
    paths = islice(nx.shortest_simple_paths(simple, _START, _END, "km"), count)
    return [int(nx.path_weight(simple, path, "km")) for path in paths]


def _traversals(graph: nx.MultiDiGraph, airline: nx.MultiDiGraph) -> Iterator[Task]:
    first = _targets(graph, _START)
    yield query("neighbors", f"FOR v IN OUTBOUND {_FROM} routes RETURN v.n", unordered(first))
    of_hubs = [f"(FOR v IN OUTBOUND 'airports/p{n}' routes RETURN v.n)" for n in (0, 1)]
    common = unordered({*graph[0]} & {*graph[1]})
    yield query("common neighbors", f"FOR n IN INTERSECTION({', '.join(of_hubs)}) RETURN n", common)
    reached = unordered({*nx.single_source_shortest_path_length(graph, _START, 3)} - {_START})
    yield query("reachability", f"FOR v IN 1..3 OUTBOUND {_FROM} routes OPTIONS {{{_ONCE}}} RETURN v.n", reached)
    yield query(
        "reachable with one airline",
        f"FOR v, e, p IN 1..4 OUTBOUND {_FROM} routes OPTIONS {{{_ONCE}}} "
        "FILTER p.edges[*].airline ALL IN [0, 1] RETURN v.n",
        unordered({*nx.single_source_shortest_path_length(airline, _START, 4)} - {_START}),
    )
    ranked = "COLLECT n = v.n WITH COUNT INTO paths SORT paths DESC, n LIMIT 10 RETURN [n, paths]"

    def commonest(vertices: list[int]) -> list[list[int]]:
        return sorted(map(list, Counter(vertices).items()), key=lambda pair: (-pair[1], pair[0]))[:10]

    second = [far for near in first for far in _targets(graph, near)]
    yield query("recommendations", f"FOR v IN 2 OUTBOUND {_FROM} routes {ranked}", ordered(commonest(second)))
    alike = [peer for item in first for peer, _ in graph.in_edges(item) if peer != _START]
    yield query(
        "collaborative filtering",
        f"FOR item IN OUTBOUND {_FROM} routes FOR peer IN INBOUND item routes FILTER peer.n != {_START} "
        f"FOR v IN OUTBOUND peer routes {ranked}",
        ordered(commonest([item for peer in alike for item in _targets(graph, peer)])),
    )
    degree = "LENGTH(FOR w IN OUTBOUND v routes RETURN 1)"
    yield query(
        "degrees",
        f"FOR v IN airports LET degree = {degree} SORT degree DESC, v.n LIMIT 10 RETURN [v.n, degree]",
        ordered(commonest([source for source, _ in graph.edges()])),
    )
    yield query(
        "cycles",
        "FOR v, e, p IN 3 OUTBOUND 'airports/p9' routes FILTER v._id == 'airports/p9' RETURN p.vertices[*].n",
        unordered([9, b, c, 9] for b in _targets(graph, 9) for c in _targets(graph, b) for _ in graph[c].get(9, ())),
    )
    starts = [a for a in graph if a % 40 == 3]
    yield query(
        "pattern with two filtered ends",
        "FOR a IN airports FILTER a.country == 3 FOR c IN 2 OUTBOUND a routes FILTER c.country == 5 RETURN [a.n, c.n]",
        unordered([a, c] for a in starts for b in _targets(graph, a) for c in _targets(graph, b) if c % 40 == 5),
    )


def _paths(graph: nx.MultiDiGraph, airline: nx.MultiDiGraph) -> Iterator[Task]:
    hops, by_km = nx.shortest_path_length(graph, _START, _END), "OPTIONS {weightAttribute: 'km'}"
    shortest = f"FOR v, e IN OUTBOUND SHORTEST_PATH {_ENDS}"
    yield query("shortest path", f"RETURN LENGTH({shortest} RETURN v)", ordered([hops + 1]))
    least = _least_km(graph, 5)
    yield query("weighted path", f"RETURN SUM({shortest} {by_km} RETURN e.km)", ordered(least[:1]))
    best = f"FOR p IN OUTBOUND K_SHORTEST_PATHS {_ENDS} {by_km}"
    yield query("five shortest paths", f"{best} LIMIT 5 RETURN p.weight", ordered(least))
    yield query(
        "shortest path with a condition",
        f"{best} FILTER p.edges[*].airline ALL IN [0, 1] LIMIT 1 RETURN p.weight",
        ordered([nx.shortest_path_length(airline, _START, _END, "km")]),
    )
    yield query(
        "all shortest paths",
        f"FOR p IN OUTBOUND ALL_SHORTEST_PATHS {_ENDS} RETURN p.vertices[*].n",
        unordered(_edge_paths(graph, nx.all_shortest_paths(graph, _START, _END))),
    )
    yield query(
        "bounded paths",
        f"FOR p IN 1..4 OUTBOUND K_PATHS {_ENDS} RETURN p.vertices[*].n",
        unordered(_edge_paths(graph, nx.all_simple_paths(nx.DiGraph(graph), _START, _END, 4))),
    )


def _algorithms(graph: nx.MultiDiGraph) -> Iterator[Task]:
    for name, options, sources in (("PageRank", "", None), ("personalized", f"sources: {_FROM}", {_START: 1})):
        scores = _pagerank_python(graph, personalization=sources, tol=1e-11)
        text = f"FOR v, score IN PAGERANK(routes) OPTIONS {{{options}}} LIMIT 10 RETURN [v._key, score]"
        yield query(name, text, Ranking({f"p{n}": score for n, score in scores.items()}, 10, descending=True))
    members = "COLLECT group = c INTO members = v.n RETURN SORTED(members)"
    for name, found in (("WEAK", nx.weakly_connected_components), ("STRONG", nx.strongly_connected_components)):
        text = f"FOR v, c IN {name}_COMPONENTS(routes) {members}"
        yield query(f"{name.lower()} components", text, unordered(map(sorted, found(graph))))

    def are_stable(db) -> list[bool]:
        """Label propagation has many results. In each, no label is more frequent among a vertex's neighbors."""
        labels = dict(db.query("FOR v, c IN LABEL_PROPAGATION(routes) RETURN [v.n, c]"))
        around = {n: Counter(labels[a + b - n] for a, b in (*graph.in_edges(n), *graph.out_edges(n))) for n in graph}
        return [around[n][label] == max(around[n].values()) for n, label in labels.items()]

    yield Task("communities", are_stable, unordered([True] * len(graph)))


def graph_tasks(data: Data) -> list[Task]:
    """Return the tasks for the routes as they are now."""
    graph, airline = _network(data), _network(data, lambda route: route["airline"] < 2)
    return [*_traversals(graph, airline), *_paths(graph, airline), *_algorithms(graph)]
