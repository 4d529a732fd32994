"""Windowed aggregation (downsampling), such as the average per five minutes and host.

Points are folded into window states as they are read, so memory follows the size of the result. That is again a list of
series: their times are the window starts and their fields the aggregates.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final, NamedTuple, TypeAlias

import numpy as np
import orjson
from numpy.typing import NDArray

from themis_server.timeseries import aggregates
from themis_server.timeseries.columns import numeric
from themis_server.timeseries.fills import CARRYING_FILLS, Anchors, Fill, fill_gaps
from themis_server.timeseries.folding import Cells, Fold
from themis_server.timeseries.grids import (
    WINDOWS_MAX,
    Grid,
    InvalidWindow,
    WindowSize,
    grid_between,
    window_of_day,
    window_start,
)
from themis_server.timeseries.memory import MemoryExceeded
from themis_server.timeseries.merging import take_points, view_points
from themis_server.timeseries.partitioning import run_starts
from themis_server.timeseries.points import Column, Points, Series
from themis_server.timeseries.rows import bucket_of, start_of
from themis_server.timeseries.summaries import SUMMARIZED, Summary, WindowSummary
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

_SLOTS_MAX: Final = 1 << 62
_COLUMNS_MAX: Final = 100_000
"""A result with more, in all its series, shares its arrays."""
_STATE_BYTES: Final = 512
"""What the objects of a field take for each aggregate, and twice besides, however few windows it has."""
_COPIES: Final = 2
"""Merging states and sorting values make a copy."""
_UNMERGED_SHARE: Final = 16
"""States are not merged before they take this fraction of the memory limit."""
_WAITING_MAX: Final = 2048
"""Summaries are folded once this many wait: numpy's call overhead would dominate for those of one day."""
_Sparse: TypeAlias = tuple[NDArray[np.int64], NDArray[Any]]
"""Slots (group * windows + window, ascending) and the value at each."""


class Aggregate(NamedTuple):
    """One column of the result."""

    function: str
    """For any type: count, first, last. For numbers: sum, avg, min, max, stddev (population), rate (per second),
    increase (of a counter), delta, and p0 to p100, e.g. p99.9.
    """
    field: str


@dataclass(frozen=True, slots=True)
class WindowQuery:
    """The parameters of a windowed aggregation."""

    functions: tuple[str, ...]
    every: WindowSize = None
    start: int | None = None
    """Nanoseconds since 1970, included; None: from the first point on. The first window may start before it."""
    end: int | None = None
    """Exclusive; None: up to the last point."""
    fill: Fill = "none"
    by: tuple[str, ...] | None = None
    """The tags to group by; (): one group of all series; None: each series is its own group."""
    merges_equal_tags: bool = False
    """Without `by`, whether series are grouped by all their string attributes, which edits can make equal."""


class OpenWindowsTooLarge(MemoryExceeded):
    """The values that percentiles hold exceed the memory limit. Fewer groups at a time may fit."""


