"""Dates.

A date is an ISO 8601 string such as `"2014-05-07T14:19:09.522Z"` (the year alone suffices) or a number of milliseconds
since 1970. A time without an offset is in UTC. Time zones have IANA names: `"Europe/Berlin"`. The functions drop the
digits beyond milliseconds. A day that its month lacks, as in `"2026-02-31"`, is invalid. A comparison with a date that
they return [compares times](../develop/data-types.md#datetimes), whether the other operand is a string or a number.
"""

from __future__ import annotations

from typing import Any, Final

from themis_server.query.errors import Number
from themis_server.query.functions.arguments import to_integer, warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.functions.types import typename
from themis_server.query.run import Run
from themis_server.query.values import zones
from themis_server.query.values.calendar import (
    DAY,
    HOUR,
    MINUTE,
    SECOND,
    TIMESTAMP_MAX,
    TIMESTAMP_MIN,
    day_of,
    days_of_month,
    fields_of,
    format_iso8601,
    is_leap,
    parse_date,
    parse_date_string,
    timestamp_of,
    year_of,
)
from themis_server.query.values.casts import to_bool
from themis_server.query.values.dateformat import format_date
from themis_server.query.values.text_encodings import reject_text_timestamp
from themis_server.query.values.times import UNITS, milliseconds_of, time_of
from themis_server.storage.time_keys import is_time

_YEAR_MAX: Final = 9999
_EXCERPT_MAX: Final = 40
"""The most characters of an invalid date that a warning quotes."""


def zone_of(run: Run, function: str, timezone: Any) -> Any:
    """Return a time zone; warns and returns None if there is none of that name."""
    zone = zones.find(timezone) if timezone.__class__ is str else None
    return (
        warn_invalid(
            run, function, "unknown time zone; DATE_TIMEZONES() lists the valid names", Number.INVALID_DATE_VALUE
        )
        if zone is None
        else zone
    )


def local_timestamp(run: Run, function: str, date: Any, timezone: Any) -> Any:
    """Return a date's local timestamp in a time zone (default UTC); warns and returns None if invalid."""
    moment = parse_date(date)
    if moment is None:
        return warn_invalid_date(run, function, date)
    if timezone is None:
        return moment
    zone = zone_of(run, function, timezone)
    if zone is None:
        return None
    local = moment + zones.offset_at(zone, moment)
    return local if TIMESTAMP_MIN <= local <= TIMESTAMP_MAX else warn_out_of_range(run, function)


def warn_invalid_date(run: Run, function: str, value: Any) -> Any:
    """Warn that a value is not a valid date; returns null."""
    excerpt = f'"{value[:_EXCERPT_MAX]}"' if value.__class__ is str else typename(run, value)
    return warn_invalid(
        run, function, f"{excerpt} is not a valid date in the years 0 to 9999", Number.INVALID_DATE_VALUE
    )


def warn_out_of_range(run: Run, function: str) -> Any:
    """Warn that a computed date is out of range; returns null."""
    return warn_invalid(run, function, "the result is outside the years 0 to 9999", Number.INVALID_DATE_VALUE)


@function("DATE_NOW", pure=False, examples={'DATE_NOW() > DATE_TIMESTAMP("2020")': "true"})
def date_now(run: Run) -> Any:
    """Return the query's start time in milliseconds since 1970; constant within a query."""
    return run.now_ms


@function(
    "DATE_TIMESTAMP",
    examples={
        'DATE_TIMESTAMP("2014-05-07T14:19:09.522Z")': "1399472349522",
        "DATE_TIMESTAMP(2014, 5, 7, 14, 19, 9, 522)": "1399472349522",
    },
)
def date_timestamp(
    run: Run,
    date_or_year: Any,
    month: Any = None,
    day: Any = None,
    hour: Any = None,
    minute: Any = None,
    second: Any = None,
    millisecond: Any = None,
) -> Any:
    """Return a date as milliseconds since 1970.

    Accepts a date or its components; a component that overflows carries into the next larger one.
    """
    return _timestamp_from(run, "DATE_TIMESTAMP", date_or_year, (month, day, hour, minute, second, millisecond))


