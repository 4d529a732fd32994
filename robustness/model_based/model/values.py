"""The order, equality and arithmetic of JSON values in AQL."""

from __future__ import annotations

import math
import re
import unicodedata
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import UTC, datetime
from fractions import Fraction
from typing import Any, Final

Document = dict[str, Any]
Key = tuple[Any, ...]

_NULL: Final = (0,)
_SCALAR_RANKS: Final[Mapping[type, int]] = {bool: 1, int: 2, float: 2, str: 3}
_TIME: Final = re.compile(r"\d{4}-\d\d-\d\d([T ]\d\d:[\d:.]+(Z|[+-][\d:]+)?)?")
_INTEGERS: Final = range(-(2**63), 2**64)


def order_key(value: Any) -> Key:
    """Return a hashable key that compares as AQL compares the value: 1 equals 1.0, and what is absent equals null."""
    if value is None:
        return _NULL
    if isinstance(value, str) and _TIME.fullmatch(value):
        return (3, _in_utc(value))
    if rank := _SCALAR_RANKS.get(type(value)):
        return (rank, value)
    if isinstance(value, list):
        members = [order_key(member) for member in value]
        while members and members[-1] == _NULL:
            members.pop()
        return (4, *members)
    # Of two objects, the one whose first attribute has the later name is less: it has null where the other has not.
    present = sorted(name for name in value if value[name] is not None)
    return (5, *[((*[-ord(letter) for letter in name], 1), order_key(value[name])) for name in present])


def _in_utc(time: str) -> str:
    """Return a text of fixed width. The model has no other strings that begin with a date."""
    moment = datetime.fromisoformat(time)
    return (moment.astimezone(UTC) if moment.tzinfo else moment.replace(tzinfo=UTC)).isoformat(timespec="microseconds")


def reference_key(value: Any) -> Key:
    """Like `order_key`, but the same for the spellings of one key: 7 and "7", or a name in any Unicode form."""
    if is_number(value) and value % 1 == 0:
        value = str(int(value))
    return order_key(unicodedata.normalize("NFC", value) if isinstance(value, str) else value)


def identity(value: Any) -> Key:
    """Return a hashable key that also tells null from absent. `_rev` is ignored: the model has no versions."""
    if isinstance(value, list):
        return (4, *map(identity, value))
    if isinstance(value, dict):
        return (5, *[(name, identity(value[name])) for name in sorted(value) if name != "_rev"])
    return order_key(value)


def is_true(value: Any) -> bool:
    """Whether a condition with this value holds."""
    return bool(value) or isinstance(value, list | dict)


def is_number(value: Any) -> bool:
    """Whether a value is a number, which a boolean is not."""
    return type(value) in (int, float)


def type_name(value: Any) -> str:
    """TYPENAME."""
    return ("null", "bool", "number", "string", "array", "object")[int(order_key(value)[0])]


def distinct(values: Iterable[Any], key: Callable[[Any], Key] = order_key) -> list[Any]:
    """Return the least of each set of equal values, in order."""
    found = {key(value): value for value in sorted(values, key=order_key, reverse=True)}
    return sorted(found.values(), key=order_key)


def merged(old: Mapping[str, Any], patch: Mapping[str, Any], *, keep_null: bool, deep: bool = True) -> Document:
    """Return a document after an UPDATE; without `keep_null` this is a JSON merge patch (RFC 7396)."""
    new = dict(old)
    for name, value in patch.items():
        if value is None and not keep_null:
            new.pop(name, None)
        elif isinstance(value, dict):
            before = new.get(name)
            new[name] = merged(before if deep and isinstance(before, dict) else {}, value, keep_null=keep_null)
        else:
            new[name] = value
    return new


def calculated(operation: Callable[[Any, Any], Any], left: Any, right: Any) -> int | float | None:
    """Return the result of + - or * on numbers or null; an integer that no document can hold is a float."""
    result: int | float = operation(left or 0, right or 0)
    if isinstance(result, int):
        return int(result) if result in _INTEGERS else float(result)
    return result if math.isfinite(result) else None


def _exact_sum(values: Sequence[Any]) -> int | float | None:
    present = [value for value in values if value is not None]
    if not values or not all(map(is_number, present)):
        return None
    if any(isinstance(value, float) for value in present):
        return float(sum(map(Fraction, present)))
    return int(sum(present))


def _sum(values: Sequence[Any]) -> int | float | None:
    total = _exact_sum(values)
    return float(total) if isinstance(total, int) and total not in _INTEGERS else total


def _average(values: Sequence[Any]) -> float | None:
    total, count = _exact_sum(values), sum(map(is_number, values))
    return total / count if total is not None and count else None


AGGREGATES: Final[Mapping[str, Callable[[Sequence[Any]], Any]]] = {
    "COUNT": len,
    "SUM": _sum,
    "AVG": _average,
    "MIN": lambda values: min((value for value in values if value is not None), key=order_key, default=None),
    "MAX": lambda values: max(values, key=order_key, default=None),
    "COUNT_DISTINCT": lambda values: len(set(map(order_key, values))),
    "SORTED_UNIQUE": distinct,
}
