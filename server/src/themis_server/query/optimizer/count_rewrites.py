"""Counts rows without reading or retaining them."""

from __future__ import annotations

from itertools import takewhile

import msgspec

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.optimizer.scans import gives_one_row
from themis_server.query.planner.analysis import is_infallible
from themis_server.query.planner.steps import AggregateCall, Collect, CollectionName, Compute, Scan, Step, Variable
from themis_server.query.tree import Call, Node
from themis_server.query.walk import map_children, nodes


def count_from_statistics(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Count from statistics: answer an unfiltered count from the shards' document counts.

    >>> explain("FOR u IN users COLLECT WITH COUNT INTO n RETURN n")
    LET n = COLLECTION_COUNT(users)  about 1 row
    RETURN n                         about 1 row

    Does not apply unless the scan runs exactly once, and is followed directly by a COLLECT that only counts.
    """
    at = len(list(takewhile(gives_one_row, steps)))
    if len(steps) < at + 2:
        return steps
    scan, collect = steps[at : at + 2]
    if not isinstance(scan, Scan) or scan.key is not None or not isinstance(collect, Collect):
        return steps
    if (
        collect.groups
        or collect.into is not None
        or any(aggregate.value is not None for aggregate in collect.aggregates)
    ):
        return steps
    name = CollectionName(collection=scan.collection, at=scan.at)
    count = Call(name="COLLECTION_COUNT", arguments=(name,), at=scan.at)
    return (
        *steps[:at],
        *[Compute(variable=aggregate.variable, value=count, at=scan.at) for aggregate in collect.aggregates],
        *steps[at + 2 :],
    )


def count_groups(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Aggregate rewrite: replace `INTO rows` with a COUNT aggregate if only `LENGTH(rows)` is used.

    >>> explain("FOR u IN users COLLECT c = u.city INTO g RETURN [c, LENGTH(g)]")
    FOR u IN users                              about 100 rows; full scan of 100 documents, only city
      COLLECT c = u.city AGGREGATE g = COUNT()  about 10 rows
      RETURN [c, g]                             about 10 rows

    Does not apply without grouping keys, if the array has another use, or if the INTO expression may warn or fail.
    """
    for at, step in enumerate(steps):
        if not isinstance(step, Collect) or step.into is None or not step.groups:
            continue
        if step.projection is not None and not is_infallible(step.projection):
            continue
        rows, following = step.into, steps[at + 1 :]
        uses = [node for later in following for node in nodes(later)]
        length_calls = sum([is_length_of(node, rows) for node in uses])
        if not length_calls or length_calls != sum(
            [isinstance(node, Variable) and node.id == rows.id for node in uses]
        ):
            continue

        def with_number(node: Node, rows: Variable = rows) -> Node:
            return rows if is_length_of(node, rows) else map_children(node, with_number)

        count_call = AggregateCall(variable=rows, aggregate="COUNT", value=None)
        collect = msgspec.structs.replace(
            step, aggregates=(*step.aggregates, count_call), into=None, members=(), projection=None
        )
        return (*steps[:at], collect, *[map_children(later, with_number) for later in following])
    return steps


def is_length_of(node: Node, rows: Variable) -> bool:
    """Whether an expression is `LENGTH(rows)`."""
    if not isinstance(node, Call) or node.name not in FUNCTIONS or FUNCTIONS[node.name].name != "LENGTH":
        return False
    (of,) = node.arguments
    return isinstance(of, Variable) and of.id == rows.id
