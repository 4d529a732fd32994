"""The RPC server: serves calls from other nodes.

Invariant: a response tells the caller exactly what it may conclude. `Busy` is sent only before a handler has run; a
handler that raises anything but a ThemisServerError produces a `Failure`, whose outcome is unknown.

A caller that reads its responses slowly keeps its connection: no new call starts while half of `queue_bytes_max` is
queued for it, and the other half is reserved for responses to calls in flight. The kernel drops a caller that reads
nothing for 5 seconds (`sockets.tune`).
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from typing import Final, TypeAlias

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.observability import log
from themis_server.peer.counters import Counters
from themis_server.peer.frames import MalformedFrame
from themis_server.peer.hello import AdmittedPeer, Rejection
from themis_server.peer.identity import Identity
from themis_server.peer.keepalive import KeepaliveTimer
from themis_server.peer.link import CloseReason, Link, Peering
from themis_server.peer.listener import AcceptedSocket
from themis_server.peer.messages import (
    Call,
    Cancel,
    decode_from_dialer,
    encode_busy,
    encode_error,
    encode_failure,
    encode_response,
)
from themis_server.peer.sockets import KIND_BULK, KIND_CALLS

__all__ = ["Handler", "InlineHandler", "PeerService"]

Handler: TypeAlias = Callable[[Identity, bytes], Awaitable[bytes]]
"""Takes the caller's identity and the request, and returns the response; raises ThemisServerError to reject."""

_log = log.get_logger(__name__).limited()

_UNKNOWN_METHOD: Final = "unknown_method"
_SHORT_BYTES: Final = 1 << 10
"""Responses up to this size are always queued: they may acknowledge a write, and cost little more than a failure."""


class InlineHandler:
    """A `Handler` that never waits and has a short response. The service calls it without a task or a timer."""

    def __init__(self, respond: Callable[[Identity, bytes], bytes]) -> None:
        self.respond = respond

    async def __call__(self, peer: Identity, payload: bytes) -> bytes:
        """Return the response."""
        return self.respond(peer, payload)


class PeerService:
    """Dispatches incoming calls to handlers. Main loop only.

    Args:
        peering: the settings shared by this node's connections.
        counters: the counters of the main loop.
        handlers: by method. A handler is cancelled when its caller cancels or disconnects.
        open_methods: the methods that a node may call before it is a member.
        is_starting: whether handlers are still to be added; a missing one is then a reason to retry.
    """

    def __init__(
        self,
        peering: Peering,
        counters: Counters,
        handlers: Mapping[str, Handler],
        *,
        open_methods: frozenset[str] = frozenset({"cluster.join"}),
        is_starting: Callable[[], bool] = lambda: False,
    ) -> None:
        self.peering = peering
        self.counters = counters
        self.handlers = handlers
        self.open_methods = open_methods
        self.is_starting = is_starting
        self.stopping = False
        self.keepalive = KeepaliveTimer(peering.limits)
        self._loop: asyncio.AbstractEventLoop | None = None
        self._connections: dict[tuple[str, bytes], _Connection] = {}
        self._accepting: set[_Connection] = set()

    def start(self) -> None:
        """Start the keepalive timer. Call on the main loop before the listener starts."""
        self._loop = asyncio.get_running_loop()
        self.keepalive.start(self._loop)

    async def stop(self, drain_s: float) -> None:
        """Stop accepting calls, give those in flight `drain_s` seconds to finish, then close all connections."""
        self.stopping = True
        running = [task for connection in self._connections.values() for task in connection.tasks.values()]
        if running and drain_s > 0:
            await asyncio.wait(running, timeout=drain_s)
        for connection in [*self._connections.values(), *self._accepting]:
            connection.close("this node is stopping")
        self.keepalive.stop()

    def review(self) -> None:
        """Close connections of nodes that are not admitted any more; called when the topology has changed."""
        for connection in list(self._connections.values()):
            connection.review()

    def accept_calls(self, accepted: AcceptedSocket) -> None:
        """Take a connection of kind C from the listener."""
        self._accept(accepted, KIND_CALLS)

    def accept_bulk(self, accepted: AcceptedSocket) -> None:
        """Take a connection of kind B from the listener."""
        self._accept(accepted, KIND_BULK)

    def _accept(self, accepted: AcceptedSocket, kind: bytes) -> None:
        if self._loop is None or self.stopping:
            accepted.close()
            return
        connection = _Connection(self, self._loop, accepted, kind)
        self._accepting.add(connection)
        connection.start()

    # --- callbacks of connections

    def opened(self, connection: _Connection, key: tuple[str, bytes]) -> None:
        """Register an authenticated connection, and close an older one of the same node and kind."""
        self._accepting.discard(connection)
        old = self._connections.get(key)
        self._connections[key] = connection
        if old is not None:
            old.close("replaced by a newer connection of the same node")

    def closed(self, connection: _Connection, key: tuple[str, bytes] | None) -> None:
        """Forget a connection."""
        self._accepting.discard(connection)
        if key is not None and self._connections.get(key) is connection:
            del self._connections[key]


