"""Bounds the history in age and in bytes (docs/internals/history.md).

Expired segments are deleted whole. To free space, extents are deleted from the namespace that holds the most. Whole
segments are deleted for space only if the disk needs more than that, or under rules 6, which have no extents.
A retained drop is treated like an extent, but is purged first when the disk is short.
"""

from __future__ import annotations

import asyncio
import math
import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Final, Protocol, TypeAlias

from themis_server.clock import RetentionClock
from themis_server.config import History
from themis_server.errors import ThemisServerError
from themis_server.gateway.shards.operations import Shards
from themis_server.maintenance.history_shares import Holding, select_evictions
from themis_server.metadata.catalog.drops import Drop
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.shard.replica import Replica
from themis_server.statemachine import rules, version
from themis_server.statemachine.commands.history import (
    EXTENTS_MAX,
    CloseExtents,
    CloseSegment,
    ExtentId,
    HistoryCommand,
    TrimExtents,
    TrimHistory,
)
from themis_server.statemachine.history import history_format
from themis_server.statemachine.history.history_format import Extent, Segment
from themis_server.storage.errors import EngineError
from themis_server.storage.space import DiskSpace

_EVERY_S: Final = 1.0
_STEPS: Final = 16
"""A segment is closed at this fraction of the retention, and an extent at this fraction of the limit."""
_DISK_SHARE: Final = 10
_RECLAIM_S: Final = 10.0
"""The time that a compaction gets to free the space of a trim, before a filling disk causes another."""
_WAIT_S: Final = 5.0

_log = get_logger(__name__).limited(burst=3, interval_s=600.0)

_Segments: TypeAlias = Mapping[int, Sequence[Segment]]
"""By group, oldest first."""
_Commands: TypeAlias = list[tuple[int, HistoryCommand]]
_Placed: TypeAlias = tuple[int, Extent]
"""An extent with its group."""


class HeldDrops(Protocol):
    """What drops retain in this node's replicas."""

    async def holdings(self) -> list[Holding[Drop]]:
        """Return each drop that retains something here."""
        ...

    async def evict(self, drops: Sequence[Drop], loss: str) -> None:
        """Purge drops for a reason. What fails is still among the holdings."""
        ...


