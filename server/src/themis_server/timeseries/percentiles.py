"""Exact percentiles. They have no small state, so the values of a window are held until it is complete."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from typing import Any, Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.aggregates import Segments
from themis_server.timeseries.partitioning import Partition, run_starts
from themis_server.timeseries.window_states import WindowStates, key_order

BATCH_VALUES: Final = 500_000
"""Complete windows are sorted in batches of about this many values; a larger window is a batch by itself."""
_FEW: Final = 24


class _Held(NamedTuple):
    """Segments: the group, window and length of each, and all their values."""

    groups: NDArray[np.int64]
    windows: NDArray[np.int64]
    counts: NDArray[np.int64]
    values: NDArray[Any]

    def select(self, mask: NDArray[np.bool_]) -> _Held:
        """Return some of the segments."""
        if mask.all():
            return self
        return _Held(
            self.groups[mask], self.windows[mask], self.counts[mask], self.values[np.repeat(mask, self.counts)]
        )


class PercentileStates:
    """The values of one field in its open windows, and the percentiles of the closed ones."""

    def __init__(self, groups: NDArray[np.int64], functions: Sequence[str]) -> None:
        self._groups = groups
        self._functions = functions
        self._held: list[_Held] = []
        self.held_bytes = 0
        self.closed = WindowStates()
        """Has a column for each function."""

    def add(self, partition: Partition) -> None:
        """Add values of open windows."""
        segments = partition.segments
        self._hold(_Held(self._groups[partition.series], partition.windows, segments.counts, segments.values))

    def close(self, before: int | None) -> None:
        """Compute the windows that start before a time; None: all."""
        held, self._held, self.held_bytes = self._held, [], 0
        complete = []
        while held:
            part = held.pop()
            is_complete = np.ones(len(part.windows), np.bool_) if before is None else part.windows < before
            if is_complete.any():
                complete.append(part.select(is_complete))
            if not is_complete.all():
                self._hold(part.select(~is_complete))
        if complete:
            self._compute(complete)

    def _hold(self, part: _Held) -> None:
        self._held.append(part)
        # Closing short windows takes more than their values did, so the further percentiles count in advance.
        self.held_bytes += sum([column.nbytes for column in part]) + part.windows.nbytes * (len(self._functions) - 1)

    def _compute(self, parts: Sequence[_Held]) -> None:
        groups, windows = np.concatenate([one.groups for one in parts]), np.concatenate([one.windows for one in parts])
        order = key_order(groups, windows)
        starts = run_starts(groups[order], windows[order])
        groups, windows = groups[order[starts]], windows[order[starts]]
        counts = np.add.reduceat(np.concatenate([part.counts for part in parts])[order], starts)
        rows = np.empty(len(order), np.int64)
        rows[order] = np.repeat(np.arange(len(starts)), np.diff(starts, append=len(order)))
        rows_by_part = np.split(rows, np.cumsum([len(part.counts) for part in parts[:-1]], dtype=np.int64))
        offsets = np.cumsum(counts) - counts
        batches = run_starts(offsets // BATCH_VALUES, counts > BATCH_VALUES).tolist()
        for low, high in pairwise([*batches, len(counts)]):
            values = _gather(parts, rows_by_part, low, high)
            segments = Segments(values, offsets[low:high] - offsets[low])
            _sort_each(segments)
            found = {name: _percentile(segments, float(name[1:]) / 100) for name in self._functions}
            self.closed.add({"group": groups[low:high], "window": windows[low:high], **found})


def _gather(parts: Sequence[_Held], rows: Sequence[NDArray[np.int64]], low: int, high: int) -> NDArray[Any]:
    """Return a copy of the values of the result rows from `low` up to `high`, row by row."""
    selected, owners = [], []
    for part, own in zip(parts, rows, strict=True):
        if (mask := (own >= low) & (own < high)).any():
            selected.append(part.select(mask))
            owners.append(own[mask])
    values = np.concatenate([part.values for part in selected])
    if high - low == 1:
        return values
    counts = np.concatenate([part.counts for part in selected])
    return values[np.argsort(np.repeat(np.concatenate(owners), counts), kind="stable")]


def _sort_each(segments: Segments) -> None:
    values, starts = segments.values, segments.starts
    if len(starts) * _FEW > len(values):  # with this many segments, one global sort is cheaper
        values[:] = values[np.lexsort((values, np.repeat(np.arange(len(starts)), segments.counts)))]
        return
    for start, end in pairwise([*starts.tolist(), len(values)]):
        values[start:end].sort()


def _percentile(segments: Segments, quantile: float) -> NDArray[Any]:
    """Return the `quantile` of each sorted segment by linear interpolation, as numpy and pandas do."""
    rank = (segments.counts - 1) * quantile
    below = np.floor(rank).astype(np.int64)
    above = np.minimum(below + 1, segments.counts - 1)
    low = segments.values[segments.starts + below].astype(np.float64)
    high = segments.values[segments.starts + above].astype(np.float64)
    between = np.where(np.isinf(low) | np.isinf(high), low + high, low + (high - low) * (rank - below))
    return np.asarray(np.where((low == high) | (rank == below), low, between))
