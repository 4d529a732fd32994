"""The port: accepts connections, takes them through TLS and the login, and ends those that may not go on."""

from __future__ import annotations

import asyncio
import secrets
import socket
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Final

from themis_server.api.calls.metering import Meter
from themis_server.api.connections.connection import ConnectionCounter
from themis_server.api.edge import Edge
from themis_server.api.postgres import errors, messages, settings
from themis_server.api.postgres.connection import Connection, Stream
from themis_server.api.postgres.errors import FatalError, PostgresError
from themis_server.api.postgres.login import Logins, Peer
from themis_server.api.postgres.messages import BACKEND_KEY_BYTES, STARTUP_HEADER
from themis_server.api.postgres.portals import Queries
from themis_server.config import Limits
from themis_server.errors import ThemisServerError
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.sql.sessions import SqlSessions

_CANCEL_REQUEST, _TLS_REQUEST, _GSS_REQUEST = 80877102, 80877103, 80877104
_MAJOR_VERSION: Final = 3
_STARTUP_BYTES_MAX: Final = 10_000
_PASSWORD_BYTES_MAX: Final = 32 << 10
"""Room for the token of an OIDC provider."""
_BACKLOG: Final = 128
_SWEEP_S: Final = 1.0
_PAUSE_S: Final = 0.1
_CANCEL_ROOM: Final = 8
"""Connections beyond a limit that are still heard: they may want to cancel, and otherwise can read why they fail."""
_log = get_logger(__name__).limited()


class _Reader(asyncio.StreamReader):
    """Tells at once that the client is gone, even while nothing reads."""

    on_end: Callable[[], object] | None = None

    def feed_eof(self) -> None:
        super().feed_eof()
        self._notify()

    def set_exception(self, exc: BaseException) -> None:
        super().set_exception(exc)  # type: ignore[arg-type]
        self._notify()

    def _notify(self) -> None:
        on_end, self.on_end = self.on_end, None
        if on_end is not None:
            on_end()


@dataclass(eq=False)
class _Client:
    socket: socket.socket
    address: str
    refusal: FatalError | None = None
    """Why it gets no session, or loses it."""
    check: Callable[[], None] | None = None


