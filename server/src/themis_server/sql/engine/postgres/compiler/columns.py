"""References to columns and rows, and the columns that a query shows to the one around it."""

from __future__ import annotations

from collections.abc import Sequence

from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.operands import is_null_column, null_column
from themis_server.sql.engine.postgres.compiler.scopes import (
    Column,
    Level,
    Relation,
    Use,
    case_hint,
    only_column,
)
from themis_server.sql.engine.postgres.compiler.stored import Nested, nested
from themis_server.sql.engine.postgres.compiler.syntax import Node, is_star
from themis_server.sql.engine.postgres.values import RECORD, UNKNOWN, Expr, Refused, fields, quote, require


def column_ref(context: Context, node: Node) -> Expr:
    """Compile a name: that of a column, or else that of a relation, which stands for its row."""
    *qualifiers, name = node.fields
    node.declared = None
    if is_star(node):
        return _row(*_relation(context, qualifiers), node)
    if qualifiers:
        level, relation = _relation(context, qualifiers)
        if (column := only_column([*relation.columns, *relation.hidden], name)) is not None:
            return _used(level, column, node)
        return _absent([relation], relation.columns, f"{relation.name}.{name}", name)
    for level in reversed(context.levels):
        hidden = [one for relation in level.namespace.relations for one in relation.hidden]
        if (column := only_column(level.namespace.columns, name) or only_column(hidden, name)) is not None:
            return _used(level, column, node)
    if found := _find_relation(context, [name]):
        return _row(*found, node)
    relations = [one for level in context.levels for one in level.namespace.relations]
    return _absent(relations, [one for level in context.levels for one in level.namespace.columns], f'"{name}"', name)


def column_of(context: Context, node: Node, name: str = "") -> Column:
    """Compile an expression, and keep what its node tells of it."""
    return Column(name, context.expression(node), node.declared, node.start)


def star(context: Context, node: Node) -> tuple[Sequence[Column], bool]:
    """Return the columns of * or table.*, and whether there may be others, of nulls."""
    level, (relations, columns) = context.level, context.level.namespace
    with context.inside(node):
        if len(node.fields) > 1:
            level, relation = _relation(context, node.fields[:-1])
            relations, columns = [relation], relation.columns
        elif not relations:
            raise Refused("SELECT * with no tables specified is not valid", "42601")
    level.uses += [Use(one, node.position) for one in columns]
    return columns, any([one.is_open for one in relations])


def row_of(columns: Sequence[Column]) -> Expr:
    """Return the record of some columns."""
    return Expr("", RECORD, [(one.name, one.expr) for one in columns])


def selected_sql(expr: Expr) -> str:
    """Return what a query selects for a column: a nested value stays as it is stored."""
    if expr.type == RECORD:
        return f"struct_pack({', '.join([f'c{at} := {one.sql}' for at, (_, one) in enumerate(fields(expr), 1)])})"
    return expr.value.sql if _is_whole(expr) else expr.sql


def exposed(columns: Sequence[Column], alias: str) -> list[Column]:
    """Return the columns of a query as seen from outside, where DuckDB knows it by an alias."""
    return [one._replace(expr=_exposed(one.expr, f"{alias}.c{at}")) for at, one in enumerate(columns, 1)]


def _exposed(expr: Expr, sql: str) -> Expr:
    if expr.type == RECORD:
        parts = [(name, Expr(f"({sql}).c{at}", one.type)) for at, (name, one) in enumerate(fields(expr), 1)]
        return Expr("", RECORD, parts)
    if _is_whole(expr):
        return nested(Nested(sql, expr.value.stored_type))
    if is_null_column(expr):
        return expr._replace(sql=sql)
    return expr if expr.type == UNKNOWN else Expr(sql, expr.type)


def _is_whole(expr: Expr) -> bool:
    return isinstance(expr.value, Nested) and expr.value.is_whole


def _used(level: Level, column: Column, node: Node) -> Expr:
    level.uses.append(Use(column, node.position))
    node.declared = column.declared
    return column.expr


def _absent(relations: Sequence[Relation], columns: Sequence[Column], shown: str, name: str) -> Expr:
    hint = case_hint([one.name for one in columns], name)
    if hint or not any([one.is_open for one in relations]):
        raise Refused(f"column {shown} does not exist{hint}", "42703")
    return null_column(f"nullif({quote(name)}, {quote(name)})")  # GROUP BY tells such columns apart


def _row(level: Level, relation: Relation, node: Node) -> Expr:
    if relation.is_scalar:
        return _used(level, relation.columns[0], node)
    require(not relation.is_nullable, "the whole row of a table in an outer join", "name its columns")
    level.uses += [Use(one, node.position) for one in relation.columns]
    return row_of(relation.columns)


def _find_relation(context: Context, names: Sequence[str]) -> tuple[Level, Relation] | None:
    *schemas, name = names
    for level in reversed(context.levels):
        for one in level.namespace.relations:
            if one.name == name and schemas in ([], [one.schema], [context.environment.database, one.schema]):
                return level, one
    return None


def _relation(context: Context, names: Sequence[str]) -> tuple[Level, Relation]:
    if not names:
        raise Refused("* is not allowed here", "42601")
    if found := _find_relation(context, names):
        return found
    is_column = any([one.name in names for level in context.levels for one in level.namespace.columns])
    hint = "; take a member of a nested value with -> or ->>" if is_column else ""
    raise Refused(f'missing FROM-clause entry for table "{names[-1]}"{hint}', "42P01")
