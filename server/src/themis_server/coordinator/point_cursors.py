"""Serves the calls of `POINTS()` in one query, page by page or in batches."""

from __future__ import annotations

from collections.abc import AsyncIterator, Sequence
from itertools import chain

import msgspec

from themis_server.coordinator.writes.unlocked_reads import series_request
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.request.bindings import collection_replaced
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.series.arrays import array_pages
from themis_server.gateway.series.cursor import PointCursor
from themis_server.gateway.series.executor import SeriesExecutor, SeriesRequest
from themis_server.gateway.series.workload import Workload
from themis_server.query.store import Collection, SeriesQuery
from themis_server.timeseries.json_output import as_json
from themis_server.timeseries.points import Series
from themis_server.timeseries.rows import SeriesArrays
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.worker.protocol.messages import ReadPoints
from themis_server.worker.protocol.table_messages import ReadPointArrays


class PointCursors:
    """The calls that have further pages. Raises `ThemisServerError`, and `ReadTooLong` if reads `must_be_short`."""

    def __init__(
        self, series: SeriesExecutor, reads: ReadSession, memory_bytes_max: int, *, must_be_short: bool = False
    ) -> None:
        self._series = series
        self._reads = reads
        self._memory_bytes_max = memory_bytes_max
        self._must_be_short = must_be_short
        self._open: dict[int, tuple[PointCursor, Provenance]] = {}
        self._arrays: tuple[AsyncIterator[Sequence[SeriesArrays]], Provenance] | None = None

    async def next_page(self, request: ReadPoints) -> tuple[bytes, bool]:
        """Return a page, and whether another follows."""
        for abandoned in request.abandoned:
            self._open.pop(abandoned, None)
        if request.cursor == request.number:
            wanted = self._request(request.collection, request.wanted)
            cursor, provenance = await self._series.open(self._context(request.collection), wanted)
        else:
            cursor, provenance = self._open.pop(request.cursor)
        page = await cursor.next_page()
        if not cursor.is_finished:
            self._open[request.cursor] = cursor, provenance
        self._note(provenance)
        return (await self._encode([page], [request.wanted]))[0], not cursor.is_finished

    async def next_arrays(self, request: ReadPointArrays) -> Sequence[SeriesArrays]:
        """Return a page for a table of SQL; an empty one after the last."""
        if request.is_first:
            wanted = self._request(request.collection, SeriesQuery(request.tags, TIME_MIN, TIME_MAX))
            source, provenance = await self._series.select(self._context(request.collection), wanted)
            if source.collection.id != request.collection.id:
                raise collection_replaced(request.collection.name)
            self._arrays = array_pages(source, request.ranges), provenance
        assert self._arrays is not None
        pages, provenance = self._arrays
        page = await anext(pages, None) or ()
        self._note(provenance)
        return page

    async def batch(self, collection: Collection, queries: Sequence[SeriesQuery]) -> list[bytes]:
        """Return the whole results of the first of some queries; see `SeriesExecutor.run_batch`."""
        requests = [self._request(collection, query) for query in queries]
        pages, provenance = await self._series.run_batch(self._context(collection), requests)
        if provenance is not None:
            self._note(provenance)
        return await self._encode(pages, queries)

    def close(self) -> None:
        """Release what the cursors have read ahead."""
        self._open.clear()
        self._arrays = None

    def _context(self, collection: Collection) -> RequestContext:
        return msgspec.structs.replace(self._reads.context, consistency=self._reads.consistency_of(collection.id))

    def _request(self, collection: Collection, query: SeriesQuery) -> SeriesRequest:
        return series_request(
            collection.namespace, collection.name, query, self._memory_bytes_max, must_be_short=self._must_be_short
        )

    def _note(self, provenance: Provenance) -> None:
        self._reads.advance(provenance)
        self._reads.provenance.merge(provenance)

    async def _encode(self, pages: Sequence[Sequence[Series]], queries: Sequence[SeriesQuery]) -> list[bytes]:
        workload = Workload(must_be_short=self._must_be_short)
        workload.add_result(chain.from_iterable(pages))
        return await workload.run(lambda: [as_json(page, one.unit) for page, one in zip(pages, queries, strict=False)])
