"""Assembles the state of a shard for operators from the topology and the nodes' status responses. Pure.

The topology gives the desired replicas, the leader gives the actual ones and their progress, and each node gives the
state of its own replica. Fields that depend on a missing response are None.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Literal, NamedTuple, TypeAlias

from themis_server.gateway.routing.cluster_health import Health, Leader
from themis_server.metadata.topology.model import ReplicaPlacement, Topology
from themis_server.replication.views import GroupStatus

Role: TypeAlias = Literal["voter", "learner", "none"]
ReplicaRaftState: TypeAlias = Literal["leader", "follower", "candidate", "learner", "absent", "unreachable"]


class ReplicaState(NamedTuple):
    """The state of one replica; None means unknown."""

    node_id: str
    role: Role
    wanted: Role
    state: ReplicaRaftState
    match: int | None = None
    lag_entries: int | None = None
    applied: int | None = None


class ShardState(NamedTuple):
    """The state of a shard, with its replicas ordered by node id; None means unknown."""

    shard_id: str
    health: Health
    leader: Leader | None
    commit: int | None
    settled: bool | None
    replicas: tuple[ReplicaState, ...]


StatusByNode: TypeAlias = Mapping[str, Mapping[int, GroupStatus] | None]
"""The group statuses returned by each queried node; None for a node that did not respond."""


def assemble(
    topology: Topology,
    shard_id: str,
    group: int,
    wanted: Sequence[ReplicaPlacement],
    leader: Leader | None,
    statuses: StatusByNode,
) -> ShardState:
    """Assemble the state of a shard.

    Args:
        topology: Provides the node names.
        shard_id: The name of the shard.
        group: Its Raft group.
        wanted: Its desired replicas.
        leader: The leader known to this node; overridden by a node that claims leadership in a later term.
        statuses: The nodes' responses.
    """
    names = {node.raft_id: node.node_id for node in topology.nodes}
    leader, status = _find_leader(group, leader, statuses)
    members = None if status is None else _members(status, names)
    desired: dict[str, Role] = {placement.node_id: placement.role for placement in wanted}
    known = sorted(desired.keys() | (members or desired).keys())
    end = None if status is None else max((status.commit, *status.match.values()))
    # A new leader starts every follower at 0, and learns the real position from its first response.
    match = {} if status is None else {names.get(member, ""): index for member, index in status.match.items() if index}
    replicas = tuple(
        _replica(
            node_id,
            (members or desired).get(node_id, "none"),
            desired.get(node_id, "none"),
            statuses.get(node_id),
            group,
            match.get(node_id),
            end,
        )
        for node_id in known
    )
    complete = all(
        replica.role == replica.wanted and replica.state not in ("absent", "unreachable") for replica in replicas
    )
    enough = sum(placement.role == "voter" for placement in wanted) >= topology.voters_expected or group == 0
    settled = None if status is None else status.settled and all(replica.role == replica.wanted for replica in replicas)
    answers = [replica.state != "unreachable" for replica in replicas if replica.role == "voter"]
    is_down = leader is None or 2 * sum(answers) <= len(answers)  # an idle leader may not have noticed yet
    return ShardState(
        shard_id=shard_id,
        health="down" if is_down else "healthy" if complete and enough else "degraded",
        leader=leader,
        commit=None if status is None else status.commit,
        settled=settled,
        replicas=replicas,
    )


def _find_leader(group: int, hint: Leader | None, statuses: StatusByNode) -> tuple[Leader | None, GroupStatus | None]:
    """Return the leader with the highest term, and its status if it responded as the leader."""
    leader, status = hint, None
    for node_id, groups in statuses.items():
        known = None if groups is None else groups.get(group)
        if known is not None and known.role == "leader" and (leader is None or known.term >= leader.term):
            leader, status = Leader(node_id, known.term), known
    return leader, status


def _members(status: GroupStatus, names: Mapping[int, str]) -> dict[str, Role]:
    # A member that has left the topology has no name, so it is shown by its Raft id.
    members: dict[str, Role] = {names.get(raft_id, f"raft-{raft_id:x}"): "learner" for raft_id in status.learners}
    members.update({names.get(raft_id, f"raft-{raft_id:x}"): "voter" for raft_id in status.voters})
    return members


def _replica(
    node_id: str,
    role: Role,
    wanted: Role,
    groups: Mapping[int, GroupStatus] | None,
    group: int,
    match: int | None,
    end: int | None,
) -> ReplicaState:
    own = None if groups is None else groups.get(group)
    return ReplicaState(
        node_id=node_id,
        role=role,
        wanted=wanted,
        state="unreachable" if groups is None else "absent" if own is None else raft_state(own, role),
        match=match,
        lag_entries=None if match is None or end is None else max(0, end - match),
        applied=None if own is None else own.applied,
    )


def raft_state(status: GroupStatus, role: str) -> Literal["leader", "follower", "candidate", "learner"]:
    """Return the state of a replica as operators name it: a learner follows, but is called one."""
    if status.role == "leader":
        return "leader"
    if status.role in ("candidate", "pre_candidate"):
        return "candidate"
    return "learner" if role == "learner" else "follower"
