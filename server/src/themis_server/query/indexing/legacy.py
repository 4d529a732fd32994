"""The results that release 0.7 gave the expressions of an index, where today's differ (see `Index.is_legacy`).

A legacy index goes on being written with them, so that its replicas agree and obsolete entries are found.
"""

from __future__ import annotations

import math
import operator
from collections.abc import Callable, Iterable
from fractions import Fraction
from functools import lru_cache, partial
from typing import Any, Final

from themis_server.indexes.secondary.entries import Index, parse_field
from themis_server.query.expressions import operators
from themis_server.query.indexing.expressions import parse_expression
from themis_server.query.run import Run
from themis_server.query.tree import MIRRORED, Array, Binary, Call, Literal, Node, Unary
from themis_server.query.values.casts import narrowed, to_number, to_string
from themis_server.query.values.numbers import finite
from themis_server.query.walk import children, nodes
from themis_server.storage import exact_json

_NO_FRACTION_FROM: Final = 2.0**53


def as_doubles(value: Any) -> Any:
    """Return a value whose fractions are doubles."""
    return exact_json.rounded(value) if value.__class__ in (float, list, dict) else value


def _number(value: Any) -> Any:
    return as_doubles(to_number(value))


def _calculate(apply: Callable[[Any, Any], Any], run: Run, left: Any, right: Any) -> Any:
    if apply is operator.add and (left.__class__ is str or right.__class__ is str):
        return to_string(left) + to_string(right)
    return finite(run, apply(_number(left), _number(right)), "")


def _modulo(run: Run, left: Any, right: Any) -> Any:
    dividend, divisor = _number(left), _number(right)
    if divisor and float in (dividend.__class__, divisor.__class__):
        return narrowed(math.fmod(dividend, divisor))
    return operators.modulo(run, dividend, divisor)


def _to_integer(convert: Callable[[float], int], _run: Run, value: Any) -> Any:
    number = _number(value)
    return convert(number) if -_NO_FRACTION_FROM < number < _NO_FRACTION_FROM else number


def _half_up(number: float) -> int:
    return (below := math.floor(number)) + (number - below >= 0.5)


def _sum(run: Run, array: Any) -> Any:
    numbers = [one for one in array if one is not None] if array.__class__ is list else None
    if numbers is None or not all([one.__class__ in (int, float) for one in numbers]):
        return None
    if not (fractions := sum([Fraction(one) for one in numbers if one.__class__ is float])):
        return finite(run, sum([one for one in numbers if one.__class__ is int]), "")
    try:
        return float(fractions + sum([one for one in numbers if one.__class__ is int]))
    except OverflowError:
        return None


OPERATORS: Final[dict[str, Callable[..., Any]]] = {
    "+": partial(_calculate, operator.add),
    "-": partial(_calculate, operator.sub),
    "*": partial(_calculate, operator.mul),
    "%": _modulo,
}
"""The binary ones."""
FUNCTIONS: Final[dict[str, Callable[..., Any]]] = {
    "CEIL": partial(_to_integer, math.ceil),
    "FLOOR": partial(_to_integer, math.floor),
    "ROUND": partial(_to_integer, _half_up),
    "SUM": _sum,
}
_COMPARISONS: Final = frozenset({*MIRRORED, "IN", "NOT IN"})
_SEE_DIGITS: Final = frozenset({"ABS", "IN_RANGE", "MAX", "MIN", "TO_NUMBER", "TO_STRING"})
"""The other functions that are meant for numbers, and give another result for a `LongDecimal`."""


def function_of(node: Node, current: Callable[..., Any]) -> Callable[..., Any]:
    """Return what implements a call or an operator, given today's implementation."""
    call = current
    if isinstance(node, Call):
        call = FUNCTIONS.get(node.name, current)
    elif isinstance(node, Binary):
        call = OPERATORS.get(node.operator, current)
    return lambda *arguments: as_doubles(call(*arguments))


def readable(indexes: Iterable[Index]) -> list[Index]:
    """Return the indexes that a query may read."""
    return [index for index in indexes if not (index.inputs and is_outdated(index))]


@lru_cache(1024)
def is_outdated(index: Index) -> bool:
    """Whether an index may have entries that differ from what a query computes."""
    texts = filter(None, [index.where, *[parse_field(field).expression for field in index.fields]])
    return index.is_legacy and any([_has_changed(node) for text in texts for node in nodes(parse_expression(text))])


def _has_changed(node: Node) -> bool:
    match node:
        case Call(name):
            return name in FUNCTIONS or name in _SEE_DIGITS
        case Binary(symbol) if symbol in _COMPARISONS:
            return not any(map(_is_unaffected, children(node)))
        case Binary(symbol):
            return symbol in OPERATORS
        case Unary(symbol):
            return symbol != "!"
    return False


def _is_unaffected(operand: Node) -> bool:
    """Whether comparisons with an operand have the same results as ever."""
    if isinstance(operand, Array):
        return all(map(_is_unaffected, operand.items))
    return isinstance(operand, Literal) and operand.value.__class__ not in (int, float)
