"""Evaluates conditions on decoded JSON, with the result that their AQL has."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.filters.conditions import (
    RANGES,
    TYPES,
    Comparison,
    Condition,
    ElementMatch,
    Junction,
    PathMatch,
    leaves,
    member_at,
    position_of,
)
from themis_server.query.planner.lineage import (
    GIVEN,
    NO_REFERENCE,
    STORED,
    Lineage,
    Origin,
    Source,
    comparison_form,
    nested,
    of_document,
    select,
    select_path,
)
from themis_server.query.store import Collection
from themis_server.query.values.canonical import EACH, Converter, converter
from themis_server.query.values.letter_case import lower_case
from themis_server.query.values.order import compare, sort_key
from themis_server.query.values.patterns import InvalidPattern, compile_regex, is_found
from themis_server.query.values.text_encodings import reject_text_number
from themis_server.schema.sql_types import Types, cast_operand, cast_within, compared_as, path_of

_REGEX_SECONDS_MAX: Final = 1.0
"""For all strings of one document, since no query time limit applies."""

_EQUALITIES: Final = ("==", "!=", "IN", "NOT IN")
_MEMBERSHIPS: Final = ("$has", "$all", "$contains")

_Test = Callable[[Any], bool]


class Matcher:
    """Compiled conditions, for one thread at a time. Methods raise `QueryError` as a query would."""

    def __init__(
        self, conditions: Sequence[Condition], collection: Collection | None = None, types: Types | None = None
    ) -> None:
        """With the `collection` of the documents, its references match in every spelling. Other values have `types`."""
        self._namespace = None if collection is None else collection.namespace
        typed = [Origin(path_of(at), Source.STORED, sql_type=compared_as(one)) for at, one in (types or {}).items()]
        self._test = self._all(conditions, of_document(collection).union(typed))
        self._regex_s = 0.0

    def matches(self, document: Any) -> bool:
        """Whether a document meets all conditions."""
        self._regex_s = 0.0
        return self._test(document)

    def match_each(self, elements: Iterable[Any]) -> list[bool]:
        """Like `matches`, for several values of one document."""
        self._regex_s = 0.0
        return list(map(self._test, elements))

    def _all(self, conditions: Sequence[Condition], subject: Lineage) -> _Test:
        return self._compile(Junction("&&", conditions), subject)

    def _compile(self, condition: Condition, subject: Lineage) -> _Test:
        if isinstance(condition, Junction):
            tests = [self._compile(operand, subject) for operand in condition.operands]
            combine, negates = any if condition.operator == "||" else all, condition.operator == "!"
            return lambda document: combine(test(document) for test in tests) != negates
        names = condition.names
        if isinstance(condition, ElementMatch):
            matches = self._all(condition.operands, select(select_path(subject, names)))
            return lambda document: isinstance(found := member_at(document, names), list) and any(map(matches, found))
        if isinstance(condition, PathMatch):
            parents = _typed_parents(subject, names)
            return _path_test(names, self._all(condition.operands, parents), self._all(condition.at_position, parents))
        if condition.operator == "$regex":
            expression = condition.value
            return lambda document: self._search(expression, member_at(document, names))
        stored = select_path(subject, names)
        if condition.operator in _MEMBERSHIPS:
            condition = _with_casts(condition, select(stored))
        elif condition.operator in _EQUALITIES or condition.required_type == "string":
            condition = _with_casts(condition, stored)
        form = comparison_form(stored, GIVEN) if condition.operator in _EQUALITIES else ()
        if form and self._namespace is not None:
            return _reference_test(condition, converter(form), self._namespace)
        return _comparison_test(condition)

    def _search(self, expression: str, text: Any) -> bool:
        if not isinstance(text, str):
            return False
        if self._regex_s > _REGEX_SECONDS_MAX:
            detail = f"$regex took more than {_REGEX_SECONDS_MAX:g} s on one document; simplify it"
            raise QueryError(Number.RESOURCE_LIMIT, detail)
        began_s, pattern = time.thread_time(), compile_regex(expression)
        assert not isinstance(pattern, InvalidPattern)
        found = is_found(pattern, text)
        self._regex_s += time.thread_time() - began_s
        return found


def compares_containers(conditions: Sequence[Condition]) -> bool:
    """Whether a `Matcher` reads whole strings, arrays or objects, so that its time grows with the document."""
    return any(
        not isinstance(leaf, Comparison)
        or (leaf.operator.startswith("$") and leaf.operator != "$exists")
        or any(map(_is_container, leaf.values))
        for leaf in leaves(conditions)
    )


def _with_casts(condition: Comparison, compared: Lineage) -> Comparison:
    value, listed = condition.value, (EACH,) if condition.operator in ("IN", "NOT IN") else ()
    for one in compared:
        if one.sql_type:
            value = cast_within(value, (*listed, *one.path), one.sql_type, cast_operand)
    return condition._replace(value=value)


def _typed_parents(subject: Lineage, names: Sequence[str]) -> Lineage:
    """Return the SQL types within what `_parents` yields, by the names that the operands of a `PathMatch` use."""
    for name in names[:-1]:
        subject = select(subject, name) | (NO_REFERENCE if (at := position_of(name)) is None else select(subject, at))
        subject |= select(subject)
    if (position := position_of(names[-1])) is not None:
        subject |= nested(select(subject, position), names[-1])
    return STORED.union([one._replace(source=Source.STORED) for one in subject if one.sql_type])


def _is_container(value: Any) -> bool:
    return isinstance(value, list | dict)


def _path_test(names: Sequence[str], by_name: _Test, at_position: _Test) -> _Test:
    def holds(parent: Any) -> bool:
        return at_position(_as_object(parent, names[-1])) if isinstance(parent, list) else by_name(parent)

    # `$elemMatch` reads a nested array as an object.
    return lambda subject: any(map(holds, _parents(_as_object(subject, names[0]), names)))


def _as_object(value: Any, name: str) -> Any:
    """Return an array as an object with the element that a name stands for, if any. Other values stay."""
    if not isinstance(value, list):
        return value
    position = position_of(name)
    return {} if position is None or position >= len(value) else {name: value[position]}


def _parents(parent: Any, names: Sequence[str]) -> Iterator[Any]:
    """Yield the values in which the last name of a path is looked up."""
    name, *rest = names
    if not rest:
        yield parent
        return
    value = member_at(_as_object(parent, name), [name])
    if isinstance(parent, list) and not _is_container(value):
        return
    children = [value]
    if isinstance(value, list):
        children = [element for element in value if isinstance(element, dict)]
        if (position := position_of(rest[0])) is not None and position < len(value):
            children.append(value)
    for child in children:
        yield from _parents(child, rest)


def _reference_test(condition: Comparison, convert: Converter, namespace: str) -> _Test:
    sign = "IN" if condition.operator in ("==", "IN") else "NOT IN"
    test = _comparison_test(Comparison([], sign, [convert(one, namespace) for one in condition.values]))
    return lambda document: test(convert(member_at(document, condition.names), namespace))


def _comparison_test(condition: Comparison) -> _Test:
    names, sign, value = condition
    if sign == "$exists":
        return lambda document: (isinstance(of := member_at(document, names[:-1]), dict) and names[-1] in of) is value
    if sign.startswith("$"):
        return lambda document: _passes(member_at(document, names), sign, value)
    if sign in RANGES:
        holds, required = RANGES[sign], condition.required_type

        def is_in_range(document: Any) -> bool:
            found = member_at(document, names)
            if found.__class__ is str and required == "number":
                reject_text_number(found, value)
            return TYPES[found.__class__] == required and holds(compare(found, value), 0)

        return is_in_range
    members, has_containers = set(map(sort_key, condition.values)), compares_containers([condition])

    def is_wanted(document: Any) -> bool:
        found = member_at(document, names)
        is_member = (has_containers or not _is_container(found)) and sort_key(found) in members
        return is_member == (sign in ("==", "IN"))

    return is_wanted


def _passes(found: Any, test: str, operand: Any) -> bool:
    match test, found:
        case "$type", _:
            return bool(TYPES[found.__class__] == operand)
        case "$has" | "$all" | "$contains", list():
            return sort_key(operand) in map(sort_key, found)
        case "$size", list():
            return bool(len(found) == operand)
        case "$contains", str():
            return operand in found
        case "$icontains", str():
            return lower_case(operand) in lower_case(found)
        case "$startsWith", str():
            return bool(found.startswith(operand))
    return False
