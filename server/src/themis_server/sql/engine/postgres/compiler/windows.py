"""The OVER of a call."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

from themis_server.sql.engine.postgres.compiler.casts import assigned
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.operands import is_null_column
from themis_server.sql.engine.postgres.compiler.ordering import Key, order_by
from themis_server.sql.engine.postgres.compiler.syntax import Node
from themis_server.sql.engine.postgres.values import (
    DIGITS,
    FLOAT8,
    INT8,
    INTERVAL,
    MOMENTS,
    NUMBERS,
    Expr,
    Refused,
    Type,
    coerce,
    fill,
    numeric,
    require,
    unify,
)

# The bits of frameOptions. That of the end of a frame is the next after that of its start.
_HAS_FRAME, _RANGE, _ROWS = 0x1, 0x2, 0x4
_UNBOUNDED_PRECEDING, _CURRENT_ROW, _OFFSET_PRECEDING = 0x20, 0x200, 0x800
_EXCLUSIONS: Final = {0x8000: " EXCLUDE CURRENT ROW", 0x10000: " EXCLUDE GROUP", 0x20000: " EXCLUDE TIES"}
_INVALID: Final = "42P20"


class _Window(NamedTuple):
    partition: list[Node]
    order: list[Node]
    frame: Node


def window(context: Context, node: Node) -> str:
    """Return the definition of a window, without its parentheses."""
    with context.inside(node), context.clause("window definitions"):
        partition, order, frame = _resolved(context, _named(context, node.name) if node.name else node)
        parts = ", ".join([Key(one).sql for one in _keys(context, partition)])
        keys, options = _keys(context, [one.node for one in order]), frame.frameOptions
        if not options & _RANGE and not options & _ROWS and not keys:
            raise Refused("GROUPS mode requires an ORDER BY clause", _INVALID)
        bounds = [
            _bound(context, frame, keys, offset, at) for at, offset in enumerate([frame.startOffset, frame.endOffset])
        ]
        sql = (parts and f"PARTITION BY {parts}") + order_by([Key(one).sql for one in keys], order)
    if options & _HAS_FRAME:
        mode = "RANGE" if options & _RANGE else "ROWS" if options & _ROWS else "GROUPS"
        sql += f" {mode} BETWEEN {bounds[0]} AND {bounds[1]}"
    return sql + "".join([words for bit, words in _EXCLUSIONS.items() if options & bit])


def _keys(context: Context, nodes: Sequence[Node]) -> list[Expr]:
    keys, level = context.expressions(nodes), context.level
    return keys if level.has_group_by or level.aggregates else list(map(context.stable, keys))


def _named(context: Context, name: str) -> Node:
    if name not in context.level.windows:
        raise Refused(f'window "{name}" does not exist', "42704")
    return context.level.windows[name]


def _resolved(context: Context, node: Node) -> _Window:
    """Return a window with what it takes from another."""
    if not node.refname:
        return _Window(node.partitionClause, node.orderClause, node)
    other = _named(context, node.refname)
    if node.name and other.location >= node.location:
        raise Refused(f'window "{node.refname}" does not exist', "42704")
    base = _resolved(context, other)
    if node.partitionClause or (node.orderClause and base.order) or other.frameOptions & _HAS_FRAME:
        raise Refused(f'cannot override the PARTITION BY, ORDER BY or frame of window "{node.refname}"', _INVALID)
    return _Window(base.partition, node.orderClause or base.order, node)


def _bound(context: Context, frame: Node, keys: list[Expr], node: Node | None, shift: int) -> str:
    """Return the start of a frame, or with a `shift` of 1 its end. A RANGE may widen the type of the key."""
    options = frame.frameOptions >> shift
    if not node:
        unbounded = "UNBOUNDED PRECEDING" if options & _UNBOUNDED_PRECEDING else "UNBOUNDED FOLLOWING"
        return "CURRENT ROW" if options & _CURRENT_ROW else unbounded
    uses = len(context.level.uses)
    offset = context.expression(node)
    if len(context.level.uses) > uses:
        raise Refused("the offset of a frame must not contain variables", "42P10", node.position)
    if not frame.frameOptions & _RANGE:
        offset = assigned(offset, "int8", "the offset of a frame")
    elif len(keys) != 1:
        raise Refused("RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column", _INVALID)
    else:
        keys[0], offset = _range(keys[0], offset)
    zero = "INTERVAL 0 DAY" if offset.type == INTERVAL else "0"
    failure = "error('[22013] the offset of a frame must not be null or negative')"
    checked = fill(f"CASE WHEN {{0}} >= {zero} THEN {{0}} ELSE {failure} END", offset.sql)
    return f"({checked}) {'PRECEDING' if options & _OFFSET_PRECEDING else 'FOLLOWING'}"


def _range(key: Expr, offset: Expr) -> tuple[Expr, Expr]:
    """Return a key and an offset in types whose sum is exact."""
    if is_null_column(key):
        key = coerce(key, Type("timestamp") if offset.type.name not in NUMBERS else numeric())
    name = key.type.name
    require(name in (*NUMBERS, *MOMENTS), f"RANGE with an offset over {name}", "sort by a number or a time")
    if name in MOMENTS:
        return coerce(key, Type("timestamp")) if name == "date" else key, coerce(offset, INTERVAL)
    if name in DIGITS:
        wide = numeric(scale=0)
        return coerce(key, wide), coerce(coerce(offset, INT8), wide)
    if name == "numeric":
        wide = numeric(scale=unify([key, offset])[0].type.scale)
        return coerce(key, wide), coerce(offset, wide)
    return coerce(key, FLOAT8), coerce(offset, FLOAT8)
