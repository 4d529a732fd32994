"""GROUP BY, and the check that a query with groups shows only what each group has once."""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from typing import Final, NamedTuple

from themis_server.sql.engine.postgres.compiler.columns import selected_sql
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.operands import is_null_column
from themis_server.sql.engine.postgres.compiler.ordering import Key, key_of
from themis_server.sql.engine.postgres.compiler.scopes import Column, Level
from themis_server.sql.engine.postgres.compiler.syntax import Node
from themis_server.sql.engine.postgres.values import Refused, require

SETS_MAX: Final = 4096
"""As in PostgreSQL."""
_COLUMN: Final = re.compile(r"\bt\d+_\d+\.")

_Set = tuple[str, ...]


class Groups(NamedTuple):
    """The grouping sets of a query, as the SQL of their keys. A plain GROUP BY has one."""

    sets: list[_Set]
    keys: list[Key]


def groups_of(context: Context, node: Node, outputs: Sequence[Column], aggregated: set[int]) -> Groups:
    """Compile the GROUP BY of a SELECT. `aggregated` has the indexes of the outputs with aggregates."""
    keys: list[Key] = []

    def keys_of(item: Node) -> _Set:
        if item.tag == "RowExpr" and item.row_format == "COERCE_IMPLICIT_CAST":
            return tuple([sql for one in item.args for sql in keys_of(one)])
        key = key_of(context, item, outputs, "GROUP BY")
        if key.output is not None and key.output in aggregated:
            raise Refused("aggregate functions are not allowed in GROUP BY", "42803", outputs[key.output].position)
        keys.append(key)
        return (key.sql,)

    def sets_of(item: Node) -> list[_Set]:
        if item.tag != "GroupingSet":
            return [keys_of(item)]
        if item.kind == "GROUPING_SET_SETS":
            return [found for one in item.content for found in sets_of(one)]
        parts = [keys_of(one) for one in item.content]
        if item.kind == "GROUPING_SET_CUBE":
            return _product([[one, ()] for one in parts])
        return [sum(parts[:count], ()) for count in range(len(parts), -1, -1)]

    with context.before_grouping("GROUP BY"):
        sets = _product([sets_of(one) for one in node.groupClause])
    if len(sets) > 1:  # DuckDB would show it also in the sets that lack it
        has_columns = all([_COLUMN.search(one.sql) or is_null_column(one.expr) for one in keys])
        require(has_columns, "a constant in grouping sets", "select it in a subquery")
        named = {(one.sql, one.output) for one in keys}  # PostgreSQL tells two equal outputs apart
        require(len(dict(named)) == len(named), "one expression under two names in grouping sets", "use one")
    return Groups(list({frozenset(one): one for one in sets}.values()) if node.groupDistinct else sets, keys)


def _product(factors: Sequence[Sequence[_Set]]) -> list[_Set]:
    if math.prod(map(len, factors)) > SETS_MAX:
        raise Refused(f"too many grouping sets present (maximum {SETS_MAX})", "54001")
    sets: list[_Set] = [()]
    for factor in factors:
        sets = [tuple(dict.fromkeys(one + other)) for one in sets for other in factor]
    return sets


def group_by(level: Level, groups: Groups, rest: str) -> str:
    """Return the clause, given the `rest` of the query. Raises `Refused` for a column outside the groups."""
    grouped = {one.expr.sql for one in groups.keys}
    for use in level.grouping_arguments:
        if use.column.expr.sql not in grouped:
            message = "arguments to GROUPING must be grouping expressions of the associated query level"
            raise Refused(message, "42803", use.position)
    covered = {at for span in level.spans if span.sql in grouped for at in range(span.start, span.end)}
    always = set(groups.sets[0]).intersection(*groups.sets)
    by_key = [one for one in level.namespace.relations if one.key and always.issuperset(one.key)]
    dependent = {column.expr.sql for one in by_key for column in one.columns}
    added: dict[str, None] = {}
    for at, (column, position) in enumerate(level.uses):
        if at in covered or column.expr.sql in grouped:
            continue
        if column.expr.sql not in dependent:
            remedy = "must appear in the GROUP BY clause or be used in an aggregate function"
            raise Refused(f'column "{column.name}" {remedy}', "42803", position)
        added[selected_sql(column.expr)] = None
    sets = [", ".join([*one, *added]) for one in groups.sets]
    if len(sets) > 1:
        return f" GROUP BY GROUPING SETS ({', '.join([f'({one})' for one in sets])})"
    # An aggregate makes one row even if its value is not used, as in (ROW(count(*), 1)).f2.
    is_implied = not level.has_group_by and any([one in rest for one in level.aggregates])
    return "" if is_implied else f" GROUP BY {sets[0] or '()'}"
