"""Attaches the filters that decide what a graph search finds, because it chooses among the paths to a vertex.

These are traversals that visit each vertex once, and path searches with the option `prefilter`. The filters change the
result, so this is no optimizer rule and cannot be disabled.
"""

from __future__ import annotations

from collections.abc import Sequence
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
from themis_server.query.tree import Attribute, Binary, Call, Index, Literal, Match, Node, Quantified, Unary
from themis_server.query.walk import children, map_children, nodes

_EXAMPLE: Final = "FILTER path.edges[*].open ALL == true"


def apply_prefilters(plan: Block) -> Block:
    """Return the plan with those `hop_filters`, and with `needs_single_paths` set.

    Raises:
        QueryError: a search has the option, but no suitable filter, or one that cannot be applied to single steps.
    """
    if not any(map(_is_prefiltered, nodes(plan))):
        return plan
    variables = VariableAllocator(plan)

    def visit(node: Node) -> Node:
        node = map_children(node, visit)
        if not isinstance(node, Block):
            return node
        steps = list(node.steps)
        for at, step in enumerate(node.steps):
            if isinstance(step, Traversal) and _is_prefiltered(step):
                steps[at] = _filtered_traversal(step, node.steps[at + 1 :])
            elif isinstance(step, PathSearch) and _is_prefiltered(step):
                steps[at] = _filtered_path_search(with_hop_variables(step, variables), node.steps[at + 1 :])
        return replace(node, steps=tuple(steps))

    found = visit(plan)
    assert isinstance(found, Block)
    return found


def _is_prefiltered(node: Node) -> bool:
    if isinstance(node, Traversal):
        return node.options.unique_vertices == "global"
    return isinstance(node, PathSearch) and node.prefilter


def _filtered_traversal(step: Traversal, later: Sequence[Step]) -> Traversal:
    """Apply the conditions on every step or on the first: a search under them misses no vertex of a passing path."""
    if len(step.variables) == 1:
        return step
    following = with_expanded_filters(later)
    found, others = list[HopCondition](), _conditions(later[len(following) :])
    for condition in _conditions(following):
        parts = _hop_conditions(step, condition, following)
        if parts and all(one.depth in (None, 1) and not one.is_target_only for one in parts):
            found += parts
        else:
            others.append(condition)
    filters = [
        replace(filter_at_every_depth(step, [one for one in found if one.depth in (depth, None)]), depth=depth)
        for depth in (1, None)
        if any(one.depth == depth for one in found)
    ]
    if step.prune is not None and not _is_one_step(step):
        others.append(step.prune)
    of_route = _derived_from(step.variables[1:], later)
    needs_single_paths = any(_depends_on_route(one, of_route) for one in others)
    return replace(step, hop_filters=tuple(filters), needs_single_paths=needs_single_paths)


def _filtered_path_search(step: PathSearch, later: Sequence[Step]) -> PathSearch:
    following = with_expanded_filters(later)
    of_path = _derived_from(path_variables(step), following)
    applied = [one for one in _conditions(following) if _is_universal(one) and of_path & used_variables(one)]
    if not applied:
        detail = f"prefilter needs an ALL or NONE filter on the path directly after the FOR: {_EXAMPLE}"
        raise QueryError(Number.INVALID_OPTIONS_ATTRIBUTE, detail, step.at)
    found = list[HopCondition]()
    for condition in applied:
        parts = _hop_conditions(step, condition, following)
        if not parts or any(one.depth for one in parts):
            raise QueryError(
                Number.INVALID_OPTIONS_ATTRIBUTE,
                f"prefilter cannot test this condition on single edges or vertices: write it like {_EXAMPLE}, "
                "and compute subqueries and DOCUMENT() in a LET before the FOR",
                condition.at,
            )
        found += parts
    return replace(step, hop_filters=(filter_at_every_depth(step, found),))


def _is_one_step(step: GraphSearch) -> bool:
    return isinstance(step, Traversal) and isinstance(step.high, Literal) and step.high.value == 1


def _conditions(steps: Sequence[Step]) -> list[Node]:
    return [part for one in steps if isinstance(one, Filter) for part in conjuncts(one.condition)]


def _is_universal(condition: Node) -> bool:
    match condition:
        case Quantified("ALL" | "NONE") | Match(_, "ALL" | "NONE") | Unary("!", Quantified("ANY") | Match(_, "ANY")):
            return True
        case Binary("NOT IN", _, array) | Unary("!", Binary("IN", _, array)):
            return any(isinstance(one, Attribute) and one.name in ("edges", "vertices") for one in nodes(array))
    return False


def _hop_conditions(step: GraphSearch, condition: Node, following: Sequence[Step]) -> list[HopCondition]:
    """Return what a condition demands of single steps; nothing if the search cannot evaluate it."""
    is_late = any(defined_variables(one) & used_variables(condition) for one in following)
    if is_late or any(isinstance(one, Block) for one in nodes(condition)) or not is_pure(condition):
        return []
    depth_max = 1 if _is_one_step(step) else None
    return list(PathAnalyzer(step, hop_variables(step)[1], depth_max).implied_by(condition))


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
        case Index(Attribute(Variable(), "vertices"), Literal(0) | Unary("-", Literal(1))):
            return False
        case Variable(number):
            return number in variables
    return any(_depends_on_route(child, variables) for child in children(node))
