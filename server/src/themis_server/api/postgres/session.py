"""Runs the statements of a connection.

A transaction holds no snapshot, since each statement reads a state of its own, as under READ COMMITTED. It bounds the
lives of cursors and of settings, and after an error it refuses statements, all as in PostgreSQL.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple, Protocol

from themis_server.api.postgres import errors, messages, settings
from themis_server.api.postgres.commands import Begin, Command, Declare, Fetch, Select, Set, Simple
from themis_server.api.postgres.errors import PostgresError
from themis_server.api.postgres.portals import Named, Portal, Prepared, Queries
from themis_server.sql.messages import Batch, Column, PostgresParameter
from themis_server.sql.postgres.types import NULL_TYPE, TEXT, postgres_type

_SAVEPOINTS_MAX: Final = 1000
_NAME_MAX: Final = 255
_FIND_TIME_ZONE: Final = Select("SELECT name FROM pg_timezone_names() WHERE lower(name) = lower($1) LIMIT 1", 0, 1)
_ROW_HEADER_BYTES: Final = 11
"""Before the first value of a DataRow."""


class Output(Protocol):
    """The messages for the client."""

    def write(self, data: bytes) -> None:
        """Queue some."""

    async def relieve(self) -> None:
        """Send them if they are many, and wait until the client takes them."""


class _State(NamedTuple):
    """The settings. Neither mapping is ever changed in place."""

    values: Mapping[str, str]
    lasting: Mapping[str, str]
    """Without those of SET LOCAL."""


class Session:
    """Its methods raise `PostgresError`, after which the connection calls `fail`."""

    def __init__(self, queries: Queries, output: Output, user: str) -> None:
        self.queries = queries
        self.statements: Named[Prepared] = Named("prepared statement", missing="26000", duplicate="42P05")
        self.portals = queries.portals
        self.status = b"I"
        """As in ReadyForQuery: idle, in a transaction block, or in one that has failed."""
        self._output = output
        self._defaults: Mapping[str, str] = settings.DEFAULTS | {"session_authorization": user}
        self._state = _State(self._defaults, self._defaults)
        self._savepoints: list[tuple[str | None, _State]] = [(None, self._state)]
        """The first is the start of the transaction."""
        self._reported: dict[str, str] = {}

    async def configure(self, given: Mapping[str, str]) -> None:
        """Apply the settings of the StartupMessage, to which RESET returns."""
        await self._set(Set(tuple(given.items())))
        self._defaults = self._state.values
        self._end_transaction()

    def ready(self) -> None:
        """End an implicit transaction, and tell the client that it may go on."""
        if self.status == b"I":
            self._end_transaction()
        for name in settings.REPORTED:
            if self._reported.get(name) != (value := self._state.values[name]):
                self._reported[name] = value
                self._output.write(messages.message(b"S", messages.strings(name, value)))
        self._output.write(messages.message(b"Z", self.status))

    def fail(self) -> None:
        """Abort the transaction."""
        if self.status == b"I":
            self._roll_back(0)
        else:
            self.status = b"E"

    def close(self) -> None:
        """Stop all queries."""
        self.portals.remove(*self.portals.items)

    def open(self, name: str, portal: Portal, size: int) -> None:
        """Keep a portal of about `size` bytes."""
        portal.depth = len(self._savepoints)
        self.portals.add(name, portal, size)

    # Descriptions

    async def describe_statement(self, prepared: Prepared) -> None:
        """Send the types of its parameters, which it keeps from now on, and its columns."""
        self._require_usable(command := prepared.command)
        columns = self._columns_of(command)
        if (query := query_of(command)) is not None:
            portal = Portal(query, tuple([PostgresParameter(oid) for oid in prepared.oids]))
            batch = await self.queries.start(query, portal, self._state.values, 1, describes=True)
            prepared.oids = batch.parameter_types
            if query is command:
                columns = prepared.columns = batch.columns
        self._output.write(messages.parameter_description(prepared.oids) + messages.row_description(columns, ()))

    async def describe_portal(self, portal: Portal) -> None:
        """Send its columns without running it."""
        self._require_usable(command := portal.command)
        if isinstance(command, Select) and portal.columns is None:
            portal.columns = (await self.queries.start(command, portal, self._state.values, 1, describes=True)).columns
        self._output.write(messages.row_description(portal.columns or self._columns_of(command), portal.are_binary))

    def _columns_of(self, command: Command | None) -> Sequence[Column] | None:
        match command:
            case Fetch(is_move=False) if command.name in self.portals.items:
                return self.portals.get(command.name).columns
            case Simple("SHOW", name):
                names = ["name", "setting"] if name is None else [settings.name_of(name)]
                return [Column(one, TEXT.engine_name) for one in names]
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
        ends_it = isinstance(command, Simple) and command.verb in ("COMMIT", "ROLLBACK", "ROLLBACK TO")
        if self.status == b"E" and not ends_it and command is not None:
            raise PostgresError("25P02", "the transaction is aborted, and ignores statements until ROLLBACK")

    async def _send_rows(
        self, query: Select, portal: Portal, rows_max: int | None, *, describes: bool, discards: bool = False
    ) -> int:
        batch = await self._start(query, portal, rows_max) if portal.statement is None else None
        if describes:
            self._output.write(messages.row_description(portal.columns, portal.are_binary))
        rows = 0
        while True:
            if batch is not None:
                rows, portal.is_done = rows + batch.rows, batch.is_last
                self._output.write(b"" if discards else batch.data)
                await self._output.relieve()
            if portal.is_done or (rows_max is not None and rows >= rows_max):
                return rows
            assert portal.statement is not None
            batch = await self.queries.fetch(portal.statement, None if rows_max is None else rows_max - rows)

    async def _start(self, query: Select, portal: Portal, rows_max: int | None) -> Batch:
        batch = await self.queries.start(query, portal, self._state.values, rows_max)
        if portal.columns is not None and not _is_read_alike(portal.columns, batch.columns):
            portal.close()
            # By this text and routine, drivers know to prepare it again.
            message = "cached plan must not change result type"
            raise PostgresError(errors.UNSUPPORTED, message, routine="RevalidateCachedQuery")
        portal.columns = portal.columns or batch.columns
        return batch

    async def _declare(self, command: Declare, portal: Portal) -> None:
        if self.status == b"I" and not command.is_held:
            raise PostgresError("25P01", "a cursor needs a transaction block, or WITH HOLD")
        formats = (command.is_binary or any(portal.are_binary),)
        cursor = Portal(command.query, portal.parameters, formats, is_held=command.is_held)
        values = sum([len(one.value or b"") for one in portal.parameters])
        self.open(command.name, cursor, len(command.name) + len(command.query.text) + values)
        await self._send_rows(command.query, cursor, 0, describes=False)

    async def _fetch(self, command: Fetch, portal: Portal, rows_max: int | None, *, describes: bool) -> str:
        cursor = self.portals.get(command.name)
        if not isinstance(query := cursor.command, Select):
            raise PostgresError("24000", f'"{command.name[:64]}" is no cursor of a query')
        if rows_max is not None and (command.rows_max is None or rows_max < command.rows_max):
            raise PostgresError(errors.UNSUPPORTED, "a FETCH cannot be suspended; give it a smaller count")
        if command.is_move and describes:
            self._output.write(messages.row_description(None, ()))
        if portal.are_binary and not command.is_move:
            _use_formats(cursor, portal.are_binary)
        rows = await self._send_rows(
            query, cursor, command.rows_max, describes=describes and not command.is_move, discards=command.is_move
        )
        return f"{'MOVE' if command.is_move else 'FETCH'} {rows}"

    async def _perform(self, command: Declare | Set | Begin | Simple, portal: Portal) -> str:
        """Return the tag of a command."""
        match command:
            case Declare():
                await self._declare(command, portal)
                return "DECLARE CURSOR"
            case Set():
                await self._set(command)
                return command.tag
            case Begin():
                await self._set(command.modes)
                self.status = b"T"
                return "BEGIN"
            case Simple("COMMIT" | "ROLLBACK" as verb):
                if is_undone := verb == "ROLLBACK" or self.status == b"E":
                    self._roll_back(0)
                self._end_transaction()
                return "ROLLBACK" if is_undone else verb
            case Simple("SAVEPOINT" | "RELEASE" | "ROLLBACK TO"):
                return self._use_savepoint(command)
        return self._manage(command)

    def _manage(self, command: Simple) -> str:
        verb, name = command.verb, command.name
        if verb == "SHOW":
            values = self._state.values
            for row in values.items() if name is None else [(values[settings.name_of(name)],)]:
                self._output.write(messages.text_row(*row))
        elif verb in ("CLOSE", "DEALLOCATE"):
            named = self.portals if verb == "CLOSE" else self.statements
            if name is not None:
                named.get(name)
            named.remove(*(named.items if name is None else [name]))
            return ("CLOSE CURSOR" if verb == "CLOSE" else verb) + (" ALL" if name is None else "")
        elif verb in ("RESET", "DISCARD"):
            if verb == "DISCARD":
                if self.status != b"I":
                    raise PostgresError("25001", "DISCARD ALL cannot run inside a transaction block")
                self.close()
                self.statements.remove(*self.statements.items)
            self._state = _State(self._defaults, self._defaults)
        return "DISCARD ALL" if verb == "DISCARD" else verb

    # Transactions

    def _end_transaction(self) -> None:
        self.portals.remove(*[name for name, portal in self.portals.items.items() if not portal.is_held])
        for portal in self.portals.items.values():
            portal.depth = 0
        self._state = _State(self._state.lasting, self._state.lasting)
        self._savepoints, self.status = [(None, self._state)], b"I"

    def _roll_back(self, index: int) -> None:
        self._state = self._savepoints[index][1]
        del self._savepoints[index + 1 :]
        self.portals.remove(*[name for name, portal in self.portals.items.items() if portal.depth > index])

    def _use_savepoint(self, command: Simple) -> str:
        if self.status == b"I":
            raise PostgresError("25P01", f"{command.verb} needs a transaction block")
        if command.verb == "SAVEPOINT":
            if len(self._savepoints) > _SAVEPOINTS_MAX or len(command.name or "") > _NAME_MAX:
                detail = f"a transaction has at most {_SAVEPOINTS_MAX} savepoints, with names of {_NAME_MAX} characters"
                raise PostgresError(errors.LIMIT_EXCEEDED, detail)
            self._savepoints.append((command.name, self._state))
            return "SAVEPOINT"
        index = max([at for at, (name, _) in enumerate(self._savepoints) if name == command.name], default=0)
        if not index:
            raise PostgresError("3B001", f'savepoint "{command.name!s:.64}" does not exist')
        if command.verb == "RELEASE":
            del self._savepoints[index:]
            for portal in self.portals.items.values():
                portal.depth = min(portal.depth, index)
            return "RELEASE"
        self._roll_back(index)
        self.status = b"T"
        return "ROLLBACK"

    # Settings

    async def _set(self, command: Set) -> None:
        for given, wanted in command.values:
            name = settings.name_of(given)
            value = self._defaults[name] if wanted is None else settings.checked(name, wanted)
            if name == settings.TIME_ZONE and value not in ("UTC", self._defaults[name]):
                value = await self._time_zone(value)
            values, lasting = self._state
            self._state = _State({**values, name: value}, lasting if command.is_local else {**lasting, name: value})

    async def _time_zone(self, name: str) -> str:
        portal = Portal(_FIND_TIME_ZONE, (PostgresParameter(TEXT.oid, name.encode()),))
        batch = await self.queries.start(_FIND_TIME_ZONE, portal, self._defaults, None)
        if not batch.rows:
            detail = f'"{name}" is no time zone; give a name of pg_timezone_names(), such as Europe/Paris'
            raise PostgresError(errors.INVALID_VALUE, detail)
        return batch.data[_ROW_HEADER_BYTES:][:_NAME_MAX].decode(errors="replace")


def query_of(command: Command | None) -> Select | None:
    """Return the part of a statement that can have parameters."""
    query = command.query if isinstance(command, Declare) else command
    return query if isinstance(query, Select) else None


def _is_read_alike(described: Sequence[Column], actual: Sequence[Column]) -> bool:
    """Whether a client that was told some columns decodes others correctly."""
    return len(described) == len(actual) and all(
        [
            new.type == NULL_TYPE or postgres_type(old.type) == postgres_type(new.type)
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
    cursor.close()
    cursor.statement, cursor.is_done, cursor.are_binary = None, False, are_binary
