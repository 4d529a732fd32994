"""Makes a comparison with the result of a date function, or with the time of a point, compare times.

The other operand may be a string or a number, even from row to row, so both become strings:

    FILTER s.until > DATE_NOW()             FILTER TO_TIME(s.until) > TO_TIME(DATE_NOW())
    FILTER s.since + 60000 < DATE_NOW()     FILTER s.since - 0 + 60000 < DATE_NOW()

Indexes still apply; see `comparisons.intervals`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from msgspec.structs import replace

from themis_server.query.planner.lineage import STORED, Lineage, Origin, Source, computed, union
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import Parameter
from themis_server.query.tree import MIRRORED, Array, Binary, Call, Literal, Member, Node, Object, Spread
from themis_server.query.values.canonical import EACH
from themis_server.query.values.times import UNITS
from themis_server.query.walk import children, map_children
from themis_server.storage.time_keys import is_time

TO_TIME: Final = "TO_TIME"
_POINTS: Final = "POINTS()"
"""The owner of what is in a point; no collection has this name."""
_TEXT: Final = "text"
_NUMBER: Final = "number"
_MILLISECONDS: Final = "ms"
_TEXT_RESULTS: Final = frozenset(
    {"DATE_ADD", "DATE_SUBTRACT", "DATE_TRUNC", "DATE_ROUND", "DATE_ISO8601", "DATE_UTCTOLOCAL", "DATE_LOCALTOUTC"}
    | {TO_TIME}
)
_RESULTS: Final = {"DATE_NOW": _MILLISECONDS, "DATE_TIMESTAMP": _MILLISECONDS} | dict.fromkeys(_TEXT_RESULTS, _TEXT)
_NUMBERS_OF_TIMES: Final = frozenset({"FLOOR", "CEIL", "ROUND", "AVERAGE", "AVG", "MEDIAN", "PERCENTILE"})
"""Their result is a time if their argument has times."""
_CONSTANT_KINDS: Final = {"str": _TEXT, "int": _NUMBER, "float": _NUMBER, "ExactFloat": _NUMBER}


def of_function(name: str, inputs: Sequence[Lineage]) -> Lineage:
    """Return the lineage of a new value that a function computes, which tells whether it is a time."""
    is_number = name.partition(" ")[0] in _NUMBERS_OF_TIMES
    return _computed(
        inputs, _unit([one for each in inputs for one in each], "") if is_number else _RESULTS.get(name, "")
    )


def of_operator(node: Binary, inputs: Sequence[Lineage]) -> Lineage:
    """Like `of_function`. The difference of two times counts as one too, which changes no comparison with a number."""
    times = [one for each in inputs for one in each if one.time and not one.path]
    if not times or node.operator not in ("+", "-") or _written_kind(node) == _TEXT:
        return computed(inputs)
    return _computed(inputs, _unit(times, _MILLISECONDS if node.operator == "-" else ""))


def _computed(inputs: Sequence[Lineage], time: str) -> Lineage:
    found = computed(inputs)
    return frozenset([one._replace(time=time) for one in found]) if time else found


def of_points(inputs: Sequence[Lineage], windows: Node | None, parameters: Parameters) -> Lineage:
    """Return the lineage of the result of POINTS, given its last argument."""
    unit: Any = None
    if isinstance(windows, Object):
        members = [one for one in windows.members if isinstance(one, Member) and isinstance(one.key, Literal)]
        windows = next((one.value for one in members if getattr(one.key, "value", None) == "unit"), None)
    if isinstance(windows, Literal):
        unit = windows.value
    elif isinstance(windows, Parameter):
        name = windows.name

        def given_unit(params: Mapping[str, Any]) -> str:
            return str(params[name].get("unit") if isinstance(params[name], dict) else params[name])

        unit = parameters.decide((name, "unit"), given_unit)
    time = Origin((EACH, "time"), Source.GIVEN, owner=_POINTS, time=unit if unit in UNITS else _MILLISECONDS)
    others = [one._replace(owner=_POINTS) if one.source is Source.GIVEN else one for one in computed(inputs)]
    return frozenset([time, *others])


def with_time_casts(
    operands: Sequence[Node], sides: Sequence[Sequence[Origin]], parameters: Parameters, *, is_equality: bool
) -> Sequence[Node]:
    """Cast the operands of a comparison, given the origins of the values that it takes from each."""
    times = {one.time for side in sides for one in side} - {""}
    if not times:
        return operands
    unit = min(times - {_TEXT}, default=_MILLISECONDS)
    if any([one.sql_type for side in sides for one in side]):  # its own cast reads milliseconds
        return [
            _cast(operand, own) if (own := _unit(side, _MILLISECONDS)) != _MILLISECONDS else operand
            for operand, side in zip(operands, sides, strict=True)
        ]
    if is_equality and any([one.source > Source.UNKNOWN and not one.is_integer for side in sides for one in side]):
        return operands  # references are equal if they name the same document
    operands = [_as_sum(one, parameters, is_with_number=times != {_TEXT}) for one in operands]
    kinds = [_kind(operand, side, unit) for operand, side in zip(operands, sides, strict=True)]
    if len(set(kinds) - {None}) == 1 and "" not in kinds:
        return operands
    return [
        operand if kind in (None, _TEXT) else _cast(operand, _unit(side, unit))
        for operand, side, kind in zip(operands, sides, kinds, strict=True)
    ]


def with_all_time_casts(node: Node) -> tuple[Node, Lineage]:
    """Cast the comparisons in the expression of an index, whose names are attributes. Also return its lineage."""
    traced = list(map(with_all_time_casts, children(node)))
    operands, inputs = [one for one, _ in traced], [lineage for _, lineage in traced]
    is_range = isinstance(node, Call) and node.name == "IN_RANGE"
    if is_range or (isinstance(node, Binary) and node.operator in (*MIRRORED, "IN", "NOT IN")):
        operands[:3] = with_time_casts(operands[:3], list(map(list, inputs[:3])), Parameters({}), is_equality=False)
    rest = iter(operands)
    changed = map_children(node, lambda _: next(rest))
    if isinstance(node, Binary):
        return changed, of_operator(node, inputs)
    if isinstance(node, Array):
        return changed, union(inputs)
    return changed, of_function(node.name, inputs) if isinstance(node, Call) else STORED


def _unit(side: Sequence[Origin], default: str) -> str:
    return min([one.time for one in side if one.time in UNITS], default=default)


def _kind(operand: Node, side: Sequence[Origin], unit: str) -> str | None:
    """Return `_TEXT` or the unit of an operand's values; empty if only the rows tell, and None if it has no times."""
    if not side:
        return None
    if len(times := {one.time for one in side}) == 1 and times != {""}:
        return times.pop()
    kind = _written_kind(operand)
    return _unit(side, unit) if kind == _NUMBER or all([one.is_integer for one in side]) else kind


