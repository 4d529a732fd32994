"""Generates code for binary operators, using Python's own operators where the operand types allow it."""

from __future__ import annotations

import re
from math import inf
from typing import TYPE_CHECKING, Any, Final

from themis_server.query.expressions.operators import ValueSet
from themis_server.query.planner.steps import Parameter
from themis_server.query.tree import MIRRORED, Array, Binary, Literal, Node, Quantified
from themis_server.query.values.arrays import PLAIN
from themis_server.query.values.timestamps import checked_lengths, other_or_midnight_lengths

if TYPE_CHECKING:
    from themis_server.query.codegen.expressions import ExpressionWriter

_FUNCTIONS: Final = {
    "==": "equal",
    "!=": "unequal",
    "<": "less",
    "<=": "less_equal",
    ">": "greater",
    ">=": "greater_equal",
    "IN": "is_in",
    "NOT IN": "is_not_in",
    "LIKE": "is_like",
    "NOT LIKE": "is_not_like",
    "=~": "is_matched",
    "!~": "is_not_matched",
    "+": "add",
    "-": "subtract",
    "*": "multiply",
    "/": "divide",
    "%": "modulo",
    "..": "span_array",
}
_WITH_RUN: Final = frozenset({"<", "<=", ">", ">=", "+", "-", "*", "/", "%", "..", "=~", "!~", "LIKE", "NOT LIKE"})
_KINDS: Final = {"bool": "bool", "int": "number", "float": "number", "str": "str", "NoneType": "null"}
_SIMPLE: Final = re.compile(r"[a-z]\w*(\.a\d+)?")


def emit_binary(write: ExpressionWriter, node: Binary) -> str:
    """Return the Python expression for a binary operator."""
    operator, left, right = node.operator, node.left, node.right
    if operator in ("&&", "||"):
        return _short_circuit(write, operator, left, right)
    if operator in MIRRORED and (_constant_kind(left) is None or _constant_kind(right) is None):
        if _constant_kind(right) is not None:
            return _with_constant(write, operator, left, right)
        if _constant_kind(left) is not None:
            return _with_constant(write, MIRRORED[operator], right, left)
    if operator in ("IN", "NOT IN") and isinstance(right, Array):
        literals = [item.value for item in right.items if isinstance(item, Literal)]
        if len(literals) == len(right.items) and not any(map(other_or_midnight_lengths, literals)):
            return _in_literals(write, operator, left, literals)
    if operator in ("IN", "NOT IN"):
        return _membership(write, operator, left, right)
    if operator in MIRRORED:
        (one, again), (other, other_again) = _named(write, write.value(left)), _named(write, write.value(right))
        # Not `and`: short-circuiting would skip the second assignment.
        is_plain = f"({one}.__class__ is {other}.__class__) & ({again}.__class__ in ORDERED)"
        products = "MIXED_LENGTHS" if operator in ("==", "!=") else "ORDERED_LENGTHS"
        may_be_mixed = f"{again}.__class__ is str and len({again}) * len({other_again}) in {products}"
        check = _timestamp_check(operator, again, other_again)
        plain = f"{may_be_mixed} and {check} or {again} {operator} {other_again}"
        return f"(({plain}) if {is_plain} else {_call(operator, again, other_again)})"
    return _call(operator, write.value(left), write.value(right))


def _timestamp_check(operator: str, left: str, right: str) -> str:
    if operator in ("==", "!="):
        return f"check_equality(run, {left}, {right})"
    return (
        f"check_time_order(run, {left}, {right})"
        if operator in ("<", ">=")
        else f"check_time_order(run, {right}, {left})"
    )


def _call(operator: str, left: str, right: str) -> str:
    """Return a call of the generic implementation of an operator."""
    return f"{_FUNCTIONS[operator]}({'run, ' if operator in _WITH_RUN else ''}{left}, {right})"


def _membership(write: ExpressionWriter, operator: str, left: Node, right: Node) -> str:
    """Generate a membership test against any array."""
    (value, again), (array, array_again) = _named(write, write.value(left)), _named(write, _array(write, right))
    # Not `and`: short-circuiting would skip the second assignment.
    may_be_mixed = f"({value}.__class__ is str) & ({array} is not None) and len({again}) in TIMESTAMP_LENGTHS"
    return (
        f"({may_be_mixed} and check_membership(run, {again}, {array_again}) or {_call(operator, again, array_again)})"
    )


