"""Keeps the entries of other leaders from filling this node's disk. A follower cannot refuse them, but it can wait."""

from __future__ import annotations

import math
from collections.abc import Callable
from pathlib import Path
from typing import Final

from themis_server.clock import Clock
from themis_server.storage.space import TIGHT_BYTES, DiskSpace
from themis_server.storage.tuning import compaction_bytes

_KEPT_SHARE: Final = 2
"""Half of the reserve is kept for compactions. The node's own leaders stop before that."""
_PATIENCE_S: Final = 20.0
"""If compactions have not made room by then, a drop later in the log may."""


class ReplicaRoom:
    """Decides when the driver waits for disk space. Raft thread only."""

    def __init__(self, space: DiskSpace, path: Path, clock: Clock, has_peers: Callable[[], bool]) -> None:
        self._space = space
        self._compaction_bytes = compaction_bytes(path)
        self._now_s = clock.monotonic_s
        self._has_peers = has_peers
        self._short_since_s = math.inf

    def fits(self, size_bytes: int) -> bool:
        """Return whether a write may begin now."""
        space = self._space
        if space.free_bytes > space.reserve_bytes + TIGHT_BYTES or not self._has_peers():
            return True
        left_bytes = space.measure() - size_bytes
        if left_bytes >= min(space.reserve_bytes, self._compaction_bytes) // _KEPT_SHARE:
            self._short_since_s = math.inf
            return True
        self._short_since_s = min(self._short_since_s, self._now_s())
        return self._now_s() >= self._short_since_s + _PATIENCE_S and left_bytes >= space.exhausted_bytes