def _written_kind(node: Node) -> str:
    match node:
        case Literal(value):
            return _CONSTANT_KINDS.get(value.__class__.__name__, "")
        case Parameter(kind=kind):
            return _CONSTANT_KINDS.get(kind, "")
        case Binary("+", left, right):
            kinds = {_written_kind(left), _written_kind(right)}
            return _TEXT if _TEXT in kinds else _NUMBER if kinds == {_NUMBER} else ""
        case Binary("-" | "*" | "/" | "%") | Call("DATE_NOW" | "DATE_TIMESTAMP"):
            return _NUMBER
        case Call(name):
            return _RESULTS.get(name, "")
    return ""


def _as_sum(node: Node, parameters: Parameters, *, is_with_number: bool) -> Node:
    """A time plus a number is a later time. Subtraction reads a time as milliseconds, where `+` would append to it."""
    if not isinstance(node, Binary) or node.operator != "+":
        return node
    terms = [_as_sum(one, parameters, is_with_number=is_with_number) for one in (node.left, node.right)]
    kinds = list(map(_written_kind, terms))
    is_sum = _NUMBER in kinds or (is_with_number and _TEXT not in kinds)
    if not is_sum or any([_is_other_text(one, parameters) for one in terms]):
        return node
    left, right = [one if _written_kind(one) == _NUMBER else Binary("-", one, Literal(0), at=one.at) for one in terms]
    return replace(node, left=left, right=right)


def _is_other_text(node: Node, parameters: Parameters) -> bool:
    """Whether it is a constant string that is no time."""
    match node:
        case Parameter(name, "str"):
            return not parameters.decide((name, TO_TIME), lambda params: is_time(params[name]))
    return isinstance(node, Literal) and isinstance(node.value, str) and not is_time(node.value)


def _cast(node: Node, unit: str) -> Node:
    if isinstance(node, Array) and not any([isinstance(one, Spread) for one in node.items]):
        return replace(node, items=tuple([_cast(one, unit) for one in node.items]))
    return Call(TO_TIME, (node,) if unit == _MILLISECONDS else (node, Literal(unit)), at=node.at)
