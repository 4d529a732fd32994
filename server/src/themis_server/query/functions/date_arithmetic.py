"""Date arithmetic.

Units are years, quarters, months, weeks, days, hours, minutes, seconds and milliseconds, in plural or singular, or the
letters y, q, m, w, d, h, i, s and f.
"""

from __future__ import annotations

import math
import re
from typing import Any, Final

from themis_server.query.errors import Number
from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.dates import local_timestamp, warn_invalid_date, warn_out_of_range, zone_of
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values import zones
from themis_server.query.values.calendar import (
    DAY,
    HOUR,
    MINUTE,
    SECOND,
    TIMESTAMP_MAX,
    TIMESTAMP_MIN,
    fields_of,
    format_iso8601,
    parse_date,
    timestamp_of,
)
from themis_server.query.values.casts import to_bool

_MONTHS: Final = {"year": 12, "quarter": 3, "month": 1}
_LENGTHS: Final = {
    "week": 7 * DAY,
    "day": DAY,
    "hour": HOUR,
    "minute": MINUTE,
    "second": SECOND,
    "millisecond": 1,
}
_ALL_UNITS: Final = (*_MONTHS, *_LENGTHS)
_UNITS: Final = {
    name: unit for letter, unit in zip("yqmwdhisf", _ALL_UNITS, strict=True) for name in (letter, unit, f"{unit}s")
}
_MONTH: Final = 30 * DAY
_FIRST_MONDAY: Final = 4 * DAY
_FIELDS: Final = ("year", "month", "day", "hour", "minute", "second", "millisecond")
_DURATION: Final = re.compile(
    r"P(?=.)(?:(\d{1,9})Y)?(?:(\d{1,9})M)?(?:(\d{1,9})W)?(?:(\d{1,9})D)?"
    r"(?:T(?=.)(?:(\d{1,9})H)?(?:(\d{1,9})M)?(?:(\d{1,9})(?:\.(\d{1,9}))?S)?)?",
    re.ASCII,
)


def _unit(run: Run, function: str, unit: Any, units: Any = _ALL_UNITS) -> Any:
    """Return the canonical name of a unit; warns and returns None if it is not in `units`."""
    name = _UNITS.get(unit.lower()) if unit.__class__ is str else None
    return name if name in units else warn_invalid(run, function, f"the unit must be one of {', '.join(units)}")


@function(
    "DATE_ADD",
    examples={
        'DATE_ADD("2020-02-01", 1, "month")': '"2020-03-01T00:00:00.000Z"',
        'DATE_ADD("2020-02-01", "P1DT12H")': '"2020-02-02T12:00:00.000Z"',
        'DATE_ADD("2023-03-25T23:00:00.000Z", 1, "day", "Europe/Berlin")': '"2023-03-26T22:00:00.000Z"',
    },
)
def date_add(run: Run, date: Any, amount: Any, unit: Any = None, timezone: Any = None) -> Any:
    """Add a number of units, or an ISO 8601 duration such as `"P1Y2M3W4DT5H6M7.8S"`, to a date.

    Years to days follow the calendar of the time zone, where a day may have 23 hours. As in SQL, a month after
    31 January is the last day of February, and a fraction of a month is one of 30 days. With a duration, omit the unit
    and pass the time zone third.
    """
    return _shift(run, "DATE_ADD", date, amount, unit, timezone, 1)


@function(
    "DATE_SUBTRACT",
    examples={
        'DATE_SUBTRACT("2020-03-01", 1, "day")': '"2020-02-29T00:00:00.000Z"',
        'DATE_SUBTRACT("2020-02-01", "PT90M")': '"2020-01-31T22:30:00.000Z"',
    },
)
def date_subtract(run: Run, date: Any, amount: Any, unit: Any = None, timezone: Any = None) -> Any:
    """Subtract a number of units or a duration from a date, by the rules of DATE_ADD."""
    return _shift(run, "DATE_SUBTRACT", date, amount, unit, timezone, -1)


