"""An external merge sort of packed rows; `themis_native` packs, sorts and merges them.

Rows are sorted in runs that fit the processor's cache. A run is the same bytes in memory and on disk, so a row costs
about the same whether or not it is spilled. The sort is stable, so the result is the same wherever the runs end.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import Any, Final

from themis_native import Merge, RunBuilder
from themis_server.query.spill.rows import RowFile
from themis_server.query.spill.space import SpillSpace

_MERGE_SHARE: Final = 64
"""A merge holds one block of each run; together they are this fraction of the memory limit."""
_FAN_IN: Final = 64
"""Blocks are sized for a merge of this many runs. It takes more if their blocks fit."""
_BLOCK_BYTES: Final = range(1 << 10, 16 << 10)
_SEGMENTS_PER_BLOCK: Final = 4
_RUN_BYTES: Final = 4 << 20
_RUN_SHARE: Final = 16
"""Runs grow once there are many, which saves merge passes, up to this fraction of the memory limit."""

Segment = tuple[bytes, tuple[Any, ...]]


def block_bytes(space: SpillSpace) -> int:
    """Return the block size for rows that are read in sequence."""
    return min(max(space.memory_bytes_max // (_MERGE_SHARE * _FAN_IN), _BLOCK_BYTES.start), _BLOCK_BYTES.stop)


class SortedRuns:
    """Collects rows, and returns them ordered by their leading columns."""

    def __init__(self, space: SpillSpace, descending: tuple[bool, ...], limit: int | None = None) -> None:
        """Rows beyond the first `limit` may be dropped."""
        self._space = space
        self._descending = descending
        self._limit = sys.maxsize if limit is None else min(limit, sys.maxsize)
        self._block_bytes = block_bytes(space)
        self._segment_bytes = self._block_bytes // _SEGMENTS_PER_BLOCK
        self._builder = RunBuilder(descending)
        self._in_memory: list[Iterable[Segment]] = []
        self._on_disk: list[range] = []
        self._file: RowFile | None = None
        """Once there is a file, every run is written to it."""

    @property
    def spilled_bytes(self) -> int:
        """The size of the rows on disk."""
        return 0 if self._file is None else self._file.size

    def extend(self, rows: Iterable[Any]) -> None:
        """Add rows."""
        source = iter(rows)
        while self._builder.fill(source, self._run_bytes()):
            self._end_run()
            # The caller watches the memory, but only between calls: a long key that many rows share is copied for each.
            if self._file is None and self._space.memory_bytes() > self._space.memory_bytes_max // 2:
                self.spill()

    def spill(self, rows: Iterable[Any] = ()) -> None:
        """Write all rows to disk, and then these."""
        if self._file is None:
            self._file = RowFile(self._space, self._block_bytes)
            self._on_disk, self._in_memory = list(map(self._file.write, self._in_memory)), []
        self.extend(rows)
        self._end_run()

    def _run_bytes(self) -> int:
        return min(max(_RUN_BYTES, 2 * self.spilled_bytes // _FAN_IN), self._space.memory_bytes_max // _RUN_SHARE)

    def _end_run(self) -> None:
        if run := self._builder.finish(self._segment_bytes, self._limit):
            if self._file is None:
                self._in_memory.append(run)
            else:
                self._on_disk.append(self._file.write(run))

    def __iter__(self) -> Iterator[Any]:
        """Iterate over the rows in order."""
        return iter(self._merge().next_row, None)

    def count_keys(self) -> int:
        """Return the number of distinct keys."""
        return self._merge().count_keys()

    def take_groups(self, combine: Callable[[list[Any], list[Any]], None] | None = None) -> Iterator[list[Any]]:
        """Remove the rows, and return those of each key as one; see `Merge.next_group`."""
        merge = self._merge()
        self._in_memory, self._on_disk = [], []
        return iter(partial(merge.next_group, len(self._descending), self._block_bytes, combine), None)

    def _merge(self) -> Merge:
        """Merge all runs, after merging neighbors into new files if there are too many."""
        self._end_run()
        self._builder = RunBuilder(self._descending)  # frees its buffers
        if self._file is None:
            return Merge(self._in_memory)
        width = max(self._space.memory_bytes_max // (_MERGE_SHARE * self._file.block_bytes_max), 2)
        while len(runs := self._on_disk) > width:
            file, self._file = self._file, RowFile(self._space, self._block_bytes)
            merges = (_merge_from(file, runs[start : start + width]) for start in range(0, len(runs), width))
            merged = (iter(partial(merge.next_segment, self._segment_bytes), None) for merge in merges)
            self._on_disk = list(map(self._file.write, merged))
        return _merge_from(self._file, runs)


def _merge_from(file: RowFile, runs: list[range]) -> Merge:
    return Merge([file.rows(blocks) for blocks in runs])
