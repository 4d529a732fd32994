"""Converts number and string literals to values."""

from __future__ import annotations

import re
from math import inf
from typing import Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.values.casts import INTEGER_MAX, parse_digits

_RADIX_MAX: Final = 2**32 - 1
_DIGITS_OF_INTEGERS: Final = 20

_ESCAPE: Final = re.compile(
    r"\\(?:u([dD][89abAB][0-9a-fA-F]{2})\\u([dD][c-fC-F][0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|(.))", re.DOTALL
)
_ESCAPED: Final = {
    "n": "\n", "t": "\t", "r": "\r", "b": "\b", "f": "\f", "/": "/", "\\": "\\", '"': '"', "'": "'", "`": "`", "´": "´",
}  # fmt: skip


def number(digits: str) -> int | float:
    """Parse a decimal number: an integer if written as one and within 64 bits, otherwise a float with its digits.

    A number beyond the float range becomes infinity, which is not an AQL value; later stages warn about it.
    """
    if digits.isdigit() and len(digits) <= _DIGITS_OF_INTEGERS:
        integer = int(digits)
        if integer <= INTEGER_MAX:
            return integer
    return inf if float(digits) == inf else parse_digits(digits)


def radix_number(digits: str, at: int) -> int:
    """Parse `0x1F` or `0b101`.

    Raises:
        QueryError: it has more than 32 bits.
    """
    significant = digits[2:].lstrip("0")
    if len(significant) <= 32:
        value = int(significant or "0", 16 if digits[1] in "xX" else 2)
        if value <= _RADIX_MAX:
            return value
    raise QueryError(Number.NUMBER_OUT_OF_RANGE, "0x and 0b literals are limited to 32 bits", at)


def unescape(text: str, at: int) -> str:
    """Resolve the escapes in a string literal or quoted name that starts at offset `at`.

    Raises:
        QueryError: an escape is invalid.
    """

    def character(escape: re.Match[str]) -> str:
        high, low, unit, other = escape.groups()
        if high:
            return chr(0x10000 + ((int(high, 16) - 0xD800) << 10) + int(low, 16) - 0xDC00)
        if unit and not 0xD800 <= int(unit, 16) <= 0xDFFF:
            return chr(int(unit, 16))
        if other in _ESCAPED:
            return _ESCAPED[other]
        raise QueryError(Number.PARSE, _bad_escape(escape[0], other), at + escape.start())

    return _ESCAPE.sub(character, text) if "\\" in text else text


def _bad_escape(escape: str, other: str | None) -> str:
    if other is None:
        return f"{escape} is an unpaired surrogate: the other \\u escape of the pair is missing"
    if other == "u":
        return "\\u must be followed by four hexadecimal digits, as in \\u00e9"
    return f"invalid escape {escape}: a literal backslash is written \\\\, as in \\{escape}"
