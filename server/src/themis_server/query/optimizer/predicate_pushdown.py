"""Moves filters as close to the scans as their variables allow."""

from __future__ import annotations

from msgspec.structs import replace

from themis_server.query.optimizer.predicates import NULL
from themis_server.query.planner.analysis import (
    conjuncts,
    defined_variables,
    is_constant,
    is_infallible,
    is_pure,
    needs_element,
    used_variables,
)
from themis_server.query.planner.effects import has_effect, may_fail
from themis_server.query.planner.steps import (
    Block,
    Compute,
    Filter,
    GraphSearch,
    Scan,
    Sort,
    Speculative,
    Step,
    Unnest,
    Variable,
)
from themis_server.query.tree import Node
from themis_server.query.walk import map_children, nodes

_COMMUTING = (Compute, Unnest, Scan, GraphSearch, Sort)
"""Steps that commute with a filter."""


def push_down_predicates(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Predicate pushdown: split filters at `&&`, and move each conjunct to the earliest step that binds its variables.

    >>> explain("FOR u IN users FOR t IN u.tags FILTER u.age > 30 RETURN t")
    FOR u IN users       about 100 rows; full scan of 100 documents, only age, tags
      FILTER u.age > 30  about 33 rows
      FOR t IN u.tags    about 330 rows
        RETURN t         about 330 rows

    Does not apply to impure conjuncts. Nothing moves past LIMIT, COLLECT, WINDOW, a write or an assertion. A conjunct
    that may fail stays behind the loops, sorts and filters before it, and only a copy that cannot fail moves.
    """
    groups: list[list[Step]] = [[]]  # after the first, each is a step and the filters that follow it
    defined_in: dict[int, int] = {}
    barrier = last_guard = 0
    for step in steps:
        if not isinstance(step, Filter):
            defined_in.update(dict.fromkeys(defined_variables(step), len(groups)))
            if not isinstance(step, _COMMUTING) or has_effect(step):
                barrier = len(groups)
            if not isinstance(step, Compute):
                last_guard = len(groups)
            groups.append([step])
            continue
        for condition in conjuncts(step.condition):
            at, part = len(groups) - 1, replace(step, condition=condition)
            if is_pure(condition):
                # Access method selection and fragmentation need the scan to stay first.
                top = int(not is_nested and isinstance(steps[0], Scan) and is_constant(condition))
                at = max(top, barrier, *[defined_in.get(one, 0) for one in used_variables(condition)])
                if at < last_guard and may_fail(condition):
                    groups[at] += [] if step.has_early_copy else early_copy(condition)
                    at, part = last_guard, replace(part, has_early_copy=True)
            elif has_effect(part):
                barrier = at
            groups[at].append(part)  # after the existing filters, which may guard this one
            last_guard = max(last_guard, at)
    return tuple([step for group in groups for step in group])


def can_copy(condition: Node) -> bool:
    """Whether a condition can also be evaluated inside an earlier step, where nothing catches its errors."""
    if any(isinstance(one, Block | Speculative) for one in nodes(condition)):
        return False
    return is_pure(condition) and not may_fail(condition) and not needs_element(condition)


def warns_by_row(condition: Node, row: Variable) -> bool:
    """Whether a function or arithmetic in a condition may warn for some values of a variable."""

    def varying(node: Node) -> Node:
        return map_children(node, varying) if row.id in used_variables(node) else NULL

    return not is_infallible(varying(condition))


def early_copy(condition: Node) -> list[Step]:
    """Return a filter that can run before the guards of a condition; none if nested copies would multiply."""
    if any(isinstance(one, Speculative) for one in nodes(condition)):
        return []
    return [Filter(condition=Speculative(copied(condition), at=condition.at), at=condition.at)]


def copied(node: Node) -> Node:
    """Return a deep copy. Profiles and code generation tell steps apart by their identity."""
    return replace(map_children(node, copied))
