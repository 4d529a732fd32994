"""The peer port's listener: accepts connections, reads their preamble, and hands each to its event loop.

    accept -> 8 bytes of preamble -> Route.take(AcceptedSocket) on Route.loop

Nothing is trusted here: until its handshake completes, a connection holds one of a bounded number of slots, for a
bounded time.
"""

from __future__ import annotations

import asyncio
import errno
import socket
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Final, NamedTuple

from themis_server.config.addresses import format_host_port
from themis_server.errors import StartRefusedError
from themis_server.observability import log
from themis_server.peer.admission import ConnectionLimiter, Permit
from themis_server.peer.counters import Counters
from themis_server.peer.limits import PeerLimits
from themis_server.peer.sockets import PREAMBLE_BYTES, kind_of, tune
from themis_server.portability import is_from_owner

__all__ = ["AcceptedSocket", "PeerListener", "Route", "check_address"]

_log = log.get_logger(__name__).limited()

_RESOLVE_FLAGS: Final = socket.AI_PASSIVE | socket.AI_ADDRCONFIG
_BACKLOG: Final = 512
_ACCEPTS_PER_ITERATION: Final = 16
_NO_DESCRIPTORS_WAIT_S: Final = 0.1


class AcceptedSocket(NamedTuple):
    """A connection whose preamble has been read; the recipient owns the socket."""

    sock: socket.socket
    where: str
    """The peer's address."""
    permit: Permit

    def close(self) -> None:
        """Close the socket and release its permit."""
        self.permit.release()
        with suppress(OSError):
            self.sock.close()


class Route(NamedTuple):
    """The handler and event loop for one kind of connection."""

    loop: asyncio.AbstractEventLoop
    take: Callable[[AcceptedSocket], None]


class PeerListener:
    """Listens on the peer port; everything here belongs to one loop."""

    def __init__(
        self,
        host: str,
        port: int,
        routes: Mapping[bytes, Route],
        limits: PeerLimits,
        counters: Counters,
        *,
        only_owner: bool = False,
    ) -> None:
        """Prepare to listen.

        Args:
            host: address or name to bind.
            port: 0 picks a free port.
            routes: by kind of connection (`sockets.KIND_*`); other kinds are closed.
            limits: the preamble timeout and the limits on unauthenticated connections.
            counters: the counters of the listener's loop.
            only_owner: whether to close the connections of all but the node's user and root, for want of TLS.
        """
        self.port = port
        self.limiter = ConnectionLimiter(limits)
        self._host = host
        self._only_owner = only_owner
        self._routes = routes
        self._limits = limits
        self._counters = counters
        self._loop: asyncio.AbstractEventLoop | None = None
        self._sock: socket.socket | None = None
        self._pending: set[_PendingConnection] = set()
        self._paused: asyncio.TimerHandle | None = None

    async def start(self) -> None:
        """Bind and accept from now on; `port` is then the bound one.

        Raises StartRefusedError if the address cannot be bound.
        """
        loop = self._loop = asyncio.get_running_loop()
        try:
            found = await loop.getaddrinfo(self._host, self.port, type=socket.SOCK_STREAM, flags=_RESOLVE_FLAGS)
            family, _, _, _, sockaddr = found[0]
            self._sock = _listening(family, sockaddr)
        except OSError as error:
            raise _refusal(self._host, self.port, error) from error
        self.port = self._sock.getsockname()[1]
        loop.add_reader(self._sock.fileno(), self._accept)

    def stop(self) -> None:
        """Stop accepting. Connections that were already handed over stay open."""
        if self._paused is not None:
            self._paused.cancel()
        if self._sock is not None and self._loop is not None:
            self._loop.remove_reader(self._sock.fileno())
            self._sock.close()
            self._sock = None
        for connection in list(self._pending):
            connection.close()

    def _accept(self) -> None:
        assert self._sock is not None
        assert self._loop is not None
        for _ in range(_ACCEPTS_PER_ITERATION):
            try:
                sock, address = self._sock.accept()
            except (BlockingIOError, InterruptedError, ConnectionAbortedError):
                return
            except OSError as error:  # no descriptors or no memory: the connection stays in the backlog
                _log.error("peer.accept_failed", reason=str(error))
                self._loop.remove_reader(self._sock.fileno())
                self._paused = self._loop.call_later(_NO_DESCRIPTORS_WAIT_S, self._resume)
                return
            if self._only_owner and not is_from_owner(sock):
                _log.warning("peer.refused", address=address[0], reason="without TLS, only the node's user gets in")
                sock.close()
                continue
            permit = self.limiter.enter(address[0], self._loop.time())
            if not isinstance(permit, Permit):
                if permit == "too_fast":
                    self._counters.too_fast += 1
                else:
                    self._counters.crowded_out += 1
                sock.close()
                continue
            try:
                tune(sock)
            except OSError:  # already closed by the peer
                permit.release()
                sock.close()
                continue
            connection = _PendingConnection(
                self, self._loop, AcceptedSocket(sock, format_host_port(address[0], address[1]), permit)
            )
            self._pending.add(connection)
            connection.start(self._limits.connect_timeout_s)

    def _resume(self) -> None:
        self._paused = None
        if self._sock is not None and self._loop is not None:
            self._loop.add_reader(self._sock.fileno(), self._accept)

    # --- callbacks of pending connections

    def on_preamble(self, connection: _PendingConnection, accepted: AcceptedSocket, preamble: bytes) -> None:
        """Hand a connection to its route, or close it if the preamble is invalid."""
        self._pending.discard(connection)
        kind = kind_of(preamble)
        route = None if kind is None else self._routes.get(kind)
        if route is None:
            self._counters.bad_preambles += 1
            _log.warning("peer.bad_preamble", address=accepted.where)
            accepted.close()
        elif route.loop is self._loop:
            route.take(accepted)
        else:
            try:
                route.loop.call_soon_threadsafe(route.take, accepted)
            except RuntimeError:  # that loop is closed: the node is stopping
                accepted.close()

    def on_closed(self, connection: _PendingConnection, *, late: bool) -> None:
        """Drop a connection that ended before its preamble was complete."""
        self._pending.discard(connection)
        if late:
            self._counters.greeting_late += 1


