"""Arrays by AQL's order and equality: sorting, finding and telling apart their members in linear or sorting time."""

from __future__ import annotations

from collections.abc import Iterable
from types import NoneType
from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN, to_number
from themis_server.query.values.order import sort_key

MEMBERS_MAX: Final = 10_000_000
"""So many members may an array have that is made from a few numbers."""
NUMBERS: Final[frozenset[type]] = frozenset({int, float})
TEXTS: Final[frozenset[type]] = frozenset({str})
PLAIN: Final[frozenset[type]] = frozenset({str, int, float, NoneType})
"""What Python compares and hashes as AQL does. Not bools: Python takes True for 1."""


def key_of(value: Any) -> Any:
    """Return what is equal, and hashes alike, for values that are equal to AQL. Unlike `sort_key` it has no order."""
    return value if value.__class__ in PLAIN else sort_key(value)


def keys_of(array: list[Any]) -> list[Any]:
    """Return the `key_of` each member."""
    return array if PLAIN.issuperset(map(type, array)) else [key_of(member) for member in array]


def distinct(array: Iterable[Any]) -> list[Any]:
    """Return the members without those that equal an earlier one."""
    found: dict[Any, Any] = {}
    for member in array:
        found.setdefault(member if member.__class__ in PLAIN else sort_key(member), member)
    return list(found.values())


def ordered(array: list[Any]) -> list[Any]:
    """Return the members in AQL's order; equal ones keep theirs."""
    kinds = set(map(type, array))
    return sorted(array) if kinds <= NUMBERS or kinds <= TEXTS else sorted(array, key=sort_key)


def index_of(array: list[Any], value: Any) -> int:
    """Return the position of the first member that equals a value, -1 if there is none."""
    kind = value.__class__
    if kind is list or kind is dict:
        key = sort_key(value)
        return next((at for at, member in enumerate(array) if member.__class__ is kind and sort_key(member) == key), -1)
    at = -1
    try:
        while True:
            at = array.index(value, at + 1)
            if (array[at].__class__ is bool) is (kind is bool):
                return at
    except ValueError:
        return -1


def span(start: Any, stop: Any) -> range:
    """Return the integers from one value to another, both included, upwards or downwards: what `start..stop` means."""
    first, last = (max(INTEGER_MIN, min(INTEGER_MAX, int(to_number(end)))) for end in (start, stop))
    return range(first, last + 1) if first <= last else range(first, last - 1, -1)


def span_size(start: Any, stop: Any) -> int:
    """Return how many integers lie from one value to another, also beyond the 64 bits of `span` and `len`."""
    return abs(int(to_number(stop)) - int(to_number(start))) + 1


def check_size(function: str, members: int) -> None:
    """Refuse to make an array of more than `MEMBERS_MAX` members.

    Raises:
        QueryError: it would have more.
    """
    if members > MEMBERS_MAX:
        raise QueryError(
            Number.RESOURCE_LIMIT,
            f"{function}: this array would have {members:,} members, at most {MEMBERS_MAX:,} may be",
        )
