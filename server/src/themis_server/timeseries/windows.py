"""Points by windows of time: what was the average of each five minutes, and of each host?

The answer has the form of what is asked: series, whose times are the starts of windows and whose fields are the
aggregates.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, Final, NamedTuple, TypeAlias

import numpy as np
import orjson
from numpy.typing import NDArray

from themis_server.timeseries import aggregates
from themis_server.timeseries.columns import numeric
from themis_server.timeseries.fills import CARRYING, Anchors, Fill, filled
from themis_server.timeseries.merging import some_of
from themis_server.timeseries.points import Column, Points, Series
from themis_server.timeseries.pooling import Member, growth, pools
from themis_server.timeseries.steps import WINDOWS_MAX, BadWindows, EdgeGrid, Every, Grid, grid_between

_PLACES_MAX: Final = 1 << 62
_Sparse: TypeAlias = tuple[NDArray[np.int64], NDArray[Any]]
"""Places (group * windows + window, ascending) and the value at each."""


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
    """Return what is asked, a series for each group that has points, or values that `fill` carries into the range.

    Points outside of the time range count for growth and for the fills `previous` and `linear`; `context` says which of
    them are needed. A count is 0 where nothing is, however gaps are filled; NaN counts as no value. Integers stay
    exact, except where they are averaged or a line is drawn between them.

    Raises:
        BadWindows: there is no such aggregate or it is one of numbers only, or these would be too many windows.
    """
    if not asked.aggregates:
        raise BadWindows("no aggregate is asked for")
    for name, _ in asked.aggregates.values():
        aggregates.check(name)
    if asked.start is not None and asked.end is not None and asked.start >= asked.end:
        raise BadWindows("the time ends before it starts")
    members, groups = _members(series, asked)
    _check_numbers(members, asked.aggregates.values())
    with np.errstate(invalid="ignore", over="ignore"):  # infinities are values, and what they make undefined is NaN
        return _windows(members, groups, asked) if members else []


def _windows(members: list[Member], groups: list[Mapping[str, str]], asked: Windows) -> list[Series]:
    inside = [member for member in members if member.low < member.high]
    grid = _grid(inside, asked)
    if grid.count * max(len(groups), len(members)) > _PLACES_MAX:
        raise BadWindows("windows are too short for this time")
    columns = _columns(inside, grid, asked.aggregates)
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
    before, after = _anchors(members, asked, is_before=True), _anchors(members, asked, is_before=False)
    done: dict[str, Column] = {}
    for name, (places, values) in columns.items():
        column = _spread(rows, places, values)
        if asked.aggregates[name].function == "count":
            done[name] = Column(column.values)
        else:
            done[name] = filled(column, asked.fill, times, group_of, before.get(name), after.get(name))
    shown = {member.group for member in inside}
    for name in before:
        present = done[name].present
        shown.update(np.unique(group_of if present is None else group_of[present]).tolist())
    ends, whole = np.searchsorted(group_of, np.arange(len(groups) + 1)).tolist(), Points(times, done)
    return [
        Series(tags, some_of(whole, slice(ends[group], ends[group + 1])))
        for group, tags in enumerate(groups)
        if group in shown and ends[group + 1] > ends[group]
    ]


def _members(series: Iterable[Series], asked: Windows) -> tuple[list[Member], list[Mapping[str, str]]]:
    """Return the series that bear on the time range, and the tags of the groups they are of."""
    members: list[Member] = []
    groups: list[Mapping[str, str]] = []
    numbers: dict[bytes, int] = {}
    for one in series:
        times = one.points.times
        low = 0 if asked.start is None else int(np.searchsorted(times, asked.start))
        high = len(times) if asked.end is None else int(np.searchsorted(times, asked.end))
        if not len(times) or (low == high and asked.fill not in CARRYING):
            continue
        number = len(groups)
        if asked.by is None:
            groups.append(one.tags)
        else:
            # The document of a series may have been given any JSON value.
            tags = {tag: one.tags[tag] for tag in asked.by if one.tags.get(tag) is not None}
            number = numbers.setdefault(orjson.dumps(tags, option=orjson.OPT_SORT_KEYS), number)
            if number == len(groups):
                groups.append(tags)
        members.append(Member(number, one.points, low, high))
    return (members, groups) if any(member.high for member in members) else ([], [])


def _check_numbers(members: list[Member], wanted: Iterable[Aggregate]) -> None:
    """Refuse an aggregate of numbers for a field that has none in any series."""
    for field, name in {field: name for name, field in wanted if aggregates.needs_numbers(name)}.items():
        columns = [member.points.fields[field] for member in members if field in member.points.fields]
        if columns and all(numeric(column) is None for column in columns):
            raise BadWindows(
                f"{name} needs numbers, and {field[:64]!r} has texts or booleans; they have count, first and last"
            )


def _grid(inside: list[Member], asked: Windows) -> Grid:
    """Return the windows from the first to the last that are needed."""
    if asked.start is not None and (asked.fill != "none" or asked.every is None):
        first = asked.start
    else:
        first = min(int(member.points.times[member.low]) for member in inside)
    if asked.end is not None and asked.fill != "none":
        last = asked.end - 1
    else:
        last = max([int(member.points.times[member.high - 1]) for member in inside], default=first)
    return grid_between(asked.every, first, last)


def _anchors(members: list[Member], asked: Windows, *, is_before: bool) -> dict[str, Anchors]:
    """Return for each aggregate its value in the nearest window that has one, before or after the time range."""
    if asked.fill not in (CARRYING if is_before else ("linear",)):
        return {}
    ranges = [(member, (0, member.low) if is_before else (member.high, len(member.points.times))) for member in members]
    outside = [Member(member.group, member.points, low, high) for member, (low, high) in ranges if low < high]
    if not outside:
        return {}
    times = np.concatenate([member.points.times[member.low : member.high] for member in outside])
    dense = grid_between(asked.every or 1, int(times.min()), int(times.max()))
    grid = EdgeGrid(np.unique(dense.starts(dense.of(times))))
    wanted = {name: aggregate for name, aggregate in asked.aggregates.items() if aggregate.function != "count"}
    anchors = {}
    for name, (places, values) in _columns(outside, grid, wanted).items():
        if len(places):
            groups, firsts, counts = np.unique(places // grid.count, return_index=True, return_counts=True)
            nearest = firsts + counts - 1 if is_before else firsts
            anchors[name] = Anchors(groups, grid.starts(places[nearest] % grid.count), values[nearest])
    return anchors


def _columns(members: list[Member], grid: Grid, wanted: Mapping[str, Aggregate]) -> dict[str, _Sparse]:
    """Return each aggregate, with the places of its values; what aggregates of one field share is done once."""
    functions: dict[str, list[str]] = {}
    for name, field in wanted.values():
        functions.setdefault(field, []).append(name)
    made = {field: _of_field(members, grid, field, names) for field, names in functions.items()}
    none = np.empty(0, np.int64)
    return {
        title: made[field].get(name, (none, none if name == "count" else np.empty(0)))
        for title, (name, field) in wanted.items()
    }


def _of_field(members: list[Member], grid: Grid, field: str, names: list[str]) -> dict[str, _Sparse]:
    """Return what functions make of a field, for those that find values. Functions of numbers skip other values."""
    numbers = _numbers(members, field) if any(map(aggregates.needs_numbers, names)) else members
    pooled = [name for name in names if name not in aggregates.GROWTH]
    if numbers is members:
        made = _aggregated(members, grid, field, pooled)
    else:
        made = _aggregated(numbers, grid, field, [name for name in pooled if aggregates.needs_numbers(name)])
        made |= _aggregated(members, grid, field, [name for name in pooled if not aggregates.needs_numbers(name)])
    if "delta" in names and (more := growth(numbers, field, grid, "delta")):
        made["delta"] = more.places, more.amounts
    if ("rate" in names or "increase" in names) and (more := growth(numbers, field, grid, "increase")):
        made |= {"rate": (more.places, more.per_second), "increase": (more.places, more.amounts)}
    return made


def _numbers(members: list[Member], field: str) -> list[Member]:
    """Return the members with only the numbers of a field; the same list if it has nothing else."""
    columns = [(member, member.points.fields[field]) for member in members if field in member.points.fields]
    if all(column.values.dtype.kind in "if" for _, column in columns):
        return members
    return [
        Member(member.group, Points(member.points.times, {field: numbers}), member.low, member.high)
        for member, column in columns
        if (numbers := numeric(column)) is not None
    ]


def _aggregated(members: list[Member], grid: Grid, field: str, names: list[str]) -> dict[str, _Sparse]:
    """Return what each function makes of the values of a field; nothing if there are none."""
    places = []
    made: dict[str, list[NDArray[Any]]] = {name: [] for name in names}
    for pool in pools(members, field, grid) if names else ():
        places.append(pool.places)
        for name, some in made.items():
            some.append(aggregates.function(name)(pool.parts))
    if not places:
        return {}
    everywhere = np.concatenate(places)
    return {name: (everywhere, np.concatenate(some)) for name, some in made.items()}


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
