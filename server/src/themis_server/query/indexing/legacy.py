"""Evaluates the expressions of an index as release 0.7 did, where the results differ (see `Index.is_legacy`).

Writes must go on computing the entries of a legacy index that way. Otherwise its replicas could disagree, and a write
would not find the entries that it must delete. Likewise, an index without `checks_days` keeps the date functions of
release 0.8.
"""

from __future__ import annotations

import math
import operator
from collections.abc import Callable, Iterable
from fractions import Fraction
from functools import lru_cache, partial
from typing import Any, Final

from themis_server.indexes.secondary.entries import Index, parse_field
from themis_server.indexes.secondary.key_encoding import is_exact_scalar
from themis_server.query.expressions import operators
from themis_server.query.functions import control, date_arithmetic
from themis_server.query.indexing.expressions import parse_expression
from themis_server.query.run import Run
from themis_server.query.tree import MIRRORED, Array, Binary, Call, Literal, Node, Unary
from themis_server.query.values.arrays import index_of
from themis_server.query.values.calendar import parse_date_string
from themis_server.query.values.casts import narrowed, to_bool, to_number, to_string
from themis_server.query.values.numbers import finite
from themis_server.query.values.order import compare, sort_key
from themis_server.query.walk import children, nodes
from themis_server.storage import exact_json
from themis_server.storage.time_keys import key_bounds

_NO_FRACTION_FROM: Final = 2.0**53
_YEAR_MS: Final = 31_556_952_000
_MEAN_LENGTHS: Final = dict.fromkeys(("y", "year", "years"), _YEAR_MS) | dict.fromkeys(
    ("m", "month", "months"), _YEAR_MS // 12
)
_QUARTERS: Final = ("q", "quarter", "quarters")
_WEEKS: Final = ("w", "week", "weeks")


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


def _as_text(value: Any) -> Any:
    """Return a value whose strings are in the same order, but are no times."""
    if value.__class__ is list:
        return list(map(_as_text, value))
    if value.__class__ is dict:
        return {name: _as_text(member) for name, member in value.items()}
    return f" {value}" if value.__class__ is str else value


def _compare(holds: Callable[[int, int], bool], _run: Run, left: Any, right: Any) -> bool:
    return holds(compare(_as_text(left), _as_text(right)), 0)


def _is_in(_run: Run, value: Any, array: Any) -> bool:
    return array.__class__ is list and index_of(_as_text(array), _as_text(value)) >= 0


def _extreme(choose: Callable[..., Any], _run: Run, array: Any) -> Any:
    values = [one for one in array if one is not None] if array.__class__ is list else []
    return choose(values, key=lambda one: sort_key(_as_text(one)), default=None)


def _date_diff(run: Run, date1: Any, date2: Any, unit: Any, as_float: Any = False) -> Any:
    if (name := to_string(unit).lower()) not in _MEAN_LENGTHS:
        return None if name in _QUARTERS else date_arithmetic.date_diff(run, date1, date2, unit, as_float)
    if (milliseconds := date_arithmetic.date_diff(run, date1, date2, "f", as_float)) is None:
        return None
    units = milliseconds / _MEAN_LENGTHS[name]
    return units if as_float.__class__ is not str and to_bool(as_float) else math.trunc(units)


def _date_trunc(run: Run, date: Any, unit: Any) -> Any:
    return None if to_string(unit).lower() in _WEEKS + _QUARTERS else date_arithmetic.date_trunc(run, date, unit)


OPERATORS: Final[dict[str, Callable[..., Any]]] = {
    "+": partial(_calculate, operator.add),
    "-": partial(_calculate, operator.sub),
    "*": partial(_calculate, operator.mul),
    "%": _modulo,
    "<": partial(_compare, operator.lt),
    "<=": partial(_compare, operator.le),
    ">": partial(_compare, operator.gt),
    ">=": partial(_compare, operator.ge),
    "==": partial(_compare, operator.eq),
    "!=": partial(_compare, operator.ne),
    "IN": _is_in,
    "NOT IN": lambda *arguments: not _is_in(*arguments),
}
"""The binary ones."""
FUNCTIONS: Final[dict[str, Callable[..., Any]]] = {
    "CEIL": partial(_to_integer, math.ceil),
    "DATE_DIFF": _date_diff,
    "DATE_TRUNC": _date_trunc,
    "FLOOR": partial(_to_integer, math.floor),
    "IN_RANGE": lambda run, *arguments: control.in_range(run, *map(_as_text, arguments[:3]), *arguments[3:]),
    "MAX": partial(_extreme, max),
    "MIN": partial(_extreme, min),
    "ROUND": partial(_to_integer, _half_up),
    "SUM": _sum,
}
_COMPARISONS: Final = frozenset({*MIRRORED, "IN", "NOT IN"})
_SEE_DIGITS: Final = frozenset({"ABS", "TO_NUMBER", "TO_STRING"})
"""The other functions that are meant for numbers, and give another result for a `LongDecimal`."""


