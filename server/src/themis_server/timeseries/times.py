"""Converts numeric, ISO 8601 and relative timestamps to nanoseconds since 1970."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import Any, Final, Literal

from themis_server.storage import exact_json

Unit = Literal["s", "ms", "us", "ns"]

NANOSECONDS: Final[dict[Unit, int]] = {"s": 10**9, "ms": 10**6, "us": 1000, "ns": 1}
TIME_MIN: Final = -(1 << 63)
TIME_MAX: Final = (1 << 63) - 1
_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_FRACTION: Final = re.compile(r"[.,][0-9]{6}([0-9]{1,3})")
_AGO: Final = re.compile(r"-([0-9]{1,12})([smhdw])")
_SECONDS: Final = {"s": 1, "m": 60, "h": 3_600, "d": 86_400, "w": 604_800}


class InvalidTime(ValueError):
    """A timestamp is invalid; `index` is its position in the input."""

    def __init__(self, detail: str, index: int = 0) -> None:
        super().__init__(detail)
        self.index = index


def nanoseconds(times: Sequence[Any], unit: Unit) -> list[int]:
    """Return times in nanoseconds; raises `InvalidTime`."""
    factor = NANOSECONDS[unit]
    if len(times) == 1 and type(times[0]) is int and TIME_MIN <= (time := times[0] * factor) <= TIME_MAX:
        return [time]
    if set(map(type, times)) <= {int}:
        found = [time * factor for time in times]
        if not found or (min(found) >= TIME_MIN and max(found) <= TIME_MAX):
            return found
    return [_parse_time(time, unit, index) for index, time in enumerate(times)]


def with_fractions(times: Sequence[Any], fractions: Sequence[float], unit: Unit) -> list[int]:
    """Return the nanoseconds of times that each have a further fraction of a unit; raises `InvalidTime`."""
    if len(fractions) != len(times):
        raise InvalidTime(f"time_fraction has {len(fractions)} values for {len(times)} times")
    pairs = zip(nanoseconds(times, unit), fractions, strict=True)
    return [time + round(fraction * NANOSECONDS[unit]) for time, fraction in pairs]


def parse_query_time(time: Any, unit: Unit, now_ms: int) -> int:
    """Parse a query bound, which may be relative (`-1h`: an hour ago), to nanoseconds; raises `InvalidTime`."""
    if isinstance(time, str) and (ago := _AGO.fullmatch(time)):
        return _parse_time(now_ms - 1000 * int(ago[1]) * _SECONDS[ago[2]], "ms", 0)
    return _parse_time(time, unit, 0)


def iso_text(time: int) -> str:
    """Return a time in nanoseconds for a message: ISO 8601, in whole seconds."""
    return (_EPOCH + timedelta(seconds=time // 10**9)).isoformat().replace("+00:00", "Z")


def _parse_time(time: Any, unit: Unit, index: int) -> int:
    if type(time) is int:
        found = time * NANOSECONDS[unit]
    elif isinstance(time, float) and abs(time) < TIME_MAX:
        # By its digits: a double has too few for the nanoseconds of today.
        found = round(Decimal(exact_json.encode(time).decode()) * NANOSECONDS[unit]) if time else 0
    elif type(time) is str:
        found = _parse_iso(time, index)
    else:
        raise InvalidTime(f"{str(time)[:64]!r} is not a timestamp: expected a number or a string", index)
    if not TIME_MIN <= found <= TIME_MAX:
        raise InvalidTime(f"{str(time)[:64]!r} is not between the years 1677 and 2262; numbers are in {unit}", index)
    return found


def _parse_iso(text: str, index: int) -> int:
    try:
        moment = datetime.fromisoformat(text)
    except ValueError:
        raise InvalidTime(f"{text[:64]!r} is not a timestamp such as 2026-01-31T12:00:00Z", index) from None
    if moment.tzinfo is None:
        moment = moment.replace(tzinfo=UTC)
    more = _FRACTION.search(text)
    return (moment - _EPOCH) // timedelta(microseconds=1) * 1000 + (int(more[1].ljust(3, "0")) if more else 0)
