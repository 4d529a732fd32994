"""The RPC client: one multiplexed connection per peer and lane.

A connection is opened by the first call that needs it and closed when idle. Failures are reported precisely:
`PeerUnreachable` is raised only if the other node cannot have received the whole call.
"""

from __future__ import annotations

import asyncio
import random
from collections.abc import Callable
from typing import Final, Literal, TypeAlias

import msgspec

from themis_server.peer.backoff import Backoff
from themis_server.peer.counters import Counters
from themis_server.peer.errors import PeerBusy, PeerFailed, PeerLost, PeerRefused, PeerUnreachable
from themis_server.peer.frames import MalformedFrame
from themis_server.peer.hello import AdmittedPeer, Rejection
from themis_server.peer.identity import PeerAddress
from themis_server.peer.keepalive import KeepaliveTimer
from themis_server.peer.link import CloseReason, Link, Peering
from themis_server.peer.messages import Busy, Error, Response, decode_from_acceptor, encode_call, encode_cancel
from themis_server.peer.sockets import KIND_BULK, KIND_CALLS, connect

__all__ = ["Lane", "PeerCalls"]

Lane: TypeAlias = Literal["calls", "bulk"]

_KINDS: Final[dict[Lane, bytes]] = {"calls": KIND_CALLS, "bulk": KIND_BULK}
_RETRY_FIRST_S: Final = 0.02
_RETRY_MAX_S: Final = 0.25
_SWEEP_S: Final = 1.0
_CALL_ID_MAX: Final = (1 << 32) - 1


class PeerCalls:
    """Makes RPC calls to other nodes. Main loop only.

    Args:
        peering: the settings shared by this node's connections.
        counters: the counters of the main loop.
        jitter: returns numbers in [0, 1) that spread retries.
    """

    def __init__(self, peering: Peering, counters: Counters, *, jitter: Callable[[], float] = random.random) -> None:
        self.peering = peering
        self.counters = counters
        self.jitter = jitter
        self.keepalive = KeepaliveTimer(peering.limits)
        self._lanes: dict[tuple[PeerAddress, Lane], _Lane] = {}
        self._loop: asyncio.AbstractEventLoop | None = None
        self._sweeper: asyncio.TimerHandle | None = None

    def start(self) -> None:
        """Start the timers. Call on the main loop before the first call."""
        self._loop = asyncio.get_running_loop()
        self.keepalive.start(self._loop)
        self._sweeper = self._loop.call_later(_SWEEP_S, self._sweep)

    def stop(self) -> None:
        """Close all connections. Calls in flight fail with PeerLost, later ones with PeerUnreachable."""
        self.keepalive.stop()
        if self._sweeper is not None:
            self._sweeper.cancel()
        self._loop = None
        for lane in list(self._lanes.values()):
            lane.close("this node is stopping")
        self._lanes.clear()

    async def call(
        self, to: PeerAddress, method: str, payload: bytes, *, timeout_s: float | None = None, lane: Lane = "calls"
    ) -> bytes:
        """Call a method on another node, and return its handler's response.

        Args:
            to: the node; an empty node id accepts any node of the cluster at that address.
            method: the handler's name, such as `shard.read`.
            payload: the opaque request.
            timeout_s: the timeout, including connecting; None uses `peer.call_timeout_s`.
            lane: `bulk` for large, non-urgent calls, which have their own connection.

        Raises:
            PeerUnreachable: the call was definitely not delivered.
            PeerBusy: not sent, because too many calls or bytes are in flight; a subclass of PeerUnreachable.
            PeerLost: it is unknown whether the call was executed.
            PeerRefused: the handler returned an error.
        """
        limits = self.peering.limits
        if timeout_s is None:
            timeout_s = limits.call_timeout_s
        self.counters.calls += 1
        try:
            link_lane = self._lane(to, lane)
            return await link_lane.call(method, payload, timeout_s)
        except PeerBusy:
            self.counters.calls_busy += 1
            raise
        except PeerUnreachable:
            self.counters.calls_unreachable += 1
            raise

    def begin(self, to: PeerAddress, method: str, payload: bytes, timeout_s: float) -> asyncio.Future[bytes]:
        """Like `call`, for a short request that is never cancelled. On an idle link it needs no task."""
        lane = self._lanes.get((to, "calls"))
        response = None if lane is None else lane.send_now(method, payload, timeout_s)
        if response is None:
            return asyncio.create_task(self.call(to, method, payload, timeout_s=timeout_s))
        self.counters.calls += 1
        return response

    def _lane(self, to: PeerAddress, lane: Lane) -> _Lane:
        if self._loop is None:
            raise PeerUnreachable("this node is stopping")
        found = self._lanes.get((to, lane))
        if found is None:
            found = self._lanes[to, lane] = _Lane(self, self._loop, to, _KINDS[lane])
        return found

    def _sweep(self) -> None:
        """Close idle connections."""
        if self._loop is None:
            return
        self._sweeper = self._loop.call_later(_SWEEP_S, self._sweep)
        before_s = self._loop.time() - self.peering.limits.lane_idle_s
        for key, lane in list(self._lanes.items()):
            if lane.idle_since(before_s):
                lane.close("the connection was idle")
                del self._lanes[key]


