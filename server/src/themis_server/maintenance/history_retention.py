"""Bounds the history in age and in bytes, by closing and deleting its segments (docs/internals/history.md)."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from themis_server.clock import RetentionClock
from themis_server.config import History
from themis_server.errors import ThemisServerError
from themis_server.gateway.shards.operations import Shards
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.statemachine import history_format, version
from themis_server.statemachine.history_commands import CloseSegment, HistoryCommand, TrimHistory
from themis_server.statemachine.history_format import Segment
from themis_server.storage.engine import EngineError
from themis_server.storage.space import DiskSpace

_EVERY_S: Final = 1.0
_SEGMENTS: Final = 16
"""A segment is closed at this fraction of either limit. Each costs a read one seek."""
_DISK_SHARE: Final = 10
_RECLAIM_S: Final = 10.0
"""The time that a compaction gets to free the space of a trim, before a filling disk causes another."""
_WAIT_S: Final = 5.0

_log = get_logger(__name__).limited(burst=3, interval_s=600.0)

_Segments = Mapping[int, Sequence[Segment]]
"""By group, oldest first."""


class HistoryRetention:
    """Trims by age the shards that this node leads, and for space all that it has. Event loop only."""

    def __init__(self, shards: Shards, settings: History, space: DiskSpace, clock: RetentionClock) -> None:
        self._shards = shards
        self._settings = settings
        self._space = space
        self._clock = clock
        self._opened_s: dict[tuple[int, int], float] = {}
        """When it first saw each open segment. After a clock was ahead, versions do not tell their age."""
        self._reclaimed_s = -math.inf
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
        """Close and delete the segments that are due. What fails is due again at the next run."""
        routing = self._shards.routing
        replicas, now_ms = list(routing.replicas.by_shard.values()), self._clock.unix_ms()
        segments = {one.group: history_format.load_segments(one.engine, one.group) for one in replicas}
        led = {one.group for one in replicas if one.view.is_leader}
        self.size_bytes = _size(segment for some in segments.values() for segment in some)
        horizon = max([history_format.load_directory(one.engine, one.group).horizon for one in replicas], default=0)
        oldest = horizon or min([some[0].first for some in segments.values() if some], default=0)
        self.reach_s = max(now_ms - version.to_unix_ms(oldest), 0) / 1000 if oldest else 0.0
        bytes_max = self._bytes_max()
        commands = [*self._closes(segments, led, bytes_max, now_ms), *self._trims(segments, led, bytes_max, now_ms)]
        for result in await self._shards.transact(commands, _WAIT_S) if commands else ():
            if isinstance(result, ThemisServerError):
                _log.info("history.trim.postponed", why=result.detail)

    def report(self, instruments: Instruments) -> None:
        """Update the metrics."""
        instruments.history_bytes.set(self.size_bytes)
        instruments.history_reach.set(self.reach_s)

    def _bytes_max(self) -> int:
        """Return the configured limit, or less if the disk is about to refuse writes."""
        space, now_s = self._space, self._clock.monotonic_s()
        is_low = space.is_low()
        configured = self._settings.bytes_max or space.size_bytes // _DISK_SHARE
        lacking = 2 * space.reserve_bytes - space.free_bytes
        if not self.size_bytes or lacking <= 0 or not (is_low or now_s >= self._reclaimed_s + _RECLAIM_S):
            return configured
        self._reclaimed_s = now_s
        _log.warning("history.trimmed_for_space", free_bytes=space.free_bytes, history_bytes=self.size_bytes)
        return 0 if is_low else min(configured, max(self.size_bytes - lacking, 0))

    def _closes(
        self, segments: _Segments, led: set[int], bytes_max: int, now_ms: int
    ) -> list[tuple[int, HistoryCommand]]:
        opened = {group: some[-1] for group, some in segments.items() if some and not some[-1].closed_ms}
        now_s, span_s = self._clock.monotonic_s(), self._settings.retention_s / _SEGMENTS
        seen = [(group, segment.number) for group, segment in opened.items()]
        self._opened_s = {one: self._opened_s.get(one, now_s) for one in seen}
        # For space all are closed together, so that all shards reach back equally far.
        is_full = _size(opened.values()) * _SEGMENTS > bytes_max
        commands: list[tuple[int, HistoryCommand]] = []
        for group, segment in opened.items():
            age_s = max(
                now_s - self._opened_s[group, segment.number], (now_ms - version.to_unix_ms(segment.first)) / 1000
            )
            # A doubting clock would date new records before its gap, and so have them trimmed when it jumps.
            if is_full or (group in led and age_s >= span_s and not self._clock.is_doubting):
                commands.append((group, CloseSegment(segment.number, min(now_ms, version.to_unix_ms(segment.last)))))
        return commands

    def _trims(
        self, segments: _Segments, led: set[int], bytes_max: int, now_ms: int
    ) -> list[tuple[int, HistoryCommand]]:
        closed = [
            (one.closed_ms, group, one.number, one) for group, some in segments.items() for one in some if one.closed_ms
        ]
        excess, oldest_ms = self.size_bytes - bytes_max, now_ms - self._settings.retention_s * 1000
        due: dict[int, int] = {}
        for closed_ms, group, number, segment in sorted(closed):
            if excess > 0 or (group in led and closed_ms <= oldest_ms):
                due[group] = max(number, due.get(group, 0))
                excess -= segment.size_bytes
        return [(group, TrimHistory(number)) for group, number in due.items()]


def _size(segments: Iterable[Segment]) -> int:
    return sum([segment.size_bytes for segment in segments])
