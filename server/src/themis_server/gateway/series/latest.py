"""Finds the latest value of each series and field, from the newest day backwards."""

from __future__ import annotations

import asyncio
from collections.abc import Collection

from themis_server.gateway.series.range_extension import search_outwards
from themis_server.gateway.series.source import PointSource
from themis_server.timeseries.partitioning import present_values
from themis_server.timeseries.reading import Chunk, Projection
from themis_server.timeseries.rows import DAY_NS
from themis_server.timeseries.times import TIME_MIN
from themis_server.timeseries.windows import WindowAggregation


async def fold_latest(
    source: PointSource, aggregation: WindowAggregation, times: tuple[int, int], fields: tuple[str, ...]
) -> None:
    """Give an aggregation of `last` without windows the points that decide its result, and few others."""
    if (stored := await source.stored_times(times)) is None:
        return
    start, end = stored
    search = _Search(source, aggregation, fields)
    await search_outwards(source, end, start, search.step_back)
    # Without a start, the result has the time of the first point, which the search may have skipped.
    if times[0] == TIME_MIN and end - start > DAY_NS:
        await search_outwards(source, start, end, search.step_to_first)


class _Search:
    """Without named fields, any older day may have another field. Its blocks are then read, but not decoded."""

    def __init__(self, source: PointSource, aggregation: WindowAggregation, fields: tuple[str, ...]) -> None:
        self._source = source
        self._aggregation = aggregation
        self._fields = fields
        self._series = list(source.series)
        self._resolved: dict[bytes, set[str]] = {}
        """The fields of each series whose latest value is known."""

    async def step_back(self, span: tuple[int, int], read_bytes_max: int | None) -> bool:
        """Fold the next older days; return whether all values are known."""
        found: set[tuple[bytes, str]] = set()

        def take(chunk: Chunk) -> None:
            self._aggregation.add(chunk)
            for series, points in chunk.items():
                for name, column in points.fields.items():
                    if len(present_values(points.times, column)[0]):
                        found.add((self._source.uuids[series], name))

        def conclude() -> None:
            for uuid, name in found:
                self._resolved.setdefault(uuid, set()).add(name)
            if self._fields:
                self._series = [one for one in self._series if self._is_needed(self._source.uuids[one], self._fields)]

        projection = Projection(self._fields, self._is_needed)
        async for chunk in self._source.scan(self._series, span, projection, read_bytes_max):
            await asyncio.to_thread(take, chunk)
        if found:
            await asyncio.to_thread(conclude)
        return not self._series

    async def step_to_first(self, span: tuple[int, int], read_bytes_max: int | None) -> bool:
        """Read the next of the oldest days; return whether they have a point of a series in the result."""
        series = [one for one, fields in self._aggregation.fields.items() if fields or not self._fields]
        is_found = not series
        async for chunk in self._source.scan(series, span, Projection(self._fields), read_bytes_max):
            await asyncio.to_thread(self._aggregation.add_times, chunk)
            is_found = True
        return is_found

    def _is_needed(self, series: bytes, names: Collection[str]) -> bool:
        resolved = self._resolved.get(series)
        if resolved is None:
            return True
        return any(name not in resolved and (not self._fields or name in self._fields) for name in names)
