"""Measures time series points for a plan. No statistic counts them, so the leader of each shard scans them.

node.points   the bytes of the points of some collections in one shard; null while the scan goes on
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Final, NamedTuple

import msgspec

from themis_server.errors import not_ready
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.metadata.topology.model import shard_id
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.shard.reads import point_sizes
from themis_server.storage.engine import ReadView
from themis_server.storage.errors import EngineError

POINTS: Final = "node.points"
_WAIT_S: Final = 8.0
_SLOW_S: Final = 1.0
_KEPT_S: Final = 600.0
"""The result of a slow scan is kept for the retry of a request that could not wait for all shards."""


class PointScan(NamedTuple):
    """What to measure, and under which token table."""

    group: int
    collections: tuple[int, ...]
    table_epoch: int


class PointUsage:
    """Scans points here, and asks other nodes to. Event loop only."""

    def __init__(self, routing: Routing, calls: NodeCalls, take_view: Callable[[], ReadView]) -> None:
        self._routing = routing
        self._calls = calls
        self._take_view = take_view
        self._scans: dict[PointScan, asyncio.Task[list[int]]] = {}
        self._turn = asyncio.Lock()

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def points(_: Identity, payload: bytes) -> bytes:
            return msgspec.msgpack.encode(await self._local(msgspec.msgpack.decode(payload, type=PointScan)))

        return {POINTS: points}

    async def sizes(self, node_id: str, scan: PointScan) -> list[int]:
        """Return the bytes of each collection's points in a node's replica; raises not_ready if that takes long."""
        node = self._routing.topology.current.node(node_id)
        if node is None:
            raise not_ready(f"{node_id} has left the cluster; retry")
        if node_id == self._routing.me:
            sizes = await self._local(scan)
        else:
            answer = await self._calls.read(node, POINTS, msgspec.msgpack.encode(scan), timeout_s=2 * _WAIT_S)
            sizes = msgspec.msgpack.decode(answer, type=list[int] | None)
        if sizes is None:
            raise not_ready(f"the points of {shard_id(scan.group)} are still being measured; retry in a minute")
        return sizes

    async def _local(self, scan: PointScan) -> list[int] | None:
        if scan not in self._scans:
            self._scans[scan] = asyncio.create_task(self._measure(scan), name="point-usage")
        done, _ = await asyncio.wait([self._scans[scan]], timeout=_WAIT_S)
        return done.pop().result() if done else None

    async def _measure(self, scan: PointScan) -> list[int]:
        loop = asyncio.get_running_loop()
        began_s, kept_s = loop.time(), 0.0
        try:
            async with self._turn:
                sizes = await asyncio.to_thread(self._read, scan)
            kept_s = _KEPT_S if loop.time() - began_s > _SLOW_S else 0.0
        except EngineError as error:
            raise not_ready(f"the points of {shard_id(scan.group)} cannot be read: {error}") from error
        finally:
            loop.call_later(kept_s, self._scans.pop, scan)
        return sizes

    def _read(self, scan: PointScan) -> list[int]:
        view = self._take_view()
        try:
            return [point_sizes.measure(view, scan.group, collection)[0] for collection in scan.collections]
        finally:
            view.release()
