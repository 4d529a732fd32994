"""Moves filters as close to the scans as their variables allow."""

from __future__ import annotations

from themis_server.query.planner.analysis import (
    conjuncts,
    defined_variables,
    has_writing_subquery,
    is_constant,
    is_pure,
    used_variables,
)
from themis_server.query.planner.steps import Compute, Filter, GraphSearch, Scan, Sort, Step, Unnest

_COMMUTING = (Compute, Unnest, Scan, GraphSearch, Sort)
"""Steps that commute with a filter."""


def push_down_predicates(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Predicate pushdown: split filters at `&&`, and move each conjunct to the earliest step that binds its variables.

    Query:
        FOR u IN users FOR t IN u.tags FILTER u.age > 30 RETURN t

    Before:
        FOR u IN users         about 100 rows; full scan of 100 documents, only age, tags
          FOR t IN u.tags      about 1,000 rows
            FILTER u.age > 30  about 330 rows
            RETURN t           about 330 rows

    After:
        FOR u IN users       about 100 rows; full scan of 100 documents, only age, tags
          FILTER u.age > 30  about 33 rows
          FOR t IN u.tags    about 330 rows
            RETURN t         about 330 rows

    Does not apply to impure conjuncts. Nothing moves past LIMIT, COLLECT, WINDOW, a write or a writing subquery.
    """
    groups: list[list[Step]] = [[]]  # after the first, each is a step and the filters that follow it
    defined_in: dict[int, int] = {}
    barrier = 0
    for step in steps:
        if not isinstance(step, Filter):
            defined_in.update(dict.fromkeys(defined_variables(step), len(groups)))
            if not isinstance(step, _COMMUTING) or has_writing_subquery(step):
                barrier = len(groups)
            groups.append([step])
            continue
        for condition in conjuncts(step.condition):
            at, part = len(groups) - 1, Filter(condition=condition, at=step.at)
            if is_pure(condition):
                # Access method selection and fragmentation need the scan to stay first.
                top = int(not is_nested and isinstance(steps[0], Scan) and is_constant(condition))
                at = max(top, barrier, *[defined_in.get(one, 0) for one in used_variables(condition)])
            elif has_writing_subquery(part):
                barrier = at
            groups[at].append(part)  # after the existing filters, which may guard this one
    return tuple([step for group in groups for step in group])