def function_of(node: Node, current: Callable[..., Any]) -> Callable[..., Any]:
    """Return what implements a call or an operator, given today's implementation."""
    call = current
    if isinstance(node, Call):
        call = FUNCTIONS.get(node.name, current)
    elif isinstance(node, Binary):
        call = OPERATORS.get(node.operator, current)
    return lambda *arguments: as_doubles(call(*arguments))


def carrying_days(name: str, call: Callable[..., Any]) -> Callable[..., Any]:
    """Return a date function for which 31 February is in March."""
    count = 2 if name == "DATE_DIFF" else 1

    def carrying(run: Run, *arguments: Any) -> Any:
        dates, rest = arguments[:count], arguments[count:]
        if name in ("DATE_ISO8601", "DATE_TIMESTAMP") and any([one is not None for one in rest]):
            return call(run, *arguments)  # the first is a year
        moments = [parse_date_string(one, carries_days=True) if one.__class__ is str else one for one in dates]
        return call(run, *moments, *rest)

    return carrying


def is_date_call(node: Node) -> bool:
    """Whether a node calls a date function."""
    return isinstance(node, Call) and node.name.startswith("DATE_")


def carries_days(index: Index) -> bool:
    """Whether an index has date functions for which 31 February is in March."""
    return bool(index.inputs) and not index.checks_days and any(map(is_date_call, _nodes_of(index.fields, index.where)))


def readable(indexes: Iterable[Index]) -> list[Index]:
    """Return the indexes that a query may read."""
    return [index for index in indexes if not (index.inputs and is_outdated(index))]


@lru_cache(1024)
def is_outdated(index: Index) -> bool:
    """Whether an index may lack entries that a query computes."""
    if carries_days(index):
        return True
    if not index.is_legacy:
        return False
    may_omit = bool(index.where) and _may_omit(parse_expression(index.where))
    return may_omit or any(map(_has_changed, _nodes_of(index.fields, "")))


def may_have_surplus(index: Index) -> bool:
    """Whether a partial index may have documents that fail its predicate."""
    return index.is_legacy and any(map(_has_changed, _nodes_of((), index.where)))


def _may_omit(predicate: Node) -> bool:
    """Rounding keeps a number on its side of a bound, or puts it on the bound."""
    match predicate:
        case Binary("&&" | "||"):
            return any(map(_may_omit, children(predicate)))
        case Binary("==" | "<=" | ">=", subject, Literal(int() | float() as bound)) if is_exact_scalar(bound):
            predicate = subject
    return any(map(_has_changed, nodes(predicate)))


def _nodes_of(fields: Iterable[str], where: str) -> list[Node]:
    texts = filter(None, [where, *[parse_field(field).expression for field in fields]])
    return [node for text in texts for node in nodes(parse_expression(text))]


def _is_new(node: Node) -> bool:
    match node:
        case Call("DATE_TRUNC", (_, Literal(unit))):
            return to_string(unit).lower() in _WEEKS + _QUARTERS
        case Call("DATE_DIFF", (_, _, Literal(unit), *_)):
            return to_string(unit).lower() in _QUARTERS
    return isinstance(node, Call) and node.name == "ROUND" and len(node.arguments) > 1


def _has_changed(node: Node) -> bool:
    match node:
        case Call("DATE_DIFF", (_, _, Literal(unit), *_)):
            return to_string(unit).lower() in (*_MEAN_LENGTHS, *_QUARTERS)
        case Call("DATE_TRUNC"):
            return _is_new(node)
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
    if not isinstance(operand, Literal):
        return False
    if (value := operand.value).__class__ in (int, float):
        return not value  # nothing is rounded to 0
    return not isinstance(value, str) or key_bounds(value) == (value, value)
