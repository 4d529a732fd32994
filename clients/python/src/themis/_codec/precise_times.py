"""The encoding of times and durations (`spec/values`), and subclasses that keep their nanoseconds."""

from __future__ import annotations

import re
from datetime import UTC, datetime, time, timedelta
from fractions import Fraction
from typing import Any, Final, SupportsIndex

import msgspec

from themis._codec.standard_types import RealDateTypes

__all__ = ["duration_of", "encode_time", "plus_nanoseconds", "with_nanoseconds"]

_MICROSECOND: Final = timedelta(microseconds=1)
_MICROSECONDS_END: Final = len("2000-01-01T00:00:00.000000")
_FINE_DIGITS: Final = re.compile(r"(?<=\.\d{6})\d+")


class _Nanoseconds:
    """Copies and pickles keep them; arithmetic and `replace` drop them."""

    nanosecond = 0

    def __reduce_ex__(self, protocol: SupportsIndex) -> Any:
        return (*super().__reduce_ex__(protocol)[:2], vars(self))


class PreciseDatetime(_Nanoseconds, datetime):
    """A datetime that was stored with nanoseconds."""


class PreciseTime(_Nanoseconds, time):
    """A time of day that was stored with nanoseconds."""


class PreciseTimedelta(_Nanoseconds, timedelta):
    """A duration that was stored with nanoseconds."""


def encode_time(value: datetime | time | timedelta) -> str | msgspec.Raw | None:
    """Return the stored form, also of pandas' subclasses. Raises ValueError or OverflowError if there is none."""
    if value != value:  # NaT
        return None
    nanos: int = getattr(value, "nanosecond", 0) or getattr(value, "nanoseconds", 0)
    if isinstance(value, timedelta):
        total = ((value.days * 86_400 + value.seconds) * 10**6 + value.microseconds) * 1000 + nanos
        seconds, fraction = divmod(abs(total), 10**9)
        return msgspec.Raw(f"{'-' * (total < 0)}{seconds}.{fraction:09}".rstrip("0").rstrip("."))
    if isinstance(value, time):
        if value.tzinfo is not None:
            raise ValueError(f"the time of day {value} has a time zone: remove it, or use a datetime")
        return f"{value.isoformat('microseconds')}{nanos:03}" if nanos else value.isoformat()
    moment = RealDateTypes.DATETIME.combine(value.date(), value.timetz())
    zone = ""  # a naive datetime stays naive
    if moment.tzinfo is UTC or moment.utcoffset() is not None:
        moment, zone = moment.astimezone(UTC), "Z"
    text = moment.isoformat("T", "microseconds")[:_MICROSECONDS_END]
    return f"{text}{nanos:03}{zone}" if nanos or value.microsecond % 1000 else text[:-3] + zone


def duration_of(seconds: int | msgspec.Raw) -> timedelta:
    """Read a stored duration, rounded down to microseconds. Raises ValueError."""
    try:
        return timedelta(microseconds=_nanoseconds(seconds) // 1000)
    except OverflowError:
        raise ValueError("a duration must be shorter than a billion days") from None


def plus_nanoseconds(value: datetime | time | timedelta, nanos: int) -> Any:
    """Return a value with up to 999 more nanoseconds."""
    if not nanos:
        return value
    precise: _Nanoseconds
    if isinstance(value, timedelta):
        precise = PreciseTimedelta(value.days, value.seconds, value.microseconds)
    else:
        precise = (PreciseTime if isinstance(value, time) else PreciseDatetime).fromisoformat(value.isoformat())
    precise.nanosecond = nanos
    return precise


def with_nanoseconds(decoded: datetime | time | timedelta, stored: Any) -> Any:
    """Return a decoded value with the digits that its decoder has rounded, unless a validator has changed it."""
    precise: _Nanoseconds
    if isinstance(decoded, timedelta):
        if not isinstance(stored, msgspec.Raw):
            return decoded
        exact, nanos = duration_of(stored), _nanoseconds(stored) % 1000
        if abs(exact - decoded) > max(_MICROSECOND, abs(exact) / 10**15):  # pydantic reads it as a double
            return decoded
        if not nanos:
            return exact
        precise = PreciseTimedelta(exact.days, exact.seconds, exact.microseconds)
    else:
        digits = _FINE_DIGITS.search(stored) if isinstance(stored, str) else None
        if digits is None or not (nanos := int(digits[0][:3].ljust(3, "0"))):
            return decoded
        try:
            precise = (PreciseTime if isinstance(decoded, time) else PreciseDatetime).fromisoformat(stored)
            if decoded not in (precise, msgspec.convert(stored, decoded.__class__)):  # truncated, or rounded
                return decoded
        except ValueError:  # a format of the application
            return decoded
    precise.nanosecond = nanos
    return precise


def _nanoseconds(seconds: int | msgspec.Raw) -> int:
    return round(Fraction(msgspec.json.encode(seconds).decode()) * 10**9)
