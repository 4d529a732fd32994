"""Keeps the digits of JSON numbers that a double would round, in documents that are read without a type."""

from __future__ import annotations

from decimal import Decimal
from typing import Final, Self

__all__ = ["ExactFloat", "parse_float"]

_EXACT_CHARS_MAX: Final = 16
"""A double holds any 15 digits; one more character is the point."""


class ExactFloat(float):
    """A float that remembers its digits, for `str`, for `read_as`, and for when it is written back."""

    _digits: str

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
    if len(digits) <= _EXACT_CHARS_MAX or (shortest := repr(number)) == digits or Decimal(shortest) == Decimal(digits):
        return number
    return ExactFloat(digits)
