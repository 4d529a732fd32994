"""Moves voters from standby nodes to the primary datacenter, which is all that a planned switch of sites takes.

A group changes all its voters at once, by joint consensus, so it loses no write and is available throughout.
"""

from __future__ import annotations

from collections.abc import Collection
from functools import partial

from themis_server.metadata.placer.cluster_state import ClusterState
from themis_server.metadata.placer.draft import Draft
from themis_server.metadata.topology.model import ReplicaPlacement
from themis_server.metadata.topology.transitions import may_hold_voters


def move_to_primary(draft: Draft) -> None:
    """Replace the voters that shards have on standby nodes. These keep their copies, as learners."""
    cluster = draft.cluster
    for shard in draft.settled if cluster.standby else ():
        if shard.voters & cluster.standby and (
            voters := primary_voters(cluster, shard.group, shard.voters, shard.node_ids, cluster.topology.replicas)
        ):
            held = sorted(filter(cluster.keeps_learners, shard.node_ids))
            replicas = [ReplicaPlacement(node_id, "voter") for node_id in voters]
            replicas += [ReplicaPlacement(node_id, "learner") for node_id in held if node_id not in voters]
            draft.change(shard, replicas, f"the primary is {cluster.topology.primary}", grows=True)


def primary_voters(
    cluster: ClusterState, group: int, voters: Collection[str], holding: Collection[str], most: int
) -> list[str]:
    """Return a group's voters in the primary datacenter; none while too few of its nodes are healthy.

    Nodes that are `holding` a copy are preferred, since they need no transfer.
    """
    chosen = sorted(set(voters) - cluster.standby)
    machines = len(cluster.machines_of(node.node_id for node in cluster.topology.nodes if may_hold_voters(node)))
    size = most if machines >= most else (machines - 1) | 1
    lacking = cluster.nodes.keys() - set(holding)
    while len(chosen) < size:
        best_outside = partial(cluster.best_target, voters=chosen, size=size, group=group)
        target = best_outside({*chosen, *lacking}) or best_outside(chosen)
        if target is None:
            return []
        chosen.append(target)
    return chosen
