"""Helpers for the rules that choose the access method of a scan."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from themis_server.query.planner.analysis import defined_variables, is_pure, used_variables
from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.steps import Block, Compute, Filter, Loop, Scan, Step, Unnest
from themis_server.query.tree import Array, Binary, Literal, Node, Spread
from themis_server.query.walk import nodes

Steps = tuple[Step, ...]


def rewrite_scans(steps: Steps, rewrite: Callable[[int, Scan], Scan]) -> Steps:
    """Apply a rewrite to every scan; it also receives the scan's position."""
    return tuple([rewrite(at, step) if isinstance(step, Scan) else step for at, step in enumerate(steps)])


def following_conditions(steps: Steps, at: int) -> Iterator[Node]:
    """Yield the conditions of the filters that directly follow a step, up to the first with an effect."""
    for step in steps[at + 1 :]:
        if not isinstance(step, Filter) or has_effect(step):
            return
        yield step.condition


def multiplies_rows(step: Step) -> bool:
    """Whether a step may give several rows for one."""
    match step:
        case Unnest(_, Array((only,))):
            return isinstance(only, Spread)
        case Unnest(_, Binary("..", Literal(first), Literal(last))):
            return first != last
    return isinstance(step, Loop)


def gives_one_row(step: Step) -> bool:
    """Whether a step gives exactly one row for each: a LET, or a loop over a single value."""
    return isinstance(step, Compute | Unnest) and not multiplies_rows(step)


def rewrite_single_scan(steps: Steps, rewrite: Callable[[Scan, Steps], Scan]) -> Steps:
    """Apply a rewrite to the scan that runs once in a block, if there is one. It also receives the later steps."""
    for at, step in enumerate(steps):
        if isinstance(step, Scan) and not step.build_keys:
            return (*steps[:at], rewrite(step, steps[at + 1 :]), *steps[at + 1 :])
        if multiplies_rows(step):
            break
    return steps


def is_known_before(steps: Steps, *values: Node) -> bool:
    """Whether values can be computed before some steps."""
    later = frozenset[int]().union(*map(defined_variables, steps))
    has_subquery = any(isinstance(node, Block) for value in values for node in nodes(value))
    return not has_subquery and all(is_pure(value) and later.isdisjoint(used_variables(value)) for value in values)
