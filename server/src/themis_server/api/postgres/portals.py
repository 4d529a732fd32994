"""Prepared statements, portals, and the queries that run in them."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass
from typing import Final, Generic, TypeVar

from themis_server.api.postgres import errors, settings
from themis_server.api.postgres.commands import Command, Select
from themis_server.api.postgres.errors import PostgresError
from themis_server.coordinator import failures
from themis_server.errors import ThemisServerError
from themis_server.sql.messages import Batch, Column, Execute, PostgresOptions, PostgresParameter
from themis_server.sql.sessions import SqlSession
from themis_server.sql.statement import SqlStatement
from themis_server.sql.transaction import SqlTransaction

IDLE_TTL_S: Final = 600.0
"""How long a result, or the state of a transaction, waits for its client."""
_BATCH_ROWS: Final = 65_536
_HELD_BYTES_MAX: Final = 8 << 20
_ENTRY_BYTES: Final = 1024


@dataclass(slots=True)
class Prepared:
    """A statement of the extended protocol."""

    command: Command | None
    text_size: int
    oids: tuple[int, ...]
    columns: tuple[Column, ...] | None = None
    """Once the client has been told them."""
    inferred: frozenset[int] = frozenset()
    """The indexes of the parameters whose types it has been told."""


@dataclass(slots=True)
class Portal:
    """A statement with its parameters; also a cursor."""

    command: Command | None
    parameters: tuple[PostgresParameter, ...] = ()
    are_binary: tuple[bool, ...] = ()
    columns: tuple[Column, ...] | None = None
    """As described or last run."""
    statement: SqlStatement | None = None
    is_done: bool = False
    is_past_end: bool = False
    """Whether a FETCH has asked for more than its last row."""
    is_held: bool = False
    """Whether it outlives its transaction."""
    has_fixed_state: bool = False
    """Whether all queries of its transaction see one state."""
    depth: int = 0
    """How many states its transaction could roll back to when it was made."""

    def close(self) -> None:
        """Stop its query."""
        if self.statement is not None:
            self.statement.close()


T = TypeVar("T", Prepared, Portal)


class Named(Generic[T]):
    """The statements or the portals of a session, within a limit of memory."""

    def __init__(self, noun: str, *, missing: str, duplicate: str) -> None:
        """`missing` and `duplicate` are SQLSTATEs."""
        self._noun, self._missing, self._duplicate = noun, missing, duplicate
        self.items: dict[str, T] = {}
        self._sizes: dict[str, int] = {}
        self._bytes = 0

    def get(self, name: str) -> T:
        """Return one. Raises `PostgresError`."""
        if name not in self.items:
            raise PostgresError(self._missing, f'{self._noun} "{name[:64]}" does not exist')
        return self.items[name]

    def add(self, name: str, item: T, size: int) -> None:
        """Keep one of about `size` bytes; it replaces only the unnamed one. Raises `PostgresError`."""
        if name and name in self.items:
            raise PostgresError(self._duplicate, f'{self._noun} "{name[:64]}" already exists')
        self.remove(name)
        if self._bytes + (size := size + _ENTRY_BYTES) > _HELD_BYTES_MAX:
            detail = f"the {self._noun}s of this session exceed {_HELD_BYTES_MAX >> 20} MiB; close some"
            raise PostgresError(errors.LIMIT_EXCEEDED, detail)
        self.items[name], self._sizes[name] = item, size
        self._bytes += size

    def remove(self, *names: str) -> None:
        """End those that exist."""
        for name in names:
            self._bytes -= self._sizes.pop(name, 0)
            if isinstance(item := self.items.pop(name, None), Portal):
                item.close()


class Queries:
    """Runs the queries of a session, one at a time. Its coroutines raise `PostgresError`."""

    def __init__(self, sql: SqlSession, backend_pid: int, on_error: Callable[[ThemisServerError], None]) -> None:
        self._sql, self._on_error = sql, on_error
        self._identity = (("database", sql.namespace), ("backend_pid", str(backend_pid)))
        self.portals: Named[Portal] = Named("cursor", missing="34000", duplicate="42P03")
        self._current: SqlStatement | None = None
        self._is_canceled = False
        self._transaction: SqlTransaction | None = None
        self.has_begun = False
        """Whether the transaction has had a query."""
        self._started_us = 0

    def note_start(self) -> None:
        """Let the transaction have begun by now."""
        self._started_us = self._started_us or self._sql.clock.unix_ms() * 1000

    def end_transaction(self) -> None:
        """Let the next query see the present."""
        if self._transaction is not None:
            self._transaction.close()
        self._transaction, self.has_begun, self._started_us = None, False, 0

    def cancel(self) -> None:
        """Stop the query that the connection is busy with."""
        self._is_canceled = True
        if self._current is not None:
            self._current.stop(_canceled())

    def rest(self) -> None:
        """Note that a message is done with, so that a cancel request in between hits nothing."""
        self._current, self._is_canceled = None, False

    async def start(
        self, query: Select, portal: Portal, values: Mapping[str, str], rows_max: int | None, *, describes: bool = False
    ) -> Batch:
        """Start a query in a portal under the values of the settings, or only describe it."""
        session, cursors = (*values.items(), *self._identity), tuple(filter(None, self.portals.items))
        self.note_start()
        options = PostgresOptions(portal.parameters, portal.are_binary, describes, session, cursors, self._started_us)
        execute = Execute(query.text, (), "postgres", _limited(rows_max), values[settings.TIME_ZONE], options)
        runtime_s = settings.duration_s(values["statement_timeout"])
        with self._working(query.offset):
            if self._transaction is None and values[settings.ISOLATION] in settings.LEVELS_OF_ONE_STATE:
                self._transaction = await self._sql.begin(values[settings.ISOLATION], IDLE_TTL_S)
        self.has_begun = True
        with self._working(query.offset):
            statement = await self._sql.prepare(
                execute, runtime_s=runtime_s, idle_ttl_s=IDLE_TTL_S, transaction=self._transaction
            )
            if not describes:
                portal.statement, portal.has_fixed_state = statement, self._transaction is not None
            return await self._make_current(statement).first()

    async def fetch(self, statement: SqlStatement, rows_max: int | None) -> Batch:
        """Return the next rows."""
        with self._working(None):
            return await self._make_current(statement).fetch(_limited(rows_max))

    @contextmanager
    def _working(self, offset: int | None) -> Iterator[None]:
        try:
            with nullcontext() if self._transaction is None else self._transaction.in_use():
                yield
        except ThemisServerError as error:
            self._on_error(error)
            raise errors.translated(error, offset) from None

    def _make_current(self, statement: SqlStatement) -> SqlStatement:
        self._current = statement
        if self._is_canceled:
            statement.stop(_canceled())
        return statement


def _limited(rows_max: int | None) -> int:
    return _BATCH_ROWS if rows_max is None else min(rows_max, _BATCH_ROWS)


def _canceled() -> ThemisServerError:
    return failures.stopped("the client has canceled the statement")
