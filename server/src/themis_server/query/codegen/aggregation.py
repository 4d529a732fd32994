"""Generates code for the aggregates of a COLLECT: initialize, accumulate and finalize."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.query.codegen.expressions import ExpressionWriter
from themis_server.query.planner.steps import Collect

_COUNTS: Final = ("COUNT", "LENGTH")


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
        direct = [aggregate for aggregate in step.aggregates if self._merges or aggregate.aggregate in _COUNTS]
        self._direct = {aggregate.variable.id: at for at, aggregate in enumerate(direct, first)}
        self._buffered = [aggregate for aggregate in step.aggregates if aggregate.variable.id not in self._direct]
        self._buffer_at = first + len(direct)
        self._aggregator = ""
        if self._buffered:
            names = "".join([f"{aggregate.aggregate!r}, " for aggregate in self._buffered])
            self._aggregator = write.once(f"BatchAggregator(run, ({names}), {self._buffer_at})")
        self.initial = [
            "0" if aggregate.aggregate in _COUNTS else f"AGGREGATES[{aggregate.aggregate!r}]()" for aggregate in direct
        ]
        """The initial state of a group."""
        self.initial += [f"{self._aggregator}.new_buffer()", "None"] if self._buffered else []

    def accumulate(self, group: str) -> list[str]:
        """Return the lines that add a row to a group."""
        write, lines = self._write, []
        for aggregate in self._step.aggregates:
            at = self._direct.get(aggregate.variable.id)
            if at is not None:
                value = "1" if aggregate.value is None or not self._merges else write.value(aggregate.value)
                is_count = aggregate.aggregate in _COUNTS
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
                lines.append(f"{name} = {group}[{at}]{'' if aggregate.aggregate in _COUNTS else '.result(run)'}")
        if buffered:
            method = "partials" if self._step.stage == "partial" else "results"
            lines.append(f"{', '.join(buffered)}, = {self._aggregator}.{method}({group})")
        return lines
