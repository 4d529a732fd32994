"""Constants, parameters, logic, conditionals, arrays and rows."""

from __future__ import annotations

import re
from collections.abc import Sequence

from themis_server.sql.engine.postgres.compiler import vectors
from themis_server.sql.engine.postgres.compiler.casts import assigned, cast
from themis_server.sql.engine.postgres.compiler.columns import column_of, star
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.operands import is_null_column
from themis_server.sql.engine.postgres.compiler.operators import binary
from themis_server.sql.engine.postgres.compiler.scopes import Column
from themis_server.sql.engine.postgres.compiler.syntax import Node, is_star, unqualified
from themis_server.sql.engine.postgres.compiler.unions import as_type_of, shared
from themis_server.sql.engine.postgres.values import (
    BOOL,
    INT4,
    INT8,
    JSONB,
    NULL,
    RECORD,
    TEXT,
    UNKNOWN,
    VECTORS,
    Expr,
    Refused,
    array_of,
    call,
    coerce,
    comparable,
    fields,
    fill,
    joined,
    literal,
    numeric,
    quote,
    require,
)


def constant(_: Context, node: Node) -> Expr:
    """Compile a number, a string, a boolean or NULL."""
    value = node.value
    if node.ival:
        return Expr(f"({value})" if value < 0 else str(value), INT4, str(value))
    if node.fval:
        if re.fullmatch(r"-?\d{1,19}", value) and -(2**63) <= int(value) < 2**63:
            return literal(value, INT4 if int(value) == -(2**31) else INT8)
        return literal(value, numeric())
    if node.sval:
        return Expr(quote(value), UNKNOWN, value)
    return NULL if node.isnull else Expr(str(value).lower(), BOOL)


def parameter(context: Context, node: Node) -> Expr:
    """Compile $1 or the like."""
    return context.parameters.reference(node.number or 0)


def logic(context: Context, node: Node) -> Expr:
    """Compile AND, OR or NOT."""
    word = node.boolop.removesuffix("_EXPR")
    if word == "NOT":
        return Expr(f"(NOT {context.condition(node.args[0], word)})", BOOL)
    for one in node.args:
        one.is_filter = node.is_filter
    return Expr(f"({f' {word} '.join([context.condition(one, word) for one in node.args])})", BOOL)


def null_test(context: Context, node: Node) -> Expr:
    """Compile IS [NOT] NULL. A row passes if all its fields do."""
    tested = context.expression(node.arg)
    parts = [one for _, one in fields(tested)] if tested.type == RECORD else [tested]
    test = node.nulltesttype.replace("_", " ")
    return Expr(f"({' AND '.join([f'{one.sql or 0} {test}' for one in parts]) or 'true'})", BOOL)


def boolean_test(context: Context, node: Node) -> Expr:
    """Compile IS TRUE or the like."""
    test = node.booltesttype.replace("_", " ")
    return Expr(f"({context.condition(node.arg, test)} {test.replace('UNKNOWN', 'NULL')})", BOOL)


def case(context: Context, node: Node) -> Expr:
    """Compile both forms of CASE."""
    with context.without_sets("CASE"):
        if node.arg:
            subject = context.expression(node.arg)
            subject = cast(subject, "text") if subject.type == UNKNOWN and not is_null_column(subject) else subject
            require(len(node.args) == 1 or "random()" not in subject.sql, "CASE of a random value", "use a subquery")
            tests = [binary(context, "=", subject, context.expression(one.expr)).sql for one in node.args]
        else:
            tests = [context.condition(one.expr, "CASE/WHEN") for one in node.args]
        results = [column_of(context, one.result) for one in node.args]
        last = column_of(context, node.defresult) if node.defresult else Column("", NULL)
    choice, (otherwise, *values) = _choice(node, [last, *results])  # PostgreSQL looks at ELSE first
    branches = " ".join([f"WHEN {test} THEN {one.sql}" for test, one in zip(tests, values, strict=True)])
    return choice._replace(sql=f"(CASE {branches} ELSE {otherwise.sql} END)")


def coalesce(context: Context, node: Node) -> Expr:
    """Compile COALESCE."""
    with context.without_sets("COALESCE"):
        choice, values = _choice(node, [column_of(context, one) for one in node.args])
    return choice._replace(sql=f"coalesce({joined(values)})")


