"""AQL operators for operands of any type. An undefined result is null, with a warning."""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Callable
from typing import Any, Final

from themis_server.query.comparisons.numeric_strings import check_ordering, compare_operands
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.matching import like, regex_test
from themis_server.query.run import Run
from themis_server.query.values.arrays import MEMBERS_MAX, NUMBERS, key_of, span, span_size
from themis_server.query.values.casts import narrowed, to_number, to_string
from themis_server.query.values.decimals import whole_number
from themis_server.query.values.numbers import ARITHMETIC, calculate, finite
from themis_server.query.values.order import equal
from themis_server.query.values.times import milliseconds_of
from themis_server.storage.exact_json import exact_operator
from themis_server.storage.time_keys import is_time, time_key

_NUMBERS: Final[Any] = NUMBERS
"""Typed as Any, because mypy would otherwise narrow each tested value to `object`."""
_EXACT: Final = 1 << 53
"""From here on, floats cannot represent every integer."""
_LINEAR_SEARCH_MAX: Final = 16
_LINEAR_SEARCHES_MAX: Final = 8
"""Building a set costs about as much as this many searches of the array."""
_RECENT_ARRAYS_MAX: Final = 8


def _add(run: Run, left: Any, right: Any) -> Any:
    if left.__class__ is str or right.__class__ is str:
        return to_string(left) + to_string(right)
    return finite(run, calculate(ARITHMETIC.add, to_number(left), to_number(right)), "+")


def _subtract(run: Run, left: Any, right: Any) -> Any:
    """A time counts as its milliseconds since 1970."""
    left, right = [milliseconds_of(one) if is_time(one) else one for one in (left, right)]
    return finite(run, calculate(ARITHMETIC.subtract, to_number(left), to_number(right)), "-")


def _multiply(run: Run, left: Any, right: Any) -> Any:
    return finite(run, calculate(ARITHMETIC.multiply, to_number(left), to_number(right)), "*")


add: Final = exact_operator("+", _add)
"""`left + right`: concatenation if either is a string, else the exact sum."""
subtract: Final = exact_operator("-", _subtract)
multiply: Final = exact_operator("*", _multiply)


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
        rest: Any = abs(dividend) % abs(divisor)
        return -rest if dividend < 0 else rest
    return narrowed(rest) if (rest := calculate(ARITHMETIC.remainder, dividend, divisor)).__class__ is float else rest


def negative(run: Run, value: Any) -> Any:
    """`-value`."""
    negated: Any = -to_number(value)
    return whole_number(negated) if negated.__class__ is int else negated


def positive(run: Run, value: Any) -> Any:
    """`+value`: the value cast to a number."""
    return to_number(value)


def too_large(run: Run) -> Any:
    """Evaluate a numeric literal beyond the float range: null, with a warning."""
    return run.warn(Number.NUMBER_OUT_OF_RANGE, "a numeric literal is too large")


def span_array(run: Run, low: Any, high: Any) -> list[int]:
    """`low..high` as an array."""
    if span_size(low, high) > MEMBERS_MAX:
        shown = "..".join([to_string(to_number(end)) for end in (low, high)])
        raise QueryError(
            Number.RESOURCE_LIMIT, f"the range {shown} exceeds the array limit of {MEMBERS_MAX:,} elements"
        )
    return list(span(low, high))


def less(run: Run, left: Any, right: Any) -> bool:
    """`left < right`."""
    check_ordering(run, left, right)
    return compare_operands(run, left, right) < 0


def less_equal(run: Run, left: Any, right: Any) -> bool:
    """`left <= right`."""
    check_ordering(run, left, right)
    return compare_operands(run, left, right) <= 0


def greater(run: Run, left: Any, right: Any) -> bool:
    """`left > right`."""
    check_ordering(run, left, right)
    return compare_operands(run, left, right) > 0


def greater_equal(run: Run, left: Any, right: Any) -> bool:
    """`left >= right`."""
    check_ordering(run, left, right)
    return compare_operands(run, left, right) >= 0


def unequal(left: Any, right: Any) -> bool:
    """`left != right`."""
    return not equal(left, right)


def is_in(value: Any, array: Any) -> bool:
    """`value IN array`; false if `array` is not an array."""
    if array.__class__ is not list:
        return False
    if len(array) > _LINEAR_SEARCH_MAX and (members := _cached_set(array)) is not None:
        return value in members
    # Python compares as AQL does, and much faster, except for times and that True == 1 and False == 0.
    if value.__class__ is str:
        return value in array or (is_time(value) and time_key(value) in map(time_key, array))
    if value.__class__ in (int, float) and value not in (0, 1):
        return value in array
    return any(equal(value, member) for member in array)


def _cached_set(array: list[Any]) -> ValueSet | None:
    """Return an array as a set if it was searched often, since it is then probably the same for all rows."""
    cached = _recent_arrays.get(key := id(array))  # an entry keeps its array alive, so that no other gets its id
    if cached is None:
        if len(_recent_arrays) >= _RECENT_ARRAYS_MAX:
            _recent_arrays.popitem(last=False)
        _recent_arrays[key] = _CachedArray(array)
        return None
    _recent_arrays.move_to_end(key)
    cached.searches += 1
    if cached.members is None and cached.searches > _LINEAR_SEARCHES_MAX:
        cached.members = ValueSet(array)
    return cached.members


def is_not_in(value: Any, array: Any) -> bool:
    """`value NOT IN array`."""
    return not is_in(value, array)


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


class ValueSet:
    """An array converted to a set, for repeated membership tests."""

    __slots__ = ("_keys",)

    def __init__(self, array: list[Any]) -> None:
        self._keys = frozenset([key_of(member) for member in array])

    def __contains__(self, value: Any) -> bool:
        return (time_key(value) if value.__class__ is str else key_of(value)) in self._keys


class _CachedArray:
    __slots__ = ("array", "members", "searches")

    def __init__(self, array: list[Any]) -> None:
        self.array = array
        self.members: ValueSet | None = None
        self.searches = 1


_recent_arrays: Final = OrderedDict[int, _CachedArray]()
"""Least recently used first. It is used for every row, where an `LRUCache` would cost more than the search."""
"""Recently searched arrays, by `id()`."""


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
    """Whether `found` matching elements out of `members` satisfy `array[? quantifier FILTER ...]`."""
    if quantifier == "ALL":
        return found == members
    if quantifier == "ANY":
        return found > 0
    if quantifier == "NONE":
        return found == 0
    least = to_number(low)
    return found >= least if quantifier == "AT LEAST" else least <= found <= to_number(high)
