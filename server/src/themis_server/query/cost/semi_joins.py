"""Semi-join reduction: lets a selective collection narrow a scan with which it cannot change places.

    before  FOR u IN users FILTER LENGTH(FOR o IN orders FILTER o.by == u.id && o.lost RETURN 1) > 0
    after   LET join_values = (FOR o IN orders FILTER o.lost RETURN o.by)
            FOR u IN users FILTER u.id IN join_values FILTER LENGTH(...) > 0

That collection is in an existence test, or is joined to the elements of an array. The new filter is implied by the
others, so it changes no row.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from itertools import takewhile
from typing import NamedTuple

from msgspec.structs import replace

from themis_server.query.cost.join_graph import JoinGraph
from themis_server.query.cost.reordering import position_of
from themis_server.query.cost.sampling import can_evaluate
from themis_server.query.guards import ConstantEvaluator
from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.index_fields import attribute_path
from themis_server.query.optimizer.predicates import binary, substituted
from themis_server.query.optimizer.scans import Steps, following_conditions
from themis_server.query.planner.analysis import is_pure, used_variables
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import (
    Block,
    Collect,
    Compute,
    Filter,
    Loop,
    OrderKey,
    Parameter,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Unnest,
    Variable,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Array, Binary, Current, Element, Expansion, Match, Node
from themis_server.query.values.casts import to_bool
from themis_server.query.walk import nodes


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


def reductions(steps: Steps) -> Iterator[Reduction]:
    """Yield the ways to narrow the first loop of a block."""
    at = next((at for at, step in enumerate(steps) if isinstance(step, Loop)), 0)
    if not isinstance(outer := steps[at], Scan) or outer.is_volatile:
        return
    following = tuple(takewhile(_commutes_with_filters, steps[at + 1 :]))
    arrays = [one for one in following if isinstance(one, Unnest) and attribute_path(one.source, outer.variable)]
    subqueries = {
        one.variable: one.value for one in following if isinstance(one, Compute) and isinstance(one.value, Subplan)
    }
    for position, step in enumerate(following):
        if isinstance(step, Filter) and (block := _required_rows(step.condition, subqueries)) is not None:
            yield from _through(block.steps, at, outer.variable, None)
        for loop in arrays:
            yield from _through(following[position:], at, loop.variable, loop)


def _commutes_with_filters(step: Step) -> bool:
    return isinstance(step, Filter | Compute | Unnest | Scan | Sort) and is_pure(step)


def _required_rows(condition: Node, subqueries: Mapping[Variable, Subplan]) -> Block | None:
    """Return the subquery of a condition that is false if the first loop of that has no rows."""
    uses = (
        one for one in nodes(condition) if isinstance(one, Subplan) or (isinstance(one, Variable) and one in subqueries)
    )
    if (use := next(uses, None)) is None:
        return None
    block, if_empty = (
        (subqueries[use] if isinstance(use, Variable) else use).block,
        substituted(condition, use, Array(())),
    )
    if any(isinstance(one, Parameter | Collect) for one in (*nodes(if_empty), *block.steps)):
        return None
    return block if ConstantEvaluator(Parameters({})).decide(if_empty, to_bool) is False else None


def _through(inner_steps: Steps, at: int, row: Variable, elements: Unnest | None) -> Iterator[Reduction]:
    """Yield a reduction for each equality that joins a filtered scan, the first of some steps, to a row."""
    if not isinstance(inner := inner_steps[0], Scan) or inner.collection.id <= 0:
        return
    conditions, own = list(filter(can_evaluate, scan_conditions(inner_steps, 0))), {inner.variable.id}
    filters = tuple([Filter(condition=one) for one in conditions if used_variables(one) == own])
    for equality in [one for one in conditions if filters and isinstance(one, Binary) and one.operator == "=="]:
        for mine, other in ((equality.left, equality.right), (equality.right, equality.left)):
            is_path = elements is None or other == row or attribute_path(other, row) is not None
            if is_path and used_variables(mine) == own and used_variables(other) == {row.id}:
                yield Reduction(
                    at, other, elements, Scan(variable=inner.variable, collection=inner.collection), filters, mine
                )
