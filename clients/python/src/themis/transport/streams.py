"""The default async transport: pooled connections on asyncio's (or uvloop's) transports.

A connection is an `asyncio.Protocol` that feeds the parser as bytes arrive and wakes its one waiting exchange at the
end: no stream reader in between, no task per request, one timer.
"""

from __future__ import annotations

import asyncio
import socket
import ssl
import time
from collections import deque
from typing import cast

from themis.errors import ClientClosed, ConfigurationError
from themis.transport.addresses import aconnect
from themis.transport.http1 import ResponseParser, request_head
from themis.transport.message import Endpoint, FailureKind, Request, Response, TransportFailure
from themis.transport.multiplex import Batch
from themis.transport.tls import TlsOptions

__all__ = ["StreamTransport"]


class _Pool:
    """The connections of one endpoint: an idle stack, the total count, and a queue of waiters.

    A released connection is handed directly to the first waiter. If waiters were only woken, the releasing task could
    take the connection back and starve them.
    """

    __slots__ = ("endpoint", "idle", "total", "waiters")

    def __init__(self, endpoint: Endpoint) -> None:
        self.endpoint = endpoint
        self.idle: list[_Connection] = []
        self.total = 0
        self.waiters: deque[asyncio.Future[_Connection | None]] = deque()

    def release(self, connection: _Connection | None) -> None:
        """Release a connection, or None to release the slot of a closed one."""
        while self.waiters:
            waiter = self.waiters.popleft()
            if not waiter.done():
                waiter.set_result(connection)
                return
        if connection is not None:
            self.idle.append(connection)
        else:
            self.total -= 1


