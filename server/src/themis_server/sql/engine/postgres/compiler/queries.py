"""A query of any form: a SELECT, a set operation or VALUES."""

from __future__ import annotations

from themis_server.sql.engine.postgres.compiler.columns import column_of, exposed
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.scopes import Namespace, Query
from themis_server.sql.engine.postgres.compiler.selects import ending, select, select_list, sort_keys
from themis_server.sql.engine.postgres.compiler.syntax import Node
from themis_server.sql.engine.postgres.compiler.unions import (
    as_type_of,
    combined,
    operation_of,
    require_same_width,
    shared,
)
from themis_server.sql.engine.postgres.compiler.with_queries import with_clause
from themis_server.sql.engine.postgres.values import Refused, comparable, joined, require


def query(context: Context, node: Node, *, keeps_unknown: bool = False) -> Query:
    """Compile a SelectStmt."""
    head = with_clause(context, node.withClause) if node.withClause else ""
    if node.larg or node.valuesLists:
        body = _finished(context, node, _set_operation(context, node) if node.larg else _values(context, node))
    else:
        body = select(context, node, keeps_unknown=keeps_unknown)
    return body._replace(sql=head + body.sql)


def _finished(context: Context, node: Node, rows: Query) -> Query:
    """Add the ORDER BY and the LIMIT of a set operation or of VALUES."""
    alias = context.alias()
    columns = exposed(rows.columns, alias)
    context.level.namespace = Namespace((), columns)
    keys = sort_keys(context, node, columns)
    is_allowed = not node.larg or all([one.output is not None for one in keys])
    require(is_allowed, "sorting a set operation by an expression", "make it a subquery")
    sql = f"SELECT {select_list(columns)} FROM ({rows.sql}) {alias}{ending(context, node, keys)}"
    return Query(sql, columns, rows.is_open)


def _values(context: Context, node: Node) -> Query:
    rows = []
    with context.clause("VALUES"):
        for items in node.valuesLists:
            if len(items) != len(node.valuesLists[0]):
                raise Refused("VALUES lists must all be the same length", "42601", items[0].start)
            rows.append([column_of(context, one, f"column{at}") for at, one in enumerate(items, 1)])
    columns = [shared(one) for one in zip(*rows, strict=True)]
    listed = ", ".join([f"({joined(map(as_type_of, row, columns))})" for row in rows])
    names = ", ".join([f"c{at}" for at in range(1, len(columns) + 1)])
    return Query(f"SELECT * FROM (VALUES {listed}) v({names})", columns)


def _set_operation(context: Context, node: Node) -> Query:
    """A chain of one operation is compiled as a list, since it may be long."""
    operation, later, first = operation_of(node), [node.rarg], node.larg
    while operation_of(first) == operation and not _has_own_clauses(first):
        later.append(first.rarg)
        first = first.larg
    parts = [context.query(one, keeps_unknown=True) for one in [first, *reversed(later)]]
    require_same_width(parts, node)
    columns = [shared(one) for one in zip(*[one.columns for one in parts], strict=True)]
    if operation != "UNION ALL":
        for one in columns:
            comparable(one.expr)
    return Query(combined(parts, node, columns), columns, all([one.is_open for one in parts]))


def _has_own_clauses(node: Node) -> bool:
    return bool(node.withClause or node.sortClause or node.limitCount or node.limitOffset)
