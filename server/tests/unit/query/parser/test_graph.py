from __future__ import annotations

import pytest

from server.tests.unit.query.parser.helpers import operations, parse_error, value
from themis_server.query.errors import Number
from themis_server.query.tree import Bind, BindCollection, Edges, Literal, Name, Operation, Paths, Traverse

START, END, KNOWS = (Name(name=name) for name in ("start", "end", "knows"))
ONE, TWO = Literal(value=1), Literal(value=2)
EDGES = (Edges(collection=KNOWS),)


@pytest.mark.parametrize(
    ("text", "operation"),
    [
        (
            "FOR v IN OUTBOUND start knows",
            Traverse(variables=("v",), direction="OUTBOUND", start=START, edges=EDGES),
        ),
        (
            "FOR v, e, p IN 1..2 ANY start knows, INBOUND @@e",
            Traverse(
                variables=("v", "e", "p"),
                direction="ANY",
                start=START,
                low=ONE,
                high=TWO,
                edges=(*EDGES, Edges(collection=BindCollection(name="e"), direction="INBOUND")),
            ),
        ),
        (
            "FOR v IN 2 INBOUND start GRAPH 'social' PRUNE start OPTIONS {x: 1}",
            Traverse(
                variables=("v",),
                direction="INBOUND",
                start=START,
                low=TWO,
                high=TWO,
                graph=Literal(value="social"),
                prune=START,
                options=value("{x: 1}"),
            ),
        ),
        (
            "FOR v IN OUTBOUND start GRAPH @g PRUNE far = end",
            Traverse(
                variables=("v",),
                direction="OUTBOUND",
                start=START,
                graph=Bind(name="g"),
                prune=END,
                prune_variable="far",
            ),
        ),
        (
            "FOR v, e IN ANY SHORTEST_PATH start TO end knows OPTIONS {x: 1}",
            Paths(
                kind="SHORTEST_PATH",
                variables=("v", "e"),
                direction="ANY",
                start=START,
                end=END,
                edges=EDGES,
                options=value("{x: 1}"),
            ),
        ),
        (
            "FOR p IN OUTBOUND ALL_SHORTEST_PATHS start TO end GRAPH social",
            Paths(
                kind="ALL_SHORTEST_PATHS",
                variables=("p",),
                direction="OUTBOUND",
                start=START,
                end=END,
                graph=Literal(value="social"),
            ),
        ),
        (
            "FOR p IN 1..2 OUTBOUND K_PATHS start TO end knows",
            Paths(
                kind="K_PATHS",
                variables=("p",),
                direction="OUTBOUND",
                start=START,
                end=END,
                low=ONE,
                high=TWO,
                edges=EDGES,
            ),
        ),
    ],
)
def test_a_loop_over_a_graph_is_read_with_all_its_clauses(text: str, operation: Operation) -> None:
    assert operations(f"{text} RETURN 1")[0] == operation


def test_collections_of_edges_may_have_the_names_of_clauses() -> None:
    (traverse, _) = operations("FOR v IN OUTBOUND start prune, options PRUNE v RETURN v")

    assert isinstance(traverse, Traverse)
    assert traverse.edges == (Edges(collection=Name(name="prune")), Edges(collection=Name(name="options")))


@pytest.mark.parametrize(
    "text",
    [
        "FOR v IN OUTBOUND start",
        "FOR v IN OUTBOUND start GRAPH",
        "FOR a, b, c, d IN OUTBOUND start knows",
        "FOR p, q IN OUTBOUND K_PATHS start TO end knows",
        "FOR v IN 1..2 OUTBOUND SHORTEST_PATH start TO end knows",
        "FOR v IN OUTBOUND SHORTEST_PATH start end knows",
        "FOR v IN (RETURN 1) OUTBOUND start knows",
        "FOR v IN [1] OUTBOUND start knows",
        "FOR {v} IN OUTBOUND start knows",
        "FOR {v} IN 1..2 OUTBOUND start knows",
    ],
)
def test_what_a_graph_does_not_offer_is_rejected(text: str) -> None:
    assert parse_error(f"{text} RETURN 1").number == Number.PARSE
