"""Generates code for binary operators, using Python's own operators where the operand types allow it."""

from __future__ import annotations

import re
from math import inf
from typing import Any, Final

from themis_server.query.codegen.program import ProgramWriter
from themis_server.query.expressions.operators import ValueSet
from themis_server.query.functions.dates import to_time
from themis_server.query.planner.steps import Parameter
from themis_server.query.tree import MIRRORED, Array, Binary, Call, Literal, Node, Object, Quantified
from themis_server.query.values.arrays import PLAIN
from themis_server.query.values.order import RANKS
from themis_server.storage.time_keys import is_time, time_key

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
TYPE_TESTS: Final = {
    "IS_NUMBER": "in NUMBERS",
    "IS_STRING": "is str",
    "IS_ARRAY": "is list",
    "IS_OBJECT": "is dict",
}
"""What these functions require of a value's class. The filters of `find` call them for every document."""
_SIMPLE: Final = re.compile(r"[a-z]\w*(\.a\d+)?")


def emit_binary(write: ProgramWriter, node: Binary) -> str:
    """Return the Python expression for a binary operator."""
    operator, left, right = node.operator, node.left, node.right
    if operator in ("&&", "||"):
        return _short_circuit(write, operator, left, right)
    if operator in ("<", ">=") and (kind := _type_with_least(right)) is not None:
        below = write.constant(frozenset([other for other, rank in RANKS.items() if rank < RANKS[kind]]))
        return f"(({write.value(left)}).__class__ {'in' if operator == '<' else 'not in'} {below})"
    if operator in MIRRORED and (_constant_kind(left) is None or _constant_kind(right) is None):
        if _constant_kind(right) is not None:
            return _with_constant(write, operator, left, right)
        if _constant_kind(left) is not None:
            return _with_constant(write, MIRRORED[operator], right, left)
    if operator in ("IN", "NOT IN") and isinstance(right, Array):
        literals = [item.value for item in right.items if isinstance(item, Literal)]
        if len(literals) == len(right.items) and not any(map(is_time, literals)):
            return _in_literals(write, operator, left, literals)
    if operator in ("IN", "NOT IN"):
        return _call(operator, write.value(left), _array(write, right))
    if operator not in MIRRORED:
        return _call(operator, write.value(left), write.value(right))
    match left, right:
        case Call("TO_TIME", (one,)), Call("TO_TIME", (other,)):
            return _as_times(write, operator, one, other)
    return _comparison(write, operator, write.value(left), write.value(right))


def _type_with_least(node: Node) -> type | None:
    """Return the type whose least value a node is. Comparing with that only tests the type."""
    match node:
        case Literal(False):
            return bool
        case Array(()):
            return list
        case Object(members=()):
            return dict
    return None


def _comparison(write: ProgramWriter, operator: str, left: str, right: str) -> str:
    (one, again), (other, other_again) = _named(write, left), _named(write, right)
    # Not `and`: short-circuiting would skip the second assignment.
    is_plain = f"({one}.__class__ is {other}.__class__) & ({again}.__class__ in ORDERED)"
    keys = f"time_key({again}) {operator} time_key({other_again})"
    plain = f"{keys} if {again}.__class__ is str else {again} {operator} {other_again}"
    return f"(({plain}) if {is_plain} else {_call(operator, again, other_again)})"


def _as_times(write: ProgramWriter, operator: str, left: Node, right: Node) -> str:
    """Two integers are in the order of their times, and need no conversion."""
    (one, again), (other, other_again) = _named(write, write.value(left)), _named(write, write.value(right))
    times = [f"{write.constant(to_time)}(run, {name})" for name in (again, other_again)]
    are_integers = f"({one}.__class__ is int) & ({other}.__class__ is int)"
    return f"({again} {operator} {other_again} if {are_integers} else {_comparison(write, operator, *times)})"


def _call(operator: str, left: str, right: str) -> str:
    """Return a call of the generic implementation of an operator."""
    return f"{_FUNCTIONS[operator]}({'run, ' if operator in _WITH_RUN else ''}{left}, {right})"


def _array(write: ProgramWriter, node: Node) -> str:
    """A list of literals becomes one object for all rows, which `is_in` then turns into a set."""
    if isinstance(node, Array) and all(isinstance(item, Literal) for item in node.items):
        return write.once(write.value(node))
    return write.value(node)


def _in_literals(write: ProgramWriter, operator: str, node: Node, literals: list[Any]) -> str:
    """Generate a membership test against a list of literals."""
    if not PLAIN.issuperset(map(type, literals)):
        members = write.constant(ValueSet(literals))
        return f"({write.value(node)} {operator.lower()} {members})"
    value, again = _named(write, write.value(node))
    members = write.constant(frozenset(literals))
    if operator == "IN":
        return f"({value}.__class__ in PLAIN and {again} in {members})"
    return f"({value}.__class__ not in PLAIN or {again} not in {members})"


def emit_quantified(write: ProgramWriter, node: Quantified) -> str:
    """Return the Python expression of a comparison with ALL, ANY, NONE or AT LEAST."""
    count = "None" if node.count is None else write.value(node.count)
    compare = _FUNCTIONS[node.operator]
    if node.operator in _WITH_RUN:
        compare = f"partial({compare}, run)"
    return f"quantified({node.quantifier!r}, {count}, {write.value(node.left)}, {write.value(node.right)}, {compare})"


def _short_circuit(write: ProgramWriter, operator: str, left: Node, right: Node) -> str:
    """Generate `&&` or `||`, which short-circuit and return one of their operands."""
    name = write.name("t")
    first = f"to_bool({name} := {write.value(left)})"
    second = write.value(right)
    return f"({second} if {first} else {name})" if operator == "&&" else f"({name} if {first} else {second})"


def _named(write: ProgramWriter, value: str) -> tuple[str, str]:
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


def _with_constant(write: ProgramWriter, operator: str, node: Node, constant: Node) -> str:
    kind, value, other = _constant_kind(constant), write.value(node), write.value(constant)
    if kind != "str":
        return _compare_as(write, kind, operator, value, other)
    if isinstance(constant, Literal) and not is_time(constant.value):
        if operator in ("==", "!="):
            return f"({value} {operator} {other})"
        key = other
    else:
        key = (
            write.constant(time_key(constant.value))
            if isinstance(constant, Literal)
            else write.once(f"time_key({other})")
        )
    if operator not in ("==", "!="):
        return _compare_as(write, kind, operator, value, other, key)
    if isinstance(constant, Literal):
        return f"(time_key({value}) {operator} {key})"
    value, again = _named(write, value)
    is_equal = f"({value} == {other} or {write.once(f'is_time({other})')} and time_key({again}) == {key})"
    return is_equal if operator == "==" else f"(not {is_equal})"


def _compare_as(write: ProgramWriter, kind: str | None, operator: str, value: str, other: str, key: str = "") -> str:
    """Generate the comparison of any value with one of a known type. A string is given with its `key`."""
    if operator in ("==", "!="):
        negation = "not " if operator == "!=" else ""
        if kind == "null":
            return f"({value} is {negation}None)"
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
    plain = f"time_key({again}) {operator} {key}" if key else f"{again} {operator} {other}"
    return (
        f"({plain} if {value}.__class__ {same} "
        f"else {_call(operator, again, other)} if {again}.__class__ {mismatching} else {again}.__class__ in {others})"
    )
