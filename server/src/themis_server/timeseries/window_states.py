"""Mergeable states of windows, from which all aggregates but percentiles follow.

A table has a row for each group and window, or several until they are merged, and these columns as they are needed:

    group, window               the key; a window is given by its start
    count, sum, min, max
    squares                     the sum of the squared deviations from the mean
    first, last                 with `_time` and `_series`, which decide between two rows
    length, rate                of counters: the nanoseconds that a sum took, and the sum of the series' rates
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any, Final, TypeAlias

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.aggregates import Segments, narrow_sums, sums
from themis_server.timeseries.memory import array_bytes
from themis_server.timeseries.partitioning import Partition, concat_values, run_starts

Table: TypeAlias = dict[str, NDArray[Any]]

_ENDS: Final = ("first", "last")
_COLUMNS: Final[Mapping[str, tuple[str, ...]]] = {"avg": ("count", "sum"), "stddev": ("count", "sum", "squares")}
"""What an aggregate needs, unless that is the column of its own name."""
_OF_SEGMENTS: Final[Mapping[str, Callable[[Segments], NDArray[Any]]]] = {
    "count": lambda segments: segments.counts,
    "sum": lambda segments: segments.sums,
    "min": lambda segments: np.minimum.reduceat(segments.values, segments.starts),
    "max": lambda segments: np.maximum.reduceat(segments.values, segments.starts),
    "squares": lambda segments: segments.squares,
}
_REDUCERS: Final[Mapping[str, np.ufunc]] = {
    "count": np.add,
    "length": np.add,
    "rate": np.add,
    "min": np.minimum,
    "max": np.maximum,
}


class WindowStates:
    """A table that grows by parts."""

    def __init__(self) -> None:
        self._parts: list[Table] = []
        self.size_bytes = 0

    def add(self, part: Table) -> None:
        """Add rows."""
        if len(part["group"]):
            self._parts.append(part)
            self.size_bytes += sum(map(array_bytes, part.values()))

    def take(self) -> Table | None:
        """Remove all rows, and return one for each key, in key order; None if there are none."""
        parts, self._parts, self.size_bytes = self._parts, [], 0
        return _merge(parts) if parts else None

    def compact(self) -> None:
        """Merge the rows of equal keys."""
        if (table := self.take()) is not None:
            self.add(table)


def state_columns(functions: Collection[str]) -> list[str]:
    """Return the columns that some aggregates need."""
    return list(dict.fromkeys([name for function in functions for name in _COLUMNS.get(function, (function,))]))


def states_of(partition: Partition, groups: NDArray[np.int64], functions: Collection[str]) -> Table:
    """Return what some aggregates need of each segment; `groups` has the group of each series."""
    segments = partition.segments
    table: Table = {"group": groups[partition.series], "window": partition.windows}
    for name in state_columns(functions):
        if name in _ENDS:
            at = segments.starts if name == "first" else segments.starts + segments.counts - 1
            table |= {
                name: segments.values[at],
                f"{name}_time": partition.times[at],
                f"{name}_series": partition.series,
            }
        else:
            table[name] = _OF_SEGMENTS[name](segments)
    return table


def final_values(table: Table, function: str) -> NDArray[Any]:
    """Return an aggregate of each row of a merged table."""
    if function == "avg":
        return _means(table)
    if function == "stddev":
        return np.asarray(np.sqrt(table["squares"] / table["count"]))
    return narrow_sums(table["sum"]) if function in ("sum", "increase", "delta") else table[function]


def key_order(groups: NDArray[np.int64], windows: NDArray[np.int64]) -> NDArray[np.intp]:
    """Return the stable order of rows by group and window."""
    order = np.argsort(groups, kind="stable")  # much faster, and enough if each group's windows came in order
    by_group, starts = groups[order], windows[order]
    if ((starts[1:] >= starts[:-1]) | (by_group[1:] != by_group[:-1])).all():
        return order
    return np.lexsort((windows, groups))


def _means(table: Table) -> NDArray[Any]:
    return np.asarray(narrow_sums(table["sum"]) / table["count"])


def _concat(name: str, columns: Sequence[NDArray[Any]]) -> NDArray[Any]:
    if name == "sum" and any(column.dtype.kind == "f" for column in columns):  # also beside sums beyond 64 bits
        return np.concatenate([column.astype(np.float64, copy=False) for column in columns])
    return concat_values(columns)


def _merge(parts: list[Table]) -> Table:
    """Merge tables. They are emptied column by column, so that little is held twice."""
    table = {name: _concat(name, [part.pop(name) for part in parts]) for name in list(parts[0])}
    order = key_order(table["group"], table["window"])
    for name, column in table.items():
        table[name] = column[order]
    starts = run_starts(table["group"], table["window"])
    if len(starts) == len(order):
        return table
    lengths = np.diff(starts, append=len(order))
    merged = {name: table[name][starts] for name in ("group", "window")}
    merged |= {name: reducer.reduceat(table[name], starts) for name, reducer in _REDUCERS.items() if name in table}
    if "sum" in table:
        merged["sum"] = sums(table["sum"], starts, lengths)
    if "squares" in table:  # the parallel algorithm of Chan, Golub and LeVeque
        off = _means(table) - np.repeat(_means(merged), lengths)
        merged["squares"] = np.add.reduceat(table["squares"] + table["count"] * off * off, starts)
    for end in _ENDS:
        if end in table:
            names = end, f"{end}_time", f"{end}_series"
            in_time = np.lexsort((table[names[2]], table[names[1]], np.repeat(starts, lengths)))
            at = in_time[starts if end == "first" else starts + lengths - 1]
            merged |= {name: table[name][at] for name in names}
    return merged
