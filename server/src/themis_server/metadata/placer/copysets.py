"""Divides the data nodes into copysets, groups that hold the same shards, and assigns the shards to them.

A complete copyset is as large as the replication factor. Its nodes are on different machines, and spread over failure
domains as well as a shard's voters can be. Nodes that cannot complete one form smaller ones, whose shards borrow their
other voters from any node.

The division is stored in the topology. It changes only if it no longer fits the nodes, or if another has larger
copysets, so it cannot follow the moves that it causes.

Source: Cidon et al., "Copysets: Reducing the Frequency of Data Loss in Cloud Storage", 2013.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Sequence
from functools import cached_property
from itertools import chain, permutations, product

from themis_server.ids import machine_of
from themis_server.metadata.topology.failure_domains import FailureDomains
from themis_server.metadata.topology.model import Copyset, Topology


def choose_copysets(topology: Topology, domains: FailureDomains, nodes: Collection[str]) -> tuple[Copyset, ...]:
    """Return the division of `nodes` with the largest copysets; among equals, the one that changes least."""
    divider = _Divider(topology, domains, nodes)
    remaining = [tuple([node_id for node_id in copyset if node_id in nodes]) for copyset in topology.copysets]
    kept = [copyset for copyset in remaining if copyset and divider.fits(copyset)]
    best = [*kept, *zip(divider.outside(kept))]
    complete = [copyset for copyset in kept if len(copyset) == topology.replicas]
    if len(best) > len(complete) + 1:
        best = max(best, divider.extend(complete), divider.extend([]), key=_sizes)
    return tuple(sorted(best))


def assign_shards(topology: Topology, copysets: Sequence[Copyset]) -> dict[int, Copyset]:
    """Give each shard a copyset, and each copyset as many shards; none if they are incomplete, or pins prevent it.

    Pairs are taken in the order of the voters that they have in place. A move towards its copyset only brings a shard's
    pair forward, so it never changes the result.
    """
    if len(copysets) < 2 or any(len(copyset) != topology.replicas for copyset in copysets):
        return {}
    copyset_of = {node_id: copyset for copyset in copysets for node_id in copyset}
    in_place = Counter(
        [(shard.group, copyset_of[one]) for shard in topology.shards for one in shard.voters if one in copyset_of]
    )
    pinned = {shard.group: copyset_of[shard.pinned] for shard in topology.shards if shard.pinned in copyset_of}
    assigned, held = dict[int, Copyset](), Counter[Copyset]()
    share, surplus = divmod(len(topology.shards), len(copysets))
    for group, copyset in chain(
        pinned.items(),
        sorted(in_place, key=lambda pair: (-in_place[pair], pair)),
        product([shard.group for shard in topology.shards], copysets),
    ):
        if group not in assigned and held[copyset] < share + (surplus > 0):
            assigned[group] = copyset
            held[copyset] += 1
            surplus -= held[copyset] > share
            if len(assigned) == len(topology.shards):
                break
    return assigned if pinned.items() <= assigned.items() else {}


def _sizes(copysets: Sequence[Copyset]) -> list[int]:
    return sorted(map(len, copysets), reverse=True)


class _Divider:
    """Forms copysets greedily, from nodes that share many shards already."""

    def __init__(self, topology: Topology, domains: FailureDomains, nodes: Collection[str]) -> None:
        self._shards = topology.shards
        self._size = topology.replicas
        self._domains = domains
        self._nodes = nodes

    @cached_property
    def _shared_shards(self) -> Counter[tuple[str, str]]:
        return Counter([pair for shard in self._shards for pair in permutations(shard.voters, 2)])

    def fits(self, copyset: Copyset) -> bool:
        """Whether some nodes may be a copyset, or a part of one."""
        domains, size = self._domains, self._size
        is_apart = len(set(map(machine_of, copyset))) == len(copyset) <= size
        return is_apart and domains.crowding(copyset, size) <= domains.least_crowding(size)

    def outside(self, copysets: Sequence[Copyset]) -> list[str]:
        """Return the nodes that are in none of some copysets."""
        return sorted(set(self._nodes).difference(*copysets))

    def extend(self, given: Sequence[Copyset]) -> list[Copyset]:
        """Return some copysets, and new ones of all other nodes."""
        copysets = list(given)
        while free := self.outside(copysets):
            copyset: Copyset = ()
            while free and self.fits(larger := (*copyset, self._best_addition(copyset, free))):
                copyset = larger
                free = [node_id for node_id in free if machine_of(node_id) != machine_of(larger[-1])]
            copysets.append(tuple(sorted(copyset or free[:1])))
        return copysets

    def _best_addition(self, copyset: Copyset, free: Sequence[str]) -> str:
        """Racks and machines with many free nodes come first, or their last nodes would find no partners."""
        racks, ranks = self._domains.racks, self._domains.ranks(copyset, self._size)
        in_rack, on_machine = Counter([racks[node_id] for node_id in free]), Counter(map(machine_of, free))
        return min(
            free,
            key=lambda node_id: (
                ranks[racks[node_id]],
                -in_rack[racks[node_id]],
                -on_machine[machine_of(node_id)],
                -sum([self._shared_shards[node_id, member] for member in copyset]),
            ),
        )
