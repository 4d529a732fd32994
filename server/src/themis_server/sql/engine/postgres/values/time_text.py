"""Reads and writes times and intervals as PostgreSQL does with its default styles."""

from __future__ import annotations

import re
from datetime import date
from fractions import Fraction
from typing import Final, NamedTuple

from themis_server.sql.engine.postgres.values.errors import Refused, excerpt, require, unsupported
from themis_server.sql.engine.postgres.values.runtime import add_macros, helper

SECOND: Final = 1_000_000
MINUTE: Final = 60 * SECOND
HOUR: Final = 60 * MINUTE
DAY: Final = 24 * HOUR
_AREAS: Final = "Africa|America|Antarctica|Arctic|Asia|Atlantic|Australia|Europe|Indian|Pacific|Etc|US|Canada"
ZONE: Final = rf"(?i:UTC|GMT|Z|(?:{_AREAS})/(?:GMT[+-]\d\d?|[a-z_/-]+))"
"""The zones that both engines read alike. To ICU, BST is Bangladesh."""
ZONE_REMEDY: Final = "name a zone such as Europe/London, or UTC"

_EPOCH: Final = date(1970, 1, 1).toordinal()
_ERA_DAYS: Final = 146_097
"""The calendar repeats after 400 years."""
_CLOCK: Final = r"(?P<hour>\d\d?):(?P<minute>\d\d?)(:(?P<second>\d\d?)(?P<fraction>\.\d{1,20})?)?( ?(?P<half>[AP]M))?"
_OFFSET: Final = r"(?P<sign>[+-])(?P<hours>\d\d?)(:?(?P<minutes>[0-5]\d)(:(?P<seconds>[0-5]\d))?)?"
_ANY_ZONE: Final = rf"( *({_OFFSET}|(?P<zone>{ZONE})))?"
_TIME: Final = re.compile(rf"(\d{{4}}-\d\d-\d\d )?{_CLOCK}( *({_OFFSET}|Z|UTC))?", re.A | re.I)
_DATE: Final = r"(?P<year>\d{4,6}(?=[-/])|\d{4})(?P<mark>[-/]?)(?P<month>\d\d|\b\d)(?P=mark)(?P<day>\d\d|\b\d)"
_MOMENT: Final = re.compile(rf"{_DATE}((T| +){_CLOCK}|(?!-)){_ANY_ZONE}( +(?P<era>BC|AD))?", re.A | re.I)

_UNITS: Final = {
    "millennium": "millennium millennia millenniums mil mils",
    "century": "century centuries cent c",
    "decade": "decade decades dec decs",
    "year": "year years y yr yrs",
    "quarter": "quarter qtr",
    "month": "month months mon mons",
    "week": "week weeks w",
    "day": "day days d",
    "hour": "hour hours h hr hrs",
    "minute": "minute minutes min mins m",
    "second": "second seconds sec secs s",
    "milliseconds": "millisecond milliseconds msec msecs ms",
    "microseconds": "microsecond microseconds usec usecs us",
}
UNITS: Final = {spelling: unit for unit, spellings in _UNITS.items() for spelling in spellings.split()}
MONTHS_IN: Final = {"millennium": 12_000, "century": 1200, "decade": 120, "year": 12, "quarter": 3, "month": 1}
MICROSECONDS_IN: Final = {"hour": HOUR, "minute": MINUTE, "second": SECOND, "milliseconds": 1000, "microseconds": 1}
_AMOUNT: Final = r"[+-]?(?:\d{1,20}(?:\.\d{0,20})?|\.\d{1,20})"
_INTERVAL_PART: Final = re.compile(
    r"(?:(?P<sign>[+-]?)(?:(?P<clock>\d{1,12}:[0-5]?\d(?::[0-5]?\d(?:\.\d{1,20})?)?)|(?P<months>\d{1,10}-(?:1[01]|0?\d)))"
    rf"(?: +|$)|(?P<amount>{_AMOUNT}) *(?:(?P<unit>[a-z]+)(?:,? +|$|(?<=[dhms])(?=\d))|(?<= )(?=[+-]?\d+:)|$))",
    re.A,
)
_ISO_UNITS: Final = ("year", "month", "week", "day", "hour", "minute", "second")
_ISO_INTERVAL: Final = re.compile(
    "P(?=.)(?:(#)Y)?(?:(#)M)?(?:(#)W)?(?:(#)D)?(?:T(?=.)(?:(#)H)?(?:(#)M)?(?:(#)S)?)?".replace(
        "#", r"-?\d{1,12}(?:\.\d{1,6})?"
    ),
    re.A,
)

