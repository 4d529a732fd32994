"""Generates code for COLLECT: the hash table, and how aggregates are initialized, accumulated and finalized."""

from __future__ import annotations

from collections.abc import Sequence

from themis_server.query.aggregates import keeps_values
from themis_server.query.codegen.bindings import DocumentBinding
from themis_server.query.codegen.expressions import ExpressionWriter
from themis_server.query.codegen.function import ONCE
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.execution.aggregation import COUNTS
from themis_server.query.execution.grouping import is_packable
from themis_server.query.planner.steps import Collect, Variable
from themis_server.query.spill.space import FIRST_CHECK
from themis_server.query.tree import Node


def emit_collect(block: LoopWriter, step: Collect) -> None:
    """Generate a `Collect` step."""
    write = block.write
    values = [group.value for group in step.groups]
    block.read(*values, *[aggregate.value for aggregate in step.aggregates])
    into = None if step.into is None else _IntoWriter(block, step)
    function, state = write.function, write.name("g")
    names = [write.name("t") for _ in values]
    for name, value in zip(names, values, strict=True):
        function.line(f"{name} = {write.value(value)}")
    totals = AggregateWriter(write, step, block.row_weight)
    block.row_weight = ""
    initial = f"[{', '.join([*names, *totals.initial, *(['[]'] if step.into is not None else [])])}]"
    collected = [] if into is None else [into.collected]
    if values or any(keeps_values(aggregate.aggregate) for aggregate in step.aggregates):
        table = _TableWriter(write, state, initial, totals.layout())
        if values:
            piece = None if totals.of_row is None else [*names, *totals.of_row, *[f"[{one}]" for one in collected]]
            table.emit_groups(names, piece)
        else:
            table.emit_only_group()
        loop = f"for {state} in {table.name}.{'partial_groups' if step.stage == 'partial' else 'groups'}()"
    else:
        function.prologue(f"{state} = {initial}")
        loop = ONCE
    for line in (*totals.accumulate(state), *[f"{state}[-1].append({one})" for one in collected]):
        function.line(line)
    block.end_rows()
    function.loop(loop)
    for at, group in enumerate(step.groups):
        function.line(f"{block.local(group.variable)} = {state}[{at}]")
    for line in totals.finalize(state, [block.local(aggregate.variable) for aggregate in step.aggregates]):
        function.line(line)
    if into is not None and step.into is not None:
        function.line(f"{block.local(step.into)} = {into.array(f'{state}[-1]')}")


class _IntoWriter:
    """Generates the array of INTO. A document waits in its far smaller stored form until its group is due."""

    def __init__(self, block: LoopWriter, step: Collect) -> None:
        write = block.write
        nodes = [member.value for member in step.members] if step.projection is None else [step.projection]
        stored = [_stored_document(write, node) for node in nodes]
        block.read(*[node for node, document in zip(nodes, stored, strict=True) if document is None])
        self._columns: dict[str, str] = {}
        """The expression of each collected value, by its name when the array is made."""
        values = []
        for node, document in zip(nodes, stored, strict=True):
            name = write.name("t")
            if document is None:
                self._columns[name] = write.value(node)
                values.append(name)
            else:
                self._columns |= {f"{name}u": document.uuid, f"{name}s": document.stored}
                values.append(f"{document.documents}.whole({name}u, {name}s)")
        self._is_deferred = any(stored)
        self._element = self._element_of(step, values)
        self.collected = (
            f"({''.join([f'{column}, ' for column in self._columns.values()])})"
            if self._is_deferred
            else self._element_of(step, list(self._columns.values()))
        )
        """What is appended for a row."""

    @staticmethod
    def _element_of(step: Collect, values: Sequence[str]) -> str:
        if step.projection is not None:
            return values[0]
        members = [f"{member.name!r}: {value}" for member, value in zip(step.members, values, strict=True)]
        return f"{{{', '.join(members)}}}"

    def array(self, collected: str) -> str:
        """Return the expression that makes the array of a group's collected rows."""
        names = "".join([f"{name}, " for name in self._columns])
        return f"[{self._element} for {names} in {collected}]" if self._is_deferred else collected


def _stored_document(write: ExpressionWriter, node: Node) -> DocumentBinding | None:
    """Return the binding of an expression that is a document not decoded so far."""
    binding = write.bindings[node.id] if isinstance(node, Variable) else None
    return binding if isinstance(binding, DocumentBinding) and not binding.has_document else None


