"""Operators for any two values. What has no result becomes null with a warning."""

from __future__ import annotations

import math
from collections import OrderedDict
from collections.abc import Callable
from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.numeric_strings import check_ordering
from themis_server.query.functions.matching import like, regex_test
from themis_server.query.run import Run
from themis_server.query.values.arrays import MEMBERS_MAX, NUMBERS, key_of, span, span_size
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN, narrowed, to_number, to_string
from themis_server.query.values.numbers import finite
from themis_server.query.values.order import compare, equal

_NUMBERS: Final[Any] = NUMBERS
"""Without its type, by which mypy would take every value for an object whose class is looked up in it."""
_LEAST: Final = INTEGER_MIN
_MOST: Final = INTEGER_MAX
_EXACT: Final = 1 << 53
"""From here on floats lack some integers."""
_MANY: Final = 16
_LATELY_MAX: Final = 8


# A result of two numbers that is this small needs no further look, and almost all are.


def add(run: Run, left: Any, right: Any) -> Any:
    """`left + right`: texts are joined, all else is added as numbers."""
    if left.__class__ in _NUMBERS and right.__class__ in _NUMBERS and _LEAST <= (made := left + right) <= _MOST:
        return made
    if left.__class__ is str or right.__class__ is str:
        return to_string(left) + to_string(right)
    return finite(run, to_number(left) + to_number(right), "+")


def subtract(run: Run, left: Any, right: Any) -> Any:
    """`left - right`."""
    if left.__class__ in _NUMBERS and right.__class__ in _NUMBERS and _LEAST <= (made := left - right) <= _MOST:
        return made
    return finite(run, to_number(left) - to_number(right), "-")


def multiply(run: Run, left: Any, right: Any) -> Any:
    """`left * right`."""
    if left.__class__ in _NUMBERS and right.__class__ in _NUMBERS and _LEAST <= (made := left * right) <= _MOST:
        return made
    return finite(run, to_number(left) * to_number(right), "*")


