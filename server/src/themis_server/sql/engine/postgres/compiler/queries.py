"""WITH, set operations and VALUES."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from themis_server.sql.engine.postgres.compiler.columns import exposed
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.expressions import shared_declaration
from themis_server.sql.engine.postgres.compiler.operands import are_null_columns, null_column
from themis_server.sql.engine.postgres.compiler.scopes import Column, Namespace, Query
from themis_server.sql.engine.postgres.compiler.selects import ending, select, select_list, sort_keys
from themis_server.sql.engine.postgres.compiler.syntax import Node
from themis_server.sql.engine.postgres.values import (
    RECORD,
    Expr,
    Refused,
    coerce,
    common,
    comparable,
    joined,
    named,
    require,
)

_MATERIALIZATIONS: Final = {"CTEMaterializeAlways": "MATERIALIZED ", "CTEMaterializeNever": "NOT MATERIALIZED "}
_ALIAS: Final = "s"
_INVALID_RECURSION: Final = "42P19"


def query(context: Context, node: Node, *, keeps_unknown: bool = False) -> Query:
    """Compile a SelectStmt."""
    head = _with_clause(context, node.withClause) if node.withClause else ""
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
    require(not node.larg or all([one.output is not None for one in keys]), "sorting a UNION by an expression")
    return Query(f"SELECT {select_list(columns)} FROM ({rows.sql}) {alias}{ending(context, node, keys)}", columns)


def _shared(columns: Sequence[Column]) -> Column:
    """Return the column of a result that has the values of several."""
    exprs = [one.expr for one in columns]
    require(all([one.type != RECORD for one in exprs]), "a row as a value", "select its fields, or use to_json")
    expr = null_column() if are_null_columns(exprs) else Expr("", common(exprs))
    return Column(columns[0].name, expr, shared_declaration([one.declared for one in columns], exprs))


def _values(context: Context, node: Node) -> Query:
    rows = []
    with context.clause("VALUES"):
        for items in node.valuesLists:
            if len(items) != len(node.valuesLists[0]):
                raise Refused("VALUES lists must all be the same length", "42601", items[0].position)
            pairs = enumerate(zip(context.expressions(items), items, strict=True), 1)
            rows.append([Column(f"column{at}", expr, item.declared) for at, (expr, item) in pairs])
    columns = [_shared(one) for one in zip(*rows, strict=True)]
    listed = ", ".join([f"({joined(_as_types(row, columns))})" for row in rows])
    names = ", ".join([f"c{at}" for at in range(1, len(columns) + 1)])
    return Query(f"SELECT * FROM (VALUES {listed}) v({names})", columns)


def _as_types(given: Sequence[Column], wanted: Sequence[Column]) -> list[Expr]:
    return [coerce(one.expr, other.expr.type) for one, other in zip(given, wanted, strict=True)]


def _set_operation(context: Context, node: Node) -> Query:
    """A chain of one operation is compiled as a list, since it may be long."""
    word, parts, first = _word(node), [node.rarg], node.larg
    while _word(first) == word and not (first.withClause or first.sortClause or first.limitCount or first.limitOffset):
        parts.append(first.rarg)
        first = first.larg
    queries = [context.query(one, keeps_unknown=True) for one in [first, *reversed(parts)]]
    _require_same_width(queries, word)
    columns = [_shared(one) for one in zip(*[one.columns for one in queries], strict=True)]
    if word != "UNION ALL":
        for one in columns:
            comparable(one.expr)
    return Query(f" {word} ".join([f"({_converted(one, columns)})" for one in queries]), columns)


def _word(node: Node) -> str:
    return str(node.op.removeprefix("SETOP_") + (" ALL" if node.all else ""))


def _require_same_width(queries: Sequence[Query], word: str) -> None:
    if len({len(one.columns) for one in queries}) > 1:
        raise Refused(f"each {word.removesuffix(' ALL')} query must have the same number of columns", "42601")


def _converted(part: Query, wanted: Sequence[Column]) -> str:
    values = _as_types(exposed(part.columns, _ALIAS), wanted)
    if all([one.sql == f"{_ALIAS}.c{at}" for at, one in enumerate(values, 1)]):
        return part.sql
    return f"SELECT {', '.join([f'{one.sql} AS c{at}' for at, one in enumerate(values, 1)])} FROM ({part.sql}) {_ALIAS}"


def _with_clause(context: Context, clause: Node) -> str:
    level, definitions, names = context.level, [], set()
    if clause.recursive:
        level.ctes = dict.fromkeys([one.ctename for one in clause.ctes])
    for cte in clause.ctes:
        with context.inside(cte):
            if cte.ctename in names:
                raise Refused(f'WITH query name "{cte.ctename}" specified more than once', "42712")
            names.add(cte.ctename)
            name = f'"with {context.alias()}"'  # no table has such a name
            if clause.recursive and cte.ctequery.op == "SETOP_UNION" and _references(cte.ctequery.rarg, cte.ctename):
                sql = _recursive(context, cte, name)
            else:
                body = context.query(cte.ctequery)
                sql, level.ctes[cte.ctename] = body.sql, body._replace(sql=name, columns=_renamed(cte, body.columns))
        definitions.append(f"{name} AS {_MATERIALIZATIONS.get(cte.ctematerialized, '')}({sql})")
    return f"WITH {'RECURSIVE ' if clause.recursive else ''}{', '.join(definitions)} "


def _renamed(cte: Node, columns: list[Column]) -> list[Column]:
    names = cte.aliascolnames
    if len(names) > len(columns):
        counts = f"has {len(columns)} columns available but {len(names)} columns specified"
        raise Refused(f'WITH query "{cte.ctename}" {counts}', "42P10")
    return [one._replace(name=name) for one, name in zip(columns, names, strict=False)] + columns[len(names) :]


def _recursive(context: Context, cte: Node, name: str) -> str:
    """The first part decides the types. A numeric gets room for the digits that later rows may have."""
    node = cte.ctequery
    is_plain = not (node.withClause or node.sortClause or node.limitCount or node.limitOffset)
    require(is_plain, "WITH, ORDER BY or LIMIT in a recursive query", "move it to the query around")
    if _references(node.rarg, cte.ctename) > 1:
        raise Refused(f'recursive reference to "{cte.ctename}" must not appear more than once', _INVALID_RECURSION)
    first = context.query(node.larg)
    columns = [_widened(one) for one in first.columns]
    context.level.ctes[cte.ctename] = Query(name, _renamed(cte, columns))
    step = context.query(node.rarg, keeps_unknown=True)
    _require_same_width([first, step], "UNION")
    for column, later in zip(columns, step.columns, strict=True):
        if not node.all:
            comparable(column.expr)
        pair = [column.expr, later.expr]
        if not are_null_columns(pair) and common(pair).name != column.expr.type.name:
            message = (
                f'the column "{column.name}" of "{cte.ctename}" changes its type after the first part; cast it there'
            )
            raise Refused(message, "42804")
    return f"({_converted(first, columns)}) {_word(node)} ({_converted(step, columns)})"


def _widened(column: Column) -> Column:
    name = column.expr.type.name
    return Column(column.name, Expr("", named(name))) if name.startswith("numeric") else column


def _references(node: Node, name: str) -> int:
    """Count the items of FROM with a name, except where an inner WITH defines it."""
    if node.withClause and name in [one.ctename for one in node.withClause.ctes]:
        return 0
    is_it = node.tag == "RangeVar" and node.relname == name and not node.schemaname
    return is_it + sum([_references(one, name) for one in _children(list(vars(node).values()))])


def _children(values: list[object]) -> Iterator[Node]:
    for value in values:
        if isinstance(value, Node):
            yield value
        elif isinstance(value, list):
            yield from _children(value)
