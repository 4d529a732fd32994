"""Plans required replica changes: replace down nodes, drain, match the replication factor, add learners."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from themis_server.metadata.placer.cluster_state import voters_of
from themis_server.metadata.placer.draft import Draft, with_replica_moved
from themis_server.metadata.topology.model import ReplicaPlacement, Shard


def cancel(draft: Draft) -> None:
    """Cancel a pending replacement if the replaced node is back."""
    cluster = draft.cluster
    for shard, actual in _waiting(draft):
        node = cluster.nodes.get(shard.replacing)
        back = node is not None and node.state == "up" and cluster.is_alive(node.node_id)
        if back and shard.replacing in voters_of(actual):
            draft.change(shard, _current_placement(draft, shard, actual), f"{shard.replacing} is back", free=True)


def redirect(draft: Draft) -> None:
    """Retarget, or else cancel, a pending replica whose node went down or ran out of disk space."""
    cluster = draft.cluster
    for shard, actual in _waiting(draft):
        lost = [
            replica for replica in shard.replicas if replica not in actual and cluster.cannot_accept(replica.node_id)
        ]
        for replica in lost[:1]:
            reason = f"{replica.node_id} cannot accept the replica"
            others = [other for other in shard.replicas if other is not replica]
            if replica.role == "learner":
                draft.change(shard, others, reason, free=True)
                continue
            target = cluster.best_target(shard.voters.union(voters_of(actual)), voters_of(others), group=shard.group)
            if target is None or not draft.change(
                shard, with_replica_moved(shard, replica.node_id, target), reason, replacing=shard.replacing, free=True
            ):
                draft.change(shard, _current_placement(draft, shard, actual), reason, free=True)


def replace_absent(draft: Draft) -> None:
    """Replace the voters of nodes that have been down too long, starting with the shards with fewest live voters."""
    cluster = draft.cluster
    waiting = [
        (sum(cluster.is_alive(node_id) for node_id in cluster.voters[shard.group]), shard.group, shard, replica)
        for shard in draft.settled
        for replica in shard.replicas
        if replica.role == "voter" and cluster.needs_replacement(replica.node_id)
    ]
    for _, _, shard, replica in sorted(waiting, key=lambda entry: entry[:2]):
        if draft.moves <= 0:
            return
        target = cluster.best_target(shard.voters, shard.voters - {replica.node_id}, group=shard.group)
        if target is not None:
            replicas = with_replica_moved(shard, replica.node_id, target)
            draft.change(shard, replicas, f"{replica.node_id} is down, {target} takes over", replacing=replica.node_id)


def grow(draft: Draft) -> None:
    """Add voters up to the replication factor as nodes allow, keeping the count odd until it is reached."""
    cluster = draft.cluster
    target_count = cluster.topology.replicas
    short = [shard for shard in draft.settled if len(cluster.voters[shard.group]) < target_count]
    for shard in sorted(short, key=lambda shard: (len(shard.voters), shard.group)):
        if draft.growth <= 0:
            return
        spare = len(cluster.machines_of(cluster.candidates(shard.voters, shard.voters)))
        wanted = min(target_count, len(shard.voters) + spare)
        if wanted < target_count and wanted % 2 == 0:
            wanted -= 1
        added: list[str] = []
        while len(shard.voters) + len(added) < wanted:
            node_id = cluster.best_target([*shard.voters, *added], [*shard.voters, *added], wanted, group=shard.group)
            assert node_id is not None
            added.append(node_id)
        if added:
            placements = (*shard.replicas, *(ReplicaPlacement(node_id, "voter") for node_id in added))
            draft.change(shard, placements, f"more replicas, on {', '.join(added)}", grows=True)


def drain(draft: Draft) -> None:
    """Move voters off draining nodes where a spare node exists; a leader hands over leadership first."""
    cluster = draft.cluster
    leaving = {
        node.node_id for node in cluster.topology.nodes if node.state == "leaving" and cluster.is_alive(node.node_id)
    }
    if not leaving:
        return
    for shard in draft.settled:
        if draft.moves <= 0:
            return
        for replica in shard.replicas:
            if replica.node_id not in leaving or replica.role != "voter":
                continue
            if cluster.leaders[shard.group].node_id == replica.node_id and _another_can_lead(draft, shard, leaving):
                continue
            target = cluster.best_target(shard.voters, shard.voters - {replica.node_id}, group=shard.group)
            if target and not cluster.should_wait(shard.voters, shard.voters - {replica.node_id} | {target}):
                replicas = with_replica_moved(shard, replica.node_id, target)
                if draft.change(shard, replicas, f"{replica.node_id} is drained, {target} takes over"):
                    break


def shrink(draft: Draft) -> None:
    """Remove voters above the replication factor: down ones first, then those in crowded domains, on loaded nodes.

    Down voters are removed in a step of their own, before any live one.
    """
    cluster = draft.cluster
    wanted = cluster.topology.replicas
    for shard in draft.settled:
        if len(cluster.voters[shard.group]) <= wanted:
            continue
        keep = sorted(shard.voters)
        living = sum(map(cluster.is_alive, keep))
        least = wanted if living == len(keep) else max(wanted, living)
        while len(keep) > least:
            spare = [node_id for node_id in keep if node_id != shard.pinned or not cluster.is_alive(node_id)]
            keep.remove(cluster.most_dispensable(shard.group, keep, spare, wanted))
        placements = tuple(
            replica for replica in shard.replicas if replica.role == "learner" or replica.node_id in keep
        )
        draft.change(shard, placements, f"{len(shard.voters)} voters, but the replication factor is {wanted}")


def pin(draft: Draft) -> None:
    """Give the node that a shard is pinned to a voter, in place of the one whose loss costs least diversity."""
    cluster = draft.cluster
    for shard in draft.settled:
        node = cluster.nodes.get(shard.pinned)
        if node is None or shard.pinned in shard.voters or not cluster.accepts_voters(node):
            continue
        *_, source = min(
            (
                cluster.machines.get(voter) != cluster.machines[shard.pinned],
                cluster.is_alive(voter),
                cluster.domains.crowding(shard.voters - {voter} | {shard.pinned}),
                -cluster.load[voter],
                voter,
            )
            for voter in shard.voters
        )
        draft.change(shard, with_replica_moved(shard, source, shard.pinned), f"it is pinned to {shard.pinned}")


def learners(draft: Draft) -> None:
    """Give read replicas, and under full replication all data nodes, a learner of every shard; remove the others."""
    cluster = draft.cluster
    staying = set(filter(cluster.keeps_learners, cluster.nodes))
    readers = set(filter(cluster.accepts_learners, staying))
    if not readers and not any(replica.role == "learner" for shard in draft.settled for replica in shard.replicas):
        return
    for shard in draft.settled:
        if draft.growth <= 0:
            return
        if shard.voters & cluster.standby:  # its learners in the primary datacenter are about to vote
            continue
        retained = tuple(replica for replica in shard.replicas if replica.role == "voter" or replica.node_id in staying)
        missing = sorted(readers - {replica.node_id for replica in retained})
        placements = (*retained, *(ReplicaPlacement(node_id, "learner") for node_id in missing))
        if placements != shard.replicas:
            draft.change(shard, placements, "learners for the nodes that hold every shard", grows=True)


def _waiting(draft: Draft) -> Iterator[tuple[Shard, tuple[ReplicaPlacement, ...]]]:
    """Yield the shards that are waiting for an unavailable new member, with their actual replicas."""
    for shard in draft.cluster.topology.shards:
        if shard.group in draft.waiting:
            yield shard, draft.waiting[shard.group]


def _current_placement(draft: Draft, shard: Shard, actual: Sequence[ReplicaPlacement]) -> tuple[ReplicaPlacement, ...]:
    """Return a shard's actual voters, without removed nodes, and its desired learners."""
    voters = [replica for replica in actual if replica.role == "voter" and replica.node_id in draft.cluster.nodes]
    held = set(voters_of(voters))
    others = [replica for replica in shard.replicas if replica.role == "learner" and replica.node_id not in held]
    return (*voters, *others)


def _another_can_lead(draft: Draft, shard: Shard, leaving: set[str]) -> bool:
    cluster = draft.cluster
    return shard.group not in cluster.leaders[shard.group].lagging and any(
        cluster.is_alive(node_id) and node_id not in leaving for node_id in cluster.voters[shard.group]
    )
