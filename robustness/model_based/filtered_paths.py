"""Generators of graph searches with ALL and NONE conditions on their paths, and of queries on a whole graph."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from robustness.model_based.builder import Builder, Query
from robustness.model_based.model.expressions import COMPARISONS, compare, field
from robustness.model_based.model.graphs import Graph, Path
from robustness.model_based.model.values import is_true
from robustness.model_based.oracle import Rows

_DIRECTIONS: Final = ("OUTBOUND", "INBOUND", "ANY", "ANY")
_PREFILTER: Final = "prefilter: true"


class _Search:
    """A search between two vertices, and one or two conditions that most edges or vertices satisfy."""

    def __init__(self, build: Builder) -> None:
        edges = build.collection
        self._build, self.direction = build, build.shape.choice(_DIRECTIONS)
        self.start, self.target = build.values.sample(sorted({edges.any_vertex(build.values) for _ in range(20)}), 2)
        self._tests = []
        texts = []
        for part in build.shape.choice((("edges",), ("vertices",), ("edges", "vertices"), ("edges", "edges"))):
            is_all = build.chance(0.5)
            if build.chance(0.5):
                name, operator, value = "small", "!=" if is_all else "==", edges.value(build.values, "small")
            else:
                name, operator, value = "n", ">=" if is_all else "<", build.values.randrange(40)
            if build.chance(0.1):
                operator = build.shape.choice(list(COMPARISONS))
            bound = build.parameter(value)
            self._tests.append((part, is_all, compare(field("x", name), operator, bound)))
            texts.append(f"p.{part}[*].{name} {'ALL' if is_all else 'NONE'} {operator} {bound.text}")
        self.filters = "FILTER " + build.shape.choice((" && ", " FILTER ")).join(texts)

    def origin(self) -> str:
        return f"{self._build.parameter(self.start).text} {self._build.collection.name}"

    def ends(self) -> str:
        build = self._build
        return f"{build.parameter(self.start).text} TO {build.parameter(self.target).text} {build.collection.name}"

    def passes(self, path: Path) -> bool:
        parts: dict[str, Iterable[Any]] = {
            "edges": path.edges,
            "vertices": list(map(self._build.database.by_id, path.vertices)),
        }
        return all(
            is_true(test.evaluate({"x": one})) == is_all for part, is_all, test in self._tests for one in parts[part]
        )

    def graph(self, *, is_prefiltered: bool) -> Graph:
        graph = Graph(self._build.database, self._build.collection.name, self.direction)
        if is_prefiltered:
            graph.restrict(self.passes)
        return graph

    def edge_keys(self, paths: Iterable[Path]) -> Rows:
        return Rows([[[edge["_key"] for edge in path.edges] for path in paths if self.passes(path)]])


def filtered_traversal(build: Builder) -> Query:
    """All short paths that pass."""
    search, high = _Search(build), build.shape.randint(1, 3)
    low = build.shape.randint(0, high)
    options = f"order: '{build.shape.choice(('dfs', 'bfs'))}'"
    text = f"FOR v, e, p IN {low}..{high} {search.direction} {search.origin()} OPTIONS {{{options}}} {search.filters}"

    def expected() -> Rows:
        graph = search.graph(is_prefiltered=False)
        return search.edge_keys(graph.paths(search.start, range(low, high + 1), unique_vertices=False))

    return build.aql(f"{text} RETURN p.edges[*]._key", expected)


def filtered_reachable(build: Builder) -> Query:
    """Each vertex that some passing path reaches, with the length of the shortest."""
    search, high = _Search(build), build.shape.randint(1, 5)
    low, options = build.shape.randint(1, high), "order: 'bfs', uniqueVertices: 'global'"
    text = f"FOR v, e, p IN {low}..{high} {search.direction} {search.origin()} OPTIONS {{{options}}} {search.filters}"
    shows_length = build.chance(0.5)

    def expected() -> Rows:
        distances = search.graph(is_prefiltered=True).distances(search.start)
        found = [(build.database.by_id(vertex), far) for vertex, far in distances.items() if low <= far <= high]
        return Rows([[[vertex and vertex["_key"], far * shows_length] for vertex, far in found]])

    return build.aql(f"{text} RETURN [v._key, {'LENGTH(p.edges)' if shows_length else 0}]", expected)


def filtered_all_shortest(build: Builder) -> Query:
    """The shortest of the paths that pass, or without `prefilter` those of the shortest paths that pass."""
    search, is_prefiltered = _Search(build), build.chance(0.6)
    text = f"FOR p IN {search.direction} ALL_SHORTEST_PATHS {search.ends()} OPTIONS {{{_PREFILTER * is_prefiltered}}}"
    return build.aql(
        f"{text} {search.filters} RETURN p.edges[*]._key",
        lambda: search.edge_keys(
            search.graph(is_prefiltered=is_prefiltered).shortest_paths(search.start, search.target)
        ),
    )


def filtered_k_paths(build: Builder) -> Query:
    """All paths of up to five edges that pass."""
    search = _Search(build)
    text = f"FOR p IN 1..5 {search.direction} K_PATHS {search.ends()} OPTIONS {{{_PREFILTER * build.chance(0.3)}}}"

    def expected() -> Rows:
        paths = search.graph(is_prefiltered=False).paths(search.start, range(1, 6), unique_vertices=True)
        return search.edge_keys([path for path in paths if path.vertices[-1] == search.target])

    return build.aql(f"{text} {search.filters} RETURN p.edges[*]._key", expected)


def filtered_k_shortest(build: Builder) -> Query:
    """The weights of the best paths that pass."""
    search, count, weight = _Search(build), build.shape.choice((1, 4)), build.shape.choice((None, "weight"))
    options = ["weightAttribute: 'weight', defaultWeight: 1"] * bool(weight) + [_PREFILTER] * build.chance(0.3)
    text = f"FOR p IN {search.direction} K_SHORTEST_PATHS {search.ends()} OPTIONS {{{', '.join(options)}}}"

    def expected() -> Rows:
        best = search.graph(is_prefiltered=True).least_weights(search.start, search.target, weight, count)
        return Rows([[total] for total in best])

    return build.aql(f"{text} {search.filters} LIMIT {count} RETURN p.weight", expected)


def degrees(build: Builder) -> Query:
    """The number of edges of some vertices."""
    edges, direction = build.collection, build.shape.choice(_DIRECTIONS)
    starts = [edges.any_vertex(build.values) for _ in range(build.shape.choice((1, 40)))]

    def expected() -> Rows:
        graph = Graph(build.database, edges.name, direction)
        return Rows([[len(list(graph.paths(start, range(1, 2), unique_vertices=False)))] for start in starts])

    degree = f"LENGTH(FOR v IN {direction} start {edges.name} RETURN 1)"
    return build.aql(f"FOR start IN {build.parameter(starts).text} RETURN {degree}", expected)


def components(build: Builder) -> Query:
    """The sizes of the weak or strong components, in the order of their numbers."""
    name, is_weak = build.collection.name, build.chance(0.5)

    def expected() -> Rows:
        forward, backward = [Graph(build.database, name, "ANY" if is_weak else one) for one in _DIRECTIONS[:2]]
        edges = build.database.documents(name).values()
        left, sizes = {build.database.vertex(edge[end]) for edge in edges for end in ("_from", "_to")}, []
        while left:
            members = forward.distances(first := min(left)).keys() & backward.distances(first).keys()
            left -= members
            sizes.append(len(members))
        return Rows([[size] for size in sorted(sizes, reverse=True)])

    source = f"{'WEAK' if is_weak else 'STRONG'}_COMPONENTS({name})"
    return build.aql(f"FOR v, c IN {source} COLLECT number = c WITH COUNT INTO size RETURN size", expected)