add_macros("""
pg_months(i) = year(i) * 12 + month(i)
pg_clock(i) = (hour(i) * 60 + minute(i)) * 60000000 + microsecond(i)
pg_parts(i) = CASE WHEN i IS NOT NULL THEN [pg_months(i), day(i), pg_clock(i)] END
pg_interval(months, days, micros) =
    to_months(months::INTEGER) + to_days(days::INTEGER) + to_microseconds(micros::BIGINT)
pg_from_parts(parts) = invoke(lambda p: pg_interval(p[1], p[2], p[3]), parts)
pg_offset(t) = epoch_us(t::TIMESTAMP) - epoch_us(t)
""")


class Moment(NamedTuple):
    """A date and a time as written."""

    days: int
    """Since 1970."""
    clock: int
    """In microseconds."""
    zone: str | int | None
    """A name, or microseconds east of Greenwich."""


def days_of(year: int, month: int, day: int) -> int:
    """Return the days since 1970 of a date. The year 0 is 1 BC."""
    eras, rest = divmod(year - 1, 400)
    try:
        return date(rest + 1, month, day).toordinal() - _EPOCH + eras * _ERA_DAYS
    except (ValueError, OverflowError):
        raise Refused(f"date field value out of range: {year}-{month:02}-{day:02}", "22008") from None


def date_text(days: int) -> str:
    """Return a date as DuckDB spells it, from its days since 1970."""
    eras, rest = divmod(days + _EPOCH - 1, _ERA_DAYS)
    day = date.fromordinal(rest + 1)
    year = day.year + 400 * eras
    return f"{year if year > 0 else 1 - year:04}-{day.month:02}-{day.day:02}{'' if year > 0 else ' (BC)'}"


def read_moment(text: str, name: str) -> Moment:
    """Read a date or a timestamp in ISO 8601."""
    if not (found := _MOMENT.fullmatch("1970-01-01Z" if text.lower() == "epoch" else text)):
        raise _unreadable(text, name, "2026-01-31 13:45:00+01, and zones such as Europe/London")
    if not (year := int(found["year"])):
        raise Refused(f"date/time field value out of range: {excerpt(text)}", "22008")
    is_bc = (found["era"] or "").upper() == "BC"
    days = days_of(1 - year if is_bc else year, int(found["month"]), int(found["day"]))
    if not days_of(-4713, 11, 24) <= days < days_of(294_000, 1, 1):
        raise Refused(f"{name} out of range: {excerpt(text)}", "22008")
    zone = found["zone"]
    return Moment(days, _clock(found), _offset(found) if zone is None else zone if "/" in zone else 0)


def read_time(text: str) -> int:
    """Read a time of day, as microseconds."""
    if not (found := _TIME.fullmatch(text)):
        raise _unreadable(text, "time", "13:45:00")
    if found[1]:
        read_moment(found[1].strip(), "date")
    _offset(found)
    return _clock(found)


def _unreadable(text: str, name: str, example: str) -> Refused:
    if re.search(r"(?i)\d|now|today|tomorrow|yesterday|allballs", text):
        return unsupported(f"{excerpt(text)} as {name}", f"write it as in {example}")
    return Refused(f"invalid input syntax for type {name}: {excerpt(text)}", "22007")


def _clock(found: re.Match[str]) -> int:
    hour, minute, second = (int(found[part] or 0) for part in ("hour", "minute", "second"))
    is_valid = minute < 60 and second <= 60 and (hour <= 12 or not found["half"])
    if found["half"]:
        hour = hour % 12 + 12 * (found["half"].upper() == "PM")
    clock = hour * HOUR + minute * MINUTE + second * SECOND + round(float(found["fraction"] or 0) * SECOND)
    if not is_valid or clock > DAY:
        raise Refused(f"date/time field value out of range: {excerpt(found[0])}", "22008")
    return clock


def _offset(found: re.Match[str]) -> int | None:
    if not found["sign"]:
        return None
    if int(found["hours"]) > 15:
        raise Refused(f"time zone displacement out of range: {excerpt(found[0])}", "22009")
    size = int(found["hours"]) * HOUR + int(found["minutes"] or 0) * MINUTE + int(found["seconds"] or 0) * SECOND
    return -size if found["sign"] == "-" else size


