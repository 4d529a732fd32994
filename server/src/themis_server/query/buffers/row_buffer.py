"""The input of a blocking operator: rows in a list and, beyond that, in sorted runs or a plain spill file."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import islice
from operator import itemgetter
from typing import Any, Final

from themis_server.query.buffers.rows import drain, mixed_columns, order_rows, sort_rows
from themis_server.query.buffers.sorted_runs import SortedRuns, block_bytes
from themis_server.query.comparisons.numeric_strings import check_sorting
from themis_server.query.run import Run
from themis_server.query.spill.rows import RowFile
from themis_server.query.spill.space import MemoryWatch

_SORT_KEY_WEIGHT: Final = 6
"""The sort key of an array or object is several times its size."""


class RowBuffer:
    """Collects rows, and returns them any number of times, ordered by their leading columns."""

    __slots__ = ("_descending", "_file", "_kinds", "_limit", "_run", "_runs", "_spilled", "_warns", "_watch", "rows")

    def __init__(
        self,
        run: Run,
        descending: tuple[bool, ...] = (),
        limit: int | None = None,
        rows: list[Any] | None = None,
        *,
        warns: bool = False,
    ) -> None:
        """Create the buffer.

        Args:
            run: provides the spill space.
            descending: the direction of each sort column; without any, rows keep their order.
            limit: how many of the first rows are needed.
            rows: the list to collect in. Generated code appends to it and calls `check`, which is faster than `append`.
            warns: whether to warn of numeric strings among numbers.
        """
        self._run = run
        self._descending = descending
        self._limit = limit
        self._warns = warns
        self._watch = MemoryWatch(run.spill)
        self._file: RowFile | None = None
        """The spilled rows, if there are no sort columns."""
        self._runs: SortedRuns | None = None
        self._kinds: list[set[type]] = []
        """The types in each sort column of the runs."""
        self._spilled = 0
        self.rows: list[Any] = [] if rows is None else rows

    def __len__(self) -> int:
        return self._spilled + len(self.rows)

    @property
    def is_spilled(self) -> bool:
        """Whether some rows are on disk."""
        return self._spilled > 0

    def append(self, row: Any) -> None:
        """Add a row."""
        self.rows.append(row)
        if len(self.rows) >= self._watch.check_at:
            self.check()

    def extend(self, rows: Iterable[Any]) -> RowBuffer:
        """Add rows, and return the buffer."""
        source, held = iter(rows), self.rows
        while True:
            held += islice(source, max(self._watch.check_at - len(held), 0))
            if len(held) < self._watch.check_at:
                return self
            self.check()

    def check(self, weight: int = 1) -> int:
        """Spill if memory is full. Return the length of `rows` at which to call again."""
        rows = self.rows
        if (
            rows
            and self._descending
            and any(key.__class__ in (list, dict) for key in rows[-1][: len(self._descending)])
        ):
            weight = _SORT_KEY_WEIGHT
        if self._watch.is_full(len(rows), weight):
            self._spill()
        return self._watch.check_at

    def _spill(self) -> None:
        rows, space = self.rows, self._run.spill
        assert space is not None
        self._spilled += len(rows)
        if self._descending:
            if self._runs is None:
                self._runs = SortedRuns(space, self._descending, self._limit)
                self._kinds = [set() for _ in self._descending if self._warns]
            for at, kinds in enumerate(self._kinds):
                kinds.update(map(type, map(itemgetter(at), rows)))
            self._runs.spill(drain(rows))
        else:
            if self._file is None:
                self._file = RowFile(space, block_bytes(space))
            self._file.write(drain(rows))

    def __iter__(self) -> Iterator[Any]:
        """Iterate over the rows in order."""
        if self._spilled:
            self._spill()
        if self._file is not None:
            return islice(self._file.rows(range(len(self._file))), self._limit)
        if self._runs is not None:
            for at in mixed_columns(self._kinds):
                check_sorting(self._run, map(itemgetter(at), self._runs))
            return islice(self._runs, self._limit)
        if self._warns:
            return iter(sort_rows(self._run, self.rows, self._descending, self._limit))
        order_rows(self.rows, self._descending)
        return islice(self.rows, self._limit)
