"""The metric objects for replication, peers and cluster health; `cluster_definitions` defines them."""

from __future__ import annotations

from typing import Final

from themis_server.observability import cluster_definitions
from themis_server.observability.metrics import Registry

__all__ = ["ClusterInstruments"]


class ClusterInstruments:
    """The cluster metrics. A metric with labels is a family; one without is the metric object itself.

    Children are created on first use, so a node without a peer port exports none of these families.
    """

    def __init__(self, registry: Registry) -> None:
        counter, gauge = registry.counter, registry.gauge
        self.groups: Final = gauge(cluster_definitions.GROUPS)
        self.groups_without_leader: Final = gauge(cluster_definitions.GROUPS_WITHOUT_LEADER).labels()
        self.groups_quiesced: Final = gauge(cluster_definitions.GROUPS_QUIESCED).labels()
        self.groups_unsettled: Final = gauge(cluster_definitions.GROUPS_UNSETTLED).labels()
        self.leader_changes: Final = counter(cluster_definitions.LEADER_CHANGES).labels()
        self.elections: Final = counter(cluster_definitions.ELECTIONS).labels()
        self.replication_lag_entries: Final = gauge(cluster_definitions.REPLICATION_LAG)
        self.reachable_lag_entries: int | None = None
        """The greatest lag of a reachable follower, or None if there is none; used only by the history."""
        self.proven_age_seconds: Final = gauge(cluster_definitions.PROVEN_AGE)
        self.log_retained_bytes: Final = gauge(cluster_definitions.LOG_RETAINED_BYTES).labels()
        self.log_retained_entries: Final = gauge(cluster_definitions.LOG_RETAINED_ENTRIES).labels()
        self.peers: Final = gauge(cluster_definitions.PEERS).labels()
        self.peers_connected: Final = gauge(cluster_definitions.PEERS_CONNECTED).labels()
        self.peer_connections: Final = gauge(cluster_definitions.PEER_CONNECTIONS)
        self.peer_connect_failures: Final = counter(cluster_definitions.PEER_CONNECT_FAILURES).labels()
        self.peer_rejected: Final = counter(cluster_definitions.PEER_CLOSED)
        self.peer_refusals: Final = counter(cluster_definitions.PEER_REFUSALS)
        self.peer_frames: Final = counter(cluster_definitions.PEER_FRAMES)
        self.peer_bytes: Final = counter(cluster_definitions.PEER_BYTES)
        self.envelopes_dropped: Final = counter(cluster_definitions.ENVELOPES_DROPPED).labels()
        self.envelope_bytes_dropped: Final = counter(cluster_definitions.ENVELOPE_BYTES_DROPPED).labels()
        self.raft_messages: Final = counter(cluster_definitions.RAFT_MESSAGES).labels()
        self.raft_messages_refused: Final = counter(cluster_definitions.RAFT_MESSAGES_REFUSED)
        self.calls: Final = counter(cluster_definitions.CALLS).labels()
        self.calls_failed: Final = counter(cluster_definitions.CALLS_FAILED)
        self.calls_served: Final = counter(cluster_definitions.CALLS_SERVED).labels()
        self.handlers_crashed: Final = counter(cluster_definitions.HANDLERS_CRASHED).labels()
        self.forwarded: Final = counter(cluster_definitions.FORWARDED).labels()
        self.repeated: Final = counter(cluster_definitions.REPEATED).labels()
        self.hedged: Final = counter(cluster_definitions.HEDGED).labels()
        self.snapshots: Final = counter(cluster_definitions.SNAPSHOTS)
        self.snapshot_bytes: Final = counter(cluster_definitions.SNAPSHOT_BYTES)
        self.snapshots_sending: Final = gauge(cluster_definitions.SNAPSHOTS_SENDING).labels()
        self.nodes: Final = gauge(cluster_definitions.NODES)
        self.node_degraded: Final = gauge(cluster_definitions.NODE_DEGRADED).labels()
        self.shards: Final = gauge(cluster_definitions.SHARDS).labels()
        self.groups_at_risk: Final = gauge(cluster_definitions.GROUPS_AT_RISK).labels()
        self.groups_lost_with_domain: Final = gauge(cluster_definitions.GROUPS_LOST_WITH_DOMAIN)
        self.groups_without_majority: Final = gauge(cluster_definitions.GROUPS_WITHOUT_MAJORITY).labels()
        self.standby_lag_seconds: Final = gauge(cluster_definitions.STANDBY_LAG_SECONDS).labels()
        self.coordinator: Final = gauge(cluster_definitions.COORDINATOR).labels()
        self.metadata_refused: Final = gauge(cluster_definitions.METADATA_REFUSED).labels()
        self.certificate_expires: Final = gauge(cluster_definitions.CERTIFICATE_EXPIRES)
