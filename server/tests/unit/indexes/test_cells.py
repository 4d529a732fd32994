"""Every shape that may intersect a box has an entry in the ranges that cover the box."""

from __future__ import annotations

import math
from contextlib import suppress
from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from themis_server.indexes.geo.cells import INVALID_SHAPE, bounding_box, covering_ranges, entries_of
from themis_server.indexes.geo.geojson import InvalidShape, parse_shape
from themis_server.query.geometry import prepared
from themis_server.query.geometry.measures import boxes_around, distance_m

_UUID = bytes(range(16))
_LONGITUDES = st.floats(-180, 180) | st.sampled_from([-180, -179.9999, -45, 0, 0.1, 90, 179.9999, 180])
_LATITUDES = st.floats(-90, 90) | st.sampled_from([-90, -89.9, -45, 0, 0.1, 45, 89.9999, 90])
_PLACES = st.tuples(_LONGITUDES, _LATITUDES)
_NEAR = st.tuples(st.floats(-5, 5), st.floats(-5, 5))


def _is_found(entries: set[bytes], ranges: list[tuple[bytes, bytes]]) -> bool:
    return any(start <= entry + _UUID < end for entry in entries for start, end in ranges)


@pytest.mark.slow
@settings(max_examples=1000, deadline=None)
@given(_PLACES, _PLACES, st.sampled_from([1, 100, 50_000, 2_000_000, 9_000_000, 30_000_000]))
def test_all_points_within_a_distance_are_found(
    place: tuple[float, float], other: tuple[float, float], metres: float
) -> None:
    ranges = covering_ranges(boxes_around(place, metres))

    assert _is_found(entries_of(list(place)), ranges)
    if distance_m(place, other) <= metres:
        assert _is_found(entries_of(list(other)), ranges)


@pytest.mark.slow
@pytest.mark.skipif(not prepared.IS_AVAILABLE, reason="s2geometry is not published for this machine")
@settings(max_examples=1000, deadline=None)
@given(_PLACES, st.lists(_NEAR, min_size=3, max_size=6), st.lists(_NEAR, min_size=1, max_size=4), st.floats(0.001, 20))
def test_shapes_that_have_a_point_in_common_are_found(
    at: tuple[float, float], one: list[tuple[float, float]], other: list[tuple[float, float]], size: float
) -> None:
    area, second = [
        [[min(max(x * size + at[0], -180), 180), min(max(y * size + at[1], -90), 90)] for x, y in corners]
        for corners in (one, other)
    ]
    shapes: list[Any] = [
        {"type": "Polygon", "coordinates": [[*area, area[0]]]},
        {"type": "LineString", "coordinates": second},
        {"type": "MultiPoint", "coordinates": second},
        second[0],
    ]
    figures = []
    for shape in shapes:
        try:
            figures.append((shape, parse_shape(shape), prepared.PreparedGeometry(parse_shape(shape))))
        except InvalidShape:
            assert entries_of(shape), "what is no shape has an entry, too"
    for _, asked, one_figure in figures:
        box = bounding_box(asked)
        for shape, _, other_figure in figures:
            if box is not None and one_figure.intersects(other_figure):
                assert _is_found(entries_of(shape), covering_ranges([box]))


_FRACTIONS = st.floats(0.05, 0.95)
_WIDTHS = st.builds(lambda sign, power: sign * 10**power, st.sampled_from([-1, 1]), st.floats(-16, 1))


@pytest.mark.slow
@pytest.mark.skipif(not prepared.IS_AVAILABLE, reason="s2geometry is not published for this machine")
@settings(max_examples=1000, deadline=None)
@given(_PLACES, st.tuples(_WIDTHS, st.floats(-60, 60)), _FRACTIONS, _WIDTHS)
@example((81.43538665454474, 1.0), (0.0, -3.0), 0.5, 1e-14)  # on one meridian but for rounding
@example((0.0, 40.0), (1.0, 20.0), 0.5, -0.05)  # the long edge is bent past the third corner
def test_a_thin_triangle_has_a_box_only_if_it_is_not_the_rest_of_the_earth(
    at: tuple[float, float], way: tuple[float, float], part: float, aside: float
) -> None:
    corners = [
        [at[0] + way[0] * along + east, at[1] + way[1] * along] for along, east in ((0, 0), (part, aside), (1, 0))
    ]
    for ring in (corners, corners[::-1]):
        with suppress(InvalidShape):
            shape = parse_shape({"type": "Polygon", "coordinates": [[*ring, ring[0]]], "oriented": True})
            assert prepared.PreparedGeometry(shape).steradians() < 2 * math.pi or bounding_box(shape) is None


@pytest.mark.parametrize("side", [1e-6, 0.001, 1, 10])
def test_an_ordinary_triangle_has_a_box(side: float) -> None:
    ring = [[170 - side, 60], [170, 60 + side / 3], [170 - side / 2, 60 + side]]

    for corners, oriented in ((ring, True), (ring, False), (ring[::-1], False)):
        polygon = {"type": "Polygon", "coordinates": [[*corners, corners[0]]], "oriented": oriented}
        assert bounding_box(parse_shape(polygon)) is not None


def test_a_hole_outside_of_its_polygon_is_found_as_the_area_that_it_is() -> None:
    rings = [[[x, 50], [x + 0.1, 50], [x, 50.1], [x, 50]] for x in (7, 70)]

    assert _is_found(
        entries_of({"type": "Polygon", "coordinates": rings}), covering_ranges(boxes_around((70.01, 50.01), 1))
    )


def test_what_is_no_shape_is_nowhere_and_found_with_everything() -> None:
    nothing: list[Any] = [None, 7, "Bonn", [], [200, 0], [1], {"type": "Point"}, {"type": []}]
    for value in nothing:
        assert entries_of(value) == {INVALID_SHAPE}
    assert _is_found({INVALID_SHAPE}, covering_ranges([]))


def test_a_small_box_has_few_ranges_which_leave_out_what_is_far() -> None:
    ranges = covering_ranges(boxes_around((7.1, 50.7), 1000))

    assert len(ranges) < 60
    assert _is_found(entries_of([7.11, 50.7]), ranges)
    assert not _is_found(entries_of([7.2, 50.7]), ranges)
    assert not _is_found(entries_of({"type": "LineString", "coordinates": [[8, 50], [8.1, 50.1]]}), ranges)