class _Connection:
    """One incoming connection and its calls in flight."""

    def __init__(
        self, service: PeerService, loop: asyncio.AbstractEventLoop, accepted: AcceptedSocket, kind: bytes
    ) -> None:
        self.tasks: dict[int, asyncio.Task[None]] = {}
        self._service = service
        self._loop = loop
        self._kind = kind
        self._key: tuple[str, bytes] | None = None
        self._link = Link(
            loop,
            accepted.sock,
            self,
            service.peering,
            service.counters,
            where=accepted.where,
            permit=accepted.permit,
            allow_joining=bool(service.open_methods),
            is_bulk=kind == KIND_BULK,
        )

    def start(self) -> None:
        self._link.start()

    def close(self, reason: str) -> None:
        self._link.close(reason)

    def review(self) -> None:
        identity = self._link.identity
        if identity is None:
            return
        rejection = self._service.peering.admit(identity)
        if rejection is None:
            self._link.non_member = None
        elif self._link.non_member is None or rejection.code != "unknown_node":
            self._link.close(rejection.detail, rejection)

    # --- LinkOwner

    def authenticated(self, link: Link, peer: AdmittedPeer) -> Rejection | None:
        self._key = (peer.identity.node_id, self._kind)
        return None

    def opened(self, link: Link) -> None:
        assert self._key is not None, "the handshake is complete"
        self._service.keepalive.links.add(link)
        self._service.opened(self, self._key)

    def received(self, link: Link, payload: bytes) -> None:
        message = decode_from_dialer(payload)
        if isinstance(message, Cancel):
            task = self.tasks.get(message.id)
            if task is not None:
                task.cancel()
            return
        if message.id in self.tasks:
            raise MalformedFrame("duplicate id of a call in flight")
        limits = self._service.peering.limits
        queued_bytes = link.outbox.queued_bytes
        if queued_bytes > limits.queue_bytes_max + limits.frame_bytes_max:
            # Only rejections can have filled the queue this far.
            link.close("the caller keeps sending calls without reading the responses")
        elif self._service.stopping:
            link.send_soon(encode_busy(message.id, "the node is stopping"))
        elif len(self.tasks) >= limits.calls_in_flight_max:
            link.send_soon(encode_busy(message.id, f"too many calls in flight (limit {limits.calls_in_flight_max})"))
        elif queued_bytes > limits.queue_bytes_max // 2:
            link.send_soon(encode_busy(message.id, f"{queued_bytes} bytes of responses are still unread"))
        else:
            handler = self._handler(link, message)
            if isinstance(handler, InlineHandler):
                self._serve_inline(link, message, handler)
            elif handler is not None:
                task = self._loop.create_task(self._serve(link, message, handler))
                self.tasks[message.id] = task
                task.add_done_callback(partial(self._done, message.id))

    def closed(self, link: Link, reason: CloseReason) -> None:
        self._service.keepalive.links.discard(link)
        for task in self.tasks.values():
            task.cancel()
        self._service.closed(self, self._key)

    def _handler(self, link: Link, call: Call) -> Handler | None:
        """Return the handler for a call; None if the call was rejected."""
        if link.non_member is not None and call.method not in self._service.open_methods:
            assert link.identity is not None, "the handshake is complete"
            rejection = self._service.peering.admit(link.identity)
            if rejection is not None:
                link.send_soon(encode_error(call.id, rejection.code, rejection.detail, {}))
                return None
            link.non_member = None
        handler = self._service.handlers.get(call.method)
        if handler is None and self._service.is_starting():
            link.send_soon(encode_error(call.id, ErrorCode.NOT_READY, "this node is starting; retry", {}))
        elif handler is None:
            link.send_soon(encode_error(call.id, _UNKNOWN_METHOD, f"this node has no method {call.method}", {}))
        return handler

    def _serve_inline(self, link: Link, call: Call, handler: InlineHandler) -> None:
        assert link.identity is not None, "the handshake is complete"
        try:
            response = encode_response(call.id, handler.respond(link.identity, call.payload))
        except Exception as error:
            response = self._encode_exception(link.identity, call, error)
        self._service.counters.calls_served[call.method] += 1
        link.send(response)

    def _encode_exception(self, peer: Identity, call: Call, error: Exception) -> bytes:
        if isinstance(error, ThemisServerError):
            return encode_error(call.id, str(error.code), error.detail, error.fields)
        self._service.counters.handlers_crashed += 1
        _log.error("peer.handler_failed", method=call.method, peer=peer.node_id, exc=error)
        return encode_failure(call.id, "the handler failed")

    async def _serve(self, link: Link, call: Call, handler: Handler) -> None:
        assert link.identity is not None, "the handshake is complete"
        counters = self._service.counters
        timeout_s = min(call.timeout_ms / 1000, self._service.peering.limits.serve_s_max)
        timer = self._loop.call_later(timeout_s, _cancel, asyncio.current_task())
        try:
            response = encode_response(call.id, await handler(link.identity, call.payload))
            unsendable = self._unsendable(link, len(response))
            if unsendable:
                response = encode_failure(call.id, unsendable)
        except asyncio.CancelledError:
            response = encode_failure(call.id, "the call timed out")
        except Exception as error:
            response = self._encode_exception(link.identity, call, error)
        finally:
            timer.cancel()
        counters.calls_served[call.method] += 1
        link.send_soon(response)

    def _unsendable(self, link: Link, size: int) -> str:
        """Return why a response of `size` bytes cannot be sent, or "". An empty queue always accepts one response."""
        limits, queued_bytes = self._service.peering.limits, link.outbox.queued_bytes
        if size > limits.frame_bytes_max:
            return f"the response of {size} bytes is too large for a frame"
        if size > _SHORT_BYTES and queued_bytes and queued_bytes + size > limits.queue_bytes_max:
            return f"cannot queue a response of {size} bytes: {queued_bytes} bytes are still unread"
        return ""

    def _done(self, call_id: int, task: asyncio.Task[None]) -> None:
        del self.tasks[call_id]
        if not task.cancelled():
            task.result()


def _cancel(task: asyncio.Task[None] | None) -> None:
    if task is not None:
        task.cancel()