@function(
    "DATE_ISO8601",
    examples={
        'DATE_ISO8601("2014-5-7 16:19:09+02:00")': '"2014-05-07T14:19:09.000Z"',
        "DATE_ISO8601(1399472349522)": '"2014-05-07T14:19:09.522Z"',
        "DATE_ISO8601(2016, 2, 30)": '"2016-03-01T00:00:00.000Z"',
    },
)
def date_iso8601(
    run: Run,
    date_or_year: Any,
    month: Any = None,
    day: Any = None,
    hour: Any = None,
    minute: Any = None,
    second: Any = None,
    millisecond: Any = None,
) -> Any:
    """Return a date as an ISO 8601 string in UTC with milliseconds.

    Accepts a date or its components; a component that overflows carries into the next larger one.
    """
    moment = _timestamp_from(run, "DATE_ISO8601", date_or_year, (month, day, hour, minute, second, millisecond))
    return None if moment is None else format_iso8601(moment)


def _timestamp_from(run: Run, function: str, date_or_year: Any, parts: tuple[Any, ...]) -> Any:
    """Return the timestamp of a date or of its parts."""
    if not any(part is not None for part in parts):
        moment = parse_date(date_or_year)
        return warn_invalid_date(run, function, date_or_year) if moment is None else moment
    if parts[0] is None or parts[1] is None:
        return warn_invalid(run, function, "a year must be followed by a month and a day")
    year, *others = [to_integer(part) for part in (date_or_year, *parts)]
    if min(year, *others) < 0 or year > _YEAR_MAX:
        return warn_invalid(
            run,
            function,
            f"date components must not be negative, and the year at most {_YEAR_MAX}",
            Number.INVALID_DATE_VALUE,
        )
    moment = timestamp_of(year, *others)
    return moment if TIMESTAMP_MIN <= moment <= TIMESTAMP_MAX else warn_out_of_range(run, function)


@function(
    "TO_TIME",
    examples={"TO_TIME(0.5)": '"1970-01-01T00:00:00.0005Z"', 'TO_TIME(60, "s")': '"1970-01-01T00:01:00.000Z"'},
)
def to_time(run: Run, value: Any, unit: Any = "ms") -> Any:
    """Convert a number of `"ms"`, `"s"`, `"us"` or `"ns"` since 1970 to a time with all its digits.

    An array is converted element by element. Other values stay as they are, but a number in a string fails the query.
    A comparison with a date function or with the time of a point implies it.
    """
    if (kind := value.__class__) is str:
        if value.isdigit() and run.checks_encodings:
            reject_text_timestamp(value)
        return value
    if kind is list:
        return [one if one.__class__ is list else to_time(run, one, unit) for one in value]
    if unit.__class__ is not str or unit not in UNITS:
        return warn_invalid(run, "TO_TIME", f"the unit must be one of {', '.join(UNITS)}")
    return time_of(value, unit) if kind is int or kind is float else value


@function("TIME_SPELLINGS", examples={'TIME_SPELLINGS(["1970-01-02"])': '["1970-01-02", 86400000]'})
def time_spellings(run: Run, times: Any) -> list[Any]:
    """Return the values of an array, and its times also as milliseconds: what an index is asked for."""
    values = times if times.__class__ is list else []
    return [*values, *[milliseconds_of(one) for one in values if is_time(one)]]


@function("IS_DATESTRING", examples={'IS_DATESTRING("2015-10")': "true", 'IS_DATESTRING("10/2015")': "false"})
def is_datestring(run: Run, value: Any) -> Any:
    """Return whether a value is a string that the date functions accept."""
    return value.__class__ is str and parse_date_string(value) is not None


@function("DATE_YEAR", examples={'DATE_YEAR("2020-08-29")': "2020"})
def date_year(run: Run, date: Any, timezone: Any = None) -> Any:
    """Return the year of a date."""
    local = local_timestamp(run, "DATE_YEAR", date, timezone)
    return None if local is None else year_of(local)


@function("DATE_MONTH", examples={'DATE_MONTH("2020-08-29")': "8"})
def date_month(run: Run, date: Any, timezone: Any = None) -> Any:
    """Return the month of a date, 1 to 12."""
    local = local_timestamp(run, "DATE_MONTH", date, timezone)
    return None if local is None else day_of(local)[0].month


@function(
    "DATE_DAY",
    examples={'DATE_DAY("2020-08-29")': "29", 'DATE_DAY("2023-12-31T23:00:00.000Z", "Europe/Berlin")': "1"},
)
def date_day(run: Run, date: Any, timezone: Any = None) -> Any:
    """Return the day of the month of a date."""
    local = local_timestamp(run, "DATE_DAY", date, timezone)
    return None if local is None else day_of(local)[0].day


@function("DATE_HOUR", examples={'DATE_HOUR("2020-08-29T16:30:05.123Z", "Europe/Berlin")': "18"})
def date_hour(run: Run, date: Any, timezone: Any = None) -> Any:
    """Return the hour of a date."""
    local = local_timestamp(run, "DATE_HOUR", date, timezone)
    return None if local is None else local % DAY // HOUR