class HistoryRetention:
    """Trims by age the shards that this node leads, and for space all that it has. Event loop only."""

    def __init__(
        self,
        shards: Shards,
        settings: History,
        space: DiskSpace,
        clock: RetentionClock,
        namespace_of: Callable[[int], str],
    ) -> None:
        self._shards = shards
        self._settings = settings
        self._space = space
        self._clock = clock
        self._namespace_of = namespace_of
        self._opened_s: dict[tuple[int, int], float] = {}
        """When it first saw each open segment. After a clock was ahead, versions do not tell their age."""
        self._reclaimed_s = -math.inf
        self._examined_bytes = 0
        """The size of all extents when it last looked for large ones."""
        self.drops: HeldDrops | None = None
        self.size_bytes = 0
        self.reach_s = 0.0
        """The age of the oldest write from which on the history of this node's replicas is complete."""

    async def run(self) -> None:
        """Trim until canceled."""
        while True:
            await asyncio.sleep(_EVERY_S)
            try:
                await self.run_once()
            except EngineError as error:  # the engine has reported it, and is being reopened or repaired
                _log.info("history.trim.postponed", why=str(error))

    async def run_once(self) -> None:
        """Close and delete what is due. What fails is due again at a later run."""
        drops = [] if self.drops is None else await self.drops.holdings()
        (replicas, segments), now_ms = self._segments(), self._clock.unix_ms()
        self._measure(replicas, segments, now_ms)
        self.size_bytes += (drop_bytes := sum([one.size_bytes for one in drops]))
        lacking, bytes_max = self._lacking_bytes(), self._bytes_max()
        evicted, loss = select_evictions(drops, lacking), "a disk was nearly full"
        if evicted:
            lacking, drops = max(lacking - drop_bytes, 0), []

        undivided = {one.group: segments[one.group] for one in replicas if one.view.rules < rules.HISTORY_EXTENTS}
        extent_bytes = sum([segment.extent_bytes for some in segments.values() for segment in some])
        if lacking > extent_bytes:
            commands = _segment_closes(segments, 0, now_ms) + _oldest_segments(segments, lacking - extent_bytes)
        else:
            commands = _segment_closes(undivided, bytes_max, now_ms)
            commands += _oldest_segments(undivided, _size(undivided) - bytes_max)
        commands += self._expiries({one.group: segments[one.group] for one in replicas if one.view.is_leader}, now_ms)

        excess = max(_excess(segments, drops, bytes_max), lacking)
        self._examined_bytes = min(self._examined_bytes, extent_bytes)
        if excess > 0 or (extent_bytes - self._examined_bytes) * 2 * _STEPS > bytes_max:
            self._examined_bytes = extent_bytes
            holdings = await self._holdings(replicas, segments)
            candidates: list[Holding[_Placed | Drop]] = [*holdings, *drops]
            chosen = select_evictions(candidates, excess)
            commands += _extent_closes(holdings, bytes_max)
            commands += _in_commands(TrimExtents, [one for one in chosen if not isinstance(one, Drop)])
            if not evicted:
                evicted, loss = [one for one in chosen if isinstance(one, Drop)], "the history was full"
        for result in await self._shards.transact(commands, _WAIT_S) if commands else ():
            if isinstance(result, ThemisServerError):
                _log.info("history.trim.postponed", why=result.detail)
        if evicted and self.drops is not None:
            await self.drops.evict(evicted, loss)

    async def why_no_room(self, namespace: str, size_bytes: int) -> str:
        """Return why a drop of a size would be evicted here at once; "" if it would stay."""
        if not size_bytes:
            return ""
        if self._space.is_low() or self._space.free_bytes < 2 * self._space.reserve_bytes:
            return f"the disk of {self._shards.routing.me} is nearly full"
        new = Holding(namespace, sys.maxsize, size_bytes, None)
        drops = [*([] if self.drops is None else await self.drops.holdings()), new]
        (replicas, segments), bytes_max = self._segments(), self._bytes_max()
        excess = _excess(segments, drops, bytes_max)
        if excess and None in select_evictions([*await self._holdings(replicas, segments), *drops], excess):
            return f"it is too large for its share of the history (history.bytes_max is {bytes_max:,})"
        return ""

    def _segments(self) -> tuple[list[Replica], _Segments]:
        replicas = list(self._shards.routing.replicas.by_shard.values())
        return replicas, {one.group: history_format.load_segments(one.engine, one.group) for one in replicas}

    def _bytes_max(self) -> int:
        return self._settings.bytes_max or self._space.size_bytes // _DISK_SHARE

    def report(self, instruments: Instruments) -> None:
        """Update the metrics."""
        instruments.history_bytes.set(self.size_bytes)
        instruments.history_reach.set(self.reach_s)

    def _measure(self, replicas: Sequence[Replica], segments: _Segments, now_ms: int) -> None:
        self.size_bytes = _size(segments)
        horizons = [history_format.load_directory(one.engine, one.group).horizon for one in replicas]
        horizons += [last for one in replicas for last in history_format.load_trimmed(one.engine, one.group).values()]
        oldest = max(horizons, default=0) or min([some[0].first for some in segments.values() if some], default=0)
        self.reach_s = max(now_ms - version.to_unix_ms(oldest), 0) / 1000 if oldest else 0.0

    def _lacking_bytes(self) -> int:
        """Return how much the history must give up because the disk is about to refuse writes."""
        space, now_s = self._space, self._clock.monotonic_s()
        is_low, lacking = space.is_low(), 2 * space.reserve_bytes - space.free_bytes
        if not self.size_bytes or lacking <= 0 or not (is_low or now_s >= self._reclaimed_s + _RECLAIM_S):
            return 0
        self._reclaimed_s = now_s
        _log.warning("history.trimmed_for_space", free_bytes=space.free_bytes, history_bytes=self.size_bytes)
        return max(lacking, 2 * self.size_bytes) if is_low else lacking

    def _expiries(self, led: _Segments, now_ms: int) -> _Commands:
        opened, retention_s, now_s = _open_segments(led), self._settings.retention_s, self._clock.monotonic_s()
        seen = [(group, segment.number) for group, segment in opened.items()]
        self._opened_s = {one: self._opened_s.get(one, now_s) for one in seen}
        commands: _Commands = []
        for group, segment in opened.items():
            age_s = max(
                now_s - self._opened_s[group, segment.number], (now_ms - version.to_unix_ms(segment.first)) / 1000
            )
            # A doubting clock would date new records before its gap, and so have them trimmed when it jumps.
            if age_s >= retention_s / _STEPS and not self._clock.is_doubting:
                commands.append((group, _close(segment, now_ms)))
        for group, some in led.items():
            if expired := [one.number for one in some if 0 < one.closed_ms <= now_ms - retention_s * 1000]:
                commands.append((group, TrimHistory(max(expired))))
        return commands

    async def _holdings(self, replicas: Sequence[Replica], segments: _Segments) -> list[Holding[_Placed]]:
        holdings = []
        for replica in replicas:
            for segment in segments[replica.group]:
                for extent in history_format.load_extents(replica.engine, replica.group, segment.number):
                    namespace, time_ms = self._namespace_of(extent.collection), version.to_unix_ms(extent.last)
                    extent.is_closed |= bool(segment.closed_ms)
                    holdings.append(Holding(namespace, time_ms, extent.size_bytes, (replica.group, extent)))
                await asyncio.sleep(0)
        return holdings


