"""One HTTP/1.1 client connection: aiohttp does the parsing and flow control, and requests are dispatched here.

aiohttp's own dispatch creates a task, a request and a writer per message, which costs twice as much as an entire entity
read. It also has no timeout for slowly arriving headers, no per-address connection limit, and returns HTML for bad
requests. This module uses private attributes of RequestHandler, so aiohttp is pinned to a minor version; the raw socket
tests (tests/integration/hostile) detect changes in its behavior.
"""

from __future__ import annotations

import asyncio
import heapq
from collections import Counter
from contextlib import suppress
from typing import Any, Final, cast

from aiohttp import StreamReader, web
from aiohttp.http import RawRequestMessage
from aiohttp.http_exceptions import BadHttpMessage, LineTooLong
from aiohttp.streams import EMPTY_PAYLOAD
from aiohttp.web_protocol import RequestHandler

from themis_server._generated.errors import ErrorCode
from themis_server.admission.background import in_background
from themis_server.api.connections.dispatcher import Dispatcher
from themis_server.api.messages.proxies import is_forwarded
from themis_server.api.messages.request import LAST_HEADERS_FOR_PROXY, Origin, Request
from themis_server.api.messages.response import Stream
from themis_server.api.parsers import writer_schemas
from themis_server.errors import ThemisServerError
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.observability.log import get_logger
from themis_server.security.rights import Principal

_log = get_logger(__name__)
_SWEEP_S: Final = 0.5
_QUEUE_MAX: Final = 2
"""Reading pauses at this many queued requests, since each may carry a body."""
_HEAD_END: Final = b"\r\n\r\n"
_WRITER_SCHEMA: Final = writer_schemas.HEADER.lower().encode()
_SLACK_BYTES: Final = 4096
"""A writer schema that is this much too long still gets its own error."""
_LINGERING_S: Final = 2.0
"""How long the rest of a rejected body is read and discarded, so that the client can receive the response."""
_IDLE_S: Final = 1.0
"""A connection idle for less than this is likely to be reused, and is not evicted."""
_EVICTION_RATIO: Final = 32
"""One in this many connections is evicted at a time: finding idle ones costs more than closing them."""
_DRAIN_BYTES_PER_S_MIN: Final = 1024
"""A client that reads a response more slowly (bytes per second) is disconnected, to free its buffer."""


