"""Parses filters. Every function raises `FilterError` for malformed input."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

from themis_server.query.filters.conditions import Comparison, Condition, ElementMatch, Junction
from themis_server.query.values.patterns import InvalidPattern, compile_regex

DEPTH_MAX: Final = 16
COMPARISONS_MAX: Final = 256
PATTERN_LENGTH_MAX: Final = 4096
"""For all patterns of a filter together, because they are compiled on the event loop."""

_JUNCTIONS: Final = ("$and", "$or", "$nor")
_COMPARISONS: Final = {
    "$eq": "==", "$ne": "!=", "$gt": ">", "$gte": ">=", "$lt": "<", "$lte": "<=", "$in": "IN", "$nin": "NOT IN",
}  # fmt: skip
_NOT: Final = "$not"
_OPERATORS: Final = frozenset({"$and", "$or", *_COMPARISONS, _NOT})
"""These are also recognized without their `$`. The others are not: `{"size": 3}` is a plausible value."""
_TEXT_TESTS: Final = ("$contains", "$icontains", "$startsWith")
_TESTS: Final[dict[str, tuple[type | None, str]]] = {
    "$exists": (bool, "true or false"),
    "$has": (None, "an element"),
    "$all": (list, "an array of at least one element"),
    "$size": (int, "a non-negative integer"),
    **dict.fromkeys(_TEXT_TESTS, (str, "a string")),
}
"""The operators that are no AQL comparison, with the type of their operand and its description."""
_ELEMENT_MATCH: Final = "$elemMatch"
_REGEX: Final = "$regex"
_REGEX_OPTIONS: Final = "$options"
_ALL_OPERATORS: Final = frozenset({*_OPERATORS, *_JUNCTIONS, *_TESTS, _ELEMENT_MATCH, _REGEX})
_UNSUPPORTED: Final = (
    "$type", "$mod", "$expr", "$where", "$near", "$nearSphere", "$geoWithin", "$geoIntersects", "$regularExpression",
    "$bitsAllSet", "$bitsAllClear", "$bitsAnySet", "$bitsAnyClear",
)  # fmt: skip
"""MongoDB's other operators, which must not pass for the attributes of a value."""
_EMPTY_PATTERN: Final = re.compile(r"(\(\?[imsx]*:?\))*\^?")
_PATH_DEPTH_MAX: Final = 64
_ABBREVIATED_MAX: Final = 100


class FilterError(ValueError):
    """A filter or a path is malformed."""


def parse(where: Mapping[str, Any]) -> list[Condition]:
    """Return the conditions that must all hold."""
    return _Parser().filter(where, 0) if where else []


def parse_restrictive(where: Mapping[str, Any]) -> list[Condition]:
    """Like `parse`, for a write: also refuse a filter whose conditions seem to have been lost on the way."""
    conditions = _Parser(is_write=True).filter(where, 0) if where else []
    if _constant(Junction("&&", conditions)):
        raise FilterError(
            f"the filter {_abbreviate(where)} is empty or always true; to write every document, use truncate or "
            'the filter {"_key": {"$exists": true}}'
        )
    return conditions


def _constant(condition: Condition) -> bool | None:
    """Return the result of a condition with an empty operand; None if it depends on the document."""
    match condition:
        case Comparison(_, "IN" | "NOT IN" as sign, []):
            return sign == "NOT IN"
        case Comparison(_, "<", None):
            return False
        case Comparison(_, "$regex", pattern) if _EMPTY_PATTERN.fullmatch(pattern):
            return True
        case Comparison(_, sign, "") if sign in _TEXT_TESTS:
            return True
        case Junction(sign, operands):
            results, deciding = set(map(_constant, operands)), sign == "||"
            if deciding in results or None not in results:
                return (deciding if deciding in results else not deciding) != (sign == "!")
    return None


