"""Parses FOR over a graph: traversals, path searches and algorithms."""

from __future__ import annotations

from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.parser.clauses import options, span
from themis_server.query.parser.keywords import ALGORITHMS, DIRECTIONS, PATH_KINDS
from themis_server.query.parser.names import NAMES, collection, variable
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.tree import (
    Algorithm,
    Array,
    Bind,
    Edges,
    Expression,
    Literal,
    Object,
    Paths,
    Subquery,
    Traverse,
)

_NO_DEPTHS: Final = (Subquery, Array, Object)

_OUTPUTS: Final = {
    "SHORTEST_PATH": ("vertex", "edge"),
    "ALL_SHORTEST_PATHS": ("path",),
    "K_SHORTEST_PATHS": ("path",),
    "K_PATHS": ("path",),
}


def graph_loop(reader: TokenStream, variables: tuple[str, ...], depth: Expression | None, at: int) -> Traverse | Paths:
    """Parse what follows `FOR variables IN depth`, from the direction on."""
    direction: Any = reader.kind
    reader.index += 1
    low, high = _depths(depth)
    kind: Any = reader.kind
    outputs = _OUTPUTS.get(kind, ("vertex", "edge", "path"))
    if len(variables) > len(outputs):
        detail = f"this FOR takes at most {len(outputs)} variables ({', '.join(outputs)}), got {len(variables)}"
        raise QueryError(Number.PARSE, detail, at)
    if kind in PATH_KINDS:
        if depth is not None and kind != "K_PATHS":
            raise QueryError(Number.PARSE, f"only K_PATHS takes a range of lengths, {kind} does not", depth.at)
        reader.index += 1
        start = reader.expression(reader)
        if not reader.accept_keyword("TO"):
            raise reader.unexpected("TO and the target vertex", ("TO",))
        end = reader.expression(reader)
        graph, edges = _graph(reader)
        return Paths(
            kind=kind, variables=variables, direction=direction, start=start, end=end, low=low, high=high,
            graph=graph, edges=edges, options=options(reader), at=at,
        )  # fmt: skip
    start = reader.expression(reader)
    graph, edges = _graph(reader)
    prune_variable = prune = None
    if reader.accept_keyword("PRUNE"):
        if reader.kind in NAMES and reader.kinds[reader.index + 1] == "=":
            prune_variable = variable(reader)
            reader.index += 1
        prune = reader.expression(reader)
    return Traverse(
        variables=variables, direction=direction, start=start, low=low, high=high, graph=graph, edges=edges,
        prune=prune, prune_variable=prune_variable, options=options(reader), at=at,
    )  # fmt: skip


def at_algorithm(reader: TokenStream) -> bool:
    """Whether the source of a FOR is a graph algorithm."""
    return reader.kind == "name" and reader.kinds[reader.index + 1] == "(" and any(map(reader.at_keyword, ALGORITHMS))


def algorithm_loop(reader: TokenStream, variables: tuple[str, ...], at: int) -> Algorithm:
    """Parse what follows `FOR variables IN`, from the name of the algorithm on."""
    kind: Any = str(reader.values[reader.index]).upper()
    if len(variables) > len(outputs := ("vertex", "value")):
        detail = f"this FOR takes at most {len(outputs)} variables ({', '.join(outputs)}), got {len(variables)}"
        raise QueryError(Number.PARSE, detail, at)
    reader.index += 2
    direction = _direction(reader)
    graph, edges = _graph(reader)
    reader.expect(")", '")"; options follow it, as in OPTIONS {name: value}')
    return Algorithm(
        kind=kind, variables=variables, direction=direction, graph=graph, edges=edges, options=options(reader), at=at
    )


def _direction(reader: TokenStream) -> Any:
    """Parse an optional direction."""
    kind = reader.kind
    return kind if kind in DIRECTIONS and reader.accept(kind) else None


def _depths(depth: Expression | None) -> tuple[Expression | None, Expression | None]:
    if depth is None:
        return None, None
    if isinstance(depth, _NO_DEPTHS):
        raise QueryError(Number.PARSE, "expected a depth such as 2 or 1..3 before the direction", depth.at)
    return span(depth)


def _graph(reader: TokenStream) -> tuple[Expression | None, tuple[Edges, ...]]:
    """Parse `GRAPH name`, or collections of edges."""
    if reader.accept("GRAPH"):
        kind, name = reader.kind, str(reader.values[reader.index])
        if kind == "bind":
            return Bind(name=name, at=reader.advance()), ()
        if kind in NAMES or kind == "text":
            return Literal(value=name, at=reader.advance()), ()
        raise reader.unexpected_as_name("a graph name")
    edges: list[Edges] = []
    while True:
        at, direction = reader.at, _direction(reader)
        edges.append(Edges(collection=collection(reader), direction=direction, at=at))
        if not reader.accept(","):
            return None, tuple(edges)
