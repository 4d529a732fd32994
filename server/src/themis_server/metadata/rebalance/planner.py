"""Plans the moves that even out, split or empty shards.

A move scans its whole source, and makes both shards rebuild their derived files. So a plan has few moves: each one
exhausts a donor or fills a receiver, and no shard is both. Keys are hashed, so a shard's weight is taken to be spread
evenly over its hash ranges. Per byte, a large part of a shard is cheaper to move than a small one, so plans prefer to
halve shards. Cheaper still are whole replicas, which the placer moves without any plan.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from themis_server.storage.hash_ranges import HashRanges

TOLERANCE: Final = 0.10
"""Shards are balanced while each is within this fraction of the mean weight."""
GOAL: Final = 0.03
"""What a plan aims for; less than `TOLERANCE`, so that its estimation errors do not call for another."""
HALVING_GOAL: Final = 0.08
"""What is good enough for a plan that only divides shards: each correction would scan a whole shard again."""
_PRIOR_ITEMS: Final = 1000


class Usage(NamedTuple):
    """What a shard holds or serves: an amount (bytes or requests) made up of `items` (entities or requests)."""

    amount: int = 0
    items: int = 0


class Transfer(NamedTuple):
    """Hash ranges to move from one Raft group to another."""

    source: int
    target: int
    ranges: HashRanges


def weigh(owned: Mapping[int, HashRanges], usage: Mapping[int, Usage]) -> dict[int, float]:
    """Return the weight of each shard: its amount, plus that of a thousand average items for an even hash share.

    Differences between few items are chance, so an empty or small cluster is balanced by hash share.
    """
    amounts = {group: usage.get(group, Usage()) if ranges else Usage() for group, ranges in owned.items()}
    amount, items = map(sum, zip(*amounts.values(), strict=True))
    prior = _PRIOR_ITEMS * len(owned) * (amount / items if amount and items else 1)
    return {group: amounts[group].amount + prior * ranges.share for group, ranges in owned.items()}


def balance(
    owned: Mapping[int, HashRanges],
    weights: Mapping[int, float],
    goals: Mapping[int, float] | None = None,
    halving_goal: float = HALVING_GOAL,
) -> list[Transfer]:
    """Return the moves that bring every shard close to its goal, by default the mean weight; none if it is."""
    mean = sum(weights.values()) / len(weights)
    excess = {group: weight - (mean if goals is None else goals[group]) for group, weight in weights.items()}
    if max(map(abs, excess.values())) <= TOLERANCE * mean:
        return []
    if halves := _halving(owned, weights, excess, halving_goal * mean):
        return halves
    remaining = dict(owned)
    transfers = []
    while max(map(abs, excess.values())) > GOAL * mean:
        source, target = max(excess, key=excess.__getitem__), min(excess, key=excess.__getitem__)
        amount = min(excess[source], -excess[target])
        excess[source] -= amount
        excess[target] += amount
        ranges = _take(remaining[source], round(_width(owned[source]) * amount / weights[source]))
        if ranges and (rest := remaining[source] - ranges):
            remaining[source] = rest
            transfers.append(Transfer(source, target, ranges))
    return transfers


def _halving(
    owned: Mapping[int, HashRanges], weights: Mapping[int, float], excess: Mapping[int, float], excess_max: float
) -> list[Transfer]:
    """Return the moves that divide shards among the empty ones, if that leaves every shard close to its goal."""
    empty = [group for group, ranges in owned.items() if not ranges]
    assigned = assign({group: weight for group, weight in weights.items() if owned[group]}, empty)
    transfers = [one for source, targets in assigned.items() for one in divide(source, targets, owned[source])]
    left = dict(excess)
    for source, target, ranges in transfers:
        amount = weights[source] * _width(ranges) / _width(owned[source])
        left[source] -= amount
        left[target] += amount
    return transfers if max(map(abs, left.values())) <= excess_max else []


def assign(weights: Mapping[int, float], targets: Sequence[int]) -> dict[int, list[int]]:
    """Give each empty shard to the source whose parts are then the heaviest; return the targets of each source."""
    assigned: dict[int, list[int]] = {source: [] for source in weights}
    for target in targets:
        assigned[max(weights, key=lambda source: weights[source] / (len(assigned[source]) + 1))].append(target)
    return assigned


def divide(source: int, targets: Sequence[int], ranges: HashRanges) -> list[Transfer]:
    """Return the moves that leave a shard and its targets equal parts of its hashes; none if it has too few."""
    width, transfers = _width(ranges) // (len(targets) + 1), []
    for target in targets if width else ():
        transfers.append(Transfer(source, target, part := _take(ranges, width)))
        ranges -= part
    return transfers


def evacuate(source: int, owned: Mapping[int, HashRanges], weights: Mapping[int, float]) -> list[Transfer]:
    """Return the moves that give all hashes of a shard to the lightest others, of which there must be one."""
    others = sorted(owned.keys() - {source}, key=lambda group: (weights[group], group))
    ceiling = sum(weights.values()) / len(others) * (1 + GOAL)
    remaining = owned[source]
    transfers = []
    for target in others:
        if not remaining:
            break
        room = (ceiling - weights[target]) / weights[source]
        ranges = remaining if target == others[-1] else _take(remaining, round(_width(owned[source]) * room))
        if ranges:
            remaining -= ranges
            transfers.append(Transfer(source, target, ranges))
    return transfers


def _width(ranges: HashRanges) -> int:
    return sum([end - start + 1 for start, end in ranges.pairs])


def _take(ranges: HashRanges, width: int) -> HashRanges:
    """Return `width` hashes of `ranges`, or all. Widest arcs first, and one split at most: few ranges."""
    taken = []
    for start, end in sorted(ranges.pairs, key=lambda pair: pair[0] - pair[1]):
        if width <= 0:
            break
        taken.append((start, min(end, start + width - 1)))
        width -= end - start + 1
    return HashRanges(taken)