class _Parser:
    def __init__(self, *, is_write: bool = False) -> None:
        self._is_write = is_write
        self._comparisons = 0
        self._pattern_length = 0

    def filter(self, where: Any, depth: int) -> list[Condition]:
        if not isinstance(where, dict) or not where:
            raise FilterError(
                f'a filter must be an object with a condition, such as {{"lang": "en"}}, not {_abbreviate(where)}'
            )
        _check_depth(depth)
        found: list[Condition] = []
        for name, operand in where.items():
            if name in _JUNCTIONS:
                if not isinstance(operand, list) or not operand:
                    raise FilterError(f"{name} needs an array of at least one filter, not {_abbreviate(operand)}")
                filters = [self.filter(item, depth + 1) for item in operand]
                if name == "$and":
                    found += [condition for item in filters for condition in item]
                else:
                    either = Junction("||", [Junction("&&", item) for item in filters])
                    found.append(either if name == "$or" else Junction("!", [either]))
            elif name == _NOT:
                found.append(Junction("!", self.filter(operand, depth + 1)))
            elif name.startswith("$"):
                raise FilterError(f"{_abbreviate(name)} cannot join filters: use $and, $or, $nor or $not")
            elif operand == {} and self._is_write:
                raise FilterError(
                    f'{_abbreviate(name)} has no condition; to match an empty object, write {{"$eq": {{}}}}'
                )
            else:
                operators = operand if _has_operators(operand) else {"$eq": operand}
                found += self._attribute(parse_path(name), operators, depth)
        return found

    def _attribute(self, names: Sequence[str], operators: Mapping[str, Any], depth: int) -> list[Condition]:
        _check_depth(depth)
        found: list[Condition] = []
        for name, value in operators.items():
            if name == _ELEMENT_MATCH:
                found.append(ElementMatch(names, self._element(value, depth + 1)))
            elif name == _REGEX:
                found.append(self._regex(names, operators))
            elif name == _REGEX_OPTIONS:
                if _REGEX not in operators:
                    raise FilterError("$options needs a $regex beside it")
            elif name in ("$in", "$nin") and isinstance(value, list) and any(map(_is_pattern, value)):
                plain = self._comparison(names, "$in", [one for one in value if not _is_pattern(one)])
                either = Junction("||", [plain, *[self._regex(names, one) for one in value if _is_pattern(one)]])
                found.append(either if name == "$in" else Junction("!", [either]))
            elif name in _TESTS:
                found += self._tests(names, name, value)
            elif name != _NOT:
                found.append(self._comparison(names, name, value))
            elif _has_operators(value):
                found.append(Junction("!", self._attribute(names, value, depth + 1)))
            else:
                raise FilterError(
                    f'$not of an attribute needs comparisons such as {{"$gt": 5}}, not {_abbreviate(value)}'
                )
        return found

    def _element(self, where: Any, depth: int) -> list[Condition]:
        """Parse a filter on the attributes of an element, or comparisons with the element itself."""
        if compares_element(where):
            return self._attribute([], where, depth)
        return self.filter(where, depth)

    def _regex(self, names: Sequence[str], operators: Mapping[str, Any]) -> Comparison:
        pattern, options = operators[_REGEX], operators.get(_REGEX_OPTIONS, "")
        if _is_pattern(pattern):  # an SDK's native pattern
            if options and pattern.get(_REGEX_OPTIONS):
                raise FilterError("$regex has flags of its own and $options: give only one of them")
            pattern, options = pattern[_REGEX], options or pattern.get(_REGEX_OPTIONS, "")
        if not isinstance(pattern, str):
            raise FilterError(f"$regex needs a string, not {_abbreviate(pattern)}")
        if not isinstance(options, str) or not set(options) <= set("imsxu"):
            raise FilterError(f"$options needs a string of the flags i, m, s, x and u, not {_abbreviate(options)}")
        self._count(1)
        self._pattern_length += len(pattern)
        if self._pattern_length > PATTERN_LENGTH_MAX:
            raise FilterError(
                f"the filter's patterns have {self._pattern_length} characters (limit {PATTERN_LENGTH_MAX}): "
                "use $in for many values"
            )
        flags = "".join(sorted(set(options) - {"u"}))
        expression = f"(?{flags}){pattern}" if flags else pattern
        if isinstance(compiled := compile_regex(expression), InvalidPattern):
            raise FilterError(f"the $regex {_abbreviate(pattern)} is invalid: {compiled.reason}")
        return Comparison(names, _REGEX, expression)

    def _tests(self, names: Sequence[str], name: str, value: Any) -> list[Condition]:
        kind, expected = _TESTS[name]
        if kind is not None and (type(value) is not kind or value == [] or (isinstance(value, int) and value < 0)):
            raise FilterError(f"{name} needs {expected}, not {_abbreviate(value)}")
        if name == "$exists" and not names:
            raise FilterError("$exists needs an attribute: every element of an array exists")
        _reject_operators_in(value)
        operands = value if name == "$all" else [value]
        self._count(len(operands))
        return [Comparison(names, name, operand) for operand in operands]

    def _count(self, comparisons: int) -> None:
        self._comparisons += comparisons
        if self._comparisons > COMPARISONS_MAX:
            raise FilterError(f"the filter has more than {COMPARISONS_MAX} comparisons: use $in for many values")

    def _comparison(self, names: Sequence[str], name: str, value: Any) -> Comparison:
        self._count(1)
        if name not in _COMPARISONS:
            known = ", ".join([*_COMPARISONS, _NOT, *_TESTS, _ELEMENT_MATCH, _REGEX])
            raise FilterError(f"unknown comparison operator {_abbreviate(name)}: use {known}")
        _reject_operators_in(value)
        if self._is_write and value is None and name in ("$gt", "$gte"):
            raise FilterError(f'{name} null is no condition for a write: give a bound, or write {{"$ne": null}}')
        is_membership = name in ("$in", "$nin")
        if (isinstance(value, dict) and name not in ("$eq", "$ne")) or (value is None and is_membership):
            raise FilterError(f"{name} cannot compare with {_abbreviate(value)}")
        if is_membership and not isinstance(value, list):
            value = [value]
        return Comparison(names, _COMPARISONS[name], value)


