"""Topology changes requested by operators and nodes, as pure functions from one topology to the next.

    admit -> joining --enter--> up --drain--> leaving --remove--> (its instance never comes back)
                                 ^---undrain---'

A transition returns the same object if nothing changes, and otherwise a topology of the next epoch. An invalid one
raises a `ThemisServerError`. The placer's changes go through `place`, so that the epoch and a shard's previous replicas
are maintained in one function.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence

from msgspec.structs import replace

from themis_server.config.addresses import parse_host_port
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.ids import machine_of
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.model import Node, NodeState, ReplicaPlacement, Shard, Topology

REPLICAS_MAX = 9


def admit(topology: Topology, node: Node) -> Topology:
    """Add a new node, in state joining and with a replica of the metadata.

    A repeated request from the same node, after a lost response, updates its entry.

    Raises:
        ThemisServerError: duplicate_node if the name or the raft id is taken; node_removed if this data directory
            was removed earlier; version_unsupported if its release is too far from the cluster's; bad_request if its
            peer address is invalid.
    """
    node = with_site_role(node, topology.primary)
    _check_address(node)
    _check_release(node, releases.skew_error(topology.release, topology.release, node.version))
    if node.instance and node.instance in topology.removed:
        raise node_removed(node.node_id)
    known = topology.node(node.node_id)
    if known is not None:
        if known.instance != node.instance:
            raise duplicate_node(node.node_id)
        return _with_node(topology, replace(node, state=known.state))
    if topology.by_raft_id(node.raft_id) is not None:
        raise ThemisServerError(
            ErrorCode.DUPLICATE_NODE,
            f"the name {node.node_id!r} has the same raft id as another node of the cluster; choose another name",
        )
    admitted = _with_node(topology, replace(node, state="joining"))
    if not topology.metadata:
        return admitted
    # Without a replica of the metadata the node could not learn its assignments.
    members = (*topology.metadata, ReplicaPlacement(node.node_id, "learner"))
    return replace(admitted, metadata=members, metadata_since=admitted.epoch)


def enter(topology: Topology, node: Node) -> Topology:
    """Update the entry of a starting node: a joining node becomes up, a leaving node stays leaving.

    Raises:
        ThemisServerError: node_removed or node_not_found if it is not a member; duplicate_node if its name belongs
            to another data directory; version_unsupported if all nodes have already run a newer release; bad_request
            if its peer address is invalid.
    """
    _check_address(node)
    if node.instance and node.instance in topology.removed:
        raise node_removed(node.node_id)
    _check_release(node, releases.downgrade_error(topology.release, node.version))
    known = _node(topology, node.node_id)
    if known.instance and known.instance != node.instance:
        raise duplicate_node(node.node_id)
    node = with_site_role(node, topology.primary)
    return _with_node(topology, replace(node, state="leaving" if known.state == "leaving" else "up"))


def raise_release(topology: Topology) -> Topology:
    """Advance `Topology.release` to the release that all nodes have reached, including those that are down."""
    reached = releases.common(node.version for node in topology.nodes)
    if releases.at_least(topology.release, reached):
        return topology
    return replace(topology, epoch=topology.epoch + 1, release=reached)


def drain(topology: Topology, node_id: str) -> Topology:
    """Start draining a node: its leaders move away, then its replicas, where other nodes can take them.

    Raises:
        ThemisServerError: node_not_found; node_in_use if it is the only node that can hold voters.
    """
    node = _node(topology, node_id)
    others = [other for other in topology.nodes if other.node_id != node_id and may_hold_voters(other)]
    if not others and node.kind == "data":
        raise ThemisServerError(
            ErrorCode.NODE_IN_USE, f"{node_id} is the only node that can hold data; add another before it is drained"
        )
    return _with_state(topology, node, "leaving")


def undrain(topology: Topology, node_id: str) -> Topology:
    """Cancel `drain`; raises node_not_found."""
    node = _node(topology, node_id)
    return _with_state(topology, node, "up" if node.state == "leaving" else node.state)


def remove(topology: Topology, node_id: str, *, force: bool = False) -> Topology:
    """Remove a node permanently; its data directory can never rejoin.

    Args:
        topology: The current topology.
        node_id: The node to remove.
        force: Remove it even if it holds replicas or a metadata vote; for a destroyed node. Its shards continue with
            their remaining replicas, and the placer replaces the lost ones.

    Raises:
        ThemisServerError: node_not_found; node_in_use if it holds replicas and `force` is not set, or if it is the
            only voter of a shard or of the metadata.
    """
    node = _node(topology, node_id)
    shards = [shard for shard in topology.shards if node_id in shard.node_ids]
    member = any(replica.node_id == node_id for replica in topology.metadata)
    votes = node_id in _voters(topology.metadata)
    if (shards or votes) and not force:
        holdings = [f"{len(shards)} replicas"] if shards else []
        holdings += ["a vote on the metadata"] if votes else []
        raise ThemisServerError(
            ErrorCode.NODE_IN_USE,
            f"{node_id} holds {' and '.join(holdings)}; drain it first, or use force=true (--force) if it is lost",
        )
    sole = [shard.shard_id for shard in shards if shard.voters == {node_id}]
    if topology.metadata and _voters(topology.metadata) == {node_id}:
        sole.append("the metadata")
    if sole:
        raise ThemisServerError(
            ErrorCode.NODE_IN_USE,
            f"{node_id} holds the only voter of {', '.join(sole[:5])}; removing it would lose data",
        )
    removed = (*topology.removed, node.instance) if node.instance else topology.removed
    without = replace(
        topology,
        nodes=tuple(other for other in topology.nodes if other.node_id != node_id),
        shards=tuple(replace(shard, pinned="") if shard.pinned == node_id else shard for shard in topology.shards),
        removed=removed,
    )
    changed = {shard.group: _without(shard.replicas, node_id) for shard in shards}
    return place(without, changed, metadata=_without(topology.metadata, node_id) if member else None)


def replace_replica(topology: Topology, shard_id: str, source: str, target: str) -> Topology:
    """Move a replica of a shard from one node to another. A voter may take the place of a data node's learner.

    Raises:
        ThemisServerError: shard_not_found, node_not_found; placement_refused, if `source` has no replica of the
            shard, `target` has one, or may not have one of that role.
    """
    shard = topology.shard(shard_id)
    if shard is None:
        raise ThemisServerError(ErrorCode.SHARD_NOT_FOUND, f"there is no shard {shard_id!r}")
    known = next((replica for replica in shard.replicas if replica.node_id == source), None)
    to = _node(topology, target)
    if known is None:
        raise ThemisServerError(ErrorCode.PLACEMENT_REFUSED, f"{source} has no replica of {shard_id}")
    occupied = shard.voters if known.role == "voter" and to.kind == "data" else shard.node_ids
    if target in occupied:
        raise ThemisServerError(ErrorCode.PLACEMENT_REFUSED, f"{target} has a replica of {shard_id} already")
    if machine_of(target) in map(machine_of, occupied - {source}):
        raise ThemisServerError(
            ErrorCode.PLACEMENT_REFUSED,
            f"another process of {machine_of(target)} has a replica of {shard_id}; choose another machine",
        )
    if to.state != "up" or (known.role == "voter" and to.kind != "data"):
        raise ThemisServerError(
            ErrorCode.PLACEMENT_REFUSED,
            f"{target} is {to.state} and of kind {to.kind}; a {known.role} needs a node that is up"
            + (" and of kind data" if known.role == "voter" else ""),
        )
    kept = _without(shard.replicas, target)
    moved = tuple(ReplicaPlacement(target, replica.role) if replica is known else replica for replica in kept)
    return place(topology, {shard.group: moved})


def drop_replica(topology: Topology, shard: Shard, node_id: str) -> Topology:
    """Take a learner out of a shard. If its node should have one, the placer then has it copied anew."""
    return place(topology, {shard.group: _without(shard.replicas, node_id)})


def set_replicas(topology: Topology, replicas: int) -> Topology:
    """Set the replication factor; the placer then adds or removes voters.

    Raises:
        ThemisServerError: placement_refused if it is not within 1..9.
    """
    if not 1 <= replicas <= REPLICAS_MAX:
        raise ThemisServerError(
            ErrorCode.PLACEMENT_REFUSED, f"a shard has 1 to {REPLICAS_MAX} replicas, not {replicas}", limit=REPLICAS_MAX
        )
    if replicas == topology.replicas:
        return topology
    return replace(topology, epoch=topology.epoch + 1, replicas=replicas)


def place(
    topology: Topology,
    shards: Mapping[int, Sequence[ReplicaPlacement]],
    *,
    metadata: Sequence[ReplicaPlacement] | None = None,
    replacing: Mapping[int, str] | None = None,
    before: Mapping[int, tuple[ReplicaPlacement, ...]] | None = None,
) -> Topology:
    """Return the next topology, with new desired replicas for some shards or for group 0.

    Args:
        topology: The current topology.
        shards: The desired replicas by group; other groups are unchanged.
        metadata: The desired members of group 0; None leaves them unchanged.
        replacing: By group, the node whose absence caused the change.
        before: By group, the actual replicas, where they differ from the previously desired ones.
    """
    epoch = topology.epoch + 1

    def changed(shard: Shard) -> Shard:
        replicas = tuple(shards.get(shard.group, shard.replicas))
        if replicas == shard.replicas:
            return shard
        reason = "" if replacing is None else replacing.get(shard.group, "")
        actual = shard.replicas if before is None else before.get(shard.group, shard.replicas)
        pinned = "" if shard.pinned in shard.voters - _voters(replicas) else shard.pinned
        return replace(
            shard, replicas=replicas, since=epoch, before=actual, replacing=reason, founder="", pinned=pinned
        )

    updated = replace(topology, epoch=epoch, shards=tuple(changed(shard) for shard in topology.shards))
    if metadata is not None and tuple(metadata) != topology.metadata:
        updated = replace(updated, metadata=tuple(metadata), metadata_since=epoch)
    return updated


def together(topology: Topology, transitions: Iterable[Callable[[Topology], Topology]]) -> Topology:
    """Apply several transitions as one, in a single epoch."""
    current = topology
    for transition in transitions:
        changed = transition(current)
        if changed is not current:
            current = replace(changed, epoch=topology.epoch)
    return topology if current is topology else replace(current, epoch=topology.epoch + 1)


def may_hold_voters(node: Node) -> bool:
    """Return whether the topology allows new voters on a node."""
    return node.kind == "data" and node.state == "up"


def with_site_role(node: Node, primary: str) -> Node:
    """Return a node's entry in a cluster with this primary datacenter, outside which a data node is a standby node."""
    if node.kind != "data" and not node.is_standby:
        return node
    is_standby = primary not in ("", node.datacenter)
    return replace(node, kind="read_replica" if is_standby else "data", is_standby=is_standby)


