"""Boundaries belong to their shapes. The judge is plane geometry on a grid.

The gnomonic projection maps straight lines to geodesics, so shapes relate on the sphere as they do in the plane.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from itertools import product
from random import Random
from typing import Any

import pytest

from server.tests.unit.query.functions.helpers import call
from themis_server.query.geometry import prepared

pytestmark = pytest.mark.skipif(not prepared.IS_AVAILABLE, reason="s2geometry is not published for this machine")

_SIZE = 5
Spot = tuple[int, int]


@dataclass
class _Grid:
    longitude: float
    latitude: float
    step: float

    def place(self, east: int, north: int) -> list[float]:
        tilt = math.radians(self.latitude)
        x = math.cos(tilt) - north * self.step * math.sin(tilt)
        y, z = east * self.step, math.sin(tilt) + north * self.step * math.cos(tilt)
        longitude = (self.longitude + math.degrees(math.atan2(y, x)) + 180) % 360 - 180
        return [longitude, math.degrees(math.atan2(z, math.hypot(x, y)))]

    def ring(self, random: Random, west: int, south: int, east: int, north: int) -> list[list[float]]:
        corners = [(west, south), (east, south), (east, north), (west, north), (west, south)]
        return [self.place(*corner) for corner in corners[:: random.choice((1, -1))]]


def _points(west: int, south: int, east: int, north: int) -> set[Spot]:
    """Return the vertices, edges and cells of the grid in a closed box, by their doubled coordinates."""
    return set(product(range(2 * west, 2 * east + 1), range(2 * south, 2 * north + 1)))


def _shape(random: Random, grid: _Grid, kind: str) -> tuple[dict[str, Any], set[Spot]]:
    (west, east), (south, north) = (sorted(random.sample(range(_SIZE + 1), 2)) for _ in "xy")
    if kind == "point":
        return {"type": "Point", "coordinates": grid.place(west, north)}, _points(west, north, west, north)
    if kind == "line":
        places = [grid.place(west, south), grid.place(east, south), grid.place(east, north)]
        covered = _points(west, south, east, south) | _points(east, south, east, north)
        return {"type": "LineString", "coordinates": places}, covered
    if kind == "box":
        ring = grid.ring(random, west, south, east, north)
        return {"type": "Polygon", "coordinates": [ring]}, _points(west, south, east, north)
    if kind == "frame":
        (west, east), (south, north) = (sorted(random.sample(range(1, _SIZE), 2)) for _ in "xy")
        rings = [grid.ring(random, 0, 0, _SIZE, _SIZE), grid.ring(random, west, south, east, north)]
        hole = set(product(range(2 * west + 1, 2 * east), range(2 * south + 1, 2 * north)))
        return {"type": "Polygon", "coordinates": rings}, _points(0, 0, _SIZE, _SIZE) - hole
    parts = [_shape(random, grid, one) for one in ("box", *random.choices(("point", "line", "box", "box"), k=2))]
    together = {spot for _, spots in parts for spot in spots}
    return {"type": "GeometryCollection", "geometries": [part for part, _ in parts]}, together


@pytest.mark.slow
@pytest.mark.parametrize(
    "grid", [_Grid(0, 0, 0.02), _Grid(11.5, 48.1, 1e-5), _Grid(179, -17, 0.01), _Grid(-70, 80, 0.1)], ids=str
)
def test_shapes_relate_as_closed_sets_in_the_plane_do(grid: _Grid) -> None:
    random = Random(3)
    kinds = ("point", "line", "box", "frame", "collection")
    for one_kind, other_kind, _ in product(kinds, kinds, range(40)):
        (one, spots), (other, other_spots) = _shape(random, grid, one_kind), _shape(random, grid, other_kind)

        assert call("GEO_INTERSECTS", one, other) is bool(spots & other_spots), (one, other)
        if one_kind not in ("point", "line"):
            assert call("GEO_CONTAINS", one, other) is (spots >= other_spots), (one, other)


def test_a_box_has_its_corners_and_nothing_a_centimetre_outside() -> None:
    ring = [[7, 50], [8, 50], [8, 51], [7, 51], [7, 50]]
    box = call("GEO_POLYGON", ring)

    for place in (*ring, [7, 50.3], [8, 50.7]):
        assert call("GEO_INTERSECTS", box, place) is call("GEO_CONTAINS", box, place) is True
        assert call("IS_IN_POLYGON", ring, place, True) is True
    assert call("GEO_CONTAINS", box, call("GEO_LINESTRING", ring)) is True
    assert call("GEO_INTERSECTS", box, [8.00000015, 50.7]) is False
