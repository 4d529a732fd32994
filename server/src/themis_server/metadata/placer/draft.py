"""Collects the replica changes for the next topology and enforces the limits on concurrent changes."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from themis_server.metadata.placer.cluster_state import ClusterState, voters_of
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.model import ReplicaPlacement, Shard, Topology


class Draft:
    """The planned changes, at most one per shard, each checked for quorum safety.

    `moves` and `growth` are the remaining budgets for moving and for adding replicas, net of changes still in progress.
    `waiting` maps each group whose leader is waiting for an unavailable new member to its actual replicas; only these
    groups may be changed before they are settled.
    """

    def __init__(self, cluster: ClusterState) -> None:
        self.cluster = cluster
        self.reasons: list[str] = []
        self.metadata: tuple[ReplicaPlacement, ...] | None = None
        self._changed: dict[int, tuple[ReplicaPlacement, ...]] = {}
        self._replacing: dict[int, str] = {}
        self._before: dict[int, tuple[ReplicaPlacement, ...]] = {}
        shards = cluster.topology.shards
        self.settled = [shard for shard in shards if cluster.settled(shard)]
        self.waiting = {
            shard.group: actual
            for shard in shards
            if (actual := cluster.active_members(shard.group, shard.since)) is not None
        }
        moving = sum(
            shard.since > 0 and not cluster.settled(shard) and cluster.has_quorum(cluster.voters[shard.group])
            for shard in shards
        )
        self.moves = cluster.settings.moves_max - moving
        self.growth = cluster.settings.grow_max - moving

    def is_unchanged(self, shard: Shard) -> bool:
        """Return whether no change has been drafted for a shard."""
        return shard.group not in self._changed

    def is_idle(self) -> bool:
        """Return whether no shard is changing, or about to."""
        return not self._changed and len(self.settled) == len(self.cluster.topology.shards)

    def voters(self, shard: Shard) -> frozenset[str]:
        """Return a shard's voters after the drafted changes."""
        changed = self._changed.get(shard.group)
        return self.cluster.voters[shard.group] if changed is None else frozenset(voters_of(changed))

    def change(
        self,
        shard: Shard,
        replicas: Sequence[ReplicaPlacement],
        reason: str,
        *,
        replacing: str = "",
        grows: bool = False,
        free: bool = False,
    ) -> bool:
        """Draft new replicas for a shard unless that is unsafe or over budget; return whether they were drafted.

        Args:
            shard: The shard; it must not have a drafted change yet.
            replicas: Its new replicas. A new voter replaces a learner on its node.
            reason: For the log.
            replacing: The node whose absence caused the change.
            grows: Whether to charge the growth budget instead of the move budget.
            free: Whether to charge no budget, because it cancels or redirects a change in progress.
        """
        cluster = self.cluster
        before = self.waiting.get(shard.group, shard.replicas)
        if not self.is_unchanged(shard) or not cluster.is_safe_change(voters_of(before), voters_of(replicas)):
            return False
        if not free and (self.growth if grows else self.moves) <= 0:
            return False
        if not free:
            self.growth -= 1
            self.moves -= 0 if grows else 1
        replicas = self._changed[shard.group] = self._with_roles_changed(shard, replicas)
        if replacing:
            self._replacing[shard.group] = replacing
        self._before[shard.group] = tuple(replica for replica in before if replica.node_id in cluster.nodes)
        cluster.load.subtract(replica.node_id for replica in shard.replicas)
        cluster.load.update(replica.node_id for replica in replicas)
        self.reasons.append(f"{shard.shard_id}: {reason}")
        return True

    def _with_roles_changed(self, shard: Shard, replicas: Sequence[ReplicaPlacement]) -> tuple[ReplicaPlacement, ...]:
        """Promote learners and demote voters where their nodes keep the data, so that nothing is copied twice."""
        voters, listed = voters_of(replicas), {replica.node_id for replica in replicas}
        demoted = sorted(filter(self.cluster.accepts_learners, shard.voters - listed))
        return (
            *(replica for replica in replicas if replica.role == "voter" or replica.node_id not in voters),
            *(ReplicaPlacement(node_id, "learner") for node_id in demoted),
        )

    def topology(self) -> Topology | None:
        """Return the next topology, None if there is nothing to change."""
        if not self._changed and self.metadata is None:
            return None
        return transitions.place(
            replace(self.cluster.topology, copysets=self.cluster.copysets),
            self._changed,
            metadata=self.metadata,
            replacing=self._replacing,
            before=self._before,
        )


def with_replica_moved(shard: Shard, source: str, target: str) -> tuple[ReplicaPlacement, ...]:
    """Return the replicas of a shard with one of them on another node."""
    return tuple(
        ReplicaPlacement(target, replica.role) if replica.node_id == source else replica for replica in shard.replicas
    )
