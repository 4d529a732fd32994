"""Replaces the variables of LET by their definitions in filters, sort keys and aggregates."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from itertools import islice
from typing import Final

from msgspec.structs import replace

from themis_server.query.optimizer.bound_hoisting import as_if_hoisted
from themis_server.query.optimizer.index_fields import field_of
from themis_server.query.optimizer.index_ranges import constrains_indexed_field, indexed_fields
from themis_server.query.optimizer.scans import Steps
from themis_server.query.optimizer.simplification import Simplifier, is_path, members_of
from themis_server.query.planner.analysis import is_infallible, is_pure, used_variables
from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.steps import Block, Collect, Compute, Filter, Modify, Scan, Sort, Step, Variable
from themis_server.query.store import Collection
from themis_server.query.tree import Attribute, Call, Expansion, Literal, Match, Node
from themis_server.query.walk import map_children, nodes

_NODES_MAX: Final = 64
"""Larger definitions stay, so that a chain of them cannot grow exponentially."""


def inline_aliases(steps: Steps, uses: Counter[int], documents: Mapping[int, Collection]) -> Steps:
    """Inline the definitions of a block where that is cheap, and drop those that are then unused."""
    if not any(isinstance(step, Compute) for step in steps):
        return steps
    inliner = _Inliner(uses, documents)
    kept: list[Step] = []
    used: set[int] = set()
    for step in reversed(list(map(inliner.step, steps))):
        if not (isinstance(step, Compute) and step.variable.id in inliner.inlined and step.variable.id not in used):
            kept.append(step)
            used |= used_variables(step)
    return tuple(reversed(kept))


class _Inliner:
    def __init__(self, uses: Counter[int], documents: Mapping[int, Collection]) -> None:
        self._uses = uses
        self._documents = documents
        self._renamed: dict[Variable, Variable] = {}
        self._values: dict[int, Node] = {}
        """The definitions so far, with their own variables inlined."""
        self._scan: Scan | None = None
        """The last scan, if only LETs and filters that can move to it have followed."""
        self._local: set[int] = set()
        """The variables defined since then."""
        self.inlined: set[int] = set()

    def step(self, step: Step) -> Step:
        if self._renamed:
            step = map_children(step, self._rename)
        if has_effect(step):
            self._scan = None
        match step:
            case Compute(variable, Variable() as other):
                self._renamed[variable] = other
                self._uses[other.id] += self._uses[variable.id] - 1
                self.inlined.add(variable.id)
            case Compute(variable, value):
                self._values[variable.id] = Simplifier().value(self._expanded(value, is_filter=True))
                self._local.add(variable.id)
            case Filter(condition):
                step = replace(step, condition=self._expanded(condition, is_filter=True))
                if self._local & used_variables(step) or not is_pure(step):
                    self._scan = None  # it may guard later definitions
            case Sort():
                step = map_children(step, self._expanded)
            case _:
                if isinstance(step, Collect) and step.into is None:
                    step = map_children(step, self._expanded)
                if isinstance(step, Modify):
                    self._values.clear()
                self._scan, self._local = step if isinstance(step, Scan) else None, set()
        return step

    def _rename(self, node: Node) -> Node:
        return self._renamed.get(node, node) if isinstance(node, Variable) else map_children(node, self._rename)

    def _expanded(self, node: Node, *, is_filter: bool = False, repeats: bool = False) -> Node:
        """`repeats`: whether the node is evaluated several times for a row, in an expansion or a subquery."""
        value = None
        match node:
            case Attribute(Variable(number), name) if number in self._values:
                value = self._member(self._values[number], name)
            case Variable(number) if number in self._values:
                value = self._values[number]
        if value is not None and _is_inlinable(value, is_moved=isinstance(node, Variable) and self._uses[number] == 1):
            is_wanted = is_path(value) or (not repeats and self._is_useful(number, value, is_filter=is_filter))
            if is_wanted:
                if isinstance(node, Variable) or is_infallible(self._values[number]):
                    self.inlined.add(number)
                return value
        repeats = repeats or isinstance(node, Block | Expansion | Match)
        return map_children(node, lambda child: self._expanded(child, is_filter=is_filter, repeats=repeats))

    def _is_useful(self, number: int, value: Node, *, is_filter: bool) -> bool:
        """Whether a definition is worth evaluating again, and would be for no further rows."""
        if (scan := self._scan) is None or number not in self._local:
            return False
        if is_filter and (is_infallible(value) or constrains_indexed_field(scan, as_if_hoisted(value))):
            return True
        return field_of(value, scan.variable) in indexed_fields(scan)

    def _member(self, value: Node, name: str) -> Node | None:
        """Return the expression of an attribute of an object that the query builds."""
        match value:
            case Call("MERGE", (Variable(number) as document, added)) if number in self._documents:
                members = members_of(added)
                return None if members is None else members.get(name, Attribute(document, name))
            case Call("KEEP" | "UNSET" as function, (Variable(number) as document, *names)) if (
                number in self._documents
            ):
                listed = [one.value for one in names if isinstance(one, Literal) and isinstance(one.value, str)]
                is_kept = len(listed) == len(names) and (name in listed) is (function == "KEEP")
                return Attribute(document, name) if is_kept else None
        return (members_of(value) or {}).get(name)


def _is_inlinable(value: Node, *, is_moved: bool) -> bool:
    """A subquery is never copied, because its variables must stay unique."""
    parts = list(islice(nodes(value), _NODES_MAX + 1))
    if len(parts) > _NODES_MAX or (not is_moved and any(isinstance(one, Block) for one in parts)):
        return False
    return is_pure(as_if_hoisted(value))
