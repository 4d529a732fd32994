"""Plans leadership transfers: off draining nodes, and from nodes that lead much to those that lead little.

A shard counts by its weight in the topology, which is 1 until the cluster has been overloaded.
"""

from __future__ import annotations

from collections import Counter, deque
from typing import Final, NamedTuple

from themis_server.metadata.placer.cluster_state import ClusterState
from themis_server.metadata.topology.model import NodeReport, Shard

_CHAIN_FROM: Final = 1.05
"""The multiple of the mean from which a node is worth several transfers."""


class Transfer(NamedTuple):
    """A proposed transfer of a group's leadership."""

    group: int
    source: str
    target: str


def plan_transfers(cluster: ClusterState) -> tuple[Transfer, ...]:
    """Return the next batch of leadership transfers.

    Skips a group while its membership is changing, while a voter lags, and for a while after a previous transfer. The
    target must be a live, healthy voter that is not draining.
    """
    led = Counter({node.node_id: 0 for node in cluster.targets})
    movable: list[tuple[Shard, NodeReport]] = []
    for shard in cluster.topology.shards:
        report = cluster.leaders.get(shard.group)
        if report is None:
            continue
        # Reports lag, so count a requested transfer as done; otherwise the next plan would request too many.
        led[cluster.pending_transfer(shard.group) or report.node_id] += cluster.weight(shard)
        if _movable(cluster, shard, report):
            movable.append((shard, report))
    suggested: list[Transfer] = []
    movable = _pin_leaders(cluster, movable, led, suggested)
    _drain_leaders(cluster, movable, led, suggested)
    if cluster.topology.shard_weights and any(one.group not in cluster.leaders for one in cluster.topology.shards):
        return tuple(suggested)  # its new leader would seem to have room, and transfers would never end
    movable = [(shard, report) for shard, report in movable if not shard.retired]
    _balance_leaders(cluster, movable, led, suggested)
    if cluster.topology.shard_weights and not suggested:
        suggested += _relieving_chain(cluster, movable, led)
    return tuple(suggested)


def _movable(cluster: ClusterState, shard: Shard, report: NodeReport) -> bool:
    return (
        cluster.settled(shard) and shard.group not in report.lagging and cluster.pending_transfer(shard.group) is None
    )


def _pin_leaders(
    cluster: ClusterState, movable: list[tuple[Shard, NodeReport]], led: Counter[str], suggested: list[Transfer]
) -> list[tuple[Shard, NodeReport]]:
    """Move leaders to the healthy nodes that their shards are pinned to; return the other shards."""
    others = []
    for shard, report in movable:
        if shard.pinned not in cluster.voters[shard.group] or not cluster.accepts_voters(cluster.nodes[shard.pinned]):
            others.append((shard, report))
        elif report.node_id != shard.pinned and len(suggested) < cluster.settings.transfers_max:
            _suggest(cluster, shard, report.node_id, shard.pinned, led, suggested)
    return others


def _drain_leaders(
    cluster: ClusterState, movable: list[tuple[Shard, NodeReport]], led: Counter[str], suggested: list[Transfer]
) -> None:
    """Move leaders off draining nodes."""
    for shard, report in movable:
        if len(suggested) >= cluster.settings.transfers_max:
            return
        if cluster.nodes[report.node_id].state == "leaving":
            target = _successor(cluster, shard, report.node_id, led)
            if target is not None:
                _suggest(cluster, shard, report.node_id, target, led, suggested)


def _balance_leaders(
    cluster: ClusterState, movable: list[tuple[Shard, NodeReport]], led: Counter[str], suggested: list[Transfer]
) -> None:
    """Move leaders from nodes that lead much to voters of the same shards that then still lead less than they did."""
    by_node: dict[str, list[Shard]] = {}
    taken = {transfer.group for transfer in suggested}
    for shard, report in movable:
        if shard.group not in taken:
            by_node.setdefault(report.node_id, []).append(shard)
    for source in sorted(by_node, key=lambda node_id: (-led[node_id], node_id)):
        if led[source] - min(led.values()) < 2:
            return
        # Largest imbalance first, to minimize the number of transfers.
        for shard in sorted(by_node[source], key=lambda shard: _least_led(cluster, shard, source, led)):
            if len(suggested) >= cluster.settings.transfers_max:
                return
            target = _successor(cluster, shard, source, led)
            if target is not None and led[source] - led[target] > cluster.weight(shard):
                _suggest(cluster, shard, source, target, led, suggested)


def _least_led(cluster: ClusterState, shard: Shard, source: str, led: Counter[str]) -> tuple[int, int]:
    target = _successor(cluster, shard, source, led)
    return (1 << 30 if target is None else led[target], shard.group)


def _relieving_chain(
    cluster: ClusterState, movable: list[tuple[Shard, NodeReport]], led: Counter[str]
) -> tuple[Transfer, ...]:
    """Return transfers in which each target passes on a shard of its own, for a node that no single one relieves."""
    by_node: dict[str, list[Shard]] = {node_id: [] for node_id in led}
    for shard, report in movable:
        by_node[report.node_id].append(shard)
    for source, load in led.most_common():
        if load * len(led) <= _CHAIN_FROM * led.total():
            break
        if chain := _chain_from(cluster, source, by_node, led):
            return chain
    return ()


def _chain_from(
    cluster: ClusterState, source: str, by_node: dict[str, list[Shard]], led: Counter[str]
) -> tuple[Transfer, ...]:
    """Search breadth first for transfers after which all their nodes lead less than `source` does now."""
    queue: deque[tuple[str, int, int, tuple[Transfer, ...]]] = deque([(source, 0, 0, ())])
    tried: set[tuple[int, str]] = set()
    while queue:
        node_id, received, first_weight, chain = queue.popleft()
        for shard in by_node[node_id] if len(chain) < cluster.settings.transfers_max else ():
            weight = cluster.weight(shard)
            if led[node_id] + received - weight >= led[source]:
                continue
            for target in sorted(_candidates(cluster, shard, node_id)):
                if (shard.group, target) in tried or any(target == one.target for one in chain):
                    continue
                longer = (*chain, Transfer(shard.group, node_id, target))
                if led[target] + weight - (first_weight if target == source else 0) < led[source]:
                    return longer
                if target != source:
                    tried.add((shard.group, target))
                    queue.append((target, weight, first_weight or weight, longer))
    return ()


def _candidates(cluster: ClusterState, shard: Shard, source: str) -> list[str]:
    return [
        node_id
        for node_id in cluster.voters[shard.group]
        if node_id != source and node_id in cluster.nodes and cluster.accepts_voters(cluster.nodes[node_id])
    ]


def _successor(cluster: ClusterState, shard: Shard, source: str, led: Counter[str]) -> str | None:
    return min(_candidates(cluster, shard, source), key=lambda node_id: (led[node_id], node_id), default=None)


def _suggest(
    cluster: ClusterState, shard: Shard, source: str, target: str, led: Counter[str], suggested: list[Transfer]
) -> None:
    led[source] -= cluster.weight(shard)
    led[target] += cluster.weight(shard)
    suggested.append(Transfer(shard.group, source, target))
