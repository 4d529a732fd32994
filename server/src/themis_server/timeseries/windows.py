"""Windowed aggregation (downsampling), such as the average per five minutes and host.

The result is again a list of series: their times are the window starts and their fields the aggregates.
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
from themis_server.timeseries.fills import CARRYING_FILLS, Anchors, Fill, fill_gaps
from themis_server.timeseries.grids import WINDOWS_MAX, EdgeGrid, Grid, InvalidWindow, WindowSize, grid_between
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.partitioning import Member, compute_increase, partition_field
from themis_server.timeseries.points import Column, Points, Series

_SLOTS_MAX: Final = 1 << 62
_Sparse: TypeAlias = tuple[NDArray[np.int64], NDArray[Any]]
"""Slots (group * windows + window, ascending) and the value at each."""


class Aggregate(NamedTuple):
    """One column of the result."""

    function: str
    """For any type: count, first, last. For numbers: sum, avg, min, max, stddev (population), rate (per second),
    increase (of a counter), delta, and p0 to p100, e.g. p99.9.
    """
    field: str


@dataclass(frozen=True, slots=True)
class WindowQuery:
    """The parameters of a windowed aggregation."""

    aggregates: Mapping[str, Aggregate]
    """By output column name."""
    every: WindowSize = None
    start: int | None = None
    """Nanoseconds since 1970, included; None: from the first point on. The first window may start before it."""
    end: int | None = None
    """Exclusive; None: up to the last point."""
    fill: Fill = "none"
    by: tuple[str, ...] | None = None
    """The tags to group by; (): one group of all series; None: each series is its own group."""


def aggregate_windows(series: Iterable[Series], query: WindowQuery) -> list[Series]:
    """Return a series for each group that has points, or values that `fill` carries into the range.

    Points outside the time range are used by counter functions and by the fills `previous` and `linear`; `lookback`
    determines which are needed. The count of an empty window is 0 with any fill; NaN counts as no value. Integers stay
    exact unless they are averaged or interpolated.

    Raises:
        InvalidWindow: an aggregate is unknown or needs numbers, or there would be too many windows.
    """
    if not query.aggregates:
        raise InvalidWindow("no aggregate was requested")
    for name, _ in query.aggregates.values():
        aggregates.check(name)
    if query.start is not None and query.end is not None and query.start >= query.end:
        raise InvalidWindow("the start of the time range must be before its end")
    members, groups = _members(series, query)
    _check_numbers(members, query.aggregates.values())
    with np.errstate(invalid="ignore", over="ignore"):  # infinities are values; undefined results are NaN
        return _aggregate_windows(members, groups, query) if members else []


def _aggregate_windows(members: list[Member], groups: list[Mapping[str, str]], query: WindowQuery) -> list[Series]:
    inside = [member for member in members if member.low < member.high]
    grid = _grid(inside, query)
    if grid.count * max(len(groups), len(members)) > _SLOTS_MAX:
        raise InvalidWindow("the window size is too small for this time range")
    columns = _columns(inside, grid, query.aggregates)
    if query.fill == "none":
        rows = _union([slots for slots, _ in columns.values()])
    elif grid.count * len(groups) > WINDOWS_MAX:
        raise InvalidWindow(f"too many windows: {grid.count * len(groups)} (limit {WINDOWS_MAX} when gaps are filled)")
    else:
        rows = np.arange(grid.count * len(groups))
    group_of = rows // grid.count
    times = grid.starts(rows - group_of * grid.count)  # numpy divides much faster than it finds remainders
    before, after = _anchors(members, query, is_before=True), _anchors(members, query, is_before=False)
    done: dict[str, Column] = {}
    for name, (slots, values) in columns.items():
        column = _densify(rows, slots, values)
        if query.aggregates[name].function == "count":
            done[name] = Column(column.values)
        else:
            done[name] = fill_gaps(column, query.fill, times, group_of, before.get(name), after.get(name))
    shown = {member.group for member in inside}
    for name in before:
        present = done[name].present
        shown.update(np.unique(group_of if present is None else group_of[present]).tolist())
    ends, combined = np.searchsorted(group_of, np.arange(len(groups) + 1)).tolist(), Points(times, done)
    return [
        Series(tags, take_points(combined, slice(ends[group], ends[group + 1])))
        for group, tags in enumerate(groups)
        if group in shown and ends[group + 1] > ends[group]
    ]


def _members(series: Iterable[Series], query: WindowQuery) -> tuple[list[Member], list[Mapping[str, str]]]:
    """Return the series that affect the time range, and the tags of their groups."""
    members: list[Member] = []
    groups: list[Mapping[str, str]] = []
    numbers: dict[bytes, int] = {}
    for item in series:
        times = item.points.times
        low = 0 if query.start is None else int(np.searchsorted(times, query.start))
        high = len(times) if query.end is None else int(np.searchsorted(times, query.end))
        if not len(times) or (low == high and query.fill not in CARRYING_FILLS):
            continue
        number = len(groups)
        if query.by is None:
            groups.append(item.tags)
        else:
            # The document of a series may have been given any JSON value.
            tags = {tag: item.tags[tag] for tag in query.by if item.tags.get(tag) is not None}
            number = numbers.setdefault(orjson.dumps(tags, option=orjson.OPT_SORT_KEYS), number)
            if number == len(groups):
                groups.append(tags)
        members.append(Member(number, item.points, low, high))
    return (members, groups) if any(member.high for member in members) else ([], [])


def _check_numbers(members: list[Member], wanted: Iterable[Aggregate]) -> None:
    """Reject a numeric aggregate on a field that has no numbers in any series."""
    for field, name in {field: name for name, field in wanted if aggregates.needs_numbers(name)}.items():
        columns = [member.points.fields[field] for member in members if field in member.points.fields]
        if columns and all(numeric(column) is None for column in columns):
            raise InvalidWindow(
                f"{name} needs numbers, but {field[:64]!r} has strings or booleans; use count, first or last"
            )


def _grid(inside: list[Member], query: WindowQuery) -> Grid:
    """Return the windows from the first to the last that are needed."""
    if query.start is not None and (query.fill != "none" or query.every is None):
        first = query.start
    else:
        first = min(int(member.points.times[member.low]) for member in inside)
    if query.end is not None and query.fill != "none":
        last = query.end - 1
    else:
        last = max([int(member.points.times[member.high - 1]) for member in inside], default=first)
    return grid_between(query.every, first, last)


def _anchors(members: list[Member], query: WindowQuery, *, is_before: bool) -> dict[str, Anchors]:
    """Return for each aggregate its value in the nearest window that has one, before or after the time range."""
    if query.fill not in (CARRYING_FILLS if is_before else ("linear",)):
        return {}
    ranges = [(member, (0, member.low) if is_before else (member.high, len(member.points.times))) for member in members]
    outside = [Member(member.group, member.points, low, high) for member, (low, high) in ranges if low < high]
    if not outside:
        return {}
    times = np.concatenate([member.points.times[member.low : member.high] for member in outside])
    dense = grid_between(query.every or 1, int(times.min()), int(times.max()))
    grid = EdgeGrid(np.unique(dense.starts(dense.of(times))))
    wanted = {name: aggregate for name, aggregate in query.aggregates.items() if aggregate.function != "count"}
    anchors = {}
    for name, (slots, values) in _columns(outside, grid, wanted).items():
        if len(slots):
            groups, firsts, counts = np.unique(slots // grid.count, return_index=True, return_counts=True)
            nearest = firsts + counts - 1 if is_before else firsts
            anchors[name] = Anchors(groups, grid.starts(slots[nearest] % grid.count), values[nearest])
    return anchors


def _columns(members: list[Member], grid: Grid, wanted: Mapping[str, Aggregate]) -> dict[str, _Sparse]:
    """Compute each aggregate's slots and values; aggregates of one field share their work."""
    functions: dict[str, list[str]] = {}
    for name, field in wanted.values():
        functions.setdefault(field, []).append(name)
    results = {field: _aggregate_field(members, grid, field, names) for field, names in functions.items()}
    none = np.empty(0, np.int64)
    return {
        title: results[field].get(name, (none, none if name == "count" else np.empty(0)))
        for title, (name, field) in wanted.items()
    }


