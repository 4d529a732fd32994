"""When time zones change their offset from UTC. `zoneinfo` does not list its transitions, so they are searched for."""

from __future__ import annotations

from bisect import bisect_left
from datetime import UTC, datetime, timedelta, tzinfo
from functools import lru_cache
from typing import Final

_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_NS: Final = 10**9
_DAY_S: Final = 86_400
_SPAN_S: Final = 365 * _DAY_S


def offsets(zone: tzinfo, first: int, last: int) -> list[tuple[int, int]]:
    """Return (since when, offset) for each period between two times, in nanoseconds; the first begins at `first`."""
    periods = [(first, _offset(zone, first // _NS) * _NS)]
    for span in range(first // _NS // _SPAN_S, last // _NS // _SPAN_S + 1):
        periods += [period for period in _transitions(zone, span) if first < period[0] <= last]
    return periods


@lru_cache(maxsize=4096)
def _transitions(zone: tzinfo, span: int) -> tuple[tuple[int, int], ...]:
    """Return the transitions in a span of 365 days. No zone has two in one day."""
    found = []
    for day in range(span * _SPAN_S - 1, (span + 1) * _SPAN_S - 1, _DAY_S):
        after = _offset(zone, day + _DAY_S)
        if after != _offset(zone, day):
            found.append((_first_second(zone, range(day, day + _DAY_S + 1), after) * _NS, after * _NS))
    return tuple(found)


def _first_second(zone: tzinfo, seconds: range, offset: int) -> int:
    return seconds[bisect_left(seconds, True, key=lambda second: _offset(zone, second) == offset)]


def _offset(zone: tzinfo, second: int) -> int:
    offset = (_EPOCH + timedelta(seconds=second)).astimezone(zone).utcoffset()
    assert offset is not None
    return offset // timedelta(seconds=1)
