"""Kills the largest worker before the node's container or service reaches its memory limit.

The limits of queries, imports and caches add up to more than that. The kernel would choose a worker too, but under
Kubernetes it then kills all processes of the container.
"""

from __future__ import annotations

import asyncio
import os
import signal
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Final

from themis_server.observability.log import get_logger
from themis_server.portability import leaf_descendants, memory_limits, unreclaimable_bytes

_VICTIM_BYTES_MIN: Final = 64 << 20
"""Killing a smaller worker would fail a query and free next to nothing."""
_GROWTH_BYTES_PER_S: Final = 2 << 30
"""About how fast workers can fill memory, which decides when to look again."""
_PAUSE_MIN_S: Final = 0.05
_PAUSE_MAX_S: Final = 1.0
_log = get_logger(__name__)


async def guard_memory(share: float) -> None:
    """Keep all processes below a share of their control groups' limits, until canceled; 0 disables it."""
    thresholds = {group: int(share * limit) for group, limit in memory_limits().items()} if share else {}
    while thresholds:
        await asyncio.sleep(await asyncio.to_thread(check_memory, thresholds))


def check_memory(thresholds: Mapping[Path, int]) -> float:
    """Kill one worker if a control group exceeds its threshold; return the seconds until the next check."""
    free_bytes = min(threshold - unreclaimable_bytes(group) for group, threshold in thresholds.items())
    if free_bytes >= 0:
        return min(max(free_bytes / _GROWTH_BYTES_PER_S, _PAUSE_MIN_S), _PAUSE_MAX_S)
    size, pid = max(((size, pid) for pid, size in leaf_descendants(os.getpid()).items()), default=(0, 0))
    if size >= _VICTIM_BYTES_MIN:
        _log.warning("memory.worker.killed", pid=pid, bytes=size, why="memory.kill_workers_at was exceeded")
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    return 4 * _PAUSE_MIN_S  # the kernel needs a moment to free it
