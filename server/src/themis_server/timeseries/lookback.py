"""Finds the points outside a time range that its windows depend on, so that results do not depend on the range.

Counter functions need the value before the first one. The fills `previous` and `linear` need the nearest non-empty
window.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.aggregates import COUNTER_FUNCTIONS, needs_numbers
from themis_server.timeseries.columns import numeric
from themis_server.timeseries.fills import CARRYING_FILLS, Fill
from themis_server.timeseries.grids import Step, WindowSize, window_start
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.partitioning import present_values
from themis_server.timeseries.points import Points
from themis_server.timeseries.times import TIME_MAX


@dataclass(frozen=True, slots=True)
class RangeExtension:
    """The lookback or lookahead that a query needs on one side of its time range."""

    is_before: bool
    fields: tuple[str, ...]
    """The requested fields; empty: all fields of each series."""
    functions: tuple[str, ...]
    step: Step | None
    """The window size if the nearest window is needed; None if only the preceding value is, for counter functions."""

    def trim(self, inside: Mapping[str, bool], outside: Points, reached: int) -> tuple[Points, bool]:
        """Return the needed points among those found so far, and whether the search is complete.

        Args:
            inside: the series' fields in the time range, and whether each has numbers there.
            outside: the points found on this side of it.
            reached: the time up to which this side was searched.
        """
        keep = np.zeros(len(outside.times), bool)
        names = self.fields or dict.fromkeys([*inside, *outside.fields])
        is_complete = bool(names) or self.step is None
        for name in names:
            if self.step is None and name not in inside:
                continue
            for times in self._times(inside.get(name), outside, name):
                needed, is_all = self._needed(times, reached)
                keep[np.searchsorted(outside.times, needed)] = True
                is_complete &= is_all
        return take_points(outside, keep), is_complete

    def usable_fields(self, points: Points) -> list[str]:
        """Return the fields that have a value for every function. One with strings may have numbers elsewhere."""
        wants_numbers = any(map(needs_numbers, self.functions))
        views = {name: numeric(column) if wants_numbers else column for name, column in points.fields.items()}
        return [name for name, one in views.items() if one is not None and len(present_values(points.times, one)[0])]

    def _times(self, inside: bool | None, outside: Points, name: str) -> Iterator[NDArray[Any]]:
        """Yield the times at which a field has a number and at which it has any value, as the functions require."""
        column = outside.fields.get(name)
        numbers = None if column is None else numeric(column)
        is_numeric = numbers is not None or bool(inside)
        is_unseen = inside is None and column is None
        views = []
        if any(map(needs_numbers, self.functions)) and (is_numeric or is_unseen or name in self.fields):
            views.append(numbers)
        if not all(map(needs_numbers, self.functions)):
            views.append(column)
        for view in views:
            yield outside.times[:0] if view is None else present_values(outside.times, view)[0]

    def _needed(self, times: NDArray[Any], reached: int) -> tuple[NDArray[Any], bool]:
        if self.step is None:
            return times[-1:], len(times) > 0
        extra = int(any(name in COUNTER_FUNCTIONS for name in self.functions))  # counter functions need two values
        if len(times) <= extra:
            return times, False
        if self.is_before:
            start = window_start(self.step, int(times[-1]))
            first = int(np.searchsorted(times, start)) - extra
            return times[max(first, 0) :], first >= 0 and reached <= start
        start = window_start(self.step, int(times[extra]))
        end = bisect_right(times.tolist(), start, key=partial(window_start, self.step))
        return times[:end], reached == TIME_MAX or window_start(self.step, reached) > start


def range_extensions(
    fields: tuple[str, ...], functions: Sequence[str], every: WindowSize, fill: Fill
) -> list[RangeExtension]:
    """Return the lookback and lookahead that the windows need."""
    carried = tuple([name for name in functions if name != "count"])
    if fill in CARRYING_FILLS and carried:
        sides = (True, False) if fill == "linear" else (True,)
        return [RangeExtension(is_before, fields, carried, every or 1) for is_before in sides]
    growing = tuple([name for name in functions if name in COUNTER_FUNCTIONS])
    return [RangeExtension(is_before=True, fields=fields, functions=growing, step=None)] if growing else []
