"""Parses localized and accounting number formats: 1,234.5 and 1.234,5, (12), 12-, $12, 12 kg.

The decimal mark can be ambiguous: 1.234 is either slightly more than one or more than a thousand.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable
from decimal import Decimal
from functools import partial
from typing import Final, NamedTuple
from unicodedata import normalize

import msgspec

from themis._codec.exact_float import parse_float
from themis_cli.files.shortcuts import Shortcut, decode_numbers

__all__ = [
    "CURRENCIES",
    "UNITS",
    "NumberFormat",
    "detect_format",
    "format_all_unambiguously",
    "format_unambiguously",
    "parse",
    "parse_percentage",
    "shortcut",
]

_PLAIN: Final = re.compile(r"-?(?:0|[1-9][0-9]{0,17})")
_POINT: Final = re.compile(r"-?(?:(?:0|[1-9][0-9]*)\.(?:[0-9]{1,2}|[0-9]{4,})|0\.[0-9]+)")
_INTEGER_MIN, _INTEGER_MAX = -(1 << 63), (1 << 64) - 1
_PHONE_DIGITS_MIN: Final = 7
"""A number with a leading plus and at least this many digits is a phone number."""
_BLANK: Final = "\u00a0"

CURRENCIES: Final = "[$€£¥₹₽₺₩]|zł|kr|Kč|Ft|R\\$|USD|EUR|GBP|JPY|CHF|CNY|SEK|NOK|DKK|PLN|CZK|HUF|CAD|AUD|INR|BRL"
_MEASURES: Final = (
    "%|‰|°C|°F|°|µm|nm|mm|cm|dm|km|m|in|ft|yd|mi|m²|km²|m2|ha|l|ml|cl|hl|m³|m3|gal|mg|g|kg|t|lb|lbs|oz|ms|s|sec|min|h|hr|hrs"
    "|d|km/h|kmh|mph|m/s|kn|Hz|kHz|MHz|GHz|W|kW|MW|Wh|kWh|MWh|V|A|mA|Ah|mAh|J|kJ|cal|kcal|Pa|hPa|kPa|bar|mbar|psi|B|kB|KB"
    "|MB|GB|TB|KiB|MiB|GiB|dB|px|pt|K|pcs|Stk|Stück"
)
UNITS: Final = re.compile(f"{CURRENCIES}|{_MEASURES}")
_PARTS: Final = re.compile(
    r"(?P<open>\()?(?P<sign>[+-])?"
    rf"(?:(?P<before>{CURRENCIES})[ {_BLANK}]?)?(?:(?P<inner>-)|(?P<late>\())?"
    rf"(?P<body>[0-9](?:[0-9.,' {_BLANK}]*[0-9.])?|[.,][0-9]+)(?P<power>[eE][+-]?[0-9]{{1,3}})?(?P<behind>-)?"
    rf"(?:(?P<gap>[ {_BLANK}])?(?P<after>{CURRENCIES}|{_MEASURES}))?(?P<close>\))?"
)
_THREE_DECIMALS: Final = re.compile(r"^-?[1-9][0-9]{0,2}\.[0-9]{3}$", re.MULTILINE)
_MARKS: Final = re.compile(f"[.,' {_BLANK}]")
# Normalizes full-width digits and signs, and the spaces used as thousands separators.
_NORMALIZE: Final = str.maketrans(
    "０１２３４５６７８９．，－−＋’\u202f\u2009\u2007\u3000", f"0123456789.,--+'{_BLANK}{_BLANK}{_BLANK}{_BLANK}"
)


class NumberFormat(NamedTuple):
    """The format of a number.

    Attributes:
        mark: The decimal mark, empty if there is none. A trailing "?" means that it may be a thousands separator.
            "e" means that the value may be a code: 1e5.
        unit: The currency or unit next to the number.
    """

    mark: str
    unit: str = ""


_WITHOUT_MARK: Final = NumberFormat("")
_WITH_POINT: Final = NumberFormat(".")


def detect_format(text: str) -> NumberFormat | None:
    """Detect the format of a number. Returns None for anything else, such as a code with leading zeros."""
    if _PLAIN.fullmatch(text):
        return _WITHOUT_MARK
    if _POINT.fullmatch(text):
        return _WITH_POINT
    parts = _parts(text)
    if parts is None:
        return None
    mark = _mark(parts["body"])
    if mark is None:
        return None
    digits = sum(map(str.isdigit, parts["body"]))
    if parts["power"]:
        if not mark and parts["power"][1] not in "+-":
            if parts["power"].startswith("E"):  # 12E4 may be an apartment number
                return None
            mark = "e"
        mark = mark.rstrip("?")
    elif digits > 18 and not mark and not _INTEGER_MIN <= int(_MARKS.sub("", parts["body"])) <= _INTEGER_MAX:
        return None
    if parts["sign"] == "+" and digits >= _PHONE_DIGITS_MIN:
        return None
    unit = parts["before"] or parts["after"]
    if len(unit) == 1 and unit.isalpha() and not parts["gap"]:  # 12a, 7b and even 5m may be house numbers
        return None
    return NumberFormat(mark, unit)


def parse(text: str, mark: str) -> int | float:
    """Parse a number with the given decimal mark. Raises ValueError."""
    if _PLAIN.fullmatch(text):
        return int(text)
    if mark != "," and _POINT.fullmatch(text):
        return _fraction(text)
    parts = _parts(text)
    if parts is None:
        raise ValueError(text)
    whole, found, fraction = parts["body"].rpartition(mark or ".")
    if not found:
        whole, fraction = parts["body"], ""
    if _MARKS.search(fraction):
        raise ValueError(text)
    digits = _MARKS.sub("", whole)
    is_negative = bool(parts["close"]) or "-" in (parts["sign"], parts["inner"], parts["behind"])
    sign = "-" if is_negative else ""
    if not found and not parts["power"]:
        return int(sign + digits)
    return _fraction(f"{sign}{digits.lstrip('0') or 0}.{fraction or 0}{parts['power']}")


def shortcut(mark: str) -> Shortcut:
    """Return the shortcut of `parse` for numbers without a unit, an exponent or thousands separators."""
    pattern = re.compile(rf"{_PLAIN.pattern}(?:[{mark or '.'}][0-9]+)?")
    return Shortcut(pattern, partial(decode_numbers, decode=msgspec.json.Decoder(float_hook=_fraction).decode))


def parse_percentage(text: str, mark: str) -> float:
    """Return a hundredth of a number, with all its digits."""
    if not (number := Decimal(repr(parse(text, mark)))).is_finite():
        return float(number)
    sign, digits, exponent = number.as_tuple()
    return parse_float(str(Decimal((sign, digits, int(exponent) - 2))))


def format_unambiguously(number: float) -> str:
    """Format a float so that its decimal point cannot be read as a thousands separator: 1.2340, not 1.234."""
    return format_all_unambiguously([number])


def format_all_unambiguously(numbers: Iterable[float]) -> str:
    """Like `format_unambiguously`, with a line for each number."""
    return _THREE_DECIMALS.sub(r"\g<0>0", "\n".join(map(repr, numbers)))


def _fraction(digits: str) -> int | float:
    """Keep the digits that a double would round, and convert 12.0 to 12, as spreadsheets do."""
    number = parse_float(digits)
    if math.isinf(number):
        return float(digits)
    return int(number) if type(number) is float and number.is_integer() and abs(number) < 1 << 53 else number


def _parts(text: str) -> dict[str, str] | None:
    found = _PARTS.fullmatch(text if text.isascii() else normalize("NFC", text).translate(_NORMALIZE))
    if found is None or bool(found["open"] or found["late"]) != bool(found["close"]):
        return None
    signs = [found["open"], found["late"], found["sign"], found["inner"], found["behind"]]
    return found.groupdict("") if sum(map(bool, signs)) <= 1 else None


def _mark(body: str) -> str | None:
    """Return the decimal mark as in `NumberFormat`, or None if the digits are not a number."""
    marks, groups = _MARKS.findall(body), _MARKS.split(body)
    if groups[0].startswith("0") and len(groups[0]) > 1:
        return None
    if not marks:
        return ""
    *others, last = marks
    if last in ".,":
        if not others:
            if not groups[1]:
                return "." if last == "." else None
            return f"{last}?" if _are_thousands(groups) else last
        if last not in others:
            return last if len(set(others)) == 1 and _are_thousands(groups[:-1]) else None
    if len(set(marks)) > 1 or last == " " or not _are_thousands(groups):
        return None
    if last not in ".,":
        return ""
    # A repeated mark separates thousands, so the other one is the decimal mark. Exception: 192.168.100.200.
    is_address = last == "." and len(groups) == 4 and all(int(group) < 256 for group in groups)
    return None if is_address else ".,"[last == "."]


def _are_thousands(groups: list[str]) -> bool:
    """Whether the digit groups are valid thousands (or Indian lakh) groups."""
    first, *middle, last = groups
    return 0 < len(first) <= 3 and first != "0" and len(last) == 3 and all(len(group) in (2, 3) for group in middle)
