"""The default sync transport: a thread-safe pool of blocking sockets.

A connection serves one request at a time. It is then handed to the longest-waiting thread or pushed onto its endpoint's
idle stack. Reuse is LIFO, so a lightly loaded client keeps few connections.
"""

from __future__ import annotations

import math
import os
import socket
import ssl
import threading
import time
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Final

from themis._base.cancellation import CancellationToken
from themis.errors import ClientClosed, ConfigurationError
from themis.transport.addresses import connect
from themis.transport.http1 import ResponseParser, request_head
from themis.transport.liveness import LivenessWatch, ProbeHistory
from themis.transport.message import Endpoint, FailureKind, Request, Response, TransportFailure
from themis.transport.multiplex import Batch
from themis.transport.tls import TlsOptions

__all__ = ["SocketTransport"]

# Below this size one copy is cheaper than a second system call (and a second packet).
_JOIN_BYTES_MAX: Final = 64 * 1024
_RECV_BYTES: Final = 64 * 1024
# A connection idle for longer is checked before use: its node may have stopped.
_FRESH_S: Final = 0.01


class _Waiter:
    """A thread waiting for the pool. `ready` is released with a connection, or with permission to open one."""

    __slots__ = ("connection", "ready")

    def __init__(self) -> None:
        self.connection: _Connection | None = None
        self.ready = threading.Lock()
        self.ready.acquire()


class _Pool:
    """The connections of one endpoint: an idle stack, the total count, and a queue of waiters.

    A released connection is handed directly to the first waiter. If waiters were only woken, the releasing thread could
    take the connection back and starve them.
    """

    __slots__ = ("endpoint", "idle", "lock", "total", "waiters")

    def __init__(self, endpoint: Endpoint) -> None:
        self.endpoint = endpoint
        self.idle: list[_Connection] = []
        self.total = 0
        self.waiters: deque[_Waiter] = deque()
        self.lock = threading.RLock()  # a signal handler may close the client in the thread that holds the lock

    def release(self, connection: _Connection | None) -> None:
        """Release a connection, or None to release the slot of a closed one."""
        with self.lock:
            if self.waiters:
                waiter = self.waiters.popleft()
                waiter.connection = connection
                waiter.ready.release()
            elif connection is not None:
                self.idle.append(connection)
            else:
                self.total -= 1

    def wait(self, waiter: _Waiter, timeout_s: float) -> bool:
        """Wait in the queue. On timeout, leave it and return False."""
        came = False
        try:
            came = waiter.ready.acquire(timeout=max(timeout_s, 0.0))
        finally:
            # After KeyboardInterrupt, too.
            if not came:
                self._leave(waiter)
        return came

    def _leave(self, waiter: _Waiter) -> None:
        with self.lock:
            if waiter in self.waiters:
                self.waiters.remove(waiter)
                return
        # The handover raced with the timeout; pass it on to the next waiter.
        self.release(waiter.connection)


class _Connection:
    __slots__ = ("idle_since", "pool", "sock", "used")

    def __init__(self, pool: _Pool, sock: socket.socket) -> None:
        self.pool = pool
        self.sock = sock
        self.used = False
        self.idle_since = 0.0

    def looks_alive(self) -> bool:
        """Whether an idle connection is open. If it is readable, the server has closed it."""
        try:
            self.sock.setblocking(False)
            self.sock.recv(1)
        except (BlockingIOError, ssl.SSLWantReadError):
            return True
        except OSError:
            return False
        return False

    def exchange(
        self,
        request: Request,
        head: bytes,
        deadline: float,
        receive: Callable[[], bytes] | None = None,
        sink: Callable[[bytes], None] | None = None,
    ) -> tuple[Response, bool]:
        """Return the response, and whether the connection is reusable. `receive` reads without the deadline."""
        parser = ResponseParser(request.method, sink)
        sock = self.sock
        try:
            try:
                _limit(sock, deadline)
                if len(request.body) <= _JOIN_BYTES_MAX:
                    sock.sendall(head + request.body)
                else:
                    sock.sendall(head)
                    _limit(sock, deadline)
                    sock.sendall(request.body)
            except TimeoutError:
                raise
            except OSError:
                # The server may have rejected a large body and closed; its response may still be readable.
                if not self._read_early_response(parser, deadline):
                    raise
                return parser.response(), False
            while True:
                if receive is None:
                    _limit(sock, deadline)
                    data = sock.recv(_RECV_BYTES)
                else:
                    data = receive()
                if not data:
                    if parser.eof():
                        return parser.response(), False
                    raise ConnectionResetError("the server closed the connection before the response was complete")
                if parser.feed(data):
                    return parser.response(), parser.reusable
        except TimeoutError:
            raise TransportFailure(FailureKind.TIMEOUT, "timed out waiting for the response", sent=True) from None
        except OSError as error:
            stale = self.used and not parser.started
            raise TransportFailure(FailureKind.LOST, _describe(error), sent=True, reused=stale) from error

    def poll(
        self,
        request: Request,
        head: bytes,
        deadline: float,
        cancellation: CancellationToken,
        sink: Callable[[bytes], None] | None = None,
    ) -> tuple[Response, bool]:
        """An exchange that another thread can interrupt. Raises WaitCanceled."""
        try:
            with cancellation.interrupting(self._shut_down):
                return self.exchange(request, head, deadline, sink=sink)
        finally:
            cancellation.raise_if_canceled()

    def _shut_down(self) -> None:
        # Bypasses TLS, whose state belongs to the reading thread. That thread may have closed the socket already.
        with suppress(OSError):
            socket.socket.shutdown(self.sock, socket.SHUT_RDWR)

    def _read_early_response(self, parser: ResponseParser, deadline: float) -> bool:
        try:
            _limit(self.sock, min(deadline, time.monotonic() + 1.0))
            while data := self.sock.recv(_RECV_BYTES):
                if parser.feed(data):
                    return True
        except OSError:
            return False
        return parser.eof()


