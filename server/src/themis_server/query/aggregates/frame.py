"""Aggregates over a sliding window: values enter at one end and leave at the other."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from typing import Any, Protocol

from themis_server.query.aggregates.protocols import Aggregate, InvertibleAggregate
from themis_server.query.run import Run


class Frame(Protocol):
    """A window frame, possibly empty."""

    def push(self, run: Run, value: Any) -> None:
        """Add the value of the next row."""
        ...

    def pop(self, run: Run) -> None:
        """Remove the oldest value."""
        ...

    def result(self, run: Run) -> Any:
        """Return the aggregate of the values in the window."""
        ...


def new_frame(make: Callable[[], Aggregate], *, only_grows: bool = False) -> Frame:
    """Return an empty frame. Each move takes amortized constant time. One that `only_grows` keeps no values to pop."""
    aggregate, values = make(), deque[Any](maxlen=0 if only_grows else None)
    if isinstance(aggregate, InvertibleAggregate):
        return _InvertibleFrame(aggregate, values)
    return _TwoStackFrame(make, values)


class _InvertibleFrame:
    """A frame for aggregates that can retract a value."""

    __slots__ = ("_aggregate", "_values")

    def __init__(self, aggregate: InvertibleAggregate, values: deque[Any]) -> None:
        self._aggregate = aggregate
        self._values = values

    def push(self, run: Run, value: Any) -> None:
        self._values.append(value)
        self._aggregate.add(run, value)

    def pop(self, run: Run) -> None:
        self._aggregate.remove(run, self._values.popleft())

    def result(self, run: Run) -> Any:
        return self._aggregate.result(run)


class _TwoStackFrame:
    """A two-stack frame for aggregates that cannot retract a value, such as MIN.

    The older stack holds suffix aggregates, so removing the oldest value is a pop. When it is empty, it is rebuilt from
    the newer values.
    """

    __slots__ = ("_make", "_newer", "_older", "_values")

    def __init__(self, make: Callable[[], Aggregate], values: deque[Any]) -> None:
        self._make = make
        self._older: list[Any] = []
        self._newer = make()
        self._values = values
        """The values in the newer stack."""

    def push(self, run: Run, value: Any) -> None:
        self._values.append(value)
        self._newer.add(run, value)

    def pop(self, run: Run) -> None:
        if not self._older:
            suffix = self._make()
            for value in reversed(self._values):
                suffix.add(run, value)
                self._older.append(suffix.partial())
            self._values.clear()
            self._newer = self._make()
        self._older.pop()

    def result(self, run: Run) -> Any:
        both = self._make()
        if self._older:
            both.merge(run, self._older[-1])
        both.merge(run, self._newer.partial())
        return both.result(run)
