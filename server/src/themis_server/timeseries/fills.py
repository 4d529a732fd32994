"""Gap filling for windows without values."""

from __future__ import annotations

from typing import Any, Final, Literal, NamedTuple

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.columns import concat_columns, numeric, take_rows
from themis_server.timeseries.points import Column

Fill = Literal["none", "null", "previous", "linear"] | int | float
"""`none` omits empty windows; the others produce them, filled this way in each column."""

CARRYING_FILLS: Final = ("previous", "linear")
"""The fills that take their values from other windows."""

_INT_MAX: Final = (1 << 63) - 1


class Anchors(NamedTuple):
    """Per group, the nearest non-empty window on one side of the requested time range."""

    groups: NDArray[np.int64]
    """Ascending and unique."""
    times: NDArray[np.int64]
    values: NDArray[Any]


def fill_gaps(
    column: Column,
    fill: Fill,
    times: NDArray[np.int64],
    groups: NDArray[np.int64],
    before: Anchors | None = None,
    after: Anchors | None = None,
) -> Column:
    """Fill the gaps of a column, as far as `fill` can.

    Args:
        column: the aggregated values.
        fill: the fill method or constant.
        times: the start of each window.
        groups: the group of each window, ascending; values are not carried across groups.
        before: the values that precede the windows.
        after: those that follow them.
    """
    if column.present is None or fill in ("none", "null"):
        return column
    if before is None and after is None:
        return _fill(column, fill, times, groups)
    # Insert the anchors as temporary rows around those of their groups.
    parts = [(column, times, groups)]
    if before is not None:
        parts.insert(0, (Column(before.values), before.times, before.groups))
    if after is not None:
        parts.append((Column(after.values), after.times, after.groups))
    is_own = np.concatenate([np.full(len(when), part is column) for part, when, _ in parts])
    all_groups = np.concatenate([part for _, _, part in parts])
    order = np.argsort(all_groups, kind="stable")
    if not column.present.any():  # its dtype is arbitrary
        blank = np.zeros(len(times), next(part for part, _, _ in parts if part is not column).values.dtype)
        parts = [(Column(blank, column.present) if part is column else part, when, of) for part, when, of in parts]
    combined = concat_columns([part for part, _, _ in parts], [len(when) for _, when, _ in parts])
    all_times = np.concatenate([when for _, when, _ in parts])
    return take_rows(_fill(take_rows(combined, order), fill, all_times[order], all_groups[order]), is_own[order])


def _fill(column: Column, fill: Fill, times: NDArray[np.int64], groups: NDArray[np.int64]) -> Column:
    values, present = column.values, column.present
    if present is None:
        return column
    if fill == "previous":
        before = np.maximum.accumulate(np.where(present, np.arange(len(values)), 0))
        return _column(values[before], present[before] & (groups[before] == groups))
    numbers = numeric(column)
    if numbers is None:
        return column
    if numbers is not column:  # mixed types: fill groups that have numbers; never interpolate to a string
        is_number = present if numbers.present is None else numbers.present
        done = _fill(Column(np.where(is_number, numbers.values, np.nan), present), fill, times, groups)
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
    clock = times.view(np.uint64)  # signed differences overflow after 292 years
    line = low + (high - low) * ((clock - clock[before]) / np.maximum(clock[after] - clock[before], 1))
    return _column(np.where(present, values, line), between)


def _column(values: NDArray[Any], present: NDArray[np.bool_]) -> Column:
    return Column(values, None if present.all() else present)
