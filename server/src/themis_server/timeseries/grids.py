"""Window sizes (fixed, wall-clock or calendar) and the grids that map timestamps to windows."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta, tzinfo
from functools import lru_cache
from itertools import pairwise
from typing import Final, Literal, Protocol
from zoneinfo import ZoneInfo

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.timeseries.zones import offsets

WINDOWS_MAX: Final = 1_000_000
"""The maximum number of windows when empty ones are generated too."""

_SECOND: Final = 1_000_000_000
_DAY: Final = 86_400 * _SECOND
_UNITS: Final = {
    "ns": 1,
    "us": 1_000,
    "µs": 1_000,
    "ms": 1_000_000,
    "s": _SECOND,
    "m": 60 * _SECOND,
    "h": 3_600 * _SECOND,
}
_CALENDAR: Final[dict[str, tuple[Literal["day", "month"], int]]] = {
    "d": ("day", 1),
    "w": ("day", 7),
    "mo": ("month", 1),
    "y": ("month", 12),
}
_LENGTH: Final = re.compile(r"([0-9]{1,18})(ns|us|µs|ms|s|mo|m|h|d|w|y)")
_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_OFFSET_MAX: Final = 2 * _DAY
"""Larger than any zone's UTC offset or clock change."""
_OUT_OF_RANGE: Final = "windows of this length extend beyond the supported time range, the years 1677 to 2262"
_FIRST_DAY: Final = date(1970, 1, 1).toordinal()
_FIRST_MONDAY: Final = date(1970, 1, 5).toordinal()


class InvalidWindow(ValueError):
    """A window specification is invalid."""


@dataclass(frozen=True, slots=True)
class Calendar:
    """Steps of whole days or months, which begin at midnight of their zone; seven days begin on Mondays."""

    unit: Literal["day", "month"]
    count: int = 1
    zone: tzinfo = UTC


@dataclass(frozen=True, slots=True)
class WallClock:
    """Steps that begin whenever the clock of a zone shows a multiple of their length, or jumps over one.

    Where the clock is changed, a step is shorter or longer; a time that the clock shows twice begins two steps.
    """

    nanoseconds: int
    zone: tzinfo


Step = int | Calendar | WallClock
"""A number is nanoseconds, counted from 1970 in UTC."""
WindowSize = Step | None
"""None: one window for everything."""


def parse_zone(name: str) -> tzinfo:
    """Return a time zone of the IANA database; raises `InvalidWindow`."""
    try:
        return UTC if name == "UTC" else ZoneInfo(name)
    except (KeyError, OSError, ValueError):
        raise InvalidWindow(f"unknown time zone {name[:64]!r}; use an IANA name such as Europe/Berlin") from None


def parse_window_size(text: str, zone: str = "UTC") -> Step:
    """Parse a window size such as `5m`, `1h30m`, `1d`, `2w`, `1mo` or `1y`.

    Raises:
        InvalidWindow: the size or the time zone is invalid.
    """
    parts = _LENGTH.findall(text)
    if not parts or "".join(number + unit for number, unit in parts) != text:
        raise InvalidWindow(f"{text[:64]!r} is not a duration such as 30s, 5m, 1h, 1d, 1w, 1mo or 1y")
    if len(parts) == 1 and parts[0][1] in _CALENDAR:
        unit, times = _CALENDAR[parts[0][1]]
        return Calendar(unit, int(parts[0][0]) * times, parse_zone(zone))
    if any(unit in _CALENDAR for _, unit in parts):
        raise InvalidWindow(f"{text[:64]!r} mixes units: days, weeks, months and years cannot be combined with others")
    length = sum(int(number) * _UNITS[unit] for number, unit in parts)
    if not 0 < length <= TIME_MAX:
        raise InvalidWindow("the window size must be between 1 nanosecond and 292 years")
    return length if zone == "UTC" else WallClock(length, parse_zone(zone))


class Grid(Protocol):
    """Consecutive windows, numbered from 0."""

    count: int

    def of(self, times: NDArray[np.int64]) -> NDArray[np.int64]:
        """Return the window of each time."""
        ...

    def starts(self, windows: NDArray[np.int64]) -> NDArray[np.int64]:
        """Return when windows start."""
        ...


class EdgeGrid:
    """Windows whose starts are listed."""

    def __init__(self, edges: NDArray[np.int64]) -> None:
        self._edges = edges
        self.count = len(edges)

    def of(self, times: NDArray[np.int64]) -> NDArray[np.int64]:
        """Return the window of each time."""
        return np.searchsorted(self._edges, times, side="right") - 1

    def starts(self, windows: NDArray[np.int64]) -> NDArray[np.int64]:
        """Return when windows start."""
        return self._edges[windows]


class _FixedGrid:
    """Windows of one length."""

    def __init__(self, length: int, first: int, last: int) -> None:
        if not 0 < length <= TIME_MAX:
            raise InvalidWindow("the window size must be between 1 nanosecond and 292 years")
        if first - first % length < TIME_MIN:
            raise InvalidWindow(_OUT_OF_RANGE)
        self._length, self._base = length, first // length
        self.count = last // length - self._base + 1

    def of(self, times: NDArray[np.int64]) -> NDArray[np.int64]:
        return times // self._length - self._base

    def starts(self, windows: NDArray[np.int64]) -> NDArray[np.int64]:
        return (windows + self._base) * self._length


