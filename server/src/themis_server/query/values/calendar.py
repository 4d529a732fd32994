"""Parses and formats dates, and converts between timestamps and calendar fields.

A timestamp is milliseconds since 1970-01-01T00:00:00Z. The proleptic Gregorian calendar is used for years 0 to 9999.
"""

from __future__ import annotations

import re
from datetime import UTC, date, datetime, timedelta
from typing import Any, Final, NamedTuple

TIMESTAMP_MIN: Final = -62_167_219_200_000
"""0000-01-01T00:00:00.000Z"""
TIMESTAMP_MAX: Final = 253_402_300_799_999
"""9999-12-31T23:59:59.999Z"""
SECOND: Final = 1_000
MINUTE: Final = 60 * SECOND
HOUR: Final = 60 * MINUTE
DAY: Final = 24 * HOUR

_CYCLE_DAYS: Final = 146_097
"""Days in 400 years, after which the calendar repeats. Python has no year 0, but year 400 is equivalent."""
_EPOCH_DAY: Final = date(1970, 1, 1).toordinal() - 1
_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_NAIVE_EPOCH: Final = datetime(1970, 1, 1)
_PYTHON_FIRST: Final = -62_135_596_800_000
"""The first moment of the year 1."""
_MONTHS_OF_YEAR: Final = 12
_DATE_PATTERN: Final = re.compile(
    r"\s*([+-]?\d{1,6})(?:-(\d{1,2})(?:-(\d{1,2}))?)?"
    r"(?:[T ](\d\d):(\d\d)(?::(\d\d)(?:[.](\d+))?)?(?:[Zz]|([+-]\d\d):?(\d\d))?|[Zz])?\s*",
    re.ASCII,
)
_COMMON_FORMATS: Final = {
    len(text): (text[4:5], text[7:8], text[10:11], text[19:20])
    for text in ("2014-05-07", "2014-05-07T14:19:09Z", "2014-05-07T14:19:09.522Z")
}
"""The lengths and separators of the common date formats."""


class DateFields(NamedTuple):
    """The calendar and clock fields of a timestamp."""

    year: int
    month: int
    day: int
    hour: int
    minute: int
    second: int
    millisecond: int


def parse_date(value: Any) -> int | None:
    """Return the timestamp of a number or date string; None if it is not a valid date."""
    kind = value.__class__
    if kind is str:
        return parse_date_string(value)
    if (kind is int or kind is float) and TIMESTAMP_MIN <= value <= TIMESTAMP_MAX:
        return int(value)
    return None


def parse_date_string(text: str, *, carries_days: bool = False) -> int | None:
    """Return the timestamp of a date string; None if it is not a valid date.

    With `carries_days`, a day beyond the end of its month carries into the next month, as it did up to release 0.8.
    """
    if _COMMON_FORMATS.get(len(text)) == (text[4:5], text[7:8], text[10:11], text[19:20]):
        # Fast path, five times faster, for the formats that the date functions and most programs write.
        try:
            parsed = datetime.fromisoformat(text)
        except ValueError:
            pass
        else:
            since = parsed - (_NAIVE_EPOCH if parsed.tzinfo is None else _EPOCH)
            return since.days * DAY + since.seconds * SECOND + since.microseconds // 1000
    found = _DATE_PATTERN.fullmatch(text)
    if found is None:
        return None
    year, month, day, hour, minute, second, fraction, ahead_hours, ahead_minutes = found.groups("")
    fields = DateFields(
        int(year), int(month or 1), int(day or 1), int(hour or 0), int(minute or 0), int(second or 0),
        int(f"{fraction[:3]:0<3}"),
    )  # fmt: skip
    if not _is_valid(fields) or not (carries_days or fields.day <= days_of_month(fields.year, fields.month)):
        return None
    at = timestamp_of(*fields)
    if ahead_hours:
        ahead = int(ahead_hours[1:]) * HOUR + int(ahead_minutes) * MINUTE
        at += ahead if ahead_hours[0] == "-" else -ahead
    return at if TIMESTAMP_MIN <= at <= TIMESTAMP_MAX else None


def _is_valid(fields: DateFields) -> bool:
    if (
        not 1 <= fields.month <= _MONTHS_OF_YEAR
        or not 1 <= fields.day <= 31
        or fields.minute > 59
        or fields.second > 59
    ):
        return False
    # ISO 8601 has an hour 24: the end of a day.
    return fields.hour < 24 or (fields.hour == 24 and not any(fields[4:]))


def timestamp_of(
    year: int, month: int = 1, day: int = 1, hour: int = 0, minute: int = 0, second: int = 0, millisecond: int = 0
) -> int:
    """Return the timestamp of a date; a field that overflows carries into the next larger one."""
    more, month = divmod(month - 1, _MONTHS_OF_YEAR)
    cycle, year = divmod(year + more - 1, 400)
    days = cycle * _CYCLE_DAYS + date(year + 1, month + 1, 1).toordinal() - 1 - _EPOCH_DAY + day - 1
    return days * DAY + hour * HOUR + minute * MINUTE + second * SECOND + millisecond


def day_of(moment: int) -> tuple[date, int]:
    """Return a timestamp's date, shifted into Python's range by whole 400-year cycles, and the shift in years."""
    cycle, day = divmod(moment // DAY + _EPOCH_DAY, _CYCLE_DAYS)
    return date.fromordinal(day + 1), -400 * cycle


def year_of(moment: int) -> int:
    """Return the year of a timestamp."""
    day, later = day_of(moment)
    return day.year - later


def fields_of(moment: int) -> DateFields:
    """Return the calendar and clock fields of a timestamp."""
    day, later = day_of(moment)
    hour, rest = divmod(moment % DAY, HOUR)
    minute, rest = divmod(rest, MINUTE)
    return DateFields(day.year - later, day.month, day.day, hour, minute, *divmod(rest, SECOND))


def format_iso8601(moment: int) -> str:
    """Format a timestamp as ISO 8601: `2014-05-07T14:19:09.522Z`."""
    if moment >= _PYTHON_FIRST:
        naive = _NAIVE_EPOCH + timedelta(0, moment // SECOND, moment % SECOND * 1000)
        return naive.isoformat(timespec="milliseconds") + "Z"
    year, month, day, hour, minute, second, millisecond = fields_of(moment)
    return f"{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{millisecond:03}Z"


def is_leap(year: int) -> bool:
    """Whether a year has 366 days."""
    return year % 4 == 0 and (year % 100 != 0 or year % 400 == 0)


def days_of_month(year: int, month: int) -> int:
    """Return how many days a month has."""
    return 29 if month == 2 and is_leap(year) else 28 if month == 2 else 30 if month in (4, 6, 9, 11) else 31
