"""How long windows are, which window a time is in, and when windows start."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta, tzinfo
from typing import Final, Literal
from zoneinfo import ZoneInfo

import numpy as np
from numpy.typing import NDArray

WINDOWS_MAX: Final = 1_000_000
"""How many windows may be made where no points are."""

_SECOND: Final = 1_000_000_000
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
_FIRST_DAY: Final = date(1970, 1, 1).toordinal()
_FIRST_MONDAY: Final = date(1970, 1, 5).toordinal()


class BadWindows(ValueError):
    """Windows that cannot be made; the text says why."""


@dataclass(frozen=True, slots=True)
class Calendar:
    """Steps of whole days or months, which begin at midnight of their zone; seven days begin on Mondays."""

    unit: Literal["day", "month"]
    count: int = 1
    zone: tzinfo = UTC


Every = int | Calendar | None
"""Nanoseconds, counted from 1970; or by the calendar; or None: one window for everything."""


def every_from(text: str, zone: str = "UTC") -> int | Calendar:
    """Return how long windows are from a text like `5m`, `1h30m`, `1d`, `2w`, `1mo` or `1y`.

    Raises:
        BadWindows: it is no such text, or there is no such time zone.
    """
    parts = _LENGTH.findall(text)
    if not parts or "".join(number + unit for number, unit in parts) != text:
        raise BadWindows(f"{text[:64]!r} is no length of time like 30s, 5m, 1h, 1d, 1w, 1mo or 1y")
    if len(parts) == 1 and parts[0][1] in _CALENDAR:
        unit, times = _CALENDAR[parts[0][1]]
        try:
            return Calendar(unit, int(parts[0][0]) * times, ZoneInfo(zone))
        except (OSError, ValueError):  # its own "not found" is a KeyError, with the name alone
            raise BadWindows(f"{zone[:64]!r} is no time zone") from None
        except KeyError:
            raise BadWindows(f"there is no time zone {zone[:64]!r}") from None
    if any(unit in _CALENDAR for _, unit in parts):
        raise BadWindows(f"{text[:64]!r} mixes units: days, weeks, months and years stand alone")
    return sum(int(number) * _UNITS[unit] for number, unit in parts)


class Grid:
    """The windows between two times, both included; they are numbered from 0."""

    __slots__ = ("_base", "_edges", "_every", "count")

    def __init__(self, every: Every, first: int, last: int) -> None:
        self._base = self._every = 0
        self._edges: NDArray[np.int64] | None = None
        if isinstance(every, int):
            if not 0 < every < 1 << 63:
                raise BadWindows("windows are at least a nanosecond long, and at most 292 years")
            self._every, self._base = every, first // every
            self.count = last // every - self._base + 1
        else:
            try:
                self._edges = np.array([first] if every is None else _edges(every, first, last), np.int64)
            except BadWindows:
                raise
            except (OverflowError, ValueError):
                raise BadWindows("windows of this length reach beyond the times that there are") from None
            self.count = len(self._edges)

    def of(self, times: NDArray[np.int64]) -> NDArray[np.int64]:
        """Return the window of each time."""
        if self._edges is None:
            return times // self._every - self._base
        return np.searchsorted(self._edges, times, side="right") - 1

    def starts(self, windows: NDArray[np.int64]) -> NDArray[np.int64]:
        """Return when windows start."""
        return (windows + self._base) * self._every if self._edges is None else self._edges[windows]


def window_start(every: int | Calendar, time: int) -> int:
    """Return when the window starts that a time is in; raises `BadWindows`."""
    grid = Grid(every, time, time)
    return time - time % every if isinstance(every, int) else int(grid.starts(np.zeros(1, np.int64))[0])


def _edges(every: Calendar, first: int, last: int) -> list[int]:
    """Return when the days or months start that hold two times and what is between them."""
    if not 0 < every.count <= 100_000:
        raise BadWindows("a window by the calendar has 1 to 100,000 days or months")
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
        edges.append(edge)
        step += 1
        if len(edges) > WINDOWS_MAX:
            raise BadWindows(f"there are more than {WINDOWS_MAX} windows between the first time and the last")
