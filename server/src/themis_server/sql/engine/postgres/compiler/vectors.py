"""The catalog's arrays that start at 0: int2vector, oidvector, and what a cast makes of them, named as in int4[0]."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.sql.engine.postgres.values import INT4, VECTORS, Expr, Type, call, coerce, fill, require, typed

_WITHOUT_POSITIONS: Final = frozenset(
    ["@>", "<@", "&&", "_pg_expandarray", "array_to_json", "array_to_string", "cardinality", "unnest"]
)
_BOUNDS: Final = {
    "array_lower": "CASE {1} WHEN 1 THEN 0 * len({0}) END",
    "array_upper": "CASE {1} WHEN 1 THEN len({0}) - 1 END",
    "array_length": "CASE {1} WHEN 1 THEN len({0}) END",
}
"""An empty vector has them too."""


def as_array(expr: Expr) -> Expr:
    """Return the elements of a vector as an array that starts at 1, and any other expression as it is."""
    return Expr(expr.sql, VECTORS[expr.type.name].array) if expr.type.name in VECTORS else expr


def as_vector(array: Expr) -> Expr:
    """Return the elements of an array as one that starts at 0."""
    name = array.type.name.replace("[]", "[0]")
    require(name in VECTORS, f"a cast of a vector to {array.type.name}", "cast the elements of unnest")
    return Expr(array.sql, Type(name))


def operands_of(name: str, operands: Sequence[Expr]) -> list[Expr]:
    """Return the operands of a function or an operator, with arrays for vectors if it makes no difference."""
    return list(map(as_array, operands) if name in _WITHOUT_POSITIONS else operands)


def position_in(name: str, arguments: Sequence[Expr]) -> Expr | None:
    """Compile a function whose result is a position in a vector; None for any other call."""
    if len(arguments) != 2 or arguments[0].type.name not in VECTORS:
        return None
    array, other = as_array(arguments[0]), arguments[1]
    if name == "generate_subscripts":
        places = call(name, [array, other]).sql.removeprefix("unnest")
        return Expr(f"unnest(list_transform({places}, lambda place: (place - 1)::INTEGER))", INT4)
    if name == "array_position":
        return typed(f"{call(name, [array, other]).sql} - 1", INT4)
    return typed(fill(_BOUNDS[name], array.sql, coerce(other, INT4).sql), INT4) if name in _BOUNDS else None