def _aggregate_field(members: list[Member], grid: Grid, field: str, names: list[str]) -> dict[str, _Sparse]:
    """Compute the aggregates of one field that have results. Numeric functions skip other values."""
    numbers = _numbers(members, field) if any(map(aggregates.needs_numbers, names)) else members
    pooled = [name for name in names if name not in aggregates.COUNTER_FUNCTIONS]
    if numbers is members:
        results = _apply_functions(members, grid, field, pooled)
    else:
        results = _apply_functions(numbers, grid, field, [name for name in pooled if aggregates.needs_numbers(name)])
        results |= _apply_functions(
            members, grid, field, [name for name in pooled if not aggregates.needs_numbers(name)]
        )
    if "delta" in names and (increase := compute_increase(numbers, field, grid, "delta")):
        results["delta"] = increase.slots, increase.amounts
    if ("rate" in names or "increase" in names) and (increase := compute_increase(numbers, field, grid, "increase")):
        results |= {"rate": (increase.slots, increase.per_second), "increase": (increase.slots, increase.amounts)}
    return results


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


def _apply_functions(members: list[Member], grid: Grid, field: str, names: list[str]) -> dict[str, _Sparse]:
    """Apply each function to the values of a field; return {} if there are none."""
    slots = []
    results: dict[str, list[NDArray[Any]]] = {name: [] for name in names}
    for partition in partition_field(members, field, grid) if names else ():
        slots.append(partition.slots)
        for name, part in results.items():
            part.append(aggregates.function(name)(partition.segments))
    if not slots:
        return {}
    all_slots = np.concatenate(slots)
    return {name: (all_slots, np.concatenate(part)) for name, part in results.items()}


def _union(slots: list[NDArray[np.int64]]) -> NDArray[np.int64]:
    different = list({id(part): part for part in slots}.values())
    return different[0] if len(different) == 1 else np.unique(np.concatenate(different))


def _densify(rows: NDArray[np.int64], slots: NDArray[np.int64], values: NDArray[Any]) -> Column:
    """Expand sparse slots and values to a column with one entry per row."""
    if len(rows) == len(slots):
        return Column(values)
    at = np.searchsorted(rows, slots)
    spread = np.full(len(rows), "" if values.dtype.kind == "O" else 0, values.dtype)
    present = np.zeros(len(rows), np.bool_)
    spread[at], present[at] = values, True
    return Column(spread, present)
