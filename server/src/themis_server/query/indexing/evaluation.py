"""Evaluates index expressions with the functions and operators of queries, on any thread."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import lru_cache, partial
from operator import methodcaller
from typing import Any, Final, TypeAlias, cast

from themis_server.query.errors import Number, QueryError
from themis_server.query.expressions import operators
from themis_server.query.expressions.access import attribute, member
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.indexing import legacy
from themis_server.query.indexing.expressions import parse_expression
from themis_server.query.planner.time_casts import with_all_time_casts
from themis_server.query.run import Run
from themis_server.query.tree import Array, Attribute, Binary, Call, Index, Literal, Name, Node, Ternary, Unary
from themis_server.query.values.arrays import index_of
from themis_server.query.values.casts import to_bool
from themis_server.query.values.order import equal
from themis_server.query.walk import children
from themis_server.storage import exact_json

Evaluator: TypeAlias = Callable[[Mapping[str, Any]], Any]
"""Returns the value of an expression, given the values of its names."""


class _SilentRun:
    """Takes the place of a `Run`. It has no clock, randomness or store, and nobody to warn."""

    checks_encodings: Final = False
    rejects_strings: Final = False
    orders_by_value: Final = False
    mismatch: object = None
    """Comparisons set it; no index entry depends on it."""

    def warn(self, _number: Number, _detail: str) -> None:
        """Return null, the value of an expression that warns."""

    def shared(self, _key: object, _warn: Callable[[], None]) -> None:
        """Skip a warning that is given once for each query."""


_RUN: Final = cast(Run, _SilentRun())
_UNARY: Final[dict[str, Callable[..., Any]]] = {
    "!": lambda _, value: not to_bool(value),
    "-": operators.negative,
    "+": operators.positive,
}
_BINARY: Final[dict[str, Callable[..., Any]]] = {
    "+": operators.add,
    "-": operators.subtract,
    "*": operators.multiply,
    "/": operators.divide,
    "%": operators.modulo,
    "<": operators.less,
    "<=": operators.less_equal,
    ">": operators.greater,
    ">=": operators.greater_equal,
    "==": lambda _, left, right: equal(left, right),
    "!=": lambda _, left, right: not equal(left, right),
    # `operators.is_in` has a cache, which threads cannot share.
    "IN": lambda _, value, array: array.__class__ is list and index_of(array, value) >= 0,
    "NOT IN": lambda _, value, array: array.__class__ is not list or index_of(array, value) < 0,
}


@lru_cache(4096)
def evaluator_of(text: str, is_legacy: bool = False, checks_days: bool = True) -> Evaluator:
    """Compile an expression of an index. A committed write cannot fail, so where a query would, the value is null."""
    tree = parse_expression(text)
    evaluate = compile_tree(tree if is_legacy else with_all_time_casts(tree)[0], is_legacy, checks_days)

    def value_or_null(document: Mapping[str, Any]) -> Any:
        try:
            return evaluate(document)
        except QueryError:
            return None

    return value_or_null


def compile_tree(node: Node, is_legacy: bool = False, checks_days: bool = True) -> Evaluator:
    """Compile a valid tree. The result raises `QueryError` where a query would. See `Index` for the formats."""
    operands = [compile_tree(child, is_legacy, checks_days) for child in children(node)]
    match node, operands:
        case Literal(value), _:
            constant = exact_json.rounded(value) if is_legacy else value
            return lambda _: constant
        case Name(name), _ if is_legacy:
            return lambda names: legacy.as_doubles(names.get(name))
        case Name(name), _:
            return methodcaller("get", name)
        case Attribute(name=name), [of]:
            return lambda names: attribute(of(names), name)
        case Index(), [of, key]:
            return lambda names: member(of(names), key(names))
        case Array(), _:
            return lambda names: [item(names) for item in operands]
        case Binary("&&"), [left, right]:
            return lambda names: right(names) if to_bool(first := left(names)) else first
        case Binary("||") | Ternary(), [left, right]:
            return lambda names: first if to_bool(first := left(names)) else right(names)
        case Ternary(), [condition, then, otherwise]:
            return lambda names: then(names) if to_bool(condition(names)) else otherwise(names)
    call = _function(node)
    if is_legacy:
        call = legacy.function_of(node, call)
    if isinstance(node, Call) and legacy.is_date_call(node) and (is_legacy or not checks_days):
        call = legacy.carrying_days(node.name, call)
    return lambda names: call(_RUN, *[operand(names) for operand in operands])


def operation_of(node: Node) -> Callable[..., Any]:
    """Return what computes a node from the values of all its children."""
    match node:
        case Attribute(name=name):
            return lambda of: attribute(of, name)
        case Index():
            return member
        case Array():
            return lambda *items: list(items)
        case Ternary():
            return lambda first, otherwise: first if to_bool(first) else otherwise
    return partial(_function(node), _RUN)


def _function(node: Node) -> Callable[..., Any]:
    if isinstance(node, Call):
        return FUNCTIONS[node.name].call
    assert isinstance(node, Unary | Binary)
    return (_UNARY if isinstance(node, Unary) else _BINARY)[node.operator]
