"""Calls of functions, aggregates and window functions."""

from __future__ import annotations

from contextlib import AbstractContextManager
from typing import Final

from themis_server.sql.engine.postgres.compiler import vectors
from themis_server.sql.engine.postgres.compiler.casts import cast
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.grammar import BUILTIN_NAMES
from themis_server.sql.engine.postgres.compiler.names import keyword_of
from themis_server.sql.engine.postgres.compiler.operands import (
    TRANSACTION_START,
    is_null_column,
    is_null_number,
    null_column,
    settled,
)
from themis_server.sql.engine.postgres.compiler.ordering import Key, direction, order_by
from themis_server.sql.engine.postgres.compiler.scopes import Column, Use
from themis_server.sql.engine.postgres.compiler.syntax import Node, unqualified
from themis_server.sql.engine.postgres.compiler.windows import window
from themis_server.sql.engine.postgres.values import (
    ENGINE,
    INT4,
    MOMENTS,
    RECORD,
    SIGNATURES,
    TEXT,
    Expr,
    Refused,
    Type,
    call,
    comparable,
    fields,
    kind_of,
    literal,
    require,
    typed,
)

AGGREGATE_CLAUSES: Final = ("SELECT", "HAVING", "ORDER BY", "DISTINCT ON", "window definitions", "window functions")
_WINDOW_CLAUSES: Final = ("SELECT", "ORDER BY", "DISTINCT ON")
_SET_CLAUSES: Final = (*_WINDOW_CLAUSES, "GROUP BY", "functions in FROM")
_NOW: Final = Expr(f"${TRANSACTION_START}", Type("timestamptz"))
_CLOCKS: Final = {
    "current_timestamp": "timestamptz",
    "localtimestamp": "timestamp",
    "current_date": "date",
    "localtime": "time",
}
_INTERVAL_PARTS: Final = ("years", "months", "weeks", "days", "hours", "mins", "secs")
_KEEPING_NULL: Final = frozenset(
    ["abs", "avg", "first_value", "last_value", "max", "min", "mode", "nth_value", "percentile_disc", "sum"]
)
"""The functions whose result has no type if an argument has none."""


def keyword_function(_: Context, node: Node) -> Expr:
    """Compile current_date, current_user or the like."""
    name = keyword_of(node)
    require(not node.op.endswith("_N") or node.typmod >= 6, f"{name} with a precision", "cast it to timestamp(n)")
    return cast(_NOW, _CLOCKS[name]) if name in _CLOCKS else call(name, [])


def grouping(context: Context, node: Node) -> Expr:
    """Compile GROUPING(...). Its arguments are checked with the rest of the query."""
    level = context.level
    if level.clause not in AGGREGATE_CLAUSES:
        raise Refused(f"grouping operations are not allowed in {level.clause}", "42803")
    with context.before_grouping("GROUPING"):
        uses = len(level.uses)
        keys = context.expressions(node.args)
        require(len(level.uses) > uses or len(context.levels) == 1, "GROUPING of an outer query", "select it there")
    level.grouping_arguments += [Use(Column("", key), one.position) for key, one in zip(keys, node.args, strict=True)]
    level.aggregates.append(sql := f"grouping({', '.join([Key(one).sql for one in keys])})")
    return typed(sql, INT4)


def function_call(context: Context, node: Node) -> Expr:
    """Compile a FuncCall."""
    name = unqualified(node.funcname, "function")
    if node.over or kind_of(name) in ("aggregate", "ordered", "window"):
        return _aggregate(context, node, name)
    if node.agg_star or node.agg_distinct or node.agg_order or node.agg_filter:
        _require_known(name)
        raise Refused(f"{name} is not an aggregate function", "42809")
    if name in ("now", "transaction_timestamp") and not node.args:
        return _NOW
    require(name != "timezone" or len(node.args) != 1, "AT LOCAL", "cast the value to timestamp")
    arguments = _arguments(context, node, name)
    if name in ENGINE and name not in SIGNATURES and len(arguments) == 1:  # as in date(placed)
        return cast(arguments[0], name)
    if name == "pg_typeof" and len(arguments) == 1:
        return _type_of(settled(arguments[0]), node.args[0])
    if name == "age" and len(arguments) == 1 and arguments[0].type.name in (*MOMENTS, "unknown"):
        today = cast(_NOW, "date")
        arguments.insert(0, cast(today, "timestamp" if arguments[0].type.name == "timestamp" else "timestamptz"))
    _require_known(name)
    if kind_of(name) == "set":
        if context.level.clause not in _SET_CLAUSES:
            raise Refused(f"set-returning functions are not allowed in {context.level.clause}; call them in FROM")
        context.level.sets.append(node)
    return _called(context, name, arguments)


def _type_of(value: Expr, node: Node) -> Expr:
    require(value.type != RECORD, "a row as a value", "select its fields")
    kind = TEXT if is_null_column(value) else vectors.as_array(value).type if "[0]" in value.type.name else value.type
    name = f'"{node.declared.name if node.declared else (kind.element or kind).name}"{"[]" if kind.element else ""}'
    result = cast(literal(name, TEXT), "regtype")
    # The value stays, since it may be an aggregate or a set.
    return result._replace(sql=f"(CASE WHEN {value.sql} IS NULL THEN {result.sql} ELSE {result.sql} END)")


