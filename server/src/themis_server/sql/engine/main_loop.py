"""Serves the node's messages in a SQL process."""

from __future__ import annotations

import functools
import os
import resource
import socket
import sys
from typing import Final, NoReturn

import msgspec

from themis_server.portability import HAS_PROC, memory_of
from themis_server.sql.engine import sandbox
from themis_server.sql.engine.channel import Channel
from themis_server.sql.engine.database import Database
from themis_server.sql.engine.exact.rewriter import Rewriter
from themis_server.sql.engine.failures import failure_of
from themis_server.sql.engine.postgres.statements import PostgresRows, PostgresStatements
from themis_server.sql.engine.prepared import PreparedStatements
from themis_server.sql.engine.queries import Queries
from themis_server.sql.engine.results import Result
from themis_server.sql.engine.tables import TableLoader
from themis_server.sql.messages import Batch, Configure, Execute, Fetch, Ready, ToProcess

_UNCOUNTED_BYTES: Final = 64 << 20
"""The kernel's limit exceeds DuckDB's by what that does not count, such as the rows on their way out."""
_WARM_UP: Final = Execute(
    "SELECT $1, now(), 1.5, [uuid()], {a: 'b'::blob}, current_date, INTERVAL 1 DAY FROM range(2);", ("a",)
)


class _Session:
    """Runs statements, one at a time."""

    def __init__(self, channel: Channel, database: Database, batch_bytes_max: int) -> None:
        self._batch_bytes_max = batch_bytes_max
        self._tables = tables = TableLoader(channel, database)
        prepared = PreparedStatements(database.connection)
        self._queries = Queries(database, prepared, Rewriter(database.connection), tables)
        self._postgres = PostgresStatements(database, prepared, tables)
        self._result: Result | PostgresRows | None = None

    def answer(self, message: ToProcess) -> Batch:
        result, self._result = self._result, None
        if isinstance(message, Execute):
            del result
            started = self._tables.starting(functools.partial(self._start, message))
            if isinstance(started, Batch):
                return started
            assert not self._tables.lacks_points
            result = started
        assert isinstance(message, Execute | Fetch)
        assert result is not None
        if not (batch := result.take(message.rows_max, self._batch_bytes_max)).is_last:
            self._result = result
        return batch

    def _start(self, statement: Execute) -> Result | PostgresRows | Batch:
        options = statement.postgres
        return self._queries.start(statement) if options is None else self._postgres.start(statement, options)


def prepare() -> Database:
    """Return a database that has run a statement, so that all it imports on first use is there."""
    database = Database()
    with socket.socket(socket.AF_UNIX) as unconnected:  # the statement has no tables
        session = _Session(Channel(unconnected), database, 1)
        for encoding in ("json", "arrow"):
            session.answer(msgspec.structs.replace(_WARM_UP, format=encoding))
    return database


def serve(sock: socket.socket, database: Database) -> NoReturn:
    """Confine this process, and answer the node until it closes the socket."""
    channel = Channel(sock)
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
