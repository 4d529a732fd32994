"""Merges the paths of a traversal whose later steps use only the vertices that they lead to, or also their number."""

from __future__ import annotations

from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from themis_server.query.aggregates import sets
from themis_server.query.optimizer.path_conditions import PathAnalyzer
from themis_server.query.optimizer.scans import Steps, multiplies_rows
from themis_server.query.optimizer.simplification import Constants
from themis_server.query.planner.analysis import (
    conjuncts,
    defined_variables,
    hop_variables,
    only_reads,
    used_variables,
    without_positions,
)
from themis_server.query.planner.effects import has_effect, may_fail
from themis_server.query.planner.steps import (
    Block,
    Collect,
    Compute,
    Filter,
    Limit,
    Loop,
    Modify,
    PathMerging,
    Result,
    Sort,
    Step,
    Traversal,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Literal, Node
from themis_server.query.walk import map_children, nodes

MERGE_PATHS: Final = "merge-paths"
_COUNTS: Final = frozenset({"COUNT", "LENGTH"})
_IGNORE_REPEATS: Final = sets.ALL | {"MIN", "MAX"}
_SHALLOW: Final = 2
"""Up to this depth, merging the paths of many starts saves more than skipping the vertices that one has visited."""


def merge_paths(plan: Block, constants: Constants) -> Block:
    """Eager aggregation: give one row for the paths that end at one vertex, if a COLLECT or DISTINCT cannot tell.

    If repeated rows do not matter and the minimum depth is at most 1, the search skips the vertices that it has
    visited. Otherwise it finds paths in arrays, from many starts at once, and gives each vertex with their number.

    >>> explain("FOR u IN users FOR v IN 2..2 OUTBOUND u knows FILTER v.age > 30 COLLECT WITH COUNT INTO n RETURN n")
    FOR u IN users                     about 100 rows; full scan of 100 documents
      FOR v IN 2..2 OUTBOUND u knows   about 1,000 rows; graph search over 1 edge, using index _from for small searches; counts the paths to each vertex from all starts
        FILTER v.age > 30              about 330 rows
        COLLECT AGGREGATE n = COUNT()  about 1 row
        RETURN n                       about 1 row

    Does not apply if the edge or the path is used, or to sums and other aggregates of every row. A search that skips
    vertices may have ALL and NONE filters on its path, and a PRUNE on its vertex.
    """  # noqa: E501
    if not any(isinstance(node, Traversal) for node in nodes(plan)):
        return plan
    merger = _Merger(plan, constants)

    def visit(node: Node) -> Node:
        node = map_children(node, visit)
        return merger.block(node, is_nested=True) if isinstance(node, Block) else node

    return merger.block(map_children(plan, visit), is_nested=False)


class _Consumer(NamedTuple):
    """The step at which repeated rows vanish, or are counted."""

    at: int
    counts: bool = False
    keeps_order: bool = False


class _Merger:
    def __init__(self, plan: Block, constants: Constants) -> None:
        self._constants = constants
        self._variables = VariableAllocator(plan)
        self._writes = any(isinstance(node, Modify) for node in nodes(plan))

    def block(self, block: Block, *, is_nested: bool) -> Block:
        steps = block.steps
        for at, step in enumerate(block.steps):
            if isinstance(step, Traversal) and _has_every_path(step) and (consumer := _consumer(steps, at)):
                steps = self._merged(steps, at, consumer, is_nested=is_nested)
        return block if steps is block.steps else replace(block, steps=steps)

    def _merged(self, steps: Steps, at: int, consumer: _Consumer, *, is_nested: bool) -> Steps:
        step, last, following = steps[at], steps[consumer.at], steps[at + 1 : consumer.at + 1]
        assert isinstance(step, Traversal)
        if not _uses_only_vertices(step, following):
            return steps
        is_deep = not self._is_at_most(step.high, 1)
        may_skip = is_deep and not consumer.counts and self._is_at_most(step.low, 1)
        # A failing row must not be read ahead of those at which an outer LIMIT ends the subquery.
        may_read_ahead = not (is_nested and isinstance(last, Result) and may_fail(*steps[:at]))
        across_rows = may_read_ahead and _has_interchangeable_rows(steps[:at], (step.low, step.high, *following))
        # A statement that writes tracks the source of each row.
        may_merge = (is_deep or across_rows) and _is_plain(step) and not (self._writes or isinstance(last, Limit))
        # Arrays have the order of a traversal only among paths of one length.
        may_merge = may_merge and (_are_equal(step.low, step.high) or not consumer.keeps_order)
        if may_skip and not (may_merge and self._is_at_most(step.high, _SHALLOW)):
            merging = PathMerging(skips_visited=True, keeps_order=consumer.keeps_order)
        elif may_merge:
            merging = PathMerging(keeps_order=consumer.keeps_order, across_rows=across_rows)
        else:
            return steps
        if consumer.counts and isinstance(last, Collect):
            merging = replace(merging, weight=last.weight, count=self._variables.variable("paths"))
            last = replace(last, weight=merging.count)
        return (*steps[:at], replace(step, merging=merging), *following[:-1], last, *steps[consumer.at + 1 :])

    def _is_at_most(self, depth: Node, limit: int) -> bool:
        def test(value: Any) -> bool:
            return type(value) is int and value <= limit

        return test(depth.value) if isinstance(depth, Literal) else bool(self._constants.decide(depth, test))


def _has_every_path(step: Traversal) -> bool:
    options = step.options
    return options.unique_vertices != "global" and options.order != "weighted" and not step.join_lookups


def _is_plain(step: Traversal) -> bool:
    return step.prune is None and not step.hop_filters and not step.options.vertex_collections


def _consumer(steps: Steps, at: int) -> _Consumer | None:
    """Return the consumer of a step's rows, if the steps up to it treat equal rows alike."""
    for position, step in enumerate(steps[at + 1 :], at + 1):
        if not _is_repeatable(step):
            break
        match step:
            case Filter() | Compute(is_full_count=False) | Sort(limit=None, group=None, is_incremental=False):
                pass
            case _ if isinstance(step, Loop):
                pass
            case Collect(into=None):
                names = {one.aggregate for one in step.aggregates}
                if names <= _COUNTS | _IGNORE_REPEATS:
                    return _Consumer(position, counts=bool(names & _COUNTS), keeps_order="UNIQUE" in names)
                break
            case Result(distinct=True, groupings=()):
                sort = steps[position - 1]
                is_sorted = isinstance(sort, Sort) and _are_equal(sort.keys[0].value, step.value)
                return _Consumer(position, keeps_order=not is_sorted)
            case Limit(0, 1, False) if isinstance(last := steps[-1], Result) and position == len(steps) - 2:
                return _Consumer(position) if isinstance(last.value, Literal) else None  # whether a row exists
            case _:
                break
    return None


def _are_equal(one: Node, other: Node) -> bool:
    return without_positions(one) == without_positions(other)


def _is_repeatable(step: Step) -> bool:
    return only_reads(step) and not has_effect(step)


def _uses_only_vertices(step: Traversal, following: Steps) -> bool:
    """Whether the edge and the path occur only in conditions that the search applies to every step."""
    of_route = {one.id for one in step.variables[1:]}
    if step.prune is not None and (of_route & used_variables(step.prune) or not _is_repeatable(step)):
        return False
    parts = [part for one in following for part in (conjuncts(one.condition) if isinstance(one, Filter) else [one])]
    applied = [part for one in step.hop_filters if one.depth is None for part in (*one.on_edge, *one.on_vertex)]
    for part in parts:
        if of_route & used_variables(part):
            found = list(PathAnalyzer(step, hop_variables(step)[1], None).implied_by(part))
            if not found or any(one.depth is not None or one.condition not in applied for one in found):
                return False
    return True


def _has_interchangeable_rows(earlier: Steps, users: tuple[Node, ...]) -> bool:
    """Whether some steps give several rows, which differ in nothing that later steps use."""
    first = next((at for at, step in enumerate(earlier) if multiplies_rows(step)), None)
    if first is None or not all(map(_is_repeatable, earlier[first:])):
        return False
    varying = frozenset[int]().union(*map(defined_variables, earlier[first:]))
    return not any(
        varying & used_variables(replace(one, weight=None) if isinstance(one, Collect) else one) for one in users
    )
