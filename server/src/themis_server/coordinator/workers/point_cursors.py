"""Serves the calls of `POINTS()` in one query, page by page."""

from __future__ import annotations

import asyncio

import msgspec

from themis_server.coordinator.writes.unlocked_reads import series_request
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.series.cursor import PointCursor
from themis_server.gateway.series.executor import SeriesExecutor
from themis_server.timeseries.json_output import as_json
from themis_server.worker.protocol.messages import ReadPoints


class PointCursors:
    """The calls that have further pages."""

    def __init__(self, series: SeriesExecutor, reads: ReadSession, memory_bytes_max: int) -> None:
        self._series = series
        self._reads = reads
        self._memory_bytes_max = memory_bytes_max
        self._open: dict[int, tuple[PointCursor, Provenance]] = {}

    async def next_page(self, request: ReadPoints) -> tuple[bytes, bool]:
        """Return a page, and whether another follows; raises `ThemisServerError`."""
        for abandoned in request.abandoned:
            self._open.pop(abandoned, None)
        reads, collection = self._reads, request.collection
        if request.cursor == request.number:
            context = msgspec.structs.replace(reads.context, consistency=reads.consistency_of(collection.id))
            wanted = series_request(collection.namespace, collection.name, request.wanted, self._memory_bytes_max)
            cursor, provenance = await self._series.open(context, wanted)
        else:
            cursor, provenance = self._open.pop(request.cursor)
        page = await cursor.next_page()
        if not cursor.is_finished:
            self._open[request.cursor] = cursor, provenance
        reads.advance(provenance)
        reads.provenance.merge(provenance)
        return await asyncio.to_thread(as_json, page, request.wanted.unit), not cursor.is_finished

    def close(self) -> None:
        """Release what the cursors have read ahead."""
        self._open.clear()
