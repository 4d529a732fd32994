"""The items of FROM."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final, NamedTuple

from themis_server.schema.sql_names import identifier
from themis_server.sql.engine.postgres.compiler.columns import exposed
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.operands import null_column
from themis_server.sql.engine.postgres.compiler.scopes import (
    Column,
    Namespace,
    Relation,
    case_hint,
    columns_named,
    renamed,
)
from themis_server.sql.engine.postgres.compiler.stored import stored_column
from themis_server.sql.engine.postgres.compiler.syntax import Node, Parsed
from themis_server.sql.engine.postgres.compiler.table_functions import function_rows
from themis_server.sql.engine.postgres.compiler.unions import as_type_of, shared
from themis_server.sql.engine.postgres.values import Expr, Refused, operator, unsupported
from themis_server.sql.messages import TableDescription

SCHEMA: Final = "public"
_WORD: Final = re.compile(r"[a-z_]\w*", re.ASCII | re.IGNORECASE)


class Source(NamedTuple):
    """An item of FROM for DuckDB, and the names that it brings."""

    sql: str
    names: Namespace


def table_names(parsed: Parsed) -> tuple[str, ...]:
    """Return the names of the collections that a statement may read. Some may be its own, from a WITH."""
    return tuple(sorted({one.relname for one in parsed.tagged("RangeVar") if one.schemaname in ((), SCHEMA)}))


def from_clause(context: Context, nodes: Sequence[Node]) -> list[str]:
    """Compile the items of FROM, and put their names in reach."""
    names, items = Namespace(), []
    with context.before_grouping("FROM"):
        for node in nodes:
            source = _source(context, node, names)
            names = names.beside(source.names)
            items.append(source.sql)
    context.level.namespace, context.level.sets = names, []
    return items


def _source(context: Context, node: Node, before: Namespace) -> Source:
    """`before` has the names that LATERAL reaches."""
    with context.inside(node):
        if node.tag == "JoinExpr":
            return _join(context, node, before)
        alias = context.alias()
        context.level.namespace = before if node.lateral or node.tag == "RangeFunction" else Namespace()
        if node.tag == "RangeVar":
            sql, relation = _named(context, node, alias)
        elif node.tag == "RangeFunction":
            sql, relation = function_rows(context, node, alias)
        elif not node.alias:
            raise Refused("subquery in FROM must have an alias, as in FROM (SELECT ...) AS t", "42601")
        else:
            node.subquery.passes_rows = True
            query = context.query(node.subquery)
            sql, relation = f"({query.sql})", Relation("", exposed(query.columns, alias), query.is_open)
        _rename(relation, node.alias)
        return Source(f"{sql} {alias}", Namespace([relation], relation.columns))


def _rename(relation: Relation, alias: Node | None) -> None:
    if not alias:
        return
    relation.name, relation.schema = alias.aliasname, None
    relation.columns = renamed(relation.columns, alias.colnames, f'table "{alias.aliasname}"')


def _named(context: Context, node: Node, alias: str) -> tuple[str, Relation]:
    """Return the SQL and the relation of a query of WITH, or else of a table."""
    name = node.relname
    for level in [] if node.schemaname else reversed(context.levels):
        if name in level.ctes:
            if (query := level.ctes[name]) is None:
                raise unsupported(f'a reference to "{name}" before its definition', "reorder the queries of WITH")
            return query.sql, Relation(name, exposed(query.columns, alias), query.is_open)
    if node.catalogname and node.catalogname != context.environment.database:
        raise unsupported("a reference to another database", "connect to its namespace")
    return _table(context, node.schemaname or None, name, alias)


def _table(context: Context, schema: str | None, name: str, alias: str) -> tuple[str, Relation]:
    tables = {one.name: one for one in context.environment.tables}
    for place in context.environment.schemas if schema is None else [schema]:
        if place == SCHEMA and name in tables:
            return identifier(name), _collection(tables[name], alias)
        if (found := context.environment.system_table((place, name))) is not None:
            columns, hidden = _qualified(found.columns, alias), _qualified(found.hidden, alias)
            key = [one.expr.sql for one in columns if one.name in found.key]
            return found.source, Relation(name, columns, schema=place, key=key, hidden=hidden)
    shown = name if schema is None else f"{schema}.{name}"
    hint = case_hint([one for one in tables if one != name], name)
    raise Refused(f'relation "{shown}" does not exist{hint}', "42P01")


def _qualified(columns: Sequence[Column], alias: str) -> list[Column]:
    return [one._replace(expr=Expr(f"{alias}.{one.expr.sql}", one.expr.type)) for one in columns]


def _collection(table: TableDescription, alias: str) -> Relation:
    columns = [
        stored_column(one.name, f"{alias}.{one.name if _WORD.fullmatch(one.name) else identifier(one.name)}", one.type)
        for one in table.columns
    ]
    key = [one.expr.sql for one in columns if one.name in table.primary_key]
    return Relation(table.name, columns, not table.has_rows, schema=SCHEMA, key=key)


def _join(context: Context, node: Node, before: Namespace) -> Source:
    kind = node.jointype.removeprefix("JOIN_")
    left = _source(context, node.larg, before)
    right = _source(context, node.rarg, before if kind in ("RIGHT", "FULL") else before.beside(left.names))
    relations, columns = context.level.namespace = left.names.beside(right.names)
    tests = []
    if node.quals:
        node.quals.is_filter = True
        with context.clause("JOIN conditions"):
            tests.append(context.condition(node.quals, "JOIN/ON"))
    using = node.usingClause
    if node.isNatural:
        using = [one.name for one in left.names.columns if columns_named(right.names.columns, one.name)]
    merged = []
    for name in using:
        pair = _using(left.names, name, "left"), _using(right.names, name, "right")
        tests.append(operator("=", pair[0].expr, pair[1].expr).sql)
        merged.append(_merged(*pair, kind))
    columns = merged + [one for one in columns if one.name not in using]
    for side, kinds in ((left, ("RIGHT", "FULL")), (right, ("LEFT", "FULL"))):
        for relation in side.names.relations:
            relation.is_nullable |= kind in kinds
    names = Namespace(relations, columns)
    if node.join_using_alias:
        names = names.beside(Namespace([Relation(node.join_using_alias.aliasname, merged)]))
    if node.alias:
        _rename(whole := Relation("", columns, any([one.is_open for one in relations])), node.alias)
        names = Namespace([whole], whole.columns)
    return Source(f"({left.sql} {kind} JOIN {right.sql} ON {' AND '.join(tests) or 'true'})", names)


def _using(side: Namespace, name: str, which: str) -> Column:
    found = columns_named(side.columns, name)
    if len(found) > 1:
        raise Refused(f'common column name "{name}" appears more than once in {which} table', "42702")
    if not found and not any([one.is_open for one in side.relations]):
        raise Refused(f'column "{name}" specified in USING clause does not exist in {which} table', "42703")
    return found[0] if found else Column(name, null_column())


def _merged(left: Column, right: Column, kind: str) -> Column:
    """Return the one column that USING shows for two."""
    column = shared([left, right])
    first, second = as_type_of(left, column), as_type_of(right, column)
    if kind == "FULL":
        first = column.expr._replace(sql=f"coalesce({first.sql}, {second.sql})")
    return column._replace(expr=second if kind == "RIGHT" else first)
