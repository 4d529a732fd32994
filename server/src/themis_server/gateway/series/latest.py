"""Finds the latest value of each series and field, from the newest day backwards."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from themis_server.gateway.series.range_extension import search_outwards
from themis_server.gateway.series.source import PointSource
from themis_server.shard.consistency.read_guard import is_strong
from themis_server.timeseries.partitioning import present_values
from themis_server.timeseries.reading import Chunk, Projection
from themis_server.timeseries.rows import DAY_NS
from themis_server.timeseries.summaries import Summary
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.timeseries.windows import WindowAggregation


async def fold_latest(
    source: PointSource, aggregation: WindowAggregation, times: tuple[int, int], fields: tuple[str, ...]
) -> None:
    """Give an aggregation of `last` without windows the points that decide its result, and few others."""
    # The cache covers all series and times, so it pays only for a search that would otherwise read them all.
    known = None
    if source.is_whole and not fields and times == (TIME_MIN, TIME_MAX) and is_strong(source.consistency):
        known = await source.field_cache.fields(source.shards, source.collection, source.workload)
    stored = await source.stored_times(times) if known is None else known.times
    if stored is None or stored[0] >= stored[1]:
        return
    start, end = stored
    search = _Search(source, aggregation, fields, None if known is None else known.names)
    await search_outwards(source, end, start, search.step_back)
    # Without a start, the result has the time of the first point, which the search may have skipped.
    if times[0] == TIME_MIN and end - start > DAY_NS:
        await search_outwards(source, start, end, _FirstTimeSearch(source, aggregation, fields).step)


class _Search:
    """Unless `fields` or the `stored` names are known, any older day may have another: it is read, but not decoded."""

    def __init__(
        self,
        source: PointSource,
        aggregation: WindowAggregation,
        fields: tuple[str, ...],
        stored: Mapping[bytes, Collection[str]] | None,
    ) -> None:
        self._stored = stored
        self._source = source
        self._aggregation = aggregation
        self._fields = fields
        self._series = list(source.series)
        self._resolved: dict[bytes, set[str]] = {}
        """The fields of each series whose latest value is known."""
        self._found: set[tuple[int, str]] = set()
        """The series and fields that have a value in the days of this step."""

    async def step_back(self, span: tuple[int, int], read_bytes_max: int | None) -> bool:
        """Fold the next older days; return whether all values are known."""
        self._found = set()
        run = self._source.workload.run
        projection = Projection(self._fields, self._is_needed, self)
        async for chunk in self._source.scan(self._series, span, projection, read_bytes_max):
            await run(self._add, chunk)
        if self._found or self._stored is not None:
            await run(self._conclude)
        return not self._series

    def takes_summaries(self, day: int) -> bool:
        """See `SummarySink`."""
        return True

    def add_summaries(self, day: int, summaries: Mapping[int, Summary]) -> None:
        """See `SummarySink`."""
        self._aggregation.add_summaries(day, summaries)
        self._found.update([(series, name) for series, summary in summaries.items() for name in summary.fields])

    def _add(self, chunk: Chunk) -> None:
        self._aggregation.add(chunk)
        for series, points in chunk.items():
            for name, column in points.fields.items():
                if len(present_values(points.times, column)[0]):
                    self._found.add((series, name))

    def _conclude(self) -> None:
        uuids = self._source.uuids
        for series, name in self._found:
            self._resolved.setdefault(uuids[series], set()).add(name)
        if self._fields:
            self._series = [one for one in self._series if self._is_needed(uuids[one], self._fields)]
        elif (stored := self._stored) is not None:
            self._series = [
                one for one in self._series if uuids[one] in stored and self._is_needed(uuids[one], stored[uuids[one]])
            ]

    def _is_needed(self, series: bytes, names: Collection[str]) -> bool:
        resolved = self._resolved.get(series)
        if resolved is None:
            return True
        return any(name not in resolved and (not self._fields or name in self._fields) for name in names)


class _FirstTimeSearch:
    """Finds the first point of the series in the result."""

    def __init__(self, source: PointSource, aggregation: WindowAggregation, fields: tuple[str, ...]) -> None:
        self._source = source
        self._aggregation = aggregation
        self._projection = Projection(fields, sink=self)
        self._series = [one for one, own in aggregation.fields.items() if own or not fields]
        self._is_found = False

    async def step(self, span: tuple[int, int], read_bytes_max: int | None) -> bool:
        """Read the next of the oldest days; return whether they have such a point."""
        self._is_found = not self._series
        async for chunk in self._source.scan(self._series, span, self._projection, read_bytes_max):
            await self._source.workload.run(self._aggregation.add_times, chunk)
            self._is_found = True
        return self._is_found

    def takes_summaries(self, day: int) -> bool:
        """See `SummarySink`."""
        return True

    def add_summaries(self, day: int, summaries: Mapping[int, Summary]) -> None:
        """See `SummarySink`."""
        for series, summary in summaries.items():
            self._aggregation.extend(series, summary.first_time, summary.last_time)
            self._is_found = True
