"""Traversals: depth, direction, order and pruning."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.graph.graphs import edge, graph
from server.tests.unit.query.helpers import rows, run_query
from themis_server._generated.names import key_of
from themis_server.query.errors import Number, QueryError
from themis_server.query.store import Graph


def reached(text: str, **more: Any) -> list[str]:
    """Return the first letters of what a traversal from Aachen gives."""
    return rows(f"FOR v IN {text} RETURN v.first", graph(**more))


def test_the_depth_defaults_to_one() -> None:
    assert sorted(reached('OUTBOUND "cities/Aachen" roads')) == ["B", "C"]
    assert sorted(reached('2 OUTBOUND "cities/Aachen" roads')) == ["C", "D"]
    assert sorted(reached('0..1 OUTBOUND "cities/Aachen" roads')) == ["A", "B", "C"]


def test_edges_are_followed_outbound_inbound_or_in_any_direction() -> None:
    assert sorted(reached('OUTBOUND "cities/Celle" roads')) == ["D"]
    assert sorted(reached('INBOUND "cities/Celle" roads')) == ["A", "B"]
    assert sorted(reached('ANY "cities/Celle" roads')) == ["A", "B", "D"]


def test_a_loop_is_one_edge_in_any_direction() -> None:
    assert reached('1..5 ANY "cities/Essen" roads') == ["E"]


def test_no_path_uses_an_edge_twice_unless_it_may() -> None:
    assert len(reached('1..9 OUTBOUND "cities/Aachen" roads')) == 10
    assert reached('9 OUTBOUND "cities/Essen" roads OPTIONS {uniqueEdges: "none"}') == ["E"]


def test_depth_comes_first_unless_breadth_is_wanted() -> None:
    chain = {"edges": ["Aachen-Bonn", "Bonn-Celle", "Aachen-Dresden", "Dresden-Essen"]}
    in_depth = reached('1..2 OUTBOUND "cities/Aachen" roads', **chain)
    assert in_depth in (["B", "C", "D", "E"], ["D", "E", "B", "C"])
    in_breadth = reached('1..2 OUTBOUND "cities/Aachen" roads OPTIONS {order: "bfs"}', **chain)
    assert [set(in_breadth[:2]), set(in_breadth[2:])] == [{"B", "D"}, {"C", "E"}]


def test_the_cheapest_path_comes_first_if_edges_are_weighed() -> None:
    store = graph(more={"Aachen-Bonn": {"km": 90}, "Bonn-Celle": {"km": 1}, "Aachen-Celle": {"km": 400}})
    text = """FOR v, e, p IN 1..2 OUTBOUND "cities/Aachen" roads
      OPTIONS {order: "weighted", weightAttribute: "km", defaultWeight: 2.5, uniqueVertices: "global"}
      RETURN [v.first, p.weights]"""
    assert rows(text, store) == [["B", [0, 90]], ["C", [0, 90, 91]]]


def test_a_vertex_is_met_once_on_a_path_or_once_at_all() -> None:
    text = '1..9 OUTBOUND "cities/Aachen" roads OPTIONS {{bfs: true, uniqueVertices: "{}"}}'
    assert sorted(reached(text.format("path"))) == ["B", "C", "C", "D", "D"]
    assert sorted(reached(text.format("global"))) == ["B", "C", "D"]


def test_a_dangling_edge_gives_null_and_the_traversal_continues() -> None:
    found = reached('1..2 OUTBOUND "cities/Aachen" roads', edges=["Aachen-Nowhere", "Nowhere-Bonn"])
    assert found == [None, "B"]


def test_a_missing_start_vertex_gives_no_rows() -> None:
    assert run_query('FOR v IN 0..3 ANY "cities/Nowhere" roads RETURN v', graph())[:2] == ([], [])


@pytest.mark.parametrize(
    "start",
    [
        "cities/Bonn",
        f"cities/{key_of('Bonn').uuid}",
        f"urn:themis:document:default:cities:{key_of('Bonn').uuid}",
        {"_id": "cities/Bonn"},
    ],
)
def test_a_start_may_be_written_in_any_way(start: Any) -> None:
    assert rows("FOR v IN OUTBOUND @start roads RETURN v.first", graph(), start=start) == ["C"]


def test_the_ends_of_edges_may_be_written_in_any_way() -> None:
    store = graph(edges=[])
    bonn = key_of("Bonn").uuid
    spelt = (f"cities/{bonn}", f"urn:themis:document:default:cities:{bonn}", "cities/Bonn")
    store.create(
        "roads", [{"_key": str(at), "_from": "cities/Aachen", "_to": to} for at, to in enumerate(spelt)], "graph"
    )
    assert rows('FOR v IN OUTBOUND "cities/Aachen" roads RETURN v.first', store) == ["B", "B", "B"]


def test_what_is_no_edge_leads_nowhere() -> None:
    store = graph(edges=[])
    ends = (None, 1, "Bonn", ["cities/Bonn"], {"_id": "cities/Bonn"})
    store.create(
        "roads", [{"_key": str(at), "_from": "cities/Aachen", "_to": to} for at, to in enumerate(ends)], "graph"
    )
    assert rows('FOR v IN ANY "cities/Aachen" roads RETURN v', store) == []


@pytest.mark.parametrize("start", [None, 1, "Bonn", {"first": "B"}, []])
def test_a_start_that_can_be_no_document_is_a_warning(start: Any) -> None:
    told = run_query("FOR v IN ANY @start roads RETURN v", graph(), {"start": start})
    assert (told.rows, told.warnings) == ([], [Number.BAD_PARAMETER])


def test_prune_ends_paths_and_its_value_can_be_used() -> None:
    text = """FOR v, e, p IN 0..9 OUTBOUND "cities/Aachen" roads
      PRUNE over = v.first == "C" || LENGTH(p.edges) > 1
      SORT p.edges[*]._key RETURN [v.first, over, e._key]"""
    assert rows(text, graph()) == [
        ["A", False, None],
        ["B", False, "Aachen-Bonn"],
        ["C", True, "Bonn-Celle"],
        ["C", True, "Aachen-Celle"],
    ]


def test_prune_sees_the_row_around_it() -> None:
    text = """FOR first IN ["B", "C"]
      LET found = (FOR v IN 1..9 OUTBOUND "cities/Aachen" roads PRUNE v.first == first RETURN v.first)
      RETURN SORTED(found)"""
    assert rows(text, graph()) == [["A", "B", "B", "C", "D"], ["B", "C", "C"]]


def test_every_row_around_it_is_a_start() -> None:
    text = "FOR c IN cities FOR v IN OUTBOUND c roads SORT c.first, v.first RETURN CONCAT(c.first, v.first)"
    assert rows(text, graph()) == ["AB", "AC", "BC", "CD", "DA", "EE"]


def test_a_collection_may_have_a_direction_of_its_own() -> None:
    store = graph(edges=["Aachen-Bonn"])
    store.create("rails", [edge("Celle-Aachen", {}), edge("Aachen-Dresden", {})], "graph")
    text = "FOR v, e IN OUTBOUND 'cities/Aachen' roads, {} rails SORT v.first RETURN [v.first, e._id]"
    assert rows(text.format("INBOUND"), store) == [["B", "roads/Aachen-Bonn"], ["C", "rails/Celle-Aachen"]]
    assert rows(text.format(""), store) == [["B", "roads/Aachen-Bonn"], ["D", "rails/Aachen-Dresden"]]


def test_a_named_graph_stands_for_its_collections() -> None:
    store = graph()
    assert sorted(rows('FOR v IN ANY "cities/Celle" GRAPH @name RETURN v.first', store, name="map")) == ["A", "B", "D"]
    assert run_query("FOR v IN ANY 'cities/Celle' GRAPH map RETURN v", store).execution.reads is None


def test_a_changed_graph_is_read_again() -> None:
    store, text = graph(), "FOR v IN OUTBOUND 'cities/Aachen' GRAPH 'map' RETURN v.first"
    assert len(rows(text, store)) == 2
    store.graphs["map"] = Graph("map", (), ("cities",))
    assert rows(text, store) == []


def test_options_leave_out_collections() -> None:
    store = graph()
    store.create("towns", [{"_key": "Trier", "first": "T"}])
    store.create("rails", [{"_key": "1", "_from": "cities/Aachen", "_to": "towns/Trier"}], "graph")
    text = "FOR v IN OUTBOUND 'cities/Aachen' roads, rails OPTIONS {} SORT v.first RETURN v.first"
    assert rows(text.replace("{}", "{vertexCollections: 'towns'}"), store) == ["T"]
    assert rows(text.replace("{}", "{edgeCollections: ['roads']}"), store) == ["B", "C"]


@pytest.mark.parametrize(
    ("text", "number"),
    [
        ("OUTBOUND 'cities/Aachen' cities", Number.COLLECTION_TYPE_INVALID),
        ("OUTBOUND 'cities/Aachen' roads, ANY roads", Number.COLLECTION_TYPE_INVALID),
        ("OUTBOUND 'cities/Aachen' streets", Number.COLLECTION_NOT_FOUND),
        ("OUTBOUND 'cities/Aachen' GRAPH 'streets'", Number.GRAPH_NOT_FOUND),
        ("2..1 OUTBOUND 'cities/Aachen' roads", Number.PARSE),
        ("1.5 OUTBOUND 'cities/Aachen' roads", Number.PARSE),
        ("'1' OUTBOUND 'cities/Aachen' roads", Number.PARSE),
        ("ANY 'cities/Aachen' roads OPTIONS {uniqueVertices: 'global'}", Number.BAD_PARAMETER),
        ("ANY 'cities/Aachen' roads OPTIONS {uniqueEdges: 'global'}", Number.BAD_PARAMETER),
        ("ANY 'cities/Aachen' roads OPTIONS {order: 'random'}", Number.BAD_PARAMETER),
        ("ANY 'cities/Aachen' roads OPTIONS {defaultWeight: -1}", Number.NEGATIVE_WEIGHT),
        ("ANY 'cities/Aachen' roads OPTIONS {order: 'weighted', weightAttribute: 'km'}", Number.NEGATIVE_WEIGHT),
        ("ANY 'cities/Aachen' roads OPTIONS {edgeCollections: 'rails'}", Number.GRAPH_EDGE_COLLECTION_NOT_FOUND),
        (
            "ANY 'cities/Aachen' GRAPH map OPTIONS {vertexCollections: 'roads'}",
            Number.GRAPH_VERTEX_COLLECTION_NOT_FOUND,
        ),
    ],
)
def test_what_makes_no_sense_is_rejected(text: str, number: Number) -> None:
    with pytest.raises(QueryError) as raised:
        rows(f"FOR v IN {text} RETURN v", graph(more={"Aachen-Bonn": {"km": -1}}))
    assert raised.value.number == number


def test_an_unknown_option_is_rejected() -> None:
    with pytest.raises(QueryError, match="did you mean uniqueVertices") as raised:
        run_query("FOR v IN OUTBOUND 'cities/Bonn' roads OPTIONS {uniqueVertexes: 'path'} RETURN v.first", graph())
    assert raised.value.number == Number.INVALID_OPTIONS_ATTRIBUTE


@pytest.mark.parametrize("rules", [(), ("-all",)])
@pytest.mark.parametrize("has_columns", [False, True])
def test_attributes_of_edges_are_read_with_their_ends(has_columns: bool, rules: tuple[str, ...]) -> None:
    store = graph(more={"Aachen-Bonn": {"km": 90}, "Aachen-Celle": {"km": 400}})
    store.has_columns = has_columns
    text = "FOR v, e IN 1..2 OUTBOUND 'cities/Aachen' roads FILTER e.km != 400 SORT e.km, v.first RETURN [e.km, e._to]"
    assert run_query(text, store, rules=rules).rows == [
        [None, "cities/Celle"],
        [None, "cities/Dresden"],
        [90, "cities/Bonn"],
    ]


@pytest.mark.parametrize("places", [1, 3])
@pytest.mark.parametrize("rules", [(), ("-all",)])
def test_the_rows_do_not_depend_on_the_plan(places: int, rules: tuple[str, ...]) -> None:
    text = """FOR c IN cities FILTER c.first < "D"
      FOR v, e, p IN 1..2 OUTBOUND c GRAPH "map"
        FILTER c.first != "B" && v.first != "A"
        SORT p.edges[*]._key RETURN {path: p.vertices[*].first, last: e, v}"""
    found = run_query(text, graph(places=places), rules=rules).rows
    assert [row["path"] for row in found] == [["A", "B"], ["A", "B", "C"], ["A", "C"], ["A", "C", "D"], ["C", "D"]]
    assert [row["last"]["_id"] for row in found][::4] == ["roads/Aachen-Bonn", "roads/Celle-Dresden"]
    assert [row["v"]["_key"] for row in found][::4] == ["Bonn", "Dresden"]
