"""Log retention: entries are retained until all replicas have them, up to a size limit for lagging replicas."""

from __future__ import annotations

from collections import deque
from typing import Final

MARK_BYTES: Final = 64 << 10
HELD_RETENTION: Final = 4
"""By this factor a log may exceed its retention limit while its replica waits for a sorted run."""


class LogSize:
    """Tracks the size of a log, with periodic marks that map a size to an index."""

    __slots__ = ("_at_last_mark", "_base", "_mark_bytes", "_marks", "_total")

    def __init__(self, size_bytes: int, mark_bytes: int = MARK_BYTES) -> None:
        """Start tracking a log.

        Args:
            size_bytes: the size of its entries.
            mark_bytes: the distance between marks, and so the approximate granularity of compaction.
        """
        self._total = size_bytes
        self._mark_bytes = mark_bytes
        self._base = 0
        self._at_last_mark = 0
        self._marks: deque[tuple[int, int]] = deque()

    def emptied(self) -> None:
        """Record that the log was emptied."""
        self._base = self._at_last_mark = self._total
        self._marks.clear()

    @property
    def bytes(self) -> int:
        """Bytes of entries since the start."""
        return self._total - self._base

    def added(self, last_index: int, size_bytes: int) -> None:
        """Record that entries up to `last_index` were appended."""
        self._total += size_bytes
        if self._total - self._at_last_mark >= self._mark_bytes:
            self._at_last_mark = self._total
            self._marks.append((last_index, self._total))

    def cut(self, first: int) -> None:
        """Record that the entries from `first` on were truncated; their size counts until the next compaction."""
        while self._marks and self._marks[-1][0] >= first:
            self._marks.pop()

    def trimmed(self, index: int, left_bytes: int) -> None:
        """Record that the log now begins after `index` and holds `left_bytes`."""
        while self._marks and self._marks[0][0] <= index:
            self._marks.popleft()
        self._base = self._total - left_bytes

    def index_leaving(self, keep_bytes: int) -> int:
        """Return the lowest index known after which no more than `keep_bytes` follow; 0 if there is none."""
        for index, total in self._marks:
            if self._total - total <= keep_bytes:
                return index
        return 0


def compact_to(applied: int, slowest: int, size: LogSize, retain_bytes: int) -> int:
    """Return the index up to which a log may be discarded.

    Args:
        applied: the applied index of the durable state.
        slowest: the index that all replicas are known to have.
        size: the size of the log.
        retain_bytes: how much to retain for lagging replicas.
    """
    if size.bytes <= retain_bytes:
        return min(applied, slowest)
    return min(applied, max(slowest, size.index_leaving(retain_bytes)))
