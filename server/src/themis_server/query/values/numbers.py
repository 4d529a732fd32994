"""AQL numbers: 64-bit integers, decimals in the range of doubles, and exact arithmetic on them."""

from __future__ import annotations

import math
from decimal import Context, Decimal
from functools import reduce
from typing import Any, Final

from themis_server.query.errors import Number, WarningSink
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN
from themis_server.query.values.decimals import EXACT, PLACES_MAX, DecimalOperator, whole_number
from themis_server.storage.exact_json import DECIMALS, POSITIONAL, decimal_of, parse_float

BITS_MAX: Final = (1 << 32) - 1
"""The largest operand of the bit functions."""
ARITHMETIC: Final = Context(EXACT.prec, traps=[])
"""Exact for all numbers in the range of doubles that have at most `PLACES_MAX` digits."""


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


def calculate(operator: DecimalOperator, left: float, right: float) -> int | float:
    """Apply an operator of `ARITHMETIC` to two numbers; the result is infinite if no double holds it."""
    return number_of(operator(decimal_of(left), decimal_of(right)))


def number_of(exact: Decimal) -> int | float:
    """Return a decimal as a number with its places. Beyond `PLACES_MAX` that is the nearest double, or infinite."""
    if exact.is_infinite() or (exact and exact.adjusted() >= PLACES_MAX):
        return float(exact)
    if (exponent := int(exact.as_tuple().exponent)) < -PLACES_MAX:
        return float(exact) if (shorter := ARITHMETIC.normalize(exact)).same_quantum(exact) else number_of(shorter)
    if exponent >= 0 and exact.adjusted() in POSITIONAL:
        return whole_number(int(exact))
    if exponent >= 0:
        return parse_float(f"{ARITHMETIC.normalize(exact):e}") if exact else 0
    exact = exact or exact.copy_abs()
    return parse_float(f"{exact:f}" if exact.adjusted() >= POSITIONAL.start else f"{exact:e}")


class Sum:
    """An exact sum, so that neither order nor partitioning affects it."""

    __slots__ = ("_rest", "_total")

    def __init__(self) -> None:
        self._total: int | float = 0
        self._rest: Decimal | None = None
        """The sum of the numbers that the native code has declined."""

    def add(self, numbers: list[Any]) -> None:
        """Add ints and floats: the more at once, the faster."""
        if (total := DECIMALS.sum([self._total, *numbers])) is None:
            self._rest, total = reduce(ARITHMETIC.add, map(decimal_of, numbers), self._exact()), 0
        self._total = total

    def total(self) -> int | float:
        """Return the sum; infinite if no double holds it."""
        return self._total if self._rest is None else number_of(self._exact())

    def parts(self) -> list[Any]:
        """Return the partial state as JSON: an integer (as a string, since it may be long), then any other numbers."""
        if self._rest is None:
            return ["0", self._total]
        whole = int(exact := self._exact())
        fraction = ARITHMETIC.subtract(exact, whole)
        return [str(whole), parse_float(f"{fraction:e}")] if fraction.as_tuple().exponent else [str(whole)]

    def add_parts(self, parts: list[Any]) -> None:
        """Merge in the `parts` of another sum."""
        self.add([int(parts[0]), *parts[1:]])

    def _exact(self) -> Decimal:
        total = decimal_of(self._total)
        return total if self._rest is None else ARITHMETIC.add(self._rest, total)


def exact_sum(numbers: list[Any]) -> int | float:
    """Return the sum of ints and floats; infinite if no double holds it."""
    total = Sum()
    total.add(numbers)
    return total.total()
