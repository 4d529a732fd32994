"""Scans the points of selected series in their shards, a page at a time, and decodes them."""

from __future__ import annotations

import asyncio
import dataclasses
from collections.abc import AsyncIterator, Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Final, TypeAlias

from msgspec.structs import replace

from themis_server.errors import collection_not_found
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.series.field_cache import FieldCache
from themis_server.gateway.series.workload import Workload
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection
from themis_server.shard.consistency.read_guard import Consistency
from themis_server.shard.protocol.wire import PointsPart, PointsResult
from themis_server.storage.placement import placement_key
from themis_server.timeseries.memory import MemoryExceeded, points_bytes
from themis_server.timeseries.points import Points, Series
from themis_server.timeseries.reading import Chunk, PointDecoder, Projection, join_pieces
from themis_server.timeseries.rows import bucket_of, start_of

FIRST_PAGE_BYTES: Final = 256 << 10
_PAGE_BYTES_MAX: Final = 2 << 20
_PAGES_SHARE: Final = 16
"""The pages of all shards take at most this fraction of the memory limit."""

_Request: TypeAlias = tuple[Placement, PointsPart]


class ScanTooLong(Exception):
    """A scan has read more than its caller allowed."""


@dataclass(eq=False)
class PointSource:
    """The series that a query has selected. They are numbered in the order of their tags.

    Its reads raise `ThemisServerError`, with stale_epoch if series have moved meanwhile, `MemoryExceeded`, and what
    the `workload` does.
    """

    shards: Shards
    field_cache: FieldCache
    collection: Collection
    consistency: Consistency
    provenance: Provenance
    uuids: Sequence[bytes]
    tags: Sequence[Mapping[str, Any]]
    is_whole: bool
    """Whether these are all series of the collection, which shards then need not filter."""
    memory_bytes_max: int
    workload: Workload = field(default_factory=Workload)
    read_bytes: int = 0
    """The size of the stored points that it has read."""
    numbers: Mapping[bytes, int] = field(init=False)

    def __post_init__(self) -> None:
        """Number the series."""
        self.workload.add_series(len(self.uuids))
        self.numbers = {uuid: number for number, uuid in enumerate(self.uuids)}

    @property
    def series(self) -> range:
        """The numbers of all series."""
        return range(len(self.uuids))

    def narrowed(self, series: Sequence[int]) -> PointSource:
        """Return the source of another read, of some of the series. It is short by itself, unless all must be."""
        workload = self.workload if self.workload.must_be_short else Workload()
        uuids, tags = [self.uuids[one] for one in series], [self.tags[one] for one in series]
        is_whole = self.is_whole and len(series) == len(self.uuids)
        return dataclasses.replace(self, uuids=uuids, tags=tags, is_whole=is_whole, workload=workload)

    async def scan(
        self, series: Sequence[int], times: tuple[int, int], projection: Projection, read_bytes_max: int | None = None
    ) -> AsyncIterator[Chunk]:
        """Yield the points of series from the first of `times` up to but excluding the second, day by day.

        Raises:
            ScanTooLong: it has read more than `read_bytes_max`.
        """
        requests = self._requests(series, bucket_of(times[0]), bucket_of(times[1] - 1))
        if not requests:
            return
        page_bytes_max = max(min(self.memory_bytes_max // _PAGES_SHARE // len(requests), _PAGE_BYTES_MAX), 1)
        sizes = [min(FIRST_PAGE_BYTES, page_bytes_max)] * len(requests)
        decoder, began_at = PointDecoder(len(requests), self.numbers, times, projection), self.read_bytes
        workload = self.workload
        may_decode = partial(workload.add_decoded, fields=projection.fields)
        while not decoder.is_finished:
            while starved := decoder.starved():
                wanted = [(requests[at][0], replace(requests[at][1], bytes_max=sizes[at])) for at in starved]
                for at, (place, part), page in zip(starved, wanted, await self._read(wanted), strict=True):
                    decoder.feed(at, page)
                    if page.more:
                        requests[at] = place, replace(part, after=page.rows[-1][0])
                        sizes[at] = min(2 * sizes[at], page_bytes_max)
                if read_bytes_max is not None and self.read_bytes - began_at > read_bytes_max:
                    raise ScanTooLong
                if decoder.stored_bytes > self.memory_bytes_max:
                    raise MemoryExceeded("the stored points of one day")
                await asyncio.sleep(0)  # a local shard answers without yielding
            if self.read_bytes == began_at:
                return
            if chunk := await workload.run(decoder.decode, may_decode if workload.is_short else None):
                yield chunk

    async def collect(
        self,
        series: Sequence[int],
        times: tuple[int, int],
        fields: tuple[str, ...],
        bytes_max: int,
        measure: Callable[[Points], int] = points_bytes,
    ) -> tuple[list[Series], int]:
        """Return those of some series that have points and any of `fields` (none: all), and the size of their points.

        Raises:
            MemoryExceeded: they take more than `bytes_max`.
        """
        pieces: dict[int, list[Points]] = {}

        def keep(chunk: Chunk) -> int:
            for number, points in chunk.items():
                pieces.setdefault(number, []).append(points)
            return sum(map(measure, chunk.values()))

        def join() -> list[Series]:
            found = [Series(self.tags[number], join_pieces(pieces.pop(number), fields)) for number in sorted(pieces)]
            return [one for one in found if one.points.fields or not fields]

        size = 0
        async for chunk in self.scan(series, times, Projection(fields)):
            size += await self.workload.run(keep, chunk)
            if size > bytes_max:
                raise MemoryExceeded("the points of the result")
        return await self.workload.run(join), size

    async def pages(self, series: Sequence[int], times: tuple[int, int]) -> AsyncIterator[PointsResult]:
        """Yield the stored rows of series in the days of a time range, shard by shard."""
        page_bytes = max(min(self.memory_bytes_max // _PAGES_SHARE, FIRST_PAGE_BYTES, _PAGE_BYTES_MAX), 1)
        for place, first in self._requests(series, bucket_of(times[0]), bucket_of(times[1] - 1)):
            part = replace(first, bytes_max=page_bytes)
            while True:
                (page,) = await self._read([(place, part)])
                yield page
                if not page.more:
                    break
                part = replace(part, after=page.rows[-1][0])

    async def stored_times(self, times: tuple[int, int]) -> tuple[int, int] | None:
        """Narrow a time range to the days from the first to the last that may have points; None if none has."""
        last = bucket_of(times[1] - 1)
        if (first := await self._first_bucket(bucket_of(times[0]), last)) is None:
            return None
        newest, stride = first, 1
        while newest < last:  # shards scan only forwards, so gallop and then bisect
            probed = min(newest + stride, (newest + last + 1) // 2)
            if (found := await self._first_bucket(probed, last)) is None:
                last = probed - 1
            else:
                newest, stride = found, 4 * stride
        return max(times[0], start_of(first)), min(times[1], start_of(newest + 1))

    async def _first_bucket(self, first: int, last: int) -> int | None:
        """Return the first of some buckets in which a shard of the series has stored points, of whatever series."""
        requests = [(place, replace(part, series=b"")) for place, part in self._requests(self.series, first, last)]
        pages = await self._read(requests)
        return min([int.from_bytes(page.rows[0][0][:4]) for page in pages if page.rows], default=None)

    def _requests(self, series: Sequence[int], first: int, last: int) -> list[_Request]:
        """Return a request for the first row of each shard that has any of the series."""
        routing, collection, seen = self.shards.routing, self.collection.id, self.consistency.session
        shard_map = routing.shard_map_for(self.consistency)
        is_whole = self.is_whole and len(series) == len(self.uuids)
        wanted: dict[str, list[bytes]] = {}
        for number in () if is_whole else series:
            uuid = self.uuids[number]
            wanted.setdefault(shard_map.owner(placement_key(collection, uuid)), []).append(uuid)
        requests = []
        for place in routing.placements(shard_map, [collection]):
            if is_whole or place.shard_id in wanted:
                uuids, version = b"".join(wanted.get(place.shard_id, ())), seen.get(place.shard_id, 0)
                requests.append((place, PointsPart(place.group, version, collection, uuids, first, last, b"", 1)))
        return requests

    async def _read(self, requests: Iterable[_Request]) -> list[PointsResult]:
        pages = []
        for page, served in await self.shards.points(list(requests), self.consistency):
            if page.dropped:
                raise collection_not_found(self.collection.namespace, self.collection.name)
            self.provenance.add(served)
            self.read_bytes += sum([len(row) for _, row in page.rows])
            self.workload.add_stored(page.rows)
            pages.append(page)
        return pages
