"""Translates conditions to AQL. Names and values become bind parameters."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from typing import Any, Final, NamedTuple

from themis_server.query.filters.conditions import Condition, ElementMatch, Junction, PathMatch, position_of
from themis_server.schema.intervals import ALL_INTERVALS
from themis_server.schema.sql_types import cast_operand

_ALL_DURATIONS: Final = ", ".join([f'"{bound}"' for bound in ALL_INTERVALS])
_TEMPLATES: Final = {
    "$has": "{value} IN {field}[*]",
    "$size": "(IS_ARRAY({field}) && LENGTH({field}) == {value})",
    "$contains": "(IS_STRING({field}) ? CONTAINS({field}, {value}) : {value} IN {field}[*])",
    "$icontains": "(IS_STRING({field}) && CONTAINS(LOWER({field}), LOWER({value})))",
    "$startsWith": "(IS_STRING({field}) && STARTS_WITH({field}, {value}))",
    "$all": "{value} IN {field}[*]",
    "$regex": "(IS_STRING({field}) && {field} =~ {value})",
}
_TYPE_TESTS: Final = {
    "null": "{field} < false",
    "array": "(IS_ARRAY({field}) && {field} >= [] && {field} < {{}})",
    "object": "IS_OBJECT({field})",
}
"""The comparisons are index ranges."""


class BindParameters(NamedTuple):
    """The bind parameters of a query that is being generated."""

    values: dict[str, Any]

    def bind(self, value: Any) -> str:
        """Add a value, and return its placeholder."""
        name = f"v{len(self.values)}"
        self.values[name] = value
        return f"@{name}"


def filter_clauses(conditions: Sequence[Condition], params: BindParameters) -> str:
    """Return conditions on the document `d` as FILTER operations."""
    return "".join([f"\n  FILTER {_render(condition, 'd', params)}" for condition in conditions])


def conjunction(conditions: Sequence[Condition], params: BindParameters, subject: str = "d") -> str:
    """Return the expression that is true if all conditions hold."""
    return _render(Junction("&&", conditions), subject, params)


def _render(condition: Condition, subject: str, params: BindParameters) -> str:
    def attribute(names: Sequence[str]) -> str:
        return f"{subject}.{params.bind(names)}" if names else subject

    if isinstance(condition, Junction):
        operands = [_render(operand, subject, params) for operand in condition.operands]
        if condition.operator == "!":
            return f"!({' && '.join(operands)})"
        return f"({f' {condition.operator} '.join(operands)})"
    if isinstance(condition, ElementMatch):
        test = conjunction(condition.operands, params, "CURRENT")
        return f"{attribute(condition.names)}[? ANY FILTER {test}]"
    if isinstance(condition, PathMatch):
        return _path_match(condition, subject, params)
    names, sign, operand = condition
    if sign == "$type":
        return _TYPE_TESTS[operand].format(field=attribute(names))
    if sign == "$interval":  # NOEVAL keeps an index from answering in place of the comparisons
        return f"NOEVAL(IN_RANGE({attribute(names)}, {', '.join(map(params.bind, operand))}))"
    if sign == "$exists":
        return f"{'' if operand else '!'}HAS({attribute(names[:-1])}, {params.bind(names[-1])})"
    field, value = attribute(names), params.bind(operand)
    if sign in _TEMPLATES:
        return _TEMPLATES[sign].format(field=field, value=value)
    text, required = f"{field} {sign} {value}", condition.required_type
    if required == "string" and cast_operand(operand, "interval") != operand:
        # No number lies between two strings, unless the attribute is an interval and so they are cast.
        return f"((IS_STRING({field}) || IN_RANGE({field}, {_ALL_DURATIONS}, true, true)) && {text})"
    if required == "number":  # in this order, the comparison meets a number that is stored as a string
        return f"({text} && IS_NUMBER({field}))"
    return text if required is None else f"(IS_{required.upper()}({field}) && {text})"


def _path_match(match: PathMatch, subject: str, params: BindParameters) -> str:
    """Follow a path name by name. Each step has an array of the objects and arrays that may have the next name."""

    def member(name: str) -> str:
        by_name, position = f"CURRENT.{params.bind([name])}", position_of(name)
        return by_name if position is None else f"(IS_ARRAY(CURRENT) ? CURRENT[{position}] : {by_name})"

    parents = f"[{subject}]"
    if (position := position_of(match.names[0])) is not None:  # `$elemMatch` reads a nested array as an object
        parents = f"[IS_ARRAY({subject}) ? {_as_object(subject, position)} : {subject}]"
    for name, following in pairwise(match.names):
        value = member(name)
        inside = f"{value}[* FILTER IS_OBJECT(CURRENT)]"
        if (position := position_of(following)) is not None:
            inside = f"APPEND({inside}, LENGTH({value}) > {position} ? [{value}] : [])"
        alone = f"IS_ARRAY(CURRENT) && !IS_OBJECT({value}) ? [] : [{value}]"
        if position_of(name) is None:
            alone = f"[{value}]"
        parents = f"FLATTEN({parents}[* RETURN IS_ARRAY({value}) ? {inside} : ({alone})])"
    test = conjunction(match.operands, params, "CURRENT")
    if (position := position_of(match.names[-1])) is not None:
        holder = f"[{_as_object('CURRENT', position)}]"
        test = (
            f"IS_ARRAY(CURRENT) ? {holder}[? ANY FILTER {conjunction(match.at_position, params, 'CURRENT')}] : {test}"
        )
    return f"{parents}[? ANY FILTER {test}]"


def _as_object(array: str, position: int) -> str:
    return f'(LENGTH({array}) > {position} ? {{"{position}": {array}[{position}]}} : {{}})'