class WindowAggregation:
    """One aggregation. Series are numbered by their position in `tags`."""

    def __init__(self, tags: Sequence[Mapping[str, Any]], query: WindowQuery, memory_bytes_max: int) -> None:
        """Raises `InvalidWindow` if an aggregate is unknown or the time range is empty."""
        if not query.functions:
            raise InvalidWindow("no aggregate was requested")
        for name in query.functions:
            aggregates.check(name)
        if query.start is not None and query.end is not None and query.start >= query.end:
            raise InvalidWindow("the start of the time range must be before its end")
        self._query = query
        self._bytes_max = memory_bytes_max // _COPIES
        self._merge_at = memory_bytes_max // _UNMERGED_SHARE
        self.groups, self._group_tags = _group(tags, query)
        self._inside = Fold(self.groups, query.functions, query.every)
        self._before, self._after = [Fold(self.groups, query.functions, query.every or 1) for _ in range(2)]
        self._extents: dict[int, tuple[int, int]] = {}
        """The first and last time of each series that has points in the time range."""
        self._earlier: set[int] = set()
        self._names: set[str] = set()
        self._earliest, self._day = TIME_MAX, TIME_MIN
        self._waiting: dict[str, list[WindowSummary]] = {}
        self._waiting_count = 0
        self.fields: dict[int, dict[str, bool]] = {}
        """For each series with points, whether each of its fields has numbers."""

    def add(self, chunk: Mapping[int, Points]) -> None:
        """Fold points of the time range. For counter functions and percentiles, no day may come after a later one.

        Raises:
            InvalidWindow: the windows are outside the supported times.
            MemoryExceeded: the states are too large.
        """
        latest = self.add_times(chunk)
        self._fold(self._inside, chunk)
        day, every = start_of(bucket_of(latest)), self._query.every
        with _quietly():
            if every is not None and day > max(self._day, self._earliest):
                self._day = day
                self._inside.close_windows(window_start(every, day))
            self._limit_memory()

    def takes_summaries(self, day: int) -> bool:
        """Return whether summaries can stand for the points of the day that starts at a time."""
        return SUMMARIZED.issuperset(self._query.functions) and window_of_day(self._query.every, day) is not None

    def add_summaries(self, day: int, summaries: Mapping[int, Summary]) -> None:
        """Like `add`, for a day that `takes_summaries`."""
        window = window_of_day(self._query.every, day)
        assert window is not None
        for series, (first, last, fields) in summaries.items():
            self.extend(series, first, last)
            known = self.fields.setdefault(series, {})
            for name, field in fields.items():
                known[name] = True
                self._waiting.setdefault(name, []).append(WindowSummary(series, window, field))
            self._waiting_count += len(fields)
            if self._waiting_count >= _WAITING_MAX:
                self._fold_summaries()

    @property
    def waiting_fields(self) -> int:
        """How many fields have summaries that `results` will fold."""
        return len(self._waiting)

    def _fold_summaries(self) -> None:
        waiting, self._waiting, self._waiting_count = self._waiting, {}, 0
        self._add_names(waiting)
        for name, rows in waiting.items():
            self._inside.add_summaries(name, rows)
        with _quietly():
            self._limit_memory()

    def add_times(self, chunk: Mapping[int, Points]) -> int:
        """Let points extend the time range of the result, without folding their values; return their latest time."""
        latest = TIME_MIN
        for series, points in chunk.items():
            self.extend(series, points.times.item(0), last := points.times.item(-1))
            if last > latest:
                latest = last
        return latest

    def extend(self, series: int, first: int, last: int) -> None:
        """Note that a series has points at two times."""
        known = self._extents.get(series)
        self._extents[series] = (first, last) if known is None else (min(first, known[0]), max(last, known[1]))
        if first < self._earliest:
            self._earliest = first

    def end_pass(self) -> None:
        """Declare that the groups added so far are complete. Others may follow, from their first day on."""
        self._day = TIME_MIN
        with _quietly():
            self._inside.close_windows(None)

    def add_outside(self, points: Mapping[int, Points], *, is_before: bool) -> None:
        """Add the points on one side of the time range that counter functions and fills need; see `lookback`."""
        self._fold(self._before if is_before else self._after, points)
        if is_before:
            self._earlier.update(points)

    def _fold(self, fold: Fold, chunk: Mapping[int, Points]) -> None:
        for series, points in chunk.items():
            known = self.fields.setdefault(series, {})
            for name, column in points.fields.items():
                known[name] = known.get(name, False) or numeric(column) is not None
        self._add_names([name for points in chunk.values() for name in points.fields])
        with _quietly():
            fold.add(chunk)

    def _add_names(self, names: Iterable[str]) -> None:
        self._names.update(names)
        if len(self._names) * (len(self._query.functions) + 2) * _STATE_BYTES > self._bytes_max * _COPIES:
            raise MemoryExceeded(f"the aggregates of {len(self._names):,} fields")

    def _limit_memory(self) -> None:
        fold = self._inside
        if fold.state_bytes > min(self._merge_at, self._bytes_max - fold.held_bytes):
            fold.compact()
            self._merge_at = max(self._merge_at, 2 * fold.state_bytes)
        if fold.state_bytes + fold.held_bytes > self._bytes_max:
            if fold.state_bytes > fold.held_bytes:
                raise MemoryExceeded("the windows of the result")
            raise OpenWindowsTooLarge("the values of one window, which exact percentiles need together,")

    def results(self, wanted: Mapping[str, Aggregate], series: Sequence[int]) -> list[Series]:
        """Return a series for each group that has points, or values that `fill` carries into the range. Call it once.

        The count of an empty window is 0 with any fill; NaN counts as no value. Integers stay exact unless they are
        averaged or interpolated.

        Args:
            wanted: the columns of the result, by name.
            series: in ascending order, those of `fields` that count. The others must have no fields.

        Raises:
            InvalidWindow: an aggregate needs numbers, or there would be too many windows.
            MemoryExceeded: the states or the result are too large.
        """
        if self._waiting:
            self._fold_summaries()
        members = [one for one in series if one in self._extents or self._query.fill in CARRYING_FILLS]
        if not any(one in self._extents or one in self._earlier for one in members):
            return []
        _check_numbers([self.fields[one] for one in members], wanted.values())
        with _quietly():
            return self._results(wanted, members)

    def _results(self, wanted: Mapping[str, Aggregate], members: list[int]) -> list[Series]:
        query, inside = self._query, [one for one in members if one in self._extents]
        grid = _grid([self._extents[one] for one in inside], query)
        # Groups are ordered by their first series that has points.
        groups = list(dict.fromkeys(self.groups[members].tolist()))
        ranks = np.zeros(len(self._group_tags), np.int64)
        ranks[groups] = np.arange(len(groups))
        if grid.count * len(members) > _SLOTS_MAX:
            raise InvalidWindow("the window size is too small for this time range")
        preceding = self._before.last_samples({})
        before = after = dict[str, Anchors]()
        if query.fill in CARRYING_FILLS:
            before = _anchors(self._before.finish({}), wanted, ranks, is_before=True)
        if query.fill == "linear":
            after = _anchors(self._after.finish(self._inside.last_samples(preceding)), wanted, ranks, is_before=False)
        columns = _columns(self._inside.finish(preceding), wanted, ranks, grid)
        if query.fill == "none":
            rows = _union([slots for slots, _ in columns.values()])
        elif (count := grid.count * len(groups)) > WINDOWS_MAX:
            raise InvalidWindow(f"too many windows: {count} (limit {WINDOWS_MAX} when gaps are filled)")
        else:
            rows = np.arange(count)
        if len(rows) * len(columns) * rows.itemsize > self._bytes_max * _COPIES:
            raise MemoryExceeded("the windows of the result")
        group_of = rows // grid.count
        times = grid.starts(rows - group_of * grid.count)  # numpy divides much faster than it finds remainders
        done: dict[str, Column] = {}
        for name, (slots, values) in columns.items():
            column = _densify(rows, slots, values)
            if wanted[name].function == "count":
                done[name] = Column(column.values)
            else:
                done[name] = fill_gaps(column, query.fill, times, group_of, before.get(name), after.get(name))
        shown = set(ranks[self.groups[inside]].tolist())
        for name in before:
            present = done[name].present
            shown.update(np.unique(group_of if present is None else group_of[present]).tolist())
        ends, combined = np.searchsorted(group_of, np.arange(len(groups) + 1)).tolist(), Points(times, done)
        select = take_points if len(groups) * len(done) <= _COLUMNS_MAX else view_points
        return [
            Series(self._group_tags[group], select(combined, slice(ends[rank], ends[rank + 1])))
            for rank, group in enumerate(groups)
            if rank in shown and ends[rank + 1] > ends[rank]
        ]


