"""Describes or starts a statement that has come by the PostgreSQL protocol."""

from __future__ import annotations

import functools
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any, Final, NamedTuple

import duckdb
import msgspec

from themis_server.sql.engine import statements
from themis_server.sql.engine.database import Database
from themis_server.sql.engine.failures import failure_of
from themis_server.sql.engine.misuses import MisuseCheck
from themis_server.sql.engine.postgres import parameters
from themis_server.sql.engine.postgres.catalog import Catalog, lists_collections
from themis_server.sql.engine.postgres.catalog_objects import FUNCTIONS
from themis_server.sql.engine.postgres.data_rows import DataRows
from themis_server.sql.engine.postgres.inference import infer_types
from themis_server.sql.engine.postgres.rewriting import Rendered, Rewritten
from themis_server.sql.engine.postgres.rows import data_row_query, encoded_values
from themis_server.sql.engine.prepared import PreparedStatements
from themis_server.sql.engine.results import EncodedRows, RowEncoding
from themis_server.sql.engine.tables import TableLoader
from themis_server.sql.messages import Batch, Column, Execute, NeedTables, PostgresOptions, SqlError

_STATEMENTS_MAX: Final = 64
_COLUMNS_MAX: Final = 1664
"""As in PostgreSQL."""
_NAMES: Final = {"count_star": "count", "session_user_name": "current_user", "list_value": "array"}


class _Admitted(NamedTuple):
    text: Rewritten
    needs: NeedTables
    names: tuple[str | None, ...]
    """What PostgreSQL would call each column, where DuckDB calls it otherwise."""


class PostgresStatements:
    """The statements of one process. The positions of their errors count characters of the client's text."""

    def __init__(
        self,
        database: Database,
        prepared: PreparedStatements,
        check: MisuseCheck,
        tables: TableLoader,
    ) -> None:
        self._database, self._prepared, self._check, self._tables = database, prepared, check, tables
        self._connection = database.connection
        self._catalog = Catalog(database.connection)
        self._admit = functools.lru_cache(_STATEMENTS_MAX)(self._admit_anew)

    def start(self, statement: Execute, options: PostgresOptions) -> DataRows | EncodedRows | Batch:
        """Return the rows of a statement, or only its description. Raises `SqlError`."""
        text, needs, names = self._admit(statement.text, dict(options.settings)["database"])
        has_tables = bool(needs.names or needs.reads_catalog)
        tables = self._tables.load(needs) if has_tables else ()
        self._database.use_time_zone(statement.time_zone)
        if text.objects:
            described = [one.description for one in tables if one.description is not None]
            self._catalog.provide(text.objects, described, options)
        is_constant = not (has_tables or text.objects or options.parameters or options.only_describes)
        key = msgspec.structs.replace(statement, postgres=PostgresOptions(are_binary=options.are_binary))
        if is_constant and (result := self._prepared.run(key)) is not None:
            return result
        oids = self._parameter_types(text, options)
        rendered = text.render(_values(options, oids))
        with _located(rendered):
            self._check(rendered.text, needs, tables)
            try:
                relation = self._connection.sql(rendered.text)
            except (duckdb.BinderException, duckdb.CatalogException):
                self._connection.execute(rendered.text)  # the same error, with its position
                raise
        columns = _columns(relation, names)
        if options.only_describes:
            return Batch(columns, b"", 0, is_last=True, parameter_types=tuple(oids))
        values = encoded_values(relation.types, _spread(options.are_binary, len(columns)), statement.time_zone)
        if self._tables.lacks_points:
            self._tables.load_points(rendered.text)
        if not is_constant:
            return DataRows(relation.project(values), columns)
        # Arrow would take longer to start than such a statement to run, once it is prepared.
        query = data_row_query(f"SELECT {values} FROM ({rendered.text}\n)", len(columns))
        encoding = RowEncoding("postgres", columns, "")
        result = EncodedRows(self._connection.execute(query), encoding)
        self._prepared.note(key, query, encoding)
        return result

    def _admit_anew(self, original: str, database: str) -> _Admitted:
        text = Rewritten.of(original, database)
        with _located(text.plain):
            tree = statements.admitted_tree(self._connection, text.plain.text)
            needs = statements.needs_of(tree)
        # A value that was put into a string or a comment could end it.
        found = {one["query_location"] for one in statements.nodes(tree) if one.get("class") == "PARAMETER"}
        if found != text.parameter_offsets.keys():
            raise SqlError("syntax", "write parameters as $1, $2 and so on, and use only ASCII spaces around them")
        if tables := text.objects - FUNCTIONS.keys():
            needs = NeedTables(tuple([name for name in needs.names if name.lower() not in tables]), reads_catalog=False)
        if lists_collections(text.objects):
            needs = NeedTables(needs.names, reads_catalog=True)
        return _Admitted(text, needs, _names(tree["statements"][0]["node"]))

    def _parameter_types(self, text: Rewritten, options: PostgresOptions) -> list[int]:
        oids = [one.oid for one in options.parameters]
        wanted = {
            index
            for index, one in enumerate(options.parameters)
            if (not one.oid if options.only_describes else parameters.needs_type(one))
        }
        if not wanted:
            return oids
        tree = statements.admitted_tree(self._connection, text.plain.text)
        known = [0 if index in wanted else oid for index, oid in enumerate(oids)]
        return infer_types(self._connection, text, tree, known, wanted)


@contextmanager
def _located(rendered: Rendered) -> Iterator[None]:
    try:
        yield
    except (duckdb.Error, SqlError) as error:
        failure = failure_of(error)
        position = None if failure.position is None else rendered.original_offset(failure.position)
        raise SqlError(failure.cause, failure.message, position) from None


def _values(options: PostgresOptions, oids: Sequence[int]) -> list[str]:
    if options.only_describes:
        return [parameters.sample_of(oid) for oid in oids]
    return [parameters.literal_of(one, oids[index], index + 1) for index, one in enumerate(options.parameters)]


def _spread(are_binary: Sequence[bool], count: int) -> Sequence[bool]:
    if len(are_binary) not in (0, 1, count):
        raise SqlError("invalid", f"the client asks for {len(are_binary)} result formats, for {count} columns")
    return are_binary if len(are_binary) == count else [any(are_binary)] * count


def _columns(relation: duckdb.DuckDBPyRelation, names: Sequence[str | None]) -> tuple[Column, ...]:
    own = relation.columns
    if len(own) > _COLUMNS_MAX:
        raise SqlError("limit", f"the result has {len(own)} columns, and the limit is {_COLUMNS_MAX}; select fewer")
    named = zip(names if len(names) == len(own) else [None] * len(own), own, relation.types, strict=True)
    return tuple([Column(name or other, str(kind)) for name, other, kind in named])


def _names(query: dict[str, Any]) -> tuple[str | None, ...]:
    while "select_list" not in query and (parts := query.get("children") or [query.get("left")])[0]:
        query = parts[0]
    selected = query.get("select_list", ())
    if any([node.get("class") == "STAR" for node in statements.nodes(selected)]):
        return ()
    return tuple([None if "alias" in one or one["class"] == "COLUMN_REF" else _name(one) for one in selected])


def _name(expression: dict[str, Any]) -> str:
    match expression["class"]:
        case "CAST":
            return _name(expression["child"])
        case "COLUMN_REF":
            return str(expression["column_names"][-1])
        case "FUNCTION" | "WINDOW" if not expression.get("is_operator"):
            return _NAMES.get(name := str(expression["function_name"]), name)
    return {"CASE_EXPR": "case", "OPERATOR_COALESCE": "coalesce"}.get(expression["type"], "?column?")
