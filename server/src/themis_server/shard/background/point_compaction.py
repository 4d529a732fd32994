"""Compaction and retention of time-series points, run by the leader of each shard.

Once a bucket's uncompacted rows are numerous or old enough, or an import of a past day has ended, they are compressed
into one block per series. The leader proposes the finished bytes, so all replicas stay identical and only the leader
pays for compression.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.shard.reads.long_scans import run_scan
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine import version
from themis_server.statemachine.commands.command import CompactPoints, ExpirePoints, encode_command
from themis_server.statemachine.commands.moves import Phase
from themis_server.statemachine.contents.points import DELETED
from themis_server.statemachine.moves import move_rows
from themis_server.statemachine.rules import POINTS
from themis_server.storage import keys
from themis_server.storage.engine import ReadView
from themis_server.storage.errors import ViewLost
from themis_server.storage.keys import METADATA_GROUP, UUID_BYTES
from themis_server.timeseries.compaction import CompactionStep, compaction_steps
from themis_server.timeseries.retention import retained_from
from themis_server.timeseries.rows import MULTI_SERIES, SERIES_MODEL, bucket_of

_ROWS: Final = 256
_ROWS_BYTES: Final = 4 << 20
_WAIT_MS: Final = 600_000
"""Rows are compacted once they reach this count, this size, or this age of the oldest."""
_QUIET_MS: Final = 30_000
"""Those of a past day are also compacted once the newest has this age, unless the day's blocks are larger than they.

A trickle of late points would otherwise rewrite those blocks again and again.
"""
_BYTES_MAX: Final = 64 << 20
"""The most that is read from a bucket at once; further uncompacted rows wait for the next run."""
_NS: Final = 1_000_000
_KEY_SUFFIX_BYTES: Final = 28


class PointCompactor:
    """The background job that compacts and expires points. Event loop only."""

    def __init__(self, replicas: Replicas, catalog: Catalog, snapshot: Callable[[], ReadView]) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._snapshot = snapshot

    async def run_once(self, now_ms: int) -> None:
        """Compact and expire points in the shards led here. Failures are retried on the next run."""
        collections = [
            candidate for candidate in self._catalog.by_id.values() if candidate.record.model == SERIES_MODEL
        ]
        for collection in collections:
            for replica in list(self._replicas.by_group.values()):
                view = replica.view
                is_ready = view.rules >= POINTS and view.move_phase == Phase.IDLE  # a move compares rows by their keys
                if (
                    view.is_leader
                    and is_ready
                    and replica.group != METADATA_GROUP
                    and replica.ownership.ranges.may_hold(collection.id)
                ):
                    with suppress(ThemisServerError, ViewLost):
                        await self._expire(replica, collection, now_ms)
                        await self._compact(replica, collection, now_ms)

    async def _expire(self, replica: Replica, collection: Collection, now_ms: int) -> None:
        days = collection.record.options.points_retention_days
        oldest = await _next_bucket(replica, collection.id, DELETED) if days else None
        before = bucket_of(retained_from(days, now_ms))
        if oldest is not None and oldest < before:
            await replica.propose(encode_command(ExpirePoints(collection.id, before)))
            replica.rewrites[collection.id] += 1

    async def _compact(self, replica: Replica, collection: Collection, now_ms: int) -> None:
        bucket = DELETED
        while (following := await _next_bucket(replica, collection.id, bucket)) is not None:
            bucket = following
            view = self._snapshot()
            try:
                move = move_rows.load_record(view, replica.group)
                if move.phase != Phase.IDLE:
                    return
                due = await asyncio.to_thread(_due, view, replica.group, collection.id, bucket, now_ms)
            finally:
                view.release()
            for step in due:
                replica.block_versions.note(collection.id, bucket, max([one for _, one, _ in step.blocks], default=0))
                command = CompactPoints(collection.id, bucket, step.replaced, step.blocks, move.id)
                await replica.propose(encode_command(command))
                replica.rewrites[collection.id] += 1


async def _next_bucket(replica: Replica, collection: int, after: int) -> int | None:
    """Return the next bucket that has points."""
    state, group = replica.engine, replica.group
    start, end = keys.points(group, collection, after + 1, MULTI_SERIES, 0), keys.points_range(group, collection)[1]
    found = await run_scan(state, start, end, lambda: next(state.scan(start, end, 1), None))
    return None if found is None else int.from_bytes(found[0][-_KEY_SUFFIX_BYTES:][:4])


def _due(view: ReadView, group: int, collection: int, bucket: int, now_ms: int) -> list[CompactionStep]:
    """Return the compaction steps that are due for a bucket."""
    start = keys.points(group, collection, bucket, MULTI_SERIES, 0)
    uncompacted: list[tuple[bytes, bytes]] = []
    size = 0
    for key, row in view.scan(start, keys.after_prefix(start[:-8])):
        uncompacted.append((key[-_KEY_SUFFIX_BYTES + 4 :], row))
        size += len(row)
        if size >= _BYTES_MAX:
            break
    if not uncompacted:
        return []
    oldest_ms, newest_ms = [version.to_unix_ms(int.from_bytes(uncompacted[at][0][UUID_BYTES:])) for at in (0, -1)]
    is_over = bucket < bucket_of(now_ms * _NS)
    is_early = len(uncompacted) < _ROWS and size < _ROWS_BYTES and now_ms - oldest_ms < _WAIT_MS
    if is_early and not (is_over and now_ms - newest_ms >= _QUIET_MS):
        return []
    blocks: list[tuple[bytes, bytes]] = []
    end = keys.points(group, collection, bucket + 1, MULTI_SERIES, 0)
    for key, block in view.scan(keys.after_prefix(start[:-8]), end):
        blocks.append((key[-_KEY_SUFFIX_BYTES + 4 :], block))
        size -= len(block)
        if is_early and size < 0:
            return []
    tombstones = view.scan(
        keys.points(group, collection, DELETED, MULTI_SERIES, 0), keys.points(group, collection, 1, MULTI_SERIES, 0)
    )
    deleted = {key[-_KEY_SUFFIX_BYTES + 4 :][:UUID_BYTES]: int.from_bytes(stored) for key, stored in tombstones}
    return list(compaction_steps(uncompacted + blocks, deleted, is_over=is_over))
