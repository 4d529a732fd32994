"""Serves the calls of `POINTS()` in one query, page by page or in batches."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain

import msgspec

from themis_server.coordinator.writes.unlocked_reads import series_request
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.series.cursor import PointCursor
from themis_server.gateway.series.executor import SeriesExecutor, SeriesRequest
from themis_server.gateway.series.workload import Workload
from themis_server.query.store import Collection, SeriesQuery
from themis_server.timeseries.json_output import as_json
from themis_server.timeseries.points import Series
from themis_server.worker.protocol.messages import ReadPoints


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
