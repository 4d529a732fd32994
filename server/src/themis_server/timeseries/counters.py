"""The window states of `increase`, `rate` and `delta`, which add up each value's difference from the one before.

For `rate` and `increase`, a decrease is a counter reset to 0, as in Prometheus. Unlike there, nothing is extrapolated:
a difference belongs to the window of the later value, so the windows add up to the total.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final, TypeAlias

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.aggregates import narrow_sums
from themis_server.timeseries.grids import WindowSize
from themis_server.timeseries.partitioning import FieldValues, Partition, run_starts
from themis_server.timeseries.window_states import Table, WindowStates

Sample: TypeAlias = tuple[int, Any]
"""A time and a number."""

_INT_MAX: Final = (1 << 63) - 1
_SERIES_BYTES: Final = 400


class CounterStates:
    """The differences in one field. Each series must be added in time order."""

    def __init__(self, groups: NDArray[np.int64], every: WindowSize, *, resets: bool) -> None:
        self._groups = groups
        self._every = every
        self._resets = resets
        self._first: dict[int, Sample] = {}
        self.last: dict[int, Sample] = {}
        """The latest value of each series."""
        self._by_series = WindowStates()
        """A group's rate is the sum of its series' rates, so a series keeps the windows that may still change."""
        self._by_group = WindowStates()

    @property
    def size_bytes(self) -> int:
        """The memory that it holds."""
        return self._by_series.size_bytes + self._by_group.size_bytes + _SERIES_BYTES * len(self.last)

    def add(self, parts: Sequence[FieldValues]) -> None:
        """Add the next values of some series."""
        self._add_differences([_preceded(part, self.last.get(part.series)) for part in parts])
        for series, times, values in parts:
            self._first.setdefault(series, (times.item(0), values.item(0)))
            self.last[series] = times.item(-1), values.item(-1)

    def compact(self) -> None:
        """Pass all windows to their groups, except the first and the last of each series."""
        if (table := self._by_series.take()) is not None:
            starts = run_starts(table["group"])
            is_open = np.zeros(len(table["group"]), np.bool_)
            is_open[starts] = is_open[starts - 1] = True
            self._by_series.add({name: column[is_open] for name, column in table.items()})
            self._close({name: column[~is_open] for name, column in table.items()})
        self._by_group.compact()

    def finish(self, preceding: Mapping[int, Sample]) -> Table | None:
        """Return the `sum` and `rate` of each group and window, given the values before those that were added."""
        self._add_differences(
            _preceded(FieldValues(series, np.array([time]), np.array([value])), preceding[series])
            for series, (time, value) in self._first.items()
            if series in preceding
        )
        if (table := self._by_series.take()) is not None:
            self._close(table)
        return self._by_group.take()

    def _add_differences(self, parts: Iterable[FieldValues]) -> None:
        differences, lengths = [], []
        for series, times, values in parts:
            if len(times) > 1:
                differences.append(FieldValues(series, times[1:], self._differences(values)))
                lengths.append(np.diff(times.view(np.uint64)))  # signed 64 bits overflow after 292 years
        if differences:
            partition = Partition(differences, self._every)
            length = np.add.reduceat(np.concatenate(lengths), partition.segments.starts)
            self._by_series.add(
                {
                    "group": partition.series,
                    "window": partition.windows,
                    "sum": partition.segments.sums,
                    "length": length,
                }
            )

    def _differences(self, values: NDArray[Any]) -> NDArray[Any]:
        if values.dtype.kind == "i" and int(values.max()) - int(values.min()) > _INT_MAX:
            values = values.astype(np.float64)
        differences = np.diff(values)
        return np.where(differences < 0, values[1:], differences) if self._resets else differences

    def _close(self, table: Table) -> None:
        rates = narrow_sums(table["sum"]) / (table["length"] / 1e9)
        self._by_group.add(
            {"group": self._groups[table["group"]], "window": table["window"], "sum": table["sum"], "rate": rates}
        )


def _preceded(part: FieldValues, sample: Sample | None) -> FieldValues:
    if sample is None:
        return part
    return FieldValues(part.series, np.append(sample[0], part.times), np.append(sample[1], part.values))
