"""This node's part in restore points: the brief holds of their rounds, what they cover, and the stored points."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from math import inf
from typing import Final

from themis_server.shard.consistency.read_guard import ReadRequirement
from themis_server.shard.errors import Reason, Rejected
from themis_server.shard.proposals.write_hold import WriteHold
from themis_server.shard.protocol.snapshot_wire import DiscardPoints, EndRound, ReadListing, ReadPoints, SnapshotResult
from themis_server.shard.replica import Replica
from themis_server.statemachine import restore_points
from themis_server.statemachine.command import TrimPoints, encode_command

WAIT_SHARE_MAX: Final = 0.02
"""The share of time for which restore points may keep writes of a node waiting."""
_STRONG: Final = ReadRequirement(collections=())


class PointRounds:
    """What the rounds of restore points have done on this node, whichever node began them. Event loop only."""

    def __init__(self, hold: WriteHold) -> None:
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

    def end(self, step: EndRound, versions: Mapping[int, int]) -> SnapshotResult:
        """Note the end of a round that has captured these versions here."""
        if step.outline:
            self.covered.update(versions)
            self.outline, self.stored_s = step.outline, asyncio.get_running_loop().time()
        return SnapshotResult(pause_ms=round(self.pause_s * 1000))

    async def serve(self, leader: Replica, step: ReadPoints | ReadListing | DiscardPoints) -> SnapshotResult:
        """Read or discard the points in a shard; raises `ThemisServerError`."""

        def read() -> list[tuple[bytes, bytes]]:
            if isinstance(step, ReadPoints):
                return restore_points.scan_points(leader.engine, step.group, step.start, step.limit)
            assert isinstance(step, ReadListing)
            listing = restore_points.load_listing(leader.engine, step.group, step.key)
            return [] if listing is None else [(step.key, listing)]

        if isinstance(step, DiscardPoints):
            await leader.propose(encode_command(TrimPoints(b"", b"")))
            self.covered.clear()
            return SnapshotResult()
        rows, _ = await leader.read(read, _STRONG)
        return SnapshotResult(rows=tuple(rows))
