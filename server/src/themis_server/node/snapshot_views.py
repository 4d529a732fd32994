"""Creates the node's storage views for snapshots of all shards, with their metrics."""

from __future__ import annotations

from themis_server.observability.instruments import Instruments
from themis_server.shard.pending import PendingRequests
from themis_server.shard.replicas import Replicas
from themis_server.shard.snapshot_views import SnapshotViews
from themis_server.storage.engine import Engine


def snapshot_views(replicas: Replicas, state: Engine, pending: PendingRequests, metrics: Instruments) -> SnapshotViews:
    """Return the views of `replicas`, whose state is in `state`."""
    views = SnapshotViews(replicas, state.snapshot, pending.hold)
    metrics.snapshots_open.follow(lambda: views.count)
    pending.hold.on_end = metrics.snapshot_hold_seconds.observe
    return views