def extreme(context: Context, node: Node) -> Expr:
    """Compile GREATEST or LEAST."""
    choice, values = _choice(node, [column_of(context, one) for one in node.args])
    return choice._replace(sql=f"{node.op.removeprefix('IS_').lower()}({', '.join(map(comparable, values))})")


def _choice(node: Node, alternatives: Sequence[Column]) -> tuple[Expr, list[Expr]]:
    """Return an expression without SQL for one of some alternatives, and those in its type."""
    column = shared(alternatives)
    node.declared = column.declared
    return column.expr, [as_type_of(one, column) for one in alternatives]


def array(context: Context, node: Node) -> Expr:
    """Compile ARRAY[...]."""
    if not node.elements:
        raise Refused("cannot determine type of empty array; cast it, as in ARRAY[]::integer[]", "42P18")
    return array_of(context.expressions(node.elements))


def row(context: Context, node: Node) -> Expr:
    """Compile ROW(...), which only comparisons and the functions for JSON take."""
    values: list[Expr] = []
    for one in node.args:
        values += [column.expr for column in star(context, one)[0]] if is_star(one) else [context.expression(one)]
    return Expr("", RECORD, [(f"f{at}", one) for at, one in enumerate(require(values, "an empty row"), 1)])


def collate(context: Context, node: Node) -> Expr:
    """Compile COLLATE, for the collations that sort by bytes."""
    name = unqualified(node.collname, "collation")
    require(name in ("C", "POSIX", "default", "ucs_basic"), f"the collation {name}", "text sorts by its bytes")
    text = context.expression(node.arg)
    node.declared = node.arg.declared
    if text.type.name.removesuffix("[]") not in ("text", "name", "unknown"):
        raise Refused(f"collations are not supported by type {text.type.name}", "42804")
    return text


def indirection(context: Context, node: Node) -> Expr:
    """Compile subscripts, or the field of a row."""
    value, steps = context.expression(node.arg), list(node.indirection)
    while steps and isinstance(steps[0], str):
        value = _field(value, steps.pop(0))
    if not steps or is_null_column(value):
        return value
    require(all([isinstance(one, Node) and one.tag == "A_Indices" for one in steps]), "this field of a value")
    if value.type == JSONB:
        if any([one.is_slice for one in steps]):
            raise Refused("jsonb subscript does not support slices", "42804")
        keys = context.expressions([one.uidx for one in steps])
        return call("#>", [value, array_of([coerce(one, TEXT, explicit=one.type == INT4) for one in keys])])
    starts_at_zero, value = value.type.name in VECTORS, vectors.as_array(value)
    if value.type.element is None:
        raise Refused(f"cannot subscript type {value.type.name} because it does not support subscripting", "42804")
    require(len(steps) == 1, "an array with several dimensions", "use jsonb")
    low, high = _index(context, steps[0].lidx, "1"), _index(context, steps[0].uidx, str(2**31 - 1))
    if starts_at_zero:
        low, high = f"({low}::BIGINT + 1)" if steps[0].lidx else low, f"({high}::BIGINT + 1)"
    if not steps[0].is_slice:
        return Expr(f"list_extract({value.sql}, {fill('CASE WHEN {0} > 0 THEN {0} END', high)})", value.type.element)
    low, high = [fill(f"CASE WHEN {{0}} < {at} THEN {at} ELSE {{0}} END", one) for at, one in ((1, low), (0, high))]
    return Expr(f"list_slice({value.sql}, {low}, {high})", value.type)


def _field(value: Expr, name: str) -> Expr:
    if value.type != RECORD:
        hint = "; take a member with -> or ->>" if value.type == JSONB else ""
        raise Refused(f"column notation .{name} applied to type {value.type.name}, which is no row{hint}", "42809")
    if len(found := [one for key, one in fields(value) if key == name]) != 1:
        raise Refused(f'could not identify column "{name}" in record data type', "42703")
    return found[0]


def _index(context: Context, node: Node | None, default: str) -> str:
    return assigned(context.expression(node), "int4", "a subscript").sql if node else default
