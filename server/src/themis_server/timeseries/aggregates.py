"""The aggregate functions of time windows, and their arithmetic, vectorized across all windows."""

from __future__ import annotations

import re
from functools import cached_property, reduce
from typing import Any, Final

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.grids import InvalidWindow

_PERCENTILE: Final = re.compile(r"p([0-9]{1,2}(?:\.[0-9]{1,6})?|100)")
_INT_MAX: Final = (1 << 63) - 1
_SHORT: Final = 8


class Segments:
    """Values split into consecutive non-empty segments, one per window."""

    def __init__(self, values: NDArray[Any], starts: NDArray[np.intp]) -> None:
        self.values = values
        self.starts = starts

    @cached_property
    def counts(self) -> NDArray[np.int64]:
        """The number of values in each segment."""
        counts = np.empty(len(self.starts), np.int64)
        np.subtract(self.starts[1:], self.starts[:-1], counts[:-1])
        counts[-1] = len(self.values) - self.starts[-1]
        return counts

    @cached_property
    def sums(self) -> NDArray[Any]:
        """The sum of each segment."""
        return sums(self.values, self.starts, self.counts)

    @cached_property
    def squares(self) -> NDArray[Any]:
        """The sum of the squared deviations from the mean of each segment."""
        # Two passes: the sum-of-squares formula loses precision when the values are large.
        off = self.values - np.repeat(narrow_sums(self.sums) / self.counts, self.counts)
        return np.asarray(np.add.reduceat(off * off, self.starts))


def sums(values: NDArray[Any], starts: NDArray[np.intp], counts: NDArray[np.int64]) -> NDArray[Any]:
    """Return the sum of each segment; exact for integers, which become objects if they may exceed 64 bits."""
    if values.dtype.kind == "i" and len(values):
        largest = max(-int(values.min()), int(values.max()))
        if largest * int(counts.max()) > _INT_MAX:
            return np.asarray(np.add.reduceat(values.astype(object), starts))
    length = len(values) // max(len(starts), 1)
    if 1 < length <= _SHORT and (counts == length).all():
        # numpy's per-segment overhead dominates for so few values. This keeps its summation order and rounding.
        return np.asarray(values[::length] + reduce(np.add, [values[at::length] for at in range(1, length)]))
    return np.asarray(np.add.reduceat(values, starts))


def narrow_sums(exact: NDArray[Any]) -> NDArray[Any]:
    """Return `sums` as 64-bit integers if all fit, otherwise as floats."""
    if exact.dtype.kind != "O":
        return exact
    return exact.astype(np.int64 if all(-_INT_MAX <= number <= _INT_MAX for number in exact) else np.float64)


_ANY: Final = ("count", "first", "last")
_NUMBERS: Final = ("sum", "avg", "min", "max", "stddev")
COUNTER_FUNCTIONS: Final = ("rate", "increase", "delta")
"""Counter functions: they also need the preceding value, so they are computed per series."""

NAMES: Final = (*_ANY, *_NUMBERS, *COUNTER_FUNCTIONS)
"""All aggregate names except the percentiles p0 to p100."""


def check(name: str) -> None:
    """Raise `InvalidWindow` for an unknown aggregate."""
    if name not in NAMES and not is_percentile(name):
        raise InvalidWindow(f"unknown aggregate {name[:64]!r}; available: {', '.join(NAMES)}, and p0 to p100")


def needs_numbers(name: str) -> bool:
    """Return whether an aggregate accepts only numeric values."""
    return name not in _ANY


def is_percentile(name: str) -> bool:
    """Return whether an aggregate is one of p0 to p100."""
    return _PERCENTILE.fullmatch(name) is not None
