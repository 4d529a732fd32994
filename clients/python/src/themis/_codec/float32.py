"""Gives single-precision numbers their shortest text.

As a double, the float32 0.1 is written 0.10000000149011612. These functions return the double of the shortest decimal
that rounds to the same float32, which halves the size of an embedding.
"""

from __future__ import annotations

import sys
from array import array
from typing import Any, Final

__all__ = ["shorten", "shorten_all"]

_DIGITS: Final = range(6, 10)
"""Nine always suffice. Fewer than six are six with trailing zeros, except for subnormal numbers."""
_NORMAL_MIN: Final = 2.0**-126
_EXPONENTS: Final = (-14, 5)
"""Of the numbers whose digits a power of ten shifts before the point that is exact as a double."""
_VECTORIZED_MIN: Final = 32


def shorten(number: float) -> float:
    """Return the shortest equivalent of a float32. NaN, and a double that is no float32, stay as they are."""
    for digits in range(1 if abs(number) < _NORMAL_MIN else _DIGITS.start, _DIGITS.stop):
        if array("f", [rounded := float(f"{number:.{digits}g}")])[0] == number:
            return rounded
    return number


def shorten_all(value: Any) -> Any:
    """Apply `shorten` to a float, or to those in a list, at any depth."""
    if value.__class__ is not list:
        return shorten(value) if value.__class__ is float else value
    members: list[Any] = value
    if len(members) >= _VECTORIZED_MIN and (numpy := sys.modules.get("numpy")) and set(map(type, members)) == {float}:
        return _shorten_vector(numpy, numpy.array(members))
    return list(map(shorten_all, members))


def _shorten_vector(numpy: Any, numbers: Any) -> list[float]:
    """Like `shorten` for each number, at a tenth of its cost."""
    with numpy.errstate(all="ignore"):
        exponents = numpy.floor(numpy.log10(abs(numbers)))
        is_scalable = (exponents >= _EXPONENTS[0]) & (exponents <= _EXPONENTS[1])
        powers = numpy.array([float(10**power) for power in range(_DIGITS.stop - _EXPONENTS[0])])
        shifts, shortest = numpy.where(is_scalable, -1 - exponents, 0).astype(int), numbers
        for digits in reversed(_DIGITS):
            scales = powers[shifts + digits]
            rounded = numpy.rint(numbers * scales) / scales
            shortest = numpy.where(rounded.astype("float32") == numbers, rounded, shortest)
    result: list[float] = shortest.tolist()
    for at in numpy.flatnonzero(~is_scalable & (numbers != 0)).tolist():
        result[at] = shorten(float(numbers[at]))
    return result
