"""Lets `ordering_checks` guard the writes that a negated range of numbers selects.

A range matches only numbers, so "not at least 60" matches `"75.00"` and `"PT48H"`. The check cannot see that through
IS_NUMBER. An interval between two numbers selects the same documents, by comparisons alone.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence

from themis_server.query.filters.conditions import Comparison, Condition, Junction, PathMatch


def negated_intervals(conditions: Sequence[Condition]) -> list[Condition]:
    """Return those conditions that negate a range of numbers, with each such range as an interval."""
    return [_with_intervals(one) for one in conditions if _negates_range(one, is_negated=False)]


def _negates_range(condition: Condition, *, is_negated: bool) -> bool:
    if isinstance(condition, Comparison):
        return is_negated and condition.required_type == "number"
    is_negated ^= isinstance(condition, Junction) and condition.operator == "!"
    return any(_negates_range(one, is_negated=is_negated) for one in condition.operands)


def _with_intervals(condition: Condition) -> Condition:
    if isinstance(condition, PathMatch):
        condition = condition._replace(at_position=list(map(_with_intervals, condition.at_position)))
    if not isinstance(condition, Comparison):
        return condition._replace(operands=list(map(_with_intervals, condition.operands)))
    if condition.required_type != "number":
        return condition
    names, sign, bound = condition
    ends = (bound, sys.float_info.max) if sign[0] == ">" else (-sys.float_info.max, bound)
    return Comparison(names, "$interval", (*ends, sign != ">", sign != "<"))
