"""Finds the points outside a time range that its windows depend on, searching outwards in growing steps."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Collection, Mapping
from math import inf
from typing import Final

from themis_server.gateway.series.field_cache import StoredFields
from themis_server.gateway.series.source import PointSource, ScanTooLong
from themis_server.shard.consistency.read_guard import is_strong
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
"""A longer search for fields that the nearest points lack asks the `FieldCache` whether there are any."""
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
    """The search on one side of the time range.

    Unless the fields are named or cached, any further day may have another one: it is read, but not decoded.
    """

    def __init__(
        self, source: PointSource, extension: RangeExtension, inside: Mapping[int, Mapping[str, bool]]
    ) -> None:
        self._source = source
        self._extension = extension
        self._inside = inside
        self._series = list(source.series if extension.step is not None else inside)
        self._discovers = extension.step is not None and not extension.fields
        self._asks_cache_at = source.read_bytes + _DISCOVERY_BYTES if is_strong(source.consistency) else inf
        self._stored: StoredFields | None = None
        self._seen = dict[bytes, frozenset[str]]()
        """The usable fields of each series in the days that were searched."""
        self._complete: set[bytes] = set()
        """The series that need no more points of those."""
        self.found: dict[int, Points] = {}
        self._size_bytes = 0

    async def step(self, span: tuple[int, int], read_bytes_max: int | None) -> bool:
        """Search the next days; return whether every series is complete."""
        source, reached = self._source, span[0] if self._extension.is_before else span[1]
        # A step that is abandoned must leave nothing behind, because its points do not adjoin those that were found.
        found, size_bytes, is_complete = dict(self.found), self._size_bytes, dict[int, bool]()
        seen = dict(self._seen)

        def take(more: Mapping[int, Points]) -> None:
            nonlocal size_bytes
            for series, points in more.items():
                known, uuid = found.pop(series, None), source.uuids[series]
                seen[uuid] = seen.get(uuid, frozenset()).union(self._extension.usable_fields(points))
                outside = join_pieces([points, known or _NO_POINTS], self._extension.fields)
                needed, is_complete[series] = self._extension.trim(self._inside.get(series, {}), outside, reached)
                size_bytes -= 0 if known is None else points_bytes(known)
                if len(needed.times):
                    found[series] = needed
                    size_bytes += points_bytes(needed)
            if size_bytes > self._source.memory_bytes_max:
                raise MemoryExceeded("the points of the nearest window outside the time range, which fill needs,")

        projection = Projection(self._extension.fields, self._is_needed if self._discovers else None)
        async for chunk in source.scan(self._series, span, projection, read_bytes_max):
            await self._source.workload.run(take, chunk)
        unseen = {series: _NO_POINTS for series in self._series if series not in is_complete}
        await self._source.workload.run(take, unseen)
        self.found, self._size_bytes, self._seen = found, size_bytes, seen
        self._complete = {source.uuids[series] for series in self._series if is_complete[series]}
        if not self._discovers:
            self._series = [series for series in self._series if not is_complete[series]]
        elif self._complete and source.read_bytes >= self._asks_cache_at:
            self._stored = await source.field_cache.fields(source.shards, source.collection, source.workload)
            self._asks_cache_at = inf
        if self._stored is not None:
            names, uuids = self._stored.names, source.uuids
            self._series = [one for one in self._series if self._is_needed(uuids[one], names.get(uuids[one], ()))]
        return not self._series

    def _is_needed(self, series: bytes, names: Collection[str]) -> bool:
        return series not in self._complete or not self._seen[series].issuperset(names)
