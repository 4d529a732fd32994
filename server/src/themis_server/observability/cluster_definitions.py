"""The definitions of the cluster metrics: Raft groups, peers, forwarding, snapshots and cluster health.

They follow the conventions of `definitions`. None is updated on the request path; they are copied from existing
counters once a second.
"""

from __future__ import annotations

from typing import Final

from themis_server.observability.metrics import Kind, MetricSpec

__all__ = ["CLUSTER_METRICS"]

# Replication

GROUPS: Final = MetricSpec(
    "themis_groups",
    Kind.GAUGE,
    "Raft groups with a replica on this node, including the metadata group, by role: leader, follower, learner, "
    "candidate, or waiting (for its first snapshot).",
    ("role",),
)
GROUPS_WITHOUT_LEADER: Final = MetricSpec(
    "themis_groups_without_leader",
    Kind.GAUGE,
    "Local groups with no known leader; if above 0 for seconds, their writes and strong reads are rejected.",
)
GROUPS_QUIESCED: Final = MetricSpec(
    "themis_groups_quiesced", Kind.GAUGE, "Local groups that are quiesced because they are idle; they use no resources."
)
GROUPS_UNSETTLED: Final = MetricSpec(
    "themis_groups_unsettled",
    Kind.GAUGE,
    "Groups led by this node whose replicas do not match the topology yet; above 0 while replicas are moved.",
)
LEADER_CHANGES: Final = MetricSpec(
    "themis_leader_changes_total",
    Kind.COUNTER,
    "Leader changes in local groups, by transfer or election, sampled once a second.",
)
ELECTIONS: Final = MetricSpec(
    "themis_elections_total",
    Kind.COUNTER,
    "Raft terms started in local groups: elections won or lost, and transfers. Every replica of a group counts the "
    "same terms.",
)
REPLICATION_LAG: Final = MetricSpec(
    "themis_replication_lag_entries",
    Kind.GAUGE,
    "Committed entries not yet acknowledged by each peer; the maximum over the groups led by this node.",
    ("peer",),
)
PROVEN_AGE: Final = MetricSpec(
    "themis_replica_proven_age_seconds",
    Kind.GAUGE,
    "Time since a local follower or learner last completed a read barrier; the maximum over those that serve reads. "
    "Only reads trigger barriers, so it grows while there are none.",
)
LOG_RETAINED_BYTES: Final = MetricSpec(
    "themis_log_retained_bytes", Kind.GAUGE, "Bytes of Raft log retained in all local groups, for lagging replicas."
)
LOG_RETAINED_ENTRIES: Final = MetricSpec(
    "themis_log_retained_entries", Kind.GAUGE, "Raft log entries retained in all local groups."
)

# Peers

PEERS: Final = MetricSpec("themis_peers", Kind.GAUGE, "Other nodes of the topology that have a peer port.")
PEERS_CONNECTED: Final = MetricSpec(
    "themis_peers_connected", Kind.GAUGE, "Peers to which this node has an open Raft stream."
)
PEER_CONNECTIONS: Final = MetricSpec(
    "themis_peer_connections",
    Kind.GAUGE,
    "Established peer connections, incoming and outgoing, by lane: raft or calls.",
    ("lane",),
)
PEER_CONNECT_FAILURES: Final = MetricSpec(
    "themis_peer_connect_failures_total",
    Kind.COUNTER,
    "Failed outgoing peer connections: no response, TLS failure, or handshake timeout.",
)
PEER_CLOSED: Final = MetricSpec(
    "themis_peer_connections_rejected_total",
    Kind.COUNTER,
    "Connections closed by this node, by reason: tls_failed (no certificate of the cluster's CA), bad_preamble, "
    "greeting_late (handshake timeout), crowded_out (too many pending handshakes), too_fast (too many within a "
    "second), bad_frame, silent.",
    ("reason",),
)
PEER_REFUSALS: Final = MetricSpec(
    "themis_peer_refusals_total",
    Kind.COUNTER,
    "Rejected peer handshakes, by the rejecting side (self: this node; peer: the other node) and by code.",
    ("by", "code"),
)
PEER_FRAMES: Final = MetricSpec(
    "themis_peer_frames_total",
    Kind.COUNTER,
    "Frames on peer connections, by lane and direction; on the raft lane each is an envelope or a ping.",
    ("lane", "direction"),
)
PEER_BYTES: Final = MetricSpec(
    "themis_peer_bytes_total",
    Kind.COUNTER,
    "Bytes on peer connections, excluding TLS overhead, by lane and direction.",
    ("lane", "direction"),
)
ENVELOPES_DROPPED: Final = MetricSpec(
    "themis_peer_envelopes_dropped_total",
    Kind.COUNTER,
    "Raft envelopes dropped because there was no stream or the peer's queue had reached peer.queue_bytes_max. Raft "
    "retransmits them.",
)
ENVELOPE_BYTES_DROPPED: Final = MetricSpec(
    "themis_peer_envelope_dropped_bytes_total", Kind.COUNTER, "Bytes of dropped Raft envelopes."
)
RAFT_MESSAGES: Final = MetricSpec(
    "themis_raft_messages_total", Kind.COUNTER, "Raft messages received from other nodes."
)
RAFT_MESSAGES_REFUSED: Final = MetricSpec(
    "themis_raft_messages_refused_total",
    Kind.COUNTER,
    "Ignored Raft messages, by reason: unknown_group (no local replica), refused (rejected by Raft).",
    ("reason",),
)
CALLS: Final = MetricSpec("themis_peer_calls_total", Kind.COUNTER, "Calls made to other nodes.")
CALLS_FAILED: Final = MetricSpec(
    "themis_peer_calls_failed_total",
    Kind.COUNTER,
    "Peer calls without a response, by outcome: unreachable and busy (not executed), lost (outcome unknown).",
    ("outcome",),
)
CALLS_SERVED: Final = MetricSpec(
    "themis_peer_calls_served_total",
    Kind.COUNTER,
    "Peer calls served, including those that returned an error, by method.",
    ("method",),
)
HANDLERS_CRASHED: Final = MetricSpec(
    "themis_peer_handlers_crashed_total",
    Kind.COUNTER,
    "Incoming peer calls that failed with an internal error; check the log if above 0.",
)
FORWARDED: Final = MetricSpec(
    "themis_requests_forwarded_total",
    Kind.COUNTER,
    "Requests forwarded to the node that leads, or serves reads of, their shard; topology-aware clients cause few.",
)
REPEATED: Final = MetricSpec(
    "themis_request_parts_repeated_total",
    Kind.COUNTER,
    "Per-shard parts of requests that were retried because a replica was not the leader or a node did not respond.",
)
HEDGED: Final = MetricSpec(
    "themis_reads_hedged_total",
    Kind.COUNTER,
    "Bounded and eventual reads also sent to a second replica because the first was slow.",
)

