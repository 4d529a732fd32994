"""Suites: the workloads of a round, paired with the checkers that judge them.

Invariant: a suite knows nothing about the fault that is played, and uses only collections of its own round.
"""

from __future__ import annotations

import asyncio
import random
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, Protocol

from robustness.checkers import Verdict, replicas
from robustness.checkers.load import MinimumLoad
from robustness.cluster import Cluster, Node
from robustness.history import Entry, Recorder
from robustness.survey import when_quiet
from themis.placement import TokenTable

_QUIET_TIMEOUT_S: Final = 30.0
_DRAIN_TIMEOUT_S: Final = 30.0


@dataclass(frozen=True)
class RoundSetup:
    """What a suite works with in one round. The last three attributes are those of `rounds.RoundTiming`."""

    cluster: Cluster
    table: TokenTable
    recorder: Recorder
    name: str
    seed: str
    pause_s: float
    minimum: MinimumLoad
    operations: int

    def rng(self, purpose: object) -> random.Random:
        """Return a source of randomness that is independent of those for other purposes."""
        return random.Random(f"{self.seed}-{purpose}")

    def collection(self, kind: str) -> str:
        """Return the name of a collection of this round."""
        return re.sub(r"[^A-Za-z0-9_.-]", "-", f"{self.name}-{kind}")[:63]


@dataclass(frozen=True)
class Findings:
    """What the clients did while the load was on, and the verdicts. The other attributes are those of `Round`."""

    entries: Sequence[Entry]
    verdicts: Sequence[Verdict]
    gaps_s: Mapping[str, float]
    counts: Mapping[str, int] = field(default_factory=dict)


class Suite(Protocol):
    """The clients of one round, and their checkers."""

    async def start(self) -> None:
        """Start the clients."""
        ...

    def probe(self, node: Node) -> None:
        """Start reading some active keys from one node only."""
        ...

    def has_enough(self) -> bool:
        """Whether enough has succeeded for the round to end."""
        ...

    async def finish(self) -> list[str]:
        """Stop the clients and wait for them; returns their unexpected exceptions."""
        ...

    async def judge(self, begun: int, ended: int) -> Findings:
        """Read the final state and run the checkers. The load was on from `begun` to `ended` (ns)."""
        ...

    async def close(self) -> None:
        """Stop the clients that still run, and close all connections."""
        ...


async def drain(clients: Collection[asyncio.Task[None]]) -> list[str]:
    """Wait for stopping clients; returns their unexpected exceptions."""
    done, late = await asyncio.wait(clients, timeout=_DRAIN_TIMEOUT_S)
    for task in late:
        task.cancel()
    if late:
        await asyncio.wait(late)
    problems = [f"{len(late)} clients did not finish"] if late else []
    failures = [task.exception() for task in done if not task.cancelled()]
    return problems + [f"a client failed: {failure!r}" for failure in failures if failure is not None]


async def compare_replicas(cluster: Cluster, collections: Sequence[str]) -> Verdict:
    """Check that the replicas converge; raises `SurveyFailed`."""
    endpoints = {node.id: node.endpoint for node in cluster.nodes.values()}
    by_node = await when_quiet(endpoints, collections, _QUIET_TIMEOUT_S)
    return replicas.check(by_node, nodes_min=min(2, len(endpoints)))
