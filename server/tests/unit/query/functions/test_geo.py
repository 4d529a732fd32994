from __future__ import annotations

import math
from typing import Any

import pytest

from server.tests.unit.query.functions.helpers import call, warned
from themis_server.indexes.geo.geojson import Shape
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions import geo
from themis_server.query.geometry import prepared

SQUARE = [[0, 0], [10, 0], [10, 10], [0, 10], [0, 0]]
HOLE = [[4, 4], [6, 4], [6, 6], [4, 6], [4, 4]]
BERLIN, COLOGNE = [13.3777, 52.5163], [6.94, 50.9322]

pytestmark = pytest.mark.skipif(not prepared.IS_AVAILABLE, reason="s2geometry is not published for this machine")


def shape(kind: str, *coordinates: Any) -> dict[str, Any]:
    return {"type": kind, "coordinates": list(coordinates)}


def collection(*geometries: Any) -> dict[str, Any]:
    return {"type": "GeometryCollection", "geometries": list(geometries)}


def test_longitude_comes_first_in_shapes_and_latitude_in_distance() -> None:
    across = call("DISTANCE", BERLIN[1], BERLIN[0], COLOGNE[1], COLOGNE[0])

    assert across == pytest.approx(476_918.9)
    assert call("GEO_DISTANCE", BERLIN, shape("Point", *COLOGNE)) == across


def test_distances_are_short_across_the_date_line_and_long_to_the_other_side() -> None:
    assert call("DISTANCE", 0, 179.5, 0, -179.5) == pytest.approx(111_195, abs=1)
    assert call("DISTANCE", 0, 0, 0, 180) == pytest.approx(20_015_087, abs=1)
    assert call("DISTANCE", 50, 8, 50, 8) == 0
    assert 0 <= call("DISTANCE", 1e308, -1e308, -1e308, 1e308) < 20_015_088


def test_the_ellipsoid_is_flatter_at_the_poles() -> None:
    assert call("GEO_DISTANCE", [0, 0], [0, 90], "wgs84") == pytest.approx(10_001_965.7, abs=0.1)
    assert call("GEO_AREA", shape("Polygon", SQUARE)) == pytest.approx(1.2332e12, rel=1e-4)
    assert call("GEO_AREA", shape("Polygon", SQUARE), "wgs84") == pytest.approx(1.2279e12, rel=1e-4)
    assert warned("GEO_AREA", shape("Polygon", SQUARE), "mars") == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_distance_is_measured_from_the_centres() -> None:
    middle = call("GEO_DISTANCE", shape("Polygon", SQUARE), shape("MultiPoint", [4, 5], [6, 5]))

    assert middle < 1_000
    assert call("GEO_IN_RANGE", shape("LineString", [0, 0], [10, 0]), [5, 0], 0, 1) is True


def test_a_range_is_inclusive_by_default() -> None:
    metres = call("GEO_DISTANCE", BERLIN, COLOGNE)

    assert call("GEO_IN_RANGE", BERLIN, COLOGNE, metres, metres) is True
    assert call("GEO_IN_RANGE", BERLIN, COLOGNE, metres, metres + 1, False) is False
    assert call("GEO_IN_RANGE", BERLIN, COLOGNE, 0, metres, True, False) is False
    assert warned("GEO_IN_RANGE", BERLIN, COLOGNE, None, 1) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize("hole", [HOLE, HOLE[::-1]])
def test_what_is_in_a_hole_is_outside_whichever_way_it_runs(hole: list[list[int]]) -> None:
    ring = shape("Polygon", SQUARE, hole)

    assert call("GEO_CONTAINS", ring, [5, 5]) is False
    assert call("GEO_CONTAINS", ring, [2, 2]) is True
    assert call("GEO_INTERSECTS", ring, shape("Polygon", [[4.5, 4.5], [5, 4.5], [5, 5], [4.5, 4.5]])) is False
    assert call("GEO_CONTAINS", ring, shape("Polygon", HOLE)) is False
    for ellipsoid in ("sphere", "wgs84"):
        left = call("GEO_AREA", shape("Polygon", SQUARE), ellipsoid) - call(
            "GEO_AREA", shape("Polygon", HOLE), ellipsoid
        )
        assert call("GEO_AREA", ring, ellipsoid) == pytest.approx(left)


