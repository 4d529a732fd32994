"""Sorting, searching and deduplicating arrays by AQL's order and equality, in O(n) or O(n log n)."""

from __future__ import annotations

from collections.abc import Iterable
from types import NoneType
from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN, to_number
from themis_server.query.values.order import sort_key
from themis_server.storage.exact_json import ExactFloat, LongDecimal
from themis_server.storage.time_keys import is_time, time_key

MEMBERS_MAX: Final = 10_000_000
"""The size limit of an array generated from a few numbers, such as a range."""
NUMBERS: Final[frozenset[type]] = frozenset({int, float, ExactFloat, LongDecimal})
TEXTS: Final[frozenset[type]] = frozenset({str})
PLAIN: Final[frozenset[type]] = NUMBERS | {str, NoneType}
"""Types whose `time_key` Python compares and hashes as AQL does. Excludes bool, because True == 1 in Python."""


def key_of(value: Any) -> Any:
    """Return a hashable key that is equal for values equal in AQL. Unlike `sort_key`, it has no order."""
    return time_key(value) if value.__class__ in PLAIN else sort_key(value)


def keys_of(array: list[Any]) -> list[Any]:
    """Return the `key_of` each element."""
    kinds = set(map(type, array))
    if not kinds <= PLAIN:
        return list(map(key_of, array))
    return list(map(time_key, array)) if str in kinds else array


def distinct(array: Iterable[Any]) -> list[Any]:
    """Return the elements without those that equal an earlier one."""
    found: dict[Any, Any] = {}
    for element in array:
        found.setdefault(time_key(element) if element.__class__ in PLAIN else sort_key(element), element)
    return list(found.values())


def ordered(array: list[Any]) -> list[Any]:
    """Sort stably in AQL's order."""
    kinds = set(map(type, array))
    return sorted(array) if kinds <= NUMBERS else sorted(array, key=time_key if kinds <= TEXTS else sort_key)


def index_of(array: list[Any], value: Any) -> int:
    """Return the position of the first element that equals a value, -1 if there is none."""
    kind = value.__class__
    if kind is list or kind is dict:
        key = sort_key(value)
        return next(
            (at for at, element in enumerate(array) if element.__class__ is kind and sort_key(element) == key), -1
        )
    if is_time(value):
        array, value = list(map(time_key, array)), time_key(value)
    at = -1
    try:
        while True:
            at = array.index(value, at + 1)
            if (array[at].__class__ is bool) is (kind is bool):
                return at
    except ValueError:
        return -1


def span(start: Any, stop: Any) -> range:
    """Return the integers of `start..stop`: inclusive, ascending or descending."""
    first, last = (max(INTEGER_MIN, min(INTEGER_MAX, int(to_number(end)))) for end in (start, stop))
    return range(first, last + 1) if first <= last else range(first, last - 1, -1)


def span_size(start: Any, stop: Any) -> int:
    """Return how many integers lie from one value to another, also beyond the 64 bits of `span` and `len`."""
    return abs(int(to_number(stop)) - int(to_number(start))) + 1


def check_size(function: str, elements: int) -> None:
    """Raise `QueryError` if an array would have more than `MEMBERS_MAX` elements."""
    if elements > MEMBERS_MAX:
        raise QueryError(
            Number.RESOURCE_LIMIT,
            f"{function}: the array would have {elements:,} elements (limit {MEMBERS_MAX:,})",
        )
