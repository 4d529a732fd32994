"""Rewrites a join into another order, and sorts its rows back into the written one.

Scans give documents by shard and uuid, and key lookups in the order of their keys, so the rows of nested loops are
sorted by these positions. Restoring that order keeps a LIMIT, the ties of a SORT and the pages of a result the same,
whichever plan the statistics select.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import takewhile

from msgspec.structs import replace

from themis_server.query.cost.join_graph import JoinGraph
from themis_server.query.cost.join_search import JoinChoice
from themis_server.query.optimizer.join_ordering import hides_order
from themis_server.query.optimizer.predicate_pushdown import early_copy
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import is_pure, used_variables
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.positions import LookupPosition, RowNumber, ScanPosition
from themis_server.query.planner.steps import (
    CollectionName,
    Compute,
    Filter,
    Loop,
    OrderKey,
    Scan,
    Sort,
    Step,
    Unnest,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Attribute, Literal, Node


def _is_order_neutral(step: Step) -> bool:
    return isinstance(step, Filter | Compute) and is_pure(step)


def keeps_order(steps: Steps, end: int) -> bool:
    """Whether the order of a join's rows can show in the result."""
    return not hides_order(
        next(step for step in steps[end:] if not (isinstance(step, Filter | Compute | Scan | Unnest) and is_pure(step)))
    )


def has_outer_loop(steps: Steps, start: int) -> bool:
    """Whether several rows of its own block may reach a join."""
    return any(isinstance(step, Loop) for step in steps[:start])


def rewrite_join(graph: JoinGraph, choice: JoinChoice, variables: VariableAllocator) -> Steps:
    """Return the steps of a join's block with a choice made."""
    steps, start, end = graph.steps, graph.start, graph.end
    scans = [replace(graph.scans[scan], candidate=candidate) for scan, candidate in zip(*choice, strict=True)]
    if not (displaced := _displaced(choice.order)):
        chosen = dict(zip(map(id, graph.scans), scans, strict=True))
        return tuple([chosen.get(id(step), step) for step in steps])
    guarded = [one for one in graph.predicates if may_fail(one.condition)]
    joined, placed = list[Step](), 0
    for number, scan in zip(choice.order, scans, strict=True):
        constant = [one for one in graph.predicates if not (one.scans or placed)]
        predicates = [*constant, *graph.step(number, placed).predicates]
        joined.append(scan)
        for one in predicates:
            if one not in guarded:
                joined.append(Filter(condition=one.condition, at=one.condition.at))
            elif scan is not scans[-1]:
                joined += early_copy(one.condition)
        placed |= 1 << number
    joined += [Filter(condition=one.condition, at=one.condition.at) for one in guarded]
    before, after = steps[:start], graph.following
    if keeps_order(steps, end):
        row = variables.variable("outer_row")
        keys = [*([row] if has_outer_loop(steps, start) else []), *_written_positions(graph, displaced, row)]
        if any(row.id in used_variables(key) for key in keys):
            before = (*before, Compute(variable=row, value=RowNumber()))
        after = _sorted_by(keys, after)
    return (*before, *joined, *after)


def _written_positions(graph: JoinGraph, displaced: int, outer_row: Node) -> list[Node]:
    """Return the sort keys of the written order. They include every lookup of several keys, which may now be a scan."""
    positions: list[Node] = list(map(position_of, graph.scans))
    joined = {scan.variable.id for scan in graph.scans}
    for at, step in enumerate(graph.written_steps()):
        if step.paths and not (path := step.paths[0]).indexes and not path.is_unique:
            inputs = used_variables(path.lookup)
            epoch = Literal(None) if inputs & joined else outer_row if inputs else Literal(0)
            positions[at] = LookupPosition(position_of(graph.scans[at]), path.lookup, epoch)
            displaced = max(displaced, at + 1)
    return positions[:displaced]


def _displaced(order: Sequence[int]) -> int:
    """Return how many of the first scans must be sort keys. Sorts are stable, so the others need only be in order."""
    return max([later + 1 for at, scan in enumerate(order) for later in order[at:] if later < scan], default=0)


def position_of(scan: Scan) -> ScanPosition:
    """Return the `ScanPosition` of a scan's documents."""
    return ScanPosition(CollectionName(scan.collection), Attribute(scan.variable, "_key"))


def _sorted_by(values: Sequence[Node], following: Steps) -> Steps:
    """Break the ties of the next sort by some values; without one, sort by them."""
    keys, at = tuple(map(OrderKey, values)), len(list(takewhile(_is_order_neutral, following)))
    if isinstance(sort := following[at], Sort) and is_pure(sort):
        return (*following[:at], replace(sort, keys=sort.keys + keys), *following[at + 1 :])
    return (Sort(keys=keys), *following)
