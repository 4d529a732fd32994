"""Serves the node's messages in a SQL process."""

from __future__ import annotations

import functools
import os
import pickle
import resource
import socket
import sys
from collections.abc import Callable
from typing import Final, NoReturn

import duckdb
import msgspec

from themis_server.portability import HAS_PROC, memory_of
from themis_server.sql.engine import parameters, sandbox, statements
from themis_server.sql.engine.database import Database
from themis_server.sql.engine.failures import failure_of
from themis_server.sql.engine.misuses import MisuseCheck, Values
from themis_server.sql.engine.postgres.data_rows import DataRows
from themis_server.sql.engine.postgres.statements import PostgresStatements
from themis_server.sql.engine.prepared import PreparedStatements
from themis_server.sql.engine.results import ArrowRows, EncodedRows, Result, row_encoding
from themis_server.sql.messages import (
    DESCRIPTORS_MAX,
    LENGTH,
    Batch,
    Configure,
    Execute,
    Fetch,
    FromProcess,
    JsonParameters,
    NeedTables,
    Ready,
    Table,
    Tables,
    ToProcess,
)

_UNCOUNTED_BYTES: Final = 64 << 20
"""The kernel's limit exceeds DuckDB's by what that does not count, such as the rows on their way out."""
_STATEMENTS_MAX: Final = 256
_WARM_UP: Final = Execute(
    "SELECT $1, now(), 1.5, [uuid()], {a: 'b'::blob}, current_date, INTERVAL 1 DAY FROM range(2);", ("a",)
)


class _Channel:
    """The socket to the node."""

    def __init__(self, sock: socket.socket) -> None:
        self._socket = sock
        self.descriptors: list[int] = []

    def receive(self) -> ToProcess:
        length = 0
        while not length:
            header, descriptors, _, _ = socket.recv_fds(self._socket, LENGTH.size, DESCRIPTORS_MAX, socket.MSG_WAITALL)
            if not header:
                os._exit(0)
            self.descriptors += descriptors
            (length,) = LENGTH.unpack(header)
        message: ToProcess = pickle.loads(self._socket.recv(length, socket.MSG_WAITALL))
        return message

    def send(self, message: FromProcess) -> None:
        data = msgspec.msgpack.encode(message)
        self._socket.sendall(LENGTH.pack(len(data)) + data)


class _Session:
    """Runs statements, one at a time."""

    def __init__(self, channel: _Channel, database: Database, batch_bytes_max: int) -> None:
        self._batch_bytes_max = batch_bytes_max
        self._channel, self._database = channel, database
        self._admit = functools.lru_cache(_STATEMENTS_MAX)(functools.partial(statements.admit, database.connection))
        self._prepared = PreparedStatements(database.connection)
        self._check = MisuseCheck(database.connection)
        self._postgres = PostgresStatements(database, self._prepared, self._check, self._load)
        self._result: Result | DataRows | None = None

    def answer(self, message: ToProcess) -> Batch:
        result, self._result = self._result, None
        if isinstance(message, Execute):
            del result
            options = message.postgres
            started = self._start(message) if options is None else self._postgres.start(message, options)
            if isinstance(started, Batch):
                return started
            result = started
        assert isinstance(message, Execute | Fetch)
        assert result is not None
        if not (batch := result.take(message.rows_max, self._batch_bytes_max)).is_last:
            self._result = result
        return batch

    def _start(self, statement: Execute) -> Result:
        needs = self._admit(statement.text)
        has_tables = bool(needs.names or needs.reads_catalog)
        check = functools.partial(self._check, statement.text, needs, self._load(needs) if has_tables else ())
        return _run(self._database, statement, check, None if has_tables else self._prepared)

    def _load(self, needs: NeedTables) -> tuple[Table, ...]:
        self._channel.send(needs)
        tables = self._channel.receive()
        assert isinstance(tables, Tables)
        descriptors, self._channel.descriptors = self._channel.descriptors, []
        self._database.use_tables(tables.tables, dict(zip(tables.files, descriptors, strict=True)), needs)
        return tables.tables


def _run(
    database: Database, statement: Execute, check: Callable[[Values], None], prepared: PreparedStatements | None
) -> Result:
    database.use_time_zone(statement.time_zone)
    given = statement.parameters
    if values := parameters.decode(given) if isinstance(given, JsonParameters) else given:
        prepared = None
    statement = msgspec.structs.replace(statement, parameters=())
    if prepared is not None and (result := prepared.run(statement)) is not None:
        return result
    check(values)
    try:
        relation = database.connection.sql(statements.as_subquery(statement.text), params=values or None)
    except (duckdb.BinderException, duckdb.CatalogException):
        database.connection.execute(statement.text, values)  # the same error, with its position
        raise
    if statement.format == "arrow":
        return ArrowRows(relation)
    encoding = row_encoding(relation, statement.format)
    query = relation.project(encoding.expression).sql_query()
    result = EncodedRows(database.connection.execute(query, values), encoding)
    if prepared is not None:
        prepared.note(statement, query, encoding)
    return result


def prepare() -> Database:
    """Return a database that has run a statement, so that all it imports on first use is there."""
    database = Database()
    statements.admit(database.connection, _WARM_UP.text)
    for encoding in ("json", "arrow"):
        _run(database, msgspec.structs.replace(_WARM_UP, format=encoding), lambda _: None, None).take(2, 1)
    return database


def serve(sock: socket.socket, database: Database) -> NoReturn:
    """Confine this process, and answer the node until it closes the socket."""
    channel = _Channel(sock)
    limits = channel.receive()
    assert isinstance(limits, Configure)
    database.configure(limits)
    database.lock()
    if HAS_PROC:
        data_bytes = memory_of("self").data + limits.memory_bytes_max + _UNCOUNTED_BYTES
        resource.setrlimit(resource.RLIMIT_DATA, (data_bytes, data_bytes))
    os.dup2(sys.stdout.fileno(), sys.stderr.fileno())  # away from the node's log
    sys.meta_path.clear()  # DuckDB probes for optional modules, and expects no error but their absence
    channel.send(Ready(sandbox.confine(limits.spill_directory)))
    session = _Session(channel, database, limits.batch_bytes_max)
    while True:
        message = channel.receive()
        try:
            channel.send(session.answer(message))
        except Exception as error:
            channel.send(failure_of(error))
