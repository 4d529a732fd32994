"""Brings a plan into a canonical form, so that later rules need not know how a query was written."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable
from itertools import islice
from typing import Any, Final, TypeVar

from msgspec.structs import replace

from themis_server.query.optimizer.alias_inlining import inline_aliases
from themis_server.query.optimizer.bound_hoisting import hoist_bounds
from themis_server.query.optimizer.bulk_joins import mark_bulk_joins
from themis_server.query.optimizer.computed_indexes import match_expressions, match_partial_indexes
from themis_server.query.optimizer.expansion_pushdown import push_down_expansions
from themis_server.query.optimizer.implied_filters import add_implied_filters
from themis_server.query.optimizer.scans import Steps
from themis_server.query.optimizer.simplification import Constants, Simplifier
from themis_server.query.optimizer.subquery_flattening import flatten_subqueries
from themis_server.query.optimizer.union_pushdown import push_into_unions
from themis_server.query.planner.analysis import has_writing_subquery, is_constant, used_variables
from themis_server.query.planner.steps import (
    Block,
    Collect,
    Compute,
    Filter,
    Modify,
    Scan,
    Sort,
    Step,
    Unnest,
    Variable,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Attribute, Literal, Node
from themis_server.query.walk import NodeT, map_children, nodes

T = TypeVar("T", bound=Hashable)

NORMALIZE: Final = "normalize"
_CONSTANT_NODES_MAX: Final = 64


def normalize(plan: Block, constants: Constants) -> Block:
    """Normalization: flatten subqueries, inline aliases, simplify conditions, hoist bounds and add implied filters.

    >>> explain("FOR i IN items LET p = i.price FILTER !(false || p >= 5) RETURN i")
    FOR i IN items        about 165 rows; index range scan using price (price)
      FILTER i.price < 5  about 165 rows
      RETURN i            about 165 rows

    Does not apply to a plan without a scan or a union, and moves nothing that has an effect.
    """
    parts = list(nodes(plan))
    if (united := push_into_unions(plan, parts)) is not plan:
        parts = list(nodes(united))
    if not (scans := [one for one in parts if isinstance(one, Scan)]):
        return united
    found = push_down_expansions(united, parts)
    normalizer = _Normalizer(found, parts if found is united else list(nodes(found)), constants)
    found = normalizer.block(normalizer.flattened(found, is_nested=False), is_nested=False)
    if len(scans) > 1 and any([scan.collection.row_key for scan in scans]):
        found = mark_bulk_joins(found)
    return plan if found == plan else found


class _Normalizer:
    def __init__(self, plan: Block, parts: list[Node], constants: Constants) -> None:
        self._uses = Counter([one.id for one in parts if isinstance(one, Variable)])
        self._variables = VariableAllocator(plan)
        self._uses.subtract(set(self._uses))  # one occurrence is the definition
        self._documents = {one.variable.id: one.collection for one in parts if isinstance(one, Scan)}
        self._writes = any(isinstance(one, Modify) for one in parts)
        self._writes_between_rows = self._writes and any(map(has_writing_subquery, plan.steps))
        definitions = [one for one in parts if isinstance(one, Compute)]
        self._constants = _ConstantVariables(constants, definitions)
        self._simplifier = Simplifier(self._constants, self._documents)

    def flattened(self, node: NodeT, *, is_nested: bool = True) -> NodeT:
        """Flatten subqueries, innermost first."""
        found = map_children(node, self.flattened)
        if not isinstance(found, Block):
            return found
        return replace(
            found, steps=flatten_subqueries(found.steps, self._uses, is_nested=is_nested, writes=self._writes)
        )

    def block(self, block: Block, *, is_nested: bool) -> Block:
        """Apply the other passes. Aliases are inlined outermost first, because subqueries use them."""
        if not any(isinstance(step, Scan) for step in block.steps):
            return replace(block, steps=self._inner_blocks(block.steps))
        steps = inline_aliases(
            match_expressions(self._with_simple_aliases(block.steps), self._constants), self._uses, self._documents
        )
        steps = match_expressions(
            tuple(filter(None, map(self._simplified, self._inner_blocks(steps)))), self._constants
        )
        if not self._writes_between_rows:
            steps = hoist_bounds(steps, self._variables, is_nested=is_nested)
        return replace(block, steps=match_partial_indexes(add_implied_filters(steps), self._constants))

    def _with_simple_aliases(self, steps: Steps) -> Steps:
        """Simplify the definitions that filters and sorts use. Others would only add guards."""
        for step in steps:
            if isinstance(step, Compute) and isinstance(step.value, Variable) and step.value.id in self._documents:
                self._documents[step.variable.id] = self._documents[step.value.id]
        used = {one for step in steps if isinstance(step, Filter | Sort) for one in used_variables(step)}
        return tuple(
            replace(step, value=self._simplifier.value(step.value))
            if isinstance(step, Compute) and step.variable.id in used
            else step
            for step in steps
        )

    def _inner_blocks(self, steps: Steps) -> Steps:
        return tuple([self._with_simple_source(map_children(step, self._subqueries)) for step in steps])

    def _subqueries(self, node: Node) -> Node:
        return self.block(node, is_nested=True) if isinstance(node, Block) else map_children(node, self._subqueries)

    def _simplified(self, step: Step) -> Step | None:
        if isinstance(step, Filter):
            found = self._simplifier.condition(step.condition)
            return None if isinstance(found, Literal) and found.value is True else replace(step, condition=found)
        if isinstance(step, Sort):
            return replace(step, keys=tuple([replace(key, value=self._sort_key(key.value)) for key in step.keys]))
        return map_children(step, self._simplifier.value) if isinstance(step, Collect) else step

    def _with_simple_source(self, step: Step) -> Step:
        if isinstance(step, Unnest) and not self._documents.keys().isdisjoint(used_variables(step.source)):
            return replace(step, source=self._simplifier.value(step.source))
        return step

    def _sort_key(self, node: Node) -> Node:
        match found := self._simplifier.value(node):
            case Attribute(Variable(number), "_id") if number in self._documents:
                return replace(found, name="_key")
        return found


class _ConstantVariables:
    """Extends `Constants` to the variables that have constant definitions."""

    def __init__(self, constants: Constants, definitions: list[Compute]) -> None:
        self._constants = constants
        self._values: dict[int, Node] = {}
        for one in definitions:
            if _is_small(one.value) and _is_small(value := self._resolved(one.value)) and is_constant(value):
                self._values[one.variable.id] = value

    def decide(self, node: Node, outcome: Callable[[Any], T]) -> T | None:
        return self._constants.decide(self._resolved(node), outcome) if _is_small(node) else None

    def _resolved(self, node: Node) -> Node:
        return self._values.get(node.id, node) if isinstance(node, Variable) else map_children(node, self._resolved)


def _is_small(node: Node) -> bool:
    return next(islice(nodes(node), _CONSTANT_NODES_MAX, None), None) is None
