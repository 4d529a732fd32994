"""Plans the membership of Raft group 0 (the metadata): every node has a replica, and a few of them vote."""

from __future__ import annotations

from typing import Final

from themis_server.metadata.placer.cluster_state import ClusterState, voters_of
from themis_server.metadata.placer.draft import Draft
from themis_server.metadata.placer.primary import primary_voters
from themis_server.metadata.topology.model import ReplicaPlacement
from themis_server.statemachine.meta import GROUP

_FAULT_TOLERANT_VOTERS: Final = 3
"""The fewest voters that tolerate one failure."""


def plan_members(draft: Draft) -> None:
    """Draft the next membership step: an odd number of voters spread over failure domains, the others learners.

    Voters keep their role while their nodes stay. A voter that is draining or has been down too long is replaced if
    another node is available; if none is, a draining voter is demoted provided that three others remain, or that the
    replication factor is below three, so that a cluster can shrink to one node. No live voter is demoted while another
    is down. Nodes that left the topology are removed.

    There are fewer voters than nodes allow if only that survives the loss of any rack or datacenter: with three nodes
    in one rack and one in each of two others, three do, and five do not. They still tolerate as many failed nodes as
    the shards.
    """
    cluster = draft.cluster
    topology = cluster.topology
    current = _current(cluster)
    if not current:
        return
    voters = [node_id for node_id in voters_of(current) if node_id in cluster.nodes]
    if cluster.standby.intersection(voters):
        _draft_voters(
            draft, current, primary_voters(cluster, GROUP, voters, cluster.nodes, _odd(cluster.settings.voters_max))
        )
        return
    any_down = not all(map(cluster.is_alive, voters))
    leaving = {node_id for node_id in voters if cluster.nodes[node_id].state == "leaving"}
    staying = [n for n in voters if not cluster.needs_replacement(n) and (any_down or n not in leaving)]
    outgoing = sorted(
        (n for n in voters if n not in staying), key=leaving.__contains__
    )  # down nodes first: they may come back
    spare = cluster.machines_of(cluster.candidates(voters, staying))
    most = cluster.settings.voters_max
    least = _odd(min(_FAULT_TOLERANT_VOTERS, topology.replicas, most, len(cluster.machines_of(voters) | spare)))
    wanted = max(_odd(min(most, len(cluster.machines_of(set(voters) - leaving) | spare))), least)
    lost = {node_id for node_id in voters if cluster.needs_replacement(node_id)}

    def kept(size: int) -> list[str]:
        # Outgoing voters stay while no replacement is available for them.
        missing = max(size - len(staying) - len(spare), 0)
        return staying + [node_id for node_id in outgoing if cluster.machines[node_id] not in spare][:missing]

    fewest = min(wanted, max(_FAULT_TOLERANT_VOTERS, _odd(topology.replicas)))
    best = {size: _spread(cluster, _resize(cluster, kept(size), size)) for size in range(wanted, fewest - 1, -2)}
    size = max(best, key=lambda size: (cluster.domains.survival(best[size], lost), size))
    if any_down:
        chosen = _resize(cluster, kept(size), max(size, len(kept(size))))
    else:
        chosen = voters if cluster.should_wait(voters, best[size]) else best[size]
    _draft_voters(draft, current, chosen)


def _draft_voters(draft: Draft, current: tuple[ReplicaPlacement, ...], chosen: list[str]) -> None:
    cluster, topology = draft.cluster, draft.cluster.topology
    replicas = tuple(
        ReplicaPlacement(node.node_id, "voter" if node.node_id in chosen else "learner") for node in topology.nodes
    )
    if chosen and set(replicas) != set(topology.metadata) and cluster.is_safe_change(voters_of(current), chosen):
        draft.metadata = replicas
        draft.reasons.append(f"metadata: voters {', '.join(sorted(chosen))}")


def _current(cluster: ClusterState) -> tuple[ReplicaPlacement, ...]:
    """Return the members to plan from; none while a membership change is in progress.

    These are the desired members once active, or the active ones if a new voter went down or ran out of disk space
    before it could be promoted.
    """
    topology = cluster.topology
    if cluster.group_settled(GROUP, topology.metadata_since):
        return topology.metadata
    actual = cluster.active_members(GROUP, topology.metadata_since) or ()
    lost = (cluster.cannot_accept(replica.node_id) for replica in topology.metadata if replica not in actual)
    return actual if any(lost) else ()


def _odd(number: int) -> int:
    """Return the greatest odd number up to `number`; an even number of voters tolerates no more failures."""
    return number - 1 if number and number % 2 == 0 else number


def _resize(cluster: ClusterState, staying: list[str], size: int) -> list[str]:
    """Remove or add voters until there are `size`, as far as nodes allow."""
    chosen = list(staying)
    while len(chosen) > size:
        chosen.remove(cluster.most_dispensable(GROUP, chosen, chosen, size))
    while len(chosen) < size and (node_id := cluster.best_target(chosen, chosen, size)):
        chosen.append(node_id)
    return chosen


def _spread(cluster: ClusterState, chosen: list[str]) -> list[str]:
    """Replace voters in crowded failure domains, the leader last. Every node has the metadata, so nothing is copied."""
    leader = cluster.leaders[GROUP].node_id
    voters = frozenset(chosen)
    while move := cluster.spreading_move(GROUP, voters, sorted(voters, key=lambda one: (one == leader, one))):
        source, target = move
        voters = voters - {source} | {target}
    return sorted(voters)
