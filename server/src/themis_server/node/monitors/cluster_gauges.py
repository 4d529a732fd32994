"""Copies replication, peer and cluster health statistics into the metrics, once a second on the event loop.

It only reads existing state: group views, the counters of the Raft loop, and the `GroupStats` that the node collects on
the Raft thread for its report.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Protocol

from prometheus_client import Counter, Gauge

from themis_server.clock import Clock
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.failure_domains import FailureDomains, voters_by_group
from themis_server.metadata.topology.model import Topology
from themis_server.node.replicas.group_stats import GroupStats
from themis_server.observability.cluster import ClusterInstruments
from themis_server.observability.metrics import retain, set_total
from themis_server.peer import Counters
from themis_server.replication.dispatch import Counters as RaftCounters
from themis_server.replication.snapshot.transfer import TransferCounts
from themis_server.replication.views import GroupView
from themis_server.statemachine import meta

_ROLES = ("leader", "follower", "learner", "candidate", "waiting")
_HEALTH = ("healthy", "degraded", "down")
METADATA = "metadata"


class PeerStats(Protocol):
    """The statistics of a `PeerPort`."""

    counters: Counters
    stream_counters: Counters

    @property
    def certificate_expires_ms(self) -> int | None:
        """The certificate's expiry, in milliseconds since 1970; None without TLS."""
        ...

    def streams_to(self, peers: Iterable[int]) -> frozenset[int]:
        """Return those of the given nodes (raft ids) to which a Raft stream is open."""
        ...


class SnapshotStats(Protocol):
    """The statistics of `SnapshotTransfers`."""

    counts: TransferCounts

    @property
    def outgoing_count(self) -> int:
        """The number of snapshots being sent."""
        ...

    @property
    def mismatched(self) -> int:
        """The number of snapshots discarded because their Raft message described another snapshot."""
        ...


class RequestStats(Protocol):
    """The gateway's request counters."""

    forwarded: int
    repeated: int
    hedged: int


@dataclass(frozen=True, kw_only=True)
class ClusterSources:
    """The sources of the cluster metrics.

    Args:
        me: This node's raft id.
        topology: Returns its current topology.
        views: Returns its groups.
        group_stats: Returns the latest statistics from the Raft thread.
        raft: Returns the Raft driver's message counters.
        requests: The gateway's request counters.
        port: Its peer port, or None.
        snapshots: Its snapshot transfers; None without a peer port.
        health: Returns the health of a node, as seen by this one.
        degraded: Returns whether this node reports itself degraded.
        is_controller: Returns whether it runs the placement controller.
        metadata_rejection: Returns why the metadata store is rejected; empty if it is not.
        clock: The monotonic clock.
    """

    me: int
    topology: Callable[[], Topology]
    views: Callable[[], Mapping[int, GroupView]]
    group_stats: Callable[[], GroupStats]
    raft: Callable[[], RaftCounters]
    requests: RequestStats
    port: PeerStats | None
    snapshots: SnapshotStats | None
    health: Callable[[str], str]
    degraded: Callable[[], bool]
    is_controller: Callable[[], bool]
    metadata_rejection: Callable[[], str]
    clock: Clock


