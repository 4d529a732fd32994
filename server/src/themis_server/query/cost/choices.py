"""The alternatives of a plan, and the choice among them for one execution."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cached_property
from itertools import count
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.query.cost.cardinality import Estimator
from themis_server.query.cost.join_graph import AccessPath, JoinGraph, join_extents
from themis_server.query.cost.join_search import JoinChoice, JoinRequirements, JoinSearch, best_candidate
from themis_server.query.cost.memberships import Membership, Optimize, memberships
from themis_server.query.cost.reordering import has_outer_loop, keeps_order, rewrite_join
from themis_server.query.cost.sampling import Params
from themis_server.query.cost.semi_joins import Reduction, reductions
from themis_server.query.optimizer.index_orderings import ordered_ranges, path_keys
from themis_server.query.optimizer.index_ranges import is_exact, range_rank
from themis_server.query.optimizer.required_order import Requirement, requirement_of
from themis_server.query.optimizer.scans import Steps
from themis_server.query.optimizer.simplification import Constants
from themis_server.query.optimizer.sort_reduction import use_top_k_sort
from themis_server.query.plan_templates import SharedPlanPart
from themis_server.query.planner.analysis import free_variables, has_writing_subquery, used_variables
from themis_server.query.planner.steps import Block, Compute, Filter, GeoRange, Loop, Scan
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.tree import Binary, Call, Node
from themis_server.query.walk import nodes

Choices = tuple[tuple[int, JoinChoice | int], ...]
"""How a plan differs from the default, by the number of a join, or by a `Membership.offset` with its budget.

