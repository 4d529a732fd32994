"""Parses common date and time formats into ISO 8601.

A string such as 1/2/2024 is ambiguous: `possible_orders` lists its valid field orders, and `to_iso` parses it in one.
"""

from __future__ import annotations

import re
from datetime import date, datetime, timedelta
from typing import Final, NamedTuple
from unicodedata import combining, normalize

from themis_cli.files.shortcuts import Shortcut

__all__ = [
    "ORDERS",
    "PLAIN_DAY",
    "PLAIN_TIME",
    "from_nanoseconds",
    "from_serial",
    "is_iso",
    "possible_orders",
    "to_iso",
]

ORDERS: Final = {"day-first": "dmy", "month-first": "mdy", "year-first": "ymd"}
"""Maps each value of `--dates` to the order of day, month and year."""


def _with_t(times: list[str]) -> list[str]:
    return [time.replace(" ", "T") for time in times]


_VALID_DAY: Final = (
    r"[1-9][0-9]{3}-(?:(?:0[1-9]|1[0-2])-(?:0[1-9]|1[0-9]|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31)"
)
"""Without leap days."""
PLAIN_DAY: Final = Shortcut(re.compile(_VALID_DAY))
PLAIN_TIME: Final = Shortcut(
    re.compile(_VALID_DAY + r"[T ](?:[01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](?:\.[0-9]{1,9})?Z?"),
    _with_t,
)
"""The shortcuts of `to_iso`."""

_CANONICAL: Final = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}(?:T[0-9]{2}:[0-9]{2}:[0-9]{2}(?:\.[0-9]+)?Z?)?")
_TIME: Final = (
    r"(?:(?:T|,? +)(?P<hour>[0-9]{1,2}):(?P<minute>[0-9]{2})(?::(?P<second>[0-9]{2})(?P<fraction>[.,][0-9]+)?)?"
    r"(?: ?(?P<half>[AaPp])\.?[Mm]\.?)?(?: ?(?P<zone>Z|UTC|GMT|[+-][0-9]{2}(?::?[0-9]{2})?))?)?"
)
_NUMERIC: Final = re.compile(r"(?P<a>[0-9]{1,4})(?P<mark>[./-])(?P<b>[0-9]{1,2})(?P=mark)(?P<c>[0-9]{1,4})" + _TIME)
_DAY_MONTH: Final = re.compile(
    r"(?:[^\W\d_]{2,10}\.?,? )?(?P<a>[0-9]{1,2})(?:\.|st|nd|rd|th|er)?(?: of| de)?[ -]?(?P<name>[^\W\d_]{3,10})\.?"
    r"(?: de)?[ ,-]{1,2}(?P<c>[0-9]{4}|[0-9]{2})" + _TIME
)
_MONTH_DAY: Final = re.compile(
    r"(?:[^\W\d_]{2,10}\.?,? )?(?P<name>[^\W\d_]{3,10})\.? (?P<a>[0-9]{1,2})(?:st|nd|rd|th)?,? (?P<c>[0-9]{4})" + _TIME
)
# In English, German, French, Spanish, Italian, Portuguese and Dutch, without accents.
_MONTHS: Final = tuple(
    names.split()
    for names in (
        "january januar janvier enero gennaio janeiro januari",
        "february februar fevrier febrero febbraio fevereiro februari",
        "march marz mrz mars marzo marco maart mrt",
        "april avril abril aprile",
        "may mai mayo maggio maio mei",
        "june juni juin junio giugno junho",
        "july juli juillet julio luglio julho",
        "august aout agosto augustus",
        "september septembre septiembre settembre setembro",
        "october oktober octobre octubre ottobre outubro",
        "november novembre noviembre novembro",
        "december dezember decembre diciembre dicembre dezembro",
    )
)
_CENTURY_PIVOT: Final = 30
"""Spreadsheets read 29 as 2029 and 30 as 1930."""
_SERIAL_ZERO: Final = datetime(1899, 12, 30)
_EPOCH: Final = datetime(1970, 1, 1)
_CYCLE_YEARS: Final = 400
_CYCLE_SECONDS: Final = 146_097 * 86_400
"""The Gregorian calendar repeats after 400 years."""


class _Parts(NamedTuple):
    found: re.Match[str]
    orders: tuple[str, ...]
    month: int = 0


def possible_orders(text: str) -> tuple[str, ...]:
    """Return the field orders in which the string is a valid date; empty if it is not a date."""
    if _CANONICAL.fullmatch(text):
        return ("ymd",) if _is_valid(text, "ymd") else ()
    parts = _parts(text)
    return tuple(order for order in parts.orders if _is_valid(text, order)) if parts else ()


