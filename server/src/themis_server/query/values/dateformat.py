"""Implements the placeholders of DATE_FORMAT."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import date
from functools import lru_cache
from typing import Final, NamedTuple

from themis_server.query.values.calendar import DateFields, day_of, days_of_month, fields_of, format_iso8601, is_leap
from themis_server.query.values.strings import join_checked

_MONTHS: Final = (
    "January", "February", "March", "April", "May", "June",
    "July", "August", "September", "October", "November", "December",
)  # fmt: skip
_WEEKDAYS: Final = ("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday")
_CACHED_LENGTH_MAX: Final = 1_000
"""Longer format strings are not cached, to bound memory."""


class _DateParts(NamedTuple):
    """The parts of a date that placeholders use."""

    at: DateFields
    day: date
    """The date, shifted to an equivalent year that Python supports."""
    moment: int


_PLACEHOLDERS: Final[dict[str, Callable[[_DateParts], str]]] = {
    "t": lambda value: str(value.moment),
    "z": lambda value: format_iso8601(value.moment),
    "yyyyyy": lambda value: f"{value.at.year:+07}",
    "yyyy": lambda value: f"{value.at.year:04}",
    "yy": lambda value: f"{value.at.year % 100:02}",
    "y": lambda value: str(value.at.year),
    "mmmm": lambda value: _MONTHS[value.at.month - 1],
    "mmm": lambda value: _MONTHS[value.at.month - 1][:3],
    "mm": lambda value: f"{value.at.month:02}",
    "m": lambda value: str(value.at.month),
    "dd": lambda value: f"{value.at.day:02}",
    "d": lambda value: str(value.at.day),
    "hh": lambda value: f"{value.at.hour:02}",
    "h": lambda value: str(value.at.hour),
    "ii": lambda value: f"{value.at.minute:02}",
    "i": lambda value: str(value.at.minute),
    "ss": lambda value: f"{value.at.second:02}",
    "s": lambda value: str(value.at.second),
    "fff": lambda value: f"{value.at.millisecond:03}",
    "f": lambda value: str(value.at.millisecond),
    "xxx": lambda value: f"{value.day.timetuple().tm_yday:03}",
    "x": lambda value: str(value.day.timetuple().tm_yday),
    "wwww": lambda value: _WEEKDAYS[value.day.weekday()],
    "www": lambda value: _WEEKDAYS[value.day.weekday()][:3],
    "w": lambda value: str(value.day.isoweekday() % 7),
    "kk": lambda value: f"{value.day.isocalendar().week:02}",
    "k": lambda value: str(value.day.isocalendar().week),
    "q": lambda value: str((value.at.month + 2) // 3),
    "l": lambda value: str(int(is_leap(value.at.year))),
    "a": lambda value: str(days_of_month(value.at.year, value.at.month)),
    "%": lambda value: "%",
    "&": lambda value: "",
    "": lambda value: "",
}
"""Longer placeholders precede their prefixes. A percent sign before anything else is dropped."""
_PLACEHOLDER: Final = re.compile(f"%({'|'.join(_PLACEHOLDERS)})", re.IGNORECASE)


def format_date(form: str, local: int, moment: int) -> str:
    """Format a date.

    Args:
        form: a format string with placeholders such as `%yyyy`.
        local: the timestamp shifted to the wanted time zone.
        moment: the timestamp in UTC.
    """
    texts, placeholders = (_parse_format if len(form) <= _CACHED_LENGTH_MAX else _parse_format.__wrapped__)(form)
    value = _DateParts(fields_of(local), day_of(local)[0], moment)
    pieces = [texts[0]]
    for text, placeholder in zip(texts[1:], placeholders, strict=True):
        pieces += placeholder(value), text
    return join_checked("DATE_FORMAT", "", pieces)


@lru_cache(256)
def _parse_format(form: str) -> tuple[list[str], list[Callable[[_DateParts], str]]]:
    """Split a format string into literals and the placeholders between them."""
    parts = _PLACEHOLDER.split(form)
    return parts[::2], [_PLACEHOLDERS[name.lower()] for name in parts[1::2]]
