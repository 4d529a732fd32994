"""The syntax tree of a filter."""

from __future__ import annotations

import operator
import re
from collections.abc import Iterator, Sequence
from typing import Any, Final, NamedTuple

RANGES: Final = {">": operator.gt, ">=": operator.ge, "<": operator.lt, "<=": operator.le}
TYPES: Final = {
    type(None): "null", bool: "bool", int: "number", float: "number", str: "string", list: "array", dict: "object",
}  # fmt: skip
"""As in the names of AQL's type tests, such as IS_NUMBER."""
_POSITION: Final = re.compile(r"0|[1-9][0-9]{0,8}")


class Comparison(NamedTuple):
    """A path, an AQL operator or a test like `$size`, and its operand. The empty path is an array element."""

    names: Sequence[str]
    operator: str
    value: Any

    @property
    def values(self) -> Sequence[Any]:
        """What the attribute is compared with."""
        return list(self.value) if self.operator.endswith("IN") else [self.value]

    @property
    def required_type(self) -> str | None:
        """The type that a range comparison requires; without it a missing year is below 2020, and a string above."""
        return TYPES[self.value.__class__] if self.operator in RANGES else None


class Junction(NamedTuple):
    """`&&` or `||` of conditions, or `!` of their conjunction."""

    operator: str
    operands: Sequence[Condition]


class ElementMatch(NamedTuple):
    """Conditions that one element of an array must all meet."""

    names: Sequence[str]
    operands: Sequence[Condition]


class PathMatch(NamedTuple):
    """Conditions that one of the values at a path must meet, where the path continues into arrays.

    The operands see an object that has the value under the last name, or lacks it. If that name is a position in an
    array, `at_position` applies instead.
    """

    names: Sequence[str]
    operands: Sequence[Condition]
    at_position: Sequence[Condition]


Condition = Comparison | Junction | ElementMatch | PathMatch


def leaves(conditions: Sequence[Condition]) -> Iterator[Comparison | ElementMatch | PathMatch]:
    """Yield the conditions on attributes, without the junctions around them."""
    for condition in conditions:
        if isinstance(condition, Junction):
            yield from leaves(condition.operands)
        else:
            yield condition


def named_paths(conditions: Sequence[Condition]) -> Iterator[tuple[str | None, ...]]:
    """Yield the paths in conditions as they were parsed; None stands for the elements of an array."""
    for leaf in leaves(conditions):
        yield tuple(leaf.names)
        if isinstance(leaf, ElementMatch):
            yield from [(*leaf.names, None, *inside) for inside in named_paths(leaf.operands)]


def bounds(conditions: Sequence[Condition]) -> Iterator[tuple[tuple[str | None, ...], Any]]:
    """Like `named_paths`, for those that are ordered against a value, each with that value."""
    for leaf in leaves(conditions):
        if isinstance(leaf, ElementMatch):
            yield from [((*leaf.names, None, *inside), value) for inside, value in bounds(leaf.operands)]
        elif isinstance(leaf, Comparison) and leaf.operator in RANGES:
            yield tuple(leaf.names), leaf.value


def position_of(name: str) -> int | None:
    """Return the array position that a name in a path can stand for."""
    return int(name) if _POSITION.fullmatch(name) else None


def member_at(value: Any, names: Sequence[str]) -> Any:
    """Return the value at a path; None if it is missing."""
    for name in names:
        value = value.get(name) if isinstance(value, dict) else None
    return value