def read_interval(text: str) -> list[int]:
    """Read an interval, as months, days and microseconds."""
    if found := _ISO_INTERVAL.fullmatch(text):
        amounts = [(unit, Fraction(one)) for unit, one in zip(_ISO_UNITS, found.groups(), strict=True) if one]
    else:
        amounts = _amounts(text)
    if not amounts or len(dict(amounts)) < len(amounts) or "quarter" in dict(amounts):
        raise Refused(f"invalid input syntax for type interval: {excerpt(text)}", "22007")
    months = days = micros = 0
    for unit, amount in amounts:  # a fraction spills into the smaller units
        if unit in MICROSECONDS_IN:
            micros += _rounded(amount * MICROSECONDS_IN[unit])
        elif unit in MONTHS_IN and unit != "month":
            months += round(amount * MONTHS_IN[unit])
        else:
            months += int(amount) if unit == "month" else 0
            in_days = (amount - int(amount)) * 30 if unit == "month" else amount * (7 if unit == "week" else 1)
            days, micros = days + int(in_days), micros + _rounded((in_days - int(in_days)) * DAY)
    return checked_interval(months, days, micros)


def _rounded(micros: Fraction) -> int:
    require(micros.denominator != 2, "half a microsecond", "round it")
    return round(micros)


def _amounts(text: str) -> list[tuple[str, Fraction]]:
    words, at = text.lower().removeprefix("@").removesuffix(" ago").strip(), 0
    words = re.sub(r"(?<![^ ])([+-]) +(?=\d)", r"\1", words)  # as in 1 month - 1 day
    amounts: list[tuple[str, Fraction]] = []
    while at < len(words):
        if not (found := _INTERVAL_PART.match(words, at)) or (found["unit"] or "s") not in UNITS:
            raise _unreadable(text, "interval", "1 year 2 months 3 days 04:05:06")
        at, sign = found.end(), -1 if found["sign"] == "-" else 1
        if found["clock"]:
            sizes = [sign * Fraction(one) for one in f"{found['clock']}:0:0:0".split(":")]
            amounts += zip(MICROSECONDS_IN, sizes, strict=False)
        elif found["months"]:
            years, months = map(int, found["months"].split("-"))
            amounts.append(("month", Fraction(sign * (years * 12 + months))))
        else:
            unit, amount = UNITS[found["unit"] or ("d" if at < len(words) else "s")], Fraction(found["amount"])
            amounts.append((unit, amount))
            if unit == "second" and amount.denominator > 1:  # then these may not be named again
                amounts += [("milliseconds", Fraction(0)), ("microseconds", Fraction(0))]
    return [(unit, -amount if text.lower().endswith(" ago") else amount) for unit, amount in amounts]


def checked_interval(months: int, days: int, micros: int) -> list[int]:
    """Return the parts of an interval, if they fit."""
    if not (-(2**31) <= months < 2**31 and -(2**31) <= days < 2**31 and abs(micros) < 2**63):
        raise Refused("interval out of range", "22008")
    return [months, days, micros]


def split(amount: int, size: int) -> tuple[int, int]:
    """Return a quotient that is rounded toward zero, and the remainder."""
    whole = abs(amount) // size * (-1 if amount < 0 else 1)
    return whole, amount - whole * size


def clock_text(micros: int) -> str:
    """Return a time of day, or the length of one."""
    text = f"{micros // HOUR:02}:{micros // MINUTE % 60:02}:{micros // SECOND % 60:02}.{micros % SECOND:06}"
    return text.rstrip("0").removesuffix(".")


@helper("BIGINT[]", "VARCHAR")
def _interval_text(parts: list[int]) -> str:
    months, days, micros = parts
    words, follows_negative = [], False
    for amount, unit in zip((*split(months, 12), days), ("year", "mon", "day"), strict=True):
        if amount:
            words.append(f"{'+' if follows_negative and amount > 0 else ''}{amount} {unit}{'' if amount == 1 else 's'}")
            follows_negative = amount < 0
    if micros or not words:
        words.append(("-" if micros < 0 else "+" if follows_negative else "") + clock_text(abs(micros)))
    return " ".join(words)


@helper("BIGINT", "VARCHAR")
def _offset_text(micros: int) -> str:
    return ("-" if micros < 0 else "+") + clock_text(abs(micros)).removesuffix(":00").removesuffix(":00")