class SocketTransport:
    """HTTP/1.1 over pooled sockets, for `ThemisClient`.

    Args:
        tls: How to verify https endpoints; None uses the system's CAs. Files are read immediately.
        pool_size: Maximum connections per endpoint; further requests wait, within their timeout. The long polls of
            change feeds have a separate pool.
        connect_timeout_s: Timeout of one connection attempt.
        idle_s_max: A connection idle for longer is closed, not reused; keep this below the server's limit.
    """

    def __init__(
        self,
        *,
        tls: TlsOptions | None = None,
        pool_size: int = 32,
        connect_timeout_s: float = 5.0,
        idle_s_max: float = 30.0,
    ) -> None:
        if pool_size < 1:
            raise ConfigurationError("pool_size must be at least 1")
        if not connect_timeout_s > 0:
            raise ConfigurationError("connect_timeout must be more than 0 seconds")
        # Without `tls`, created lazily: loading the system's CAs is slow, and many clients use only http.
        self._ssl_context: ssl.SSLContext | None = tls.context() if tls is not None else None
        self._pool_size = pool_size
        self._connect_timeout_s = connect_timeout_s
        self._idle_s_max = idle_s_max
        self._pools: dict[tuple[str, bool], _Pool] = {}
        self._lock = threading.RLock()
        self._closed = False
        self._pid = os.getpid()
        self._sweep_at = time.monotonic() + idle_s_max

    def send(self, request: Request, timeout: float) -> Response:
        """Send one request within `timeout` seconds. Raises TransportFailure."""
        deadline = time.monotonic() + timeout
        head = request_head(request)
        connection = self._acquire(request, min(deadline, time.monotonic() + (request.silence_s or timeout)))
        reusable = False
        try:
            if request.is_watched:
                receive = partial(
                    self._receive_watched, connection.sock, LivenessWatch(request, timeout, ProbeHistory())
                )
                response, reusable = connection.exchange(request, head, deadline, receive)
            elif request.long_poll is None:
                response, reusable = connection.exchange(request, head, deadline)
            else:
                response, reusable = connection.poll(request, head, deadline, request.long_poll)
        except TransportFailure as failure:
            if failure.reused:
                # What closed this idle connection (a restart, a proxy's limit) has likely closed its neighbours too.
                self._drop_idle(connection.pool)
            raise
        finally:
            self._release(connection, reusable)
        return response

    def send_batch(self, batch: Batch, cancellation: CancellationToken) -> Response:
        """Send the parts of a batch that still wait when a connection is ready, and feed it the response."""
        connection = self._acquire(batch.head, batch.deadline)
        reusable = False
        try:
            request = batch.seal()
            head = request_head(request)
            response, reusable = connection.poll(request, head, batch.deadline, cancellation, batch.feed)
        except TransportFailure as failure:
            if failure.reused:
                self._drop_idle(connection.pool)
            raise
        finally:
            self._release(connection, reusable)
        return response

    def _receive_watched(self, sock: socket.socket, watch: LivenessWatch) -> bytes:
        while True:
            _limit(sock, min(watch.deadline, time.monotonic() + watch.interval_s))
            with suppress(TimeoutError):
                return sock.recv(_RECV_BYTES)
            watch.check(self)

    def close(self) -> None:
        """Close idle connections now, and those in use when they are released."""
        with self._lock:
            self._closed = True
            pools = list(self._pools.values())
        for pool in pools:
            self._drop_idle(pool)

    @staticmethod
    def _drop_idle(pool: _Pool, before: float = math.inf) -> None:
        """Close what has been idle since `before`."""
        with pool.lock:
            dropped = [connection for connection in pool.idle if connection.idle_since < before]
            pool.idle = [connection for connection in pool.idle if connection.idle_since >= before]
            pool.total -= len(dropped)
        for connection in dropped:
            connection.sock.close()

    def _acquire(self, request: Request, deadline: float) -> _Connection:
        endpoint, pool = request.endpoint, self._pool(request)
        connection: _Connection | None = None
        waiter: _Waiter | None = None
        with pool.lock:
            if pool.idle:
                connection = pool.idle.pop()
            elif pool.total < self._pool_size or request.long_poll is not None:
                pool.total += 1
            else:
                waiter = _Waiter()
                pool.waiters.append(waiter)
        if waiter is not None:
            if not pool.wait(waiter, deadline - time.monotonic()):
                message = f"timed out waiting for a free connection to {endpoint.url}"
                raise TransportFailure(FailureKind.TIMEOUT, message, sent=False)
            connection = waiter.connection
        if connection is not None:
            idle_s = time.monotonic() - connection.idle_since
            if idle_s <= _FRESH_S or (idle_s <= self._idle_s_max and connection.looks_alive()):
                return connection
            connection.sock.close()
        # None is permission to open a connection.
        try:
            return _Connection(pool, self._connect(endpoint, deadline))
        except BaseException:
            pool.release(None)
            raise

    def _pool(self, request: Request) -> _Pool:
        if self._pid != os.getpid():
            self._after_fork()
        key = (request.endpoint.url, request.long_poll is not None)
        pool = self._pools.get(key)
        if pool is None:
            with self._lock:
                pool = self._pools.setdefault(key, _Pool(request.endpoint))
        return pool

    def _after_fork(self) -> None:
        """Drop inherited connections in a forked child. They stay open in the parent."""
        self._lock = threading.RLock()
        with self._lock:
            if self._pid != os.getpid():
                for pool in self._pools.values():
                    for connection in pool.idle:
                        # Closes our copy of the descriptor without a TLS goodbye, which would end the parent's session.
                        os.close(connection.sock.detach())
                self._pools = {}
                self._pid = os.getpid()

    def _release(self, connection: _Connection, reusable: bool) -> None:
        now = time.monotonic()
        if now >= self._sweep_at:
            self._sweep(now)
        if not reusable or self._closed:
            connection.sock.close()
            connection.pool.release(None)
            return
        connection.used = True
        connection.idle_since = now
        connection.pool.release(connection)

    def _sweep(self, now: float) -> None:
        """Close expired idle connections at all endpoints, so that half-closed sockets do not linger."""
        self._sweep_at = now + self._idle_s_max
        with self._lock:
            pools = list(self._pools.values())
        for pool in pools:
            self._drop_idle(pool, now - self._idle_s_max)

    def _connect(self, endpoint: Endpoint, deadline: float) -> socket.socket:
        if self._closed:
            raise ClientClosed("the transport is closed")
        limit = min(deadline, time.monotonic() + self._connect_timeout_s)
        sock: socket.socket | None = None
        try:
            sock = connect(endpoint, limit)
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if endpoint.scheme == "http":
                return sock
            sock.settimeout(_remaining(limit))
            return self._context().wrap_socket(sock, server_hostname=endpoint.host)
        except OSError as error:
            if sock is not None:
                sock.close()
            # A node that cannot be reached in time is unreachable; only the caller's own deadline is a time-out.
            kind = FailureKind.CONNECT
            message = f"cannot connect to {endpoint.url}: {_describe(error)}"
            raise TransportFailure(kind, message, sent=False) from error

    def _context(self) -> ssl.SSLContext:
        if self._ssl_context is None:
            self._ssl_context = TlsOptions().context()
        return self._ssl_context


def _remaining(deadline: float) -> float:
    # A timeout of 0 would mean non-blocking, so use at least a millisecond.
    return max(deadline - time.monotonic(), 0.001)


def _limit(sock: socket.socket, deadline: float) -> None:
    remaining = deadline - time.monotonic()
    if remaining <= 0:
        raise TimeoutError
    sock.settimeout(remaining)


def _describe(error: OSError) -> str:
    return str(error.strerror or error) or type(error).__name__
