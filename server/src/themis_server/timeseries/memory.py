"""Estimates the memory that points and window states take, for the memory limit of a query."""

from __future__ import annotations

from typing import Any, Final

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.points import Points

_ARRAY_BYTES: Final = 160
_OBJECT_BYTES: Final = 56
_DIGITS: Final = np.array([10**exponent for exponent in range(10, 19)])
"""The times from which their seconds have one more digit."""


class MemoryExceeded(Exception):
    """A query needs more memory than its limit; the message says what for."""


def array_bytes(values: NDArray[Any]) -> int:
    """Return the size of an array, with that of the strings in it."""
    size = _ARRAY_BYTES + values.nbytes
    if not values.dtype.hasobject:
        return size
    return size + _OBJECT_BYTES * len(values) + sum([len(one) for one in values.tolist() if one.__class__ is str])


def json_bytes_min(points: Points) -> int:
    """Return a lower bound of the size of points in a response."""
    count = len(points.times)
    size: int = count * len("0,") + sum([count - below for below in points.times.searchsorted(_DIGITS).tolist()])
    for column in points.fields.values():
        size += count * (len("0.0,") if column.values.dtype.kind == "f" else len("0,"))
        if column.values.dtype.hasobject:
            size += sum([len(one) for one in column.values.tolist() if one.__class__ is str])
    return size


def points_bytes(points: Points) -> int:
    """Return the size of decoded points."""
    size = _ARRAY_BYTES + points.times.nbytes
    for column in points.fields.values():
        size += array_bytes(column.values)
    return size
