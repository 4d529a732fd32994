"""Tells a long statement from a node that hangs, by probing the node while the response is awaited."""

from __future__ import annotations

import asyncio
import time
from typing import Final

from themis.cancellation import CancellationToken
from themis.errors import ClientClosed
from themis.transport.message import AsyncTransport, FailureKind, Request, Response, Transport, TransportFailure

__all__ = ["WAIT_S_MAX", "LivenessWatch", "asend_watched"]

WAIT_S_MAX: Final = 86_400.0
_PROBES_PER_TIMEOUT: Final = 6


class LivenessWatch:
    """Probes the node of one request. A check raises TransportFailure once it has been silent for `timeout_s`."""

    def __init__(self, request: Request, timeout_s: float) -> None:
        self.interval_s = timeout_s / _PROBES_PER_TIMEOUT
        # Marked as a long poll, because the waiting requests may hold all other connections.
        self._probe = Request("GET", request.endpoint, "/health/live", {}, long_poll=CancellationToken())
        self._timeout_s = timeout_s
        self._heard_s = time.monotonic()

    def check(self, transport: Transport) -> None:
        """Probe the node."""
        try:
            transport.send(self._probe, self.interval_s)
            self._heard_s = time.monotonic()
        except (TransportFailure, ClientClosed) as cause:
            self._raise_if_silent(cause)

    async def acheck(self, transport: AsyncTransport) -> None:
        """Probe the node."""
        try:
            await transport.asend(self._probe, self.interval_s)
            self._heard_s = time.monotonic()
        except (TransportFailure, ClientClosed) as cause:
            self._raise_if_silent(cause)

    def _raise_if_silent(self, cause: Exception) -> None:
        # Timers can fire early, which must not cost another round.
        if time.monotonic() - self._heard_s >= self._timeout_s - self.interval_s / 2:
            raise TransportFailure(FailureKind.TIMEOUT, "the node stopped responding", sent=True) from cause


async def asend_watched(transport: AsyncTransport, request: Request, timeout_s: float) -> Response:
    """Send a request, and wait for as long as its node is alive. Raises TransportFailure."""
    watch, response = LivenessWatch(request, timeout_s), asyncio.ensure_future(transport.asend(request, WAIT_S_MAX))
    try:
        while True:
            await asyncio.wait([response], timeout=watch.interval_s)
            if response.done():
                return response.result()
            await watch.acheck(transport)
    finally:
        response.cancel()
