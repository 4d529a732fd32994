"""How many rows each step of a plan gives, and how long that takes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from time import perf_counter
from typing import TypeVar

from themis_server.query.store import StepProfile

RowT = TypeVar("RowT")


class Profiler:
    """What the steps of a plan did: rows and seconds by the number of the step."""

    def __init__(self, numbers: Mapping[int, int]) -> None:
        self.numbers = numbers
        """From the identity of a step to its number."""
        self.rows: dict[int, int] = {}
        """Has the steps that are counted here, and no others."""
        self.time_s: dict[int, float] = {}
        self.parts: dict[str, Sequence[StepProfile]] = {}
        """What each place has last said of the steps that run next to the data. These are the first of a plan."""

    def of(self, number: int) -> StepProfile:
        """Return what a step did. Places work at the same time: their rows add up, and the slowest gives the time."""
        if number in self.rows:
            return StepProfile(self.rows[number], self.time_s.get(number))
        told = [steps[number - 1] for steps in self.parts.values() if number <= len(steps)]
        rows = [step.rows for step in told if step.rows is not None]
        if not rows or len(rows) < len(self.parts):
            return StepProfile()
        return StepProfile(sum(rows), max([step.time_s for step in told if step.time_s is not None], default=None))


def measured(measures: Profiler, number: int, rows: Iterable[RowT]) -> Iterator[RowT]:
    """Pass on rows of a step; its time is that of all steps before it, too."""
    taken = iter(rows)
    while True:
        began = perf_counter()
        row = next(taken, measures)
        measures.time_s[number] = measures.time_s.get(number, 0.0) + perf_counter() - began
        if row is measures:
            return
        measures.rows[number] += 1
        yield row  # type: ignore[misc]
