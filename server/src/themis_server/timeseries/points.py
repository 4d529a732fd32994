"""The points of a series, as columns: what everything here takes and gives."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import msgspec
import numpy as np
from numpy.typing import NDArray


class Column(msgspec.Struct, frozen=True, eq=False, gc=False):
    """The values of one field, as many as there are points."""

    values: NDArray[Any]
    """float64, int64, bool, or object: texts, or values of several of these types."""
    present: NDArray[np.bool_] | None = None
    """Which points have the field; None: all. What `values` says of the others means nothing."""


class Points(msgspec.Struct, frozen=True, eq=False, gc=False):
    """Points of one series."""

    times: NDArray[np.int64]
    """Nanoseconds since 1970, UTC; ascending, each once."""
    fields: Mapping[str, Column]


class Series(msgspec.Struct, frozen=True, eq=False, gc=False):
    """What tells a series from the others of its collection, and points of it."""

    tags: Mapping[str, str]
    points: Points
