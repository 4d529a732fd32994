"""One connection after its login: the simple and the extended query protocol."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping, Sequence
from typing import Final

from themis_server.api.postgres import commands, errors, messages, parser, settings
from themis_server.api.postgres.errors import FatalError, PostgresError
from themis_server.api.postgres.messages import Bind, Close, Describe, Flush, Message, Parse, Query, Run
from themis_server.api.postgres.portals import IDLE_TTL_S, Portal, Prepared, Queries
from themis_server.api.postgres.session import Session
from themis_server.coordinator import failures
from themis_server.sql.messages import PostgresParameter

_MESSAGE_BYTES_MAX: Final = 4 << 20
_OUTPUT_BYTES: Final = 64 << 10
_PARAMETER_BYTES: Final = 64
"""About what one takes besides its value."""
_UNKNOWN_OID: Final = 705
_IDLE_TIMEOUTS: Final = (("idle_session_timeout", "57P05"), ("idle_in_transaction_session_timeout", "25P03"))
_OF_COPY_FROM: Final = (b"d", b"c", b"f")
"""A client may send these before it learns that its COPY was refused."""


class Stream:
    """The messages of a connection, in both directions."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, body_timeout_s: float) -> None:
        self._reader, self._writer, self._body_timeout_s = reader, writer, body_timeout_s
        self._queued: list[bytes] = []
        self._queued_bytes = 0

    async def read(self, bytes_max: int) -> tuple[bytes, bytes]:
        """Return the type and the body of a message. Raises `FatalError`, `EOFError` and `OSError`."""
        kind, length = messages.HEADER.unpack(await self._reader.readexactly(messages.HEADER.size))
        if not 0 <= (size := length - 4) <= bytes_max:
            raise FatalError(errors.PROTOCOL_VIOLATION, f"a message has {size} bytes, and the limit is {bytes_max}")
        if not size:
            return kind, b""
        async with asyncio.timeout(self._body_timeout_s):
            return kind, await self._reader.readexactly(size)

    def write(self, data: bytes) -> None:
        """Queue messages."""
        self._queued.append(data)
        self._queued_bytes += len(data)

    async def relieve(self) -> None:
        """Flush if much is queued."""
        if self._queued_bytes >= _OUTPUT_BYTES:
            await self.flush()

    async def flush(self) -> None:
        """Send what is queued, and wait until the client has taken most of it. Raises `OSError`."""
        self.send()
        if self._writer.transport.get_write_buffer_size():
            async with asyncio.timeout(IDLE_TTL_S):
                await self._writer.drain()

    def send(self) -> None:
        """Send what is queued, without waiting."""
        if not self._writer.transport.is_closing():
            self._writer.write(b"".join(self._queued))
        self._queued, self._queued_bytes = [], 0


