"""The keys of ORDER BY, GROUP BY and DISTINCT ON, which may name a column of the result."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.scopes import Column, columns_named
from themis_server.sql.engine.postgres.compiler.syntax import Node, is_star, unqualified
from themis_server.sql.engine.postgres.values import Expr, Refused, comparable, require, typed


class Key(NamedTuple):
    """An expression to sort or group by."""

    expr: Expr
    output: int | None = None
    """Its index in the result, if it is there."""

    @property
    def sql(self) -> str:
        """DuckDB gives a bare constant other meanings here."""
        sql = comparable(self.expr)
        is_bare = sql in ("true", "false", "NULL") or sql[:1] == "'" or sql[:2] == "(-"
        return typed(sql, self.expr.type).sql if is_bare else sql


def key_of(context: Context, node: Node, outputs: Sequence[Column], clause: str) -> Key:
    """Compile a key. As in PostgreSQL, a name means an input first in GROUP BY, and elsewhere an output."""
    with context.inside(node):
        if (index := _output_named(context, node, outputs, clause)) is not None:
            key = Key(outputs[index].expr, index)
        else:
            expr = context.expression(node)
            key = Key(expr, next((at for at, one in enumerate(outputs) if one.expr.sql == expr.sql), None))
        comparable(key.expr)
    return key


def _output_named(context: Context, node: Node, outputs: Sequence[Column], clause: str) -> int | None:
    if node.tag == "A_Const":
        if not node.ival:
            raise Refused(f"non-integer constant in {clause}", "42601")
        if not 1 <= node.value <= len(outputs):
            raise Refused(f"{clause} position {node.value} is not in select list", "42P10")
        return int(node.value) - 1
    if node.tag != "ColumnRef" or len(node.fields) > 1 or is_star(node):
        return None
    name = node.fields[0]
    if clause == "GROUP BY" and columns_named(context.level.namespace.columns, name):
        return None
    found = columns_named(outputs, name)
    if len({one.expr.sql for one in found}) > 1:
        raise Refused(f'{clause} "{name}" is ambiguous', "42702")
    return outputs.index(found[0]) if found else None


def direction(sort: Node) -> str:
    """Return what follows the key of a SortBy. DuckDB is set to put nulls where PostgreSQL does."""
    is_descending = sort.sortby_dir == "SORTBY_DESC"
    if sort.useOp:
        name = unqualified(sort.useOp, "operator")
        is_descending = require(name in ("<", ">"), f"sorting with {name}", "use ASC or DESC") and name == ">"
    nulls = {"SORTBY_NULLS_FIRST": " NULLS FIRST", "SORTBY_NULLS_LAST": " NULLS LAST"}.get(sort.sortby_nulls, "")
    return (" DESC" if is_descending else "") + nulls


def order_by(keys: Sequence[str], sorts: Sequence[Node]) -> str:
    """Return the clause for the SQL of some keys, or nothing without any."""
    listed = ", ".join([key + direction(sort) for key, sort in zip(keys, sorts, strict=True)])
    return listed and f" ORDER BY {listed}"
