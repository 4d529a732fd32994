"""Runs the statements of a connection, and sends their results."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Sequence
from typing import Final, Protocol

from themis_server.api.postgres import errors, messages, settings
from themis_server.api.postgres.commands import (
    Begin,
    Command,
    Configure,
    Copy,
    Declare,
    End,
    Fetch,
    Select,
    Set,
    Simple,
    query_of,
)
from themis_server.api.postgres.copy_out import CopyOut
from themis_server.api.postgres.errors import PostgresError
from themis_server.api.postgres.parser import only_forward
from themis_server.api.postgres.portals import Named, Portal, Prepared, Queries
from themis_server.api.postgres.transaction import Transaction
from themis_server.schema.table_types import NULLS
from themis_server.sql.messages import Batch, Column, PostgresParameter
from themis_server.sql.postgres.types import TEXT

_BOOLEAN_OID: Final = 16


class Output(Protocol):
    """The messages for the client."""

    def write(self, data: bytes) -> None:
        """Queue some."""

    async def relieve(self) -> None:
        """Send them if they are many, and wait until the client takes them."""


class Session:
    """Its methods raise `PostgresError`, after which the connection fails the `transaction`."""

    def __init__(self, queries: Queries, output: Output, user: str) -> None:
        self.queries = queries
        self.statements: Named[Prepared] = Named("prepared statement", missing="26000", duplicate="42P05")
        self.portals = queries.portals
        self.transaction = Transaction(queries, user, self.warn)
        self._output = output
        self._reported: dict[str, str] = {}

    def ready(self) -> None:
        """End an implicit transaction, and tell the client that it may go on."""
        transaction = self.transaction
        if transaction.status == b"I":
            transaction.finish()
        for name in settings.REPORTED:
            if self._reported.get(name) != (value := transaction.values[name]):
                self._reported[name] = value
                self._output.write(messages.message(b"S", messages.strings(name, value)))
        self._output.write(messages.message(b"Z", transaction.status))

    def warn(self, warning: PostgresError) -> None:
        """Send a warning, unless the client wants none."""
        if self.transaction.values["client_min_messages"] != "error":
            self._output.write(messages.error_response(warning, "WARNING"))

    def close(self) -> None:
        """Stop all queries."""
        self.portals.remove(*self.portals.items)
        self.queries.end_transaction()

    def open(self, name: str, portal: Portal, size: int) -> None:
        """Keep a portal of about `size` bytes."""
        portal.depth = self.transaction.depth
        self.portals.add(name, portal, size)

    # Descriptions

    async def describe_statement(self, prepared: Prepared) -> None:
        """Send the types of its parameters, which it keeps from now on, and its columns."""
        self._require_usable(command := prepared.command)
        columns = self._columns_of(command)
        if (query := query_of(command)) is not None:
            portal = Portal(query, tuple([PostgresParameter(oid) for oid in prepared.oids]))
            batch = await self.queries.start(query, portal, self.transaction.values, 1, describes=True)
            prepared.inferred |= {at for at, oid in enumerate(prepared.oids) if not oid}
            prepared.oids = batch.parameter_types
            if query is command:
                columns = prepared.columns = batch.columns
        elif isinstance(command, Configure):
            flags = [call.arguments[2] for call in command.calls if len(call.arguments) > 1]
            numbered = enumerate(prepared.oids, 1)
            prepared.oids = tuple([oid or (_BOOLEAN_OID if number in flags else TEXT.oid) for number, oid in numbered])
        self._output.write(messages.parameter_description(prepared.oids) + messages.row_description(columns, ()))

    async def describe_portal(self, portal: Portal) -> None:
        """Send its columns without running it."""
        self._require_usable(command := portal.command)
        if isinstance(command, Select) and portal.columns is None:
            portal.columns = (
                await self.queries.start(command, portal, self.transaction.values, 1, describes=True)
            ).columns
        self._output.write(messages.row_description(portal.columns or self._columns_of(command), portal.are_binary))

    def _columns_of(self, command: Command | None) -> Sequence[Column] | None:
        match command:
            case Fetch(is_move=False) if command.name in self.portals.items:
                return self.portals.get(command.name).columns
            case Simple("SHOW", name):
                names = ["name", "setting"] if name is None else [settings.name_of(name)]
                return [Column(one, TEXT.engine_name) for one in names]
            case Configure(calls):
                return [Column(one.column, TEXT.engine_name) for one in calls]
        return None

    # Execution

    async def run(self, portal: Portal, rows_max: int | None, *, describes: bool) -> None:
        """Send the result of a portal, or its next rows; with `describes`, its columns first."""
        self._require_usable(command := portal.command)
        if isinstance(command, Select):
            rows = await self._send_rows(command, portal, rows_max, describes=describes)
            tag = f"SELECT {rows}" if portal.is_done else None
        elif isinstance(command, Fetch):
            tag = await self._fetch(command, portal, rows_max, describes=describes)
        else:
            if describes:
                await self.describe_portal(portal)
            if command is None:
                self._output.write(messages.message(b"I"))
                return
            tag = await self._perform(command, portal)
        self._output.write(messages.message(b"s") if tag is None else messages.message(b"C", messages.strings(tag)))

    def _require_usable(self, command: Command | None) -> None:
        ends_it = isinstance(command, End) or (isinstance(command, Simple) and command.verb == "ROLLBACK TO")
        if self.transaction.status == b"E" and not ends_it and command is not None:
            raise PostgresError("25P02", "the transaction is aborted, and ignores statements until ROLLBACK")

    async def _batches(self, query: Select, portal: Portal, rows_max: int | None) -> AsyncIterator[Batch]:
        """Yield the next rows of a portal, which starts if it has not."""
        rows = 0
        while portal.statement is None or not (portal.is_done or (rows_max is not None and rows >= rows_max)):
            if portal.statement is None:
                batch = await self._start(query, portal, rows_max)
            else:
                batch = await self.queries.fetch(portal.statement, None if rows_max is None else rows_max - rows)
            rows, portal.is_done = rows + batch.rows, batch.is_last
            yield batch

    async def _skip_rows(self, query: Select, portal: Portal, rows_max: int | None) -> int:
        return sum([batch.rows async for batch in self._batches(query, portal, rows_max)])

    async def _send_rows(self, query: Select, portal: Portal, rows_max: int | None, *, describes: bool) -> int:
        rows = 0
        async for batch in self._batches(query, portal, rows_max):
            if describes:
                self._output.write(messages.row_description(portal.columns, portal.are_binary))
            rows, describes = rows + batch.rows, False
            self._output.write(batch.data)
            await self._output.relieve()
        if describes:
            self._output.write(messages.row_description(portal.columns, portal.are_binary))
        return rows

    async def _copy(self, command: Copy) -> int:
        portal, out, rows = Portal(command.query, are_binary=(command.format.name == "binary",)), None, 0
        try:
            async for batch in self._batches(command.query, portal, None):
                if out is None:
                    out = CopyOut(command.format, [one.name for one in batch.columns])
                    self._output.write(out.head())
                for piece in out.rows(batch.data):
                    self._output.write(piece)
                    await self._output.relieve()
                    await asyncio.sleep(0)  # for other requests, even if this client reads fast
                rows += batch.rows
        finally:
            portal.close()
        assert out is not None
        self._output.write(out.tail())
        return rows

    async def _start(self, query: Select, portal: Portal, rows_max: int | None) -> Batch:
        batch = await self.queries.start(query, portal, self.transaction.values, rows_max)
        if portal.columns is not None and not _is_read_alike(portal.columns, batch.columns):
            portal.close()
            raise errors.stale_plan()
        portal.columns = portal.columns or batch.columns
        return batch

    async def _declare(self, command: Declare, portal: Portal) -> None:
        if not command.is_held:
            self.transaction.require_block("a cursor that is not WITH HOLD")
        formats = (command.is_binary or any(portal.are_binary),)
        cursor = Portal(command.query, portal.parameters, formats, is_held=command.is_held)
        values = sum([len(one.value or b"") for one in portal.parameters])
        self.open(command.name, cursor, len(command.name) + len(command.query.text) + values)
        await self._skip_rows(command.query, cursor, 0)

    async def _fetch(self, command: Fetch, portal: Portal, rows_max: int | None, *, describes: bool) -> str:
        cursor = self.portals.get(command.name)
        if not isinstance(query := cursor.command, Select):
            raise PostgresError("24000", f'"{command.name[:64]}" is no cursor of a query')
        skipped, count = _steps(command, cursor)
        if rows_max is not None and (count is None or rows_max < count):
            raise PostgresError(errors.UNSUPPORTED, "a FETCH cannot be suspended; give it a smaller count")
        if portal.are_binary and not command.is_move:
            _use_formats(cursor, portal.are_binary)
        await self._skip_rows(query, cursor, skipped)
        if command.is_move:
            self._output.write(messages.row_description(None, ()) if describes else b"")
            rows = await self._skip_rows(query, cursor, count)
        else:
            rows = await self._send_rows(query, cursor, count, describes=describes)
        cursor.is_past_end |= count is None or rows < count
        return f"{'MOVE' if command.is_move else 'FETCH'} {rows}"

    async def _perform(self, command: Copy | Declare | Set | Configure | Begin | End | Simple, portal: Portal) -> str:
        """Return the tag of a command."""
        match command:
            case Copy():
                return f"COPY {await self._copy(command)}"
            case Declare():
                await self._declare(command, portal)
                return "DECLARE CURSOR"
            case Set():
                self.transaction.set(command)
            case Configure():
                self._configure(command, portal.parameters)
                return "SELECT 1"
            case Begin():
                self.transaction.begin(command)
            case End():
                return self.transaction.end(command)
            case Simple():
                return self._manage(command)
        return command.tag

    def _configure(self, command: Configure, parameters: Sequence[PostgresParameter]) -> None:
        row = []
        for call in command.calls:
            name, *change = [_text_of(parameters[one - 1]) if isinstance(one, int) else one for one in call.arguments]
            if name is None:
                raise PostgresError("22004", "the name of a setting cannot be null")
            if change:
                if (is_local := settings.boolean(change[1] or "off")) is None:
                    raise PostgresError("22P02", "the last argument of set_config must be true or false")
                self.transaction.set(Set(((name, change[0]),), is_local == "on"))
            row.append(self.transaction.values[settings.name_of(name)])
        self._output.write(messages.text_row(*row))

    def _manage(self, command: Simple) -> str:
        transaction, verb, name = self.transaction, command.verb, command.name
        match verb:
            case "SAVEPOINT" | "RELEASE" | "ROLLBACK TO":
                return transaction.use_savepoint(command)
            case "SHOW":
                for row in (
                    transaction.values.items() if name is None else [(transaction.values[settings.name_of(name)],)]
                ):
                    self._output.write(messages.text_row(*row))
            case "CLOSE" | "DEALLOCATE":
                named = self.portals if verb == "CLOSE" else self.statements
                if name is not None:
                    named.get(name)
                named.remove(*(filter(None, named.items) if name is None else [name]))
                return ("CLOSE CURSOR" if verb == "CLOSE" else verb) + (" ALL" if name is None else "")
            case "RESET":
                transaction.reset()
            case "DISCARD":
                if name is None:  # a session has no plans, sequences or temporary tables
                    self._discard_all()
                return f"DISCARD {name or 'ALL'}"
        return verb

    def _discard_all(self) -> None:
        if self.transaction.status != b"I":
            raise PostgresError("25001", "DISCARD ALL cannot run inside a transaction block")
        self.portals.remove(*self.portals.items)
        self.statements.remove(*filter(None, self.statements.items))
        self.transaction.reset()


def _text_of(parameter: PostgresParameter) -> str | None:
    if parameter.value is None:
        return None
    if parameter.is_binary and parameter.oid in (0, _BOOLEAN_OID) and parameter.value in (b"\0", b"\1"):
        return str(parameter.value[0])
    return messages.Body(parameter.value + b"\0").text()


def _steps(command: Fetch, cursor: Portal) -> tuple[int, int | None]:
    """Return how many rows a FETCH passes over, and how many it then takes."""
    passed, count = 0 if cursor.statement is None else cursor.statement.rows, command.count
    if command.direction == "absolute" and count is not None:
        count -= passed
        if count < 0 or cursor.is_past_end:
            raise only_forward()
    if count == 0 and passed and not cursor.is_past_end:
        raise only_forward()
    return (0, count) if command.direction == "forward" or not count else (count - 1, 1)


def _is_read_alike(described: Sequence[Column], actual: Sequence[Column]) -> bool:
    """Whether a client that was told some columns decodes others correctly."""
    return len(described) == len(actual) and all(
        [
            old.name == new.name and (new.type == NULLS or (old.oid, old.modifier) == (new.oid, new.modifier))
            for old, new in zip(described, actual, strict=True)
        ]
    )


def _use_formats(cursor: Portal, are_binary: tuple[bool, ...]) -> None:
    """Have a cursor start again if it encodes its rows otherwise, which it can only before the first."""
    count = len(cursor.columns or ())
    if list(messages.spread(are_binary, count)) == list(messages.spread(cursor.are_binary, count)):
        return
    if cursor.statement is not None and cursor.statement.rows:
        raise PostgresError(errors.UNSUPPORTED, "a cursor cannot change between text and binary after its first row")
    if cursor.has_fixed_state and not cursor.depth:  # it would start again in another state
        raise PostgresError(errors.UNSUPPORTED, "a cursor cannot change between text and binary after its transaction")
    cursor.close()
    cursor.statement, cursor.is_done, cursor.are_binary = None, False, are_binary
