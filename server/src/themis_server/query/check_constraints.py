"""CHECK constraints: AQL conditions on the document being written, NEW, and on the one that it replaces, OLD.

They are evaluated for every write, so their cost must be predictable. Subqueries and pattern matching are not allowed,
and only the functions listed below. Those with OLD are enforced by `gateway.transactions.transition_checks`.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from random import Random
from typing import Any, Final, cast

from themis_server.query.codegen.compiler import compile_plan
from themis_server.query.errors import QueryError
from themis_server.query.guards import constant_value
from themis_server.query.mentions import Mentions
from themis_server.query.parser import parse
from themis_server.query.planner.builder import PlanBuilder
from themis_server.query.planner.parameters import Parameters
from themis_server.query.run import Run
from themis_server.query.store import Store
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Bind,
    Call,
    Current,
    Element,
    Expansion,
    Index,
    Literal,
    Match,
    Member,
    Name,
    Node,
    Object,
    Quantified,
    Return,
    Ternary,
    Unary,
)
from themis_server.query.values.casts import to_bool
from themis_server.query.walk import children, map_children
from themis_server.schema.cost import Cost

TEXT_MAX: Final = 1000
COMPILE_US: Final = 20.0
"""Per character."""
_VALUE_US: Final = 2.0
_BYTE_US: Final = 0.03
_PAIR_US: Final = 0.5
_DEGREE_INLINE_MAX: Final = 2
_DOCUMENT: Final = "NEW"
_OLD: Final = "OLD"
_LOOPS: Final = (Expansion, Match, Quantified)
_EXPRESSIONS: Final = (
    Literal,
    Array,
    Object,
    Member,
    Attribute,
    Index,
    Unary,
    Ternary,
    Expansion,
    Match,
    Current,
    Element,
)
_SLOW_OPERATORS: Final = frozenset({"..", "LIKE", "NOT LIKE", "=~", "!~"})
_FUNCTIONS: Final = frozenset(
    {
        "ABS", "AVERAGE", "CEIL", "CHAR_LENGTH", "CONTAINS", "COUNT", "COUNT_DISTINCT", "DATE_COMPARE", "DATE_DIFF",
        "DATE_TIMESTAMP", "DATE_YEAR", "FIRST", "FLOOR", "HAS", "IS_ARRAY", "IS_BOOL", "IS_DATESTRING", "IS_NULL",
        "IS_NUMBER", "IS_OBJECT", "IS_STRING", "LAST", "LEFT", "LENGTH", "LOWER", "MAX", "MIN", "NOT_NULL", "RIGHT",
        "ROUND", "STARTS_WITH", "SUBSTRING", "SUM", "TO_BOOL", "TO_NUMBER", "TO_STRING", "TRIM", "TYPENAME", "UPPER",
    }
)  # fmt: skip

Check = Callable[[Mapping[str, Any], Mapping[str, Any] | None], bool]
"""Takes NEW and OLD."""


class InvalidCheck(ValueError):
    """The text is not a valid CHECK constraint; the message gives the reason."""


class _NoStore:
    """A placeholder store: constraints cannot read collections."""

    namespace = ""
    fragment_count = 1
    has_all_data = True


def compile_check(text: str) -> Check:
    """Compile a constraint to a predicate; raises `InvalidCheck`."""
    if len(text) > TEXT_MAX:
        raise InvalidCheck(f"a check is limited to {TEXT_MAX} characters")
    run = Run(cast(Store, _NoStore()), now_ms=0, random=Random(0), warnings_max=0)
    try:
        query = parse(f"RETURN ({text})")
        (operation,) = query.operations if len(query.operations) == 1 else (None,)
        if not isinstance(operation, Return) or operation.distinct:
            raise InvalidCheck("a check must be a single condition, such as NEW.price > 0")
        value = _validate(operation.value)
        empty: dict[str, Any] = {_DOCUMENT: {}, _OLD: {}}
        builder = PlanBuilder(Parameters(empty), run, partial(constant_value, run, {}, is_inline=False))
        program = compile_plan(builder.plan(map_children(query, lambda node: map_children(node, lambda _: value))))
        next(iter(program(run, empty)))
    except QueryError as error:
        raise InvalidCheck(error.detail) from None
    run.rejects_strings = True  # or "-5" >= 0 would hold

    def check(document: Mapping[str, Any], old: Mapping[str, Any] | None) -> bool:
        try:
            return to_bool(next(iter(program(run, {_DOCUMENT: document, _OLD: {_OLD: old}}))))
        except (QueryError, RecursionError):
            return False

    return check


def _validate(node: Node) -> Node:
    """Validate an expression and replace NEW and OLD with bind parameters; raises `InvalidCheck`."""
    if isinstance(node, Name):
        if node.name == _OLD:  # within an object, since a plan may rely on the type of a parameter
            return Attribute(Bind(name=_OLD, at=node.at), _OLD, at=node.at)
        if node.name != _DOCUMENT:
            raise InvalidCheck(f"a check can only refer to the documents {_DOCUMENT} and {_OLD}, not to {node.name}")
        return Bind(name=_DOCUMENT, at=node.at)
    if isinstance(node, Binary | Quantified):
        if node.operator in _SLOW_OPERATORS:
            raise InvalidCheck(f"a check cannot use {node.operator}; use schema keywords such as pattern or minimum")
    elif isinstance(node, Call):
        if node.name not in _FUNCTIONS:
            raise InvalidCheck(f"a check cannot call {node.name}; allowed: {', '.join(sorted(_FUNCTIONS))}")
    elif not isinstance(node, _EXPRESSIONS):
        raise InvalidCheck("a check cannot contain subqueries, bind parameters or the spread operator")
    return map_children(node, _validate)


def check_cost(text: str) -> Cost:
    """Estimate the longest time that a constraint takes (see `schema.cost`)."""
    try:
        query = parse(f"RETURN ({text})")
        (_, passes), degree = _copies_and_passes(query), _degree(query)
    except QueryError:
        return Cost()  # compiling it fails as quickly
    except RecursionError:
        return Cost(math.inf)
    fixed, per_value, per_byte = passes * (_VALUE_US + len(text) * _BYTE_US), passes * _VALUE_US, passes * _BYTE_US
    if not any([isinstance(node, _LOOPS) for node in _nodes(query)]):
        return Cost(fixed, per_value, per_byte=per_byte)
    literals = 1 + text.count(",")  # its own arrays may be looped over too
    if degree == 1:
        return Cost(fixed * literals, fixed, per_byte=per_byte)
    if degree > _DEGREE_INLINE_MAX:
        return Cost(math.inf)
    return Cost(fixed * literals**2, fixed * literals, passes * _PAIR_US, per_byte * literals, per_value_byte=per_byte)


def _degree(node: Node) -> int:
    """Return the power of the document's size that the time may grow with."""
    degree = max(map(_degree, children(node)), default=1)
    if isinstance(node, Quantified):
        return degree + (node.operator in ("IN", "NOT IN"))
    if not isinstance(node, Expansion | Match):
        return degree
    repeated = [one for part in children(node) if part is not node.of for one in _nodes(part)]
    return degree + any([isinstance(one, Name | Array) for one in repeated])


