"""Finds the filters, sort and limit after an index scan that the nodes with the documents can apply.

They travel as a query of their own, and stay in the plan too:

    FOR t IN tickets FILTER t.owner == p._key AND t.open SORT t.rank LIMIT 2, 3 RETURN t
    FOR v2 IN @@c FILTER v2.owner == @p0 && v2.open SORT v2.rank LIMIT 5 RETURN v2._key
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from themis_server.query.optimizer.index_ranges import is_exact
from themis_server.query.optimizer.predicates import without_speculation
from themis_server.query.planner.analysis import conjuncts, is_pure, needs_element
from themis_server.query.planner.inline_checks import can_inline
from themis_server.query.planner.positions import RowNumber
from themis_server.query.planner.steps import (
    Block,
    CollectionName,
    Compute,
    Deferred,
    Filter,
    Forced,
    IndexRange,
    Limit,
    Modify,
    Parameter,
    Scan,
    Sort,
    Step,
    Subplan,
    Variable,
)
from themis_server.query.printer import to_aql
from themis_server.query.tree import Attribute, Binary, Bind, Call, Literal, Name, Node
from themis_server.query.walk import map_children, nodes
from themis_server.storage.exact_json import ExactFloat, LongDecimal


class Pushdown(NamedTuple):
    """The text of a `Selection`, the expressions that give its parameters `p0`, `p1`..., and its `stops_after`."""

    text: str
    values: Sequence[Node]
    stops_after: int | None


def plan_pushdowns(plan: Block) -> dict[int, Pushdown]:
    """Return the pushdown of each index scan that gains by one, by its `id()`."""
    writes = [node for node in nodes(plan) if isinstance(node, Modify)]
    return {
        id(scan): pushdown
        for block in nodes(plan)
        if isinstance(block, Block)
        for at, scan in enumerate(block.steps)
        if isinstance(scan, Scan) and all(_is_independent(write, scan) for write in writes)
        if (pushdown := _pushdown(scan, block.steps[at + 1 :])) is not None
    }


def _is_independent(write: Modify, scan: Scan) -> bool:
    """Whether a write cannot reach a document that the scan's filters drop, whose version it would need."""
    if write.collection.name != scan.collection.name:
        return True
    key = write.key.of if isinstance(write.key, Attribute) and write.key.name == "_key" else write.key
    return isinstance(key, Variable) and key.id == scan.variable.id


def _pushdown(scan: Scan, following: Sequence[Step]) -> Pushdown | None:
    within = scan.index_range
    if not isinstance(within, IndexRange) or within.counted:
        return None
    translator, clauses, conditions = _Translator(scan.variable), list[str](), list[Node]()
    limit = stops_after = None
    for step in following:
        if not _is_portable(step):
            break
        if isinstance(step, Filter):
            conditions += conjuncts(step.condition)
            clauses.append(f"FILTER {translator.text(step.condition)}")
            continue
        if isinstance(step, Compute):
            clauses.append(f"LET v{step.variable.id} = {translator.text(step.value)}")
            translator.local.add(step.variable.id)
            continue
        if within.ordering is not None:  # its probes have their own limit
            break
        if isinstance(step, Sort) and step.limit is not None:
            keys = [translator.text(key.value) + " DESC" * key.descending for key in step.keys]
            clauses.append(f"SORT {', '.join(keys)} LIMIT {(limit := step.limit)}")
        elif isinstance(step, Limit) and step.count is not None and not step.full_count:
            limit = stops_after = step.offset + step.count
            clauses.append(f"LIMIT {limit}")
        break
    if limit is None and _is_exact(within, conditions, scan):
        return None
    name = f"v{scan.variable.id}"
    return Pushdown(f"FOR {name} IN @@c {' '.join(clauses)} RETURN {name}._key", translator.values, stops_after)


def predicate_pushdown(condition: Node, value: Variable) -> Pushdown | None:
    """Return a condition on a variable as the query of a `PortablePredicate`; None if it cannot travel."""
    if not _is_portable(Filter(condition=condition)):
        return None
    translator = _Translator(value)
    text = f"FOR {translator.text(value)} IN @values FILTER {translator.text(condition)} RETURN true"
    return Pushdown(text, translator.values, None)


def _is_exact(within: IndexRange, conditions: Sequence[Node], scan: Scan) -> bool:
    """Whether the conditions drop next to nothing of an index range."""
    return not conditions or is_exact(within, conditions, scan)


def _is_portable(step: Step) -> bool:
    """Whether another node can evaluate a step on its event loop."""
    return can_inline(Block(steps=(step,))) and is_pure(step) and not _needs_coordinator(step)


def _is_clock(node: Node) -> bool:
    return isinstance(node, Call) and node.name == "DATE_NOW"


def _needs_coordinator(step: Step) -> bool:
    kinds = Subplan | CollectionName | RowNumber | Deferred | Forced
    return needs_element(step) or any(isinstance(node, kinds) for node in nodes(step))


class _Translator:
    """Prints expressions, with a parameter for each value that only the coordinator has."""

    def __init__(self, document: Variable) -> None:
        self.local = {document.id}
        self.values: list[Node] = []

    def text(self, node: Node) -> str:
        return to_aql(self._syntax(node))

    def _syntax(self, node: Node, *, is_operand: bool = False) -> Node:
        root = node = without_speculation(node)  # a selection that fails keeps all documents
        while isinstance(root, Attribute):
            root = root.of
        is_outer = isinstance(root, Parameter) or (isinstance(root, Variable) and root.id not in self.local)
        # Literals become parameters too, so that queries which differ only in them share a plan.
        # Printing would also drop trailing zeros.
        kind = type(node.value) if isinstance(node, Literal) else None
        if is_outer or _is_clock(node) or (is_operand and kind in (str, int)) or kind in (ExactFloat, LongDecimal):
            self.values.append(node)
            return Bind(name=f"p{len(self.values) - 1}")
        if isinstance(node, Variable):
            return Name(name=f"v{node.id}")
        return map_children(node, lambda child: self._syntax(child, is_operand=isinstance(node, Binary)))