def _array(write: ExpressionWriter, node: Node) -> str:
    """A list of literals becomes one object for all rows, which `is_in` then turns into a set."""
    if isinstance(node, Array) and all(isinstance(item, Literal) for item in node.items):
        return write.once(write.value(node))
    return write.value(node)


def _in_literals(write: ExpressionWriter, operator: str, node: Node, literals: list[Any]) -> str:
    """Generate a membership test against a list of literals."""
    if not PLAIN.issuperset(map(type, literals)):
        members = write.constant(ValueSet(literals))
        return f"({write.value(node)} {operator.lower()} {members})"
    value, again = _named(write, write.value(node))
    members = write.constant(frozenset(literals))
    if operator == "IN":
        return f"({value}.__class__ in PLAIN and {again} in {members})"
    return f"({value}.__class__ not in PLAIN or {again} not in {members})"


def emit_quantified(write: ExpressionWriter, node: Quantified) -> str:
    """Return the Python expression of a comparison with ALL, ANY, NONE or AT LEAST."""
    count = "None" if node.count is None else write.value(node.count)
    compare = _FUNCTIONS[node.operator]
    if node.operator in _WITH_RUN:
        compare = f"partial({compare}, run)"
    elif node.operator in MIRRORED:
        compare = f"partial(checked_equality, run, {compare})"
    return f"quantified({node.quantifier!r}, {count}, {write.value(node.left)}, {write.value(node.right)}, {compare})"


def _short_circuit(write: ExpressionWriter, operator: str, left: Node, right: Node) -> str:
    """Generate `&&` or `||`, which short-circuit and return one of their operands."""
    name = write.name("t")
    first = f"to_bool({name} := {write.value(left)})"
    second = write.value(right)
    return f"({second} if {first} else {name})" if operator == "&&" else f"({name} if {first} else {second})"


def _named(write: ExpressionWriter, value: str) -> tuple[str, str]:
    """Return expressions for a value's first and later uses, assigning it to a name unless it is trivial."""
    if _SIMPLE.fullmatch(value):
        return value, value
    again = write.name("t")
    return f"({again} := {value})", again


def _constant_kind(node: Node) -> str | None:
    """Return the scalar type of a literal or parameter; None for any other node."""
    if isinstance(node, Literal):
        return None if node.value == inf else _KINDS[node.value.__class__.__name__]  # that evaluates to null
    return _KINDS.get(node.kind) if isinstance(node, Parameter) else None


def _with_constant(write: ExpressionWriter, operator: str, node: Node, constant: Node) -> str:
    kind, value, other = _constant_kind(constant), write.value(node), write.value(constant)
    if kind != "str" or (isinstance(constant, Literal) and not checked_lengths(operator, constant.value)):
        return _compare_as(write, kind, operator, value, other)
    (value, again), lengths = _named(write, value), write.once(f"checked_lengths({operator!r}, {other})")
    tests = [lengths, f"{value}.__class__ is str"]
    if value != again:
        tests.reverse()  # the assignment must not be skipped
    check = f"{' and '.join(tests)} and len({again}) in {lengths} and {_timestamp_check(operator, again, other)}"
    return f"({check} or {_compare_as(write, kind, operator, again, other)})"


def _compare_as(write: ExpressionWriter, kind: str | None, operator: str, value: str, other: str) -> str:
    """Generate the comparison of any value with one of a known type."""
    if operator in ("==", "!="):
        negation = "not " if operator == "!=" else ""
        if kind == "null":
            return f"({value} is {negation}None)"
        if kind == "str":
            return f"({value} {operator} {other})"
        if kind == "bool":
            return f"({value} is {negation}{other})"
    if kind == "null" or kind == "bool":
        return _call(operator, value, other)
    value, again = _named(write, value)
    if operator == "==":
        return f"({value} == {other} and {again}.__class__ is not bool)"
    if operator == "!=":
        return f"({value} != {other} or {again}.__class__ is bool)"
    same, mismatching = ("in NUMBERS", "is str") if kind == "number" else ("is str", "in NUMBERS")
    others = "BELOW_NUMBERS" if operator[0] == "<" else "ABOVE_STRINGS"
    return (
        f"({again} {operator} {other} if {value}.__class__ {same} "
        f"else {_call(operator, again, other)} if {again}.__class__ {mismatching} else {again}.__class__ in {others})"
    )
