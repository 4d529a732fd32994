"""The input of a blocking operator: rows in memory or, beyond that, an external merge sort.

Whenever memory is full the rows are sorted and written as a run. The runs are then merged a few blocks at a time, in
several passes if there are many. The sort is stable, so the result is the same wherever the runs end.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cmp_to_key
from heapq import heappop, heappush
from itertools import chain, compress, islice
from typing import Any, Final

from themis_server.query.execution.numeric_strings import check_sorting
from themis_server.query.execution.rows import mixed_columns, order_rows, sort_rows
from themis_server.query.run import Run
from themis_server.query.spill.rows import RowFile
from themis_server.query.spill.space import MemoryWatch
from themis_server.query.values.order import compare

_MERGE_SHARE: Final = 64
"""A merge holds one block of each run; together they are this fraction of the memory limit, before decoding."""
_FAN_IN: Final = 64
"""Blocks and runs are sized for a merge of this many runs. It takes more if their blocks fit."""
_BLOCK_BYTES: Final = range(1 << 10, 16 << 10)
_BLOCK_ROWS: Final = 128
"""Decoded, a block of each run fits the processor's cache."""
_RUN_ROWS: Final = 32_768
"""Rows are sorted and written this many at a time, which fit the processor's cache; more once there are many runs."""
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
        self._runs: list[range] = []
        self._kinds: list[set[type]] = []
        """The types in each sort column of the runs."""
        self._spilled = 0
        self.rows: list[Any] = [] if rows is None else rows

    def __len__(self) -> int:
        return self._spilled + len(self.rows)

    @property
    def is_spilled(self) -> bool:
        """Whether some rows are on disk."""
        return self._file is not None

    @property
    def spilled_bytes(self) -> int:
        """The size of the rows on disk."""
        return 0 if self._file is None else self._file.size

    @property
    def run_rows(self) -> int:
        """How many rows the next run takes."""
        return max(_RUN_ROWS, 2 * self._spilled // _FAN_IN, 4 * (self._limit or 0))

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
            self.spill()
        return self._watch.check_at

    def spill(self, expand: Callable[[list[Any]], Iterable[Any]] | None = None) -> None:
        """Write the rows in memory as sorted runs. `expand` maps the rows of a run to those that are written."""
        rows, size = self.rows, self.run_rows
        self._spilled += len(rows)
        while run := rows[:size]:
            kinds = order_rows(run, self._descending)
            self._kinds = [new | old for new, old in zip(kinds, self._kinds or kinds, strict=True)]
            if self._file is None:
                self._file = self._new_file()
            self._runs.append(self._file.write(islice(run, self._limit) if expand is None else expand(run)))
            # Rows are freed in the order of their allocation, which keeps the next ones adjacent in memory.
            del run, rows[:size]

    def _new_file(self) -> RowFile:
        space = self._run.spill
        assert space is not None
        size = space.memory_bytes_max // (_MERGE_SHARE * _FAN_IN)
        return RowFile(space, min(max(size, _BLOCK_BYTES.start), _BLOCK_BYTES.stop), _BLOCK_ROWS)

    def __iter__(self) -> Iterator[Any]:
        """Iterate over the rows in order."""
        if self._file is not None:
            return islice(chain.from_iterable(self.batches()), self._limit)
        if self._warns:
            return iter(sort_rows(self._run, self.rows, self._descending, self._limit))
        order_rows(self.rows, self._descending)
        return islice(self.rows, self._limit)

    def batches(self) -> Iterator[list[Any]]:
        """Yield the rows of a spilled buffer in order, some at a time."""
        self.spill()
        assert self._file is not None
        if not self._descending:
            yield from map(self._file.read, chain.from_iterable(self._runs))
            return
        if self._warns:
            self._check_types(self._file)
        yield from _merge(self._reduce_runs(self._file), self._runs, self._descending)

    def _check_types(self, file: RowFile) -> None:
        for at in mixed_columns(self._kinds):
            blocks = map(file.read, chain.from_iterable(self._runs))
            check_sorting(self._run, (row[at] for block in blocks for row in block))

    def _reduce_runs(self, file: RowFile) -> RowFile:
        """Merge neighboring runs into new files until one merge can take them all."""
        assert self._run.spill is not None
        width = max(self._run.spill.memory_bytes_max // (_MERGE_SHARE * file.block_bytes_max), 2)
        while len(self._runs) > width:
            merged = self._new_file()
            groups = [self._runs[start : start + width] for start in range(0, len(self._runs), width)]
            self._runs = [merged.write(chain.from_iterable(_merge(file, runs, self._descending))) for runs in groups]
            self._file = file = merged
        return file


def _merge(file: RowFile, runs: Sequence[range], descending: tuple[bool, ...]) -> Iterator[list[Any]]:
    """Merge runs by sorting, again and again, the rows that no unread row can precede. A heap of rows is slower.

    Blocks are read by forecasting: the next is from the run whose last read row comes first. So each step yields about
    as many rows as it reads, whether or not the runs overlap.
    """
    key, unread = _row_key(descending), list(runs)
    held: list[list[Any]] = [[] for _ in runs]
    ends: list[tuple[Any, int]] = []  # a heap: the last read row of each run that has more, and the run

    def read_block(at: int) -> None:
        held[at] += file.read(unread[at][0])
        unread[at] = unread[at][1:]
        if unread[at]:
            heappush(ends, (key(held[at][-1]), at))

    for at in compress(range(len(runs)), runs):
        read_block(at)
    while True:
        bound, first = ends[0] if ends else (None, 0)
        batch: list[Any] = []
        for at, rows in enumerate(held):
            # Rows of later runs that equal the bound must wait for the unread ones of its run.
            find = bisect_right if at <= first else bisect_left
            count = find(rows, bound, key=key) if ends else len(rows)
            batch += rows[:count]
            del rows[:count]
        order_rows(batch, descending)
        yield batch
        if not ends:
            return
        for _ in range((len(runs) + 1) // 2):
            if ends:
                read_block(heappop(ends)[1])


def _row_key(descending: tuple[bool, ...]) -> Callable[[Any], Any]:
    def compare_rows(left: Sequence[Any], right: Sequence[Any]) -> int:
        for at, is_reversed in enumerate(descending):
            if order := compare(left[at], right[at]):
                return -order if is_reversed else order
        return 0

    return cmp_to_key(compare_rows)
