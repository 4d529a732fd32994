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

_COMMUTING = (Compute, Unnest, Filter, Scan, GraphSearch, Sort)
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
    placed: list[Step] = []
    for step in steps:
        if not isinstance(step, Filter):
            placed.append(step)
            continue
        for condition in conjuncts(step.condition):
            at = len(placed)
            if is_pure(condition):
                used = used_variables(condition)
                # Access method selection and fragmentation need the scan to stay first.
                top = int(not is_nested and isinstance(steps[0], Scan) and is_constant(condition))
                while at > top and _commutes(placed[at - 1], used):
                    at -= 1
                # Stay after the existing filters, which may guard this one.
                while at < len(placed) and isinstance(placed[at], Filter):
                    at += 1
            placed.insert(at, Filter(condition=condition, at=step.at))
    return tuple(placed)


def _commutes(step: Step, used: frozenset[int]) -> bool:
    return isinstance(step, _COMMUTING) and not used & defined_variables(step) and not has_writing_subquery(step)
