"""Parses GeoJSON (RFC 7946): a geometry, a feature, a collection of either, or a bare [longitude, latitude] array.

Edges are geodesics, not straight lines on a map. A ring encloses the smaller of the two areas that it separates,
regardless of winding order. With the member `"oriented": true`, a polygon lies to the left of its outer ring instead.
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
"""The types that contain other shapes, and the member that holds them."""


class InvalidShape(Exception):
    """The value is not a supported shape; the message gives the reason."""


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


def parse_shape(value: Any) -> Shape:
    """Parse any supported GeoJSON value.

    Raises:
        InvalidShape: the value is malformed or its type is not supported.
    """
    if not _is_container(value):
        return parse_geometry(value, is_oriented=_has_oriented_flag(value))
    combined = Shape([], [], [])
    pending = [(value, False)]
    while pending:
        member, is_oriented = pending.pop()
        is_oriented = is_oriented or _has_oriented_flag(member)
        if _is_container(member):
            pending += [(inner, is_oriented) for inner in _members(member)]
        else:
            part = parse_geometry(member, is_oriented=is_oriented)
            combined.points.extend(part.points)
            combined.lines.extend(part.lines)
            combined.polygons.extend(part.polygons)
    return combined


def parse_geometry(value: Any, *, is_oriented: bool) -> Shape:
    """Parse a position, or a geometry that has coordinates; raises `InvalidShape`."""
    if value.__class__ is list:
        return Shape([position(value)], [], [])
    kind = value.get("type") if value.__class__ is dict else None
    read = _TYPES.get(kind) if kind.__class__ is str else None
    if read is None:
        kinds = ", ".join([*_TYPES, *_CONTAINERS])
        raise InvalidShape(f"expected GeoJSON of type {kinds}, or an array [longitude, latitude]")
    shape = read(value.get("coordinates"))
    return shape._replace(polygons=[Polygon(part.rings, True) for part in shape.polygons]) if is_oriented else shape


def _has_oriented_flag(value: Any) -> bool:
    return value.__class__ is dict and value.get(ORIENTED) is True


def _is_container(value: Any) -> bool:
    return value.__class__ is dict and value.get("type").__class__ is str and value["type"] in _CONTAINERS


def _members(container: dict[str, Any]) -> list[Any]:
    kind = container["type"]
    members = container.get(_CONTAINERS[kind])
    if kind == "Feature":
        return [] if members is None else [members]
    if not isinstance(members, list):
        raise InvalidShape(f"a {kind} must have an array in {_CONTAINERS[kind]!r}")
    return members


def position(coordinates: Any) -> Position:
    """Parse a position, ignoring altitude; raises `InvalidShape` if it is malformed or out of range."""
    if coordinates.__class__ is list and 2 <= len(coordinates) <= 3:
        longitude, latitude = coordinates[:2]
        if (
            (longitude.__class__ is float or longitude.__class__ is int)
            and (latitude.__class__ is float or latitude.__class__ is int)
            and -180 <= longitude <= 180
            and -90 <= latitude <= 90
        ):
            return longitude, latitude
    raise InvalidShape("a position must be [longitude, latitude], within -180 to 180 and -90 to 90 degrees")


def line(coordinates: Any) -> list[Position]:
    """Parse a line of two or more positions, dropping consecutive duplicates; raises `InvalidShape`."""
    found = [vertex for vertex, _ in groupby(_each(position, coordinates))]
    if len(found) < 2:
        raise InvalidShape("a line must have at least two distinct positions")
    return found


def ring(coordinates: Any) -> Ring:
    """Parse a closed ring of three or more distinct positions; raises `InvalidShape`."""
    found = line(coordinates)
    if found[0] != found[-1] or len(set(found)) < 3:
        raise InvalidShape("a ring must have at least three distinct positions and end at its first")
    return found[:-1]


def polygon(coordinates: Any) -> Polygon:
    """Parse a polygon's outer ring and holes; raises `InvalidShape`."""
    return Polygon(_each(ring, coordinates))


def _each(read: Callable[[Any], Any], coordinates: Any) -> list[Any]:
    if coordinates.__class__ is not list or not coordinates:
        raise InvalidShape("the nesting of the coordinates does not match the geometry type")
    return [read(member) for member in coordinates]


_TYPES: Final[dict[Any, Callable[[Any], Shape]]] = {
    "Point": lambda coordinates: Shape([position(coordinates)], [], []),
    "MultiPoint": lambda coordinates: Shape(_each(position, coordinates), [], []),
    "LineString": lambda coordinates: Shape([], [line(coordinates)], []),
    "MultiLineString": lambda coordinates: Shape([], _each(line, coordinates), []),
    "Polygon": lambda coordinates: Shape([], [], [polygon(coordinates)]),
    "MultiPolygon": lambda coordinates: Shape([], [], _each(polygon, coordinates)),
}
