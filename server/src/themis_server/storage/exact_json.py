"""JSON decoding and encoding in which numbers keep their digits.

A number stands for the decimal that it is written as, and a plain float for the one that it is printed as:

    float        19.9                   printed as it was written
    ExactFloat   19.90                  the value of its double, in other digits
    LongDecimal  7.000000000000000321   its double rounds it

Only the encoders of this module accept the last two.
"""

from __future__ import annotations

from collections.abc import Callable
from decimal import MAX_EMAX, MAX_PREC, MIN_EMIN, Context, Decimal
from math import ceil, floor, isinf
from operator import eq, ge, gt, le, lt, ne
from typing import Any, Final, Literal, Self, TypeVar

import msgspec
import orjson

from themis_native import DecimalOperator, Decimals, may_have_long_decimal

T = TypeVar("T")

_ALL_INTEGERS_BELOW: Final = 1 << 53
_INTEGERS_BELOW: Final = 1 << 64
POSITIONAL: Final = range(-20, 40)
"""The magnitudes at which a computed decimal is written without an exponent."""
_LOSSLESS: Final = Context(MAX_PREC, Emin=MIN_EMIN, Emax=MAX_EMAX)
_double: Final = float.__float__


class ExactFloat(float):
    """A double that remembers its JSON text. Python's arithmetic uses the double; `query.values.numbers` is exact."""

    __slots__ = ("text",)
    # Queries dispatch on `value.__class__`, so they need no extra test for this type. `type(value)` reveals it.
    __class__ = float  # type: ignore[assignment]

    def __init__(self, text: str) -> None:
        """Raises `ValueError` beyond the range of doubles."""
        if isinf(self):
            raise ValueError("Number out of range")
        self.text = text

    @property
    def side(self) -> int:
        """The sign of the difference to its double, for `themis_native`."""
        return 0

    def __neg__(self) -> Self:
        return type(self)(self.text[1:] if self.text[0] == "-" else f"-{self.text}")

    def __abs__(self) -> Self:
        return type(self)(self.text.removeprefix("-"))

    def __reduce__(self) -> tuple[type[Self], tuple[str]]:
        return type(self), (self.text,)


def _comparison(holds: Callable[[Any, Any], bool]) -> Callable[[Any, Any], bool]:
    def compare(self: LongDecimal, other: Any) -> bool:
        if not isinstance(other, int | float):
            return NotImplemented  # type: ignore[no-any-return]
        is_double = isinstance(other, float) or abs(other) < _ALL_INTEGERS_BELOW
        if is_double and (one := _double(self)) != (two := float(other)):
            return holds(one, two)
        return holds(Decimal(self.text), decimal_of(other))

    return compare


class LongDecimal(ExactFloat):
    """A number that its double rounds. It compares, hashes and prints by all its digits, and equals no double."""

    __slots__ = ()
    __eq__, __ne__, __lt__, __le__, __gt__, __ge__ = map(_comparison, (eq, ne, lt, le, gt, ge))

    @property
    def side(self) -> int:
        """The sign of the difference to its double."""
        return 1 if self > _double(self) else -1

    def __hash__(self) -> int:
        return hash(Decimal(self.text))

    def __repr__(self) -> str:
        number = _LOSSLESS.normalize(Decimal(self.text))
        return f"{number:f}" if number.adjusted() in POSITIONAL else f"{number:e}".replace("+", "")

    def __int__(self) -> int:
        return int(Decimal(self.text))

    def __floor__(self) -> int:
        return floor(Decimal(self.text))

    def __ceil__(self) -> int:
        return ceil(Decimal(self.text))

    def is_integer(self) -> bool:
        """Whether it has no fraction."""
        return (number := Decimal(self.text)) == number.to_integral_value()


def decimal_of(number: float) -> Decimal:
    """Return the value of a number.

    Among the large integers, a plain float stands for the one that it equals in Python, whatever it is printed as.
    """
    if isinstance(number, ExactFloat) and (number or "e" not in number.text.lower()):
        return Decimal(number.text)
    is_integer = isinstance(number, int) or _ALL_INTEGERS_BELOW <= abs(number) <= _INTEGERS_BELOW
    return Decimal(int(number) if is_integer else repr(number))


def _parse_unusual(text: str) -> float:
    number = ExactFloat(text)
    if not number:  # also one below the range of doubles, whose exponent may be of any size
        return number
    if text.replace("+", "") == repr(number).replace("+", ""):
        return _double(number)
    return number if Decimal(text) == decimal_of(_double(number)) else LongDecimal(text)


DECIMALS: Final = Decimals(ExactFloat, LongDecimal, _parse_unusual)
parse_float: Final = DECIMALS.parse
"""Parses a JSON number that has a fraction or an exponent."""


def exact_operator(symbol: str, otherwise: Callable[[Any, Any, Any], Any]) -> Callable[[Any, Any, Any], Any]:
    """Return `+`, `-` or `*` of its last two arguments. It calls `otherwise` unless they are ordinary numbers."""
    return DecimalOperator(DECIMALS, symbol, otherwise).apply


def decoder(kind: type[T]) -> Callable[[bytes | msgspec.Raw], T]:
    """Return a function that decodes JSON as a type; the numbers of its untyped parts keep their digits."""
    return msgspec.json.Decoder(kind, float_hook=parse_float).decode


def _original_text(value: object) -> msgspec.Raw:
    if not isinstance(value, ExactFloat):
        raise TypeError(f"cannot encode a value of type {type(value).__name__}")
    return msgspec.Raw(value.text)


def _canonical_text(number: float) -> float | msgspec.Raw:
    return msgspec.Raw(repr(number)) if isinstance(number, LongDecimal) else _double(number)


def canonical_encoder(order: Literal["deterministic", "sorted"] | None = None) -> Callable[[Any], bytes]:
    """Return a function that encodes JSON in which equal fractions have the same text."""
    return msgspec.json.Encoder(enc_hook=_canonical_text, order=order).encode


def rounded(value: T) -> T:
    """Return a copy of a JSON value with plain doubles, for a library that accepts no others."""
    plain: T = msgspec.to_builtins(value, enc_hook=_double)
    return plain


def with_decimals(value: Any) -> Any:
    """Return a copy of a JSON value with a `Decimal` for each number that is no plain double."""
    return msgspec.to_builtins(value, builtin_types=[Decimal], enc_hook=decimal_of)


def decode_value(json: bytes) -> Any:
    """Decode JSON whose numbers are compared but not written: exact, but faster for leaving out trailing zeros."""
    return decode(json) if may_have_long_decimal(json) else orjson.loads(json)


decode: Final = msgspec.json.Decoder(float_hook=parse_float).decode
decode_object: Final = decoder(dict[str, Any])
encode: Final = msgspec.json.Encoder(enc_hook=_original_text).encode
