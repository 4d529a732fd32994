"""Subqueries that are the same for every row are asked once."""

from __future__ import annotations

import msgspec

from themis_server.query.planner.analysis import stands_alone
from themis_server.query.planner.steps import Loop, Step, Subplan
from themis_server.query.tree import Node
from themis_server.query.walk import map_children


def ask_once(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Mark the subqueries that use nothing of the rows around them, where there may be several rows."""
    found: list[Step] = []
    repeats = is_nested
    for step in steps:
        found.append(map_children(step, _marked) if repeats else step)
        repeats = repeats or isinstance(step, Loop)
    return tuple(found)


def _marked(node: Node) -> Node:
    if isinstance(node, Subplan):
        return msgspec.structs.replace(node, once=True) if not node.once and stands_alone(node.block) else node
    return map_children(node, _marked)