@function("DATE_MINUTE", examples={'DATE_MINUTE("2020-08-29T16:30:05.123Z")': "30"})
def date_minute(run: Run, date: Any) -> Any:
    """Return the minute of a date."""
    moment = parse_date(date)
    return warn_invalid_date(run, "DATE_MINUTE", date) if moment is None else moment % HOUR // MINUTE


@function("DATE_SECOND", examples={'DATE_SECOND("2020-08-29T16:30:05.123Z")': "5"})
def date_second(run: Run, date: Any) -> Any:
    """Return the second of a date."""
    moment = parse_date(date)
    return warn_invalid_date(run, "DATE_SECOND", date) if moment is None else moment % MINUTE // SECOND


@function("DATE_MILLISECOND", examples={'DATE_MILLISECOND("2020-08-29T16:30:05.123Z")': "123"})
def date_millisecond(run: Run, date: Any) -> Any:
    """Return the millisecond of a date."""
    moment = parse_date(date)
    return warn_invalid_date(run, "DATE_MILLISECOND", date) if moment is None else moment % SECOND


@function("DATE_DAYOFWEEK", examples={'DATE_DAYOFWEEK("2020-08-29")': "6"})
def date_dayofweek(run: Run, date: Any, timezone: Any = None) -> Any:
    """Return the day of the week of a date: 0 is Sunday, 6 is Saturday."""
    local = local_timestamp(run, "DATE_DAYOFWEEK", date, timezone)
    return None if local is None else day_of(local)[0].isoweekday() % 7


@function("DATE_DAYOFYEAR", examples={'DATE_DAYOFYEAR("2020-08-29")': "242"})
def date_dayofyear(run: Run, date: Any, timezone: Any = None) -> Any:
    """Return the day of the year of a date, 1 to 366."""
    local = local_timestamp(run, "DATE_DAYOFYEAR", date, timezone)
    return None if local is None else day_of(local)[0].timetuple().tm_yday


@function("DATE_ISOWEEK", examples={'DATE_ISOWEEK("2020-08-29")': "35"})
def date_isoweek(run: Run, date: Any) -> Any:
    """Return the ISO 8601 week of a date, 1 to 53. Weeks start on Monday; week 1 contains January 4."""
    moment = parse_date(date)
    return warn_invalid_date(run, "DATE_ISOWEEK", date) if moment is None else day_of(moment)[0].isocalendar().week


@function("DATE_ISOWEEKYEAR", examples={'DATE_ISOWEEKYEAR("2019-12-30")': "{week: 1, year: 2020}"})
def date_isoweekyear(run: Run, date: Any) -> Any:
    """Return the week of a date by ISO 8601, and the year that this week belongs to."""
    moment = parse_date(date)
    if moment is None:
        return warn_invalid_date(run, "DATE_ISOWEEKYEAR", date)
    day, later = day_of(moment)
    year, week, _ = day.isocalendar()
    return {"week": week, "year": year - later}


@function("DATE_LEAPYEAR", examples={'DATE_LEAPYEAR("2020-01-01")': "true", 'DATE_LEAPYEAR("1900")': "false"})
def date_leapyear(run: Run, date: Any, timezone: Any = None) -> Any:
    """Return whether a date is in a leap year."""
    local = local_timestamp(run, "DATE_LEAPYEAR", date, timezone)
    return None if local is None else is_leap(year_of(local))


@function("DATE_QUARTER", examples={'DATE_QUARTER("2020-08-29")': "3"})
def date_quarter(run: Run, date: Any, timezone: Any = None) -> Any:
    """Return the quarter of a date, 1 to 4."""
    local = local_timestamp(run, "DATE_QUARTER", date, timezone)
    return None if local is None else (day_of(local)[0].month + 2) // 3


@function("DATE_DAYS_IN_MONTH", examples={'DATE_DAYS_IN_MONTH("2020-02-01")': "29"})
def date_days_in_month(run: Run, date: Any, timezone: Any = None) -> Any:
    """Return how many days the month of a date has."""
    local = local_timestamp(run, "DATE_DAYS_IN_MONTH", date, timezone)
    return None if local is None else days_of_month(*fields_of(local)[:2])


