"""Evaluates LETs only for the rows of a page."""

from __future__ import annotations

from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import has_writing_subquery, only_reads, used_variables
from themis_server.query.planner.steps import Compute, Limit, Loop, Sort, Step, Subplan
from themis_server.query.tree import Call
from themis_server.query.walk import nodes


def evaluate_after_limit(steps: Steps, is_nested: bool) -> Steps:
    """Late materialization: move the LETs around a SORT behind its LIMIT, unless the sort keys need them.

    >>> explain("FOR u IN users LET boss = DOCUMENT(u.boss) SORT u.age LIMIT 3 RETURN boss")
    FOR u IN users                 about 100 rows; full scan of 100 documents, only age, boss
      SORT u.age                   about 3 rows; top-k sort, k = 3
      LIMIT 3                      about 3 rows
      LET boss = DOCUMENT(u.boss)  about 3 rows
      RETURN boss                  about 3 rows

    Does not apply if a subquery writes, or to LETs before the SORT unless one has a subquery or calls DOCUMENT.
    """
    for at in range(len(steps)):
        is_page = isinstance(steps[at], Limit) and any(isinstance(step, Loop) for step in steps[:at])
        if is_page and not any(map(has_writing_subquery, steps)):
            early, late = _split(steps[:at])
            steps = (*early, steps[at], *late, *steps[at + 1 :])
    return steps


def _split(steps: Steps) -> tuple[Steps, Steps]:
    """Split the steps before a LIMIT into those that decide its rows, and LETs that can follow it."""
    end = _lets_start(steps)
    if not isinstance(sort := steps[end - 1], Sort):
        return (steps[:end], steps[end:]) if any(map(_reads_documents, steps[end:])) else (steps, ())
    start, needed = _lets_start(steps[: end - 1]), used_variables(sort)
    early, late = list[Step](), list[Step]()
    for step in reversed(steps[start : end - 1]):
        if isinstance(step, Compute) and step.variable.id in needed:
            early.insert(0, step)
            needed |= used_variables(step)
        else:
            late.insert(0, step)
    if not any(map(_reads_documents, late)):
        return steps[:end], steps[end:]
    return (*steps[:start], *early, sort), (*late, *steps[end:])


def _lets_start(steps: Steps) -> int:
    return next(at for at in range(len(steps), 0, -1) if not _is_movable(steps[at - 1]))


def _is_movable(step: Step) -> bool:
    return isinstance(step, Compute) and only_reads(step)


def _reads_documents(step: Step) -> bool:
    return any(isinstance(one, Subplan) or (isinstance(one, Call) and one.name == "DOCUMENT") for one in nodes(step))
