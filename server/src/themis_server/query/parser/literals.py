"""What numbers and texts in a query stand for."""

from __future__ import annotations

import re
from typing import Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.values.casts import INTEGER_MAX

_RADIX_MAX: Final = 2**32 - 1
_DIGITS_OF_INTEGERS: Final = 20

_ESCAPE: Final = re.compile(
    r"\\(?:u([dD][89abAB][0-9a-fA-F]{2})\\u([dD][c-fC-F][0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|(.))", re.DOTALL
)
_ESCAPED: Final = {
    "n": "\n", "t": "\t", "r": "\r", "b": "\b", "f": "\f", "/": "/", "\\": "\\", '"': '"', "'": "'", "`": "`", "´": "´",
}  # fmt: skip


def number(digits: str) -> int | float:
    """Read a decimal number: an integer if it is written as one and fits into 64 bits, else a float.

    What is larger than any float becomes infinity, which is no value in AQL: later stages warn of it.
    """
    if digits.isdigit() and len(digits) <= _DIGITS_OF_INTEGERS:
        whole = int(digits)
        if whole <= INTEGER_MAX:
            return whole
    return float(digits)


def radix_number(digits: str, at: int) -> int:
    """Read `0x1F` or `0b101`.

    Raises:
        QueryError: it has more than 32 bits.
    """
    significant = digits[2:].lstrip("0")
    if len(significant) <= 32:
        value = int(significant or "0", 16 if digits[1] in "xX" else 2)
        if value <= _RADIX_MAX:
            return value
    raise QueryError(Number.NUMBER_OUT_OF_RANGE, "numbers that begin with 0x or 0b have at most 32 bits", at)


def unescaped(text: str, at: int) -> str:
    """Replace the escapes of a text or of a quoted name, whose first character stands at an offset of the query.

    Raises:
        QueryError: it has an escape that AQL does not know.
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
        return f"{escape} is half a character: the other half, a second \\u, is missing"
    if other == "u":
        return "\\u is followed by four hexadecimal digits, as in \\u00e9"
    return f"{escape} is no escape: a backslash itself is written \\\\, so this may be meant as \\{escape}"