def _require_known(name: str) -> None:
    if name in SIGNATURES:
        return
    require(f"{name}()" not in BUILTIN_NAMES and name not in BUILTIN_NAMES, f"the function {name}")
    raise Refused(f"function {name} does not exist; DuckDB's own are served over HTTP, as by db.sql", "42883")


def _called(context: Context, name: str, arguments: list[Expr], distinct: str = "", suffix: str = ")") -> Expr:
    if name.startswith("regexp_"):
        arguments = [*arguments[:1], *map(context.parameters.known, arguments[1:])]
    elif name == "similar_to_escape":
        arguments = list(map(context.parameters.known, arguments))
    if (position := vectors.position_in(name, arguments)) is not None:
        return position
    arguments = vectors.operands_of(name, arguments)
    result = context.parameters.apply(lambda given: call(name, given, distinct, suffix), arguments)
    keeps_null = name in _KEEPING_NULL or name == "unnest" or (name in ("lag", "lead") and len(arguments) < 3)
    if not (keeps_null and any(map(is_null_column, arguments))):
        return result
    return null_column(result.sql, is_number=name in ("abs", "avg", "sum") or is_null_number(arguments[0]))


def _arguments(context: Context, node: Node, name: str) -> list[Expr]:
    if name == "count" and [one.tag for one in node.args] == ["RowExpr"]:
        return [_counted_row(context.expression(node.args[0]))]
    if name != "make_interval":
        named_ones = [one for one in node.args if one.tag == "NamedArgExpr"]
        require(not named_ones, f"a named argument of {name}", "give the arguments in their order")
        return context.expressions(node.args)
    pairs = zip(_INTERVAL_PARTS, node.args, strict=False)
    given = dict([(one.name, one.arg) if one.tag == "NamedArgExpr" else (part, one) for part, one in pairs])
    if len(given) != len(node.args) or not given.keys() <= set(_INTERVAL_PARTS):
        raise Refused(f"make_interval takes each of {', '.join(_INTERVAL_PARTS)} once", "42883")
    return [context.expression(given[part]) if part in given else Expr("0", INT4, "0") for part in _INTERVAL_PARTS]


def _counted_row(row: Expr) -> Expr:
    """Return a struct, which like a row is not null even if its fields are. Only `count` sees it, as any type."""
    require(all([one.type != RECORD for _, one in fields(row)]), "counting nested rows", "list their fields")
    return Expr(f"struct_pack({', '.join([f'{name} := {comparable(one)}' for name, one in fields(row)])})", TEXT)


def _aggregate(context: Context, node: Node, name: str) -> Expr:
    _require_allowed(context, node, name)
    levels, place = context.levels, "window functions" if node.over else "aggregate functions"
    before = [len(one.uses) for one in levels]
    scope: AbstractContextManager[None] = context.clause(place) if node.over else context.before_grouping(place)
    with scope:
        arguments = _arguments(context, node, name)
        keys = context.expressions([one.node for one in node.agg_order])
        with context.clause(place if node.over else "FILTER"):
            condition = node.agg_filter and context.condition(node.agg_filter, "FILTER")
        has_used = [len(one.uses) > count for one, count in zip(levels, before, strict=True)]
    if not node.over:
        is_own = has_used[-1] or not any(has_used)
        require(is_own, "an aggregate of only the columns of an outer query", "compute it in that query")
        if context.level.clause not in AGGREGATE_CLAUSES:
            raise Refused(f"aggregate functions are not allowed in {context.level.clause}", "42803")
    if node.agg_distinct:
        arguments, keys = list(map(context.stable, arguments)), list(map(context.stable, keys))
    if node.agg_within_group:
        is_ascending = not any([direction(one).startswith(" DESC") for one in node.agg_order])
        require(is_ascending, f"{name} in descending order", "sort in ascending order")
        arguments, suffix = arguments + keys, ")"
    else:
        suffix = order_by([Key(one).sql for one in keys], node.agg_order) + ")"
    suffix += f" FILTER (WHERE {condition})" if condition else ""
    suffix += f" OVER ({window(context, node.over)})" if node.over else ""
    result = _called(context, name, arguments, "DISTINCT " if node.agg_distinct else "", suffix)
    if not node.over:
        context.level.aggregates.append(result.sql)
    return result


def _require_allowed(context: Context, node: Node, name: str) -> None:
    _require_known(name)
    if node.agg_within_group:
        require(kind_of(name) == "ordered", f"{name} with WITHIN GROUP")
    elif kind_of(name) == "ordered":
        raise Refused(f"WITHIN GROUP is required for ordered-set aggregate {name}", "42809")
    elif kind_of(name) == "window" and not node.over:
        raise Refused(f"window function {name} requires an OVER clause", "42809")
    if name == "count" and not (node.args or node.agg_star):
        raise Refused("count(*) must be used to call a parameterless aggregate function", "42809")
    if node.over:
        if context.level.clause not in _WINDOW_CLAUSES:
            state = "42803" if context.level.clause == "aggregate functions" else "42P20"
            raise Refused(f"window functions are not allowed in {context.level.clause}", state)
        is_plain = not (node.agg_distinct or node.agg_order or (node.agg_filter and kind_of(name) == "window"))
        require(is_plain, f"{name} with OVER and also DISTINCT, ORDER BY or FILTER", "use a subquery")
