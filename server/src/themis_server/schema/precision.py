"""The precision of a declared SQL type, as in `numeric(5,2)` and `time(0)`, and the rounding to it."""

from __future__ import annotations

import re
from decimal import ROUND_HALF_UP, Context, Decimal
from functools import lru_cache
from typing import Any, Final, NamedTuple

from themis_server.storage import exact_json

NUMERIC: Final = "numeric"
FORMS: Final = "numeric(PRECISION,SCALE), date(0), or a time or interval with 0 to 9 digits, as in timestamp(3)"

_DIGITS_MAX: Final = 1000
_DOUBLE_DIGITS: Final = 15
_INTEGER_LIMIT: Final = 1 << 63
_ROUNDING: Final = Context(prec=2 * _DIGITS_MAX, rounding=ROUND_HALF_UP)
_NUMERIC: Final = re.compile(r"numeric\(([1-9]\d{0,3})(?:, ?(-?\d{1,4}))?\)", re.ASCII)
_FRACTIONAL: Final = re.compile(r"(time|timestamp|timestamptz|datetime|interval|date(?=\(0))\((\d)\)", re.ASCII)


class Declaration(NamedTuple):
    """A type. `scale` is the number of fractional digits that a write keeps, and `digits` that of all."""

    name: str
    scale: int | None = None
    digits: int = 0


@lru_cache(1024)
def parse_declaration(text: str) -> Declaration:
    """Split a declaration. One without a valid precision is all name."""
    if found := _FRACTIONAL.fullmatch(text):
        return Declaration(found[1], int(found[2]))
    if (found := _NUMERIC.fullmatch(text)) and max(int(found[1]), abs(int(found[2] or 0))) <= _DIGITS_MAX:
        return Declaration(NUMERIC, int(found[2] or 0), int(found[1]))
    return Declaration(text)


def rounded(number: Decimal, scale: int) -> Decimal:
    """Round half away from zero, as SQL does."""
    return number.quantize(Decimal((0, (1,), -scale)), context=_ROUNDING)


def json_number(number: Decimal) -> Any:
    """Return a decimal as documents hold it."""
    if number == (whole := int(number)) and abs(whole) < _INTEGER_LIMIT:
        return whole
    text = f"{number:f}"
    return exact_json.decode(text if "." in text else f"{text}.0")


def round_number(value: Any, scale: int) -> Any:
    """Return a number of a document with at most so many fractional digits; the same object if it has no more."""
    if type(value) in (int, float) and (scale >= 0 or abs(value) < _INTEGER_LIMIT) and round(value, scale) == value:
        return value
    number = _decimal(value)
    return value if (result := rounded(number, scale)) == number else json_number(result)


def overflows(value: Any, declaration: Declaration, *, is_exact: bool) -> bool:
    """Whether a number has too many digits before the point. Unless it `is_exact`, it may be the nearest double."""
    exponent = declaration.digits - (declaration.scale or 0)
    limit, size = float(f"1e{exponent}"), abs(float(value))
    if size != limit:
        return size > limit
    is_known = is_exact or isinstance(value, int) or declaration.digits <= _DOUBLE_DIGITS
    return is_known and _decimal(value).adjusted() >= exponent


def _decimal(value: Any) -> Decimal:
    return Decimal(exact_json.encode(value).decode())
