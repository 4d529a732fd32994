"""Subqueries within expressions."""

from __future__ import annotations

from typing import Final

from themis_server.sql.engine.postgres.compiler.columns import exposed, row_of
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.operands import is_null_column
from themis_server.sql.engine.postgres.compiler.operators import binary
from themis_server.sql.engine.postgres.compiler.scopes import Query
from themis_server.sql.engine.postgres.compiler.syntax import Node, unqualified
from themis_server.sql.engine.postgres.values import (
    BOOL,
    JSONB,
    RECORD,
    Expr,
    Refused,
    common,
    comparable,
    fields,
    require,
    unify,
)

_COMPARISONS: Final = ("=", "<>", "<", "<=", ">", ">=")
_ALIAS: Final = "s"


def subquery(context: Context, node: Node) -> Expr:
    """Compile a SubLink."""
    query = context.query(node.subselect)
    if node.subLinkType == "EXISTS_SUBLINK":
        return Expr(f"(EXISTS ({query.sql}))", BOOL)
    if node.testexpr:
        return _quantified(context, node, query)
    if len(query.columns) != 1:
        raise Refused("subquery must return only one column", "42601")
    (column,) = exposed(query.columns, _ALIAS)
    node.column_name, node.declared = column.name, column.declared
    sql = _selecting(column.expr, query)
    if node.subLinkType == "ARRAY_SUBLINK":
        kind = common([column.expr]).array
        return Expr(f"CAST(ARRAY({sql}) AS {kind.engine})", kind)
    return column.expr._replace(sql=f"({sql})") if is_null_column(column.expr) else Expr(f"({sql})", column.expr.type)


def _selecting(value: Expr, query: Query) -> str:
    return query.sql if value.sql == f"{_ALIAS}.c1" else f"SELECT {value.sql} FROM ({query.sql}) {_ALIAS}"


def _quantified(context: Context, node: Node, query: Query) -> Expr:
    """Compile IN, ANY or ALL."""
    name = unqualified(node.operName, "operator") if node.operName else "="
    left, columns = context.expression(node.testexpr), exposed(query.columns, _ALIAS)
    wanted = len(fields(left)) if left.type == RECORD else 1
    if len(columns) != wanted:
        raise Refused(f"subquery has too {'many' if len(columns) > wanted else 'few'} columns", "42601")
    right = row_of(columns) if left.type == RECORD else columns[0].expr
    test, is_any = binary(context, name, left, right), node.subLinkType == "ANY_SUBLINK"
    if test.type != BOOL:
        raise Refused(f"the operator {name} must yield type boolean, not type {test.type.name}", "42804")
    kinds = {left.type.name, right.type.name}
    if name in _COMPARISONS and kinds.isdisjoint([RECORD.name, JSONB.name, "float4"]) and not left.type.element:
        left, right = unify([left, right])
        return Expr(f"({comparable(left)} {name} {'ANY' if is_any else 'ALL'} ({_selecting(right, query)}))", BOOL)
    # DuckDB has only comparisons here, and takes a NULL within a row for a value.
    require("random()" not in query.sql + test.sql, "a random value in this comparison", "move it into WITH")
    rows = f"SELECT 1 FROM ({query.sql}) {_ALIAS} WHERE"
    if is_any and node.is_filter:
        return Expr(f"(EXISTS ({rows} {test.sql}))", BOOL)
    decides = f"WHEN EXISTS ({rows} {'' if is_any else 'NOT '}{test.sql}) THEN {is_any}"
    return Expr(f"(CASE {decides} WHEN NOT EXISTS ({rows} {test.sql} IS NULL) THEN {not is_any} END)", BOOL)
