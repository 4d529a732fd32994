"""A geo index scan returns the rows of a full scan, in the same order."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.geometry import prepared

pytestmark = pytest.mark.skipif(not prepared.IS_AVAILABLE, reason="s2geometry is not published for this machine")

_DEGREES = st.integers(-20, 20).map(lambda tenth: tenth / 10)
_TRIANGLE = [(0, 0), (1, 0), (1, 1), (0, 0)]
_CROSSING = [(0, 0), (1, 0), (0.2, 1), (0.3, 1), (0, 0)]
_GEOMETRIES = (
    st.tuples(_DEGREES, _DEGREES).map(list)
    | st.builds(lambda x, y: {"type": "Point", "coordinates": [x, y]}, _DEGREES, _DEGREES)
    | st.builds(lambda x, y: {"type": "LineString", "coordinates": [[x, y], [x + 0.5, y + 1]]}, _DEGREES, _DEGREES)
    | st.builds(
        lambda x, y, size, corners, way, oriented: {
            "type": "Polygon",
            "coordinates": [[[x + east * size, y + north * size] for east, north in corners[::way]]],
            "oriented": oriented,
        },
        _DEGREES,
        _DEGREES,
        st.sampled_from([1e-9, 0.1, 1, 30]),
        st.sampled_from([_TRIANGLE, _TRIANGLE, _CROSSING]),
        st.sampled_from([1, -1]),
        st.booleans(),
    )
    | st.sampled_from([None, "Bonn", [300, 0], {"type": "Point"}])
)
_SHAPES = _GEOMETRIES | st.lists(_GEOMETRIES, max_size=2).map(
    lambda parts: {"type": "GeometryCollection", "geometries": parts}
)
_DOCUMENTS = st.lists(
    st.fixed_dictionaries(
        {}, optional={"place": _SHAPES, "at": st.fixed_dictionaries({"lat": _DEGREES, "lon": _DEGREES | st.none()})}
    ),
    max_size=25,
)
_CONDITIONS = st.sampled_from(
    [
        "GEO_DISTANCE(d.place, @here) < @metres",
        "@metres >= GEO_DISTANCE(@here, d.place, 'wgs84')",
        "GEO_DISTANCE(d.place, @here, 'mars') < @metres",
        "DISTANCE(d.at.lat, d.at.lon, 0.5, 0.1) <= @metres",
        "GEO_DISTANCE([d.at.lon, d.at.lat], @here) <= @metres && d.at.lat != 0",
        "GEO_DISTANCE(GEO_POINT(d.at.lon, d.at.lat), @here) <= @metres",
        "GEO_IN_RANGE(d.place, @here, 10, @metres)",
        "GEO_CONTAINS(@here, d.place) || @metres == null",
        "GEO_CONTAINS(@here, d.place)",
        "GEO_CONTAINS(d.place, @here)",
        "GEO_INTERSECTS(d.place, @here)",
    ]
)


def _store(documents: list[dict[str, Any]], *, sparse: bool = False) -> MemoryStore:
    store = MemoryStore()
    store.create("things", [{"_key": f"k{at}", **document} for at, document in enumerate(documents)])
    store.index("things", "place", sparse=sparse, is_geo=True)
    store.index("things", "at.lat", "at.lon", sparse=sparse, is_geo=True)
    return store


@pytest.mark.slow
@settings(max_examples=600, deadline=None)
@given(_DOCUMENTS, _CONDITIONS, _SHAPES, st.sampled_from([0, 20_000, 150_000, 1e9, "x"]), st.booleans())
def test_a_geo_index_changes_no_rows(
    documents: list[dict[str, Any]], condition: str, here: Any, metres: Any, sparse: bool
) -> None:
    store = _store(documents, sparse=sparse)
    text = f"FOR d IN things FILTER {condition} RETURN d"
    params = {name: value for name, value in (("here", here), ("metres", metres)) if f"@{name}" in text}

    assert run_query(text, store, params).rows == run_query(text, store, params, rules=["-all"]).rows


@pytest.mark.slow
@settings(max_examples=600, deadline=None)
@given(
    _DOCUMENTS,
    st.sampled_from(["GEO_DISTANCE(@here, d.place)", "DISTANCE(d.at.lat, d.at.lon, 0.5, 0.1) + @here[9]"]),
    st.sampled_from(["", "FILTER d.at.lat > 0"]),
    _SHAPES,
    st.integers(0, 6),
    st.booleans(),
    st.booleans(),
)
def test_the_nearest_are_the_same_by_an_index(
    documents: list[dict[str, Any]],
    distance: str,
    condition: str,
    here: Any,
    count: int,
    breaks_off: bool,
    sparse: bool,
) -> None:
    store = _store(documents, sparse=sparse)
    store.few = 0 if breaks_off else 1000
    text = (
        f"FOR d IN things {condition} LET far = {distance.removesuffix(' + @here[9]')} SORT far LIMIT {count} RETURN d"
    )
    params = {"here": here} if "@here" in text else {}

    assert run_query(text, store, params).rows == run_query(text, store, params, rules=["-all"]).rows


@pytest.mark.parametrize("index", ["none", "dense", "sparse"])
@pytest.mark.parametrize("far", ["GEO_DISTANCE(d.place, [0, 0])", "DISTANCE(d.at.lat, d.at.lon, 0, 0)"])
def test_a_document_without_a_location_is_last_and_within_no_bound(far, index):
    near, distant = [{"place": [east, 0], "at": {"lat": 0, "lon": east}} for east in (0.01, 9)]
    store = _store([{}, distant, near], sparse=index == "sparse")
    for rest, expected in {
        f"SORT {far} LIMIT 1": ["k2"],
        f"LET m = {far} SORT m LIMIT 5": ["k2", "k1", "k0"],
        f"SORT {far} DESC": ["k1", "k2", "k0"],
        f"LET km = ROUND({far} / 1000) SORT km": ["k2", "k1", "k0"],
        f"FILTER {far} < 5000": ["k2"],
        f"LET km = {far} / 1000 FILTER 5 >= km": ["k2"],
        f"FILTER {far} > 5000": ["k1"],
    }.items():
        found = run_query(f"FOR d IN things {rest} RETURN d._key", store, rules=["-all"] * (index == "none"))
        assert found.rows == expected, rest


def test_a_sparse_index_spares_a_search_the_documents_without_a_location():
    store = _store([{}] * 50 + [{"place": [0, 0]}], sparse=True)
    for rest in ("FILTER GEO_DISTANCE(d.place, [0, 0]) < 9", "SORT GEO_DISTANCE(d.place, [0, 0]) LIMIT 1"):
        found = run_query(f"FOR d IN things {rest} RETURN d._key", store)
        assert (found.rows, found.execution.stats.documents_looked_up) == (["k50"], 1)


def test_what_is_in_the_corner_of_a_box_does_not_come_before_what_is_nearer() -> None:
    store = _store([{"place": [0.55, 0.55]}, {"place": [0, 0.6]}])

    assert run_query("FOR d IN things SORT GEO_DISTANCE(d.place, [0, 0]) LIMIT 1 RETURN d.place", store).rows == [
        [0, 0.6]
    ]


@pytest.mark.parametrize(
    ("text", "asked"),
    [
        ("FILTER GEO_DISTANCE(d.place, [0, 0]) < 1000", ["index 1 of things"]),
        ("FILTER GEO_DISTANCE(d.place, [0, 0], 'wgs84') < 1000", ["index 1 of things"]),
        ("FILTER GEO_CONTAINS(GEO_POLYGON([[0,0],[1,1],[1,0],[0,0]]), d.place)", ["index 1 of things"]),
        ("FILTER DISTANCE(0, 0, d.at.lat, d.at.lon) < 1000", ["index 2 of things"]),
        ("FILTER GEO_CONTAINS(GEO_POLYGON([[0,0],[1,0],[1,1],[0,0]]), d.place)", ["index 1 of things"]),
        ("SORT GEO_DISTANCE(d.place, [0, 0]) LIMIT 1", ["index 1 of things"]),
        ("SORT GEO_DISTANCE(d.place, [0, 0]) DESC LIMIT 1", ["scan things"]),
        ("FILTER GEO_DISTANCE(d.place, [0, 0]) > 1000", ["scan things"]),
        ("FILTER GEO_DISTANCE(d.place, d.place) < 1000", ["scan things"]),
        ("FILTER d.place == [0, 0]", ["scan things"]),
        ("SORT d.place LIMIT 1", ["scan things"]),
    ],
)  # fmt: skip
def test_a_matching_geo_index_is_used(text: str, asked: list[str]) -> None:
    store = _store([{"place": [0, 0.001], "at": {"lat": 0, "lon": 0}}, {"place": [8, 8], "at": {"lat": 8, "lon": 8}}])

    run_query(f"FOR d IN things {text} RETURN d", store)

    assert store.asked == asked