class _TableWriter:
    """Generates the use of a `GroupTable`: the lines that set `state` to the current row's group."""

    def __init__(self, write: ExpressionWriter, state: str, initial: str, layout: str) -> None:
        self._write = write
        self._state = state
        self._initial = initial
        self.name, self._table, self._left = name, table, left = write.name("g"), write.name("g"), write.name("n")
        write.function.prologue(f"{name} = GroupTable(run, {layout}); {table} = {name}.table; {left} = {FIRST_CHECK}")
        self._check = f"if not ({left} := {left} - 1): {left} = {name}.check()"

    def emit_only_group(self) -> None:
        """Generate a grouping without keys."""
        only = f"{self._state} = {self._table}.get(None) or {self._table}.setdefault(None, {self._initial})"
        self._write.function.prologue(only)
        self._write.function.line(f"{self._check}; {only}")

    def emit_groups(self, names: Sequence[str], piece: Sequence[str] | None) -> None:
        """Generate a grouping by `names`. `piece` is the group of the current row alone, if it may bypass the table."""
        line, state, table, key = self._write.function.line, self._state, self._table, self._write.name("t")
        line(self._check)
        if piece is not None:
            line(f"if {self.name}.is_bypassed: {self.name}.pieces.append([{', '.join(piece)}]); continue")
        # Most strings are their own keys, so a row that finds its group by them needs no others.
        line(f"{state} = {table}.get(({', '.join([self._write.key(name, by_time=False) for name in names])}))")
        is_new = f"({state} := {table}.get({key} := ({', '.join(map(self._write.key, names))}))) is None"
        line(f"if {state} is None and {is_new}: {table}[{key}] = {state} = {self._initial}")


class AggregateWriter:
    """Generates the operations on a group's state, which is a list.

    The list holds the grouping keys, the counts, a buffer of input values, and the accumulators that consume the buffer
    in batches. In the final stage of a split plan, each partial aggregate is merged directly instead.
    """

    def __init__(self, write: ExpressionWriter, step: Collect, weight: str) -> None:
        """The attributes that the aggregates use must already be decoded. `weight` is the block's `row_weight`."""
        self._weight = weight
        self._write = write
        self._step = step
        self._merges = step.stage == "final"
        first = len(step.groups)
        direct = [aggregate for aggregate in step.aggregates if self._merges or aggregate.aggregate in COUNTS]
        self._direct = {aggregate.variable.id: at for at, aggregate in enumerate(direct, first)}
        self._direct_names = tuple([aggregate.aggregate for aggregate in direct])
        self._buffered = [aggregate for aggregate in step.aggregates if aggregate.variable.id not in self._direct]
        self._buffer_at = first + len(direct)
        self._aggregator = ""
        if self._buffered:
            names = "".join([f"{aggregate.aggregate!r}, " for aggregate in self._buffered])
            self._aggregator = write.once(f"BatchAggregator(run, ({names}), {self._buffer_at})")
        self.initial = [
            "0" if aggregate.aggregate in COUNTS else f"AGGREGATES[{aggregate.aggregate!r}]()" for aggregate in direct
        ]
        """The initial state of a group."""
        self.initial += [f"{self._aggregator}.new_buffer()", "None"] if self._buffered else []
        evaluated = direct if self._merges else self._buffered
        inputs = ["1" if aggregate.value is None else write.value(aggregate.value) for aggregate in evaluated]
        rows = " * ".join(filter(None, [weight, "" if step.weight is None else write.value(step.weight)])) or "1"
        self._added = inputs if self._merges else [rows] * len(direct)
        self._buffered_row = inputs[0] if len(inputs) == 1 else f"({', '.join(inputs)})"
        self._buffered_rows = f"[{self._buffered_row}] * {weight}" if weight else f"[{self._buffered_row}]"
        self.of_row: list[str] | None = None
        """The state of a group of the current row alone; None if that needs accumulators."""
        if is_packable(self._direct_names):
            self.of_row = [*self._added, *([self._buffered_rows, "None"] if self._buffered else [])]

    def layout(self) -> str:
        """Return the Python name of the `GroupLayout`."""
        step = self._step
        parts = f"{len(step.groups)}, {self._direct_names!r}, {self._aggregator or None}"
        return self._write.once(f"GroupLayout(run, {parts}, has_into={step.into is not None})")

    def accumulate(self, group: str) -> list[str]:
        """Return the lines that add the current row to a group."""
        write, lines = self._write, []
        for at, name, value in zip(self._direct.values(), self._direct_names, self._added, strict=True):
            lines.append(f"{group}[{at}] += {value}" if name in COUNTS else f"{group}[{at}].merge(run, {value})")
        if self._buffered:
            rows = write.name("t")
            lines.append(f"({rows} := {group}[{self._buffer_at}]).append({self._buffered_row})")
            if self._weight:
                lines.append(f"if {self._weight} > 1: {rows} += {rows}[-1:] * ({self._weight} - 1)")
            lines.append(f"if len({rows}) > {self._aggregator}.buffer_max: {self._aggregator}.flush({group})")
        return lines

    def finalize(self, group: str, names: Sequence[str]) -> list[str]:
        """Return the lines that assign a group's results to the given names."""
        lines, buffered = [], []
        for aggregate, name in zip(self._step.aggregates, names, strict=True):
            at = self._direct.get(aggregate.variable.id)
            if at is None:
                buffered.append(name)
            else:
                lines.append(f"{name} = {group}[{at}]{'' if aggregate.aggregate in COUNTS else '.result(run)'}")
        if buffered:
            method = "partials" if self._step.stage == "partial" else "results"
            lines.append(f"{', '.join(buffered)}, = {self._aggregator}.{method}({group})")
        return lines