def _shift(run: Run, function: str, date: Any, amount: Any, unit: Any, timezone: Any, sign: int) -> Any:
    if amount.__class__ is str:
        parts = _duration(amount)
        if parts is None:
            return warn_invalid(run, function, "invalid ISO 8601 duration", Number.INVALID_DATE_VALUE)
        months, days, rest = parts
        timezone = unit if timezone is None else timezone
    elif amount.__class__ is int or amount.__class__ is float:
        name = _unit(run, function, unit)
        if name is None:
            return None
        if abs(amount) > TIMESTAMP_MAX - TIMESTAMP_MIN:
            return warn_out_of_range(run, function)
        months, days, rest = _amount(amount, name)
    else:
        return warn_invalid(run, function, "the amount must be a number with a unit, or a duration string")
    moment = parse_date(date)
    if moment is None:
        return warn_invalid_date(run, function, date)
    zone = None
    if timezone is not None:
        zone = zone_of(run, function, timezone)
        if zone is None:
            return None
    if months or (days and zone is not None):
        local = moment if zone is None else moment + zones.offset_at(zone, moment)
        at = fields_of(local)
        month = at.month + sign * months
        day = min(timestamp_of(at.year, month, at.day), timestamp_of(at.year, month + 1, 0))
        local = day + sign * days * DAY + local % DAY
        if not TIMESTAMP_MIN <= local <= TIMESTAMP_MAX:
            return warn_out_of_range(run, function)
        moment = local if zone is None else zones.to_utc(zone, local)
        days = 0
    moment += sign * (days * DAY + rest)
    return format_iso8601(moment) if TIMESTAMP_MIN <= moment <= TIMESTAMP_MAX else warn_out_of_range(run, function)


def _amount(amount: float, unit: str) -> tuple[int, int, int]:
    """Return an amount as months, days and milliseconds."""
    if unit in _MONTHS:
        exact = round(amount * _MONTHS[unit] * _MONTH)
        months = int(exact / _MONTH)
        whole_days = int((exact - months * _MONTH) / DAY)
        return months, whole_days, exact - months * _MONTH - whole_days * DAY
    if unit == "week" or unit == "day":
        days = amount * 7 if unit == "week" else amount
        return 0, int(days), int((days - int(days)) * DAY)
    return 0, 0, int(amount * _LENGTHS[unit])


def _duration(text: str) -> tuple[int, int, int] | None:
    """Parse a duration into months, days and milliseconds; None if it is invalid."""
    found = _DURATION.fullmatch(text)
    if found is None:
        return None
    years, months, weeks, days, hours, minutes, seconds = [int(part or 0) for part in found.groups()[:7]]
    milliseconds = int(f"{(found[8] or '')[:3]:0<3}")
    return years * 12 + months, weeks * 7 + days, hours * HOUR + minutes * MINUTE + seconds * SECOND + milliseconds


@function(
    "DATE_DIFF",
    examples={
        'DATE_DIFF("2023-12-01", "2024-04-01", "days")': "122",
        'DATE_DIFF("2026-02-01", "2026-03-01", "months")': "1",
        'DATE_DIFF("2024-01-01T12:00:00Z", "2024-01-01", "days", true)': "-0.5",
        'DATE_DIFF("2023-03-25T23:00:00Z", "2023-03-26T23:00:00Z", "hours", "Europe/Berlin")': "25",
    },
)
def date_diff(
    run: Run,
    date1: Any,
    date2: Any,
    unit: Any,
    as_float: Any = False,
    timezone1: Any = None,
    timezone2: Any = None,
) -> Any:
    """Return `date2` minus `date1` in a unit, truncated unless `as_float` is true.

    Months, quarters and years follow the calendar: one is complete on the same day of the month at the same time, or
    at the start of the next month if there is no such day. A fraction is a share of the one that has begun. With time
    zones, wall-clock times are compared; the second zone defaults to the first. `as_float` may be omitted before them.
    """
    if as_float.__class__ is str:
        as_float, timezone1, timezone2 = False, as_float, timezone1
    name = _unit(run, "DATE_DIFF", unit)
    if name is None:
        return None
    start = local_timestamp(run, "DATE_DIFF", date1, timezone1)
    end = (
        None
        if start is None
        else local_timestamp(run, "DATE_DIFF", date2, timezone1 if timezone2 is None else timezone2)
    )
    if end is None:
        return None
    if name not in _MONTHS:
        units = (end - start) / _LENGTHS[name]
        return units if to_bool(as_float) else math.trunc(units)
    whole, fraction = _periods(min(start, end), max(start, end), _MONTHS[name])
    return (whole + fraction if to_bool(as_float) else whole) * (-1 if end < start else 1)


def _periods(start: int, end: int, months: int) -> tuple[int, float]:
    """Return how many whole periods of some months lie between two times, and the share of the next."""
    first, last = fields_of(start), fields_of(end)

    def after(periods: int) -> int:
        month = first.month + periods * months
        return min(timestamp_of(first.year, month, *first[2:]), timestamp_of(first.year, month + 1))

    whole = (12 * (last.year - first.year) + last.month - first.month) // months
    whole -= after(whole) > end
    return whole, (end - after(whole)) / (after(whole + 1) - after(whole))


