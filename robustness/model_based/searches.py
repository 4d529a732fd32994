"""Generators of graph, vector, full-text and geo queries."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, Final

from robustness.model_based import data
from robustness.model_based.builder import Builder, Query
from robustness.model_based.model import clauses, scores
from robustness.model_based.model.clauses import Clause, SortKey, where
from robustness.model_based.model.expressions import (
    COMPARISONS,
    Expression,
    Row,
    array_of,
    both,
    call,
    compare,
    either,
    field,
    negation,
    variable,
)
from robustness.model_based.model.graphs import Graph, Path
from robustness.model_based.model.values import Document, is_true, order_key, type_name
from robustness.model_based.oracle import Ranking, Rows

_DIRECTIONS: Final = ("OUTBOUND", "INBOUND", "ANY")
_FILTER_OPERATORS: Final = {"$eq": "==", "$ne": "!=", "$gt": ">", "$gte": ">=", "$lt": "<", "$lte": "<="}
_COUNTS: Final = (1, 5, 20, 140)
_EDGES_PER_START: Final = 100


# Graphs


def traversal(build: Builder) -> Query:
    """All paths of some lengths from a vertex, in depth or in breadth, with or without PRUNE."""
    edges, direction = build.collection, build.shape.choice(_DIRECTIONS)
    assert edges.vertices is not None
    vertices, start = edges.vertices[0], edges.any_vertex(build.values)
    high = build.shape.randint(1, 2 if direction == "ANY" else 3)
    low, is_unique = build.shape.randint(0, high), build.chance(0.4)
    text = f"FOR v, e, p IN {low}..{high} {direction} {build.parameter(start).text} {edges.name}"
    prune = build.condition("v", vertices, 0) if build.chance(0.3) else None
    text += f" PRUNE {prune.text}" if prune else ""
    order = build.shape.choice(("dfs", "bfs", "weighted"))
    text += f' OPTIONS {{order: "{order}", uniqueVertices: "{"path" if is_unique else "none"}"}}'

    def row_of(path: Path) -> Row:
        documents = [build.database.by_id(vertex) for vertex in path.vertices]
        last = path.edges[-1] if path.edges else None
        return {"v": documents[-1], "e": last, "p": {"vertices": documents, "edges": list(path.edges)}}

    def is_pruned(path: Path) -> bool:
        return prune is not None and is_true(prune.evaluate(row_of(path)))

    def rows(_: Iterable[Row]) -> Iterator[Row]:
        graph = Graph(build.database, edges.name, direction)
        paths = graph.paths(start, range(low, high + 1), unique_vertices=is_unique, prune=is_pruned)
        return map(row_of, paths)

    shown = (
        *(field("v", "_key"), field("v", "small"), variable("v"), field("e", "_key"), field("e", "weight")),
        *(field("p", "edges[*]._key"), field("p", "vertices[*].n")),
    )
    body = [Clause(text, rows), *build.filters(*build.shape.choice((("v", vertices), ("e", edges))), 1)]
    result = array_of(build.shape.sample(shown, build.shape.randint(1, 2)))
    if build.chance(0.4):
        body.append(_on_all_edges(build))
    if build.chance(0.4):
        return build.select(body, result, [SortKey(field("e", "small"), build.chance(0.5))], slice(0, 2))
    return build.select(body, result)


def _on_all_edges(build: Builder) -> Clause:
    """A FILTER on every edge of the path `p`."""
    operator = build.shape.choice(list(COMPARISONS))
    value = build.parameter(build.collection.value(build.values, "small"))
    test = compare(field("e", "small"), operator, value)

    def holds(row: Row) -> bool:
        return all(is_true(test.evaluate({"e": edge})) for edge in row["p"]["edges"])

    return where(Expression(f"p.edges[*].small ALL {operator} {value.text}", holds))


def reachable(build: Builder) -> Query:
    """Each vertex within some edges once."""
    edges, direction = build.collection, build.shape.choice(_DIRECTIONS)
    start, high = edges.any_vertex(build.values), build.shape.randint(1, 5)
    low = build.shape.randint(0, high)

    def rows(_: Iterable[Row]) -> Iterator[Row]:
        distances = Graph(build.database, edges.name, direction).distances(start)
        depths = range(low if build.database.by_id(start) else max(low, 1), high + 1)
        return ({"v": build.database.by_id(vertex)} for vertex, far in distances.items() if far in depths)

    text = f"FOR v IN {low}..{high} {direction} {build.parameter(start).text} {edges.name}"
    search = Clause(text + ' OPTIONS {order: "bfs", uniqueVertices: "global"}', rows)
    if build.chance(0.3):
        return build.select([search, clauses.collect({}, {}, count_into="c")], variable("c"))
    return build.select([search], field("v", "_key"))


def path_ends(build: Builder) -> Query:
    """The distinct ends of the paths from several vertices, or the number of those paths."""
    edges, direction = build.collection, build.shape.choice(_DIRECTIONS)
    assert edges.vertices is not None
    starts = [edges.any_vertex(build.values) for _ in range(edges.size // _EDGES_PER_START)]
    high, is_unique = build.shape.choice((2, 3, 3)), build.chance(0.3)
    low = build.shape.choice((0, 1, 1, high))
    text = f"FOR s IN {build.parameter(starts).text} FOR v IN {low}..{high} {direction} s {edges.name}"
    text += ' OPTIONS {uniqueVertices: "path"}' * is_unique

    def rows(_: Iterable[Row]) -> Iterator[Row]:
        graph = Graph(build.database, edges.name, direction)
        for start in starts:
            paths = graph.paths(start, range(low, high + 1), unique_vertices=is_unique)
            yield from ({"v": build.database.by_id(path.vertices[-1])} for path in paths)

    body, end = [Clause(text, rows), *build.filters("v", edges.vertices[0], 1)], field("v", "n")
    if build.chance(0.5):
        return build.select_distinct(body, end)
    counted = clauses.collect({"n": end}, {}, count_into="c")
    return build.select([*body, counted], array_of([variable("n"), variable("c")]))


def edges_of_vertex(build: Builder) -> Query:
    """The edges with one end, however it is spelled."""
    name, end = build.shape.choice(("_from", "_to")), build.collection.any_end(build.values)
    vertex = build.database.vertex
    text = f"d.{name} == {build.parameter(end).text}"
    found = where(Expression(text, lambda row: vertex(row["d"][name]) == vertex(end)))
    return build.select([build.scan(), found], array_of([field("d", "_key"), field("d", "weight")]))


def shortest_path(build: Builder) -> Query:
    """The length or the weight of a best path; which of several it is, is left open."""
    edges, direction = build.collection, build.shape.choice(_DIRECTIONS)
    start, target = edges.any_vertex(build.values), edges.any_vertex(build.values)
    weight = "weight" if build.chance(0.5) else None
    text = f"FOR v, e IN {direction} SHORTEST_PATH {build.parameter(start).text} TO {build.parameter(target).text}"
    text += f" {edges.name}" + (' OPTIONS {weightAttribute: "weight", defaultWeight: 1}' if weight else "")
    text += f" COLLECT AGGREGATE total = SUM(e == null ? 0 : {'NOT_NULL(e.weight, 1)' if weight else 1}) RETURN total"

    def expected() -> Rows:
        if start == target and build.database.by_id(start) is None:
            return Rows([[None]])
        return Rows([[Graph(build.database, edges.name, direction).distances(start, weight).get(target)]])

    return build.aql(text, expected)


def all_paths(build: Builder) -> Query:
    """ALL_SHORTEST_PATHS, or K_PATHS."""
    edges, direction = build.collection, build.shape.choice(_DIRECTIONS)
    start, target = edges.any_vertex(build.values), edges.any_vertex(build.values)
    are_shortest = build.chance(0.5)

    def expected() -> Rows:
        graph = Graph(build.database, edges.name, direction)
        if are_shortest:
            paths = graph.shortest_paths(start, target)
        else:
            paths = [one for one in graph.paths(start, range(1, 5), unique_vertices=True) if one.vertices[-1] == target]
        return Rows([[[edge["_key"] for edge in path.edges] for path in paths]])

    search = f"{direction} ALL_SHORTEST_PATHS" if are_shortest else f"1..4 {direction} K_PATHS"
    ends = f"{build.parameter(start).text} TO {build.parameter(target).text}"
    return build.aql(f"FOR p IN {search} {ends} {edges.name} RETURN p.edges[*]._key", expected)


def k_shortest_paths(build: Builder) -> Query:
    """The weights of the best few paths between two different vertices."""
    edges, direction = build.collection, build.shape.choice(_DIRECTIONS)
    start, target = build.values.sample(sorted({edges.any_vertex(build.values) for _ in range(20)}), 2)
    weight = "weight" if build.chance(0.5) else None
    text = f"FOR p IN {direction} K_SHORTEST_PATHS {build.parameter(start).text} TO {build.parameter(target).text}"
    text += f" {edges.name}" + (' OPTIONS {weightAttribute: "weight", defaultWeight: 1}' if weight else "")

    def expected() -> Rows:
        graph = Graph(build.database, edges.name, direction)
        return Rows([[total] for total in graph.least_weights(start, target, weight, 4)])

    return build.aql(f"{text} LIMIT 4 RETURN p.weight", expected)


# Vectors and places


def nearest(build: Builder) -> Query:
    """The nearest vectors, exactly."""
    name, metric, descending = build.shape.choice(
        (("COSINE_SIMILARITY", scores.cosine, True), ("L2_DISTANCE", scores.euclidean, False))
    )
    score = call(name, field("d", "embedding"), build.parameter(data.vector(build.values)), function=metric)
    return _ranked(build, score, descending=descending)


def vector_search(build: Builder) -> Query:
    """The nearest vectors by `/vector/search`, with a filter."""
    collection, wanted = build.collection, data.vector(build.values)
    count, metric = build.shape.choice(_COUNTS), build.shape.choice(("cosine", "dot", "l2"))
    given, passes = _vector_filter(build, 2) if build.chance(0.7) else ({}, lambda _: True)

    def score(value: Any) -> float | None:
        if metric != "l2":
            return (scores.cosine if metric == "cosine" else scores.dot)(value, wanted)
        distance = scores.euclidean(value, wanted)
        return None if distance is None else 1 / (1 + distance)

    def expected() -> Ranking:
        found = {
            key: near
            for key, one in build.database.documents(collection.name).items()
            if passes(one) and (near := score(one.get("embedding"))) is not None
        }
        return Ranking(found, count, descending=True)

    body = {"collection": collection.name, "embedding": wanted, "k": count, "metric": metric, "recall": 1}
    return Query(
        "/vector/search",
        body | {"filter": given},
        expected,
        lambda answer: [[found["doc"]["_key"], found["score"]] for found in answer["results"]],
    )


def _vector_filter(build: Builder, depth: int) -> tuple[dict[str, Any], Callable[[Document], bool]]:
    """Return a filter of `/vector/search`, and whether a document passes it."""
    if depth and build.chance(0.3):
        (one, first), (other, second) = (_vector_filter(build, depth - 1) for _ in range(2))
        combined: list[tuple[dict[str, Any], Callable[[Document], bool]]] = [
            ({"$and": [one, other]}, lambda document: first(document) and second(document)),
            ({"$or": [one, other]}, lambda document: first(document) or second(document)),
            ({"$not": one}, lambda document: not first(document)),
        ]
        return build.shape.choice(combined)
    path, operator = build.shape.choice(("flag", "kind", "n", "small")), build.shape.choice(list(_FILTER_OPERATORS))
    value = build.collection.value(build.values, path)
    is_range = operator not in ("$eq", "$ne")
    if is_range and type_name(value) not in ("number", "string"):
        value = 1

    def passes(document: Document) -> bool:
        found = document.get(path)
        if is_range and type_name(found) != type_name(value):
            return False
        return COMPARISONS[_FILTER_OPERATORS[operator]](order_key(found), order_key(value))

    return {path: {operator: value}}, passes


def within_distance(build: Builder) -> Query:
    """The documents around a place, or beyond a radius. Those without a place are neither."""
    radius_m = build.parameter(build.values.uniform(1_000, 150_000))
    if build.chance(0.3):
        here, low_m = build.parameter(data.position(build.values)), build.parameter(20_000)
        near = call("GEO_IN_RANGE", field("d", "place"), here, low_m, radius_m, function=_is_in_range)
    else:
        distance = _distance(build)
        bound = compare(distance, build.shape.choice(("<", "<", "<=", ">")), radius_m)
        near = Expression(bound.text, lambda row: distance.evaluate(row) is not None and bound.evaluate(row))
    body = [build.scan(), where(near), *build.filters("d", build.collection, 1)]
    return build.select(body, field("d", "_key"))


def nearest_places(build: Builder) -> Query:
    """The documents that are nearest to a place."""
    return _ranked(build, _distance(build), descending=False)


def _is_in_range(place: Any, here: Sequence[float], low_m: float, high_m: float) -> bool:
    distance_m = scores.geo_distance(place, here)
    return distance_m is not None and low_m <= distance_m <= high_m


def _distance(build: Builder) -> Expression:
    here = build.parameter(data.position(build.values))
    return call("GEO_DISTANCE", field("d", "place"), here, function=scores.geo_distance)


def _ranked(build: Builder, score: Expression, *, descending: bool) -> Query:
    count = build.shape.choice(_COUNTS)
    body = [build.scan(), *build.filters("d", build.collection, 1), clauses.let("score", score)]
    body.append(where(call("IS_NUMBER", variable("score"))))
    return build.aql(
        f"{clauses.text_of(body)} SORT score{' DESC' * descending} LIMIT {count} RETURN [d._key, score]",
        lambda: Ranking({row["d"]["_key"]: row["score"] for row in clauses.rows_of(body)}, count, descending),
    )


# Words


def text_search(build: Builder) -> Query:
    """The documents with any or all of some words, a phrase or a prefix, and combinations of these."""
    condition = _text_condition(build)
    if build.chance(0.4):
        other = _text_condition(build)
        condition = build.shape.choice((both, either))(condition, negation(other) if build.chance(0.3) else other)
    body = [build.scan(), where(condition, "SEARCH"), *build.filters("d", build.collection, 1)]
    return build.select(body, field("d", "_key"))


def best_texts(build: Builder) -> Query:
    """The best matches by BM25."""
    collection, count = build.collection, build.shape.choice(_COUNTS)
    words = build.values.sample(data.WORDS, build.values.randint(1, 3))
    body = [build.scan(), where(_has_any(build, words), "SEARCH"), *build.filters("d", collection, 1)]

    def expected() -> Ranking:
        texts = {key: one.get("body") for key, one in build.database.documents(collection.name).items()}
        found = scores.bm25(texts, words)
        return Ranking({row["d"]["_key"]: found[row["d"]["_key"]] for row in clauses.rows_of(body)}, count, True)

    return build.aql(f"{clauses.text_of(body)} SORT BM25(d) DESC LIMIT {count} RETURN [d._key, BM25(d)]", expected)


def _on_words(text: str, holds: Callable[[list[str]], bool]) -> Expression:
    return Expression(f'ANALYZER({text}, "text_en")', lambda row: holds(scores.words_of(row["d"].get("body"))))


def _tokens(build: Builder, words: Sequence[str]) -> str:
    return f'TOKENS({build.parameter(" ".join(words)).text}, "text_en")'


def _has_any(build: Builder, words: Sequence[str]) -> Expression:
    return _on_words(f"d.body IN {_tokens(build, words)}", lambda found: not set(words).isdisjoint(found))


def _text_condition(build: Builder) -> Expression:
    words, kind = [build.values.choice(data.WORDS), data.word(build.values)], build.shape.randrange(5)
    if kind == 0:
        return _on_words(f"{_tokens(build, words)} ALL IN d.body", set(words).issubset)
    if kind == 1:
        phrase = f"PHRASE(d.body, {build.parameter(' '.join(words)).text})"
        return _on_words(phrase, lambda found: any(found[at : at + 2] == words for at in range(len(found))))
    if kind == 2:
        prefix = words[0][:2]
        begins = f"STARTS_WITH(d.body, {build.parameter(prefix).text})"
        return _on_words(begins, lambda found: any(one.startswith(prefix) for one in found))
    return _has_any(build, words[: kind - 2])
