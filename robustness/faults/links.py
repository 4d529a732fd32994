"""Link faults between nodes (delay, loss, low bandwidth, resets), injected by a proxy at each peer port."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import ClassVar

from robustness.faults import FaultContext, Requirement, blocking
from robustness.proxy.rules import ANY_SOURCE, Rule


@dataclass
class BadLinks:
    """Applies one rule to all links."""

    name: str
    about: str
    rule: Rule
    hold_s: float | None = None
    expected_errors: ClassVar[tuple[str, ...]] = ()
    needs: ClassVar[tuple[Requirement, ...]] = (Requirement.REPLICAS, Requirement.PROXIES)

    async def start(self, context: FaultContext) -> None:
        """Apply the rule."""
        context.note(self.about)
        for proxy in context.proxies.values():
            await blocking(proxy.set, self.rule)

    async def stop(self, context: FaultContext) -> None:
        """Clear the rules."""
        for proxy in context.proxies.values():
            await blocking(proxy.clear)


@dataclass
class StalledLeader:
    """Stalls all traffic of the leader without closing connections, like a dead switch or a paused machine."""

    name: ClassVar[str] = "links-stalled"
    about: ClassVar[str] = "links to and from the leader stall without disconnecting"
    needs: ClassVar[tuple[Requirement, ...]] = (Requirement.REPLICAS, Requirement.NETWORK, Requirement.PROXIES)
    hold_s: float | None = None
    expected_errors: ClassVar[tuple[str, ...]] = ()

    async def start(self, context: FaultContext) -> None:
        """Stall its incoming and outgoing connections."""
        leader = await context.leader()
        context.note(f"links of {leader.id} are stalled", leader)
        for node_id, proxy in context.proxies.items():
            await blocking(proxy.set, Rule(stalled=True), ANY_SOURCE if node_id == leader.id else leader.host)

    async def stop(self, context: FaultContext) -> None:
        """Clear the rules."""
        for proxy in context.proxies.values():
            await blocking(proxy.clear)


@dataclass
class ResetLinks:
    """All connections between nodes are reset, several times a second."""

    name: ClassVar[str] = "links-reset"
    about: ClassVar[str] = "connections between nodes are reset several times a second"
    needs: ClassVar[tuple[Requirement, ...]] = (Requirement.REPLICAS, Requirement.PROXIES)
    hold_s: float | None = None
    expected_errors: ClassVar[tuple[str, ...]] = ()
    _task: asyncio.Task[None] | None = field(default=None, repr=False)
    _resets: dict[str, int] = field(default_factory=dict)

    async def start(self, context: FaultContext) -> None:
        """Start resetting connections."""
        self._resets = {}
        self._task = asyncio.create_task(self._reset(context))

    async def _reset(self, context: FaultContext) -> None:
        while True:
            for node_id, proxy in context.proxies.items():
                self._resets[node_id] = self._resets.get(node_id, 0) + await blocking(proxy.reset, ANY_SOURCE)
            await asyncio.sleep(context.rng.uniform(0.1, 0.5))

    async def stop(self, context: FaultContext) -> None:
        """Stop it."""
        if self._task is not None:
            self._task.cancel()
            await asyncio.wait([self._task])
        context.note(f"{sum(self._resets.values())} connections were reset")


RULES: Mapping[str, tuple[str, Rule]] = {
    "links-slow": ("links between nodes take 40 to 80 ms one way", Rule(delay_ms=40, jitter_ms=40)),
    "links-lossy": ("links between nodes lose 3 % of packets, which TCP retransmits", Rule(delay_ms=1, loss=0.03)),
    "links-thin": ("links between nodes are limited to 256 KiB/s", Rule(bytes_per_s=256 << 10)),
}


def bad_links() -> list[BadLinks]:
    """Return all rules as faults."""
    return [BadLinks(name, about, rule) for name, (about, rule) in RULES.items()]
