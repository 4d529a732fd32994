"""Bounds what drops retain, in age and in bytes (docs/internals/retained-drops.md).

drops.room   a namespace and collection ids; returns why the node cannot keep them (both MessagePack)
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Sequence
from typing import Final

import msgspec

from themis_server.errors import ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.maintenance.history_retention import HistoryRetention
from themis_server.maintenance.history_shares import Holding, select_evictions
from themis_server.metadata.catalog.drops import Drop
from themis_server.observability.log import get_logger
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.storage import keys
from themis_server.storage.damage import DamageAlarm
from themis_server.storage.errors import EngineError
from themis_server.storage.table_files import TableFiles

ROOM: Final = "drops.room"
RECORD_BYTES_MAX: Final = 32 << 20
"""Of all records together, which every node holds in memory."""
_EVERY_S: Final = 1.0
_MEASURE_EVERY_S: Final = 60.0
_ASK_S: Final = 1.0
_YIELD_EVERY: Final = 200

_decode_request: Final = msgspec.msgpack.Decoder(tuple[str, list[int]]).decode
_decode_reason: Final = msgspec.msgpack.Decoder(str).decode
_log = get_logger(__name__).limited(burst=3, interval_s=600.0)


class DropRetention:
    """The controller purges by age. Any node does so for space, as its `HistoryRetention` decides. Event loop only."""

    def __init__(
        self,
        gateway: Gateway,
        calls: NodeCalls,
        history: HistoryRetention,
        table_files: Callable[[], TableFiles],
        damage: DamageAlarm,
    ) -> None:
        self._routing = gateway.routing
        self._membership = gateway.jobs.membership
        self._catalog = gateway.catalog_sync.catalog
        self._drops = gateway.drops
        self._calls = calls
        self._history = history
        self._points = gateway.restore_points
        self._table_files = table_files
        self._damage = damage
        self._seen_s: dict[str, float] = {}
        """When it first saw each record. After a clock was ahead, their times do not tell their age."""
        self._sizes: dict[tuple[str, int], int] = {}
        """By the key and the revision of a record."""
        self._measured = -1, 0.0
        """The topology's epoch and the time as of which they are."""
        gateway.drops.why_no_room, history.drops = self._why_no_room, self

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def room(_: Identity, payload: bytes) -> bytes:
            return msgspec.msgpack.encode(await self._why_not_here(*_decode_request(payload)))

        return {ROOM: room}

    async def _why_no_room(self, namespace: str, ids: Sequence[int]) -> str:
        me, payload = self._routing.me, msgspec.msgpack.encode((namespace, ids))
        others = [one for one in self._routing.topology.current.nodes if one.node_id != me]
        own, reasons = await asyncio.gather(
            self._why_not_here(namespace, ids),
            self._calls.read_each(others, ROOM, payload, _decode_reason, timeout_s=_ASK_S),
        )
        return own or next(filter(None, reasons.values()), "")

    async def _why_not_here(self, namespace: str, ids: Sequence[int]) -> str:
        try:
            size_bytes = await self._measure(ids, await asyncio.to_thread(self._table_files))
            if not size_bytes or self._damage.cause is None:  # a drop is a way to get rid of damaged files
                return await self._history.why_no_room(namespace, size_bytes)
        except EngineError as error:
            _log.info("drop.measure.failed", why=str(error))
        return f"the storage of {self._routing.me} is failing or damaged"

    async def _measure(self, ids: Iterable[int], files: TableFiles) -> int:
        """No statistic counts points and index entries, so they count by the files that hold nothing else."""
        size_bytes = 0
        for at, number in enumerate(ids, 1):
            for replica in list(self._routing.replicas.by_shard.values()):
                if (stats := replica.stats(number)).entities:
                    spans = keys.points_range(replica.group, number), keys.entries_range(replica.group, number)
                    size_bytes += max(stats.size_bytes, 0) + sum([files.bytes_within(*span) for span in spans])
            if at % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
        return size_bytes

    async def run(self) -> None:
        """Purge until canceled."""
        while True:
            await asyncio.sleep(_EVERY_S)
            try:
                await self.run_once()
            except ThemisServerError as error:  # it is due again at the next run
                _log.info("drop.purge.postponed", why=str(error))

    async def run_once(self) -> None:
        """Purge what has expired, and finish the drops whose nodes did not."""
        if self._membership.controller() == self._membership.me:
            await self._drops.purge(self._expired(), None)
            records = self._catalog.drops.by_key.values()
            if (excess := sum([one.size_bytes for one in records]) - RECORD_BYTES_MAX) > 0:
                await self._drops.purge(
                    select_evictions([_holding(one, one.size_bytes) for one in records], excess), None
                )
            await self._drops.hide(self._catalog.drops.by_key.values())

    async def evict(self, drops: Sequence[Drop], loss: str) -> None:
        """Purge drops for a reason. What fails is still among the holdings."""
        try:
            await self._drops.purge(drops, loss)
        except ThemisServerError as error:
            _log.info("drop.purge.postponed", why=error.detail)

    async def holdings(self) -> list[Holding[Drop]]:
        """Return the drops that retain something in this node's replicas, each with its bytes."""
        epoch, now_s = self._routing.topology.current.epoch, self._points.retention_clock.monotonic_s()
        if epoch != self._measured[0] or now_s >= self._measured[1] + _MEASURE_EVERY_S:
            self._sizes, self._measured = {}, (epoch, now_s)
        drops = {(key, one.revision): one for key, one in self._catalog.drops.by_key.items()}
        sizes = {key: self._sizes[key] for key in drops.keys() & self._sizes.keys()}
        if new := drops.keys() - sizes.keys():
            files = await asyncio.to_thread(self._table_files)
            sizes |= {key: await self._measure(drops[key].record.stored_ids(), files) for key in new}
        self._sizes = sizes
        return [_holding(drops[key], size_bytes) for key, size_bytes in sizes.items() if size_bytes]

    def _expired(self) -> list[Drop]:
        drops, clock, retention_ms = self._catalog.drops.by_key, self._points.retention_clock, self._points.retention_ms
        now_s = clock.monotonic_s()
        self._seen_s = {key: self._seen_s.get(key, now_s) for key in drops}
        oldest_ms = clock.unix_ms() - retention_ms
        return [
            one
            for key, one in drops.items()
            if one.record.time_ms <= oldest_ms or self._seen_s[key] + retention_ms / 1000 <= now_s
        ]


def _holding(drop: Drop, size_bytes: int) -> Holding[Drop]:
    return Holding(drop.record.namespace, drop.record.time_ms, size_bytes, drop)
