"""Fault injection: one class per fault, each declaring its requirements and reverting its changes.

Invariant: `stop` restores the machine and the cluster to their state before `start`, apart from the cluster's own
reaction. Every change is registered with `Undo` first, so it is reverted even if this program crashes. Faults neither
generate load nor check results.
"""

from __future__ import annotations

import asyncio
import random
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final, Protocol, TypeVar

from robustness.cluster import Cluster, Node
from robustness.network import Network
from robustness.proxy.control import LinkProxy
from robustness.undo import Undo

_T = TypeVar("_T")


class Requirement(StrEnum):
    """A prerequisite of a fault."""

    REPLICAS = "at least 3 nodes"
    NETWORK = "namespaces"
    PROXIES = "proxies in front of the peer ports"
    STRACE = "strace"
    FAKETIME = "libfaketime"
    MOUNT = "mounting"
    DISPOSABLE = "a cluster of its own"


@dataclass
class FaultContext:
    """The environment in which a fault is injected.

    Attributes:
        cluster: The nodes.
        undo: Reverts changes if this program crashes.
        rng: The random generator.
        network: The namespaces, if there are any.
        proxies: By node id, the proxy in front of its peer port, if there are any.
        probe: Starts strong reads of active keys, pinned to one node; they become part of the history.
        notes: What the fault did, in words.
        victims: The affected nodes.
    """

    cluster: Cluster
    undo: Undo
    rng: random.Random
    network: Network | None = None
    proxies: dict[str, LinkProxy] = field(default_factory=dict)
    probe: Callable[[Node], None] = lambda node: None
    notes: list[str] = field(default_factory=list)
    victims: list[str] = field(default_factory=list)

    def note(self, text: str, *victims: Node) -> None:
        """Record an action and the nodes that it affects."""
        self.notes.append(text)
        self.victims += [node.id for node in victims if node.id not in self.victims]

    async def leader(self) -> Node:
        """Return the node that leads the tenant's shard, or else most shards."""
        return await asyncio.to_thread(self.cluster.busiest)

    async def follower(self) -> Node:
        """Return a node other than `leader`; with a tenant, one that has its shard."""
        if self.cluster.tenants:
            replicas = await asyncio.to_thread(self.cluster.tenant_replicas)
            return self.rng.choice(replicas[1:] or replicas)
        leader = await self.leader()
        others = [node for node in self.cluster.nodes.values() if node.id != leader.id]
        return self.rng.choice(others) if others else leader


class Fault(Protocol):
    """A temporary fault."""

    @property
    def name(self) -> str:
        """Its name on the command line and in reports."""
        ...

    @property
    def about(self) -> str:
        """A one-line description."""
        ...

    @property
    def needs(self) -> Sequence[Requirement]:
        """Its prerequisites."""
        ...

    @property
    def hold_s(self) -> float | None:
        """Its duration, if the default does not suit it."""
        ...

    @property
    def expected_errors(self) -> Sequence[str]:
        """Events of level error that nodes log because of it."""
        ...

    async def start(self, context: FaultContext) -> None:
        """Inject the fault."""
        ...

    async def stop(self, context: FaultContext) -> None:
        """Revert the fault, and restart the nodes that it stopped."""
        ...


SHORT_HOLD_S: Final = 1.0


async def blocking(work: Callable[..., _T], *arguments: object) -> _T:
    """Run a blocking function in a thread, so that the load continues."""
    return await asyncio.to_thread(work, *arguments)
