"""Keeps the digits of JSON numbers that a double would round, in documents that are read without a type."""

from __future__ import annotations

import operator
from collections.abc import Callable
from decimal import MAX_EMAX, MAX_PREC, MIN_EMIN, Context, Decimal
from typing import Any, Final, Self

__all__ = ["ExactFloat", "parse_float"]

_EXACT_CHARS_MAX: Final = 16
"""A double holds any 15 digits; one more character is the point."""
_decimal: Final = Context(MAX_PREC, Emin=MIN_EMIN, Emax=MAX_EMAX, traps=[]).create_decimal
"""Unlike `Decimal`, it takes any exponent that JSON allows."""


def _by_digits(compare: Callable[[Any, Any], bool]) -> Callable[[float, object], Any]:
    def method(self: float, other: object) -> Any:
        if isinstance(other, float):
            is_tie = float(self) == float(other)
            return compare(_decimal(str(self)), _decimal(str(other))) if is_tie else compare(float(self), float(other))
        return compare(_decimal(str(self)), other) if isinstance(other, int | Decimal) else NotImplemented

    return method


class ExactFloat(float):
    """A float that remembers its digits, for comparisons, `str`, `read_as`, and for when it is written back."""

    _digits: str

    __eq__ = _by_digits(operator.eq)
    __ne__ = _by_digits(operator.ne)
    __lt__ = _by_digits(operator.lt)
    __le__ = _by_digits(operator.le)
    __gt__ = _by_digits(operator.gt)
    __ge__ = _by_digits(operator.ge)

    def __hash__(self) -> int:
        return hash(_decimal(self._digits))

    def __new__(cls, digits: str | float) -> Self:
        """Parse the text of a number."""
        number = super().__new__(cls, digits)
        number._digits = str(digits)
        return number

    def __repr__(self) -> str:
        return self._digits


def parse_float(digits: str) -> float:
    """Parse a JSON number: as a plain float, unless that would change its value."""
    number = float(digits)
    if len(digits) <= _EXACT_CHARS_MAX or (shortest := repr(number)) == digits:
        return number
    return number if _decimal(shortest) == _decimal(digits) else ExactFloat(digits)
