"""Query profiling: measures the rows and elapsed time of each step, and notes what ran in place of its plan."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from time import perf_counter
from typing import TypeVar

from themis_server.query.store import StepProfile

RowT = TypeVar("RowT")


class Profiler:
    """The rows and seconds of a plan's steps, by step number."""

    def __init__(self, numbers: Mapping[int, int]) -> None:
        self.numbers = numbers
        """Step numbers by the `id()` of the step."""
        self.rows: dict[int, int] = {}
        """Has entries only for the steps that run locally."""
        self.time_s: dict[int, float] = {}
        self.fragments: dict[str, Sequence[StepProfile]] = {}
        """Each fragment's latest statistics. A fragment's steps are the first of the plan."""
        self.running = 0
        """The step that is computing a row."""
        self._changes = Counter[tuple[int, str]]()

    def record_change(self, change: str) -> None:
        """Record that the running step departs from its plan."""
        self._changes[self.running, change] += 1

    def changes(self, number: int, note: str) -> list[str]:
        """Return how a step has departed from the strategy in its note, here or in fragments."""
        own = [(change, times) for (step, change), times in self._changes.items() if step == number]
        nodes: dict[str, list[str]] = {}
        for node, steps in sorted(self.fragments.items()):
            for step in steps[number - 1 : number]:
                differs = step.note and _index_of(step.note) != _index_of(note)
                for change in [*([f"chose {step.note.partition(';')[0]}"] if differs else []), *step.runtime_changes]:
                    nodes.setdefault(change, []).append(node)
        return [
            *[change if times == 1 else f"{change} ({times:,} times)" for change, times in own],
            *[f"{change} (on {', '.join(names)})" for change, names in nodes.items()],
        ]

    def of(self, number: int) -> StepProfile:
        """Return a step's statistics. Fragments run in parallel: rows are summed, and the time is the maximum."""
        if number in self.rows:
            return StepProfile(self.rows[number], self.time_s.get(number))
        reported = [steps[number - 1] for steps in self.fragments.values() if number <= len(steps)]
        rows = [step.rows for step in reported if step.rows is not None]
        if not rows or len(rows) < len(self.fragments):
            return StepProfile()
        return StepProfile(sum(rows), max([step.time_s for step in reported if step.time_s is not None], default=None))


def _index_of(note: str) -> list[str]:
    return re.findall(r"using ([^\s,;]+)", note)[:1]


def profile_step(profiler: Profiler, number: int, rows: Iterable[RowT]) -> Iterator[RowT]:
    """Pass a step's rows through, counting them. The time includes all preceding steps."""
    iterator = iter(rows)
    while True:
        began, caller, profiler.running = perf_counter(), profiler.running, number
        row = next(iterator, profiler)
        profiler.running = caller
        profiler.time_s[number] = profiler.time_s.get(number, 0.0) + perf_counter() - began
        if row is profiler:
            return
        profiler.rows[number] += 1
        yield row  # type: ignore[misc]
