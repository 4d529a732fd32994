"""Conditions on one document, which calls itself NEW: what a collection asks of whatever is written to it.

They are looked at with every write, between two other requests. So they may use only what takes no longer than to read
the document: no subqueries, no patterns, and functions of the list below.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from random import Random
from typing import Any, Final, cast

from themis_server.query.codegen.compiler import compiled
from themis_server.query.errors import QueryError
from themis_server.query.parser import parse
from themis_server.query.planner.builder import Builder
from themis_server.query.planner.parameters import Parameters
from themis_server.query.run import Run
from themis_server.query.store import Store
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Bind,
    Call,
    Index,
    Literal,
    Member,
    Name,
    Node,
    Object,
    Return,
    Ternary,
    Unary,
)
from themis_server.query.values.casts import to_bool
from themis_server.query.walk import children, map_children

TEXT_MAX: Final = 1000
_DOCUMENT: Final = "NEW"
_EXPRESSIONS: Final = (Literal, Array, Object, Member, Attribute, Index, Unary, Ternary)
_SLOW_OPERATORS: Final = frozenset({"..", "LIKE", "NOT LIKE", "=~", "!~"})
_FUNCTIONS: Final = frozenset(
    {
        "ABS", "AVERAGE", "CEIL", "CHAR_LENGTH", "CONTAINS", "COUNT", "COUNT_DISTINCT", "DATE_COMPARE", "DATE_DIFF",
        "DATE_TIMESTAMP", "DATE_YEAR", "FIRST", "FLOOR", "HAS", "IS_ARRAY", "IS_BOOL", "IS_DATESTRING", "IS_NULL",
        "IS_NUMBER", "IS_OBJECT", "IS_STRING", "LAST", "LEFT", "LENGTH", "LOWER", "MAX", "MIN", "NOT_NULL", "RIGHT",
        "ROUND", "STARTS_WITH", "SUBSTRING", "SUM", "TO_BOOL", "TO_NUMBER", "TO_STRING", "TRIM", "TYPENAME", "UPPER",
    }
)  # fmt: skip

Check = Callable[[Mapping[str, Any]], bool]


class InvalidCheck(ValueError):
    """The text is no condition on a document; it says why."""


class _NoStore:
    """What a program finds in place of collections: it cannot ask for any."""

    namespace = ""
    fragment_count = 1
    has_all_data = True


def compile_check(text: str) -> Check:
    """Return a condition as a function of a document; raises `InvalidCheck`."""
    if len(text) > TEXT_MAX:
        raise InvalidCheck(f"a check has at most {TEXT_MAX} characters")
    run = Run(cast(Store, _NoStore()), now_ms=0, random=Random(0), warnings_max=0)
    try:
        query = parse(f"RETURN ({text})")
        (operation,) = query.operations if len(query.operations) == 1 else (None,)
        if not isinstance(operation, Return) or operation.distinct:
            raise InvalidCheck("a check is one condition, such as NEW.price > 0")
        value = _checked(operation.value)
        builder = Builder(Parameters({_DOCUMENT: {}}), run)
        program = compiled(builder.block(map_children(query, lambda node: map_children(node, lambda _: value))))
        next(iter(program(run, {_DOCUMENT: {}})))
    except QueryError as error:
        raise InvalidCheck(error.detail) from None

    def check(document: Mapping[str, Any]) -> bool:
        try:
            return to_bool(next(iter(program(run, {_DOCUMENT: document}))))
        except (QueryError, RecursionError):
            return False

    return check


def _checked(node: Node) -> Node:
    """Return an expression in which NEW stands for the document; raises `InvalidCheck`."""
    if isinstance(node, Name):
        if node.name != _DOCUMENT:
            raise InvalidCheck(f"a check knows only {_DOCUMENT}, the document that is written, and not {node.name}")
        return Bind(name=_DOCUMENT, at=node.at)
    if isinstance(node, Binary):
        if node.operator in _SLOW_OPERATORS:
            raise InvalidCheck(f"a check cannot use {node.operator}; a schema has pattern, minimum and the like")
    elif isinstance(node, Call):
        if node.name not in _FUNCTIONS:
            raise InvalidCheck(f"a check cannot call {node.name}; it may call {', '.join(sorted(_FUNCTIONS))}")
    elif not isinstance(node, _EXPRESSIONS):
        raise InvalidCheck("a check compares values of one document: it has no queries, parameters and expansions")
    return map_children(node, _checked)


def referenced_attributes(text: str) -> list[str]:
    """Return the attributes of the document that a condition names, the first one first."""
    found: list[str] = []
    stack: list[Node] = [parse(f"RETURN ({text})")]
    while stack:
        node = stack.pop()
        if isinstance(node, Attribute) and isinstance(node.of, Name) and node.name not in found:
            found.append(node.name)
        stack.extend(reversed(list(children(node))))
    return found
