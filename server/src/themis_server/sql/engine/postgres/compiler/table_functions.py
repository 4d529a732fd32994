"""Functions in FROM."""

from __future__ import annotations

import re
from typing import Final

from themis_server.sql.engine.postgres.compiler.columns import exposed
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.names import column_name
from themis_server.sql.engine.postgres.compiler.scopes import Column, Relation
from themis_server.sql.engine.postgres.compiler.stored import Nested, item_of
from themis_server.sql.engine.postgres.compiler.syntax import Node
from themis_server.sql.engine.postgres.values import INT8, RECORD, TEXT, UNKNOWN, Expr, coerce, fields, require

_OUTPUT_NAMES: Final = {f"{json}_array_elements{end}": "value" for json in ("json", "jsonb") for end in ("", "_text")}
"""Of the functions whose one column has a name of its own."""
_SERIES: Final = re.compile(r"unnest\(CAST\((generate_series\(.*\)) AS (INTEGER|BIGINT)\[\]\)\)", re.DOTALL)


def function_rows(context: Context, node: Node, alias: str) -> tuple[str, Relation]:
    """Return the SQL and the relation of a RangeFunction. Several functions give their rows side by side."""
    require(not any([definitions for _, definitions in node.functions]), "a list of column definitions", "use ->>")
    calls = [one for call, _ in node.functions for one in _calls(call)]
    with context.clause("functions in FROM"):
        results = context.expressions(calls)
    columns = [column for call, result in zip(calls, results, strict=True) for column in _columns(call, result)]
    is_scalar = len(results) == 1 and results[0].type != RECORD
    if is_scalar and node.alias and column_name(calls[0]) not in _OUTPUT_NAMES:
        columns = [columns[0]._replace(name=node.alias.aliasname)]
    values = [one.expr.sql for one in columns]
    if len(results) > 1:  # the value of a plain function is only in the first row
        values = [one if one.startswith("unnest(") else f"unnest([{one}])" for one in values]
    visible = exposed(columns, alias)
    if is_scalar and (stored := _stored_list(context, calls[0])) is not None and stored.item_type:
        values = [f"unnest({stored.sql})", "true"]  # which tells JSON's null from that of an outer join
        visible = [visible[0]._replace(expr=item_of(f"{alias}.c1", stored.item_type, f"{alias}.c2"))]
    if node.ordinality:
        sizes = [f"len{one.removeprefix('unnest')}" for one in values if one.startswith("unnest(")] or ["1"]
        require(not any(["random()" in one for one in sizes]), "WITH ORDINALITY of random values", "use a subquery")
        values.append(f"unnest(generate_series(1, greatest({', '.join(sizes)})))")
        visible.append(Column("ordinality", Expr(f"{alias}.c{len(values)}", INT8)))
    sql = f"(SELECT {', '.join([f'{one} AS c{at}' for at, one in enumerate(values, 1)])})"
    if len(values) == 1 and (series := _SERIES.fullmatch(values[0])) and not re.search(r"SELECT|t\d+_", series[1]):
        sql = f"(SELECT CAST(n AS {series[2]}) AS c1 FROM {series[1]} series(n))"  # streams, where a list would not
    return sql, Relation(column_name(calls[0]), visible, is_scalar=is_scalar and not node.ordinality)


def _calls(call: Node) -> list[Node]:
    """unnest(a, b) means ROWS FROM (unnest(a), unnest(b))."""
    if call.tag == "FuncCall" and call.funcname[-1] == "unnest" and len(call.args) > 1:
        return [Node(call.tag, vars(call) | {"args": [one]}) for one in call.args]
    return [call]


def _columns(call: Node, result: Expr) -> list[Column]:
    if result.type == RECORD:
        return [Column(name, one) for name, one in fields(result)]
    name = column_name(call)
    is_text = result.type == UNKNOWN and isinstance(result.value, str)
    return [Column(_OUTPUT_NAMES.get(name, name), coerce(result, TEXT) if is_text else result)]


def _stored_list(context: Context, call: Node) -> Nested | None:
    """Return the column whose elements a call lists, if that can keep them as they are stored."""
    if call.tag != "FuncCall" or call.funcname[-1] != "jsonb_array_elements":
        return None
    with context.clause("functions in FROM"):
        value = context.expression(call.args[0]).value
    return value if isinstance(value, Nested) else None