class PostgresPort:
    """Has the certificates and the readiness of the HTTP port. Event loop only."""

    def __init__(
        self, edge: Edge, logins: Logins, sql: SqlSessions, limits: Limits, meter: Meter, instruments: Instruments
    ) -> None:
        self._meter, self._instruments = meter, instruments
        self._edge, self._logins, self._sql, self._limits = edge, logins, sql, limits
        self._counter = ConnectionCounter(limits.connections_per_address_max + _CANCEL_ROOM)
        self._admitted = ConnectionCounter(limits.connections_per_address_max)
        self._clients: dict[asyncio.Task[None], _Client] = {}
        self._by_key: dict[bytes, Queries] = {}
        self._tasks: list[asyncio.Task[None]] = []
        self._socket: socket.socket | None = None

    def listen(self, sock: socket.socket, *, connections_max: int) -> None:
        """Start accepting on a bound socket; raises `OSError`."""
        sock.listen(_BACKLOG)
        self._socket = sock
        self._tasks = [asyncio.create_task(work) for work in (self._accept(sock, connections_max), self._sweep())]

    async def close(self) -> None:
        """Stop accepting, and end every session."""
        for client in self._clients.values():
            client.refusal = FatalError("57P01", "the node is shutting down")
        tasks = [*self._tasks, *self._clients]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        if self._socket is not None:
            self._socket.close()

    async def _accept(self, listener: socket.socket, connections_max: int) -> None:
        while True:
            try:
                sock, (address, *_) = await asyncio.get_running_loop().sock_accept(listener)
            except OSError as error:  # out of descriptors or memory
                _log.warning("postgres.accept.failed", why=str(error))
                await asyncio.sleep(_PAUSE_S)
                continue
            if not self._counter.opened(address) or self._counter.total > connections_max + _CANCEL_ROOM:
                self._counter.closed(address)
                self._instruments.postgres_connections_refused.inc()
                sock.close()
            else:
                task = asyncio.create_task(self._serve(client := _Client(sock, address), connections_max))
                self._clients[task] = client
                task.add_done_callback(self._forget)
                self._instruments.postgres_connections.set(self._counter.total)
            await asyncio.sleep(0)

    def _forget(self, task: asyncio.Task[None]) -> None:
        self._counter.closed(self._clients.pop(task).address)
        self._instruments.postgres_connections.set(self._counter.total)

    async def _sweep(self) -> None:
        """End the sessions whose credentials have ended, also idle ones."""
        while True:
            await asyncio.sleep(_SWEEP_S)
            for task, client in self._clients.items():
                try:
                    if client.check is not None and client.refusal is None:
                        client.check()
                except FatalError as error:
                    client.refusal = error
                    task.cancel()

    async def _serve(self, client: _Client, connections_max: int) -> None:
        try:
            async with asyncio.timeout(self._limits.header_timeout_s):
                reader, writer, header = await self._connect(client.socket)
        except (OSError, EOFError):
            return  # it is gone, silent, or has failed the handshake
        stream = Stream(reader, writer, self._limits.body_timeout_s)
        try:
            await self._converse(client, reader, writer, stream, header, connections_max)
        except PostgresError as error:
            client.refusal = error if isinstance(error, FatalError) else FatalError(error.state, error.message)
        except (OSError, EOFError):
            writer.transport.abort()
        except Exception as error:
            _log.error("postgres.connection.failed", exc=error)
            client.refusal = FatalError(errors.INTERNAL, "internal server error; see the node's log")
        finally:
            reader.on_end = client.check = None
            if client.refusal is not None:
                stream.write(messages.error_response(client.refusal, "FATAL"))
            stream.send()
            writer.close()
            if writer.transport.get_write_buffer_size():  # it does not read, and must not keep its descriptor
                writer.transport.abort()

    async def _connect(self, sock: socket.socket) -> tuple[_Reader, asyncio.StreamWriter, bytes]:
        """Negotiate TLS on the bare socket, so that no plaintext is buffered. Return also a header already read."""
        loop, tls = asyncio.get_running_loop(), None
        try:
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            header = await _receive_header(sock)
            for request in (_GSS_REQUEST, _TLS_REQUEST):
                if header == STARTUP_HEADER.pack(STARTUP_HEADER.size, request):
                    tls = self._edge.tls if request == _TLS_REQUEST else None
                    await loop.sock_sendall(sock, b"N" if tls is None else b"S")
                    header = await _receive_header(sock) if tls is None else b""
        except BaseException:
            sock.close()
            raise
        reader = _Reader()
        protocol = asyncio.StreamReaderProtocol(reader)
        transport, _ = await loop.connect_accepted_socket(lambda: protocol, sock, ssl=tls)
        return reader, asyncio.StreamWriter(transport, protocol, reader, loop), header

    async def _converse(
        self,
        client: _Client,
        reader: _Reader,
        writer: asyncio.StreamWriter,
        stream: Stream,
        header: bytes,
        connections_max: int,
    ) -> None:
        async with asyncio.timeout(self._limits.header_timeout_s):
            length, version = STARTUP_HEADER.unpack(header or await reader.readexactly(STARTUP_HEADER.size))
            if not STARTUP_HEADER.size <= length <= _STARTUP_BYTES_MAX:
                raise FatalError(errors.PROTOCOL_VIOLATION, "this port speaks the PostgreSQL protocol")
            body = await reader.readexactly(length - STARTUP_HEADER.size)
        if version == _CANCEL_REQUEST:
            if (queries := self._by_key.get(body)) is not None:
                queries.cancel()
            return
        parameters = _negotiate(stream, version, body)
        peer = Peer(writer.get_extra_info("socket"), client.address, not header, writer.get_extra_info("peercert"))
        if self._edge.tls is not None and not peer.has_tls:
            raise FatalError(errors.NOT_AUTHORIZED, "this node requires TLS; connect with sslmode=verify-full")
        try:
            if not self._admitted.opened(client.address):
                limit = f"{self._admitted.per_address_max}, limits.connections_per_address_max"
                raise self._too_many(f"from this address (limit {limit})")
            if self._admitted.total > connections_max:
                raise self._too_many(f"to this node (limit {connections_max})")
            await self._run_session(client, reader, stream, peer, parameters)
        finally:
            self._admitted.closed(client.address)

    def _too_many(self, which: str) -> FatalError:
        self._instruments.postgres_connections_refused.inc()
        return FatalError("53300", f"too many connections {which}")

    async def _run_session(
        self, client: _Client, reader: _Reader, stream: Stream, peer: Peer, parameters: dict[str, str]
    ) -> None:
        self._require_ready()
        try:
            login = await self._logins.identify(peer, parameters.get("user", ""), partial(self._ask_password, stream))
            self._sql.require_installed()
        except ThemisServerError as error:
            raise errors.translated(error) from None
        namespace = parameters.get("database") or parameters.get("user", "")
        await self._logins.enter(login, namespace)

        def check() -> None:
            self._require_ready()
            self._logins.check(login)

        backend_pid = secrets.randbits(31)
        key = backend_pid.to_bytes(4) + secrets.token_bytes(BACKEND_KEY_BYTES - 4)
        session = self._sql.open(login.principal, namespace, client.address)
        queries = self._by_key[key] = Queries(session, backend_pid, self._meter.count_refusal)
        stream.write(messages.message(b"R", bytes(4)) + messages.message(b"K", key))
        task = asyncio.current_task()
        assert task is not None
        reader.on_end, client.check = task.cancel, check
        user = login.principal.user or parameters.get("user", "")
        try:
            connection = Connection(stream, queries, user, self._sql.settings.text_bytes_max, check)
            await connection.serve(settings.of_startup(parameters))
        finally:
            del self._by_key[key]

    def _require_ready(self) -> None:
        if self._edge.refusal is not None:
            raise FatalError("57P03", self._edge.refusal)

    async def _ask_password(self, stream: Stream) -> str:
        stream.write(messages.message(b"R", (3).to_bytes(4)))  # AuthenticationCleartextPassword
        async with asyncio.timeout(self._limits.header_timeout_s):
            await stream.flush()
            kind, body = await stream.read(_PASSWORD_BYTES_MAX)
        if kind != b"p":
            raise FatalError(errors.PROTOCOL_VIOLATION, "a password was expected")
        return messages.Body(body).text()


async def _receive_header(sock: socket.socket) -> bytes:
    header = b""
    while missing := STARTUP_HEADER.size - len(header):
        if not (data := await asyncio.get_running_loop().sock_recv(sock, missing)):
            raise EOFError
        header += data
    return header


def _negotiate(stream: Stream, version: int, body: bytes) -> dict[str, str]:
    """Return the parameters of a StartupMessage, and decline what goes beyond version 3.0."""
    major, minor = divmod(version, 1 << 16)
    if major != _MAJOR_VERSION:
        raise FatalError(errors.UNSUPPORTED, f"the protocol {major}.{minor} is not supported; this node speaks 3.0")
    parameters = messages.decode_startup(body)
    if (extensions := [name for name in parameters if name.startswith("_pq_.")]) or minor:
        declined = len(extensions).to_bytes(4) + messages.strings(*extensions)
        stream.write(messages.message(b"v", (major << 16).to_bytes(4) + declined))
    return parameters
