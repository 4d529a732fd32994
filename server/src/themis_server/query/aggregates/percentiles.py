"""MEDIAN and PERCENTILE, which are exact and so keep all numbers. Nulls are ignored; other values give null."""

from __future__ import annotations

from bisect import bisect_left, insort
from collections.abc import Sequence
from fractions import Fraction
from functools import partial
from typing import Any, Final

from themis_server.query.aggregates.numbers import numbers_in, warn_not_numeric
from themis_server.query.aggregates.protocols import AggregateTable
from themis_server.query.run import Run
from themis_server.query.values.percentiles import MEDIAN, Percentile

PERCENTILE: Final = "PERCENTILE"
_INSERTED_MAX: Final = 8
"""Up to so many new numbers are inserted one by one, as in a window. More are sorted in."""
_INVALID: Final = ""
"""Stands for each value that is no number in a partial state."""


def name_of(wanted: Percentile) -> str:
    """Return the name in `AGGREGATES` of a percentile."""
    return f"{PERCENTILE} {wanted.percent} {wanted.method}"


def percentile_of(name: str) -> Percentile | None:
    """Return the percentile that an aggregate computes, if it is one."""
    match name.split():
        case [_, percent, method]:
            return Percentile(Fraction(percent), method)
    return MEDIAN if name == "MEDIAN" else None


class Ranked:
    """Accumulates the numbers of one group in memory."""

    __slots__ = ("_invalid", "_new", "_sorted", "wanted")

    def __init__(self, wanted: Percentile) -> None:
        self.wanted = wanted
        self._invalid = 0
        self._new: list[Any] = []
        self._sorted: list[Any] = []

    @property
    def size(self) -> int:
        """The length of the partial state."""
        return len(self._sorted) + len(self._new) + self._invalid

    def add(self, run: Run, value: Any) -> None:
        """Add the value of one row."""
        self.add_all([value])

    def add_all(self, values: Sequence[Any]) -> None:
        """Add the values of several rows."""
        numbers, invalid = numbers_in(list(values))
        self._new += numbers
        self._invalid += invalid

    def remove(self, run: Run, value: Any) -> None:
        """Retract a value."""
        numbers, invalid = numbers_in([value])
        self._invalid -= invalid
        if numbers:
            self._sort()
            del self._sorted[bisect_left(self._sorted, value)]

    def partial(self) -> Any:
        """Return the state as JSON."""
        return self._sorted + self._new + [_INVALID] * self._invalid

    def merge(self, run: Run, partial: Any) -> None:
        """Add the state of another accumulator."""
        self.add_all(partial)

    def result(self, run: Run) -> Any:
        """Return the percentile; null for no numbers."""
        if self._invalid:
            return warn_not_numeric(run)
        self._sort()
        return self.wanted.of(len(self._sorted), lambda start, end: self._sorted[start:end])

    def _sort(self) -> None:
        if len(self._new) > _INSERTED_MAX:
            self._sorted += self._new
            self._sorted.sort()
        else:
            for number in self._new:
                insort(self._sorted, number)
        self._new = []


NAMES: Final[AggregateTable] = {("MEDIAN",): partial(Ranked, MEDIAN)}
