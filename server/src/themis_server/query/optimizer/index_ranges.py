"""Derives the index ranges that contain all matches of a scan's conditions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

import msgspec

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.indexes.secondary.routes import IndexRoute, best_route
from themis_server.query.optimizer.constraints import (
    Constraint,
    constraints_of,
    field_constraints,
)
from themis_server.query.planner.analysis import conjuncts
from themis_server.query.planner.steps import (
    IndexRange,
    Scan,
    Variable,
)
from themis_server.query.tree import Binary, Node
from themis_server.storage.references import EDGE_ENDPOINTS

_UNION_MAX: Final = 32


def ordered_indexes(scan: Scan) -> list[Index]:
    """Return the indexes that are ordered by value, which excludes geo indexes."""
    return [index for index in scan.collection.indexes if not index.is_geo]


def matching_ranges(scan: Scan, conditions: Sequence[Node]) -> list[IndexRange]:
    """Return the range of each index that a conjunction narrows, best first."""
    constraints = field_constraints(conditions, scan.variable)
    found = [_match_index(index, constraints) for index in ordered_indexes(scan)]
    return sorted([one for one in found if one is not None], key=range_rank, reverse=True)


def match_union(scan: Scan, condition: Node, conditions: Sequence[Node]) -> IndexRange | None:
    """Return a range for each operand of a disjunction; None unless each operand narrows an index."""
    operands, ranges = list(_disjuncts(condition)), []
    if not 1 < len(operands) <= _UNION_MAX:
        return None
    shared = matching_ranges(scan, conditions)
    for operand in operands:
        found = next(
            (one for one in matching_ranges(scan, [*conjuncts(operand), *conditions]) if one not in shared), None
        )
        if found is None:
            return None
        ranges.append(found)
    weakest, *others = sorted(ranges, key=range_rank)  # the first stands for the union when ranges are compared
    return msgspec.structs.replace(weakest, union=tuple(others))


def _disjuncts(node: Node) -> Iterator[Node]:
    if isinstance(node, Binary) and node.operator == "||":
        yield from _disjuncts(node.left)
        yield from _disjuncts(node.right)
    else:
        yield node


def _match_index(index: Index, constraints: Mapping[Field, Constraint]) -> IndexRange | None:
    """Return the range to scan in an index; None if the constraints do not narrow it."""
    fields = [parse_field(field) for field in index.fields]
    if any(field.each and field not in constraints for field in fields):
        return None  # documents with an empty array have no entry
    equal: list[tuple[Node, bool]] = []
    for field in fields:
        found = constraints.get(field, Constraint())
        if found.equal is None:
            if not equal and found.low is None and found.high is None:
                return None
            return _index_range(index, equal, found)
        equal.append((found.equal, found.is_list))
    return _index_range(index, equal, Constraint())


def _index_range(index: Index, equal: list[tuple[Node, bool]], bounds: Constraint) -> IndexRange:
    values, is_list = zip(*equal, strict=True) if equal else ((), ())
    return IndexRange(index=index, equal=values, is_list=is_list, low=bounds.low, high=bounds.high)


def range_rank(index_range: IndexRange) -> tuple[int, int, int]:
    return (
        len(index_range.equal),
        (index_range.low is not None) + (index_range.high is not None),
        len(index_range.index.stored),
    )


def open_bounds(within: IndexRange, conditions: Sequence[Node], document: Variable) -> tuple[bool, bool] | None:
    """Return whether each bound is excluded; None unless the range has one entry for each match of the conditions."""
    fields, prefix = [parse_field(field) for field in within.index.fields], len(within.equal)
    if any(field.each for field in fields[prefix:]) or any(field.names[0] in EDGE_ENDPOINTS for field in fields):
        return None
    enforced = set(zip(fields, map(Constraint, within.equal, within.is_list), strict=False))
    for field in fields[prefix : prefix + 1]:
        enforced |= {(field, Constraint(low=within.low)), (field, Constraint(high=within.high))}
    open_low = open_high = False
    for condition in conditions:
        found = next((one for one in constraints_of(condition, document) if one in enforced), None)
        if found is None:
            return None
        if isinstance(condition, Binary) and condition.operator in ("<", ">"):
            open_low, open_high = open_low or found[1].low is not None, open_high or found[1].high is not None
    return open_low, open_high


def route_of(scan: Scan, within: IndexRange) -> IndexRoute | None:
    """Return the route by which a range can be read, if any."""
    index = within.index
    if within.union or (index.sparse and len(within.equal) + (within.low is not None) < len(index.fields)):
        return None
    return best_route(scan.collection.routes, index, (*within.is_list, True).index(True))
