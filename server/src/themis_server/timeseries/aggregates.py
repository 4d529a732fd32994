"""What becomes of the values in a window: one value, for all windows at once."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from functools import cached_property, reduce
from typing import Any, Final

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.steps import BadWindows

_PERCENTILE: Final = re.compile(r"p([0-9]{1,2}(?:\.[0-9]{1,6})?|100)")
_INT_MAX: Final = (1 << 63) - 1
_FEW: Final = 24
_SHORT: Final = 8


class Parts:
    """Values in parts that follow each other, one part a window; none is empty."""

    def __init__(self, values: NDArray[Any], starts: NDArray[np.intp]) -> None:
        self.values = values
        self.starts = starts

    @cached_property
    def counts(self) -> NDArray[np.int64]:
        """How many values each part has."""
        counts = np.empty(len(self.starts), np.int64)
        np.subtract(self.starts[1:], self.starts[:-1], counts[:-1])
        counts[-1] = len(self.values) - self.starts[-1]
        return counts

    @cached_property
    def sums(self) -> NDArray[Any]:
        """The sum of each part."""
        return sums(self.values, self.starts, self.counts)

    @cached_property
    def ordered(self) -> NDArray[Any]:
        """The values, each part in ascending order."""
        if len(self.starts) * _FEW > len(self.values):  # so many parts that a call for each costs more than one sort
            part = np.repeat(np.arange(len(self.starts)), self.counts)
            return self.values[np.lexsort((self.values, part))]
        ordered = self.values.copy()
        for start, end in zip(self.starts.tolist(), [*self.starts[1:].tolist(), len(ordered)], strict=True):
            ordered[start:end].sort()
        return ordered


def sums(values: NDArray[Any], starts: NDArray[np.intp], counts: NDArray[np.int64]) -> NDArray[Any]:
    """Return the sum of each part; of integers it is exact, or a float64 where 64 bits do not hold it."""
    if values.dtype.kind == "i" and len(values):
        largest = max(-int(values.min()), int(values.max()))
        if largest * int(counts.max()) > _INT_MAX:
            exact = np.add.reduceat(values.astype(object), starts)
            fits = all(-_INT_MAX <= number <= _INT_MAX for number in exact)
            return exact.astype(np.int64 if fits else np.float64)
    length = len(values) // max(len(starts), 1)
    if 1 < length <= _SHORT and (counts == length).all():
        # numpy spends more on each part than on so few values. The order is its own, and so is the rounding.
        return np.asarray(values[::length] + reduce(np.add, [values[at::length] for at in range(1, length)]))
    return np.asarray(np.add.reduceat(values, starts))


def _average(parts: Parts) -> NDArray[Any]:
    return np.asarray(parts.sums / parts.counts)


def _stddev(parts: Parts) -> NDArray[Any]:
    # Twice over the values: the difference of two sums of squares loses what is small beside large values.
    off = parts.values - np.repeat(_average(parts), parts.counts)
    return np.asarray(np.sqrt(np.add.reduceat(off * off, parts.starts) / parts.counts))


def _percentile(parts: Parts, share: float) -> NDArray[Any]:
    """Return what `share` of the values are not above, between two of them in proportion, as numpy and pandas do."""
    place = (parts.counts - 1) * share
    below = np.floor(place).astype(np.int64)
    above = np.minimum(below + 1, parts.counts - 1)
    low = parts.ordered[parts.starts + below].astype(np.float64)
    high = parts.ordered[parts.starts + above].astype(np.float64)
    between = np.where(np.isinf(low) | np.isinf(high), low + high, low + (high - low) * (place - below))
    return np.asarray(np.where((low == high) | (place == below), low, between))


Function = Callable[[Parts], NDArray[Any]]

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
GROWTH: Final = ("rate", "increase", "delta")
"""What looks at the value before, too, and so at each series for itself."""

NAMES: Final = (*_ANY, *_NUMBERS, *GROWTH)
"""The functions that there are, beside p0 to p100."""


def check(name: str) -> None:
    """Raise `BadWindows` if there is no such function."""
    if name not in NAMES and _PERCENTILE.fullmatch(name) is None:
        raise BadWindows(f"there is no aggregate {name[:64]!r}; there are {', '.join(NAMES)}, and p0 to p100")


def needs_numbers(name: str) -> bool:
    """Tell whether a function takes only the numbers of a field."""
    return name not in _ANY


def function(name: str) -> Function:
    """Return a function that is not one of `GROWTH`."""
    if name in _ANY:
        return _ANY[name]
    if name in _NUMBERS:
        return _NUMBERS[name]
    share = float(name[1:]) / 100
    return lambda parts: _percentile(parts, share)