# Snapshots

SNAPSHOTS: Final = MetricSpec(
    "themis_snapshots_total",
    Kind.COUNTER,
    "Raft snapshots, by result: sent, failed (to be sent), received, installed, mismatched (rejected).",
    ("result",),
)
SNAPSHOT_BYTES: Final = MetricSpec(
    "themis_snapshot_bytes_total", Kind.COUNTER, "Bytes of snapshots, by direction.", ("direction",)
)
SNAPSHOTS_SENDING: Final = MetricSpec(
    "themis_snapshots_sending",
    Kind.GAUGE,
    "Snapshots being sent or queued for sending.",
)

# The cluster, as this node sees it

NODES: Final = MetricSpec(
    "themis_nodes",
    Kind.GAUGE,
    "Cluster nodes as seen by this node, by health: healthy, degraded, down. Unchanged while the metadata is "
    "unreachable.",
    ("health",),
)
NODE_DEGRADED: Final = MetricSpec(
    "themis_node_degraded",
    Kind.GAUGE,
    "1 while this node reports itself degraded (full or slow disk, rejected metadata store), otherwise 0; "
    "`themis-admin nodes` shows the reason.",
)
SHARDS: Final = MetricSpec("themis_shards", Kind.GAUGE, "Shards of the cluster.")
GROUPS_AT_RISK: Final = MetricSpec(
    "themis_groups_at_risk",
    Kind.GAUGE,
    "Groups in the whole cluster, including the metadata group, that have voters on down or disconnected nodes and "
    "cannot tolerate another failure.",
)
GROUPS_WITHOUT_MAJORITY: Final = MetricSpec(
    "themis_groups_without_majority",
    Kind.GAUGE,
    "Groups in the whole cluster that cannot accept writes because too many voters are down or disconnected from "
    "this node; a partitioned node counts all groups.",
)
GROUPS_LOST_WITH_DOMAIN: Final = MetricSpec(
    "themis_groups_lost_with_domain",
    Kind.GAUGE,
    "Groups in the whole cluster that would have no majority without a failure domain and the nodes that are down "
    "already, once the moves in progress are done. `level` is datacenter or rack; a rack is named DATACENTER/RACK.",
    ("level", "domain"),
)
STANDBY_LAG_SECONDS: Final = MetricSpec(
    "themis_standby_lag_seconds",
    Kind.GAUGE,
    "A standby node has every write that was acknowledged this long ago; +Inf while it lacks a shard, or has not "
    "reached the primary site since it started. 0 on other nodes.",
)
CONTROLLER: Final = MetricSpec(
    "themis_coordinator", Kind.GAUGE, "1 on the one node that runs the placement controller, otherwise 0."
)
METADATA_REFUSED: Final = MetricSpec(
    "themis_metadata_refused",
    Kind.GAUGE,
    "1 while this node rejects the metadata store as older than it has seen, otherwise 0.",
)
CERTIFICATE_EXPIRES: Final = MetricSpec(
    "themis_certificate_expires_timestamp_seconds",
    Kind.GAUGE,
    "Expiry of the peer port's certificate, in seconds since 1970; absent without a TLS peer port.",
)

CLUSTER_METRICS: Final[tuple[MetricSpec, ...]] = tuple(
    value for value in list(globals().values()) if isinstance(value, MetricSpec)
)
