"""Estimates the memory that points and window states take, for the memory limit of a query."""

from __future__ import annotations

from typing import Any, Final

from numpy.typing import NDArray

from themis_server.timeseries.points import Points

_ARRAY_BYTES: Final = 160
_OBJECT_BYTES: Final = 56


class MemoryExceeded(Exception):
    """A query needs more memory than its limit; the message says what for."""


def array_bytes(values: NDArray[Any]) -> int:
    """Return the size of an array, with that of the strings in it."""
    size = _ARRAY_BYTES + values.nbytes
    if not values.dtype.hasobject:
        return size
    return size + _OBJECT_BYTES * len(values) + sum([len(one) for one in values.tolist() if one.__class__ is str])


def points_bytes(points: Points) -> int:
    """Return the size of decoded points."""
    size = _ARRAY_BYTES + points.times.nbytes
    for column in points.fields.values():
        size += array_bytes(column.values)
    return size
