"""One field of many series as columns, cut into parts: a part for each group and window that has values."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server.models.timeseries.aggregates import Parts, check_numbers, sums
from themis_server.models.timeseries.points import Column, Points
from themis_server.models.timeseries.steps import Grid

_INT_MAX = (1 << 63) - 1
_LONG = 500
"""Series with so many points are cut one by one."""
_POOL = 32_000
"""And pooled until there are so many values: what is reckoned of them then stays in the cache of the CPU."""


class Member(msgspec.Struct, frozen=True, gc=False):
    """A series that has points between the two times asked for."""

    group: int
    points: Points
    low: int
    """Its first point in that time."""
    high: int
    """The point after the last."""


@dataclass(frozen=True, slots=True, eq=False)
class Pool:
    """The parts, and where each belongs: group * windows + window, ascending."""

    places: NDArray[np.int64]
    parts: Parts


def pools(members: Sequence[Member], field: str, grid: Grid) -> Iterator[Pool]:
    """Yield the values of a field by group and window, each part in the order of time; nothing if there are none."""
    times, values, groups = [], [], []
    for member in members:
        column = member.points.fields.get(field)
        if column is None:
            continue
        when, what = _known(member.points.times, column, member.low, member.high)
        if len(when):
            times.append(when)
            values.append(what)
            groups.append(member.group)
    if not times:
        return
    are_apart = len(set(groups)) == len(groups)
    if are_apart and sum(map(len, times)) >= _LONG * len(groups):
        yield from _one_by_one(times, _alike(values), groups, grid)
        return
    what = _joined(_alike(values))
    when = _joined(times)
    places = grid.of(when)
    if any(groups):
        places += np.repeat(np.array(groups) * grid.count, [len(part) for part in times])
    if not are_apart:
        order = np.lexsort((when, places))
        places, what = places[order], what[order]
    starts = _starts(places)
    yield Pool(places[starts], Parts(what, starts))


def _one_by_one(
    times: Sequence[NDArray[np.int64]], values: Sequence[NDArray[Any]], groups: Sequence[int], grid: Grid
) -> Iterator[Pool]:
    """Cut series that are each a group; neighbours that were measured at the same times are cut at the same places."""
    for first, end in _neighbours(times):
        windows, length = grid.of(times[first]), len(times[first])
        cuts = _starts(windows)
        windows, at_once = windows[cuts], min(-(-_POOL // length), end - first)
        starts = np.add.outer(np.arange(at_once) * length, cuts).ravel()
        for low in range(first, end, at_once):
            high = min(low + at_once, end)
            places = np.add.outer(np.array(groups[low:high]) * grid.count, windows).ravel()
            yield Pool(places, Parts(_joined(values[low:high]), starts[: len(places)]))


def _neighbours(times: Sequence[NDArray[np.int64]]) -> Iterator[tuple[int, int]]:
    """Yield from which series up to which the times are the same."""
    first = 0
    for number, (one, other) in enumerate(pairwise(times), 1):
        if one is not other and one.tobytes() != other.tobytes():
            yield first, number
            first = number
    yield first, len(times)


@dataclass(frozen=True, slots=True, eq=False)
class Growth:
    """How much the values of a field grew, by group and window."""

    places: NDArray[np.int64]
    amounts: NDArray[Any]
    per_second: NDArray[np.float64]


def growth(members: Sequence[Member], field: str, grid: Grid, name: str) -> Growth | None:
    """Return what was added to each series since its value before, summed over the series of a group.

    A counter (for `rate` and `increase`) that falls was reset and has counted from 0 since, as Prometheus reads it.
    Unlike there nothing is extrapolated: what a value adds to the one before belongs to the window of the later one, so
    windows sum up to what was counted.
    """
    places, amounts, lengths = [], [], []
    for number, member in enumerate(members):
        column = member.points.fields.get(field)
        if column is None:
            continue
        when, what = _known(member.points.times, column, 0, member.high)
        check_numbers(name, field, what)
        earlier = int(np.searchsorted(when, member.points.times[member.low])) - 1
        when, what = when[max(earlier, 0) :], what[max(earlier, 0) :]
        if len(when) < 2:
            continue
        if what.dtype.kind == "i" and int(what.max()) - int(what.min()) > _INT_MAX:
            what = what.astype(np.float64)
        more = np.diff(what)
        if name != "delta":
            more = np.where(more < 0, what[1:], more)
        places.append(grid.of(when[1:]) + number * grid.count)
        amounts.append(more)
        lengths.append(np.diff(when))
    if not places:
        return None
    place, amount, length = _joined(places), _joined(_alike(amounts)), _joined(lengths)
    starts = _starts(place)
    counts = np.diff(starts, append=len(place))
    place, amount = place[starts], sums(amount, starts, counts)
    speed = amount / (np.add.reduceat(length, starts) / 1e9)
    groups = np.array([member.group for member in members])
    place = groups[place // grid.count] * grid.count + place % grid.count
    order = np.argsort(place, kind="stable")
    place = place[order]
    starts = _starts(place)
    counts = np.diff(starts, append=len(place))
    return Growth(place[starts], sums(amount[order], starts, counts), np.add.reduceat(speed[order], starts))


def _known(times: NDArray[np.int64], column: Column, low: int, high: int) -> tuple[NDArray[np.int64], NDArray[Any]]:
    """Return the values that are there, and their times: NaN is none, and so is Prometheus' stale marker."""
    values, present = column.values, column.present
    if high - low < len(times):
        times, values, present = times[low:high], values[low:high], None if present is None else present[low:high]
    if values.dtype.kind == "f":
        unknown = np.isnan(values)
        if np.count_nonzero(unknown):
            present = ~unknown if present is None else present & ~unknown
    return (times, values) if present is None else (times[present], values[present])


def _alike(values: Sequence[NDArray[Any]]) -> Sequence[NDArray[Any]]:
    """Return columns of one type: numpy would make numbers of booleans, and texts of numbers."""
    kinds = {part.dtype.kind for part in values}
    if len(kinds) == 1:
        return values
    return [part.astype(np.float64 if kinds == {"i", "f"} else object, copy=False) for part in values]


def _joined(parts: Sequence[NDArray[Any]]) -> NDArray[Any]:
    return parts[0] if len(parts) == 1 else np.concatenate(parts)


def _starts(places: NDArray[np.int64]) -> NDArray[np.intp]:
    """Return where runs of equal places start."""
    return np.concatenate(([0], np.flatnonzero(places[1:] != places[:-1]) + 1))
