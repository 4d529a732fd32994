"""The order, equality and arithmetic of JSON values in AQL. A number that a double would round is a `Decimal`."""

from __future__ import annotations

import json
import math
import re
import unicodedata
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import UTC, datetime
from decimal import Context, Decimal, localcontext
from typing import Any, Final

Document = dict[str, Any]
Key = tuple[Any, ...]

_NULL: Final = (0,)
_SCALAR_RANKS: Final[Mapping[type, int]] = {bool: 1, int: 2, float: 2, Decimal: 2, str: 3}
_TIME: Final = re.compile(r"\d{4}-\d\d-\d\d([T ]\d\d:[\d:.]+(Z|[+-][\d:]+)?)?")
_INTEGERS: Final = range(-(2**63), 2**64)
_PLACES_MAX: Final = 300
_EXACT: Final = Context(2000)
_MARKED: Final = re.compile(r'"<decimal ([^"]*)>"')


def to_json(value: Any, **options: Any) -> str:
    """Return `json.dumps`, with decimals as numbers."""
    return _MARKED.sub(r"\1", json.dumps(value, default=lambda number: f"<decimal {number:e}>", **options))


def from_json(text: str | bytes) -> Any:
    """Return `json.loads`, with all digits."""
    return json.loads(text, parse_float=_parse_fraction)


def _parse_fraction(text: str) -> float | Decimal:
    double, number = float(text), Decimal(text)
    return double if _exact(double) == number or repr(double).replace("+", "") == text.replace("+", "") else number


def _exact(number: float | Decimal) -> Decimal:
    """A double stands for the digits that it is printed with, or for the large integer that it is."""
    return Decimal(repr(number) if isinstance(number, float) and not 2**53 <= abs(number) <= 2**64 else number)


def order_key(value: Any) -> Key:
    """Return a hashable key that compares as AQL compares the value: 1 equals 1.0, and what is absent equals null."""
    if value is None:
        return _NULL
    if isinstance(value, str) and _TIME.fullmatch(value):
        return (3, _in_utc(value))
    if rank := _SCALAR_RANKS.get(type(value)):
        return (rank, _exact(value) if isinstance(value, float) else value)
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
    if is_number(value) and value == int(value):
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
    return type(value) in (int, float, Decimal)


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


def calculated(operation: Callable[[Any, Any], Any], left: Any, right: Any) -> float | Decimal | None:
    """Return the result of + - or * on numbers or null."""
    with localcontext(_EXACT):
        return _result(operation(_exact(left or 0), _exact(right or 0)))


def _result(number: Decimal) -> float | Decimal | None:
    if number.adjusted() >= _PLACES_MAX or int(_EXACT.normalize(number).as_tuple().exponent) < -_PLACES_MAX:
        return float(number) if math.isfinite(number) else None
    if number == int(number) and int(number) in _INTEGERS:
        return int(number)
    return float(number) if _exact(float(number)) == number else number


def _sum(values: Sequence[Any]) -> float | Decimal | None:
    present = [value for value in values if value is not None]
    if not values or not all(map(is_number, present)):
        return None
    with localcontext(_EXACT):
        return _result(sum(map(_exact, present), Decimal()))


def _average(values: Sequence[Any]) -> float | None:
    total, count = _sum(values), sum(map(is_number, values))
    if total is None or not count:
        return None
    has_places = any(int(_exact(value).as_tuple().exponent) < 0 for value in values if value is not None)
    is_integer = isinstance(total, int) and not has_places
    return (int(total) if is_integer else float(total)) / count


AGGREGATES: Final[Mapping[str, Callable[[Sequence[Any]], Any]]] = {
    "COUNT": len,
    "SUM": _sum,
    "AVG": _average,
    "MIN": lambda values: min((value for value in values if value is not None), key=order_key, default=None),
    "MAX": lambda values: max(values, key=order_key, default=None),
    "COUNT_DISTINCT": lambda values: len(set(map(order_key, values))),
    "SORTED_UNIQUE": distinct,
}
