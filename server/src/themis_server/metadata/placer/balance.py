"""Rebalances replicas: out of crowded racks and datacenters, then into copysets or onto the least loaded nodes.

A move either lowers a shard's `Crowding`, or does not raise it. If every shard has a copyset, the latter moves bring a
voter there. Otherwise they even out two replica counts, so a new node costs no more moves than the replicas it ends up
with, and only prefer to keep a shard's voters in one copyset. Either way, balancing terminates.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import product
from operator import itemgetter

from themis_server.metadata.placer.cluster_state import Move
from themis_server.metadata.placer.draft import Draft, with_replica_moved
from themis_server.metadata.topology.failure_domains import Domain
from themis_server.metadata.topology.model import Shard


def balance(draft: Draft) -> None:
    """Draft moves up to the concurrency limit; none while voters are down or missing, whose replacement may suffice."""
    cluster = draft.cluster
    if draft.moves <= 0 or _any_voter_down(draft) or _any_voter_missing(draft):
        return
    _spread(draft)
    if cluster.homes:
        _move_home(draft)
    elif draft.moves > 0 and len(cluster.targets) > 1:
        _balance_load(draft)


def _any_voter_down(draft: Draft) -> bool:
    down = {node_id for node_id in draft.cluster.load if not draft.cluster.is_alive(node_id)}
    return bool(down) and any(down & shard.voters for shard in draft.cluster.topology.shards)


def _any_voter_missing(draft: Draft) -> bool:
    """Whether a shard has yet to get a voter for which there is a node, as just after the removal of one."""
    cluster, wanted = draft.cluster, draft.cluster.topology.replicas
    has_nodes = len(cluster.machines_of([node.node_id for node in cluster.targets])) >= wanted
    return has_nodes and any(len(draft.voters(shard)) < wanted for shard in cluster.topology.shards)


def _spread(draft: Draft) -> None:
    """Move voters out of crowded failure domains, first those of shards that a loss would stop."""
    cluster = draft.cluster
    crowding = {shard.group: cluster.domains.crowding(cluster.voters[shard.group]) for shard in draft.settled}
    for shard in sorted(draft.settled, key=lambda shard: crowding[shard.group].excess, reverse=True):
        if draft.moves <= 0:
            return
        if not any(crowding[shard.group].urgent) or not draft.is_unchanged(shard):
            continue
        voters, home = cluster.voters[shard.group], cluster.homes.get(shard.group, ())
        sources = sorted(
            voters - {shard.pinned},
            key=lambda node_id: (node_id in home, _leads(draft, shard, node_id), -cluster.load[node_id], node_id),
        )
        if move := cluster.spreading_move(shard.group, voters, sources):
            source, target = move
            reason = f"{source} shares its rack or datacenter with more voters than {target} does"
            draft.change(shard, with_replica_moved(shard, source, target), reason)


def _move_home(draft: Draft) -> None:
    """Move voters to the copysets of their shards, first those whose move evens out the loads most.

    Nothing depends on the other moves, so they wait until no other shard is changing.
    """
    cluster, load = draft.cluster, draft.cluster.load
    healthy, moves = {node.node_id for node in cluster.targets}, list[Move]()
    for shard in draft.settled:
        voters, home = cluster.voters[shard.group], cluster.homes[shard.group]
        for source, target in product(sorted((voters & healthy).difference(home)), sorted(healthy.intersection(home))):
            if len(voters) == len(home) and cluster.may_move(move := Move(shard, source, target), voters):
                moves.append(move)
    while draft.moves > 0 and (moves := [move for move in moves if draft.is_unchanged(move.shard)]):
        best = min(moves, key=lambda one: (load[one.target] - load[one.source], _leads(draft, one.shard, one.source)))
        shard, source, target = best
        if load[source] - load[target] < 2 and not draft.is_idle():
            return
        draft.change(shard, with_replica_moved(shard, source, target), f"{target} is in its copyset, {source} is not")
        moves.remove(best)


def _balance_load(draft: Draft) -> None:
    """Draft those of the next moves that can start now.

    A shard changes its copyset in several moves, one after another. The later ones must count already, or other shards
    would begin to move in their place.
    """
    cluster, forecast = draft.cluster, _Forecast(draft)
    ready = {shard.group for shard in draft.settled if draft.is_unchanged(shard)}
    for shard, source, target in forecast.moves():
        if shard.group in ready and cluster.load[source] - cluster.load[target] >= 2:
            draft.change(shard, with_replica_moved(shard, source, target), f"{target} has fewer replicas than {source}")
        ready.discard(shard.group)
        if draft.moves <= 0 or not ready:
            return


class _Forecast:
    """The voters and loads after the drafted changes, and after the moves that it has yielded."""

    def __init__(self, draft: Draft) -> None:
        cluster = self._cluster = draft.cluster
        self._load = cluster.load.copy()
        self._voters = {shard.group: draft.voters(shard) for shard in cluster.topology.shards}
        self._movable: dict[str, list[Shard]] = {node.node_id: [] for node in cluster.targets}
        for shard in cluster.topology.shards:
            for node_id in self._voters[shard.group]:
                if node_id in self._movable and node_id != shard.pinned and shard.group in cluster.leaders:
                    self._movable[node_id].append(shard)

    def moves(self) -> Iterator[Move]:
        """Yield moves off the most loaded nodes. Those of one copyset take turns, so that it gives up whole shards."""
        load, copyset_of, emptiest = self._load, self._cluster.copyset_of, self._least_loaded()
        while self._movable:
            source = min(self._movable, key=lambda node_id: (-load[node_id], copyset_of[node_id], node_id))
            if load[source] - load[emptiest[0]] < 2:
                return
            if (move := self._best_move(source, emptiest)) is None:
                del self._movable[source]
                continue
            yield move
            self._movable[source].remove(move.shard)
            self._voters[move.shard.group] ^= {source, move.target}
            load[source] -= 1
            load[move.target] += 1
            emptiest = self._least_loaded()

    def _least_loaded(self) -> list[str]:
        """Return the least loaded node of each rack, and of each machine with several processes, by ascending load."""
        cluster = self._cluster
        divided = {machine for node_id, machine in cluster.machines.items() if machine != node_id}
        found: dict[Domain | str, str] = {}
        for node in sorted(cluster.targets, key=lambda node: (self._load[node.node_id], node.node_id)):
            machine = cluster.machines[node.node_id]
            found.setdefault(machine if machine in divided else cluster.domains.racks[node.node_id], node.node_id)
        return list(found.values())

    def _best_move(self, source: str, emptiest: Sequence[str]) -> Move | None:
        """Return the move that suits the copysets best; among equals, to the emptiest node, and of a follower."""
        cluster, load = self._cluster, self._load
        load_max = max(cluster.mean_load - 1, load[emptiest[0]])  # a fuller target would have to pass a replica on
        alike: dict[frozenset[str], Shard] = {}
        for shard in sorted(self._movable[source], key=lambda one: cluster.leaders[one.group].node_id == source):
            alike.setdefault(self._voters[shard.group], shard)
        ranked: list[tuple[tuple[bool, int, int], Move]] = []
        for voters, shard in alike.items():
            mates = {node_id for node_id in cluster.missing_mates(voters, source) if load[node_id] <= load_max}
            for target in sorted(mates.union(emptiest)):
                if load[source] - load[target] >= 2:
                    rank = load[target] > load_max, -cluster.cohesion_gain(voters, source, target), load[target]
                    ranked.append((rank, Move(shard, source, target)))
        ranked.sort(key=itemgetter(0))
        return next((move for _, move in ranked if cluster.may_move(move, self._voters[move.shard.group])), None)


def _leads(draft: Draft, shard: Shard, node_id: str) -> bool:
    return draft.cluster.leaders[shard.group].node_id == node_id
