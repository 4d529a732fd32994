"""One client connection: aiohttp parses what arrives and holds back who sends too much; requests are answered here.

aiohttp's own way from a parsed message to an answer makes a task, a request and a writer for each, which costs twice as
much as all that a read of an entity needs. It also has no time-out for a head that trickles in, no bound on connections
per address, and answers a bad request with HTML. The attributes of RequestHandler that are used here are not its public
interface: the lock file pins the version, and tests that speak raw bytes to a socket (tests/integration/hostile) tell
when a new one behaves otherwise.
"""

from __future__ import annotations

import asyncio
import heapq
from collections import Counter
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Final, cast

from aiohttp import StreamReader, web
from aiohttp.http import RawRequestMessage
from aiohttp.http_exceptions import BadHttpMessage, LineTooLong
from aiohttp.streams import EMPTY_PAYLOAD
from aiohttp.web_protocol import RequestHandler

from themis_server._generated.errors import ErrorCode
from themis_server.api.answer import Stream
from themis_server.api.request import Request
from themis_server.errors import ThemisServerError
from themis_server.observability.log import get_logger

if TYPE_CHECKING:
    from themis_server.api.edge import Edge

_log = get_logger(__name__)
_SWEEP_S: Final = 0.5
_QUEUE_MAX: Final = 2
"""With so many requests waiting, no more bytes are read: each may bring a body."""
_HEAD_END: Final = b"\r\n\r\n"
_LINGERING_S: Final = 2.0
"""How long the rest of a refused body is read and dropped, so that the client gets to see the answer."""
_IDLE_S: Final = 1.0
"""A connection that was used a shorter time ago may be about to be used again."""
_CLOSED_AT_ONCE: Final = 32
"""Of so many connections one is closed to make room: to look for them costs more than to close some."""
_TAKEN_PER_S_MIN: Final = 1024
"""Who takes fewer bytes a second of an answer is given up: the rest of it is held in memory for them."""