@pytest.mark.parametrize("ring", [SQUARE, SQUARE[::-1]])
@pytest.mark.parametrize("ellipsoid", ["sphere", "wgs84"])
def test_a_ring_encloses_the_smaller_area_whichever_way_it_runs(ring: list[list[int]], ellipsoid: str) -> None:
    for square in (call("GEO_POLYGON", ring), shape("MultiPolygon", [ring])):
        assert call("GEO_CONTAINS", square, [5, 5]) is True
        assert call("GEO_INTERSECTS", square, [100, -40]) is False
        assert call("GEO_AREA", square, ellipsoid) == pytest.approx(1.23e12, rel=0.01)
        assert call("GEO_DISTANCE", square, [5, 5], ellipsoid) < 1000


@pytest.mark.parametrize("ellipsoid", ["sphere", "wgs84"])
def test_an_oriented_polygon_lies_to_the_left_of_its_ring(ellipsoid: str) -> None:
    rest = call("GEO_POLYGON", SQUARE[::-1], True)

    assert rest == {**shape("Polygon", SQUARE[::-1]), "oriented": True}
    assert [call("GEO_CONTAINS", rest, place) for place in ([5, 5], [100, -40], [0, 0])] == [False, True, True]
    assert call("GEO_AREA", rest, ellipsoid) == pytest.approx(5.1006e14 - 1.23e12, rel=1e-4)
    assert call("GEO_CONTAINS", call("GEO_POLYGON", SQUARE, True), [5, 5]) is True
    assert warned("GEO_POLYGON", SQUARE, "clockwise") == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    earth = collection(rest, shape("Polygon", SQUARE))
    assert call("GEO_AREA", earth, ellipsoid) == pytest.approx(5.1006e14, rel=1e-4)
    assert call("GEO_CONTAINS", earth, rest) is call("GEO_INTERSECTS", earth, shape("Polygon", HOLE)) is True
    assert call("GEO_CONTAINS", rest, earth) is False


def test_collections_and_features_are_all_of_their_parts() -> None:
    road = shape("LineString", [20, 0], [25, 0], [30, 0])
    feature = {"type": "Feature", "properties": {}, "geometry": shape("Polygon", SQUARE)}
    mixed = collection(shape("Point", 50, 50), collection(road), shape("Polygon", SQUARE), shape("Polygon", HOLE))

    for part in ([50, 50], [22, 0], [5, 5], shape("LineString", [21, 0], [29, 0]), feature, mixed):
        assert call("GEO_INTERSECTS", part, mixed) is call("GEO_CONTAINS", mixed, part) is True
    assert call("GEO_CONTAINS", mixed, shape("LineString", [5, 0], [25, 0])) is False
    assert call("GEO_CONTAINS", feature, mixed) is call("GEO_INTERSECTS", mixed, [15, 0]) is False
    assert call("GEO_AREA", mixed, "wgs84") == pytest.approx(call("GEO_AREA", feature, "wgs84"))
    assert call("GEO_DISTANCE", mixed, {"type": "FeatureCollection", "features": [feature]}) < 0.001


@pytest.mark.parametrize("empty", [collection(), {"type": "Feature", "geometry": None}])
def test_an_empty_shape_meets_nothing_and_has_no_centre(empty: Any) -> None:
    assert call("GEO_INTERSECTS", empty, [1, 1]) is call("GEO_CONTAINS", shape("Polygon", SQUARE), empty) is False
    assert call("GEO_AREA", empty) == 0
    assert warned("GEO_DISTANCE", empty, [1, 1]) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_polygons_that_overlap_count_once() -> None:
    twice = shape("MultiPolygon", [SQUARE], [SQUARE], [HOLE])

    assert call("GEO_AREA", twice) == pytest.approx(call("GEO_AREA", shape("Polygon", SQUARE)))
    assert call("GEO_CONTAINS", twice, [5, 5]) is True