class _Connection(asyncio.Protocol):
    """One connection; at most one exchange at a time."""

    __slots__ = ("_parser", "_sock", "_transport", "_waiter", "idle_since", "lost", "pool", "used")

    def __init__(self, pool: _Pool, sock: socket.socket) -> None:
        self.pool = pool
        self._sock = sock
        self.lost = False
        self.used = False
        self.idle_since = 0.0
        self._transport: asyncio.Transport | None = None
        self._parser: ResponseParser | None = None
        self._waiter: asyncio.Future[bool] | None = None

    async def exchange(
        self, request: Request, head: bytes, parser: ResponseParser, deadline: float, loop: asyncio.AbstractEventLoop
    ) -> tuple[Response, bool]:
        transport = cast("asyncio.Transport", self._transport)
        self._parser = parser
        waiter = self._waiter = loop.create_future()
        timer = loop.call_at(deadline, self._expire)
        try:
            if request.body:
                transport.writelines((head, request.body))
            else:
                transport.write(head)
            reusable = await waiter
            return parser.response(), reusable and not self.lost
        finally:
            timer.cancel()
            self._parser = self._waiter = None

    def abort(self) -> None:
        """End the connection now, without flushing; also when its event loop has been closed."""
        self.lost = True
        if self._transport is None:
            return
        try:
            self._transport.abort()
        except RuntimeError:
            # asyncio closes a socket by its loop only.
            self._sock.close()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Remember the transport."""
        self._transport = cast("asyncio.Transport", transport)

    def data_received(self, data: bytes) -> None:
        """Feed the parser. Unsolicited bytes close the connection."""
        parser, waiter = self._parser, self._waiter
        if parser is None or waiter is None or waiter.done():
            self.abort()
            return
        try:
            if parser.feed(data) and not waiter.done():  # a batch may cancel its exchange while it is fed
                waiter.set_result(parser.reusable)
        except TransportFailure as failure:
            self.abort()
            if not waiter.done():
                waiter.set_exception(failure)

    def eof_received(self) -> bool:
        """The server closed its side: that ends the connection for us too."""
        self.lost = True
        return False

    def connection_lost(self, exc: Exception | None) -> None:
        """Settle the exchange that was waiting."""
        self.lost = True
        parser, waiter = self._parser, self._waiter
        if parser is None or waiter is None or waiter.done():
            return
        if exc is None and parser.eof():
            waiter.set_result(False)
            return
        stale = self.used and not parser.started
        message = str(exc) if exc else "the server closed the connection before the response was complete"
        waiter.set_exception(TransportFailure(FailureKind.LOST, message, sent=True, reused=stale))

    def _expire(self) -> None:
        waiter = self._waiter
        if waiter is not None and not waiter.done():
            self.abort()
            waiter.set_exception(TransportFailure(FailureKind.TIMEOUT, "timed out waiting for the response", sent=True))


class StreamTransport:
    """HTTP/1.1 over pooled asyncio connections, for `AsyncThemisClient`.

    It can be used in successive event loops, but not in two at once, and can be closed in a later one. Call `aclose()`
    before the loop ends to avoid asyncio's ResourceWarning about connections that outlive it.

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
        pool_size: int = 64,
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
        self._loop: asyncio.AbstractEventLoop | None = None
        self._closed = False

    async def asend(self, request: Request, timeout: float) -> Response:
        """Send one request within `timeout` seconds. Raises TransportFailure."""
        return await self._send(request, timeout, None)

    async def asend_batch(self, batch: Batch) -> Response:
        """Send the parts of a batch that still wait when a connection is ready, and feed it the response."""
        return await self._send(batch.head, batch.deadline - time.monotonic(), batch)

    async def _send(self, request: Request, timeout: float, batch: Batch | None) -> Response:
        loop = asyncio.get_running_loop()
        deadline = loop.time() + timeout
        head = request_head(request)
        connection = await self._acquire(request, deadline, loop)
        reusable = False
        try:
            if batch is not None:
                request = batch.seal()
                head = request_head(request)
            parser = ResponseParser(request.method, None if batch is None else batch.feed)
            response, reusable = await connection.exchange(request, head, parser, deadline, loop)
        except TransportFailure as failure:
            if failure.reused:
                # What closed this idle connection (a restart, a proxy's limit) has likely closed its neighbours too.
                self._drop_idle(connection.pool)
            raise
        finally:
            # Also on cancellation: an unread response would be mistaken for that of the next request.
            self._release(connection, reusable, loop)
        return response

    async def aclose(self) -> None:
        """Close idle connections now, and those in use when they are released."""
        self._closed = True
        self._drop_all()

    def _drop_all(self) -> None:
        for pool in self._pools.values():
            self._drop_idle(pool)

    @staticmethod
    def _drop_idle(pool: _Pool) -> None:
        for connection in pool.idle:
            connection.abort()
        pool.total -= len(pool.idle)
        pool.idle.clear()

    async def _acquire(self, request: Request, deadline: float, loop: asyncio.AbstractEventLoop) -> _Connection:
        if loop is not self._loop:
            if self._loop is not None and self._loop.is_closed():
                self._drop_all()
            self._loop = loop
            self._pools = {}
        key = (request.endpoint.url, request.long_poll is not None)
        pool = self._pools.get(key)
        if pool is None:
            pool = self._pools[key] = _Pool(request.endpoint)
        connection: _Connection | None = None
        if pool.idle:
            connection = pool.idle.pop()
        elif pool.total < self._pool_size or request.long_poll is not None:
            pool.total += 1
        else:
            connection = await self._wait_for_slot(pool, deadline, loop)
        if connection is not None:
            if not connection.lost and loop.time() - connection.idle_since <= self._idle_s_max:
                return connection
            connection.abort()
        # None is permission to open a connection.
        try:
            return await self._connect(pool, deadline, loop)
        except BaseException:
            pool.release(None)
            raise

    async def _wait_for_slot(self, pool: _Pool, deadline: float, loop: asyncio.AbstractEventLoop) -> _Connection | None:
        waiter: asyncio.Future[_Connection | None] = loop.create_future()
        pool.waiters.append(waiter)
        try:
            async with asyncio.timeout_at(deadline):
                return await waiter
        except BaseException as error:
            if waiter.done() and not waiter.cancelled():
                # The handover raced with the timeout; pass it on to the next waiter.
                pool.release(waiter.result())
            elif waiter in pool.waiters:
                # Already dequeued if a connection was released after the wait ended.
                pool.waiters.remove(waiter)
            if isinstance(error, TimeoutError):
                message = f"timed out waiting for a free connection to {pool.endpoint.url}"
                raise TransportFailure(FailureKind.TIMEOUT, message, sent=False) from None
            raise

    def _release(self, connection: _Connection, reusable: bool, loop: asyncio.AbstractEventLoop) -> None:
        if not reusable or self._closed:
            connection.abort()
            connection.pool.release(None)
            return
        connection.used = True
        connection.idle_since = loop.time()
        connection.pool.release(connection)

    async def _connect(self, pool: _Pool, deadline: float, loop: asyncio.AbstractEventLoop) -> _Connection:
        if self._closed:
            raise ClientClosed("the transport is closed")
        endpoint = pool.endpoint
        context = self._context() if endpoint.scheme == "https" else None
        limit = min(deadline, loop.time() + self._connect_timeout_s)
        try:
            async with asyncio.timeout_at(limit):
                sock = await aconnect(endpoint, limit, loop)
                _, connection = await loop.create_connection(
                    lambda: _Connection(pool, sock),
                    sock=sock,
                    ssl=context,
                    server_hostname=endpoint.host if context is not None else None,
                )
        except OSError as error:
            message = f"cannot connect to {endpoint.url}: {str(error.strerror or error) or 'timed out'}"
            raise TransportFailure(FailureKind.CONNECT, message, sent=False) from error
        return connection

    def _context(self) -> ssl.SSLContext:
        if self._ssl_context is None:
            self._ssl_context = TlsOptions().context()
        return self._ssl_context
