"""Reads an interval in the spellings of PostgreSQL, as the number of seconds by which that compares it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from decimal import Context, Decimal, localcontext
from typing import Final

ALL_INTERVALS: Final = ("-99999999999 days", "99999999999 days")
"""The bounds by which a filter tests whether an attribute of any type is an interval.

Not in ISO 8601, since comparing such a duration with a number is an error.
"""

_DAY_S: Final = 86_400
_MONTH_S: Final = 30 * _DAY_S
_YEAR_S: Final = 12 * _MONTH_S
_UNITS_S: Final = {
    name: Decimal(seconds)
    for names, seconds in {
        "us usec usecs usecond useconds microsecond microseconds": "0.000001",
        "ms msec msecs msecond mseconds millisecond milliseconds": "0.001",
        "s sec secs second seconds": "1",
        "m min mins minute minutes": "60",
        "h hr hrs hour hours": "3600",
        "d day days": str(_DAY_S),
        "w week weeks": str(7 * _DAY_S),
        "mon mons month months": str(_MONTH_S),
        "y yr yrs year years": str(_YEAR_S),
        "dec decs decade decades": str(10 * _YEAR_S),
        "c cent century centuries": str(100 * _YEAR_S),
        "mil mils millennium millennia": str(1000 * _YEAR_S),
    }.items()
    for name in names.split()
}
_LENGTH_MAX: Final = 200
_EXACT: Final = Context(prec=60)
_NUMBER: Final = r"(?:\d{1,20}(?:\.\d{0,20})?|\.\d{1,20})"
_ISO_UNITS: Final = ("y", "mon", "w", "d", "h", "m", "s")
_ISO_DATE, _ISO_TIME = ["".join([rf"(?:(-?{_NUMBER}){unit})?" for unit in units]) for units in ("YMWD", "HMS")]
_ISO: Final = re.compile(rf"-?P(?=.){_ISO_DATE}(?:T(?=.){_ISO_TIME})?", re.ASCII)
_ISO_ALTERNATIVE: Final = re.compile(rf"P(\d{{4}})-(\d\d)-()(\d\d)(?:T(\d\d):(\d\d):({_NUMBER}))?", re.ASCII)
_FIELD: Final = re.compile(
    r"(?P<sign>[+-]?) *(?:"
    r"(?P<first>\d{1,12}):(?P<second>[0-5]?\d)(?::(?P<third>[0-5]?\d|60))?(?P<fraction>\.\d{0,20})?"
    r"|(?P<years>\d{1,9})-(?P<months>0?\d|1[01])"
    rf"|(?P<count>{_NUMBER})(?: *(?P<unit>[a-z]+))?"
    r")(?:[ ,]+|$|(?<=[a-z])(?=\d))",
    re.ASCII,
)


def interval_seconds(text: str) -> Decimal | None:
    """Return the length of an interval, with months of 30 days and years of 12 months; None for any other text."""
    if len(text) > _LENGTH_MAX:
        return None
    with localcontext(_EXACT):
        if iso := _ISO.fullmatch(text := text.strip()) or _ISO_ALTERNATIVE.fullmatch(text):
            parts = zip(iso.groups(), _ISO_UNITS, strict=True)
            total = sum([_seconds(count, _UNITS_S[unit]) for count, unit in parts if count], Decimal())
            return -total if text[0] == "-" else total
        fields = text.lower().removeprefix("@").lstrip()
        try:
            lengths = list(_lengths(fields.removesuffix(" ago")))
        except ValueError:
            return None
        total = sum(lengths, Decimal())
        return None if not lengths else -total if fields.endswith(" ago") else total


def _lengths(fields: str) -> Iterator[Decimal]:
    """Yield the seconds of each field, such as `2 days`, `1-6` or `04:05:06`; raises `ValueError`."""
    at = 0
    while at < len(fields):
        if (field := _FIELD.match(fields, at)) is None:
            raise ValueError(fields)
        at = field.end()
        if field["first"]:
            length = _clock_seconds(field["first"], field["second"], field["third"], field["fraction"])
        elif field["years"]:
            length = Decimal(int(field["years"]) * _YEAR_S + int(field["months"]) * _MONTH_S)
        else:
            # Without a unit it is seconds at the end, and days before a time.
            following = _FIELD.match(fields, at)
            unit = field["unit"] or ("s" if at == len(fields) else "d" if following and following["first"] else "")
            if unit not in _UNITS_S:
                raise ValueError(fields)
            length = _seconds(field["count"], _UNITS_S[unit])
        yield -length if field["sign"] == "-" else length


def _clock_seconds(first: str, second: str, third: str | None, fraction: str | None) -> Decimal:
    """Two fields are hours and minutes, unless they have a fraction."""
    hours, minutes, seconds = ("0", first, second) if fraction and not third else (first, second, third or "0")
    return int(hours) * 3600 + int(minutes) * 60 + Decimal(seconds + (fraction or ""))


def _seconds(count: str, unit_s: Decimal) -> Decimal:
    """A fraction of a year is rounded to months."""
    seconds = Decimal(count) * unit_s
    return (seconds / _MONTH_S).to_integral_value() * _MONTH_S if unit_s >= _YEAR_S else seconds
