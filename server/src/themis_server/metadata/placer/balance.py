"""Rebalances replicas: out of crowded racks and datacenters, then from the most to the least loaded nodes.

A move either lowers a shard's `Crowding`, or evens out two replica counts without raising it. Balancing therefore
terminates, and a new node costs no more moves than the replicas it ends up with.
"""

from __future__ import annotations

from themis_server.metadata.placer.draft import Draft, with_replica_moved
from themis_server.metadata.topology.failure_domains import Domain
from themis_server.metadata.topology.model import Shard


def balance(draft: Draft) -> None:
    """Draft moves up to the concurrency limit; none while a node that holds voters is down."""
    cluster = draft.cluster
    if draft.moves <= 0 or _any_voter_down(draft):
        return
    _spread(draft)
    if draft.moves > 0 and len(cluster.targets) > 1:
        _balance_load(draft)


def _any_voter_down(draft: Draft) -> bool:
    down = {node_id for node_id in draft.cluster.load if not draft.cluster.is_alive(node_id)}
    return bool(down) and any(down & shard.voters for shard in draft.cluster.topology.shards)


def _spread(draft: Draft) -> None:
    """Move voters out of crowded failure domains, first those of shards that a loss would stop."""
    cluster = draft.cluster
    crowding = {shard.group: cluster.domains.crowding(cluster.voters[shard.group]) for shard in draft.settled}
    for shard in sorted(draft.settled, key=lambda shard: crowding[shard.group].excess, reverse=True):
        if draft.moves <= 0:
            return
        if not any(crowding[shard.group].urgent) or not draft.is_unchanged(shard):
            continue
        voters = cluster.voters[shard.group]
        sources = sorted(
            voters - {shard.pinned},
            key=lambda node_id: (_leads(draft, shard, node_id), -cluster.load[node_id], node_id),
        )
        if move := cluster.spreading_move(voters, voters, sources):
            source, target = move
            reason = f"{source} shares its rack or datacenter with more voters than {target} does"
            draft.change(shard, with_replica_moved(shard, source, target), reason)


def _balance_load(draft: Draft) -> None:
    """Move replicas one at a time from the most loaded node to the least loaded eligible one."""
    cluster = draft.cluster
    load = cluster.load
    shards_by_node: dict[str, list[Shard]] = {node.node_id: [] for node in cluster.targets}
    for shard in draft.settled:
        for node_id in cluster.voters[shard.group]:
            if node_id in shards_by_node and node_id != shard.pinned:
                shards_by_node[node_id].append(shard)
    for source, shards in shards_by_node.items():
        # Popped from the end: followers first, since moving them does not disturb clients.
        shards.sort(key=lambda shard: (not _leads(draft, shard, source), -shard.group))
    least = min(load[node_id] for node_id in shards_by_node)
    emptiest = _least_loaded(draft)
    while shards_by_node and draft.moves > 0:
        source = min(shards_by_node, key=lambda node_id: (-load[node_id], node_id))
        if load[source] - least < 2:
            return
        shards = shards_by_node[source]
        while shards:
            if _move(draft, shards.pop(), source, emptiest):
                emptiest = _least_loaded(draft)
                break
        else:
            del shards_by_node[source]


def _least_loaded(draft: Draft) -> list[str]:
    """Return the least loaded node of each rack, and of each machine with several processes, by ascending load."""
    cluster = draft.cluster
    divided = {machine for node_id, machine in cluster.machines.items() if machine != node_id}
    found: dict[Domain | str, str] = {}
    for node in sorted(cluster.targets, key=lambda node: (cluster.load[node.node_id], node.node_id)):
        machine = cluster.machines[node.node_id]
        found.setdefault(machine if machine in divided else cluster.domains.racks[node.node_id], node.node_id)
    return list(found.values())


def _move(draft: Draft, shard: Shard, source: str, targets: list[str]) -> bool:
    """Move a replica to the first target with at least two fewer replicas, unless that crowds the voters."""
    cluster = draft.cluster
    if not draft.is_unchanged(shard):
        return False
    others = cluster.voters[shard.group] - {source}
    added_crowding = cluster.domains.added_crowding(others)
    now = added_crowding(source)
    occupied = cluster.machines_of(others)
    # An under-replicated shard awaits more nodes; meanwhile it moves only between the processes of a machine.
    is_complete = len(cluster.voters[shard.group]) >= cluster.topology.replicas
    for target in targets:
        if cluster.load[source] - cluster.load[target] < 2:
            return False
        machine = cluster.machines[target]
        if machine in occupied or not (is_complete or machine == cluster.machines[source]):
            continue
        if added_crowding(target) > now or target in shard.node_ids:
            continue
        if draft.change(shard, with_replica_moved(shard, source, target), f"{target} has fewer replicas than {source}"):
            return True
    return False


def _leads(draft: Draft, shard: Shard, node_id: str) -> bool:
    return draft.cluster.leaders[shard.group].node_id == node_id
