"""The total order of AQL values: null < bool < number < string < array < object.

Numbers compare by value, strings by the code points of their `time_key`, arrays element by element (the shorter is
padded with nulls), and objects by the sorted union of their attribute names (a missing attribute is null).

The normalized keys of `themis_native` (`rows/key.rs`) implement the same order.
"""

from __future__ import annotations

from hashlib import blake2b
from typing import Any, Final

from themis_server.storage.exact_json import LongDecimal
from themis_server.storage.time_keys import time_key

RANKS: Final[dict[type, int]] = {type(None): 0, bool: 1, int: 2, float: 2, str: 3, list: 4, dict: 5}
"""The order of the types."""
_NULL: Final = (0,)
_SCALAR_RANK_MAX: Final = 3
_INTEGERS_BELOW: Final = 1 << 64


def compare(left: Any, right: Any) -> int:
    """Return -1, 0 or 1."""
    rank, other = RANKS[left.__class__], RANKS[right.__class__]
    if rank != other:
        return -1 if rank < other else 1
    if rank <= _SCALAR_RANK_MAX:
        if left.__class__ is str:
            left, right = time_key(left), time_key(right)
        if not rank or left == right:
            return 0
        return -1 if left < right else 1
    one, two = sort_key(left), sort_key(right)
    return 0 if one == two else -1 if one < two else 1


def equal(left: Any, right: Any) -> bool:
    """Whether two values are equal in AQL: 1 equals 1.0, but true does not equal 1."""
    one, two = left.__class__, right.__class__
    if one is two and one is not list and one is not dict:
        return bool(left == right) or (one is str and time_key(left) == time_key(right))
    if RANKS[one] != RANKS[two]:
        return False
    return bool(left == right) if one is not list and one is not dict else bool(sort_key(left) == sort_key(right))


def sort_key(value: Any) -> Any:
    """Return a key that Python orders and hashes as AQL compares the value; for sorting and grouping."""
    kind = value.__class__
    if kind is str:
        return (3, time_key(value))
    if kind is int or kind is float:
        return (2, value)
    if value is None:
        return _NULL
    if kind is bool:
        return (1, value)
    if kind is list:
        elements = [sort_key(element) for element in value]
        while elements and elements[-1] is _NULL:
            elements.pop()
        return (4, *elements)
    return (5, *[_Attribute(name, sort_key(value[name])) for name in sorted(value) if value[name] is not None])


def fingerprint(value: Any) -> bytes:
    """Return a digest of 16 bytes that is the same for values equal in AQL."""
    return blake2b(repr(_canonical(sort_key(value))).encode(), digest_size=16).digest()


def _canonical(key: Any) -> Any:
    if (kind := key.__class__) is tuple:
        return list(map(_canonical, key))
    if kind is _Attribute:
        return key.name, _canonical(key.value)
    if kind is float:
        if isinstance(key, LongDecimal):
            return int(key) if key.is_integer() and abs(key) < _INTEGERS_BELOW else (key,)
        return int(key) if key.is_integer() else float(key)
    return key


class _Attribute:
    """An attribute in an object's sort key. The later name sorts lower: that object has null for the earlier name."""

    __slots__ = ("name", "value")

    def __init__(self, name: str, value: Any) -> None:
        self.name = name
        self.value = value

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _Attribute) and self.name == other.name and self.value == other.value

    def __lt__(self, other: _Attribute) -> bool:
        return bool(self.value < other.value) if self.name == other.name else self.name > other.name

    def __hash__(self) -> int:
        return hash((self.name, self.value))
