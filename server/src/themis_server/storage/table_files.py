"""The key ranges and sizes of a database's SST files, from which the cost of a compaction is estimated."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable
from itertools import groupby
from operator import attrgetter
from typing import Final, NamedTuple

LIVE_BYTES: Final = "rocksdb.live-sst-files-size"
"""The property that sums the sizes of the current files."""
_SPANNING_PER_GAP: Final = 8


class TableFile(NamedTuple):
    """An SST file, with its first and last key."""

    level: int
    first: bytes
    last: bytes
    size_bytes: int


class TableFiles:
    """The files of one moment, searchable by key range."""

    def __init__(self, files: Iterable[TableFile]) -> None:
        levels = {level: list(some) for level, some in groupby(sorted(files), attrgetter("level"))}
        self._runs = [*[[file] for file in levels.pop(0, [])], *levels.values()]
        """Each has disjoint files in key order."""

    def overlapping(self, start: bytes, end: bytes) -> list[TableFile]:
        """Return the files that a compaction of a range rewrites."""
        first, last = attrgetter("first"), attrgetter("last")
        return [
            file
            for run in self._runs
            for file in run[bisect_left(run, start, key=last) : bisect_left(run, end, key=first)]
        ]

    def is_deep(self, start: bytes, end: bytes) -> bool:
        """Whether a range may have rows below level 1."""
        return any([file.level > 1 for file in self.overlapping(start, end)])

    def input_bytes(self, start: bytes, end: bytes) -> int:
        """Return about how much a compaction of a range reads. One of the empty range merges levels 0 and 1."""
        upper = [file for run in self._runs for file in run if file.level <= 1]
        return sum([file.size_bytes for file in (self.overlapping(start, end) if end else upper)])

    def stretches(self, below_bytes: int) -> list[list[TableFile]]:
        """Return the sequences of adjacent files in a level that are all smaller than a size."""
        return [
            list(files)
            for run in self._runs
            for is_small, files in groupby(run, lambda file: file.size_bytes < below_bytes)
            if is_small
        ]

    def bytes_within(self, start: bytes, end: bytes) -> int:
        """Return the size of the files that have no key outside a range."""
        return sum([one.size_bytes for one in self.overlapping(start, end) if start <= one.first and one.last < end])

    def steps(self, ranges: Iterable[tuple[bytes, bytes]], step_bytes: int) -> list[tuple[bytes, bytes]]:
        """Return the compactions that cover some ranges, each with about `step_bytes` of files at most.

        Ranges with little between them are joined, so that the files they share are rewritten once.
        """
        joined: list[tuple[bytes, bytes]] = []
        for start, end in sorted(ranges):
            if joined and self._is_narrow(joined[-1][1], start):
                joined[-1] = joined[-1][0], max(joined[-1][1], end)
            else:
                joined.append((start, end))
        steps = []
        for start, end in joined:
            position, size = start, 0
            for file in sorted(self.overlapping(start, end), key=attrgetter("last")):
                size += file.size_bytes
                if size >= step_bytes and position < file.last < end:
                    steps.append((position, file.last))
                    position, size = file.last, 0
            steps.append((position, end))
        return steps

    def _is_narrow(self, start: bytes, end: bytes) -> bool:
        """Whether the files within a gap between two ranges are small beside those that span it."""
        spanning = [one.size_bytes for one in self.overlapping(start, end) if one.first < start and end <= one.last]
        return self.bytes_within(start, end) * _SPANNING_PER_GAP <= sum(spanning)
