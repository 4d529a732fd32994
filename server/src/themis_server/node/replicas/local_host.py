"""Builds what serves shard requests from this node's replicas, with the storage views for snapshots of all shards."""

from __future__ import annotations

from themis_server.clock import Clock
from themis_server.config import Config
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.node.replicas.request_limits import command_bytes_max
from themis_server.observability.instruments import Instruments
from themis_server.shard.local import LocalHost
from themis_server.shard.proposals.pending import PendingRequests
from themis_server.shard.replicas import Replicas
from themis_server.shard.snapshots.views import SnapshotViews
from themis_server.storage.engine import Engine


def local_host(
    config: Config,
    clock: Clock,
    topology: CurrentTopology,
    replicas: Replicas,
    state: Engine,
    pending: PendingRequests,
    metrics: Instruments,
) -> LocalHost:
    """Return the host of `replicas`, whose state is in `state`."""
    views = SnapshotViews(replicas, state.snapshot, pending.hold, clock)
    metrics.snapshots_open.set_function(lambda: views.count)
    pending.hold.on_end = metrics.snapshot_hold_seconds.observe
    return LocalHost(
        replicas,
        topology,
        clock,
        views,
        command_bytes_max=command_bytes_max(config),
        idempotency_retention_ms=config.idempotency.retention_ms,
    )