def _quietly() -> np.errstate:
    """Infinities are values; undefined results are NaN."""
    return np.errstate(invalid="ignore", over="ignore")


def _group(
    series: Sequence[Mapping[str, Any]], query: WindowQuery
) -> tuple[NDArray[np.int64], Sequence[Mapping[str, Any]]]:
    """Return the group of each series, and the tags of each group."""
    if query.by is None and not query.merges_equal_tags:
        return np.arange(len(series)), series
    groups: dict[bytes, tuple[int, Mapping[str, Any]]] = {}
    numbers = []
    for document in series:  # it may have been given any JSON value
        if query.by is None:
            tags = {tag: value for tag, value in document.items() if isinstance(value, str)}
        else:
            tags = {tag: document[tag] for tag in query.by if document.get(tag) is not None}
        numbers.append(groups.setdefault(orjson.dumps(tags, option=orjson.OPT_SORT_KEYS), (len(groups), tags))[0])
    return np.array(numbers, np.int64), [tags for _, tags in groups.values()]


def _check_numbers(series: Sequence[Mapping[str, bool]], wanted: Iterable[Aggregate]) -> None:
    """Reject a numeric aggregate on a field that has no numbers in any series."""
    known = {field for fields in series for field in fields}
    numbers = {field for fields in series for field, has_numbers in fields.items() if has_numbers}
    for field, name in {field: name for name, field in wanted if aggregates.needs_numbers(name)}.items():
        if field in known and field not in numbers:
            raise InvalidWindow(
                f"{name} needs numbers, but {field[:64]!r} has strings or booleans; use count, first or last"
            )


