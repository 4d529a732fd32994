"""Expressions of AQL. Each is its text together with the function that evaluates it, so no parser is needed."""

from __future__ import annotations

import operator
import re
from collections.abc import Callable, Mapping, Sequence
from enum import Flag, auto
from typing import Any, Final, NamedTuple

from robustness.model_based.model.values import (
    Key,
    calculated,
    is_true,
    order_key,
    reference_key,
    to_json,
    type_name,
)

Row = Mapping[str, Any]
"""The values of the variables, by name."""

COMPARISONS: Final[Mapping[str, Callable[[Any, Any], bool]]] = {
    "==": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}
_QUANTIFIERS: Final[Mapping[str, Callable[[list[bool]], bool]]] = {
    "ANY": any,
    "ALL": all,
    "NONE": lambda results: not any(results),
}
_FUNCTIONS: Final[Mapping[str, Callable[..., Any]]] = {
    "FIRST": lambda array: array[0] if array else None,
    "HAS": lambda value, name: isinstance(value, dict) and name in value,
    "IN_RANGE": lambda value, low, high, has_low, has_high: all(
        [_ordered(low, "<=" if has_low else "<", value), _ordered(value, "<=" if has_high else "<", high)]
    ),
    "IS_NULL": lambda value: value is None,
    "IS_NUMBER": lambda value: type_name(value) == "number",
    "KEEP": lambda document, *names: {name: document[name] for name in names if name in document},
    "LENGTH": len,
    "NOT_NULL": lambda value, other: other if value is None else value,
    "TYPENAME": type_name,
    "UNSET": lambda document, *names: {name: value for name, value in document.items() if name not in names},
}
misordered: Final[set[str]] = set()
"""The strings of digits that `compare` and IN_RANGE have ordered against a number, since someone has cleared it."""


class Source(Flag):
    """Where a value may come from, which decides whether it is compared as a reference."""

    ORDINARY = 0
    CONSTANT = auto()
    KEY = auto()
    FOREIGN_KEY = auto()


class Expression(NamedTuple):
    """An expression: its text, and its value in a row."""

    text: str
    evaluate: Callable[[Row], Any]
    source: Source = Source.ORDINARY
    member_sources: tuple[Source, ...] = ()
    """For an array that the text builds."""


def equality_key(left: Expression, right: Expression) -> Callable[[Any], Key]:
    """Return a function whose results are the same for the values of two expressions that count as equal."""
    keys = list(map(_key_for, left.member_sources, right.member_sources))
    if reference_key in keys:
        return lambda array: tuple(key(member) for key, member in zip(keys, array, strict=True))
    return _key_for(left.source, right.source)


def _key_for(left: Source, right: Source) -> Callable[[Any], Key]:
    return reference_key if left and right and left | right != Source.CONSTANT else order_key


def literal(value: Any) -> Expression:
    """A value that is written into the text."""
    return Expression(
        to_json(value, ensure_ascii=False), lambda _: value, Source.ORDINARY if value is None else Source.CONSTANT
    )


def variable(name: str) -> Expression:
    """The value of a variable."""
    return Expression(name, operator.itemgetter(name))


def attribute(of: Expression, path: str) -> Expression:
    """`of.a.b`; a step such as `tags[*]` applies the rest of the path to each member."""
    return Expression(
        f"{of.text}.{path}", _follower(of.evaluate, path), Source.KEY if path == "_key" else Source.ORDINARY
    )


def _follower(start: Callable[[Any], Any], path: str) -> Callable[[Any], Any]:
    if not path:
        return start
    step, _, rest = path.partition(".")
    name = step.removesuffix("[*]")

    def member(row: Any) -> Any:
        value = start(row)
        return value.get(name) if isinstance(value, dict) else None

    if name == step:
        return _follower(member, rest)
    each = _follower(lambda value: value, rest)
    return lambda row: list(map(each, array)) if isinstance(array := member(row), list) else []


def field(name: str, path: str) -> Expression:
    """An attribute of a variable."""
    return attribute(variable(name), path)


def index_text(expression: Expression) -> str:
    """An expression on the document `d` as an index has it."""
    return re.sub(r"\bd\.", "", expression.text)


