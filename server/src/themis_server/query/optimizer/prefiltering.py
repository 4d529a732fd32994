"""Applies the option `prefilter` of graph searches, and finds the traversals that may lose vertices without it.

The option changes results, so this is no optimizer rule: it cannot be disabled, and what it cannot apply is an error.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from msgspec.structs import replace

from themis_server.query.errors import Number, QueryError
from themis_server.query.optimizer.path_conditions import (
    HopCondition,
    PathAnalyzer,
    filter_at_every_depth,
    path_variables,
    with_expanded_filters,
    with_hop_variables,
)
from themis_server.query.planner.analysis import conjuncts, defined_variables, hop_variables, is_pure, used_variables
from themis_server.query.planner.steps import Block, Compute, Filter, GraphSearch, PathSearch, Step, Traversal, Variable
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Attribute, Binary, Call, Match, Node, Quantified, Unary
from themis_server.query.walk import children, map_children, nodes

_EXAMPLE: Final = "FILTER path.edges[*].open ALL == true"


def apply_prefilters(plan: Block) -> Block:
    """Return the plan with the `hop_filters` that the option asks for, and with `may_lose_vertices` set.

    Raises:
        QueryError: a search has the option, but no suitable filter, or one that cannot be applied to single steps.
    """
    if not any(isinstance(node, GraphSearch) and (node.prefilter or _is_global(node)) for node in nodes(plan)):
        return plan
    variables = VariableAllocator(plan)

    def visit(node: Node) -> Node:
        node = map_children(node, visit)
        if not isinstance(node, Block):
            return node
        steps = list(node.steps)
        for at, step in enumerate(node.steps):
            if isinstance(step, GraphSearch) and (step.prefilter or _is_global(step)):
                steps[at] = _planned(step, node.steps[at + 1 :], variables)
        return replace(node, steps=tuple(steps))

    found = visit(plan)
    assert isinstance(found, Block)
    return found


def _is_global(step: GraphSearch) -> bool:
    return isinstance(step, Traversal) and step.options.unique_vertices == "global"


def _planned(step: GraphSearch, later: Sequence[Step], variables: VariableAllocator) -> GraphSearch:
    following = with_expanded_filters(later)
    conditions = [part for one in following if isinstance(one, Filter) for part in conjuncts(one.condition)]
    if step.prefilter:
        step = with_hop_variables(step, variables) if isinstance(step, PathSearch) else step
        of_path = _derived_from(path_variables(step), following)
        applied = [one for one in conditions if _is_universal(one) and of_path & used_variables(one)]
        if not applied:
            detail = f"prefilter needs a path variable and an ALL or NONE filter directly after the FOR: {_EXAMPLE}"
            raise QueryError(Number.INVALID_OPTIONS_ATTRIBUTE, detail, step.at)
        found = [part for one in applied for part in _hop_conditions(step, one, following)]
        step = replace(step, hop_filters=(filter_at_every_depth(step, found),))
        conditions = [one for one in conditions if one not in applied]
    if isinstance(step, Traversal) and _is_global(step):
        of_route = _derived_from(step.variables[1:], following)
        return replace(step, may_lose_vertices=any(_depends_on_route(one, of_route) for one in conditions))
    return step


def _is_universal(condition: Node) -> bool:
    match condition:
        case Quantified("ALL" | "NONE") | Match(_, "ALL" | "NONE") | Unary("!", Quantified("ANY") | Match(_, "ANY")):
            return True
        case Binary("NOT IN", _, array) | Unary("!", Binary("IN", _, array)):
            return any(isinstance(one, Attribute) and one.name in ("edges", "vertices") for one in nodes(array))
    return False


def _hop_conditions(step: GraphSearch, condition: Node, following: Sequence[Step]) -> Iterator[HopCondition]:
    found = list(PathAnalyzer(step, hop_variables(step)[1], None).implied_by(condition))
    is_late = any(defined_variables(one) & used_variables(condition) for one in following)
    has_subquery = any(isinstance(one, Block) for one in nodes(condition))
    if is_late or has_subquery or not is_pure(condition) or not found or any(one.depth for one in found):
        raise QueryError(
            Number.INVALID_OPTIONS_ATTRIBUTE,
            f"prefilter cannot test this condition on single edges or vertices: write it like {_EXAMPLE}, "
            "and compute subqueries and DOCUMENT() in a LET before the FOR",
            condition.at,
        )
    yield from found


def _derived_from(sources: Sequence[Variable], following: Sequence[Step]) -> set[int]:
    """Return some variables, and those of the LETs that depend on the route in them."""
    found = {one.id for one in sources}
    for step in following:
        if isinstance(step, Compute) and _depends_on_route(step.value, found):
            found.add(step.variable.id)
    return found


def _depends_on_route(node: Node, variables: set[int]) -> bool:
    """Whether another path to the same vertex may give another value. The first one has the least length or weight."""
    match node:
        case Call("LENGTH", (Attribute(Variable(), "edges" | "vertices"),)) | Attribute(Variable(), "weights"):
            return False
        case Variable(number):
            return number in variables
    return any(_depends_on_route(child, variables) for child in children(node))
