"""Shape equality: the same vertices, regardless of the order of parts and the start and direction of rings."""

from __future__ import annotations

from collections.abc import Hashable

from themis_server.indexes.geo.geojson import Polygon, Position, Ring, Shape
from themis_server.query.geometry.measures import is_clockwise


def normalized(shape: Shape) -> Hashable:
    """Return a canonical form that is equal for equal shapes."""
    return (
        frozenset(shape.points),
        frozenset([min(tuple(line), tuple(line[::-1])) for line in shape.lines]),
        frozenset(map(_polygon, shape.polygons)),
    )


def _polygon(polygon: Polygon) -> Hashable:
    outer, *holes = polygon.rings
    return _ring(outer), frozenset(map(_ring, holes)), polygon.is_oriented and is_clockwise(outer)


def _ring(ring: Ring) -> tuple[Position, ...]:
    first = ring.index(min(ring))
    rest = [*ring[first + 1 :], *ring[:first]]
    return ring[first], *min(rest, rest[::-1])
