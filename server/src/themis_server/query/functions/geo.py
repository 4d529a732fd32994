"""Geography.

Shapes are GeoJSON; for a point an array [longitude, latitude] does, too. Edges are geodesics. A ring encloses the
smaller area unless its polygon is `oriented`, and belongs to it. Distances are in metres, areas in square metres.
"""

from __future__ import annotations

from contextlib import suppress
from typing import Any, Final

from themis_server.indexes.geo import geojson
from themis_server.indexes.geo.cells import bounding_box
from themis_server.indexes.geo.geojson import InvalidShape, Polygon, Position, Shape
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.arguments import no_array, no_number, refuse
from themis_server.query.functions.registry import function
from themis_server.query.geometry import measures
from themis_server.query.geometry.equality import normalized
from themis_server.query.geometry.figure import IS_AVAILABLE, Figure, mean_of
from themis_server.query.run import Run
from themis_server.query.values.casts import to_bool
from themis_server.query.values.numbers import finite

ELLIPSOIDS: Final = ("sphere", "wgs84")
_kept: Final[dict[int, tuple[Any, Figure]]] = {}
"""The last value and its figure at each position of arguments: a query compares each row with the same shape."""


@function("DISTANCE", examples={"ROUND(DISTANCE(52.5163, 13.3777, 50.9322, 6.94) / 1000)": "477"})
def distance(run: Run, latitude1: Any, longitude1: Any, latitude2: Any, longitude2: Any) -> Any:
    """Return the distance between two places, each given by its latitude and longitude in degrees."""
    for degrees in (latitude1, longitude1, latitude2, longitude2):
        if degrees.__class__ is not float and degrees.__class__ is not int:
            return no_number(run, "DISTANCE", degrees)
    return finite(run, measures.distance_m((longitude1, latitude1), (longitude2, latitude2)), "DISTANCE")


@function(
    "GEO_DISTANCE",
    examples={
        "ROUND(GEO_DISTANCE([13.3777, 52.5163], [6.94, 50.9322]) / 1000)": "477",
        'ROUND(GEO_DISTANCE([0, 0], [0, 90], "wgs84") / 1000)': "10002",
    },
)
def geo_distance(run: Run, shape: Any, other: Any, ellipsoid: Any = "sphere") -> Any:
    """Return the distance between the centres of two shapes, on a sphere or on the ellipsoid "wgs84"."""
    if ellipsoid not in ELLIPSOIDS:
        return _no_ellipsoid(run, "GEO_DISTANCE")
    try:
        one, two = centre(shape), centre(other)
    except InvalidShape as bad:
        return _no_shape(run, "GEO_DISTANCE", bad)
    return measures.distance_m(one, two) if ellipsoid == "sphere" else measures.ellipsoid_distance_m(one, two)


@function("GEO_IN_RANGE", examples={"GEO_IN_RANGE([13.38, 52.52], [6.94, 50.93], 0, 500000)": "true"})
def geo_in_range(
    run: Run, shape: Any, other: Any, low: Any, high: Any, include_low: Any = True, include_high: Any = True
) -> Any:
    """Say whether the distance between the centres of two shapes is in a range; its ends belong to it by default."""
    for bound in (low, high):
        if bound.__class__ is not float and bound.__class__ is not int:
            return no_number(run, "GEO_IN_RANGE", bound)
    try:
        metres = measures.distance_m(centre(shape), centre(other))
    except InvalidShape as bad:
        return _no_shape(run, "GEO_IN_RANGE", bad)
    return (metres > low or (metres == low and to_bool(include_low))) and (
        metres < high or (metres == high and to_bool(include_high))
    )


@function(
    "GEO_CONTAINS",
    examples={"GEO_CONTAINS(GEO_POLYGON([[0, 0], [8, 0], [8, 8], [0, 0]]), [5, 2])": "true"},
)
def geo_contains(run: Run, polygon: Any, other: Any) -> Any:
    """Say whether a shape with one or more polygons contains all of another; its boundary counts as inside."""
    try:
        area = _figure(polygon, 0)
        if not area.is_area:
            return refuse(run, "GEO_CONTAINS", "the first shape must be a Polygon, or have one in it")
        return area.contains(_figure(other, 1))
    except InvalidShape as bad:
        return _no_shape(run, "GEO_CONTAINS", bad)


@function(
    "GEO_INTERSECTS",
    examples={"GEO_INTERSECTS(GEO_LINESTRING([[0, 0], [8, 8]]), GEO_LINESTRING([[0, 8], [8, 0]]))": "true"},
)
def geo_intersects(run: Run, shape: Any, other: Any) -> Any:
    """Say whether two shapes have a point in common, if only on their boundaries."""
    try:
        return _figure(shape, 0).intersects(_figure(other, 1))
    except InvalidShape as bad:
        return _no_shape(run, "GEO_INTERSECTS", bad)


