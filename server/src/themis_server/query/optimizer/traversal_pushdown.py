"""Pushes filters, order and limit into graph searches.

The edges of one vertex are planned as the inner scan of a join, `FOR e IN edges FILTER e._from == vertex`, by the rules
for scans. The traversal gets the index ranges that they choose, and the filters and sorts stay in the plan.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from itertools import takewhile
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from themis_server.query.optimizer.alias_inlining import inline_aliases
from themis_server.query.optimizer.computed_indexes import match_expressions, match_partial_indexes
from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.index_ranges import constrains_indexed_field, route_of
from themis_server.query.optimizer.index_selection import ranked_candidates, with_alternatives
from themis_server.query.optimizer.ordered_scans import ordered_range
from themis_server.query.optimizer.path_conditions import (
    HopCondition,
    PathAnalyzer,
    filter_at_every_depth,
    path_variables,
    targets_of,
    with_expanded_filters,
    with_hop_variables,
)
from themis_server.query.optimizer.predicate_pushdown import can_copy, warns_by_row
from themis_server.query.optimizer.predicates import binary, call
from themis_server.query.optimizer.required_order import Requirement, requirement_of
from themis_server.query.optimizer.scans import Steps
from themis_server.query.optimizer.simplification import Constants, Simplifier
from themis_server.query.planner.analysis import (
    conjuncts,
    defined_variables,
    has_writing_subquery,
    only_reads,
    used_variables,
)
from themis_server.query.planner.effects import has_effect, warnings_fail
from themis_server.query.planner.steps import (
    Block,
    Compute,
    EdgeLookup,
    Filter,
    GraphAlgorithm,
    GraphSearch,
    HopFilter,
    HopOrigin,
    IndexRange,
    PathSearch,
    Scan,
    Sort,
    Traversal,
    Variable,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Attribute, Literal, Node
from themis_server.query.walk import map_children, nodes
from themis_server.storage.references import EDGE_ENDPOINTS

FOLLOW_MATCHING_EDGES: Final = "follow-matching-edges"
_ORIGIN: Final = HopOrigin()
_UNNAMED_EDGE: Final = Variable(id=0, name="edge")
"""For a traversal without an edge variable. It never appears in a plan."""


def push_into_traversals(plan: Block, constants: Constants, enabled: frozenset[str]) -> Block:
    """Traversal pushdown: follow only the edges that can lead to a row, and find them in compound indexes.

    A traversal of depth 1 also reads its edges in the order that later steps require, and stops when they have enough.
    An equality or IN on the `_id` or `_key` of a vertex selects the edges that lead to it. Path searches get the ALL
    and NONE conditions on their edges and vertices, which may change the order of equally short paths. A SORT into
    the order in which a graph algorithm produces its rows is removed.

    >>> explain('FOR v, e IN OUTBOUND "users/a" rated FILTER e.stars > 2 SORT e.stars DESC LIMIT 3 RETURN v')
    FOR v, e IN 1..1 OUTBOUND "users/a" rated  about 10 rows; graph search over 0 edges, using index _from_stars for small searches; at depth 1 follows only e.stars > 2; ordered index scan using _from_stars
      FILTER e.stars > 2                       about 3 rows
      SORT e.stars DESC                        about 3 rows; top-k sort, k = 3
      LIMIT 3                                  about 3 rows
      RETURN v                                 about 3 rows

    Does not apply to conditions that may fail or have a subquery. With `uniqueVertices: "global"` it only finds indexes
    for those of `prefiltering`, since a path that is skipped changes which others are found.
    """  # noqa: E501
    if not any(isinstance(node, GraphSearch) for node in nodes(plan)):
        return plan
    variables = VariableAllocator(plan)

    def rewritten(block: Block) -> Block:
        block = map_children(block, visit)
        steps = list(block.steps)
        for at, step in enumerate(block.steps):
            if not isinstance(step, GraphSearch) or any(map(has_writing_subquery, steps)):
                continue
            if isinstance(step, Traversal) and _may_skip_paths(step):
                steps[at] = _TraversalPlanner(step, block.steps[at + 1 :], constants, enabled).planned()
            elif isinstance(step, PathSearch) and path_variables(step) and not step.prefilter:
                steps[at] = _filtered_path_search(step, block.steps[at + 1 :], constants, variables)
        kept = _without_algorithm_sort(tuple(steps))
        return block if kept == block.steps else replace(block, steps=kept)

    def visit(node: Node) -> Node:
        return rewritten(node) if isinstance(node, Block) else map_children(node, visit)

    return rewritten(plan)


def _without_algorithm_sort(steps: Steps) -> Steps:
    """Remove a SORT by the value of a graph algorithm that runs once, so that a LIMIT reads only its own vertices."""
    match [step for step in steps if not isinstance(step, Filter | Compute) or has_effect(step)]:
        case [GraphAlgorithm(variables=(_, value), kind=kind), Sort((key,)) as sort, *_]:
            if key.value == value and key.descending is (kind == "PAGERANK"):
                return tuple([step for step in steps if step is not sort])
    return steps


def _may_skip_paths(step: Traversal) -> bool:
    is_observed = step.prune is not None and not only_reads(step.prune)
    is_filtered = bool(step.hop_filters) or step.options.unique_vertices != "global"
    return bool(step.edge_sources) and is_filtered and not is_observed


def _filtered_path_search(
    step: PathSearch, following: Steps, constants: Constants, variables: VariableAllocator
) -> PathSearch:
    named = with_hop_variables(step, variables)
    following, simplifier = with_expanded_filters(following), Simplifier(constants, {})
    analyzer = PathAnalyzer(named, named.hop_variables[1], None)
    # Conditions that may warn are copied too, since the paths that fail them may be too many to list.
    found = list(_implied_conditions(following, simplifier, lambda: analyzer, lambda one: one.depth is None))
    return replace(named, hop_filters=(filter_at_every_depth(named, found),)) if found else step


def _implied_conditions(
    following: Steps,
    simplifier: Simplifier,
    make_analyzer: Callable[[], PathAnalyzer],
    is_wanted: Callable[[HopCondition], bool],
) -> Iterator[HopCondition]:
    """Yield what the filters after a search imply. An analyzer is made only for filters, as it may add a guard."""
    steps = list(takewhile(lambda one: isinstance(one, Filter | Compute) and not has_effect(one), following))
    computed = frozenset[int]().union(*map(defined_variables, steps))
    filters = [simplifier.condition(one.condition) for one in steps if isinstance(one, Filter)]
    if not filters:
        return
    analyzer = make_analyzer()
    for condition in [part for one in filters for part in conjuncts(one)]:
        is_known = computed.isdisjoint(used_variables(condition)) and can_copy(condition)
        found = list(filter(is_wanted, analyzer.implied_by(condition))) if is_known else []
        if not found and warnings_fail():
            return  # it may guard a later comparison against mistyped values
        yield from found


class EdgeScan(NamedTuple):
    """The edges of a vertex in one of a traversal's sources, in one direction."""

    source: int
    is_outbound: bool
    scan: Scan

    @property
    def endpoint(self) -> str:
        """The attribute that names the vertex."""
        return "_from" if self.is_outbound else "_to"

    @property
    def far_endpoint(self) -> str:
        """The attribute that names its neighbor."""
        return "_to" if self.is_outbound else "_from"

    @property
    def target_link(self) -> Node:
        """The condition for `HopFilter.targets`, whose values are put in at run time."""
        return binary(call("REFERENCE", Attribute(self.scan.variable, self.far_endpoint)), "==", Literal("<target>"))

    @property
    def link(self) -> Node:
        """The join condition."""
        return binary(call("REFERENCE", Attribute(self.scan.variable, self.endpoint)), "==", _ORIGIN)


