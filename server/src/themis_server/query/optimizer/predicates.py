"""Builds, negates and takes apart the expressions of conditions."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from msgspec.structs import replace

from themis_server.query.planner.steps import Speculative
from themis_server.query.tree import (
    Array,
    Binary,
    Call,
    Current,
    Element,
    Expansion,
    Literal,
    Match,
    Node,
    Quantified,
    Spread,
    Ternary,
    Unary,
)
from themis_server.query.walk import NodeT, map_children

NULL: Final = Literal(value=None)
_OPPOSITES: Final = {"==": "!=", "<": ">=", ">": "<=", "IN": "NOT IN", "LIKE": "NOT LIKE", "=~": "!~"}
NEGATED: Final = _OPPOSITES | {opposite: operator for operator, opposite in _OPPOSITES.items()}
"""Values are totally ordered, null included, so every comparison has an exact opposite."""


def binary(left: Node, operator: Any, right: Node) -> Binary:
    """Return `left operator right`."""
    return Binary(operator=operator, left=left, right=right, at=left.at)


def call(name: str, *arguments: Node) -> Call:
    """Return a call of a function."""
    return Call(name=name, arguments=arguments)


def joined(operator: str, parts: Sequence[Node]) -> Node:
    """Return the conjunction (`&&`) or disjunction (`||`) of conditions."""
    found = parts[0] if parts else Literal(value=operator == "&&")
    for part in parts[1:]:
        found = binary(found, operator, part)
    return found


def operands(node: Node, operator: str) -> list[Node]:
    """Return the operands of a chain of one operator."""
    found, pending = [], [node]
    while pending:
        one = pending.pop()
        if isinstance(one, Binary) and one.operator == operator:
            pending += one.right, one.left
        else:
            found.append(one)
    return found


def negated(node: Node) -> Node:
    """Return a condition with the opposite truth value, which evaluates the same operands in the same order."""
    match node:
        case Literal(bool() as value):
            return replace(node, value=not value)
        case Unary("!", operand):
            return operand
        case Binary("&&" | "||" as operator):
            return joined("||" if operator == "&&" else "&&", list(map(negated, operands(node, operator))))
        case Binary(operator) if operator in NEGATED:
            return replace(node, operator=NEGATED[operator])
        case Ternary(_, Node() as then, otherwise):
            return replace(node, then=negated(then), otherwise=negated(otherwise))
        case Match(_, "ANY" | "NONE" as quantifier):
            return replace(node, quantifier="NONE" if quantifier == "ANY" else "ANY")
    return Unary(operator="!", operand=node, at=node.at)


def without_speculation(condition: Node) -> Node:
    """Return the condition that rows must satisfy in the end, given that of a filter or of its early copy."""
    return condition.condition if isinstance(condition, Speculative) else condition


def items_of(node: Node) -> tuple[Node, ...] | None:
    """Return the elements of an array literal without spreads."""
    return node.items if isinstance(node, Array) and not any(isinstance(one, Spread) for one in node.items) else None


def substituted(node: Node, old: Node, new: Node) -> Node:
    """Replace a variable."""
    return new if node == old else substituted_in(node, old, new)


def substituted_in(node: NodeT, old: Node, new: Node) -> NodeT:
    """Replace an expression below the root of a node."""
    return map_children(node, lambda child: substituted(child, old, new))


def bound_to(node: Node, kind: type[Current | Element], value: Node) -> Node:
    """Replace CURRENT or `Element`, except where an inner expansion gives it another meaning."""
    if isinstance(node, kind):
        return value
    changed = map_children(node, lambda child: bound_to(child, kind, value))
    if isinstance(node, Expansion):
        own = {"where": node.where, "returns": node.returns} if kind is Current else {"each": node.each}
        return replace(changed, **own)
    return replace(changed, where=node.where) if isinstance(node, Match) and kind is Current else changed


def is_ordering(node: Node) -> bool:
    """Whether a node itself tests which of two values is greater."""
    if isinstance(node, Binary | Quantified):
        return node.operator in ("<", "<=", ">", ">=")
    return isinstance(node, Call) and node.name == "IN_RANGE"
