"""Turns the restrictions on an index field into intervals of values, once their operands are known."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Any, Final, NamedTuple

from themis_server._generated.names import looks_like_uuid
from themis_server.indexes.secondary.entries import Index, IndexCondition, Span, exact_spans, spans
from themis_server.indexes.secondary.key_encoding import BYTES_MAX
from themis_server.query.comparisons.arithmetic_bounds import MAGNITUDE_MAX, solve
from themis_server.query.values.canonical import canonical_id, canonical_part
from themis_server.query.values.casts import to_string
from themis_server.query.values.order import compare, sort_key
from themis_server.query.values.patterns import InvalidPattern, compile_regex
from themis_server.query.values.prefixes import case_variants, like_prefix, regex_prefix, successor
from themis_server.query.values.times import milliseconds_of
from themis_server.schema.keys import key_spellings
from themis_server.storage.references import UUID_CHARACTERS
from themis_server.storage.time_keys import is_time, nearby_dates

INTERVALS_MAX: Final = 64
"""A restriction that needs more intervals is left to the filter."""
BY_TIME: Final = "TIME"
_TIME_OF_DAY: Final = re.compile(r"([T ][\d:.Zz+-]*)?", re.ASCII)
_DATE_LENGTH: Final = 10
_UUID_CASES_MAX: Final = 8
_NUMBER_START: Final = re.compile(r"-|-?\d+\.?\d*(?:e-?\d*)?", re.ASCII)


class Bound(NamedTuple):
    """One end of an interval. For `warns` see `Restriction`."""

    value: Any
    is_open: bool = False
    warns: bool = False
    time: str = ""
    """The time that it stands for, if the field is compared as one."""


Interval = tuple[Bound | None, Bound | None]
Lookup = tuple[Index, Sequence[Sequence[Any]], Bound | None, Bound | None]
"""An index, the allowed values of its leading fields, and bounds on the next."""

_EVERYTHING: Final[Sequence[Interval]] = ((None, None),)
_UNUSABLE: Final = Bound(None)
_BEFORE_ALL: Final = (sort_key(None), False)
_AFTER_ALL: Final = ((sort_key({})[0] + 1,), False)


def lookups(
    index: Index, equal: Sequence[Sequence[Any]], restrictions: Sequence[tuple[str, Any, bool]]
) -> list[Lookup]:
    """Return disjoint lookups, at least one, for the (operator, value, warns) of some `Restriction`s."""
    if not equal and any([operator == "REFERENCE" and not _references(value) for operator, value, _ in restrictions]):
        return [unusable_lookup(index)]  # a join would read the whole index for each row
    if any(
        [
            operator.endswith(BY_TIME) and value.__class__ is str and not is_time(value)
            for operator, value, _ in restrictions
        ]
    ):
        return [unusable_lookup(index)]  # no number stands for it
    return [(index, equal, low, high) for low, high in intervals(restrictions)] or [empty_lookup(index)]


def empty_lookup(index: Index) -> Lookup:
    """Return a lookup that finds nothing."""
    return index, [()] * len(index.fields), None, None


def unusable_lookup(index: Index) -> Lookup:
    """Return a lookup that no index can serve."""
    return index, [()] * len(index.fields), _UNUSABLE, None


def spans_of(
    index: Index, equal: Sequence[Sequence[Any]], low: Bound | None, high: Bound | None, *, is_exact: bool = False
) -> list[Span] | None:
    """Return the `spans` or `exact_spans` of a lookup; None if the index cannot serve it."""
    if low is _UNUSABLE:
        return None
    if low is None and high is None:
        condition = IndexCondition(equal)
    else:
        is_open = low is not None and low.is_open, high is not None and high.is_open
        condition = IndexCondition(
            equal, low and low.value, high and high.value, low is not None, high is not None, is_open
        )
    return exact_spans(index, condition) if is_exact else spans(index, condition)


def intervals(restrictions: Iterable[tuple[str, Any, bool]]) -> Sequence[Interval]:
    """Return disjoint ascending intervals that hold every value which satisfies all restrictions."""
    found = _EVERYTHING
    for restriction in restrictions:
        found = _intersection(found, _allowed(*restriction))
    return found


def _allowed(operator: str, value: Any, warns: bool) -> Sequence[Interval]:
    match operator:
        case "<" | "<=":
            return [(None, Bound(value, operator == "<", warns))]
        case ">" | ">=":
            return [(Bound(value, operator == ">", warns), None)]
        case _ if operator.endswith(BY_TIME):
            return _times(operator.partition(" ")[0], value)
        case "!=":
            return _without([value])
        case "NOT IN":
            return _without(value[:INTERVALS_MAX]) if value.__class__ is list else _EVERYTHING
        case "OUTSIDE":
            low, high = [Bound(one, is_open=True) for one in value]
            return [(None, low), (high, None)] if compare(*value) <= 0 else _EVERYTHING
        case "STARTS_WITH":
            prefixes = value if value.__class__ is list else [value]
            if len(prefixes) > INTERVALS_MAX or any([one.__class__ is not str for one in prefixes]):
                return _EVERYTHING
            return _union([interval for one in prefixes for interval in _strings_with(one)])
        case "REFERENCE":
            return _references(value) or _EVERYTHING
        case "ARITHMETIC":
            return _EVERYTHING if (solution := solve(*value)) is None else _cast_between(*solution)
    return _matching(operator, to_string(value))


def _times(operator: str, bound: Any) -> Sequence[Interval]:
    """Return the numbers and the strings whose `TO_TIME` satisfies a comparison."""
    if not is_time(bound):
        return _allowed(operator, bound, False)
    number, text = [Bound(value, "=" not in operator, time=bound) for value in (milliseconds_of(bound), bound)]
    return [(None, number), (Bound(""), text)] if "<" in operator else [(number, Bound("", True)), (text, None)]


def _references(value: Any) -> Sequence[Interval] | None:
    """Return the values that may name the same document; None without its name, which a UUID does not reveal."""
    if value.__class__ is not str:
        return None if value.__class__ is list else [_point(value)]
    collection, _, key = value.partition("/")
    if value.startswith("urn:") or looks_like_uuid(key):
        return None
    prefixes = ["urn:"]
    names = [value]
    if (canonical := canonical_id(value, "")) != value:
        names += [f"{collection}/{one}" for one in key_spellings(canonical_part(key))]
        prefixes += [f"{collection}/{one}" for one in case_variants(canonical[-UUID_CHARACTERS:], _UUID_CASES_MAX)]
    return _union([*map(_point, names), *map(_strings_from, prefixes)])


def _cast_between(low: float, high: float) -> Sequence[Interval]:
    """Return the values that arithmetic may treat as numbers in an interval: also any string, array or object."""
    low, high = [min(max(end, -MAGNITUDE_MAX), MAGNITUDE_MAX) for end in (low, high)]
    points = [_point(value) for value in (None, False, True) if low <= bool(value) <= high]
    beyond = (Bound(True, is_open=True), Bound(-MAGNITUDE_MAX)), (Bound(MAGNITUDE_MAX), None)
    return _union([*points, (Bound(low), Bound(high)), *beyond])


def _matching(operator: str, pattern: str) -> Sequence[Interval]:
    """Return the values that may match a pattern once they are cast to strings."""
    prefix, is_whole = pattern, False
    if operator == "=~":
        prefix = "" if isinstance(compile_regex(pattern), InvalidPattern) else regex_prefix(pattern)
    elif operator != "PREFIX":
        prefix, is_whole = like_prefix(pattern)
    prefixes = case_variants(prefix[:BYTES_MAX], INTERVALS_MAX) if operator == "ILIKE" else [prefix]
    if not prefixes[0]:
        return _EVERYTHING
    is_point = is_whole and operator == "LIKE"
    strings = [_point(prefix)] if is_point else [interval for one in prefixes for interval in _strings_with(one)]
    return _union([*strings, *[interval for one in prefixes for interval in _cast_to(one[:BYTES_MAX])]])


def _cast_to(prefix: str) -> list[Interval]:
    """Return the values other than strings whose text may have a prefix."""
    if _NUMBER_START.fullmatch(prefix):
        return [(Bound(True, is_open=True), Bound("", is_open=True))]
    if prefix[0] in "[{":
        return [(Bound([]), None)]
    return [_point(value) for value in (False, True) if to_string(value).startswith(prefix)]


def _point(value: Any) -> Interval:
    return Bound(value), Bound(value)


def _strings_with(prefix: str) -> list[Interval]:
    """Return the strings that may have a prefix. A time is ordered by its key, which may be of another day."""
    may_be_time = prefix[:1].isdigit() and (_TIME_OF_DAY.fullmatch(prefix[_DATE_LENGTH:]) or is_time(successor(prefix)))
    return list(map(_strings_from, (may_be_time and nearby_dates(prefix)) or [prefix]))


def _strings_from(prefix: str) -> Interval:
    return Bound(prefix), Bound(successor(prefix) or [], is_open=True)


def _without(values: list[Any]) -> list[Interval]:
    cuts = [Bound(value, is_open=True) for value in sorted(values, key=sort_key)]
    return list(zip([None, *cuts], [*cuts, None], strict=True))


def _union(parts: Iterable[Interval]) -> list[Interval]:
    merged: list[Interval] = []
    for low, high in sorted(parts, key=lambda interval: _start(interval[0])):
        if merged and not _end(merged[-1][1]) < _start(low):
            merged[-1] = merged[-1][0], max(merged[-1][1], high, key=_end)
        else:
            merged.append((low, high))
    return merged


def _intersection(one: Sequence[Interval], other: Sequence[Interval]) -> list[Interval]:
    found: list[Interval] = []
    at = other_at = 0
    while at < len(one) and other_at < len(other):
        low, high = max(one[at][0], other[other_at][0], key=_start), min(one[at][1], other[other_at][1], key=_end)
        if _start(low) < _end(high):
            found.append((low, high))
        if high is one[at][1]:
            at += 1
        else:
            other_at += 1
    return found


def _start(low: Bound | None) -> tuple[Any, bool]:
    """Return the position of a bound: a value, and whether it lies after that value."""
    return _BEFORE_ALL if low is None else (sort_key(low.value), low.is_open)


def _end(high: Bound | None) -> tuple[Any, bool]:
    return _AFTER_ALL if high is None else (sort_key(high.value), not high.is_open)
