"""Prepares the repeated statements without tables and parameters, such as those by which pools test connections."""

from __future__ import annotations

from typing import Final, NamedTuple

import duckdb

from themis_server.sql.engine.results import EncodedRows, RowEncoding
from themis_server.sql.messages import Execute

_STATEMENTS_MAX: Final = 32
_TEXT_MAX: Final = 1024


class _Entry(NamedTuple):
    name: str
    query: str
    encoding: RowEncoding
    execute: duckdb.Statement | None = None


class PreparedStatements:
    """Planning a statement with its encoding costs ten times as much as running a short one."""

    def __init__(self, connection: duckdb.DuckDBPyConnection) -> None:
        self._connection = connection
        self._entries: dict[Execute, _Entry] = {}

    def note(self, statement: Execute, query: str, encoding: RowEncoding) -> None:
        """Remember a statement that has run as a query with an encoding."""
        if len(statement.text) > _TEXT_MAX:
            return
        name = f"p{len(self._entries)}"
        if len(self._entries) == _STATEMENTS_MAX:
            name = self._entries.pop(next(iter(self._entries))).name
        self._entries[statement] = _Entry(name, query, encoding)

    def run(self, statement: Execute) -> EncodedRows | None:
        """Start a statement if it was noted."""
        if (entry := self._entries.get(statement)) is None:
            return None
        if (execute := entry.execute) is None:
            self._connection.execute(f"PREPARE {entry.name} AS {entry.query}")
            (execute,) = self._connection.extract_statements(f"EXECUTE {entry.name}")
            self._entries[statement] = entry._replace(execute=execute)
        return EncodedRows(self._connection.execute(execute), entry.encoding)