def test_a_polygon_that_is_cut_at_the_date_line_is_one_area() -> None:
    halves = [[[[x, -20], [x + 5, -20], [x + 5, -10], [x, -10], [x, -20]]] for x in (175, -180)]
    cut = shape("MultiPolygon", *halves)

    for inside in ([180, -15], [-180, -15], shape("LineString", [178, -15], [-178, -14])):
        assert call("GEO_CONTAINS", cut, inside) is True
    assert call("GEO_INTERSECTS", cut, [0, -15]) is False


@pytest.mark.parametrize("start", range(7))
def test_a_ring_may_go_around_a_pole_along_the_edge_of_the_map(start: int) -> None:
    corners = [[-180, -70], [-90, -70], [0, -70], [90, -70], [180, -70], [180, -90], [-180, -90]]
    cap = shape("Polygon", corners[start:] + corners[: start + 1])

    assert [call("GEO_CONTAINS", cap, place) for place in ([7, -90], [180, -80], [7, -60])] == [True, True, False]


def test_an_edge_from_pole_to_pole_follows_its_meridian() -> None:
    zone = shape("Polygon", [[0, -90], [15, -90], [15, 90], [0, 90], [0, -90]])

    assert [call("GEO_CONTAINS", zone, place) for place in ([7, 50], [15, 50], [16, 50])] == [True, True, False]


def test_a_polygon_whose_edges_cross_is_measured_from_the_mean_of_its_vertices() -> None:
    assert call("GEO_DISTANCE", shape("Polygon", [[-1, -1], [1, 1], [1, -1], [-1, 1], [-1, -1]]), [0, 0]) < 0.001


def test_edges_are_the_shortest_lines_not_parallels() -> None:
    polygon = shape("Polygon", [[4, 47], [16, 47], [16, 54], [4, 54], [4, 47]])

    assert call("GEO_CONTAINS", polygon, [10, 47]) is False
    assert call("GEO_CONTAINS", polygon, [10, 54]) is True


@pytest.mark.parametrize(
    ("other", "contains", "intersects"),
    [
        (shape("Point", 1, 1), True, True),
        (shape("MultiPoint", [1, 1], [20, 20]), False, True),
        (shape("LineString", [1, 1], [9, 9]), True, True),
        (shape("LineString", [-5, 5], [15, 5]), False, True),
        (shape("MultiLineString", [[20, 20], [21, 21]], [[30, 0], [31, 0]]), False, False),
        (shape("Polygon", HOLE), True, True),
        (shape("MultiPolygon", [HOLE], [[[20, 0], [30, 0], [30, 10], [20, 0]]]), False, True),
        (shape("Polygon", [[-5, -5], [15, -5], [15, 15], [-5, 15], [-5, -5]]), False, True),
    ],
)
def test_containing_means_all_of_it_and_intersecting_any_of_it(other: Any, contains: bool, intersects: bool) -> None:
    square = shape("Polygon", SQUARE)

    assert call("GEO_CONTAINS", square, other) is contains
    assert call("GEO_INTERSECTS", square, other) is call("GEO_INTERSECTS", other, square) is intersects


def test_points_meet_lines_that_they_are_on() -> None:
    equator = shape("LineString", [0, 0], [10, 0])

    assert call("GEO_INTERSECTS", equator, [5, 0]) is call("GEO_INTERSECTS", [5, 0], equator) is True
    assert call("GEO_INTERSECTS", equator, [5, 0.001]) is False
    assert call("GEO_INTERSECTS", [180, 0], [-180, 0]) is True


def test_only_polygons_contain() -> None:
    assert warned("GEO_CONTAINS", [1, 1], [1, 1]) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_equal_shapes_may_begin_at_different_corners() -> None:
    turned = [*SQUARE[2:], *SQUARE[1:3]]

    assert call("GEO_EQUALS", shape("Polygon", SQUARE), shape("Polygon", turned)) is True
    assert call("GEO_EQUALS", shape("Polygon", SQUARE), shape("Polygon", SQUARE[::-1])) is True
    assert call("GEO_EQUALS", shape("Polygon", SQUARE), call("GEO_POLYGON", SQUARE, True)) is True
    assert call("GEO_EQUALS", shape("Polygon", SQUARE), call("GEO_POLYGON", SQUARE[::-1], True)) is False
    assert call("GEO_EQUALS", shape("LineString", [0, 0], [1, 1]), shape("LineString", [1, 1], [0, 0])) is True
    assert call("GEO_EQUALS", [1, 2], [2, 1]) is False


