"""Medians and percentiles of sorted numbers."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from fractions import Fraction
from typing import Any, Final, NamedTuple

from themis_server.query.values.arrays import NUMBERS
from themis_server.query.values.numbers import ARITHMETIC, number_of
from themis_server.storage.exact_json import decimal_of

_METHODS: Final = ("rank", "interpolation", "linear")


class Percentile(NamedTuple):
    """Which percentile, and how it is found. The default is the median."""

    percent: Fraction = Fraction(50)
    method: str = "linear"

    @classmethod
    def parse(cls, percent: Any, method: Any = "rank") -> Percentile:
        """Check the arguments of PERCENTILE; raises `ValueError` with the problem."""
        if type(percent) not in NUMBERS or not 0 < percent <= 100:
            raise ValueError(f"the percentile must be a number greater than 0 and at most 100, got {percent!r:.40}")
        if method not in _METHODS:
            raise ValueError('the method must be "rank", "interpolation" or "linear"')
        return cls(Fraction(repr(float(percent))), method)  # as a double, 99.9 % of 1,000 would exceed 999

    def of(self, count: int, between: Callable[[int, int], Sequence[Any]]) -> Any:
        """Return the percentile of some numbers; null of none. `between` gives a slice of them in ascending order."""
        if not count:
            return None
        share, whole = self.percent.numerator, 100 * self.percent.denominator
        if self.method == "rank":
            position, rest = (share * count - 1) // whole, 0
        else:
            scaled = share * (count - 1) if self.method == "linear" else share * (count + 1) - whole
            position, rest = divmod(min(max(scaled, 0), whole * (count - 1)), whole)
        low, *above = between(position, position + 2)
        if not rest or low == above[0]:
            return low
        step = ARITHMETIC.multiply(ARITHMETIC.subtract(decimal_of(above[0]), decimal_of(low)), rest)
        return number_of(ARITHMETIC.add(decimal_of(low), ARITHMETIC.divide(step, whole)))


MEDIAN: Final = Percentile()
