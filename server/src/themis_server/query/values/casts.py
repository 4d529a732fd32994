"""Casts: what a value is as a bool, a number, a text, an array."""

from __future__ import annotations

import math
import re
from typing import Any, Final

import msgspec

INTEGER_MIN: Final = -(1 << 63)
INTEGER_MAX: Final = (1 << 64) - 1
"""Integers are exact in the range that documents may hold: that of signed and of unsigned 64 bits together."""
_NUMBER: Final = re.compile(r"[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?", re.ASCII)
_INTEGER: Final = re.compile(r"[+-]?\d{1,20}", re.ASCII)
_BLANKS: Final = " \t\n\r\f\v"
_encoder: Final = msgspec.json.Encoder()
_CHANGES_AT: Final = 1e21
"""From here on JavaScript, and so drivers of AQL, write a number with an exponent."""


def to_bool(value: Any) -> bool:
    """Whether a value counts as true: every array and object does, even an empty one."""
    return value.__class__ in (list, dict) or bool(value)


def to_number(value: Any) -> int | float:
    """Return a value as a number: text that is none is 0, and so is what has no single value."""
    kind = value.__class__
    if kind is int or kind is float:
        return value  # type: ignore[no-any-return]
    if kind is str:
        return _number_in(value)
    if kind is bool:
        return int(value)
    if kind is list and len(value) == 1:
        return to_number(value[0])
    return 0


def is_numeric_text(text: str) -> bool:
    """Whether a string is a number and nothing else, as a decimal that was stored as text is."""
    return _NUMBER.fullmatch(text) is not None


def _number_in(text: str) -> int | float:
    text = text.strip(_BLANKS)
    if _INTEGER.fullmatch(text) and INTEGER_MIN <= (whole := int(text)) <= INTEGER_MAX:
        return whole
    if not _NUMBER.fullmatch(text):
        return 0
    number = float(text)
    if not math.isfinite(number):
        return 0
    return narrowed(number) if "." not in text and "e" not in text.lower() else number


def narrowed(number: float) -> int | float:
    """Return a float without a fraction as the integer that it is, where that fits 64 bits."""
    return int(number) if number.is_integer() and INTEGER_MIN <= number < INTEGER_MAX else number


def to_string(value: Any) -> str:
    """Return a value as text: null is empty, arrays and objects are compact JSON."""
    kind = value.__class__
    if kind is str:
        return value  # type: ignore[no-any-return]
    if value is None:
        return ""
    if kind is int:
        return str(value)
    if kind is float:
        return _text_of(value)
    if kind is bool:
        return "true" if value else "false"
    return to_json(value)


def to_json(value: Any) -> str:
    """Return a value as compact JSON, in which a float without a fraction has none."""
    return _encoder.encode(_plain(value)).decode()


def _plain(value: Any) -> Any:
    kind = value.__class__
    if kind is float:
        return narrowed(value) if abs(value) < _CHANGES_AT else value
    if kind is list:
        return [_plain(member) for member in value]
    if kind is dict:
        return {name: _plain(member) for name, member in value.items()}
    return value


def _text_of(number: float) -> str:
    if number.is_integer() and abs(number) < _CHANGES_AT:
        return str(int(number))
    text = repr(number)
    mantissa, _, exponent = text.partition("e")
    return f"{mantissa}e{int(exponent)}" if exponent else text


def to_array(value: Any) -> list[Any]:
    """Return a value as an array: null has no member, an object's are its values."""
    if value is None:
        return []
    if value.__class__ is list:
        return value
    return list(value.values()) if value.__class__ is dict else [value]