class Connection:
    """Answers the messages of a client, in their order."""

    def __init__(
        self, stream: Stream, queries: Queries, user: str, text_bytes_max: int, check: Callable[[], None]
    ) -> None:
        """`check` raises `FatalError` once the client may no longer be served."""
        self._stream, self._text_bytes_max, self._check = stream, text_bytes_max, check
        self._session = Session(queries, stream, user)
        self._is_skipping = False
        """After an error in the extended protocol, until Sync."""
        self._to_describe: Portal | None = None
        """An Execute mostly follows, and then one run of the query serves both."""

    async def serve(self, given: Mapping[str, str]) -> None:
        """Return when the client says goodbye. Raises `EOFError`, `OSError`, and a `PostgresError` that is fatal."""
        session, stream = self._session, self._stream
        try:
            session.transaction.configure(given)
            session.ready()
            await stream.flush()
            while (received := await self._receive())[0] != b"X":
                self._check()
                session.queries.rest()
                await self._answer(*received)
                session.queries.rest()
        finally:
            session.close()

    async def _receive(self) -> tuple[bytes, bytes]:
        transaction = self._session.transaction
        name, state = _IDLE_TIMEOUTS[transaction.status != b"I"]
        try:
            async with asyncio.timeout(settings.duration_s(transaction.values[name]) or None) as idle:
                return await self._stream.read(_MESSAGE_BYTES_MAX)
        except TimeoutError:
            if not idle.expired():
                raise
            raise FatalError(state, f"the session was idle for {transaction.values[name]}, its {name}") from None

    async def _answer(self, kind: bytes, body: bytes) -> None:
        if kind in _OF_COPY_FROM or (self._is_skipping and kind != b"S"):
            return
        try:
            await self._handle(None if kind == b"S" else messages.decode(kind, body))
        except FatalError:
            raise
        except PostgresError as error:
            self._stream.write(messages.error_response(error))
            self._session.transaction.fail()
            self._is_skipping, self._to_describe = True, None
        if kind in b"QS":
            self._is_skipping = False
            self._session.ready()
        await (self._stream.flush() if kind in b"QSH" or self._is_skipping else self._stream.relieve())

    async def _handle(self, message: Message | None) -> None:
        session, described, self._to_describe = self._session, self._to_describe, None
        is_run = isinstance(message, Run) and session.portals.items.get(message.portal) is described
        if described is not None and not is_run:
            await session.describe_portal(described)
        match message:
            case Query(text):
                await self._query(text)
            case Parse():
                self._parse(message)
            case Bind():
                self._bind(message)
            case Describe(True, name):
                self._to_describe = session.portals.get(name)
            case Describe(False, name):
                await session.describe_statement(session.statements.get(name))
            case Run(name, rows_max):
                await session.run(session.portals.get(name), rows_max, describes=is_run)
            case Close(is_portal, name):
                (session.portals if is_portal else session.statements).remove(name)
                self._stream.write(messages.message(b"3"))
            case Flush() | None:
                pass

    def _commands(self, text: str) -> Sequence[commands.Command | None]:
        """None stands for an empty text."""
        if (size := len(text.encode())) > self._text_bytes_max:
            raise errors.translated(failures.text_too_long(size, self._text_bytes_max))
        return parser.parse(text) or (None,)

    async def _query(self, text: str) -> None:
        session = self._session
        session.statements.remove("")
        session.portals.remove("")
        for command in (parsed := self._commands(text)):
            self._check()
            if count := commands.parameter_count(command):
                raise PostgresError("42P02", f"there is no parameter ${count}")
            is_alone = len(parsed) == 1 and session.transaction.status == b"I"
            if is_alone and isinstance(command, commands.Set) and command.is_local:
                session.warn(PostgresError("25P01", "SET LOCAL and SET TRANSACTION last only for a transaction block"))
            portal = Portal(command)
            try:
                await session.run(portal, None, describes=commands.has_rows(command))
            finally:
                portal.close()
            await self._stream.relieve()

    def _parse(self, message: Parse) -> None:
        command, *others = self._commands(message.text)
        if others:
            raise PostgresError(errors.SYNTAX, "a prepared statement cannot hold several; send one at a time")
        oids = [0 if oid == _UNKNOWN_OID else oid for oid in message.oids]
        oids += [0] * (commands.parameter_count(command) - len(oids))
        size = len(message.name) + len(message.text) + _PARAMETER_BYTES * len(oids)
        self._session.statements.add(message.name, Prepared(command, len(message.text), tuple(oids)), size)
        self._stream.write(messages.message(b"1"))

    def _bind(self, message: Bind) -> None:
        prepared = self._session.statements.get(message.statement)
        if len(message.parameters) != len(prepared.oids):
            detail = f"the statement has {len(prepared.oids)} parameters, and {len(message.parameters)} were given"
            raise PostgresError(errors.PROTOCOL_VIOLATION, detail)
        given = zip(prepared.oids, message.parameters, strict=True)
        parameters = tuple(
            [PostgresParameter(oid, *sent, at in prepared.inferred) for at, (oid, sent) in enumerate(given)]
        )
        size = len(message.portal) + prepared.text_size + 8 * len(message.are_binary)
        size += sum([len(one.value or b"") + _PARAMETER_BYTES for one in parameters])
        portal = Portal(prepared.command, parameters, message.are_binary or (False,), prepared.columns)
        self._session.open(message.portal, portal, size)
        self._stream.write(messages.message(b"2"))
