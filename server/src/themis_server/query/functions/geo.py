"""Geospatial functions.

Shapes are GeoJSON; a point may also be an array [longitude, latitude]. Edges are geodesics. A ring encloses the smaller
area unless its polygon is `oriented`, and is part of that area. Distances are in meters, areas in square meters.
"""

from __future__ import annotations

from contextlib import suppress
from typing import Any, Final

from themis_server.indexes.geo import geojson
from themis_server.indexes.geo.cells import bounding_box
from themis_server.indexes.geo.geojson import InvalidShape, Polygon, Position, Shape
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.arguments import warn_invalid, warn_not_array, warn_not_number
from themis_server.query.functions.registry import function
from themis_server.query.geometry import measures
from themis_server.query.geometry.equality import normalized
from themis_server.query.geometry.prepared import IS_AVAILABLE, PreparedGeometry, mean_of
from themis_server.query.run import Run
from themis_server.query.values.casts import to_bool
from themis_server.query.values.numbers import finite

ELLIPSOIDS: Final = ("sphere", "wgs84")
_last_prepared: Final[dict[int, tuple[Any, PreparedGeometry]]] = {}
"""The last value and its prepared geometry per argument position: queries usually test all rows against one shape."""


@function("DISTANCE", examples={"ROUND(DISTANCE(52.5163, 13.3777, 50.9322, 6.94) / 1000)": "477"})
def distance(run: Run, latitude1: Any, longitude1: Any, latitude2: Any, longitude2: Any) -> Any:
    """Return the distance between two points, each given as latitude and longitude in degrees."""
    for degrees in (latitude1, longitude1, latitude2, longitude2):
        if degrees.__class__ is not float and degrees.__class__ is not int:
            return warn_not_number(run, "DISTANCE", degrees)
    return finite(run, measures.distance_m((longitude1, latitude1), (longitude2, latitude2)), "DISTANCE")


@function(
    "GEO_DISTANCE",
    examples={
        "ROUND(GEO_DISTANCE([13.3777, 52.5163], [6.94, 50.9322]) / 1000)": "477",
        'ROUND(GEO_DISTANCE([0, 0], [0, 90], "wgs84") / 1000)': "10002",
    },
)
def geo_distance(run: Run, shape: Any, other: Any, ellipsoid: Any = "sphere") -> Any:
    """Return the distance between the centroids of two shapes, on a sphere or on the ellipsoid "wgs84"."""
    if ellipsoid not in ELLIPSOIDS:
        return _warn_unknown_ellipsoid(run, "GEO_DISTANCE")
    try:
        one, two = centroid_of(shape), centroid_of(other)
    except InvalidShape as error:
        return _warn_invalid_shape(run, "GEO_DISTANCE", error)
    return measures.distance_m(one, two) if ellipsoid == "sphere" else measures.ellipsoid_distance_m(one, two)


@function("GEO_IN_RANGE", examples={"GEO_IN_RANGE([13.38, 52.52], [6.94, 50.93], 0, 500000)": "true"})
def geo_in_range(
    run: Run, shape: Any, other: Any, low: Any, high: Any, include_low: Any = True, include_high: Any = True
) -> Any:
    """Return whether the distance between the centroids of two shapes is in a range, inclusive by default."""
    for bound in (low, high):
        if bound.__class__ is not float and bound.__class__ is not int:
            return warn_not_number(run, "GEO_IN_RANGE", bound)
    try:
        metres = measures.distance_m(centroid_of(shape), centroid_of(other))
    except InvalidShape as error:
        return _warn_invalid_shape(run, "GEO_IN_RANGE", error)
    return (metres > low or (metres == low and to_bool(include_low))) and (
        metres < high or (metres == high and to_bool(include_high))
    )


@function(
    "GEO_CONTAINS",
    examples={"GEO_CONTAINS(GEO_POLYGON([[0, 0], [8, 0], [8, 8], [0, 0]]), [5, 2])": "true"},
)
def geo_contains(run: Run, polygon: Any, other: Any) -> Any:
    """Return whether a shape with one or more polygons contains all of another; its boundary counts as inside."""
    try:
        area = _prepare_cached(polygon, 0)
        if not area.is_area:
            return warn_invalid(run, "GEO_CONTAINS", "the first shape must be or contain a Polygon")
        return area.contains(_prepare_cached(other, 1))
    except InvalidShape as error:
        return _warn_invalid_shape(run, "GEO_CONTAINS", error)


