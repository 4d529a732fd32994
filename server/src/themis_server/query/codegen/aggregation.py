"""The aggregates of a COLLECT: what a group has for them, what a row adds, and what comes out."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.query.codegen.expressions import Expressions
from themis_server.query.planner.steps import Collect

_COUNTS: Final = ("COUNT", "LENGTH")


class Totals:
    """Writes what happens to a group: a list, whose first members are the values by which rows are grouped.

    Behind them stand counts; then the values of rows that wait to be taken together, and what is known of others. Parts
    that come from other places are put together one by one.
    """

    def __init__(self, write: Expressions, step: Collect) -> None:
        """Prepare; the attributes that aggregates need are read already."""
        self._write = write
        self._step = step
        self._merges = step.stage == "last"
        first = len(step.groups)
        alone = [total for total in step.aggregates if self._merges or total.aggregate in _COUNTS]
        self._alone = {total.variable.id: at for at, total in enumerate(alone, first)}
        self._waiting = [total for total in step.aggregates if total.variable.id not in self._alone]
        self._place = first + len(alone)
        self._together = ""
        if self._waiting:
            names = "".join([f"{total.aggregate!r}, " for total in self._waiting])
            self._together = write.once(f"Totals(run, ({names}), {self._place})")
        self.fresh = ["0" if total.aggregate in _COUNTS else f"AGGREGATES[{total.aggregate!r}]()" for total in alone]
        """What a group begins with."""
        self.fresh += [f"{self._together}.begin()", "None"] if self._waiting else []

    def taking(self, group: str) -> list[str]:
        """Return the lines that add a row to a group."""
        write, lines = self._write, []
        for total in self._step.aggregates:
            at = self._alone.get(total.variable.id)
            if at is not None:
                taken = "1" if total.value is None or not self._merges else write.value(total.value)
                is_count = total.aggregate in _COUNTS
                lines.append(f"{group}[{at}] += {taken}" if is_count else f"{group}[{at}].merge(run, {taken})")
        if self._waiting:
            values = ["1" if total.value is None else write.value(total.value) for total in self._waiting]
            row = values[0] if len(values) == 1 else f"({', '.join(values)})"
            rows = write.name("t")
            lines.append(f"({rows} := {group}[{self._place}]).append({row})")
            lines.append(f"if len({rows}) > {self._together}.waiting_max: {self._together}.settle({group})")
        return lines

    def giving(self, group: str, names: Sequence[str]) -> list[str]:
        """Return the lines that give the aggregates of a group their names."""
        lines, waiting = [], []
        for total, name in zip(self._step.aggregates, names, strict=True):
            at = self._alone.get(total.variable.id)
            if at is None:
                waiting.append(name)
            else:
                lines.append(f"{name} = {group}[{at}]{'' if total.aggregate in _COUNTS else '.result(run)'}")
        if waiting:
            what = "partials" if self._step.stage == "first" else "results"
            lines.append(f"{', '.join(waiting)}, = {self._together}.{what}({group})")
        return lines
