"""Tells a long statement from a node that hangs, by probing the node while the response is awaited."""

from __future__ import annotations

import asyncio
import math
import time
from dataclasses import dataclass
from typing import Final

from themis._base.cancellation import CancellationToken
from themis.errors import ClientClosed
from themis.transport.message import AsyncTransport, FailureKind, Request, Response, Transport, TransportFailure

__all__ = ["LivenessWatch", "ProbeHistory", "asend_watched"]

_WAIT_S_MAX: Final = 86_400.0
_PROBES_PER_TIMEOUT: Final = 6


@dataclass(slots=True)
class ProbeHistory:
    """When a probe of one node was last sent, answered and missed. Requests that share it share their probes."""

    sent_s: float = -math.inf
    answered_s: float = -math.inf
    missed_s: float = -math.inf


class LivenessWatch:
    """Probes the node of one request. A check raises TransportFailure once it has been silent for too long."""

    def __init__(self, request: Request, timeout_s: float, history: ProbeHistory) -> None:
        self._request = request
        self._history = history
        self._silence_s = request.silence_s or timeout_s
        self._began_s = time.monotonic()
        self.interval_s = self._silence_s / _PROBES_PER_TIMEOUT
        self.wait_s = _WAIT_S_MAX if request.outlasts_timeout else timeout_s
        self.deadline = self._began_s + self.wait_s

    def check(self, transport: Transport) -> None:
        """Probe the node."""
        if (probe := self._claim_probe()) is not None:
            try:
                transport.send(probe, self.interval_s)
                self._history.answered_s = time.monotonic()
            except (TransportFailure, ClientClosed) as cause:
                self._record_miss(cause)
        self._raise_if_silent()

    async def acheck(self, transport: AsyncTransport) -> None:
        """Probe the node."""
        if (probe := self._claim_probe()) is not None:
            try:
                await transport.asend(probe, self.interval_s)
                self._history.answered_s = time.monotonic()
            except (TransportFailure, ClientClosed) as cause:
                self._record_miss(cause)
        self._raise_if_silent()

    def _claim_probe(self) -> Request | None:
        now = time.monotonic()
        if now - self._history.sent_s < self.interval_s / 2 or now + self.interval_s >= self.deadline:
            return None
        self._history.sent_s = now
        # Marked as a long poll, because the waiting requests may hold all other connections.
        return Request("GET", self._request.endpoint, "/health/live", {}, long_poll=CancellationToken())

    def _record_miss(self, cause: Exception) -> None:
        # A closed client cannot probe, but lets a request finish within its timeout.
        if isinstance(cause, TransportFailure) or self._request.outlasts_timeout:
            self._history.missed_s = time.monotonic()

    def _raise_if_silent(self) -> None:
        silent_s = self._history.missed_s - max(self._history.answered_s, self._began_s)
        # Timers can fire early, which must not cost another round.
        if silent_s >= self._silence_s - self.interval_s / 2:
            raise TransportFailure(FailureKind.TIMEOUT, "the node stopped responding", sent=True)


async def asend_watched(
    transport: AsyncTransport, request: Request, timeout_s: float, history: ProbeHistory
) -> Response:
    """Send a request, and wait only as long as its node is alive. Raises TransportFailure."""
    watch = LivenessWatch(request, timeout_s, history)
    response = asyncio.ensure_future(transport.asend(request, watch.wait_s))
    try:
        while True:
            await asyncio.wait([response], timeout=watch.interval_s)
            if response.done():
                return response.result()
            await watch.acheck(transport)
    finally:
        if not response.cancel() and not response.cancelled():
            response.exception()  # it may have failed during a probe, which asyncio would log
