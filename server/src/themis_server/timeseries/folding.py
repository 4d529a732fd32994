"""Folds chunks of points into the window states of each of their fields."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple, TypeAlias

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.aggregates import COUNTER_FUNCTIONS, is_percentile, needs_numbers
from themis_server.timeseries.columns import numeric
from themis_server.timeseries.counters import CounterStates, Sample
from themis_server.timeseries.grids import WindowSize
from themis_server.timeseries.partitioning import FieldValues, Partition, present_values
from themis_server.timeseries.percentiles import PercentileStates
from themis_server.timeseries.points import Column, Points
from themis_server.timeseries.summaries import WindowSummary, summary_states
from themis_server.timeseries.window_states import Table, WindowStates, final_values, states_of

Samples: TypeAlias = Mapping[str, Mapping[int, Sample]]
"""A number of each field and series."""


class Cells(NamedTuple):
    """The values of an aggregate, ordered by group and window."""

    groups: NDArray[np.int64]
    windows: NDArray[np.int64]
    values: NDArray[Any]


class Fold:
    """The states of all fields. Counter functions need each series in time order; the others accept any."""

    def __init__(self, groups: NDArray[np.int64], functions: Sequence[str], every: WindowSize) -> None:
        """`groups` has the group of each series."""
        self._groups = groups
        self._functions = list(dict.fromkeys(functions))
        self._every = every
        self._fields: dict[str, _FieldFold] = {}
        self.state_bytes = 0
        self.held_bytes = 0
        """The size of the values that percentiles hold, which `state_bytes` does not include."""

    def add(self, chunk: Mapping[int, Points]) -> None:
        """Fold points, given by the number of their series."""
        columns: dict[str, list[tuple[int, NDArray[np.int64], Column]]] = {}
        for series, points in chunk.items():
            for name, column in points.fields.items():
                columns.setdefault(name, []).append((series, points.times, column))
        for name, parts in columns.items():
            field = self._field(name)
            self.state_bytes -= field.state_bytes
            self.held_bytes -= field.percentiles.held_bytes
            field.add(parts)
            self.state_bytes += field.state_bytes
            self.held_bytes += field.percentiles.held_bytes

    def add_summaries(self, name: str, rows: Sequence[WindowSummary]) -> None:
        """Fold summaries of a field. All functions must be `SUMMARIZED`."""
        field = self._field(name)
        self.state_bytes -= field.state_bytes
        field.add_summaries(rows)
        self.state_bytes += field.state_bytes

    def _field(self, name: str) -> _FieldFold:
        if (field := self._fields.get(name)) is None:
            field = self._fields[name] = _FieldFold(self._groups, self._functions, self._every)
        return field

    def close_windows(self, before: int | None) -> None:
        """Declare that the windows that start before a time are complete; None: all that have values so far."""
        if self.held_bytes:
            for field in self._fields.values():
                field.percentiles.close(before)
            self._measure()

    def compact(self) -> None:
        """Merge the states of equal windows."""
        for field in self._fields.values():
            field.compact()
        self._measure()

    def _measure(self) -> None:
        self.state_bytes = sum([field.state_bytes for field in self._fields.values()])
        self.held_bytes = sum([field.percentiles.held_bytes for field in self._fields.values()])

    def last_samples(self, preceding: Samples) -> Samples:
        """Return what precedes the points after these for counter functions, given what precedes these."""
        own = {name: states.last for name, field in self._fields.items() for states in field.counters.values()}
        return {name: {**preceding.get(name, {}), **own.get(name, {})} for name in {*preceding, *own}}

    def finish(self, preceding: Samples) -> dict[tuple[str, str], Cells]:
        """Return the aggregates that have values, by function and field. This uses up the states."""
        return {
            (function, name): cells
            for name, field in self._fields.items()
            for function, cells in field.finish(preceding.get(name, {})).items()
        }


class _FieldFold:
    """The states of one field. Numeric functions skip its strings and booleans."""

    def __init__(self, groups: NDArray[np.int64], functions: Sequence[str], every: WindowSize) -> None:
        self._groups = groups
        self._every = every
        self._of_any = [name for name in functions if not needs_numbers(name)]
        self._of_ranks = [name for name in functions if is_percentile(name)]
        self._of_counters = [name for name in functions if name in COUNTER_FUNCTIONS]
        self._of_numbers = [name for name in functions if name not in self._of_any + self._of_ranks + self._of_counters]
        self._needs_numbers = len(self._of_any) < len(functions)
        self._any, self._numbers = WindowStates(), WindowStates()
        self.percentiles = PercentileStates(groups, self._of_ranks)
        self.counters = {
            resets: CounterStates(groups, every, resets=resets) for resets in map(_resets, self._of_counters)
        }

    @property
    def state_bytes(self) -> int:
        counters = sum([states.size_bytes for states in self.counters.values()])
        return self._any.size_bytes + self._numbers.size_bytes + self.percentiles.closed.size_bytes + counters

    def add(self, columns: Sequence[tuple[int, NDArray[np.int64], Column]]) -> None:
        partition = None
        if self._of_any and (values := _present(columns)):
            partition = Partition(values, self._every)
            self._any.add(states_of(partition, self._groups, self._of_any))
        if not self._needs_numbers:
            return
        numbers = _present([(series, times, numeric(column)) for series, times, column in columns])
        for states in self.counters.values():
            states.add(numbers)
        if numbers and (self._of_numbers or self._of_ranks):
            if partition is None or any(column.values.dtype.kind not in "if" for _, _, column in columns):
                partition = Partition(numbers, self._every)
            if self._of_numbers:
                self._numbers.add(states_of(partition, self._groups, self._of_numbers))
            if self._of_ranks:
                self.percentiles.add(partition)

    def add_summaries(self, rows: Sequence[WindowSummary]) -> None:
        for states, functions in ((self._any, self._of_any), (self._numbers, self._of_numbers)):
            if functions:
                states.add(summary_states(rows, self._groups, functions))

    def compact(self) -> None:
        self._any.compact()
        self._numbers.compact()
        self.percentiles.closed.compact()
        for states in self.counters.values():
            states.compact()

    def finish(self, preceding: Mapping[int, Sample]) -> dict[str, Cells]:
        self.percentiles.close(None)
        tables: list[tuple[Table | None, Sequence[str]]] = [
            (self._any.take(), self._of_any),
            (self._numbers.take(), self._of_numbers),
            (self.percentiles.closed.take(), self._of_ranks),
        ]
        for resets, states in self.counters.items():
            tables.append((states.finish(preceding), [name for name in self._of_counters if _resets(name) == resets]))
        return {
            name: Cells(table["group"], table["window"], final_values(table, name))
            for table, names in tables
            if table is not None
            for name in names
        }


def _resets(function: str) -> bool:
    return function != "delta"


def _present(columns: Sequence[tuple[int, NDArray[np.int64], Column | None]]) -> list[FieldValues]:
    found = [FieldValues(series, *present_values(times, one)) for series, times, one in columns if one is not None]
    return [part for part in found if len(part.times)]
