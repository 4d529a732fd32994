"""Reads GeoJSON (RFC 7946): a geometry, a feature, a collection of either, or a bare array [longitude, latitude].

Edges are geodesics, not straight lines on a map. A ring encloses the smaller of the two areas that it separates,
whichever way it runs. Only with the member `"oriented": true` a polygon lies to the left of its outer ring.
"""

from __future__ import annotations

from collections.abc import Callable
from itertools import chain, groupby
from typing import Any, Final, NamedTuple

Position = tuple[float, float]
"""Longitude and latitude in degrees."""
Ring = list[Position]
"""The corners of a polygon or hole; the last is joined to the first."""
ORIENTED: Final = "oriented"
_CONTAINERS: Final = {"GeometryCollection": "geometries", "Feature": "geometry", "FeatureCollection": "features"}
"""The types that hold other shapes, and in which member."""


class BadShape(Exception):
    """The value is no shape that can be worked with; the message says why."""


class Polygon(NamedTuple):
    """An outer ring and then its holes."""

    rings: list[Ring]
    is_oriented: bool = False
    """Whether it is the area to the left of the outer ring, rather than the smaller one."""


class Shape(NamedTuple):
    """The parts of a geometry. A collection may have several kinds, or none."""

    points: list[Position]
    lines: list[list[Position]]
    polygons: list[Polygon]

    @property
    def only_point(self) -> Position | None:
        """Its position, if it is a single point."""
        return self.points[0] if len(self.points) == 1 and not (self.lines or self.polygons) else None

    @property
    def positions(self) -> list[Position]:
        """All of its vertices."""
        return list(chain(self.points, *self.lines, *[ring for polygon in self.polygons for ring in polygon.rings]))


def read_shape(value: Any) -> Shape:
    """Read a shape.

    Raises:
        BadShape: it is none, or of a type that is not supported.
    """
    if not _is_container(value):
        return read_geometry(value, is_oriented=_asks_for_orientation(value))
    whole = Shape([], [], [])
    pending = [(value, False)]
    while pending:
        member, is_oriented = pending.pop()
        is_oriented = is_oriented or _asks_for_orientation(member)
        if _is_container(member):
            pending += [(inner, is_oriented) for inner in _members(member)]
        else:
            part = read_geometry(member, is_oriented=is_oriented)
            whole.points.extend(part.points)
            whole.lines.extend(part.lines)
            whole.polygons.extend(part.polygons)
    return whole


def read_geometry(value: Any, *, is_oriented: bool) -> Shape:
    """Read a position, or a geometry that has coordinates; raises `BadShape`."""
    if value.__class__ is list:
        return Shape([position(value)], [], [])
    kind = value.get("type") if value.__class__ is dict else None
    read = _TYPES.get(kind) if kind.__class__ is str else None
    if read is None:
        kinds = ", ".join([*_TYPES, *_CONTAINERS])
        raise BadShape(f"GeoJSON of the type {kinds} is needed, or an array [longitude, latitude]")
    shape = read(value.get("coordinates"))
    return shape._replace(polygons=[Polygon(one.rings, True) for one in shape.polygons]) if is_oriented else shape


def _asks_for_orientation(value: Any) -> bool:
    return value.__class__ is dict and value.get(ORIENTED) is True


def _is_container(value: Any) -> bool:
    return value.__class__ is dict and value.get("type").__class__ is str and value["type"] in _CONTAINERS


def _members(container: dict[str, Any]) -> list[Any]:
    kind = container["type"]
    members = container.get(_CONTAINERS[kind])
    if kind == "Feature":
        return [] if members is None else [members]
    if not isinstance(members, list):
        raise BadShape(f"a {kind} needs an array in {_CONTAINERS[kind]!r}")
    return members


def position(coordinates: Any) -> Position:
    """Read a position; a height is left out.

    Raises:
        BadShape: it is none on earth.
    """
    if coordinates.__class__ is list and 2 <= len(coordinates) <= 3:
        longitude, latitude = coordinates[:2]
        if (
            (longitude.__class__ is float or longitude.__class__ is int)
            and (latitude.__class__ is float or latitude.__class__ is int)
            and -180 <= longitude <= 180
            and -90 <= latitude <= 90
        ):
            return longitude, latitude
    raise BadShape("a position is an array [longitude, latitude], from -180 to 180 and from -90 to 90 degrees")


def line(coordinates: Any) -> list[Position]:
    """Read a line: two or more positions, the same ones in a row as one.

    Raises:
        BadShape: it is none.
    """
    found = [place for place, _ in groupby(_each(position, coordinates))]
    if len(found) < 2:
        raise BadShape("a line needs two different positions")
    return found


def ring(coordinates: Any) -> Ring:
    """Read a ring: three or more different positions, and the first one again.

    Raises:
        BadShape: it is none.
    """
    found = line(coordinates)
    if found[0] != found[-1] or len(set(found)) < 3:
        raise BadShape("a ring needs three different positions, and ends where it begins")
    return found[:-1]


def polygon(coordinates: Any) -> Polygon:
    """Read a polygon: its outer ring and its holes.

    Raises:
        BadShape: it is none.
    """
    return Polygon(_each(ring, coordinates))


def _each(read: Callable[[Any], Any], coordinates: Any) -> list[Any]:
    if coordinates.__class__ is not list or not coordinates:
        raise BadShape("the coordinates are not nested as the type of the shape wants it")
    return [read(member) for member in coordinates]


_TYPES: Final[dict[Any, Callable[[Any], Shape]]] = {
    "Point": lambda coordinates: Shape([position(coordinates)], [], []),
    "MultiPoint": lambda coordinates: Shape(_each(position, coordinates), [], []),
    "LineString": lambda coordinates: Shape([], [line(coordinates)], []),
    "MultiLineString": lambda coordinates: Shape([], _each(line, coordinates), []),
    "Polygon": lambda coordinates: Shape([], [], [polygon(coordinates)]),
    "MultiPolygon": lambda coordinates: Shape([], [], _each(polygon, coordinates)),
}
