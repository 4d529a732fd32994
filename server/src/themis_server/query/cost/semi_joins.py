"""Semi-join reduction: lets a selective collection narrow a scan with which it cannot change places.

    before  FOR u IN users FILTER LENGTH(FOR o IN orders FILTER o.by == u.id && o.lost RETURN 1) > 0
    after   LET join_values = (FOR o IN orders FILTER o.lost RETURN o.by)
            FOR u IN users FILTER u.id IN join_values FILTER LENGTH(...) > 0

That collection is in an existence test, or is joined to the elements of an array. The new filter is implied by the
others, so it changes no row.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from itertools import dropwhile, takewhile
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.query.cost.join_graph import JoinGraph
from themis_server.query.cost.reordering import position_of
from themis_server.query.cost.sampling import can_evaluate
from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.index_fields import attribute_path
from themis_server.query.optimizer.predicates import binary, substituted
from themis_server.query.optimizer.scans import Steps, following_conditions
from themis_server.query.optimizer.simplification import Constants
from themis_server.query.planner.analysis import is_pure, used_variables
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    Filter,
    Loop,
    OrderKey,
    Result,
    Scan,
    Sort,
    Speculative,
    Step,
    Subplan,
    Unnest,
    Variable,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Array, Binary, Current, Element, Expansion, Literal, Match, Node
from themis_server.query.values.casts import to_bool
from themis_server.query.walk import nodes

_NODES_MAX: Final = 64
"""Larger definitions are not followed, so that a chain of them cannot grow exponentially."""


class Reduction(NamedTuple):
    """Only those documents of the scan `at` a position matter whose `outer_value` is some `inner_value`."""

    at: int
    outer_value: Node
    elements: Unnest | None
    """The loop over an array of the document, if `outer_value` is a path in its elements."""
    inner: Scan
    filters: Steps
    inner_value: Node

    def as_join(self, steps: Steps, *, is_inline: bool) -> JoinGraph:
        """Return a join whose second order costs about as much as the reduction."""
        link = binary(self.inner_value, "==", self.outer_value)
        if self.elements is not None:
            path = substituted(self.outer_value, self.elements.variable, Element())
            array = Expansion(self.elements.source, each=None if isinstance(path, Element) else path)
            link = binary(self.inner_value, "IN", array)
        own = [Filter(condition=one) for one in scan_conditions(steps, self.at) if can_evaluate(one)]
        joined = (steps[self.at], *own, self.inner, *self.filters, Filter(condition=link))
        return JoinGraph(joined, 0, len(joined), is_inline=is_inline)

    def apply(
        self, steps: Steps, candidate: int | None, variables: VariableAllocator, finish: Callable[[Steps], Steps]
    ) -> Steps:
        """Rewrite the block. `candidate` is that of the inner scan, and `finish` optimizes its subquery."""
        block = Block(steps=(replace(self.inner, candidate=candidate), *self.filters, Result(value=self.inner_value)))
        renamed = substituted(block, self.inner.variable, variables.variable(self.inner.variable.name))
        assert isinstance(renamed, Block)
        let = Compute(variable=variables.variable("join_values"), value=Subplan(Block(steps=finish(renamed.steps))))
        implied: Node = binary(self.outer_value, "IN", let.variable)
        if self.elements is not None:
            implied = Match(self.elements.source, where=substituted(implied, self.elements.variable, Current()))
        end = self.at + 1 + len(list(following_conditions(steps, self.at)))
        filters = (Filter(condition=implied), *steps[self.at + 1 : end])
        graph = JoinGraph((steps[self.at], *filters), 0, 1 + len(filters))
        (scan,), paths = graph.scans, graph.step(0, 0).paths
        chosen = next((at for at, path in enumerate(paths) if let.variable.id in used_variables(path.lookup)), 0)
        # Documents that are looked up by key come in the order of the keys.
        sort = [Sort(keys=(OrderKey(position_of(scan)),))] if paths and not paths[0].indexes else []
        return (*steps[: self.at], let, replace(scan, candidate=chosen), *filters, *sort, *steps[end:])


def reductions(steps: Steps, constants: Constants) -> Iterator[Reduction]:
    """Yield the ways to narrow the first loop of a block."""
    at = next((at for at, step in enumerate(steps) if isinstance(step, Loop)), 0)
    if not isinstance(outer := steps[at], Scan) or outer.is_volatile:
        return
    following = tuple(takewhile(_commutes_with_filters, steps[at + 1 :]))
    arrays = [one for one in following if isinstance(one, Unnest) and attribute_path(one.source, outer.variable)]
    definitions: dict[Variable, _IfEmpty] = {}
    for position, step in enumerate(following):
        if isinstance(step, Compute) and (found := _if_empty(step.value, definitions)):
            definitions[step.variable] = found
        elif isinstance(step, Filter) and (found := _if_empty(step.condition, definitions)):
            possible = list(_through(found.subquery.steps, at, outer.variable, None))
            if possible and constants.decide(found.value, to_bool) is False:
                yield from possible
        for loop in arrays:
            yield from _through(following[position:], at, loop.variable, loop)


def _commutes_with_filters(step: Step) -> bool:
    return isinstance(step, Filter | Compute | Unnest | Scan | Sort) and is_pure(step)


class _IfEmpty(NamedTuple):
    """What an expression amounts to if the first loop of a subquery has no rows."""

    subquery: Block
    value: Node


def _if_empty(node: Node, definitions: Mapping[Variable, _IfEmpty]) -> _IfEmpty | None:
    """Assume that of the first subquery that an expression uses, directly or through LETs."""
    for use in nodes(node):
        if isinstance(use, Subplan):
            found = _empty_result(use.block)
        elif isinstance(use, Variable) and use in definitions:
            found = definitions[use]
        else:
            continue
        if found is None or len(list(nodes(found.value))) > _NODES_MAX:
            return None
        return found._replace(value=substituted(node, use, found.value))
    return None


def _empty_result(block: Block) -> _IfEmpty | None:
    """Only a COLLECT without groups makes a row out of none."""
    match tuple(dropwhile(lambda step: not isinstance(step, Collect) or step.groups, block.steps)):
        case ():
            return _IfEmpty(block, Array(()))
        case (Collect(_, (AggregateCall(count, "COUNT" | "LENGTH"),), None), Result(value)):
            return _IfEmpty(block, Array((substituted(value, count, Literal(0)),)))
    return None


def _through(inner_steps: Steps, at: int, row: Variable, elements: Unnest | None) -> Iterator[Reduction]:
    """Yield a reduction for each equality that joins a filtered scan, the first of some steps, to a row."""
    if not isinstance(inner := inner_steps[0], Scan) or inner.collection.id <= 0:
        return
    conditions, own = list(filter(can_evaluate, scan_conditions(inner_steps, 0))), {inner.variable.id}
    conditions = [Speculative(one) if may_fail(one) else one for one in conditions]
    filters = tuple([Filter(condition=one) for one in conditions if used_variables(one) == own])
    for equality in [one for one in conditions if filters and isinstance(one, Binary) and one.operator == "=="]:
        for mine, other in ((equality.left, equality.right), (equality.right, equality.left)):
            is_path = elements is None or other == row or attribute_path(other, row) is not None
            if is_path and used_variables(mine) == own and used_variables(other) == {row.id}:
                yield Reduction(
                    at, other, elements, Scan(variable=inner.variable, collection=inner.collection), filters, mine
                )
