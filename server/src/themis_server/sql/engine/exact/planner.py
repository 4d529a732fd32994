"""Binds statements over the columns of tables. A plan that scans Parquet could not be serialized."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Final, Literal, TypeAlias

import duckdb
import msgspec

from themis_server.schema.sql_names import identifier
from themis_server.schema.table_types import IN_MICROSECONDS, parts_of, with_parts
from themis_server.sql.engine.exact.trees import Node
from themis_server.sql.messages import ColumnDescription, SqlError, TableDescription

Types: TypeAlias = Literal["exact", "microseconds", "floats"]

_PLAN: Final = "SELECT json_serialize_plan($1, skip_null := true, skip_empty := true, skip_default := true)"
_NOT_FINITE: Final = re.compile(r'"value":-?(?:nan|inf)\w*', re.IGNORECASE)


class Planner:
    """Replaces the views of some tables while it is `open`."""

    def __init__(self, connection: duckdb.DuckDBPyConnection, tables: Sequence[TableDescription]) -> None:
        self.tables = tables
        self._connection = connection
        self._views: dict[str, str] = {}

    @contextmanager
    def open(self) -> Iterator[None]:
        """Restore the views afterwards."""
        self._connection.begin()
        try:
            yield
        finally:
            self._connection.rollback()
            self._views.clear()

    def use(self, types: Types) -> None:
        """Give the columns their own types, or those without nanoseconds, and perhaps without inferred decimals."""
        for table in self.tables:
            view = ", ".join([f"NULL::{_type(one, types)} AS {identifier(one.name)}" for one in table.columns])
            if self._views.get(table.name) != view:
                self._connection.execute(f"CREATE OR REPLACE VIEW {identifier(table.name)} AS SELECT {view}")
                self._views[table.name] = view

    def plan(self, text: str, types: Types = "exact") -> Node:
        """Return the plan of a statement without parameters, or its `error_message`."""
        self.use(types)
        ((serialized,),) = self._connection.execute(_PLAN, [text]).fetchall()
        try:
            plan: Node = msgspec.json.decode(_NOT_FINITE.sub('"value":null', serialized))
        except msgspec.DecodeError:  # DuckDB writes the bytes of a BIGNUM as they are
            raise SqlError("unsupported", "an integer has over 38 digits; write it as a double, such as 1e40") from None
        return plan


def _type(column: ColumnDescription, types: Types) -> str:
    if types == "exact":
        return column.type
    return _in_microseconds((types == "floats" and column.float_type) or column.type)


def _in_microseconds(sql_type: str) -> str:
    if parts := parts_of(sql_type):
        return with_parts(sql_type, [_in_microseconds(kind) for _, kind in parts])
    return IN_MICROSECONDS.get(sql_type, sql_type)
