"""Compiles an admitted statement."""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType
from typing import Final, NamedTuple

from themis_server.sql.engine.postgres.compiler import casts, expressions, functions, queries
from themis_server.sql.engine.postgres.compiler.columns import column_ref, exposed
from themis_server.sql.engine.postgres.compiler.context import Context, Environment, Handler
from themis_server.sql.engine.postgres.compiler.operands import Parameters
from themis_server.sql.engine.postgres.compiler.operators import operation
from themis_server.sql.engine.postgres.compiler.scopes import Column
from themis_server.sql.engine.postgres.compiler.subqueries import subquery
from themis_server.sql.engine.postgres.compiler.syntax import Parsed, bounded_depth
from themis_server.sql.engine.postgres.values import Expr, Type, require

RESULT: Final = "result"
"""The alias under which the columns of a `Compiled` read its query."""

_HANDLERS: Final[dict[str, Handler]] = {
    "A_ArrayExpr": expressions.array,
    "A_Const": expressions.constant,
    "A_Expr": operation,
    "A_Indirection": expressions.indirection,
    "BoolExpr": expressions.logic,
    "BooleanTest": expressions.boolean_test,
    "CaseExpr": expressions.case,
    "CoalesceExpr": expressions.coalesce,
    "CollateClause": expressions.collate,
    "ColumnRef": column_ref,
    "FuncCall": functions.function_call,
    "GroupingFunc": functions.grouping,
    "MinMaxExpr": expressions.extreme,
    "NullTest": expressions.null_test,
    "ParamRef": expressions.parameter,
    "RowExpr": expressions.row,
    "SQLValueFunction": functions.keyword_function,
    "SubLink": subquery,
    "TypeCast": casts.type_cast,
}


class Compiled(NamedTuple):
    """A statement in DuckDB's dialect. Each $n in it is to be replaced by an expression of that parameter's type."""

    sql: str
    columns: list[Column]
    parameter_types: dict[int, Type]
    """Those that were given, and those that their uses have decided."""
    constants: dict[int, str]
    """The SQL of the values that were compiled in."""


def compile_select(
    parsed: Parsed,
    environment: Environment,
    types: Mapping[int, Type] = MappingProxyType({}),
    values: Mapping[int, Expr] | None = None,
) -> Compiled:
    """Compile a statement for some parameters. Without `values`, only its types are right. Raises `Refused`."""
    parameters = Parameters(types, values)
    with bounded_depth():
        query = Context(environment, parameters, _HANDLERS, queries.query, parsed.size).query(parsed.query)
    require(query.columns, "a result without columns", "select at least one")
    return Compiled(query.sql, exposed(query.columns, RESULT), parameters.final_types(query.sql), parameters.constants)