class _PendingConnection:
    """A connection whose preamble has not arrived."""

    __slots__ = ("_accepted", "_descriptor", "_listener", "_loop", "_preamble", "_timer")

    def __init__(self, listener: PeerListener, loop: asyncio.AbstractEventLoop, accepted: AcceptedSocket) -> None:
        self._listener = listener
        self._loop = loop
        self._accepted = accepted
        self._descriptor = accepted.sock.fileno()
        self._preamble = b""
        self._timer: asyncio.TimerHandle | None = None

    def start(self, timeout_s: float) -> None:
        self._timer = self._loop.call_later(timeout_s, self._on_timeout)
        self._loop.add_reader(self._descriptor, self._readable)

    def close(self, *, late: bool = False) -> None:
        self._detach()
        self._accepted.close()
        self._listener.on_closed(self, late=late)

    def _on_timeout(self) -> None:
        self.close(late=True)

    def _readable(self) -> None:
        try:
            data = self._accepted.sock.recv(PREAMBLE_BYTES - len(self._preamble))
        except (BlockingIOError, InterruptedError):
            return
        except OSError:
            data = b""
        if not data:
            self.close()
            return
        self._preamble += data
        if len(self._preamble) == PREAMBLE_BYTES:
            self._detach()
            self._listener.on_preamble(self, self._accepted, self._preamble)

    def _detach(self) -> None:
        self._loop.remove_reader(self._descriptor)
        if self._timer is not None:
            self._timer.cancel()


def check_address(host: str, port: int) -> None:
    """Raise `StartRefusedError` if a listener could not bind this address now. Blocks."""
    try:
        family, _, _, _, sockaddr = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM, flags=_RESOLVE_FLAGS)[0]
        _listening(family, sockaddr).close()
    except OSError as error:
        raise _refusal(host, port, error) from error


def _refusal(host: str, port: int, error: OSError) -> StartRefusedError:
    where = format_host_port(host, port)
    reason = "the port is in use" if error.errno == errno.EADDRINUSE else error.strerror
    return StartRefusedError(f"cannot listen for other nodes on {where} (peer.host, peer.port): {reason}")


def _listening(family: int, sockaddr: object) -> socket.socket:
    sock = socket.socket(family, socket.SOCK_STREAM)
    try:
        sock.setblocking(False)
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        if family == socket.AF_INET6:
            sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        sock.bind(sockaddr)  # type: ignore[arg-type]
        sock.listen(_BACKLOG)
    except BaseException:
        sock.close()
        raise
    return sock
