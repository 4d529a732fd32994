"""A plan for people and machines: its steps, how each is done, and how many rows it is expected to give."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

import msgspec

from themis_server.indexes.secondary.entries import Index, parse_field
from themis_server.query.codegen.projection import Projection, projections_of, variable_uses
from themis_server.query.execution.profiling import Profiler
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    CollectionName,
    Compute,
    Filter,
    Gather,
    GeoRange,
    GraphSearch,
    Limit,
    Loop,
    Modify,
    Parameter,
    PathSearch,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Traversal,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.printer import to_aql
from themis_server.query.store import Store
from themis_server.query.tree import Array, Binary, Bind, Literal, Name, Node
from themis_server.query.values.casts import to_number
from themis_server.query.walk import children, map_children

_KEPT: Final = {"==": 0.1, "IN": 0.1, "!=": 0.9, "<": 0.33, "<=": 0.33, ">": 0.33, ">=": 0.33}
"""Which part of the rows is expected to meet a comparison, while nothing is known of the values."""
_KEPT_OTHERWISE: Final = 0.5
_FOUND: Final = 0.01
"""Which part of the documents is expected to have a value by which an index was made."""
_ROWS_MAX: Final = float(1 << 53)
"""No estimate is greater: every client can read it as an integer."""
_MEMBERS: Final = 10
"""So many members is an array expected to have."""
_SAME: Final = 10
"""So many documents are expected to share a value."""


class ExplainedStep(msgspec.Struct):
    """A step. `rows` and `time_s` are there if it was measured."""

    id: int
    depth: int
    operation: str
    text: str
    note: str
    rows_estimated: int
    rows: int | None = None
    time_s: float | None = None
    full_scan: bool = False


def number_steps(block: Block) -> dict[int, int]:
    """Return the number of each step, from its identity: those of subqueries before the step that uses them."""
    return {id(step): number for number, (step, _) in enumerate(_in_order(block, 0), 1)}


def explain_steps(block: Block, store: Store, measures: Profiler | None = None) -> list[ExplainedStep]:
    """Return the steps of a plan, one a line."""
    return _Explainer(block, store, measures).steps()


def format_plan(steps: list[ExplainedStep]) -> str:
    """Return a plan for people, a step a line, its notes and figures beside it."""
    lines = [f"{'  ' * step.depth}{step.operation} {step.text}".rstrip() for step in steps]
    width = min(max(map(len, lines), default=0), 72)
    told = []
    for line, step in zip(lines, steps, strict=True):
        figures = f"about {_many(step.rows_estimated, 'row')}"
        if step.rows is not None:
            figures = f"{_many(step.rows, 'row')} ({figures})"
        if step.time_s is not None:
            figures += f" in {step.time_s * 1000:,.1f} ms"
        told.append(f"{line:<{width}}  {figures}{f'; {step.note}' if step.note else ''}")
    return "\n".join(told) + "\n"


def _many(count: int, noun: str) -> str:
    return f"{count:,} {noun}{'' if count == 1 else 's'}"


def _reads_all(step: Step) -> bool:
    """Whether a step reads a whole collection, be it only once to have it in memory."""
    if isinstance(step, GraphSearch):
        return any(along.from_index is None and along.to_index is None for along in step.edge_sources)
    return isinstance(step, Scan) and all(way is None for way in (step.key, step.index_range, step.knn, step.fulltext))


def _in_order(block: Block, depth: int) -> Iterator[tuple[Step, int]]:
    """Yield the steps of a plan with how deep each is nested."""
    for step in block.steps:
        for inner in _inner(step):
            yield from _in_order(inner, depth + 1)
        yield step, depth
        if isinstance(step, Loop | Gather):
            depth += 1


def _inner(step: Step) -> Iterator[Block]:
    """Yield the subqueries right inside a step, not those inside them."""
    stack: list[Node] = [step]
    while stack:
        node = stack.pop(0)
        if isinstance(node, Block):
            yield node
        else:
            stack = [*children(node), *stack]


class _Explainer:
    def __init__(self, block: Block, store: Store, measures: Profiler | None) -> None:
        self._block = block
        self._store = store
        self._measures = measures
        self._needs = projections_of(variable_uses(block, answers=True))
        self._gathered_rows = 0.0
        self._met: set[int] = set()
        """What an index was asked for: conditions with these keep all that it has found."""

    def steps(self) -> list[ExplainedStep]:
        found: list[ExplainedStep] = []
        self._explain(self._block, 0, 1.0, found)
        for number, step in enumerate(found, 1):
            step.id = number
            if self._measures is not None:
                done = self._measures.of(number)
                step.rows, step.time_s = done.rows, done.time_s
        return found

    def _explain(self, block: Block, depth: int, rows: float, found: list[ExplainedStep]) -> float:
        for step in block.steps:
            for inner in _inner(step):
                self._gathered_rows = self._explain(inner, depth + 1, 1.0, found)
            rows, note = self._estimate(step, rows)
            rows = min(rows, _ROWS_MAX)
            operation, text = self._said(step)
            found.append(
                ExplainedStep(0, depth, operation, text, note, max(round(rows), 0), full_scan=_reads_all(step))
            )
            if isinstance(step, Loop | Gather):
                depth += 1
        return rows

    def _estimate(self, step: Step, rows: float) -> tuple[float, str]:
        """Return how many rows a step is expected to give for so many, and how it is done."""
        match step:
            case Scan():
                return self._reading(step, rows)
            case Gather():
                return self._gathered_rows, "rows of the steps above, which run next to the data"
            case Unnest(source=source):
                return rows * _members_of(source), ""
            case GraphSearch():
                return rows * _MEMBERS, self._searching(step)
            case Filter(condition):
                if id(condition) in self._met:
                    return rows, "in memory, before it is joined"
                kept = _KEPT_OTHERWISE
                if isinstance(condition, Binary):
                    if not self._met.isdisjoint((id(condition.left), id(condition.right))):
                        return rows, ""
                    kept = _KEPT.get(condition.operator, _KEPT_OTHERWISE)
                return rows * kept, ""
            case Limit(offset, count):
                left = max(rows - offset, 0)
                return left if count is None else min(left, count), ""
            case Sort(limit=limit) if limit is not None:
                return min(rows, limit), "keeps the first row" if limit == 1 else f"keeps the first {limit:,} rows"
            case Collect(groups):
                return (min(rows, max(rows**0.5, 1)) if groups else 1), ""
            case Modify():
                return rows, "after all rows were read"
        return rows, ""

    def _reading(self, step: Scan, rows: float) -> tuple[float, str]:
        count = self._store.count(step.collection)
        needs = self._needs.get(step.variable.id, Projection())
        of = (
            "" if needs.whole or needs.text or not needs.attributes else f", only {', '.join(sorted(needs.attributes))}"
        )
        if step.key is not None:
            return rows * min(_members_of(step.key) if isinstance(step.key, Array) else 1, count), "by key"
        if isinstance(step.index_range, GeoRange):
            index, first = step.index_range.index, step.index_range.limit
            by = f"by the index {index.name} over {', '.join(index.fields)}{of}"
            if first is None:
                return rows * count * _FOUND, by
            return rows * min(count, first), f"the nearest first, {by}"
        if step.index_range is not None:
            self._met |= {
                id(node) for node in (*step.index_range.equal, step.index_range.low, step.index_range.high) if node
            }
            index, told = step.index_range.index, len(step.index_range.equal)
            if step.index_range.limit is not None:
                return rows * min(count, step.index_range.limit), f"in the order of the index {index.name}{of}"
            part = _FOUND**told * (_KEPT["<"] if step.index_range.low or step.index_range.high else 1)
            by = f"by the index {index.name} over {', '.join(index.fields)}{of}"
            if of and not needs.entity and index.covers(needs.fields):
                by += ", from its stored values"
            if rivals := " or ".join([rival.index.name for rival in step.index_range.alternatives]):
                by += f"; or by {rivals}, if that leads to far fewer"
            return rows * max(count * part, min(count, 1)), by
        if step.knn is not None:
            return rows * min(count, step.knn.limit), f"the nearest by {step.knn.attribute} first{of}"
        if step.fulltext is not None:
            best = "best first, " if step.fulltext.formula is not None else ""
            return rows * count * _FOUND, f"{best}by the words of {', '.join(step.fulltext.attributes)}{of}"
        if step.build_keys:
            self._met |= {id(node) for node in step.build_filters}
            by = " and ".join([self._text(value) for value in step.build_keys])
            return rows * min(count, _SAME), f"by {by}, found in memory{of}{self._matched(step)}"
        whole = "its only document" if count == 1 else f"all {count:,} documents"
        return rows * count, f"{whole}{of}{self._matched(step)}{_unused(step)}"

    def _matched(self, step: Scan) -> str:
        """Say what has to match what is joined later, for a document to be read on."""
        names = [name for matched in step.semi_joins for name in matched.attributes]
        return f", if {' and '.join(dict.fromkeys(names))} will be joined" if names else ""

    def _searching(self, step: GraphSearch) -> str:
        """Return which edges a search has to know."""
        edges = sum([self._store.count(along.collection) for along in step.edge_sources])
        names = dict.fromkeys(
            [index.name for one in step.edge_sources for index in (one.from_index, one.to_index) if index]
        )
        how = f"by the index {' and '.join(names)} while it meets few" if names else "read once"
        return f"finds its way among {_many(edges, 'edge')}, {how}"

    def _said(self, step: Step) -> tuple[str, str]:
        """Return a step in the words of AQL."""
        match step:
            case Scan(variable, collection):
                return "FOR", f"{_shown(variable)} IN {collection.name}"
            case Gather(variables):
                return "GATHER", ", ".join([variable.name for variable in variables])
            case Unnest(variable, source):
                return "FOR", f"{_shown(variable)} IN {self._text(source)}"
            case GraphSearch():
                return "FOR", self._search(step)
            case Filter(condition):
                return "FILTER", self._text(condition)
            case Compute(variable, value):
                return "LET", f"{_shown(variable)} = {self._text(value)}"
            case Sort(keys):
                return "SORT", ", ".join([self._text(key.value) + (" DESC" if key.descending else "") for key in keys])
            case Limit(offset, count):
                return "LIMIT", f"{offset}, {count}" if offset else f"{count}"
            case Collect():
                return "COLLECT", self._collect(step)
            case Window():
                of = "" if step.of is None else f"{self._text(step.of)} WITH "
                bounds = f"{{preceding: {step.preceding}, following: {step.following}}}"
                return "WINDOW", f"{of}{bounds} AGGREGATE {self._totals(step.aggregates)}"
            case Result(value, distinct):
                return "RETURN DISTINCT" if distinct else "RETURN", self._text(value)
            case Modify():
                return step.kind.upper(), f"IN {step.collection.name}"
        raise AssertionError(f"{type(step).__name__} is no step")

    def _search(self, step: GraphSearch) -> str:
        start, low, high = [self._text(node) for node in (step.start, step.low, step.high)]
        names = ", ".join([variable.name for variable in step.variables])
        way = step.edge_sources[0].direction if step.edge_sources else "ANY"
        edges = ", ".join(
            [
                one.collection.name if one.direction == way else f"{one.direction} {one.collection.name}"
                for one in step.edge_sources
            ]
        )
        if isinstance(step, PathSearch):
            depth = f"{low}..{high} " if step.kind == "K_PATHS" else ""
            return f"{names} IN {depth}{way} {step.kind} {start} TO {self._text(step.end)} {edges}"
        prune = step.prune if isinstance(step, Traversal) else None
        pruned = "" if prune is None else f" PRUNE {self._text(prune)}"
        return f"{names} IN {low}..{high} {way} {start} {edges}{pruned}"

    def _collect(self, step: Collect) -> str:
        parts = [", ".join([f"{_shown(group.variable)} = {self._text(group.value)}" for group in step.groups])]
        if step.aggregates:
            parts.append(f"AGGREGATE {self._totals(step.aggregates)}")
        if step.into is not None:
            parts.append(f"INTO {_shown(step.into)}")
        return " ".join([part for part in parts if part])

    def _totals(self, totals: tuple[AggregateCall, ...]) -> str:
        told = []
        for total in totals:
            value = "" if total.value is None else self._text(total.value)
            told.append(f"{_shown(total.variable)} = {total.aggregate}({value})")
        return ", ".join(told)

    def _text(self, node: Node) -> str:
        return to_aql(_as_tree(node))


def _shown(variable: Variable) -> str:
    return variable.name


def _as_tree(node: Node) -> Node:
    """Put names back in place of what a plan has found for them; subqueries stand in lines of their own."""
    match node:
        case Variable(name=name):
            return Name(name=name)
        case Parameter(name):
            return Bind(name=name)
        case CollectionName(collection):
            return Name(name=collection.name)
        case Subplan(once=once):
            return Name(name="rows_above_once" if once else "rows_above")
    return map_children(node, _as_tree)


def _members_of(source: Node) -> float:
    if isinstance(source, Array):
        return len(source.items)
    if isinstance(source, Binary) and source.operator == "..":
        low, high = source.left, source.right
        if isinstance(low, Literal) and isinstance(high, Literal):
            return abs(float(to_number(high.value)) - float(to_number(low.value))) + 1
    return _MEMBERS


def _unused(step: Scan) -> str:
    """Say what it would take for each index of a collection that is read as a whole."""
    return "".join([f"; the index {index.name} needs {_needed(index)}" for index in step.collection.indexes])


def _needed(index: Index) -> str:
    if index.is_geo:
        return f"a distance or a shape for {', '.join(index.fields)}"
    # Documents with an empty array have no entry, so each array has to be asked for a member.
    fields = dict.fromkeys([index.fields[0], *[field for field in index.fields if parse_field(field).each]])
    return f"a value or a range for {' and '.join(fields)}"
