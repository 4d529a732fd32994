"""Plans leadership transfers: off draining nodes, and from nodes that lead many shards to those that lead few."""

from __future__ import annotations

from collections import Counter
from typing import NamedTuple

from themis_server.metadata.placer.cluster_state import ClusterState
from themis_server.metadata.topology import NodeReport, Shard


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
        led[cluster.pending_transfer(shard.group) or report.node_id] += not shard.retired
        if _movable(cluster, shard, report):
            movable.append((shard, report))
    suggested: list[Transfer] = []
    movable = _pin_leaders(cluster, movable, led, suggested)
    _drain_leaders(cluster, movable, led, suggested)
    _balance_leaders(cluster, [(shard, report) for shard, report in movable if not shard.retired], led, suggested)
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
            _suggest(shard, report.node_id, shard.pinned, led, suggested)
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
                _suggest(shard, report.node_id, target, led, suggested)


def _balance_leaders(
    cluster: ClusterState, movable: list[tuple[Shard, NodeReport]], led: Counter[str], suggested: list[Transfer]
) -> None:
    """Move leaders from nodes that lead many shards to voters of the same shards that lead at least two fewer."""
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
            if target is not None and led[source] - led[target] >= 2:
                _suggest(shard, source, target, led, suggested)


def _least_led(cluster: ClusterState, shard: Shard, source: str, led: Counter[str]) -> tuple[int, int]:
    target = _successor(cluster, shard, source, led)
    return (1 << 30 if target is None else led[target], shard.group)


def _successor(cluster: ClusterState, shard: Shard, source: str, led: Counter[str]) -> str | None:
    candidates = [
        node_id
        for node_id in cluster.voters[shard.group]
        if node_id != source and node_id in cluster.nodes and cluster.accepts_voters(cluster.nodes[node_id])
    ]
    return min(candidates, key=lambda node_id: (led[node_id], node_id), default=None)


def _suggest(shard: Shard, source: str, target: str, led: Counter[str], suggested: list[Transfer]) -> None:
    led[source] -= 1
    led[target] += 1
    suggested.append(Transfer(shard.group, source, target))