class _WallClockGrid:
    """Windows of one length on a local clock: a fixed grid for each period in which the zone has one offset."""

    def __init__(self, step: WallClock, first: int, last: int) -> None:
        length = self._length = step.nanoseconds
        earliest = first - length - _OFFSET_MAX
        if earliest - _OFFSET_MAX < TIME_MIN or last + _OFFSET_MAX > TIME_MAX:
            raise InvalidWindow(_OUT_OF_RANGE)
        periods = offsets(step.zone, earliest, last)
        shifts, lasts = [0], []  # what is added to the steps of the clock in each period, and its last window
        for (_, before), (since, offset) in pairwise(periods):
            old, new = (since - 1 + before) // length, (since + offset) // length
            lasts.append(old + shifts[-1])
            begins_window = new > old or (since + offset) % length == 0
            shifts.append(lasts[-1] + begins_window - new)
        self._since, self._offsets = np.array(periods, np.int64).T
        self._shifts = np.array(shifts, np.int64)
        low, high = self.of(np.array([first, last], np.int64)).tolist()
        self._shifts -= low
        self._lasts = np.array(lasts, np.int64) - low
        self.count: int = high - low + 1

    def of(self, times: NDArray[np.int64]) -> NDArray[np.int64]:
        period = np.searchsorted(self._since, times, side="right") - 1
        return np.asarray((times + self._offsets[period]) // self._length + self._shifts[period])

    def starts(self, windows: NDArray[np.int64]) -> NDArray[np.int64]:
        period = np.searchsorted(self._lasts, windows)
        on_the_clock = (windows - self._shifts[period]) * self._length - self._offsets[period]
        return np.asarray(np.maximum(on_the_clock, self._since[period]))


def grid_between(every: WindowSize, first: int, last: int) -> Grid:
    """Return the windows between two times, both inclusive; raises `InvalidWindow`."""
    if isinstance(every, int):
        return _FixedGrid(every, first, last)
    if isinstance(every, WallClock):
        return _WallClockGrid(every, first, last)
    try:
        return EdgeGrid(np.array([first] if every is None else _edges(every, first, last), np.int64))
    except InvalidWindow:
        raise
    except (OverflowError, ValueError):
        raise InvalidWindow(_OUT_OF_RANGE) from None


@lru_cache(maxsize=4096)
def window_start(every: Step, time: int) -> int:
    """Return the start of the window that contains a time; raises `InvalidWindow`."""
    grid = grid_between(every, time, time)
    return int(grid.starts(grid.of(np.array([time], np.int64)))[0])


@lru_cache(maxsize=4096)
def window_of_day(every: WindowSize, day: int) -> int | None:
    """Return the start of the window that has a whole UTC day, 0 without a size; None if no valid window has."""
    if every is None:
        return 0
    if nominal_length(every) < _DAY:
        return None
    try:
        start = window_start(every, day)
        return start if window_start(every, day + _DAY - 1) == start else None
    except (InvalidWindow, OverflowError):  # the day's points decide whether that is an error
        return None


def nominal_length(every: Step) -> int:
    """Return the nanoseconds of a window in which the clock is not changed; a month counts as 31 days."""
    if isinstance(every, Calendar):
        return every.count * (1 if every.unit == "day" else 31) * _DAY
    return every if isinstance(every, int) else every.nanoseconds


def window_end(every: Step, time: int) -> int:
    """Return the start of a window after the one that contains a time, usually the next; raises `InvalidWindow`."""
    start, stride = window_start(every, time), nominal_length(every)
    while start + stride < TIME_MAX:
        if (end := window_start(every, start + stride)) > time:
            return end
        stride += min(stride, 3_600 * _SECOND)
    return TIME_MAX


def _edges(every: Calendar, first: int, last: int) -> list[int]:
    """Return the starts of the calendar windows that cover `first` to `last`."""
    if not 0 < every.count <= 100_000:
        raise InvalidWindow("a calendar window must span 1 to 100,000 days or months")
    day = (_EPOCH + timedelta(microseconds=first // 1000)).astimezone(every.zone).date()
    if every.unit == "day":
        origin = _FIRST_DAY if every.count % 7 else _FIRST_MONDAY
        step = (day.toordinal() - origin) // every.count
    else:
        step = ((day.year - 1970) * 12 + day.month - 1) // every.count
    edges: list[int] = []
    while True:
        if every.unit == "day":
            start = date.fromordinal(origin + step * every.count)
        else:
            years, months = divmod(step * every.count, 12)
            start = date(1970 + years, months + 1, 1)
        midnight = datetime(start.year, start.month, start.day, tzinfo=every.zone)
        edge = (midnight - _EPOCH) // timedelta(seconds=1) * _SECOND
        if edge > last:
            return edges
        if edge not in edges[-1:]:  # a zone that crosses the date line skips a day
            edges.append(edge)
        step += 1
        if len(edges) > WINDOWS_MAX:
            raise InvalidWindow(f"there are more than {WINDOWS_MAX} windows between the first time and the last")
