"""Cached adjacency lists give the same rows in the same order as a scan, whatever was written since."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.graph.graphs import CITIES, graph
from server.tests.unit.query.helpers import run_query

_NAMES = CITIES.split()
_EDGES = st.lists(st.tuples(st.sampled_from(_NAMES), st.sampled_from(_NAMES), st.integers(0, 4)), max_size=12)
_OPTIONS = st.sampled_from(
    [
        "",
        '{order: "bfs"}',
        '{order: "bfs", uniqueVertices: "global"}',
        '{order: "bfs", uniqueVertices: "global", vertexCollections: ["cities"]}',
        '{uniqueVertices: "path"}',
        '{order: "weighted", weightAttribute: "km", defaultWeight: 3}',
    ]
)
_SHOWN = st.sampled_from(["v.first", "v", "1", "e.km", "e", "[v.first, e._to]", "p", "p.edges[*].km"])
_DIRECTIONS = st.sampled_from(["OUTBOUND", "INBOUND", "ANY"])


@pytest.mark.slow
@settings(max_examples=800, deadline=None)
@given(_EDGES, _DIRECTIONS, _OPTIONS, _SHOWN, st.integers(0, 2), st.integers(0, 3), st.booleans())
def test_a_traversal_finds_the_same(
    edges: list[tuple[str, str, int]],
    direction: str,
    options: str,
    shown: str,
    low: int,
    more: int,
    is_current: bool,
) -> None:
    text = f"FOR v, e, p IN {low}..{low + more} {direction} 'cities/Aachen' roads"
    text = f"{text} {f'OPTIONS {options}' if options else ''} LIMIT 300 RETURN {shown}"
    _compare(text, edges, is_current=is_current)


@pytest.mark.slow
@settings(max_examples=400, deadline=None)
@given(
    _EDGES,
    _DIRECTIONS,
    st.sampled_from(["SHORTEST_PATH", "ALL_SHORTEST_PATHS", "K_SHORTEST_PATHS", "1..3 K_PATHS"]),
    st.sampled_from(["", 'OPTIONS {weightAttribute: "km"}']),
    st.booleans(),
)
def test_paths_are_the_same(
    edges: list[tuple[str, str, int]], direction: str, kind: str, options: str, is_current: bool
) -> None:
    depth, _, name = kind.rpartition(" ")
    if name in ("ALL_SHORTEST_PATHS", "K_PATHS"):
        options = ""
    _compare(
        f"FOR p IN {depth} {direction} {name} 'cities/Aachen' TO 'cities/Bonn' roads {options} LIMIT 50 RETURN p",
        edges,
        is_current=is_current,
    )


def _compare(text: str, edges: list[tuple[str, str, int]], *, is_current: bool) -> None:
    weights = {f"{begins}-{ends}-{at}": {"km": km or None} for at, (begins, ends, km) in enumerate(edges)}
    store = graph(_NAMES, weights, weights)
    expected = run_query(text, store).rows
    store.has_columns, store.has_all_in_columns = True, is_current
    assert run_query(text, store).rows == expected
    assert "columns of roads" in store.asked
    assert "scan roads" not in store.asked[store.asked.index("columns of roads") :]
