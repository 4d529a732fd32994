"""Indexes are built as fast as an idle node can, and with a small share of the time of a busy one."""

from __future__ import annotations

import asyncio
import time
from typing import Final

from themis_server.clock import Clock
from themis_server.shard.indexing import Indexing

_EVERY_S: Final = 0.2
_SHARE: Final = 0.05
"""So much of a busy node's time goes to the steps of a build. They cool its caches: others lose up to twice that."""
_STEP_S_MAX: Final = 0.1
"""Steps, which take about 5 ms, are never further apart: where much is written, that is taken for their work."""
_SETTLE_S: Final = 0.002
"""The time of a thread is counted when it stops, which that of a step does a moment after its answer."""
_LOOK_S: Final = 0.004
_BUSY: Final = 0.25
"""A node is busy if it uses this part of a core while a build pauses for `_LOOK_S`."""
_IDLE_S: Final = 0.025
"""One that was found idle twice in a row is not looked at for so long. Once, it may have waited for its disk."""


async def build(indexing: Indexing, clock: Clock) -> None:
    """Have indexes built, without end."""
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
    """Return the CPU time of all threads but the event loop's: steps are applied by one of them."""
    return time.process_time() - time.thread_time()


async def _is_busy() -> bool:
    """Pause, and return whether the node has had other work meanwhile."""
    used_s = time.process_time()
    await asyncio.sleep(_LOOK_S)
    return time.process_time() - used_s > _BUSY * _LOOK_S