def _grid(extents: Sequence[tuple[int, int]], query: WindowQuery) -> Grid:
    """Return the windows from the first to the last that are needed."""
    if query.start is not None and (query.fill != "none" or query.every is None):
        first = query.start
    else:
        first = min([time for time, _ in extents])
    if query.end is not None and query.fill != "none":
        last = query.end - 1
    else:
        last = max([time for _, time in extents], default=first)
    return grid_between(query.every, first, last)


def _anchors(
    found: Mapping[tuple[str, str], Cells],
    wanted: Mapping[str, Aggregate],
    ranks: NDArray[np.int64],
    *,
    is_before: bool,
) -> dict[str, Anchors]:
    """Return for each aggregate its value in the nearest window that has one, before or after the time range."""
    anchors = {}
    for name, aggregate in wanted.items():
        if aggregate.function != "count" and (cells := found.get(aggregate)) is not None:
            firsts = run_starts(cells.groups)
            nearest = np.append(firsts[1:], len(cells.groups)) - 1 if is_before else firsts
            nearest = nearest[np.argsort(ranks[cells.groups[nearest]])]
            anchors[name] = Anchors(ranks[cells.groups[nearest]], cells.windows[nearest], cells.values[nearest])
    return anchors


def _columns(
    found: Mapping[tuple[str, str], Cells], wanted: Mapping[str, Aggregate], ranks: NDArray[np.int64], grid: Grid
) -> dict[str, _Sparse]:
    """Return each aggregate's slots and values; those of one table share their slots."""
    columns: dict[str, _Sparse] = {}
    places: dict[int, tuple[NDArray[np.int64], NDArray[np.intp] | slice]] = {}
    none = np.empty(0, np.int64)
    for name, aggregate in wanted.items():
        if (cells := found.get(aggregate)) is None:
            columns[name] = none, none if aggregate.function == "count" else np.empty(0)
            continue
        if id(cells.groups) not in places:
            slots = ranks[cells.groups] * grid.count + (grid.of(cells.windows) if grid.count > 1 else 0)
            order = slice(None) if (slots[1:] > slots[:-1]).all() else np.argsort(slots, kind="stable")
            places[id(cells.groups)] = slots[order], order
        slots, order = places[id(cells.groups)]
        columns[name] = slots, cells.values[order]
    return columns


def _union(slots: list[NDArray[np.int64]]) -> NDArray[np.int64]:
    first, *others = {id(part): part for part in slots}.values()
    different = [part for part in others if not np.array_equal(part, first)]
    return np.unique(np.concatenate([first, *different])) if different else first


def _densify(rows: NDArray[np.int64], slots: NDArray[np.int64], values: NDArray[Any]) -> Column:
    """Expand sparse slots and values to a column with one entry per row."""
    if len(rows) == len(slots):
        return Column(values)
    at = np.searchsorted(rows, slots)
    spread = np.full(len(rows), "" if values.dtype.kind == "O" else 0, values.dtype)
    present = np.zeros(len(rows), np.bool_)
    spread[at], present[at] = values, True
    return Column(spread, present)