def _copies_and_passes(node: Node) -> tuple[float, float]:
    """Return how many copies of the document or the text a value may hold, and how many are read to compute it."""
    operands = list(children(node))
    counts = list(map(_copies_and_passes, operands))
    copies, passes = max(sum([one for one, _ in counts]), 1), sum([one for _, one in counts])
    if isinstance(node, _LOOPS):  # each part works on what the one before it has made
        copies = math.prod([one for one, _ in counts])
        return copies, copies * (passes + 1)
    if isinstance(node, Binary | Unary):
        return (copies, passes) if node.operator in ("&&", "||") else (1, passes + copies)
    if not isinstance(node, Call):
        return copies, passes + isinstance(node, Index) * copies
    if node.name == "TRIM" and not all([isinstance(one, Literal) for one in operands[1:]]):
        return copies, math.inf  # it takes the product of two lengths
    return 2 * copies, passes + copies  # a conversion to a string escapes each quote again


def _nodes(root: Node) -> Iterator[Node]:
    stack = [root]
    while stack:
        yield (node := stack.pop())
        stack.extend(reversed(list(children(node))))


def referenced_attributes(text: str) -> list[str]:
    """Return the attributes that a constraint refers to, in order of appearance."""
    nodes = _nodes(parse(f"RETURN ({text})"))
    return list({node.name: None for node in nodes if isinstance(node, Attribute) and isinstance(node.of, Name)})


def check_mentions(text: str) -> Mentions:
    """Return what a valid constraint mentions of NEW and OLD."""
    return Mentions(parse(f"RETURN ({text})"), (_DOCUMENT, _OLD))


def is_transition(text: str) -> bool:
    """Whether a valid constraint refers to OLD, so that it holds for changes and says nothing of a stored document."""
    return _OLD in text and any(isinstance(one, Name) and one.name == _OLD for one in _nodes(parse(f"RETURN ({text})")))


def has_loops(text: str) -> bool:
    """Whether a valid constraint has an array expansion or a quantifier."""
    return any(isinstance(node, _LOOPS) for node in _nodes(parse(f"RETURN ({text})")))
