"""Tells the subqueries of FACETS which attributes it counts."""

from __future__ import annotations

from typing import Any

from msgspec.structs import replace

from themis_server.indexes.paths import parse_path
from themis_server.query.optimizer.simplification import members_of
from themis_server.query.planner.analysis import only_reads
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import Block, Parameter, Result, Subplan, Variable
from themis_server.query.store import Grouping
from themis_server.query.tree import Array, Attribute, Bind, Call, Literal, Member, Node, Object


def with_counted_subqueries(call: Call, parameters: Parameters) -> Call:
    """Let each subquery that returns documents return only the counted attributes, if the paths are constant."""
    paths, options, *sources = call.arguments
    if (members := members_of(options)) is None:
        return call
    names, group = _constant(paths, parameters), _constant(members.get("groupBy", Literal(None)), parameters)
    if not isinstance(names, list) or not all(
        isinstance(name, str) for name in (*names, "" if group is None else group)
    ):
        return call
    try:
        parsed = [parse_path(name) for name in (names if group is None else (*names, group))]
    except ValueError:  # the function warns
        return call
    attributes = sorted({str(path[0]) for path in parsed})
    nested = {path[0] for path in parsed if path[1:]}
    groupings = [Grouping((name,), by_element=name not in nested) for name in attributes]

    def counted(source: Node) -> Node:
        match source:
            case Subplan(Block((*steps, Result(Variable() as document, False) as result))) if only_reads(source):
                row = Object(members=tuple([Member(Literal(name), Attribute(document, name)) for name in attributes]))
                result = replace(
                    result, value=row, groupings=(*groupings,) if group is None else (Grouping((*attributes,)),)
                )
                return replace(source, block=replace(source.block, steps=(*steps, result)))
        return source

    return replace(call, arguments=(paths, options, *map(counted, sources)))


def _constant(node: Node, parameters: Parameters) -> Any:
    """Return the value of a literal or a parameter, and any other node as it is."""
    match node:
        case Literal(value):
            return value
        case Parameter(name):
            return parameters.raw(Bind(name=name))
        case Array(items):
            return [_constant(item, parameters) for item in items]
    return node
