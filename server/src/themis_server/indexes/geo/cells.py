"""Geo index entries: the cells of a Z-order grid that cover a shape.

    level 0        one cell, the whole earth; each level halves the cells in both directions
    a point        its cell at level 24, two meters wide
    other shapes   up to four cells of the finest level whose cells are as large as the shape
    an entry       one byte for the level, then the cell's Morton code (interleaved bits of longitude and latitude)

Entries with a common prefix are close together, so a region maps to a few key ranges. The ranges cover more than the
region and include invalid shapes, so callers must recheck what they find.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import chain, pairwise
from typing import Any, Final, NamedTuple

from themis_server.indexes.geo.geojson import InvalidShape, Position, Ring, Shape, parse_geometry, parse_shape
from themis_server.storage.keys import after_prefix

INVALID_SHAPE: Final = b"\x00"
"""The entry of a value that is not a valid shape."""
_ANYWHERE: Final = b"\x01"
_MAX_LEVEL: Final = 24
_LEVEL_STEP: Final = 4
"""Only every fourth level has entries; each is one byte longer than the previous."""
_RANGES_MAX: Final = 16
_WIDE: Final = 90.0
_BULGE: Final = 0.00125
"""A geodesic between two points of one latitude bulges poleward by at most this, in degrees, times its width squared.
"""
_MARGIN: Final = 1e-6
"""Shapes within this distance, in degrees, may count as touching."""
_THIN: Final = 1e-10
"""In a ring this thin, in degrees, rounding may decide which side is the interior."""

_Range = tuple[int, int]
"""An inclusive range of cells of the finest level."""
_Corner = tuple[int, int]
"""The south-west corner of a square, in cells of the finest level."""


class Box(NamedTuple):
    """A bounding box in degrees, bounds included."""

    west: float
    south: float
    east: float
    north: float


def bounding_box(shape: Shape) -> Box | None:
    """Return a box around a shape and its centroid; None if it is empty, large, or at a pole or the antimeridian.

    Uses no function whose rounding differs between processors, so all replicas compute the same entries.
    """
    # Holes are included: one that lies outside its polygon is an area of its own.
    positions = shape.positions
    if not positions:
        return None
    longitudes, latitudes = zip(*positions, strict=True)
    west, east = min(longitudes), max(longitudes)
    width = east - west
    if width > _WIDE or not all(_is_small(polygon.rings[0]) for polygon in shape.polygons if polygon.is_oriented):
        return None
    bulge = _BULGE * width * width + _MARGIN
    box = Box(west - _MARGIN, min(latitudes) - bulge, east + _MARGIN, max(latitudes) + bulge)
    return box if box.west > -180 and box.south > -90 and box.east < 180 and box.north < 90 else None


def _is_small(ring: Ring) -> bool:
    """Whether a ring certainly encloses the smaller part of the earth."""
    east, north = ring[0]  # relative coordinates keep small areas from being lost to rounding
    twice_area = slack = 0.0
    for (longitude, latitude), (next_longitude, next_latitude) in pairwise([*ring, ring[0]]):
        twice_area += (longitude - east) * (next_latitude - north) - (next_longitude - east) * (latitude - north)
        width, height = abs(next_longitude - longitude), abs(next_latitude - latitude)
        # Meridians converge, so an edge that crosses them is curved on the map, more so near a pole.
        to_pole = 90 - max(abs(latitude), abs(next_latitude))
        bend = height / max(3 * to_pole, 2 * height) if height else 0.0
        slack += width * (_BULGE * width * width + bend * height) + _THIN * (width + height)
    return twice_area > 2 * slack


def entries_of(value: Any, *, legacy: bool = False) -> set[bytes]:
    """Return the index entries of a GeoJSON value or a [longitude, latitude] array.

    With `legacy`, return those of release 0.3, which had no geometry collections and treated every polygon as oriented.
    They are less selective but never wrong: a collection gets `INVALID_SHAPE`, a clockwise polygon `_ANYWHERE`, and
    every lookup reads both.
    """
    try:
        shape = parse_geometry(value, is_oriented=True) if legacy else parse_shape(value)
    except InvalidShape:
        return {INVALID_SHAPE}
    if (point := shape.only_point) is not None:
        return {_entry(_MAX_LEVEL, _cell(point, _MAX_LEVEL))}
    box = bounding_box(shape)
    if box is None:
        return {_ANYWHERE}
    level = _MAX_LEVEL
    while level and (box.east - box.west > 360 / (1 << level) or box.north - box.south > 180 / (1 << level)):
        level -= _LEVEL_STEP
    corners = ((x, y) for x in (box.west, box.east) for y in (box.south, box.north))
    return {_entry(level, _cell(corner, level)) for corner in corners}


def covering_ranges(boxes: Iterable[Box]) -> list[tuple[bytes, bytes]]:
    """Return the entry ranges of all shapes that may intersect `boxes`, and of invalid shapes."""
    ranges = _merge_ranges(chain.from_iterable(map(_covering, boxes)))
    found = [(INVALID_SHAPE, after_prefix(_ANYWHERE))]
    for level in range(_LEVEL_STEP, _MAX_LEVEL + 1, _LEVEL_STEP):
        finer = 2 * (_MAX_LEVEL - level)
        for first, last in _merge_ranges((first >> finer, last >> finer) for first, last in ranges):
            found.append((_entry(level, first), after_prefix(_entry(level, last))))
    return found


def _cell(position: Position, level: int) -> int:
    """Return the cell that contains a position."""
    side = 1 << level
    east = min(int((position[0] + 180) / 360 * side), side - 1)
    north = min(int((position[1] + 90) / 180 * side), side - 1)
    return _morton_code(east, north)


def _morton_code(east: int, north: int) -> int:
    """Interleave the bits of two numbers by reading their binary digits in base 4."""
    return 2 * int(f"{east:b}", 4) + int(f"{north:b}", 4)


def _entry(level: int, cell: int) -> bytes:
    size = level // _LEVEL_STEP
    return bytes([size + 1]) + cell.to_bytes(size)


def _covering(box: Box) -> list[_Range]:
    """Return a few cell ranges that cover a box."""
    side = 1 << _MAX_LEVEL
    west, east = [min(max(int((degrees + 180) / 360 * side), 0), side - 1) for degrees in (box.west, box.east)]
    south, north = [min(max(int((degrees + 90) / 180 * side), 0), side - 1) for degrees in (box.south, box.north)]
    inside: list[_Range] = []
    partly: list[_Corner] = [(0, 0)]
    for bits in range(_MAX_LEVEL - 1, -1, -1):
        size = 1 << bits
        contained: list[_Corner] = []
        to_split: list[_Corner] = []
        for x, y in chain.from_iterable([_quarters(corner, size) for corner in partly]):
            if x > east or x + size <= west or y > north or y + size <= south:
                continue
            is_inside = west <= x and x + size - 1 <= east and south <= y and y + size - 1 <= north
            (contained if is_inside else to_split).append((x, y))
        if len(inside) + len(contained) + len(to_split) > _RANGES_MAX:
            return inside + _cells(partly, 2 * size)
        inside += _cells(contained, size)
        partly = to_split
    return inside


def _quarters(corner: _Corner, size: int) -> list[_Corner]:
    x, y = corner
    return [(x, y), (x, y + size), (x + size, y), (x + size, y + size)]


def _cells(corners: Sequence[_Corner], size: int) -> list[_Range]:
    return [(first := _morton_code(x, y), first + size * size - 1) for x, y in corners]


def _merge_ranges(ranges: Iterable[_Range]) -> list[_Range]:
    """Sort ranges and merge those that overlap or are adjacent."""
    found: list[_Range] = []
    for first, last in sorted(ranges):
        if found and first <= found[-1][1] + 1:
            found[-1] = (found[-1][0], max(found[-1][1], last))
        else:
            found.append((first, last))
    return found
