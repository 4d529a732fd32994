"""IANA time zones from the tzdata package, so that all nodes agree regardless of their operating system.

Timestamps are milliseconds since 1970 in UTC; local timestamps count wall-clock time in the same way.
"""

from __future__ import annotations

import struct
from bisect import bisect_right
from datetime import datetime, timedelta
from functools import lru_cache
from importlib.resources import files
from typing import Final, NamedTuple
from zoneinfo import ZoneInfo

from tzdata import IANA_VERSION as VERSION  # type: ignore[import-untyped]

__all__ = ["VERSION", "OffsetPeriod", "find", "names", "offset_at", "period_at", "to_utc"]

_CYCLE_MS: Final = 146_097 * 86_400_000
"""400 years, after which weekdays, and so time zone rules, repeat."""
_FIRST_MS: Final = -62_135_596_800_000 + _CYCLE_MS
_LAST_MS: Final = 253_402_300_800_000 - _CYCLE_MS
"""Within these bounds, all calculations here stay in the range of Python's datetime."""
_WEEK_MS: Final = 7 * 86_400_000
_WEEKS_OF_A_YEAR: Final = 54


class OffsetPeriod(NamedTuple):
    """A period with a constant UTC offset; `begin` or `end` is None if it is unbounded."""

    name: str
    offset_ms: int
    is_dst: bool
    begin: int | None
    end: int | None


@lru_cache(1)
def names() -> tuple[str, ...]:
    """Return the names of all time zones in order."""
    return tuple(sorted(files("tzdata").joinpath("zones").read_text().split()))


@lru_cache(1024)
def find(name: str) -> ZoneInfo | None:
    """Return a time zone by its name, None if there is none."""
    if name not in names():
        return None
    with files("tzdata.zoneinfo").joinpath(name).open("rb") as file:
        return ZoneInfo.from_file(file, key=name)


def offset_at(zone: ZoneInfo, moment: int) -> int:
    """Return by how many milliseconds local time was ahead of UTC at a timestamp."""
    return _ms(_local(zone, moment).utcoffset())


def to_utc(zone: ZoneInfo, local: int) -> int:
    """Convert a local timestamp to UTC.

    An ambiguous time gives the earlier instant; a skipped time uses the offset from before the transition.
    """
    return local - _ms((datetime(1970, 1, 1, tzinfo=zone) + timedelta(0, _inside(local) // 1000)).utcoffset())


def period_at(zone: ZoneInfo, moment: int) -> OffsetPeriod:
    """Return the period of constant offset that contains a timestamp."""
    local = _local(zone, moment)
    changes = _transitions(zone.key)
    at = bisect_right(changes, moment)
    begin = changes[at - 1] if at else None
    if at < len(changes):
        end: int | None = changes[at]
    else:
        # After the last listed transition a recurring rule applies, with a transition within a year or none.
        begin = _next_transition(zone, moment, -_WEEK_MS) or begin
        end = _next_transition(zone, moment, _WEEK_MS)
    return OffsetPeriod(local.tzname() or "", _ms(local.utcoffset()), bool(local.dst()), begin, end)


def _local(zone: ZoneInfo, moment: int) -> datetime:
    return zone.fromutc(datetime(1970, 1, 1, tzinfo=zone) + timedelta(0, _inside(moment) // 1000))


def _inside(moment: int) -> int:
    return moment + _CYCLE_MS if moment < _FIRST_MS else moment - _CYCLE_MS if moment > _LAST_MS else moment


def _ms(offset: timedelta | None) -> int:
    return 0 if offset is None else (offset.days * 86_400 + offset.seconds) * 1000


def _next_transition(zone: ZoneInfo, moment: int, step: int) -> int | None:
    """Return the nearest transition within a year after `moment`, or before it if `step` is negative."""

    def state(at: int) -> tuple[timedelta | None, str | None]:
        local = _local(zone, at)
        return local.utcoffset(), local.tzname()

    same = state(moment)
    for _ in range(_WEEKS_OF_A_YEAR):
        before, moment = moment, moment + step
        if state(moment) != same:
            low, high = sorted((before // 1000, moment // 1000))
            first = state(low * 1000)
            while high - low > 1:
                middle = (low + high) // 2
                low, high = (middle, high) if state(middle * 1000) == first else (low, middle)
            return high * 1000
    return None


@lru_cache(1024)
def _transitions(name: str) -> tuple[int, ...]:
    """Return the transition times listed in a zone's TZif file (RFC 9636)."""
    raw = files("tzdata.zoneinfo").joinpath(name).read_bytes()
    header = struct.Struct(">4sc15x6l")
    _, _, utc, standard, leaps, times, types, characters = header.unpack_from(raw)
    # The first block has legacy 32-bit times; the second has its own header.
    second = header.size + times * 5 + types * 6 + characters + leaps * 8 + standard + utc
    count = header.unpack_from(raw, second)[5]
    return tuple([at * 1000 for at in struct.unpack_from(f">{count}q", raw, second + header.size)])
