"""AQL's casts to bool, number, string and array."""

from __future__ import annotations

import math
import re
from typing import Any, Final

from themis_server.storage import exact_json

INTEGER_MIN: Final = -(1 << 63)
INTEGER_MAX: Final = (1 << 64) - 1
"""Integers are exact in the range that documents may hold: that of signed and of unsigned 64 bits together."""
_NUMBER: Final = re.compile(r"[+-]?(?:\d++\.?\d*|\.\d+)(?:[eE][+-]?\d+)?", re.ASCII)
_INTEGER: Final = re.compile(r"[+-]?\d{1,20}", re.ASCII)
_SHORT_MAX: Final = 15
"""A double keeps the value of a number with so many digits."""
_WHITESPACE: Final = " \t\n\r\f\v"
_encode: Final = exact_json.canonical_encoder()
_EXPONENT_FROM: Final = 1e21
"""From here on, JavaScript (and so AQL drivers) formats numbers with an exponent."""


def to_bool(value: Any) -> bool:
    """Whether a value counts as true: every array and object does, even an empty one."""
    return value.__class__ in (list, dict) or bool(value)


def to_number(value: Any) -> int | float:
    """Cast to a number; a non-numeric string, an object, or an array without exactly one element is 0."""
    kind = value.__class__
    if kind is int or kind is float:
        return value  # type: ignore[no-any-return]
    if kind is str:
        return _parse_number(value)
    if kind is bool:
        return int(value)
    if kind is list and len(value) == 1:
        return to_number(value[0])
    return 0


def is_numeric_text(text: str) -> bool:
    """Whether a string is a number and nothing else, as a decimal that was stored as a string is."""
    return _NUMBER.fullmatch(text) is not None


def _parse_number(text: str) -> int | float:
    text = text.strip(_WHITESPACE)
    if _INTEGER.fullmatch(text) and INTEGER_MIN <= (integer := int(text)) <= INTEGER_MAX:
        return integer
    if not _NUMBER.fullmatch(text):
        return 0
    number = float(text)
    if not math.isfinite(number):
        return 0
    if len(text) > _SHORT_MAX and isinstance(long := parse_digits(text), exact_json.LongDecimal):
        return long
    return narrowed(number) if "." not in text and "e" not in text.lower() else number


def parse_digits(text: str) -> float:
    """Parse numeric text within the range of doubles, and keep its digits."""
    # JSON needs a digit on both sides of the point, and a document may hold a long integer only with an exponent.
    sign, (mantissa, _, exponent) = "-" * (text[0] == "-"), text.lstrip("+-").lower().partition("e")
    whole, _, fraction = mantissa.partition(".")
    digits = sign + (whole.lstrip("0") or "0") + (fraction and f".{fraction}")
    return exact_json.parse_float(digits if fraction and not exponent else f"{digits}e{exponent or 0}")


def narrowed(number: float) -> int | float:
    """Return a whole-numbered float as an integer, if it fits in 64 bits."""
    return int(number) if number.is_integer() and INTEGER_MIN <= number <= INTEGER_MAX else number


def to_string(value: Any) -> str:
    """Return a value as a string: null is empty, arrays and objects are compact JSON."""
    kind = value.__class__
    if kind is str:
        return value  # type: ignore[no-any-return]
    if value is None:
        return ""
    if kind is int:
        return str(value)
    if kind is float:
        return _format_float(value)
    if kind is bool:
        return "true" if value else "false"
    return to_json(value)


def to_json(value: Any) -> str:
    """Return compact JSON, with whole-numbered floats written as integers."""
    return _encode(_plain(value)).decode()


def _plain(value: Any) -> Any:
    kind = value.__class__
    if kind is float:
        return narrowed(value) if abs(value) < _EXPONENT_FROM else value
    if kind is list:
        return [_plain(element) for element in value]
    if kind is dict:
        return {name: _plain(element) for name, element in value.items()}
    return value


def _format_float(number: float) -> str:
    if number.is_integer() and abs(number) < _EXPONENT_FROM:
        return str(int(number))
    text = repr(number)
    mantissa, _, exponent = text.partition("e")
    return f"{mantissa}e{int(exponent)}" if exponent else text


def to_array(value: Any) -> list[Any]:
    """Cast to an array: null is empty, and an object gives its values."""
    if value is None:
        return []
    if value.__class__ is list:
        return value
    return list(value.values()) if value.__class__ is dict else [value]
