"""A cached check of free disk space, cheap enough to run on every write."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path

from themis_server.config import Storage

TIGHT_BYTES = 2 << 30
"""With less than this above its reserve, a disk could fill up between two measurements."""
_MEASURE_EVERY_S = 0.2
_EXHAUSTED_BYTES = 8 << 20
_DEFAULT_RESERVE_BYTES = Storage().disk_reserve_bytes


class DiskSpace:
    """Checks whether a directory's file system has less free space than the reserve."""

    def __init__(self, path: Path, reserve_bytes: int, monotonic_s: Callable[[], float]) -> None:
        self._path = path
        self.reserve_bytes = self._configured_bytes = reserve_bytes
        self._monotonic_s = monotonic_s
        self._measure_at_s = 0.0
        self.free_bytes = self.size_bytes = 0

    def is_low(self) -> bool:
        """Whether writes must stop; at most `_MEASURE_EVERY_S` old."""
        now_s = self._monotonic_s()
        if now_s >= self._measure_at_s:
            self._measure_at_s = now_s + _MEASURE_EVERY_S
            self.measure()
        return self.free_bytes < self.reserve_bytes

    def is_exhausted(self) -> bool:
        """Whether so little of the reserve is left that deletes must wait for a compaction."""
        return self.is_low() and self.free_bytes < self.exhausted_bytes

    @property
    def exhausted_bytes(self) -> int:
        """The free space below which it `is_exhausted`."""
        return min(self.reserve_bytes // 2, _EXHAUSTED_BYTES)

    def measure(self) -> int:
        """Return the bytes that are free now."""
        stats = os.statvfs(self._path)
        self.free_bytes, self.size_bytes = stats.f_bavail * stats.f_frsize, stats.f_blocks * stats.f_frsize
        return self.free_bytes

    def reserve_for_compaction(self, size_bytes: int) -> None:
        """Raise the reserve to the room that a compaction needs, unless an operator has set it below the default."""
        if self._configured_bytes >= _DEFAULT_RESERVE_BYTES:
            self.reserve_bytes = max(self._configured_bytes, size_bytes)
