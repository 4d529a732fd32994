"""What windows have where nothing was measured."""

from __future__ import annotations

from typing import Any, Final, Literal, NamedTuple

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.columns import joined, numeric, rows_of
from themis_server.timeseries.points import Column

Fill = Literal["none", "null", "previous", "linear"] | int | float
"""`none` leaves windows without any value out; the others make them, with this in each column."""

CARRYING: Final = ("previous", "linear")
"""The fills that take their values from other windows."""

_INT_MAX: Final = (1 << 63) - 1


class Anchors(NamedTuple):
    """For some groups, the nearest window with a value on one side of the requested time range."""

    groups: NDArray[np.int64]
    """Ascending, each once."""
    times: NDArray[np.int64]
    values: NDArray[Any]


def filled(
    column: Column,
    fill: Fill,
    times: NDArray[np.int64],
    groups: NDArray[np.int64],
    before: Anchors | None = None,
    after: Anchors | None = None,
) -> Column:
    """Return a column with its gaps filled, as far as `fill` can.

    Args:
        column: what is known.
        fill: what to put where nothing is.
        times: when the windows start.
        groups: which group each window is of, ascending; nothing is carried from one to the next.
        before: the values that precede the windows.
        after: those that follow them.
    """
    if column.present is None or fill in ("none", "null"):
        return column
    if before is None and after is None:
        return _filled(column, fill, times, groups)
    # The anchors become rows before and after those of their groups, and are taken out again.
    parts = [(column, times, groups)]
    if before is not None:
        parts.insert(0, (Column(before.values), before.times, before.groups))
    if after is not None:
        parts.append((Column(after.values), after.times, after.groups))
    is_own = np.concatenate([np.full(len(when), some is column) for some, when, _ in parts])
    all_groups = np.concatenate([some for _, _, some in parts])
    order = np.argsort(all_groups, kind="stable")
    if not column.present.any():  # its type says nothing
        blank = np.zeros(len(times), next(some for some, _, _ in parts if some is not column).values.dtype)
        parts = [(Column(blank, column.present) if some is column else some, when, of) for some, when, of in parts]
    whole = joined([some for some, _, _ in parts], [len(when) for _, when, _ in parts])
    all_times = np.concatenate([when for _, when, _ in parts])
    return rows_of(_filled(rows_of(whole, order), fill, all_times[order], all_groups[order]), is_own[order])


def _filled(column: Column, fill: Fill, times: NDArray[np.int64], groups: NDArray[np.int64]) -> Column:
    values, present = column.values, column.present
    if present is None:
        return column
    if fill == "previous":
        before = np.maximum.accumulate(np.where(present, np.arange(len(values)), 0))
        return _column(values[before], present[before] & (groups[before] == groups))
    numbers = numeric(column)
    if numbers is None:
        return column
    if numbers is not column:  # a field with texts too: groups that have numbers are filled, and no line ends at a text
        is_number = present if numbers.present is None else numbers.present
        done = _filled(Column(np.where(is_number, numbers.values, np.nan), present), fill, times, groups)
        gaps = ~present & np.isin(groups, groups[is_number]) & ~np.isnan(done.values)
        if done.present is not None:
            gaps &= done.present
        return _column(np.where(gaps, done.values.astype(object), values), present | gaps)
    if isinstance(fill, int | float):
        if values.dtype.kind == "i" and not (isinstance(fill, int) and abs(fill) <= _INT_MAX):
            values = values.astype(np.float64)
        return Column(np.where(present, values, values.dtype.type(fill)))
    rows = np.arange(len(values))
    before = np.maximum.accumulate(np.where(present, rows, 0))
    after = np.minimum.accumulate(np.where(present, rows, len(values) - 1)[::-1])[::-1]
    between = present[before] & (groups[before] == groups) & present[after] & (groups[after] == groups)
    low, high = values[before].astype(np.float64), values[after].astype(np.float64)
    clock = times.view(np.uint64)  # differences with a sign hold only 292 years
    line = low + (high - low) * ((clock - clock[before]) / np.maximum(clock[after] - clock[before], 1))
    return _column(np.where(present, values, line), between)


def _column(values: NDArray[Any], present: NDArray[np.bool_]) -> Column:
    return Column(values, None if present.all() else present)
