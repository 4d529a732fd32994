"""Tells, for EXPLAIN, why a scan does not use each other index of its collection."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from math import inf

import msgspec

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.query.cost.plan_estimates import ScanEstimate
from themis_server.query.indexing.legacy import is_outdated
from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.index_fields import field_of, fields_in, usable_indexes
from themis_server.query.optimizer.index_ranges import range_of
from themis_server.query.optimizer.predicates import NEGATED, operands
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import is_pure, used_variables
from themis_server.query.planner.steps import Filter, IndexRange, Limit, Scan, Sort
from themis_server.query.planner.used_indexes import is_full_scan, used_indexes
from themis_server.query.tree import Attribute, Binary, Call, Node, Ternary, Unary
from themis_server.query.walk import nodes


class UnusedIndex(msgspec.Struct, frozen=True):
    """The name of an index, and a phrase that follows it."""

    index: str
    reason: str
    is_relevant: bool
    """Whether a reader might have expected it to be used."""


class IndexDiagnosis:
    """The indexes of the scan at one position of a block."""

    def __init__(self, steps: Steps, at: int, estimate: ScanEstimate | None, show: Callable[[Node], str]) -> None:
        """`show` prints an expression."""
        scan = steps[at]
        assert isinstance(scan, Scan)
        self._scan = scan
        self._later = steps[at + 1 :]
        self._conditions = scan_conditions(steps, at)
        self._estimate = estimate
        self._show = show
        self._fields: dict[int, list[Field]] = {}
        self._chosen = scan.index_range if isinstance(scan.index_range, IndexRange) else None
        self.falls_back = (
            estimate is not None
            and self._chosen is not None
            and not any(map(estimate.can_use, (self._chosen, *self._chosen.alternatives)))
        )
        """Whether the executor is expected to give up the planned indexes."""

    def unused(self) -> list[UnusedIndex]:
        """Return the indexes that the scan will not read."""
        scan, used = self._scan, used_indexes(self._scan)
        if self._estimate is not None and self._chosen is not None and not self._estimate.can_use(self._chosen):
            used = []
        clauses = [*self._conditions, *[step for step in self._later if isinstance(step, Sort)]]
        read = {
            one.name
            for part in clauses
            for one in nodes(part)
            if isinstance(one, Attribute) and one.of == scan.variable
        }
        return [
            UnusedIndex(index.name, self._reason(index), is_full_scan(scan) or not read.isdisjoint(index.attributes))
            for index in scan.collection.indexes
            if index not in used
        ]

    def _reason(self, index: Index) -> str:
        if self._estimate is not None and self._estimate.is_building(index):
            return "is still building"
        if index.is_geo:
            if self._scan.key is None and self._scan.index_range is None:
                return f"needs a distance or shape predicate on {', '.join(index.fields)}"
            return "is a geo index, which gives way to a key or another index"
        if is_outdated(index):
            return "has the results of an earlier release, and is being rebuilt"
        within = self._chosen if index in used_indexes(self._scan) else range_of(index, self._scan, self._conditions)
        if index not in (*usable_indexes(self._scan), *used_indexes(self._scan)):
            return f"is partial, and the filters do not imply {index.where}"
        return self._without_range(index) if within is None else self._with_range(index, within)

    def _with_range(self, index: Index, within: IndexRange) -> str:
        scan, estimate, chosen = self._scan, self._estimate, self._chosen
        if scan.key is not None:
            return "costs more than the key lookup"
        if scan.candidate is None:
            return "costs more than a hash join for so many outer rows"
        if chosen is None:
            is_displaced = scan.build_keys or not is_full_scan(scan)
            return "probably keeps most documents" if is_displaced else "applies, but its optimizer rule is disabled"
        if estimate is None:
            return f"ranks below {chosen.index.name}"
        if (matches := estimate.matches(within)) == inf:
            return _unusable(index, within)
        if not estimate.can_use(within):
            return f"costs more than a full scan, with about {matches:,.0f} matches"
        if chosen.limit is not None:
            return f"cannot stop early as {chosen.index.name} can, and has about {matches:,.0f} matches"
        rival = estimate.matches(chosen)
        verdict = "costs more than" if matches > rival else "saves too little over"
        return f"{verdict} {chosen.index.name}: about {matches:,.0f} matches against {rival:,.0f}"

    def _without_range(self, index: Index) -> str:
        fields = dict(zip(index.labels, map(parse_field, index.fields), strict=True))
        (label, first), *others = fields.items()
        # Documents with an empty array have no entry, so every array field needs a predicate.
        arrays = [name for name, field in others if field.each and not self._mentions(self._conditions, field)]
        needs = f"needs an equality or range predicate on {' and '.join([label, *arrays])}"
        if not arrays and (condition := self._mentions(self._conditions, first)):
            return self._unserved(condition, label, first)
        if not arrays and (found := self._later_use(index, label, first)):
            return found
        behind = [name for name, field in others if self._mentions(self._conditions, field)]
        return f"has {behind[0]} only behind its leading field, so it {needs}" if behind and not arrays else needs

    def _unserved(self, condition: Node, label: str, field: Field) -> str:
        document, text = self._scan.variable, self._show(condition)
        if others := [one for one in operands(condition, "||") if not self._mentions([one], field)]:
            return f"serves only part of an OR, and not {self._show(others[0])}"
        if isinstance(condition, Binary) and condition.operator in NEGATED:
            for side, other in ((condition.left, condition.right), (condition.right, condition.left)):
                if field_of(side, document) == field:
                    if condition.operator == "IN" and side is condition.right:
                        return f"holds whole arrays, and {text} needs an index on {label}[*]"
                    if document.id in used_variables(other) or not is_pure(other):
                        return f"cannot look up {self._show(other)}, which may differ for each document"
                elif isinstance(side, Call | Binary | Unary | Ternary) and self._mentions([side], field):
                    return f"holds {label}, but the filter tests a function of it, {self._show(side)}"
        return f"has no range for {text}"

    def _later_use(self, index: Index, label: str, field: Field) -> str:
        """Return why a sort or a filter further on does not use an index's first field; empty if none has it."""
        for at, step in enumerate(self._later):
            if isinstance(step, Filter) and self._mentions([step], field):
                if any(isinstance(one, Limit) for one in self._later[:at]):
                    return f"cannot serve {self._show(step.condition)} after a LIMIT"
                return f"cannot serve {self._show(step.condition)}, which depends on a later step"
            if isinstance(step, Sort) and self._mentions(step.keys, field):
                return self._unsorted(index, label, field, step)
        return ""

    def _unsorted(self, index: Index, label: str, field: Field, sort: Sort) -> str:
        if field_of(sort.keys[0].value, self._scan.variable) != field:
            return f"is ordered by {label}, but the first sort key is {self._show(sort.keys[0].value)}"
        if index.sparse:
            return f"is sparse, and the sort includes documents whose {label} is null or missing"
        if not is_full_scan(self._scan):
            return "gives the sort order, but narrows no filter"
        if sort.limit is None and len({key.descending for key in sort.keys}) > 1:
            return "serves mixed sort directions only with a LIMIT"
        return "gives the sort order, but the scan cannot stop early"

    def _mentions(self, expressions: Sequence[Node], field: Field) -> Node | None:
        """Return the first expression that reads a field."""
        return next((one for one in expressions if field in self._fields_in(one)), None)

    def _fields_in(self, node: Node) -> list[Field]:
        if id(node) not in self._fields:
            self._fields[id(node)] = fields_in(node, self._scan.variable)
        return self._fields[id(node)]


def _unusable(index: Index, within: IndexRange) -> str:
    if index.sparse:
        return f"is sparse, and the filters admit a null or missing {' or '.join(index.labels)}"
    if any(within.is_list):
        return "cannot look up so many values"
    if any(one.operator in ("LIKE", "ILIKE", "=~") for one in within.restrictions):
        return "needs a pattern that begins with a fixed prefix"
    return "has no range for these values"
