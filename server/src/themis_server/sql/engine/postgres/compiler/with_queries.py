"""WITH, also RECURSIVE."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.scopes import Column, Query, renamed
from themis_server.sql.engine.postgres.compiler.syntax import Node
from themis_server.sql.engine.postgres.compiler.unions import combined, require_same_width, shared
from themis_server.sql.engine.postgres.values import Expr, Refused, comparable, kind_of, named, require

_MATERIALIZATIONS: Final = {"CTEMaterializeAlways": "MATERIALIZED ", "CTEMaterializeNever": "NOT MATERIALIZED "}
_INVALID_RECURSION: Final = "42P19"
_WHOLE_INPUTS: Final = {
    "JOIN_LEFT": ("rarg",),
    "JOIN_RIGHT": ("larg",),
    "JOIN_FULL": ("larg", "rarg"),
    "SETOP_EXCEPT": ("rarg",),
    "SubLink": ("subselect",),
}
"""The parts of some nodes that must be complete before they give a row, and so cannot recur."""


def with_clause(context: Context, clause: Node) -> str:
    """Compile WITH, and put its names in reach."""
    level, definitions, names = context.level, [], set()
    if clause.recursive:
        level.ctes = dict.fromkeys([one.ctename for one in clause.ctes])
    for cte in clause.ctes:
        with context.inside(cte):
            if cte.ctename in names:
                raise Refused(f'WITH query name "{cte.ctename}" specified more than once', "42712")
            names.add(cte.ctename)
            name = f'"with {context.alias()}"'  # no table has such a name
            if clause.recursive and cte.ctequery.op == "SETOP_UNION" and _recurs(cte):
                sql = _recursive(context, cte, name)
            else:
                body = context.query(cte.ctequery)
                sql = body.sql
                _define(context, cte, body._replace(sql=name))
        definitions.append(f"{name} AS {_MATERIALIZATIONS.get(cte.ctematerialized, '')}({sql})")
    return f"WITH {'RECURSIVE ' if clause.recursive else ''}{', '.join(definitions)} "


def _define(context: Context, cte: Node, query: Query) -> None:
    columns = renamed(query.columns, cte.aliascolnames, f'WITH query "{cte.ctename}"')
    context.level.ctes[cte.ctename] = query._replace(columns=columns)


def _recursive(context: Context, cte: Node, name: str) -> str:
    """The first part decides the types. A numeric gets room for the digits that later rows may have."""
    node = cte.ctequery
    is_plain = not (node.withClause or node.sortClause or node.limitCount or node.limitOffset)
    require(is_plain, "WITH, ORDER BY or LIMIT in a recursive query", "move it to the query around")
    first = context.query(node.larg)
    columns = [_widened(one) for one in first.columns]
    _define(context, cte, Query(name, columns))
    step = context.query(node.rarg, keeps_unknown=True)
    require_same_width([first, step], node)
    for at, (column, later) in enumerate(zip(columns, step.columns, strict=True), 1):
        if not node.all:
            comparable(column.expr)
        if (kind := shared([column, later]).expr.type.name) != column.expr.type.name:
            message = f'column {at} of "{cte.ctename}" becomes {kind} after its first part; cast it there'
            raise Refused(message, "42804", column.position)
    return combined([first, step], node, columns)


def _widened(column: Column) -> Column:
    name = column.expr.type.name
    return column._replace(expr=Expr("", named(name)), declared=None) if name.startswith("numeric") else column


def _recurs(cte: Node) -> bool:
    """Whether the second part of a union reads its result. Raises `Refused` if it does so as PostgreSQL forbids."""
    references = list(_references(cte.ctequery.rarg, cte.ctename))
    if len(references) > 1:
        message = f'recursive reference to query "{cte.ctename}" must not appear more than once'
        raise Refused(message, _INVALID_RECURSION, references[1].position)
    return bool(references)


def _references(node: Node, name: str) -> Iterator[Node]:
    if node.withClause and name in [one.ctename for one in node.withClause.ctes]:
        return
    if node.tag == "RangeVar" and node.relname == name and not node.schemaname:
        yield node
    whole = [getattr(node, one) for one in _WHOLE_INPUTS.get(node.jointype or node.op or node.tag, ())]
    for child in node.children():
        for found in _references(child, name):
            if child in whole:
                message = f'recursive reference to query "{name}" must not be in a subquery, an outer join or EXCEPT'
                raise Refused(message, _INVALID_RECURSION, found.position)
            if found is child or child.tag == "JoinExpr":
                _require_no_aggregate(node.targetList)
            yield found


def _require_no_aggregate(nodes: list[Node]) -> None:
    for node in nodes:
        if node.tag == "FuncCall" and not node.over and kind_of(node.funcname[-1]) in ("aggregate", "ordered"):
            message = "aggregate functions are not allowed in a recursive query's recursive term"
            raise Refused(message, _INVALID_RECURSION, node.position)
        if node.tag != "SubLink":
            _require_no_aggregate(node.children())
