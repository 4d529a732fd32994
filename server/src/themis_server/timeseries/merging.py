"""Merges several writes to one series. For equal timestamps the last write wins, field by field."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Any

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.columns import concat_columns, take_rows
from themis_server.timeseries.points import Column, Points


def merge_points(pieces: Sequence[Points]) -> Points:
    """Merge sorted pieces, given in write order."""
    pieces = [piece for piece in pieces if len(piece.times)]
    if len(pieces) == 1:
        return pieces[0]
    if not pieces:
        return Points(np.empty(0, np.int64), {})
    if len(pieces) == 2 and pieces[1].times[-1] < pieces[0].times[0]:
        pieces = pieces[::-1]  # disjoint, so swapping them avoids a sort
    counts = [len(piece.times) for piece in pieces]
    names = dict.fromkeys([name for piece in pieces for name in piece.fields])
    fields = {name: concat_columns([piece.fields.get(name) for piece in pieces], counts) for name in names}
    points = Points(np.concatenate([piece.times for piece in pieces]), fields)
    return points if all([left.times[-1] < right.times[0] for left, right in pairwise(pieces)]) else sort_points(points)


def sort_points(points: Points) -> Points:
    """Sort points that are in write order by time, and deduplicate their timestamps."""
    times = points.times
    if (times[1:] > times[:-1]).all():
        return points
    order = np.argsort(times, kind="stable")
    times = times[order]
    is_first = np.append(True, times[1:] != times[:-1])
    starts = np.flatnonzero(is_first)
    fields: dict[str, Column] = {}
    for name, column in points.fields.items():
        # For each timestamp, the last position that has the field, or -1.
        positions = np.arange(len(order))
        if column.present is not None:
            positions = np.where(column.present[order], positions, -1)
        positions = np.maximum.reduceat(positions, starts)
        # A position before the timestamp's run means that it has no value.
        mask = positions >= starts
        fields[name] = Column(column.values[order[positions]], None if mask.all() else mask)
    return Points(times[starts], fields)


def take_points(points: Points, rows: slice | NDArray[Any]) -> Points:
    """Select points by slice, index or mask."""
    return Points(points.times[rows], {name: take_rows(column, rows) for name, column in points.fields.items()})


def view_points(points: Points, rows: slice) -> Points:
    """Like `take_points`, but columns are made on access: those of many short series would outweigh their values."""
    return Points(points.times[rows], _ColumnViews(points.fields, rows))


class _ColumnViews(Mapping[str, Column]):
    __slots__ = ("_columns", "_rows")

    def __init__(self, columns: Mapping[str, Column], rows: slice) -> None:
        self._columns = columns
        self._rows = rows

    def __getitem__(self, name: str) -> Column:
        return take_rows(self._columns[name], self._rows)

    def __iter__(self) -> Iterator[str]:
        return iter(self._columns)

    def __len__(self) -> int:
        return len(self._columns)


def within(points: Points, start: int, end: int) -> Points:
    """Return the points with start <= time < end."""
    if not len(points.times) or (start <= points.times.item(0) and points.times.item(-1) < end):
        return points
    low, high = np.searchsorted(points.times, [start, end])
    # A slice would keep all points in memory, though only its own count towards any limit.
    return take_points(points, slice(low, high) if 2 * (high - low) > len(points.times) else np.arange(low, high))