@function(
    "GEO_INTERSECTS",
    examples={"GEO_INTERSECTS(GEO_LINESTRING([[0, 0], [8, 8]]), GEO_LINESTRING([[0, 8], [8, 0]]))": "true"},
)
def geo_intersects(run: Run, shape: Any, other: Any) -> Any:
    """Return whether two shapes have a point in common, including on their boundaries."""
    try:
        return _prepare_cached(shape, 0).intersects(_prepare_cached(other, 1))
    except InvalidShape as error:
        return _warn_invalid_shape(run, "GEO_INTERSECTS", error)


@function("GEO_EQUALS", examples={"GEO_EQUALS([1, 2], GEO_POINT(1, 2))": "true"})
def geo_equals(run: Run, shape: Any, other: Any) -> Any:
    """Return whether two shapes have the same vertices, regardless of the start and direction of their rings."""
    try:
        return normalized(geojson.parse_shape(shape)) == normalized(geojson.parse_shape(other))
    except InvalidShape as error:
        return _warn_invalid_shape(run, "GEO_EQUALS", error)


@function(
    "GEO_AREA",
    examples={"ROUND(GEO_AREA(GEO_POLYGON([[0, 0], [1, 0], [1, 1], [0, 1], [0, 0]])) / 1000000)": "12364"},
)
def geo_area(run: Run, shape: Any, ellipsoid: Any = "sphere") -> Any:
    """Return the area of a shape, on a sphere or on the ellipsoid "wgs84"; points and lines have none."""
    if ellipsoid not in ELLIPSOIDS:
        return _warn_unknown_ellipsoid(run, "GEO_AREA")
    try:
        geometry = _prepare_cached(shape, 0)
        if ellipsoid == "sphere":
            return geometry.steradians() * measures.RADIUS_M**2
        return measures.ellipsoid_area_m2(geometry.rings())
    except InvalidShape as error:
        return _warn_invalid_shape(run, "GEO_AREA", error)


@function(
    "IS_IN_POLYGON",
    examples={
        "IS_IN_POLYGON([[0, 0], [0, 10], [10, 10], [10, 0]], 4, 7)": "true",
        "IS_IN_POLYGON([[0, 0], [10, 0], [10, 10], [0, 10]], [7, 4], true)": "true",
    },
)
def is_in_polygon(run: Run, corners: Any, latitude: Any, longitude: Any = False) -> Any:
    """Return whether a point is in a polygon of [latitude, longitude] arrays. Superseded by GEO_CONTAINS.

    The point is a latitude and a longitude, or an array of both; pass true after that array if all arrays are
    [longitude, latitude].
    """
    coordinates, swaps = (
        (latitude, not to_bool(longitude)) if latitude.__class__ is list else ([latitude, longitude], True)
    )
    if corners.__class__ is not list:
        return warn_not_array(run, "IS_IN_POLYGON", corners)
    try:
        swapped = [corner[::-1] if swaps and corner.__class__ is list else corner for corner in corners]
        ring = geojson.ring(swapped + swapped[:1])
        point = geojson.position(coordinates[::-1] if swaps else coordinates)
        return _prepare(Shape([], [], [Polygon([ring])])).contains(_prepare(Shape([point], [], [])))
    except InvalidShape as error:
        return _warn_invalid_shape(run, "IS_IN_POLYGON", error)


@function("GEO_POINT", examples={"GEO_POINT(1.5, 2)": '{type: "Point", coordinates: [1.5, 2]}'})
def geo_point(run: Run, longitude: Any, latitude: Any, elevation: Any = None) -> Any:
    """Make a GeoJSON Point."""
    return _shape(run, "GEO_POINT", "Point", [longitude, latitude, *([] if elevation is None else [elevation])])


@function(
    "GEO_MULTIPOINT",
    examples={"GEO_MULTIPOINT([[35, 10], [45, 45]])": '{type: "MultiPoint", coordinates: [[35, 10], [45, 45]]}'},
)
def geo_multipoint(run: Run, points: Any) -> Any:
    """Make a GeoJSON MultiPoint of two or more positions."""
    return _shape(run, "GEO_MULTIPOINT", "MultiPoint", points, 2)


@function(
    "GEO_LINESTRING",
    examples={"GEO_LINESTRING([[35, 10], [45, 45]])": '{type: "LineString", coordinates: [[35, 10], [45, 45]]}'},
)
def geo_linestring(run: Run, points: Any) -> Any:
    """Make a GeoJSON LineString of two or more positions."""
    return _shape(run, "GEO_LINESTRING", "LineString", points)


