"""Times as people and programs say them, in nanoseconds since 1970."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from typing import Any, Final, Literal

Unit = Literal["s", "ms", "us", "ns"]

NANOSECONDS: Final[dict[Unit, int]] = {"s": 10**9, "ms": 10**6, "us": 1000, "ns": 1}
TIME_MIN: Final = -(1 << 63)
TIME_MAX: Final = (1 << 63) - 1
_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_FRACTION: Final = re.compile(r"[.,][0-9]{6}([0-9]{1,3})")
_AGO: Final = re.compile(r"-([0-9]{1,12})([smhdw])")
_SECONDS: Final = {"s": 1, "m": 60, "h": 3_600, "d": 86_400, "w": 604_800}


class InvalidTime(ValueError):
    """This is no time; `place` says which of them."""

    def __init__(self, detail: str, place: int = 0) -> None:
        super().__init__(detail)
        self.place = place


def nanoseconds(times: Sequence[Any], unit: Unit) -> list[int]:
    """Return times in nanoseconds; raises `InvalidTime`."""
    factor = NANOSECONDS[unit]
    if len(times) == 1 and type(times[0]) is int and TIME_MIN <= (time := times[0] * factor) <= TIME_MAX:
        return [time]
    if set(map(type, times)) <= {int}:
        found = [time * factor for time in times]
        if not found or (min(found) >= TIME_MIN and max(found) <= TIME_MAX):
            return found
    return [_one(time, unit, place) for place, time in enumerate(times)]


def asked_time(time: Any, unit: Unit, now_ms: int) -> int:
    """Return the time of a question in nanoseconds, which may be `-1h` for an hour ago; raises `InvalidTime`."""
    if isinstance(time, str) and (ago := _AGO.fullmatch(time)):
        return _one(now_ms - 1000 * int(ago[1]) * _SECONDS[ago[2]], "ms", 0)
    return _one(time, unit, 0)


def iso_text(time: int) -> str:
    """Return a time in nanoseconds for a message: ISO 8601, in whole seconds."""
    return (_EPOCH + timedelta(seconds=time // 10**9)).isoformat().replace("+00:00", "Z")


def _one(time: Any, unit: Unit, place: int) -> int:
    if type(time) is int:
        found = time * NANOSECONDS[unit]
    elif type(time) is float and abs(time) < TIME_MAX:
        # A float of seconds or milliseconds is exact to microseconds, and no further.
        found = round(time) if unit == "ns" else round(time * (NANOSECONDS[unit] // 1000)) * 1000
    elif type(time) is str:
        found = _read(time, place)
    else:
        raise InvalidTime(f"{str(time)[:64]!r} is no time: it is neither a number nor a text", place)
    if not TIME_MIN <= found <= TIME_MAX:
        raise InvalidTime(f"{str(time)[:64]!r} is not between the years 1677 and 2262; numbers are in {unit}", place)
    return found


def _read(text: str, place: int) -> int:
    try:
        moment = datetime.fromisoformat(text)
    except ValueError:
        raise InvalidTime(f"{text[:64]!r} is no time like 2026-01-31T12:00:00Z", place) from None
    if moment.tzinfo is None:
        moment = moment.replace(tzinfo=UTC)
    more = _FRACTION.search(text)
    return (moment - _EPOCH) // timedelta(microseconds=1) * 1000 + (int(more[1].ljust(3, "0")) if more else 0)
