"""Throttles background index builds: full speed on an idle node, a small share of the time on a busy one."""

from __future__ import annotations

import asyncio
import time
from typing import Final

from themis_server.clock import Clock
from themis_server.shard.index_build import IndexBuilder

_EVERY_S: Final = 0.2
_SHARE: Final = 0.05
"""The share of a busy node's time for build steps. They evict CPU caches, so other work loses up to twice that."""
_STEP_S_MAX: Final = 0.1
"""The longest interval between steps (each about 5 ms); under heavy writes their cost is overestimated."""
_SETTLE_S: Final = 0.002
"""A thread's CPU time is accounted when it blocks, which happens just after a step returns its result."""
_PROBE_S: Final = 0.004
_BUSY: Final = 0.25
"""A node is busy if it uses this fraction of a core while the build pauses for `_PROBE_S`."""
_IDLE_S: Final = 0.025
"""Skip probes for this long after two idle probes in a row; a single one may have been a wait for the disk."""


async def build_indexes(indexing: IndexBuilder, clock: Clock) -> None:
    """Run index build steps until canceled."""
    was_idle, idle_until_s = False, 0.0
    while True:
        began_s, before_s, rest_s = clock.monotonic_s(), _other_threads_s(), _EVERY_S
        async for steps in indexing.steps():
            if clock.monotonic_s() >= idle_until_s:
                await asyncio.sleep(_SETTLE_S)
                step_s = min((_other_threads_s() - before_s) / _SHARE, _STEP_S_MAX)
                is_idle = not await _is_busy()
                if not is_idle:
                    await asyncio.sleep(began_s + steps * step_s - clock.monotonic_s())
                elif was_idle:
                    idle_until_s = clock.monotonic_s() + _IDLE_S
                was_idle = is_idle
            began_s, before_s, rest_s = clock.monotonic_s(), _other_threads_s(), 0
        await asyncio.sleep(rest_s)


def _other_threads_s() -> float:
    """Return the CPU time of all threads except the event loop's; one of them applies the steps."""
    return time.process_time() - time.thread_time()


async def _is_busy() -> bool:
    """Pause, and return whether the node did other work meanwhile."""
    used_s = time.process_time()
    await asyncio.sleep(_PROBE_S)
    return time.process_time() - used_s > _BUSY * _PROBE_S
