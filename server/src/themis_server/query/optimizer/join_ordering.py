"""The order in which collections are joined: the largest is gone through, and the others are looked into.

Only where nobody can tell the order of the rows: before a COLLECT whose aggregates are the same in any order.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

import msgspec

from themis_server.query.planner.analysis import conditions, free_in, is_pure, used_in
from themis_server.query.planner.steps import Block, Collect, Compute, Filter, Scan, Step
from themis_server.query.store import Collection
from themis_server.query.tree import Attribute, Binary, Call, Node
from themis_server.query.walk import map_children, nodes

LARGEST_FIRST: Final = "largest-first"
"""The name of the rule."""

_IN_ANY_ORDER: Final = frozenset(
    {"COUNT", "LENGTH", "SUM", "AVG", "AVERAGE", "MIN", "MAX", "COUNT_DISTINCT", "COUNT_UNIQUE", "SORTED_UNIQUE"}
)
_KEYS: Final = frozenset({"_key", "_id"})
_SEARCHES: Final = frozenset({"PHRASE", "WORDS"})


def largest_first(block: Block, count: Callable[[Collection], int]) -> Block:
    """Return a plan whose joins begin with the largest collection, wherever that changes no row.

    Args:
        block: the plan, to which no rule was applied yet.
        count: says how many documents a collection has.
    """

    def inside(node: Node) -> Node:
        # A subquery that depends on the row around it begins with what that row leads to.
        if isinstance(node, Block) and not free_in(node):
            return largest_first(node, count)
        return map_children(node, inside)

    steps = tuple([map_children(step, inside) for step in block.steps])
    first = next((at for at, step in enumerate(steps) if isinstance(step, Scan)), len(steps))
    end = next((at for at, step in enumerate(steps) if isinstance(step, Collect)), first)
    joined = steps[first:end]
    if _may_be_ordered(joined, steps[end:]):
        scans = [step for step in joined if isinstance(step, Scan)]
        others = [step for step in joined if not isinstance(step, Scan)]
        sizes = {scan.variable.id: count(scan.collection) for scan in scans}
        ordered = _ordered(scans, others, sizes)
        if ordered != scans:
            steps = (*steps[:first], *ordered, *others, *steps[end:])
    return block if steps == block.steps else msgspec.structs.replace(block, steps=steps)


def _may_be_ordered(joined: Sequence[Step], behind: Sequence[Step]) -> bool:
    scans = [at for at, step in enumerate(joined) if isinstance(step, Scan)]
    if len(scans) < 2 or not isinstance(behind[0], Collect) or behind[0].into is not None:
        return False
    return (
        all(total.aggregate in _IN_ANY_ORDER for total in behind[0].aggregates)
        and all(isinstance(step, Scan | Filter | Compute) and is_pure(step) for step in joined)
        # What is computed between two collections would be computed more often behind them.
        and not any(isinstance(step, Compute) for step in joined[: scans[-1]])
        # Few documents may be found without reading all others: then the order of the text is better.
        and not any(isinstance(step, Scan) and step.collection.indexes for step in joined)
        and not any(_finds_few(node) for step in joined for node in nodes(step))
    )


def _finds_few(node: Node) -> bool:
    """Whether an expression is one by which documents can be looked up."""
    match node:
        case Attribute(_, name):
            return name in _KEYS
        case Call(name):
            return name in _SEARCHES
    return False


def _ordered(scans: Sequence[Scan], others: Sequence[Step], sizes: dict[int, int]) -> list[Scan]:
    """Begin with the largest, and go on with what a condition joins to those before, in the order of the text."""
    equalities = [
        condition
        for step in others
        if isinstance(step, Filter)
        for condition in conditions(step.condition)
        if isinstance(condition, Binary) and condition.operator == "=="
    ]
    left = list(scans)
    found = [max(left, key=lambda scan: sizes[scan.variable.id])]
    left.remove(found[0])
    while left:
        placed = frozenset({scan.variable.id for scan in found})
        following = next((scan for scan in left if _is_joined(scan.variable.id, placed, equalities)), left[0])
        found.append(following)
        left.remove(following)
    return found


def _is_joined(variable: int, placed: frozenset[int], equalities: Sequence[Binary]) -> bool:
    own = frozenset({variable})
    sides = [(used_in(one.left), used_in(one.right)) for one in equalities]
    return any(
        (one == own and other and other <= placed) or (other == own and one and one <= placed) for one, other in sides
    )
