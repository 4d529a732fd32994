"""Aggregate functions over time windows, vectorized across all windows."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from functools import cached_property, reduce
from typing import Any, Final

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.grids import InvalidWindow

_PERCENTILE: Final = re.compile(r"p([0-9]{1,2}(?:\.[0-9]{1,6})?|100)")
_INT_MAX: Final = (1 << 63) - 1
_FEW: Final = 24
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
    def ordered(self) -> NDArray[Any]:
        """The values, sorted within each segment."""
        if len(self.starts) * _FEW > len(self.values):  # with this many segments, one global sort is cheaper
            segment = np.repeat(np.arange(len(self.starts)), self.counts)
            return self.values[np.lexsort((self.values, segment))]
        ordered = self.values.copy()
        for start, end in zip(self.starts.tolist(), [*self.starts[1:].tolist(), len(ordered)], strict=True):
            ordered[start:end].sort()
        return ordered


def sums(values: NDArray[Any], starts: NDArray[np.intp], counts: NDArray[np.int64]) -> NDArray[Any]:
    """Return the sum of each segment; exact for integers, unless it overflows 64 bits and becomes a float64."""
    if values.dtype.kind == "i" and len(values):
        largest = max(-int(values.min()), int(values.max()))
        if largest * int(counts.max()) > _INT_MAX:
            exact = np.add.reduceat(values.astype(object), starts)
            fits = all(-_INT_MAX <= number <= _INT_MAX for number in exact)
            return exact.astype(np.int64 if fits else np.float64)
    length = len(values) // max(len(starts), 1)
    if 1 < length <= _SHORT and (counts == length).all():
        # numpy's per-segment overhead dominates for so few values. This keeps its summation order and rounding.
        return np.asarray(values[::length] + reduce(np.add, [values[at::length] for at in range(1, length)]))
    return np.asarray(np.add.reduceat(values, starts))


def _average(segments: Segments) -> NDArray[Any]:
    return np.asarray(segments.sums / segments.counts)


def _stddev(segments: Segments) -> NDArray[Any]:
    # Two passes: the sum-of-squares formula loses precision when the values are large.
    off = segments.values - np.repeat(_average(segments), segments.counts)
    return np.asarray(np.sqrt(np.add.reduceat(off * off, segments.starts) / segments.counts))


def _percentile(segments: Segments, quantile: float) -> NDArray[Any]:
    """Return the `quantile` of each segment by linear interpolation, as numpy and pandas do."""
    rank = (segments.counts - 1) * quantile
    below = np.floor(rank).astype(np.int64)
    above = np.minimum(below + 1, segments.counts - 1)
    low = segments.ordered[segments.starts + below].astype(np.float64)
    high = segments.ordered[segments.starts + above].astype(np.float64)
    between = np.where(np.isinf(low) | np.isinf(high), low + high, low + (high - low) * (rank - below))
    return np.asarray(np.where((low == high) | (rank == below), low, between))


Function = Callable[[Segments], NDArray[Any]]

_ANY: Final[Mapping[str, Function]] = {
    "count": lambda parts: parts.counts,
    "first": lambda parts: parts.values[parts.starts],
    "last": lambda parts: parts.values[parts.starts + parts.counts - 1],
}
_NUMBERS: Final[Mapping[str, Function]] = {
    "sum": lambda parts: parts.sums,
    "avg": _average,
    "min": lambda parts: np.minimum.reduceat(parts.values, parts.starts),
    "max": lambda parts: np.maximum.reduceat(parts.values, parts.starts),
    "stddev": _stddev,
}
COUNTER_FUNCTIONS: Final = ("rate", "increase", "delta")
"""Counter functions: they also need the preceding value, so they are computed per series."""

NAMES: Final = (*_ANY, *_NUMBERS, *COUNTER_FUNCTIONS)
"""All aggregate names except the percentiles p0 to p100."""


def check(name: str) -> None:
    """Raise `InvalidWindow` for an unknown aggregate."""
    if name not in NAMES and _PERCENTILE.fullmatch(name) is None:
        raise InvalidWindow(f"unknown aggregate {name[:64]!r}; available: {', '.join(NAMES)}, and p0 to p100")


def needs_numbers(name: str) -> bool:
    """Return whether an aggregate accepts only numeric values."""
    return name not in _ANY


def function(name: str) -> Function:
    """Return the implementation of an aggregate that is not in `COUNTER_FUNCTIONS`."""
    if name in _ANY:
        return _ANY[name]
    if name in _NUMBERS:
        return _NUMBERS[name]
    quantile = float(name[1:]) / 100
    return lambda segments: _percentile(segments, quantile)
