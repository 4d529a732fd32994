"""Distances and areas in meters: on a sphere, or on the ellipsoid WGS 84 (Karney, 2013), which is exact but slower."""

from __future__ import annotations

import math
from collections.abc import Iterable

from geographiclib.geodesic import Geodesic  # type: ignore[import-untyped]

from themis_server.indexes.geo.cells import Box
from themis_server.indexes.geo.geojson import Position, Ring

RADIUS_M = 6_371_000.0
"""The mean radius of the earth."""
_ELLIPSOID_FACTOR = 1.01
"""Distances on the ellipsoid and on the sphere differ by less than this factor."""
_MARGIN_RADIANS = 1e-6
_ELLIPSOID_M2 = 510_065_621_724_088.4


def distance_m(one: Position, two: Position) -> float:
    """Return the distance of two positions on the sphere (haversine formula)."""
    latitude, other = math.radians(one[1]), math.radians(two[1])
    north = math.sin((other - latitude) / 2)
    east = math.sin((math.radians(two[0]) - math.radians(one[0])) / 2)
    square = north * north + math.cos(latitude) * math.cos(other) * east * east
    return 2 * RADIUS_M * math.asin(math.sqrt(min(1.0, max(0.0, square))))  # rounding may leave the range


def boxes_around(center: Position, metres: float) -> list[Box]:
    """Return boxes that cover everything within a distance of a position, on the sphere or the ellipsoid."""
    angle = max(metres, 0.0) * _ELLIPSOID_FACTOR / RADIUS_M + _MARGIN_RADIANS
    longitude, latitude = center
    south, north = latitude - math.degrees(angle), latitude + math.degrees(angle)
    if south <= -90 or north >= 90:  # the circle contains a pole
        return [Box(-180.0, max(south, -90.0), 180.0, min(north, 90.0))]
    half_width = math.degrees(math.asin(min(math.sin(angle) / math.cos(math.radians(latitude)), 1.0)))
    west, east = longitude - half_width, longitude + half_width
    if west < -180:
        return [Box(-180.0, south, east, north), Box(west + 360, south, 180.0, north)]
    if east > 180:
        return [Box(west, south, 180.0, north), Box(-180.0, south, east - 360, north)]
    return [Box(west, south, east, north)]


def ellipsoid_distance_m(one: Position, two: Position) -> float:
    """Return the distance of two positions on the ellipsoid."""
    return float(Geodesic.WGS84.Inverse(one[1], one[0], two[1], two[0], Geodesic.DISTANCE)["s12"])


def ellipsoid_area_m2(rings: Iterable[tuple[Ring, float]]) -> float:
    """Return the area of polygons on the ellipsoid, given their rings and what each adds on the unit sphere."""
    total = 0.0
    for ring, steradians in rings:
        smaller = abs(_signed_area_m2(ring))
        on_sphere = abs(steradians) / (4 * math.pi) * _ELLIPSOID_M2
        total += math.copysign(smaller if on_sphere <= _ELLIPSOID_M2 / 2 else _ELLIPSOID_M2 - smaller, steradians)
    return total


def is_clockwise(ring: Ring) -> bool:
    """Whether the area to the left of a ring is the greater part of the earth."""
    return _signed_area_m2(ring) < 0


def _signed_area_m2(ring: Ring) -> float:
    area = Geodesic.WGS84.Polygon()
    for longitude, latitude in ring:
        area.AddPoint(latitude, longitude)
    return float(area.Compute(False, True)[2])
