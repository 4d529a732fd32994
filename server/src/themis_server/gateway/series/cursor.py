"""Reads a result page by page, ordered by series and time, so that a reader who stops early has read little.

Shards store points by day and then by series. So a few series at a time are read whole, and a long one alone.
"""

from __future__ import annotations

from collections import deque
from collections.abc import AsyncIterator, Iterator, Sequence
from functools import partial
from itertools import chain
from typing import Final

import numpy as np

from themis_server.errors import ThemisServerError
from themis_server.gateway.routing.rerouting import ATTEMPTS_MAX, has_moved, repeat_after_moves
from themis_server.gateway.series.field_names import FieldNames
from themis_server.gateway.series.reader import memory_errors
from themis_server.gateway.series.source import PointSource
from themis_server.gateway.series.workload import Workload
from themis_server.timeseries.bounds import FieldBounds, may_match
from themis_server.timeseries.memory import MemoryExceeded, points_bytes
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.points import Column, Points, Series
from themis_server.timeseries.reading import Projection

PAGE_BYTES: Final = 1 << 20
_SHORT_PAGE_BYTES: Final = 16 << 10
"""Of the first page, if that may be all that the reader needs."""
_BATCH_BYTES: Final = 16 << 20
"""The most that is held of several series."""
_GROWTH: Final = 8


class PointCursor:
    """The pages of a result. A series may continue on the next page; equal results have equal pages."""

    def __init__(
        self,
        portions: AsyncIterator[Sequence[Series]],
        memory_bytes_max: int,
        bounds: Sequence[FieldBounds],
        workload: Workload,
        *,
        may_end_early: bool,
    ) -> None:
        self.workload = workload
        self._portions = portions
        self._bounds = bounds
        self._last_tags: object = None
        self._memory_bytes_max = memory_bytes_max
        self._pages: deque[list[Series]] = deque([[]])
        """The last is being filled."""
        self._room_bytes = min(PAGE_BYTES, _SHORT_PAGE_BYTES) if may_end_early else PAGE_BYTES
        self.is_read = False

    @property
    def is_finished(self) -> bool:
        """Whether the last page was taken."""
        return not self._pages

    @property
    def has_several_pages(self) -> bool:
        """Whether another page follows the next, after `fill`."""
        return len(self._pages) > 1

    @property
    def read_ahead(self) -> Iterator[Series]:
        """The series of the pages that have not been taken."""
        return chain.from_iterable(self._pages)

    def announce(self, names: Series | None) -> None:
        """Begin the next page with a series that has names of later pages, and no points."""
        if names is not None:
            self._pages[0].insert(0, names)

    async def fill(self) -> None:
        """Read until the next page is complete; raises `ThemisServerError`."""
        with memory_errors(self._memory_bytes_max):
            while len(self._pages) == 1 and not self.is_read:
                if (portion := await anext(self._portions, None)) is None:
                    self.is_read = True
                elif portion:
                    await self.workload.run(self._append, portion)

    async def next_page(self) -> list[Series]:
        """Return the next page, of which only the last may be empty; raises `ThemisServerError`."""
        await self.fill()
        return self._pages.popleft()

    def _within_bounds(self, series: Series) -> Series:
        keep = may_match(series.points, self._bounds)
        keep[0] |= series.tags is not self._last_tags  # the names of every series shape the rows of the others
        self._last_tags = series.tags
        return Series(series.tags, take_points(series.points, keep))

    def _append(self, portion: Sequence[Series]) -> None:
        for series in map(self._within_bounds, portion) if self._bounds else portion:
            count, taken = len(series.points.times), 0
            if not count:
                continue
            point_bytes = points_bytes(series.points) // count
            while taken < count:
                end = min(taken + max(self._room_bytes // point_bytes, 1), count)
                self._pages[-1].append(Series(series.tags, take_points(series.points, slice(taken, end))))
                self._room_bytes -= (end - taken) * point_bytes
                taken = end
                if self._room_bytes < point_bytes:
                    self._pages.append([])
                    self._room_bytes = PAGE_BYTES


async def raw_portions(
    source: PointSource, times: tuple[int, int], fields: tuple[str, ...], names: FieldNames
) -> AsyncIterator[Sequence[Series]]:
    """Yield the points of all series in order. The first portion of a series has all its fields."""
    bytes_max = min(_BATCH_BYTES, source.memory_bytes_max // 2)
    done, count = 0, 1
    while batch := source.series[done : done + count]:
        if len(batch) == 1:
            size = 0
            async for series in _with_all_fields(_one_series(source, done, times, fields), names, done):
                size += series.points.times.nbytes * (len(series.points.fields) + 1)
                yield [series]
        else:
            try:
                found, size = await repeat_after_moves(partial(source.collect, batch, times, fields, bytes_max))
            except MemoryExceeded:
                count = max(len(batch) // _GROWTH, 1)
                continue
            yield found
        done += len(batch)
        count = max(min(count * _GROWTH, count * bytes_max // (2 * size + 1)), 1)


async def _with_all_fields(portions: AsyncIterator[Series], names: FieldNames, number: int) -> AsyncIterator[Series]:
    """Give the first portion of a series empty columns for the fields that only later ones have."""
    if (first := await anext(portions, None)) is None:
        return
    points, second = first.points, None
    if points_bytes(points) >= PAGE_BYTES or (second := await anext(portions, None)) is not None:
        absent = Column(np.zeros(len(points.times)), np.zeros(len(points.times), bool))
        later = dict.fromkeys(await names.of_series(number, points.fields), absent)
        points = Points(points.times, {**points.fields, **later})
    yield Series(first.tags, points)
    if second is not None:
        yield second
    async for portion in portions:
        yield portion


async def _one_series(
    source: PointSource, number: int, times: tuple[int, int], fields: tuple[str, ...]
) -> AsyncIterator[Series]:
    """Yield the points of a series as they are read, unless it has none of `fields`."""
    start, counts, attempts = times[0], not fields, 1
    while start < times[1]:
        has_skipped = False
        try:
            async for chunk in source.scan([number], (start, times[1]), Projection(fields)):
                points = chunk[number]
                counts = counts or bool(points.fields)
                if not counts:
                    has_skipped = True
                elif has_skipped:  # so its earlier points belong to the result after all
                    break
                else:
                    start, attempts = points.times.item(-1) + 1, 1
                    yield Series(source.tags[number], points)
            else:
                return
        except ThemisServerError as error:
            attempts += 1
            if not has_moved(error) or attempts > ATTEMPTS_MAX:
                raise
