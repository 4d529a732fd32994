"""Network partitions: packets are silently dropped between nodes, or between clients and a node."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from typing import ClassVar

from robustness.cluster import Node
from robustness.faults import FaultContext, Requirement, blocking
from robustness.network import CLIENTS, Network

Cut = Callable[[FaultContext, Network, Node, list[Node]], Awaitable[str]]
"""Partitions the network, given the leader and the other nodes; returns a description."""


@dataclass
class Partition:
    """One kind of partition. Clients reach both sides unless its description says otherwise."""

    name: str
    about: str
    cut: Cut
    more_needs: tuple[Requirement, ...] = (Requirement.REPLICAS,)
    hold_s: float | None = None
    expected_errors: ClassVar[tuple[str, ...]] = ()
    base_needs: ClassVar[tuple[Requirement, ...]] = (Requirement.NETWORK,)

    @property
    def needs(self) -> Sequence[Requirement]:
        """Namespaces, and mostly three nodes."""
        return (*self.base_needs, *self.more_needs)

    async def start(self, context: FaultContext) -> None:
        """Partition the network."""
        assert context.network is not None
        leader = await context.leader()
        others = [node for node in context.cluster.nodes.values() if node.id != leader.id]
        context.rng.shuffle(others)
        if context.cluster.tenants:
            others = _dividing(others, await blocking(context.cluster.tenant_replicas))
        context.note(await self.cut(context, context.network, leader, others), leader)

    async def stop(self, context: FaultContext) -> None:
        """Heal."""
        assert context.network is not None
        await blocking(context.network.heal)


def _dividing(others: list[Node], replicas: Sequence[Node]) -> list[Node]:
    """Order the nodes so that `_majority` and `_bridge` each cut one of a shard's two followers from its leader."""
    followers = [node for node in others if node in replicas]
    ordered = [*followers[:1], *[node for node in others if node not in replicas]]
    middle = (len(others) + 1) // 2
    return [*ordered[:middle], *followers[1:], *ordered[middle:]]


async def _minority(context: FaultContext, network: Network, leader: Node, others: list[Node]) -> str:
    for other in others:
        await blocking(network.cut_both, leader.id, other.id)
    return f"{leader.id} is isolated"


async def _majority(context: FaultContext, network: Network, leader: Node, others: list[Node]) -> str:
    isolated = others[: len(context.cluster.nodes) // 2]
    for one in isolated:
        for other in context.cluster.nodes.values():
            if other not in isolated:
                await blocking(network.cut_both, one.id, other.id)
    context.note("", *isolated)
    return f"{', '.join(node.id for node in isolated)} cut off from the others"


async def _drop_inbound(context: FaultContext, network: Network, leader: Node, others: list[Node]) -> str:
    for other in others:
        await blocking(network.cut, other.id, leader.id)
    return f"{leader.id} can send but not receive"


async def _drop_outbound(context: FaultContext, network: Network, leader: Node, others: list[Node]) -> str:
    for other in others:
        await blocking(network.cut, leader.id, other.id)
    return f"{leader.id} can receive but not send"


async def _bridge(context: FaultContext, network: Network, leader: Node, others: list[Node]) -> str:
    middle, *right = others
    half = len(right) // 2 + 1
    for one in [leader, *right[half:]]:
        for other in right[:half]:
            await blocking(network.cut_both, one.id, other.id)
    context.note("", middle)
    return f"only {middle.id} is reachable from all nodes"


async def _clients(context: FaultContext, network: Network, leader: Node, others: list[Node]) -> str:
    await blocking(network.cut, CLIENTS, leader.id)
    return f"clients do not reach {leader.id}, nodes do"


def partitions() -> list[Partition]:
    """Return all partition faults."""
    return [
        Partition("partition-minority", "the leader is cut off from all nodes; clients reach both sides", _minority),
        Partition("partition-majority", "the leader keeps a majority, the others are cut off", _majority),
        Partition("partition-deaf", "one-way partition: the leader receives nothing", _drop_inbound),
        Partition("partition-mute", "one-way partition: the leader's messages are lost", _drop_outbound),
        Partition("partition-bridge", "two partitions bridged by a single node", _bridge),
        Partition("partition-clients", "clients do not reach the leader, nodes do", _clients, ()),
    ]