Joins are numbered as the optimizer reaches them.
"""
Finish = Callable[[Steps], Steps]
"""Applies the remaining optimizer rules."""

_JOIN_VALUES_MAX: Final = 800
"""An index serves an IN list of up to 1,000 values."""


class _OpenJoin(NamedTuple):
    number: int
    graph: JoinGraph
    demand: JoinRequirements | None
    """None if only its indexes are to be chosen."""
    is_reduction: bool = False

    @property
    def depends_on_skew(self) -> bool:
        """Whether another start could be better for a common join value: a second filter, or stopping early."""
        if (demand := self.demand) is not None and demand.limit and (demand.ordered_paths or not demand.is_sorted):
            return not demand.last_stops_early
        return len({one.scans for one in self.graph.predicates if one.is_local}) > 1

    def choose(self, estimator: Estimator) -> JoinChoice | None:
        """Return the best choice, unless it is the default."""
        graph, default = self.graph, _starting_with(0, self.graph)
        if self.demand is None:
            candidates = [best_candidate(estimator, *step) for step in enumerate(graph.written_steps())]
            choice = JoinChoice(default.order, tuple(candidates))
        else:
            choice = JoinSearch(estimator, self.demand).best()
        if self.is_reduction and (not choice.order[0] or estimator.fanout(1, graph.step(1, 0)) > _JOIN_VALUES_MAX):
            return None
        return None if choice == default else choice


@dataclass(slots=True)
class LastChoices:
    """The choices of an earlier execution, with which a caller can skip the estimates. Any are correct."""

    space: object = None
    """The `PlanSpace.identity` that they belong to; None: estimate."""
    choices: Choices = ()


class PlanSpace(SharedPlanPart):
    """Cost-based optimization: choose indexes, the order of a join, and between lookups and a hash join.

    >>> explain(
    ...     'FOR t IN tickets FOR a IN agents FILTER a._key == t.agent && a.name == "a7" RETURN t', has_statistics=True
    ... )
    FOR a IN agents               about 1 row; index range scan using name (name), only _key, name
      FILTER a.name == "a7"       about 1 row
      FOR t IN tickets            about 5 rows; index range scan using agent (agent)
        FILTER a._key == t.agent  about 5 rows
        SORT SCAN_POSITION(t)     about 5 rows
        RETURN t                  about 5 rows

    Does not apply unless the gain is at least twofold. Nothing is reordered across other steps than scans, FILTERs,
    LETs and SORTs, around a geo, vector or full-text search, or in a query that writes in parts.
    """

    def __init__(self, plan: Block, choices: Choices, *, is_inline: bool, may_reorder: bool) -> None:
        """With `choices` it applies them to the plan; without, it collects the alternatives."""
        self.identity = object()
        self._is_default = not choices
        self._choices = {number: one for number, one in choices if isinstance(one, JoinChoice)}
        self._budgets = {number: one for number, one in choices if isinstance(one, int)}
        self._is_inline = is_inline
        self._may_reorder = may_reorder and not any(map(has_writing_subquery, plan.steps))
        self._plan = plan
        self._numbers = count()
        self._joins: list[_OpenJoin] = []
        self._memberships: dict[int, Membership] = {}

    @cached_property
    def _variables(self) -> VariableAllocator:
        return VariableAllocator(self._plan)

    @property
    def has_alternatives(self) -> bool:
        """Whether statistics could select another plan."""
        return bool(self._joins or self._memberships)

    def visit(self, constants: Constants, steps: Steps, finish: Finish, optimize: Optimize) -> Steps:
        """Rewrite or examine the joins and memberships of a block whose predicates have been pushed down."""
        found = memberships(steps, is_inline=self._is_inline) if self._may_reorder else []
        numbered = {one.offset: one for one in found}
        if self._is_default:
            self._memberships |= numbered
        chosen = [(one, self._budgets[number]) for number, one in numbered.items() if number in self._budgets]
        driving = [(one, budget) for one, budget in chosen if one.drives_scan][:1]
        joined = self._visit_joins(constants, steps, finish)
        if not driving:  # otherwise the joins were estimated with an access path that is now gone
            steps = joined
        for one, budget in [*driving, *[pair for pair in chosen if not pair[0].drives_scan]]:
            steps = one.apply(steps, budget, self._variables, optimize)
        return steps

    def _visit_joins(self, constants: Constants, steps: Steps, finish: Finish) -> Steps:
        extents, reduced = list(join_extents(steps)), next(self._numbers)
        is_single = bool(extents) and sum([isinstance(step, Scan) for step in steps[: extents[0][1]]]) == 1
        reduction = self._reduction(steps, constants) if is_single and self._may_reorder else None
        for (start, end), number in zip(reversed(extents), self._numbers, strict=False):
            if number in self._choices:
                graph, choice = JoinGraph(steps, start, end), self._choices[number]
                if len(choice.order) == len(graph.scans):  # `order_joins` may have decided otherwise by now
                    steps = rewrite_join(graph, choice, self._variables)
            elif self._is_default and _may_have_alternatives(steps[start:end]):
                graph = JoinGraph(steps, start, end, is_inline=self._is_inline)
                demand = _demand(graph, finish) if self._may_reorder and _may_gain_by_order(graph) else None
                if demand is not None or any(_has_rivals(step.paths) for step in graph.written_steps()):
                    self._joins.append(_OpenJoin(number, graph, demand))
        if reduction is not None and reduced in self._choices:
            return reduction.apply(steps, self._choices[reduced].candidates[0], self._variables, finish)
        if reduction is not None and self._is_default and (demand := _demand(JoinGraph(steps, *extents[0]), finish)):
            graph = reduction.as_join(steps, is_inline=self._is_inline)
            demand = JoinRequirements(
                keeps_order=False, repeats=demand.repeats, limit=None if demand.is_sorted else demand.limit
            )
            self._joins.append(_OpenJoin(reduced, graph, demand, is_reduction=True))
        return steps

    def _reduction(self, steps: Steps, constants: Constants) -> Reduction | None:
        for reduction in reductions(steps, constants):
            graph = reduction.as_join(steps, is_inline=self._is_inline)
            is_by_key = any(not path.indexes for path in graph.step(0, 0).paths)
            if _may_have_alternatives(graph.steps) and not is_by_key and not _is_only_start(graph):
                return reduction
        return None

    def choose(
        self, collections: Mapping[str, Collection | None], run: Run, params: Params, *, may_read: bool
    ) -> Choices:
        """Return the cheapest plan's choices; for the arguments see `Estimator`."""
        found: list[tuple[int, JoinChoice | int]] = []
        for join in self._joins:
            estimator = Estimator(join.graph, collections, run, params, may_read=may_read and join.depends_on_skew)
            if (choice := join.choose(estimator)) is not None:
                found.append((join.number, choice))
        for offset, membership in self._memberships.items():
            if (budget := membership.budget(lambda graph: Estimator(graph, collections, run, params))) is not None:
                found.append((offset, budget))
        return tuple(found)


