"""Reorders joins so that the largest collection is scanned and the smaller ones become hash tables."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

import msgspec

from themis_server.query.planner.analysis import conjuncts, free_variables, is_pure, used_variables
from themis_server.query.planner.steps import Block, Collect, Compute, Filter, Scan, Step
from themis_server.query.store import Collection
from themis_server.query.tree import Attribute, Binary, Call, Node
from themis_server.query.walk import map_children, nodes

LARGEST_FIRST: Final = "largest-first"
"""The name of the rule."""

_ORDER_INSENSITIVE: Final = frozenset(
    {"COUNT", "LENGTH", "SUM", "AVG", "AVERAGE", "MIN", "MAX", "COUNT_DISTINCT", "COUNT_UNIQUE", "SORTED_UNIQUE"}
    | {"DECIMAL_SUM"}
)
_KEYS: Final = frozenset({"_key", "_id"})
_SEARCHES: Final = frozenset({"MATCH_TEXT", "PHRASE", "WORDS"})


def order_joins(block: Block, count: Callable[[Collection], int]) -> Block:
    """Join ordering: start with the largest collection, then add those that an equality joins to the earlier ones.

    >>> explain("FOR u IN users FOR o IN orders FILTER u.id == o.by COLLECT WITH COUNT INTO n RETURN n")
    FOR o IN orders                    about 900 rows; full scan of 900 documents, only by, semi-join filter on by
      FOR u IN users                   about 9,000 rows; hash join on u.id, only id
        FILTER u.id == o.by            about 9,000 rows
        COLLECT AGGREGATE n = COUNT()  about 1 row
        RETURN n                       about 1 row

    Does not apply unless a COLLECT with order-insensitive aggregates hides the row order. Nor does it apply if a key,
    index or full-text search may be selective, in correlated subqueries, or across several nodes.

    Args:
        block: the unoptimized plan.
        count: returns the number of documents in a collection.
    """

    def inside(node: Node) -> Node:
        # A correlated subquery should start from the outer row, so its order stays.
        if isinstance(node, Block) and not free_variables(node):
            return order_joins(node, count)
        return map_children(node, inside)

    steps = tuple([map_children(step, inside) for step in block.steps])
    first = next((at for at, step in enumerate(steps) if isinstance(step, Scan)), len(steps))
    end = next((at for at, step in enumerate(steps) if isinstance(step, Collect)), first)
    joined = steps[first:end]
    if _can_reorder(joined, steps[end:]):
        scans = [step for step in joined if isinstance(step, Scan)]
        others = [step for step in joined if not isinstance(step, Scan)]
        sizes = {scan.variable.id: count(scan.collection) for scan in scans}
        ordered = _greedy_order(scans, others, sizes)
        if ordered != scans:
            steps = (*steps[:first], *ordered, *others, *steps[end:])
    return block if steps == block.steps else msgspec.structs.replace(block, steps=steps)


def hides_order(step: Step) -> bool:
    """Whether a step gives the same rows for any order of its input."""
    if not isinstance(step, Collect) or step.into is not None:
        return False
    return all(total.aggregate in _ORDER_INSENSITIVE for total in step.aggregates)


def _can_reorder(joined: Sequence[Step], following: Sequence[Step]) -> bool:
    scans = [at for at, step in enumerate(joined) if isinstance(step, Scan)]
    if len(scans) < 2 or not hides_order(following[0]):
        return False
    return (
        all(isinstance(step, Scan | Filter | Compute) and is_pure(step) for step in joined)
        # A LET between two scans would be evaluated more often after them.
        and not any(isinstance(step, Compute) for step in joined[: scans[-1]])
        # If a lookup may avoid a full scan, `query.cost` decides.
        and not any(isinstance(step, Scan) and step.collection.indexes for step in joined)
        and not any(_enables_lookup(node) for step in joined for node in nodes(step))
    )


def _enables_lookup(node: Node) -> bool:
    """Whether an expression may enable a key lookup or a full-text search."""
    match node:
        case Attribute(_, name):
            return name in _KEYS
        case Call(name):
            return name in _SEARCHES
    return False


def _greedy_order(scans: Sequence[Scan], others: Sequence[Step], sizes: dict[int, int]) -> list[Scan]:
    """Order scans greedily: the largest, then the first in source order that an equality joins to those placed."""
    equalities = [
        condition
        for step in others
        if isinstance(step, Filter)
        for condition in conjuncts(step.condition)
        if isinstance(condition, Binary) and condition.operator == "=="
    ]
    remaining = list(scans)
    found = [max(remaining, key=lambda scan: sizes[scan.variable.id])]
    remaining.remove(found[0])
    while remaining:
        placed = frozenset({scan.variable.id for scan in found})
        following = next((scan for scan in remaining if _is_joined(scan.variable.id, placed, equalities)), remaining[0])
        found.append(following)
        remaining.remove(following)
    return found


def _is_joined(variable: int, placed: frozenset[int], equalities: Sequence[Binary]) -> bool:
    own = frozenset({variable})
    sides = [(used_variables(one.left), used_variables(one.right)) for one in equalities]
    return any(
        (one == own and other and other <= placed) or (other == own and one and one <= placed) for one, other in sides
    )
