"""Containment and intersection of shapes on the sphere, using the S2 library.

Shapes are closed sets: a polygon includes its boundary. S2 uses exact arithmetic and assigns a boundary to only one of
the areas that it separates, so a negative result from S2 is rechecked with a small tolerance.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property, reduce
from itertools import groupby, pairwise
from typing import Any, Final

import numpy as np
import numpy.typing as npt

from themis_server.indexes.geo.geojson import InvalidShape, Polygon, Position, Ring, Shape

try:
    import s2geometry as s2  # type: ignore[import-not-found, import-untyped, unused-ignore]
except ImportError:  # no wheels for some platforms, such as Linux on ARM
    s2 = None

IS_AVAILABLE: Final = s2 is not None
"""Whether S2 is installed."""
_TOLERANCE: Final = 1e-10
"""The touching tolerance in radians (under a millimeter); floats are never exactly on a line."""
_SPHERE: Final = 4 * math.pi

_Vectors = npt.NDArray[np.float64]
"""Points on the unit sphere, one in each row."""


class PreparedGeometry:
    """A shape prepared for spatial predicates. Preparing costs more than a test, so reuse it."""

    def __init__(self, shape: Shape) -> None:
        """Prepare a shape.

        Raises:
            InvalidShape: an edge is ambiguous, or the edges of a polygon cross.
        """
        self._points = [_point(position) for position in shape.points]
        self._lines = [_line(positions) for positions in shape.lines]
        self._area: Any = _union([_polygon(one) for one in shape.polygons]) if shape.polygons else None
        self.is_area = bool(shape.polygons)

    def contains(self, other: PreparedGeometry) -> bool:
        """Whether `other` is non-empty and has no point outside this geometry."""
        return (
            bool(other._points or other._lines or other.is_area)
            and all(map(self._covers_point, other._points))
            and all(map(self._covers_line, other._lines))
            and (not other.is_area or self._covers_area(other))
        )

    def intersects(self, other: PreparedGeometry) -> bool:
        """Whether the geometries have a point in common."""
        if any(map(self._covers_point, other._points)) or any(map(other._covers_point, self._points)):
            return True
        if not (self._parts and other._parts and self._cap.Intersects(other._cap)):
            return False
        return (
            any(one.Intersects(two) for one in self._lines for two in other._lines)
            or (self.is_area and any(map(self._area.Intersects, other._parts)))
            or (other.is_area and any(map(other._area.Intersects, self._lines)))
            # Edges that do not cross are nearest to each other at an end.
            or any(map(self._covers_point, other._vertices_in(self._cap)))
            or any(map(other._covers_point, self._vertices_in(other._cap)))
        )

    def centroid(self) -> Position:
        """Return the center of mass of its polygons; without any, that of its lines, or else of its points."""
        parts = [self._area] if self.is_area else self._lines
        return _mean([part.GetCentroid() for part in parts] or self._points)

    def steradians(self) -> float:
        """Return the area on a sphere of radius 1; points and lines have none."""
        return float(self._area.GetArea()) if self.is_area else 0.0

    def rings(self) -> Iterator[tuple[Ring, float]]:
        """Yield the rings of the union of its polygons, each with the steradians within it: negative for a hole."""
        for loop in self._loops:
            yield [_position(_axes(vertex)) for vertex in _vertices(loop)], loop.sign() * loop.GetArea()

    @cached_property
    def _parts(self) -> list[Any]:
        return [*self._lines, self._area] if self.is_area else self._lines

    @cached_property
    def _loops(self) -> list[Any]:
        return [self._area.loop(at) for at in range(self._area.num_loops())] if self.is_area else []

    @cached_property
    def _cap(self) -> Any:
        """A bounding cap of its lines and polygons, widened by the tolerance."""
        cap = reduce(s2.S2Cap.Union, [part.GetCapBound() for part in self._parts])
        return cap.Expanded(s2.S1Angle.Radians(2 * _TOLERANCE))

    @cached_property
    def _corners(self) -> _Vectors:
        """The vertices of its lines and polygons."""
        return _vectors([vertex for path in (*self._lines, *self._loops) for vertex in _vertices(path)])

    @cached_property
    def _point_vectors(self) -> _Vectors:
        return _vectors(self._points)

    def _vertices_in(self, cap: Any) -> Iterator[Any]:
        inside = np.linalg.norm(self._corners - _axes(cap.center()), axis=1) <= math.sqrt(2 * cap.height())
        return map(_point_at, self._corners[inside].tolist())

    def _covers_point(self, point: Any) -> bool:
        if self.is_area and self._area.Contains(point):
            return True
        if self._points and np.linalg.norm(self._point_vectors - _axes(point), axis=1).min() < _TOLERANCE:
            return True
        if not (self._parts and self._cap.Contains(point)):
            return False
        return (self.is_area and self._area.GetDistance(point).radians() < _TOLERANCE) or any(
            math.dist(_axes(point), _axes(line.Project(point)[0])) < _TOLERANCE for line in self._lines
        )

    def _covers_line(self, line: Any) -> bool:
        if self.is_area and self._area.Contains(line):
            return True
        vertices = _vertices(line)
        if not all(map(self._covers_point, vertices)):
            return False
        # The line can leave the geometry only at these points, so testing the midpoints between them suffices.
        inside = self._area.IntersectWithPolyline(line) if self.is_area else ()
        ends = _vectors([piece.vertex(at) for piece in inside for at in (0, piece.num_vertices() - 1)])
        cuts = np.concatenate([self._corners, ends])
        return all(
            self._covers_point(_point_at(midpoint))
            for start, end in pairwise(_vectors(vertices))
            for midpoint in _midpoints(start, end, cuts).tolist()
        )

    def _covers_area(self, other: PreparedGeometry) -> bool:
        if not self.is_area:
            return False
        if self._area.Contains(other._area):
            return True
        outlines = [_polyline([*_vertices(loop), loop.vertex(0)]) for loop in other._loops if loop.num_vertices() > 1]
        if not all(map(self._covers_line, outlines)):
            return False
        # What is left uncovered now is a sliver along the outline, or a whole hole.
        uncovered = (1 - s2.S2Polygon.GetOverlapFractions(self._area, other._area)[1]) * other.steradians()
        sliver = _TOLERANCE * math.fsum([outline.GetLength().radians() for outline in outlines])
        smallest = min(min(loop.GetArea(), _SPHERE - loop.GetArea()) for loop in self._loops)
        return bool(uncovered <= min(sliver, smallest / 2))


def mean_of(positions: Iterable[Position]) -> Position:
    """Return the center of mass of some positions."""
    return _mean([_point(position) for position in positions])


def _mean(points: Iterable[Any]) -> Position:
    return _position([math.fsum(axis) for axis in zip(*map(_axes, points), strict=True)])


def _position(vector: Sequence[float]) -> Position:
    x, y, z = vector
    return math.degrees(math.atan2(y, x)), math.degrees(math.atan2(z, math.hypot(x, y)))


def _midpoints(start: _Vectors, end: _Vectors, cuts: _Vectors) -> _Vectors:
    """Split an edge at the `cuts` that lie on it and return the midpoint of each piece."""
    normal = np.cross(start, end - start)
    normal /= np.linalg.norm(normal) or 1.0
    ahead = np.cross(normal, start)
    length = math.atan2(end @ ahead, end @ start)
    on_circle = cuts[np.abs(cuts @ normal) < 2 * _TOLERANCE]
    angles = np.arctan2(on_circle @ ahead, on_circle @ start)
    angles = np.unique([0.0, *angles[(angles > 0) & (angles < length)], length])
    halfway = (angles[:-1] + angles[1:]) / 2
    midpoints: _Vectors = np.outer(np.cos(halfway), start) + np.outer(np.sin(halfway), ahead)
    return midpoints


def _point(position: Position) -> Any:
    return s2.S2LatLng.FromDegrees(float(position[1]), float(position[0])).ToPoint()


def _point_at(vector: Sequence[float]) -> Any:
    return _point(_position(vector))  # the binding has no constructor from coordinates


def _path(positions: Sequence[Position]) -> list[Position]:
    """Canonicalize a path: the poles and points on the antimeridian have several coordinates."""
    expanded = [positions[0]]
    for (longitude, latitude), position in pairwise(positions):
        if abs(latitude) == 90 and position == (longitude, -latitude):
            expanded.append((longitude, 0))  # from pole to pole, the longitude says which way
        expanded.append(position)
    unique = [(180 if x == -180 or abs(y) == 90 else x, y) for x, y in expanded]
    path = [position for position, _ in groupby(unique)]
    for (x, y), (next_x, next_y) in pairwise(path):
        if y == -next_y and (abs(x - next_x) == 180 or abs(y) == 90):
            raise InvalidShape(
                f"the geodesic from {[x, y]} to {[next_x, next_y]} is ambiguous: add a position between them"
            )
    return path


def _line(positions: Sequence[Position]) -> Any:
    path = _path(positions)
    line = _polyline([_point(position) for position in path])
    if len(path) < 2 or not line.IsValid():
        raise InvalidShape("a line has consecutive positions that are identical or antipodal")
    return line


def _polyline(points: list[Any]) -> Any:
    line = s2.S2Polyline()
    line.InitFromS2Points(points)
    return line


def _without_seam(ring: Ring) -> Ring:
    """Remove spikes along the antimeridian, which rings around a pole have on a map."""
    result: Ring = []
    for position in ring:
        if len(result) > 1 and position == result[-2] and position[0] == result[-1][0] == 180:
            result.pop()
        else:
            result.append(position)
    return result


def _loop(ring: Ring) -> Any:
    path = _path([*ring, ring[0]])[:-1]
    start = next((at for at, (longitude, _) in enumerate(path) if longitude != 180), 0)
    path = _without_seam(path[start:] + path[: start + 1])[:-1]
    if len(path) < 3:
        raise InvalidShape("a ring encloses no area: edges are geodesics, and longitude -180 equals 180")
    loop = s2.S2Loop()
    loop.Init([_point(position) for position in path])
    if not loop.IsValid():
        raise InvalidShape("a ring of a polygon crosses or touches itself")
    return loop


def _polygon(polygon: Polygon) -> Any:
    """Build an S2 polygon by the even-odd rule."""
    loops = [_loop(ring) for ring in polygon.rings]
    for loop in loops[1:] if polygon.is_oriented else loops:
        loop.Normalize()
    area = s2.S2Polygon()
    area.InitNested(loops)
    if not area.IsValid():
        raise InvalidShape("the rings of a polygon cross or share an edge")
    return area


def _union(areas: list[Any]) -> Any:
    if len(areas) == 1:
        return areas[0]
    half = len(areas) // 2
    union = s2.S2Polygon()
    union.InitToUnion(_union(areas[:half]), _union(areas[half:]))
    return union


def _vertices(path: Any) -> list[Any]:
    return [path.vertex(at) for at in range(path.num_vertices())]


def _vectors(points: Sequence[Any]) -> _Vectors:
    return np.array([_axes(point) for point in points], np.float64).reshape(-1, 3)


def _axes(point: Any) -> tuple[float, float, float]:
    return point.x(), point.y(), point.z()
