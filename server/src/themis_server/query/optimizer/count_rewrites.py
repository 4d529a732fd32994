"""Counting without reading, and without keeping what is counted."""

from __future__ import annotations

import msgspec

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.planner.analysis import is_quiet
from themis_server.query.planner.steps import AggregateCall, Collect, CollectionName, Compute, Scan, Step, Variable
from themis_server.query.tree import Call, Node
from themis_server.query.walk import map_children, nodes


def count_without_reading(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """`FOR d IN c COLLECT WITH COUNT INTO n`: each shard knows how many documents it has."""
    if len(steps) < 2:
        return steps
    scan, collect = steps[:2]
    if not isinstance(scan, Scan) or scan.key is not None or not isinstance(collect, Collect):
        return steps
    if collect.groups or collect.into is not None or any(total.value is not None for total in collect.aggregates):
        return steps
    name = CollectionName(collection=scan.collection, at=scan.at)
    count = Call(name="COLLECTION_COUNT", arguments=(name,), at=scan.at)
    return (*[Compute(variable=total.variable, value=count, at=scan.at) for total in collect.aggregates], *steps[2:])


def count_groups(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """`COLLECT ... INTO rows` of which later steps want only `LENGTH(rows)`: count rows instead of keeping them."""
    for at, step in enumerate(steps):
        if not isinstance(step, Collect) or step.into is None or not step.groups:
            continue
        if step.projection is not None and not is_quiet(step.projection):
            continue
        rows, behind = step.into, steps[at + 1 :]
        uses = [node for one in behind for node in nodes(one)]
        counted = sum([_counts(node, rows) for node in uses])
        if not counted or counted != sum([isinstance(node, Variable) and node.id == rows.id for node in uses]):
            continue

        def with_number(node: Node, rows: Variable = rows) -> Node:
            return rows if _counts(node, rows) else map_children(node, with_number)

        total = AggregateCall(variable=rows, aggregate="COUNT", value=None)
        collect = msgspec.structs.replace(
            step, aggregates=(*step.aggregates, total), into=None, members=(), projection=None
        )
        return (*steps[:at], collect, *[map_children(one, with_number) for one in behind])
    return steps


def _counts(node: Node, rows: Variable) -> bool:
    """Whether an expression is the length of the array that a variable has."""
    if not isinstance(node, Call) or node.name not in FUNCTIONS or FUNCTIONS[node.name].name != "LENGTH":
        return False
    (of,) = node.arguments
    return isinstance(of, Variable) and of.id == rows.id