def _demand(graph: JoinGraph, finish: Finish) -> JoinRequirements | None:
    """Return what a join has to deliver; None if it has an access path that the cost model does not know."""
    steps, variables = graph.steps, [scan.variable for scan in graph.scans]
    if any(_may_select_search(node) for step in steps[graph.start : -1] for node in nodes(step)):
        planned = [step for step in finish(steps) if isinstance(step, Scan) and step.variable in variables]
        if any(one.knn or one.union_key or one.fulltext or isinstance(one.index_range, GeoRange) for one in planned):
            return None
    repeats = has_outer_loop(steps, graph.start) or bool(free_variables(Block(steps=steps)))
    demand = JoinRequirements(keeps_order(steps, graph.end), repeats)
    if (required := requirement_of(use_top_k_sort((*graph.scans, *graph.following), False), 0)) is None:
        return demand
    # Another loop before the consumer would get the rows only after a sort into the written order.
    is_direct = not isinstance(next(one for one in graph.following if not isinstance(one, Filter | Compute)), Loop)
    starts = range(len(graph.scans) if is_direct else 1)
    paths = {scan: path for scan in starts if (path := _ordered_path(graph, scan, required)) is not None}
    demand = demand._replace(last_stops_early=is_direct and _last_stops_early(graph, required))
    return demand._replace(limit=max(required.limit, 1), is_sorted=bool(required.keys), ordered_paths=paths)


def _last_stops_early(graph: JoinGraph, required: Requirement) -> bool:
    """Whether an index of the innermost scan has the required order and enforces all its filters."""
    scan, conditions = graph.scans[-1], [one.condition for one in graph.written_steps()[-1].predicates]
    if len(graph.scans) < 2 or required.is_grouped:
        return False
    return any(one.equal and is_exact(one, conditions, scan) for one in ordered_ranges(scan, conditions, required))


def _may_select_search(node: Node) -> bool:
    return (isinstance(node, Call) and node.name not in ("REFERENCE", "CANONICAL", "TO_KEY")) or (
        isinstance(node, Binary) and node.operator == "||"
    )


def _ordered_path(graph: JoinGraph, number: int, required: Requirement) -> AccessPath | None:
    scan = graph.scans[number]
    if not any(scan.variable.id in used_variables(key) for key in required.keys):
        return None
    predicates = graph.step(number, 0).predicates
    conditions = [one.condition for one in predicates]
    ranges = ordered_ranges(scan, conditions, required) if path_keys(scan, conditions, required) else ()
    within = max(ranges, key=range_rank, default=None)
    return None if within is None else AccessPath(scan, replace(within, limit=required.limit), predicates)


def _starting_with(first: int, graph: JoinGraph) -> JoinChoice:
    return JoinChoice((first, *range(first), *range(first + 1, len(graph.scans))), (0,) * len(graph.scans))


def _may_have_alternatives(steps: Steps) -> bool:
    if isinstance(steps[0], Scan) and steps[0].is_upsert_search:
        return False  # each row has other values, for which the executor compares the alternatives
    collections = [step.collection for step in steps if isinstance(step, Scan)]
    return all(one.id > 0 for one in collections) and (len(collections) > 1 or bool(collections[0].indexes))


def _has_rivals(paths: list[AccessPath]) -> bool:
    return len(paths) > 1 and not (paths[0].is_unique and not paths[0].indexes[0].sparse)


def _may_gain_by_order(graph: JoinGraph) -> bool:
    """Rule out the joins that are not worth an estimate in every execution."""
    first, *later = written = graph.written_steps()
    if not later or all(step.paths and step.paths[0].is_unique for step in written):
        return False
    if any(not (step.paths or step.is_equi_join) for step in later):
        return any(graph.neighbors)
    everything = (1 << len(written)) - 1
    if not any(graph.step(scan, everything ^ 1 << scan).paths for scan in range(len(written))):
        return False  # every order reads everything once
    is_filtered = any(one.scans.bit_count() == 1 for step in later for one in step.predicates)
    are_lookups = all(step.paths for step in written)
    return is_filtered or not are_lookups or not (first.paths[0].is_unique or _is_only_start(graph))


def _is_only_start(graph: JoinGraph) -> bool:
    """Whether no later scan's values could look up the first."""
    others = (1 << len(graph.scans)) - 2
    return not any(one.scans & others for path in graph.step(0, others).paths for one in path.served)
