"""Casts what is compared with an attribute that has an SQL type (see `schema.sql_types`).

The attribute itself stays as it is, so its indexes apply. So does a stored attribute without a type.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Any, Final

from msgspec.structs import replace

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.analysis import used_variables
from themis_server.query.planner.lineage import Lineage, Origin, Source, select, select_path
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import Parameter
from themis_server.query.planner.time_casts import with_time_casts
from themis_server.query.tree import Array, Call, Literal, Member, Node, Object, Spread
from themis_server.query.values.canonical import EACH, Path, Selector
from themis_server.schema.intervals import ALL_INTERVALS
from themis_server.schema.sql_types import TEMPORAL, cast_operand, unreadable

CAST: Final = "TO_SQL_TYPE"
_ORDERED_AS_READ: Final = ("interval", "time")
"""Any other string would be above all values of these types, or between arbitrary ones."""


def with_casts(
    operands: Sequence[Node], compared: Sequence[Lineage], parameters: Parameters, *, is_equality: bool
) -> Sequence[Node]:
    """Cast the operands of a comparison to a common type, given the lineage of the values that it takes from each."""
    sides = list(map(_roots, compared))
    operands = with_time_casts(operands, sides, parameters, is_equality=is_equality)
    declared = {one.sql_type for side in sides for one in side} - {""}
    if not declared:
        return _with_nested_casts(_with_member_casts(operands, compared, parameters), compared)
    if len(declared) > 1 and not declared.issubset(TEMPORAL):
        return operands
    # Every temporal type gives the same result. That of the innermost loop lets it use an index.
    _, target = max(
        (max(used_variables(operand), default=-1), one.sql_type)
        for operand, side in zip(operands, sides, strict=True)
        for one in side
        if one.sql_type
    )
    return [
        with_cast(operand, target, parameters) if _needs_cast(side, target) else operand
        for operand, side in zip(operands, sides, strict=True)
    ]


def _with_member_casts(operands: Sequence[Node], compared: Sequence[Lineage], parameters: Parameters) -> Sequence[Node]:
    """Cast within arrays and objects, as in `[row.at, row.id] > [@at, @id]`."""
    typed = sorted([one for side in compared for one in side if one.sql_type and len(one.path) == 1], key=repr)
    lengths = [len(one.items) for one in operands if isinstance(one, Array)]
    types: dict[Selector, str] = {}
    for origin in typed:
        for selector in range(max(lengths, default=0)) if origin.path == (EACH,) else origin.path:
            types[selector] = origin.sql_type
    found = []
    for operand, side in zip(operands, compared, strict=True):
        needed = {at: one for at, one in types.items() if _needs_cast(_roots(select(side, at)), one)}
        found.append(_with_shape(operand, needed, parameters) if needed else operand)
    return found


def _with_nested_casts(operands: Sequence[Node], compared: Sequence[Lineage]) -> Sequence[Node]:
    """Cast at any depth, as in `order.lines == [{due: @day}]`."""
    typed = [one for side in compared for one in side if one.is_nested and one.path]
    types = {one.path: one.sql_type for one in sorted(typed, key=repr)}
    if not types:
        return operands
    found = []
    for operand, side in zip(operands, compared, strict=True):
        needed = [(at, one) for at, one in types.items() if _needs_cast(_roots(select_path(side, at)), one)]
        shape = [(tuple([step for step in at if step is not EACH]), one) for at, one in needed]
        found.append(Call(CAST, (operand, _shape_of(shape)), at=operand.at) if shape else operand)
    return found


def _shape_of(types: Sequence[tuple[Path, str]]) -> Literal | Object | Array:
    members = defaultdict[Selector, list[tuple[Path, str]]](list)
    for path, sql_type in types:
        if path:
            members[path[0]].append((path[1:], sql_type))
    if names := [one for one in members if isinstance(one, str)]:
        return Object(tuple([Member(Literal(name), _shape_of(members[name])) for name in names]))
    if positions := [one for one in members if isinstance(one, int)]:
        return Array(tuple([_shape_of(members[at]) for at in range(max(positions) + 1)]))
    return Literal(types[0][1] if types else None)


def _with_shape(node: Node, types: Mapping[Selector, str], parameters: Parameters) -> Node:
    positions = [at for at in types if isinstance(at, int)]
    if not positions:
        shape: Node = Object(tuple([Member(Literal(name), Literal(one)) for name, one in types.items()]))
    elif isinstance(node, Array) and all([isinstance(one, Literal | Parameter) for one in node.items]):
        items = [with_cast(one, types[at], parameters) if at in types else one for at, one in enumerate(node.items)]
        return replace(node, items=tuple(items))
    else:
        shape = Array(tuple([Literal(types.get(at)) for at in range(max(positions) + 1)]))
    return Call(CAST, (node, shape), at=node.at)


def _roots(lineage: Lineage) -> list[Origin]:
    return [one for one in lineage if not one.path]


def _needs_cast(origins: Sequence[Origin], target: str) -> bool:
    types = {one.sql_type for one in origins}
    if types != {""}:
        return bool(types - {target})
    return any([one.source is Source.GIVEN or (one.source is Source.STORED and not one.owner) for one in origins])


def _require_readable(node: Node, sql_type: str, parameters: Parameters) -> None:
    problem = (
        unreadable(node.value, sql_type) if isinstance(node, Literal) and node.value not in ALL_INTERVALS else None
    )
    if isinstance(node, Parameter):
        name = node.name
        problem = parameters.decide((name, unreadable, sql_type), lambda params: unreadable(params[name], sql_type))
    if problem:
        raise QueryError(Number.INVALID_DATE_VALUE, problem, node.at)


def with_cast(node: Node, sql_type: str, parameters: Parameters) -> Node:
    """Return an operand as a value of a type. A constant that is one already stays, since more rules apply to it."""
    if sql_type in _ORDERED_AS_READ:
        _require_readable(node, sql_type, parameters)
    match node:
        case Literal(value):
            return node if (cast := cast_operand(value, sql_type)) == value else Literal(cast, at=node.at)
        case Array(items) if not any([isinstance(one, Spread) for one in items]):
            return replace(node, items=tuple([with_cast(one, sql_type, parameters) for one in items]))
        case Parameter(name):

            def is_unchanged(params: Mapping[str, Any]) -> bool:
                return bool(cast_operand(params[name], sql_type) == params[name])

            if parameters.decide((name, CAST, sql_type), is_unchanged):
                return node
    return Call(CAST, (node, Literal(sql_type)), at=node.at)