@function(
    "DATE_FORMAT",
    examples={
        'DATE_FORMAT("2015-09-18T15:30:49Z", "%dd.%mm.%yyyy %hh:%ii:%ss,%fff")': '"18.09.2015 15:30:49,000"',
        'DATE_FORMAT("2015-09-18", "%wwww, %d %mmmm, week %k")': '"Friday, 18 September, week 38"',
    },
)
def date_format(run: Run, date: Any, format: Any, timezone: Any = None) -> Any:
    """Format a date with placeholders.

    | placeholder | result |
    |---|---|
    | `%yyyy` `%yy` `%yyyyyy` `%y` | the year: 2015, 15, +002015, and without leading zeros |
    | `%mm` `%m` `%mmm` `%mmmm` | the month: 09, 9, Sep, September |
    | `%dd` `%d` `%xxx` `%x` | the day of the month and of the year, with and without leading zeros |
    | `%hh` `%ii` `%ss` `%fff` | hour, minute, second, millisecond; a single letter omits leading zeros |
    | `%w` `%www` `%wwww` | the day of the week: 5, Fri, Friday |
    | `%kk` `%k` `%q` `%l` `%a` | the week, the quarter, 1 in leap years, the days in the month |
    | `%t` `%z` | the whole date as a number, and as DATE_ISO8601 formats it |
    | `%%` `%&` | a percent sign, and nothing: `%m%&month` |
    """
    if format.__class__ is not str:
        return warn_invalid(run, "DATE_FORMAT", "the format must be a string")
    local = local_timestamp(run, "DATE_FORMAT", date, timezone)
    return None if local is None else format_date(format, local, parse_date(date) or 0)


@function(
    "DATE_UTCTOLOCAL",
    examples={'DATE_UTCTOLOCAL("2020-03-15T00:00:00.000Z", "Europe/Berlin")': '"2020-03-15T01:00:00.000"'},
)
def date_utctolocal(run: Run, date: Any, timezone: Any, with_details: Any = False) -> Any:
    """Convert a UTC date to the local time of a time zone.

    `with_details` adds the UTC offset and the period in which it applies.
    """
    moment = parse_date(date)
    if moment is None:
        return warn_invalid_date(run, "DATE_UTCTOLOCAL", date)
    zone = zone_of(run, "DATE_UTCTOLOCAL", timezone)
    if zone is None:
        return None
    local = moment + zones.offset_at(zone, moment)
    if not TIMESTAMP_MIN <= local <= TIMESTAMP_MAX:
        return warn_out_of_range(run, "DATE_UTCTOLOCAL")
    formatted = format_iso8601(local)[:-1]
    return {"local": formatted, **_details(zone, moment)} if to_bool(with_details) else formatted


@function(
    "DATE_LOCALTOUTC",
    examples={'DATE_LOCALTOUTC("2020-03-15T01:00:00.000", "Europe/Berlin")': '"2020-03-15T00:00:00.000Z"'},
)
def date_localtoutc(run: Run, date: Any, timezone: Any, with_details: Any = False) -> Any:
    """Convert a local time of a time zone to UTC; `with_details` is as for DATE_UTCTOLOCAL.

    An ambiguous time gives the earlier instant; a skipped time uses the offset from before the transition.
    """
    local = parse_date(date)
    if local is None:
        return warn_invalid_date(run, "DATE_LOCALTOUTC", date)
    zone = zone_of(run, "DATE_LOCALTOUTC", timezone)
    if zone is None:
        return None
    moment = zones.to_utc(zone, local)
    if not TIMESTAMP_MIN <= moment <= TIMESTAMP_MAX:
        return warn_out_of_range(run, "DATE_LOCALTOUTC")
    return (
        {"utc": format_iso8601(moment), **_details(zone, moment)} if to_bool(with_details) else format_iso8601(moment)
    )


def _details(zone: Any, moment: int) -> dict[str, Any]:
    period = zones.period_at(zone, moment)
    return {
        "tzdb": zones.VERSION,
        "zoneInfo": {
            "name": period.name,
            "begin": None if period.begin is None else format_iso8601(period.begin),
            "end": None if period.end is None or period.end > TIMESTAMP_MAX else format_iso8601(period.end),
            "dst": period.is_dst,
            "offset": period.offset_ms // SECOND,
        },
    }


@function("DATE_TIMEZONE", examples={"DATE_TIMEZONE()": '"Etc/UTC"'})
def date_timezone(run: Run) -> Any:
    """Return the default time zone: Etc/UTC on every node."""
    return "Etc/UTC"


@function("DATE_TIMEZONES", examples={'"Europe/Berlin" IN DATE_TIMEZONES()': "true"})
def date_timezones(run: Run) -> Any:
    """Return the names of all time zones."""
    return list(zones.names())
