"""Points by windows of time: what was the average of each five minutes, and of each host?

The answer has the form of what is asked: series, whose times are the starts of windows and whose fields are the
aggregates.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

from themis_server.models.timeseries import aggregates
from themis_server.models.timeseries.fills import Fill, filled
from themis_server.models.timeseries.points import Column, Points, Series
from themis_server.models.timeseries.pooling import Growth, Member, growth, pools
from themis_server.models.timeseries.steps import WINDOWS_MAX, BadWindows, Every, Grid

_PLACES_MAX: Final = 1 << 62


class Aggregate(NamedTuple):
    """One column of the answer."""

    function: str
    """count, first, last (of anything); sum, avg, min, max, stddev (of all, not of a sample), rate (per second),
    increase (of a counter), delta, p0 to p100, as in p99.9 (of numbers)."""
    field: str


@dataclass(frozen=True, slots=True)
class Windows:
    """What is asked."""

    aggregates: Mapping[str, Aggregate]
    """By the names that their columns get."""
    every: Every = None
    start: int | None = None
    """Nanoseconds since 1970, included; None: from the first point on. The first window may start before it."""
    end: int | None = None
    """Not included; None: up to the last point."""
    fill: Fill = "none"
    by: tuple[str, ...] | None = None
    """The tags whose series are taken together; (): all series are one; None: each stays alone."""


def windows(series: Iterable[Series], asked: Windows) -> list[Series]:
    """Return what is asked, a series for each group that has points.

    Points before `start` are looked at for what has grown since, and for nothing else: hand in the last one if there
    is one. A count is 0 where nothing is, however gaps are filled; NaN counts as no value. Integers stay exact, except
    where they are averaged or a line is drawn between them.

    Raises:
        BadWindows: there is no such aggregate or it is one of numbers only, or these would be too many windows.
    """
    if not asked.aggregates:
        raise BadWindows("no aggregate is asked for")
    for name, _ in asked.aggregates.values():
        if not aggregates.known(name):
            raise BadWindows(
                f"there is no aggregate {name[:64]!r}; there are {', '.join(aggregates.NAMES)}, and p0 to p100"
            )
    if asked.start is not None and asked.end is not None and asked.start >= asked.end:
        raise BadWindows("the time ends before it starts")
    members, groups = _members(series, asked)
    if not members:
        return []
    grid = _grid(members, asked)
    if grid.count * max(len(groups), len(members)) > _PLACES_MAX:
        raise BadWindows("windows are too short for this time")
    columns = _columns(members, grid, asked.aggregates)
    if asked.fill == "none":
        rows = _union([places for places, _ in columns.values()])
    elif grid.count * len(groups) > WINDOWS_MAX:
        raise BadWindows(
            f"these would be {grid.count * len(groups)} windows; where gaps are filled there are at most {WINDOWS_MAX}"
        )
    else:
        rows = np.arange(grid.count * len(groups))
    group_of = rows // grid.count
    times = grid.starts(rows - group_of * grid.count)  # numpy divides much faster than it finds remainders
    done: dict[str, Column] = {}
    for name, (places, values) in columns.items():
        column = _spread(rows, places, values)
        if asked.aggregates[name].function == "count":
            done[name] = Column(column.values)
        else:
            done[name] = filled(column, asked.fill, times, group_of)
    ends = np.searchsorted(group_of, np.arange(len(groups) + 1)).tolist()
    return [
        Series(tags, _cut(times, done, low, high))
        for tags, low, high in zip(groups, ends, ends[1:], strict=False)
        if high > low
    ]


def _members(series: Iterable[Series], asked: Windows) -> tuple[list[Member], list[Mapping[str, str]]]:
    """Return the series with points in that time, and the tags of the groups they are of."""
    members: list[Member] = []
    groups: list[Mapping[str, str]] = []
    numbers: dict[tuple[str | None, ...], int] = {}
    for one in series:
        times = one.points.times
        low = 0 if asked.start is None else int(np.searchsorted(times, asked.start))
        high = len(times) if asked.end is None else int(np.searchsorted(times, asked.end))
        if low >= high:
            continue
        number = len(groups)
        if asked.by is None:
            groups.append(one.tags)
        else:
            key = tuple(one.tags.get(tag) for tag in asked.by)
            number = numbers.setdefault(key, number)
            if number == len(groups):
                groups.append({tag: value for tag, value in zip(asked.by, key, strict=True) if value is not None})
        members.append(Member(number, one.points, low, high))
    return members, groups


def _grid(members: list[Member], asked: Windows) -> Grid:
    """Return the windows from the first to the last that are needed."""
    first = min(int(member.points.times[member.low]) for member in members)
    last = max(int(member.points.times[member.high - 1]) for member in members)
    if asked.start is not None and (asked.fill != "none" or asked.every is None):
        first = asked.start
    if asked.end is not None and asked.fill != "none":
        last = asked.end - 1
    return Grid(asked.every, first, last)


def _columns(
    members: list[Member], grid: Grid, wanted: Mapping[str, Aggregate]
) -> dict[str, tuple[NDArray[np.int64], NDArray[Any]]]:
    """Return each aggregate, with the places of its values; what aggregates of one field share is done once."""
    nothing = np.empty(0, np.int64), np.empty(0)
    pooled: dict[str, tuple[NDArray[np.int64], dict[str, NDArray[Any]]] | None] = {}
    grown: dict[tuple[str, bool], Growth | None] = {}
    columns: dict[str, tuple[NDArray[np.int64], NDArray[Any]]] = {}
    for title, (name, field) in wanted.items():
        if name in aggregates.GROWTH:
            key = field, name == "delta"
            if key not in grown:
                grown[key] = growth(members, field, grid, name)
            more = grown[key]
            if more is None:
                columns[title] = nothing
            else:
                columns[title] = more.places, more.per_second if name == "rate" else more.amounts
            continue
        if field not in pooled:
            names = [one.function for one in wanted.values() if one.field == field]
            pooled[field] = _aggregated(members, grid, field, [one for one in names if one not in aggregates.GROWTH])
        found = pooled[field]
        if found is None:
            columns[title] = nothing[0], nothing[0] if name == "count" else nothing[1]
        else:
            columns[title] = found[0], found[1][name]
    return columns


def _aggregated(
    members: list[Member], grid: Grid, field: str, names: list[str]
) -> tuple[NDArray[np.int64], dict[str, NDArray[Any]]] | None:
    """Return the places where a field has values, and what each function makes of them; None if there are none."""
    places = []
    made: dict[str, list[NDArray[Any]]] = {name: [] for name in names}
    for pool in pools(members, field, grid):
        places.append(pool.places)
        for name, some in made.items():
            some.append(aggregates.function(name, field, pool.parts.values)(pool.parts))
    return (np.concatenate(places), {name: np.concatenate(some) for name, some in made.items()}) if places else None


def _union(places: list[NDArray[np.int64]]) -> NDArray[np.int64]:
    different = list({id(some): some for some in places}.values())
    return different[0] if len(different) == 1 else np.unique(np.concatenate(different))


def _spread(rows: NDArray[np.int64], places: NDArray[np.int64], values: NDArray[Any]) -> Column:
    """Return a value for each row, from those of some places."""
    if len(rows) == len(places):
        return Column(values)
    at = np.searchsorted(rows, places)
    spread = np.full(len(rows), "" if values.dtype.kind == "O" else 0, values.dtype)
    present = np.zeros(len(rows), np.bool_)
    spread[at], present[at] = values, True
    return Column(spread, present)


def _cut(times: NDArray[np.int64], columns: Mapping[str, Column], low: int, high: int) -> Points:
    fields = {}
    for name, column in columns.items():
        present = None if column.present is None else column.present[low:high]
        fields[name] = Column(column.values[low:high], None if present is None or present.all() else present)
    return Points(times[low:high], fields)