class Connection(RequestHandler):
    """An HTTP/1.1 connection with limits."""

    __slots__ = ("_address", "_astray", "_body_left", "_edge", "_next_begun", "_refused", "_torn", "head_since_s")

    def __init__(self, server: Server, **options: Any) -> None:
        super().__init__(server, **options)
        self._max_msg_queue_size, self._msg_queue_resume_size = _QUEUE_MAX, 0
        self._edge = server.edge
        self._address = ""
        self._refused = False
        self._astray = False
        """The parser may have lost bytes behind the last request, so what comes next may be the middle of another."""
        self._body_left = 0
        """How much is to come of the body of a request that asked for another protocol, in bytes."""
        self._torn = False
        """Whether a head has come in pieces: then the end of one may not be that of the last."""
        self._next_begun = False
        """Whether bytes of a further head have come behind the last request."""
        self.head_since_s: float | None = None
        """When the head that has not arrived completely began to; None while there is no such head."""

    # What the transport tells

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Count the connection; refuse it if its address has too many."""
        peer = transport.get_extra_info("peername")
        self._address = str(peer[0]) if peer else ""
        if not self._edge.connection_opened(self._address):
            self._refused = True
            # A cast and no isinstance: uvloop's transports do not inherit from asyncio's.
            stream = cast(asyncio.Transport, transport)
            stream.write(self._edge.connection_refusal())
            stream.close()
            return
        super().connection_made(transport)
        self.head_since_s = self._loop.time()

    def connection_lost(self, exc: BaseException | None) -> None:
        """Uncount the connection."""
        self._edge.connection_closed(self._address)
        if not self._refused:
            super().connection_lost(exc)

    def data_received(self, data: bytes) -> None:
        """Take bytes, and note whether a head is now half here."""
        if self._refused:
            return
        before = self._request_count
        whole = bool(self._request_in_progress or self._messages) and self._last_content().is_eof()
        RequestHandler.data_received(self, data)  # super() would cost as much again as this whole method
        if self._request_count != before:
            self.head_since_s = None
            last, content = self._messages[-1]
            if not isinstance(last, RawRequestMessage):
                self._break_off_body()
            elif last.upgrade and not self._upgraded:
                # For all but websockets the parser forgets what stands behind the request in the same bytes.
                length = 0 if last.chunked else int(last.headers.get("Content-Length", 0))
                self._body_left = length - (len(data) - data.find(_HEAD_END) - len(_HEAD_END))
                self._astray = self._body_left < 0 or last.chunked or self._torn
            if data:  # without any, the parser goes on with what it held back
                self._next_begun = content is EMPTY_PAYLOAD and not data.endswith(b"\n")
        elif data:
            self._torn = True
            if self._body_left > 0:
                self._body_left -= len(data)
                self._astray = self._body_left < 0
            if self.head_since_s is None and not self._request_in_progress and not self._messages:
                self.head_since_s = self._loop.time()
            elif whole:
                self._next_begun = True

    def _last_content(self) -> StreamReader:
        """Return the body of the last request that has come, which is here."""
        return self._messages[-1][1] if self._messages else cast(Request, self._current_request).content

    def _break_off_body(self) -> None:
        """Tell who reads a body that the rest of it is malformed; the parser tells only who comes next."""
        content = self._messages[-2][1] if len(self._messages) > 1 else None
        if content is None and self._current_request is not None:
            content = self._current_request.content
        if content is not None and not content.is_eof():
            content.set_exception(web.RequestPayloadError("the body is malformed"))

    # Answering

    async def start(self) -> None:
        """Answer one request after the other, until either side wants no more."""
        try:
            while not (self._close or self._force_close):
                message, content = await self._take()
                if not isinstance(message, RawRequestMessage):
                    self._write(self._edge.refuse(_head_error(message.exc, message.message)).alone())
                    break
                if not await self._answer(Request(message, content, self.transport)):
                    break
                if self._messages:
                    await asyncio.sleep(0)  # who sends many requests at once does not keep the others waiting
        except Exception as error:
            _log.error("connection.failed", exc=error)
        finally:
            self._task_handler = None
            self._hang_up()

    async def _take(self) -> tuple[Any, StreamReader]:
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

    async def _answer(self, request: Request) -> bool:
        """Answer one request; return whether the connection stays open for another."""
        content, answer = request.content, None
        self._current_request = cast(web.BaseRequest, request)  # it is told when the connection is lost
        self._request_in_progress = True
        try:
            answer = await self._edge.handle(request)
            if not content.is_eof() or (self._astray and not self._messages):
                answer.closes = True
            self._write(*answer.pieces_to(request))
            if answer.stream is not None and request.method != "HEAD":
                answer.closes |= not await self._write_chunks(request, answer.stream)
            if self._paused:
                answer.body = b""  # the transport has it
                await self._until_taken()
            if not content.is_eof():
                await self._linger(content)
        finally:
            self._edge.ended(answer)
            self._current_request = None
            self._request_in_progress = False
            if self._handler_waiter is not None and not self._handler_waiter.done():
                self._handler_waiter.set_result(None)
        if answer.closes or not request.keep_alive or self.transport is None:
            return False
        if self._upgraded:
            self._stay_with_http()
        if self._next_begun and not self._messages:
            self._next_begun = False
            self.head_since_s = self._loop.time()
        self._next_keepalive_close_time = self._loop.time() + self._keepalive_timeout
        if self._keepalive_handle is None:
            self._keepalive_handle = self._loop.call_at(self._next_keepalive_close_time, self._process_keepalive)
        return True

    def _write(self, *pieces: bytes) -> None:
        """Write to a client that may have gone away, which is no error."""
        transport = self.transport
        for data in pieces:
            if transport is not None and not transport.is_closing():
                transport.write(data)

    async def _write_chunks(self, request: Request, stream: Stream) -> bool:
        """Write a body as fast as the client takes it; return whether it is whole. Only then it gets its last chunk."""

        async def send(piece: bytes) -> None:
            if self.transport is None or self.transport.is_closing():
                raise ConnectionResetError("the client has gone")
            if piece:  # an empty chunk is the last
                self.transport.write(b"%x\r\n%b\r\n" % (len(piece), piece))
            if self._paused:
                await self._until_taken()

        try:
            # The time is over when the client goes away, which no write would tell while nothing is to be sent.
            async with asyncio.timeout(None if self.transport is not None else 0) as wanted:
                request.when_gone = lambda: None if wanted.expired() else wanted.reschedule(0)
                is_whole = await stream(send)
        except TimeoutError:
            return False
        finally:
            request.when_gone = None
        if is_whole:
            self._write(b"0\r\n\r\n")
        return is_whole

    async def _until_taken(self) -> None:
        """Wait until the client has taken most of what was written; give up on one that takes next to nothing."""
        while (transport := self.transport) is not None:
            left = transport.get_write_buffer_size()
            try:
                async with asyncio.timeout(self._keepalive_timeout):
                    await self._drain_helper()
            except TimeoutError:
                self._drain_waiter = None  # aiohttp keeps the one that was cancelled here, and would wait for it again
                taken = left - transport.get_write_buffer_size()
                if taken >= _TAKEN_PER_S_MIN * self._keepalive_timeout:
                    continue
                transport.abort()
            except ConnectionError:
                pass
            return

    def _stay_with_http(self) -> None:
        """Go on after a request that asked for another protocol: the parser has stopped behind it."""
        if self._parser is not None and not self._messages:
            tail, self._message_tail = self._message_tail, b""
            self._parser.set_upgraded(False)
            self._upgraded = False
            if tail:
                self.data_received(tail)
            if self._buffer_paused:
                self._resume_reading_if_drained()

    async def _linger(self, content: StreamReader) -> None:
        """Read and drop the rest of a request that was answered before it had arrived.

        To close at once would reset the connection, and take the answer with it.
        """
        with suppress(web.RequestPayloadError, OSError):  # TimeoutError is one
            async with asyncio.timeout(_LINGERING_S):
                while not content.is_eof():
                    await content.readany()

    # Ending

    def close_when_done(self) -> None:
        """Close now if no request is here; otherwise whoever answers it closes (`Answer.closes`).

        aiohttp's own close() would from now on drop what arrives, also the rest of a body that was accepted.
        """
        if not self._request_in_progress and not self._messages:
            self.close()

    def force_close(self) -> None:
        """Close whatever is under way. aiohttp calls it, too, for connections that were idle for too long."""
        self._hang_up()  # it forgets the transport, which would wait for ever for a client that takes nothing
        super().force_close()

    def _hang_up(self) -> None:
        """Close when everything is sent, but do not wait for ever for a client that takes nothing."""
        transport = self.transport
        if transport is not None:
            transport.close()
            if transport.get_write_buffer_size():
                self._loop.call_later(self._keepalive_timeout, transport.abort)

    @property
    def idle_since_s(self) -> float | None:
        """Since when no request has been here; None if one is, or the connection is about to close."""
        transport = self.transport
        if self._request_in_progress or self._messages or self._close or self._force_close or transport is None:
            return None
        if transport.get_write_buffer_size():
            return None  # the last answer is still on its way
        if self.head_since_s is not None:
            return self.head_since_s
        return self._next_keepalive_close_time - self._keepalive_timeout

    def head_overdue(self, deadline_s: float) -> bool:
        """Whether a head began to arrive before `deadline_s` and is not complete."""
        return self.head_since_s is not None and self.head_since_s <= deadline_s and not self._request_in_progress

    def time_out_head(self) -> None:
        """Give up on a head that does not come."""
        self.head_since_s = None
        transport = self.transport
        if transport is not None:
            transport.write(self._edge.head_timeout())
        self.force_close()


def _head_error(exc: BaseException | None, message: str | None) -> ThemisServerError:
    if isinstance(exc, LineTooLong):
        # The parser collects the target in a bytearray and headers in bytes, and says no more about which was too long.
        if isinstance(exc.args[0], bytearray):
            return ThemisServerError(ErrorCode.URI_TOO_LONG, "the request target is too long")
        return ThemisServerError(ErrorCode.HEADERS_TOO_LARGE, "a header is too long")
    if isinstance(exc, BadHttpMessage) and "too many headers" in str(exc).lower():
        return TooManyHeaders()
    first_line = (message or "").strip().splitlines()[:1]
    detail = first_line[0].rstrip(":") if first_line else "malformed"
    return ThemisServerError(ErrorCode.BAD_REQUEST, f"not an HTTP request that can be interpreted: {detail[:200]}")


class TooManyHeaders(ThemisServerError):
    """A request has more headers than one may have; which limit that is, the edge knows."""

    def __init__(self) -> None:
        super().__init__(ErrorCode.HEADERS_TOO_LARGE, "the request has too many headers")


class Server(web.Server):
    """An aiohttp server whose connections are `Connection`s."""

    def __init__(self, edge: Edge, **options: Any) -> None:
        super().__init__(cast(Any, edge.handle), **options)  # never called by aiohttp: connections call it themselves
        self.edge = edge
        self._options = options
        self._sweeper: asyncio.TimerHandle | None = None

    def __call__(self) -> RequestHandler:
        """Make the protocol of a new connection."""
        return Connection(self, loop=self._loop, **self._options)

    def pre_shutdown(self) -> None:
        """Close connections that are idle, and the others after the request that is under way."""
        for connection in list(self.connections):
            cast(Connection, connection).close_when_done()

    @property
    def size(self) -> int:
        """How many connections there are."""
        return len(self._connections)

    def close_idle(self) -> int:
        """Close some connections, those that were idle longest, and return how many."""
        used_s = self._loop.time() - _IDLE_S
        idle = [
            (since_s, id(connection), connection)
            for connection in self.connections
            if isinstance(connection, Connection)
            and (since_s := connection.idle_since_s) is not None
            and since_s <= used_s
        ]
        longest = heapq.nsmallest(1 + len(self.connections) // _CLOSED_AT_ONCE, idle)
        for _, _, connection in longest:
            connection.close_when_done()
            if connection.transport is not None:
                connection.transport.abort()  # with TLS a client that looks at nothing would keep it open for long
        return len(longest)

    def start_sweeping(self, header_timeout_s: float) -> None:
        """From now on, look twice a second for heads that do not arrive."""
        loop = self._loop
        self._sweeper = loop.call_later(_SWEEP_S, self.start_sweeping, header_timeout_s)
        deadline_s = loop.time() - header_timeout_s
        for connection in self.connections:
            if isinstance(connection, Connection) and connection.head_overdue(deadline_s):
                connection.time_out_head()

    def stop_sweeping(self) -> None:
        """Stop looking."""
        if self._sweeper is not None:
            self._sweeper.cancel()


class ConnectionCounter:
    """How many connections each address has open."""

    def __init__(self, per_address_max: int) -> None:
        self.per_address_max = per_address_max
        self.total = 0
        self._by_address: Counter[str] = Counter()

    def opened(self, address: str) -> bool:
        """Count one more; False if that is one too many (it still is to be closed)."""
        self.total += 1
        self._by_address[address] += 1
        return self._by_address[address] <= self.per_address_max

    def closed(self, address: str) -> None:
        """Count one less."""
        self.total -= 1
        self._by_address[address] -= 1
        if not self._by_address[address]:
            del self._by_address[address]
