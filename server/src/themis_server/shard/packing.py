"""The points of every shard are packed, and old ones forgotten, by the node that leads it.

Rows that lie there for a while, or are many, become blocks, one a series. What is compressed is proposed as finished
bytes, so all replicas have the same, and compressing costs nobody else anything.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog import Catalog, Collection
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine import version
from themis_server.statemachine.command import CompactPoints, ExpirePoints, encode_command
from themis_server.statemachine.points import DELETED
from themis_server.statemachine.rules import POINTS
from themis_server.storage import keys
from themis_server.storage.engine import Reader, ReadView, ViewLost
from themis_server.storage.keys import METADATA_GROUP
from themis_server.timeseries.compaction import CompactionStep, compaction_steps
from themis_server.timeseries.retention import retained_from
from themis_server.timeseries.rows import MULTI_SERIES, UUID_BYTES, bucket_of

_MODEL: Final = "timeseries"
_ROWS: Final = 256
_ROWS_BYTES: Final = 4 << 20
_WAIT_MS: Final = 600_000
"""Rows are packed when there are so many, or so many bytes of them, or when the first has been there for so long."""
_BYTES_MAX: Final = 64 << 20
"""What is read of a bucket at once; what is loose beyond it waits for the next time."""
_NS: Final = 1_000_000
_PLACE_BYTES: Final = 28


class Packing:
    """Belongs to the event loop."""

    def __init__(self, replicas: Replicas, catalog: Catalog, snapshot: Callable[[], ReadView]) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._snapshot = snapshot

    async def look(self, now_ms: int) -> None:
        """Pack what is to be packed in the shards led here. What does not work now is left for the next time."""
        collections = [one for one in self._catalog.by_id.values() if one.record.model == _MODEL]
        for collection in collections:
            for replica in list(self._replicas.by_group.values()):
                view = replica.view
                if view.is_leader and view.rules >= POINTS and replica.group != METADATA_GROUP:
                    with suppress(ThemisServerError, ViewLost):
                        await self._forget(replica, collection, now_ms)
                        await self._pack(replica, collection, now_ms)

    async def _forget(self, replica: Replica, collection: Collection, now_ms: int) -> None:
        days = collection.record.options.points_retention_days
        oldest = next(_buckets(replica.engine, replica.group, collection.id), None) if days else None
        before = bucket_of(retained_from(days, now_ms))
        if oldest is not None and oldest < before:
            await replica.propose(encode_command(ExpirePoints(collection.id, before)))

    async def _pack(self, replica: Replica, collection: Collection, now_ms: int) -> None:
        for bucket in list(_buckets(replica.engine, replica.group, collection.id)):
            view = self._snapshot()
            try:
                due = await asyncio.to_thread(_due, view, replica.group, collection.id, bucket, now_ms)
            finally:
                view.release()
            for step in due:
                command = CompactPoints(collection.id, bucket, step.replaced, step.blocks)
                await replica.propose(encode_command(command))


def _buckets(reader: Reader, group: int, collection: int) -> Iterator[int]:
    """Yield the buckets that have points."""
    bucket, end = DELETED + 1, keys.points_range(group, collection)[1]
    while True:
        found = next(iter(reader.scan(keys.points(group, collection, bucket, MULTI_SERIES, 0), end, 1)), None)
        if found is None:
            return
        bucket = int.from_bytes(found[0][-_PLACE_BYTES:][:4])
        yield bucket
        bucket += 1


def _due(view: ReadView, group: int, collection: int, bucket: int, now_ms: int) -> list[CompactionStep]:
    """Return what is to be done with a bucket."""
    start = keys.points(group, collection, bucket, MULTI_SERIES, 0)
    loose: list[tuple[bytes, bytes]] = []
    size = 0
    for key, row in view.scan(start, keys.after_prefix(start[:-8])):
        loose.append((key[-_PLACE_BYTES + 4 :], row))
        size += len(row)
        if size >= _BYTES_MAX:
            break
    if not loose:
        return []
    age_ms = now_ms - version.to_unix_ms(int.from_bytes(loose[0][0][UUID_BYTES:]))
    if len(loose) < _ROWS and size < _ROWS_BYTES and age_ms < _WAIT_MS:
        return []
    start = keys.after_prefix(start[:-8])
    end = keys.points(group, collection, bucket + 1, MULTI_SERIES, 0)
    blocks = [(key[-_PLACE_BYTES + 4 :], row) for key, row in view.scan(start, end)]
    marks = view.scan(
        keys.points(group, collection, DELETED, MULTI_SERIES, 0), keys.points(group, collection, 1, MULTI_SERIES, 0)
    )
    deleted = {key[-_PLACE_BYTES + 4 :][:UUID_BYTES]: int.from_bytes(stored) for key, stored in marks}
    return list(compaction_steps(loose + blocks, deleted, is_over=bucket < bucket_of(now_ms * _NS)))
