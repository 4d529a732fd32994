"""Casts, and the lengths and precisions of their types."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.sql.engine.postgres import values
from themis_server.sql.engine.postgres.compiler import vectors
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.grammar import BUILTIN_NAMES
from themis_server.sql.engine.postgres.compiler.operands import NULL_NUMBER, Slot, is_null_column
from themis_server.sql.engine.postgres.compiler.stored import Member
from themis_server.sql.engine.postgres.compiler.syntax import Declared, Node, unqualified
from themis_server.sql.engine.postgres.values import (
    DIGITS,
    ENGINE,
    NUMBERS,
    UNKNOWN,
    VECTORS,
    Expr,
    Refused,
    array_of,
    coerce,
    fill,
    named,
    require,
    typed,
    unsupported,
)
from themis_server.sql.postgres.types import numeric_modifier

_PRECISION_MAX: Final = 1000
_DOMAINS: Final = {
    "information_schema.cardinal_number": "int4",
    "information_schema.character_data": "varchar",
    "information_schema.sql_identifier": "name",
}
_CARDINAL: Final = "CASE WHEN {0} < 0 THEN error('[23514] a cardinal_number cannot be negative') ELSE {0} END"
_SHORT_NAME: Final = (
    "CASE WHEN strlen({0}) > 63 THEN error('[0A000] a name of over 63 bytes is not supported: use text') ELSE {0} END"
)
_REMEDIES: Final = {
    "money": "use numeric",
    "timetz": "use timestamptz",
    "bit": "use an integer or bytea",
    "varbit": "use an integer or bytea",
}


def type_cast(context: Context, node: Node) -> Expr:
    """Compile CAST, :: or a type's name before a string."""
    with context.inside(node.typeName):
        name = _DOMAINS.get(".".join(node.typeName.names)) or unqualified(node.typeName.names, "type")
        if name not in BUILTIN_NAMES and name not in ENGINE:
            hint = "write double precision" if name == "double" else "DuckDB's own are served over HTTP, as by db.sql"
            raise Refused(f'type "{name}" does not exist; {hint}', "42704")
        if name not in (*ENGINE, "numeric", "varchar"):
            raise unsupported(f"the type {name}", _REMEDIES.get(name, "use a type that the manual lists"))
        sizes = [one.value for one in node.typeName.typmods]
        require(all([type(one) is int for one in sizes]), "a precision that is no integer", "write it as one")
        require(name != "bpchar" or sizes in ([], [1]), "the type char(n)", "use text or varchar")
        if name == "numeric" and sizes and not 1 <= sizes[0] <= _PRECISION_MAX:
            raise Refused(f"NUMERIC precision {sizes[0]} must be between 1 and {_PRECISION_MAX}", "22023")
    node.declared = _declared(name, sizes)
    if node.typeName.names[-1] == "cardinal_number":
        require(not node.typeName.arrayBounds, "an array of cardinal_number", "use integer[]")
        return typed(fill(_CARDINAL, cast(context.expression(node.arg), name).sql), named(name))
    if not node.typeName.arrayBounds:
        return cast(context.expression(node.arg), name, sizes)
    if node.arg.tag != "A_ArrayExpr":
        given = context.expression(node.arg)
        array = values.cast(vectors.as_array(given), name, sizes, is_array=True)
        return vectors.as_vector(array) if given.type.name in VECTORS else array
    items = context.expressions(node.arg.elements)
    require(not any([one.type.element for one in items]), "an array with several dimensions", "use jsonb")
    items = [cast(one, name, sizes) for one in items]  # they need no common type
    return array_of(items) if items else typed("[]", named(name.replace("varchar", "text")).array)


def cast(expr: Expr, name: str, sizes: Sequence[int] = ()) -> Expr:
    """Return an expression as the type with a name, and perhaps a precision."""
    if isinstance(member := expr.value, Member) and name in NUMBERS:
        is_parsed_alike = name not in DIGITS or member.number.type.name in DIGITS  # '1.5' is no integer
        expr = member.number if is_parsed_alike else expr
    if name == "bpchar" and sizes:  # tools write 'r'::char for "char"
        expr, sizes = values.cast(expr, "varchar", sizes), ()
    if is_null_column(expr) and name == "numeric":
        expr = coerce(expr, NULL_NUMBER)
    result = values.cast(expr, name, sizes)
    if name == "name" and expr.type.name != name:  # PostgreSQL would cut it, and the catalog has longer ones
        return typed(fill(_SHORT_NAME, result.sql), result.type)
    is_same = not sizes and (expr.type == UNKNOWN or {expr.type.name, name} <= DIGITS.keys())
    # A pattern or a count may still need the value.
    is_known = is_same and (isinstance(expr.value, Slot) or (expr.type != UNKNOWN and isinstance(expr.value, str)))
    return result._replace(value=expr.value) if is_known else result


def assigned(expr: Expr, name: str, place: str) -> Expr:
    """Return a count as an integer type, to which PostgreSQL rounds any number."""
    if expr.type.name not in (*NUMBERS, "unknown"):
        raise Refused(f"{place} must be an integer, not of type {expr.type.name}", "42804")
    return cast(expr, name)


def _declared(name: str, sizes: list[int]) -> Declared | None:
    match name, sizes:
        case "varchar" | "bpchar", _:
            return Declared(name, sizes[0] + 4 if sizes else -1)
        case "numeric", [precision, *scale]:
            return Declared(name, numeric_modifier(precision, scale[0] if scale else 0))
        case "interval", [field]:
            return Declared(name, field << 16 | 0xFFFF)
        case _, [digits]:
            return Declared(name, min(digits, 6))
    return None
