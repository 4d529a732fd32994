"""Leaders and node health, as far as this node has observed them.

Unlike the topology they change without a decision, so they advance no epoch, and nodes may disagree about them.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Literal, NamedTuple, TypeAlias

from themis_server.metadata.topology.assignments import group_is_settled, is_settled
from themis_server.metadata.topology.model import CurrentTopology, NodeReport, Shard, Topology
from themis_server.statemachine.meta import GROUP

Health: TypeAlias = Literal["healthy", "degraded", "down"]


class Leader(NamedTuple):
    """The leader of a group and its Raft term; the higher term wins."""

    node_id: str
    term: int


class NodeHealth(NamedTuple):
    """The health of a node, with a readable reason for each problem."""

    health: Health
    reasons: tuple[str, ...] = ()


class ClusterHealth:
    """Combines Raft leadership and node reports."""

    def __init__(
        self,
        me: str,
        topology: CurrentTopology,
        known_leader: Callable[[int], tuple[int, int] | None],
        reports: Callable[[], Mapping[str, NodeReport]],
        own_report: Callable[[], NodeReport | None] = lambda: None,
    ) -> None:
        """Create the view.

        Args:
            me: the id of this node, which is never down.
            topology: the topology as this node knows it.
            known_leader: group -> (Raft id of its leader, term), or None while none is known.
            reports: the reports of the nodes with a live lease, by node id.
            own_report: this node's current report; a standalone node uses it until it has registered.
        """
        self._own_report = own_report
        self._me = me
        self._topology = topology
        self._known_leader = known_leader
        self._reports = reports

    @property
    def topology(self) -> Topology:
        """The current topology."""
        return self._topology.current

    def leader(self, group: int) -> Leader | None:
        """Return the leader of a group; None if there is none, or it has left the cluster."""
        known = self._known_leader(group)
        if known is None:
            return None
        node = self._topology.current.by_raft_id(known[0])
        return None if node is None else Leader(node.node_id, known[1])

    def has_leader(self, group: int) -> bool:
        """Tell whether a group has a leader on a node that is up."""
        leader = self.leader(group)
        return leader is not None and self.health(leader.node_id).health != "down"

    def report(self, node_id: str) -> NodeReport | None:
        """Return a node's last report; None if its lease has expired, or it is from an earlier node of that name."""
        report = self._reports().get(node_id)
        if report is None and node_id == self._me and self._topology.current.is_standalone:
            return self._own_report()
        node = self._topology.current.node(node_id)
        if report is None or node is None or (node.instance and report.instance != node.instance):
            return None
        return report

    def health(self, node_id: str) -> NodeHealth:
        """Return the health of a node."""
        report = self.report(node_id)
        if node_id == self._me and self.topology.metadata and self.leader(GROUP) is None:
            own = self._own_report()  # it cannot publish its problems
            report = own if own is not None and own.reasons else report
        if report is not None:
            return NodeHealth(report.health, report.reasons)
        if node_id == self._me:
            return NodeHealth("degraded", ("it is not registered: the metadata cannot be reached, or it just started",))
        node = self._topology.current.node(node_id)
        if node is not None and node.state == "joining":
            return NodeHealth("down", ("it has not started since it was admitted",))
        return NodeHealth("down", ("its registration has expired: it is stopped, stuck or unreachable",))

    def shard_health(self, shard: Shard) -> Health:
        """Return the health of a shard: down without a leader, degraded while a replica's node is unhealthy.

        No request needs a shard without keys, so that is at worst degraded.
        """
        if self.leader(shard.group) is None:
            return "down" if shard.shard_id in self._topology.shard_map.groups else "degraded"
        well = all(self.health(place.node_id).health == "healthy" for place in shard.replicas)
        return "healthy" if well and len(shard.voters) >= self._topology.current.voters_expected else "degraded"

    def settled(self, shard: Shard) -> bool:
        """Whether the leader reports that the shard's membership matches the topology."""
        report = self._leaders_report(shard.group)
        return report is not None and is_settled(shard, [report])

    def is_ready(self, shard: Shard) -> bool:
        """Whether a shard can safely receive data: it is settled, and none of its voters is down."""
        return self.settled(shard) and all(self.health(node_id).health != "down" for node_id in shard.voters)

    @property
    def metadata_settled(self) -> bool:
        """Whether the metadata group's membership matches the topology, or the metadata is in etcd."""
        topology, report = self._topology.current, self._leaders_report(GROUP)
        return not topology.metadata or (
            report is not None and group_is_settled(GROUP, topology.metadata_since, [report])
        )

    def lags(self, group: int) -> bool:
        """Whether the leader reports a voter that is too far behind to take over."""
        report = self._leaders_report(group)
        return report is not None and group in report.lagging

    def interim_voters(self, group: int) -> frozenset[str] | None:
        """Return the voters of a group whose leader reports that it waits for a new member; otherwise None."""
        report = self._leaders_report(group)
        if report is None or group not in report.in_force:
            return None
        names = {node.raft_id: node.node_id for node in self.topology.nodes}
        voters, _ = report.in_force[group]
        return frozenset(names.get(raft_id, f"#{raft_id}") for raft_id in voters)

    def _leaders_report(self, group: int) -> NodeReport | None:
        leader = self.leader(group)
        return None if leader is None else self.report(leader.node_id)
