"""The input of a blocking operator: rows in memory or, beyond that, an external merge sort.

Whenever memory is full the rows are sorted and written as a run. The runs are then merged a few blocks at a time, in
several passes if there are many. The sort is stable, so the result is the same wherever the runs end.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cmp_to_key
from itertools import chain, islice
from typing import Any, Final

from themis_server.query.execution.numeric_strings import check_sorting
from themis_server.query.execution.rows import mixed_columns, order_rows, sort_rows
from themis_server.query.run import Run
from themis_server.query.spill.rows import RowFile
from themis_server.query.spill.space import MemoryWatch
from themis_server.query.values.order import compare

_MERGE_SHARE: Final = 64
"""A merge holds one block of each run; together they are this fraction of the memory limit, before decoding."""
_RUNS_MAX: Final = 64
_BLOCK_BYTES: Final = range(1 << 10, 16 << 10)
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
        return max(_RUN_ROWS, 2 * self._spilled // _RUNS_MAX, 4 * (self._limit or 0))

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
            del rows[:size]
            kinds = order_rows(run, self._descending)
            self._kinds = [new | old for new, old in zip(kinds, self._kinds or kinds, strict=True)]
            if self._file is None:
                self._file = self._new_file()
            self._runs.append(self._file.write(islice(run, self._limit) if expand is None else expand(run)))

    def _new_file(self) -> RowFile:
        space = self._run.spill
        assert space is not None
        size = space.memory_bytes_max // (_MERGE_SHARE * _RUNS_MAX)
        return RowFile(space, min(max(size, _BLOCK_BYTES.start), _BLOCK_BYTES.stop))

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
        width = min(max(self._run.spill.memory_bytes_max // (_MERGE_SHARE * file.block_bytes_max), 2), _RUNS_MAX)
        while len(self._runs) > width:
            merged = self._new_file()
            groups = [self._runs[start : start + width] for start in range(0, len(self._runs), width)]
            self._runs = [merged.write(chain.from_iterable(_merge(file, runs, self._descending))) for runs in groups]
            self._file = file = merged
        return file


class _RunReader:
    """The next rows of a run."""

    def __init__(self, file: RowFile, blocks: range) -> None:
        self._file = file
        self._refill_at = 0
        self.blocks = blocks
        """Those not read yet."""
        self.rows: list[Any] = []

    def fill(self) -> None:
        """Read a block once half of the last is used, so that each step of the merge gets rows of most runs."""
        if self.blocks and len(self.rows) <= self._refill_at:
            block = self._file.read(self.blocks[0])
            self.rows += block
            self.blocks, self._refill_at = self.blocks[1:], len(block) // 2


def _merge(file: RowFile, runs: Sequence[range], descending: tuple[bool, ...]) -> Iterator[list[Any]]:
    """Merge runs by sorting, again and again, the rows that no unread row can precede. A heap is slower."""
    readers, key = [_RunReader(file, blocks) for blocks in runs], _row_key(descending)
    while True:
        for reader in readers:
            reader.fill()
        ends = {at: key(reader.rows[-1]) for at, reader in enumerate(readers) if reader.blocks}
        first = min(ends, key=ends.__getitem__, default=None)
        batch: list[Any] = []
        for at, reader in enumerate(readers):
            # Rows of later runs that equal the bound must wait for the unread ones of its run.
            find = bisect_right if first is None or at <= first else bisect_left
            count = len(reader.rows) if first is None else find(reader.rows, ends[first], key=key)
            batch += reader.rows[:count]
            del reader.rows[:count]
        order_rows(batch, descending)
        yield batch
        if first is None:
            return


def _row_key(descending: tuple[bool, ...]) -> Callable[[Any], Any]:
    def compare_rows(left: Sequence[Any], right: Sequence[Any]) -> int:
        for at, is_reversed in enumerate(descending):
            if order := compare(left[at], right[at]):
                return -order if is_reversed else order
        return 0

    return cmp_to_key(compare_rows)