@function(
    "GEO_MULTILINESTRING",
    examples={"GEO_MULTILINESTRING([[[0, 0], [1, 1]], [[2, 2], [1, 2]]]).type": '"MultiLineString"'},
)
def geo_multilinestring(run: Run, lines: Any) -> Any:
    """Make a GeoJSON MultiLineString of two or more arrays of positions."""
    return _shape(run, "GEO_MULTILINESTRING", "MultiLineString", lines, 2)


@function(
    "GEO_POLYGON",
    examples={
        "GEO_POLYGON([[0, 0], [7, 2], [0, 5], [0, 0]]).coordinates": "[[[0, 0], [7, 2], [0, 5], [0, 0]]]",
    },
)
def geo_polygon(run: Run, points: Any, oriented: Any = False) -> Any:
    """Make a GeoJSON Polygon from a ring and optional holes: the smaller area or, if `oriented`, the left one."""
    first = points[0] if points.__class__ is list and points else None
    is_ring = first.__class__ is list and first and first[0].__class__ is not list
    return _shape(run, "GEO_POLYGON", "Polygon", [points] if is_ring else points, oriented=oriented)


@function(
    "GEO_MULTIPOLYGON",
    examples={
        "GEO_MULTIPOLYGON([[[[0, 0], [1, 0], [0, 1], [0, 0]]], [[[5, 5], [6, 5], [5, 6], [5, 5]]]]).type": (
            '"MultiPolygon"'
        )
    },
)
def geo_multipolygon(run: Run, polygons: Any, oriented: Any = False) -> Any:
    """Make a GeoJSON MultiPolygon of the rings of two or more polygons."""
    return _shape(run, "GEO_MULTIPOLYGON", "MultiPolygon", polygons, 2, oriented=oriented)


def _shape(run: Run, name: str, kind: str, coordinates: Any, parts_min: int = 1, *, oriented: Any = False) -> Any:
    if coordinates.__class__ is list and len(coordinates) < parts_min:
        return warn_invalid(run, name, f"a {kind} must have at least {parts_min} parts")
    if oriented.__class__ is not bool:
        return warn_invalid(run, name, "oriented must be true or false")
    shape = {"type": kind, "coordinates": coordinates, **({geojson.ORIENTED: True} if oriented else {})}
    try:
        found = geojson.parse_shape(shape)
        if found.polygons:
            _prepare(found)
    except InvalidShape as error:
        return _warn_invalid_shape(run, name, error)
    return shape


def centroid_of(value: Any) -> Position:
    """Return the centroid of a shape; raises `InvalidShape`.

    An index holds a shape's bounding box, even if its edges cross, and must find it by this point. So if the centroid
    is undefined, or rounding moves that of a sliver outside the box, the mean of the vertices is used.
    """
    shape = geojson.parse_shape(value)
    if (point := shape.only_point) is not None:
        return point
    if not (positions := shape.positions):
        raise InvalidShape("an empty shape has no centroid")
    with suppress(InvalidShape):
        longitude, latitude = _prepare(shape).centroid()
        box = bounding_box(shape)
        if box is None or (box.west <= longitude <= box.east and box.south <= latitude <= box.north):
            return longitude, latitude
    return mean_of(positions)


def _prepare_cached(value: Any, argument: int) -> PreparedGeometry:
    """Return the prepared geometry of a value, reusing the last one if this argument is unchanged."""
    cached = _last_prepared.get(argument)
    if cached is not None and cached[0] is value:
        return cached[1]
    geometry = _prepare(geojson.parse_shape(value))
    _last_prepared[argument] = value, geometry
    return geometry


def _prepare(shape: Shape) -> PreparedGeometry:
    if not IS_AVAILABLE:
        raise QueryError(
            Number.FUNCTION_NAME_UNKNOWN,
            "this function requires the Python package s2geometry, which is not installed on this node",
        )
    return PreparedGeometry(shape)


def _warn_invalid_shape(run: Run, name: str, error: InvalidShape) -> Any:
    return warn_invalid(run, name, str(error))


def _warn_unknown_ellipsoid(run: Run, name: str) -> Any:
    return warn_invalid(run, name, f"the ellipsoid must be one of {', '.join(ELLIPSOIDS)}")
