"""Stores a restore point each second while something changes, and trims old ones.

Every node that leads a shard runs this. It sends nothing until one of its shards or the catalog has changed. Each round
tells all nodes which changes the new point covers. The node that took the last point is due first, so usually one node
takes them all.
"""

from __future__ import annotations

import asyncio
import hashlib
from collections.abc import Sequence
from typing import Final

from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.history import point_times
from themis_server.gateway.history.catalog_names import CatalogNames, encode_names, names_of
from themis_server.gateway.history.cuts import Cutter, retired_groups
from themis_server.gateway.history.points import RestorePoints
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.observability.log import get_logger
from themis_server.shard.protocol.snapshot_wire import ClockReading, EndRound, RoundTime
from themis_server.shard.replica import Replica
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import StorePoint, TrimPoints, encode_command
from themis_server.statemachine.history import restore_points
from themis_server.statemachine.history.restore_points import RestorePoint, label_key
from themis_server.statemachine.version import VERSION_MAX, to_unix_ms

EVERY_S: Final = 1.0
_IDLE_SHARE: Final = 0.5
_RETRY_SHARE: Final = 0.1
_YIELD_SHARE: Final = 0.25
"""Of the interval: how much later another node is due, and again if its rounds are slow."""
_RANKS: Final = 8
_FAILURES_MAX: Final = 5
_TRIM_EVERY_S: Final = 60.0
_LABEL_AGE_MAX_MS: Final = 2000
_TRIM_CHECKS_MAX: Final = 2000

_log = get_logger(__name__).limited(burst=1, interval_s=600.0)


