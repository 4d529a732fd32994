"""Derives a node's replica assignments from the topology: which Raft groups to host, and which to remove. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import NamedTuple

from themis_server.metadata.topology.model import NodeReport, ReplicaPlacement, Shard, Topology
from themis_server.statemachine.meta import GROUP


class Membership(NamedTuple):
    """The desired members of a group, by raft id, and the epoch that last changed them."""

    voters: frozenset[int]
    learners: frozenset[int]
    epoch: int


def memberships(topology: Topology) -> dict[int, Membership]:
    """Return the desired members of every group, 0 (the metadata) included where it is in the cluster."""
    raft_ids = {node.node_id: node.raft_id for node in topology.nodes}

    def members(replicas: Iterable[ReplicaPlacement], epoch: int) -> Membership:
        voters, learners = set[int](), set[int]()
        for replica in replicas:
            (voters if replica.role == "voter" else learners).add(raft_ids[replica.node_id])
        return Membership(frozenset(voters), frozenset(learners), epoch)

    desired = {shard.group: members(shard.replicas, shard.since) for shard in topology.shards}
    if topology.metadata:
        desired[GROUP] = members(topology.metadata, topology.metadata_since)
    return desired


def memberships_of(topology: Topology, node_id: str) -> dict[int, Membership]:
    """Return the groups that a node should host a replica of, with their desired members."""
    node = topology.node(node_id)
    if node is None:
        return {}
    return {
        group: members
        for group, members in memberships(topology).items()
        if node.raft_id in members.voters or node.raft_id in members.learners
    }


def founded_by(topology: Topology, node_id: str) -> frozenset[int]:
    """Return the groups that a node must create if it does not have them: it has been their only member so far."""
    return frozenset(shard.group for shard in topology.shards if shard.founder == node_id)


def report_epoch(topology: Topology, led: Iterable[int]) -> int:
    """Return the epoch for a node's report: the latest one that changed a group it leads.

    The report thus shows that the node knows the desired members of those groups, and need not be rewritten for epochs
    that change something else.
    """
    since = {shard.group: shard.since for shard in topology.shards}
    since[GROUP] = topology.metadata_since
    return max((since.get(group, 0) for group in led), default=0)


def is_settled(shard: Shard, reports: Iterable[NodeReport]) -> bool:
    """Return whether the shard's leader reports that the actual replicas match the desired ones.

    Reports based on an epoch before the shard's last change are ignored.
    """
    return group_is_settled(shard.group, shard.since, reports)


def group_is_settled(group: int, since: int, reports: Iterable[NodeReport]) -> bool:
    """Like `is_settled`, for a group whose members last changed at epoch `since`."""
    return any(group in report.led and group not in report.unsettled and report.epoch >= since for report in reports)


def removable_groups(
    topology: Topology, reports: Mapping[str, NodeReport], node_id: str, hosted: Iterable[int]
) -> frozenset[int]:
    """Return the hosted groups whose data the node may remove.

    A replica that the topology no longer lists stays until the leader reports the membership change complete: until
    then its vote may be needed, and it may itself be the leader making the change.
    """
    desired = memberships_of(topology, node_id)
    shards = {shard.group: shard for shard in topology.shards}
    done: set[int] = set()
    for group in hosted:
        if group in desired:
            continue
        if group in topology.deleted_shards:
            done.add(group)
            continue
        since = topology.metadata_since if group == GROUP else shards[group].since if group in shards else 0
        others = [report for report in reports.values() if report.node_id != node_id]
        if group_is_settled(group, since, others):
            done.add(group)
    return frozenset(done)
