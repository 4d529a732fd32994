"""Starts the statements that come over HTTP, in DuckDB's dialect."""

from __future__ import annotations

import functools
import hashlib
from collections.abc import Sequence
from typing import Final, NamedTuple

import duckdb
import msgspec
from cachetools import LRUCache

from themis_server.sql.engine import parameters, plan_inputs, statements
from themis_server.sql.engine.database import Database
from themis_server.sql.engine.exact.rewriter import Rewriter
from themis_server.sql.engine.parameters import Values
from themis_server.sql.engine.prepared import PreparedStatements
from themis_server.sql.engine.recursion import deep_recursion
from themis_server.sql.engine.results import ArrowRows, EncodedRows, Result, RowEncoding, row_encoding
from themis_server.sql.engine.tables import TableLoader, named_tables
from themis_server.sql.messages import Execute, JsonParameters, NeedTables, Table

_STATEMENTS_MAX: Final = 256
_PLANS_CHARACTERS_MAX: Final = 256 << 10
"""A syntax tree takes some thirty times the memory of its text."""


class _Plan(NamedTuple):
    """What runs for a statement that has passed its checks."""

    checked: str
    query: duckdb.Statement
    """The same with the encoding, and parsed."""
    encoding: RowEncoding | None
    """None for Arrow, which encodes the rows itself."""
    floats: frozenset[int] = frozenset()
    """For Arrow, the positions of the columns in which a data frame has floats."""


class Queries:
    """The statements of one process. Checking and encoding one costs twice as much as running a short one."""

    def __init__(
        self,
        database: Database,
        prepared: PreparedStatements,
        rewriter: Rewriter,
        tables: TableLoader,
    ) -> None:
        self._database, self._prepared, self._rewriter, self._tables = database, prepared, rewriter, tables
        self._connection = database.connection
        self._admit = functools.lru_cache(_STATEMENTS_MAX)(self._admit_anew)
        self._plans = LRUCache[bytes, _Plan](_PLANS_CHARACTERS_MAX, lambda plan: len(plan.query.query))

    @deep_recursion()
    def start(self, statement: Execute) -> Result:
        """Return the rows of a statement. Raises `SqlError`, and DuckDB's errors."""
        needs, compared = self._admit(statement.text)
        has_tables = bool(needs.names or needs.reads_catalog)
        tables = self._tables.load(needs) if has_tables else ()
        self._database.use_time_zone(statement.time_zone)
        given = statement.parameters
        values = parameters.decode(given) if isinstance(given, JsonParameters) else given
        statement = msgspec.structs.replace(statement, parameters=())
        is_constant = not (has_tables or values)
        if is_constant and (result := self._prepared.run(statement)) is not None:
            return result
        plan = self._plan(statement, needs, tables, values, compared)
        if self._tables.lacks_points:
            self._tables.load_points(statements.with_literals(self._connection, plan.checked, values))
        if plan.encoding is None:
            return ArrowRows(self._connection.sql(plan.checked, params=values or None), plan.floats)
        result = EncodedRows(self._connection.execute(plan.query, values), plan.encoding)
        if is_constant:
            self._prepared.note(statement, plan.query.query, plan.encoding)
        return result

    def _admit_anew(self, text: str) -> tuple[NeedTables, frozenset[str]]:
        tree = statements.admitted_tree(self._connection, text)
        return statements.needs_of(tree), plan_inputs.compared_parameters(tree)

    def _plan(
        self, statement: Execute, needs: NeedTables, tables: Sequence[Table], values: Values, compared: frozenset[str]
    ) -> _Plan:
        """A plan depends on the columns of the tables, and not on their rows."""
        columns = [(one.name, one.columns, one.has_rows) for one in named_tables(needs, tables)]
        inputs = statement.text, statement.format, statement.time_zone, columns, plan_inputs.inputs_of(values, compared)
        key = hashlib.blake2b(repr(inputs).encode()).digest()
        if (plan := self._plans.get(key)) is None:
            plan = self._plan_anew(statement, needs, tables, values)
            if len(plan.query.query) <= _PLANS_CHARACTERS_MAX:
                self._plans[key] = plan
        return plan

    def _plan_anew(self, statement: Execute, needs: NeedTables, tables: Sequence[Table], values: Values) -> _Plan:
        text, named = statements.as_subquery(statement.text), named_tables(needs, tables)
        query = self._rewriter.rewrite(text, named, values)
        try:
            relation = self._connection.sql(query, params=values or None)
        except (duckdb.BinderException, duckdb.CatalogException):
            if query == text:
                self._connection.execute(statement.text, values)  # the same error, with its position
            raise
        if statement.format == "arrow":
            has_decimals = any([kind.id == "decimal" for kind in relation.types])
            floats = self._rewriter.float_columns(text, named, values) if has_decimals else ()
            return _Plan(query, self._parsed(query), None, frozenset(floats))
        encoding = row_encoding(relation, statement.format)
        return _Plan(query, self._parsed(relation.project(encoding.expression).sql_query()), encoding)

    def _parsed(self, query: str) -> duckdb.Statement:
        (statement,) = self._connection.extract_statements(query)
        return statement
