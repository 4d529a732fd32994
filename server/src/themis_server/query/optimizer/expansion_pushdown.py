"""Moves the filter and projection of an array expansion into the subquery that it expands.

before  (FOR d IN things RETURN d)[* FILTER CURRENT.n == 7].name
after   (FOR d IN things LET element = d FILTER element.n == 7 RETURN element.name)
"""

from __future__ import annotations

from collections import Counter

from msgspec.structs import replace

from themis_server.query.optimizer.predicates import bound_to
from themis_server.query.planner.analysis import defined_variables, is_infallible, is_pure, used_variables
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.steps import Block, Compute, Filter, Result, Scan, Step, Subplan, Variable
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Current, Element, Expansion, Node
from themis_server.query.walk import map_children, nodes


def push_down_expansions(plan: Block, parts: list[Node]) -> Block:
    """Rewrite the expansions of subqueries, also of one that a LET names for that use alone. `parts` are all nodes."""
    expansions = [one for one in parts if isinstance(one, Expansion) and isinstance(one.of, Subplan | Variable)]
    if not expansions:
        return plan
    occurrences = Counter([one.id for one in parts if isinstance(one, Variable)])
    only_uses = {one.of.id: one for one in expansions if isinstance(one.of, Variable) and occurrences[one.of.id] == 2}
    return map_children(plan, _Rewriter(only_uses, VariableAllocator(plan)).visit)


class _Rewriter:
    def __init__(self, only_uses: dict[int, Expansion], variables: VariableAllocator) -> None:
        self._only_uses = only_uses
        self._variables = variables
        self._defined: set[int] = set()
        self._rewritten: set[int] = set()

    def visit(self, node: Node) -> Node:
        match node := map_children(node, self.visit):
            case Expansion(Subplan() as subquery) if merged := self._merged(subquery, node, is_early=False):
                return _remainder(node, merged)
            case Expansion(Variable(number)) if number in self._rewritten:
                return _remainder(node, node.of)
            case Compute(Variable(number), Subplan() as subquery) if number in self._only_uses:
                if merged := self._merged(subquery, self._only_uses[number], is_early=True):
                    self._rewritten.add(number)
                    node = replace(node, value=merged)
        if isinstance(node, Step):
            self._defined |= defined_variables(node)
        return node

    def _merged(self, subquery: Subplan, expansion: Expansion, *, is_early: bool) -> Subplan | None:
        """`is_early`: whether the subquery is evaluated before the expansion, which may never be reached."""
        *body, result = subquery.block.steps
        if not isinstance(result, Result) or result.distinct or expansion.levels > 1 or not is_pure(subquery):
            return None
        element = self._variables.variable("element")
        conditions = [] if expansion.where is None else [bound_to(expansion.where, Current, element)]
        value: Node = element
        if expansion.count is None:
            value = bound_to(expansion.returns or Current(), Current, element)
            value = bound_to(expansion.each or Element(), Element, value)
        moved = [*conditions, value]
        if moved == [element] or not any(isinstance(step, Scan) for step in body) or not all(map(_can_move, moved)):
            return None
        if expansion.count is not None and may_fail(*conditions):
            return None  # the expansion stops at its LIMIT
        others = {number for one in moved for number in used_variables(one)} - {element.id}
        if is_early and not (others <= self._defined and all(map(is_infallible, moved))):
            return None
        if others and not all(isinstance(step, Filter) for step in body[1:]):
            return None  # work that is done once might be repeated for every outer row
        let, filters = Compute(variable=element, value=result.value), [Filter(condition=one) for one in conditions]
        steps = (*body, let, *filters, replace(result, value=value))
        return replace(subquery, block=replace(subquery.block, steps=steps))


def _can_move(node: Node) -> bool:
    return is_pure(node) and not any(isinstance(one, Current | Block) for one in nodes(node))


def _remainder(expansion: Expansion, array: Node) -> Node:
    """A LIMIT stays, with the projection that follows it."""
    return array if expansion.count is None else replace(expansion, of=array, where=None)
