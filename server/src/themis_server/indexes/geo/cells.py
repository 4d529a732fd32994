"""Places on the earth as entries of an index: the cells of a grid that a shape lies in.

    level 0        one cell, the whole earth; from level to level each is halved both ways
    a point        its cell of level 24, two metres wide
    other shapes   up to four cells of the finest level at which one is as large as they are
    an entry       a byte for the level, then the cell: where it lies east and north, bit by bit in turn

What begins with the same bytes is near; so a part of the earth is a few ranges of entries. They cover more than what is
asked for, and what is no shape comes with them: who looks up by them checks what is found.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import chain, pairwise
from typing import Any, Final, NamedTuple

from themis_server.indexes.geo.geojson import BadShape, Position, Ring, Shape, read_geometry, read_shape
from themis_server.storage.keys import after_prefix

NOWHERE: Final = b"\x00"
"""The entry of what is no shape."""
_ANYWHERE: Final = b"\x01"
_FINEST: Final = 24
_STEP: Final = 4
"""Only every fourth level has entries, of a byte more than the one before."""
_RANGES_MAX: Final = 16
_WIDE: Final = 90.0
_BULGE: Final = 0.00125
"""A line between two places at a latitude leads so many degrees nearer to the pole, times the square of its width."""
_MARGIN: Final = 1e-6
"""What is so near, in degrees, may count as touching."""
_THIN: Final = 1e-10
"""Of a ring that is no wider, in degrees, rounding may decide which side is the inner one."""

_Range = tuple[int, int]
"""Cells of the finest level, both ends included."""
_Corner = tuple[int, int]
"""How many of them lie west and south of a square."""


class Box(NamedTuple):
    """A part of the earth, in degrees; both ends belong to it."""

    west: float
    south: float
    east: float
    north: float


def box_of(shape: Shape) -> Box | None:
    """Return a box that a shape, and its middle, is in; None if it is empty, large, or at a pole or the date line.

    It needs no function that processors round in different ways: all replicas have the same entries.
    """
    # With the holes: one that lies outside of its polygon is an area of its own.
    positions = shape.positions
    if not positions:
        return None
    longitudes, latitudes = zip(*positions, strict=True)
    west, east = min(longitudes), max(longitudes)
    width = east - west
    if width > _WIDE or not all(_is_small(one.rings[0]) for one in shape.polygons if one.is_oriented):
        return None
    bulge = _BULGE * width * width + _MARGIN
    box = Box(west - _MARGIN, min(latitudes) - bulge, east + _MARGIN, max(latitudes) + bulge)
    return box if box.west > -180 and box.south > -90 and box.east < 180 and box.north < 90 else None


def _is_small(ring: Ring) -> bool:
    """Whether a ring runs around the smaller part of the earth, for sure."""
    east, north = ring[0]  # counted from here, nothing of a small area is lost by rounding
    twice_area = slack = 0.0
    for (longitude, latitude), (next_longitude, next_latitude) in pairwise([*ring, ring[0]]):
        twice_area += (longitude - east) * (next_latitude - north) - (next_longitude - east) * (latitude - north)
        width, height = abs(next_longitude - longitude), abs(next_latitude - latitude)
        # Meridians draw together, so on the map an edge across them is bent: the more, the nearer it is to a pole.
        to_pole = 90 - max(abs(latitude), abs(next_latitude))
        bend = height / max(3 * to_pole, 2 * height) if height else 0.0
        slack += width * (_BULGE * width * width + bend * height) + _THIN * (width + height)
    return twice_area > 2 * slack


def entries_of(value: Any, *, legacy: bool = False) -> set[bytes]:
    """Return the entries of what is GeoJSON, or an array [longitude, latitude].

    `legacy`: those of release 0.3, which knew no collections and took every polygon as oriented. They are less
    selective but never wrong: a collection has `NOWHERE`, a clockwise polygon `_ANYWHERE`, and every lookup reads both.
    """
    try:
        shape = read_geometry(value, is_oriented=True) if legacy else read_shape(value)
    except BadShape:
        return {NOWHERE}
    if (point := shape.only_point) is not None:
        return {_entry(_FINEST, _cell(point, _FINEST))}
    box = box_of(shape)
    if box is None:
        return {_ANYWHERE}
    level = _FINEST
    while level and (box.east - box.west > 360 / (1 << level) or box.north - box.south > 180 / (1 << level)):
        level -= _STEP
    corners = ((x, y) for x in (box.west, box.east) for y in (box.south, box.north))
    return {_entry(level, _cell(corner, level)) for corner in corners}


def ranges_over(boxes: Iterable[Box]) -> list[tuple[bytes, bytes]]:
    """Return between which bytes the entries are of all that may touch some boxes, and of what is no shape."""
    ranges = _joined(chain.from_iterable(map(_covering, boxes)))
    found = [(NOWHERE, after_prefix(_ANYWHERE))]
    for level in range(_STEP, _FINEST + 1, _STEP):
        finer = 2 * (_FINEST - level)
        for first, last in _joined((first >> finer, last >> finer) for first, last in ranges):
            found.append((_entry(level, first), after_prefix(_entry(level, last))))
    return found


def _cell(place: Position, level: int) -> int:
    """Return the cell that a place is in."""
    side = 1 << level
    east = min(int((place[0] + 180) / 360 * side), side - 1)
    north = min(int((place[1] + 90) / 180 * side), side - 1)
    return _mixed(east, north)


def _mixed(east: int, north: int) -> int:
    """Return the bits of two numbers in turn: binary digits, read as those of a number to the base of 4."""
    return 2 * int(f"{east:b}", 4) + int(f"{north:b}", 4)


def _entry(level: int, cell: int) -> bytes:
    size = level // _STEP
    return bytes([size + 1]) + cell.to_bytes(size)


def _covering(box: Box) -> list[_Range]:
    """Return a few ranges of cells that a box is in."""
    side = 1 << _FINEST
    west, east = [min(max(int((one + 180) / 360 * side), 0), side - 1) for one in (box.west, box.east)]
    south, north = [min(max(int((one + 90) / 180 * side), 0), side - 1) for one in (box.south, box.north)]
    inside: list[_Range] = []
    partly: list[_Corner] = [(0, 0)]
    for bits in range(_FINEST - 1, -1, -1):
        size = 1 << bits
        whole: list[_Corner] = []
        halved: list[_Corner] = []
        for x, y in chain.from_iterable([_quarters(corner, size) for corner in partly]):
            if x > east or x + size <= west or y > north or y + size <= south:
                continue
            is_inside = west <= x and x + size - 1 <= east and south <= y and y + size - 1 <= north
            (whole if is_inside else halved).append((x, y))
        if len(inside) + len(whole) + len(halved) > _RANGES_MAX:
            return inside + _cells(partly, 2 * size)
        inside += _cells(whole, size)
        partly = halved
    return inside


def _quarters(corner: _Corner, size: int) -> list[_Corner]:
    x, y = corner
    return [(x, y), (x, y + size), (x + size, y), (x + size, y + size)]


def _cells(corners: Sequence[_Corner], size: int) -> list[_Range]:
    return [(first := _mixed(x, y), first + size * size - 1) for x, y in corners]


def _joined(ranges: Iterable[_Range]) -> list[_Range]:
    """Return ranges in order, those that touch as one."""
    found: list[_Range] = []
    for first, last in sorted(ranges):
        if found and first <= found[-1][1] + 1:
            found[-1] = (found[-1][0], max(found[-1][1], last))
        else:
            found.append((first, last))
    return found
