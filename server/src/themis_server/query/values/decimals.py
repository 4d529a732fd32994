"""Exact decimal arithmetic on AQL values. An operand is a number, with the digits it was written with, or a string."""

from __future__ import annotations

from collections.abc import Callable
from decimal import ROUND_DOWN, ROUND_HALF_UP, Context, Decimal, DecimalException, InvalidOperation, Rounded
from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN, is_numeric_text, to_json
from themis_server.storage.exact_json import ExactFloat, parse_float

PLACES_MAX: Final = 300
"""On each side of the point. So every result is within the range of doubles, as a stored number must be."""
_PRECISION: Final = 4 * PLACES_MAX
_SHOWN_MAX: Final = 40

EXACT: Final = Context(_PRECISION, traps=[Rounded, InvalidOperation])
"""Holds any sum or product of operands."""
_TRUNCATING: Final = Context(_PRECISION, ROUND_DOWN)
ZERO: Final = Decimal(0)

DecimalOperator = Callable[[Decimal, Decimal], Decimal]


def to_decimal(value: Any, function: str) -> Decimal:
    """Convert an operand; null is 0. Raises `QueryError`, because the null of a warning might overwrite an amount."""
    kind = value.__class__
    if kind is int or value is None:
        return Decimal(value or 0)
    if kind is float:
        text = value.text if isinstance(value, ExactFloat) else repr(value)
    elif kind is str and is_numeric_text(value):
        text = value
    else:
        detail = f"{function}: expected a number, a numeric string or null, got {to_json(value)[:_SHOWN_MAX]}"
        raise QueryError(Number.INVALID_ARITHMETIC_VALUE, detail)
    if len(text) <= PLACES_MAX and "e" not in text and "E" not in text:
        return Decimal(text)
    try:
        return _within_limits(EXACT.create_decimal(text), function)
    except DecimalException:
        raise _out_of_range(text, function) from None


def from_decimal(number: Decimal, function: str, *, as_string: bool) -> int | float | str:
    """Convert a result to a value with the same digits; raises `QueryError` if it has too many."""
    text = f"{_within_limits(number if number else number.copy_abs(), function):f}"
    if as_string:
        return text
    return parse_float(text) if "." in text else whole_number(int(text))


def whole_number(integer: int) -> int | float:
    """Return an integer as a value. Beyond 64 bits it gets an exponent, without which no document may hold it."""
    return integer if INTEGER_MIN <= integer <= INTEGER_MAX else parse_float(f"{integer}e0")


def round_to(number: Decimal, places: Any, function: str) -> Decimal:
    """Round half away from zero; raises `QueryError` for an invalid number of places."""
    if places.__class__ not in (int, float) or places != int(places) or abs(places) > PLACES_MAX:
        limits, shown = f"from -{PLACES_MAX} to {PLACES_MAX}", to_json(places)[:_SHOWN_MAX]
        raise QueryError(
            Number.INVALID_ARITHMETIC_VALUE, f"{function}: places must be an integer {limits}, got {shown}"
        )
    return number.quantize(Decimal(f"1e{-int(places)}"), ROUND_HALF_UP, _TRUNCATING)


def divide(dividend: Decimal, divisor: Decimal, places: Any, function: str) -> Decimal:
    """Return the rounded quotient; raises `QueryError`."""
    if not divisor:
        raise QueryError(Number.DIVISION_BY_ZERO, f"{function}: division by zero")
    return round_to(_TRUNCATING.divide(dividend, divisor), places, function)  # truncating avoids double rounding


def _within_limits(number: Decimal, function: str) -> Decimal:
    if number.adjusted() >= PLACES_MAX or int(number.as_tuple().exponent) < -PLACES_MAX:
        raise _out_of_range(f"{number:.6e}", function)
    return number


def _out_of_range(text: str, function: str) -> QueryError:
    detail = f"{function}: {text[:_SHOWN_MAX]} has more than {PLACES_MAX} digits before or after the point; round it"
    return QueryError(Number.NUMBER_OUT_OF_RANGE, detail)
