"""The metric objects for replication, peers and cluster health; `cluster_definitions` defines them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from prometheus_client import Metric

from themis_server.observability import cluster_definitions
from themis_server.observability.metrics import Registry, family

__all__ = ["ClusterInstruments"]


class ClusterInstruments:
    """The cluster metrics."""

    def __init__(self, registry: Registry) -> None:
        counter, gauge = registry.counter, registry.gauge
        self.groups: Final = gauge(cluster_definitions.GROUPS)
        self.groups_without_leader: Final = gauge(cluster_definitions.GROUPS_WITHOUT_LEADER)
        self.groups_quiesced: Final = gauge(cluster_definitions.GROUPS_QUIESCED)
        self.groups_unsettled: Final = gauge(cluster_definitions.GROUPS_UNSETTLED)
        self.leader_changes: Final = counter(cluster_definitions.LEADER_CHANGES)
        self.elections: Final = counter(cluster_definitions.ELECTIONS)
        self.replication_lag_entries: Final = gauge(cluster_definitions.REPLICATION_LAG)
        self.reachable_lag_entries: int | None = None
        """The greatest lag of a reachable follower, or None if there is none; used only by the history."""
        self.proven_age_seconds: float | None = None
        self.log_retained_bytes: Final = gauge(cluster_definitions.LOG_RETAINED_BYTES)
        self.log_retained_entries: Final = gauge(cluster_definitions.LOG_RETAINED_ENTRIES)
        self.peers: Final = gauge(cluster_definitions.PEERS)
        self.peers_connected: Final = gauge(cluster_definitions.PEERS_CONNECTED)
        self.peer_connections: Final = gauge(cluster_definitions.PEER_CONNECTIONS)
        self.peer_connect_failures: Final = counter(cluster_definitions.PEER_CONNECT_FAILURES)
        self.peer_rejected: Final = counter(cluster_definitions.PEER_CLOSED)
        self.peer_refusals: Final = counter(cluster_definitions.PEER_REFUSALS)
        self.peer_frames: Final = counter(cluster_definitions.PEER_FRAMES)
        self.peer_bytes: Final = counter(cluster_definitions.PEER_BYTES)
        self.envelopes_dropped: Final = counter(cluster_definitions.ENVELOPES_DROPPED)
        self.envelope_bytes_dropped: Final = counter(cluster_definitions.ENVELOPE_BYTES_DROPPED)
        self.raft_messages: Final = counter(cluster_definitions.RAFT_MESSAGES)
        self.raft_messages_refused: Final = counter(cluster_definitions.RAFT_MESSAGES_REFUSED)
        self.calls: Final = counter(cluster_definitions.CALLS)
        self.calls_failed: Final = counter(cluster_definitions.CALLS_FAILED)
        self.calls_served: Final = counter(cluster_definitions.CALLS_SERVED)
        self.handlers_crashed: Final = counter(cluster_definitions.HANDLERS_CRASHED)
        self.forwarded: Final = counter(cluster_definitions.FORWARDED)
        self.repeated: Final = counter(cluster_definitions.REPEATED)
        self.hedged: Final = counter(cluster_definitions.HEDGED)
        self.snapshots: Final = counter(cluster_definitions.SNAPSHOTS)
        self.snapshot_bytes: Final = counter(cluster_definitions.SNAPSHOT_BYTES)
        self.snapshots_sending: Final = gauge(cluster_definitions.SNAPSHOTS_SENDING)
        self.nodes: Final = gauge(cluster_definitions.NODES)
        self.node_degraded: Final = gauge(cluster_definitions.NODE_DEGRADED)
        self.shards: Final = gauge(cluster_definitions.SHARDS)
        self.groups_at_risk: Final = gauge(cluster_definitions.GROUPS_AT_RISK)
        self.groups_lost_with_domain: Final = gauge(cluster_definitions.GROUPS_LOST_WITH_DOMAIN)
        self.groups_without_majority: Final = gauge(cluster_definitions.GROUPS_WITHOUT_MAJORITY)
        self.standby_lag_seconds: Final = gauge(cluster_definitions.STANDBY_LAG_SECONDS)
        self.controller: Final = gauge(cluster_definitions.CONTROLLER)
        self.metadata_refused: Final = gauge(cluster_definitions.METADATA_REFUSED)
        self.certificate_expires: float | None = None
        registry.register("cluster", self._collect_optional)

    def _collect_optional(self) -> Iterator[Metric]:
        """A `Gauge` without labels cannot be absent."""
        yield family(cluster_definitions.PROVEN_AGE, {(): self.proven_age_seconds})
        yield family(cluster_definitions.CERTIFICATE_EXPIRES, {(): self.certificate_expires})