@function(
    "DATE_COMPARE",
    examples={
        'DATE_COMPARE("1985-04-04", "2015-04-04", "months", "days")': "true",
        'DATE_COMPARE("1985-04-04", "2015-04-04", "years", "days")': "false",
    },
)
def date_compare(
    run: Run,
    date1: Any,
    date2: Any,
    first_unit: Any,
    last_unit: Any = None,
    timezone1: Any = None,
    timezone2: Any = None,
) -> Any:
    """Return whether two dates are equal in one unit, or in all units from `first_unit` down to `last_unit`.

    With time zones, local dates are compared; the second zone defaults to the first.
    """
    first = _unit(run, "DATE_COMPARE", first_unit, _FIELDS)
    last = first if last_unit is None or first is None else _unit(run, "DATE_COMPARE", last_unit, _FIELDS)
    if last is None:
        return None
    compared = slice(_FIELDS.index(first), _FIELDS.index(last) + 1)
    if compared.start >= compared.stop:
        return warn_invalid(run, "DATE_COMPARE", f"the last unit ({last}) must not be larger than the first ({first})")
    one = local_timestamp(run, "DATE_COMPARE", date1, timezone1)
    two = (
        None
        if one is None
        else local_timestamp(run, "DATE_COMPARE", date2, timezone1 if timezone2 is None else timezone2)
    )
    return None if two is None else fields_of(one)[compared] == fields_of(two)[compared]


@function(
    "DATE_TRUNC",
    examples={
        'DATE_TRUNC("2017-02-03T04:05:06Z", "month")': '"2017-02-01T00:00:00.000Z"',
        'DATE_TRUNC("2017-02-03", "week")': '"2017-01-30T00:00:00.000Z"',
        'DATE_TRUNC("2023-03-25T23:00:00Z", "day", "Europe/Berlin")': '"2023-03-25T23:00:00.000Z"',
    },
)
def date_trunc(run: Run, date: Any, unit: Any, timezone: Any = None) -> Any:
    """Truncate a date to the start of its year, quarter, month, week, day, hour, minute or second.

    A week starts on Monday. With a time zone, the result is the instant at which that local period starts.
    """
    name = _unit(run, "DATE_TRUNC", unit)
    if name is None:
        return None
    if name in _MONTHS or name == "week":
        local = local_timestamp(run, "DATE_TRUNC", date, timezone)
        if local is None:
            return None
        if name == "week":
            begin = local - (local - _FIRST_MONDAY) % _LENGTHS[name]
        else:
            year, month = fields_of(local)[:2]
            begin = timestamp_of(year, month - (month - 1) % _MONTHS[name])
        return _format_local(run, "DATE_TRUNC", begin, timezone)
    return _round_down(run, "DATE_TRUNC", date, _LENGTHS[name], timezone)


@function(
    "DATE_ROUND",
    examples={'DATE_ROUND("2000-04-10T11:39:29Z", 15, "minutes")': '"2000-04-10T11:30:00.000Z"'},
)
def date_round(run: Run, date: Any, amount: Any, unit: Any, timezone: Any = None) -> Any:
    """Round a date down to a multiple of some days, hours or smaller units, counted from 1970."""
    name = _unit(run, "DATE_ROUND", unit, _FIELDS[2:])
    if name is None:
        return None
    if (amount.__class__ is not int and amount.__class__ is not float) or amount < 1 or amount != int(amount):
        return warn_invalid(run, "DATE_ROUND", "the amount must be a positive integer")
    return _round_down(run, "DATE_ROUND", date, int(amount) * _LENGTHS[name], timezone)


def _round_down(run: Run, function: str, date: Any, length: int, timezone: Any) -> Any:
    """Round a date down to a multiple of `length` milliseconds in local time."""
    local = local_timestamp(run, function, date, timezone)
    if local is None:
        return None
    if timezone is None or length <= HOUR:
        # The offset is constant within an hour; keeping it picks the right one of two repeated hours when DST ends.
        return _format_local(run, function, (parse_date(date) or 0) - local % length)
    return _format_local(run, function, local - local % length, timezone)


def _format_local(run: Run, function: str, local: int, timezone: str | None = None) -> Any:
    zone = None if timezone is None else zones.find(timezone)
    moment = local if zone is None else zones.to_utc(zone, local)
    return format_iso8601(moment) if TIMESTAMP_MIN <= moment <= TIMESTAMP_MAX else warn_out_of_range(run, function)
