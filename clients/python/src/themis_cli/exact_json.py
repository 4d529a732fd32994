"""The commands' JSON, in which numbers keep all their digits, including trailing zeros."""

from __future__ import annotations

import math
from copy import copy
from typing import Final, Self, TypeVar

import msgspec

from themis import AsyncThemisClient, ThemisClient
from themis._codec.exact_float import ExactFloat

__all__ = ["QuotedNumber", "decode", "encode", "encode_canonically", "exact_client", "parse_fraction"]

ClientT = TypeVar("ClientT", ThemisClient, AsyncThemisClient)


class QuotedNumber(ExactFloat):
    """A number that the file has as a string. Keys are derived from that string."""

    text: str

    def __new__(cls, digits: str | float, text: str = "") -> Self:
        """Take the number as JSON, and as the file spells it."""
        number = super().__new__(cls, digits)
        number.text = text
        return number


def parse_fraction(digits: str) -> float:
    """Parse a JSON number: as a plain float, if that is written the same way."""
    number = float(digits)
    is_plain = encode(number).decode() == digits or repr(number) == digits or math.isinf(number)
    return number if is_plain else ExactFloat(digits)


def exact_client(client: ClientT) -> ClientT:
    """Return a view of a client whose results keep their digits."""
    view = copy(client)
    view._core = client._core.with_raw_numbers(parse_fraction)  # pyright: ignore[reportPrivateUsage]
    return view


def _digits(value: object) -> msgspec.Raw:
    if not isinstance(value, ExactFloat):
        raise TypeError(f"cannot encode a value of type {type(value).__name__}")
    return msgspec.Raw(repr(value))


def _canonical(value: float) -> float | str:
    return value.text if isinstance(value, QuotedNumber) else float.__float__(value)


decode: Final = msgspec.json.Decoder(float_hook=parse_fraction).decode
encode: Final = msgspec.json.Encoder(enc_hook=_digits).encode
encode_canonically: Final = msgspec.json.Encoder(enc_hook=_canonical, order="sorted").encode
"""With sorted members and rounded numbers. Keys are derived from this form, so it must not change."""
