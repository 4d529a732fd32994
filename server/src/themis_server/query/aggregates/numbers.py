"""Numeric aggregates. Nulls are ignored; any other non-number makes the result null."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, Final

from themis_server.query.aggregates.protocols import AggregateTable
from themis_server.query.errors import Number
from themis_server.query.run import Run
from themis_server.query.values.arrays import NUMBERS
from themis_server.query.values.moments import Moments
from themis_server.query.values.numbers import Sum, finite

_BUFFER_SIZE: Final = 32
"""Values are buffered and processed in batches of this size, which is faster."""


class _Total:
    """The accumulator of SUM and AVERAGE."""

    __slots__ = ("_buffer", "_finish", "_invalid", "numbers", "rows", "sum")

    def __init__(self, finish: Callable[[Run, _Total], Any]) -> None:
        self._finish = finish
        self._buffer: list[Any] = []
        self._invalid = 0
        self.rows = 0
        self.numbers = 0
        """The number of rows with a numeric value."""
        self.sum = Sum()

    def add(self, run: Run, value: Any) -> None:
        self._buffer.append(value)
        if len(self._buffer) >= _BUFFER_SIZE:
            self._flush()

    def add_all(self, values: Sequence[Any]) -> None:
        self._buffer += values
        self._flush()

    def remove(self, run: Run, value: Any) -> None:
        self._flush()
        self.rows -= 1
        if value.__class__ is int or value.__class__ is float:
            self.numbers -= 1
            self.sum.add([-value])
        elif value is not None:
            self._invalid -= 1

    def partial(self) -> Any:
        self._flush()
        return [self.rows, self.numbers, self._invalid, self.sum.parts()]

    def merge(self, run: Run, partial: Any) -> None:
        rows, numbers, invalid, parts = partial
        self.rows += rows
        self.numbers += numbers
        self._invalid += invalid
        self.sum.add_parts(parts)

    def result(self, run: Run) -> Any:
        self._flush()
        return warn_not_numeric(run) if self._invalid else self._finish(run, self)

    def _flush(self) -> None:
        values, self._buffer = self._buffer, []
        numbers, invalid = numbers_in(values)
        self.rows += len(values)
        self.numbers += len(numbers)
        self._invalid += invalid
        self.sum.add(numbers)


def _sum(run: Run, total: _Total) -> Any:
    """SUM: null for no rows at all, while rows without a number add up to 0."""
    return finite(run, total.sum.total(), "SUM") if total.rows else None


def _mean(run: Run, total: _Total) -> Any:
    """AVERAGE: null for no numbers."""
    return finite(run, total.sum.total() / total.numbers, "AVERAGE") if total.numbers else None


class _Variance:
    """The accumulator of variance and standard deviation; null for too few numbers."""

    __slots__ = ("_buffer", "_ddof", "_is_invalid", "_moments", "_name", "_root")

    def __init__(self, name: str, *, ddof: int, root: bool) -> None:
        self._name = name
        self._ddof = ddof
        self._root = root
        self._moments = Moments()
        self._buffer: list[Any] = []
        self._is_invalid = False

    def add(self, run: Run, value: Any) -> None:
        self._buffer.append(value)
        if len(self._buffer) >= _BUFFER_SIZE:
            self._flush()

    def partial(self) -> Any:
        self._flush()
        count, mean, squares = self._moments
        return [self._is_invalid, count, mean, squares if math.isfinite(squares) else None]

    def merge(self, run: Run, partial: Any) -> None:
        is_invalid, count, mean, squares = partial
        self._is_invalid |= is_invalid
        self._moments = self._moments.merged_with(Moments(count, mean, math.inf if squares is None else squares))

    def result(self, run: Run) -> Any:
        self._flush()
        if self._is_invalid:
            return warn_not_numeric(run)
        variance = self._moments.variance(run, self._ddof, self._name)
        return math.sqrt(variance) if self._root and variance is not None else variance

    def _flush(self) -> None:
        numbers, invalid = numbers_in(self._buffer)
        self._moments = self._moments.merged_with(Moments.of(numbers))
        self._is_invalid |= invalid > 0
        self._buffer = []


def numbers_in(values: list[Any]) -> tuple[list[Any], int]:
    """Return the numbers, and the count of values that are neither numbers nor null."""
    if NUMBERS.issuperset(map(type, values)):
        return values, 0
    numbers = [value for value in values if value.__class__ is float or value.__class__ is int]
    others = len(values) - len(numbers)
    return numbers, others and others - values.count(None)


def warn_not_numeric(run: Run) -> Any:
    """Warn that a numeric aggregate has met another value; returns null."""
    return run.warn(Number.INVALID_ARITHMETIC_VALUE, "AGGREGATE: a value is neither a number nor null")


NAMES: Final[AggregateTable] = {
    ("SUM",): partial(_Total, _sum),
    ("AVERAGE", "AVG"): partial(_Total, _mean),
    ("VARIANCE_POPULATION", "VARIANCE"): partial(_Variance, "VARIANCE_POPULATION", ddof=0, root=False),
    ("VARIANCE_SAMPLE",): partial(_Variance, "VARIANCE_SAMPLE", ddof=1, root=False),
    ("STDDEV_POPULATION", "STDDEV"): partial(_Variance, "STDDEV_POPULATION", ddof=0, root=True),
    ("STDDEV_SAMPLE",): partial(_Variance, "STDDEV_SAMPLE", ddof=1, root=True),
}
