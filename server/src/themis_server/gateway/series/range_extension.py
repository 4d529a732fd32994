"""Finds the points outside a time range that its windows depend on, searching outwards in growing steps."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from typing import Final

from themis_server.gateway.series.source import PointSource, ScanTooLong
from themis_server.timeseries.lookback import RangeExtension
from themis_server.timeseries.memory import MemoryExceeded, points_bytes
from themis_server.timeseries.merging import merge_points
from themis_server.timeseries.points import Points
from themis_server.timeseries.reading import Projection, join_pieces
from themis_server.timeseries.rows import DAY_NS, bucket_of, start_of
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

_GROWTH: Final = 4
_STEP_BYTES: Final = 8 << 20
"""A step of several days that exceeds this is repeated with fewer days."""
_DISCOVERY_BYTES: Final = 1 << 20
"""Without named fields, this much is searched for fields that the nearest points lack."""
_NO_POINTS: Final = merge_points([])


async def search_outwards(
    source: PointSource, reached: int, limit: int, step: Callable[[tuple[int, int], int | None], Awaitable[bool]]
) -> None:
    """Search from one time towards another, which may be earlier, until a step returns that it has found enough.

    A step gets its times, and the `read_bytes_max` of its scan.
    """
    days, is_backwards = 1, limit < reached
    while reached != limit:
        if is_backwards:
            span = max(start_of(bucket_of(reached - 1)) - (days - 1) * DAY_NS, limit), reached
        else:
            span = reached, min(start_of(bucket_of(reached)) + days * DAY_NS, limit)
        began_at = source.read_bytes
        try:
            if await step(span, None if days == 1 else _STEP_BYTES):
                return
        except ScanTooLong:
            days //= _GROWTH
            continue
        reached = span[0] if is_backwards else span[1]
        if (source.read_bytes - began_at) * _GROWTH <= _STEP_BYTES:
            days *= _GROWTH


async def surrounding(
    source: PointSource, extension: RangeExtension, inside: Mapping[int, Mapping[str, bool]], times: tuple[int, int]
) -> dict[int, Points]:
    """Return the points that `extension` needs of each series, given its fields `inside` the time range `times`."""
    search = _Search(source, extension, inside)
    reached, limit = (times[0], TIME_MIN) if extension.is_before else (times[1], TIME_MAX)
    await search_outwards(source, reached, limit, search.step)
    return dict(sorted(search.found.items()))


class _Search:
    """The search on one side of the time range."""

    def __init__(
        self, source: PointSource, extension: RangeExtension, inside: Mapping[int, Mapping[str, bool]]
    ) -> None:
        self._source = source
        self._extension = extension
        self._inside = inside
        self._series = list(source.series if extension.step is not None else inside)
        self._discovery_bytes = _DISCOVERY_BYTES if extension.step is not None and not extension.fields else 0
        self.found: dict[int, Points] = {}
        self._size_bytes = 0

    async def step(self, span: tuple[int, int], read_bytes_max: int | None) -> bool:
        """Search the next days; return whether every series is complete."""
        reached, began_at = span[0] if self._extension.is_before else span[1], self._source.read_bytes
        # A step that is abandoned must leave nothing behind, because its points do not adjoin those that were found.
        found, size_bytes, is_complete = dict(self.found), self._size_bytes, dict[int, bool]()

        def take(more: Mapping[int, Points]) -> None:
            nonlocal size_bytes
            for series, points in more.items():
                known = found.pop(series, None)
                outside = join_pieces([points, known or _NO_POINTS], self._extension.fields)
                needed, is_complete[series] = self._extension.trim(self._inside.get(series, {}), outside, reached)
                size_bytes -= 0 if known is None else points_bytes(known)
                if len(needed.times):
                    found[series] = needed
                    size_bytes += points_bytes(needed)
            if size_bytes > self._source.memory_bytes_max:
                raise MemoryExceeded("the points of the nearest window outside the time range, which fill needs,")

        async for chunk in self._source.scan(self._series, span, Projection(self._extension.fields), read_bytes_max):
            await self._source.workload.run(take, chunk)
        unseen = {series: _NO_POINTS for series in self._series if series not in is_complete}
        await self._source.workload.run(take, unseen)
        self.found, self._size_bytes = found, size_bytes
        self._discovery_bytes -= self._source.read_bytes - began_at
        if self._discovery_bytes <= 0:
            self._series = [series for series in self._series if not is_complete[series]]
        return not self._series
