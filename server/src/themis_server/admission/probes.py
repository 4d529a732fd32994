"""Measures the scheduling delay of event loops.

A request cannot time its own wait, which ends before its socket is read. So a thread sends probes at random moments.
They wait as requests do: for a core, for the GIL, and for the callbacks ahead of them.
"""

from __future__ import annotations

import asyncio
import random
import threading
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from time import perf_counter
from typing import Final

from themis_server.admission.limiter import QueueLoad

_PROBES_PER_S: Final = 100
_WAKE_UP_S: Final = 0.0002
"""What a probe takes on an idle node."""
_PENDING_MAX: Final = 32


class LoopProbe:
    """The load of one event loop. `requests` counts the client requests that have come to it."""

    def __init__(self, loop: asyncio.AbstractEventLoop, requests: Callable[[], int]) -> None:
        self._loop = loop
        self._requests = requests
        self._counted = 0
        self._pending: deque[float] = deque()
        self._delays: deque[float] = deque()
        self._mean_s = 0.0

    def send(self, due_s: float) -> None:
        """Send a probe that was due at a reading of `perf_counter`. Any thread."""
        if len(self._pending) < _PENDING_MAX:
            self._pending.append(due_s)
            with suppress(RuntimeError):  # the loop has closed
                self._loop.call_soon_threadsafe(self._arrive)

    def _arrive(self) -> None:
        self._delays.append(max(perf_counter() - self._pending.popleft() - _WAKE_UP_S, 0.0))

    def collect(self) -> QueueLoad:
        """Return the load since the last call."""
        if count := len(self._delays):
            self._mean_s = sum([self._delays.popleft() for _ in range(count)]) / count
        before, self._counted = self._counted, self._requests()
        return QueueLoad(self._counted - before, self._mean_s)


@contextmanager
def probing(probes: Sequence[LoopProbe]) -> Iterator[Callable[[], list[QueueLoad]]]:
    """Send probes during the block; yields the function that collects the loads."""
    running = threading.Lock()  # unlike an event, it waits without running Python
    running.acquire()

    def send() -> None:
        while True:
            for probe in probes:
                due_s = perf_counter() + (interval_s := random.expovariate(_PROBES_PER_S))
                if running.acquire(timeout=interval_s):
                    return
                probe.send(due_s)

    def collect() -> list[QueueLoad]:
        return [probe.collect() for probe in probes]

    collect()
    threading.Thread(target=send, name="admission-probes", daemon=True).start()
    try:
        yield collect
    finally:
        running.release()