def each_row(rows: str, value: Expression) -> Expression:
    """`rows[*].variable.a`, over the rows that `INTO rows` has collected."""
    return Expression(f"{rows}[*].{value.text}", lambda row: list(map(value.evaluate, row[rows])))


def _ordered(left: Any, comparison: str, right: Any) -> bool:
    for text, number in ((left, right), (right, left)):
        if isinstance(text, str) and text.isdigit() and type_name(number) == "number":
            misordered.add(text)
    return COMPARISONS[comparison](order_key(left), order_key(right))


def compare(left: Expression, comparison: str, right: Expression) -> Expression:
    """`left < right` and the like."""
    holds, one, other = COMPARISONS[comparison], left.evaluate, right.evaluate
    text = f"({left.text} {comparison} {right.text})"
    if comparison not in ("==", "!="):
        return Expression(text, lambda row: _ordered(one(row), comparison, other(row)))
    key = equality_key(left, right)
    return Expression(text, lambda row: holds(key(one(row)), key(other(row))))


def arithmetic(left: Expression, sign: str, right: Expression) -> Expression:
    """`left + right`, - or *, of numbers or null."""
    operation = {"+": operator.add, "-": operator.sub, "*": operator.mul}[sign]
    text = f"({left.text} {sign} {right.text})"
    return Expression(text, lambda row: calculated(operation, left.evaluate(row), right.evaluate(row)))


def member_of(value: Expression, array: Expression, *, negated: bool = False) -> Expression:
    """`value IN array`, or NOT IN."""
    key = _key_for(value.source, array.source)

    def evaluate(row: Row) -> bool:
        members = array.evaluate(row)
        return (isinstance(members, list) and key(value.evaluate(row)) in map(key, members)) != negated

    return Expression(f"({value.text} {'NOT IN' if negated else 'IN'} {array.text})", evaluate)


def quantified(array: Expression, quantifier: str, comparison: str, value: Expression) -> Expression:
    """`array ANY == value` and the like."""

    def evaluate(row: Row) -> bool:
        members, wanted = array.evaluate(row), order_key(value.evaluate(row))
        return isinstance(members, list) and _QUANTIFIERS[quantifier](
            [COMPARISONS[comparison](order_key(member), wanted) for member in members]
        )

    return Expression(f"({array.text} {quantifier} {comparison} {value.text})", evaluate)


def both(left: Expression, right: Expression) -> Expression:
    """`left && right`."""
    return Expression(
        f"({left.text} && {right.text})",
        lambda row: right.evaluate(row) if is_true(first := left.evaluate(row)) else first,
    )


def either(left: Expression, right: Expression) -> Expression:
    """`left || right`."""
    return Expression(
        f"({left.text} || {right.text})",
        lambda row: first if is_true(first := left.evaluate(row)) else right.evaluate(row),
        left.source | right.source,
    )


def negation(condition: Expression) -> Expression:
    """`!condition`."""
    return Expression(f"(!{condition.text})", lambda row: not is_true(condition.evaluate(row)))


def ternary(condition: Expression, then: Expression, otherwise: Expression) -> Expression:
    """`condition ? then : otherwise`."""
    return Expression(
        f"({condition.text} ? {then.text} : {otherwise.text})",
        lambda row: (then if is_true(condition.evaluate(row)) else otherwise).evaluate(row),
        then.source | otherwise.source,
    )


def call(name: str, *arguments: Expression, function: Callable[..., Any] | None = None) -> Expression:
    """A call of one of the functions above, or of the one that is given."""
    apply = function or _FUNCTIONS[name]
    text = f"{name}({', '.join(argument.text for argument in arguments)})"
    source = arguments[0].source | arguments[1].source if name == "NOT_NULL" else Source.ORDINARY
    return Expression(text, lambda row: apply(*[argument.evaluate(row) for argument in arguments]), source)


def array_of(members: Sequence[Expression]) -> Expression:
    """`[a, b]`."""
    text = f"[{', '.join(member.text for member in members)}]"
    sources = tuple(member.source for member in members)
    return Expression(text, lambda row: [member.evaluate(row) for member in members], member_sources=sources)


def object_of(members: Mapping[str, Expression]) -> Expression:
    """`{a: b}`."""
    text = "{" + ", ".join(f"{name}: {member.text}" for name, member in members.items()) + "}"
    return Expression(text, lambda row: {name: member.evaluate(row) for name, member in members.items()})