class ClusterGauges:
    """Updates the cluster metrics from their sources."""

    def __init__(self, instruments: ClusterInstruments, unapplied: Gauge, sources: ClusterSources) -> None:
        """Initialize the gauges.

        Args:
            instruments: The metrics to update.
            unapplied: `themis_apply_lag_entries`, by shard.
            sources: Where the values come from.
        """
        self._instruments = instruments
        self._unapplied = unapplied
        self._sources = sources
        self._terms: dict[int, int] = {}
        self._leaders: dict[int, int] = {}
        self._risk_of: tuple[Topology | None, frozenset[str]] = (None, frozenset())

    def update(self) -> None:
        """Update all metrics; takes under a millisecond for a few hundred groups."""
        self._update_groups()
        self._update_group_stats()
        self._update_cluster()
        self._update_requests()
        if self._sources.port is not None:
            self._update_peers(self._sources.port)
        if self._sources.snapshots is not None:
            self._update_snapshots(self._sources.snapshots)

    def _update_groups(self) -> None:
        metrics, sources = self._instruments, self._sources
        roles = dict.fromkeys(_ROLES, 0)
        leaderless = quiesced = unsettled = 0
        freshest_s, now_s = math.inf, sources.clock.monotonic_s()
        views = sources.views()
        for group, view in views.items():
            roles[_role(sources.me, view)] += 1
            leaderless += not view.leader
            quiesced += view.quiesced
            unsettled += view.is_leader and not view.settled
            if not view.is_leader and view.fresh_at_s != -math.inf:
                freshest_s = min(freshest_s, view.fresh_at_s)
            self._count_leader_changes(group, view.term, view.leader)
        for removed in self._terms.keys() - views.keys():
            del self._terms[removed]
            self._leaders.pop(removed, None)
        for role, count in roles.items():
            metrics.groups.labels(role).set(count)
        metrics.groups_without_leader.set(leaderless)
        metrics.groups_quiesced.set(quiesced)
        metrics.groups_unsettled.set(unsettled)
        metrics.proven_age_seconds = None if freshest_s == math.inf else max(now_s - freshest_s, 0.0)

    def _count_leader_changes(self, group: int, term: int, leader: int) -> None:
        known = self._terms.get(group)
        if known and term > known:  # a replica waiting for its snapshot jumps from term 0 to the group's term
            self._instruments.elections.inc(term - known)
        self._terms[group] = term
        if leader:
            if self._leaders.get(group, leader) != leader:
                self._instruments.leader_changes.inc()
            self._leaders[group] = leader

    def _update_group_stats(self) -> None:
        metrics, sources = self._instruments, self._sources
        found, topology = sources.group_stats(), sources.topology()
        metrics.log_retained_bytes.set(found.log_bytes)
        metrics.log_retained_entries.set(found.log_entries)
        names = {node.raft_id: node.node_id for node in topology.nodes}
        _set_family(
            metrics.replication_lag_entries,
            {names[peer]: lag for peer, lag in found.behind.items() if peer in names},
        )
        _set_family(
            self._unapplied,
            {
                METADATA if group == meta.GROUP else topologies.shard_id(group): entries
                for group, entries in found.unapplied.items()
            },
        )

    def _update_cluster(self) -> None:
        metrics, sources = self._instruments, self._sources
        topology = sources.topology()
        health = {node.node_id: sources.health(node.node_id) for node in topology.nodes}
        for name in _HEALTH:
            metrics.nodes.labels(name).set(sum(found == name for found in health.values()))
        metrics.shards.set(len(topology.shards_in_service))
        metrics.node_degraded.set(int(sources.degraded()))
        metrics.controller.set(int(sources.is_controller()))
        metrics.metadata_refused.set(int(bool(sources.metadata_rejection())))
        down = frozenset(node_id for node_id, found in health.items() if found == "down") | self._disconnected(topology)
        reachable = {node.raft_id for node in topology.nodes if node.node_id not in down}
        lags = [lag for peer, lag in sources.group_stats().known_behind.items() if peer in reachable]
        metrics.reachable_lag_entries = max(lags, default=None)
        if self._risk_of != (topology, down):
            self._risk_of = topology, down
            at_risk, lost = count_groups_at_risk(topology, down)
            metrics.groups_at_risk.set(at_risk)
            metrics.groups_without_majority.set(lost)
            self._update_losses(topology, down)

    def _update_losses(self, topology: Topology, down: frozenset[str]) -> None:
        family = self._instruments.groups_lost_with_domain
        family.clear()
        for (datacenter, rack), groups in FailureDomains.of(topology).losses(voters_by_group(topology), down).items():
            labels = ("rack", f"{datacenter}/{rack}") if rack else ("datacenter", datacenter)
            family.labels(*labels).set(len(groups))

    def _disconnected(self, topology: Topology) -> frozenset[str]:
        """Return the nodes without a Raft stream; a metadata group without a quorum cannot mark nodes down."""
        port = self._sources.port
        if port is None:
            return frozenset()
        others = {node.raft_id: node.node_id for node in topology.nodes if node.raft_id != self._sources.me}
        return frozenset(others[peer] for peer in others.keys() - port.streams_to(others))

    def _update_requests(self) -> None:
        metrics, sources = self._instruments, self._sources
        set_total(metrics.forwarded, sources.requests.forwarded)
        set_total(metrics.repeated, sources.requests.repeated)
        set_total(metrics.hedged, sources.requests.hedged)
        raft_counters = sources.raft()
        set_total(metrics.raft_messages, raft_counters.messages)
        set_total(metrics.raft_messages_refused.labels("unknown_group"), raft_counters.unknown_group)
        set_total(metrics.raft_messages_refused.labels("refused"), raft_counters.refused)

    def _update_peers(self, port: PeerStats) -> None:
        metrics = self._instruments
        others = [
            node.raft_id for node in self._sources.topology().nodes if node.peer and node.raft_id != self._sources.me
        ]
        metrics.peers.set(len(others))
        metrics.peers_connected.set(len(port.streams_to(others)))
        expires_ms = port.certificate_expires_ms
        if expires_ms is not None:
            metrics.certificate_expires = expires_ms / 1000
        raft, calls = port.stream_counters, port.counters
        for lane, counts in (("raft", raft), ("calls", calls)):
            metrics.peer_connections.labels(lane).set(counts.connections)
            for direction, frames, size in (
                ("in", counts.frames_in, counts.bytes_in),
                ("out", counts.frames_out, counts.bytes_out),
            ):
                set_total(metrics.peer_frames.labels(lane, direction), frames)
                set_total(metrics.peer_bytes.labels(lane, direction), size)
        both = (raft, calls)
        set_total(metrics.peer_connect_failures, sum(counters.connect_failed for counters in both))
        rejected = {
            "tls_failed": sum(counters.tls_failed for counters in both),
            "bad_preamble": sum(counters.bad_preambles for counters in both),
            "greeting_late": sum(counters.greeting_late for counters in both),
            "crowded_out": sum(counters.crowded_out for counters in both),
            "too_fast": sum(counters.too_fast for counters in both),
            "bad_frame": sum(counters.bad_frames for counters in both),
            "silent": sum(counters.silent for counters in both),
        }
        for reason, count in rejected.items():
            set_total(metrics.peer_rejected.labels(reason), count)
        _set_rejections(metrics.peer_refusals, "self", [counters.refused for counters in both])
        _set_rejections(metrics.peer_refusals, "peer", [counters.refused_by_peers for counters in both])
        set_total(metrics.envelopes_dropped, raft.envelopes_dropped)
        set_total(metrics.envelope_bytes_dropped, raft.envelope_bytes_dropped)
        set_total(metrics.calls, calls.calls)
        set_total(metrics.calls_failed.labels("busy"), calls.calls_busy)
        set_total(metrics.calls_failed.labels("unreachable"), calls.calls_unreachable)
        set_total(metrics.calls_failed.labels("lost"), calls.calls_lost)
        for method, count in list(calls.calls_served.items()):
            set_total(metrics.calls_served.labels(method), count)
        set_total(metrics.handlers_crashed, calls.handlers_crashed)

    def _update_snapshots(self, snapshots: SnapshotStats) -> None:
        metrics, counts = self._instruments, snapshots.counts
        for result in ("sent", "failed", "received", "installed"):
            set_total(metrics.snapshots.labels(result), getattr(counts, result))
        set_total(metrics.snapshots.labels("mismatched"), snapshots.mismatched)
        set_total(metrics.snapshot_bytes.labels("out"), counts.sent_bytes)
        set_total(metrics.snapshot_bytes.labels("in"), counts.received_bytes)
        metrics.snapshots_sending.set(snapshots.outgoing_count)


