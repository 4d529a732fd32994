"""Measures the shards for a plan: their size, and the requests that the nodes have routed to them.

node.load   the keys that this node routed to each shard and slot in the last five minutes
"""

from __future__ import annotations

import asyncio
from collections import Counter, deque
from typing import Final

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.operations import Shards
from themis_server.maintenance.point_usage import PointScan, PointUsage
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.rebalance.planner import Usage
from themis_server.metadata.rebalance.tenants import Measurement
from themis_server.metadata.topology.model import Topology
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.protocol.wire import COLLECTIONS_MAX
from themis_server.storage.placement import slot_key, slot_of
from themis_server.timeseries.rows import SERIES_MODEL

LOAD: Final = "node.load"
_SAMPLE_EVERY_S: Final = 10.0
_SAMPLES: Final = 30
_ITEM_BYTES: Final = 1024
"""So many bytes of points count as one item."""


class UsageMeter:
    """Measures size and load. Event loop only."""

    def __init__(
        self,
        shards: Shards,
        router: Router,
        catalog: Catalog,
        health: ClusterHealth,
        calls: NodeCalls,
        points: PointUsage,
    ) -> None:
        self._shards = shards
        self._router = router
        self._catalog = catalog
        self._health = health
        self._calls = calls
        self._points = points
        self._samples: deque[Counter[str]] = deque([Counter()], _SAMPLES)
        self._table_epoch = router.table_epoch

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def load(_: Identity, __: bytes) -> bytes:
            return msgspec.msgpack.encode(self._recent())

        return {LOAD: load, **self._points.handlers()}

    async def run(self) -> None:
        """Sample the router's counters, forever."""
        while True:
            await asyncio.sleep(_SAMPLE_EVERY_S)
            self._drop_outdated()
            self._samples.append(Counter(self._router.routed))

    def _drop_outdated(self) -> None:
        """Forget the requests from before a move: they would call for the same move again."""
        if self._table_epoch != self._router.table_epoch:
            self._table_epoch = self._router.table_epoch
            self._samples = deque([Counter(self._router.routed)], _SAMPLES)

    def _recent(self) -> dict[str, int]:
        self._drop_outdated()
        return dict(Counter(self._router.routed) - self._samples[0])

    async def slots(self) -> set[int]:
        """Return the slots that have a namespace; raises if the metadata is unavailable."""
        await self._catalog.confirm_all()
        return set(self._catalog.ids.slots.values())

    async def sizes(self, only_slot: int | None = None) -> Measurement:
        """Return the size of entities and points; raises if a shard that has some cannot be read."""
        hashed, slots = dict[int, Usage](), dict.fromkeys(await self.slots(), Usage())
        shard_map, by_shard = self._shards.routing.topology.shard_map, dict[str, list[int]]()
        for number in self._catalog.by_id:
            if only_slot in (slot := slot_of(number), None):
                by_shard.setdefault("" if slot is None else shard_map.owner(slot_key(slot)), []).append(number)

        def add(group: int, number: int, size: int, items: int) -> None:
            totals, key = (hashed, group) if (slot := slot_of(number)) is None else (slots, slot)
            known = totals.get(key, Usage())
            totals[key] = Usage(known.amount + size, known.items + items)

        async def add_points(node_id: str, group: int, numbers: list[int]) -> None:
            sizes = await self._points.sizes(node_id, PointScan(group, tuple(numbers), shard_map.epoch))
            for number, size in zip(numbers, sizes, strict=True):
                add(group, number, size, size // _ITEM_BYTES)

        series = {one.id for one in self._catalog.by_id.values() if one.prefix.model == SERIES_MODEL}
        with_points: dict[tuple[str, int], list[int]] = {}
        for ids in by_shard.values():
            for start in range(0, len(ids), COLLECTIONS_MAX):
                part = ids[start : start + COLLECTIONS_MAX]
                for job, counted in self._shards.responses(await self._shards.count(part, STRONG)):
                    for number, count, size in zip(part, counted.counts, counted.sizes or [0] * len(part), strict=True):
                        add(job.place.group, number, size or 0, count)
                        if count and number in series:
                            with_points.setdefault((job.node_id, job.place.group), []).append(number)
        await asyncio.gather(*[add_points(*leader, numbers) for leader, numbers in with_points.items()])
        return Measurement(hashed, slots)

    async def loads(self, topology: Topology) -> Measurement:
        """Return the recently requested keys; raises node_unreachable if a running node does not respond."""
        me = self._shards.routing.me
        others = [
            node for node in topology.nodes if node.node_id != me and self._health.health(node.node_id).health != "down"
        ]
        responses = await self._calls.read_each(others, LOAD, b"", msgspec.msgpack.Decoder(dict[str, int]).decode)
        total = Counter(self._recent())
        for node_id, counts in responses.items():
            if counts is None:
                raise ThemisServerError(
                    ErrorCode.NODE_UNREACHABLE, f"{node_id} did not report its load", retry_after_s=1
                )
            total.update(counts)
        keys = {slot: uuid_from_bytes(slot_key(slot)) for slot in await self.slots()}
        return Measurement(
            {shard.group: Usage(total[shard.shard_id], total[shard.shard_id]) for shard in topology.shards},
            {slot: Usage(total[key], total[key]) for slot, key in keys.items()},
        )