def duplicate_node(node_id: str) -> ThemisServerError:
    """Return the error for a node name that belongs to another data directory."""
    return ThemisServerError(
        ErrorCode.DUPLICATE_NODE,
        f"the cluster has a node {node_id!r} already, with another data directory; choose another name, or remove "
        "that node first if it is gone for good",
    )


def node_removed(node_id: str) -> ThemisServerError:
    """Return the error for a data directory that was removed from the cluster."""
    return ThemisServerError(
        ErrorCode.NODE_REMOVED,
        f"{node_id} was removed from the cluster and its data is out of date; start it with an empty data directory "
        "and a join token to add it again",
    )


def node_not_found(node_id: str) -> ThemisServerError:
    """Return the error for an unknown node name."""
    return ThemisServerError(ErrorCode.NODE_NOT_FOUND, f"there is no node {node_id!r} in the cluster")


def _check_address(node: Node) -> None:
    """Reject a peer address that other nodes could not parse; a node without a peer port has none."""
    try:
        if node.peer:
            parse_host_port(node.peer)
    except ValueError as error:
        raise ThemisServerError(ErrorCode.BAD_REQUEST, f"invalid peer address of {node.node_id}: {error}") from None


def _check_release(node: Node, reason: str) -> None:
    if reason:
        raise ThemisServerError(ErrorCode.VERSION_UNSUPPORTED, f"{node.node_id} is rejected: {reason}")


def _node(topology: Topology, node_id: str) -> Node:
    node = topology.node(node_id)
    if node is None:
        raise node_not_found(node_id)
    return node


def _with_state(topology: Topology, node: Node, state: NodeState) -> Topology:
    return _with_node(topology, replace(node, state=state))


def _with_node(topology: Topology, node: Node) -> Topology:
    if node in topology.nodes:
        return topology
    if topology.node(node.node_id) is None:
        nodes = (*topology.nodes, node)
    else:
        nodes = tuple(node if other.node_id == node.node_id else other for other in topology.nodes)
    return replace(topology, epoch=topology.epoch + 1, nodes=nodes)


def _without(replicas: Iterable[ReplicaPlacement], node_id: str) -> tuple[ReplicaPlacement, ...]:
    return tuple(replica for replica in replicas if replica.node_id != node_id)


def _voters(replicas: Iterable[ReplicaPlacement]) -> set[str]:
    return {replica.node_id for replica in replicas if replica.role == "voter"}