def count_groups_at_risk(topology: Topology, down: frozenset[str]) -> tuple[int, int]:
    """Return how many groups cannot lose another voter, and how many have lost their quorum.

    Args:
        topology: Provides the shards and, if embedded, the metadata group.
        down: The ids of the nodes that are down.
    """
    at_risk = lost = 0
    for voters in voters_by_group(topology).values():
        alive = sum(voter not in down for voter in voters)
        if alive == len(voters):
            continue
        majority = len(voters) // 2 + 1
        lost += alive < majority
        at_risk += alive == majority
    return at_risk, lost


def _role(me: int, view: GroupView) -> str:
    if view.is_leader:
        return "leader"
    if not view.members.voters:
        return "waiting"
    if view.role != "follower":
        return "candidate"
    return "learner" if me in view.members.learners else "follower"


def _set_family(family: Gauge, values: Mapping[str, float]) -> None:
    """Set the children of a single-label family to exactly these values."""
    retain(family, values)
    for label, value in values.items():
        family.labels(label).set(value)


def _set_rejections(family: Counter, side: str, counts: Iterable[Mapping[str, int]]) -> None:
    total: dict[str, int] = {}
    for counters in counts:
        for code, count in list(counters.items()):
            total[code] = total.get(code, 0) + count
    for code, count in total.items():
        set_total(family.labels(side, code), count)