def parse_path(text: str) -> list[str]:
    """Split a dotted path."""
    names = text.split(".")
    if not all(names):
        raise FilterError(f"{_abbreviate(text)} is not a valid attribute path")
    if len(names) > _PATH_DEPTH_MAX:
        raise FilterError(f"{_abbreviate(text)} has {len(names)} names (limit {_PATH_DEPTH_MAX})")
    if not _ALL_OPERATORS.isdisjoint(names):
        raise FilterError(f'{_abbreviate(text)} has an operator in its path: write {{"year": {{"$gte": 2020}}}}')
    return names


def compares_element(where: Any) -> bool:
    """Whether a condition on array elements is about the element itself, and not about its attributes."""
    if not isinstance(where, dict):
        return False
    return any([name in _ALL_OPERATORS - {*_JUNCTIONS, _NOT} for name in where]) or compares_element(where.get(_NOT))


def _is_pattern(value: Any) -> bool:
    return isinstance(value, dict) and value.keys() - {_REGEX_OPTIONS} == {_REGEX}


def _has_operators(operand: Any) -> bool:
    """Whether an operand is meant as comparisons, also where their `$` was forgotten."""
    if not isinstance(operand, dict) or not operand:
        return False
    return any(name.startswith("$") for name in operand) or all(f"${name}" in _OPERATORS for name in operand)


def _reject_operators_in(value: Any) -> None:
    if misplaced := _ALL_OPERATORS.intersection(_names_in(value)):
        raise FilterError(f'{min(misplaced)} is inside a value: name members by their path, as in "author.name"')


def mentions_operator(value: Any) -> bool:
    """Whether a value has a filter operator at any depth, supported or not."""
    return any(name in _ALL_OPERATORS or name in _UNSUPPORTED for name in _names_in(value))


def _names_in(value: Any) -> Iterator[str]:
    pending = [value]
    while pending:
        item = pending.pop()
        if isinstance(item, dict):
            yield from item
            pending += item.values()
        elif isinstance(item, list):
            pending += item


def _check_depth(depth: int) -> None:
    if depth > DEPTH_MAX:
        raise FilterError(f"the filter nests $and, $or and $not more than {DEPTH_MAX} deep: flatten it")


def _abbreviate(value: Any) -> str:
    return repr(value)[:_ABBREVIATED_MAX]
