"""Carries the node's `RetentionClock` across restarts, and decides whether a long gap before a start was real.

A node cannot tell a week's outage from a clock that is a week ahead. A peer that has kept running can. Without one,
the gap counts once nobody has corrected the clock for a while.

Peer RPC:

    node.clock     the called node's `_Reading`
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable
from contextlib import suppress
from functools import partial
from statistics import median_low
from typing import Final, NamedTuple

import msgspec

from themis_server.clock import Clock, RetentionClock
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.stores.local_cache import LocalCache
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.observability.log import get_logger
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.statemachine import version
from themis_server.storage.errors import EngineError
from themis_server.threads import finish_in_thread

METHOD: Final = "node.clock"
_NAME: Final = "clock"
_SAVE_EVERY_S: Final = 60.0
_ASK_EVERY_S: Final = 2.0
_GRACE_MIN_S: Final = 75.0
_GRACE_MAX_S: Final = 3600.0
_GRACE_SHARE: Final = 1e-4
"""Of the gap: the longer it is, the less likely is an outage."""

_log = get_logger(__name__).limited(burst=2, interval_s=600.0)


class _Reading(NamedTuple):
    unix_ms: int
    is_trusted: bool


_decode: Final = msgspec.msgpack.Decoder(_Reading).decode


class ClockKeeper:
    """Owns the node's `retention_clock`. Event loop only."""

    def __init__(
        self,
        me: str,
        clock: Clock,
        local: LocalCache,
        versions: Iterable[int],
        topology: CurrentTopology,
        calls: NodeCalls,
    ) -> None:
        """`versions` are the last ones of the node's shards. They stand in for a time that it has never saved."""
        self._me = me
        self._clock = clock
        self._local = local
        self._topology = topology
        self._calls = calls
        self.retention_clock = RetentionClock(clock)
        saved, written = local.load(_NAME), max(versions, default=0)
        self._is_new = saved is None and not written
        if not self._is_new:
            self.retention_clock.resume(version.to_unix_ms(written) if saved is None else int(saved))
        self._save_at_s = self._began_s = clock.monotonic_s()

    def handlers(self) -> dict[str, Handler]:
        """Return the peer RPC handlers."""

        async def read(_: Identity, payload: bytes) -> bytes:
            return msgspec.msgpack.encode(_Reading(self._clock.unix_ms(), self.retention_clock.is_current))

        return {METHOD: read}

    async def run(self) -> None:
        """Keep the clock until canceled."""
        while True:
            await self.run_once()
            await asyncio.sleep(_ASK_EVERY_S if self.retention_clock.is_doubting else _SAVE_EVERY_S)

    async def run_once(self) -> None:
        """Try to settle a doubt, and save the time if that is due."""
        if self._is_new or self.retention_clock.is_doubting:
            await self._settle()
        if (now_s := self._clock.monotonic_s()) >= self._save_at_s:
            self._save_at_s = now_s + _SAVE_EVERY_S
            with suppress(EngineError):  # the engine has reported it, and an older time only delays expiry
                await finish_in_thread(partial(self._local.save, _NAME, b"%d" % self.retention_clock.unix_ms()))

    async def _settle(self) -> None:
        peers = [node for node in self._topology.current.nodes if node.node_id != self._me]
        readings = list(filter(None, (await self._calls.read_each(peers, METHOD, b"", _decode)).values()))
        clock, now_ms = self.retention_clock, self._clock.unix_ms()
        gap_s = (now_ms - clock.unix_ms()) / 1000
        left_s = self._began_s + min(max(gap_s * _GRACE_SHARE, _GRACE_MIN_S), _GRACE_MAX_S) - self._clock.monotonic_s()
        if trusted := [one.unix_ms for one in readings if one.is_trusted]:
            clock.resume(max(trusted))
        elif left_s <= 0 and not self._is_new:
            clock.resume(median_low([now_ms, *[one.unix_ms for one in readings]]))
        self._is_new = self._is_new and bool(peers) and not readings
        if clock.is_doubting:
            _log.warning(
                "clock.ahead",
                ahead_s=(now_ms - clock.unix_ms()) // 1000,
                wait_s=None if trusted or left_s <= 0 else round(left_s),
                remedy="if this machine's clock is wrong, correct it before expiry follows it",
            )
