"""Translates metadata filters to AQL conditions, and to those of `search`. Names and values are never code.

The filter syntax is that of the server's vector search. Searches and deletes share this translation.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

__all__ = ["Condition", "SearchFilter"]

_JUNCTIONS: Final = {"$and": " && ", "$or": " || "}
_EQUALITIES: Final = {"$eq": "==", "$ne": "!="}
_RANGES: Final = {"$gt": ">", "$gte": ">=", "$lt": "<", "$lte": "<="}
_MEMBERSHIPS: Final = {"$in": "IN", "$nin": "NOT IN"}
_COMPARISONS: Final = (*_EQUALITIES, *_RANGES, *_MEMBERSHIPS, "$not")
_NEGATIONS: Final = {"$ne": "$eq", "$nin": "$in"}


class Condition:
    """A filter on the metadata of the document `d`.

    Attributes:
        text: The condition as a `FILTER` of AQL; empty if there is none.
        params: Its bind parameters.

    Raises:
        TypeError: The filter is no dict.
        ValueError: It has an unknown or malformed operator.
    """

    def __init__(self, where: Mapping[str, Any] | None, array_matching: str = "elements") -> None:
        if array_matching not in ("elements", "whole"):
            raise ValueError(f'array_matching must be "elements" or "whole", not {array_matching!r}')
        self.params: dict[str, Any] = {}
        self._by_elements = array_matching == "elements"
        self.text = "" if where is None or where == {} else f"FILTER {self._filter(where)}"

    def _filter(self, where: object) -> str:
        if not isinstance(where, Mapping):
            raise TypeError(f'a filter must be a dict such as {{"lang": "en"}}, not {where!r}')
        if not where:
            raise ValueError("a filter inside $and, $or or $not needs at least one condition")
        return f"({' && '.join(self._member(str(name), operand) for name, operand in where.items())})"

    def _member(self, name: str, operand: Any) -> str:
        if name in _JUNCTIONS:
            if not isinstance(operand, list | tuple) or not operand:
                raise ValueError(f"{name} needs a list of at least one filter, not {operand!r}")
            return f"({_JUNCTIONS[name].join(map(self._filter, operand))})"
        if name == "$not":
            return f"!{self._filter(operand)}"
        if name.startswith("$"):
            raise ValueError(f"{name!r} cannot join filters: use $and, $or or $not")
        return self._comparisons(self._attribute(name), operand if _has_operators(operand) else {"$eq": operand})

    def _attribute(self, path: str) -> str:
        names = path.split(".")
        if any(name in _COMPARISONS for name in names):
            raise ValueError(f'{path!r} has an operator in its path: write {{"year": {{"$gte": 2020}}}}')
        flat = f"d.metadata[{self._bind(path)}]"
        if self._by_elements:  # all values at the path, and their elements
            found = "[d.metadata]"
            for name in names:
                found = f"FLATTEN({found})[* RETURN CURRENT[{self._bind(name)}]]"
            found = f"({flat} == null ? {found} : [{flat}])"
            return f"APPEND({found}, FLATTEN({found}))"
        if len(names) == 1:
            return flat
        # Loaders also write flat keys with dots in them.
        return f"NOT_NULL({flat}, d.metadata{''.join(f'[{self._bind(name)}]' for name in names)})"

    def _comparisons(self, attribute: str, operators: Mapping[str, Any]) -> str:
        return f"({' && '.join(self._comparison(attribute, *item) for item in operators.items())})"

    def _comparison(self, attribute: str, operator: str, value: Any) -> str:
        if operator == "$not":
            if not _has_operators(value):
                raise ValueError(f'$not of an attribute needs comparisons such as {{"$gt": 5}}, not {value!r}')
            return f"!{self._comparisons(attribute, value)}"
        if operator not in _COMPARISONS:
            raise ValueError(f"unknown comparison {operator!r}: expected one of {', '.join(_COMPARISONS)}")
        _reject_nested_operators(value)
        if not self._by_elements:
            return self._predicate(attribute, operator, value)
        predicate = self._predicate("CURRENT", _NEGATIONS.get(operator, operator), value)
        return f"{attribute}[? {'NONE' if operator in _NEGATIONS else 'ANY'} FILTER {predicate}]"

    def _predicate(self, attribute: str, operator: str, value: Any) -> str:
        if operator in _EQUALITIES:
            return f"{attribute} {_EQUALITIES[operator]} {self._bind(value)}"
        if isinstance(value, Mapping) or (value is None and operator in _MEMBERSHIPS):
            raise ValueError(f"{operator} cannot compare with {value!r}")
        if operator in _MEMBERSHIPS:
            return f"{attribute} {_MEMBERSHIPS[operator]} {self._bind(_members(value))}"
        bound = self._bind(value)
        # AQL also orders values across types: a missing year would be less than 2020, and any string greater.
        return f"TYPENAME({attribute}) == TYPENAME({bound}) && {attribute} {_RANGES[operator]} {bound}"

    def _bind(self, value: Any) -> str:
        name = f"p{len(self.params)}"
        self.params[name] = value
        return f"@{name}"


class SearchFilter:
    """The same filter in the language of the SDK's `search`. It raises what `Condition` does.

    Attributes:
        conditions: The filter, with paths from the root of the document.
        dotted: The names with a dot. `search` takes them for nested attributes only.
    """

    def __init__(self, where: Mapping[str, Any] | None) -> None:
        Condition(where)  # validates it
        self.dotted: set[str] = set()
        self.conditions = self._filter(where or {})

    def _filter(self, where: Mapping[str, Any]) -> dict[str, Any]:
        translated: dict[str, Any] = {}
        for name, operand in where.items():
            if name in _JUNCTIONS:
                translated[name] = [self._filter(one) for one in operand]
            elif name == "$not":
                translated[name] = self._filter(operand)
            else:
                if "." in str(name):
                    self.dotted.add(str(name))
                translated[f"metadata.{name}"] = _with_lists(operand) if _has_operators(operand) else {"$eq": operand}
        return translated


def _with_lists(operators: Mapping[str, Any]) -> dict[str, Any]:
    return {
        name: _with_lists(value) if name == "$not" else _members(value) if name in _MEMBERSHIPS else value
        for name, value in operators.items()
    }


def _members(value: Any) -> list[Any]:
    return [value] if isinstance(value, str) or not hasattr(value, "__iter__") else list(value)


def _has_operators(operand: object) -> bool:
    """Whether an operand is a set of comparisons, even if their `$` was omitted."""
    if not isinstance(operand, Mapping) or not operand:
        return False
    return any(str(name).startswith("$") for name in operand) or all(f"${name}" in _COMPARISONS for name in operand)


def _reject_nested_operators(value: object) -> None:
    if isinstance(value, Mapping):
        for name, member in value.items():
            if name in _COMPARISONS or name in _JUNCTIONS:
                raise ValueError(f'{name} is inside a value: name members by their path, as in "author.name"')
            _reject_nested_operators(member)
    elif isinstance(value, list | tuple):
        for member in value:
            _reject_nested_operators(member)
