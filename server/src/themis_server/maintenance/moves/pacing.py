"""Paces a move: full speed on idle nodes, a small share of a core on busy ones, and never above its rate limit."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from themis_server.clock import Clock
from themis_server.maintenance.moves.mover import Rest, StepSize
from themis_server.metadata.topology import Pace

BUSY_SHARE: Final = 0.01
"""The share of a core that a gradual move may use on a busy node."""
_BUSY_REQUESTS_PER_S: Final = 50
_WINDOW_S: Final = 0.5
_WINDOW_MAX_S: Final = 5.0
"""An average over a longer time says nothing about now, so the node counts as busy until the next window ends."""
_GRADUAL_STEP: Final = StepSize(400, 128 << 10)
"""Blocks the event loop or the Raft thread for about two milliseconds."""
_FAST_STEP: Final = StepSize(2000, 512 << 10)
_EXAMINED_ROW_S: Final = 4e-6
_IMPORT_S: Final = 1e-3
_IMPORTED_ROW_S: Final = 15e-6
_IMPORTED_BYTE_S: Final = 1e-8
"""The CPU time of a move's work, on a node that does the part of both shards."""


class LoadMonitor:
    """Tells whether this node is busy, from a count of the requests that it has served."""

    def __init__(self, requests: Callable[[], float], clock: Clock) -> None:
        self._requests = requests
        self._now_s = clock.monotonic_s
        self._since_s, self._counted = self._now_s(), requests()
        self._is_busy = False

    def is_busy(self) -> bool:
        """Whether requests arrived at a high rate since about the last call."""
        elapsed_s = self._now_s() - self._since_s
        if elapsed_s >= _WINDOW_S:
            counted = self._requests()
            self._is_busy = elapsed_s > _WINDOW_MAX_S or counted - self._counted > _BUSY_REQUESTS_PER_S * elapsed_s
            self._since_s, self._counted = self._since_s + elapsed_s, counted
        return self._is_busy


def plan(work: Rest, pace: Pace, *, is_busy: bool) -> tuple[float, StepSize]:
    """Return how many seconds to rest after some work, and the size of the next step."""
    yields = pace.gradual and is_busy
    rest_s, size = _cpu_s(work) / BUSY_SHARE if yields else 0.0, _GRADUAL_STEP if yields else _FAST_STEP
    if work.is_behind:
        return 0.0, _FAST_STEP
    if pace.bytes_per_s:
        rest_s = max(rest_s, work.sent_bytes / pace.bytes_per_s)
        size = StepSize(size.rows, min(size.size_bytes, pace.bytes_per_s))
    return rest_s, size


def _cpu_s(work: Rest) -> float:
    imported_s = _IMPORT_S + work.sent * _IMPORTED_ROW_S + work.sent_bytes * _IMPORTED_BYTE_S if work.sent else 0.0
    return work.examined * _EXAMINED_ROW_S + imported_s
