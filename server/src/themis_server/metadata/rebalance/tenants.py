"""Plans moves for shards that hold colocated namespaces beside hashed data.

The slot of a tenant is one hash with an indivisible weight. Tenants are evened out among themselves, and `planner`
then evens out the other hashes, giving fewer to a shard whose tenants are too large for that.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Final, NamedTuple

from themis_server._generated.placement import TokenTable
from themis_server.metadata.rebalance import planner
from themis_server.metadata.rebalance.job import Job, Kind, Step
from themis_server.metadata.rebalance.planner import GOAL, HALVING_GOAL, TOLERANCE, Transfer, Usage
from themis_server.metadata.topology.model import Topology, shard_id
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import placement_hash, slot_key

_PRIOR_ITEMS: Final = 10
"""Added to each tenant, so that empty ones are spread by their number."""
_GAP_SHARE: Final = 0.8
"""A tenant that weighs more of the difference between two shards would only make them change places."""


class Measurement(NamedTuple):
    """The usage of hashed data by Raft group, and of every slot that has a namespace."""

    hashed: Mapping[int, Usage]
    slots: Mapping[int, Usage]


def owned_ranges(topology: Topology) -> dict[int, HashRanges]:
    """Return the hashes of each shard in service, by Raft group."""
    table = TokenTable.from_wire(topology.tokens)
    return {shard.group: HashRanges(table.ranges(shard.shard_id)) for shard in topology.shards_in_service}


def shared_ranges(topology: Topology) -> dict[int, HashRanges]:
    """Like `owned_ranges`, without the dedicated shards."""
    owned = owned_ranges(topology)
    return {shard.group: owned[shard.group] for shard in topology.shards_in_service if shard.dedicated is None}


def plan_job(kind: Kind, transfers: Sequence[Transfer], owned: Mapping[int, HashRanges], sizes: Measurement) -> Job:
    """Return the rebalance that makes some moves."""
    layout = Layout(owned, sizes)
    return Job(
        kind, tuple([Step(one.source, one.target, one.ranges.pairs, layout.amount_of(one)) for one in transfers])
    )


def with_nearby_targets(transfers: Sequence[Transfer], topology: Topology) -> list[Transfer]:
    """Exchange the empty targets, so that each is on the nodes of its source if it can be.

    A node takes part in one gradual move at a time, so moves that each keep to one copyset can all run at once.
    """
    nodes = {shard.group: shard.node_ids for shard in topology.shards}
    sources = {one.target: one.source for one in transfers if shard_id(one.target) not in topology.owners}
    free, chosen = list(sources), dict[int, int]()
    for target, source in sources.items():
        if nearby := [group for group in free if nodes[group] <= nodes[source]]:
            chosen[target] = nearby[0]
            free.remove(nearby[0])
    chosen |= zip([target for target in sources if target not in chosen], free, strict=True)
    return [one._replace(target=chosen.get(one.target, one.target)) for one in transfers]


def slot_ranges(slots: Iterable[int]) -> HashRanges:
    """Return the hashes of some slots."""
    return HashRanges([(value, value) for value in map(placement_hash, map(slot_key, slots))])


def slots_within(ranges: HashRanges, slots: Iterable[int]) -> list[int]:
    """Return the slots whose hashes are in some ranges."""
    return [slot for slot in slots if slot_key(slot) in ranges]


class Layout:
    """What some shards hold, and the plans that follow from it."""

    def __init__(self, owned: Mapping[int, HashRanges], measured: Measurement) -> None:
        self._measured = measured
        usages = [*measured.hashed.values(), *measured.slots.values()]
        amount, items = sum([one.amount for one in usages]), sum([one.items for one in usages])
        prior = _PRIOR_ITEMS * (amount / items if amount and items else 1)
        self._weights = {slot: usage.amount + prior for slot, usage in measured.slots.items()}
        heaviest_first = sorted(self._weights, key=lambda slot: (-self._weights[slot], slot))
        self._slots = {group: slots_within(ranges, heaviest_first) for group, ranges in owned.items()}
        self._hashed = {group: ranges - slot_ranges(self._slots[group]) for group, ranges in owned.items()}

    def amount_in(self, group: int) -> int:
        """Return what a shard has."""
        return self._measured.hashed.get(group, Usage()).amount + sum(self._tenant_amounts(group))

    def divisible_in(self, group: int) -> int:
        """Return what a shard has, but at most twice what a split can take away: the heaviest tenant stays."""
        amount = self.amount_in(group)
        return min(amount, 2 * (amount - max(self._tenant_amounts(group), default=0)))

    def _tenant_amounts(self, group: int) -> list[int]:
        return [self._measured.slots[slot].amount for slot in self._slots[group]]

    def amount_of(self, transfer: Transfer) -> int:
        """Return about how much a move takes along."""
        source, _, ranges = transfer
        hashed, usage = self._hashed[source], self._measured.hashed.get(source, Usage())
        part = round(usage.amount * (ranges & hashed).share / hashed.share) if hashed else 0
        return part + sum([self._measured.slots[slot].amount for slot in slots_within(ranges, self._slots[source])])

    def balance(self, halving_goal: float = HALVING_GOAL) -> list[Transfer]:
        """Return the moves that even out the shards; none if they are as even as their tenants allow."""
        loads = self._loads()
        moved = self._balance_tenants(loads)
        weights = planner.weigh(self._hashed, self._measured.hashed)
        goals = self._hashed_goals(weights, loads)
        return _merged([*planner.balance(self._hashed, weights, goals, halving_goal), *moved])

    def split(self, source: int, target: int) -> list[Transfer]:
        """Return the moves that share a shard's tenants and hashes evenly; none if it cannot be divided."""
        moved = self._deal(source, {source: 0.0, target: 0.0})
        return _merged([*planner.divide(source, [target], self._hashed[source]), *moved])

    def evacuate(self, source: int) -> list[Transfer]:
        """Return the moves that give all of a shard to the lightest others, of which there must be one."""
        moved = self._deal(source, {group: load for group, load in self._loads().items() if group != source})
        weights = planner.weigh(self._hashed, self._measured.hashed)
        return _merged([*planner.evacuate(source, self._hashed, weights), *moved])

    def _loads(self) -> dict[int, float]:
        return {group: sum(map(self._weights.__getitem__, slots)) for group, slots in self._slots.items()}

    def _deal(self, source: int, loads: dict[int, float]) -> list[Transfer]:
        """Give each tenant of a shard, the heaviest first, to whichever of some shards is then the lightest."""
        transfers = []
        for slot in self._slots[source]:
            target = min(loads, key=loads.__getitem__)
            loads[target] += self._weights[slot]
            transfers.append(Transfer(source, target, slot_ranges([slot])))
        return transfers

    def _balance_tenants(self, loads: dict[int, float]) -> list[Transfer]:
        """Update `loads`. Every step narrows the gap between two shards, so it ends."""
        held, level = {group: list(slots) for group, slots in self._slots.items()}, self._level()
        margin = TOLERANCE * level
        while True:
            target = min(loads, key=loads.__getitem__)
            for source in sorted(loads, key=loads.__getitem__, reverse=True):
                excess, room = loads[source] - level, level - loads[target]
                if max(excess, room) > margin and (taken := self._choose(held[source], excess, room)):
                    break
            else:
                break
            margin, weight = GOAL * level, sum(map(self._weights.__getitem__, taken))
            held[source] = [slot for slot in held[source] if slot not in taken]
            held[target] += sorted(taken)
            loads[source] -= weight
            loads[target] += weight
        origins = {slot: group for group, slots in self._slots.items() for slot in slots}
        return [Transfer(origins[slot], group, slot_ranges([slot])) for group, slots in held.items() for slot in slots]

    def _level(self) -> float:
        """Return the even weight of a shard's tenants, once each oversized tenant has a shard to itself."""
        weights = sorted([self._weights[slot] for slots in self._slots.values() for slot in slots])
        total, shards = sum(weights), len(self._slots)
        while weights and shards > 1 and weights[-1] > total / shards:
            total, shards = total - weights.pop(), shards - 1
        return max(total / shards, 0.0)

    def _choose(self, slots: Sequence[int], excess: float, room: float) -> set[int]:
        """Return the tenants that fit into a transfer, or else the one that narrows the gap most, if any."""
        taken, left, gap = set(), min(excess, room), excess + room
        for slot in sorted(slots):  # not by weight, or a new shard would get all the large tenants
            if self._weights[slot] <= left:
                taken.add(slot)
                left -= self._weights[slot]
        useful = [slot for slot in slots if self._weights[slot] < _GAP_SHARE * gap]
        return taken or set(sorted(useful, key=lambda slot: abs(gap - 2 * self._weights[slot]))[:1])

    def _hashed_goals(self, weights: Mapping[int, float], loads: Mapping[int, float]) -> dict[int, float]:
        """Return the hashed weight that each shard should have: the same, less its clear surplus of tenants."""
        total, count = sum(weights.values()), len(weights)
        usual = self._level() + TOLERANCE * (self._level() + total / count)
        # Only stored data makes up for tenants; the rest of the weight keeps the hash space spread for future data.
        stored = sum([self._measured.hashed.get(group, Usage()).amount for group in weights if self._hashed[group]])
        surplus = {group: max(load - usual, 0.0) for group, load in loads.items()}
        ascending = sorted(surplus.values())
        while (water := (stored + sum(ascending)) / len(ascending)) < ascending[-1] and len(ascending) > 1:
            ascending.pop()
        return {group: (total - stored) / count + max(water - surplus[group], 0.0) for group in weights}


def _merged(transfers: Iterable[Transfer]) -> list[Transfer]:
    """Return one move for each pair of distinct shards."""
    pairs: dict[tuple[int, int], list[tuple[int, int]]] = {}
    for source, target, ranges in transfers:
        if source != target:
            pairs.setdefault((source, target), []).extend(ranges.pairs)
    return [Transfer(source, target, HashRanges(ranges)) for (source, target), ranges in pairs.items()]
