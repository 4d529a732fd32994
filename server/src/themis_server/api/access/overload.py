"""Detects overload, and then takes data requests through the concurrency limiter. Until then they bypass it."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Final

import msgspec
from aiohttp import web

from themis_server.admission.concurrency import LATENCY_TARGET_S, LIMIT_MIN, ConcurrencyLimiter, Flow
from themis_server.admission.fair_share import Tenant
from themis_server.api.calls.call import Call
from themis_server.api.calls.metering import namespace_in_path
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.response import Response
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.observability.instruments import Instruments
from themis_server.security.rights import Principal

LIMITED: Final = frozenset(
    {
        *("putEntity", "patchEntity", "deleteEntity", "insertEntity", "putByKey", "patchByKey", "deleteByKey"),
        *("batchGet", "batchPut", "batchDelete", "readDocuments", "writeDocuments", "countCollection"),
        *("queryAql", "querySql", "runScript", "queryInTransaction", "commitTransaction"),
        *("graphTraverse", "graphPaths", "vectorSearch", "search"),
        *("appendPoints", "queryPoints", "writeLines", "writeLinesV1", "prometheusRead"),
    }
)
"""A read by key costs no more than its refusal. Prometheus drops the samples of a write that gets a 429."""
_INTERVAL_S: Final = 0.1
_CALM_S: Final = 2.0
_BUSY_CPU_SHARE: Final = 0.8
_BUSY_LAG_S: Final = 0.005
"""A node that shares its cores is saturated at a lower share, but its timers are late."""
_SMOOTHING: Final = 0.2
_SMALL_BODY_BYTES: Final = 32 << 10


class _Body(msgspec.Struct):
    namespace: str = ""


_decode: Final = msgspec.json.Decoder(_Body).decode


class OverloadGuard:
    """Limits the concurrency of data requests while the node is overloaded. Event loop only."""

    def __init__(
        self, waiting_max: int, instruments: Instruments, tenant_of: Callable[[Principal, str], Tenant]
    ) -> None:
        self._limiter = ConcurrencyLimiter(waiting_max, time.monotonic)
        self._instruments = instruments
        self._operations = list(map(instruments.operation, sorted(LIMITED)))
        self._tenant_of = tenant_of
        self._watcher: asyncio.Task[None] | None = None
        self._multiplexed_until_s = 0.0
        self.is_active = False
        """Whether requests must go through `run`."""

    def watch(self) -> None:
        """Watch the load for as long as there are enough connections to overload the node."""
        if self._watcher is None and self._may_overload():
            self._watcher = asyncio.create_task(self._watch(), name="overload")

    def watch_multiplexed(self) -> None:
        """Watch the load for a while, since a few connections can carry many requests."""
        self._multiplexed_until_s = time.monotonic() + _CALM_S
        self.watch()

    def _may_overload(self) -> bool:
        return self._instruments.http_connections > LIMIT_MIN or time.monotonic() < self._multiplexed_until_s

    def close(self) -> None:
        """Stop watching."""
        if self._watcher is not None:
            self._watcher.cancel()

    async def run(self, handler: Handler, call: Call) -> Response:
        """Execute a call in its turn, unless its client has left and others wait; raises `ThemisServerError`."""
        operation = call.operation.operation_id
        if operation not in LIMITED or call.request.origin.delegate is not None:
            return await handler(call)
        body = await _small_body(call)
        tenant = self._tenant_of(call.principal, namespace_in_path(call) or _namespace_in(body))
        slot = await self._limiter.acquire(Flow(tenant.namespace, operation=operation))
        if self._limiter.waiting and ((transport := call.request.transport) is None or transport.is_closing()):
            self._limiter.release_unused(slot)
            raise ThemisServerError(ErrorCode.REQUEST_TIMEOUT, "the client disconnected")
        try:
            await call.recheck()
            return await handler(call)
        finally:
            self._limiter.release(slot)

    async def _watch(self) -> None:
        limiter, instruments = self._limiter, self._instruments
        mean_lag_s, active_until_s, excess_s = 0.0, 0.0, self._excess_s()
        while self.is_active or self._may_overload():
            began_s, cpu_s, earlier_excess_s = time.monotonic(), time.process_time(), excess_s
            await asyncio.sleep(_INTERVAL_S)
            now_s, excess_s = time.monotonic(), self._excess_s()
            lag_s = now_s - began_s - _INTERVAL_S
            mean_lag_s += (lag_s - mean_lag_s) * _SMOOTHING
            is_busy = mean_lag_s > _BUSY_LAG_S or time.process_time() - cpu_s > _BUSY_CPU_SHARE * (now_s - began_s)
            if limiter.waiting or lag_s > LATENCY_TARGET_S or (is_busy and excess_s > earlier_excess_s):
                active_until_s = now_s + _CALM_S
            self.is_active = now_s < active_until_s
            limiter.adjust(is_busy=is_busy and self.is_active)
            instruments.http_waiting.set(limiter.waiting.total())
        self._watcher = None

    def _excess_s(self) -> float:
        """Return a sum that grows while requests take longer than the target on average."""
        durations = [one.durations() for one in self._operations]
        return sum([one.sum - one.count * LATENCY_TARGET_S for one in durations])


async def _small_body(call: Call) -> bytes:
    """Return the body if it is small and arrives promptly. A refusal before its end would close the connection."""
    request = call.request
    if int(call.headers.get("Content-Length", _SMALL_BODY_BYTES)) >= _SMALL_BODY_BYTES or "Expect" in call.headers:
        return b""
    if not request.content.is_eof():
        with suppress(web.RequestPayloadError, OSError):  # the handler's read reports it
            async with asyncio.timeout(LATENCY_TARGET_S):
                await request.content.wait_eof()
    return request.buffered_body() or b""


def _namespace_in(body: bytes) -> str:
    try:
        return _decode(body).namespace
    except (ValueError, RecursionError):  # the handler reports it
        return ""
