"""Summaries: the window states of a whole block, which it stores so that a window around it need not decode it."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Final, NamedTuple

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.partitioning import FieldValues, Partition, present_values
from themis_server.timeseries.points import Column
from themis_server.timeseries.window_states import Table, state_columns, states_of

SUMMARIZED: Final = frozenset({"count", "sum", "avg", "min", "max", "stddev", "first", "last"})
"""The aggregates that follow from summaries."""
_ONE_GROUP: Final = np.zeros(1, np.int64)


class FieldSummary(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """The columns of `window_states` for the numbers of a field in a block. Stored: only append to it."""

    count: int
    sum: int | float
    min: int | float
    max: int | float
    squares: float
    first: int | float
    first_time: int
    last: int | float
    last_time: int


class Summary(NamedTuple):
    """The times of a block's first and last point, and the wanted fields that it has."""

    first_time: int
    last_time: int
    fields: Mapping[str, FieldSummary]


class WindowSummary(NamedTuple):
    """A field's summary in a series and a window."""

    series: int
    window: int
    field: FieldSummary


def summarize(times: NDArray[np.int64], column: Column) -> FieldSummary | None:
    """Return the summary of a field; None unless it has values, all are numbers, and their sum fits 64 bits."""
    if column.values.dtype.kind not in "if" or not len((values := present_values(times, column))[0]):
        return None
    with np.errstate(invalid="ignore", over="ignore"):
        states = states_of(Partition([FieldValues(0, *values)], None), _ONE_GROUP, SUMMARIZED)
    if states["sum"].dtype.hasobject:
        return None
    return FieldSummary(*[states[name].item() for name in FieldSummary.__struct_fields__])


def summary_states(rows: Sequence[WindowSummary], groups: NDArray[np.int64], functions: Collection[str]) -> Table:
    """Return what `states_of` would for the points behind some summaries."""
    numbers, windows, fields = zip(*rows, strict=True)
    series = np.array(numbers, np.int64)
    table: Table = {"group": groups[series], "window": np.array(windows, np.int64)}
    for name in state_columns(functions):
        table[name] = np.array([getattr(field, name) for field in fields])
        if name in ("first", "last"):
            table[f"{name}_time"] = np.array([getattr(field, f"{name}_time") for field in fields], np.int64)
            table[f"{name}_series"] = series
    return table
