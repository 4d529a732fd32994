"""What lies in what, and what meets what, on the sphere.

Shapes are closed sets: a boundary belongs to its polygon. S2 decides with exact arithmetic and gives a boundary to only
one of the areas that it separates, so where S2 says no, what lies within a small tolerance is looked at as well.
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
except ImportError:  # not published for every machine, such as Linux on ARM
    s2 = None

IS_AVAILABLE: Final = s2 is not None
"""Whether figures can be made here."""
_TOUCH: Final = 1e-10
"""What is this near, in radians, has a point in common: less than a millimetre, for no float is exactly on a line."""
_SPHERE: Final = 4 * math.pi

_Vectors = npt.NDArray[np.float64]
"""Points on the unit sphere, one in each row."""


class Figure:
    """A shape made ready for comparisons. Making one takes longer than a comparison: keep it."""

    def __init__(self, shape: Shape) -> None:
        """Make it.

        Raises:
            BadShape: it has no clear lines, or the edges of a polygon cross.
        """
        self._points = [_point(place) for place in shape.points]
        self._lines = [_line(places) for places in shape.lines]
        self._area: Any = _union([_polygon(one) for one in shape.polygons]) if shape.polygons else None
        self.is_area = bool(shape.polygons)

    def contains(self, other: Figure) -> bool:
        """Whether another figure has a point, and none outside of this one."""
        return (
            bool(other._points or other._lines or other.is_area)
            and all(map(self._covers_point, other._points))
            and all(map(self._covers_line, other._lines))
            and (not other.is_area or self._covers_area(other))
        )

    def intersects(self, other: Figure) -> bool:
        """Whether two figures have a point in common."""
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
        """Return the centre of mass of its polygons; without any, that of its lines, or else of its points."""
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
        """A circle around its lines and polygons, and all that touches them."""
        cap = reduce(s2.S2Cap.Union, [part.GetCapBound() for part in self._parts])
        return cap.Expanded(s2.S1Angle.Radians(2 * _TOUCH))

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
        if self._points and np.linalg.norm(self._point_vectors - _axes(point), axis=1).min() < _TOUCH:
            return True
        if not (self._parts and self._cap.Contains(point)):
            return False
        return (self.is_area and self._area.GetDistance(point).radians() < _TOUCH) or any(
            math.dist(_axes(point), _axes(line.Project(point)[0])) < _TOUCH for line in self._lines
        )

    def _covers_line(self, line: Any) -> bool:
        if self.is_area and self._area.Contains(line):
            return True
        vertices = _vertices(line)
        if not all(map(self._covers_point, vertices)):
            return False
        # The line can leave the figure only at one of these. Between two of them its middle speaks for all of it.
        inside = self._area.IntersectWithPolyline(line) if self.is_area else ()
        ends = _vectors([piece.vertex(at) for piece in inside for at in (0, piece.num_vertices() - 1)])
        cuts = np.concatenate([self._corners, ends])
        return all(
            self._covers_point(_point_at(middle))
            for start, end in pairwise(_vectors(vertices))
            for middle in _middles(start, end, cuts).tolist()
        )

    def _covers_area(self, other: Figure) -> bool:
        if not self.is_area:
            return False
        if self._area.Contains(other._area):
            return True
        outlines = [_polyline([*_vertices(loop), loop.vertex(0)]) for loop in other._loops if loop.num_vertices() > 1]
        if not all(map(self._covers_line, outlines)):
            return False
        # What is left uncovered now is a sliver along the outline, or a whole hole.
        uncovered = (1 - s2.S2Polygon.GetOverlapFractions(self._area, other._area)[1]) * other.steradians()
        sliver = _TOUCH * math.fsum([outline.GetLength().radians() for outline in outlines])
        smallest = min(min(loop.GetArea(), _SPHERE - loop.GetArea()) for loop in self._loops)
        return bool(uncovered <= min(sliver, smallest / 2))


def mean_of(places: Iterable[Position]) -> Position:
    """Return the centre of mass of some positions."""
    return _mean([_point(place) for place in places])


def _mean(points: Iterable[Any]) -> Position:
    return _position([math.fsum(axis) for axis in zip(*map(_axes, points), strict=True)])


def _position(vector: Sequence[float]) -> Position:
    x, y, z = vector
    return math.degrees(math.atan2(y, x)), math.degrees(math.atan2(z, math.hypot(x, y)))


def _middles(start: _Vectors, end: _Vectors, cuts: _Vectors) -> _Vectors:
    """Cut an edge at those of some points that lie on it, and return the middle of each piece."""
    normal = np.cross(start, end - start)
    normal /= np.linalg.norm(normal) or 1.0
    ahead = np.cross(normal, start)
    length = math.atan2(end @ ahead, end @ start)
    on_circle = cuts[np.abs(cuts @ normal) < 2 * _TOUCH]
    angles = np.arctan2(on_circle @ ahead, on_circle @ start)
    angles = np.unique([0.0, *angles[(angles > 0) & (angles < length)], length])
    halfway = (angles[:-1] + angles[1:]) / 2
    middles: _Vectors = np.outer(np.cos(halfway), start) + np.outer(np.sin(halfway), ahead)
    return middles


def _point(place: Position) -> Any:
    return s2.S2LatLng.FromDegrees(float(place[1]), float(place[0])).ToPoint()


def _point_at(vector: Sequence[float]) -> Any:
    return _point(_position(vector))  # the binding has no constructor from coordinates


def _path(places: Sequence[Position]) -> list[Position]:
    """Return a path with one spelling for each point: a pole and the date line have several."""
    spelled = [places[0]]
    for (longitude, latitude), place in pairwise(places):
        if abs(latitude) == 90 and place == (longitude, -latitude):
            spelled.append((longitude, 0))  # from pole to pole, the longitude says which way
        spelled.append(place)
    unique = [(180 if x == -180 or abs(y) == 90 else x, y) for x, y in spelled]
    path = [place for place, _ in groupby(unique)]
    for (x, y), (next_x, next_y) in pairwise(path):
        if y == -next_y and (abs(x - next_x) == 180 or abs(y) == 90):
            raise InvalidShape(f"no shortest line joins {[x, y]} and {[next_x, next_y]}: put a position between them")
    return path


def _line(places: Sequence[Position]) -> Any:
    path = _path(places)
    line = _polyline([_point(place) for place in path])
    if len(path) < 2 or not line.IsValid():
        raise InvalidShape("a line has neighbouring positions that are the same point, or opposite ones on the earth")
    return line


def _polyline(points: list[Any]) -> Any:
    line = s2.S2Polyline()
    line.InitFromS2Points(points)
    return line


def _without_seam(ring: Ring) -> Ring:
    """Drop where a ring runs along the date line and straight back, as those around a pole do on a map."""
    kept: Ring = []
    for place in ring:
        if len(kept) > 1 and place == kept[-2] and place[0] == kept[-1][0] == 180:
            kept.pop()
        else:
            kept.append(place)
    return kept


def _loop(ring: Ring) -> Any:
    path = _path([*ring, ring[0]])[:-1]
    start = next((at for at, (longitude, _) in enumerate(path) if longitude != 180), 0)
    path = _without_seam(path[start:] + path[: start + 1])[:-1]
    if len(path) < 3:
        raise InvalidShape(
            "a ring encloses no area: its edges are the shortest lines, and -180 is the same as 180 degrees"
        )
    loop = s2.S2Loop()
    loop.Init([_point(place) for place in path])
    if not loop.IsValid():
        raise InvalidShape("a ring of a polygon crosses or touches itself")
    return loop


def _polygon(polygon: Polygon) -> Any:
    """Make a polygon: a point is in it if an odd number of rings has it on its inner side."""
    loops = [_loop(ring) for ring in polygon.rings]
    for loop in loops[1:] if polygon.is_oriented else loops:
        loop.Normalize()
    area = s2.S2Polygon()
    area.InitNested(loops)
    if not area.IsValid():
        raise InvalidShape("the rings of a polygon cross each other, or have an edge in common")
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
