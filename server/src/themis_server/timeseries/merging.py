"""Points of one series from several writes, put together: of the same time, the later write wins, field by field."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from typing import Any

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.columns import joined, rows_of
from themis_server.timeseries.points import Column, Points


def merged(pieces: Sequence[Points]) -> Points:
    """Put points together that were written one piece after the other; each piece is in order."""
    pieces = [piece for piece in pieces if len(piece.times)]
    if len(pieces) == 1:
        return pieces[0]
    if not pieces:
        return Points(np.empty(0, np.int64), {})
    if len(pieces) == 2 and pieces[1].times[-1] < pieces[0].times[0]:
        pieces = pieces[::-1]  # they have no time in common, and need no sorting so
    counts = [len(piece.times) for piece in pieces]
    names = dict.fromkeys([name for piece in pieces for name in piece.fields])
    fields = {name: joined([piece.fields.get(name) for piece in pieces], counts) for name in names}
    points = Points(np.concatenate([piece.times for piece in pieces]), fields)
    return points if all([one.times[-1] < other.times[0] for one, other in pairwise(pieces)]) else in_order(points)


def in_order(points: Points) -> Points:
    """Return points that stand as they were written in the order of their times, each time once."""
    times = points.times
    if (times[1:] > times[:-1]).all():
        return points
    order = np.argsort(times, kind="stable")
    times = times[order]
    is_first = np.append(True, times[1:] != times[:-1])
    starts = np.flatnonzero(is_first)
    fields: dict[str, Column] = {}
    for name, column in points.fields.items():
        # Of each time the last place that has the field; without any, -1.
        places = np.arange(len(order))
        if column.present is not None:
            places = np.where(column.present[order], places, -1)
        places = np.maximum.reduceat(places, starts)
        # Those of another time say that this one has nothing.
        has = places >= starts
        fields[name] = Column(column.values[order[places]], None if has.all() else has)
    return Points(times[starts], fields)


def some_of(points: Points, rows: slice | NDArray[Any]) -> Points:
    """Return some of the points."""
    return Points(points.times[rows], {name: rows_of(column, rows) for name, column in points.fields.items()})


def within(points: Points, start: int, end: int) -> Points:
    """Return the points with start <= time < end."""
    if not len(points.times) or (start <= points.times.item(0) and points.times.item(-1) < end):
        return points
    low, high = np.searchsorted(points.times, [start, end])
    return some_of(points, slice(low, high))
