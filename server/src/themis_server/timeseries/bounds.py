"""Rules out points by the numbers in their fields, before they become rows that a filter would discard."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.points import Points


class FieldBounds(NamedTuple):
    """The least and the greatest number of interest. Both are included, so rounding to floats loses no point."""

    field: str
    low: float
    high: float


def may_match(points: Points, bounds: Sequence[FieldBounds]) -> NDArray[np.bool_]:
    """Return a mask without the points that have a number outside some bounds, unless they have an infinity."""
    keep = np.ones(len(points.times), bool)
    for field, low, high in bounds:
        if (column := points.fields.get(field)) is not None and column.values.dtype.kind in "if":
            is_outside = (column.values < low) | (column.values > high)
            keep &= ~(is_outside if column.present is None else is_outside & column.present)
    for column in points.fields.values():
        if column.values.dtype.kind in "fO":  # AQL makes it null, and warns
            keep |= (column.values == np.inf) | (column.values == -np.inf)
    return keep
