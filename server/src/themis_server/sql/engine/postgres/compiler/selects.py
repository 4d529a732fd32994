"""The clauses of one SELECT."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.sql.engine.postgres.compiler.casts import assigned, cast
from themis_server.sql.engine.postgres.compiler.columns import selected_sql, star
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.grouping import group_by, groups_of
from themis_server.sql.engine.postgres.compiler.names import column_name
from themis_server.sql.engine.postgres.compiler.operands import Slot, is_null_column
from themis_server.sql.engine.postgres.compiler.ordering import Key, key_of, order_by
from themis_server.sql.engine.postgres.compiler.scopes import Column, Query
from themis_server.sql.engine.postgres.compiler.sources import from_clause
from themis_server.sql.engine.postgres.compiler.syntax import Node, is_star
from themis_server.sql.engine.postgres.values import (
    RECORD,
    UNKNOWN,
    Expr,
    Refused,
    comparable,
    fields,
    fill,
    require,
)

COLUMNS_MAX: Final = 1664
"""As in PostgreSQL."""


def select(context: Context, node: Node, *, keeps_unknown: bool) -> Query:
    """Compile a SELECT that is no set operation, without its WITH."""
    level = context.level
    level.has_group_by = bool(node.groupClause)
    sources, sql = from_clause(context, node.fromClause), ""
    for window in node.windowClause:
        if level.windows.setdefault(window.name, window) is not window:
            raise Refused(f'window "{window.name}" is already defined', "42P20", window.position)
    outputs, aggregated, is_open = _outputs(context, node)
    if node.whereClause:
        with context.before_grouping("WHERE"):
            sql += f" WHERE {_filter(context, node.whereClause, 'WHERE')}"
    with context.clause("HAVING"):
        having = node.havingClause and f" HAVING {_filter(context, node.havingClause, 'HAVING')}"
    if not keeps_unknown or node.distinctClause:  # only now, since WHERE may have given a parameter its type
        outputs = [one._replace(expr=resolved(context, one.expr)) for one in outputs]
    sorted_by = sort_keys(context, node, outputs)
    groups = groups_of(context, node, outputs, aggregated)
    distinct = _distinct(context, node, outputs, sorted_by)
    head, tail = f"SELECT {distinct}{select_list(outputs)}", (having or "") + ending(context, node, sorted_by)
    if level.has_group_by or level.aggregates or having:
        sql += group_by(level, groups, head + tail)
    sources += [f"LATERAL (SELECT {one} AS c1) {alias}" for one, alias in level.lifted.items()]
    head += f" FROM {', '.join(sources)}" if sources else ""
    return Query(head + sql + tail, outputs, is_open)


def select_list(columns: Sequence[Column]) -> str:
    """Return the SQL that selects some columns, as c1, c2 and so on. DuckDB needs at least one."""
    return ", ".join([f"{selected_sql(one.expr)} AS c{at}" for at, one in enumerate(columns, 1)]) or "1 AS c1"


def resolved(context: Context, expr: Expr) -> Expr:
    """Return a column of a result, which is text if nothing has given it a type."""
    if expr.type != UNKNOWN or is_null_column(expr):
        return expr
    if isinstance(expr.value, Slot) and expr.value.number in context.parameters.types:
        return context.parameters.reference(expr.value.number)
    return cast(expr, "text")


def sort_keys(context: Context, node: Node, outputs: Sequence[Column]) -> list[Key]:
    """Compile the keys of ORDER BY."""
    with context.clause("ORDER BY"):
        return [key_of(context, one.node, outputs, "ORDER BY") for one in node.sortClause]


def ending(context: Context, node: Node, keys: Sequence[Key]) -> str:
    """Return ORDER BY, LIMIT and OFFSET."""
    with context.inside(node.limitCount or node):
        require(node.limitOption != "LIMIT_OPTION_WITH_TIES", "WITH TIES", "filter by rank() in a subquery")
    sql = order_by([one.sql if one.output is None else str(one.output + 1) for one in keys], node.sortClause)
    for word, count, state in (("LIMIT", node.limitCount, "2201W"), ("OFFSET", node.limitOffset, "2201X")):
        if count:
            sql += f" {word} {_count(context, count, word, state)}"
    return sql


def _count(context: Context, node: Node, word: str, state: str) -> str:
    uses = len(context.level.uses)
    with context.clause(word), context.inside(node):
        count = assigned(context.expression(node), "int8", word)
    if len(context.level.uses) > uses:
        raise Refused(f"argument of {word} must not contain variables", "42P10", node.position)
    if isinstance(count.value, str) and count.value.isdigit():
        return count.value
    return fill(f"(CASE WHEN {{0}} < 0 THEN error('[{state}] {word} must not be negative') ELSE {{0}} END)", count.sql)


def _filter(context: Context, node: Node, clause: str) -> str:
    node.is_filter = True  # so NULL may be taken for false
    return context.condition(node, clause)


def _outputs(context: Context, query: Node) -> tuple[list[Column], set[int], bool]:
    """Return the columns, the indexes of those with aggregates, and whether the query is open."""
    outputs, aggregated, is_open, level = list[Column](), set(), False, context.level
    for target in query.targetList:
        node, aggregates, count = target.val, len(level.aggregates), len(outputs)
        if is_star(node):
            columns, has_more = star(context, node)
            outputs, is_open = [*outputs, *columns], is_open or has_more
        elif node.tag == "A_Indirection" and getattr(node.indirection[-1], "tag", "") == "A_Star":
            row = context.expression(Node(node.tag, {"arg": node.arg, "indirection": node.indirection[:-1]}))
            require(row.type == RECORD, ".* of what is no row", "take members with -> or ->>")
            outputs += [Column(name, one) for name, one in fields(row)]
        else:
            expr = context.expression(node)
            outputs.append(Column(target.name or column_name(node), expr, node.declared, node.start))
            if len(level.aggregates) > aggregates:
                aggregated.add(len(outputs) - 1)
        with context.inside(node):  # JDBC passes the rows of _pg_expandarray on, to take their fields
            is_passed = query.passes_rows and node.tag == "FuncCall"
            has_row = any([one.expr.type == RECORD for one in outputs[count:]])
            require(is_passed or not has_row, "a row as a value", "select its fields, or use to_json")
        if len(outputs) > COLUMNS_MAX:
            raise Refused(f"a query has more than {COLUMNS_MAX} columns; select fewer", "54011", target.position)
    return outputs, aggregated, is_open


def _distinct(context: Context, node: Node, outputs: Sequence[Column], sorted_by: Sequence[Key]) -> str:
    if not node.distinctClause:
        return ""
    if node.distinctClause == [None]:
        for one in outputs:
            comparable(one.expr)
        for key, sort in zip(sorted_by, node.sortClause, strict=True):
            if key.output is None:
                message = "for SELECT DISTINCT, ORDER BY expressions must appear in select list"
                raise Refused(message, "42P10", sort.node.position)
        return "DISTINCT "
    with context.clause("DISTINCT ON"):
        keys = dict.fromkeys([key_of(context, one, outputs, "DISTINCT ON").sql for one in node.distinctClause])
    # PostgreSQL expands a set before or after it, as the keys require.
    require(not context.level.sets, "DISTINCT ON with a set-returning function", "call the function in FROM")
    if not keys.keys() >= set([*dict.fromkeys([one.sql for one in sorted_by])][: len(keys)]):
        message = "SELECT DISTINCT ON expressions must match initial ORDER BY expressions"
        raise Refused(message, "42P10", node.distinctClause[0].position)
    return f"DISTINCT ON ({', '.join(keys)}) "
