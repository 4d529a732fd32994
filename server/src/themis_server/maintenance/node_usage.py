"""Observes the cluster for automatic splitting. It reads only local statistics, so quiesced groups stay so.

node.usage   the `_Report` of a node (MessagePack; fields may be added, with defaults)
"""

from __future__ import annotations

import asyncio
import time
from collections import Counter, deque
from collections.abc import Callable, Iterable, Sequence
from typing import Final, NamedTuple

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.clock import Clock
from themis_server.errors import not_ready
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.gateway.routing.router import Router
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.rebalance.planner import Usage
from themis_server.metadata.rebalance.policy import NodeState, Observation
from themis_server.metadata.rebalance.tenants import Measurement
from themis_server.metadata.topology.model import Node
from themis_server.metadata.topology.transitions import may_hold_voters
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.portability import cpu_limit
from themis_server.shard.replica import Replica
from themis_server.storage import keys
from themis_server.storage.placement import slot_key, slot_of
from themis_server.storage.table_files import TableFiles
from themis_server.timeseries.rows import SERIES_MODEL

USAGE: Final = "node.usage"
SAMPLES: Final = 12
"""Per `cluster.split_after_s`."""
_HOT_KEYS: Final = 8
_YIELD_EVERY: Final = 500
_TIMEOUT_S: Final = 5.0


class _Sample(NamedTuple):
    at_s: float
    cpu_s: float
    routed: Counter[str]


class _ShardSize(msgspec.Struct, frozen=True):
    hashed: Usage
    slots: dict[int, Usage]


class _Report(msgspec.Struct, frozen=True):
    table_epoch: int
    led: dict[int, _ShardSize]
    cpu: float
    """0 until it has been measured for the whole period."""
    keys_per_s: dict[str, float]
    """What this node has routed, by shard id or slot key."""
    hot_keys_per_s: dict[str, float]
    free_bytes: int


class Disk(NamedTuple):
    """What a node knows of its disk."""

    free_bytes: Callable[[], int]
    table_files: Callable[[], TableFiles]


class NodeUsage:
    """Samples this node, and collects the reports of all. Event loop only."""

    def __init__(
        self, routing: Routing, router: Router, catalog: Catalog, calls: NodeCalls, disk: Disk, clock: Clock
    ) -> None:
        self._routing = routing
        self._router = router
        self._catalog = catalog
        self._calls = calls
        self._disk = disk
        self._now_s = clock.monotonic_s
        self._samples: deque[_Sample] = deque(maxlen=SAMPLES + 1)
        self._table_epoch = router.table_epoch

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def usage(_: Identity, __: bytes) -> bytes:
            return msgspec.msgpack.encode(await self._report())

        return {USAGE: usage}

    async def run(self, period_s: float) -> None:
        """Keep the samples of the last period, forever."""
        while True:
            self._drop_outdated()
            self._samples.append(_Sample(self._now_s(), time.process_time(), Counter(self._router.routed)))
            await asyncio.sleep(period_s / SAMPLES)

    def _drop_outdated(self) -> None:
        """Forget the load from before a move: it would call for the same move again."""
        if self._table_epoch != self._router.table_epoch or any(
            move.is_active for move in self._routing.topology.current.moves
        ):
            self._table_epoch = self._router.table_epoch
            self._samples.clear()

    async def observe(self, nodes: Sequence[Node]) -> Observation:
        """Return what some running nodes report; raises not_ready unless that covers every shard."""
        me, view = self._routing.me, self._routing.topology
        others = [node for node in nodes if node.node_id != me]
        decode = msgspec.msgpack.Decoder(_Report).decode
        responses = await self._calls.read_each(others, USAGE, b"", decode, timeout_s=_TIMEOUT_S)
        reports = {}
        for node_id, report in (responses | {me: await self._report()}).items():
            if report is None or report.table_epoch != view.table_epoch:
                raise not_ready(f"{node_id} has not reported its current usage")
            reports[node_id] = report
        sizes = {group: size for report in reports.values() for group, size in report.led.items()}
        shards = view.current.shards_in_service
        if missing := [shard.shard_id for shard in shards if shard.group not in sizes]:
            raise not_ready(f"no node has reported the size of {missing[0]}")
        routed = _summed([report.keys_per_s for report in reports.values()])
        hot = _summed([report.hot_keys_per_s for report in reports.values()])
        slots = set(self._catalog.ids.slots.values())
        stored = {slot: usage for size in sizes.values() for slot, usage in size.slots.items()}

        def load(name: str) -> Usage:
            return Usage(rate := round(routed.get(name, 0)), rate)

        return Observation(
            Measurement(
                {group: size.hashed for group, size in sizes.items()},
                {slot: stored.get(slot, Usage()) for slot in slots},
            ),
            Measurement(
                {shard.group: load(shard.shard_id) for shard in shards},
                {slot: load(uuid_from_bytes(slot_key(slot))) for slot in slots},
            ),
            max(hot.values(), default=0.0),
            {
                node.node_id: NodeState(list(report.led), report.cpu, report.free_bytes)
                for node in nodes
                if may_hold_voters(node) and (report := reports.get(node.node_id)) is not None
            },
        )

    async def _report(self) -> _Report:
        self._drop_outdated()
        cpu, rates, view = 0.0, dict[str, float](), self._routing.topology
        if len(self._samples) > 1:
            first, last = self._samples[0], self._samples[-1]
            elapsed_s = last.at_s - first.at_s
            rates = {name: count / elapsed_s for name, count in (last.routed - first.routed).items()}
            if len(self._samples) > SAMPLES:
                cores = min(cpu_limit(), 1.0)  # a running container can be resized
                cpu = (last.cpu_s - first.cpu_s) / elapsed_s / cores
        hashed = sum([rate for name, rate in rates.items() if name in view.groups])
        hot = {key: share * hashed for key, share in self._router.hot_keys(_HOT_KEYS).items()}
        table_epoch, led = view.table_epoch, {}
        has_series = any(one.prefix.model == SERIES_MODEL for one in self._catalog.by_id.values())
        files = await asyncio.to_thread(self._disk.table_files) if has_series else TableFiles(())
        for shard in view.current.shards_in_service:
            replica = self._routing.replicas.by_shard.get(shard.shard_id)
            if replica is not None and replica.view.is_leader:
                led[shard.group] = await self._size(replica, files)
        return _Report(table_epoch, led, cpu, rates, hot, self._disk.free_bytes())

    async def _size(self, replica: Replica, files: TableFiles) -> _ShardSize:
        """No statistic counts points, so they count by the files that hold nothing else."""
        totals: dict[int | None, Usage] = {}
        for at, collection in enumerate(list(self._catalog.by_id.values()), 1):
            stats = replica.stats(collection.id)
            if stats.entities:
                size, slot = max(stats.size_bytes, 0), slot_of(collection.id)
                if collection.prefix.model == SERIES_MODEL:
                    size += files.bytes_within(*keys.points_range(replica.group, collection.id))
                known = totals.get(slot, Usage())
                totals[slot] = Usage(known.amount + size, known.items + stats.entities)
            if at % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
        return _ShardSize(totals.get(None, Usage()), {slot: one for slot, one in totals.items() if slot is not None})


def _summed(parts: Iterable[dict[str, float]]) -> dict[str, float]:
    total: dict[str, float] = {}
    for part in parts:
        for name, rate in part.items():
            total[name] = total.get(name, 0.0) + rate
    return total
