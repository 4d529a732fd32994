"""Helpers for the rules that choose the access method of a scan."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.steps import Filter, Scan, Step
from themis_server.query.tree import Node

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
