"""Operators, with IN, BETWEEN, ANY and NULLIF."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.sql.engine.postgres.compiler import vectors
from themis_server.sql.engine.postgres.compiler.columns import exposed, row_of
from themis_server.sql.engine.postgres.compiler.context import Context
from themis_server.sql.engine.postgres.compiler.operands import Slot, is_null_column, is_untyped_parameter, null_column
from themis_server.sql.engine.postgres.compiler.stored import Nested, part_of
from themis_server.sql.engine.postgres.compiler.syntax import Node, unqualified
from themis_server.sql.engine.postgres.values import (
    BOOL,
    DIGITS,
    FLOAT8,
    JSONB,
    NUMBERS,
    RECORD,
    UNKNOWN,
    Expr,
    Refused,
    as_numeric,
    call,
    coerce,
    common,
    comparable,
    fields,
    fill,
    joined,
    literal,
    named,
    operator,
    require,
    typed,
    unify,
)

_LINKS_MAX: Final = 16
"""Of a chain of operators that DuckDB gets as one expression."""
_ARITHMETIC: Final = frozenset(["+", "-", "*", "/", "%"])
_COMPARISONS: Final = frozenset(["=", "<>", "<", "<=", ">", ">="])
_KEEPING_NULL: Final = _ARITHMETIC | {"->", "->>", "#>", "#>>"}
"""The operators whose result has no type if an operand has none."""
_FAST_WITH_CONSTANT: Final = frozenset(["~", "~*", "!~", "!~*", "->", "->>"])
_ROW_CONNECTIVES: Final = {"=": " AND ", "IS NOT DISTINCT FROM": " AND ", "<>": " OR ", "IS DISTINCT FROM": " OR "}
_DISTINCTIONS: Final = {"AEXPR_DISTINCT": "IS DISTINCT FROM", "AEXPR_NOT_DISTINCT": "IS NOT DISTINCT FROM"}


def operation(context: Context, node: Node) -> Expr:
    """Compile an A_Expr."""
    name, kind = unqualified(node.name, "operator"), node.kind
    if not node.lexpr:
        operand = context.expression(node.rexpr)
        return null_column(operand.sql, is_number=True) if is_null_column(operand) else call(name, [operand])
    if len(chain := _chain(node)) > _LINKS_MAX:
        return _long_chain(context, chain)
    left = context.expression(node.lexpr)
    if kind == "AEXPR_OP" and node.lexpr.tag == "RowExpr" and node.rexpr.subLinkType == "EXPR_SUBLINK":
        query = context.query(node.rexpr.subselect)
        test = binary(context, name, left, row_of(exposed(query.columns, "s")))
        return Expr(f"(SELECT {test.sql} FROM ({query.sql}) s)", BOOL)
    if kind == "AEXPR_IN":
        return _negated(_is_in(context, left, node.rexpr), name == "<>")
    if "BETWEEN" in kind:
        low, high = context.expressions(node.rexpr)
        ranges = [(low, high), (high, low)] if kind.endswith("_SYM") else [(low, high)]
        tests = [f"{binary(context, '>=', left, a).sql} AND {binary(context, '<=', left, b).sql}" for a, b in ranges]
        return _negated(f"({' OR '.join(tests)})", "_NOT_" in kind)
    right = context.expression(node.rexpr)
    if kind in ("AEXPR_OP_ANY", "AEXPR_OP_ALL"):
        return _quantified(context, node, name, left, vectors.as_array(right))
    if kind == "AEXPR_NULLIF":
        node.declared = node.lexpr.declared if left.type.name == "numeric" and right.type != FLOAT8 else None
        return _null_if(context, left, right)
    return binary(context, _DISTINCTIONS.get(kind, name), left, right)


def binary(context: Context, name: str, left: Expr, right: Expr) -> Expr:
    """Compile an operator between two expressions."""
    if left.type == right.type == RECORD:
        return Expr(_compare_rows(context, name, left, right), BOOL)
    if name in _FAST_WITH_CONSTANT:
        right = context.parameters.known(right)
    is_part = name in ("->", "->>") and isinstance(left.value, Nested)
    if is_part and (part := part_of(left.value, right, is_text=name == "->>")):
        return part
    if is_null_column(left) or is_null_column(right):
        has_parameter = context.parameters.meet_nulls(left, right)
        if name in _KEEPING_NULL:
            is_number = name in _ARITHMETIC and {left.type.name, right.type.name} <= {*NUMBERS, "unknown"}
            return null_column(_null_of(left, right), is_number=is_number)
        if has_parameter and name in _COMPARISONS:
            return typed(_null_of(left, right), BOOL)
        if has_parameter and name.startswith("IS "):
            return Expr(f"(({left.sql} IS NULL) {name} ({right.sql} IS NULL))", BOOL)
        if name == "||" or name.startswith("IS ") or set(name) <= set("<=>"):
            return operator(name, left, right)
    return context.parameters.apply(
        lambda operands: operator(name, *operands), vectors.operands_of(name, [left, right])
    )


def _null_of(left: Expr, right: Expr) -> str:
    """The operands stay, since they may be aggregates."""
    return f"(CASE WHEN {left.sql} IS NULL AND {right.sql} IS NULL THEN NULL END)"


def _compare_rows(context: Context, name: str, left: Expr, right: Expr) -> str:
    if len(fields(left)) != len(fields(right)):
        raise Refused("unequal number of entries in row expressions", "42601")
    pairs = [(one, other) for (_, one), (_, other) in zip(fields(left), fields(right), strict=True)]
    require(all([RECORD not in (one.type, other.type) for one, other in pairs]), "comparing nested rows")
    if name in _ROW_CONNECTIVES:
        return f"({_ROW_CONNECTIVES[name].join([binary(context, name, *pair).sql for pair in pairs])})"
    require(name in ("<", "<=", ">", ">="), f"{name} on rows", "compare their fields")
    require(not any(["random()" in one.sql + other.sql for one, other in pairs]), "comparing rows of random values")
    *leading, last = pairs
    # The first pair that is not equal decides.
    tests = [(binary(context, "=", *pair).sql, binary(context, name[0], *pair).sql) for pair in leading]
    cases = "".join([f"WHEN {is_equal} IS NOT TRUE THEN {decision} " for is_equal, decision in tests])
    return f"(CASE {cases}ELSE {binary(context, name, *last).sql} END)" if cases else binary(context, name, *last).sql


def _negated(sql: str, is_negated: bool) -> Expr:
    return Expr(f"(NOT {sql})" if is_negated else sql, BOOL)


def _chain(node: Node) -> list[Node]:
    """Return the operators of a + b + c or the like, outermost first."""
    chain = []
    while node.tag == "A_Expr" and node.kind == "AEXPR_OP" and node.lexpr:
        chain.append(node)
        node = node.lexpr
    return chain


def _long_chain(context: Context, chain: Sequence[Node]) -> Expr:
    """Compile a chain in sections, each a lambda of the result so far. The order of the operations stays."""
    result, links = context.expression(chain[-1].lexpr), chain[::-1]
    for start in range(0, len(links), _LINKS_MAX):
        section = links[start : start + _LINKS_MAX]
        operands = [result, *context.expressions([one.rexpr for one in section])]
        passed = {f"term{at}": one for at, one in enumerate(operands) if not isinstance(one.value, str | Slot | list)}
        result, *terms = [_term(f"term{at}", one) if f"term{at}" in passed else one for at, one in enumerate(operands)]
        for link, term in zip(section, terms, strict=True):
            with context.inside(link):
                result = binary(context, unqualified(link.name, "operator"), result, term)
        if passed:
            result = _term(f"invoke(lambda {', '.join(passed)}: {result.sql}, {joined(passed.values())})", result)
    return result


def _term(sql: str, like: Expr) -> Expr:
    return like._replace(sql=sql) if is_null_column(like) else Expr(sql, like.type)


def _is_in(context: Context, left: Expr, nodes: Sequence[Node]) -> str:
    """As in PostgreSQL, the items without columns share a type with the left side, and the others are compared."""
    fixed, others = list[Expr](), list[Expr]()
    for node in nodes:
        uses = len(context.level.uses)
        item = context.expression(node)
        is_typeless = is_null_column(left) and is_untyped_parameter(item)
        (fixed if len(context.level.uses) == uses and not is_typeless else others).append(item)
    tests = []
    if len(fixed) > 1 and _have_common_type([left, *fixed]):
        subject, *items = unify([left, *fixed])
        tests.append(f"{comparable(subject)} IN ({joined(items)})")
    else:
        others += fixed
    require(len(tests + others) == 1 or "random()" not in left.sql, "IN of a random value", "use a subquery")
    return f"({' OR '.join([*tests, *[binary(context, '=', left, one).sql for one in others]])})"


def _have_common_type(exprs: Sequence[Expr]) -> bool:
    """Whether DuckDB can compare some expressions as one type."""
    try:
        return common([Expr("", one.type) for one in {one.type: one for one in exprs}.values()]) not in (JSONB, RECORD)
    except Refused:
        return False


def _quantified(context: Context, node: Node, name: str, left: Expr, array: Expr) -> Expr:
    """Compile ANY or ALL of an array."""
    is_any = node.kind == "AEXPR_OP_ANY"
    # Beside a null, it can still matter whether an array is empty.
    is_null = is_null_column(array) or (is_any and node.is_filter)
    if is_null and name in _COMPARISONS and context.parameters.meet_nulls(left, array):
        return typed(_null_of(left, array), BOOL)
    if array.type == UNKNOWN:
        kind = named(common([left]).name).array
        array = literal(array.value, kind) if isinstance(array.value, str) else coerce(array, kind)
    if array.type.element is None:
        raise Refused("op ANY/ALL (array) requires array on right side", "42809")
    element = Expr("element", array.type.element)
    is_fixed = isinstance(left.value, str | Slot) or left.type == UNKNOWN
    test = binary(context, name, left if is_fixed else Expr("subject", left.type), element)
    if test.type != BOOL:
        raise Refused("op ANY/ALL (array) requires operator to yield boolean", "42809")
    if (name, is_any) == ("=", True) and node.is_filter and _is_searchable(left, element):
        kind = common([left, element])  # DuckDB makes a hash table of a constant list
        return Expr(f"list_contains({coerce(array, kind.array).sql}, {coerce(left, kind).sql})", BOOL)
    results = f"list_transform(elements, lambda element: {test.sql})"
    results = f"invoke(lambda subject, elements: {results}, {left.sql}, {array.sql})"
    decided = f"WHEN list_contains({{0}}, {is_any}) THEN {is_any} WHEN list_count({{0}}) = len({{0}}) THEN {not is_any}"
    return Expr(fill(f"(CASE {decided} END)", results), BOOL)


def _is_searchable(left: Expr, element: Expr) -> bool:
    return {left.type.name, element.type.name} <= {*DIGITS, "text", "uuid", "date", "oid", "name"}


def _null_if(context: Context, left: Expr, right: Expr) -> Expr:
    """Its type is that of the left operand of the = that PostgreSQL chooses."""
    if is_null_column(left):
        return left
    if left.type == UNKNOWN:
        left = unify([left, right])[0]
    elif left.type.name in (*DIGITS, "numeric") and right.type.name in NUMBERS[3:]:
        left = as_numeric(left) if right.type.name == "numeric" else coerce(left, FLOAT8)
    require(left.type != RECORD, "a row as a value", "select its fields")
    if isinstance(right.value, str | Slot) or right.type == UNKNOWN:
        test, passed = binary(context, "=", Expr("a", left.type), right), {"a": left}
    else:
        test, passed = binary(context, "=", Expr("a", left.type), Expr("b", right.type)), {"a": left, "b": right}
    body = f"CASE WHEN {test.sql} THEN NULL ELSE a END"
    return Expr(f"invoke(lambda {', '.join(passed)}: {body}, {joined(passed.values())})", left.type)
