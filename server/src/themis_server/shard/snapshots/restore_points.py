"""This node's part in restore points: the brief holds of their rounds, what they cover, and the stored points."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from math import inf
from typing import Final, NamedTuple

from themis_server.clock import Clock
from themis_server.shard.consistency.read_guard import ReadRequirement
from themis_server.shard.errors import Reason, Rejected
from themis_server.shard.proposals.write_hold import WriteHold
from themis_server.shard.protocol.snapshot_wire import (
    ClockReading,
    DiscardPoints,
    EndRound,
    ReadCatalogNames,
    ReadPoints,
    RoundTime,
    SnapshotResult,
)
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.command import TrimPoints, encode_command
from themis_server.statemachine.history import restore_points

WAIT_SHARE_MAX: Final = 0.02
"""The share of time for which restore points may keep writes of a node waiting."""
_STRONG: Final = ReadRequirement(collections=())


class Moment(NamedTuple):
    """Both clocks of this node."""

    unix_ms: int
    monotonic_ms: int


class PointRounds:
    """What the rounds of restore points have done on this node, whichever node began them. Event loop only."""

    def __init__(self, hold: WriteHold, clock: Clock) -> None:
        self._clock = clock
        self._stamp: RoundTime | None = None
        self._stamped = self.now()
        self._hold = hold
        self._expiries: dict[bytes, asyncio.TimerHandle] = {}
        self._resumes_s = -inf
        self.covered: dict[int, int] = {}
        """By group, its version in the last stored point for which this node has captured it."""
        self.outline = b""
        """See `EndRound`."""
        self.stored_s = -inf
        """When that point was stored, on the event loop's clock."""

    @property
    def pause_s(self) -> float:
        """How long this node still refuses to hold writes for a point."""
        return max(self._resumes_s - asyncio.get_running_loop().time(), 0)

    @property
    def is_clock_set(self) -> bool:
        """Whether this node's clock has been set since the last point."""
        now, then = self.now(), self._stamped
        return abs(now.unix_ms - then.unix_ms - now.monotonic_ms + then.monotonic_ms) > restore_points.CLOCK_STEP_MS

    def now(self) -> Moment:
        """Read the clocks."""
        return Moment(self._clock.unix_ms(), round(self._clock.monotonic_s() * 1000))

    def reading(self, at: Moment) -> ClockReading:
        """Return what this node knows of the time of a moment."""
        return ClockReading(at.unix_ms, self._stamp, at.monotonic_ms - self._stamped.monotonic_ms)

    def limit(self, snapshot: bytes, limit_s: float) -> None:
        """Prepare for a hold that ends after `limit_s`; raises `Rejected` if writes have waited too long of late."""
        if self.pause_s:
            raise Rejected(Reason.BUSY, "a node has recently held writes for a restore point")
        self._expiries[snapshot] = asyncio.get_running_loop().call_later(limit_s, self.release, snapshot)

    def release(self, snapshot: bytes) -> None:
        """End a hold. If it was for a point, pause in proportion to the longest wait of a write."""
        if (expiry := self._expiries.pop(snapshot, None)) is not None:
            expiry.cancel()
            self._resumes_s = max(
                self._resumes_s, asyncio.get_running_loop().time() + self._hold.wait_s / WAIT_SHARE_MAX
            )
        self._hold.release(snapshot)

    def end(self, step: EndRound, versions: Mapping[int, int], captured: Moment | None) -> SnapshotResult:
        """Note the end of a round that has captured these versions here, unless its view has expired."""
        if step.outline:
            self.covered.update(versions)
            self.outline, self.stored_s = step.outline, asyncio.get_running_loop().time()
        if step.stamp is not None and captured is not None:
            self._stamp, self._stamped = step.stamp, captured
        return SnapshotResult(pause_ms=round(self.pause_s * 1000))

    async def serve(self, leader: Replica, step: ReadPoints | ReadCatalogNames | DiscardPoints) -> SnapshotResult:
        """Read or discard the points in a shard; raises `ThemisServerError`."""

        def read() -> list[tuple[bytes, bytes]]:
            if isinstance(step, ReadPoints):
                return restore_points.scan_points(leader.engine, step.group, step.start, step.limit)
            assert isinstance(step, ReadCatalogNames)
            names = restore_points.load_catalog_names(leader.engine, step.group, step.key)
            return [] if names is None else [(step.key, names)]

        if isinstance(step, DiscardPoints):
            await leader.propose(encode_command(TrimPoints(b"", b"")))
            self.covered.clear()
            return SnapshotResult()
        rows, _ = await leader.read(read, _STRONG)
        return SnapshotResult(rows=tuple(rows), clock=self.reading(self.now()))
