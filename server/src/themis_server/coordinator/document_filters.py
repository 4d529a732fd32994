"""The `filter` of a vector search or a change feed: parsed, validated, and translated to AQL or a predicate."""

from __future__ import annotations

import operator
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final, NamedTuple

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.values.order import compare, sort_key

DEPTH_MAX: Final = 16
COMPARISONS_MAX: Final = 256

_JUNCTIONS: Final = {"$and": "&&", "$or": "||"}
_COMPARISONS: Final = {
    "$eq": "==", "$ne": "!=", "$gt": ">", "$gte": ">=", "$lt": "<", "$lte": "<=", "$in": "IN", "$nin": "NOT IN",
}  # fmt: skip
_NOT: Final = "$not"
_OPERATORS: Final = frozenset({*_JUNCTIONS, *_COMPARISONS, _NOT})
_RANGES: Final = {">": operator.gt, ">=": operator.ge, "<": operator.lt, "<=": operator.le}
_TYPES: Final = {bool: "bool", int: "number", float: "number", str: "string", list: "array"}
"""The names that AQL's TYPENAME returns."""
_ABBREVIATED_MAX: Final = 100


class Comparison(NamedTuple):
    """An attribute path, an AQL operator, and its right operand."""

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
        return _TYPES.get(type(self.value)) if self.operator in _RANGES else None


class Junction(NamedTuple):
    """`&&` or `||` of conditions, or `!` of their conjunction."""

    operator: str
    operands: Sequence[Comparison | Junction]


Condition = Comparison | Junction


def parse(where: Mapping[str, Any]) -> list[Condition]:
    """Return the conditions that must all hold; raises invalid_body."""
    return _Parser().filter(where, 0) if where else []


def as_aql(conditions: Sequence[Condition]) -> tuple[str, dict[str, Any]]:
    """Return conditions on the document `d` as FILTER operations, and their bind parameters."""
    params: dict[str, Any] = {}

    def render(condition: Condition) -> str:
        if isinstance(condition, Junction):
            operands = map(render, condition.operands)
            if condition.operator == "!":
                return f"!({' && '.join(operands)})"
            return f"({f' {condition.operator} '.join(operands)})"
        at = len(params)
        params.update({f"f{at}": condition.names, f"v{at}": condition.value})
        text, required = f"d.@f{at} {condition.operator} @v{at}", condition.required_type
        return text if required is None else f'({text} && TYPENAME(d.@f{at}) == "{required}")'

    return "".join([f"\n  FILTER {render(condition)}" for condition in conditions]), params


def as_predicate(conditions: Sequence[Condition]) -> Callable[[Any], bool]:
    """Return a test that agrees with `as_aql` on a document with its `_key`; raises invalid_body for `_id`, `_rev`."""
    return _predicate(Junction("&&", conditions))


def compares_containers(conditions: Sequence[Condition]) -> bool:
    """Whether `as_predicate` reads whole arrays or objects. Otherwise its time does not grow with the document."""
    return any(
        compares_containers(one.operands) if isinstance(one, Junction) else any(map(_is_container, one.values))
        for one in conditions
    )


def _is_container(value: Any) -> bool:
    return isinstance(value, list | dict)


def _predicate(condition: Condition) -> Callable[[Any], bool]:
    if isinstance(condition, Junction):
        tests = [_predicate(operand) for operand in condition.operands]
        combine, negates = any if condition.operator == "||" else all, condition.operator == "!"
        return lambda document: combine(test(document) for test in tests) != negates
    names, sign, value = condition
    if names[0] in ("_id", "_rev"):
        raise _invalid(f"{names[0]} cannot be compared here: use _key, or an attribute of the document")
    if sign in _RANGES:
        holds, required = _RANGES[sign], condition.required_type

        def is_in_range(document: Any) -> bool:
            found = _member(document, names)
            return (required is None or _TYPES.get(type(found)) == required) and holds(compare(found, value), 0)

        return is_in_range
    members, has_containers = set(map(sort_key, condition.values)), compares_containers([condition])

    def is_wanted(document: Any) -> bool:
        found = _member(document, names)
        is_member = (has_containers or not _is_container(found)) and sort_key(found) in members
        return is_member == (sign in ("==", "IN"))

    return is_wanted