class Connection(RequestHandler):
    """An HTTP/1.1 connection with limits."""

    __slots__ = (
        "_body_left",
        "_desynced",
        "_edge",
        "_fragmented",
        "_head_bytes",
        "_header_bytes_max",
        "_may_be_long",
        "_next_begun",
        "_origin",
        "_rejected",
        "head_since_s",
    )

    def __init__(
        self,
        server: Server,
        header_bytes_max: int,
        delegate: Principal | None = None,
        write: WriteTag | None = None,
        **options: Any,
    ) -> None:
        # The parser has one limit for all headers. It gets that of a writer schema, and `start` checks the others.
        longest = max(header_bytes_max, len(writer_schemas.HEADER) + writer_schemas.BYTES_MAX + _SLACK_BYTES)
        super().__init__(server, max_field_size=longest, **options)
        self._header_bytes_max = header_bytes_max
        self._may_be_long = False
        """Whether enough has ever arrived at once, or in pieces, for a header to exceed its limit."""
        self._head_bytes = 0
        """Of the incomplete head."""
        self._max_msg_queue_size, self._msg_queue_resume_size = _QUEUE_MAX, 0
        self._edge = server.edge
        self._origin = Origin(delegate=delegate, write=write)
        self._rejected = False
        self._desynced = False
        """The parser may have dropped bytes after the last request, so the next ones may be from the middle of another.
        """
        self._body_left = 0
        """Remaining body bytes of a request with an Upgrade header."""
        self._fragmented = False
        """Whether a head arrived in pieces: a head terminator in the data may then not be that of the last request."""
        self._next_begun = False
        """Whether bytes of the next request's head have already arrived."""
        self.head_since_s: float | None = None
        """When the incomplete head began to arrive; None if there is none."""

    # Transport callbacks

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Count the connection; reject it if its address has too many."""
        peer = transport.get_extra_info("peername")
        self._origin.address = self._origin.peer = str(peer[0]) if peer else ""
        if not self._edge.connection_opened(self._origin.peer):
            self._rejected = True
            # A cast and no isinstance: uvloop's transports do not inherit from asyncio's.
            stream = cast(asyncio.Transport, transport)
            stream.write(self._edge.connection_limit_response())
            stream.close()
            return
        super().connection_made(transport)
        self.head_since_s = self._loop.time()

    def connection_lost(self, exc: BaseException | None) -> None:
        """Uncount the connection."""
        self._edge.connection_closed(self._origin.peer)
        if not self._rejected:
            super().connection_lost(exc)

    def data_received(self, data: bytes) -> None:
        """Feed the parser, and track whether a head is partially received."""
        if self._rejected:
            return
        before = self._request_count
        body_complete = (self._request_in_progress or self._messages) and self._last_content().is_eof()
        RequestHandler.data_received(self, data)  # super() would cost as much again as this whole method
        if self._request_count != before:
            self.head_since_s = None
            if len(data) > self._header_bytes_max:
                self._may_be_long = True
            last, content = self._messages[-1]
            if not isinstance(last, RawRequestMessage):
                self._fail_body()
            elif last.upgrade and not self._upgraded:
                # Except for websockets, the parser drops what follows an Upgrade request in the same buffer.
                length = 0 if last.chunked else int(last.headers.get("Content-Length", 0))
                self._body_left = length - (len(data) - data.find(_HEAD_END) - len(_HEAD_END))
                self._desynced = self._body_left < 0 or last.chunked or self._fragmented
            if data:  # empty data means the parser is resuming buffered input
                self._next_begun = content is EMPTY_PAYLOAD and not data.endswith(b"\n")
        elif data:
            self._fragmented = True
            if self._body_left > 0:
                self._body_left -= len(data)
                self._desynced = self._body_left < 0
            if self.head_since_s is None and not self._request_in_progress and not self._messages:
                self.head_since_s = self._loop.time()
            elif body_complete:
                self._next_begun = True
            if self.head_since_s is not None or body_complete:
                self._may_be_long, self._head_bytes = True, self._head_bytes + len(data)
                if self._head_bytes > self._edge.head_bytes_max():
                    self._write(
                        self._edge.reject_malformed(_header_too_long(self._header_bytes_max)).encode_standalone()
                    )
                    self.force_close()

    def _last_content(self) -> StreamReader:
        """Return the body stream of the most recently parsed request."""
        return self._messages[-1][1] if self._messages else cast(Request, self._current_request).content

    def _fail_body(self) -> None:
        """Fail the reader of a malformed body; the parser reports the error only as the next message."""
        content = self._messages[-2][1] if len(self._messages) > 1 else None
        if content is None and self._current_request is not None:
            content = self._current_request.content
        if content is not None and not content.is_eof():
            content.set_exception(web.RequestPayloadError("the body is malformed"))

    # Responding

    async def start(self) -> None:
        """Serve requests in order until either side closes."""
        origin, is_first = self._origin, True
        try:
            while not (self._close or self._force_close):
                message, content = await self._next_message()
                if not isinstance(message, RawRequestMessage):
                    self._write(
                        self._edge.reject_malformed(
                            _head_error(message.exc, message.message, self._header_bytes_max)
                        ).encode_standalone()
                    )
                    break
                if self._may_be_long and self._has_long_header(message):
                    self._write(
                        self._edge.reject_malformed(_header_too_long(self._header_bytes_max)).encode_standalone()
                    )
                    break
                if is_first:
                    is_first = False
                    if is_forwarded(message.headers) or message.should_close:  # SDKs keep their connections
                        origin.last_headers = LAST_HEADERS_FOR_PROXY
                if not await self._respond(Request(message, content, self.transport, origin)):
                    break
                if self._messages:
                    await asyncio.sleep(0)  # do not let a pipelining client starve the others
        except Exception as error:
            _log.error("connection.failed", exc=error)
        finally:
            self._task_handler = None
            self._close_transport()

    def _has_long_header(self, message: RawRequestMessage) -> bool:
        self._head_bytes = 0
        long = [name.lower() for name, value in message.raw_headers if len(name) + len(value) > self._header_bytes_max]
        return long not in ([], [_WRITER_SCHEMA])

    async def _next_message(self) -> tuple[Any, StreamReader]:
        """Wait for the next message; return it with its body."""
        messages = self._messages
        if not messages:
            self._waiter = self._loop.create_future()
            try:
                await self._waiter
            finally:
                self._waiter = None
        taken = messages.popleft()
        if self._parser is not None:
            self._parser.message_consumed()
        if self._buffer_paused and not messages:
            self._resume_reading_if_drained()
        return taken

    async def _respond(self, request: Request) -> bool:
        """Serve one request; return whether the connection stays open."""
        content, response = request.content, None
        self._current_request = cast(web.BaseRequest, request)  # notified if the connection is lost
        self._request_in_progress = True
        try:
            response = await self._edge.handle(request)
            if not content.is_eof() or (self._desynced and not self._messages):
                response.closes = True
            self._write(*response.encode_pieces(request))
            if response.stream is not None and request.method != "HEAD":
                response.closes |= not await self._write_chunks(request, response.stream)
            if self._paused:
                response.body = b""  # the transport has it
                await self._wait_drained()
            if not content.is_eof():
                await self._linger(content)
        finally:
            self._edge.finish(response)
            self._current_request = None
            self._request_in_progress = False
            if self._handler_waiter is not None and not self._handler_waiter.done():
                self._handler_waiter.set_result(None)
        if response.closes or not request.keep_alive or self.transport is None:
            return False
        if self._upgraded:
            self._ignore_upgrade()
        if self._next_begun and not self._messages:
            self._next_begun = False
            self.head_since_s = self._loop.time()
        self._next_keepalive_close_time = self._loop.time() + self._keepalive_timeout
        if self._keepalive_handle is None:
            self._keepalive_handle = self._loop.call_at(self._next_keepalive_close_time, self._process_keepalive)
        return True

    def _write(self, *pieces: bytes) -> None:
        """Write to the client; a closed connection is not an error."""
        transport = self.transport
        for data in pieces:
            if transport is not None and not transport.is_closing():
                transport.write(data)

    async def _write_chunks(self, request: Request, stream: Stream) -> bool:
        """Write a chunked body with backpressure; return whether it is complete. Only then is the last chunk sent."""

        async def send(piece: bytes) -> None:
            if self.transport is None or self.transport.is_closing():
                raise ConnectionResetError("the client disconnected")
            if piece:  # an empty chunk is the last
                self.transport.write(b"%x\r\n%b\r\n" % (len(piece), piece))
            if self._paused:
                await self._wait_drained()

        try:
            # The timeout fires when the client disconnects, which no write would detect while there is nothing to send.
            async with asyncio.timeout(None if self.transport is not None else 0) as timeout:
                request.on_disconnect = lambda: None if timeout.expired() else timeout.reschedule(0)
                is_complete = await stream(send)
        except TimeoutError:
            return False
        finally:
            request.on_disconnect = None
        if is_complete:
            self._write(b"0\r\n\r\n")
        return is_complete

    async def _wait_drained(self) -> None:
        """Wait for the write buffer to drain; abort the connection if the client reads too slowly."""
        while (transport := self.transport) is not None:
            left = transport.get_write_buffer_size()
            try:
                async with asyncio.timeout(self._keepalive_timeout):
                    await self._drain_helper()
            except TimeoutError:
                self._drain_waiter = None  # aiohttp would wait on the canceled future again
                taken = left - transport.get_write_buffer_size()
                if taken >= _DRAIN_BYTES_PER_S_MIN * self._keepalive_timeout:
                    continue
                transport.abort()
            except ConnectionError:
                pass
            return

    def _ignore_upgrade(self) -> None:
        """Resume HTTP parsing after an Upgrade request, at which the parser stopped."""
        if self._parser is not None and not self._messages:
            tail, self._message_tail = self._message_tail, b""
            self._parser.set_upgraded(False)
            self._upgraded = False
            if tail:
                self.data_received(tail)
            if self._buffer_paused:
                self._resume_reading_if_drained()

    async def _linger(self, content: StreamReader) -> None:
        """Read and discard the rest of a request that was answered early.

        Closing immediately would reset the connection and lose the response.
        """
        with suppress(web.RequestPayloadError, OSError):  # TimeoutError is one
            async with asyncio.timeout(_LINGERING_S):
                while not content.is_eof():
                    await content.readany()

    # Closing

    def close_when_done(self) -> None:
        """Close now if idle; otherwise the pending response closes the connection (`Response.closes`).

        aiohttp's own close() would drop all further input, including the rest of an accepted body.
        """
        if not self._request_in_progress and not self._messages:
            self.close()

    def force_close(self) -> None:
        """Close even with a request in progress. aiohttp also calls this on keep-alive timeout."""
        self._close_transport()  # aiohttp forgets the transport, which would wait forever on a stalled client
        super().force_close()

    def _close_transport(self) -> None:
        """Close once the buffer is flushed, or abort after a timeout if the client does not read."""
        transport = self.transport
        if transport is not None:
            transport.close()
            if transport.get_write_buffer_size():
                self._loop.call_later(self._keepalive_timeout, transport.abort)

    @property
    def idle_since_s(self) -> float | None:
        """When the connection became idle; None if it is busy or about to close."""
        transport = self.transport
        if self._request_in_progress or self._messages or self._close or self._force_close or transport is None:
            return None
        if transport.get_write_buffer_size():
            return None  # the last response is still being sent
        if self.head_since_s is not None:
            return self.head_since_s
        return self._next_keepalive_close_time - self._keepalive_timeout

    def head_overdue(self, deadline_s: float) -> bool:
        """Whether a head began to arrive before `deadline_s` and is not complete."""
        return self.head_since_s is not None and self.head_since_s <= deadline_s and not self._request_in_progress

    def time_out_head(self) -> None:
        """Send request_timeout for an incomplete head, and close."""
        self.head_since_s = None
        transport = self.transport
        if transport is not None:
            transport.write(self._edge.head_timeout_response())
        self.force_close()


def _header_too_long(bytes_max: int) -> ThemisServerError:
    detail = f"a header is longer than {bytes_max} bytes; if it holds an OIDC token, put fewer groups into that"
    return ThemisServerError(ErrorCode.HEADERS_TOO_LARGE, detail)


def _head_error(exc: BaseException | None, message: str | None, header_bytes_max: int) -> ThemisServerError:
    if isinstance(exc, LineTooLong):
        # The parser buffers the target in a bytearray and headers in bytes; nothing else tells which was too long.
        if isinstance(exc.args[0], bytearray):
            return ThemisServerError(ErrorCode.URI_TOO_LONG, "the request target is too long")
        return _header_too_long(header_bytes_max)
    if isinstance(exc, BadHttpMessage) and "too many headers" in str(exc).lower():
        return TooManyHeaders()
    first_line = (message or "").strip().splitlines()[:1]
    detail = first_line[0].rstrip(":") if first_line else "malformed"
    return ThemisServerError(ErrorCode.BAD_REQUEST, f"malformed HTTP request: {detail[:200]}")


class _JobConnection(Connection):
    """The connection of a job's child process."""

    __slots__ = ()

    async def _respond(self, request: Request) -> bool:
        try:
            return await super()._respond(request)
        finally:
            self._edge.job_requests += 1


