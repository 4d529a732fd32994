"""Generates code for COLLECT: the hash table, and how aggregates are initialized, accumulated and finalized."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from themis_server.query.aggregates import sets
from themis_server.query.codegen.expressions import ExpressionWriter
from themis_server.query.codegen.function import ONCE
from themis_server.query.execution.aggregation import COUNTS
from themis_server.query.planner.steps import Collect
from themis_server.query.spill.space import FIRST_CHECK

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter


def emit_collect(block: BlockWriter, step: Collect) -> None:
    """Generate a `Collect` step."""
    write = block.write
    values = [group.value for group in step.groups]
    aggregated = [aggregate.value for aggregate in step.aggregates if aggregate.value is not None]
    block.read(*values, *aggregated, *[member.value for member in step.members], step.projection)
    function, state = write.function, write.name("g")
    names = [write.name("t") for _ in values]
    for name, value in zip(names, values, strict=True):
        function.line(f"{name} = {write.value(value)}")
    totals = AggregateWriter(write, step)
    initial = f"[{', '.join([*names, *totals.initial, *(['[]'] if step.into is not None else [])])}]"
    if values or any(aggregate.aggregate in sets.ALL for aggregate in step.aggregates):
        groups = _emit_table(write, state, names, initial, totals.layout())
        loop = f"for {state} in {groups}.{'partial_groups' if step.stage == 'partial' else 'groups'}()"
    else:
        function.prologue(f"{state} = {initial}")
        loop = ONCE
    for line in totals.accumulate(state):
        function.line(line)
    if step.into is not None:
        if step.projection is not None:
            row = write.value(step.projection)
        else:
            row = f"{{{', '.join([f'{member.name!r}: {write.value(member.value)}' for member in step.members])}}}"
        function.line(f"{state}[-1].append({row})")
    block.end_rows()
    function.loop(loop)
    for at, group in enumerate(step.groups):
        function.line(f"{block.local(group.variable)} = {state}[{at}]")
    for line in totals.finalize(state, [block.local(aggregate.variable) for aggregate in step.aggregates]):
        function.line(line)
    if step.into is not None:
        function.line(f"{block.local(step.into)} = {state}[-1]")


def _emit_table(write: ExpressionWriter, state: str, names: Sequence[str], initial: str, layout: str) -> str:
    """Generate the lines that set `state` to the current row's group; return the name of the `GroupTable`."""
    function, groups, table, left = write.function, write.name("g"), write.name("g"), write.name("n")
    function.prologue(f"{groups} = GroupTable(run, {layout}); {table} = {groups}.table; {left} = {FIRST_CHECK}")
    check = f"if not ({left} := {left} - 1): {left} = {groups}.check()"
    if not names:
        only = f"{state} = {table}.get(None) or {table}.setdefault(None, {initial})"
        function.prologue(only)
        function.line(f"{check}; {only}")
        return groups
    keys, key = [write.key(name) for name in names], write.name("t")
    function.line(check)
    function.line(f"{state} = {table}.get({key} := ({', '.join(keys)}))")
    function.line(f"if {state} is None: {table}[{key}] = {state} = {initial}")
    return groups


class AggregateWriter:
    """Generates the operations on a group's state, which is a list.

    The list holds the grouping keys, the counts, a buffer of input values, and the accumulators that consume the buffer
    in batches. In the final stage of a split plan, each partial aggregate is merged directly instead.
    """

    def __init__(self, write: ExpressionWriter, step: Collect) -> None:
        """The attributes that the aggregates use must already be decoded."""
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

    def layout(self) -> str:
        """Return the Python name of the `GroupLayout`."""
        step = self._step
        parts = f"{len(step.groups)}, {self._direct_names!r}, {self._aggregator or None}"
        return self._write.once(f"GroupLayout(run, {parts}, has_into={step.into is not None})")

    def accumulate(self, group: str) -> list[str]:
        """Return the lines that add a row to a group."""
        write, lines = self._write, []
        for aggregate in self._step.aggregates:
            at = self._direct.get(aggregate.variable.id)
            if at is not None:
                value = "1" if aggregate.value is None or not self._merges else write.value(aggregate.value)
                is_count = aggregate.aggregate in COUNTS
                lines.append(f"{group}[{at}] += {value}" if is_count else f"{group}[{at}].merge(run, {value})")
        if self._buffered:
            values = ["1" if aggregate.value is None else write.value(aggregate.value) for aggregate in self._buffered]
            row = values[0] if len(values) == 1 else f"({', '.join(values)})"
            rows = write.name("t")
            lines.append(f"({rows} := {group}[{self._buffer_at}]).append({row})")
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