@pytest.mark.parametrize(
    "bad",
    [
        None,
        "Point",
        [],
        [1],
        [181, 0],
        [0, 91],
        [True, 0],
        ["1", 2],
        shape("Circle", 1, 2),
        {"type": ["Point"], "coordinates": [1, 2]},
        {"type": "Point"},
        shape("MultiPoint"),
        shape("LineString", [1, 1], [1, 1]),
        shape("LineString", [61, 0], [math.nextafter(61, 0), 0]),
        shape("Polygon", SQUARE[:-1]),
        shape("Polygon", [[0, 0], [1, 1], [0, 0]]),
        shape("Polygon", [[0, 0], [10, 10], [10, 0], [0, 10], [0, 0]]),
        shape("Polygon", SQUARE, [[5, 5], [15, 5], [15, 8], [5, 5]]),
        shape("Polygon", [[-180, -90], [180, -90], [180, 90], [-180, 90], [-180, -90]]),
        shape("Polygon", [[-180, -60], [180, -60], [180, 60], [-180, 60], [-180, -60]]),
        shape("Polygon", [[0, 90], [10, 90], [20, 90], [0, 90]]),
        shape("LineString", [0, 0], [180, 0]),
        shape("LineString", [-180, 0], [180, 0]),
        {"type": "GeometryCollection"},
        collection(shape("Point", 1, 1), None),
    ],
)
def test_what_is_no_shape_is_null(bad: Any) -> None:
    assert warned("GEO_INTERSECTS", bad, [1, 1]) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_constructors_check_what_they_make() -> None:
    assert call("GEO_POINT", 1, 2, 30) == shape("Point", 1, 2, 30)
    assert call("GEO_POLYGON", SQUARE) == call("GEO_POLYGON", [SQUARE]) == shape("Polygon", SQUARE)
    assert call("GEO_MULTIPOLYGON", [[HOLE], [[[20, 0], [30, 0], [30, 10], [20, 0]]]])["type"] == "MultiPolygon"
    assert warned("GEO_POINT", "1", 2) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("GEO_MULTIPOINT", [[1, 2]]) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("GEO_POLYGON", SQUARE[:-1]) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("GEO_POLYGON", None) == warned("GEO_POLYGON", []) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize("corners", [SQUARE, SQUARE[:-1], SQUARE[::-1]])
def test_corners_of_the_old_kind_may_run_either_way_and_be_left_open(corners: list[list[int]]) -> None:
    assert call("IS_IN_POLYGON", corners, 4, 7) is call("IS_IN_POLYGON", corners, [4, 7]) is True
    assert call("IS_IN_POLYGON", corners, 4, 17) is call("IS_IN_POLYGON", corners, [17, 4], True) is False


def test_an_old_polygon_has_three_corners() -> None:
    assert warned("IS_IN_POLYGON", [[0, 0], [1, 1]], 0, 0) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("IS_IN_POLYGON", [], 0, 0) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("IS_IN_POLYGON", "square", 0, 0) == Number.ARRAY_EXPECTED


def test_a_shape_that_is_compared_again_and_again_is_read_once(monkeypatch: pytest.MonkeyPatch) -> None:
    square = shape("Polygon", SQUARE)
    made: list[Shape] = []

    def make(shape: Shape) -> prepared.PreparedGeometry:
        made.append(shape)
        return prepared.PreparedGeometry(shape)

    monkeypatch.setattr(geo, "PreparedGeometry", make)

    assert [call("GEO_CONTAINS", square, [5, latitude]) for latitude in (1, 5, 11)] == [True, True, False]

    assert sum(bool(shape.polygons) for shape in made) == 1


def test_a_node_without_s2_raises_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(geo, "IS_AVAILABLE", False)

    assert call("GEO_DISTANCE", [0, 0], [0, 0]) == 0
    with pytest.raises(QueryError, match="s2geometry"):
        call("GEO_CONTAINS", shape("Polygon", SQUARE), [5, 5])
