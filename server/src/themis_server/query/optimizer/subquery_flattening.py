"""Merges a subquery into the loop over its rows, so that later filters and sorts reach its scans."""

from __future__ import annotations

from collections import Counter

from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import has_writing_subquery, is_pure, is_uncorrelated, used_variables
from themis_server.query.planner.steps import (
    Block,
    Compute,
    Filter,
    Loop,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Unnest,
    Variable,
)
from themis_server.query.tree import Binary, Node


def flatten_subqueries(steps: Steps, uses: Counter[int], *, is_nested: bool, writes: bool) -> Steps:
    """Rewrite `FOR x IN (FOR d ... RETURN value)` to `FOR d ... LET x = value`, also if a LET names the subquery.

    `uses` counts the references to each variable.
    """
    if not any(isinstance(step, Unnest) for step in steps) or any(map(has_writing_subquery, steps)):
        return steps
    found: list[Step] = []
    for at, step in enumerate(steps):
        if isinstance(step, Unnest):
            definition = _definition(step.source, found, uses)
            has_looped = any(isinstance(one, Loop) for one in found)
            match step.source if definition is None else definition.value:
                case Subplan(Block((*inner, Result(value, False))) as block) if _is_simple(block, has_looped, writes):
                    # An uncorrelated subquery is evaluated once, which only a join can beat.
                    if not ((has_looped or is_nested) and is_uncorrelated(block)) or _is_joined(step, steps, at):
                        found = [one for one in found if one is not definition]
                        found += [*inner, Compute(variable=step.variable, value=value, at=step.at)]
                        continue
        found.append(step)
    return tuple(found)


def _definition(source: Node, before: list[Step], uses: Counter[int]) -> Compute | None:
    """Return the LET of a variable that only this loop uses, if only other LETs come between them."""
    if isinstance(source, Variable) and uses[source.id] == 1:
        for step in reversed(before):
            if not isinstance(step, Compute):
                break
            if step.variable.id == source.id:
                return step
    return None


def _is_simple(block: Block, has_looped: bool, writes: bool) -> bool:
    inner = block.steps[:-1]
    loops = [step for step in inner if isinstance(step, Loop)]
    if not any(isinstance(step, Scan) for step in loops) or not is_pure(block):
        return False
    if writes and len(loops) > 1:
        return False  # the rows of the outermost loop are the units of a write in parts
    return all(
        isinstance(step, Loop | Filter | Compute) or (isinstance(step, Sort) and not has_looped) for step in inner
    )


def _is_joined(loop: Unnest, steps: Steps, at: int) -> bool:
    equalities = [one for one in scan_conditions(steps, at) if isinstance(one, Binary) and one.operator == "=="]
    return any(loop.variable.id in used_variables(one) for one in equalities)
