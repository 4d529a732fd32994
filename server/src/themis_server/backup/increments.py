"""Whether a backup can be stored as the changes since an earlier one, and where those changes begin.

Changed entities are found by their events. An event stays in the shard that wrote it, so moves do not matter as long
as every shard that took writes is still there. Points have no events; they keep their versions when they move.
"""

from __future__ import annotations

from themis_server.backup.manifest import Basis, ShardPosition
from themis_server.gateway.snapshots.snapshot import Snapshot


async def positions(snapshot: Snapshot) -> dict[str, ShardPosition]:
    """Return where the next increment begins in each shard."""
    return {
        shard_id: ShardPosition(version, await _has_event(snapshot, shard_id, version), snapshot.ranges_since(shard_id))
        for shard_id, version in snapshot.versions.items()
    }


async def obstacle(snapshot: Snapshot, basis: Basis) -> str:
    """Return why the events of the shards do not tell all that has happened since a backup; "" if they do."""
    if basis.cluster != snapshot.topology.cluster:
        return "the last backup is of another cluster"
    # That includes a shard that was added after the last backup.
    if basis.deleted_shards != set(snapshot.topology.deleted_shards) or basis.shards.keys() - snapshot.versions.keys():
        return "a shard was removed since the last backup, and its change events with it"
    for shard_id, last_version in snapshot.versions.items():
        since = events_after(basis, shard_id)
        if since <= last_version and not snapshot.has_events(shard_id, since):
            return f"the change events of {shard_id} since the last backup have expired"
        is_checkable = since and basis.shards[shard_id].has_event and snapshot.has_events(shard_id, since - 1)
        if since > last_version or (is_checkable and not await _has_event(snapshot, shard_id, since)):
            return f"{shard_id} has lost writes that the last backup has"
    return ""


def events_after(basis: Basis, shard_id: str) -> int:
    """Return the version above which a shard's events are newer than a backup."""
    position = basis.shards.get(shard_id)
    return 0 if position is None else position.version


def points_after(snapshot: Snapshot, basis: Basis, shard_id: str) -> int:
    """Return a version at or below which a backup has all points that a shard owns now.

    Points that moved in have the versions of another shard, whose clock may be behind. Any shard whose ranges have
    changed can be their origin. A bound that is too low does no harm: points that are restored twice stay the same.
    """
    own = basis.shards.get(shard_id)
    if own is not None and own.ranges_since == snapshot.ranges_since(shard_id):
        return own.version
    origins = [
        position.version
        for other, position in basis.shards.items()
        if position.ranges_since not in (0, snapshot.ranges_since(other))
    ]
    return min(origins, default=0)


async def _has_event(snapshot: Snapshot, shard_id: str, version: int) -> bool:
    if version and snapshot.has_events(shard_id, version - 1):
        async for page in snapshot.events(shard_id, version - 1):
            return page[0][0] == version
    return False
