"""The in-memory columnar representation of series, used throughout this package."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

import msgspec
import numpy as np
from numpy.typing import NDArray

REMOVED: Final = "\ufdd0removed"
"""Written over a value to remove it; reads skip it. Unicode reserves its first character for such use. Stored."""


class Column(msgspec.Struct, frozen=True, eq=False, gc=False):
    """The values of one field, one per point."""

    values: NDArray[Any]
    """float64, int64, bool, or object (strings or mixed types)."""
    present: NDArray[np.bool_] | None = None
    """Which points have the field; None: all. `values` is undefined for the others."""


class Points(msgspec.Struct, frozen=True, eq=False, gc=False):
    """Points of one series."""

    times: NDArray[np.int64]
    """Nanoseconds since 1970, UTC; ascending and unique."""
    fields: Mapping[str, Column]


class Series(msgspec.Struct, frozen=True, eq=False, gc=False):
    """A series' identifying tags and its points."""

    tags: Mapping[str, str]
    points: Points