def to_iso(text: str, order: str) -> str:
    """Convert a date or date-time to ISO 8601, normalizing an offset to UTC. Raises ValueError."""
    if _CANONICAL.fullmatch(text):
        datetime.fromisoformat(text)
        return text
    parts = _parts(text)
    if parts is None or not parts.orders:
        raise ValueError(text)
    # A month name, a leading year or dot separators fix the order.
    day = _date(parts, order if order in parts.orders else parts.orders[0])
    found = parts.found
    if found["hour"] is None:
        return day.isoformat()
    hour = int(found["hour"])
    if found["half"]:
        if not 1 <= hour <= 12:
            raise ValueError(text)
        hour = hour % 12 + (12 if found["half"] in "Pp" else 0)
    moment = datetime(day.year, day.month, day.day, hour, int(found["minute"]), int(found["second"] or 0))
    fraction = (found["fraction"] or "").replace(",", ".")
    if found["zone"] is None:
        return f"{moment.isoformat()}{fraction}"
    return f"{(moment - _offset(found['zone'])).isoformat()}{fraction}Z"


def is_iso(text: str) -> bool:
    """Whether the string is in the canonical form that `to_iso` returns."""
    return _CANONICAL.fullmatch(text) is not None


def from_nanoseconds(count: int) -> str:
    """Nanoseconds since 1970 in ISO 8601, with nine decimals and no zone; years beyond 0 to 9999 have a sign."""
    seconds, fraction = divmod(count, 10**9)
    cycles, seconds = divmod(seconds, _CYCLE_SECONDS)
    moment = _EPOCH + timedelta(seconds=seconds)
    year = moment.year + cycles * _CYCLE_YEARS
    return f"{year:{'04' if 0 <= year <= 9999 else '+07'}}{moment.isoformat()[4:]}.{fraction:09}"


def from_serial(number: float) -> str:
    """Convert a spreadsheet serial date (days since the end of 1899) to ISO 8601."""
    moment = _SERIAL_ZERO + timedelta(seconds=round(number * 86_400))
    return moment.date().isoformat() if float(number).is_integer() else moment.isoformat()


def _parts(text: str) -> _Parts | None:
    found = _NUMERIC.fullmatch(text)
    if found is not None:
        return _Parts(found, _numeric_orders(found["a"], found["mark"], found["b"], found["c"]))
    text = normalize("NFC", text)
    found = _DAY_MONTH.fullmatch(text) or _MONTH_DAY.fullmatch(text)
    if found is None:
        return None
    name = "".join(letter for letter in normalize("NFD", found["name"].lower()) if not combining(letter))
    # Accept any unambiguous prefix of a month name ("jui" matches two).
    months = [number for number, names in enumerate(_MONTHS, 1) if any(month.startswith(name) for month in names)]
    return _Parts(found, ("named",), months[0]) if len(months) == 1 else None


def _numeric_orders(a: str, mark: str, b: str, c: str) -> tuple[str, ...]:
    if len(a) == 4:
        return ("ymd",) if len(c) <= 2 else ()
    if len(a) > 2 or len(c) not in (2, 4):
        return ()
    if mark == ".":
        # 1.2.10 is a version.
        return ("dmy",) if len(c) == 4 or len(a) == len(b) == 2 else ()
    if mark == "-" and len(a) == len(b) == len(c) == 2:
        return ("dmy", "mdy", "ymd")
    return ("dmy", "mdy")


def _is_valid(text: str, order: str) -> bool:
    try:
        to_iso(text, order)
    except (ValueError, OverflowError):
        return False
    return True


def _date(parts: _Parts, order: str) -> date:
    found = parts.found
    if order == "named":
        return date(_year(found["c"]), parts.month, int(found["a"]))
    place = dict(zip(order, (found["a"], found["b"], found["c"]), strict=True))
    return date(_year(place["y"]), int(place["m"]), int(place["d"]))


def _year(digits: str) -> int:
    year = int(digits)
    if len(digits) > 2:
        return year
    return year + (2000 if year < _CENTURY_PIVOT else 1900)


def _offset(zone: str) -> timedelta:
    if not zone.startswith(("+", "-")):
        return timedelta()
    digits = zone[1:].replace(":", "").ljust(4, "0")
    offset = timedelta(hours=int(digits[:2]), minutes=int(digits[2:]))
    return -offset if zone.startswith("-") else offset
