"""Conditions are checked as soon as what they look at is there."""

from __future__ import annotations

from collections.abc import Iterator

from themis_server.query.planner.analysis import has_writing_subquery, is_constant, is_pure, made_by, used_in
from themis_server.query.planner.steps import Compute, Filter, GraphSearch, Scan, Sort, Step, Unnest
from themis_server.query.tree import Binary, Node

_PASSED = (Compute, Unnest, Filter, Scan, GraphSearch, Sort)
"""Steps before which a row may as well be left out."""


def filter_early(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Split conditions at `&&` and move each up to the step that makes the last variable it uses."""
    placed: list[Step] = []
    for step in steps:
        if not isinstance(step, Filter):
            placed.append(step)
            continue
        for condition in _parts(step.condition):
            at = len(placed)
            if is_pure(condition):
                used = used_in(condition)
                # The rules that choose how to read, and the split of a plan, need the scan to stay first.
                top = int(not is_nested and isinstance(steps[0], Scan) and is_constant(condition))
                while at > top and _may_pass(placed[at - 1], used):
                    at -= 1
                # Behind the conditions that stand there already: they may guard this one.
                while at < len(placed) and isinstance(placed[at], Filter):
                    at += 1
            placed.insert(at, Filter(condition=condition, at=step.at))
    return tuple(placed)


def _may_pass(step: Step, used: frozenset[int]) -> bool:
    return isinstance(step, _PASSED) and not used & made_by(step) and not has_writing_subquery(step)


def _parts(condition: Node) -> Iterator[Node]:
    if isinstance(condition, Binary) and condition.operator == "&&":
        yield from _parts(condition.left)
        yield from _parts(condition.right)
    else:
        yield condition
