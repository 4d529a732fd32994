"""Reads raw points in the order in which they are stored, as pages of arrays for the tables of SQL."""

from __future__ import annotations

from collections.abc import AsyncIterator, Sequence
from typing import Final

import orjson

from themis_server.errors import ThemisServerError
from themis_server.gateway.routing.rerouting import ATTEMPTS_MAX, has_moved
from themis_server.gateway.series.cursor import PAGE_BYTES
from themis_server.gateway.series.reader import memory_errors
from themis_server.gateway.series.source import PointSource
from themis_server.timeseries.columns import by_kind, encode_presence, encode_values, kind_of
from themis_server.timeseries.memory import points_bytes
from themis_server.timeseries.merging import within
from themis_server.timeseries.points import Points
from themis_server.timeseries.ranges import Ranges
from themis_server.timeseries.reading import BY_DAY, Chunk
from themis_server.timeseries.rows import SeriesArrays, StoredColumn

_SERIES_BYTES: Final = 256


async def array_pages(source: PointSource, ranges: Ranges) -> AsyncIterator[Sequence[SeriesArrays]]:
    """Yield the points of all selected series in some ranges. Raises `ThemisServerError`."""
    page, size = list[SeriesArrays](), 0
    resumed_at: dict[int, int] = {}
    """If the series move, the scan starts again, and skips what it has of each."""

    def add(chunk: Chunk, end: int) -> int:
        added = 0
        for number, whole in chunk.items():
            points = within(whole, resumed_at[number], end) if number in resumed_at else whole
            if len(points.times):
                resumed_at[number] = points.times.item(-1) + 1
                page.append(arrays := _encoded(orjson.dumps(source.tags[number]), points))
                added += points_bytes(points) + len(arrays.tags) + _SERIES_BYTES
        return added

    pending, attempts = list(ranges), 1
    while pending:
        try:
            with memory_errors(source.memory_bytes_max):
                async for chunk in source.scan(source.series, pending[0], BY_DAY):
                    size += await source.workload.run(add, chunk, pending[0][1])
                    if size >= PAGE_BYTES:
                        yield page
                        page, size = [], 0
            del pending[0]
        except ThemisServerError as error:
            attempts += 1
            if not has_moved(error) or attempts > ATTEMPTS_MAX:
                raise
    if page:
        yield page


def _encoded(tags: bytes, points: Points) -> SeriesArrays:
    columns = [
        StoredColumn(name, kind_of(part.values), encode_values(part.values), encode_presence(part.present))
        for name, column in points.fields.items()
        for part in by_kind(column)
    ]
    return SeriesArrays(tags, points.times.tobytes(), tuple(columns))