class _PendingCall(msgspec.Struct):
    response: asyncio.Future[bytes]
    end_bytes: int
    """The offset in the link's output stream at which the call ends."""
    timer: asyncio.TimerHandle


class _Lane:
    """The connection to one peer in one lane, opened on demand."""

    def __init__(self, calls: PeerCalls, loop: asyncio.AbstractEventLoop, to: PeerAddress, kind: bytes) -> None:
        self._calls = calls
        self._loop = loop
        self._to = to
        self._kind = kind
        self._limits = calls.peering.limits
        self._link: Link | None = None
        self._connecting: asyncio.Future[None] | None = None
        """Completes when the connection attempt succeeds or fails; all callers wait on it."""
        self._dialing: asyncio.Task[None] | None = None
        self._failed: PeerUnreachable | None = None
        self._retry_s = 0.0
        self._backoff = Backoff(_RETRY_FIRST_S, _RETRY_MAX_S, calls.jitter)
        self._waiting: dict[int, _PendingCall] = {}
        self._in_flight = 0
        self._last_id = 0
        self._used_s = loop.time()

    async def call(self, method: str, payload: bytes, timeout_s: float) -> bytes:
        loop, limits = self._loop, self._limits
        if self._in_flight >= limits.calls_in_flight_max:
            raise PeerBusy(f"too many calls to {self._name} are in flight (limit {limits.calls_in_flight_max})")
        deadline_s = loop.time() + timeout_s
        self._used_s = deadline_s
        self._in_flight += 1
        try:
            link = self._link
            if link is None or not link.open:
                link = await self._connected(deadline_s)
            call_id = self._next_id()
            frame = encode_call(call_id, deadline_s - loop.time(), method, payload)
            self._check_size(link, len(frame))
            link.send_soon(frame)
            try:
                return await self._expect(call_id, link.outbox.enqueued_bytes, deadline_s)
            finally:
                # The entry remains only if the caller was cancelled; a response removes it.
                if (cancelled := self._waiting.pop(call_id, None)) is not None:
                    cancelled.timer.cancel()
                    link.send_soon(encode_cancel(call_id))
        finally:
            self._in_flight -= 1

    def send_now(self, method: str, payload: bytes, timeout_s: float) -> asyncio.Future[bytes] | None:
        link = self._link
        if link is None or not link.open or link.outbox.queued_bytes:
            return None
        call_id, self._used_s = self._next_id(), self._loop.time() + timeout_s
        response = self._expect(call_id, 0, self._used_s)  # first, because a failed write closes the link
        link.send(encode_call(call_id, timeout_s, method, payload))
        return response

    def _expect(self, call_id: int, end_bytes: int, deadline_s: float) -> asyncio.Future[bytes]:
        response: asyncio.Future[bytes] = self._loop.create_future()
        timer = self._loop.call_at(deadline_s, self._on_timeout, call_id)
        self._waiting[call_id] = _PendingCall(response, end_bytes, timer)
        return response

    def _fail(self, call: _PendingCall, error: PeerFailed) -> None:
        call.timer.cancel()
        if not call.response.done():
            self._calls.counters.calls_lost += isinstance(error, PeerLost)
            call.response.set_exception(error)

    def idle_since(self, before_s: float) -> bool:
        return not self._in_flight and self._used_s < before_s

    def close(self, reason: str) -> None:
        if self._dialing is not None:
            self._dialing.cancel()
        if self._link is not None:
            self._link.close(reason)
        self._give_up(PeerUnreachable(reason))

    @property
    def _name(self) -> str:
        return self._to.node_id or self._to.where

    def _next_id(self) -> int:
        self._last_id = call_id = self._last_id % _CALL_ID_MAX + 1
        return call_id

    def _check_size(self, link: Link, size: int) -> None:
        limits = self._limits
        if size > limits.frame_bytes_max:
            raise PeerUnreachable(
                f"a call of {size} bytes to {self._name} is too large: peer.frame_bytes_max is {limits.frame_bytes_max}"
            )
        if link.outbox.queued_bytes and link.outbox.queued_bytes + size > limits.queue_bytes_max:
            raise PeerBusy(f"the send queue to {self._name} is full ({link.outbox.queued_bytes} bytes queued)")

    def _on_timeout(self, call_id: int) -> None:
        waiting = self._waiting.pop(call_id, None)
        if waiting is not None:
            self._fail(waiting, PeerLost(f"{self._name} did not respond in time"))

    # --- connecting

    async def _connected(self, deadline_s: float) -> Link:
        loop = self._loop
        if self._connecting is None:
            if self._failed is not None and loop.time() < self._retry_s:
                raise PeerUnreachable(str(self._failed), self._failed.rejection)
            self._connecting = loop.create_future()
            self._dialing = loop.create_task(self._dial())
        try:
            async with asyncio.timeout_at(deadline_s):
                await asyncio.shield(self._connecting)
        except TimeoutError as error:
            raise PeerUnreachable(f"timed out connecting to {self._name}") from error
        link = self._link
        if link is None or not link.open:
            failed = self._failed or PeerUnreachable(f"the connection to {self._name} closed immediately")
            raise PeerUnreachable(str(failed), failed.rejection)
        return link

    async def _dial(self) -> None:
        try:
            async with asyncio.timeout(self._limits.connect_timeout_s):
                sock = await connect(self._loop, self._to, self._kind)
        except OSError as error:  # includes TimeoutError
            self._not_connected(str(error) or "connection timed out", None)
            return
        finally:
            self._dialing = None
        self._link = Link(
            self._loop,
            sock,
            self,
            self._calls.peering,
            self._calls.counters,
            where=self._to.where,
            dialed=self._to.node_id,
            is_bulk=self._kind == KIND_BULK,
        )
        self._link.start()

    def _not_connected(self, reason: str, rejection: Rejection | None) -> None:
        self._calls.counters.connect_failed += 1
        self._retry_s = self._loop.time() + self._backoff.failed()
        self._give_up(PeerUnreachable(f"{self._name} cannot be reached at {self._to.where}: {reason}", rejection))

    def _give_up(self, failed: PeerUnreachable) -> None:
        self._failed = failed
        connecting, self._connecting = self._connecting, None
        if connecting is not None and not connecting.done():
            connecting.set_result(None)

    # --- LinkOwner

    def authenticated(self, link: Link, peer: AdmittedPeer) -> Rejection | None:
        return None

    def opened(self, link: Link) -> None:
        self._failed = None
        self._calls.keepalive.links.add(link)
        connecting, self._connecting = self._connecting, None
        if connecting is not None and not connecting.done():
            connecting.set_result(None)

    def received(self, link: Link, payload: bytes) -> None:
        message = decode_from_acceptor(payload)
        waiting = self._waiting.pop(message.id, None)
        self._backoff.succeeded()
        if waiting is None:
            if message.id > self._last_id:
                raise MalformedFrame("response to a call that was never made")
            return  # the caller timed out or was cancelled
        waiting.timer.cancel()
        if waiting.response.done():
            return
        if isinstance(message, Response):
            waiting.response.set_result(message.payload)
        elif isinstance(message, Error):
            waiting.response.set_exception(PeerRefused(message.code, message.detail, message.fields))
        elif isinstance(message, Busy):
            waiting.response.set_exception(PeerBusy(f"{self._name}: {message.detail}"))
        else:
            self._fail(waiting, PeerLost(f"{self._name}: {message.detail}"))

    def closed(self, link: Link, reason: CloseReason) -> None:
        self._calls.keepalive.links.discard(link)
        if self._link is link:
            self._link = None
        if link.identity is None or self._connecting is not None:
            self._not_connected(reason.detail, reason.rejection)
        waiting, self._waiting = self._waiting, {}
        for call in waiting.values():
            if call.end_bytes > link.outbox.attempted_bytes:
                self._fail(call, PeerUnreachable(f"{self._name}: {reason.detail}, before the call was sent"))
            else:
                self._fail(call, PeerLost(f"{self._name}: {reason.detail}, before it responded"))
