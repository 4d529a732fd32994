"""MEDIAN and PERCENTILE of a group that may not fit in memory, by an external sort."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import islice
from typing import Any

from themis_server.query.aggregates.numbers import numbers_in, warn_not_numeric
from themis_server.query.aggregates.percentiles import Ranked
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.run import Run


class SpillingRanked:
    """Takes the place of a `Ranked`."""

    def __init__(self, run: Run, first: Ranked) -> None:
        self._wanted = first.wanted
        self._numbers = RowBuffer(run, (False,))
        self._is_invalid = False
        self.add_all(first.partial())

    def add_all(self, values: Sequence[Any]) -> None:
        """Add the values of several rows."""
        numbers, invalid = numbers_in(list(values))
        self._numbers.extend(zip(numbers))
        self._is_invalid |= invalid > 0

    def merge(self, run: Run, partial: list[Any]) -> None:
        """Add the values of another accumulator."""
        self.add_all(partial)

    def result(self, run: Run) -> Any:
        """Return the percentile."""
        if self._is_invalid:
            return warn_not_numeric(run)
        rows = self._numbers
        return self._wanted.of(len(rows), lambda start, end: [number for (number,) in islice(rows, start, end)])
