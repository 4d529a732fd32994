"""Takes the cut of a restore point, the version of every shard at one moment, by a snapshot round that pins no view.

The round needs a moment at which all nodes hold their writes, and they may begin to hold in any order. The order is
chosen so that a slow node delays only its own writes. The nodes that were slow last time hold first, then the others
for a few milliseconds at most, and this node last (ADR 0080).
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from statistics import median_low
from typing import Final, TypeAlias

from msgspec.structs import replace

from themis_server.gateway.routing.rerouting import repeat_after_moves
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.snapshots.rounds import Round, notify, places_of_all
from themis_server.metadata.topology.model import Topology
from themis_server.shard.errors import Rejected
from themis_server.shard.proposals.write_hold import HOLD_MAX_S
from themis_server.shard.protocol.snapshot_wire import ClockReading, EndRound
from themis_server.statemachine.history.restore_points import RestorePoint
from themis_server.statemachine.version import VERSION_MAX

_LIMIT_MIN_MS: Final = 25
_LIMIT_MAX_MS: Final = round(HOLD_MAX_S * 1000)
_SLOW_FACTOR: Final = 4
"""A node is slow if it takes this many times as long as most, and as the least limit leaves time for."""


Store: TypeAlias = Callable[[RestorePoint, Sequence[ClockReading]], Awaitable[EndRound]]
"""Labels a point by the nodes' clocks, stores it, and returns what to tell them."""


def retired_groups(topology: Topology) -> list[int]:
    """Return the groups that take no more writes."""
    return sorted([*topology.deleted_shards, *[shard.group for shard in topology.shards if shard.retired]])


class Cutter:
    """Takes one cut at a time. Event loop only."""

    def __init__(self, shards: Shards) -> None:
        self._shards = shards
        self._leaders: tuple[Topology, Mapping[int, str]] | None = None
        """Those of the last round, if it succeeded."""
        self._latencies_s: dict[str, float] = {}
        self._limit_ms = _LIMIT_MIN_MS
        self.pause_s = 0.0
        """For how long after the last round some node refuses to hold."""

    @property
    def is_quick(self) -> bool:
        """Whether the least limit suffices for its rounds."""
        return self._limit_ms == _LIMIT_MIN_MS

    async def cut(self, store: Store | None = None) -> RestorePoint:
        """Return a point without label and names. One that is not to be stored holds writes as any snapshot does.

        Raises:
            ThemisServerError: `Rejected` if another attempt may succeed.
        """
        routing, known, self._leaders = self._shards.routing, self._leaders, None
        if known is None or known[0] is not routing.topology.current:
            known = await repeat_after_moves(self._find_leaders)
        topology, leaders = known
        current, end = Round(routing, leaders, topology, is_for_worker=True), EndRound()
        try:
            try:
                for limits_ms in [None] if store is None else self._turns(leaders):
                    await current.hold(limits_ms)
                captured, intents = await current.capture()
            except Rejected:
                self._limit_ms = min(2 * self._limit_ms, _LIMIT_MAX_MS)
                raise
            finally:
                self._latencies_s |= current.latencies_s
            self._leaders, self._limit_ms = known, max(self._limit_ms * 7 // 8, _LIMIT_MIN_MS)
            versions = {shard.group: shard.version for shard in captured}
            versions |= dict.fromkeys(retired_groups(topology), VERSION_MAX)
            committed = sorted([(one.group, one.version) for one in await current.committed(intents)])
            others = sorted({(one.group, one.version) for one in intents}.difference(committed), reverse=True)
            point = RestorePoint(0, tuple(sorted(versions.items())), tuple(committed), epoch=topology.tokens_since)
            point = replace(point, undecided=tuple(dict(others).items()))
            end = end if store is None else await store(point, current.clocks)
            return point
        finally:
            ended = await notify(routing, current.ref, end)
            self.pause_s = max([one.pause_ms for one in ended], default=0) / 1000

    async def _find_leaders(self) -> tuple[Topology, Mapping[int, str]]:
        routing = self._shards.routing
        return routing.topology.current, await self._shards.leaders(places_of_all(routing))

    def _turns(self, leaders: Mapping[int, str]) -> list[dict[str, int]]:
        """Return the nodes that begin to hold together, with their limits."""
        me = self._shards.routing.me
        if len(leaders) == 1:
            return [dict.fromkeys(leaders.values(), 0)]
        latencies_s = {node_id: self._latencies_s.get(node_id, 0.0) for node_id in leaders.values()}
        slow_s = max(_SLOW_FACTOR * median_low(latencies_s.values()), _LIMIT_MIN_MS / 1000 / _SLOW_FACTOR)
        turns: list[dict[str, int]] = [{}, {}, {}]
        for node_id, latency_s in latencies_s.items():
            turn = 2 if node_id == me else int(latency_s <= slow_s)
            turns[turn][node_id] = self._limit_ms if turn else _LIMIT_MAX_MS
        return [turn for turn in turns if turn]
