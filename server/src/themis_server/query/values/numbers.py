"""AQL numbers: 64-bit integers, finite floats, and exact sums that do not depend on row order."""

from __future__ import annotations

import math
from collections.abc import Iterator
from fractions import Fraction
from typing import Any, Final

from themis_server.query.errors import Number, WarningSink
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN

BITS_MAX: Final = (1 << 32) - 1
"""The largest operand of the bit functions."""
_FLOATS_MAX: Final = 32
"""Floats buffered per sum; more would cost memory in every group of a query."""
_OVERFLOW: Final = 2**1024 - 2**970
"""The least number that rounds to infinity."""
_LARGE: Final = 2.0**960
"""If a partial sum overflows, floats this large are added as integers, since the result may still be small."""


def bits_of(value: Any, highest: int = BITS_MAX) -> int | None:
    """Return a value as an integer from 0 to `highest`; None if it is not one."""
    if value.__class__ is float and value.is_integer():
        value = int(value)
    return value if value.__class__ is int and 0 <= value <= highest else None


def finite(run: WarningSink, number: Any, function: str) -> Any:
    """Normalize a computed number: an integer beyond 64 bits becomes a float, and a non-finite result null.

    Args:
        run: receives warnings.
        number: an int or float, possibly infinite or NaN.
        function: the function or operator to name in a warning.
    """
    if number.__class__ is int:
        if INTEGER_MIN <= number <= INTEGER_MAX:
            return number
        try:
            return float(number)
        except OverflowError:
            number = math.inf
    if math.isfinite(number):
        return number
    return run.warn(Number.NUMBER_OUT_OF_RANGE, f"{function}: the result is not a finite number")


class Sum:
    """An exact sum, rounded once at the end, so that neither order nor partitioning affects it.

    Integers are added exactly. Floats are buffered and summed with `math.fsum`, and the rounding error is retained.
    """

    __slots__ = ("_floats", "_integer")

    def __init__(self) -> None:
        self._integer = 0
        self._floats: list[float] = []

    def add(self, numbers: list[Any]) -> None:
        """Add ints and floats: the more at once, the faster."""
        kinds = set(map(type, numbers))
        if kinds <= {int}:
            self._integer += sum(numbers)
            return
        if int in kinds:
            self._integer += sum([number for number in numbers if number.__class__ is int])
            numbers = [number for number in numbers if number.__class__ is float]
        self._floats += numbers
        if len(self._floats) > _FLOATS_MAX:
            self._condense()

    def total(self) -> int | float:
        """Return the sum: an integer of any size for integers, infinite if no float holds it."""
        self._condense()
        if not self._floats:
            return self._integer
        try:
            return math.fsum([*self._floats, *_as_floats(self._integer)])
        except OverflowError:  # perhaps only of a partial sum
            exact = sum(map(Fraction, self._floats), Fraction(self._integer))
            return float(exact) if abs(exact) < _OVERFLOW else math.inf

    def parts(self) -> list[Any]:
        """Return the partial state as JSON: the integer sum (as a string, since it may be long), then floats."""
        self._condense()
        return [str(self._integer), *self._floats]

    def add_parts(self, parts: list[Any]) -> None:
        """Merge in the `parts` of another sum."""
        self._integer += int(parts[0])
        self.add(parts[1:])

    def _condense(self) -> None:
        """Reduce the floats to a few with the same exact sum: the rounded sum, its rounding error, and so on."""
        rest, parts = self._floats, []
        try:
            while part := math.fsum(rest):
                parts.append(part)
                rest.append(-part)
            self._floats = parts
        except OverflowError:  # only in the first iteration, so `rest` is unchanged; the total may still be small
            self._integer += sum([int(number) for number in rest if abs(number) >= _LARGE])
            self._floats = [number for number in rest if abs(number) < _LARGE]


def exact_sum(numbers: list[Any]) -> int | float:
    """Return the sum of ints and floats, rounded once."""
    total = Sum()
    total.add(numbers)
    return total.total()


def _as_floats(integer: int) -> Iterator[float]:
    while integer:
        part = float(integer)
        yield part
        integer -= int(part)
