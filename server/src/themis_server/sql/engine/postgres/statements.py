"""Describes or starts a statement that has come by the PostgreSQL protocol."""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, Generic, NamedTuple, TypeVar

import duckdb
import msgspec

from themis_server.sql.engine.database import Database
from themis_server.sql.engine.postgres import parameters
from themis_server.sql.engine.postgres.catalog import tables as catalog
from themis_server.sql.engine.postgres.catalog.objects import Session
from themis_server.sql.engine.postgres.compiler.context import Environment
from themis_server.sql.engine.postgres.compiler.operands import TRANSACTION_START
from themis_server.sql.engine.postgres.compiler.sources import table_names
from themis_server.sql.engine.postgres.compiler.statement import RESULT, Compiled, compile_select
from themis_server.sql.engine.postgres.compiler.syntax import Parsed, parse
from themis_server.sql.engine.postgres.data_rows import DataRows, FewRows
from themis_server.sql.engine.postgres.failures import OTHER_DIALECT, as_postgres
from themis_server.sql.engine.postgres.rows import data_row_query, described, encoded_values, postgres_type
from themis_server.sql.engine.postgres.values import TEXT, Expr, Refused
from themis_server.sql.engine.prepared import PreparedStatements
from themis_server.sql.engine.results import EncodedRows, RowEncoding
from themis_server.sql.engine.tables import TableLoader
from themis_server.sql.messages import STALE_PLAN, Batch, Column, Execute, NeedTables, PostgresOptions

T = TypeVar("T")

_STATEMENTS_MAX: Final = 128
_SHORT_ROWS_MAX: Final = 256
_CACHED_TEXT_MAX: Final = 8192
"""A syntax tree takes a hundred times the memory of its text."""
_PARAMETER: Final = re.compile(r"""'[^']*+'|"[^"]*+"|\$(\d+)""")


class _Cache(Generic[T]):
    """Keeps what was last computed for short texts."""

    def __init__(self) -> None:
        self._items: dict[Hashable, T] = {}

    def get(self, text: str, key: Hashable, compute: Callable[[], T], fits: Callable[[T], bool] = bool) -> T:
        found = self._items.pop((text, key), None)
        item = found if found is not None and fits(found) else compute()
        if len(text) <= _CACHED_TEXT_MAX:
            if len(self._items) == _STATEMENTS_MAX:
                del self._items[next(iter(self._items))]
            self._items[text, key] = item
        return item


class _Source(NamedTuple):
    """A statement, and what its names refer to."""

    text: str
    parsed: Parsed
    environment: Environment


@dataclass(slots=True)
class _Plan:
    """A statement for some types of parameters and some formats of its result."""

    query: str
    """It selects a blob for each column."""
    columns: tuple[Column, ...]
    has_parameters: bool
    reads_catalog: bool
    constants: Mapping[int, str]
    was_short: bool = False
    """Whether its last result had few rows."""


class PostgresRows:
    """The rows that are still to be sent."""

    def __init__(self, rows: DataRows | EncodedRows, plan: _Plan) -> None:
        self._rows, self._plan, self._count = rows, plan, 0

    def take(self, rows_max: int, bytes_max: int) -> Batch:
        """Return the next ones. Raises `SqlError`."""
        with as_postgres(""):
            batch = self._rows.take(rows_max, bytes_max)
        self._count += batch.rows
        self._plan.was_short = batch.is_last and self._count <= _SHORT_ROWS_MAX
        return batch


