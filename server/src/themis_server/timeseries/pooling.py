"""One field of many series as columns, cut into parts: a part for each group and window that has values."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.aggregates import Parts, sums
from themis_server.timeseries.points import Column, Points
from themis_server.timeseries.steps import Grid

_INT_MAX = (1 << 63) - 1
_POOL = 32_000
"""Series are pooled until there are so many values: what is reckoned of them then stays in the cache of the CPU."""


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
        when, what = known_values(member.points.times, column, member.low, member.high)
        if len(when):
            times.append(when)
            values.append(what)
            groups.append(member.group)
    alike = _alike(values)
    if len(set(groups)) < len(groups):
        places, what = _places(times, groups, grid), _joined(alike)
        order = np.lexsort((_joined(times), places))
        yield _pool(places[order], what[order])
        return
    first = passed = 0
    for end, when in enumerate(times, 1):
        passed += len(when)
        if passed >= _POOL or end == len(times):
            yield _apart(times[first:end], _joined(alike[first:end]), groups[first:end], grid)
            first, passed = end, 0


def _apart(times: Sequence[NDArray[np.int64]], values: NDArray[Any], groups: Sequence[int], grid: Grid) -> Pool:
    """Cut series that are each a group; if all were measured at the same times, the first says where."""
    when, raw = times[0], times[0].tobytes()
    if not all(other is when or other.tobytes() == raw for other in times):
        return _pool(_places(times, groups, grid), values)
    windows = grid.of(when)
    cuts = _starts(windows)
    places = np.add.outer(np.array(groups) * grid.count, windows[cuts])
    starts = np.add.outer(np.arange(len(times)) * len(when), cuts)
    return Pool(places.ravel(), Parts(values, starts.ravel()))


def _places(times: Sequence[NDArray[np.int64]], groups: Sequence[int], grid: Grid) -> NDArray[np.int64]:
    """Return the place of each point of some series."""
    places = grid.of(_joined(times))
    if any(groups):
        places += np.repeat(np.array(groups) * grid.count, [len(part) for part in times])
    return places


def _pool(places: NDArray[np.int64], values: NDArray[Any]) -> Pool:
    starts = _starts(places)
    return Pool(places[starts], Parts(values, starts))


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
        when, what = known_values(member.points.times, column, 0, member.high)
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
        lengths.append(np.diff(when.view(np.uint64)))  # 64 bits with a sign hold only 292 years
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


def known_values(
    times: NDArray[np.int64], column: Column, low: int, high: int
) -> tuple[NDArray[np.int64], NDArray[Any]]:
    """Return the values that are there, and their times: NaN is none, and so is Prometheus' stale marker."""
    values, present = column.values, column.present
    if high - low < len(times):
        times, values, present = times[low:high], values[low:high], None if present is None else present[low:high]
    if values.dtype.kind in "fO":
        unknown = np.not_equal(values, values)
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
