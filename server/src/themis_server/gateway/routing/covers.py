"""Chooses few nodes that together have some shards, for a read of them all."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import Final

from themis_server.gateway.routing.replica_selection import Placement, Routing

_CALLS_PER_COPYSET: Final = 2
"""A strong read asks one of its nodes, whose read barrier asks another."""


def cover(routing: Routing, places: Sequence[Placement]) -> list[str | None]:
    """Return a node for each shard, by greedy set cover among its nearest replicas."""
    left = {place.group: nodes for place in places if (nodes := routing.nearby(place))}
    chosen: dict[int, str] = {}
    while left:
        counts = Counter([node_id for nodes in left.values() for node_id in nodes])
        ((first, most),) = counts.most_common(1)
        replicas = next(nodes for nodes in left.values() if first in nodes)
        best = _own_choice(routing, {node_id for node_id in replicas if counts[node_id] == most})
        chosen |= {group: best for group, nodes in left.items() if best in nodes}
        left = {group: nodes for group, nodes in left.items() if best not in nodes}
    return [chosen.get(place.group) for place in places]


def prefers_leaders(routing: Routing, places: Sequence[Placement]) -> bool:
    """Whether a strong read should ask the leaders: a `cover` would take as many calls, or a follower may be behind."""
    groups = {place.group for place in places}
    copysets = {shard.voters for shard in routing.topology.current.shards if shard.group in groups}
    if len(set(map(routing.leader, places))) <= _CALLS_PER_COPYSET * len(copysets):
        return True
    return any(not groups.isdisjoint([*report.lagging, *report.unsettled]) for report in routing.reports())


def _own_choice(routing: Routing, equals: set[str]) -> str:
    """Return one of some equally good nodes, such that each is chosen by as many of the cluster's other nodes."""
    position = sum([one.node_id < routing.me for one in routing.topology.current.nodes if one.node_id not in equals])
    return sorted(equals)[position % len(equals)]
