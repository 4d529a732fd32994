"""Finds the rows that a collection has gained, by their versions, and the times of their points."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.errors import collection_not_found
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.protocol.wire import PointsPart, PointsResult
from themis_server.statemachine.version import VERSION_MAX
from themis_server.storage.keys import UUID_BYTES
from themis_server.timeseries.blocks import block_span
from themis_server.timeseries.ranges import Ranges, covering
from themis_server.timeseries.rows import MULTI_SERIES, bucket_of, row_span
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

PAGE_BYTES: Final = 512 << 10


class ShardPosition(NamedTuple):
    """How far the points of a shard have been seen. Stored."""

    version: int
    ranges_since: int


async def changed_times(
    shards: Shards, collection: Collection, seen: Mapping[str, ShardPosition], pause: Callable[[], Awaitable[None]]
) -> tuple[Ranges, dict[str, ShardPosition]]:
    """Return ranges that cover all points written after `seen`, and the new positions. It calls `pause` between pages.

    Raises:
        ThemisServerError: a shard cannot be read, or series have moved meanwhile.
    """
    changed: Ranges = ()
    positions: dict[str, ShardPosition] = {}
    async for page in new_rows(shards, collection, seen, positions):
        if any(row for _, row in page.rows):
            changed = await asyncio.to_thread(_with_rows, changed, page.rows)
        if page.more:
            await pause()
    return changed, positions


async def new_rows(
    shards: Shards, collection: Collection, seen: Mapping[str, ShardPosition], positions: dict[str, ShardPosition]
) -> AsyncIterator[PointsResult]:
    """Yield pages with all rows written after `seen`, and fill in the new `positions`; raises as `changed_times`."""
    places = shards.routing.placements(shards.routing.shard_map_for(STRONG), [collection.id])
    for place, since in zip(places, _versions_seen(places, seen), strict=True):
        first, last = bucket_of(TIME_MIN), bucket_of(TIME_MAX)
        part = PointsPart(place.group, 0, collection.id, b"", first, last, b"", PAGE_BYTES, since)
        while True:
            ((page, _),) = await shards.points([(place, part)], STRONG)
            if page.dropped:
                raise collection_not_found(collection.namespace, collection.name)
            # That of the first page: a later write may be to a day that the scan has passed.
            positions.setdefault(place.shard_id, ShardPosition(page.version, place.ranges_since))
            yield page
            if not page.more:
                break
            part = replace(part, after=page.rows[-1][0])


async def present_positions(shards: Shards, collection: Collection) -> dict[str, ShardPosition]:
    """Return positions that are after all rows written so far; raises as `changed_times`."""
    positions: dict[str, ShardPosition] = {}
    async for _ in new_rows(shards, collection, {"": ShardPosition(VERSION_MAX, 0)}, positions):
        await asyncio.sleep(0)
    return positions


def _versions_seen(places: Sequence[Placement], seen: Mapping[str, ShardPosition]) -> list[int]:
    """Points keep their versions in a move, and any shard whose ranges have changed can be their origin."""
    current = {place.shard_id: place.ranges_since for place in places}
    unmoved = {shard: one.version for shard, one in seen.items() if one.ranges_since == current.get(shard)}
    lowest = min([one.version for shard, one in seen.items() if shard not in unmoved], default=0)
    return [unmoved.get(place.shard_id, lowest) for place in places]


def _with_rows(changed: Ranges, rows: Sequence[tuple[bytes, bytes]]) -> Ranges:
    spans = {row_span(row) if key[4 : 4 + UUID_BYTES] == MULTI_SERIES else block_span(row) for key, row in rows if row}
    return covering([*changed, *[(first, last + 1) for first, last in spans]])
