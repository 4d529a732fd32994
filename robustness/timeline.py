"""The timeline of a run: faults, leaders and notes, on the same clock as the history."""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Mapping
from typing import Final

import msgspec

from robustness.cluster import Cluster
from robustness.history import now

_SAMPLE_S: Final = 0.5


class FaultInterval(msgspec.Struct):
    """A fault from its injection until it is fully reverted; reverting began at `healed`. All in ns."""

    name: str
    begun: int
    healed: int
    ended: int
    notes: list[str] = []


class Sample(msgspec.Struct, frozen=True):
    """The shard leaders at one time, as one node saw them."""

    at: int
    leaders: Mapping[str, str | None]


class Timeline(msgspec.Struct):
    """The events of a run other than its operations."""

    begun: int
    bands: list[FaultInterval] = []
    samples: list[Sample] = []

    def changes(self) -> dict[str, list[tuple[int, str | None]]]:
        """Return, by shard, when each new leader was first seen."""
        found: dict[str, list[tuple[int, str | None]]] = {}
        for sample in self.samples:
            for shard, leader in sample.leaders.items():
                seen = found.setdefault(shard, [])
                if not seen or seen[-1][1] != leader:
                    seen.append((sample.at, leader))
        return found


async def watch(cluster: Cluster, timeline: Timeline) -> None:
    """Sample the leaders until cancelled. If a node does not respond, the next sample uses another."""
    turn = 0
    names = list(cluster.nodes)
    with contextlib.suppress(asyncio.CancelledError):
        while True:
            order = names[turn:] + names[:turn]
            leaders = await asyncio.to_thread(cluster.leaders, order)
            if leaders:
                timeline.samples.append(Sample(now(), leaders))
            turn = (turn + 1) % len(names)
            await asyncio.sleep(_SAMPLE_S)
