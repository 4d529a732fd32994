"""Whether a backup can be stored as the changes since an earlier one, and where those changes begin.

Changed entities are found by their events. An event stays in the shard that wrote it, so moves do not matter as long
as every shard that took writes is still there. Points have no events; they keep their versions when they move.
"""

from __future__ import annotations

from collections.abc import Mapping

from themis_server.backup.errors import BackupError
from themis_server.backup.manifest import CLOCK_SKEW_MS, BackupId, Basis, Lineage, ShardPosition
from themis_server.gateway.snapshots.snapshot import Snapshot


async def positions(snapshot: Snapshot) -> dict[str, ShardPosition]:
    """Return where the next increment begins in each shard."""
    found = {}
    for shard_id, version in snapshot.versions.items():
        event = await _last_event(snapshot, shard_id)
        ranges_since, horizon = snapshot.ranges_since(shard_id), snapshot.horizon(shard_id)
        found[shard_id] = ShardPosition(version, 0 < event == version, ranges_since, event, horizon)
    return found


def parent_id(basis: Basis) -> BackupId:
    """Return the id in a basis; raises `BackupError`."""
    if (parent := BackupId.parse(basis.id)) is None:
        raise BackupError(f"{basis.id[:64]!r} is not the id of a backup")
    return parent


def may_skip(anchor: Basis, last: Basis, now_ms: int) -> bool:
    """Whether an increment that builds on `anchor` would still be the last of the same chain."""
    earlier, later = parent_id(anchor), parent_id(last)
    return (
        earlier.chain == later.chain and later.created_ms < now_ms and not anchor.identities.isdisjoint(last.identities)
    )


async def obstacle(snapshot: Snapshot, basis: Basis, lineage: Lineage, now_ms: int) -> str:
    """Return why a cluster with this lineage cannot store only the changes since a backup; "" if it can."""
    if basis.cluster != snapshot.topology.cluster:
        return "the last backup is of another cluster"
    # That includes a shard that was added after the last backup.
    if basis.deleted_shards != set(snapshot.topology.deleted_shards) or basis.shards.keys() - snapshot.versions.keys():
        return "a shard was removed since the last backup, and its change events with it"
    if why := await lost_writes(snapshot, basis.shards) or _doubt(snapshot, basis, lineage):
        return why
    for shard_id in snapshot.versions:
        if not snapshot.has_events(shard_id, events_after(basis, shard_id)):
            return f"the change events of {shard_id} since the last backup have expired"
    if parent_id(basis).created_ms > now_ms + CLOCK_SKEW_MS:  # an increment would inherit that date
        return "the last backup is dated in the future; check the clocks of the nodes"
    return ""


async def lost_writes(snapshot: Snapshot, earlier: Mapping[str, ShardPosition]) -> str:
    """Say which shard provably lacks writes that it had at earlier positions; "" if none does."""
    for shard_id, position in earlier.items():
        if shard_id not in snapshot.versions:
            continue
        event, horizon = position.version if position.has_event else position.last_event, snapshot.horizon(shard_id)
        is_behind = snapshot.versions[shard_id] < position.version or horizon < position.horizon
        if is_behind or (event >= max(horizon, 1) and event not in await snapshot.event_versions(shard_id, event - 1)):
            return f"{shard_id} has lost writes that the last backup has"
    return ""


def _doubt(snapshot: Snapshot, basis: Basis, lineage: Lineage) -> str:
    """Return why the cluster may have lost writes of a backup that left no events; "" if it cannot have."""
    if parent_id(basis) in lineage:
        # A recovery from quorum loss can keep the lineage, but it always removes a node.
        if basis.removed_nodes == len(snapshot.topology.removed):
            return ""
        cause = "a node was removed"
    elif basis.has_lineage:
        return "the last backup is of another history: the cluster was rolled back or cloned, or has lost writes"
    else:
        cause = "the cluster has no record of the last backup"
    for shard_id, position in basis.shards.items():
        if not position.has_event and position.version not in (0, snapshot.versions[shard_id]):
            return f"{cause}, and no change event proves that {shard_id} still has all writes of the last backup"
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


async def _last_event(snapshot: Snapshot, shard_id: str) -> int:
    """Return the version of a shard's last event, or 0. A binary search, since events can only be read forward."""
    low, high = 0, snapshot.versions[shard_id]
    probe = high - 1
    while low < high:
        if page := await snapshot.event_versions(shard_id, probe):
            low = page[-1]
        else:
            high = probe
        if low == high or not (page := await snapshot.event_versions(shard_id, low)):
            break
        low = page[-1]
        probe = (low + high) // 2
    return low