class PostgresStatements:
    """The statements of one process."""

    def __init__(self, database: Database, prepared: PreparedStatements, tables: TableLoader) -> None:
        self._database, self._prepared, self._tables = database, prepared, tables
        self._connection = database.connection
        self._catalog = catalog.Catalog(database.connection)
        self._trees = _Cache[tuple[Parsed, NeedTables, catalog.Needs]]()
        self._descriptions = _Cache[Compiled]()
        self._plans = _Cache[_Plan]()

    def start(self, statement: Execute, options: PostgresOptions) -> PostgresRows | Batch:
        """Return the rows of a statement, or only its description. Raises `SqlError`."""
        with as_postgres(text := statement.text):
            session = Session(dict(options.settings), options.cursors)
            schemas = tuple(session.schemas())
            parsed, needs, of_catalog = self._trees.get(text, schemas, lambda: self._admit(text, schemas))
            if any([one.oid in catalog.NAMING_TYPES for one in options.parameters]):
                needs = NeedTables(needs.names, reads_catalog=True)
            has_tables = bool(needs.names or needs.reads_catalog)
            tables = self._tables.load(needs) if has_tables else ()
            self._database.use_time_zone(statement.time_zone)
            descriptions = tuple([one.description for one in tables if one.description is not None])
            environment = Environment(descriptions, session.database, schemas, catalog.TABLES.get)
            source = _Source(text, parsed, environment)
            if options.only_describes:
                compiled, oids = self._describe(source, [one.oid for one in options.parameters])
                return Batch(tuple(map(described, compiled.columns)), b"", 0, is_last=True, parameter_types=oids)
            values = self._values(source, options)
            plan = self._plan(source, values, options.are_binary, statement.time_zone)
            self._catalog.provide(of_catalog.tables, descriptions if needs.reads_catalog else None, session)
            if has_tables or plan.has_parameters or plan.reads_catalog:
                return PostgresRows(self._run(plan, values, options), plan)
            return PostgresRows(self._run_constant(statement, options, plan), plan)

    def _admit(self, text: str, schemas: Sequence[str]) -> tuple[Parsed, NeedTables, catalog.Needs]:
        try:
            parsed = parse(text)
        except Refused as error:
            if error.sqlstate == "42601" and self._is_duckdb(text):
                message = f"{error.message}: the port has PostgreSQL's dialect, and this is DuckDB's; {OTHER_DIALECT}"
                raise Refused(message, position=error.position) from None
            raise
        needs = catalog.Needs.of(parsed, schemas)
        return parsed, NeedTables(table_names(parsed), needs.lists_collections), needs

    def _is_duckdb(self, text: str) -> bool:
        try:
            return [one.type for one in self._connection.extract_statements(text)] == [duckdb.StatementType.SELECT]
        except duckdb.Error:
            return False

    def _describe(self, source: _Source, oids: Sequence[int]) -> tuple[Compiled, tuple[int, ...]]:
        """Return a statement without its values, and the types of all parameters; 0 asks for one to be inferred."""

        def compute() -> Compiled:
            types = {number: parameters.type_of(oid) for number, oid in enumerate(oids, 1) if oid}
            return compile_select(source.parsed, source.environment, types)

        compiled = self._descriptions.get(source.text, (source.environment, tuple(oids)), compute)
        types = compiled.parameter_types
        return compiled, tuple([oid or postgres_type(types.get(at, TEXT).name).oid for at, oid in enumerate(oids, 1)])

    def _values(self, source: _Source, options: PostgresOptions) -> dict[int, Expr]:
        given = options.parameters
        oids: Sequence[int] = [0 if one.is_inferred or one.oid == parameters.VOID_OID else one.oid for one in given]
        if not all(oids):
            oids = self._describe(source, oids)[1]
        if any([one.oid not in (0, oid) for one, oid in zip(given, oids, strict=True)]):
            raise Refused(STALE_PLAN)  # the client may have cut its value to fit the type that it was told
        return {at: parameters.value_of(one, oids[at - 1], at) for at, one in enumerate(given, 1)}

    def _plan(self, source: _Source, values: Mapping[int, Expr], are_binary: Sequence[bool], time_zone: str) -> _Plan:
        types = {number: one.type for number, one in values.items()}

        def compute() -> _Plan:
            compiled = compile_select(source.parsed, source.environment, types, values)
            blobs = encoded_values(compiled.columns, _spread(are_binary, len(compiled.columns)), time_zone)
            query = f"SELECT {blobs} FROM ({compiled.sql}) {RESULT}"
            columns = tuple(map(described, compiled.columns))
            return _Plan(query, columns, any(_PARAMETER.findall(query)), catalog.is_read_by(query), compiled.constants)

        def fits(plan: _Plan) -> bool:
            return all([values[number].sql == sql for number, sql in plan.constants.items()])

        key = (source.environment, tuple(types.values()), tuple(are_binary), time_zone)
        return self._plans.get(source.text, key, compute, fits)

    def _run(self, plan: _Plan, values: Mapping[int, Expr], options: PostgresOptions) -> DataRows | FewRows:
        query = plan.query
        if plan.has_parameters:
            texts = {str(number): one.sql for number, one in values.items()}
            texts[str(TRANSACTION_START)] = f"make_timestamptz(CAST({options.transaction_us} AS BIGINT))"
            query = _PARAMETER.sub(lambda found: texts[found[1]] if found[1] else found[0], query)
        if self._tables.lacks_points:
            self._tables.load_points(query)
        if plan.was_short:
            return FewRows(self._connection.execute(query), RowEncoding("postgres", plan.columns, ""))
        return DataRows(self._connection.sql(query), plan.columns)

    def _run_constant(self, statement: Execute, options: PostgresOptions, plan: _Plan) -> EncodedRows:
        """Arrow would take longer to start than such a statement to run, once it is prepared."""
        key = msgspec.structs.replace(statement, postgres=PostgresOptions(options.parameters, options.are_binary))
        if (result := self._prepared.run(key)) is None:
            query, encoding = data_row_query(plan.query, len(plan.columns)), RowEncoding("postgres", plan.columns, "")
            result = EncodedRows(self._connection.execute(query), encoding)
            self._prepared.note(key, query, encoding)
        return result


def _spread(are_binary: Sequence[bool], count: int) -> Sequence[bool]:
    if len(are_binary) not in (0, 1, count):
        raise Refused(f"the client asks for {len(are_binary)} result formats, for {count} columns", "08P01")
    return are_binary if len(are_binary) == count else [any(are_binary)] * count
