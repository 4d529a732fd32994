"""Reduces an expression to a canonical form with the same value, warnings and effects.

Constant conditions are decided, negations move to the comparisons, and of equivalent operators and functions one stays.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Mapping
from typing import Any, Final, Protocol, TypeVar

from msgspec.structs import replace

from themis_server.query.optimizer.predicates import NEGATED, NULL, binary, items_of, joined, negated, operands
from themis_server.query.planner.analysis import is_constant, is_infallible
from themis_server.query.planner.conversions import converted, split_conversion
from themis_server.query.planner.steps import Block, Parameter, Variable
from themis_server.query.store import Collection
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Call,
    Current,
    Expansion,
    Index,
    Literal,
    Match,
    Member,
    Node,
    Object,
    Quantified,
    Ternary,
    Unary,
)
from themis_server.query.values.canonical import Form, inner_form
from themis_server.query.values.casts import to_bool
from themis_server.query.walk import map_children

T = TypeVar("T", bound=Hashable)

_EXPANDED_MAX: Final = 8
"""An array or object of up to this size becomes a condition for each member."""
_NAME: Final = re.compile(r"[^\W\d][\w -]{0,255}")


class Constants(Protocol):
    """The values of expressions that depend only on literals and bind parameters."""

    def decide(self, node: Node, outcome: Callable[[Any], T]) -> T | None:
        """Return a function of a value, on which the plan may then rely; None if the value is not known."""
        ...


class Simplifier:
    """Simplifies expressions, but not the subqueries in them."""

    def __init__(self, constants: Constants | None = None, documents: Mapping[int, Collection] | None = None) -> None:
        """`documents` has the collection of each scan's variable."""
        self._constants = constants
        self._documents = documents or {}

    def condition(self, node: Node) -> Node:
        """Simplify an expression of which only the truth value matters."""
        match node:
            case Binary("&&" | "||" as operator):
                return self._connective(node, operator)
            case Unary("!", operand):
                return negated(self.condition(operand))
            case Call("TO_BOOL", (operand,)):
                return self.condition(operand)
            case Ternary(condition, None, otherwise):
                return self.condition(binary(condition, "||", otherwise))
            case Ternary(condition, Literal(True), Literal(False)):
                return self.condition(condition)
            case Ternary():
                return self._choice(node, self.condition)
        found = self.value(node)
        if isinstance(found, Unary) and found.operator == "!":
            found = negated(found.operand)
        return found if (holds := self._truth(found)) is None else Literal(holds, at=node.at)

    def _connective(self, node: Node, operator: str) -> Node:
        kept: list[Node] = []
        for one in map(self.condition, operands(node, operator)):
            if not (isinstance(one, Literal) and isinstance(one.value, bool)):
                kept += operands(one, operator)
            elif one.value is (operator == "||"):
                return one if all(map(is_infallible, kept)) else joined(operator, [*kept, one])
        return node if kept == operands(node, operator) else joined(operator, kept)

    def _choice(self, node: Ternary, simplify: Callable[[Node], Node]) -> Node:
        assert node.then is not None
        match self.condition(node.condition):
            case Literal(bool() as holds):
                return simplify(node.then if holds else node.otherwise)
            case condition:
                return replace(node, condition=condition, then=simplify(node.then), otherwise=simplify(node.otherwise))

    def value(self, node: Node) -> Node:
        """Simplify any expression."""
        match node:
            case Block() | Variable() | Literal() | Parameter():
                return node
            case Ternary(_, Node()) if not is_constant(node):
                return self._choice(node, self.value)
            case Unary("!", operand) if not is_constant(operand):
                return _boolean_negation(self.condition(operand))
            case Match(of, where=Node() as where) | Expansion(of, where=Node() as where):
                return self._reduced(replace(node, of=self.value(of), where=self.condition(where)))
        return self._reduced(map_children(node, self.value))

    def _reduced(self, node: Node) -> Node:
        """Simplify the root of an expression whose operands are simplified."""
        match node:
            case Index(of, key) if isinstance(key, Literal) or self._has_few_attributes(of):
                return node if (name := self._decide(key, _name)) is None else Attribute(of, name, at=node.at)
            case Call():
                return self._call(node)
            case Ternary(first, None, other) | Binary("||", first, other) if not is_constant(other):
                return node if (holds := self._truth(first)) is None else first if holds else other
            case Binary("==", Array(ones), Array(others)) if len(ones) == len(others) <= _EXPANDED_MAX:
                if is_infallible(node):
                    return joined("&&", [binary(one, "==", other) for one, other in zip(ones, others, strict=True)])
            case Binary("==" | "!=" as operator, left, right):
                for test, other in ((left, right), (right, left)):
                    if _is_boolean(test) and (wanted := self._decide(other, _boolean)) is not None:
                        return test if wanted is (operator == "==") else _boolean_negation(test)
            case Binary("IN", left, right) if (items := items_of(right)) and len(items) == 1:
                return replace(node, operator="==", right=items[0])
            case Quantified():
                return self._quantified(node)
            case Match(of, "ALL", None, None, Binary("IN", Current(), other)) if _is_array(of) and is_path(other):
                return self._reduced(Quantified("ALL", None, "IN", of, other, at=node.at))
        return node

    def _call(self, node: Call) -> Node:
        match node.name, node.arguments:
            case "IS_NULL", (value,):
                return binary(value, "==", NULL)
            case "IS_ARRAY", (Attribute(Variable(number), name),) if number in self._documents:
                return Literal(False, at=node.at) if name in self._documents[number].scalars else node
            case "LIKE" | "REGEX_TEST", (text, pattern, *flag) if not flag or self._truth(flag[0]) is False:
                return binary(text, "LIKE" if node.name == "LIKE" else "=~", pattern)
            case "POSITION", (array, value) if _is_array(array):
                return binary(value, "IN", array)
            case "NOT_NULL", (first, other) if not is_constant(other) and is_infallible(other):
                return (
                    node if (is_null := self._truth(binary(first, "==", NULL))) is None else other if is_null else first
                )
            case "MATCHES", (document, example):
                return self._matches(*split_conversion(document), split_conversion(example)[0]) or node
        return node

    def _matches(self, document: Node, form: Form, example: Node) -> Node | None:
        if not isinstance(document, Variable) or document.id not in self._documents:
            return None
        conditions = []
        for name, value in (self._members(example) or {}).items():
            inner = inner_form(form, name)
            conditions.append(binary(converted(Attribute(document, name), inner), "==", converted(value, inner)))
        return joined("&&", conditions) if conditions else None

    def _members(self, example: Node) -> Mapping[str, Node] | None:
        if (members := members_of(example)) is not None:
            return members if is_infallible(example) and _names(members) else None
        return {name: Attribute(example, name) for name in self._decide(example, _names) or ()}

    def _quantified(self, node: Quantified) -> Node:
        left, right = node.left, node.right
        match node.quantifier, node.operator:
            case "ANY", "==" if is_infallible(left) or is_infallible(right):
                return binary(right, "IN", left)
            case ("NONE", "==") | ("ALL", "!=") if _is_array(left) and is_infallible(right):
                return binary(right, "NOT IN", left)
            case "ALL", "IN" if is_infallible(left) and _is_stored_array(right):
                items = items_of(left)
                if items is None and (length := self._decide(left, _length)) is not None:
                    items = tuple([Index(left, Literal(at)) for at in range(length)])
                if items is not None and len(items) <= _EXPANDED_MAX:
                    return joined("&&", [binary(item, "IN", right) for item in items])
        return node

    def _has_few_attributes(self, node: Node) -> bool:
        """Whether a value is a document or has indexed attributes. Others may be maps, with a plan for every key."""
        path = ""
        while isinstance(node, Attribute):
            path, node = f"{node.name}.{path}", node.of
        if not isinstance(node, Variable) or (collection := self._documents.get(node.id)) is None:
            return False
        return not path or any(field.startswith(path) for index in collection.indexes for field in index.fields)

    def _truth(self, node: Node) -> bool | None:
        match node:
            case Binary("==" | "!=" as operator, Parameter(kind=kind), Literal(None)):
                return (kind == "NoneType") is (operator == "==")  # plans are cached by type, so this needs no guard
        return self._decide(node, to_bool)

    def _decide(self, node: Node, outcome: Callable[[Any], T]) -> T | None:
        if isinstance(node, Literal) and not isinstance(node.value, float):  # a float may be too large, and warn
            return outcome(node.value)
        return None if self._constants is None else self._constants.decide(node, outcome)


