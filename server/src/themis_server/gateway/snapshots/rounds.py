"""One attempt to capture a consistent cut of all shards.

    Hold       every node that leads shards holds back new proposals. Let T be a moment when all have confirmed.
    Capture    each passes a read barrier, takes a storage view, and lets its proposals go.
    Settle     write intents whose commit record is in the view of their home shard become visible in their own.

Every write in a view was submitted before T: its node was still holding, and the view has no entry of a later leader.
Every write that anyone had seen by T was committed, so the barrier puts it into its shard's view. Hence if a write is
in the cut, so is everything that its client had written or read before, on any shard. Proposals in flight need no
draining, and no clock is trusted: a node whose hold has expired refuses to capture.

The steps of two-phase commit follow each other in the same way. So a cut with a commit record has all intents that it
covers, resolved or not; a cut with a resolved intent has the commit; and a record is gone only if no intent needs it.
A committed large intent is visible only to reads by key. Its shard refuses other reads of its collections.

A snapshot is read by the shard map that its round began with, so every view must own exactly the ranges of that map.
A round that a cutover overtakes is repeated. A source releases its ranges before the target takes a write to them, so
a cut in which the source still owns them lacks nothing.
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.gateway.routing.replica_selection import Placement, Routing
from themis_server.metadata.topology.model import Topology
from themis_server.shard.consistency.read_guard import SnapshotRef
from themis_server.shard.errors import Reason, Rejected, ResponseLost, unreachable
from themis_server.shard.proposals.write_hold import HOLD_MAX_S
from themis_server.shard.protocol.snapshot_wire import (
    ApplyIntents,
    Capture,
    CapturedShard,
    ClockReading,
    FindCommitted,
    Hold,
    OpenIntent,
    SnapshotResult,
    SnapshotStep,
)
from themis_server.shard.protocol.wire import Failure, ShardRequest
from themis_server.storage.ownership import FIRST_EPOCH

_ID_BYTES: Final = 16
_CALL_S: Final = 5.0


class Round:
    """The steps of one snapshot, on the nodes that were found to lead the shards."""

    def __init__(
        self, routing: Routing, leaders: Mapping[int, str], topology: Topology, *, is_for_worker: bool = False
    ) -> None:
        """`leaders` has the node of every group that has or had keys in `topology`."""
        self._ranges_since = {shard.group: shard.ranges_since for shard in topology.shards}
        self._routing = routing
        self._is_for_worker = is_for_worker
        self.ref = SnapshotRef(secrets.token_bytes(_ID_BYTES), dict(leaders), topology.tokens_since)
        self._groups: dict[str, list[int]] = {}
        for group, node_id in leaders.items():
            self._groups.setdefault(node_id, []).append(group)
        self.origins = 0
        """How many nodes take snapshots at present; 0 until the holds are confirmed."""
        self.latencies_s: dict[str, float] = {}
        """How long each node took to confirm its hold."""
        self.clocks: list[ClockReading] = []
        """Those of the nodes, at their captures."""

    async def hold(self, limits_ms: Mapping[str, int] | None = None) -> None:
        """Make all nodes hold writes; for a restore point, only those with a `Hold.limit_ms`. Raises as `capture`."""
        me, limits = self._routing.me, dict.fromkeys(self._groups) if limits_ms is None else limits_ms
        holds = {node: Hold(me, tuple(self._groups[node]), self._is_for_worker, limits[node]) for node in limits}
        self.origins = max([held.origins for held in await self._call_all(holds, HOLD_MAX_S)], default=0)

    async def capture(self) -> tuple[list[CapturedShard], list[OpenIntent]]:
        """Capture the views, once all nodes hold; return their shards, and the write intents that are open in them.

        Raises:
            ThemisServerError: `Rejected` if another round may succeed.
        """
        captured = await self._call_all(dict.fromkeys(self._groups, Capture()), _CALL_S)
        self.clocks = [result.clock for result in captured if result.clock is not None]
        shards = [shard for result in captured for shard in result.shards]
        if any([shard.ranges_since != self._ranges_since[shard.group] for shard in shards]):
            raise Rejected(Reason.STALE_EPOCH, "key ranges are being handed over between shards")
        # A shard is deleted only once it has no commit record.
        intents = [intent for result in captured for intent in result.intents]
        return shards, [one for one in intents if one.is_applying or one.home in self.ref.nodes]

    async def committed(self, intents: Sequence[OpenIntent]) -> list[OpenIntent]:
        """Return the committed ones of the captured intents. Raises as `capture`."""
        at_home = self._by_node([one for one in intents if not one.is_applying], lambda intent: intent.home)
        found = await self._call_all({node_id: FindCommitted(some) for node_id, some in at_home.items()}, _CALL_S)
        return [one for one in intents if one.is_applying] + [one for result in found for one in result.intents]

    async def settle(self, intents: Sequence[OpenIntent]) -> frozenset[int]:
        """Make the committed ones of the captured intents visible; return `Snapshot.unsettled`. Raises as `capture`."""
        by_node = self._by_node(await self.committed(intents), lambda intent: intent.group)
        applied = await self._call_all({node_id: ApplyIntents(some) for node_id, some in by_node.items()}, _CALL_S)
        return frozenset([number for result in applied for number in result.unsettled])

    def _by_node(
        self, intents: Iterable[OpenIntent], group_of: Callable[[OpenIntent], int]
    ) -> dict[str, tuple[OpenIntent, ...]]:
        found: dict[str, list[OpenIntent]] = {}
        for intent in intents:
            found.setdefault(self.ref.nodes[group_of(intent)], []).append(intent)
        return {node_id: tuple(some) for node_id, some in found.items()}

    async def _call_all(self, steps: Mapping[str, SnapshotStep], timeout_s: float) -> list[SnapshotResult]:
        """Call nodes concurrently. The first failure ends the wait, because the others are holding writes."""
        if len(steps) == 1:  # without a task, a single node does not hold any write at all
            return [await self._call(node_id, step, timeout_s) for node_id, step in steps.items()]
        calls = [asyncio.ensure_future(self._call(node_id, step, timeout_s)) for node_id, step in steps.items()]
        try:
            return await asyncio.gather(*calls)
        finally:
            for call in calls:
                call.cancel()

    async def _call(self, node_id: str, step: SnapshotStep, timeout_s: float) -> SnapshotResult:
        now_s = asyncio.get_running_loop().time
        began_s = now_s()
        try:
            return await run_step(self._routing, self.ref, node_id, step, timeout_s)
        finally:
            self.latencies_s.setdefault(node_id, now_s() - began_s)


def places_of_all(routing: Routing) -> list[Placement]:
    """Return the shards of a cut. One that has given all its keys away still has change events and commit records."""
    topology, shard_map = routing.topology.current, routing.topology.shard_map
    return [
        routing.placement(shard.shard_id)
        for shard in topology.shards
        if shard.shard_id in shard_map.groups or shard.ranges_since > FIRST_EPOCH
    ]


async def run_step(
    routing: Routing, ref: SnapshotRef, node_id: str, step: SnapshotStep, timeout_s: float = _CALL_S
) -> SnapshotResult:
    """Run a step of a snapshot on a node; raises `ThemisServerError`."""
    host = routing.host(node_id)
    if host is None:
        raise unreachable(node_id, "its address is not known")
    request = ShardRequest(ref.table_epoch, int(timeout_s * 1000), (step,), snapshot=ref.id)
    try:
        (result,) = await host.snapshot(request)
    except ResponseLost as lost:
        raise Rejected(Reason.UNREACHABLE, str(lost)) from lost
    if isinstance(result, Failure):
        raise result.error()
    return result


async def notify(routing: Routing, ref: SnapshotRef, step: SnapshotStep) -> list[SnapshotResult]:
    """Renew or release on every node. Failures are harmless: a view expires, and a read reports its loss."""
    results = []

    async def send(node_id: str) -> None:
        with suppress(ThemisServerError):
            results.append(await run_step(routing, ref, node_id, step))

    await asyncio.gather(*map(send, sorted(set(ref.nodes.values()))))
    return results
