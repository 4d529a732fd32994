"""Edge indexes change how many edges a search reads, but not its rows or their order."""

from __future__ import annotations

from unittest import mock

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.graph.graphs import CITIES, graph
from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.graph import indexed_edges
from themis_server.storage.references import EDGE_ENDPOINTS

_NAMES = CITIES.split()
_EDGES = st.lists(
    st.tuples(st.sampled_from(_NAMES), st.sampled_from(_NAMES), st.sampled_from([1, 2.5, 3, "far", None])), max_size=12
)
_SEARCHES = st.sampled_from(
    [
        "FOR v, e, p IN 0..3 {way} 'cities/Aachen' roads RETURN [v._key, e, p]",
        "FOR v, e IN 1..2 {way} 'cities/Aachen' roads RETURN [v, e._key, e.km]",
        "FOR v, e IN 1..2 {way} 'cities/Aachen' roads RETURN e",
        "FOR v IN 1..9 {way} 'cities/Aachen' roads OPTIONS {{order: 'bfs', uniqueVertices: 'global'}} RETURN v",
        "FOR v, e, p IN 0..3 {way} 'cities/Aachen' roads PRUNE v._key == 'Bonn' "
        "OPTIONS {{order: 'weighted', weightAttribute: 'km', uniqueVertices: 'path'}} RETURN [v._key, p.weights]",
        "FOR c IN cities FOR v, e IN 1..2 {way} c roads LIMIT 7 RETURN [c._key, v._key, e._key]",
        "FOR v, e IN {way} SHORTEST_PATH 'cities/Aachen' TO 'cities/Bonn' roads RETURN [v._key, e]",
        "FOR v, e IN {way} SHORTEST_PATH 'cities/Aachen' TO 'cities/Bonn' roads OPTIONS {{weightAttribute: 'km'}} "
        "RETURN [v._key, e._key]",
        "FOR p IN {way} ALL_SHORTEST_PATHS 'cities/Aachen' TO 'cities/Bonn' roads RETURN p",
        "FOR p IN {way} K_SHORTEST_PATHS 'cities/Aachen' TO 'cities/Bonn' roads OPTIONS {{weightAttribute: 'km'}} "
        "RETURN [p.weight, p.edges[*]._key]",
        "FOR p IN 1..3 {way} K_PATHS 'cities/Aachen' TO 'cities/Bonn' roads RETURN p.vertices[*]._key",
    ]
)


@pytest.mark.slow
@pytest.mark.parametrize("few", [1000, 3])
@settings(max_examples=200, deadline=None)
@given(_EDGES, _SEARCHES, st.sampled_from(["OUTBOUND", "INBOUND", "ANY"]), st.integers(0, 12))
def test_a_search_finds_the_same_in_the_same_order(
    few: int, edges: list[tuple[str, str, object]], search: str, way: str, found_at_most: int
) -> None:
    more = {f"{begins}-{ends}-{at}": {"km": km} for at, (begins, ends, km) in enumerate(edges)}
    store = graph(_NAMES, more, more)
    for end in EDGE_ENDPOINTS:
        store.index("roads", end)
    store.few = 1000 if few == 1000 else found_at_most
    text = search.format(way=way)

    with mock.patch.object(indexed_edges, "_EDGE_BUDGET_MIN", few):
        found = run_query(text, store).rows

    assert found == run_query(text, store, rules=["-follow-by-index"]).rows


def _run_search(text: str, *indexes: tuple[str, ...], sparse: bool = False) -> set[str]:
    """Ask for something, and return what was read of the edges."""
    store: MemoryStore = graph()
    for fields in indexes:
        store.index("roads", *fields, sparse=sparse)
    run_query(text, store)
    return {what for what in store.asked if "roads" in what}


def test_only_the_edges_of_the_vertices_that_are_met_are_read() -> None:
    text = "FOR v IN 1..2 {} 'cities/Celle' roads RETURN v._key"
    by_index = {"index 1 of roads"}
    assert _run_search(text.format("OUTBOUND"), ("_from",)) == by_index
    assert _run_search(text.format("OUTBOUND"), ("_from", "km")) == by_index
    assert _run_search(text.format("INBOUND"), ("_to",), sparse=True) == by_index


@pytest.mark.parametrize(
    ("way", "fields", "sparse"),
    [
        ("OUTBOUND", ("_to",), False),
        ("ANY", ("_from",), False),
        ("OUTBOUND SHORTEST_PATH", ("_from",), False),
        ("OUTBOUND", ("km", "_from"), False),
        ("OUTBOUND", ("_from", "km"), True),
    ],
)
def test_all_edges_are_read_where_no_index_has_those_that_are_needed(
    way: str, fields: tuple[str, ...], sparse: bool
) -> None:
    ends = "'cities/Celle' TO 'cities/Bonn'" if "PATH" in way else "'cities/Celle'"
    assert _run_search(f"FOR v IN {way} {ends} roads RETURN v._key", fields, sparse=sparse) == {"scan roads"}
