"""Sorting no more than is needed."""

from __future__ import annotations

from itertools import pairwise

import msgspec

from themis_server.query.planner.analysis import has_writing_subquery
from themis_server.query.planner.steps import Limit, Parameter, Sort, Step
from themis_server.query.tree import Literal


def sort_without_constants(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Leave out keys that are the same for every row."""
    found: list[Step] = []
    for step in steps:
        if isinstance(step, Sort):
            keys = tuple([key for key in step.keys if not isinstance(key.value, Literal | Parameter)])
            if not keys:
                continue
            if len(keys) < len(step.keys):
                step = msgspec.structs.replace(step, keys=keys)
        found.append(step)
    return tuple(found)


def sort_for_limit(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Of rows that a LIMIT follows, keep only the first ones while they are sorted."""
    found = list(steps)
    for at, (step, behind) in enumerate(pairwise(steps)):
        if has_writing_subquery(step):  # with a limit, other rules read no more than the first rows
            break
        if isinstance(step, Sort) and isinstance(behind, Limit) and behind.count is not None and not behind.full_count:
            found[at] = msgspec.structs.replace(step, limit=behind.offset + behind.count)
    return tuple(found)
