"""Partitions one field of many series into segments, one per series and non-empty window, ready to aggregate."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from typing import Any, NamedTuple

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.aggregates import Segments
from themis_server.timeseries.grids import WindowSize, grid_between
from themis_server.timeseries.points import Column


class FieldValues(NamedTuple):
    """The values that a series has in a field, at least one, and their times."""

    series: int
    times: NDArray[np.int64]
    values: NDArray[Any]


class Partition:
    """The segments of several series, with the series and the window of each. Without a size, the window is 0."""

    def __init__(self, parts: Sequence[FieldValues], every: WindowSize) -> None:
        self._parts = parts
        offsets = np.cumsum([0, *[len(part.times) for part in parts[:-1]]])
        if every is None:
            cuts, windows = offsets, np.zeros(len(parts), np.int64)
        else:
            first, last = min([part.times.item(0) for part in parts]), max([part.times.item(-1) for part in parts])
            grid, times = grid_between(every, first, last), parts[0].times
            raw = times.tobytes()
            if all(part.times is times or part.times.tobytes() == raw for part in parts):  # cut them only once
                numbers = grid.of(times)
                own = run_starts(numbers)
                cuts, windows = np.add.outer(offsets, own).ravel(), np.tile(grid.starts(numbers[own]), len(parts))
            else:
                numbers = grid.of(self.times)
                is_cut = np.append(True, numbers[1:] != numbers[:-1])
                is_cut[offsets] = True
                cuts = np.flatnonzero(is_cut)
                windows = grid.starts(numbers[cuts])
        self.windows: NDArray[np.int64] = windows
        """The start of each segment's window."""
        self.series = np.repeat(
            [part.series for part in parts], np.diff(np.searchsorted(cuts, offsets), append=len(cuts))
        )
        self.segments = Segments(concat_values([part.values for part in parts]), cuts)

    @cached_property
    def times(self) -> NDArray[np.int64]:
        """The time of each value."""
        return np.concatenate([part.times for part in self._parts])


def present_values(times: NDArray[np.int64], column: Column) -> tuple[NDArray[np.int64], NDArray[Any]]:
    """Return the times and values that are present. NaN, including Prometheus' stale marker, counts as absent."""
    values, present = column.values, column.present
    if values.dtype.kind in "fO":
        unknown = np.not_equal(values, values)
        if np.count_nonzero(unknown):
            present = ~unknown if present is None else present & ~unknown
    return (times, values) if present is None else (times[present], values[present])


def concat_values(parts: Sequence[NDArray[Any]]) -> NDArray[Any]:
    """Concatenate values in a common type: numpy would turn booleans into numbers, and numbers into strings."""
    kinds = {part.dtype.kind for part in parts}
    return np.concatenate(parts, dtype=None if len(kinds) == 1 or kinds == {"i", "f"} else object)


def run_starts(*keys: NDArray[Any]) -> NDArray[np.intp]:
    """Return the start of each run of rows that are equal in all of some non-empty columns."""
    changes = np.logical_or.reduce([key[1:] != key[:-1] for key in keys])
    return np.concatenate(([0], np.flatnonzero(changes) + 1))
