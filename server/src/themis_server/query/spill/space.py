"""The memory and disk budget of a query's blocking operators.

Memory is measured, not estimated, so rows of any shape count for what they take, and rows that fit are never spilled.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from pathlib import Path
from typing import Final, Protocol
from weakref import WeakSet

FIRST_CHECK: Final = 8
"""An operator first looks at the memory when it has this many rows."""
_CHECK_EVERY_MAX: Final = 256
_SPILL_AT: Final = 0.4
"""The share of the memory limit from which operators spill. Sorting and resizing a hash table need the rest."""
_GROWTH_MIN: Final = 1 / 16
"""The share that each operator gets even if others have taken all that, so that its runs are not tiny."""
_RESERVE_BYTES: Final = 1 << 20


class Closable(Protocol):
    """A file that must not outlive its query."""

    def close(self) -> object:
        """Close it. Idempotent."""
        ...


class SpillSpace:
    """Where one query spills, and how much it has spilled."""

    def __init__(
        self,
        directory: Path,
        memory_bytes_max: int,
        memory_bytes: Callable[[], int],
        reserve: Callable[[int, int], object],
        *,
        is_encrypted: bool = False,
    ) -> None:
        """Create the space, without touching the disk.

        Args:
            directory: selects the file system; the files have no entries in it.
            memory_bytes_max: the query's memory limit.
            memory_bytes: returns how much of it is in use.
            reserve: asks for disk space, and raises an error if there is none. It takes the bytes that the query may
                then hold, and those that it may then have written in all.
            is_encrypted: whether each file is encrypted, with a random key that only this process has.
        """
        self.directory = directory
        self.is_encrypted = is_encrypted
        self.memory_bytes_max = memory_bytes_max
        self.memory_bytes = memory_bytes
        self.spill_at = _SPILL_AT
        self.only_removes = False
        """Whether the query frees disk space, and so may spill to a nearly full disk."""
        self.files: WeakSet[Closable] = WeakSet()
        self.written_bytes = 0
        self.fragment_bytes = 0
        """What the query's fragments have written, on their nodes."""
        self.held_bytes = 0
        self._reserve = reserve
        self._granted_bytes = 0

    def charge(self, size: int) -> None:
        """Account for a block that is about to be written."""
        if self.written_bytes + size > self._granted_bytes:
            more = max(size, _RESERVE_BYTES)
            self._reserve(self.held_bytes + more, self.written_bytes + more)
            self._granted_bytes = self.written_bytes + more
        self.written_bytes += size
        self.held_bytes += size

    def release(self, size: int) -> None:
        """Account for a closed file."""
        self.held_bytes -= size

    def close(self) -> None:
        """Close the files that are still open."""
        for file in list(self.files):
            file.close()


class MemoryWatch:
    """Tells one operator when it holds too many rows. Without a space, as in an inline query, it never does."""

    __slots__ = ("_before", "_rows_max", "_space", "check_at")

    def __init__(self, space: SpillSpace | None) -> None:
        self._space = space
        self._before: int | None = None
        self._rows_max = sys.maxsize
        self.check_at = FIRST_CHECK
        """The number of rows at which to call `is_full` again."""

    def is_full(self, rows: int, weight: int = 1) -> bool:
        """Whether the operator must give up its rows; if so, the count starts again.

        Args:
            rows: how many it holds.
            weight: how many times their size it needs to process them.
        """
        space = self._space
        if space is None:
            self.check_at = sys.maxsize
            return False
        used = space.memory_bytes()
        if self._before is None:
            self._before = used
        grown = used - self._before
        if used + grown * (weight - 1) > space.memory_bytes_max * space.spill_at:
            if grown * weight > space.memory_bytes_max * _GROWTH_MIN:
                # The allocator may keep what is freed. The next rows then show no growth, and are counted instead.
                self._rows_max = min(self._rows_max, max(rows * 3 // 4, FIRST_CHECK))
            if rows >= self._rows_max:
                self.restart()
                return True
        self.check_at = rows + min(rows // 4 + 1, _CHECK_EVERY_MAX)
        return False

    def restart(self) -> None:
        """Record that the operator holds no rows."""
        self._before, self.check_at = None, FIRST_CHECK