def edge_scans(step: Traversal) -> list[EdgeScan]:
    """Return the scans that a hop amounts to, in the order in which a traversal follows their edges."""
    edge = step.variables[1] if len(step.variables) > 1 else _UNNAMED_EDGE
    return [
        EdgeScan(number, direction == "OUTBOUND", Scan(variable=edge, collection=source.collection))
        for number, source in enumerate(step.edge_sources)
        for direction in ("OUTBOUND", "INBOUND")
        if source.direction in (direction, "ANY")
    ]


class _TraversalPlanner:
    def __init__(self, step: Traversal, following: Steps, constants: Constants, enabled: frozenset[str]) -> None:
        self._step = step
        self._constants = constants
        self._enabled = enabled
        self._sides = edge_scans(step)
        scan = self._sides[0].scan
        self._edge = scan.variable
        documents = {scan.variable.id: scan.collection}
        self._simplifier = Simplifier(constants, documents)
        self._following = inline_aliases((scan, *following), Counter(), documents)[1:]

    def planned(self) -> Traversal:
        if self._step.options.unique_vertices == "global":  # any further condition would change the result
            return replace(self._step, hop_filters=tuple(map(self._with_lookups, self._step.hop_filters)))
        found = list(_implied_conditions(self._following, self._simplifier, self._analyzer, self._is_worth_copying))
        depths: list[int | None] = [*sorted({one.depth for one in found if one.depth is not None})]
        if any(one.depth is None for one in found):
            depths.append(None)
        filters = [self._hop_filter(depth, [one for one in found if one.depth in (depth, None)]) for depth in depths]
        if any(one.targets and one.lookups for one in filters):  # fewer edges than an ordered scan would pass over
            return replace(self._step, hop_filters=tuple(filters))
        first = next((one.on_edge for one in filters if one.depth in (1, None)), ())
        return replace(self._step, hop_filters=tuple(filters), join_lookups=self._join_lookups(first))

    def _depth_max(self) -> int | None:
        high = self._step.high
        return _depth(high.value) if isinstance(high, Literal) else self._constants.decide(high, _depth)

    # Conditions

    def _analyzer(self) -> PathAnalyzer:
        return PathAnalyzer(self._step, self._edge, self._depth_max())

    def _is_worth_copying(self, one: HopCondition) -> bool:
        """A copy repeats the warnings of its condition, which only an index makes up for."""
        if one.is_target_only or not warns_by_row(one.condition, one.subject):
            return True
        return any(constrains_indexed_field(side.scan, one.condition) for side in self._sides)

    def _with_lookups(self, given: HopFilter) -> HopFilter:
        found = [HopCondition(given.depth, self._edge, one) for one in given.on_edge]
        found += [HopCondition(given.depth, self._step.variables[0], one) for one in given.on_vertex]
        return self._hop_filter(given.depth, found)

    def _hop_filter(self, depth: int | None, found: Sequence[HopCondition]) -> HopFilter:
        on_edge = tuple([one.condition for one in found if one.subject == self._edge])
        of_vertex = [one for one in found if one.subject != self._edge]
        on_vertex = tuple([one.condition for one in of_vertex if not one.is_target_only])
        if targets := targets_of(self._step.variables[0], [one.condition for one in of_vertex]):
            lookups = [self._lookup(_routed_by_origin(side), on_edge, has_targets=True) for side in self._sides]
        else:
            lookups = [self._lookup(side, on_edge) for side in self._sides if on_edge]
        narrowed = tuple([one for one in lookups if one is not None and _is_narrowed(one.within)])
        return HopFilter(depth=depth, on_edge=on_edge, on_vertex=on_vertex, lookups=narrowed, targets=targets)

    # Access paths

    def _join_lookups(self, conditions: Sequence[Node]) -> tuple[EdgeLookup, ...]:
        """Return a lookup for every side, if one of them can stop earlier than a plain traversal."""
        step = self._step
        if step.prune is not None or step.options.order == "weighted" or "first-by-index" not in self._enabled:
            return ()
        if (required := requirement_of((step, *self._following), 0)) is None or self._depth_max() != 1:
            return ()
        keys = tuple([replace(key, value=self._simplifier.value(key.value)) for key in required.keys])
        found = [self._lookup(side, conditions, required._replace(keys=keys)) for side in self._sides]
        lookups = tuple(filter(None, found))
        ordered = [one.within for one in lookups if one.within.ordering is not None]
        # A traversal streams from an index on the endpoint alone anyway.
        gains = any(len(one.index.fields) > 1 or _is_narrowed(one) for one in ordered)
        return lookups if gains and len(lookups) == len(found) else ()

    def _lookup(
        self,
        side: EdgeScan,
        conditions: Sequence[Node],
        required: Requirement | None = None,
        *,
        has_targets: bool = False,
    ) -> EdgeLookup | None:
        source = self._step.edge_sources[side.source]
        if (plain := source.from_index if side.is_outbound else source.to_index) is None:
            return None
        indexes = [one for one in source.collection.indexes if any(end in one.fields for end in EDGE_ENDPOINTS)]
        edges = replace(side.scan, collection=replace(side.scan.collection, indexes=tuple(indexes)))
        steps: Steps = (edges, *[Filter(condition=one) for one in (side.link, *conditions)])
        steps = match_partial_indexes(match_expressions(steps, self._constants), self._constants)
        if has_targets:  # only now, or its stand-in value could imply the condition of a partial index
            steps += (Filter(condition=side.target_link),)
        scan, conditions = steps[0], scan_conditions(steps, 0)
        assert isinstance(scan, Scan)
        # Any other range would be read again for every vertex.
        ranked = [one for one in ranked_candidates(scan, conditions) if _fixes_endpoint(one)]
        all_edges = IndexRange(index=plain, equal=(_ORIGIN,), is_list=(False,))
        best = next(filter(_starts_at_origin, ranked), all_edges)
        if not _is_narrowed(best):
            best = all_edges
        within = with_alternatives(best, [best, *ranked])
        if required is not None:
            ordered = ordered_range(replace(scan, index_range=within), conditions, required)
            if ordered is not None and _starts_at_origin(ordered):
                within = replace(ordered, limit=max(required.limit, 1))
        if "route-by-index" in self._enabled:
            within = replace(within, route=route_of(scan, within))
        return EdgeLookup(source=side.source, is_outbound=side.is_outbound, within=within)


def _routed_by_origin(side: EdgeScan) -> EdgeScan:
    """Drop the routes that need the far endpoint, since targets become ranges of it (see `graph.targets`)."""
    edges = side.scan.collection
    routes = tuple([one for one in edges.routes if side.far_endpoint not in one.index.fields[: one.key_fields]])
    return side._replace(scan=replace(side.scan, collection=replace(edges, routes=routes)))


def _depth(value: Any) -> int | None:
    return value if type(value) is int and value >= 0 else None


def _starts_at_origin(within: IndexRange) -> bool:
    return all(_ORIGIN in one.equal for one in (within, *within.union))


def _fixes_endpoint(within: IndexRange) -> bool:
    fixed = [one.index.fields[: len(one.equal)] for one in (within, *within.union)]
    return all(any(field in EDGE_ENDPOINTS for field in fields) for fields in fixed)


def _is_narrowed(within: IndexRange) -> bool:
    """Whether a range may have fewer than all edges of the vertex."""
    return any(
        one.equal != (_ORIGIN,) or one.restrictions or one.index.where
        for one in (within, *within.union, *within.alternatives)
    )