def _member(value: Any, names: Sequence[str]) -> Any:
    for name in names:
        value = value.get(name) if isinstance(value, dict) else None
    return value


class _Parser:
    def __init__(self) -> None:
        self._comparisons = 0

    def filter(self, where: Any, depth: int) -> list[Condition]:
        if not isinstance(where, dict) or not where:
            raise _invalid(
                f'a filter must be an object with a condition, such as {{"lang": "en"}}, not {_abbreviate(where)}'
            )
        _check_depth(depth)
        found: list[Condition] = []
        for name, operand in where.items():
            if name in _JUNCTIONS:
                if not isinstance(operand, list) or not operand:
                    raise _invalid(f"{name} needs an array of at least one filter, not {_abbreviate(operand)}")
                filters = [self.filter(item, depth + 1) for item in operand]
                if name == "$and":
                    found += [condition for item in filters for condition in item]
                else:
                    found.append(Junction("||", [Junction("&&", item) for item in filters]))
            elif name == _NOT:
                found.append(Junction("!", self.filter(operand, depth + 1)))
            elif name.startswith("$"):
                raise _invalid(f"{_abbreviate(name)} cannot join filters: use $and, $or or $not")
            else:
                found += self._attribute(_path(name), operand if _has_operators(operand) else {"$eq": operand}, depth)
        return found

    def _attribute(self, names: Sequence[str], operators: Mapping[str, Any], depth: int) -> list[Condition]:
        _check_depth(depth)
        found: list[Condition] = []
        for name, value in operators.items():
            if name != _NOT:
                found.append(self._comparison(names, name, value))
            elif _has_operators(value):
                found.append(Junction("!", self._attribute(names, value, depth + 1)))
            else:
                raise _invalid(f'$not of an attribute needs comparisons such as {{"$gt": 5}}, not {_abbreviate(value)}')
        return found

    def _comparison(self, names: Sequence[str], name: str, value: Any) -> Comparison:
        self._comparisons += 1
        if self._comparisons > COMPARISONS_MAX:
            raise _invalid(f"the filter has more than {COMPARISONS_MAX} comparisons: use $in for many values")
        if name not in _COMPARISONS:
            raise _invalid(f"unknown comparison operator {_abbreviate(name)}: use {', '.join(_COMPARISONS)}, {_NOT}")
        _reject_operators_in(value)
        is_membership = name in ("$in", "$nin")
        if (isinstance(value, dict) and name not in ("$eq", "$ne")) or (value is None and is_membership):
            raise _invalid(f"{name} cannot compare with {_abbreviate(value)}")
        if is_membership and not isinstance(value, list):
            value = [value]
        return Comparison(names, _COMPARISONS[name], value)


def _path(text: str) -> list[str]:
    names = text.split(".")
    if not all(names):
        raise _invalid(f"{_abbreviate(text)} is not a valid attribute path")
    if not _OPERATORS.isdisjoint(names):
        raise _invalid(f'{_abbreviate(text)} has an operator in its path: write {{"year": {{"$gte": 2020}}}}')
    return names


def _has_operators(operand: Any) -> bool:
    """Whether an operand is meant as comparisons, also where their `$` was forgotten."""
    if not isinstance(operand, dict) or not operand:
        return False
    return any(name.startswith("$") for name in operand) or all(f"${name}" in _OPERATORS for name in operand)


def _reject_operators_in(value: Any) -> None:
    pending = [value]
    while pending:
        item = pending.pop()
        if isinstance(item, dict):
            if misplaced := _OPERATORS.intersection(item):
                raise _invalid(f'{min(misplaced)} is inside a value: name members by their path, as in "author.name"')
            pending += item.values()
        elif isinstance(item, list):
            pending += item


def _check_depth(depth: int) -> None:
    if depth > DEPTH_MAX:
        raise _invalid(f"the filter nests $and, $or and $not more than {DEPTH_MAX} deep: flatten it")


def _abbreviate(value: Any) -> str:
    return repr(value)[:_ABBREVIATED_MAX]


def _invalid(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/filter")
