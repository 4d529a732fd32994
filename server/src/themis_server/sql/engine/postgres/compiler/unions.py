"""The column that shows the values of several: in a set operation, VALUES, USING, a CASE or the like."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from themis_server.sql.engine.postgres.compiler.columns import exposed
from themis_server.sql.engine.postgres.compiler.operands import are_null_columns, is_null_number, null_column, settled
from themis_server.sql.engine.postgres.compiler.scopes import Column, Query
from themis_server.sql.engine.postgres.compiler.syntax import Declared, Node
from themis_server.sql.engine.postgres.values import RECORD, UNKNOWN, Expr, Refused, Type, coerce, common, require

_ALIAS: Final = "s"


def shared(columns: Sequence[Column]) -> Column:
    """Return a column without SQL that has the name of the first, and a type for all."""
    exprs = [one.expr for one in columns]
    require(all([one.type != RECORD for one in exprs]), "a row as a value", "select its fields, or use to_json")
    is_number = any(map(is_null_number, exprs))
    expr = null_column(is_number=is_number) if are_null_columns(exprs) else Expr("", _common_type(columns))
    return Column(columns[0].name, expr, _declaration(columns), columns[0].position)


def as_type_of(given: Column, wanted: Column) -> Expr:
    """Return a column's expression in the type that it shares."""
    try:
        return coerce(given.expr, wanted.expr.type)
    except Refused as error:
        error.position = given.position
        raise


def _common_type(columns: Sequence[Column]) -> Type:
    if any([is_null_number(one.expr) for one in columns]):
        with suppress(Refused):
            return common([settled(one.expr) for one in columns])
    try:
        return common([one.expr for one in columns])
    except Refused as error:
        typed = [one for one in columns if one.expr.type != UNKNOWN]
        error.position = next((one.position for one in typed if one.expr.type.name != typed[0].expr.type.name), None)
        raise


def _declaration(columns: Sequence[Column]) -> Declared | None:
    """A precision stays if all have it. The first column with a type decides between text and varchar."""
    first = next((one.declared for one in columns if one.expr.type != UNKNOWN), None)
    if first and all([one.declared == first for one in columns]):
        return first
    return Declared("varchar") if first and first.name == "varchar" else None


def operation_of(node: Node) -> str:
    """Return UNION ALL or the like."""
    return str(node.op.removeprefix("SETOP_") + (" ALL" if node.all else ""))


def require_same_width(parts: Sequence[Query], node: Node) -> None:
    """Raises `Refused` unless the parts of a set operation have equally many columns."""
    if other := next((one for one in parts if len(one.columns) != len(parts[0].columns)), None):
        message = f"each {node.op.removeprefix('SETOP_')} query must have the same number of columns"
        raise Refused(message, "42601", other.columns[0].position if other.columns else None)


def combined(parts: Sequence[Query], node: Node, columns: Sequence[Column]) -> str:
    """Return the SQL of a set operation whose result has some columns."""
    return f" {operation_of(node)} ".join([f"({_converted(one, columns)})" for one in parts])


def _converted(part: Query, wanted: Sequence[Column]) -> str:
    values = [as_type_of(*pair) for pair in zip(exposed(part.columns, _ALIAS), wanted, strict=True)]
    if all([one.sql == f"{_ALIAS}.c{at}" for at, one in enumerate(values, 1)]):
        return part.sql
    return f"SELECT {', '.join([f'{one.sql} AS c{at}' for at, one in enumerate(values, 1)])} FROM ({part.sql}) {_ALIAS}"
