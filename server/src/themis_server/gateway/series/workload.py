"""Decides where the computations of a read run: on the event loop while it is short, and from then on in threads.

Handing a step to a thread costs more than most steps of a short read. Costs are rough estimates in microseconds, made
from sizes before the work is done, so they are the same on every host.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Sequence
from typing import Final, TypeVar, TypeVarTuple

from themis_server.storage.keys import UUID_BYTES
from themis_server.timeseries.blocks import block_fields, decoded_size
from themis_server.timeseries.grids import nominal_length
from themis_server.timeseries.memory import points_bytes
from themis_server.timeseries.points import Series
from themis_server.timeseries.rows import DAY_NS, MULTI_SERIES, head_of, row_fields
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.timeseries.windows import WindowQuery

T = TypeVar("T")
Ts = TypeVarTuple("Ts")

SHORT_US: Final = 4000
"""Of all steps together, between which other requests are served."""
_ROW_US: Final = 4
_FIELD_US: Final = 2
_SERIES_US: Final = 4
_COLUMN_US: Final = 50
_AGGREGATE_US: Final = 250
_DAY_US: Final = 3
"""Calendar windows and the clock changes of a zone are listed day by day."""
_BLOCK_BYTES_PER_US: Final = 4000
_ROW_BYTES_PER_US: Final = 200
_DECODED_BYTES_PER_US: Final = 500
_RESULT_BYTES_PER_US: Final = 150
_WINDOWS_PER_US: Final = 20


class ReadTooLong(Exception):
    """A read that had to be short is not."""


class Workload:
    """The estimated cost of a read so far. With `must_be_short`, its methods raise `ReadTooLong`."""

    def __init__(self, *, must_be_short: bool = False) -> None:
        self.must_be_short = must_be_short
        self._cost_us = 0.0
        self._aggregates = 1
        self._days: tuple[int, int] | None = None

    @property
    def is_short(self) -> bool:
        """Whether its steps still run on the event loop."""
        return self._cost_us <= SHORT_US

    async def run(self, step: Callable[[*Ts], T], *arguments: *Ts) -> T:
        """Run a step on data that has been added."""
        return step(*arguments) if self.is_short else await asyncio.to_thread(step, *arguments)

    def add_series(self, count: int) -> None:
        """Add selected series."""
        self._add(count * _SERIES_US)

    def add_aggregation(self, query: WindowQuery, series: int) -> None:
        """Add what an aggregation costs whatever its points; these then count for each aggregate."""
        self._aggregates, every = len(query.functions), query.every
        self._add(self._aggregates * _AGGREGATE_US)
        if every is not None:
            start, end = TIME_MIN if query.start is None else query.start, TIME_MAX if query.end is None else query.end
            filled, length = 0 if query.fill == "none" else end - start, max(nominal_length(every), 1)
            self._add(filled // length * series * self._aggregates / _WINDOWS_PER_US)
            self._add(0 if isinstance(every, int) else (filled + length) // DAY_NS * _DAY_US)

    def add_scanned(self, size_bytes: int) -> None:
        """Add rows that a shard has read and not returned."""
        self._add(size_bytes / _DECODED_BYTES_PER_US)

    def add_stored(self, rows: Sequence[tuple[bytes, bytes]]) -> None:
        """Add a page of a shard, for looking at the headers of its rows."""
        self._add(len(rows) * _ROW_US)
        if self.is_short and rows:
            for key, row in rows:
                if key[4 : 4 + UUID_BYTES] == MULTI_SERIES:
                    self._add(len(row) / _ROW_BYTES_PER_US)
                elif self.is_short:
                    self._add(len(block_fields(row)) * _FIELD_US + len(row) / _BLOCK_BYTES_PER_US)
            days = [int.from_bytes(key[:4]) for key, _ in (rows[0], rows[-1])]
            before = self._days or (days[0], days[0])
            self._days = min(before[0], days[0]), max(before[1], days[1])
            self._add((before[0] - self._days[0] + self._days[1] - before[1]) * _DAY_US)

    def add_decoded(self, rows: Sequence[tuple[bytes, bytes]], fields: Sequence[str]) -> bool:
        """Add the rows of a day (series:16 version:8) before they are decoded; return whether it is still short."""
        shapes = set[tuple[bytes, frozenset[str]]]()
        for key, row in rows:
            if not self.is_short:
                break
            if key[:UUID_BYTES] != MULTI_SERIES:
                columns, size = decoded_size(row, fields)
            elif (shape := (head_of(row), row_fields(row))) in shapes:
                columns, size = 0, len(row)
            else:
                shapes.add(shape)
                columns, size = len(shape[0]) // UUID_BYTES * len(shape[1]), len(row)
            self._add((columns * _COLUMN_US + size / _DECODED_BYTES_PER_US) * self._aggregates)
        return self.is_short

    def add_summarized(self, fields: int) -> None:
        """Add the distinct fields of some summaries, before they are folded."""
        self._add(fields * _COLUMN_US * self._aggregates)

    def add_result(self, found: Iterable[Series]) -> None:
        """Add series that are about to be cut into pages or encoded."""
        for series in found:
            if not self.is_short:
                break
            self._add(len(series.points.fields) * _SERIES_US + points_bytes(series.points) / _RESULT_BYTES_PER_US)

    def _add(self, cost_us: float) -> None:
        self._cost_us += cost_us
        if self.must_be_short and self._cost_us > SHORT_US:
            raise ReadTooLong
