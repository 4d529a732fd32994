"""Evaluates uncorrelated subqueries once."""

from __future__ import annotations

import msgspec

from themis_server.query.planner.analysis import is_uncorrelated
from themis_server.query.planner.steps import Loop, Step, Subplan
from themis_server.query.tree import Node
from themis_server.query.walk import map_children


def cache_subqueries(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Uncorrelated subquery caching: evaluate a subquery inside a loop once, and reuse its rows.

    >>> explain("FOR u IN users FILTER u.id IN (FOR o IN orders RETURN o.by) RETURN u")
    FOR u IN users                    about 100 rows; full scan of 100 documents
        FOR o IN orders               about 900 rows; full scan of 900 documents, only by
          RETURN o.by                 about 900 rows
      FILTER u.id IN rows_above_once  about 10 rows
      RETURN u                        about 10 rows

    Does not apply if the subquery uses an outer variable or CURRENT, or is impure.
    """
    found: list[Step] = []
    repeats = is_nested
    for step in steps:
        found.append(map_children(step, _mark_uncorrelated) if repeats else step)
        repeats = repeats or isinstance(step, Loop)
    return tuple(found)


def _mark_uncorrelated(node: Node) -> Node:
    if isinstance(node, Subplan):
        return msgspec.structs.replace(node, once=True) if not node.once and is_uncorrelated(node.block) else node
    return map_children(node, _mark_uncorrelated)
