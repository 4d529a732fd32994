"""Batched aggregation: input values are buffered per group and passed to the accumulators in bulk."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from functools import lru_cache
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES
from themis_server.query.aggregates.fast_path import FAST_PATHS
from themis_server.query.aggregates.protocols import BatchAggregate
from themis_server.query.run import Run

COUNTS: Final = ("COUNT", "LENGTH")
"""The aggregates whose state is a plain integer."""
_ROWS_MAX: Final = 200_000
"""The approximate limit on buffered rows over all groups."""
_BUFFER_MIN: Final = 32
_BUFFER_MAX: Final = 1000


class BatchAggregator:
    """The aggregates of a COLLECT. A group is a list with its buffer at `buffer_at`, then its accumulators."""

    __slots__ = (
        "_buffer_at",
        "_factories",
        "_groups",
        "_is_flushing",
        "_quick",
        "_run",
        "_takes_many",
        "buffer_max",
        "names",
    )

    def __init__(self, run: Run, names: Sequence[str], buffer_at: int) -> None:
        """A buffered row is the input value, or a tuple of them if there are several aggregates."""
        self._run = run
        self.names = names
        self._is_flushing = True
        self._buffer_at = buffer_at
        self._factories = [AGGREGATES[name] for name in names]
        self._quick = [FAST_PATHS.get(name) for name in names]
        self._takes_many = list(map(_takes_batches, names))
        self._groups = 0
        self.buffer_max = _BUFFER_MIN
        """A group with more buffered rows must be flushed."""

    def new_buffer(self) -> list[Any]:
        """Return the buffer for a new group."""
        self._groups += 1
        if self._is_flushing:
            self.buffer_max = max(min(_ROWS_MAX // self._groups, _BUFFER_MAX), _BUFFER_MIN)
        return []

    def set_flushing(self, is_flushing: bool) -> None:
        """Say whether full buffers are flushed, or grow until their groups are spilled."""
        self._is_flushing, self.buffer_max = is_flushing, _BUFFER_MIN if is_flushing else sys.maxsize

    def flush(self, group: list[Any]) -> None:
        """Pass a group's buffered rows to its accumulators."""
        buffer_at, run = self._buffer_at, self._run
        if group[buffer_at + 1] is None:
            group[buffer_at + 1] = self.new_accumulators()
        for aggregate, takes_many, values in zip(
            group[buffer_at + 1], self._takes_many, self._columns(group), strict=True
        ):
            if takes_many:
                aggregate.add_all(values)
            else:
                for value in values:
                    aggregate.add(run, value)
        group[buffer_at].clear()

    def results(self, group: list[Any]) -> list[Any]:
        """Return the aggregates of a group."""
        if group[self._buffer_at + 1] is None:
            found = [
                None if quick is None else quick(values)
                for quick, values in zip(self._quick, self._columns(group), strict=True)
            ]
            if None not in found:
                return found
        if group[self._buffer_at]:
            self.flush(group)
        return [aggregate.result(self._run) for aggregate in group[self._buffer_at + 1] or self.new_accumulators()]

    def partials(self, group: list[Any]) -> list[Any]:
        """Return a group's partial aggregates, for the final stage to merge."""
        if group[self._buffer_at]:
            self.flush(group)
        return [aggregate.partial() for aggregate in group[self._buffer_at + 1] or self.new_accumulators()]

    def new_accumulators(self) -> list[Any]:
        """Return an empty accumulator for each aggregate."""
        return [make() for make in self._factories]

    def _columns(self, group: list[Any]) -> list[Sequence[Any]]:
        """Return a group's buffered values, as one column per aggregate."""
        rows = group[self._buffer_at]
        if len(self._factories) == 1:
            return [rows]
        return list(zip(*rows, strict=True)) or [() for _ in self._factories]


@lru_cache(1024)
def _takes_batches(name: str) -> bool:
    """Checking a protocol costs more than aggregating a few rows."""
    return isinstance(AGGREGATES[name](), BatchAggregate)