@function("GEO_EQUALS", examples={"GEO_EQUALS([1, 2], GEO_POINT(1, 2))": "true"})
def geo_equals(run: Run, shape: Any, other: Any) -> Any:
    """Say whether two shapes have the same corners, wherever their rings begin and whichever way they run."""
    try:
        return normalized(geojson.parse_shape(shape)) == normalized(geojson.parse_shape(other))
    except InvalidShape as bad:
        return _no_shape(run, "GEO_EQUALS", bad)


@function(
    "GEO_AREA",
    examples={"ROUND(GEO_AREA(GEO_POLYGON([[0, 0], [1, 0], [1, 1], [0, 1], [0, 0]])) / 1000000)": "12364"},
)
def geo_area(run: Run, shape: Any, ellipsoid: Any = "sphere") -> Any:
    """Return the area of a shape, on a sphere or on the ellipsoid "wgs84"; points and lines have none."""
    if ellipsoid not in ELLIPSOIDS:
        return _no_ellipsoid(run, "GEO_AREA")
    try:
        figure = _figure(shape, 0)
        if ellipsoid == "sphere":
            return figure.steradians() * measures.RADIUS_M**2
        return measures.ellipsoid_area_m2(figure.rings())
    except InvalidShape as bad:
        return _no_shape(run, "GEO_AREA", bad)


@function(
    "IS_IN_POLYGON",
    examples={
        "IS_IN_POLYGON([[0, 0], [0, 10], [10, 10], [10, 0]], 4, 7)": "true",
        "IS_IN_POLYGON([[0, 0], [10, 0], [10, 10], [0, 10]], [7, 4], true)": "true",
    },
)
def is_in_polygon(run: Run, corners: Any, latitude: Any, longitude: Any = False) -> Any:
    """Say whether a place is in a polygon whose corners are arrays [latitude, longitude]. GEO_CONTAINS replaces it.

    The place is a latitude and a longitude, or an array of them; true behind it says that all arrays are
    [longitude, latitude].
    """
    place, swaps = (latitude, not to_bool(longitude)) if latitude.__class__ is list else ([latitude, longitude], True)
    if corners.__class__ is not list:
        return no_array(run, "IS_IN_POLYGON", corners)
    try:
        turned = [corner[::-1] if swaps and corner.__class__ is list else corner for corner in corners]
        ring = geojson.ring(turned + turned[:1])
        point = geojson.position(place[::-1] if swaps else place)
        return _made(Shape([], [], [Polygon([ring])])).contains(_made(Shape([point], [], [])))
    except InvalidShape as bad:
        return _no_shape(run, "IS_IN_POLYGON", bad)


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
    """Make a GeoJSON Polygon of a ring, or a ring and its holes: the smaller area, or if `oriented` the left."""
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
        return refuse(run, name, f"a {kind} has {parts_min} or more parts")
    if oriented.__class__ is not bool:
        return refuse(run, name, "oriented is true or false")
    shape = {"type": kind, "coordinates": coordinates, **({geojson.ORIENTED: True} if oriented else {})}
    try:
        found = geojson.parse_shape(shape)
        if found.polygons:
            _made(found)
    except InvalidShape as bad:
        return _no_shape(run, name, bad)
    return shape


def centre(value: Any) -> Position:
    """Return the centroid of a shape; raises `InvalidShape`.

    An index has the bounding box of a shape, also of one whose edges cross, and finds it by its centre. So where the
    centroid is not defined, or rounding has moved that of a sliver out of the box, the mean of the vertices stands in.
    """
    shape = geojson.parse_shape(value)
    if (point := shape.only_point) is not None:
        return point
    if not (positions := shape.positions):
        raise InvalidShape("an empty shape has no centre")
    with suppress(InvalidShape):
        longitude, latitude = _made(shape).centroid()
        box = bounding_box(shape)
        if box is None or (box.west <= longitude <= box.east and box.south <= latitude <= box.north):
            return longitude, latitude
    return mean_of(positions)


def _figure(value: Any, argument: int) -> Figure:
    """Return the figure of a value, the last one if this argument has not changed."""
    kept = _kept.get(argument)
    if kept is not None and kept[0] is value:
        return kept[1]
    figure = _made(geojson.parse_shape(value))
    _kept[argument] = value, figure
    return figure


def _made(shape: Shape) -> Figure:
    if not IS_AVAILABLE:
        raise QueryError(
            Number.FUNCTION_NAME_UNKNOWN, "this needs the Python package s2geometry, which this node lacks"
        )
    return Figure(shape)


def _no_shape(run: Run, name: str, bad: InvalidShape) -> Any:
    return refuse(run, name, str(bad))


def _no_ellipsoid(run: Run, name: str) -> Any:
    return refuse(run, name, f"the ellipsoid is one of {', '.join(ELLIPSOIDS)}")