class PointRecorder:
    """One node's part. Event loop only."""

    def __init__(
        self, shards: Shards, catalog: Catalog, points: RestorePoints, clock: Clock, every_s: float = EVERY_S
    ) -> None:
        self._routing = shards.routing
        self._rounds = shards.routing.local_host.point_rounds
        self._catalog = catalog
        self._points = points
        self._clock = clock
        self._every_s = every_s
        self._cutter = Cutter(shards)
        self._seen = -1, -1
        """The catalog's generation and the topology's epoch, as of which the following are."""
        self._names: CatalogNames = {}
        self._encoded = self._outline = b""
        self._lost_ms = 0
        """When this node last noticed that a collection was gone. No point without it may be labeled earlier."""
        self._stored_outline = b""
        self._stored_names = 0, b"", b""
        """The group, the key and the encoded form of the last catalog names that this node has stored."""
        self._stored_s = self._trim_at_s = 0.0
        self._failures = 0

    async def run(self) -> None:
        """Take points until canceled."""
        while True:
            await asyncio.sleep(await self._step())

    async def _step(self) -> float:
        """Do what is due, and return how long to wait."""
        now_s = asyncio.get_running_loop().time()
        if (early_s := self._rounds.stored_s + self._interval_s() - now_s) > 0:
            return max(early_s, _RETRY_SHARE * self._every_s / _RANKS)
        try:
            if now_s >= self._trim_at_s:
                self._trim_at_s = now_s + _TRIM_EVERY_S
                await self.trim()
            has_stored = await self.run_once()
        except ThemisServerError as error:
            self._failures = min(self._failures + 1, _FAILURES_MAX)
            if self._failures == _FAILURES_MAX:
                _log.info("history.point.delayed", why=error.detail)
            return max(self._cutter.pause_s, _RETRY_SHARE * self._every_s * (1 << self._failures - 1))
        self._failures = 0
        return self._cutter.pause_s if has_stored else _IDLE_SHARE * self._every_s

    def _interval_s(self) -> float:
        delays = float(not self._cutter.is_quick)
        if self._stored_s < self._rounds.stored_s:
            node = self._routing.topology.current.node(self._routing.me)
            delays += 1 + (0 if node is None else node.raft_id % _RANKS / _RANKS)
        return self._every_s * (1 + _YIELD_SHARE * delays)

    async def run_once(self) -> bool:
        """Store a point if this node knows of a change that none covers; return whether it did.

        Raises:
            ThemisServerError: a shard is unavailable, or a node was too slow.
        """
        points, owners = self._points, self._routing.topology.shard_map.ranges_since
        led = [one for one in self._led() if one.group in owners]
        if not led or not points.retention_ms or points.is_recovering():
            return False
        self._refresh_outline()
        is_covered = all([one.view.version == self._rounds.covered.get(one.group) for one in led])
        # A node whose catalog is stale must not take turns with the others forever.
        is_listed = self._outline in (self._rounds.outline, self._stored_outline)
        if is_covered and is_listed and not self._rounds.is_clock_set:
            return False
        outline, names = self._outline, self._encoded  # from before the cut, which thus has all rows of its loads

        async def store(point: RestorePoint, clocks: Sequence[ClockReading]) -> EndRound:
            now = point_times.present(clocks or [ClockReading(self._clock.unix_ms())])
            point = self._labeled(point, now)
            await self._store(min(led, key=lambda one: one.group), point, names)
            self._stored_outline = outline
            return EndRound(outline, replace(now, label_ms=point.time_ms))

        await self._cutter.cut(store)
        self._stored_s = asyncio.get_running_loop().time()
        return True

    def _led(self) -> list[Replica]:
        replicas = self._routing.replicas.by_shard.values()
        return [one for one in replicas if one.view.is_leader and one.view.rules >= rules.HISTORY]

    def _refresh_outline(self) -> None:
        catalog, topology = self._catalog, self._routing.topology.current
        if self._seen == (catalog.generation, topology.epoch):
            return
        self._seen = catalog.generation, topology.epoch
        if (names := names_of(catalog)) != self._names or not self._encoded:
            if any([number not in catalog.by_id for ids in self._names.values() for number in ids.values()]):
                self._lost_ms = self._clock.unix_ms()
            self._names, self._encoded = names, encode_names(names)
        self._outline = hashlib.blake2b(
            self._encoded + repr(retired_groups(topology)).encode(), digest_size=16
        ).digest()

    def _labeled(self, point: RestorePoint, now: RoundTime) -> RestorePoint:
        """Label a point with the time of its last write, within plausible bounds, to serve every later target."""
        now_ms = now.taken_ms
        written_ms = to_unix_ms(max([version for _, version in point.versions if version != VERSION_MAX], default=0))
        time_ms = min(max(written_ms, now_ms - _LABEL_AGE_MAX_MS, self._lost_ms), now_ms)
        return replace(point, time_ms=max(time_ms, now.label_ms), era=now.era)

    async def _store(self, replica: Replica, point: RestorePoint, names: bytes) -> None:
        key = label_key(point.time_ms, replica.view.version)
        group, names_key, known = self._stored_names
        is_stored = (group, known) == (replica.group, names) and key < names_key
        if not (is_stored and restore_points.load_catalog_names(replica.engine, group, names_key)):
            names_key = key
        encoded = restore_points.encode_point(replace(point, listing=names_key.hex()))
        await replica.propose(encode_command(StorePoint(key, encoded, names if names_key == key else b"")))
        self._stored_names = replica.group, names_key, names

    async def trim(self) -> None:
        """Delete the expired points of the shards led here, except the last: it serves until the next write."""
        expired = label_key(self._points.retention_clock.unix_ms() - self._points.retention_ms)
        for replica in self._led():
            found = restore_points.scan_points(replica.engine, replica.group, expired, _TRIM_CHECKS_MAX)
            points = [restore_points.decode_point(stored) for _, stored in found]
            # A slow clock makes points look old. Without them, an earlier one would serve for their times.
            if len(points) > 1 and points[0].rank == max([one.rank for one in points]):
                last_names = bytes.fromhex(points[0].listing)
                await replica.propose(encode_command(TrimPoints(found[1][0], last_names + b"\0")))
