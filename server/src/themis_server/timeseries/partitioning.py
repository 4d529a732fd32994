"""Partitions one field of many series into segments, one per non-empty group and window, ready to aggregate.

A slot identifies a group and window: `group * windows + window`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.aggregates import Segments, sums
from themis_server.timeseries.grids import Grid
from themis_server.timeseries.points import Column, Points

_INT_MAX = (1 << 63) - 1
_BATCH_VALUES = 32_000
"""Series are batched up to this many values, so that intermediate results stay in the CPU cache."""


class Member(msgspec.Struct, frozen=True, gc=False):
    """A series and the index range of its points within the requested time range."""

    group: int
    points: Points
    low: int
    """The index of the first point in the range."""
    high: int
    """The index after the last."""


@dataclass(frozen=True, slots=True, eq=False)
class Partition:
    """Segments and the slot of each, ascending."""

    slots: NDArray[np.int64]
    segments: Segments


def partition_field(members: Sequence[Member], field: str, grid: Grid) -> Iterator[Partition]:
    """Yield the values of a field by group and window, each segment in time order."""
    times, values, groups = [], [], []
    for member in members:
        column = member.points.fields.get(field)
        if column is None:
            continue
        when, field_values = present_values(member.points.times, column, member.low, member.high)
        if len(when):
            times.append(when)
            values.append(field_values)
            groups.append(member.group)
    uniform = _to_common_type(values)
    if len(set(groups)) < len(groups):
        slots, field_values = _slots(times, groups, grid), _concat(uniform)
        order = np.lexsort((_concat(times), slots))
        yield _partition(slots[order], field_values[order])
        return
    first = passed = 0
    for end, when in enumerate(times, 1):
        passed += len(when)
        if passed >= _BATCH_VALUES or end == len(times):
            yield _partition_separately(times[first:end], _concat(uniform[first:end]), groups[first:end], grid)
            first, passed = end, 0


def _partition_separately(
    times: Sequence[NDArray[np.int64]], values: NDArray[Any], groups: Sequence[int], grid: Grid
) -> Partition:
    """Partition series that each form their own group; with identical timestamps, the cuts are computed once."""
    when, raw = times[0], times[0].tobytes()
    if not all(other is when or other.tobytes() == raw for other in times):
        return _partition(_slots(times, groups, grid), values)
    windows = grid.of(when)
    cuts = _starts(windows)
    slots = np.add.outer(np.array(groups) * grid.count, windows[cuts])
    starts = np.add.outer(np.arange(len(times)) * len(when), cuts)
    return Partition(slots.ravel(), Segments(values, starts.ravel()))


def _slots(times: Sequence[NDArray[np.int64]], groups: Sequence[int], grid: Grid) -> NDArray[np.int64]:
    """Return the slot of each point."""
    slots = grid.of(_concat(times))
    if any(groups):
        slots += np.repeat(np.array(groups) * grid.count, [len(part) for part in times])
    return slots


def _partition(slots: NDArray[np.int64], values: NDArray[Any]) -> Partition:
    starts = _starts(slots)
    return Partition(slots[starts], Segments(values, starts))


@dataclass(frozen=True, slots=True, eq=False)
class Increase:
    """The increase of a field, by group and window."""

    slots: NDArray[np.int64]
    amounts: NDArray[Any]
    per_second: NDArray[np.float64]


def compute_increase(members: Sequence[Member], field: str, grid: Grid, name: str) -> Increase | None:
    """Return each series' increase since its previous value, summed over the series of a group.

    For `rate` and `increase`, a decrease is a counter reset to 0, as in Prometheus. Unlike there, nothing is
    extrapolated: a difference belongs to the window of the later value, so the windows add up to the total.
    """
    slots, amounts, lengths = [], [], []
    for number, member in enumerate(members):
        column = member.points.fields.get(field)
        if column is None:
            continue
        when, field_values = present_values(member.points.times, column, 0, member.high)
        earlier = int(np.searchsorted(when, member.points.times[member.low])) - 1
        when, field_values = when[max(earlier, 0) :], field_values[max(earlier, 0) :]
        if len(when) < 2:
            continue
        if field_values.dtype.kind == "i" and int(field_values.max()) - int(field_values.min()) > _INT_MAX:
            field_values = field_values.astype(np.float64)
        differences = np.diff(field_values)
        if name != "delta":
            differences = np.where(differences < 0, field_values[1:], differences)
        slots.append(grid.of(when[1:]) + number * grid.count)
        amounts.append(differences)
        lengths.append(np.diff(when.view(np.uint64)))  # signed 64 bits overflow after 292 years
    if not slots:
        return None
    slot, amount, length = _concat(slots), _concat(_to_common_type(amounts)), _concat(lengths)
    starts = _starts(slot)
    counts = np.diff(starts, append=len(slot))
    slot, amount = slot[starts], sums(amount, starts, counts)
    speed = amount / (np.add.reduceat(length, starts) / 1e9)
    groups = np.array([member.group for member in members])
    slot = groups[slot // grid.count] * grid.count + slot % grid.count
    order = np.argsort(slot, kind="stable")
    slot = slot[order]
    starts = _starts(slot)
    counts = np.diff(starts, append=len(slot))
    return Increase(slot[starts], sums(amount[order], starts, counts), np.add.reduceat(speed[order], starts))


def present_values(
    times: NDArray[np.int64], column: Column, low: int, high: int
) -> tuple[NDArray[np.int64], NDArray[Any]]:
    """Return the times and values that are present. NaN, including Prometheus' stale marker, counts as absent."""
    values, present = column.values, column.present
    if high - low < len(times):
        times, values, present = times[low:high], values[low:high], None if present is None else present[low:high]
    if values.dtype.kind in "fO":
        unknown = np.not_equal(values, values)
        if np.count_nonzero(unknown):
            present = ~unknown if present is None else present & ~unknown
    return (times, values) if present is None else (times[present], values[present])


def _to_common_type(values: Sequence[NDArray[Any]]) -> Sequence[NDArray[Any]]:
    """Cast arrays to a common type: numpy would turn booleans into numbers, and numbers into strings."""
    kinds = {part.dtype.kind for part in values}
    if len(kinds) == 1:
        return values
    return [part.astype(np.float64 if kinds == {"i", "f"} else object, copy=False) for part in values]


def _concat(parts: Sequence[NDArray[Any]]) -> NDArray[Any]:
    return parts[0] if len(parts) == 1 else np.concatenate(parts)


def _starts(slots: NDArray[np.int64]) -> NDArray[np.intp]:
    """Return the start of each run of equal slots."""
    return np.concatenate(([0], np.flatnonzero(slots[1:] != slots[:-1]) + 1))
