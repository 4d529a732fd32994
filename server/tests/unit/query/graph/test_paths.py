"""Paths from one vertex to another."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.graph.graphs import graph
from server.tests.unit.query.helpers import rows, run_query
from themis_server.query.errors import Number, QueryError

_KM = {"Aachen-Bonn": {"km": 1}, "Bonn-Celle": {"km": 1}, "Aachen-Celle": {"km": 9}}


def test_a_shortest_path_is_answered_vertex_by_vertex() -> None:
    text = 'FOR v, e IN OUTBOUND SHORTEST_PATH "cities/Aachen" TO "cities/Dresden" roads RETURN [v.first, e._key]'
    assert rows(text, graph()) == [["A", None], ["C", "Aachen-Celle"], ["D", "Celle-Dresden"]]


def test_the_cheapest_path_may_have_more_edges() -> None:
    text = """FOR v IN OUTBOUND SHORTEST_PATH "cities/Aachen" TO "cities/Celle" roads
      OPTIONS {weightAttribute: "km"} RETURN v.first"""
    assert rows(text, graph(more=_KM)) == ["A", "B", "C"]


@pytest.mark.parametrize("kind", ["SHORTEST_PATH", "ALL_SHORTEST_PATHS", "K_SHORTEST_PATHS", "0..3 K_PATHS"])
def test_a_path_from_a_vertex_to_itself_has_no_edges(kind: str) -> None:
    depth, _, name = kind.rpartition(" ")
    text = f"FOR found IN {depth} OUTBOUND {name} 'cities/Bonn' TO 'cities/{{}}' roads RETURN found"
    (found,) = rows(text.format("Bonn"), graph())
    assert (found if name == "SHORTEST_PATH" else found["vertices"][0])["first"] == "B"
    assert rows(text.format("Essen"), graph()) == []


def test_all_shortest_paths_are_found_and_no_longer_one() -> None:
    store = graph(edges=["Aachen-Bonn", "Aachen-Celle", "Bonn-Dresden", "Celle-Dresden", "Aachen-Essen", "Essen-Bonn"])
    text = "FOR p IN OUTBOUND ALL_SHORTEST_PATHS 'cities/Aachen' TO 'cities/Dresden' roads RETURN p.vertices[*].first"
    assert sorted(rows(text, store)) == [["A", "B", "D"], ["A", "C", "D"]]


def test_paths_come_the_best_first_with_their_weight() -> None:
    text = "FOR p IN ANY K_SHORTEST_PATHS 'cities/Aachen' TO 'cities/Celle' roads {} RETURN [p.weight, LENGTH(p.edges)]"
    assert rows(text.replace("{}", ""), graph(more=_KM)) == [[1, 1], [2, 2], [2, 2]]
    assert rows(text.replace("{}", "OPTIONS {weightAttribute: 'km', defaultWeight: 4}"), graph(more=_KM)) == [
        [2, 2],
        [8, 2],
        [9, 1],
    ]


def test_k_paths_defaults_to_length_one() -> None:
    text = "FOR p IN {} OUTBOUND K_PATHS 'cities/Aachen' TO 'cities/Dresden' roads RETURN p.edges[*]._key"
    assert rows(text.format(""), graph()) == []
    assert rows(text.format("1..2"), graph()) == [["Aachen-Celle", "Celle-Dresden"]]
    assert len(rows(text.format("1..99"), graph())) == 2


@pytest.mark.parametrize("ends", [("cities/Aachen", None), ("Aachen", "cities/Bonn")])
def test_an_end_that_can_be_no_document_is_a_warning(ends: tuple[Any, Any]) -> None:
    start, end = ends
    told = run_query("FOR v IN ANY SHORTEST_PATH @start TO @end roads RETURN v", graph(), {"start": start, "end": end})
    assert (told.rows, told.warnings) == ([], [Number.BAD_PARAMETER])


def test_a_negative_weight_is_rejected() -> None:
    text = (
        "FOR p IN ANY K_SHORTEST_PATHS 'cities/Aachen' TO 'cities/Celle' roads OPTIONS {weightAttribute: 'km'} RETURN p"
    )
    with pytest.raises(QueryError) as raised:
        rows(text, graph(more={"Aachen-Bonn": {"km": -1}}))
    assert raised.value.number == Number.NEGATIVE_WEIGHT