def is_path(node: Node) -> bool:
    """Whether an expression is a variable, parameter or literal, or a nested attribute of one."""
    while isinstance(node, Attribute):
        node = node.of
    return isinstance(node, Variable | Parameter | Literal)


def members_of(node: Node) -> dict[str, Node] | None:
    """Return the members of an object literal, if all names are fixed."""
    if not isinstance(node, Object):
        return None
    found = {}
    for member in node.members:
        match member:
            case Member(Literal(str() as name), value):
                found[name] = value
            case _:
                return None
    return found


def _is_boolean(node: Node) -> bool:
    match node:
        case Binary("&&" | "||", left, right):
            return _is_boolean(right) and _is_boolean(left)
        case Binary(operator):
            return operator in NEGATED
        case Unary("!") | Quantified() | Match() | Call("IN_RANGE"):
            return True
    return False


def _boolean_negation(node: Node) -> Node:
    return found if _is_boolean(found := negated(node)) else Unary("!", node, at=node.at)


def _is_array(node: Node) -> bool:
    if isinstance(node, Call) and node.name in ("CANONICAL", "REFERENCE") and is_infallible(node):
        return _is_array(node.arguments[0])
    return isinstance(node, Array | Expansion) or (isinstance(node, Parameter) and node.kind == "list")


def _is_stored_array(node: Node) -> bool:
    if isinstance(node, Expansion):
        return (
            not (node.where or node.returns or node.count)
            and isinstance(node.each, Attribute | None)
            and is_path(node.of)
        )
    return isinstance(node, Attribute) and is_path(node)


def _name(value: Any) -> str | None:
    """Return a subscript that is equivalent to an attribute access. A number would also index an array."""
    return value if isinstance(value, str) and _NAME.fullmatch(value) else None


def _names(value: Any) -> tuple[str, ...] | None:
    is_small = isinstance(value, dict) and len(value) <= _EXPANDED_MAX
    return tuple(sorted(value)) if is_small and all(map(_name, value)) else None


def _boolean(value: Any) -> bool | None:
    return value if isinstance(value, bool) else None


def _length(value: Any) -> int | None:
    return len(value) if isinstance(value, list) and len(value) <= _EXPANDED_MAX else None
