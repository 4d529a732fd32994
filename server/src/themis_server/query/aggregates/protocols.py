"""The interfaces of aggregate accumulators."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, Protocol, runtime_checkable

from themis_server.query.run import Run


class Aggregate(Protocol):
    """Accumulates the values of one group."""

    def add(self, run: Run, value: Any) -> None:
        """Add the value of one row."""
        ...

    def partial(self) -> Any:
        """Return the partial state as JSON, for `merge` on another node."""
        ...

    def merge(self, run: Run, partial: Any) -> None:
        """Merge in another accumulator's partial state."""
        ...

    def result(self, run: Run) -> Any:
        """Return the aggregate of the values so far; more may be added afterwards."""
        ...


@runtime_checkable
class InvertibleAggregate(Aggregate, Protocol):
    """An accumulator that can retract its oldest value."""

    def remove(self, run: Run, value: Any) -> None:
        """Retract the oldest remaining value."""
        ...


@runtime_checkable
class BatchAggregate(Aggregate, Protocol):
    """An accumulator that accepts values in batches."""

    def add_all(self, values: Sequence[Any]) -> None:
        """Add the values of several rows."""
        ...


AggregateTable = dict[tuple[str, ...], Callable[[], Aggregate]]
"""Accumulator factories, by upper-case function name and aliases."""
