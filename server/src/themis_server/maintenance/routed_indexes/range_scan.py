"""Reads a collection in ascending ranges of uuids. Unlike a listing, it does not merge the shards row by row."""

from __future__ import annotations

import asyncio
from bisect import bisect_right
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from operator import itemgetter
from typing import Final, TypeAlias

from themis_server.errors import not_ready
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.shards.operations import Shards
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.storage.pages import Pair

PAGE_ROWS: Final = 400
_PAGE_BYTES: Final = 1 << 20
_BUFFERED_BYTES: Final = 16 << 20
_uuid_of: Final = itemgetter(0)

Pace: TypeAlias = Callable[[], Awaitable[None]]
"""Gives way to requests between pieces of work. It may raise to end the step."""


@dataclass
class _Stream:
    place: Placement
    after: bytes | None
    rows: list[Pair] = field(default_factory=list)
    has_more: bool = True


class RangeScan:
    """A scan by strong reads, which follows moves. It has returned exactly the rows up to `after`."""

    def __init__(self, shards: Shards, collection: int, after: bytes | None, pace: Pace) -> None:
        self._shards = shards
        self._collection = collection
        self._pace = pace
        self._streams = [_Stream(place, after) for place in shards.routing.placements(collections=[collection])]
        self.after = after
        self.rows_read = 0
        self.is_finished = False

    async def read(self) -> list[Pair]:
        """Return the rows of the next range, in no order; raises `ThemisServerError`."""
        for stream in self._streams:
            while stream.has_more and not stream.rows:
                await self._fill(stream)
        self.after = min([stream.rows[-1][0] for stream in self._streams if stream.has_more], default=None)
        self.is_finished = self.after is None
        rows: list[Pair] = []
        for stream in self._streams:
            end = len(stream.rows) if self.after is None else bisect_right(stream.rows, self.after, key=_uuid_of)
            rows += stream.rows[:end]
            del stream.rows[:end]
        self.rows_read += len(rows)
        return rows

    async def _fill(self, stream: _Stream) -> None:
        await asyncio.sleep(0)  # a local read does not yield
        await self._pace()
        bytes_max = min(_BUFFERED_BYTES // len(self._streams), _PAGE_BYTES)
        request = PageRequest(stream.place, self._collection, stream.after, PAGE_ROWS, bytes_max)
        ((page, _),) = await self._shards.pages([request], STRONG)
        if page.dropped:
            raise not_ready("the index or its collection was dropped during the build")
        stream.rows, stream.has_more = page.pairs, page.more
        if page.pairs:
            stream.after = page.pairs[-1][0]