def divide(run: Run, left: Any, right: Any) -> Any:
    """`left / right`, never rounded to an integer."""
    if (
        left.__class__ in _NUMBERS
        and right.__class__ in _NUMBERS
        and right
        and -_EXACT < (made := left / right) < _EXACT
    ):
        return int(made) if made.is_integer() else made
    divisor = to_number(right)
    if not divisor:
        return run.warn(Number.DIVISION_BY_ZERO, "division by zero")
    dividend = to_number(left)
    is_whole = dividend.__class__ is int and divisor.__class__ is int and not dividend % divisor
    result = finite(run, dividend // divisor if is_whole else dividend / divisor, "/")
    return narrowed(result) if result.__class__ is float else result


def modulo(run: Run, left: Any, right: Any) -> Any:
    """`left % right`, with the sign of `left`."""
    dividend, divisor = to_number(left), to_number(right)
    if not divisor:
        return run.warn(Number.DIVISION_BY_ZERO, "division by zero")
    if dividend.__class__ is int and divisor.__class__ is int:
        rest = abs(dividend) % abs(divisor)
        return -rest if dividend < 0 else rest
    return narrowed(math.fmod(dividend, divisor))


def negative(run: Run, value: Any) -> Any:
    """`-value`."""
    return finite(run, -to_number(value), "-")


def positive(run: Run, value: Any) -> Any:
    """`+value`: the number that it is."""
    return to_number(value)


def too_large(run: Run) -> Any:
    """Return what stands for a literal number that no float holds: null, with a warning."""
    return run.warn(Number.NUMBER_OUT_OF_RANGE, "a number in the text is too large")


def span_array(run: Run, low: Any, high: Any) -> list[int]:
    """`low..high` as an array."""
    if span_size(low, high) > MEMBERS_MAX:
        shown = "..".join([to_string(to_number(end)) for end in (low, high)])
        raise QueryError(Number.RESOURCE_LIMIT, f"{shown} has more than {MEMBERS_MAX:,} members, the most of an array")
    return list(span(low, high))


def less(run: Run, left: Any, right: Any) -> bool:
    """`left < right`."""
    check_ordering(run, left, right)
    return compare(left, right) < 0


def less_equal(run: Run, left: Any, right: Any) -> bool:
    """`left <= right`."""
    check_ordering(run, left, right)
    return compare(left, right) <= 0


def greater(run: Run, left: Any, right: Any) -> bool:
    """`left > right`."""
    check_ordering(run, left, right)
    return compare(left, right) > 0


def greater_equal(run: Run, left: Any, right: Any) -> bool:
    """`left >= right`."""
    check_ordering(run, left, right)
    return compare(left, right) >= 0


def unequal(left: Any, right: Any) -> bool:
    """`left != right`."""
    return not equal(left, right)


def within(value: Any, array: Any) -> bool:
    """`value IN array`: false if that is none."""
    if array.__class__ is not list:
        return False
    if len(array) > _MANY and (members := _members_of(array)) is not None:
        return value in members
    # Python takes True for 1 and False for 0; else it compares texts and numbers as AQL does, and much faster.
    if value.__class__ is str or (value.__class__ in (int, float) and value not in (0, 1)):
        return value in array
    return any(equal(value, member) for member in array)


def _members_of(array: list[Any]) -> Members | None:
    """Return an array as a set, if it was asked for a moment ago: most likely it is the same for all rows."""
    known = _lately.get(id(array))
    if known is None or known.array is not array:
        _lately[id(array)] = _Lately(array)
        if len(_lately) > _LATELY_MAX:
            _lately.popitem(last=False)
        return None
    if known.members is None:
        known.members = Members(array)
    _lately.move_to_end(id(array))
    return known.members


def not_within(value: Any, array: Any) -> bool:
    """`value NOT IN array`."""
    return not within(value, array)


def is_like(run: Run, text: Any, pattern: Any) -> bool:
    """`text LIKE pattern`."""
    return bool(like(run, text, pattern))


def is_not_like(run: Run, text: Any, pattern: Any) -> bool:
    """`text NOT LIKE pattern`."""
    return not like(run, text, pattern)


def is_matched(run: Run, text: Any, expression: Any) -> bool:
    """`text =~ expression`."""
    return bool(regex_test(run, text, expression))


def is_not_matched(run: Run, text: Any, expression: Any) -> bool:
    """`text !~ expression`."""
    return not regex_test(run, text, expression)


class Members:
    """A constant array that is looked into again and again: as a set."""

    __slots__ = ("_keys",)

    def __init__(self, array: list[Any]) -> None:
        self._keys = frozenset([key_of(member) for member in array])

    def __contains__(self, value: Any) -> bool:
        return (value if value.__class__ is str else key_of(value)) in self._keys


class _Lately:
    __slots__ = ("array", "members")

    def __init__(self, array: list[Any]) -> None:
        self.array = array
        self.members: Members | None = None


_lately: Final[OrderedDict[int, _Lately]] = OrderedDict()
"""The arrays that something was looked for in, the latest last."""


Comparison = Callable[[Any, Any], bool]


def quantified(quantifier: str, count: Any, left: Any, right: Any, holds: Comparison) -> bool:
    """`left ALL|ANY|NONE|AT LEAST (count) operator right`: false if the left side is no array."""
    if left.__class__ is not list:
        return False
    if quantifier == "ALL":
        return all(holds(member, right) for member in left)
    if quantifier == "ANY":
        return any(holds(member, right) for member in left)
    if quantifier == "NONE":
        return not any(holds(member, right) for member in left)
    return sum([holds(member, right) for member in left]) >= to_number(count)


def matches(quantifier: str, low: Any, high: Any, found: int, members: int) -> bool:
    """Whether so many members of an array meeting a condition are enough for `array[? quantifier FILTER ...]`."""
    if quantifier == "ALL":
        return found == members
    if quantifier == "ANY":
        return found > 0
    if quantifier == "NONE":
        return found == 0
    least = to_number(low)
    return found >= least if quantifier == "AT LEAST" else least <= found <= to_number(high)
