"""MongoDB's meaning for arrays: a comparison also matches an element, and a path continues into arrays.

Each condition becomes a disjunction whose operands are index ranges: `a == 1`, or `a` is an array that contains 1.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, Literal

from themis_server.query.filters.conditions import (
    RANGES,
    Comparison,
    Condition,
    ElementMatch,
    Junction,
    PathMatch,
    leaves,
    position_of,
)
from themis_server.query.filters.matcher import Matcher

ArrayMatching = Literal["elements", "whole"]

_NEVER_ARRAYS: Final = ("_key", "_id", "_rev", "_from", "_to")
_POSITIVE: Final = {"!=": "==", "NOT IN": "IN"}
_MATCH_ELEMENTS: Final = frozenset({"==", "IN", *RANGES, "$regex", "$icontains", "$startsWith"})


def array_matching_of(requested: object) -> ArrayMatching:
    """Return what a request's `array_matching` stands for. Some clients spell out the default as `checked`."""
    return "whole" if requested == "whole" else "elements"


def by_elements(conditions: Sequence[Condition]) -> list[Condition]:
    """Return conditions that select what MongoDB selects with the given ones."""
    return [_rewrite(condition, is_document=True) for condition in conditions]


def meets_array(paths: Sequence[Sequence[str]]) -> Condition:
    """Return the condition that one of some paths leads to an array, or through one."""
    prefixes = dict.fromkeys([tuple(names[: at + 1]) for names in paths for at in range(len(names))])
    return Junction("||", [_has_type(list(names), "array") for names in prefixes])


def _rewrite(condition: Condition, *, is_document: bool) -> Condition:
    if isinstance(condition, Junction):
        return condition._replace(operands=[_rewrite(one, is_document=is_document) for one in condition.operands])
    if isinstance(condition, Comparison) and condition.operator == "$all":
        condition = condition._replace(operator="==")
    names = condition.names
    if is_document and names[0] in _NEVER_ARRAYS:
        return condition
    match condition:
        case Comparison(_, sign, value) if sign in _POSITIVE:
            return Junction("!", [_along_path(Comparison(names, _POSITIVE[sign], value))])
        case Comparison(_, "$exists", False):
            return Junction("!", [_along_path(Comparison(names, "$exists", value=True))])
        case ElementMatch(_, operands):
            tests = [_rewrite(one, is_document=False) for one in operands]
            if any(leaf.names for leaf in leaves(operands)):
                tests.append(Junction("||", [_has_type([], "object"), _has_type([], "array")]))
            return _along_path(ElementMatch(names, tests))
    return _along_path(condition)


def _along_path(test: Comparison | ElementMatch | PathMatch) -> Condition:
    """Apply a test without negation to every value at its path."""
    if not (names := test.names):
        return test
    last = test._replace(names=names[-1:])
    crossed = [names[:length] for length in range(position_of(names[0]) is None, len(names))]
    if not crossed:
        return _value_or_element(test)
    crosses_array = Junction("||", [_has_type(prefix, "array") for prefix in crossed])
    direct = _value_or_element(test)
    if _matches_missing(test):
        direct = Junction("&&", [direct, Junction("!", [crosses_array])])
    inside: Condition = PathMatch(names, [_value_or_element(last)], [last])
    if crossed == [names[:1]] and position_of(names[1]) is None:  # an index on `a[*].b` serves this form
        inside = ElementMatch(names[:1], [_has_type([], "object"), _value_or_element(last)])
    # An index on the path has null for these documents. As a range, it ranks below an index on the elements.
    return Junction("||", [direct, Junction("&&", [crosses_array, _has_type(names, "null"), inside])])


def _value_or_element(test: Condition) -> Condition:
    if not isinstance(test, Comparison) or test.operator not in _MATCH_ELEMENTS:
        return test
    has_element = ElementMatch(test.names, [test._replace(names=[])])
    return Junction("||", [test, Junction("&&", [_has_type(test.names, "array"), has_element])])


def _matches_missing(test: Condition) -> bool:
    return Matcher([test]).matches({})


def _has_type(names: Sequence[str], name: str) -> Comparison:
    return Comparison(names, "$type", name)