def _excess(segments: _Segments, drops: Iterable[Holding[object]], bytes_max: int) -> int:
    """Return how many bytes of extents and drops have to go."""
    extent_bytes = sum([segment.extent_bytes for some in segments.values() for segment in some])
    # What is outside the extents only expires, and must not crowd them out.
    other_bytes = min(_size(segments) - extent_bytes, bytes_max // 2)
    excess = extent_bytes + sum([one.size_bytes for one in drops]) + other_bytes - bytes_max
    # Trimming a little more spares the next runs their look at every extent.
    return excess + bytes_max // (4 * _STEPS) if excess > 0 else 0


def _extent_closes(holdings: Sequence[Holding[_Placed]], bytes_max: int) -> _Commands:
    """Close together the open extents of each namespace that has much in them."""
    opened: dict[str, list[_Placed]] = {}
    for holding in holdings:
        if not holding.item[1].is_closed:
            opened.setdefault(holding.namespace, []).append(holding.item)
    large = [some for some in opened.values() if sum([one.size_bytes for _, one in some]) * _STEPS > bytes_max]
    return _in_commands(CloseExtents, [one for some in large for one in some])


def _size(segments: _Segments) -> int:
    return sum([segment.size_bytes for some in segments.values() for segment in some])


def _open_segments(segments: _Segments) -> dict[int, Segment]:
    return {group: some[-1] for group, some in segments.items() if some and not some[-1].closed_ms}


def _close(segment: Segment, now_ms: int) -> CloseSegment:
    return CloseSegment(segment.number, min(now_ms, version.to_unix_ms(segment.last)))


def _segment_closes(segments: _Segments, bytes_max: int, now_ms: int) -> _Commands:
    """For space all are closed together, so that all shards reach back equally far."""
    opened = _open_segments(segments)
    is_full = sum([segment.size_bytes for segment in opened.values()]) * _STEPS > bytes_max
    return [(group, _close(segment, now_ms)) for group, segment in opened.items() if is_full]


def _oldest_segments(segments: _Segments, excess: int) -> _Commands:
    """Return the trims of closed segments that free so many bytes outside extents."""
    closed = [(one.closed_ms, group, one.number, one) for group, some in segments.items() for one in some]
    due: dict[int, int] = {}
    for closed_ms, group, number, segment in sorted(closed):
        if closed_ms and excess > 0:
            due[group] = max(number, due.get(group, 0))
            excess -= segment.size_bytes - segment.extent_bytes
    return [(group, TrimHistory(number)) for group, number in due.items()]


def _in_commands(kind: type[CloseExtents | TrimExtents], extents: Iterable[_Placed]) -> _Commands:
    by_group: dict[int, list[ExtentId]] = {}
    for group, extent in extents:
        by_group.setdefault(group, []).append(extent.id)
    return [
        (group, kind(tuple(ids[at : at + EXTENTS_MAX])))
        for group, ids in by_group.items()
        for at in range(0, len(ids), EXTENTS_MAX)
    ]
