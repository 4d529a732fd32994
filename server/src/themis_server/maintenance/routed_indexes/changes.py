"""Finds the documents of a collection that have changed since a baseline, from the change events of its shards.

An event stays in the shard that wrote it, so moves do not matter as long as no shard is removed.
"""

from __future__ import annotations

import asyncio
from typing import Final
from zlib import crc32

import msgspec

from themis_server.gateway.documents.commands import rules_too_old
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.snapshots.manager import Snapshots
from themis_server.gateway.snapshots.snapshot import Snapshot
from themis_server.maintenance.routed_indexes.range_scan import Pace
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.statemachine.contents.events import ChangeEvent, MoveEvent
from themis_server.storage.placement import slot_of

_FILTER_BITS: Final = 1 << 26


class Baseline(msgspec.Struct, frozen=True):
    """A moment in the shards of a collection. Stored."""

    versions: dict[str, int]
    last_writes: dict[str, int]
    """The version of each shard's last write to the collection."""
    deleted_shards: int


UNKNOWN: Final = Baseline({}, {}, -1)
"""Since this one, any document may have changed."""


class ChangeFilter:
    """A Bloom filter of uuids, with one hash function.

    All have the same size and function, so a later one has the false positives of an earlier one. The backfill relies
    on that to replace all that the purge has deleted.
    """

    def __init__(self) -> None:
        self._bits = bytearray()

    def add(self, uuid: bytes) -> None:
        """Add a uuid."""
        self._bits = self._bits or bytearray(_FILTER_BITS // 8)
        at, bit = divmod(crc32(uuid) % _FILTER_BITS, 8)
        self._bits[at] |= 1 << bit

    def __contains__(self, uuid: bytes) -> bool:
        at, bit = divmod(crc32(uuid) % _FILTER_BITS, 8)
        return bool(self._bits and self._bits[at] >> bit & 1)

    def __bool__(self) -> bool:
        return bool(self._bits)


async def take_baseline(shards: Shards, collection: int) -> Baseline:
    """Return a baseline: whatever a later strong read lacks has an event above it."""
    baseline = Baseline({}, {}, len(shards.routing.topology.current.deleted_shards))
    for job, counted in shards.responses(await shards.count([collection], STRONG)):
        if counted.versions is None:
            raise rules_too_old()
        baseline.versions[job.place.shard_id] = counted.version
        baseline.last_writes[job.place.shard_id] = counted.versions[0]
    return baseline


async def changes_since(
    baseline: Baseline, shards: Shards, snapshots: Snapshots, collection: int, pace: Pace
) -> ChangeFilter | None:
    """Return the documents that were written or deleted since a baseline; None if the events cannot tell."""
    if (await take_baseline(shards, collection)).last_writes == baseline.last_writes:
        return ChangeFilter()
    async with snapshots.implicit(slot_of(collection), [collection]).open([collection]) as snapshot:
        has_all_shards = baseline.versions.keys() <= snapshot.versions.keys()
        if not has_all_shards or len(snapshot.topology.deleted_shards) != baseline.deleted_shards:
            return None
        return await _read_events(baseline, snapshot, collection, pace)


async def _read_events(baseline: Baseline, snapshot: Snapshot, collection: int, pace: Pace) -> ChangeFilter | None:
    changed = ChangeFilter()
    for shard_id in snapshot.versions:
        if not snapshot.has_events(shard_id, since := baseline.versions.get(shard_id, 0)):
            return None
        async for page in snapshot.events(shard_id, since):
            for _, event in page:
                if isinstance(event, MoveEvent):
                    if event.is_incoming and slot_of(collection) is not None:  # it may have been away meanwhile
                        return None
                elif event.collection == collection:
                    if not isinstance(event, ChangeEvent):
                        return None
                    changed.add(event.uuid)
            await asyncio.sleep(0)
            await pace()
    return changed
