"""`POINTS()` in an inline query: a call ends the evaluation, and the next one finds its result if the read is short."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final, TypeAlias

import msgspec

from themis_server.coordinator.point_cursors import PointCursors
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.series.executor import SeriesExecutor
from themis_server.gateway.series.workload import ReadTooLong
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.store import Collection, SeriesPoints, SeriesQuery
from themis_server.worker.protocol import replies
from themis_server.worker.protocol.messages import ReadPoints

READS_MAX: Final = 4
_JSON_BYTES_MAX: Final = 256 << 10
"""It is decoded in one step."""

_Page: TypeAlias = Sequence[SeriesPoints]
ReadPages: TypeAlias = Mapping[bytes, tuple[Sequence[_Page], bool]]
"""By the key of each read so far: the first page of each query that it has answered, and whether there are more."""

_key: Final = msgspec.msgpack.Encoder().encode


class PointsRequiredError(Exception):
    """The query needs points that have not been read, for one call or a batch."""

    def __init__(self, key: bytes, collection: Collection, wanted: SeriesQuery | Sequence[SeriesQuery]) -> None:
        super().__init__()
        self.key = key
        self.collection = collection
        self.wanted = wanted


def pages_of(read: ReadPages | None, collection: Collection, query: SeriesQuery) -> Iterator[_Page]:
    """Yield the first page of a call; raises `PointsRequiredError`, or `NeedsWorker` for a second."""
    pages, has_more = _find(read, collection, query)
    yield from pages
    if has_more:
        raise NeedsWorker


def whole_results(read: ReadPages | None, collection: Collection, queries: Sequence[SeriesQuery]) -> Sequence[_Page]:
    """Return the results of the first calls of a batch; raises `PointsRequiredError`."""
    return _find(read, collection, queries)[0]


def _find(
    read: ReadPages | None, collection: Collection, wanted: SeriesQuery | Sequence[SeriesQuery]
) -> tuple[Sequence[_Page], bool]:
    key = _key((collection.id, wanted))
    if read is None or key not in read:
        raise PointsRequiredError(key, collection, wanted)
    return read[key]


async def read_short(
    series: SeriesExecutor, request: QueryRequest, reads: ReadSession, required: PointsRequiredError, read: ReadPages
) -> ReadPages:
    """Return what was `read` together with what is `required`; raises `NeedsWorker` or `ThemisServerError`."""
    # Only a worker's commit repeats reads of points, and only a worker falls back on a snapshot.
    if len(read) >= READS_MAX or request.validates_reads or request.needs_one_state or request.fragment_shards:
        raise NeedsWorker
    cursors, has_more = PointCursors(series, reads, request.memory_bytes_max, must_be_short=True), False
    try:
        if isinstance(required.wanted, SeriesQuery):
            page, has_more = await cursors.next_page(ReadPoints(0, required.collection, required.wanted, 0, ()))
            pages = [page]
        else:
            pages = await cursors.batch(required.collection, required.wanted)
    except ReadTooLong:
        raise NeedsWorker from None
    if sum(map(len, pages)) > _JSON_BYTES_MAX:
        raise NeedsWorker
    return {**read, required.key: ([replies.POINTS.decode(page).series for page in pages], has_more)}