class TooManyHeaders(ThemisServerError):
    """A request has too many headers; `Edge` adds the limit."""

    def __init__(self) -> None:
        super().__init__(ErrorCode.HEADERS_TOO_LARGE, "the request has too many headers")


class Server(web.Server):
    """An aiohttp server whose connections are `Connection`s."""

    def __init__(self, edge: Dispatcher, **options: Any) -> None:
        super().__init__(cast(Any, edge.handle), **options)  # never called by aiohttp: connections call it themselves
        self.edge = edge
        self._options = options
        self._sweeper: asyncio.TimerHandle | None = None

    def __call__(self, delegate: Principal | None = None, write: WriteTag | None = None) -> RequestHandler:
        """Make the protocol of a new connection; see `Origin.delegate`."""
        target, header = self.edge.line_limits()
        protocol = _JobConnection if in_background() else Connection
        return protocol(self, header, delegate, write, loop=self._loop, max_line_size=target, **self._options)

    def pre_shutdown(self) -> None:
        """Close connections that are idle, and the others after the request that is under way."""
        for connection in list(self.connections):
            cast(Connection, connection).close_when_done()

    @property
    def size(self) -> int:
        """How many connections there are."""
        return len(self._connections)

    def close_idle(self) -> int:
        """Close a batch of the longest-idle connections and return their number."""
        used_s = self._loop.time() - _IDLE_S
        idle = [
            (since_s, id(connection), connection)
            for connection in self.connections
            if isinstance(connection, Connection)
            and (since_s := connection.idle_since_s) is not None
            and since_s <= used_s
        ]
        longest = heapq.nsmallest(1 + len(self.connections) // _EVICTION_RATIO, idle)
        for _, _, connection in longest:
            connection.close_when_done()
            if connection.transport is not None:
                connection.transport.abort()  # with TLS, an unresponsive client would delay the close
        return len(longest)

    def start_sweeping(self, header_timeout_s: float) -> None:
        """Check twice a second for request heads that have timed out."""
        loop = self._loop
        self._sweeper = loop.call_later(_SWEEP_S, self.start_sweeping, header_timeout_s)
        deadline_s = loop.time() - header_timeout_s
        for connection in self.connections:
            if isinstance(connection, Connection) and connection.head_overdue(deadline_s):
                connection.time_out_head()

    def stop_sweeping(self) -> None:
        """Stop checking for timed-out heads."""
        if self._sweeper is not None:
            self._sweeper.cancel()


class ConnectionCounter:
    """How many connections each address has open."""

    def __init__(self, per_address_max: int) -> None:
        self.per_address_max = per_address_max
        self.total = 0
        self._by_address: Counter[str] = Counter()

    def opened(self, address: str) -> bool:
        """Count a connection; return False if it exceeds the limit (`closed` must still be called)."""
        self.total += 1
        self._by_address[address] += 1
        return self._by_address[address] <= self.per_address_max

    def closed(self, address: str) -> None:
        """Count one less."""
        self.total -= 1
        self._by_address[address] -= 1
        if not self._by_address[address]:
            del self._by_address[address]
