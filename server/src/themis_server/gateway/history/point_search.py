"""Searches the stored restore points of all shards, for the last one before a time or a write.

Points are stored by label, so one seek in each shard finds a point of the present era. For any other, all are read.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Mapping
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.history import point_times
from themis_server.gateway.history.point_times import Labeled
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.gateway.snapshots.rounds import run_step
from themis_server.shard.consistency.read_guard import SnapshotRef
from themis_server.shard.protocol.snapshot_wire import (
    ClockReading,
    PointStep,
    ReadCatalogNames,
    ReadPoints,
    RoundTime,
    SnapshotResult,
)
from themis_server.statemachine.history.restore_points import CLOCK_STEP_MS, RestorePoint, decode_point, label_key

_PAGE: Final = 500

_Found = tuple[RestorePoint, int]
"""A point, and the group that stores it."""


async def ask(routing: Routing, node_id: str, step: PointStep) -> SnapshotResult:
    """Run a step on the leader of its group; raises `ThemisServerError`."""
    return await run_step(routing, SnapshotRef(b"", {}, routing.topology.table_epoch), node_id, step)


class PointSearch:
    """One search, for a time or else for the `first` version of a write in each of its shards."""

    def __init__(
        self, routing: Routing, leaders: Mapping[int, str], time_ms: int, first: Mapping[int, int], now_ms: int
    ) -> None:
        self._routing = routing
        self._leaders = leaders
        self._time_ms = time_ms
        self._first = first
        self._own_clock = ClockReading(now_ms)
        self._clocks: dict[str, ClockReading] = {}

    async def run(self) -> tuple[RestorePoint, bytes] | None:
        """Return the point with its catalog names.

        Raises:
            ThemisServerError: history_unavailable if the clocks leave the point in doubt; `Rejected`.
        """
        candidates = filter(None, await asyncio.gather(*map(self._last_by_label, self._leaders)))
        found = max(candidates, key=lambda one: (one[0].time_ms, one[0].rank), default=None)
        now = point_times.present(list(self._clocks.values()) or [self._own_clock])
        if found is None or found[0].era != now.era:
            found = await self._last_by_version(now)
        if found is None:
            return None
        point, group = found
        rows = (await self._ask(ReadCatalogNames(group, bytes.fromhex(point.listing)))).rows
        return (point, rows[0][1]) if rows else None

    async def _last_by_label(self, group: int) -> _Found | None:
        start, limit = (b"", _PAGE) if self._first else (label_key(self._time_ms), 1)
        async for _, point in self._points(group, start, limit):
            if self._precedes_write(point):
                return point, group
        return None

    async def _last_by_version(self, now: RoundTime) -> _Found | None:
        points, preceding = [], set()
        for group in self._leaders:
            async for key, point in self._points(group, b"", _PAGE):
                points.append(Labeled(point.rank, point.time_ms, point.era, group, key))
                if self._precedes_write(point):
                    preceding.add(point.rank)
        for (rank, _, _, group, key), earliest_ms, latest_ms in reversed(point_times.dated(points, now)):
            if rank in preceding if self._first else earliest_ms <= self._time_ms:
                if not self._first and latest_ms > self._time_ms + CLOCK_STEP_MS:
                    raise _in_doubt(now)
                rows = dict((await self._ask(ReadPoints(group, key, 1))).rows)
                time_ms = int(min(latest_ms, self._time_ms))
                return (replace(decode_point(rows[key]), time_ms=time_ms), group) if key in rows else None
        return None

    def _precedes_write(self, point: RestorePoint) -> bool:
        return all([version < self._first[shard] for shard, version in point.versions if shard in self._first])

    async def _points(self, group: int, start: bytes, limit: int) -> AsyncIterator[tuple[bytes, RestorePoint]]:
        while rows := (await self._ask(ReadPoints(group, start, limit))).rows:
            for key, stored in rows:
                yield key, decode_point(stored)
            start = rows[-1][0] + b"\0"
            await asyncio.sleep(0)

    async def _ask(self, step: PointStep) -> SnapshotResult:
        result = await ask(self._routing, node_id := self._leaders[step.group], step)
        if result.clock is not None:
            self._clocks.setdefault(node_id, result.clock)
        return result


def _in_doubt(now: RoundTime) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.HISTORY_UNAVAILABLE,
        "a node's clock has been set, so the history cannot tell which writes were made before that time; choose a "
        f"time within the last {(now.taken_ms - now.era.began_ms) // 1000:,} s, or go to the moment before a write, "
        "with --before and its id from `history list`",
    )
