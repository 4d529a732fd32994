"""Casts what is compared with an attribute that has an SQL type (see `schema.sql_types`).

The attribute itself stays as it is, so its indexes apply. So does a stored attribute without a type.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from msgspec.structs import replace

from themis_server.query.planner.analysis import used_variables
from themis_server.query.planner.lineage import Lineage, Origin, Source
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import Parameter
from themis_server.query.tree import Array, Call, Literal, Node, Spread
from themis_server.schema.sql_types import TEMPORAL, cast_operand

CAST: Final = "TO_SQL_TYPE"


def with_casts(operands: Sequence[Node], compared: Sequence[Lineage], parameters: Parameters) -> Sequence[Node]:
    """Cast the operands of a comparison to a common type, given the lineage of the values that it takes from each."""
    sides = [[one for one in lineage if not one.path] for lineage in compared]
    declared = {one.sql_type for side in sides for one in side} - {""}
    if not declared or (len(declared) > 1 and not declared.issubset(TEMPORAL)):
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


def _needs_cast(origins: Sequence[Origin], target: str) -> bool:
    types = {one.sql_type for one in origins}
    if types != {""}:
        return bool(types - {target})
    return any([one.source is Source.GIVEN or (one.source is Source.STORED and not one.owner) for one in origins])


def with_cast(node: Node, sql_type: str, parameters: Parameters) -> Node:
    """Return an operand as a value of a type. A constant that is one already stays, since more rules apply to it."""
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
