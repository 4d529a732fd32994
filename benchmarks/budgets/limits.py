"""The budgets in `budgets.toml`, and the comparison of counts with them."""

from __future__ import annotations

import json
import platform
import sys
import tomllib
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Final, NamedTuple, TypeAlias

FILE: Final = Path(__file__).with_name("budgets.toml")
INTERPRETER: Final = f"{platform.python_implementation()} {sys.version_info.major}.{sys.version_info.minor}"
UPDATE: Final = "python -m benchmarks.budgets --update"
_BYTECODE_COLUMNS: Final = ("instructions", "spawned")
_TOLERANCE: Final = 0.02
_STALE: Final = 0.1
"""A budget that has this much room would hide the next regression."""

Counts: TypeAlias = Mapping[str, float]


class UnexplainedIncreaseError(Exception):
    """An update would raise budgets, and has no reason."""


class Deviation(NamedTuple):
    """A count that differs from its budget by more than the tolerance."""

    request: str
    column: str
    counted: float
    budget: float

    @property
    def is_excess(self) -> bool:
        """Whether the request has become dearer."""
        return self.counted > self.budget

    @property
    def is_failure(self) -> bool:
        """Whether it is an excess, or a gain so large that the budget is stale or the probe has lost its target."""
        is_stale = self.column == "instructions" and self.counted < (1 - _STALE) * self.budget
        return self.is_excess or is_stale or not self.counted

    def __str__(self) -> str:
        verdict = "over its budget" if self.is_excess else "lower its budget"
        return f"{self.request}: {self.counted:,.1f} {self.column}, {verdict} of {self.budget:,}"


class Budgets(NamedTuple):
    """The permitted counts by setup and request. A missing column is 0."""

    interpreter: str
    setups: Mapping[str, Mapping[str, Counts]]
    reasons: Mapping[tuple[str, str], str] = {}
    """What the last increase of a request pays for, by setup and request."""

    def deviations(self, setup: str, request: str, counts: Counts) -> Iterator[Deviation]:
        """Compare the counts of a request. Bytecode is compared only under the interpreter of the budgets."""
        budget = self.setups[setup].get(request, {})
        for column, counted in counts.items():
            if column in _BYTECODE_COLUMNS and self.interpreter != INTERPRETER:
                continue
            permitted = budget.get(column, 0)
            # Spawned work is often little, so it is measured against the whole request.
            scale = permitted + (budget.get("instructions", 0) if column == "spawned" else 0)
            if abs(counted - permitted) > _TOLERANCE * scale:
                yield Deviation(request, column, counted, permitted)

    def updated(self, counted: Mapping[str, Mapping[str, Counts]], reason: str) -> Budgets:
        """Return these budgets with some counts. Raises `UnexplainedIncreaseError`."""
        setups, reasons = {name: dict(requests) for name, requests in self.setups.items()}, dict(self.reasons)
        refused: list[Deviation] = []
        for setup, requests in counted.items():
            for request, counts in requests.items():
                budget = setups[setup].get(request, counts)
                deviations = self.deviations(setup, request, counts) if request in setups[setup] else ()
                if (excesses := [one for one in deviations if one.is_excess]) and reason:
                    reasons[setup, request] = reason
                elif excesses:
                    refused += excesses
                replaced = {one.column for one in excesses}
                replaced.update(_BYTECODE_COLUMNS if self.interpreter != INTERPRETER else ())
                setups[setup][request] = {
                    column: count if column in replaced else min(count, budget.get(column, 0))
                    for column, count in counts.items()
                }
        if refused:
            raise UnexplainedIncreaseError("\n".join([*map(str, refused), "Say what they pay for with --reason."]))
        return Budgets(INTERPRETER, setups, reasons)


def load(file: Path = FILE) -> Budgets:
    """Read the budgets."""
    tables = tomllib.loads(file.read_text(encoding="utf-8"))
    interpreter = tables.pop("interpreter")
    reasons = {
        (setup, request): counts.pop("reason")
        for setup, requests in tables.items()
        for request, counts in requests.items()
        if "reason" in counts
    }
    return Budgets(interpreter, tables, reasons)


def save(budgets: Budgets, file: Path = FILE) -> None:
    """Write the budgets, one request on each line."""
    lines = [f"# Written by `{UPDATE}`. See benchmarks/README.md.", f'interpreter = "{budgets.interpreter}"']
    for setup, requests in budgets.setups.items():
        lines += ["", f"[{setup}]"]
        for request, counts in requests.items():
            fields = [f"{column} = {_format(column, count)}" for column, count in counts.items() if count]
            if reason := budgets.reasons.get((setup, request)):
                fields.append(f"reason = {json.dumps(reason, ensure_ascii=False)}")
            lines.append(f"{json.dumps(request)} = {{{', '.join(fields)}}}")
    file.write_text("\n".join([*lines, ""]), encoding="utf-8")


def _format(column: str, count: float) -> str:
    return f"{round(count):_}" if column in _BYTECODE_COLUMNS else f"{count:g}"
